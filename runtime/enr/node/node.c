/* The daemon's event loop, which connects sockets and timers to the core. */
#include "enr/base/common/private.h"
#include "enr/host/durable.h"
#include "enr/node/node.h"
#include "enr/node/bandwidth.h"
#include "enr/node/authorize.h"
#include "enr/node/duplicates.h"
#include "enr/node/membership.h"
#include "enr/node/audit.h"
#include "enr/node/generation.h"
#include "enr/node/grants.h"
#include "enr/node/host.h"
#include "enr/node/invite_code.h"
#include "enr/node/links.h"
#include "enr/node/replication.h"
#include "enr/node/sockets.h"
#include "enr/node/signatures.h"
#include "enr/node/upgrade.h"
#include "enr/node/upkeep.h"

#include <node/status.h>

#include <assert.h>
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
    MEASURE_INTERVAL_S = 5,
    TRANSFER_TIMEOUT_MS = 2000 /* how long a stopping leader waits for its successor */
};

/* ---- events ---- */

void node_log_event(node_Node *node, log_Level level, const char *name, const char *format, ...)
{
    char message[2 * NODE_PATH];
    va_list args;
    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    log_write(&node->logger, level, name, "%s", message);
    node_audit_event(node, name, message);
    if (!strcmp(name, "subsystem.failed") || !strcmp(name, "core.error"))
        node->latest_fault_ms = node_now(node);

    node_Event *event = &node->events[node->event_count++ % NODE_EVENTS];
    *event = (node_Event){.at = os_system_time_ms(), .level = level, .name = name};
    memcpy(event->text, message, strnlen(message, sizeof event->text - 1));
}

/* ---- the core ---- */

static void on_ended(void *user, uint64_t request, economy_calls_PaymentResult end)
{
    node_on_payment_result(user, request, end);
}

static void on_propose(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    node_raft_request(user, proposal, entry);
}

static void on_tamper(void *user, core_ChannelId channel, void *message)
{
    const node_Plugin *companion = ((node_Node *)user)->companion;
    companion->tamper(companion->user, channel, message);
}

static void on_subsystem_failed(void *user, const char *subsystem, dol_String error)
{
    node_Node *node = user;
    node->counts.faults++;
    node_log_event(node, LOG_LEVEL_ERROR, "subsystem.failed", "Subsystem %s failed: %.*s",
                   subsystem, (int)error.len, error.data);
}

bool node_input(node_Node *node, node_InputKind kind, uint64_t number, dol_String bytes)
{
    node_Input input = {kind, node_now(node), number, bytes};
    if (node->record)
        node_write_input(node->record, &input);
    if (node_apply(node->mesh, &input))
        return true;
    if (core_was_malformed(node->core))
        return false;
    dol_String why = core_error(node->core);
    node->counts.faults++;
    node_log_event(node, LOG_LEVEL_ERROR, "core.error", "Internal error in the core: %.*s",
                   (int)why.len, why.data);
    return false;
}

bool node_submit(node_Node *node, core_ChannelId channel, const void *call)
{
    dol_String bytes = core_pack(node->core, core_channel(channel)->call_type, call);
    bool ok = node_input(node, NODE_IN_CALL, channel, bytes);
    node_process_pending(node);
    return ok;
}

static bool take_echoes(node_Node *node)
{
    node_Bytes loopback = node->loopback;
    node->loopback = (node_Bytes){0};
    for (size_t at = 0; at < loopback.len;) {
        size_t len = node_load_le(loopback.data + at, 4);
        dol_String frame = {(const char *)loopback.data + at + 4, len};
        node_input(node, NODE_IN_FRAME, 0, frame);
        at += 4 + len;
    }
    bool any = loopback.len > 0;
    node_bytes_free(&loopback);
    return any;
}

static void on_wake(uv_timer_t *timer);
static void leave(node_Node *node);

static void schedule_wake(node_Node *node)
{
    uint64_t now = node_now(node), core = core_next_deadline(node->mesh),
             raft = node_raft_due(node);
    uint64_t at = core < raft ? core : raft;
    if (at != UINT64_MAX)
        uv_timer_start(&node->waker, on_wake, at > now ? at - now : 0, 0);
}

