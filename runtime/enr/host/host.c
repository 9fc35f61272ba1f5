/* Timers, calls and deferred calls, and the functions that the host passes on to its node. */
#include "enr/host/host.h"

#include "enr/core/json.h"

#include <node/budget.h>

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

typedef struct Deferred {
    struct Deferred *next;
    core_ChannelId channel;
    max_align_t call[]; /* a value of the channel's call_type */
} Deferred;

typedef struct Read {
    struct Read *next;
    uint64_t request, tag;
    host_ReadHandler *on_result;
    void *user;
} Read;

typedef struct host_Events {
    host_Timer *timers; /* the active ones, earliest first */
    uint64_t serials;   /* counts the starts of timers */
    uv_timer_t later;
    /* Runs the timers that are due. libuv would repeat a timer of 0 ms without polling in between.
     */
    uv_idle_t soon;
    node_Bytes contexts; /* pointers to those that no call is using */

    host_Timer submitter; /* submits the deferred calls */
    Deferred *deferred, **deferred_end;
    dol_Context *deferred_memory;
    Read *reads;
} Events;

scheduler_offer_Capacity host_budget(const Host *host)
{
    const node_budget_BudgetConfig *budget = &host->settings->budget;
    uint64_t processors = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN);
    scheduler_offer_Capacity capacity = {0};
    dol_Context *ctx = core_new_memory();
    if (!budget->reserved_for_embeddings) {
        node_budget_BudgetConfig_millicores_of_try(ctx, budget, processors, &capacity.cpu);
        node_budget_BudgetConfig_memory_of_try(ctx, budget, os_usable_memory_bytes() >> 20,
                                               &capacity.memory);
    }
    dol_context_free(ctx);
    return capacity;
}

/* ---- calls ---- */

bool host_call(Host *host, void (*body)(dol_Context *, void *), void *data)
{
    dol_Context *ctx;
    node_Bytes *unused = &host->events->contexts;
    if (unused->len)
        memcpy(&ctx, unused->data + (unused->len -= sizeof ctx), sizeof ctx);
    else
        ctx = core_new_memory();
    bool ok = dol_call(ctx, NULL, body, data);
    if (!ok)
        host_log_event(host, LOG_LEVEL_ERROR, "subsystem.failed", "A driver failed: %s at %s",
                       dol_error(ctx)->name, dol_error(ctx)->at);
    dol_context_reset(ctx);
    node_bytes_append(unused, &ctx, sizeof ctx);
    return ok;
}

/* ---- timers ---- */

uint64_t host_now(const Host *host)
{
    return host->functions->now(host->node);
}

uint64_t host_wall_ms(const Host *host)
{
    return core_wall_ms(host->core, host_now(host));
}

static void on_soon(uv_idle_t *idle);
static void on_later(uv_timer_t *timer);

static void arm(Host *host, uint64_t now)
{
    Events *events = host->events;
    const host_Timer *first = events->timers;
    if (first && first->due <= now)
        uv_idle_start(&events->soon, on_soon);
    else if (first)
        uv_timer_start(&events->later, on_later, first->due - now, 0);
}

void host_timer_stop(host_Timer *timer)
{
    if (timer->is_active && !timer->host->is_stopped) {
        host_Timer **at = &timer->host->events->timers;
        while (*at != timer)
            at = &(*at)->next;
        *at = timer->next;
    }
    timer->is_active = false;
}

void host_timer_start(host_Timer *timer, uint64_t delay_ms)
{
    Host *host = timer->host;
    uint64_t now = host_now(host);
    assert(timer->fire);
    if (host->is_stopped || (timer->is_active && timer->due <= now + delay_ms))
        return;
    host_timer_stop(timer);
    host_Timer **at = &host->events->timers;
    while (*at && (*at)->due <= now + delay_ms)
        at = &(*at)->next;
    timer->is_active = true;
    timer->due = now + delay_ms;
    timer->serial = ++host->events->serials;
    timer->next = *at;
    *at = timer;
    arm(host, now);
}

static void fire(dol_Context *ctx, void *data)
{
    const host_Timer *timer = data;
    timer->fire(timer->user, ctx);
}

/* A timer that one of them starts waits for the next pass, so that sockets are served meanwhile. */
static void run_timers(Host *host)
{
    Events *events = host->events;
    uint64_t now = host_now(host), serial = events->serials;
    uv_idle_stop(&events->soon);
    if (host->is_stopped)
        return;
    for (host_Timer *first;
         (first = events->timers) && first->due <= now && first->serial <= serial;) {
        host_timer_stop(first);
        host_call(host, fire, first);
    }
    host->functions->settle(host->node);
    arm(host, host_now(host));
}

static void on_soon(uv_idle_t *idle)
{
    run_timers(idle->data);
}

static void on_later(uv_timer_t *timer)
{
    run_timers(timer->data);
}

/* ---- the core ---- */

