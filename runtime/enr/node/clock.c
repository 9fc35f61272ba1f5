/* The node's clock: the system time at startup plus the monotonic time since then. */
#include "enr/node/node.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { CLOCK_MESSAGE_BYTES = 12 };

uint64_t node_now(const node_Node *node)
{
    return node->base + uv_hrtime() / 1000000 - node->started;
}

void node_start_clock(node_Node *node)
{
    char path[NODE_PATH];
    uint8_t base[8];
    node_Bytes previous;
    uint64_t ms = node_system_time_ms(), last = node_raft_time(node);
    node_data_path(&node->config, "started", path);
    if (node_read_file(path, sizeof base, &previous)) {
        if (previous.len == sizeof base && node_load_le(previous.data, sizeof base) > last)
            last = node_load_le(previous.data, sizeof base);
        node_bytes_free(&previous);
    }
    node->base = ms > last ? ms : last + 1;
    node->started = uv_hrtime() / 1000000;
    node_store_le(base, node->base, sizeof base);
    if (!node_write_file(path, base, sizeof base, 0600))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.write_failed", "Cannot write %s: %s", path,
                       strerror(errno));
}

/* ---- clock skew ---- */

void node_send_clock(node_Node *node, node_Peer *peer)
{
    uint8_t message[CLOCK_MESSAGE_BYTES];
    node_store_le(message, node_now(node), 8);
    node_store_le(message + 8, node_raft_generation(node), 4);
    node_send_stream(node, peer, NODE_CLOCK, message, sizeof message);
}

void node_on_clock(const node_Node *node, node_Peer *peer, const uint8_t *data, size_t len)
{
    if (len != CLOCK_MESSAGE_BYTES || node_load_le(data + 8, 4) >> NODE_GENERATION_BITS)
        return;
    peer->generation = (uint32_t)node_load_le(data + 8, 4);
    peer->has_clock = true;
    peer->ahead = (int64_t)(node_load_le(data, 8) - node_now(node));
}

static bool is_skewed(node_Node *node)
{
    mesh_clocks_ClockReading *readings = node_alloc(node->peers.count + 1, sizeof *readings);
    uint32_t count = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        uint64_t offset_ms = peer->ahead < 0 ? -(uint64_t)peer->ahead : (uint64_t)peer->ahead;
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
    if (wrong == node->wrong_clock)
        return;
    node->wrong_clock = wrong;
    if (wrong)
        node_log_event(node, LOG_LEVEL_ERROR, "clock.skewed",
                       "This node's clock differs from its peers' by more than a minute, so it "
                       "neither leads nor votes. Correct the clock and restart the node.");
    else
        node_log_event(node, LOG_LEVEL_INFO, "clock.recovered",
                       "This node's clock agrees with its peers' again.");
    node_update_drain(node);
}

void node_update_drain(node_Node *node)
{
    mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_Drain};
    call.as.Drain.on = node->drained || node->wrong_clock;
    node_submit(node, CORE_CHANNEL_mesh, &call);
}
