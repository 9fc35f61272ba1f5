/* The daemon's event loop, which connects sockets and timers to the core. */
#include "enr/common/private.h"
#include "enr/node/node.h"
#include "enr/node/authorize.h"
#include "enr/node/admission.h"
#include "enr/node/audit.h"
#include "enr/node/links.h"
#include "enr/node/replication.h"
#include "enr/node/resources.h"
#include "enr/node/sockets.h"
#include "enr/node/roster_calls.h"
#include "enr/node/signatures.h"
#include "enr/identity/rekey.h"
#include "enr/identity/setup.h"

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
    TRANSFER_TIMEOUT_MS = 2000, /* how long a stopping leader waits for its successor */
    MAX_FORMER_NAMES = 8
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

    node_Event *event = &node->events[node->event_count++ % NODE_EVENTS];
    *event = (node_Event){.at = node->base ? node_now(node) : 0, .level = level, .name = name};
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

static void on_notify(void *user, core_ChannelId channel, const void *action)
{
    node_subsystems_notify(&((node_Node *)user)->subsystems, channel, action);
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

/* Passes the machine's free resources to the core, for its gradient reports. */
static void measure(node_Node *node)
{
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Measured};
    if (node->seconds++ % MEASURE_INTERVAL_S)
        return;
    call.as.Measured.gradient = node_measure(node->config.directory);
    node_submit(node, CORE_CHANNEL_economy, &call);
}

static bool open_sql_export(node_Node *node)
{
    char path[NODE_PATH];
    const char *why;
    node_data_path(&node->config, NODE_SQL_FILE, path);
    node->view = node_sql_export_open(&node->loop, path, node->config.history, &why);
    if (!node->view)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot open %s: %s. Remove the file; the node recreates it.", path, why);
    return node->view != NULL;
}

static void on_second(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    if (node_self(&node->peers)->revoked && !node->leaving) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.revoked",
                       "This node's key was revoked; shutting down.");
        uv_stop(&node->loop);
    }
    node_expire_requests(node);
    node_check_clock(node);
    measure(node);
    node_subsystems_every_second(&node->subsystems);
    node_process_pending(node);
    export_state(node);
}

/* Stops the node. A leader first transfers leadership, which avoids an election timeout. A second
   signal stops the node immediately. */
static void on_signal(uv_signal_t *signal, int number)
{
    node_Node *node = signal->data;
    (void)number;
    if (node->leaving || !node_raft_transfer_leader(node))
        uv_stop(&node->loop);
    node->leaving = node_now(node);
    node_process_pending(node);
}

static void leave(node_Node *node)
{
    node_RaftStatus status;
    node_raft_status(node, &status);
    if (!status.leads || node_now(node) - node->leaving > TRANSFER_TIMEOUT_MS)
        uv_stop(&node->loop);
}

/* ---- startup and shutdown ---- */

static enr_types_NodeRecord record_of(const node_Node *node, const char *name)
{
    enr_types_NodeRecord record = node->config.record;
    record.id.value = dol_str(name);
    return record;
}

/* Stores the names that this node had before its key rotations in `names`, most recent first.
   Returns the number of names. */
static uint32_t former_names(const node_Node *node, enr_types_NodeId names[MAX_FORMER_NAMES])
{
    const uint8_t *key = node->me.key.ed25519;
    uint32_t count = 0;
    for (size_t i = 0; i < node->peers.count && count < MAX_FORMER_NAMES;) {
        const node_Peer *peer = node->peers.list[i++];
        if (!node_is_successor(peer, key))
            continue;
        names[count++].value = dol_str(peer->id);
        key = peer->key.ed25519;
        i = 0;
    }
    return count;
}

