#include "enr/storage/wal.h"

#include "enr/core/core.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
    MAGIC_BYTES = 4,
    SIZE_BYTES = 4,
    NUMBER_BYTES = 8,
    CHECKED_BYTES = MAGIC_BYTES + SIZE_BYTES + NUMBER_BYTES +
                    NODE_CHECK, /* the checksummed part of the header */
    HEADER_BYTES = CHECKED_BYTES + NODE_CHECK,
    INDEX_CHECKED_BYTES = 3 * 8 + NODE_CHECK,
    INDEX_BYTES = INDEX_CHECKED_BYTES + NODE_CHECK,
    SLOT_BYTES = 512, /* one sector, which a disk writes atomically */
    PREALLOCATE_BYTES = 1 << 20
};
#define MAX_BYTES (UINT64_C(4) << 30)

static const uint8_t magic[MAGIC_BYTES] = {'E', 'N', 'L', MESH_FORMAT};

static void checksum(const void *head, size_t head_len, const void *data, size_t len,
                     uint8_t check[NODE_CHECK])
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, NULL, 0, NODE_CHECK);
    crypto_generichash_update(&state, head, head_len);
    crypto_generichash_update(&state, data, len);
    crypto_generichash_final(&state, check, NODE_CHECK);
}

/* ---- reading ---- */

typedef struct DurableIndex {
    uint64_t number, member, time;
    uint8_t check[NODE_CHECK];
} DurableIndex;

/* Reads the durable index, which identifies the last acknowledged record. The file has two slots,
   because a crash may tear the one being written. The newest slot with a valid checksum is used. */
static bool read_durable_index(const char *path, DurableIndex *mark)
{
    node_Bytes bytes;
    bool found = false;
    if (!node_read_file(path, 2 * SLOT_BYTES, &bytes))
        return false;
    for (size_t at = 0; at + INDEX_BYTES <= bytes.len; at += SLOT_BYTES) {
        const uint8_t *slot = bytes.data + at;
        uint8_t check[NODE_CHECK];
        checksum(slot, INDEX_CHECKED_BYTES, NULL, 0, check);
        uint64_t number = node_load_le(slot, 8);
        if (memcmp(check, slot + INDEX_CHECKED_BYTES, NODE_CHECK) != 0 ||
            (found && number < mark->number))
            continue;
        found = true;
        *mark = (DurableIndex){number, node_load_le(slot + 8, 8), node_load_le(slot + 16, 8), {0}};
        memcpy(mark->check, slot + 24, NODE_CHECK);
    }
    node_bytes_free(&bytes);
    return found;
}

/* Returns the format of the record at `from`, or 0 if its magic is wrong. Format 1 used "ENRL". */
static unsigned format_of(const uint8_t *from)
{
    return !memcmp(from, "ENRL", MAGIC_BYTES)      ? 1
           : !memcmp(from, magic, MAGIC_BYTES - 1) ? from[MAGIC_BYTES - 1]
                                                   : 0;
}

/* Returns a description of the defect in the record at `from`, or NULL if it is valid. */
static const char *check_record(node_LogReport *report, const uint8_t *from, size_t left)
{
    uint8_t check[NODE_CHECK];
    if (left < HEADER_BYTES)
        return "truncated record header";
    unsigned format = format_of(from);
    if (!format)
        return "invalid record magic";
    uint64_t size = node_load_le(from + MAGIC_BYTES, SIZE_BYTES);
    if (size > left - HEADER_BYTES)
        return "truncated record";
    checksum(from, CHECKED_BYTES, from + HEADER_BYTES, size, check);
    if (memcmp(check, from + CHECKED_BYTES, NODE_CHECK) != 0)
        return "checksum mismatch";
    report->format = format;
    if (format != MESH_FORMAT)
        return "another version of enr wrote this record";
    if (report->records &&
        (node_load_le(from + MAGIC_BYTES + SIZE_BYTES, NUMBER_BYTES) != report->last + 1 ||
         memcmp(from + MAGIC_BYTES + SIZE_BYTES + NUMBER_BYTES, report->check, NODE_CHECK) != 0))
        return "the record does not continue the hash chain";
    return NULL;
}

static bool is_zero(const uint8_t *from, size_t left)
{
    static const uint8_t zeros[HEADER_BYTES];
    return !memcmp(from, zeros, left < HEADER_BYTES ? left : HEADER_BYTES);
}

