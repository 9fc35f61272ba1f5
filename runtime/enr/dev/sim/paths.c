/* The simulator's driver for path selection. Every node is attached to sim_Config.networks separate
   networks, each of which can be cut for a pair of nodes. Frames follow the path that the sender
   has selected, and Raft messages follow the pair's connection. Unlike the daemon, the simulator
   does not retransmit the messages that a broken connection has lost. */
#include "enr/dev/sim/inner.h"

#include <stdlib.h>

enum {
    HANDSHAKE_ROUND_TRIPS = 3, /* TCP, TLS, and the proof of the Ed25519 key */
    /* how long a node takes to notice that a connection has broken without notice */
    LINK_TIMEOUT_US = 10 * SIM_SECOND,
    ADDRESS_BYTES = 24
};

#define EVENT(name) paths_subsystem_PeerEvent_##name

/* A path, with the index of its network or of its relaying node. */
typedef struct Route {
    enum { STREAM, DIRECT, RELAY } kind;
    uint32_t index;
    uint32_t address; /* of a direct route: the peer's sim_Node.address that it leads to */
} Route;

/* The state of one direction of a pair of nodes. */
struct sim_Pair {
    Route active;
    char active_address[ADDRESS_BYTES]; /* storage for sim_active_path */
    Route connection;                   /* of kind STREAM if there is no connection */
    uint8_t cuts[SIM_MAX_NETWORKS];     /* a sim_Cut for each network */
    sim_Time quiet_until;               /* no use of the peer is reported before this time */
    bool is_unanswered;   /* a frame was lost, and the event that reports it is pending */
    uint64_t connections; /* number of handshakes completed so far */
    uint32_t announced;   /* the latest sim_Node.address of the peer that the node knows of */
};

/* The payload of a SIM_PATH event. */
typedef struct Packet {
    enum {
        PROBE,
        ACK,
        HANDSHAKE,
        CONNECTED,
        DISCONNECTED,
        TIMED_OUT,
        ANNOUNCED,
        MOVED,
        USED,
        UNANSWERED
    } type;
    Route route;
    bool flag;       /* `is_searching` of a probe, or `dialed` of CONNECTED */
    uint64_t value;  /* when the probe was sent, or sim_Pair.connections when the handshake began */
    uint32_t source; /* the sender's sim_Node.address */
} Packet;

static sim_Pair *pair_of(const sim_World *world, const sim_Node *from, const sim_Node *to)
{
    return &world->pairs[(size_t)from->index * world->count + to->index];
}

static dol_String format_address(char address[ADDRESS_BYTES], uint32_t network, uint32_t number)
{
    snprintf(address, ADDRESS_BYTES, "net%u:%u", network % SIM_MAX_NETWORKS, number + 1);
    return dol_str(address);
}

/* The result may point into `address`. */
static paths_candidate_Path path_of(const sim_World *world, Route route,
                                    char address[ADDRESS_BYTES])
{
    if (route.kind == DIRECT)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Direct,
                                      .as.Direct.address =
                                          format_address(address, route.index, route.address)};
    if (route.kind == RELAY)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Relay,
                                      .as.Relay.via = world->records[route.index].id};
    return (paths_candidate_Path){.tag = paths_candidate_Path_Stream};
}

static Route route_of(sim_World *world, const paths_candidate_Path *path)
{
    if (path->tag == paths_candidate_Path_Direct) {
        dol_String address = path->as.Direct.address;
        uint32_t port = 0;
        for (size_t i = strlen("net0:"); i < address.len; i++)
            port = port * 10 + (uint32_t)(address.data[i] - '0');
        return (Route){DIRECT, (uint32_t)(address.data[strlen("net")] - '0'), port - 1};
    }
    if (path->tag == paths_candidate_Path_Relay)
        return (Route){RELAY, sim_find(world, path->as.Relay.via.value)->index, 0};
    return (Route){.kind = STREAM};
}

/* ---- the networks ---- */

/* Returns the fault that has taken the first network from one of the nodes, or NULL. */
static sim_Fault *path_failure(const sim_World *world, const sim_Node *from, const sim_Node *to)
{
    return sim_suffers(world, chaos_scenarios_ChaosAction_action_type_FailPath, from, to);
}

