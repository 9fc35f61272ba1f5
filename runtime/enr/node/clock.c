/* Supplies the core with elapsed time and the wall clock, and warns of clock skew. */
#include "enr/node/node.h"

#include <paths/subsystem.h>

#include <inttypes.h>
#include <stdlib.h>

enum {
    CLOCK_MESSAGE_BYTES = 12,
    MIN_LOGGED_JUMP_MS = 2000,
    MIN_SUSPEND_MS = 2000 /* a smaller difference may stem from reading two clocks in turn */
};

uint64_t node_now(const node_Node *node)
{
    return node->base + os_uptime_ms() - node->started;
}

uint64_t node_wall_ms(const node_Node *node)
{
    return core_wall_ms(node->mesh, node_now(node));
}

/* Any origin would do if it is large, because timers use the time 0 for "long ago". */
void node_start_clock(node_Node *node)
{
    uint64_t wall_ms = os_system_time_ms(), min_ms = mesh_wall_clock_MIN_VALID_WALL_MS;
    node->base = wall_ms > min_ms ? wall_ms : min_ms;
    node->started = os_uptime_ms();
    node->suspended_ms = os_suspended_ms();
}

static uint64_t distance(uint64_t a, uint64_t b)
{
    return a > b ? a - b : b - a;
}

static void follow_wall_clock(node_Node *node)
{
    uint64_t expected_ms = node_wall_ms(node), wall_ms = os_system_time_ms();
    uint64_t jump_ms = distance(wall_ms, expected_ms);
    mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_SetClock,
                                   .as.SetClock.wall_ms = wall_ms};
    if (jump_ms <= mesh_wall_clock_MAX_DEVIATION_MS ||
        !node_input(node, NODE_IN_CALL, CORE_CHANNEL_mesh,
                    core_pack(node->core, &mesh_messages_MeshCall_type, &call)))
        return;
    if (jump_ms >= MIN_LOGGED_JUMP_MS && node->host.seconds)
        node_log_event(node, LOG_LEVEL_INFO, "clock.jumped",
                       "The system clock was set %s by %" PRIu64 " s.",
                       wall_ms > expected_ms ? "forward" : "back", (jump_ms + 500) / 1000);
    for (size_t i = 0; i < node->peers.count; i++)
        if (node_is_connected(node->peers.list[i]))
            node_send_clock(node, node->peers.list[i]);
}

static void notice_suspend(node_Node *node)
{
    uint64_t suspended_ms = os_suspended_ms();
    if (suspended_ms < node->suspended_ms + MIN_SUSPEND_MS)
        return;
    node_log_event(node, LOG_LEVEL_INFO, "clock.resumed",
                   "The machine was suspended for %" PRIu64 " s.",
                   (suspended_ms - node->suspended_ms + 500) / 1000);
    node->suspended_ms = suspended_ms;
    /* The machine may have woken up in another network, and its peers have closed their links. */
    node_submit(node, CORE_CHANNEL_paths,
                &(paths_subsystem_Call){.tag = paths_subsystem_Call_LocalAddressesChanged});
}

void node_follow_clock(node_Node *node)
{
    follow_wall_clock(node);
    notice_suspend(node);
}

/* ---- clock skew ---- */

void node_send_clock(node_Node *node, node_Peer *peer)
{
    uint8_t message[CLOCK_MESSAGE_BYTES];
    node_store_le(message, node_wall_ms(node), 8);
    node_store_le(message + 8, node_raft_generation(node), 4);
    node_send_stream(node, peer, NODE_CLOCK, message, sizeof message);
}

void node_on_clock(const node_Node *node, node_Peer *peer, const uint8_t *data, size_t len)
{
    if (len != CLOCK_MESSAGE_BYTES || node_load_le(data + 8, 4) >> NODE_GENERATION_BITS)
        return;
    peer->generation = (uint32_t)node_load_le(data + 8, 4);
    peer->has_clock = true;
    peer->clock_base_ms = node_load_le(data, 8) - node_now(node);
}

uint64_t node_clock_offset_ms(const node_Node *node, const node_Peer *peer)
{
    return distance(peer->clock_base_ms + node_now(node), node_wall_ms(node));
}

static bool is_skewed(node_Node *node)
{
    mesh_clocks_ClockReading *readings = node_alloc(node->peers.count + 1, sizeof *readings);
    uint32_t count = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        uint64_t offset_ms = node_clock_offset_ms(node, peer);
        if (node_is_connected(peer) && peer->has_clock)
            readings[count++] = (mesh_clocks_ClockReading){{dol_str(peer->id)}, offset_ms};
    }
    bool skewed = core_clock_is_skewed(node->mesh, readings, count);
    free(readings);
    return skewed;
}

void node_check_clock(node_Node *node)
{
    bool wrong = is_skewed(node);
    if (wrong == node->host.wrong_clock)
        return;
    node->host.wrong_clock = wrong;
    if (wrong)
        node_log_event(node, LOG_LEVEL_WARN, "clock.skewed",
                       "This node's clock differs from its peers' by more than a minute, so the "
                       "times in its logs are wrong. Correct the clock.");
    else
        node_log_event(node, LOG_LEVEL_INFO, "clock.recovered",
                       "This node's clock agrees with its peers' again.");
}
