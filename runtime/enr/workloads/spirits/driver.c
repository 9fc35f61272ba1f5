/* Spirits as a subsystem of the node, and helpers shared by its files. */
#include "enr/workloads/spirits/inner.h"

#include "enr/base/os/sandbox.h"

#include <node/api.h>

enum {
    CLOCK_CHECK_S = 60,
    SHUTDOWN_GRACE_MS = 10000, /* for the runs in progress */
    SETTLEMENT_GRACE_MS = 3000 /* for their payments afterwards */
};

static const char space[] = "spirits", spending_key[] = "spending";

/* ---- shared helpers ---- */

void spirits_submit(Spirits *spirits, const spirits_subsystem_Call *call)
{
    host_submit(spirits->host, CORE_CHANNEL_spirits, call);
}

const spirits_subsystem_State *spirits_state(const Spirits *spirits)
{
    return &core_state(spirits->host->core)->subsystems.spirits;
}

dol_Context *spirits_scratch(const Spirits *spirits)
{
    dol_context_reset(spirits->scratch);
    return spirits->scratch;
}

bool spirits_save(Spirits *spirits, const char *key, const dol_Type *type, const void *value)
{
    node_Bytes json = {0};
    dol_context_reset(spirits->scratch);
    bool ok = (!value || core_append_json(spirits->scratch, type, value, &json)) &&
              node_local_put(spirits->host->local, space, key, json.data, json.len);
    if (!ok && !spirits->has_store_failed)
        host_log_event(spirits->host, LOG_LEVEL_ERROR, "spirit.store_failed",
                       "Cannot save the data of Spirits: %s",
                       node_local_error(spirits->host->local));
    spirits->has_store_failed = !ok;
    node_bytes_free(&json);
    return ok;
}

bool spirits_load(Spirits *spirits, const char *key, const dol_Type *type, void *value)
{
    node_Bytes json = {0};
    dol_context_reset(spirits->scratch);
    bool ok = node_local_get(spirits->host->local, space, key, &json) &&
              (!json.len || core_read_json(spirits->scratch, type, sandbox_string(&json), value));
    if (!ok)
        host_log_event(spirits->host, LOG_LEVEL_ERROR, "spirit.store_failed",
                       "Cannot read the data of Spirits: %s",
                       json.len ? "local.db has an invalid value"
                                : node_local_error(spirits->host->local));
    node_bytes_free(&json);
    return ok;
}

void spirits_report_machine(Spirits *spirits)
{
    const enr_core_ResourceGradient *own = &core_state(spirits->host->core)->economy.gradients.own;
    const spirits_subsystem_Call *call =
        CALL(Measured, .cpu = (uint64_t)(own->cpu_available * 1000),
             .memory = (uint64_t)(own->memory_available * 1000),
             .hosted_runs = spirits->executing_hosted,
             .may_schedule = !spirits->shutdown_ms && !spirits->host->wrong_clock);
    if (!dol_equal(&spirits_subsystem_Machine_type, &call->as.Measured,
                   &spirits_state(spirits)->machine))
        spirits_submit(spirits, call);
}

/* ---- the event loop ---- */

static void work(void *user, dol_Context *ctx)
{
    Spirits *spirits = user;
    (void)ctx;
    if (spirits->has_new_entries)
        registry_update(spirits);
    registry_collect_garbage(spirits);
    filters_work(spirits);
    runs_work(spirits);
    hosted_runs_work(spirits);
    actions_work(spirits);
}

void spirits_wake(void *user)
{
    Spirits *spirits = user;
    host_timer_start(&spirits->soon, 0);
}

void spirits_on_stream(void *spirits, node_ByteStream *stream)
{
    (void)stream;
    spirits_wake(spirits);
}

static void on_action(void *state, dol_Context *ctx, const void *action)
{
    Spirits *spirits = state;
    (void)ctx;
    actions_add(spirits, action);
    spirits_wake(spirits);
}

static void on_lease(void *user, const economy_calls_PaymentResult *result)
{
    Spirits *spirits = user;
    if (result->tag == economy_calls_PaymentResult_Leased)
        host_defer(spirits->host, CORE_CHANNEL_spirits,
                   &(spirits_subsystem_Call){
                       .tag = spirits_subsystem_Call_Leased,
                       .as.Leased = {result->as.Leased.claim, result->as.Leased.lease}});
}

void spirits_perform(Spirits *spirits, const spirits_subsystem_Action *action)
{
    if (action->tag == spirits_subsystem_Action_Lease) {
        economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Lease,
                                          .as.Lease.lease = action->as.Lease};
        host_pay(spirits->host, &call, &call.as.Lease.request, on_lease, spirits);
    } else if (action->tag == spirits_subsystem_Action_Save) {
        spirits_save(spirits, spending_key, &spirits_budget_Spending_type, &action->as.Save);
    } else {
        runs_perform(spirits, action);
    }
}

