/* The table [[spirits.grants]] of enr.toml. A secret is a file on each node that may run the
   Spirit, and never travels between nodes. */
#include "enr/workloads/spirits/inner.h"
#include "enr/base/os/files.h"
#include "util/utf8.h"

#include <errno.h>

enum { MAX_SECRET_BYTES = 16 << 10 };

const spirits_config_Grant *grants_of(const Spirits *spirits, const Spirit *spirit)
{
    for (uint32_t i = 0; i < spirits->config->grants.len; i++) {
        const spirits_config_Grant *grant = NODE_ITEM(spirits->config->grants, i);
        if (registry_has_label(spirits, spirit, grant->spirit))
            return grant;
    }
    return NULL;
}

/* Reads a secret without its final line break, or says why it cannot. */
static bool read_secret(const Spirits *spirits, const Spirit *spirit, dol_String name,
                        node_Bytes *value, char why[ERROR_BYTES])
{
    const spirits_config_Grant *grant = grants_of(spirits, spirit);
    char file[NODE_FILE] = "", path[NODE_PATH];
    for (uint32_t i = 0; grant && i < grant->secrets.len; i++)
        if (dol_string_equal(grant->secrets.entries[i].key, name))
            node_format(file, sizeof file, "%.*s", (int)grant->secrets.entries[i].value.len,
                        grant->secrets.entries[i].value.data);
    if (!*file) {
        node_format(why, ERROR_BYTES,
                    "this node lacks the secret %.*s; add it to [[spirits.grants]] "
                    "in enr.toml, and restart the node",
                    (int)name.len, name.data);
        return false;
    }
    node_data_path(spirits->host->config, file, path);
    if (!os_read_file(*file == '/' ? file : path, MAX_SECRET_BYTES, value)) {
        node_format(why, ERROR_BYTES, "cannot read the secret %.*s from %s: %s", (int)name.len,
                    name.data, file, strerror(errno));
        return false;
    }
    while (value->len &&
           (value->data[value->len - 1] == '\n' || value->data[value->len - 1] == '\r'))
        value->len--;
    node_format(why, ERROR_BYTES, "the secret %.*s is empty or not UTF-8", (int)name.len,
                name.data);
    return value->len && utf8_is_valid((const char *)value->data, value->len);
}

static void erase(node_Bytes *value)
{
    if (value->len)
        sodium_memzero(value->data, value->len);
    node_bytes_free(value);
}

static bool reads_spaces(const Spirits *spirits, const Spirit *spirit, char why[ERROR_BYTES])
{
    const Host *host = spirits->host;
    dol_List_String spaces = {0};
    spirits_manifest_Manifest_spaces_try(spirits_scratch(spirits),
                                         &spirit->package->statement.manifest, &spaces);
    for (uint32_t i = 0; i < spaces.len; i++)
        if (!host_may_read(host, node_self(host->peers), spaces.data[i])) {
            node_format(why, ERROR_BYTES,
                        "this node may not read the space %.*s; see 'enr admin access list'",
                        (int)spaces.data[i].len, spaces.data[i].data);
            return false;
        }
    return true;
}

bool grants_suffice(const Spirits *spirits, const Spirit *spirit, char why[ERROR_BYTES])
{
    const dol_List_String names = spirit->package->statement.manifest.secrets;
    bool ok = reads_spaces(spirits, spirit, why);
    for (uint32_t i = 0; ok && i < names.len; i++) {
        node_Bytes value = {0};
        ok = read_secret(spirits, spirit, *(const dol_String *)NODE_ITEM(names, i), &value, why);
        erase(&value);
    }
    return ok;
}

void grants_reply_secret(Run *run, dol_String name)
{
    const dol_List_String names = run->package->statement.manifest.secrets;
    char why[ERROR_BYTES] = "the manifest does not list this secret in \"secrets\"";
    node_Bytes value = {0};
    bool is_listed = false;
    for (uint32_t i = 0; i < names.len; i++)
        is_listed |= dol_string_equal(*(const dol_String *)NODE_ITEM(names, i), name);
    if (is_listed && run->worker && read_secret(run->spirits, run->spirit, name, &value, why))
        run_reply(run, 0, sandbox_string(&value));
    else
        run_end(run, ENDING(Failed), "%s", why);
    erase(&value);
}