static bool start_core(node_Node *node)
{
    bool tampers = node->companion && node->companion->tamper;
    const core_Effects effects = {.send = node_send_frame,
                                  .propose = on_propose,
                                  .ended = on_ended,
                                  .notify = on_notify,
                                  .subsystem_failed = on_subsystem_failed,
                                  .refused = node_on_refused,
                                  .tamper = tampers ? on_tamper : NULL,
                                  .sign = node_core_sign,
                                  .verify = node_core_verify};
    size_t count = node->network.count;
    enr_types_NodeRecord *known = node_alloc(count + 1, sizeof *known);
    for (size_t i = 0; i < count; i++) {
        known[i] = record_of(node, node->peers.list[i]->id); /* founders are first in the list */
        known[i].region.value = node->network.founders[i].region;
    }
    /* A region that is created after the network was founded starts without credits. It receives
       credits only through transfers from other regions. */
    bool late =
        node_raft_is_bootstrapping(node) && !node_is_founder(&node->network, node->me.key.ed25519);
    if (late)
        known[count++] = record_of(node, node->me.id);
    enr_types_NodeId former[MAX_FORMER_NAMES];
    node_options_NodeOptions genesis = {.formerly = {former, former_names(node, former), 0},
                                        .record = record_of(node, node->me.id),
                                        .known = {known, (uint32_t)count, 0},
                                        .balance = {node->network.balance},
                                        .reserve = {node->network.reserve},
                                        .late = late,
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
    free(known);
    if (node->mesh)
        return true;
    dol_String why = node->core ? core_error(node->core) : dol_str("out of memory");
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot initialize the core: %.*s",
                   (int)why.len, why.data);
    return false;
}

/* Checks that a founder is configured with the region that the file `network` assigns to it. */
static bool check_region(node_Node *node)
{
    uint64_t region = node->config.record.region.value;
    for (size_t i = 0; i < node->network.count; i++) {
        const node_Founder *founder = &node->network.founders[i];
        if (memcmp(founder->key.ed25519, node->me.key.ed25519, NODE_KEY) != 0 ||
            founder->region == region)
            continue;
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "enr.toml sets node.region to %" PRIu64
                       ", but this node founded region %" PRIu64 ". A "
                       "founder cannot change its region.",
                       region, founder->region);
        return false;
    }
    return true;
}

static bool read_files(node_Node *node)
{
    char path[NODE_PATH];
    node_Bytes text;
    unsigned line;
    if (!node_own_key(&node->config, &node->me)) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot read the key %s: %s",
                       node->config.key_file,
                       errno == EINVAL ? "not an enr key file" : strerror(errno));
        return false;
    }
    node_data_path(&node->config, "network", path);
    if (!node_read_file(path, 1 << 20, &text)) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot read %s: %s. 'enr init' or 'enr join' creates this file.", path,
                       strerror(errno));
        return false;
    }
    bool good = node_read_network((char *)text.data, &node->network, &line);
    node_bytes_free(&text);
    if (!good) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "%s:%u: malformed line. Copy the file from another node.", path, line);
        return false;
    }
    node_peers_begin(&node->peers, &node->network, &node->me);
    node_data_path(&node->config, "peers", path);
    if (node_read_file(path, NODE_MAX_PEERS * NODE_RECORD, &text)) {
        for (size_t at = 0; at + NODE_RECORD <= text.len; at += NODE_RECORD)
            node_peers_update(&node->peers, text.data + at);
        node_bytes_free(&text);
    }
    node_data_path(&node->config, "revoked", path);
    if (node_read_file(path, NODE_MAX_PEERS * NODE_REVOCATION, &text)) {
        for (size_t at = 0; at + NODE_REVOCATION <= text.len; at += NODE_REVOCATION)
            node_learn_revocation(&node->peers, text.data + at);
        node_bytes_free(&text);
    }
    if (!check_region(node))
        return false;
    const node_Peer *me = node_self(&node->peers);
    if (!me || !me->revoked)
        return true;
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                   "This node's key was revoked. Run 'enr join' with a new data directory "
                   "to get a new key.");
    return false;
}

/* Returns the address to advertise. A wildcard listen address is replaced with an address of this
   machine. */
static struct sockaddr_in6 own_address(const node_Node *node)
{
    struct sockaddr_in6 address = node->config.address;
    char text[100], host[80];
    if (!node_is_wildcard(&address))
        return address;
    node_own_host(host);
    snprintf(text, sizeof text, "%s:%u", host, ntohs(address.sin6_port));
    node_read_address(text, &address);
    return address;
}

