#include "enr/node/authorize.h"

#include "enr/core/authorization.h"
#include "enr/node/audit.h"

#include <string.h>

enum { LOG_INTERVAL_MS = 10000, REMOVED_VOTER_GRACE_MS = 10000 };

const char *node_message_name(unsigned type)
{
#define ROW(name) \
    case NODE_##name: return #name
    switch ((node_StreamMessageType)type) {
        ROW(FRAME);
        ROW(RAFT);
        ROW(PRICE);
        ROW(PRICED);
        ROW(CLOCK);
        ROW(BROADCAST);
        ROW(LOG);
        ROW(PROBE);
        ROW(RELAY);
        ROW(INSTANCE);
    case NODE_PRESENT:
    case NODE_PROCEED:
    case NODE_JOIN:
    case NODE_PAIR:
    case NODE_WELCOME:
    case NODE_REFUSED: break;
    }
#undef ROW
    return NULL;
}

bool node_authorize(node_Node *node, const node_Peer *from, unsigned type, size_t len)
{
    const char *name = node_message_name(type);
    const core_Rule *rule = name ? core_find_rule(node->core, NULL, name) : NULL;
    return core_authorize(node->mesh, node_now(node), rule, dol_str(from->id), len);
}

void node_on_refused(void *user, dol_String from, const char *message, mesh_channel_Refusal reason)
{
    node_Node *node = user;
    const node_Peer *peer = node_peer_by_id(&node->peers, from.data, from.len);
    uint64_t now = node_now(node);
    /* A newer node may send what this node does not know. That is routine during an upgrade. */
    if (peer && peer->format > node->config.format &&
        (reason == mesh_channel_Refusal_NewerFormat || reason == mesh_channel_Refusal_UnknownType))
        return;
    /* A voter that has just been removed sends Raft messages until it learns of its removal. */
    if (peer && peer->last_raft_ms && now < peer->last_raft_ms + REMOVED_VOTER_GRACE_MS &&
        reason == mesh_channel_Refusal_Unauthorized && !strcmp(message, "RAFT"))
        return;
    node_audit_refusal(node, core_refusal_name(reason), peer ? peer->id : NULL);
    if (now < node->refusal_logged_at + LOG_INTERVAL_MS)
        return;
    node->refusal_logged_at = now;
    node_log_event(node, LOG_LEVEL_WARN, "net.message_refused",
                   "Refused a message of type %s from node %s: %s.", message,
                   peer ? peer->name : "unknown", core_refusal_name(reason));
}
