#include "enr/platform/tlog/verify.h"

#include "enr/base/os/files.h"
#include "enr/platform/tlog/daily.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

typedef struct Check {
    tlog_Store *store;
    tlog_Verification *result;
    const char *place;
} Check;

__attribute__((format(printf, 2, 3))) static void problem(Check check, const char *format, ...)
{
    char message[TLOG_ERROR_BYTES];
    va_list args;
    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    check.result->problems++;
    check.result->problem(check.result->user, check.place, message);
}

/* ---- locating damage ---- */

/* Builds a tree from the leaf hashes in the tiles of level 0. Returns whether it has the root of
   the log's checkpoint. */
static bool load_leaf_hashes(const tlog_Log *log, tlog_Tree *tree)
{
    uint64_t size = log->checkpoint.size;
    for (uint64_t index = 0; tree->size < size && tree->size == index * TLOG_TILE_WIDTH; index++) {
        node_Bytes tile;
        if (!tlog_log_read_tile(log, 0, index, &tile))
            return false;
        for (size_t i = 0; i < tile.len / sizeof(tlog_Hash); i++)
            tlog_tree_append(tree, ((const tlog_Hash *)tile.data)[i]);
        node_bytes_free(&tile);
    }
    return tree->size == size && tlog_hash_equal(tlog_tree_root(tree, size), log->checkpoint.root);
}

static bool count_entry(void *count, uint64_t index, const uint8_t *entry, size_t len)
{
    (void)entry, (void)len;
    *(uint64_t *)count = index + 1;
    return true;
}

/* Explains why a log has failed to load. The signed leaf hashes locate an edited entry. */
static void explain_damage(Check check, const tlog_Name *name)
{
    char archive[TLOG_PATH_BYTES];
    const tlog_Store *store = check.store;
    tlog_Log *log = tlog_log_new(store->directory, store->options.network, name);
    uint64_t intact = 0;
    if (access(log->directory, F_OK) != 0) {
        tlog_log_free(log);
        log = tlog_log_new(tlog_path(archive, store->directory, "archive"), store->options.network,
                           name);
    }
    if (!tlog_log_load_checkpoint(log))
        problem(check, "the checkpoint lacks a valid Ed25519 or ML-DSA signature of the log's key");
    else if (!load_leaf_hashes(log, &log->tree))
        problem(check, "the entries and their hashes do not match the signed checkpoint");
    else if (!tlog_log_read(log, 0, log->checkpoint.size, count_entry, &intact))
        problem(check, "entry %" PRIu64 " was edited, moved or removed", intact);
    else
        problem(check, "an entry bundle has data after its last signed entry");
    tlog_log_free(log);
}

/* ---- logs that have loaded ---- */

/* Returns the size of the log on disk, which a running node may have increased. */
static uint64_t current_size(const tlog_Store *store, const tlog_Log *log)
{
    if (log->is_archived)
        return log->checkpoint.size;
    tlog_Log *current =
        tlog_log_new(store->directory, store->options.network, &log->checkpoint.name);
    tlog_log_load_checkpoint(current);
    uint64_t size = current->checkpoint.size;
    tlog_log_free(current);
    return size;
}

static bool open_cosignature(const char *directory, const char *witness, node_PublicKey *key,
                             tlog_Checkpoint *cosigned)
{
    char path[TLOG_PATH_BYTES], key_file[NODE_ID + sizeof ".key"];
    node_Bytes note = {0}, stored_key = {0};
    snprintf(key_file, sizeof key_file, "%.32s.key", witness);
    bool ok = os_read_file(tlog_path(path, directory, witness), TLOG_MAX_NOTE_BYTES, &note) &&
              os_read_file(tlog_path(path, directory, key_file), sizeof *key, &stored_key) &&
              stored_key.len == sizeof *key &&
              tlog_open_note(note.data, note.len, memcpy(key, stored_key.data, sizeof *key),
                             witness, cosigned);
    node_bytes_free(&note);
    node_bytes_free(&stored_key);
    return ok;
}

/* The files of a cosignature are not synced, so a power cut can leave either one empty. */
static bool is_incomplete(const char *directory, const char *witness, const char *suffix)
{
    char path[TLOG_PATH_BYTES], name[NODE_ID + sizeof ".key"];
    struct stat info;
    snprintf(name, sizeof name, "%.32s%.4s", witness, suffix);
    return stat(tlog_path(path, directory, name), &info) == 0 ? !info.st_size : errno == ENOENT;
}

