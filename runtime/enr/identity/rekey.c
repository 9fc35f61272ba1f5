#include "enr/identity/rekey.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The layout of KEY.change: the new public key, the contents of the file `admission`, and the
   revocation of the old key. */
enum {
    ADMISSION = NODE_KEY,
    ADMISSION_LEN = NODE_KEY + NODE_SIGNATURE,
    REVOCATION = ADMISSION + ADMISSION_LEN,
    CHANGE_BYTES = REVOCATION + NODE_REVOCATION
};

enum { KEY_PATH_BYTES = NODE_PATH + 10 };

static void key_path(const node_Config *config, const char *suffix, char path[KEY_PATH_BYTES])
{
    snprintf(path, KEY_PATH_BYTES, "%s.%s", config->key_file, suffix);
}

bool node_find_new_key(const node_Config *config, node_Identity *new)
{
    char path[KEY_PATH_BYTES];
    key_path(config, "new", path);
    return node_read_key(path, new);
}

bool node_make_new_key(const node_Config *config, node_Identity *new)
{
    char path[KEY_PATH_BYTES];
    key_path(config, "new", path);
    return node_read_key(path, new) || (errno == ENOENT && node_new_key(path, new));
}

bool node_decide_change(const node_Config *config, const node_Network *network,
                        const node_Identity *me, const uint8_t new_key[NODE_KEY])
{
    char path[KEY_PATH_BYTES];
    uint8_t change[CHANGE_BYTES];
    memcpy(change, new_key, NODE_KEY);
    memcpy(change + ADMISSION, me->key.ed25519, NODE_KEY);
    node_admit(me, network, new_key, change + ADMISSION + NODE_KEY);
    node_sign_revocation(me, network, me->key.ed25519, new_key, change + REVOCATION);
    key_path(config, "change", path);
    return node_write_file(path, change, sizeof change, 0600);
}

/* Adds the old key's revocation to the file `revoked`, whose contents the node sends to its
   peers. */
static bool add_revocation(const node_Config *config, const uint8_t revocation[NODE_REVOCATION])
{
    char path[NODE_PATH];
    node_Bytes all;
    node_data_path(config, "revoked", path);
    if (!node_read_file(path, NODE_MAX_PEERS * NODE_REVOCATION, &all) && errno != ENOENT)
        return false;
    bool known = false;
    for (size_t at = 0; at + NODE_REVOCATION <= all.len; at += NODE_REVOCATION)
        known |= !memcmp(all.data + at, revocation, NODE_KEY);
    if (!known)
        node_bytes_append(&all, revocation, NODE_REVOCATION);
    bool good = known || node_write_file(path, all.data, all.len, 0600);
    node_bytes_free(&all);
    return good;
}

/* Installs the new key. Every step is idempotent, so this can be run again after a crash. */
static bool complete_rotation(const node_Config *config, const uint8_t change[CHANGE_BYTES])
{
    char admission[NODE_PATH], new[KEY_PATH_BYTES], old[KEY_PATH_BYTES];
    node_data_path(config, "admission", admission);
    key_path(config, "new", new);
    key_path(config, "revoked", old);
    return add_revocation(config, change + REVOCATION) &&
           node_write_file(admission, change + ADMISSION, ADMISSION_LEN, 0600) &&
           (rename(config->key_file, old) == 0 || errno == ENOENT) &&
           rename(new, config->key_file) == 0 && node_sync_directory(new);
}

bool node_own_key(const node_Config *config, node_Identity *identity)
{
    char path[KEY_PATH_BYTES];
    node_Bytes change;
    node_Identity new = {0};
    key_path(config, "change", path);
    if (node_read_file(path, CHANGE_BYTES, &change)) {
        bool good = true;
        /* If KEY.new no longer exists, the new key is already installed. The only remaining step is
           to remove KEY.change. */
        if (change.len == CHANGE_BYTES && node_find_new_key(config, &new) &&
            !memcmp(new.key.ed25519, change.data, NODE_KEY))
            good = complete_rotation(config, change.data);
        node_identity_end(&new);
        node_bytes_free(&change);
        if (!good || unlink(path) != 0)
            return false;
    }
    return node_read_key(config->key_file, identity);
}
