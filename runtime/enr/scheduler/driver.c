/* The daemon's driver for specs/scheduler/subsystem.dol, which decides where services run. The
   driver starts and measures their processes, and publishes their addresses. */
#include "enr/node/node.h"
#include "enr/node/paths.h"
#include "enr/scheduler/process.h"
#include "util/out.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { STOP_GRACE_MS = 5000 /* between SIGTERM and SIGKILL */, HOST_BYTES = 80 };

typedef struct Service {
    const scheduler_config_ServiceConfig *config;
    scheduler_Sandbox sandbox;
    pid_t pid;         /* 0 if the service does not run on this node */
    bool spawn_failed; /* the program could not be run, and the core has not been notified yet */
    uint64_t cpu_ms;   /* the CPU time of `pid` at the previous measurement */
    pid_t hook;        /* the running `on_change` command, or 0 */
    char **next_hook;  /* the `on_change` command to run once `hook` has exited, or NULL */
} Service;

typedef struct Scheduler {
    node_Node *node;
    uint64_t hosts_hash; /* of the latest Located call */
    uint32_t count;
    Service services[];
} Scheduler;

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

static char *string_at(dol_List_String list, uint32_t i)
{
    const dol_String *item = dol_get((dol_List){list.data, list.len, list.cap}, i, sizeof *item);
    return memcpy(node_alloc(item->len + 1, 1), item->data, item->len);
}

static char **argv_new(dol_List_String command, dol_List_String arguments)
{
    char **argv = node_alloc(command.len + arguments.len + 1, sizeof *argv);
    for (uint32_t i = 0; i < command.len; i++)
        argv[i] = string_at(command, i);
    for (uint32_t i = 0; i < arguments.len; i++)
        argv[command.len + i] = string_at(arguments, i);
    return argv;
}

static void argv_free(char **argv)
{
    for (char **at = argv; at && *at; at++)
        free(*at);
    free(argv);
}

/* ---- actions ---- */

static void start_service(Scheduler *scheduler, Service *service)
{
    assert(!service->pid);
    dol_String name = service->config->name;
    char **argv = argv_new(service->config->command, (dol_List_String){0});
    char error[SCHEDULER_ERROR_BYTES];
    service->cpu_ms = 0;
    service->pid = scheduler_spawn(argv, &service->sandbox, error);
    service->spawn_failed = !service->pid;
    if (service->pid)
        node_log_event(scheduler->node, LOG_LEVEL_INFO, "service.started",
                       "Started service %.*s (pid %d).", (int)name.len, name.data,
                       (int)service->pid);
    else
        node_log_event(scheduler->node, LOG_LEVEL_ERROR, "service.start_failed",
                       "Cannot start service %.*s: %s.", (int)name.len, name.data, error);
    argv_free(argv);
}

/* Starts the next `on_change` command. The commands run one at a time, so that a command with
   outdated addresses cannot finish after a newer one. */
