/* The known members of the network, with their addresses and proofs of membership.

   The founders are listed in the file `network`. Every other node proves its membership with an
   admission, which is its public key signed by an existing member. Each node publishes its address
   in a signed, timestamped record, and the record with the latest timestamp wins. */
#ifndef ENR_IDENTITY_PEERS_H
#define ENR_IDENTITY_PEERS_H

#include "enr/common/address.h"
#include "enr/identity/keys.h"

#include <netinet/in.h>

enum {
    NODE_RECORD =
        sizeof(node_PublicKey) + NODE_KEY + NODE_SIGNATURE + 16 + 2 + 4 + 8 + NODE_SIGNATURE,
    NODE_REVOCATION = 3 * NODE_KEY + NODE_SIGNATURE,
    NODE_MAX_PEERS = 1000,
    NODE_MAX_KNOWN = 4096, /* maximum number of members and former members */
    NODE_NAME_MAX = 63,
    NODE_NETWORK = 16 /* size of a network id in bytes */
};

enum { NODE_RIGHT_ADMIN = 1, NODE_RIGHT_INVITE = 2, NODE_RIGHT_VOTE = 4 };

typedef struct node_Founder {
    node_PublicKey key;
    struct sockaddr_in6 address;
    uint64_t region;
} node_Founder;

/* The genesis parameters, which are the same on all nodes. */
typedef struct node_Network {
    uint8_t id[NODE_NETWORK]; /* a hash of the other fields */
    /* The initial credits of each founder, and of each region's revival pool. */
    uint64_t balance, reserve;
    node_Founder *founders;
    size_t count;
} node_Network;

typedef struct node_Peer {
    char id[NODE_ID + 1];
    char name[NODE_NAME_MAX + 1];
    node_PublicKey key; /* the current key */
    unsigned rights;    /* a set of NODE_RIGHT_ flags */
    uint64_t region;
    uint8_t record[NODE_RECORD]; /* the signed record, in wire format */
    struct sockaddr_in6 address; /* the port is 0 if the address is unknown */
    uint32_t generation;         /* generation of its Raft log: see node_member */
    uint64_t stamp;              /* timestamp of the record in Unix ms; 0 if there is none */
    void *link;                  /* owned by net/link.h */
    void *paths;                 /* owned by runtime/enr/paths/ */
    bool has_clock;              /* whether the peer has sent its time */
    int64_t ahead;               /* the peer's clock minus this node's clock, in ms */
    bool revoked;                /* the key is revoked, and its messages are dropped */
    uint8_t revocation[NODE_REVOCATION];
} node_Peer;

typedef struct node_Peers {
    const node_Network *network;
    const node_Identity *me;
    node_Peer **list; /* in the order of their admission */
    size_t count;
} node_Peers;

/* Parses the file `network`. On a malformed line, returns false and stores its number in *line. The
   caller frees network->founders in either case. */
bool node_read_network(const char *text, node_Network *network, unsigned *line);
void node_write_network(const node_Network *network, node_Bytes *text);
bool node_is_founder(const node_Network *network, const uint8_t key[NODE_KEY]);

/* Initializes the list with the network's founders. */
void node_peers_begin(node_Peers *peers, const node_Network *network, const node_Identity *me);
void node_peers_end(node_Peers *peers);
node_Peer *node_peer_with(const node_Peers *peers, const uint8_t key[NODE_KEY]);
node_Peer *node_peer_by_id(const node_Peers *peers, const char *name, size_t len);
node_Peer *node_peer_by_key(const node_Peers *peers, const node_PublicKey *key);
node_Peer *node_peer_by_mldsa(const node_Peers *peers, const uint8_t key[CRYPTO_MLDSA_KEY]);
node_Peer *node_self(const node_Peers *peers);
/* Verifies an Ed25519 signature under the peer's current key. With `any_key`, the keys that the
   peer has replaced are also accepted. */
bool node_peer_signed(const node_Peer *peer, bool any_key, const char *purpose, const uint8_t *data,
                      size_t len, const uint8_t signature[NODE_SIGNATURE]);
node_Peer *node_peer_member(const node_Peers *peers, uint64_t member);

/* Returns a node's Raft member id: 40 bits derived from its key, followed by the 24-bit generation
 * of its log. A node that loses its log picks a new generation and so gets a new id. It must not
 * reuse the old id, because it has forgotten its votes. */
uint64_t node_member(const char *id, uint32_t generation);
bool node_is_member(const char *id, uint64_t member); /* in any generation */

/* Signs this node's peer record and adds it to `peers`. `by` is the key of the member that admitted
   this node, and `admission` is that member's signature. Both are NULL for a founder. */
void node_sign_own_record(node_Peers *peers, const uint8_t *by, const uint8_t *admission,
                          const struct sockaddr_in6 *address, uint32_t generation, uint64_t now);
void node_admit(const node_Identity *me, const node_Network *network, const uint8_t key[NODE_KEY],
                uint8_t admission[NODE_SIGNATURE]);

typedef enum node_UpdateResult { NODE_UPDATED, NODE_OLD, NODE_FORGED } node_UpdateResult;
/* Verifies an untrusted peer record, and stores it if it is newer than the known record. */
node_UpdateResult node_peers_update(node_Peers *peers, const uint8_t record[NODE_RECORD]);

/* Whether the node with key `by` may revoke the peer's key. Only the peer itself and the node that
   admitted it have that right. */
bool node_may_revoke(const node_Peer *peer, const uint8_t by[NODE_KEY]);
/* Signs the revocation of `key`. `successor` is the same node's new key, or NULL. */
void node_sign_revocation(const node_Identity *me, const node_Network *network,
                          const uint8_t key[NODE_KEY], const uint8_t *successor,
                          uint8_t revocation[NODE_REVOCATION]);
/* Whether the peer is revoked and its revocation names `key` as the successor. */
bool node_is_successor(const node_Peer *revoked, const uint8_t key[NODE_KEY]);
/* Verifies and stores an untrusted revocation. Its first NODE_KEY bytes are the revoked key. */
node_UpdateResult node_learn_revocation(node_Peers *peers,
                                        const uint8_t revocation[NODE_REVOCATION]);

#endif
