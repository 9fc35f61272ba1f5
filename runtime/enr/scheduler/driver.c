/* The daemon's driver for specs/scheduler/subsystem.dol, which decides where services run. The
   driver carries out its actions, and connects it with the ledger's leases. */
#include "enr/scheduler/inner.h"

#include "enr/core/json.h"
#include "enr/node/paths.h"

#include <node/node.h>
#include <scheduler/subsystem.h>

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { HOST_BYTES = 80, EXIT_POLL_INTERVAL_MS = 50 };

typedef scheduler_Scheduler Scheduler;
typedef scheduler_Service Service;

/* Returns the service with this name. It always exists, because the core only refers to services
 * that this driver has configured. */
static Service *find(Scheduler *scheduler, dol_String name)
{
    uint32_t i = 0;
    while (i < scheduler->count && !dol_string_equal(scheduler->services[i].config->name, name))
        i++;
    assert(i < scheduler->count);
    return &scheduler->services[i];
}

/* ---- leases ---- */

static void work(uv_timer_t *waker);

static void wake(Scheduler *scheduler)
{
    uv_timer_start(&scheduler->waker, work, 0, 0);
}

static void on_lease(void *user, const economy_calls_PaymentResult *result)
{
    Service *service = user;
    scheduler_Exchange *exchange = &service->exchange;
    exchange->stage = SCHEDULER_ANSWERED;
    exchange->lease.some = result->tag == economy_calls_PaymentResult_Leased;
    if (exchange->lease.some) {
        exchange->lease.value = result->as.Leased.lease;
        dol_String *holder = &exchange->lease.value.holder.value;
        snprintf(exchange->holder, sizeof exchange->holder, "%.*s", STRING(*holder));
        *holder = dol_str(exchange->holder);
    }
    wake(service->scheduler);
}

static void continue_exchange(Service *service)
{
    node_Node *node = service->scheduler->node;
    scheduler_Exchange *exchange = &service->exchange;
    dol_String name = service->config->name;
    if (exchange->stage == SCHEDULER_TO_SEND) {
        economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Primary,
                                          .as.Primary = {0, name, exchange->claim}};
        exchange->stage = SCHEDULER_SENT;
        node_submit_payment(node, &call, &call.as.Primary.request, on_lease, service);
    } else if (exchange->stage == SCHEDULER_ANSWERED) {
        const scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Leased,
                                               .as.Leased = {name, exchange->lease}};
        exchange->stage = SCHEDULER_IDLE;
        node_submit(node, CORE_CHANNEL_scheduler, &call);
    }
}

/* Does what effects may not do. A failover waits for a stopping process, so that is polled. */
static void work(uv_timer_t *waker)
{
    Scheduler *scheduler = waker->data;
    for (Service *one = scheduler->services; one < scheduler->services + scheduler->count; one++) {
        continue_exchange(one);
        if (one->stop_by)
            scheduler_check_exit(one);
        if (one->stop_by && !uv_is_active((uv_handle_t *)waker))
            uv_timer_start(waker, work, EXIT_POLL_INTERVAL_MS, 0);
    }
}

/* ---- actions ---- */

static void claim(Service *service, enr_primaries_Claim claim)
{
    assert(service->exchange.stage == SCHEDULER_IDLE);
    service->exchange.stage = SCHEDULER_TO_SEND;
    service->exchange.claim = claim;
    wake(service->scheduler);
}

static const char *describe_overload(scheduler_sense_Event resource)
{
    return resource == scheduler_sense_Event_CpuHigh ? "uses more than 80 % of its cpu_millicores"
           : resource == scheduler_sense_Event_MemoryHigh
               ? "uses more than 85 % of its memory_mb"
               : "needs a GPU that is more than 90 % in use";
}

