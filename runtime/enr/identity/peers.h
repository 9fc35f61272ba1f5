/* The nodes of a network that this node knows, with their addresses and the nodes that admitted
   them.

   A network begins with its founders, who are listed in a file. Every other node was admitted by a
   member of the network, with a signature that everybody can verify. Each node signs its own
   address, and the latest signed address is valid. */
#ifndef ENR_IDENTITY_PEERS_H
#define ENR_IDENTITY_PEERS_H

#include "enr/identity/keys.h"

#include <netinet/in.h>

enum {
    NODE_RECORD = 2 * NODE_KEY + NODE_SIGNATURE + 16 + 2 + 4 + 8 + NODE_SIGNATURE,
    NODE_REVOCATION = 3 * NODE_KEY + NODE_SIGNATURE,
    NODE_MAX_PEERS = 1000,
    NODE_NETWORK = 16 /* bytes of its name */
};

typedef struct node_Founder {
    uint8_t key[NODE_KEY];
    struct sockaddr_in6 address;
    uint64_t region;
} node_Founder;

/* The facts that all nodes of a network know from the beginning. */
typedef struct node_Network {
    uint8_t id[NODE_NETWORK]; /* a hash of the rest */
    /* The credits that each founder has at the beginning, and those of the pool of each region. */
    uint64_t balance, reserve;
    node_Founder *founders;
    size_t count;
} node_Network;

typedef struct node_Peer {
    uint8_t key[NODE_KEY];
    char name[NODE_NAME + 1];
    uint8_t record[NODE_RECORD]; /* in the form in which it is sent to others */
    struct sockaddr_in6 address; /* the port is 0 if the address is unknown */
    uint32_t life;               /* number of its latest log: see node_member */
    uint64_t stamp;              /* when it signed its record, in ms since 1970 */
    /* Which of its datagrams have arrived: the highest number, and a bit for each of the 63 before
       it. */
    uint64_t highest, seen;
    void *stream;   /* stream to this node, or NULL */
    uint64_t tried; /* when this node last tried to open a stream */
    bool has_clock; /* whether it has told its time */
    int64_t ahead;  /* ms by which its clock was ahead of this node's clock then */
    bool revoked;   /* its key leaked: nobody deals with it any more */
    uint8_t revocation[NODE_REVOCATION];
} node_Peer;

typedef struct node_Peers {
    const node_Network *network;
    const node_Identity *me;
    node_Peer **list; /* in the order of their admission */
    size_t count;
} node_Peers;

/* Reads an address as people write it, such as "10.0.0.1:7946" or "[::1]:7946". Returns false if
   the text is not an address. */
bool node_read_address(const char *text, struct sockaddr_in6 *address);
void node_show_address(const struct sockaddr_in6 *address, char *text, size_t room);

/* Reads the description of a network. If a line is wrong, returns false and stores its number in
 *line. */
bool node_read_network(const char *text, node_Network *network, unsigned *line);
void node_write_network(const node_Network *network, node_Bytes *text);
bool node_is_founder(const node_Network *network, const uint8_t key[NODE_KEY]);

/* Starts with the founders of the network as known peers. */
void node_peers_begin(node_Peers *peers, const node_Network *network, const node_Identity *me);
void node_peers_end(node_Peers *peers);
node_Peer *node_peer_with(const node_Peers *peers, const uint8_t key[NODE_KEY]);
node_Peer *node_peer_named(const node_Peers *peers, const char *name, size_t len);
node_Peer *node_peer_member(const node_Peers *peers, uint64_t member);

/* The id of a node in its consensus group. It depends on the node's key and on `life`, which
   changes when the node loses its log, because such a node needs a new id. */
uint64_t node_member(const uint8_t key[NODE_KEY], uint32_t life);
bool node_is_member(const uint8_t key[NODE_KEY], uint64_t member); /* with any `life` */

/* Makes and signs the record of this node with its address and `life`, which others can verify.
   `admission` is the signature with which the node `by` has admitted this one; NULL for a
   founder. */
void node_sign_own_record(node_Peers *peers, const uint8_t *by, const uint8_t *admission,
                          const struct sockaddr_in6 *address, uint32_t life, uint64_t now);
void node_admit(const node_Identity *me, const node_Network *network, const uint8_t key[NODE_KEY],
                uint8_t admission[NODE_SIGNATURE]);

typedef enum node_UpdateResult { NODE_UPDATED, NODE_OLD, NODE_FORGED } node_UpdateResult;
/* Verifies and stores the record of a node. It may come from anyone. */
node_UpdateResult node_peers_update(node_Peers *peers, const uint8_t record[NODE_RECORD]);

/* A key that leaked is revoked by the node itself, or by the one that has admitted it. `successor`
   is the new key of the same node, which belongs to the network in its place, or NULL. */
bool node_may_revoke(const node_Peer *peer, const uint8_t by[NODE_KEY]);
void node_sign_revocation(const node_Identity *me, const node_Network *network,
                          const uint8_t key[NODE_KEY], const uint8_t *successor,
                          uint8_t revocation[NODE_REVOCATION]);
/* Whether a node was revoked and has named this key as its new one. */
bool node_is_successor(const node_Peer *revoked, const uint8_t key[NODE_KEY]);
/* Verifies and stores a revocation. It may come from anyone. It begins with the revoked key. */
node_UpdateResult node_learn_revocation(node_Peers *peers,
                                        const uint8_t revocation[NODE_REVOCATION]);

/* Whether the number of a datagram has not been seen before. It is remembered from now on. */
bool node_replay_window_accept(node_Peer *peer, uint64_t number);

#endif