static bool share_network(const sim_World *world, const sim_Node *from, const sim_Node *to,
                          uint32_t network)
{
    return (!world->plan.topology || sim_direct_latency(world, from, to)) &&
           (network || !path_failure(world, from, to));
}

/* Whether a route delivers TCP segments, if `protocol` is SIM_CUT_TCP, or else UDP datagrams. A
   relay forwards both on its own direct connections. */
static bool carries(const sim_World *world, const sim_Node *from, const sim_Node *to, Route route,
                    sim_Cut protocol)
{
    const sim_Pair *pair = pair_of(world, from, to);
    if (route.kind == DIRECT)
        return route.address == to->address && share_network(world, from, to, route.index) &&
               !(pair->cuts[route.index] & protocol) &&
               (protocol == SIM_CUT_UDP ||
                !(pair_of(world, to, from)->cuts[route.index] & SIM_CUT_TCP));
    if (route.kind == STREAM)
        return pair->connection.kind != STREAM &&
               carries(world, from, to, pair->connection, SIM_CUT_TCP);
    const sim_Node *via = &world->nodes[route.index];
    Route first = pair_of(world, from, via)->connection;
    Route second = pair_of(world, via, to)->connection;
    return first.kind == DIRECT && second.kind == DIRECT &&
           carries(world, from, via, first, SIM_CUT_TCP) &&
           carries(world, via, to, second, SIM_CUT_TCP);
}

void sim_cut_network(sim_World *world, const sim_Node *from, const sim_Node *to, uint32_t network,
                     sim_Cut cut)
{
    assert(network < world->plan.networks);
    pair_of(world, from, to)->cuts[network] = (uint8_t)cut;
}

paths_candidate_Path sim_active_path(const sim_World *world, const sim_Node *from,
                                     const sim_Node *to)
{
    assert(world->pairs);
    sim_Pair *pair = pair_of(world, from, to);
    return path_of(world, pair->active, pair->active_address);
}

/* Schedules an event on the node `at` that concerns `peer`, without sending anything. */
static void schedule(sim_World *world, sim_Time delay, const sim_Node *at, const sim_Node *peer,
                     Packet packet)
{
    dol_String bytes = {(const char *)&packet, sizeof packet};
    unsigned char *data = sim_keep_bytes(&world->events, bytes);
    sim_Event *event = sim_schedule(world, world->now + delay, SIM_PATH, at);
    event->from = peer->index;
    event->data = data;
    event->len = bytes.len;
}

static void send_packet(sim_World *world, const sim_Node *from, const sim_Node *to, Packet packet)
{
    packet.source = from->address;
    if (to->suspended_until <= world->now && carries(world, from, to, packet.route, SIM_CUT_UDP))
        sim_post(world, SIM_PATH, from, to, (dol_String){(const char *)&packet, sizeof packet});
}

static bool is_request(const sim_Node *from, const sim_Node *to, dol_String frame)
{
    size_t channel_offset = 1 + strlen(from->name) + 1 + strlen(to->name);
    return frame.len > channel_offset && frame.data[channel_offset] == CORE_CHANNEL_ledger;
}

bool sim_route(sim_World *world, sim_Kind kind, const sim_Node *from, const sim_Node *to,
               dol_String bytes)
{
    if (kind == SIM_PATH || from == to)
        return true;
    sim_Pair *pair = pair_of(world, from, to);
    if ((kind == SIM_GROUP || is_request(from, to, bytes)) && world->now >= pair->quiet_until) {
        pair->quiet_until = world->now + paths_candidate_PROBE_INTERVAL_MS * SIM_MS;
        schedule(world, 0, from, to, (Packet){.type = USED});
    }
    bool is_carried = carries(
        world, from, to, kind == SIM_GROUP ? (Route){.kind = STREAM} : pair->active, SIM_CUT_UDP);
    if (!is_carried && path_failure(world, from, to))
        path_failure(world, from, to)->effects++;
    if (!is_carried && !pair->is_unanswered) {
        pair->is_unanswered = true;
        schedule(world, SIM_SECOND, from, to, (Packet){.type = UNANSWERED});
    }
    return is_carried;
}