static void on_action(void *state, const void *data)
{
    Scheduler *scheduler = state;
    node_Node *node = scheduler->node;
    const scheduler_subsystem_Action *action = data;
    switch (action->tag) {
    case scheduler_subsystem_Action_Start:
        scheduler_start_service(find(scheduler, action->as.Start.service), action->as.Start.token,
                                action->as.Start.kill_at);
        break;
    case scheduler_subsystem_Action_Extend:
        scheduler_extend_service(find(scheduler, action->as.Extend.service),
                                 action->as.Extend.kill_at);
        break;
    case scheduler_subsystem_Action_Stop:
        scheduler_stop_service(find(scheduler, action->as.Stop.service), action->as.Stop.reason);
        wake(scheduler);
        break;
    case scheduler_subsystem_Action_Claim:
        claim(find(scheduler, action->as.Claim.service), action->as.Claim.claim);
        break;
    case scheduler_subsystem_Action_AddressesChanged:
        scheduler_publish_addresses(find(scheduler, action->as.AddressesChanged.service),
                                    action->as.AddressesChanged.endpoints.addresses,
                                    action->as.AddressesChanged.endpoints.primary);
        break;
    case scheduler_subsystem_Action_Overloaded:
        node_log_event(node, LOG_LEVEL_WARN, "service.overloaded", "Service %.*s %s.",
                       STRING(action->as.Overloaded.service),
                       describe_overload(action->as.Overloaded.resource));
        break;
    case scheduler_subsystem_Action_Waiting:
        node_log_event(node, LOG_LEVEL_WARN, "service.waiting",
                       "Service %.*s cannot have its primary here: %.*s.",
                       STRING(action->as.Waiting.service), STRING(action->as.Waiting.reason));
        break;
    case scheduler_subsystem_Action_Searching:
        node_log_event(node, LOG_LEVEL_INFO, "service.searching",
                       "Requesting offers for another replica of %.*s.",
                       STRING(action->as.Searching.service));
        break;
    case scheduler_subsystem_Action_Placed:
        node_log_event(node, LOG_LEVEL_INFO, "service.placed",
                       "Assigned a replica of %.*s to %.*s.", STRING(action->as.Placed.service),
                       STRING(action->as.Placed.node));
        break;
    case scheduler_subsystem_Action_NoCapacity:
        node_log_event(node, LOG_LEVEL_WARN, "service.no_capacity",
                       "No node has capacity for another replica of %.*s.",
                       STRING(action->as.NoCapacity.service));
        break;
    }
}

/* ---- measurements ---- */

/* Writes the address at which this node reaches a member, without the port. Returns false if there
   is none. */
static bool host_of(const node_Node *node, const node_Peer *peer, char host[HOST_BYTES])
{
    struct sockaddr_in6 address;
    if (peer->revoked || !node_peer_address(node, peer, &address))
        return false;
    node_show_address(&address, host, HOST_BYTES);
    *strrchr(host, ':') = 0;
    return true;
}

/* Passes the members' addresses to the core if they have changed. */
static void locate_members(Scheduler *scheduler)
{
    node_Node *node = scheduler->node;
    char(*addresses)[HOST_BYTES] = node_alloc(node->peers.count + 1, sizeof *addresses);
    scheduler_subsystem_Host *hosts = node_alloc(node->peers.count + 1, sizeof *hosts);
    uint32_t count = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (host_of(node, peer, addresses[i]))
            hosts[count++] = (scheduler_subsystem_Host){{dol_str(peer->id)}, dol_str(addresses[i])};
    }
    const scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Located,
                                           .as.Located.hosts = {hosts, count, 0}};
    uint64_t hash = dol_hash(&scheduler_subsystem_Call_type, &call);
    if (hash != scheduler->hosts_hash && node_submit(node, CORE_CHANNEL_scheduler, &call))
        scheduler->hosts_hash = hash;
    free(hosts);
    free(addresses);
}

static void measure_gpu(const Scheduler *scheduler)
{
    const os_Gpus *gpus = &scheduler->node->resources.gpus;
    scheduler_subsystem_Call call = {
        .tag = scheduler_subsystem_Call_MeasuredGpu,
        .as.MeasuredGpu = {.load = gpus->count ? (uint64_t)((1 - gpus->free_part) * 1e6 + 0.5) : 0,
                           .free_mb = gpus->free_mb}};
    if (node_budget_BudgetConfig_vram_of_try(scheduler->scratch, scheduler->budget, gpus->total_mb,
                                             &call.as.MeasuredGpu.budget_mb))
        node_submit(scheduler->node, CORE_CHANNEL_scheduler, &call);
}

static void every_second(void *state)
{
    Scheduler *scheduler = state;
    if (!scheduler->count)
        return;
    locate_members(scheduler);
    scheduler_update_approvals(scheduler);
    if (scheduler->node->resources.follows_gpus)
        measure_gpu(scheduler);
    dol_context_reset(scheduler->scratch);
    for (uint32_t i = 0; i < scheduler->count; i++)
        scheduler_supervise(&scheduler->services[i]);
}

/* ---- status and metrics ---- */

