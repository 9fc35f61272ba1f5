/* The daemon's driver for path selection. It translates between the links and the subsystem
   paths.subsystem, and makes no decisions of its own. */
#include "enr/cluster/paths/inner.h"

#include <paths/subsystem.h>

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EVENT(name) paths_subsystem_PeerEvent_##name

/* A datagram is expected to be answered within this time, unless it is itself a response to a
   datagram that arrived within this time. */
enum { ANSWER_TIMEOUT_MS = 1000 };

/* ---- peers and paths ---- */

paths_Peer *paths_peer(paths_Paths *paths, node_Peer *peer)
{
    if (!peer->paths) {
        paths_Peer *state = peer->paths = node_alloc(1, sizeof *state);
        state->paths = paths;
        state->peer = peer;
        paths_relay_begin(state);
    }
    return peer->paths;
}

static bool is_other_member(const Host *host, const node_Peer *peer)
{
    return !peer->revoked && strcmp(peer->id, host->me->id) != 0;
}

static paths_Peer *find_by_id(paths_Paths *paths, dol_String id)
{
    node_Peer *peer = node_peer_by_id(paths->host->peers, id.data, id.len);
    return peer && is_other_member(paths->host, peer) ? paths_peer(paths, peer) : NULL;
}

paths_Peer *paths_find(paths_Paths *paths, const uint8_t id[PATHS_ID_BYTES])
{
    char text[NODE_ID + 1];
    return find_by_id(paths, dol_str(sodium_bin2hex(text, sizeof text, id, PATHS_ID_BYTES)));
}

paths_Path paths_path_of(const paths_Paths *paths, const node_Route *route)
{
    if (!route)
        return (paths_Path){.kind = PATHS_STREAM};
    if (!route->transport)
        return (paths_Path){.kind = PATHS_DIRECT, .address = route->address};
    if (route->transport == paths->host->bus)
        return (paths_Path){.kind = PATHS_BUS};
    return (paths_Path){.kind = PATHS_RELAY, .via = route->transport->user};
}

bool paths_equal(const paths_Path *a, const paths_Path *b)
{
    return a->kind == b->kind && a->via == b->via && node_is_same_address(&a->address, &b->address);
}

static node_Route route_of(const paths_Paths *paths, const paths_Path *path)
{
    assert(path->kind != PATHS_STREAM);
    if (path->kind == PATHS_DIRECT)
        return (node_Route){.address = path->address};
    return (node_Route){.transport = path->via ? &path->via->relay.transport : paths->host->bus};
}

void paths_send_on(paths_Peer *to, const paths_Path *path, uint8_t type, const void *data,
                   size_t len)
{
    bool is_routed = path->kind != PATHS_STREAM;
    node_Route route = is_routed ? route_of(to->paths, path) : (node_Route){0};
    node_link_send_datagram(to->paths->host->links, to->peer, is_routed ? &route : NULL, type, data,
                            len);
}

/* The result borrows `text`. */
static paths_candidate_Path to_dol(const paths_Path *path, char text[NODE_ADDRESS_BYTES])
{
    if (path->kind == PATHS_STREAM)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Stream};
    if (path->kind == PATHS_RELAY)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Relay,
                                      .as.Relay.via = {dol_str(path->via->peer->id)}};
    node_show_address(&path->address, text, NODE_ADDRESS_BYTES);
    return (paths_candidate_Path){
        .tag = paths_candidate_Path_Direct,
        .as.Direct.address = path->kind == PATHS_BUS ? paths_candidate_BUS_ADDRESS : dol_str(text)};
}

/* Returns false if the path's relay is no longer a member. */
static bool from_dol(paths_Paths *paths, const paths_candidate_Path *from, paths_Path *path)
{
    char text[NODE_ADDRESS_BYTES];
    *path = (paths_Path){.kind = PATHS_STREAM};
    if (from->tag == paths_candidate_Path_Stream)
        return true;
    if (from->tag == paths_candidate_Path_Relay) {
        paths_Peer *via = find_by_id(paths, from->as.Relay.via.value);
        if (via)
            *path = (paths_Path){.kind = PATHS_RELAY, .via = via};
        return via != NULL;
    }
    dol_String address = from->as.Direct.address;
    snprintf(text, sizeof text, "%.*s", (int)address.len, address.data);
    path->kind = dol_string_equal(address, paths_candidate_BUS_ADDRESS) ? PATHS_BUS : PATHS_DIRECT;
    return path->kind == PATHS_BUS || node_read_address(text, &path->address);
}

/* ---- events for the core ---- */

