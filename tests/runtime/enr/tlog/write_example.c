/* usage: write_example DIRECTORY COUNT

   Writes a shared log whose entry i has the body "entry i", and a daily root, for other tools to
   verify. The first 1,000 entries get their own checkpoint, which is saved as DIRECTORY/old. */
#include "enr/platform/tlog/daily.h"

#include <stdio.h>
#include <stdlib.h>

static bool append_range(tlog_Store *store, unsigned first, unsigned end)
{
    node_Bytes bundle = {0};
    bool ok = true;
    for (unsigned i = first; ok && i < end; i++) {
        char json[32];
        int len = snprintf(json, sizeof json, "\"entry %u\"", i);
        ok = tlog_add_entry(store, "note", json, (size_t)len, &bundle);
    }
    store->logs[0]->skips_fsync = true;
    ok = ok && tlog_append_bundle(store, TLOG_SHARED, &bundle);
    node_bytes_free(&bundle);
    return ok;
}

static bool write_logs(tlog_Store *store, const char *directory, unsigned count)
{
    char path[TLOG_PATH_BYTES];
    tlog_own_head(store); /* adds the log to the store */
    const node_Bytes *note = &store->logs[0]->note;
    if (!append_range(store, 0, 1000) ||
        !tlog_write(tlog_path(path, directory, "old"), note->data, note->len, false) ||
        !append_range(store, 1000, count))
        return false;
    tlog_DailyRoot *root = tlog_daily_begin(store, 0);
    tlog_daily_sign(root);
    tlog_daily_write(root);
    bool is_stored = tlog_daily_is_stored(store, root);
    tlog_daily_free(root);
    return is_stored && tlog_daily_verify(store, "1970-01-01");
}

int main(int argc, char **argv)
{
    char error[TLOG_ERROR_BYTES];
    node_Identity me;
    if (argc != 3 || sodium_init() < 0)
        return 2;
    node_identity_begin(&me, (uint8_t[NODE_SEED]){0});
    tlog_Store *store =
        tlog_open(&(tlog_Options){.directory = argv[1], .me = &me, .id = me.id}, error);
    bool ok = store && write_logs(store, argv[1], (unsigned)atoi(argv[2]));
    if (!ok)
        fprintf(stderr, "%s\n", store ? tlog_error(store) : error);
    tlog_close(store);
    node_identity_end(&me);
    return !ok;
}
