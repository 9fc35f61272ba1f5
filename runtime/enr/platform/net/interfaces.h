/* The addresses at which other nodes can reach this machine. */
#ifndef ENR_NET_INTERFACES_H
#define ENR_NET_INTERFACES_H

#include "enr/platform/config/config.h"

enum {
    NODE_INVITE_BYTES = NODE_MAX_ADDRESSES * NODE_ENDPOINT_BYTES,
    NODE_ADDRESS_SETTINGS_BYTES = (NODE_SEEDS + 4) * (NODE_ENDPOINT_BYTES + 4)
};

typedef struct node_Endpoints {
    char list[NODE_MAX_ADDRESSES][NODE_ENDPOINT_BYTES];
    size_t count;
} node_Endpoints;

/* Returns the addresses that a socket bound to `listen` currently has. For a wildcard, these are
   the unicast addresses of all running interfaces except loopback. The source addresses of the
   default routes come first. */
node_Addresses node_local_addresses(const struct sockaddr_in6 *listen);

/* Whether the node was deliberately set up on a loopback address: it listens on one, or has one as
   a seed. Only such a node announces and uses loopback addresses. */
bool node_uses_loopback(const node_Config *config);

/* Stores the endpoints that the node announces, in order of preference: those of
   gossip.advertise_addresses, and then `local`, the result of node_local_addresses. */
void node_own_endpoints(const node_Config *config, const node_Addresses *local,
                        node_Endpoints *endpoints);

/* Stores the node's endpoints as a comma-separated list, for the ADDRESS of `enr join`. A machine
   without a network yields its loopback address, since only a local node could join it. */
void node_invite_endpoints(const node_Config *config, char text[NODE_INVITE_BYTES]);

/* Generates the address settings of the table [gossip] for a new node. `option` is the argument of
   --address, and `seeds` is a comma-separated list of endpoints; either may be NULL. If `option` is
   an address of this machine, the node listens only there. Otherwise it listens on all addresses
   and advertises `option`. Returns NULL, or a static string that describes the invalid argument. */
const char *node_address_settings(const char *option, const char *seeds,
                                  char toml[NODE_ADDRESS_SETTINGS_BYTES]);

#endif