static void every_second(void *state, dol_Context *ctx)
{
    Spirits *spirits = state;
    (void)ctx;
    spirits_wake(spirits);
    replication_offer(spirits);
    if (!spirits->list)
        return;
    registry_update(spirits);
    spirits_report_machine(spirits);
    if (spirits->host->seconds % CLOCK_CHECK_S == 0)
        registry_follow_clock(spirits);
    sandbox_sweep(&spirits->pool);
    for (Spirit *spirit = spirits->list; spirit; spirit = spirit->next)
        storage_save(spirits, spirit);
    if (spirits->shutdown_ms && host_now(spirits->host) - spirits->shutdown_ms > SHUTDOWN_GRACE_MS)
        for (Run *run = spirits->runs; run; run = run->next)
            run_end(run, ENDING(Lost), "the node is shutting down");
}

/* ---- start and stop ---- */

static void configure(Spirits *spirits)
{
    const spirits_config_SpiritsConfig *config = spirits->config;
    spirits_budget_Spending spending = {0};
    uint64_t seed;
    randombytes_buf(&seed, sizeof seed);
    if (!spirits_load(spirits, spending_key, &spirits_budget_Spending_type, &spending))
        spending = (spirits_budget_Spending){0};
    bool executes = os_can_isolate();
    const spirits_subsystem_Settings settings = {
        executes ? config->max_runs : 0, executes && config->share, config->price_per_billion_fuel,
        config->credits_per_day_for_others};
    spirits_submit(spirits, CALL(Configure, settings, spending, seed));
}

static bool start(void *state, Host *host)
{
    Spirits *spirits = state;
    *spirits = (Spirits){.host = host,
                         .gateway = host_state_of(host, &gateway_driver),
                         .config = &host->settings->spirits,
                         .scratch = core_new_memory(),
                         .memory = core_new_memory(),
                         .soon = {.host = host, .fire = work, .user = spirits},
                         .pool = {.loop = host->loop, .wake = spirits_wake, .user = spirits}};
    configure(spirits);
    registry_begin(spirits);
    replication_begin(spirits);
    node_bytestreams_serve(host->bytestreams, RUN_SERVICE, hosted_runs_accept, spirits);
    routes_begin(spirits);
    webhooks_begin(spirits);
    filters_begin(spirits);
    return true;
}

static bool drain(void *state)
{
    Spirits *spirits = state;
    uint64_t now = host_now(spirits->host);
    if (!spirits->shutdown_ms)
        spirits->shutdown_ms = now;
    bool is_busy = spirits->runs || spirits->executing_hosted ||
                   (spirits->list && host_has_holds(spirits->host));
    return !is_busy || now - spirits->shutdown_ms > SHUTDOWN_GRACE_MS + SETTLEMENT_GRACE_MS;
}

static void stop(void *state)
{
    Spirits *spirits = state;
    filters_end(spirits);
    runs_end(spirits);
    hosted_runs_end(spirits);
    replication_end(spirits);
    registry_end(spirits);
    sandbox_clear(&spirits->pool);
    actions_end(spirits);
    host_forget_payments(spirits->host, spirits);
    dol_context_free(spirits->scratch);
    dol_context_free(spirits->memory);
}

/* ---- status ---- */

static void write_metrics(void *state, dol_Context *ctx, http_Metrics *metrics)
{
    const Spirits *spirits = state;
    (void)ctx;
    http_metric_family(metrics, HTTP_COUNTER, "enr_spirit_runs_total",
                       "Runs of Spirits that this node has coordinated, by ending.");
    for (size_t i = 0; i < DOL_COUNT(spirits->ended); i++)
        http_metric_sample(metrics, "ending", dol_str(spirits_protocol_Ending_type.cases[i].name),
                           (double)spirits->ended[i]);
    http_metric(metrics, HTTP_COUNTER, "enr_spirit_fuel_total",
                "Fuel of the runs that this node has coordinated.", (double)spirits->fuel);
    http_metric(metrics, HTTP_COUNTER, "enr_spirit_credits_total",
                "Cost of the runs that this node has coordinated.", (double)spirits->credits);
}

static void add_status(void *spirits, dol_Context *ctx, node_api_StatusResponse *response)
{
    response->spirits = routes_list(ctx, spirits);
}

const host_Driver spirits_driver = {.state_size = sizeof(Spirits),
                                    .start = start,
                                    .stop = stop,
                                    .drain = drain,
                                    .on_action = on_action,
                                    .every_second = every_second,
                                    .write_metrics = write_metrics,
                                    .add_status = add_status};
