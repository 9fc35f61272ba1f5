/* The daemon's part in an upgrade: the format of the data directory, and the formats of peers. */
#ifndef ENR_NODE_UPGRADE_H
#define ENR_NODE_UPGRADE_H

#include "enr/node/node.h"

/* Checks and migrates the data directory. Call it with the directory locked, before any other file
   is opened. Returns false, after logging an error, if the node must not start. */
bool node_upgrade_begin(node_Node *node);
/* Passes the format that a peer has stated on its link to the core. */
void node_upgrade_on_link(node_Node *node, node_Peer *peer);
/* Records a newly activated format in the data directory, and reports a format that the node lacks.
   Call it once a second, and when the node stops. */
void node_upgrade_tick(node_Node *node);

#endif
