/* Creates the data directory of a node, and invitations for other nodes. */
#ifndef ENR_IDENTITY_SETUP_H
#define ENR_IDENTITY_SETUP_H

#include "enr/identity/peers.h"

enum {
    NODE_INVITATION = 16, /* size of an invitation secret in bytes */
    /* A token is the secret, followed by the inviting node's name in binary. */
    NODE_TOKEN_BYTES = NODE_INVITATION + NODE_ID / 2
};

/* Writes a commented enr.toml and a new key to `directory`, which is created if necessary. Returns
   false after printing an error, for example if enr.toml already exists. */
bool node_write_directory(const char *directory, const char *address, const char *http,
                          uint64_t region, node_Identity *identity);
/* Writes the file `network`. With `founding`, also creates the marker file that makes the node
   bootstrap its region's ledger. Returns false after printing an error. */
bool node_write_founding(const char *directory, const node_Network *network, bool founding);
/* Returns a hexadecimal token with which one node can join within `seconds`. The caller frees it.
   On failure, returns NULL and sets errno. */
char *node_invite(const char *directory, const node_Identity *me, uint64_t seconds);

/* Stores the machine's first non-loopback IPv4 address in `host`, or 127.0.0.1 if there is none. */
void node_own_host(char host[80]);

#endif
