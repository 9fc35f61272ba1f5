/* Opens the store, finds its logs, and delivers their entries to the handlers. */
#include "enr/base/os/files.h"
#include "enr/platform/tlog/inner.h"
#include "util/json.h"

#include <logs/policy.h>

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { MAX_JSON_DEPTH = 64 };

bool tlog_fail(tlog_Store *store, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(store->error, sizeof store->error, format, args);
    va_end(args);
    return false;
}

bool tlog_fail_io(tlog_Store *store, const char *verb, const char *path)
{
    return tlog_fail(store, "cannot %s %s: %s", verb, path,
                     errno == EBADMSG ? "it is damaged; run 'enr admin audit verify'"
                                      : strerror(errno));
}

const char *tlog_error(const tlog_Store *store)
{
    return store->error;
}

void tlog_changed(tlog_Store *store)
{
    store->version++;
    if (store->on_change)
        store->on_change(store->observer);
}

/* ---- finding logs ---- */

size_t tlog_lower_bound(const tlog_Store *store, const tlog_Name *name)
{
    size_t low = 0, high = store->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (tlog_name_compare(&store->logs[middle]->checkpoint.name, name) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

tlog_Log *tlog_find(const tlog_Store *store, const tlog_Name *name)
{
    size_t at = tlog_lower_bound(store, name);
    bool is_found =
        at < store->count && !tlog_name_compare(&store->logs[at]->checkpoint.name, name);
    return is_found ? store->logs[at] : NULL;
}

void tlog_insert(tlog_Store *store, tlog_Log *log)
{
    size_t at = tlog_lower_bound(store, &log->checkpoint.name);
    if (store->count == store->capacity) {
        store->capacity *= 2;
        tlog_Log **logs = node_alloc(store->capacity, sizeof *logs);
        memcpy(logs, store->logs, store->count * sizeof *logs);
        free(store->logs);
        store->logs = logs;
    }
    memmove(store->logs + at + 1, store->logs + at, (store->count++ - at) * sizeof *store->logs);
    store->logs[at] = log;
}

void tlog_remove(tlog_Store *store, size_t index)
{
    assert(index < store->count && !store->is_delivering && !store->save);
    tlog_drop_replacement(store->logs[index]);
    tlog_log_free(store->logs[index]);
    memmove(store->logs + index, store->logs + index + 1,
            (--store->count - index) * sizeof *store->logs);
}

tlog_Log *tlog_find_or_add(tlog_Store *store, const tlog_Name *name)
{
    tlog_Log *log = tlog_find(store, name);
    if (!log)
        tlog_insert(store, log = tlog_log_new(store->directory, store->options.network, name));
    return log;
}

size_t tlog_logs_of(const tlog_Store *store, const char *author, size_t *end)
{
    const tlog_Name name = tlog_name_of(author, 0, TLOG_SHARED);
    size_t first = tlog_lower_bound(store, &name);
    for (*end = first; *end < store->count; ++*end)
        if (strcmp(store->logs[*end]->checkpoint.name.author, author) != 0)
            break;
    return first;
}

size_t tlog_heads(const tlog_Store *store, const char *author, tlog_Head *heads, size_t max)
{
    size_t count = 0, end;
    for (size_t i = tlog_logs_of(store, author, &end); i < end; i++) {
        const tlog_Checkpoint *checkpoint = &store->logs[i]->checkpoint;
        if (checkpoint->name.type == TLOG_SHARED && checkpoint->size && count++ < max)
            heads[count - 1] = (tlog_Head){checkpoint->name.life, checkpoint->size,
                                           checkpoint->root, &store->logs[i]->key};
    }
    return count;
}

bool tlog_has_valid_entry(const tlog_Store *store, const char *author, uint64_t life,
                          uint64_t index, tlog_Hash hash)
{
    const tlog_Name name = tlog_name_of(author, life, TLOG_SHARED);
    const tlog_Log *log = tlog_find(store, &name);
    return log && index < tlog_valid_size(log) &&
           tlog_hash_equal(*tlog_tree_node(&log->tree, 0, index), hash);
}

/* ---- limits ---- */

tlog_Limit tlog_limit_of(const tlog_Store *store, const tlog_Name *name, const node_PublicKey *key)
{
    const tlog_Options *options = &store->options;
    if (!options->limit)
        return (tlog_Limit){.size = TLOG_UNLIMITED};
    tlog_Limit limit = options->limit(options->user, name->author, name->life, key);
    if (name->type == TLOG_SHARED || limit.size == TLOG_UNLIMITED)
        return limit;
    return (tlog_Limit){.settles_forks =
                            limit.settles_forks}; /* a cut-off names only the shared log */
}

uint64_t tlog_valid_size(const tlog_Log *log)
{
    return log->checkpoint.size < log->limit.size ? log->checkpoint.size : log->limit.size;
}

uint64_t tlog_public_size(const tlog_Store *store, const tlog_Log *log)
{
    bool is_public = strcmp(log->checkpoint.name.author, store->id) != 0 ||
                     (log->is_urgent && store->has_save_failed[TLOG_SHARED]);
    return is_public ? log->checkpoint.size : log->saved_size;
}

bool tlog_is_wrong_branch(const tlog_Log *log)
{
    const tlog_Limit *limit = &log->limit;
    return limit->size && limit->size <= log->tree.size &&
           !tlog_hash_equal(limit->root, (tlog_Hash){0}) &&
           !tlog_hash_equal(limit->root, tlog_tree_root(&log->tree, limit->size));
}

void tlog_discard(tlog_Store *store, tlog_Log *log)
{
    char path[TLOG_PATH_BYTES];
    tlog_save_now(store); /* so that no save writes to the directory later */
    node_bytes_free(&log->saved_note);
    log->saved_size = log->tidy_size = 0;
    if (store->options.me) {
        unlink(tlog_path(path, log->directory, "checkpoint"));
        os_sync_directory(path);
        os_remove_tree(log->directory);
    }
    tlog_stop_writing(store, &log->checkpoint.name);
    tlog_tree_free(&log->tree);
    log->checkpoint.size = log->bytes = log->committed_bytes = 0;
    log->delivered = log->announced = log->published = 0;
    tlog_changed(store);
}

static void set_limit(tlog_Store *store, tlog_Log *log, tlog_Limit limit)
{
    const tlog_Limit old = log->limit;
    log->is_replaced = log->checkpoint.size &&
                       tlog_replacer_of(store, &log->checkpoint.name, log->checkpoint.size);
    log->limit = log->is_replaced ? (tlog_Limit){.settles_forks = limit.settles_forks} : limit;
    if (old.size == log->limit.size && tlog_hash_equal(old.root, log->limit.root))
        return;
    store->epoch += old.size < log->delivered || log->limit.size < log->delivered;
    if (log->is_replaced)
        tlog_stop_writing(store, &log->checkpoint.name);
    tlog_drop_replacement(log);
    tlog_changed(store);
}

void tlog_update_limits(tlog_Store *store)
{
    tlog_Limit *limits = node_alloc(store->count, sizeof *limits);
    for (size_t i = 0; i < store->count; i++) {
        tlog_Log *log = store->logs[i];
        if (log->tree.size)
            limits[i] = tlog_limit_of(store, &log->checkpoint.name, &log->key);
        tlog_examine_compaction(store, log, limits[i].size);
    }
    for (size_t i = 0; i < store->count; i++)
        if (store->logs[i]->tree.size)
            set_limit(store, store->logs[i], limits[i]);
    free(limits);
    for (tlog_Evidence *evidence = store->evidence; evidence; evidence = evidence->next) {
        bool is_active = !tlog_limit_of(store, &evidence->name, &evidence->key).settles_forks;
        if (is_active == evidence->is_active)
            continue;
        evidence->is_active = is_active;
        store->must_notify = true;
        tlog_changed(store);
    }
}

/* ---- delivery ---- */

uint64_t tlog_epoch(const tlog_Store *store)
{
    return store->epoch;
}

bool tlog_is_delivering(const tlog_Store *store)
{
    return store->is_delivering;
}

enum { MAX_PREFIX_BYTES = 128 }; /* of TLOG_ENTRY_PREFIX */

bool tlog_parse_entry(const uint8_t *data, size_t len, char kind[TLOG_MAX_KIND_BYTES + 1],
                      tlog_Entry *entry)
{
    char start[MAX_PREFIX_BYTES] = {0}, time[20], counter[11], canonical[sizeof start];
    memcpy(start, data, len < sizeof start ? len : sizeof start - 1);
    if (sscanf(start, "{\"time\":%19[0-9],\"counter\":%10[0-9],\"kind\":\"%32[a-z0-9._-]", time,
               counter, kind) != 3)
        return false;
    entry->time_ms = strtoull(time, NULL, 10);
    entry->counter = (uint32_t)strtoull(counter, NULL, 10);
    entry->kind = kind;
    size_t used = (size_t)snprintf(canonical, sizeof canonical, TLOG_ENTRY_PREFIX, entry->time_ms,
                                   entry->counter, kind);
    if (len <= used + 1 || memcmp(data, canonical, used) != 0 || data[len - 1] != '}' ||
        data[used] >= 0x80) /* json_parse would skip a byte order mark */
        return false;
    entry->data = data;
    entry->len = len;
    entry->json = (const char *)data + used;
    entry->json_len = len - used - 1;
    Arena *arena = arena_new(0, NULL, NULL);
    JsonError error;
    bool is_json = json_parse(arena, entry->json, entry->json_len, MAX_JSON_DEPTH, &error) != NULL;
    arena_free(arena);
    return is_json;
}

void tlog_observe_clock(tlog_Store *store, const tlog_Entry *entry)
{
    hybrid_clock_HybridTime time = {{entry->time_ms}, (uint32_t)entry->counter};
    store->clock = logs_policy_after_entry(store->policy, &store->clock, &time,
                                           &(prelude_Timestamp){os_system_time_ms()},
                                           !strcmp(entry->author, store->id));
}

typedef struct Delivery {
    tlog_Store *store;
    tlog_Log *log;
    size_t first_subscription;
    bool is_replay;
} Delivery;

/* Whether a replay for one kind can skip an entry without parsing it. */
static bool has_other_kind(const Delivery *delivery, const uint8_t *data, size_t len)
{
    const char *kind = delivery->store->subscriptions[delivery->first_subscription].kind;
    if (!delivery->is_replay || !kind)
        return false;
    return !memmem(data, len < MAX_PREFIX_BYTES ? len : MAX_PREFIX_BYTES, kind, strlen(kind));
}

/* A malformed entry stays in its log, because the tree includes it, but no handler receives it. */
static bool deliver_entry(void *user, uint64_t index, const uint8_t *data, size_t len)
{
    const Delivery *delivery = user;
    tlog_Store *store = delivery->store;
    const tlog_Name *name = &delivery->log->checkpoint.name;
    char kind[TLOG_MAX_KIND_BYTES + 1];
    tlog_Entry entry = {
        .author = name->author, .life = name->life, .index = index, .key = &delivery->log->key};
    if (delivery->log->delivered <= index)
        delivery->log->delivered = index + 1;
    if (has_other_kind(delivery, data, len) || !tlog_parse_entry(data, len, kind, &entry))
        return true;
    entry.hash = *tlog_tree_node(&delivery->log->tree, 0, index);
    tlog_observe_clock(store, &entry);
    for (size_t i = delivery->first_subscription; i < store->subscription_count; i++) {
        const tlog_Subscription *subscription = &store->subscriptions[i];
        if (subscription->kind && strcmp(subscription->kind, kind) != 0)
            continue;
        subscription->handler(subscription->user, &entry);
        store->must_notify = true;
    }
    return true;
}

static void deliver(Delivery delivery, uint64_t first, uint64_t end)
{
    tlog_Store *store = delivery.store;
    if (first >= end || delivery.log->checkpoint.name.type != TLOG_SHARED ||
        tlog_log_read(delivery.log, first, end, deliver_entry, &delivery))
        return;
    tlog_fail_io(store, "read", delivery.log->directory);
    store->has_read_error = true;
}

void tlog_refresh(tlog_Store *store)
{
    if (store->is_delivering)
        return;
    store->is_delivering = true;
    for (bool is_settled = false; !is_settled;) {
        tlog_update_limits(store);
        if (store->must_revive)
            tlog_load_revived(store);
        uint64_t version = store->version;
        for (size_t i = 0; i < store->count; i++) {
            tlog_Log *log = store->logs[i];
            deliver((Delivery){store, log, 0, false}, log->delivered, tlog_valid_size(log));
        }
        bool must_notify = store->must_notify;
        store->must_notify = false;
        if (must_notify && store->options.delivered)
            store->options.delivered(store->options.user);
        is_settled = !must_notify && version == store->version;
    }
    store->is_delivering = false;
}

static void add_subscription(tlog_Store *store, const char *kind, tlog_Handler *handler, void *user)
{
    assert(!store->is_delivering && store->subscription_count < TLOG_MAX_SUBSCRIPTIONS);
    size_t added = store->subscription_count++;
    store->subscriptions[added] = (tlog_Subscription){kind, handler, user};
    /* A handler that appends may insert a log, so iterate over a copy of the list. */
    size_t count = store->count;
    tlog_Log **logs = memcpy(node_alloc(count, sizeof *logs), store->logs, count * sizeof *logs);
    store->is_delivering = true;
    for (size_t i = 0; i < count; i++) {
        uint64_t valid = tlog_valid_size(logs[i]), delivered = logs[i]->delivered;
        deliver((Delivery){store, logs[i], added, true}, 0, delivered < valid ? delivered : valid);
    }
    store->is_delivering = false;
    free(logs);
}

void tlog_subscribe(tlog_Store *store, const char *kind, tlog_Handler *handler, void *user)
{
    add_subscription(store, kind, handler, user);
    tlog_refresh(store);
}

bool tlog_replay(tlog_Store *store, const char *kind, tlog_Handler *handler, void *user)
{
    bool had_read_error = store->has_read_error;
    store->has_read_error = false;
    add_subscription(store, kind, handler, user);
    store->subscription_count--;
    bool is_complete = !store->has_read_error;
    store->has_read_error |= had_read_error;
    return is_complete;
}

/* ---- opening and closing ---- */

/* Renames a damaged log, so that it can be examined and its peers can replace it. */
static bool set_aside(tlog_Store *store, const tlog_Log *log)
{
    char path[TLOG_PATH_BYTES];
    snprintf(path, sizeof path, "%s.damaged", log->directory);
    os_remove_tree(path);
    return (rename(log->directory, path) == 0 && os_sync_directory(path)) ||
           tlog_fail_io(store, "rename", log->directory);
}

static bool load_log(tlog_Store *store, const char *label)
{
    tlog_Name name;
    if (!tlog_parse_label(label, &name))
        return true;
    tlog_Log *log = tlog_log_new(store->directory, store->options.network, &name);
    if (tlog_log_load_checkpoint(log) && tlog_log_load_entries(log)) {
        log->announced = log->checkpoint.size;
        tlog_insert(store, log);
        if (store->options.me)
            tlog_log_repair(log); /* only other programs read the hash tiles, so it may fail */
        return true;
    }
    bool ok = errno == EBADMSG || tlog_fail_io(store, "read", log->directory);
    node_bytes_append(&store->damaged, label, strlen(label) + 1);
    ok = ok && (!store->options.me || set_aside(store, log));
    tlog_log_free(log);
    return ok;
}

static bool lock(tlog_Store *store)
{
    char path[TLOG_PATH_BYTES];
    if (mkdir(store->directory, 0700) == 0 ? !os_sync_directory(store->directory) : errno != EEXIST)
        return tlog_fail_io(store, "create", store->directory);
    store->lock =
        open(tlog_path(path, store->directory, "lock"), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (store->lock >= 0 && flock(store->lock, LOCK_EX | LOCK_NB) == 0)
        return true;
    if (errno == EWOULDBLOCK)
        return tlog_fail(store, "another process is using %s; is the node already running?",
                         store->directory);
    return tlog_fail_io(store, "lock", path);
}

static bool load(tlog_Store *store)
{
    node_Bytes labels;
    if (strlen(store->options.directory) > TLOG_MAX_DIRECTORY_BYTES)
        return tlog_fail(store, "the path of the data directory is too long");
    tlog_path(store->directory, store->options.directory, "logs");
    store->options.directory = NULL; /* the caller's string need not outlive the store */
    if (store->options.me && !lock(store))
        return false;
    if (!store->options.me && (store->lock = open(store->directory, O_RDONLY | O_CLOEXEC)) >= 0)
        flock(store->lock, LOCK_SH); /* see tlog_collect */
    bool ok = tlog_list(store->directory, &labels) || tlog_fail_io(store, "list", store->directory);
    TLOG_EACH_NAME(label, labels)
    ok = ok && load_log(store, label);
    node_bytes_free(&labels);
    return ok && tlog_load_evidence(store) && (!store->options.me || tlog_resume_life(store));
}

tlog_Store *tlog_open(const tlog_Options *options, char error[TLOG_ERROR_BYTES])
{
    assert(!options->me || (options->id && strlen(options->id) == NODE_ID));
    tlog_Store *store = node_alloc(1, sizeof *store);
    store->options = *options;
    snprintf(store->id, sizeof store->id, "%s", options->id ? options->id : "");
    store->lock = -1;
    store->version = 1;
    store->capacity = 8;
    store->logs = node_alloc(store->capacity, sizeof *store->logs);
    store->policy = dol_context_new(NULL);
    if (store->policy ? load(store) : tlog_fail(store, "out of memory"))
        return store;
    memcpy(error, store->error, TLOG_ERROR_BYTES);
    tlog_close(store);
    return NULL;
}

void tlog_close(tlog_Store *store)
{
    if (!store)
        return;
    if (tlog_save_now(store) && store->options.me && store->has_chosen_life)
        tlog_collect(store, 0);
    for (size_t i = 0; i < store->count; i++)
        tlog_log_free(store->logs[i]);
    while (store->evidence) {
        tlog_Evidence *next = store->evidence->next;
        node_bytes_free(&store->evidence->encoded);
        free(store->evidence);
        store->evidence = next;
    }
    if (store->lock >= 0)
        close(store->lock);
    dol_context_free(store->policy);
    node_bytes_free(&store->damaged);
    node_bytes_free(&store->unsaved_paths);
    sodium_memzero(&store->chain, sizeof store->chain);
    free(store->logs);
    free(store);
}
