/* Chooses how a peer is reached. The paths driver (docs/enr/design/membership.md#paths) installs
   itself as the host's router while it runs. No function calls the core, so effects may use them.
 */
#ifndef ENR_HOST_ROUTER_H
#define ENR_HOST_ROUTER_H

#include "enr/platform/net/interfaces.h"
#include "enr/platform/net/link.h"

/* Each function receives `user`. */
typedef struct host_Router {
    void *user;
    /* Sends a datagram on the peer's active path, or on its connection if no path is known to work.
     */
    void (*send)(void *user, node_Peer *peer, uint8_t type, const void *data, size_t len);
    /* Finds the best known address of a node, which may be this node: the address in use, or else
       the first announced address. Returns false if there is none. */
    bool (*address_of)(void *user, const node_Peer *peer, struct sockaddr_in6 *address);
    /* Stores the endpoints that a node, which may be this node, has announced. */
    void (*endpoints_of)(void *user, const node_Peer *peer, node_Endpoints *endpoints);

    /* Notes that Raft traffic or a request is being sent, so that the path is probed closely. */
    void (*on_use)(void *user, node_Peer *peer);
    /* Notes that a peer was added to the roster, or that its membership has changed. */
    void (*on_peer)(void *user, node_Peer *peer);
    /* Notes that the peer's connection was established, replaced or lost. */
    void (*on_link)(void *user, node_Peer *peer);
    void (*on_dial_failed)(void *user, node_Peer *peer, const node_Route *route, node_StreamEnd end,
                           const char *why);
    /* Notes an authentic datagram of any type, and handles NODE_PROBE and NODE_RELAY. `from` is
       NULL if the datagram arrived on the connection. */
    void (*on_datagram)(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                        const uint8_t *data, size_t len);
    /* Handles a NODE_RELAY message from a link. */
    void (*on_relay)(void *user, node_Peer *peer, const uint8_t *data, size_t len);
} host_Router;

struct Host;

/* Returns the router of a host without that driver. It sends everything on the connections. */
host_Router host_direct_router(struct Host *host);

#endif
