/* The inviter's side of net/pairing.h. A node has at most one code, which it keeps only in memory.
 */
#ifndef ENR_NODE_INVITE_CODE_H
#define ENR_NODE_INVITE_CODE_H

#include "enr/node/node.h"

enum { NODE_CODE_LIFETIME_S = 600 };

/* Replaces the code by a new one that stands for `token`, which has NODE_TOKEN_CHARS characters,
   and announces the node by mDNS. Returns the code, which is valid until it is withdrawn. */
const char *node_offer_code(node_Node *node, const char *token);
void node_withdraw_code(node_Node *node);
/* Withdraws the code if it has expired, or its token was used. Call it once a second. */
void node_check_code(node_Node *node);
/* Handles NODE_PAIR. Returns whether the stream stays open. */
bool node_on_pair(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len);

#endif
