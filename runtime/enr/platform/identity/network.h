/* The file `network`, which is identical on all nodes and never changes. It contains the root's
   public key and the founder's certificate, and its hash is the network id. */
#ifndef ENR_IDENTITY_NETWORK_H
#define ENR_IDENTITY_NETWORK_H

#include "enr/base/crypto/keys.h"

enum {
    NODE_NETWORK = 16, /* size of a network id in bytes */
    NODE_NAME_MAX = 63 /* maximum length of a node's name */
};

enum { NODE_MAX_SUCCESSORS = 2000 };

/* A node of an earlier generation. It keeps its id and credits if it joins with the same key. */
typedef struct node_Successor {
    char id[NODE_ID + 1];
    char key[NODE_ID + 1]; /* a fingerprint */
    uint64_t credits;
} node_Successor;

/* When regions split and merge; see specs/ledger/region_size.dol. */
typedef struct node_RegionSizes {
    uint32_t min_leaves, max_leaves, merge_delay_s;
} node_RegionSizes;

typedef struct node_Network {
    uint8_t id[NODE_NETWORK];
    node_PublicKey root;
    /* The founder's certificate. */
    node_PublicKey founder;
    char founder_name[NODE_NAME_MAX + 1];
    uint64_t region, created_ms;
    /* The initial credits of the founder, and of its region's revival pool. */
    uint64_t balance, reserve;
    /* The number of times that `enr admin recover` has run, which is the generation minus one.
       While it is 0, the next two fields are derived, and there are no successors. */
    uint64_t recoveries;
    uint8_t origin[NODE_NETWORK]; /* the id of the first generation */
    char founder_id[NODE_ID + 1];
    /* Their credits add up to `balance`. They include the founder. */
    size_t successor_count;
    node_Successor successors[NODE_MAX_SUCCESSORS];
    /* Over the same fields as `signature`. The other nodes follow because they know the founder's
       key, and anybody could name that key under a root of their own. */
    uint8_t founder_signature[NODE_HYBRID_SIGNATURE];
    node_RegionSizes sizes;                   /* all zero selects the defaults */
    uint8_t signature[NODE_HYBRID_SIGNATURE]; /* of the root, over the fields of the file */
} node_Network;

/* Sets `root`, the signatures and the derived fields, after the caller has set the other fields. */
void node_sign_network(node_Network *network, const node_Identity *root,
                       const node_Identity *founder);
void node_write_network(const node_Network *network, node_Bytes *text);
/* Parses and verifies the NUL-terminated contents of the file. Returns NULL on success, and
   otherwise a static string that describes the defect. */
const char *node_read_network(const char *text, node_Network *network);
/* Reads the file from a data directory. Returns NULL, or an error string that is valid until the
   next call of strerror. */
const char *node_load_network(const char *directory, node_Network *network);
/* Returns the successor with this key, or NULL. */
const node_Successor *node_successor_of(const node_Network *network, const node_PublicKey *key);
/* Computes the id of the node that `inviter` admits with `key`. Returns whether the node is a
   successor, which keeps its old id. */
bool node_certified_id(const node_Network *network, const char inviter[NODE_ID],
                       const node_PublicKey *key, char id[NODE_ID + 1]);

#endif