/* ---- the core ---- */

static void report(sim_World *world, sim_Node *node, const sim_Node *peer,
                   paths_subsystem_PeerEvent event)
{
    const paths_subsystem_Call call = {.tag = paths_subsystem_Call_Peer,
                                       .as.Peer = {world->records[peer->index].id, event}};
    sim_call(world, node, CORE_CHANNEL_paths, &call);
}

static void report_addresses(sim_World *world, sim_Node *node, const sim_Node *peer)
{
    char addresses[SIM_MAX_NETWORKS][ADDRESS_BYTES];
    dol_String list[SIM_MAX_NETWORKS];
    uint32_t count = world->plan.networks;
    for (uint32_t i = 0; i < count; i++)
        list[i] = format_address(addresses[i], i, pair_of(world, node, peer)->announced);
    report(world, node, peer,
           (paths_subsystem_PeerEvent){.tag = EVENT(Announced),
                                       .as.Announced.addresses = {list, count, 0}});
}

/* Simulates the replication of the shared logs, in which the nodes announce their addresses: passes
   what `from` knows to the nodes that it is connected to, directly or indirectly. */
static void spread_addresses(sim_World *world, const sim_Node *from)
{
    for (const sim_Node *to = world->nodes; to < world->nodes + world->count; to++) {
        bool has_learned = false;
        if (pair_of(world, from, to)->connection.kind == STREAM)
            continue;
        for (const sim_Node *other = world->nodes; other < world->nodes + world->count; other++) {
            uint32_t address = pair_of(world, from, other)->announced;
            if (address <= pair_of(world, to, other)->announced)
                continue;
            pair_of(world, to, other)->announced = address;
            schedule(world, sim_travel(world, from, to), to, other, (Packet){.type = ANNOUNCED});
            has_learned = true;
        }
        if (has_learned)
            spread_addresses(world, to);
    }
}

void sim_start_paths(sim_World *world, sim_Node *node)
{
    assert(world->plan.networks <= SIM_MAX_NETWORKS);
    if (!world->plan.networks)
        return;
    if (!world->pairs)
        world->pairs = sim_alloc((size_t)world->count * world->count, sizeof *world->pairs);
    for (uint32_t i = 0; i < world->count; i++)
        if (i != node->index)
            report_addresses(world, node, &world->nodes[i]);
}

void sim_break_connections(sim_World *world, const sim_Node *node)
{
    for (uint32_t i = 0; world->pairs && i < world->count; i++) {
        const sim_Node *peer = &world->nodes[i];
        sim_Pair *out = pair_of(world, node, peer), *in = pair_of(world, peer, node);
        const Packet timeout = {.type = TIMED_OUT, .value = out->connections};
        if (in->connection.kind == STREAM)
            continue;
        out->connection = in->connection = (Route){.kind = STREAM};
        schedule(world, LINK_TIMEOUT_US, peer, node, timeout);
        schedule(world, LINK_TIMEOUT_US, node, peer, timeout);
    }
    if (world->pairs)
        schedule(world, 0, node, node, (Packet){.type = MOVED});
}

void sim_change_address(sim_World *world, sim_Node *node)
{
    assert(world->pairs);
    pair_of(world, node, node)->announced = ++node->address;
    sim_break_connections(world, node);
}

void sim_stop_paths(sim_World *world, const sim_Node *node)
{
    for (uint32_t i = 0; world->pairs && i < world->count; i++) {
        const sim_Node *peer = &world->nodes[i];
        sim_Pair *out = pair_of(world, node, peer), *in = pair_of(world, peer, node);
        if (in->connection.kind != STREAM)
            schedule(world, 0, peer, node, (Packet){.type = DISCONNECTED});
        out->is_unanswered = false;
        out->active = out->connection = in->connection = (Route){.kind = STREAM};
    }
}

