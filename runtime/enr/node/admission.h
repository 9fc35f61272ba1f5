/* Exchanging peer records and revocations, and admitting invited nodes. */
#ifndef ENR_NODE_ADMISSION_H
#define ENR_NODE_ADMISSION_H

#include "enr/node/node.h"

/* Writes the known peer records to the data directory. */
void node_save_peers(node_Node *node);
void node_send_peers(node_Node *node, node_Peer *peer);
void node_learn_peers(node_Node *node, const uint8_t *data, size_t len);
void node_learn_revoked(node_Node *node, const uint8_t *data, size_t len);

/* Handles the single request of a stranger stream, whose peer has proved `key`. If `response` stays
   empty, the stream is closed without a response. */
void node_on_stranger_request(node_Node *node, const node_PublicKey *key, const uint8_t *data,
                              size_t len, node_Bytes *response);
/* Builds the request that proves this node's membership to a peer that has refused its key. */
void node_present_request(node_Node *node, node_Bytes *request);

#endif
