/* The credits that `enr invite --credits` promises. Each unpaid grant is a file in the directory
   `grants`, named by the new member's id. That id is also the payment's idempotency key, so a grant
   is paid once, whenever the node restarts. */
#ifndef ENR_NODE_GRANTS_H
#define ENR_NODE_GRANTS_H

#include "enr/node/node.h"

/* Records a grant durably. On failure, returns false and sets errno. */
bool node_add_grant(node_Node *node, const char *id, uint64_t credits);
void node_pay_grants(node_Node *node); /* call it once a second */

#endif