static void submit(const paths_Peer *peer, paths_subsystem_PeerEvent event)
{
    const paths_subsystem_Call call = {.tag = paths_subsystem_Call_Peer,
                                       .as.Peer = {{dol_str(peer->peer->id)}, event}};
    host_defer(peer->paths->host, CORE_CHANNEL_paths, &call);
}

static void submit_addresses(const paths_Peer *peer)
{
    char texts[NODE_MAX_ADDRESSES][NODE_ADDRESS_BYTES];
    dol_String list[NODE_MAX_ADDRESSES] = {paths_candidate_BUS_ADDRESS};
    bool uses_bus = *peer->paths->host->config->bus;
    node_Addresses addresses = uses_bus ? (node_Addresses){0} : paths_addresses_of(peer);
    for (size_t i = 0; i < addresses.count; i++) {
        node_show_address(&addresses.list[i], texts[i], NODE_ADDRESS_BYTES);
        list[i] = dol_str(texts[i]);
    }
    uint32_t count = uses_bus ? 1 : (uint32_t)addresses.count;
    submit(peer, (paths_subsystem_PeerEvent){.tag = EVENT(Announced),
                                             .as.Announced.addresses = {list, count, 0}});
}

static void submit_event(const paths_Event *report)
{
    char address[NODE_ADDRESS_BYTES], observed[NODE_ADDRESS_BYTES] = "";
    const struct sockaddr_in6 *seen = &report->observed;
    paths_candidate_Path path = to_dol(&report->path, address);
    paths_subsystem_PeerEvent event = {.tag = (uint8_t)report->tag};
    switch (report->tag) {
    case EVENT(Announced): submit_addresses(report->peer); return;
    case EVENT(Connected):
        event.as.Connected.route = path;
        event.as.Connected.dialed = report->flag;
        break;
    case EVENT(DialFailed):
        event.as.DialFailed.route = path;
        event.as.DialFailed.error = report->error;
        break;
    case EVENT(Heard):
        event.as.Heard.path = path;
        event.as.Heard.is_searching = report->flag;
        break;
    case EVENT(Acked):
        if (seen->sin6_port)
            node_show_address(seen, observed, sizeof observed);
        event.as.Acked.path = path;
        event.as.Acked.rtt_us = report->rtt_us;
        event.as.Acked.observed = dol_str(observed);
        event.as.Acked.is_translated = seen->sin6_port && !node_is_loopback(seen) &&
                                       !node_addresses_contain(&report->peer->paths->local, seen);
        break;
    default: break;
    }
    submit(report->peer, event);
}

void paths_report(paths_Event event)
{
    if (!event.peer->paths->host->is_stopped &&
        (event.peer->is_added || event.tag == EVENT(Removed)))
        submit_event(&event);
}

/* Returns the state of a peer, after telling the core if it has joined or left. */
static paths_Peer *track(paths_Paths *paths, node_Peer *peer)
{
    paths_Peer *state = paths_peer(paths, peer);
    if (state->is_added == is_other_member(paths->host, peer))
        return state;
    state->is_added = !state->is_added;
    state->is_selected = false;
    state->active = (paths_Path){.kind = PATHS_STREAM};
    paths_report((paths_Event){state, .tag = state->is_added ? EVENT(Announced) : EVENT(Removed)});
    return state;
}

static void on_peer(void *paths, node_Peer *peer)
{
    track(paths, peer);
}

static void on_link(void *paths, node_Peer *peer)
{
    const node_Stream *stream = node_link_stream(peer);
    paths_Event event = {track(paths, peer),
                         .tag = stream ? EVENT(Connected) : EVENT(Disconnected)};
    if (stream) {
        event.path = paths_path_of(paths, node_stream_route(stream));
        event.flag = node_stream_is_initiator(stream);
    }
    paths_report(event);
}

static paths_candidate_DialError dial_error(node_StreamEnd end, const char *why)
{
    switch (end) {
    case NODE_END_UNREACHABLE:
        return !strcmp(why, uv_strerror(UV_ECONNREFUSED)) ? paths_candidate_DialError_Refused
               : !strcmp(why, uv_strerror(UV_ETIMEDOUT))  ? paths_candidate_DialError_Timeout
                                                          : paths_candidate_DialError_NoRoute;
    case NODE_END_TIMEOUT: return paths_candidate_DialError_Timeout;
    case NODE_END_OTHER_NETWORK: return paths_candidate_DialError_OtherNetwork;
    case NODE_END_WRONG_KEY: return paths_candidate_DialError_WrongKey;
    case NODE_END_REJECTED: return paths_candidate_DialError_Rejected;
    default: return paths_candidate_DialError_Broken;
    }
}

