/* The daemon's driver for specs/jobs/subsystem.dol. */
#include "enr/jobs/inner.h"

#include <node/node.h>

#include <assert.h>
#include <unistd.h>

enum { SUPERVISION_INTERVAL_MS = 50 };

typedef struct jobs_Deferred {
    struct jobs_Deferred *next;
    core_ChannelId channel;
    dol_Context *memory; /* of `call` */
    union {
        jobs_subsystem_Call jobs;
        ledger_queries_LedgerCall ledger;
    } call;
} Deferred;

const jobs_subsystem_State *jobs_state(const jobs_Jobs *jobs)
{
    return &core_state(jobs->node->mesh)->subsystems.jobs;
}

/* ---- calls to the core ---- */

static Deferred *take_deferred(jobs_Jobs *jobs)
{
    Deferred *first = jobs->deferred;
    jobs->deferred = first ? first->next : NULL;
    return first;
}

static void free_deferred(Deferred *deferred)
{
    dol_context_free(deferred->memory);
    free(deferred);
}

static void on_timer(uv_timer_t *timer)
{
    jobs_Jobs *jobs = timer->data;
    jobs_update_members(jobs);
    jobs_supervise(jobs);
    for (Deferred *next; (next = take_deferred(jobs)); free_deferred(next))
        node_submit(jobs->node, next->channel, &next->call);
    if (!jobs->runs)
        uv_timer_stop(timer);
}

void jobs_wake(jobs_Jobs *jobs)
{
    uv_timer_start(&jobs->timer, on_timer, 0, SUPERVISION_INTERVAL_MS);
}

void jobs_defer(jobs_Jobs *jobs, core_ChannelId channel, const void *call)
{
    Deferred **end = &jobs->deferred;
    while (*end)
        end = &(*end)->next;
    *end = node_alloc(1, sizeof **end);
    (*end)->channel = channel;
    (*end)->memory = core_new_memory();
    assert(channel == CORE_CHANNEL_jobs || channel == CORE_CHANNEL_ledger);
    if (!dol_clone((*end)->memory, core_channel(channel)->call_type, call, &(*end)->call))
        abort(); /* out of memory is fatal, as in node_alloc */
    jobs_wake(jobs);
}

void jobs_update_members(jobs_Jobs *jobs)
{
    const node_Peers *peers = &jobs->node->peers;
    if (jobs->members_version == jobs->node->roster.version)
        return;
    jobs->members_version = jobs->node->roster.version;
    dol_List_jobs_config_Member members = {node_alloc(peers->count + 1, sizeof *members.data), 0,
                                           0};
    for (size_t i = 0; i < peers->count; i++) {
        const node_Peer *peer = peers->list[i];
        if (!peer->revoked)
            members.data[members.len++] =
                (jobs_config_Member){.node = {dol_str(peer->id)},
                                     .name = dol_str(peer->name),
                                     .is_admin = peer->rights & NODE_RIGHT_ADMIN,
                                     .is_guest = !peer->rights};
    }
    node_submit(jobs->node, CORE_CHANNEL_jobs,
                &(jobs_subsystem_Call){.tag = jobs_subsystem_Call_Members, .as.Members = members});
    free(members.data);
}

/* ---- the budget ---- */

static bool measure_budget(dol_Context *ctx, const node_budget_BudgetConfig *budget,
                           scheduler_offer_Capacity *capacity)
{
    uint64_t memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    uint64_t processors = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN);
    return budget->reserved_for_embeddings ||
           (node_budget_BudgetConfig_millicores_of_try(ctx, budget, processors, &capacity->cpu) &&
            node_budget_BudgetConfig_memory_of_try(ctx, budget, memory >> 20, &capacity->memory));
}

static void every_second(void *state)
{
    jobs_update_members(state);
}

/* ---- actions ---- */

static void act_as_owner(jobs_Jobs *jobs, const jobs_owner_OwnerAction *action)
{
    switch (action->tag) {
    case jobs_owner_OwnerAction_Save: jobs_save(jobs, &action->as.Save); break;
    case jobs_owner_OwnerAction_Delete: jobs_delete(jobs, action->as.Delete.job); break;
    case jobs_owner_OwnerAction_Reserve:
        jobs_reserve(jobs, action->as.Reserve.job, action->as.Reserve.payee.value,
                     action->as.Reserve.credits);
        break;
    case jobs_owner_OwnerAction_Settle:
        jobs_settle(jobs, action->as.Settle.job, action->as.Settle.payee, action->as.Settle.cover,
                    action->as.Settle.credits);
        break;
    case jobs_owner_OwnerAction_Succeeded:
        node_log_event(jobs->node, LOG_LEVEL_INFO, "job.succeeded",
                       "Job %" PRIu64 " has succeeded.", action->as.Succeeded.job);
        break;
    case jobs_owner_OwnerAction_Retrying:
        node_log_event(jobs->node, LOG_LEVEL_INFO, "job.retrying",
                       "Retrying job %" PRIu64 ": %.*s.", action->as.Retrying.job,
                       STRING(action->as.Retrying.reason));
        break;
    case jobs_owner_OwnerAction_Sunk:
        jobs->sunk++;
        node_log_event(jobs->node, LOG_LEVEL_WARN, "job.dead",
                       "Moved job %" PRIu64 " to the dead-letter list: %.*s.", action->as.Sunk.job,
                       STRING(action->as.Sunk.reason));
        break;
    }
}

