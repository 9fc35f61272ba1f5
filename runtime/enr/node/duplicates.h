/* Detects two machines that run with one node's key, as after an SD card was cloned.

   Each process picks a random instance number, and sends it at the start of each session. A process
   that has been succeeded by another never connects again, so an instance that returns shows that
   two processes are running. The peer that notices this warns both of them. */
#ifndef ENR_NODE_DUPLICATES_H
#define ENR_NODE_DUPLICATES_H

#include "enr/node/node.h"

void node_choose_instance(node_Node *node);
void node_send_instance(node_Node *node, node_Peer *peer);
void node_on_instance(node_Node *node, node_Peer *peer, const uint8_t *data, size_t len);

#endif
