/* Creates the folder of a node, for a new network or to join an existing one. */
#ifndef ENR_IDENTITY_SETUP_H
#define ENR_IDENTITY_SETUP_H

#include "enr/identity/peers.h"

/* Writes an enr.toml with comments and a new key into the folder, which is created if necessary.
   Returns false after reporting an error on standard error. */
bool node_write_directory(const char *directory, const char *address, const char *http,
                          uint64_t region, node_Identity *identity);
/* Writes the file that describes the network. With `founding`, the node opens its first books. */
bool node_write_founding(const char *directory, const node_Network *network, bool founding);
/* Returns a token with which one node can join within `seconds`. The caller frees it. On failure it
   returns NULL and sets errno. */
char *node_invite(const char *directory, const node_Identity *me, uint64_t seconds);
/* Joins the network of the node at this address. With `founding`, the node opens the first books of
   its region, in which nobody has any credits yet. */
bool node_join(const char *directory, const node_Identity *me, const char *address,
               const char *token, bool founding, uint64_t region);

/* Stores the first address of this machine at which others can reach it, or 127.0.0.1. */
void node_own_host(char host[80]);

#endif
