/* The simulator's driver for path selection. Every node is attached to sim_Config.networks separate
   networks, each of which can be cut for a pair of nodes. Frames follow the path that the sender
   has selected, and Raft messages follow the pair's connection. Unlike the daemon, the simulator
   does not retransmit the messages that a broken connection has lost. */
#include "enr/sim/inner.h"

#include <stdlib.h>

enum { HANDSHAKE_ROUND_TRIPS = 3 /* TCP, TLS, and the proof of the Ed25519 key */ };

#define EVENT(name) paths_subsystem_PeerEvent_##name

static const char *const addresses[SIM_MAX_NETWORKS] = {"net0:1", "net1:1", "net2:1", "net3:1"};

/* A path, with the index of its network or of its relaying node. */
typedef struct Route {
    enum { STREAM, DIRECT, RELAY } kind;
    uint32_t index;
} Route;

/* The state of one direction of a pair of nodes. */
struct sim_Pair {
    Route active;
    Route connection;               /* of kind STREAM if there is no connection */
    uint8_t cuts[SIM_MAX_NETWORKS]; /* a sim_Cut for each network */
    sim_Time quiet_until;           /* no use of the peer is reported before this time */
    bool is_unanswered;             /* a frame was lost, and the event that reports it is pending */
    uint64_t connections;           /* number of handshakes completed so far */
};

/* The payload of a SIM_PATH event. */
typedef struct Packet {
    enum { PROBE, ACK, HANDSHAKE, CONNECTED, DISCONNECTED, USED, UNANSWERED } type;
    Route route;
    bool flag;      /* `is_searching` of a probe, or `dialed` of CONNECTED */
    uint64_t value; /* when the probe was sent, or sim_Pair.connections when the handshake began */
} Packet;

static sim_Pair *pair_of(const sim_World *world, const sim_Node *from, const sim_Node *to)
{
    return &world->pairs[(size_t)from->index * world->count + to->index];
}

static paths_candidate_Path path_of(const sim_World *world, Route route)
{
    if (route.kind == DIRECT)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Direct,
                                      .as.Direct.address = dol_str(addresses[route.index])};
    if (route.kind == RELAY)
        return (paths_candidate_Path){.tag = paths_candidate_Path_Relay,
                                      .as.Relay.via = world->records[route.index].id};
    return (paths_candidate_Path){.tag = paths_candidate_Path_Stream};
}

static Route route_of(sim_World *world, const paths_candidate_Path *path)
{
    if (path->tag == paths_candidate_Path_Direct)
        return (Route){DIRECT, (uint32_t)(path->as.Direct.address.data[strlen("net")] - '0')};
    if (path->tag == paths_candidate_Path_Relay)
        return (Route){RELAY, sim_find(world, path->as.Relay.via.value)->index};
    return (Route){STREAM, 0};
}

/* ---- the networks ---- */

/* Whether a route delivers TCP segments, if `protocol` is SIM_CUT_TCP, or else UDP datagrams. A
   relay forwards both on its own direct connections. */
static bool carries(const sim_World *world, const sim_Node *from, const sim_Node *to, Route route,
                    sim_Cut protocol)
{
    const sim_Pair *pair = pair_of(world, from, to);
    if (route.kind == DIRECT)
        return !(pair->cuts[route.index] & protocol) &&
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
    return path_of(world, pair_of(world, from, to)->active);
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
    if (carries(world, from, to, packet.route, SIM_CUT_UDP))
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
    bool is_carried = carries(world, from, to,
                              kind == SIM_GROUP ? (Route){STREAM, 0} : pair->active, SIM_CUT_UDP);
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

void sim_start_paths(sim_World *world, sim_Node *node)
{
    dol_String list[SIM_MAX_NETWORKS];
    uint32_t count = world->plan.networks;
    assert(count <= SIM_MAX_NETWORKS);
    if (!count)
        return;
    if (!world->pairs)
        world->pairs = sim_alloc((size_t)world->count * world->count, sizeof *world->pairs);
    for (uint32_t i = 0; i < count; i++)
        list[i] = dol_str(addresses[i]);
    for (uint32_t i = 0; i < world->count; i++)
        if (i != node->index)
            report(world, node, &world->nodes[i],
                   (paths_subsystem_PeerEvent){.tag = EVENT(Announced),
                                               .as.Announced.addresses = {list, count, 0}});
}

void sim_stop_paths(sim_World *world, const sim_Node *node)
{
    for (uint32_t i = 0; world->pairs && i < world->count; i++) {
        const sim_Node *peer = &world->nodes[i];
        sim_Pair *out = pair_of(world, node, peer), *in = pair_of(world, peer, node);
        if (in->connection.kind != STREAM)
            schedule(world, 0, peer, node, (Packet){.type = DISCONNECTED});
        out->is_unanswered = false;
        out->active = out->connection = in->connection = (Route){STREAM, 0};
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
             (Packet){HANDSHAKE, route, false, pair_of(world, from, to)->connections});
}

void sim_on_paths_action(sim_Node *node, const paths_subsystem_Action *action)
{
    sim_World *world = node->world;
    switch (action->tag) {
    case paths_subsystem_Action_Select: {
        const dol_Option_paths_candidate_Path *path = &action->as.Select.path;
        pair_of(world, node, sim_find(world, action->as.Select.peer.value))->active =
            path->some ? route_of(world, &path->value) : (Route){STREAM, 0};
        break;
    }
    case paths_subsystem_Action_Probe:
        world->counts.path_probes++;
        send_packet(world, node, sim_find(world, action->as.Probe.peer.value),
                    (Packet){PROBE, route_of(world, &action->as.Probe.path),
                             action->as.Probe.is_searching, world->now});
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
    if (out->connections != packet.value || !sim_is_alive(peer) || !sim_reaches(node, peer))
        return;
    out->connection = in->connection = packet.route;
    in->connections = ++out->connections;
    world->counts.handshakes++;
    schedule(world, 0, node, peer, (Packet){CONNECTED, packet.route, true, 0});
    schedule(world, 0, peer, node, (Packet){CONNECTED, packet.route, false, 0});
}

void sim_on_path_event(sim_World *world, sim_Node *node, const sim_Event *event)
{
    const sim_Node *peer = &world->nodes[event->from];
    paths_subsystem_PeerEvent result = {0};
    Packet packet;
    memcpy(&packet, event->data, sizeof packet);
    paths_candidate_Path path = path_of(world, packet.route);
    switch (packet.type) {
    case HANDSHAKE: connect_pair(world, node, peer, packet); return;
    case PROBE:
        send_packet(world, node, peer, (Packet){ACK, packet.route, false, packet.value});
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
    case USED: result.tag = EVENT(Used); break;
    case UNANSWERED:
        pair_of(world, node, peer)->is_unanswered = false;
        result.tag = EVENT(Unanswered);
        break;
    }
    report(world, node, peer, result);
}
