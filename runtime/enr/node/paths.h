/* What the rest of the daemon calls in the driver of path selection (runtime/enr/paths/). The
   decisions are made in specs/paths/; see docs/enr/design/paths.md.

   These functions only queue events for the core, so effects may call them. They may also be called
   before the driver has started and after it has stopped. */
#ifndef ENR_NODE_PATHS_H
#define ENR_NODE_PATHS_H

#include "enr/net/interfaces.h"
#include "enr/node/node.h"

/* Sends a datagram on the peer's active path, or on its connection if no path is known to work. */
void node_paths_send(node_Node *node, node_Peer *peer, uint8_t type, const void *data, size_t len);
/* Notes that Raft traffic or a request is being sent, so that the path is probed closely. */
void node_paths_use(node_Node *node, node_Peer *peer);

/* Notes an authentic datagram of any type, and handles NODE_PROBE and NODE_RELAY. `from` is NULL if
   the datagram arrived on the connection. */
void node_paths_on_datagram(node_Node *node, node_Peer *peer, const node_Route *from, uint8_t type,
                            const uint8_t *data, size_t len);
/* Handles a NODE_RELAY message from a link. */
void node_paths_on_relay(node_Node *node, node_Peer *peer, const uint8_t *data, size_t len);
/* Notes that the peer's connection was established, replaced or lost. */
void node_paths_on_link(node_Node *node, node_Peer *peer);
void node_paths_on_dial_failed(node_Node *node, node_Peer *peer, const node_Route *route,
                               node_StreamEnd end, const char *why);
/* Notes that a peer was added to the roster, or that its membership has changed. */
void node_paths_on_peer(node_Node *node, node_Peer *peer);

/* Finds the best known address of a node, which may be this node: the address in use, or else the
   first announced address. Returns false if there is none. */
bool node_peer_address(const node_Node *node, const node_Peer *peer, struct sockaddr_in6 *address);
/* Stores the endpoints that a node, which may be this node, has announced. */
void node_announced_endpoints(const node_Peer *peer, node_Endpoints *endpoints);

#endif
