/* Connects the links of net/link.h to the rest of the node. */
#ifndef ENR_NODE_LINKS_H
#define ENR_NODE_LINKS_H

#include "enr/node/node.h"

/* Creates node->links and node->bytestreams. */
void node_links_begin(node_Node *node);
void node_links_end(node_Node *node); /* call it before the loop ends */

/* Implements core_Effects.send: sends a frame to the node with the id `to`. `user` is the node. */
void node_send_frame(void *user, dol_String to, dol_String frame);

#endif
