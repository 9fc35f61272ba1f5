/* Connects the roster (identity/roster.h) to the running node. */
#ifndef ENR_NODE_MEMBERSHIP_H
#define ENR_NODE_MEMBERSHIP_H

#include "enr/node/node.h"

/* Reads the node's key, the file `network` and the logs, and completes a committed key rotation.
   Returns false after logging an error. */
bool node_membership_open(node_Node *node);
/* Passes the roster to the core and the links, now and whenever it changes. */
void node_membership_start(node_Node *node);
/* Writes the statements that are due, and stops a node that has left. Call it every second. */
void node_membership_tick(node_Node *node);
/* Writes the statements that the latest change of the roster has made due. */
void node_write_due_statements(node_Node *node);

#endif
