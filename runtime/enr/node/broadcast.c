/* Best-effort broadcast for local programs. A message is sent once to each connected node. Each
   node retains its most recent messages, which clients read with GET /v1/status. */
#include "enr/node/node.h"

#include <assert.h>
#include <string.h>

static void retain(node_Node *node, const char *from, const uint8_t *data, size_t len)
{
    assert(len <= NODE_BROADCAST_MAX_BYTES);
    node_Broadcast *item = &node->broadcasts[node->broadcast_count++ % NODE_BROADCAST_HISTORY];
    memcpy(item->from, from, sizeof item->from);
    memcpy(item->data, data, len);
    item->len = len;
}

bool node_broadcast(node_Node *node, const uint8_t *data, size_t len)
{
    if (!len || len > NODE_BROADCAST_MAX_BYTES)
        return false;
    for (size_t i = 0; i < node->peers.count; i++)
        if (node_is_connected(node->peers.list[i]))
            node_send_stream(node, node->peers.list[i], NODE_BROADCAST, data, len);
    retain(node, node->me.id, data, len);
    return true;
}

void node_on_broadcast(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len)
{
    if (len && len <= NODE_BROADCAST_MAX_BYTES)
        retain(node, from->id, data, len);
}
