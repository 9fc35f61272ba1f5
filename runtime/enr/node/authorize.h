/* Applies the authorization table (core/authorization.h) to the messages of net/messages.h, and
   logs what the core refuses. */
#ifndef ENR_NODE_AUTHORIZE_H
#define ENR_NODE_AUTHORIZE_H

#include "enr/node/node.h"

/* Returns the name of the row for a node_StreamMessageType, or NULL if no member may send it. */
const char *node_message_name(unsigned type);
/* Whether `from` may send a message of this type with a payload of `len` bytes now. A refusal is
   counted and logged. */
bool node_authorize(node_Node *node, const node_Peer *from, unsigned type, size_t len);
/* The callback core_Effects.refused. `user` is the node_Node. */
void node_on_refused(void *user, dol_String from, const char *message, mesh_channel_Refusal reason);

#endif