static bool sign_own_record(node_Node *node)
{
    char path[NODE_PATH];
    node_Bytes admission = {0};
    struct sockaddr_in6 address = own_address(node);
    node_data_path(&node->config, "admission", path);
    bool invited = node_read_file(path, NODE_KEY + NODE_SIGNATURE, &admission) &&
                   admission.len == NODE_KEY + NODE_SIGNATURE;
    node_sign_own_record(&node->peers, invited ? admission.data : NULL,
                         invited ? admission.data + NODE_KEY : NULL, &address,
                         node_raft_generation(node), node_now(node));
    node_bytes_free(&admission);
    if (node_self(&node->peers))
        return true;
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                   "This node is not a member of the network: it is not a founder, and the "
                   "file 'admission' is missing or invalid.");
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

static bool open_logs(node_Node *node)
{
    char error[TLOG_ERROR_BYTES];
    tlog_Options options = {
        .directory = node->config.directory, .me = &node->me, .id = node->me.id};
    memcpy(options.network, node->network.id, sizeof options.network);
    if (!(node->logs = tlog_open(&options, error)))
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot open the logs: %s",
                       error);
    return node->logs != NULL;
}

static bool begin(node_Node *node, const char *path)
{
    if (!node_read_config(path, &node->config) ||
        (node->lock = node_lock_directory(node->config.directory)) < 0)
        return false;
    if (!read_files(node) || !open_logs(node) || !node_audit_begin(node) || !node_raft_begin(node))
        return false;
    node_start_clock(node);
    node_links_begin(node);
    node->reported = node_alloc(NODE_MAX_KNOWN, sizeof *node->reported);
    if (!sign_own_record(node) || !start_core(node) || !node_open_sockets(node) ||
        !open_bus(node) || !node_api_begin(node) || !open_sql_export(node))
        return false;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        uint64_t region = i < node->network.count ? node->network.founders[i].region : peer->region;
        node_admit_member(node, peer->id, region, peer->rights & NODE_RIGHT_VOTE, 0);
        if (peer->revoked)
            node_revoke_member(node, peer->id);
    }
    node_replication_begin(node);
    node_raft_start(node);
    start_timers(node);
    node_save_peers(node);
    return node_subsystems_start(&node->subsystems, node, path);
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
    node_api_end(node);
    node_subsystems_stop(&node->subsystems);
    node_links_end(node);
    const node_Transport *transport = node->transport.send ? &node->transport : NULL;
    if (transport)
        transport->close(transport->user);
    uv_walk(&node->loop, close_handle, NULL);
    uv_run(&node->loop, UV_RUN_DEFAULT);
    uv_loop_close(&node->loop);
    if (transport)
        transport->free(transport->user);
    if (node->raft)
        node_raft_end(node);
    node_sql_export_close(node->view);
    node_replication_end(node);
    node_audit_end(node);
    tlog_close(node->logs);
    if (node->record && node->mesh)
        node_write_input(node->record,
                         &(node_Input){NODE_IN_END, 0, core_hash(node->mesh), {NULL, 0}});
    if (node->record)
        fclose(node->record);
    core_node_free(node->mesh);
    core_context_free(node->core);
    while (node->payments) {
        node_Payment *next = node->payments->next;
        free(node->payments);
        node->payments = next;
    }
    node_peers_end(&node->peers);
    free(node->network.founders);
    free(node->reported);
    node_bytes_free(&node->loopback);
    node_inbox_clear(&node->inbox);
    node_identity_end(&node->me);
    if (node->lock >= 0)
        close(node->lock);
}

int node_run(const char *config_path, const char *record, const node_Plugin *companion,
             const log_Logger *logger)
{
    node_Node *node = node_alloc(1, sizeof *node);
    if (logger)
        node->logger = *logger;
    node->logger.node = node->me.id;
    node->companion = companion;
    node->lock = -1;
    if (record && !(node->record = fopen(record, "wb"))) {
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot create the recording %s: %s", record, strerror(errno));
        free(node);
        return 2;
    }
    if (sodium_init() < 0 || uv_loop_init(&node->loop) < 0)
        return 2;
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
        node_process_pending(node);
        uv_run(&node->loop, UV_RUN_DEFAULT);
        node_log_event(node, LOG_LEVEL_INFO, "node.stopped", "Shutting down.");
    }
    end(node);
    free(node);
    return good ? 0 : 2;
}
