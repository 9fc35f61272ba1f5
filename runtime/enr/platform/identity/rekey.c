#include "enr/platform/identity/rekey.h"

#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/invitations.h"
#include "enr/base/os/files.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { KEY_PATH_BYTES = NODE_PATH + 10 };

bool node_own_id(const char *directory, char id[NODE_ID + 1])
{
    char path[NODE_PATH];
    node_Bytes text;
    snprintf(path, sizeof path, "%s/node.id", directory);
    if (!os_read_file(path, NODE_ID + 1, &text))
        return false;
    bool good = strspn((char *)text.data, "0123456789abcdef") == NODE_ID;
    if (good)
        snprintf(id, NODE_ID + 1, "%.*s", NODE_ID, (char *)text.data);
    node_bytes_free(&text);
    errno = EINVAL;
    return good;
}

static node_KeyCache read_key_cache(const node_Config *config)
{
    char path[NODE_PATH];
    node_KeyCache cache = {0};
    node_Bytes bytes;
    node_data_path(config, "key.cache", path);
    if (os_read_file(path, sizeof cache, &bytes)) {
        memcpy(&cache, bytes.data, bytes.len);
        node_bytes_free(&bytes);
    }
    return cache;
}

void node_update_key_cache(const node_Config *config, const node_PublicKey *key)
{
    char path[NODE_PATH];
    node_KeyCache stored = read_key_cache(config), current = node_key_cache(key);
    node_data_path(config, "key.cache", path);
    if (memcmp(&stored, &current, sizeof current) != 0)
        os_write_file(path, &current, sizeof current, 0600);
}

bool node_own_key(const node_Config *config, node_Identity *identity)
{
    node_KeyCache cache = read_key_cache(config);
    /* Without the file, the id is that of the key, which is correct only for a founder that has
       its first key. */
    return node_read_cached_key(config->key_file, &cache, identity) &&
           (node_own_id(config->directory, identity->id) || errno == ENOENT);
}

const char *node_commit_new_key(const node_Config *config, node_Roster *roster)
{
    char path[KEY_PATH_BYTES];
    node_Identity successor = {0};
    const node_Peers *peers = roster->peers;
    if (memcmp(&node_self(peers)->key, &peers->me->key, sizeof peers->me->key) != 0)
        return "the key has already been replaced";
    node_data_path(config, "node.id", path);
    if (!os_write_file(path, peers->me->id, NODE_ID, 0600))
        return strerror(errno);
    snprintf(path, sizeof path, "%s.new", config->key_file);
    /* A key from an earlier attempt is reused, because that attempt may have reached the log. */
    if (!node_read_key(path, &successor)) {
        unlink(path);
        if (!node_new_key(path, &successor))
            return strerror(errno);
    }
    const char *error = node_append_key_change(roster, &successor);
    node_identity_end(&successor);
    return error;
}

bool node_install_new_key(const node_Config *config, const node_PublicKey *expected)
{
    char path[KEY_PATH_BYTES];
    node_Identity successor = {0};
    snprintf(path, sizeof path, "%s.new", config->key_file);
    bool matches =
        node_read_key(path, &successor) && !memcmp(&successor.key, expected, sizeof *expected);
    node_identity_end(&successor);
    if (!matches)
        return false;
    node_delete_invitations(config->directory);
    node_update_key_cache(config, expected);
    return rename(path, config->key_file) == 0 && os_sync_directory(path);
}
