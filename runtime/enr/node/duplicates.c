#include "enr/node/duplicates.h"

enum {
    MESSAGE_BYTES = 9, /* instance (8), and whether the receiver's key is in use twice (1) */
    WARNING_INTERVAL_MS = 600000
};

static void send_message(node_Node *node, node_Peer *peer, bool is_duplicate)
{
    uint8_t message[MESSAGE_BYTES] = {[8] = is_duplicate};
    node_store_le(message, node->instance, 8);
    node_send_stream(node, peer, NODE_INSTANCE, message, sizeof message);
}

void node_choose_instance(node_Node *node)
{
    while (!node->instance)
        randombytes_buf(&node->instance, sizeof node->instance);
}

void node_send_instance(node_Node *node, node_Peer *peer)
{
    send_message(node, peer, false);
}

/* Limits the warnings about the key of `peer`, which may be the local node. */
static bool is_warning_due(const node_Node *node, node_Peer *peer)
{
    uint64_t now = node_now(node);
    if (now < peer->next_duplicate_warning_ms)
        return false;
    peer->next_duplicate_warning_ms = now + WARNING_INTERVAL_MS;
    return true;
}

void node_on_instance(node_Node *node, node_Peer *peer, const uint8_t *data, size_t len)
{
    uint64_t instance = len == MESSAGE_BYTES ? node_load_le(data, 8) : 0;
    if (!instance)
        return;
    /* The report cannot be verified, and its remedy is destructive, so a guest is not believed. */
    if (data[8] && peer->rights & NODE_RIGHT_VOTE &&
        is_warning_due(node, node_peer_by_id(&node->peers, node->me.id, NODE_ID)))
        node_log_event(node, LOG_LEVEL_ERROR, "node.duplicate_key",
                       "Node %s reports that another machine runs with the same key as this node. "
                       "Stop the clone, delete its data directory, and run 'enr join' there.",
                       peer->name);
    if (instance == peer->instance)
        return;
    bool has_returned = instance == peer->previous_instance;
    peer->previous_instance = peer->instance;
    peer->instance = instance;
    if (!has_returned)
        return;
    send_message(node, peer, true);
    if (is_warning_due(node, peer))
        node_log_event(node, LOG_LEVEL_ERROR, "member.duplicate_key",
                       "Two machines run with the same key of node %s (%.8s). Stop the clone, "
                       "delete its data directory, and run 'enr join' there.",
                       peer->name, peer->id);
}
