#include "enr/dev/chaos/forge.h"

#include "enr/platform/identity/network.h"
#include "enr/base/os/files.h"
#include "enr/platform/tlog/files.h"
#include "enr/platform/tlog/store.h"

#include <stdio.h>

static bool append(const tlog_Options *options, const char *json)
{
    char error[TLOG_ERROR_BYTES];
    tlog_Store *store = tlog_open(options, error);
    bool ok = store && tlog_append(store, "note", json, strlen(json));
    if (!ok)
        fprintf(stderr, "enr: %s\n", store ? tlog_error(store) : error);
    tlog_close(store);
    return ok;
}

bool chaos_forge_entry(const char *directory, const char *json)
{
    char path[TLOG_PATH_BYTES];
    node_Identity me;
    node_Network network;
    node_Bytes id = {0};
    bool ok = !node_load_network(directory, &network) &&
              os_read_file(tlog_path(path, directory, "node.id"), NODE_ID, &id) &&
              node_read_key(tlog_path(path, directory, "node.key"), &me);
    if (ok) {
        tlog_Options options = {.directory = directory, .me = &me, .id = (const char *)id.data};
        memcpy(options.network, network.id, sizeof options.network);
        ok = append(&options, json);
        node_identity_end(&me);
    } else {
        fprintf(stderr, "enr: cannot read the identity of the node in %s\n", directory);
    }
    node_bytes_free(&id);
    return ok;
}
