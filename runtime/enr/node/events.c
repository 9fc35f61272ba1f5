/* Notices failures, returns and revivals in what the core knows, and tells people of each in one
   sentence. */
#include "enr/node/node.h"

enum { RECENT = 60000 }; /* ms. Older rounds come from the log, after a start. */

void node_watch_peers(node_Node *node)
{
    static const char *const sentences[] = {
        [mesh_wire_MemberState_Alive] = "answers.",
        [mesh_wire_MemberState_Suspect] = "does not answer, and others say so, too.",
        [mesh_wire_MemberState_Dead] = "is lost: it has been silent for too long."};
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        mesh_wire_MemberState member_state;
        if (!core_member_state(node->mesh, dol_str(peer->name), &member_state) ||
            member_state == node->told[i].state)
            continue;
        node->told[i].state = member_state;
        node_log_event(node, "%.8s %s", peer->name, sentences[member_state]);
    }
}

/* Sets *is to whether a list or set of names contains the peer. Returns whether that is new. */
static bool has_changed(bool *is, const void *names, const node_Peer *peer)
{
    const enr_types_NodeId name = {dol_str(peer->name)};
    bool was = *is;
    *is = dol_list_index_of(&enr_types_NodeId_type, names, &name) >= 0;
    return *is != was;
}

void node_watch_ledger(node_Node *node, const node_status_NodeStatus *node_status)
{
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        node_ReportedState *told = &node->told[i];
        if (has_changed(&told->shut, &node_status->shut, peer))
            node_log_event(node, "The gate towards %.8s is %s", peer->name,
                           told->shut ? "closed: this node does not trade with it."
                                      : "no longer closed.");
        if (node_status->holdings.some &&
            has_changed(&told->isolated, &node_status->isolated, peer))
            node_log_event(node, "%.8s %s", peer->name,
                           told->isolated ? "is isolated, and its credits wait in escrow."
                                          : "is no longer isolated.");
    }
    uint64_t round =
        node_status->last_redistribution.some ? node_status->last_redistribution.value.ms : 0;
    if (node->last_redistribution && round > node->last_redistribution &&
        round + RECENT > node_now(node))
        node_log_event(node, "The pool was shared out, as it is every hour.");
    node->last_redistribution = round;
}