void node_process_pending(node_Node *node)
{
    if (node->settling || node->ending)
        return;
    node->settling = true;
    if (node->must_recheck_links) {
        node->must_recheck_links = false;
        node_links_recheck(node->links);
    }
    for (bool more = true; more;) {
        more = node_raft_work(node);
        more |= take_echoes(node);
    }
    node->settling = false;
    if (node->leaving)
        leave(node);
    uv_update_time(&node->loop);
    schedule_wake(node);
}

static void on_wake(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    if (core_next_deadline(node->mesh) <= node_now(node))
        node_input(node, NODE_IN_TIME, 0, (dol_String){NULL, 0});
    node_process_pending(node);
}

/* Logs changes in the core's state, and updates the SQL export. */
static void export_state(node_Node *node)
{
    node_status_NodeStatus node_status;
    node_watch_peers(node);
    if (!core_status(node->mesh, &node_status))
        return;
    node_watch_ledger(node, &node_status);
    if (node_status.applied != node->viewed && node_sql_export_update(node->view, &node_status))
        node->viewed = node_status.applied;
}

/* Passes the machine's free resources to the core, for its gradient reports. The core responds by
   choosing the peer whose bandwidth is due to be measured. */
static void measure(node_Node *node)
{
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Measured};
    if (node->host.seconds++ % MEASURE_INTERVAL_S)
        return;
    call.as.Measured.gradient = os_measure(&node->resources, &node->loop, node->config.directory);
    if (node_submit(node, CORE_CHANNEL_economy, &call))
        node_probe_bandwidth(node);
}

static void on_export_problem(void *node, bool is_rebuilt, const char *why)
{
    if (is_rebuilt)
        node_log_event(node, LOG_LEVEL_WARN, "storage.export_rebuilt",
                       NODE_SQL_FILE
                       " was damaged (%s), so the node has renamed it to " NODE_SQL_FILE
                       ".damaged and created a new one.",
                       why);
    else
        node_log_event(node, LOG_LEVEL_ERROR, "storage.export_failed",
                       "Cannot open " NODE_SQL_FILE ": %s. The node exports nothing until a retry "
                       "succeeds.",
                       why);
}

static bool open_sql_export(node_Node *node)
{
    char path[NODE_PATH];
    node_data_path(&node->config, NODE_SQL_FILE, path);
    node->viewed = UINT64_MAX; /* forces a first update, which checks the file */
    node->view =
        node_sql_export_open(&node->loop, path, node->config.history, on_export_problem, node);
    if (!node->view)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Out of memory.");
    return node->view != NULL;
}

/* Stops the node if its data directory is gone, and returns whether it is. No command could reach
   the node's socket, and the node would write into any new directory at the same path. */
static bool stop_without_directory(node_Node *node)
{
    if (!node_is_directory_gone(node->lock, node->config.directory))
        return false;
    node_log_event(node, LOG_LEVEL_ERROR, "node.directory_lost",
                   "The data directory %s was deleted, moved or unmounted, so the node stops. Put "
                   "the directory or a backup there, and start the node again.",
                   node->config.directory);
    node->has_lost_directory = true;
    uv_stop(&node->loop);
    return true;
}

static void on_second(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    if (stop_without_directory(node))
        return;
    node_follow_clock(node);
    node_check_code(node);
    node_resume_listening(node);
    node_membership_tick(node);
    node_upgrade_tick(node);
    node_expire_requests(node);
    node_pay_grants(node);
    node_check_clock(node);
    measure(node);
    node_upkeep_tick(node);
    host_every_second(&node->host);
    node_process_pending(node);
    export_state(node);
}

/* Stops the node. A leader first transfers leadership, which avoids an election timeout, and the
   subsystems finish their work. A second signal stops the node immediately. */
static void on_signal(uv_signal_t *signal, int number)
{
    node_Node *node = signal->data;
    (void)number;
    if (node->leaving)
        uv_stop(&node->loop);
    else
        node->is_handing_over = node_raft_transfer_leader(node);
    node->leaving = node_now(node);
    node_process_pending(node);
}

void node_restart(node_Node *node)
{
    node->must_restart = true;
    uv_stop(&node->loop);
}