static void on_dial_failed(void *paths, node_Peer *peer, const node_Route *route,
                           node_StreamEnd end, const char *why)
{
    paths_report((paths_Event){track(paths, peer), .tag = EVENT(DialFailed),
                               .path = paths_path_of(paths, route), .error = dial_error(end, why)});
    /* DHCP may have given the peer's address to another member. */
    if (end == NODE_END_WRONG_KEY && !route->transport)
        paths_dial_any_member(paths, &route->address);
}

/* ---- traffic ---- */

static void send_datagram(void *paths, node_Peer *peer, uint8_t type, const void *data, size_t len)
{
    paths_Peer *to = track(paths, peer);
    uint64_t now = host_now(to->paths->host);
    if (!to->unanswered_since && now >= to->heard_at + ANSWER_TIMEOUT_MS)
        to->unanswered_since = now;
    paths_send_on(to, &to->active, type, data, len);
}

void paths_on_use(void *paths, node_Peer *peer)
{
    paths_Peer *to = track(paths, peer);
    uint64_t now = host_now(to->paths->host);
    if (now < to->used_at + paths_candidate_PROBE_INTERVAL_MS)
        return;
    to->used_at = now;
    paths_report((paths_Event){to, .tag = EVENT(Used)});
}

static void on_datagram(void *paths, node_Peer *peer, const node_Route *from, uint8_t type,
                        const uint8_t *data, size_t len)
{
    paths_Peer *sender = track(paths, peer);
    paths_Path source = paths_path_of(paths, from);
    bool is_active = paths_equal(&source, &sender->active);
    if (is_active) {
        sender->heard_at = host_now(sender->paths->host);
        sender->unanswered_since = 0;
    }
    if (type == NODE_PROBE) {
        paths_on_probe(sender, &source, data, len);
    } else if (type == NODE_RELAY) {
        if (source.kind != PATHS_RELAY)
            paths_on_relay_datagram(sender, data, len);
    } else if (!is_active && !paths_equal(&source, &sender->last_heard)) {
        sender->last_heard = source;
        paths_report((paths_Event){sender, .tag = EVENT(Heard), .path = source});
    }
}

static bool address_of(void *user, const node_Peer *peer, struct sockaddr_in6 *address)
{
    const paths_Paths *paths = user;
    const paths_Peer *state = peer->paths;
    node_Addresses known = {0};
    if (!strcmp(peer->id, paths->host->me->id))
        known = paths->local;
    else if (state && state->active.kind == PATHS_DIRECT)
        node_addresses_add(&known, &state->active.address);
    else if (state)
        known = paths_addresses_of(state);
    *address = known.list[0];
    return known.count > 0;
}

/* ---- actions of the core ---- */

static void on_action(void *state, dol_Context *ctx, const void *data)
{
    paths_Paths *paths = state;
    const paths_subsystem_Action *action = data;
    (void)ctx;
    paths_Peer *peer;
    paths_Path path = {.kind = PATHS_STREAM};
    switch (action->tag) {
    case paths_subsystem_Action_Select:
        if (!(peer = find_by_id(paths, action->as.Select.peer.value)))
            break;
        peer->is_selected =
            action->as.Select.path.some && from_dol(paths, &action->as.Select.path.value, &path);
        peer->active = path;
        break;
    case paths_subsystem_Action_Probe:
        if ((peer = find_by_id(paths, action->as.Probe.peer.value)) &&
            from_dol(paths, &action->as.Probe.path, &path))
            paths_send_probe(peer, &path, action->as.Probe.is_searching);
        break;
    case paths_subsystem_Action_Dial:
        if ((peer = find_by_id(paths, action->as.Dial.peer.value)) &&
            from_dol(paths, &action->as.Dial.route, &path)) {
            node_Route route = route_of(paths, &path);
            node_link_dial(paths->host->links, peer->peer, &route);
        }
        break;
    }
}

/* ---- the log and the metrics ---- */

static void log_path(const paths_Peer *state)
{
    char address[NODE_ADDRESS_BYTES];
    Host *host = state->paths->host;
    const char *name = state->peer->name;
    node_show_address(&state->active.address, address, sizeof address);
    if (state->active.kind == PATHS_STREAM)
        host_log_event(host, LOG_LEVEL_WARN, "path.udp_blocked",
                       "UDP does not reach node %s; using TCP instead. See 'enr doctor'.", name);
    else if (state->active.kind == PATHS_RELAY)
        host_log_event(host, LOG_LEVEL_INFO, "path.relayed", "Node %s is reached through node %s.",
                       name, state->active.via->peer->name);
    else if (state->has_logged)
        host_log_event(host, LOG_LEVEL_INFO, "path.changed", "Node %s is now reached at %s.", name,
                       state->active.kind == PATHS_BUS ? "the message bus" : address);
}

