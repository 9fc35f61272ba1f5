/* The server side of joining, and the presentation of logs. Both use stranger streams
   (net/stream.h), because the peer does not know the client's key yet.

       join:          NODE_JOIN, answered by NODE_WELCOME or NODE_REFUSED
       presentation:  NODE_PRESENT, answered by NODE_PROCEED; then NODE_LOG with an export of
                      logs, answered by NODE_REFUSED if they do not admit the client */
#ifndef ENR_NODE_ADMISSION_H
#define ENR_NODE_ADMISSION_H

#include "enr/node/node.h"

/* The stranger callbacks of the node_LinkHandler. `user` is the node. */
bool node_on_stranger_ready(void *user, node_Stream *stream);
void node_on_stranger_message(void *user, node_Stream *stream, const uint8_t *data, size_t len);
void node_on_stranger_closed(void *user, node_Stream *stream);

/* Sends the logs that admit this node to a peer that has refused its key. `peer` is NULL for a seed
   address. Calls for the same peer are rate-limited. */
void node_present(node_Node *node, node_Peer *peer, const node_Route *route);
/* If this node has been revoked, periodically presents its logs to the other revoked voters, to
   which it has no links. Voters that a thief has revoked can thus exchange their votes. */
void node_present_to_former_members(node_Node *node);
/* Asks a peer that is in another network whether that is a later generation of this one. */
void node_ask_for_generation(node_Node *node, node_Peer *peer, const node_Route *route);

#endif
