/* The node's clock: the system time at startup plus the monotonic time since then. */
#include "enr/node/node.h"

#include <stdlib.h>
#include <time.h>

enum { MAX_SKEW_MS = 60000 };

uint64_t node_now(const node_Node *node)
{
    return node->base + uv_hrtime() / 1000000 - node->started;
}

void node_start_clock(node_Node *node)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    uint64_t ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    const node_Peer *me = node_self(&node->peers);
    uint64_t last = node_raft_time(node);
    if (me && me->stamp > last)
        last = me->stamp;
    node->base = ms > last ? ms : last + 1;
    node->started = uv_hrtime() / 1000000;
}

/* ---- clock skew ---- */

void node_send_clock(node_Node *node, node_Peer *peer)
{
    uint8_t now[8];
    node_store_le(now, node_now(node), sizeof now);
    node_send_stream(node, peer, NODE_CLOCK, now, sizeof now);
}

void node_on_clock(const node_Node *node, node_Peer *peer, const uint8_t *data, size_t len)
{
    if (len != 8)
        return;
    peer->has_clock = true;
    peer->ahead = (int64_t)(node_load_le(data, 8) - node_now(node));
}

/* Checks this node's clock for skew by comparing it with the peers' clocks. A single peer may
   itself be wrong, so the clock is considered skewed only if it disagrees with at least two peers
   that also form a majority. */
void node_check_clock(node_Node *node)
{
    size_t compared = 0, differ = 0;
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        if (!node_is_connected(peer) || !peer->has_clock)
            continue;
        compared++;
        differ += peer->ahead > MAX_SKEW_MS || peer->ahead < -MAX_SKEW_MS;
    }
    bool wrong = differ > 1 && differ * 2 > compared;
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
