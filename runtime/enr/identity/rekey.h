/* Crash-safe key rotation: after a crash at any point, the node still has the key that owns its
   credits.

   The new key is written to KEY.new before any credits are transferred to it. After the transfer,
   writing KEY.change commits the rotation. node_own_key completes a committed rotation the next
   time that the key is read. */
#ifndef ENR_IDENTITY_REKEY_H
#define ENR_IDENTITY_REKEY_H

#include "enr/config/config.h"

/* Completes a committed rotation, if any, and reads the node's key. Fails like node_read_key. */
bool node_own_key(const node_Config *config, node_Identity *identity);

/* Reads KEY.new. On failure, returns false and sets errno. */
bool node_find_new_key(const node_Config *config, node_Identity *new);
/* Reads KEY.new, and generates it first if it does not exist. */
bool node_make_new_key(const node_Config *config, node_Identity *new);
/* Commits the rotation from the key of `me` to `new_key` by writing KEY.change. On failure, returns
   false and sets errno. */
bool node_decide_change(const node_Config *config, const node_Network *network,
                        const node_Identity *me, const uint8_t new_key[NODE_KEY]);

#endif