bool host_submit(Host *host, core_ChannelId channel, const void *call)
{
    /* Settling here would run other drivers, which could reenter the caller. */
    host_timer_start(&host->events->submitter, 0);
    return host->functions->call(host->node, channel, call);
}

void host_defer(Host *host, core_ChannelId channel, const void *call)
{
    Events *events = host->events;
    const dol_Type *type = core_channel(channel)->call_type;
    Deferred *deferred = node_alloc(1, sizeof *deferred + type->size);
    deferred->channel = channel;
    if (!dol_clone(events->deferred_memory, type, call, deferred->call))
        abort(); /* out of memory is fatal, as in node_alloc */
    *events->deferred_end = deferred;
    events->deferred_end = &deferred->next;
    host_timer_start(&events->submitter, 0);
}

static Deferred *take_deferred(Events *events)
{
    Deferred *first = events->deferred;
    if (first && !(events->deferred = first->next))
        events->deferred_end = &events->deferred;
    return first;
}

static void submit_deferred(void *user, dol_Context *ctx)
{
    Host *host = user;
    (void)ctx;
    for (Deferred *next; (next = take_deferred(host->events)); free(next))
        host->functions->call(host->node, next->channel, next->call);
    dol_context_reset(host->events->deferred_memory);
}

void host_take_datagram(Host *host, const node_Route *from, const uint8_t *data, size_t len)
{
    host->functions->take_datagram(host->node, from, data, len);
}

/* ---- the ledger ---- */

void host_pay(Host *host, economy_calls_EconomyCall *call, uint64_t *request,
              host_PaymentHandler *on_result, void *user)
{
    host->functions->pay(host->node, call, request, on_result, user);
}

void host_forget_payments(Host *host, const void *user)
{
    host->functions->forget_payments(host->node, user);
}

void host_read_ledger(Host *host, const ledger_queries_Query *query, host_ReadHandler *on_result,
                      void *user, uint64_t tag)
{
    Read *read = node_alloc(1, sizeof *read);
    *read = (Read){host->events->reads, ++host->requests, tag, on_result, user};
    host->events->reads = read;
    host_defer(
        host, CORE_CHANNEL_ledger,
        &(ledger_queries_LedgerCall){.tag = ledger_queries_LedgerCall_Read,
                                     .as.Read = {.request = read->request, .query = *query}});
}

typedef struct Outcome {
    const Read *read;
    const ledger_queries_ReadResult *result;
} Outcome;

static void deliver_read(dol_Context *ctx, void *data)
{
    const Outcome *outcome = data;
    outcome->read->on_result(outcome->read->user, ctx, outcome->read->tag, outcome->result);
}

void host_on_read(Host *host, uint64_t request, const ledger_queries_ReadResult *result)
{
    Read **at = &host->events->reads;
    while (*at && (*at)->request != request)
        at = &(*at)->next;
    Read *read = *at;
    if (!read || host->is_stopped)
        return;
    *at = read->next;
    host_call(host, deliver_read, &(Outcome){read, result});
    free(read);
}

/* ---- blocking work ---- */

static void run_in_thread(uv_work_t *request)
{
    const host_Work *work = request->data;
    work->run(work->user);
}

static void on_work_done(uv_work_t *request, int status)
{
    const host_Work *work = request->data;
    (void)status;
    work->done(work->user);
}

void host_run_blocking(Host *host, host_Work *work)
{
    work->request.data = work;
    uv_queue_work(host->loop, &work->request, run_in_thread, on_work_done);
}

/* ---- logging ---- */

void host_log_event(Host *host, log_Level level, const char *name, const char *format, ...)
{
    char message[2 * NODE_PATH];
    va_list args;
    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    host->functions->log(host->node, level, name, message);
}

void host_audit_entry(Host *host, const char *kind, const dol_Type *type, const void *body)
{
    host->functions->audit_entry(host->node, kind, type, body);
}

void host_audit_refusal(Host *host, const char *reason, const char *source)
{
    host->functions->audit_refusal(host->node, reason, source);
}

/* ---- start and stop ---- */

void host_begin(Host *host)
{
    Events *events = host->events = node_alloc(1, sizeof *events);
    *events = (Events){.later.data = host,
                       .soon.data = host,
                       .submitter = {.host = host, .fire = submit_deferred, .user = host},
                       .deferred_end = &events->deferred,
                       .deferred_memory = core_new_memory()};
    uv_timer_init(host->loop, &events->later);
    uv_idle_init(host->loop, &events->soon);
    host->router = host_direct_router(host);
}

void host_end(Host *host)
{
    Events *events = host->events;
    if (!events)
        return;
    while (events->deferred)
        free(take_deferred(events));
    for (Read *read; (read = events->reads); free(read))
        events->reads = read->next;
    for (size_t i = 0; i < events->contexts.len / sizeof(dol_Context *); i++)
        dol_context_free(((dol_Context **)events->contexts.data)[i]);
    node_bytes_free(&events->contexts);
    dol_context_free(events->deferred_memory);
    free(events);
    host->events = NULL;
}
