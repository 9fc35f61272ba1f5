/* Logs changes of membership, septal gates and isolation by comparing the core's state with the
   state that was last logged. */
#include "enr/node/node.h"

#include <node/status.h>

/* Credit redistributions older than this are not logged, because they are past events that the node
   is replaying from the Raft log at startup. */
enum { MAX_EVENT_AGE_MS = 60000 };

static void log_member_state(node_Node *node, const char *name, mesh_messages_MemberState state)
{
    if (state == mesh_messages_MemberState_Alive)
        node_log_event(node, LOG_LEVEL_INFO, "member.alive", "Node %s is alive.", name);
    else if (state == mesh_messages_MemberState_Suspect)
        node_log_event(node, LOG_LEVEL_WARN, "member.suspect",
                       "Node %s is suspect: it does not respond to probes.", name);
    else
        node_log_event(node, LOG_LEVEL_WARN, "member.dead",
                       "Node %s is dead: it did not refute the suspicion in time.", name);
}

void node_watch_peers(node_Node *node)
{
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        mesh_messages_MemberState state;
        if (!core_member_state(node->mesh, dol_str(peer->id), &state) ||
            state == node->reported[i].state)
            continue;
        node->reported[i].state = state;
        /* Skip peers that the membership protocol has never heard of. core_member_state reports
           them as dead even though they have not failed. The same applies to former members. */
        if (!peer->revoked && core_knows_member(node->mesh, dol_str(peer->id)))
            log_member_state(node, peer->name, state);
    }
}

/* Sets *listed to whether `names`, a list or set of node ids, contains the peer. Returns whether
 *listed changed. */
static bool update_listed(bool *listed, const void *names, const node_Peer *peer)
{
    const enr_types_NodeId name = {dol_str(peer->id)};
    bool before = *listed;
    *listed = dol_list_index_of(&enr_types_NodeId_type, names, &name) >= 0;
    return *listed != before;
}

static void log_gate(node_Node *node, const char *name, bool closed)
{
    if (closed)
        node_log_event(node, LOG_LEVEL_DEBUG, "gate.closed",
                       "Work for pay is not sent to %s until it is healthy again.", name);
    else
        node_log_event(node, LOG_LEVEL_DEBUG, "gate.reopened", "Work for pay is sent to %s again.",
                       name);
}

static void log_isolation(node_Node *node, const char *name, bool isolated)
{
    if (isolated)
        node_log_event(node, LOG_LEVEL_WARN, "ledger.node_isolated",
                       "Node %s is isolated until it returns.", name);
    else
        node_log_event(node, LOG_LEVEL_INFO, "ledger.isolation_ended",
                       "Node %s is no longer isolated.", name);
}

/* Whether a ledger time is recent, as opposed to one that this voter has reached in catching up. */
static bool is_recent(const node_Node *node, uint64_t at_ms)
{
    const ledger_replica_LedgerReplica *replica = &core_state(node->mesh)->ledger.replica.value;
    return at_ms + MAX_EVENT_AGE_MS > replica->latest.ms &&
           replica->wall.ms + MAX_EVENT_AGE_MS > node_wall_ms(node);
}

void node_watch_ledger(node_Node *node, const node_status_NodeStatus *node_status)
{
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        node_ReportedState *reported = &node->reported[i];
        if (peer->revoked)
            continue;
        if (update_listed(&reported->shut, &node_status->closed_gates, peer))
            log_gate(node, peer->name, reported->shut);
        if (node_status->holdings.some &&
            update_listed(&reported->isolated, &node_status->isolated, peer))
            log_isolation(node, peer->name, reported->isolated);
    }
    uint64_t latest =
        node_status->last_redistribution.some ? node_status->last_redistribution.value.ms : 0;
    if (node->last_redistribution && latest > node->last_redistribution && is_recent(node, latest))
        node_log_event(node, LOG_LEVEL_INFO, "ledger.pool_redistributed",
                       "The revival pool was redistributed.");
    node->last_redistribution = latest;
}