static void get_services(http_Request *request, void *state)
{
    const Scheduler *scheduler = state;
    const node_node_Node *core = core_state(scheduler->node->mesh);
    scheduler_status_Status status;
    dol_Context *ctx = dol_context_new(NULL);
    if (ctx && scheduler_subsystem_State_status_try(ctx, &core->subsystems.scheduler, &status))
        http_respond_json(request, 200, &scheduler_status_Status_type, &status);
    else
        http_fail(request, 500, "internal_error", "cannot compute the services' status; try again");
    if (ctx)
        dol_context_free(ctx);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    const Scheduler *scheduler = state;
    unsigned running = 0;
    for (uint32_t i = 0; i < scheduler->count; i++)
        running += scheduler->services[i].pid != 0;
    http_metric(metrics, HTTP_GAUGE, "enr_services_running", "Services that run on this node.",
                running);
}

/* ---- start and stop ---- */

typedef struct Demand {
    const node_config_EnrConfig *settings;
    scheduler_offer_Capacity capacity;
    bool uses_gpu;
} Demand;

static void apply_budget(dol_Context *ctx, void *data)
{
    Demand *demand = data;
    const node_config_EnrConfig *settings = demand->settings;
    uint64_t memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    if (!settings->budget.reserved_for_embeddings)
        demand->capacity = (scheduler_offer_Capacity){
            .cpu = node_budget_BudgetConfig_millicores_of(ctx, &settings->budget,
                                                          (uint64_t)sysconf(_SC_NPROCESSORS_ONLN)),
            .memory = node_budget_BudgetConfig_memory_of(ctx, &settings->budget, memory >> 20)};
    for (uint32_t i = 0; i < settings->services.len; i++)
        demand->uses_gpu |=
            scheduler_config_ServiceConfig_uses_gpu(ctx, &settings->services.data[i]);
}

static bool configure(Scheduler *scheduler, const node_config_EnrConfig *settings)
{
    uint64_t seed;
    Demand demand = {.settings = settings};
    if (!dol_call(scheduler->scratch, NULL, apply_budget, &demand))
        return false;
    scheduler->node->resources.follows_gpus = demand.uses_gpu;
    randombytes_buf(&seed, sizeof seed);
    const scheduler_subsystem_Call call = {
        .tag = scheduler_subsystem_Call_Configure,
        .as.Configure = {settings->services, demand.capacity, seed >> 1}};
    return node_submit(scheduler->node, CORE_CHANNEL_scheduler, &call);
}

static bool prepare_services(Scheduler *scheduler, const node_config_EnrConfig *settings)
{
    node_Node *node = scheduler->node;
    for (uint32_t i = 0; i < scheduler->count; i++) {
        Service *service = &scheduler->services[i];
        char error[OS_ERROR_BYTES];
        service->scheduler = scheduler;
        service->config = &settings->services.data[i];
        const os_SandboxOptions options = {.user = service->config->user,
                                           .isolate = service->config->isolate,
                                           .binds_low_port =
                                               service->config->port < IPPORT_RESERVED,
                                           .data_directory = node->config.directory,
                                           .key_file = node->config.key_file};
        if (!os_sandbox_init(&service->sandbox, &options, error)) {
            node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Service %.*s: %s.",
                           STRING(service->config->name), error);
            return false;
        }
    }
    return true;
}

static void on_closed(uv_handle_t *waker)
{
    Scheduler *scheduler = waker->data;
    dol_context_free(scheduler->scratch);
    free(scheduler);
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    uint32_t count = settings->services.len;
    Scheduler *scheduler = node_alloc(1, sizeof *scheduler + count * sizeof(Service));
    scheduler->node = node;
    scheduler->budget = &settings->budget;
    scheduler->scratch = core_new_memory();
    scheduler->count = count;
    uv_timer_init(&node->loop, &scheduler->waker);
    scheduler->waker.data = scheduler;
    if (!prepare_services(scheduler, settings) || !configure(scheduler, settings)) {
        uv_close((uv_handle_t *)&scheduler->waker, on_closed);
        return NULL;
    }
    scheduler_begin_approvals(scheduler);
    return scheduler;
}

static void stop(void *state)
{
    Scheduler *scheduler = state;
    for (uint32_t i = 0; i < scheduler->count; i++)
        node_forget_payments(scheduler->node, &scheduler->services[i]);
    scheduler_end_services(scheduler);
    host_registry_end(&scheduler->decisions);
    uv_close((uv_handle_t *)&scheduler->waker, on_closed);
}

static const http_Route routes[] = {
    {"GET", "/v1/services", false, get_services},
    {"POST", "/v1/services/approve", true, scheduler_post_approve},
    {"POST", "/v1/services/withdraw", true, scheduler_post_withdraw}};

const node_Driver scheduler_driver = {.start = start,
                                      .stop = stop,
                                      .on_action = on_action,
                                      .every_second = every_second,
                                      .routes = routes,
                                      .route_count = DOL_COUNT(routes),
                                      .write_metrics = write_metrics};