static void read_records(const node_Bytes *file, const DurableIndex *mark, node_LogReport *report,
                         node_Bytes *payload)
{
    while (report->bytes < file->len && !report->why) {
        const uint8_t *from = file->data + report->bytes;
        if (is_zero(from, file->len - report->bytes))
            return;
        report->why = check_record(report, from, file->len - report->bytes);
        uint64_t number =
            report->why ? 0 : node_load_le(from + MAGIC_BYTES + SIZE_BYTES, NUMBER_BYTES);
        if (number && number == mark->number &&
            memcmp(from + CHECKED_BYTES, mark->check, NODE_CHECK) != 0)
            report->why = "the record differs from the acknowledged record";
        if (report->why)
            return;
        size_t size = node_load_le(from + MAGIC_BYTES, SIZE_BYTES);
        if (payload)
            node_bytes_append(payload, from + HEADER_BYTES, size);
        if (!report->records++)
            report->first = number;
        report->last = number;
        report->bytes += HEADER_BYTES + size;
        memcpy(report->check, from + CHECKED_BYTES, NODE_CHECK);
    }
}

static void paths(const char *directory, char *log, char *mark, size_t size)
{
    snprintf(log, size, "%s/" NODE_WAL_FILE, directory);
    snprintf(mark, size, "%s/" NODE_DURABLE_FILE, directory);
}

const char *node_log_obsolete_name(const char *directory)
{
    static const char *const obsolete[] = {"books.log", "books.mark"};
    char path[4096];
    for (size_t i = 0; i < sizeof obsolete / sizeof *obsolete; i++) {
        snprintf(path, sizeof path, "%s/%s", directory, obsolete[i]);
        if (access(path, F_OK) == 0)
            return "rename books.log to " NODE_WAL_FILE " and books.mark to " NODE_DURABLE_FILE;
    }
    return NULL;
}

void node_log_check(const char *directory, node_LogReport *report, node_Bytes *payload)
{
    char path[4096], mark_path[4096];
    node_Bytes file;
    DurableIndex mark = {0};
    *report = (node_LogReport){.state = NODE_LOG_GOOD};
    paths(directory, path, mark_path, sizeof path);
    bool marked = read_durable_index(mark_path, &mark);
    report->promised = mark.number;
    report->member = mark.member;
    report->time = mark.time;
    if (!node_read_file(path, MAX_BYTES, &file)) {
        if (errno != ENOENT)
            report->state = NODE_LOG_UNREADABLE;
        else if (!mark.number)
            report->state = NODE_LOG_NEW;
        else {
            report->state = NODE_LOG_DAMAGED;
            report->why = "the file is missing";
        }
        return;
    }
    read_records(&file, &mark, report, payload);
    if (marked && !mark.number) {
        report->state = NODE_LOG_NEW; /* the node crashed before its first acknowledgement */
    } else if (report->format && report->format != MESH_FORMAT) {
        report->state = NODE_LOG_FOREIGN;
    } else if (!marked || report->last < mark.number) {
        report->state = NODE_LOG_DAMAGED;
        if (!report->why)
            report->why =
                marked ? "records are missing at the end" : "the durable index is missing";
    } else if (report->why) {
        report->state = NODE_LOG_TORN;
    }
    if (payload && report->state == NODE_LOG_NEW)
        payload->len = 0;
    node_bytes_free(&file);
}

/* ---- writing ---- */

static bool write_at(int file, const void *data, size_t len, uint64_t at)
{
    const char *from = data;
    while (len) {
        ssize_t n = pwrite(file, from, len, (off_t)at);
        if (n < 0 && errno != EINTR)
            return false;
        size_t done = n > 0 ? (size_t)n : 0;
        from += done;
        at += done;
        len -= done;
    }
    return true;
}

static bool write_durable_index(node_Log *log, uint64_t number, const uint8_t check[NODE_CHECK],
                                uint64_t time)
{
    uint8_t mark[INDEX_BYTES];
    node_store_le(mark, number, 8);
    node_store_le(mark + 8, log->member, 8);
    node_store_le(mark + 16, time, 8);
    memcpy(mark + 24, check, NODE_CHECK);
    checksum(mark, INDEX_CHECKED_BYTES, NULL, 0, mark + INDEX_CHECKED_BYTES);
    return write_at(log->mark, mark, INDEX_BYTES, number % 2 * SLOT_BYTES) &&
           fdatasync(log->mark) == 0;
}

