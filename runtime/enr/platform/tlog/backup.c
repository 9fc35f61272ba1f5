#include "enr/platform/tlog/backup.h"

#include "enr/base/os/files.h"
#include "enr/platform/tlog/witness.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_FILE_BYTES = 256 << 20 };

/* Copies `from`/`name` to `to`/`name`, recursively. A missing file is skipped. */
static bool copy(tlog_Store *store, const char *from, const char *to, const char *name)
{
    char source[TLOG_PATH_BYTES], target[TLOG_PATH_BYTES];
    struct stat info;
    node_Bytes contents = {0};
    if (strlen(from) + strlen(name) + 2 > sizeof source ||
        strlen(to) + strlen(name) + 2 > sizeof target)
        return tlog_fail(store, "a path below %s is too long", store->directory);
    if (lstat(tlog_path(source, from, name), &info) != 0)
        return errno == ENOENT || tlog_fail_io(store, "read", source);
    tlog_path(target, to, name);
    bool ok;
    if (S_ISDIR(info.st_mode)) {
        ok = tlog_list(source, &contents) || tlog_fail_io(store, "list", source);
        TLOG_EACH_NAME(child, contents)
        ok = ok && copy(store, source, target, child);
    } else {
        ok = (os_read_file(source, MAX_FILE_BYTES, &contents) ||
              tlog_fail_io(store, "read", source)) &&
             (tlog_write(target, contents.data, contents.len, false) ||
              tlog_fail_io(store, "write", target));
    }
    node_bytes_free(&contents);
    return ok;
}

/* Copies the log as it was when the store was opened, although its tiles may have grown since. */
static bool copy_entries(tlog_Store *store, const tlog_Log *log, tlog_Log *target)
{
    bool ok = true;
    target->key = log->key;
    target->skips_fsync = true;
    for (uint64_t first = 0; ok && first < log->checkpoint.size; first += TLOG_TILE_WIDTH) {
        node_Bytes tile;
        if (!tlog_log_read_tile(log, TLOG_ENTRIES, first / TLOG_TILE_WIDTH, &tile))
            return tlog_fail_io(store, "read", log->directory);
        tlog_log_extend(target, tile.data, tile.len);
        ok = tlog_log_stage(target, first, tile.data, tile.len);
        node_bytes_free(&tile);
    }
    return (ok && tlog_log_commit(target, log->note.data, log->note.len)) ||
           tlog_fail_io(store, "write", target->directory);
}

/* A cosignature that is newer than the copied entries would make the copy look truncated. */
static void remove_newer_cosignatures(const tlog_Log *log)
{
    char directory[TLOG_PATH_BYTES], path[TLOG_PATH_BYTES];
    node_Bytes names;
    tlog_list(tlog_path(directory, log->directory, "cosignatures"), &names);
    TLOG_EACH_NAME(witness, names)
    if (strlen(witness) == NODE_ID && tlog_cosigned_size(log, witness) > log->checkpoint.size)
        unlink(tlog_path(path, directory, witness));
    node_bytes_free(&names);
}

static bool copy_log(tlog_Store *store, const tlog_Log *log, const char *parent)
{
    tlog_Log *target = tlog_log_new(parent, store->options.network, &log->checkpoint.name);
    bool ok = copy_entries(store, log, target) &&
              copy(store, log->directory, target->directory, "vkeys") &&
              copy(store, log->directory, target->directory, "arrivals") &&
              copy(store, log->directory, target->directory, "cosignatures");
    remove_newer_cosignatures(target);
    tlog_log_free(target);
    return ok;
}

bool tlog_check_loaded(tlog_Store *store)
{
    return !store->damaged.len ||
           tlog_fail(store, "logs/%s is damaged; run 'enr admin audit verify'",
                     (char *)store->damaged.data);
}

bool tlog_is_empty(const tlog_Store *store)
{
    return !store->count;
}

bool tlog_backup(tlog_Store *store, const char *directory)
{
    char logs[TLOG_PATH_BYTES];
    if (strlen(directory) > TLOG_MAX_DIRECTORY_BYTES)
        return tlog_fail(store, "the path of the backup is too long");
    if (!tlog_check_loaded(store))
        return false;
    tlog_path(logs, directory, "logs");
    for (size_t i = 0; i < store->count; i++)
        if (store->logs[i]->checkpoint.size && !store->logs[i]->is_archived &&
            !copy_log(store, store->logs[i], logs))
            return false;
    if (!copy(store, store->directory, logs, "roots") ||
        !copy(store, store->directory, logs, "archive") ||
        !copy(store, store->directory, logs, "evidence"))
        return false;
    int file = open(directory, O_RDONLY | O_CLOEXEC);
    bool ok = (file >= 0 && os_sync_file_system(file)) || tlog_fail_io(store, "sync", directory);
    if (file >= 0)
        close(file);
    return ok;
}