static void verify_cosignature(Check check, const tlog_Log *log, const char *directory,
                               const char *witness)
{
    tlog_Verification *result = check.result;
    node_PublicKey key;
    tlog_Checkpoint cosigned;
    bool is_open = open_cosignature(directory, witness, &key, &cosigned);
    /* After a witness has changed its key, a running node removes the note and writes both files.
       It may have done so between the two reads. */
    if (!is_open &&
        (is_incomplete(directory, witness, "") || is_incomplete(directory, witness, ".key")))
        return;
    is_open = is_open || open_cosignature(directory, witness, &key, &cosigned);
    if (!is_open || tlog_name_compare(&cosigned.name, &log->checkpoint.name) != 0 ||
        !result->is_key_of(result->user, witness, &key))
        problem(check, "the cosignature of node %.8s is invalid", witness);
    else if (cosigned.size > current_size(check.store, log))
        problem(check,
                "the end was cut off: node %.8s has cosigned %" PRIu64
                " entries, but the log has %" PRIu64,
                witness, cosigned.size, log->checkpoint.size);
    else if (cosigned.size <= log->checkpoint.size &&
             !tlog_hash_equal(tlog_tree_root(&log->tree, cosigned.size), cosigned.root))
        problem(check,
                "the log was rewritten: its first %" PRIu64
                " entries differ from those that node %.8s has cosigned",
                cosigned.size, witness);
    else
        result->cosignatures++;
}

static void verify_log(Check check, const tlog_Log *log)
{
    char directory[TLOG_PATH_BYTES];
    tlog_Verification *result = check.result;
    uint64_t problems = result->problems, index;
    int level;
    node_Bytes names;
    if (log->checkpoint.size &&
        !result->is_key_of(result->user, log->checkpoint.name.author, &log->key))
        problem(check, "the log's key was never certified for its author");
    if (!tlog_log_check_hash_tiles(log, &level, &index))
        problem(check,
                "hash tile %" PRIu64
                " of level %d is wrong or missing; the node rebuilds it when it starts",
                index, level);
    if (!tlog_list(tlog_path(directory, log->directory, "cosignatures"), &names))
        problem(check, "cannot list the cosignatures: %s", strerror(errno));
    TLOG_EACH_NAME(witness, names)
    if (strlen(witness) == NODE_ID)
        verify_cosignature(check, log, directory, witness);
    node_bytes_free(&names);
    if (problems == result->problems && log->checkpoint.size) {
        result->logs++;
        result->entries += log->checkpoint.size;
    }
}

/* ---- the rest of the store ---- */

static void verify_roots(Check check)
{
    char directory[TLOG_PATH_BYTES], path[TLOG_PATH_BYTES], place[64];
    node_Bytes dates;
    check.place = "roots";
    if (!tlog_list(tlog_path(directory, check.store->directory, "roots"), &dates))
        problem(check, "cannot list the daily roots: %s", strerror(errno));
    TLOG_EACH_NAME(date, dates)
    {
        snprintf(place, sizeof place, "roots/%.16s/root", date);
        check.place = place;
        if (access(tlog_path(path, check.store->directory, place), F_OK) != 0)
            continue; /* it is being written, or a crash has interrupted that */
        if (tlog_daily_verify(check.store, date))
            check.result->roots++;
        else
            problem(check, "%s", tlog_error(check.store));
    }
    node_bytes_free(&dates);
}

static void report_set_aside(Check check)
{
    node_Bytes names;
    tlog_list(check.store->directory, &names);
    TLOG_EACH_NAME(name, names)
    {
        const char *suffix = strrchr(name, '.');
        check.place = name;
        if (suffix && !strcmp(suffix, ".damaged"))
            problem(check,
                    "the node found this log damaged; examine the directory, then remove it");
    }
    node_bytes_free(&names);
}

void tlog_verify(tlog_Store *store, tlog_Verification *verification)
{
    char label[TLOG_LABEL_BYTES];
    Check check = {store, verification, label};
    tlog_refresh(store);
    TLOG_EACH_NAME(place, store->damaged)
    {
        tlog_Name name;
        if (tlog_parse_label(place, &name))
            explain_damage((Check){store, verification, place}, &name);
        else
            problem((Check){store, verification, place}, "the evidence is invalid");
    }
    for (size_t i = 0; i < store->count; i++) {
        tlog_label(&store->logs[i]->checkpoint.name, label);
        verify_log(check, store->logs[i]);
    }
    for (const tlog_Evidence *evidence = store->evidence; evidence; evidence = evidence->next) {
        tlog_label(&evidence->name, label);
        if (evidence->is_active &&
            !verification->is_revoked(verification->user, evidence->name.author))
            problem(
                check,
                "its author has signed two conflicting checkpoints; run 'enr admin revoke %.8s'",
                evidence->name.author);
    }
    verify_roots(check);
    report_set_aside(check);
}