bool node_log_open(node_Log *log, const char *directory, const node_LogReport *report,
                   uint64_t member)
{
    bool fresh = report->state == NODE_LOG_NEW;
    *log = (node_Log){.file = -1, .mark = -1, .member = member};
    paths(directory, log->path, log->mark_path, sizeof log->path);
    if (!fresh) {
        log->size = report->bytes;
        log->number = report->last;
        memcpy(log->check, report->check, NODE_CHECK);
    }
    /* Create the durable index first, because a log without one is treated as corrupt. */
    log->mark = open(log->mark_path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (log->mark >= 0 && (!fresh || write_durable_index(log, 0, log->check, report->time)))
        log->file = open(log->path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (log->file >= 0 && ftruncate(log->file, (off_t)log->size) == 0 &&
        node_sync_directory(log->path))
        return true;
    node_log_close(log);
    return false;
}

void node_log_close(node_Log *log)
{
    if (log->file >= 0) {
        /* Trim the preallocated zeros. An error can be ignored, because readers skip trailing
           zeros. */
        if (log->allocated > log->size && ftruncate(log->file, (off_t)log->size) != 0)
            errno = 0;
        close(log->file);
    }
    if (log->mark >= 0)
        close(log->mark);
    log->file = log->mark = -1;
}

/* Atomically replaces the log with a file that contains only this record. */
static bool replace_file(node_Log *log, const node_Bytes *record)
{
    if (!node_write_file(log->path, record->data, record->len, 0600))
        return false;
    int file = open(log->path, O_RDWR | O_CLOEXEC);
    if (file < 0)
        return false;
    close(log->file);
    log->file = file;
    return true;
}

/* Extends the file with zeros if the preallocated space is too small for a record of `len` bytes.
   Errors are ignored: the disk may be too full for the extension but still have room for the
   record. */
static void preallocate(node_Log *log, size_t len)
{
    static const char zeros[1 << 16];
    if (log->size + len <= log->allocated)
        return;
    uint64_t end = log->size + len + PREALLOCATE_BYTES;
    if (log->allocated < log->size)
        log->allocated = log->size;
    while (log->allocated < end) {
        size_t part =
            end - log->allocated < sizeof zeros ? (size_t)(end - log->allocated) : sizeof zeros;
        if (!write_at(log->file, zeros, part, log->allocated))
            return;
        log->allocated += part;
    }
}

bool node_log_write(node_Log *log, bool replace, const void *data, size_t len, uint64_t time)
{
    assert(log->file >= 0 && len <= UINT32_MAX);
    uint8_t header[HEADER_BYTES];
    node_Bytes record = {0};
    memcpy(header, magic, MAGIC_BYTES);
    node_store_le(header + MAGIC_BYTES, len, SIZE_BYTES);
    node_store_le(header + MAGIC_BYTES + SIZE_BYTES, log->number + 1, NUMBER_BYTES);
    memcpy(header + MAGIC_BYTES + SIZE_BYTES + NUMBER_BYTES, log->check, NODE_CHECK);
    checksum(header, CHECKED_BYTES, data, len, header + CHECKED_BYTES);
    node_bytes_append(&record, header, HEADER_BYTES);
    node_bytes_append(&record, data, len);
    if (!replace)
        preallocate(log, record.len);
    bool good = replace ? replace_file(log, &record)
                        : write_at(log->file, record.data, record.len, log->size) &&
                              fdatasync(log->file) == 0;
    good = good && write_durable_index(log, log->number + 1, header + CHECKED_BYTES, time);
    if (good) {
        log->size = (replace ? 0 : log->size) + record.len;
        if (replace)
            log->allocated = log->size;
        log->number++;
        memcpy(log->check, header + CHECKED_BYTES, NODE_CHECK);
    }
    node_bytes_free(&record);
    return good;
}

bool node_log_quarantine(const char *directory)
{
    char path[4096], mark[4096], quarantined[4200];
    paths(directory, path, mark, sizeof path);
    snprintf(quarantined, sizeof quarantined, "%s.damaged-%lld", path, (long long)time(NULL));
    if (rename(path, quarantined) != 0 && errno != ENOENT)
        return false;
    return (unlink(mark) == 0 || errno == ENOENT) && node_sync_directory(path);
}
