#include "enr/platform/storage/log_store.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

enum { MAX_SPARE_BYTES = 4096 /* a larger buffer is not kept for the next write */ };

struct node_LogWrite {
    uint64_t number, time;
    bool replace, is_copy;
    node_Bytes bytes;
    node_LogWrite *next;
};

/* ---- recovery ---- */

static void start_new_log(node_LogStore *store, const node_LogOwner *owner)
{
    uint64_t previous = store->member;
    store->member = owner->member | (1 + owner->random % NODE_GENERATION_MASK);
    if (store->member == previous)
        store->member = owner->member | (1 + (owner->random + 1) % NODE_GENERATION_MASK);
    store->is_new = true;
    store->is_copy = false;
    store->durable = store->bytes = 0;
    node_bytes_free(&store->found);
}

bool node_log_store_discard(node_LogStore *store, const node_LogOwner *owner)
{
    assert(!store->is_open);
    if (!node_log_quarantine(store->disk, &store->report, owner->time_s))
        return false;
    start_new_log(store, owner);
    return true;
}

node_Recovery node_log_store_recover(node_LogStore *store, uint64_t region,
                                     const node_LogOwner *owner)
{
    const node_LogReport *report = &store->report;
    assert(!store->is_open && !(owner->member & NODE_GENERATION_MASK));
    node_bytes_free(&store->found);
    node_log_check(store->disk, region, &store->report, &store->found);
    store->region = region;
    if (report->member && (report->member ^ owner->member) >> NODE_GENERATION_BITS)
        return node_log_store_discard(store, owner) ? NODE_RECOVERY_READY
                                                    : NODE_RECOVERY_NOT_RENAMED;
    switch (report->state) {
    case NODE_LOG_UNREADABLE: return NODE_RECOVERY_UNREADABLE;
    case NODE_LOG_FOREIGN: return NODE_RECOVERY_FOREIGN;
    case NODE_LOG_DAMAGED:
        if (owner->is_alone)
            return NODE_RECOVERY_NO_REPLICA;
        return node_log_store_discard(store, owner) ? NODE_RECOVERY_QUARANTINED
                                                    : NODE_RECOVERY_NOT_RENAMED;
    case NODE_LOG_NEW: start_new_log(store, owner); return NODE_RECOVERY_READY;
    case NODE_LOG_GOOD:
    case NODE_LOG_TORN: break;
    }
    store->member = report->member;
    store->is_new = false;
    store->is_copy = report->is_copy;
    store->durable = report->last;
    store->bytes = report->bytes;
    return report->state == NODE_LOG_TORN ? NODE_RECOVERY_TRUNCATED : NODE_RECOVERY_READY;
}

void node_log_store_found(node_LogStore *store)
{
    assert(!store->is_open);
    if (store->is_new)
        store->member &= ~(uint64_t)NODE_GENERATION_MASK;
}

static bool open_files(node_LogStore *store)
{
    node_LogReport report = store->report;
    if (store->is_new)
        report.state = NODE_LOG_NEW;
    if (!store->has_files)
        store->has_files = node_log_open(&store->log, store->disk, &report, store->member);
    return store->has_files;
}

bool node_log_store_open(node_LogStore *store)
{
    if (!store->is_open)
        store->is_open = store->is_new || open_files(store);
    return store->is_open;
}

/* ---- writes ---- */

static void free_writes(node_LogWrite *write)
{
    while (write) {
        node_LogWrite *next = write->next;
        node_bytes_free(&write->bytes);
        free(write);
        write = next;
    }
}

void node_log_store_close(node_LogStore *store)
{
    if (store->has_files)
        node_log_close(&store->log);
    free_writes(store->first);
    free_writes(store->writing);
    free_writes(store->spare);
    node_bytes_free(&store->found);
    store->first = store->last = store->writing = store->spare = NULL;
    store->is_open = store->has_files = false;
    store->failures = 0;
}

void node_log_store_add(node_LogStore *store, uint64_t number, bool replace, const void *data,
                        size_t len)
{
    assert(store->is_open);
    if (!store->first || replace) {
        node_LogWrite *write = store->spare ? store->spare : node_alloc(1, sizeof *write);
        *write = (node_LogWrite){.replace = replace, .bytes = write->bytes};
        write->bytes.len = 0;
        *(store->first ? &store->last->next : &store->first) = write;
        store->last = write;
        store->spare = NULL;
    }
    if (number > store->last->number)
        store->last->number = number;
    node_bytes_append(&store->last->bytes, data, len);
}

void node_log_store_set_copy(node_LogStore *store, bool is_copy)
{
    if (store->is_copy != is_copy)
        node_log_store_add(store, 0, false, NULL, 0);
    store->is_copy = is_copy;
}

bool node_log_store_begin(node_LogStore *store, uint64_t time)
{
    if (store->writing || !store->first)
        return false;
    store->writing = store->first;
    store->first = store->writing->next;
    store->writing->next = NULL;
    store->writing->time = time;
    store->writing->is_copy = store->is_copy;
    return true;
}

void node_log_store_write(node_LogStore *store)
{
    const node_LogWrite *write = store->writing;
    bool good = open_files(store);
    store->log.is_copy = write->is_copy;
    good = good && node_log_write(&store->log, write->replace, write->bytes.data, write->bytes.len,
                                  write->time);
    store->error = good ? 0 : errno ? errno : EIO;
}

bool node_log_store_finish(node_LogStore *store, uint64_t *number)
{
    node_LogWrite *write = store->writing;
    if (store->error) {
        store->failures++;
        return false;
    }
    *number = write->number;
    store->failures = 0;
    store->is_new = false;
    store->durable = store->log.number;
    store->bytes = store->log.size;
    store->writing = NULL;
    if (store->spare || write->bytes.cap > MAX_SPARE_BYTES)
        free_writes(write);
    else
        store->spare = write;
    return true;
}
