/* The client side of joining a network with an invitation token. */
#ifndef ENR_NET_JOIN_H
#define ENR_NET_JOIN_H

#include "enr/identity/keys.h"

/* Presents `token` to the node at `address`, and writes the files `network` and `admission` to
   `directory`. With `founding`, the node will create `region`, whose ledger starts without
   credits. Blocks until the peer responds. Returns false after printing an error. */
bool node_join(const char *directory, const node_Identity *me, const char *address,
               const char *token, bool founding, uint64_t region);

#endif