static void act_as_worker(jobs_Jobs *jobs, const jobs_worker_WorkerAction *action)
{
    switch (action->tag) {
    case jobs_worker_WorkerAction_Verify:
        jobs_verify(jobs, action->as.Verify.ticket, action->as.Verify.reservation);
        break;
    case jobs_worker_WorkerAction_Start:
        jobs_start_run(jobs, action->as.Start.name, action->as.Start.owner.value,
                       &action->as.Start.order);
        break;
    case jobs_worker_WorkerAction_Stop: jobs_stop_run(jobs, action->as.Stop.ticket); break;
    }
}

static void on_action(void *jobs, const void *value)
{
    const jobs_subsystem_Action *action = value;
    if (action->tag == jobs_subsystem_Action_AsOwner)
        act_as_owner(jobs, &action->as.AsOwner);
    else
        act_as_worker(jobs, &action->as.AsWorker);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    const jobs_Jobs *jobs = state;
    http_metric(metrics, HTTP_GAUGE, "enr_jobs_active",
                "Jobs of this node that are queued or running.",
                jobs_state(jobs)->owner.phases.len);
    http_metric(metrics, HTTP_COUNTER, "enr_jobs_dead_total",
                "Jobs that this node has moved to its dead-letter list.", (double)jobs->sunk);
    http_metric(metrics, HTTP_COUNTER, "enr_job_runs_total",
                "Processes that this node has started for jobs.", (double)jobs->started);
}

/* ---- start and stop ---- */

static bool prepare_sandboxes(jobs_Jobs *jobs)
{
    for (uint32_t i = 0; i < jobs->configs.len; i++) {
        const jobs_config_JobConfig *config = &jobs->configs.data[i];
        const os_SandboxOptions options = {.user = config->user,
                                           .isolate = config->isolate,
                                           .data_directory = jobs->node->config.directory,
                                           .key_file = jobs->node->config.key_file};
        char error[OS_ERROR_BYTES];
        if (!os_sandbox_init(&jobs->sandboxes[i], &options, error)) {
            node_log_event(jobs->node, LOG_LEVEL_ERROR, "node.start_failed", "Job %.*s: %s.",
                           STRING(config->name), error);
            return false;
        }
    }
    return true;
}

/* The subsystem ignores messages and solicits no offers until it knows the members. They are
   passed later, because actions are dropped until `start` has returned. */
static bool configure(jobs_Jobs *jobs, const node_config_EnrConfig *settings)
{
    jobs_subsystem_Call call = {.tag = jobs_subsystem_Call_Configure,
                                .as.Configure.configs = jobs->configs};
    randombytes_buf(&call.as.Configure.seed, sizeof call.as.Configure.seed);
    call.as.Configure.seed >>= 1;
    bool ok = measure_budget(jobs->memory, &settings->budget, &call.as.Configure.budget);
    jobs->is_loaded = jobs_load(jobs, jobs->memory, &call.as.Configure.stored);
    ok = ok && node_submit(jobs->node, CORE_CHANNEL_jobs, &call);
    free(call.as.Configure.stored.data);
    dol_context_reset(jobs->memory);
    return ok;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void stop(void *state)
{
    jobs_Jobs *jobs = state;
    jobs_end_runs(jobs);
    jobs_end_billing(jobs);
    while (jobs->deferred)
        free_deferred(take_deferred(jobs));
    node_local_close(jobs->store);
    dol_context_free(jobs->scratch);
    dol_context_free(jobs->memory);
    free(jobs->sandboxes);
    uv_close((uv_handle_t *)&jobs->timer, on_closed);
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    jobs_Jobs *jobs = node_alloc(1, sizeof *jobs);
    *jobs = (jobs_Jobs){.node = node,
                        .configs = settings->jobs,
                        .sandboxes = node_alloc(settings->jobs.len + 1, sizeof *jobs->sandboxes),
                        .scratch = core_new_memory(),
                        .memory = core_new_memory(),
                        .store = node_local_open(node->config.directory),
                        .members_version = UINT64_MAX};
    uv_timer_init(&node->loop, &jobs->timer);
    jobs->timer.data = jobs;
    if (!prepare_sandboxes(jobs) || !configure(jobs, settings)) {
        stop(jobs);
        return NULL;
    }
    jobs_begin_billing(jobs);
    jobs_add_routes(jobs);
    jobs_wake(jobs);
    return jobs;
}

const node_Driver jobs_driver = {.start = start,
                                 .stop = stop,
                                 .on_action = on_action,
                                 .every_second = every_second,
                                 .write_metrics = write_metrics};
