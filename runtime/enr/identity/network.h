/* The file `network`, which is identical on all nodes and never changes. It contains the root's
   public key and the founder's certificate, and its hash is the network id. */
#ifndef ENR_IDENTITY_NETWORK_H
#define ENR_IDENTITY_NETWORK_H

#include "enr/identity/keys.h"

enum {
    NODE_NETWORK = 16, /* size of a network id in bytes */
    NODE_NAME_MAX = 63 /* maximum length of a node's name */
};

typedef struct node_Network {
    uint8_t id[NODE_NETWORK];
    node_PublicKey root;
    /* The founder's certificate. */
    node_PublicKey founder;
    char founder_name[NODE_NAME_MAX + 1];
    uint64_t region, created_ms;
    /* The initial credits of the founder, and of its region's revival pool. */
    uint64_t balance, reserve;
    uint8_t signature[NODE_HYBRID_SIGNATURE]; /* of the root, over the other fields except `id` */
} node_Network;

/* Sets `root`, `signature` and `id`, after the caller has set the other fields. */
void node_sign_network(node_Network *network, const node_Identity *root);
void node_write_network(const node_Network *network, node_Bytes *text);
/* Parses and verifies the NUL-terminated contents of the file. Returns NULL on success, and
   otherwise a static string that describes the defect. */
const char *node_read_network(const char *text, node_Network *network);
/* Reads the file from a data directory. Returns NULL, or an error string that is valid until the
   next call of strerror. */
const char *node_load_network(const char *directory, node_Network *network);

#endif
