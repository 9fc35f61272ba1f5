/* Replaces the key of a node, so that a crash at any moment leaves the old key or the new one, and
   no credits without a key.

   The new key is stored in KEY.new before it gets any credits. As soon as it has them, KEY.change
   is written, which contains all that the node needs with the new key. From then on the change is
   final: whoever reads the node's key carries it out first. */
#ifndef ENR_IDENTITY_REKEY_H
#define ENR_IDENTITY_REKEY_H

#include "enr/config/config.h"

/* Reads the key of the node, after carrying out a change that is final. On failure it returns false
   and sets errno, like node_read_key. */
bool node_own_key(const node_Config *config, node_Identity *identity);

/* Reads the new key of an earlier attempt. On failure it returns false and sets errno. */
bool node_find_new_key(const node_Config *config, node_Identity *new);
/* The same, but creates the key if there is none. */
bool node_make_new_key(const node_Config *config, node_Identity *new);
/* Makes the change from the key of `me` to the new key final. On failure it returns false and sets
   errno, and nothing has changed. */
bool node_decide_change(const node_Config *config, const node_Network *network,
                        const node_Identity *me, const uint8_t new_key[NODE_KEY]);

#endif