static void leave(node_Node *node)
{
    node_RaftStatus status;
    node_raft_status(node, &status);
    bool awaits_successor = node->is_handing_over && status.leads &&
                            node_now(node) - node->leaving <= TRANSFER_TIMEOUT_MS;
    if (host_drain_drivers(&node->host) && !awaits_successor &&
        !host_saver_has_waiters(&node->host))
        uv_stop(&node->loop);
}

/* ---- startup and shutdown ---- */

static enr_types_NodeRecord record_of(const node_Node *node, const char *name)
{
    enr_types_NodeRecord record = node->config.record;
    record.id.value = dol_str(name);
    return record;
}

static ledger_region_size_RegionSizes region_sizes(const node_RegionSizes *sizes)
{
    if (!sizes->max_leaves)
        return core_default_region_sizes();
    return (ledger_region_size_RegionSizes){
        sizes->min_leaves, sizes->max_leaves, {sizes->merge_delay_s * UINT64_C(1000)}};
}

static bool start_core(node_Node *node)
{
    bool tampers = node->companion && node->companion->tamper;
    const core_Effects effects = {.send = node_send_frame,
                                  .propose = on_propose,
                                  .ended = on_ended,
                                  .read = node_api_read,
                                  .notify = node_notify_driver,
                                  .subsystem_failed = on_subsystem_failed,
                                  .refused = node_on_refused,
                                  .tamper = tampers ? on_tamper : NULL,
                                  .sign = node_core_sign,
                                  .verify = node_core_verify};
    const char *founder = node->network.founder_id;
    enr_types_NodeRecord known[] = {record_of(node, founder), record_of(node, node->me.id)};
    known[0].region.value = node->network.region;
    /* A region that is created after the network was founded starts without credits. It receives
       credits only through transfers from other regions. */
    bool late = node_raft_is_bootstrapping(node) && strcmp(founder, node->me.id) != 0;
    node_options_NodeOptions genesis = {.record = known[1],
                                        .known = {known, late ? 2 : 1, 0},
                                        .balance = {node->network.balance},
                                        .reserve = {node->network.reserve},
                                        .recovered = node_recovered_balances(&node->network),
                                        .sizes = {true, region_sizes(&node->network.sizes)},
                                        .late = late,
                                        .format = node->config.format,
                                        .has_links = true,
                                        .no_remote_balances = !node->config.remote_balances,
                                        .gates = {true, node->config.gates}};
    randombytes_buf(&genesis.seed, sizeof genesis.seed);
    node->core = core_context_new(&effects, NULL);
    uint64_t now = node_now(node);
    if (node->core && node->record) {
        dol_String bytes = core_pack(node->core, &node_options_NodeOptions_type, &genesis);
        node_write_input(node->record, &(node_Input){NODE_IN_GENESIS, now, 0, bytes});
    }
    if (node->core)
        node->mesh = core_node_new(node->core, &genesis, now, node);
    free(genesis.recovered.entries);
    if (node->mesh)
        return true;
    dol_String why = node->core ? core_error(node->core) : dol_str("out of memory");
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot initialize the core: %.*s",
                   (int)why.len, why.data);
    return false;
}

/* Connects to the message bus, if one is configured. */
static bool open_bus(node_Node *node)
{
    if (!*node->config.bus)
        return true;
#ifdef ENR_NATS
    return node_open_bus(node);
#else
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                   "gossip.bus is set, but enr was built without NATS support; configure "
                   "lists the missing library.");
    return false;
#endif
}

static void start_timers(node_Node *node)
{
    uv_timer_init(&node->loop, &node->waker);
    uv_timer_init(&node->loop, &node->second);
    node->waker.data = node->second.data = node;
    uv_timer_start(&node->second, on_second, 0, 1000);
    static const int numbers[] = {SIGTERM, SIGINT};
    for (int i = 0; i < 2; i++) {
        uv_signal_init(&node->loop, &node->signals[i]);
        node->signals[i].data = node;
        uv_signal_start(&node->signals[i], on_signal, numbers[i]);
    }
}

