/* What a running node has to know about the generations of its network. See
   docs/enr/design/lifecycle.md#disaster-recovery. */
#ifndef ENR_NODE_GENERATION_H
#define ENR_NODE_GENERATION_H

#include "enr/node/node.h"

/* Completes an `enr admin recover` or `enr admin follow` that a crash has interrupted, and then
   reads the configuration again. Returns false after reporting an error. */
bool node_resume_switch(node_Node *node, const char *config_path);

/* Returns the opening balances of a recovered network. The caller frees `entries`. The ids point
   into `network`. */
dol_Map_enr_types_NodeId_enr_core_Credits node_recovered_balances(const node_Network *network);

/* Records that a peer says that it has moved to a later generation. The node only warns its
   operator, so that no member can stop a network by running `enr admin recover`. */
void node_on_superseded(node_Node *node, node_Peer *peer);
/* Returns a member with or without the right `vote` that has said so, or NULL. */
const node_Peer *node_recovered_peer(const node_Node *node, bool may_vote);

#endif
