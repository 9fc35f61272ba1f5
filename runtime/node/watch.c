/* Notices failures, returns and revivals in what the core knows, and tells people of each in one
   sentence. */
#include "node/node.h"

enum { RECENT = 60000 }; /* ms. Older rounds come from the log, after a start. */

void node_watch_peers(node_Node *node)
{
    static const char *const sentences[] = {
        [mesh_wire_MemberState_Alive] = "answers.",
        [mesh_wire_MemberState_Suspect] = "does not answer, and others say so, too.",
        [mesh_wire_MemberState_Lost] = "is lost: it has been silent for too long."};
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        mesh_wire_MemberState standing;
        if (!mesh_member_state(node->mesh, dol_str(peer->name), &standing) ||
            standing == node->told[i].standing)
            continue;
        node->told[i].standing = standing;
        node_log_event(node, "%.8s %s", peer->name, sentences[standing]);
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

void node_watch_books(node_Node *node, const mesh_status_NodeStatus *picture)
{
    for (size_t i = 0; i < node->peers.count; i++) {
        const node_Peer *peer = node->peers.list[i];
        node_ReportedState *told = &node->told[i];
        if (has_changed(&told->shut, &picture->shut, peer))
            node_log_event(node, "The gate towards %.8s is %s", peer->name,
                           told->shut ? "closed: this node does not trade with it."
                                      : "no longer closed.");
        if (picture->holdings.some && has_changed(&told->isolated, &picture->isolated, peer))
            node_log_event(node, "%.8s %s", peer->name,
                           told->isolated ? "is isolated, and its credits wait in escrow."
                                          : "is no longer isolated.");
    }
    uint64_t round = picture->shared_out.some ? picture->shared_out.value.ms : 0;
    if (node->shared_out && round > node->shared_out && round + RECENT > node_now(node))
        node_log_event(node, "The pool was shared out, as it is every hour.");
    node->shared_out = round;
}
