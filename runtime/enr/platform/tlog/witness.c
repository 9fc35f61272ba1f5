#include "enr/platform/tlog/witness.h"

#include "enr/base/os/files.h"

#include <logs/policy.h>

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

bool tlog_has_id(const tlog_Ids *ids, const char *id)
{
    for (size_t i = 0; i < ids->count; i++)
        if (!strcmp(ids->ids[i], id))
            return true;
    return false;
}

static void copy_ids(dol_List_String list, tlog_Ids *ids)
{
    assert(list.len <= TLOG_MAX_WITNESSES);
    for (ids->count = 0; ids->count < list.len; ids->count++) {
        dol_String id = list.data[ids->count];
        snprintf(ids->ids[ids->count], NODE_ID + 1, "%.*s", (int)id.len, id.data);
    }
}

static int compare_ids(const void *a, const void *b)
{
    return strcmp(((const dol_String *)a)->data, ((const dol_String *)b)->data);
}

void tlog_choose_witnesses(tlog_Store *store, const char *const *members, size_t count,
                           tlog_Witnesses *witnesses)
{
    dol_String *ids = node_alloc(count, sizeof *ids);
    for (size_t i = 0; i < count; i++)
        ids[i] = dol_str(members[i]);
    qsort(ids, count, sizeof *ids, compare_ids);
    /* If memory runs out, the previous witnesses stay. */
    const dol_List_String list = {ids, (uint32_t)count, 0};
    dol_List_String mine, witnessed;
    if (logs_policy_witnesses_of_try(store->policy, list, dol_str(store->id), &mine) &&
        logs_policy_witnessed_by_try(store->policy, list, dol_str(store->id), &witnessed)) {
        copy_ids(mine, &witnesses->mine);
        copy_ids(witnessed, &witnesses->witnessed);
    }
    dol_context_reset(store->policy);
    free(ids);
}

bool tlog_cosign(const tlog_Store *store, const tlog_Log *log, node_Bytes *note)
{
    return tlog_sign_note(&log->checkpoint, store->options.me, store->id,
                          os_system_time_ms() / 1000, note);
}

static char *cosignature_path(char path[TLOG_PATH_BYTES], const tlog_Log *log, const char *witness,
                              const char *suffix)
{
    char name[64];
    snprintf(name, sizeof name, "cosignatures/%.32s%s", witness, suffix);
    return tlog_path(path, log->directory, name);
}

uint64_t tlog_cosigned_size(const tlog_Log *log, const char *witness)
{
    char path[TLOG_PATH_BYTES];
    node_Bytes file;
    tlog_Checkpoint checkpoint;
    bool ok = os_read_file(cosignature_path(path, log, witness, ""), TLOG_MAX_NOTE_BYTES, &file) &&
              tlog_parse_checkpoint(file.data, file.len, &checkpoint);
    node_bytes_free(&file);
    return ok ? checkpoint.size : 0;
}

tlog_Outcome tlog_accept_cosignature(tlog_Store *store, const char *witness,
                                     const node_PublicKey *key, const uint8_t *note, size_t len)
{
    char path[TLOG_PATH_BYTES];
    tlog_Checkpoint checkpoint;
    if (!tlog_open_note(note, len, key, witness, &checkpoint) ||
        memcmp(checkpoint.network, store->options.network, TLOG_NETWORK_BYTES) != 0 ||
        strcmp(checkpoint.name.author, store->id) != 0)
        return TLOG_FORGED;
    const tlog_Log *log = tlog_find(store, &checkpoint.name);
    if (!log || checkpoint.size > log->saved_size ||
        checkpoint.size <= tlog_cosigned_size(log, witness) ||
        !tlog_hash_equal(tlog_tree_root(&log->tree, checkpoint.size), checkpoint.root))
        return TLOG_NOTHING_NEW;
    node_Bytes known;
    bool has_key =
        os_read_file(cosignature_path(path, log, witness, ".key"), sizeof *key, &known) &&
        known.len == sizeof *key && !memcmp(known.data, key, sizeof *key);
    node_bytes_free(&known);
    /* A note that stayed beside a new key would look forged. */
    if (!has_key)
        unlink(cosignature_path(path, log, witness, ""));
    /* The files need not be durable: the author asks again for a cosignature that it lacks. */
    if ((has_key ||
         tlog_write(cosignature_path(path, log, witness, ".key"), key, sizeof *key, false)) &&
        tlog_write(cosignature_path(path, log, witness, ""), note, len, false))
        return TLOG_STORED;
    tlog_fail_io(store, "write", path);
    return TLOG_IO_ERROR;
}