static bool begin(node_Node *node, const char *path)
{
    if (!node_read_config(path, &node->config) ||
        (node->lock = node_lock_directory(node->config.directory)) < 0)
        return false;
    if (!node_upgrade_begin(node))
        return false;
    if (!node_resume_switch(node, path))
        return false;
    if (!node_membership_open(node) || !node_audit_begin(node) || !node_raft_begin(node))
        return false;
    node->host.logs = node->logs;
    host_saver_begin(&node->host);
    host_holds_begin(&node->host);
    node_links_begin(node);
    node->reported = node_alloc(NODE_MAX_KNOWN, sizeof *node->reported);
    if (!start_core(node) || !node_open_sockets(node) || !open_bus(node) || !node_api_begin(node) ||
        !open_sql_export(node))
        return false;
    node_follow_clock(node);
    node_membership_start(node);
    node_replication_begin(node);
    node_raft_start(node);
    start_timers(node);
    node_upkeep_begin(node);
    return node_start_drivers(node);
}

static void close_handle(uv_handle_t *handle, void *user)
{
    (void)user;
    if (!uv_is_closing(handle))
        uv_close(handle, NULL);
}

/* Releases all resources, after waiting for the writes in progress. */
static void end(node_Node *node)
{
    node->ending = true;
    node->host.is_stopped = true;
    node_api_end(node);
    node_withdraw_code(node);
    host_stop_drivers(&node->host);
    node_links_end(node);
    const node_Transport *transport = node->transport.send ? &node->transport : NULL;
    if (transport)
        transport->close(transport->user);
    uv_walk(&node->loop, close_handle, NULL);
    uv_run(&node->loop, UV_RUN_DEFAULT);
    uv_loop_close(&node->loop);
    if (transport)
        transport->free(transport->user);
    host_release_drivers(&node->host);
    if (node->raft)
        node_raft_end(node);
    node_sql_export_close(node->view);
    node_replication_end(node);
    node_audit_end(node);
    host_saver_end(&node->host);
    node_roster_close(&node->roster);
    if (node->record && node->mesh)
        node_write_end(node->record, node->mesh);
    if (node->record)
        fclose(node->record);
    host_holds_end(&node->host);
    host_end(&node->host);
    core_node_free(node->mesh);
    core_context_free(node->core);
    while (node->payments) {
        node_Payment *next = node->payments->next;
        free(node->payments);
        node->payments = next;
    }
    node_peers_end(&node->peers);
    free(node->reported);
    node_bytes_free(&node->loopback);
    node_inbox_clear(&node->inbox);
    node_identity_end(&node->me);
    if (node->lock >= 0)
        close(node->lock);
}

/* Returns the exit status, or -1 if the node must be started again. */
static int run_once(const char *config_path, const char *record, const node_Plugin *companion,
                    const log_Logger *logger)
{
    node_Node *node = node_alloc(1, sizeof *node);
    if (logger)
        node->logger = *logger;
    node->logger.node = node->me.id;
    node->companion = companion;
    node->lock = -1;
    node_start_clock(node);
    if (record && !(node->record = fopen(record, "wb"))) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot create the recording %s: %s", record, strerror(errno));
        free(node);
        return 2;
    }
    if (sodium_init() < 0 || uv_loop_init(&node->loop) < 0)
        return 2;
    node_host_begin(node, config_path);
    node_choose_instance(node);
    signal(SIGPIPE, SIG_IGN);
    /* so that exceeding the file size limit fails the write, as a full disk does */
    signal(SIGXFSZ, SIG_IGN);
    bool good = begin(node, config_path);
    if (good && companion && companion->started)
        companion->started(companion->user, node);
    if (good) {
        char address[80], http[80];
        node_show_address(&node->config.address, address, sizeof address);
        node_show_address(&node->config.http, http, sizeof http);
        node_log_event(node, LOG_LEVEL_INFO, "node.started",
                       "Listening on %s. Metrics: http://%s/metrics. "
                       "'enr status' prints the link to the status page.",
                       address, http);
        node_audit_mark_started(node);
        node_process_pending(node);
        uv_run(&node->loop, UV_RUN_DEFAULT);
        node_upgrade_tick(node);
        node_log_event(node, LOG_LEVEL_INFO, "node.stopped", "Shutting down.");
    }
    int code = !good || node->has_lost_directory      ? 2
               : node->must_restart && !node->leaving ? -1
                                                      : 0;
    end(node);
    free(node);
    return code;
}

int node_run(const char *config_path, const char *record, const node_Plugin *companion,
             const log_Logger *logger)
{
    int code;
    do
        code = run_once(config_path, record, companion, logger);
    while (code == -1);
    return code;
}
