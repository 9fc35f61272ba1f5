#include "enr/identity/rekey.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* KEY.change has the new key, the content of the file `admission`, and the revocation of the old
   key. */
enum {
    ADMISSION = NODE_KEY,
    ADMISSION_LEN = NODE_KEY + NODE_SIGNATURE,
    REVOCATION = ADMISSION + ADMISSION_LEN,
    CHANGE = REVOCATION + NODE_REVOCATION
};

enum { KEY_PATH = NODE_PATH + 10 };

static void beside_key(const node_Config *config, const char *ending, char path[KEY_PATH])
{
    snprintf(path, KEY_PATH, "%s.%s", config->key_file, ending);
}

bool node_find_new_key(const node_Config *config, node_Identity *new)
{
    char path[KEY_PATH];
    beside_key(config, "new", path);
    return node_read_key(path, new);
}

bool node_make_new_key(const node_Config *config, node_Identity *new)
{
    char path[KEY_PATH];
    beside_key(config, "new", path);
    return node_read_key(path, new) || (errno == ENOENT && node_new_key(path, new));
}

bool node_decide_change(const node_Config *config, const node_Network *network,
                        const node_Identity *me, const uint8_t new_key[NODE_KEY])
{
    char path[KEY_PATH];
    uint8_t change[CHANGE];
    memcpy(change, new_key, NODE_KEY);
    memcpy(change + ADMISSION, me->key, NODE_KEY);
    node_admit(me, network, new_key, change + ADMISSION + NODE_KEY);
    node_sign_revocation(me, network, me->key, new_key, change + REVOCATION);
    beside_key(config, "change", path);
    return node_write_file(path, change, sizeof change, 0600);
}

/* Adds the revocation of the old key to those that the node tells others. */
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

/* Every step can be repeated, because the node may crash after each. */
static bool carry_out(const node_Config *config, const uint8_t change[CHANGE])
{
    char admission[NODE_PATH], new[KEY_PATH], old[KEY_PATH];
    node_data_path(config, "admission", admission);
    beside_key(config, "new", new);
    beside_key(config, "revoked", old);
    return add_revocation(config, change + REVOCATION) &&
           node_write_file(admission, change + ADMISSION, ADMISSION_LEN, 0600) &&
           (rename(config->key_file, old) == 0 || errno == ENOENT) &&
           rename(new, config->key_file) == 0 && node_sync_directory(new);
}

bool node_own_key(const node_Config *config, node_Identity *identity)
{
    char path[KEY_PATH];
    node_Bytes change;
    node_Identity new;
    beside_key(config, "change", path);
    if (node_read_file(path, CHANGE, &change)) {
        bool good = true;
        /* If the new key is not there any more, only the file of the change is left. */
        if (change.len == CHANGE && node_find_new_key(config, &new) &&
            !memcmp(new.key, change.data, NODE_KEY))
            good = carry_out(config, change.data);
        sodium_memzero(&new, sizeof new);
        node_bytes_free(&change);
        if (!good || unlink(path) != 0)
            return false;
    }
    return node_read_key(config->key_file, identity);
}
