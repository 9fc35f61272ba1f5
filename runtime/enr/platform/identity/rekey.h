/* The node's own key and id, and crash-safe key rotation.

   The new key is first written to KEY.new. Appending the key change to the shared log then commits
   the rotation. The next start of the node finds that the roster has the new key, and renames
   KEY.new to KEY. The id is stored in the file `node.id`, because it outlives the first key. */
#ifndef ENR_IDENTITY_REKEY_H
#define ENR_IDENTITY_REKEY_H

#include "enr/platform/config/config.h"
#include "enr/platform/identity/roster.h"

/* Reads the node's id. On failure, returns false and sets errno. */
bool node_own_id(const char *directory, char id[NODE_ID + 1]);
/* Reads the node's key and id. Fails like node_read_key. */
bool node_own_key(const node_Config *config, node_Identity *identity);
/* Rewrites the file key.cache unless it belongs to `key`. A failure only slows the next start. */
void node_update_key_cache(const node_Config *config, const node_PublicKey *key);

/* Generates a key and commits the rotation to it. Returns NULL or an error message. On success, the
   node must restart before it appends anything else to its shared log. */
const char *node_commit_new_key(const node_Config *config, node_Roster *roster);
/* Replaces the key file with KEY.new, and deletes the invitations of the old key. Returns false if
   KEY.new does not contain `expected` or cannot be renamed. */
bool node_install_new_key(const node_Config *config, const node_PublicKey *expected);

#endif
