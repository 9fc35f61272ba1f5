/* The client side of joining a network with an invitation token. */
#ifndef ENR_NET_JOIN_H
#define ENR_NET_JOIN_H

#include "enr/identity/keys.h"

/* Joins a network by presenting the invitation `token` to the node at `address`. Writes the files
   `network` and `admission` to `directory`. If `founding` is set, this node will create the new
   region `region`, whose ledger starts without credits. Blocks until the peer responds. Returns
   false after printing an error. */
bool node_join(const char *directory, const node_Identity *me, const char *address,
               const char *token, bool founding, uint64_t region);

#endif
