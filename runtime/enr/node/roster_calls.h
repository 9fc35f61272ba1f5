/* Passes changes of the roster to the core. Both functions are idempotent. They need a running
   core, and the caller must call node_process_pending afterwards. */
#ifndef ENR_NODE_ROSTER_CALLS_H
#define ENR_NODE_ROSTER_CALLS_H

#include "enr/node/node.h"

/* Adds a member, or changes its region or its `vote` right. When called with the node's own id,
   makes the node announce itself. `admitted_at_ms` is a Unix time. */
void node_admit_member(node_Node *node, const char *id, uint64_t region, bool may_vote,
                       uint64_t admitted_at_ms);
void node_revoke_member(node_Node *node, const char *id);

#endif