static void run_next_hook(Scheduler *scheduler, Service *service)
{
    int status = 0;
    dol_String name = service->config->name;
    if (service->hook && waitpid(service->hook, &status, WNOHANG) != 0)
        service->hook = 0;
    if (status)
        node_log_event(scheduler->node, LOG_LEVEL_WARN, "service.on_change_failed",
                       "The on_change command of service %.*s failed (%s %d).", (int)name.len,
                       name.data, WIFSIGNALED(status) ? "signal" : "status",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    if (service->hook || !service->next_hook)
        return;
    char error[SCHEDULER_ERROR_BYTES];
    if (!(service->hook = scheduler_spawn(service->next_hook, &service->sandbox, error)))
        node_log_event(scheduler->node, LOG_LEVEL_WARN, "service.on_change_failed",
                       "The on_change command of service %.*s failed: %s.", (int)name.len,
                       name.data, error);
    argv_free(service->next_hook);
    service->next_hook = NULL;
}

static void publish_addresses(Scheduler *scheduler, Service *service, dol_List_String addresses)
{
    char file[NODE_FILE], path[NODE_PATH];
    dol_String name = service->config->name;
    char **argv = argv_new(service->config->on_change, addresses);
    node_Bytes lines = {0};
    for (char **address = argv + service->config->on_change.len; *address; address++) {
        Out escaped = {0};
        out_escaped(&escaped, *address, strlen(*address), OUT_ESCAPE_LINE);
        free(*address);
        *address = strcpy(node_alloc(escaped.len + 1, 1), escaped.data);
        out_free(&escaped);
        node_bytes_append(&lines, *address, strlen(*address));
        node_bytes_append(&lines, "\n", 1);
    }
    snprintf(file, sizeof file, "%.*s.addresses", (int)name.len, name.data);
    node_data_path(&scheduler->node->config, file, path);
    if (!node_write_file(path, lines.data, lines.len, 0600))
        node_log_event(scheduler->node, LOG_LEVEL_ERROR, "service.write_failed",
                       "Cannot write %s: %s.", path, strerror(errno));
    node_bytes_free(&lines);
    if (!service->config->on_change.len) {
        argv_free(argv);
        return;
    }
    argv_free(service->next_hook);
    service->next_hook = argv;
    run_next_hook(scheduler, service);
}

#define STRING(s) (int)(s).len, (s).data

static void on_action(void *state, const void *data)
{
    Scheduler *scheduler = state;
    node_Node *node = scheduler->node;
    const scheduler_subsystem_Action *action = data;
    switch (action->tag) {
    case scheduler_subsystem_Action_Start:
        start_service(scheduler, find(scheduler, action->as.Start.service));
        break;
    case scheduler_subsystem_Action_AddressesChanged:
        publish_addresses(scheduler, find(scheduler, action->as.AddressesChanged.service),
                          action->as.AddressesChanged.addresses);
        break;
    case scheduler_subsystem_Action_Overloaded:
        node_log_event(node, LOG_LEVEL_WARN, "service.overloaded",
                       "Service %.*s uses more than 80 %% of its cpu_millicores.",
                       STRING(action->as.Overloaded.service));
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

/* ---- supervision ---- */

static void log_exit(node_Node *node, dol_String name, int status)
{
    node_log_event(node, LOG_LEVEL_WARN, "service.exited", "Service %.*s exited (%s %d).",
                   STRING(name), WIFSIGNALED(status) ? "signal" : "status",
                   WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
}

static void supervise(Scheduler *scheduler, Service *service)
{
    int status = 0;
    dol_String name = service->config->name;
    scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Exited, .as.Exited = {name}};
    if (service->spawn_failed) {
        service->spawn_failed = false;
    } else if (!service->pid) {
        return;
    } else if (waitpid(service->pid, &status, WNOHANG) != 0) {
        service->pid = 0;
        log_exit(scheduler->node, name, status);
    } else {
        /* Measurements are one second apart, so the CPU time used since the previous one, in ms,
           equals the usage in millicores. The first measurement is discarded because it includes
           the program's startup. */
        uint64_t before = service->cpu_ms;
        service->cpu_ms = scheduler_cpu_time_ms(service->pid);
        call.tag = scheduler_subsystem_Call_Measured;
        call.as.Measured.service = name;
        call.as.Measured.millicores =
            before && service->cpu_ms > before ? service->cpu_ms - before : 0;
    }
    node_submit(scheduler->node, CORE_CHANNEL_scheduler, &call);
}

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

static void every_second(void *state)
{
    Scheduler *scheduler = state;
    if (scheduler->count)
        locate_members(scheduler);
    for (uint32_t i = 0; i < scheduler->count; i++) {
        run_next_hook(scheduler, &scheduler->services[i]);
        supervise(scheduler, &scheduler->services[i]);
    }
}

/* ---- status and metrics ---- */

typedef struct StatusQuery {
    const scheduler_subsystem_State *state;
    scheduler_subsystem_Status status;
} StatusQuery;

static void query_status(dol_Context *ctx, void *data)
{
    StatusQuery *query = data;
    query->status = scheduler_subsystem_State_status(ctx, query->state);
}

static void get_services(http_Request *request, void *state)
{
    const Scheduler *scheduler = state;
    StatusQuery query = {.state = &core_state(scheduler->node->mesh)->subsystems.scheduler};
    dol_Context *ctx = dol_context_new(NULL);
    if (ctx && dol_call(ctx, NULL, query_status, &query))
        http_respond_json(request, 200, &scheduler_subsystem_Status_type, &query.status);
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

static bool configure(node_Node *node, const node_config_EnrConfig *settings)
{
    uint64_t seed, memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    randombytes_buf(&seed, sizeof seed);
    const scheduler_subsystem_Call call = {
        .tag = scheduler_subsystem_Call_Configure,
        .as.Configure = {.services = settings->services,
                         .capacity = {.cpu = (uint64_t)sysconf(_SC_NPROCESSORS_ONLN) * 1000,
                                      .memory = memory >> 20},
                         .seed = seed >> 1}};
    return node_submit(node, CORE_CHANNEL_scheduler, &call);
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    if (!configure(node, settings))
        return NULL;
    uint32_t count = settings->services.len;
    Scheduler *scheduler = node_alloc(1, sizeof *scheduler + count * sizeof(Service));
    scheduler->node = node;
    scheduler->count = count;
    for (uint32_t i = 0; i < count; i++) {
        Service *service = &scheduler->services[i];
        char error[SCHEDULER_ERROR_BYTES];
        service->config = &settings->services.data[i];
        if (!scheduler_sandbox_init(&service->sandbox, &node->config, service->config, error)) {
            node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Service %.*s: %s.",
                           STRING(service->config->name), error);
            free(scheduler);
            return NULL;
        }
    }
    return scheduler;
}

static void stop(void *state)
{
    Scheduler *scheduler = state;
    pid_t *pids = node_alloc(2 * scheduler->count + 1, sizeof *pids);
    for (uint32_t i = 0; i < scheduler->count; i++) {
        pids[2 * i] = scheduler->services[i].pid;
        pids[2 * i + 1] = scheduler->services[i].hook;
        argv_free(scheduler->services[i].next_hook);
    }
    size_t killed = scheduler_terminate(pids, 2 * scheduler->count, STOP_GRACE_MS);
    if (killed)
        node_log_event(scheduler->node, LOG_LEVEL_WARN, "service.killed",
                       "Sent SIGKILL to %zu process%s that ignored SIGTERM for %d s.", killed,
                       killed == 1 ? "" : "es", STOP_GRACE_MS / 1000);
    free(pids);
    free(scheduler);
}

static const http_Route routes[] = {{"GET", "/v1/services", false, get_services}};

const node_Driver scheduler_driver = {.start = start,
                                      .stop = stop,
                                      .on_action = on_action,
                                      .every_second = every_second,
                                      .routes = routes,
                                      .route_count = DOL_COUNT(routes),
                                      .write_metrics = write_metrics};
