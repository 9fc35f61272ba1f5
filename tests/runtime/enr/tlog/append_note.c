/* usage: append_note DATA_DIRECTORY JSON

   Appends an entry to the current shared log of a stopped node, as a thief of its key could. Unlike
   the daemon, it starts no new life, so it can fork the log. */
#include "enr/identity/network.h"
#include "enr/tlog/files.h"
#include "enr/tlog/store.h"

#include <stdio.h>

int main(int argc, char **argv)
{
    char error[TLOG_ERROR_BYTES], path[TLOG_PATH_BYTES];
    node_Identity me;
    node_Network network;
    node_Bytes id;
    if (argc != 3 || sodium_init() < 0 || node_load_network(argv[1], &network) ||
        !node_read_file(tlog_path(path, argv[1], "node.id"), NODE_ID, &id) ||
        !node_read_key(tlog_path(path, argv[1], "node.key"), &me))
        return 2;
    tlog_Options options = {.directory = argv[1], .me = &me, .id = (const char *)id.data};
    memcpy(options.network, network.id, sizeof options.network);
    tlog_Store *store = tlog_open(&options, error);
    bool ok = store && tlog_append(store, "note", argv[2], strlen(argv[2]));
    if (!ok)
        fprintf(stderr, "%s\n", store ? tlog_error(store) : error);
    tlog_close(store);
    node_identity_end(&me);
    node_bytes_free(&id);
    return !ok;
}
