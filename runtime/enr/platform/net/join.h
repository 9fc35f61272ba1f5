/* The client side of joining a network with an invitation token. */
#ifndef ENR_NET_JOIN_H
#define ENR_NET_JOIN_H

#include "enr/platform/identity/setup.h"

/* Presents `token` to the inviter, and creates the data directory from its response. `addresses` is
   a comma-separated list of the inviter's endpoints. The function blocks. It returns false after
   printing an error, and can then be called again. */
bool node_join(const node_Setup *setup, const char *addresses, const char *token);

#endif