/* Logs a new path once it has been active on two consecutive calls. The stream must last longer,
   because every link uses it until its first probe is acknowledged. */
static void watch_path(paths_Peer *state)
{
    enum { STREAM_GRACE_S = 5 };
    paths_Path none = {.kind = PATHS_RELAY};
    bool is_same = state->is_selected && paths_equal(&state->active, &state->seen);
    state->stable_s = is_same ? state->stable_s + 1 : 0;
    bool is_stable = state->stable_s >= (state->active.kind == PATHS_STREAM ? STREAM_GRACE_S : 1);
    state->seen = state->is_selected ? state->active : none;
    if (!is_stable || (state->has_logged && paths_equal(&state->active, &state->logged)))
        return;
    log_path(state);
    state->paths->changes += state->has_logged;
    state->logged = state->active;
    state->has_logged = true;
}

static void every_second(void *data, dol_Context *ctx)
{
    paths_Paths *paths = data;
    Host *host = paths->host;
    (void)ctx;
    for (size_t i = 0; i < host->peers->count; i++) {
        paths_Peer *state = track(paths, host->peers->list[i]);
        watch_path(state);
        if (state->unanswered_since &&
            host_now(host) >= state->unanswered_since + ANSWER_TIMEOUT_MS) {
            state->unanswered_since = 0;
            paths_report((paths_Event){state, .tag = EVENT(Unanswered)});
        }
    }
    paths_addresses_every_second(paths);
}

static void write_metrics(void *data, dol_Context *ctx, http_Metrics *metrics)
{
    (void)ctx;
    enum { UNREACHABLE = PATHS_BUS + 1, KINDS };
    static const char *const names[KINDS] = {"tcp", "udp", "relay", "bus", "unreachable"};
    const paths_Paths *paths = data;
    const node_Peers *peers = paths->host->peers;
    unsigned counts[KINDS] = {0};
    for (size_t i = 0; i < peers->count; i++) {
        const paths_Peer *state = peers->list[i]->paths;
        if (state && state->is_added)
            counts[state->is_selected ? (unsigned)state->active.kind : UNREACHABLE]++;
    }
    http_metric_family(metrics, HTTP_GAUGE, "enr_paths", "Peers by the kind of their active path.");
    for (int kind = 0; kind < KINDS; kind++)
        http_metric_sample(metrics, "path", dol_str(names[kind]), counts[kind]);
    http_metric(metrics, HTTP_COUNTER, "enr_path_changes_total", "Moves to another path.",
                (double)paths->changes);
    http_metric(metrics, HTTP_COUNTER, "enr_path_probes_total", "Path probes sent.",
                (double)paths->probes);
    http_metric(metrics, HTTP_COUNTER, "enr_relayed_bytes_total",
                "Bytes forwarded between other nodes.", (double)paths->relayed_bytes);
}

/* ---- start and stop ---- */

static bool start(void *state, Host *host)
{
    paths_Paths *paths = state;
    *paths = (paths_Paths){.host = host,
                           .relay_timer = {.host = host, .fire = paths_relay_retry, .user = paths},
                           .relay_bytes_per_s = host->settings->gossip.relay_kb_per_s * 1000};
    randombytes_buf(paths->probe_key, sizeof paths->probe_key);
    host->router = (host_Router){.user = paths,
                                 .send = send_datagram,
                                 .address_of = address_of,
                                 .endpoints_of = paths_endpoints_of,
                                 .on_use = paths_on_use,
                                 .on_peer = on_peer,
                                 .on_link = on_link,
                                 .on_dial_failed = on_dial_failed,
                                 .on_datagram = on_datagram,
                                 .on_relay = paths_on_relay};
    paths_addresses_begin(paths);
    for (size_t i = 0; i < host->peers->count; i++)
        track(paths, host->peers->list[i]);
    return true;
}

static void stop(void *state)
{
    Host *host = ((paths_Paths *)state)->host;
    host->router = host_direct_router(host);
}

static void free_state(node_Peer *peer)
{
    paths_Peer *state = peer->paths;
    if (!state)
        return;
    paths_relay_end(state);
    free(state->names.list);
    free(state);
    peer->paths = NULL;
}

/* The links refer to the relays until the event loop has ended. */
static void release(void *state)
{
    paths_Paths *paths = state;
    const node_Peers *peers = paths->host->peers;
    for (size_t i = 0; i < peers->count; i++)
        free_state(peers->list[i]);
    for (node_Peer *peer = peers->evicted; peer; peer = peer->next_evicted)
        free_state(peer);
    free(paths->seeds.list);
}

const host_Driver paths_driver = {.state_size = sizeof(paths_Paths),
                                  .start = start,
                                  .release = release,
                                  .stop = stop,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics};