static void dial(sim_World *world, const sim_Node *from, const sim_Node *to, Route route)
{
    sim_Time delay = 0;
    if (!carries(world, from, to, route, SIM_CUT_TCP))
        return;
    for (int i = 0; i < 2 * HANDSHAKE_ROUND_TRIPS; i++)
        delay += sim_travel(world, from, to);
    schedule(world, delay, from, to,
             (Packet){HANDSHAKE, route, false, pair_of(world, from, to)->connections, 0});
}

void sim_on_paths_action(sim_Node *node, const paths_subsystem_Action *action)
{
    sim_World *world = node->world;
    switch (action->tag) {
    case paths_subsystem_Action_Select: {
        const dol_Option_paths_candidate_Path *path = &action->as.Select.path;
        pair_of(world, node, sim_find(world, action->as.Select.peer.value))->active =
            path->some ? route_of(world, &path->value) : (Route){.kind = STREAM};
        break;
    }
    case paths_subsystem_Action_Probe:
        world->counts.path_probes++;
        send_packet(world, node, sim_find(world, action->as.Probe.peer.value),
                    (Packet){PROBE, route_of(world, &action->as.Probe.path),
                             action->as.Probe.is_searching, world->now, 0});
        break;
    case paths_subsystem_Action_Dial:
        dial(world, node, sim_find(world, action->as.Dial.peer.value),
             route_of(world, &action->as.Dial.route));
        break;
    }
}

/* Completes a handshake, unless another handshake of the pair has completed in the meantime. */
static void connect_pair(sim_World *world, sim_Node *node, const sim_Node *peer, Packet packet)
{
    sim_Pair *out = pair_of(world, node, peer), *in = pair_of(world, peer, node);
    if (out->connections != packet.value || !sim_is_alive(peer) || !sim_reaches(node, peer) ||
        peer->suspended_until > world->now ||
        !carries(world, node, peer, packet.route, SIM_CUT_TCP))
        return;
    out->connection = in->connection = packet.route;
    in->connection.address = node->address;
    in->connections = ++out->connections;
    world->counts.handshakes++;
    schedule(world, 0, node, peer, (Packet){CONNECTED, packet.route, true, 0, 0});
    schedule(world, 0, peer, node, (Packet){CONNECTED, in->connection, false, 0, 0});
    spread_addresses(world, node);
    spread_addresses(world, peer);
}

void sim_on_path_event(sim_World *world, sim_Node *node, const sim_Event *event)
{
    const sim_Node *peer = &world->nodes[event->from];
    paths_subsystem_PeerEvent result = {0};
    Packet packet;
    memcpy(&packet, event->data, sizeof packet);
    if (packet.type == PROBE || packet.type == ACK)
        packet.route.address = packet.source;
    char address[ADDRESS_BYTES];
    paths_candidate_Path path = path_of(world, packet.route, address);
    switch (packet.type) {
    case HANDSHAKE: connect_pair(world, node, peer, packet); return;
    case PROBE:
        send_packet(world, node, peer, (Packet){ACK, packet.route, false, packet.value, 0});
        result = (paths_subsystem_PeerEvent){.tag = EVENT(Heard), .as.Heard = {path, packet.flag}};
        break;
    case ACK:
        result = (paths_subsystem_PeerEvent){
            .tag = EVENT(Acked), .as.Acked = {.path = path, .rtt_us = world->now - packet.value}};
        break;
    case CONNECTED:
        result = (paths_subsystem_PeerEvent){.tag = EVENT(Connected),
                                             .as.Connected = {path, packet.flag}};
        break;
    case DISCONNECTED: result.tag = EVENT(Disconnected); break;
    case TIMED_OUT:
        if (pair_of(world, node, peer)->connections != packet.value)
            return; /* a new connection has replaced the broken one */
        result.tag = EVENT(Disconnected);
        break;
    case MOVED:
        sim_call(world, node, CORE_CHANNEL_paths,
                 &(paths_subsystem_Call){.tag = paths_subsystem_Call_LocalAddressesChanged});
        return;
    case ANNOUNCED: report_addresses(world, node, peer); return;
    case USED: result.tag = EVENT(Used); break;
    case UNANSWERED:
        pair_of(world, node, peer)->is_unanswered = false;
        result.tag = EVENT(Unanswered);
        break;
    }
    report(world, node, peer, result);
}
