#include "enr/platform/tlog/inner.h"

#include "enr/base/os/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

enum { MAX_ARRIVALS_BYTES = 64 << 20 };

/* ---- the file `arrivals`: when the log had which size ---- */

enum { ARRIVAL_BYTES = 24 }; /* Unix time in ms, the size, and the bytes of all entries */

/* It is only a hint, so it is not synced, and a failure does not matter. */
void tlog_note_arrival(tlog_Log *log, uint64_t now_ms)
{
    char path[TLOG_PATH_BYTES];
    uint8_t record[ARRIVAL_BYTES];
    node_store_le(record, log->changed_ms = now_ms, 8);
    node_store_le(record + 8, log->checkpoint.size, 8);
    node_store_le(record + 16, log->committed_bytes, 8);
    int fd =
        open(tlog_path(path, log->directory, "arrivals"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return;
    off_t end = lseek(fd, 0, SEEK_END);
    (void)!pwrite(fd, record, sizeof record, end - end % ARRIVAL_BYTES);
    close(fd);
}

typedef struct Arrival {
    uint64_t time_ms, size, bytes;
} Arrival;

static Arrival arrival_at(const uint8_t *record)
{
    return (Arrival){node_load_le(record, 8), node_load_le(record + 8, 8),
                     node_load_le(record + 16, 8)};
}

/* Returns zeros if there is none. */
static Arrival last_arrival(const char *directory)
{
    char path[TLOG_PATH_BYTES];
    uint8_t record[ARRIVAL_BYTES] = {0};
    int fd = open(tlog_path(path, directory, "arrivals"), O_RDONLY | O_CLOEXEC);
    if (fd >= 0) {
        off_t end = lseek(fd, 0, SEEK_END);
        (void)!pread(fd, record, sizeof record, end - end % ARRIVAL_BYTES - ARRIVAL_BYTES);
        close(fd);
    }
    return arrival_at(record);
}

uint64_t tlog_changed_ms(tlog_Log *log)
{
    return log->changed_ms ? log->changed_ms
                           : (log->changed_ms = last_arrival(log->directory).time_ms);
}

typedef struct Search {
    uint64_t time_ms, size;
} Search;

static bool count_earlier(void *user, uint64_t index, const uint8_t *data, size_t len)
{
    Search *search = user;
    char kind[TLOG_MAX_KIND_BYTES + 1];
    tlog_Entry entry;
    if (tlog_parse_entry(data, len, kind, &entry) && entry.time_ms >= search->time_ms)
        return false;
    search->size = index + 1;
    return true;
}

uint64_t tlog_size_before(const tlog_Store *store, const char *author, uint64_t life,
                          uint64_t time_ms)
{
    char path[TLOG_PATH_BYTES];
    const tlog_Name name = tlog_name_of(author, life, TLOG_SHARED);
    const tlog_Log *log = tlog_find(store, &name);
    Search search = {time_ms, 0};
    node_Bytes file = {0};
    if (!log)
        return 0;
    uint64_t size = log->checkpoint.size, earlier = 0;
    os_read_file(tlog_path(path, log->directory, "arrivals"), MAX_ARRIVALS_BYTES, &file);
    for (size_t at = 0; at + ARRIVAL_BYTES <= file.len && earlier < size; at += ARRIVAL_BYTES) {
        const Arrival arrival = arrival_at(file.data + at);
        if (arrival.time_ms >= time_ms && arrival.size > earlier)
            size = earlier;
        earlier = arrival.size > earlier ? arrival.size : earlier;
    }
    node_bytes_free(&file);
    tlog_log_read(log, 0, size, count_earlier, &search);
    return search.size;
}

void tlog_list_hashes(const tlog_Store *store, const char *author, uint64_t life, uint64_t size,
                      node_Bytes *hashes)
{
    const tlog_Name name = tlog_name_of(author, life, TLOG_SHARED);
    const tlog_Log *log = tlog_find(store, &name);
    if (log && size && size <= log->checkpoint.size)
        node_bytes_append(hashes, tlog_tree_node(&log->tree, 0, 0), size * sizeof(tlog_Hash));
}

/* ---- loading ---- */

static char *archive_path(const tlog_Store *store, const tlog_Name *name,
                          char path[TLOG_PATH_BYTES])
{
    char label[TLOG_LABEL_BYTES], parent[TLOG_PATH_BYTES];
    tlog_path(name ? parent : path, store->directory, "archive");
    if (name)
        tlog_label(name, label);
    return name ? tlog_path(path, parent, label) : path;
}

bool tlog_is_outdated(const tlog_Store *store, const tlog_Name *name, uint64_t size)
{
    char path[TLOG_PATH_BYTES];
    return name->type == TLOG_SHARED
               ? tlog_replacer_of(store, name, size) != NULL
               : !tlog_find(store, name) && access(archive_path(store, name, path), F_OK) == 0;
}

/* Returns the tlog_Name of each archived log, in descending order. */
static size_t list_archive(const tlog_Store *store, tlog_Name **names)
{
    char path[TLOG_PATH_BYTES];
    node_Bytes labels;
    size_t count = 0, capacity = 0;
    tlog_list(archive_path(store, NULL, path), &labels);
    TLOG_EACH_NAME(label, labels)
    capacity++;
    *names = node_alloc(capacity, sizeof **names);
    TLOG_EACH_NAME(label, labels)
    count += tlog_parse_label(label, *names + capacity - 1 - count);
    memmove(*names, *names + capacity - count, count * sizeof **names);
    node_bytes_free(&labels);
    return count;
}

/* The log stays in the archive, so this works on a full disk and in a read-only store. */
static void load(tlog_Store *store, const tlog_Name *name, bool only_if_valid)
{
    char path[TLOG_PATH_BYTES];
    tlog_Log *log = tlog_log_new(archive_path(store, NULL, path), store->options.network, name);
    bool is_intact = tlog_log_load_checkpoint(log);
    bool is_wanted = is_intact && log->checkpoint.size &&
                     (!only_if_valid || (tlog_limit_of(store, name, &log->key).size &&
                                         !tlog_replacer_of(store, name, log->checkpoint.size)));
    if (is_wanted && (is_intact = tlog_log_load_entries(log))) {
        log->is_archived = true;
        tlog_insert(store, log);
        tlog_update_limits(store);
        return;
    }
    if (!is_intact && !only_if_valid) {
        tlog_label(name, path);
        node_bytes_append(&store->damaged, path, strlen(path) + 1);
    }
    tlog_log_free(log);
}

void tlog_load_archive(tlog_Store *store, const char *author, tlog_Type type)
{
    tlog_Name *names;
    for (size_t i = 0, count = list_archive(store, &names); i < count; i++)
        if (names[i].type == type && (!author || !strcmp(names[i].author, author)) &&
            !tlog_find(store, &names[i]))
            load(store, &names[i], false);
    free(names);
}

/* The newest logs come first, because an earlier compaction among them replaces the rest. */
void tlog_load_revived(tlog_Store *store)
{
    char path[TLOG_PATH_BYTES];
    tlog_Name *names;
    for (size_t i = 0, count = list_archive(store, &names); i < count; i++) {
        const tlog_Name *name = &names[i];
        if (name->type != TLOG_SHARED || tlog_find(store, name))
            continue;
        uint64_t size = last_arrival(archive_path(store, name, path)).size;
        if (!size || !tlog_replacer_of(store, name, size))
            load(store, name, true);
    }
    store->must_revive = false;
    free(names);
}

void tlog_revive(tlog_Store *store)
{
    store->must_revive = true;
    tlog_refresh(store);
}

/* ---- archiving ---- */

static uint64_t idle_ms(uint64_t changed_ms, uint64_t now_ms)
{
    return changed_ms && changed_ms < now_ms ? now_ms - changed_ms : 0;
}

/* The logs of a replaced key count as the oldest, because its thief may have dated them ahead. */
static bool is_newer(const tlog_Log *log, const tlog_Log *other)
{
    if (!log->limit.size != !other->limit.size)
        return log->limit.size != 0;
    return log->checkpoint.name.life > other->checkpoint.name.life;
}

static bool is_old_audit_log(tlog_Store *store, tlog_Log *log, uint64_t now_ms)
{
    const tlog_Name *name = &log->checkpoint.name;
    logs_retention_Age age = {.bytes = log->bytes,
                              .idle_ms = idle_ms(tlog_changed_ms(log), now_ms)};
    size_t end;
    for (size_t i = tlog_logs_of(store, name->author, &end); i < end; i++) {
        const tlog_Log *other = store->logs[i];
        if (other->checkpoint.name.type == TLOG_AUDIT && other->checkpoint.size &&
            is_newer(other, log)) {
            age.newer_logs++;
            age.bytes += other->bytes;
        }
    }
    return !tlog_is_own(store, name) &&
           logs_retention_Age_is_audit_log_archived(store->policy, &age);
}

static bool move_to_archive(const tlog_Store *store, tlog_Log *log)
{
    char path[TLOG_PATH_BYTES];
    if (log->is_archived)
        return true;
    tlog_note_arrival(log, os_system_time_ms());
    mkdir(archive_path(store, NULL, path), 0700);
    os_remove_tree(archive_path(store, &log->checkpoint.name, path)); /* a shorter copy */
    return rename(log->directory, path) == 0;
}

/* Returns whether every log that is due has been archived. */
static bool archive_logs(tlog_Store *store, uint64_t now_ms)
{
    bool is_done = true;
    for (size_t i = 0; i < store->count;) {
        tlog_Log *log = store->logs[i];
        const tlog_Name *name = &log->checkpoint.name;
        const tlog_Log *replacer = tlog_replacer_of(store, name, log->checkpoint.size);
        bool is_due =
            log->checkpoint.size &&
            (name->type == TLOG_AUDIT ? is_old_audit_log(store, log, now_ms) : !!replacer);
        bool is_ready = log->saved_size == log->checkpoint.size &&
                        (!replacer || replacer->saved_size > replacer->compaction.entries);
        if (is_due && is_ready && move_to_archive(store, log)) {
            tlog_remove(store, i);
            continue;
        }
        is_done &= !is_due;
        i++;
    }
    return is_done;
}

/* ---- expiry ---- */

static void expire_logs(tlog_Store *store, uint64_t now_ms)
{
    char path[TLOG_PATH_BYTES];
    logs_retention_Age ages[TLOG_TYPES] = {0};
    tlog_Name *names;
    for (size_t i = 0, count = list_archive(store, &names); i < count; i++) {
        const tlog_Name *name = &names[i];
        if (i && strcmp(name->author, names[i - 1].author) != 0)
            memset(ages, 0, sizeof ages);
        if (tlog_find(store, name))
            continue;
        const Arrival last = last_arrival(archive_path(store, name, path));
        logs_retention_Age *age = &ages[name->type];
        age->bytes += last.bytes;
        age->idle_ms = idle_ms(last.time_ms, now_ms);
        if (name->type == TLOG_AUDIT ? logs_retention_Age_has_audit_log_expired(store->policy, age)
                                     : logs_retention_Age_has_data_log_expired(store->policy, age))
            tlog_remove_log(path);
        age->newer_logs++;
    }
    free(names);
}

/* The daily roots are kept as long as the audit logs that they cover. */
static void expire_roots(const tlog_Store *store, uint64_t now_ms)
{
    char directory[TLOG_PATH_BYTES], path[TLOG_PATH_BYTES], oldest[16];
    node_Bytes dates;
    struct tm parts;
    if (now_ms < logs_retention_YEAR_MS ||
        !gmtime_r(&(time_t){(time_t)((now_ms - logs_retention_YEAR_MS) / 1000)}, &parts) ||
        !strftime(oldest, sizeof oldest, "%Y-%m-%d", &parts))
        return;
    tlog_list(tlog_path(directory, store->directory, "roots"), &dates);
    TLOG_EACH_NAME(date, dates)
    if (strcmp(date, oldest) < 0)
        os_remove_tree(tlog_path(path, directory, date));
    node_bytes_free(&dates);
}

/* A command that reads the logs, such as `enr admin backup`, has a shared lock on the directory. */
bool tlog_collect(tlog_Store *store, uint64_t now_ms)
{
    int fd = open(store->directory, O_RDONLY | O_CLOEXEC);
    bool is_done = fd >= 0 && !store->save && flock(fd, LOCK_EX | LOCK_NB) == 0;
    if (is_done) {
        is_done = archive_logs(store, now_ms);
        expire_logs(store, now_ms);
        expire_roots(store, now_ms);
    }
    if (fd >= 0)
        close(fd);
    return is_done;
}
