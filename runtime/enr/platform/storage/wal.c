#include "enr/platform/storage/wal.h"

#include "enr/core/core.h"
#include "enr/base/os/files.h"

#include <assert.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum {
    MAGIC_BYTES = 4,
    SIZE_BYTES = 4,
    NUMBER_BYTES = 8,
    CHECKED_BYTES = MAGIC_BYTES + SIZE_BYTES + NUMBER_BYTES +
                    NODE_CHECK, /* the checksummed part of the header */
    HEADER_BYTES = CHECKED_BYTES + NODE_CHECK,
    INDEX_CHECKED_BYTES = 7 * 8 + NODE_CHECK,
    INDEX_BYTES = INDEX_CHECKED_BYTES + NODE_CHECK,
    SLOT_BYTES = 512, /* one sector, which a disk writes atomically */
    /* how much later than its recorded stamp the write of the durable index may have happened */
    MAX_STAMP_DELAY_MS = 1000
};
#define MAX_BYTES (UINT64_C(4) << 30)

static const uint8_t magic[MAGIC_BYTES] = {'E', 'N', 'L', MESH_FORMAT};

/* ---- reading ---- */

typedef struct DurableIndex {
    uint64_t number, member, time, region;
    bool is_copy;
    os_FileStamp stamp;
    uint8_t check[NODE_CHECK];
} DurableIndex;

/* Reads the durable index, which identifies the last acknowledged record. The file has two slots,
   because a crash may tear the one being written. The newest slot with a valid checksum is used. */
static bool read_durable_index(node_Disk *disk, const char *name, DurableIndex *mark)
{
    node_Bytes bytes;
    bool found = false;
    *mark = (DurableIndex){0};
    if (!disk->read(disk, name, 2 * SLOT_BYTES, &bytes))
        return false;
    for (size_t at = 0; at + INDEX_BYTES <= bytes.len; at += SLOT_BYTES) {
        const uint8_t *slot = bytes.data + at;
        uint8_t check[NODE_CHECK];
        disk->checksum(slot, INDEX_CHECKED_BYTES, NULL, 0, check);
        uint64_t number = node_load_le(slot + 8, 8);
        if (memcmp(check, slot + INDEX_CHECKED_BYTES, NODE_CHECK) != 0 ||
            (found && number < mark->number))
            continue;
        found = true;
        *mark = (DurableIndex){.is_copy = slot[4] != 0,
                               .number = number,
                               .member = node_load_le(slot + 16, 8),
                               .time = node_load_le(slot + 24, 8),
                               .region = node_load_le(slot + 32, 8),
                               .stamp = {node_load_le(slot + 40, 8), node_load_le(slot + 48, 8)}};
        memcpy(mark->check, slot + 56, NODE_CHECK);
    }
    node_bytes_free(&bytes);
    return found;
}

static bool is_readable_format(unsigned format)
{
    return format >= NODE_LOG_MIN_FORMAT && format <= MESH_FORMAT;
}

/* Appends a record's payload to `payload`, in the current format. All readable formats have the
   same payload; a format that changes the payload must convert older records here. */
static void append_payload(unsigned format, const uint8_t *data, size_t len, node_Bytes *payload)
{
    assert(is_readable_format(format));
    node_bytes_append(payload, data, len);
}

/* Returns the format of the record at `from`, or 0 if its magic is wrong. Format 1 used "ENRL". */
static unsigned format_of(const uint8_t *from)
{
    return !memcmp(from, "ENRL", MAGIC_BYTES)      ? 1
           : !memcmp(from, magic, MAGIC_BYTES - 1) ? from[MAGIC_BYTES - 1]
                                                   : 0;
}

/* Returns a description of the defect in the record at `from`, or NULL if it is valid. */
static const char *check_record(node_Disk *disk, node_LogReport *report, const uint8_t *from,
                                size_t left)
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
    disk->checksum(from, CHECKED_BYTES, from + HEADER_BYTES, size, check);
    if (memcmp(check, from + CHECKED_BYTES, NODE_CHECK) != 0)
        return "checksum mismatch";
    report->format = format;
    if (!is_readable_format(format))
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

static void read_records(node_Disk *disk, const node_Bytes *file, const DurableIndex *mark,
                         node_LogReport *report, node_Bytes *payload)
{
    while (report->bytes < file->len && !report->why) {
        const uint8_t *from = file->data + report->bytes;
        if (is_zero(from, file->len - report->bytes))
            return;
        report->why = check_record(disk, report, from, file->len - report->bytes);
        uint64_t number =
            report->why ? 0 : node_load_le(from + MAGIC_BYTES + SIZE_BYTES, NUMBER_BYTES);
        if (number && number == mark->number &&
            memcmp(from + CHECKED_BYTES, mark->check, NODE_CHECK) != 0)
            report->why = "the record differs from the acknowledged record";
        if (report->why)
            return;
        size_t size = node_load_le(from + MAGIC_BYTES, SIZE_BYTES);
        if (payload)
            append_payload(report->format, from + HEADER_BYTES, size, payload);
        if (!report->records++)
            report->first = number;
        report->last = number;
        report->bytes += HEADER_BYTES + size;
        memcpy(report->check, from + CHECKED_BYTES, NODE_CHECK);
    }
}

/* Stores the file names of the region's log in `report`, and reads its durable index. Returns
   whether the index is valid. */
static bool find_log(node_Disk *disk, node_LogReport *report, DurableIndex *mark)
{
    os_FileStamp stamp;
    snprintf(report->name, sizeof report->name, "ledger-%" PRIu64 ".wal", report->region);
    snprintf(report->index_name, sizeof report->index_name, "ledger-%" PRIu64 ".durable",
             report->region);
    if (!disk->stamp(disk, report->name, &stamp) &&
        !disk->stamp(disk, report->index_name, &stamp)) {
        bool marked = read_durable_index(disk, "ledger.durable", mark);
        if (!marked || mark->region == report->region) {
            snprintf(report->name, sizeof report->name, "%s", "ledger.wal");
            snprintf(report->index_name, sizeof report->index_name, "%s", "ledger.durable");
            return marked;
        }
    }
    return read_durable_index(disk, report->index_name, mark);
}

bool node_log_first_region(node_Disk *disk, uint64_t *region)
{
    DurableIndex mark;
    if (!read_durable_index(disk, "ledger.durable", &mark))
        return false;
    *region = mark.region;
    return true;
}

/* Whether another program has created or overwritten the durable index. If the log is ahead of the
   index, a crash may have interrupted a write of the index, which explains a later change time. */
static bool is_copy(node_Disk *disk, const node_LogReport *report, const DurableIndex *mark)
{
    os_FileStamp stamp;
    return mark->is_copy || !disk->stamp(disk, report->index_name, &stamp) ||
           stamp.identity != mark->stamp.identity ||
           (report->last == mark->number &&
            stamp.changed_ms > mark->stamp.changed_ms + MAX_STAMP_DELAY_MS);
}

void node_log_check(node_Disk *disk, uint64_t region, node_LogReport *report, node_Bytes *payload)
{
    node_Bytes file;
    DurableIndex mark;
    *report = (node_LogReport){.state = NODE_LOG_GOOD, .region = region};
    bool marked = find_log(disk, report, &mark);
    report->promised = mark.number;
    report->member = mark.member;
    report->time = mark.time;
    if (!disk->read(disk, report->name, MAX_BYTES, &file)) {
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
    read_records(disk, &file, &mark, report, payload);
    if (marked && !mark.number) {
        report->state = NODE_LOG_NEW; /* the node crashed before its first acknowledgement */
    } else if (report->format && !is_readable_format(report->format)) {
        report->state = NODE_LOG_FOREIGN;
    } else if (!marked || report->last < mark.number) {
        report->state = NODE_LOG_DAMAGED;
        if (!report->why)
            report->why =
                marked ? "records are missing at the end" : "the durable index is missing";
    } else if (report->why) {
        report->state = NODE_LOG_TORN;
    }
    report->is_copy = mark.number && is_copy(disk, report, &mark);
    if (payload && report->state == NODE_LOG_NEW)
        payload->len = 0;
    node_bytes_free(&file);
}

/* ---- writing ---- */

/* Whether `name` still refers to the open file with this identity. Writes to a deleted file
   succeed, but a restart would not find them. */
static bool is_linked(node_Disk *disk, const char *name, uint64_t identity)
{
    os_FileStamp stamp;
    if (!disk->stamp(disk, name, &stamp))
        return false;
    if (stamp.identity != identity)
        errno = ENOENT;
    return stamp.identity == identity;
}

/* Makes `file`, which must be open under the log's name, the file that the log appends to. */
static bool use_file(node_Log *log, int file)
{
    os_FileStamp stamp;
    log->file = file;
    if (file < 0 || !log->disk->stamp(log->disk, log->name, &stamp))
        return false;
    log->identity = stamp.identity;
    return true;
}

static bool write_durable_index(node_Log *log, uint64_t number, const uint8_t check[NODE_CHECK],
                                uint64_t time)
{
    node_Disk *disk = log->disk;
    uint8_t mark[INDEX_BYTES] = {'E', 'N', 'D', MESH_FORMAT, log->is_copy};
    os_FileStamp stamp;
    if (!disk->touch(disk, log->mark, &stamp))
        return false;
    node_store_le(mark + 8, number, 8);
    node_store_le(mark + 16, log->member, 8);
    node_store_le(mark + 24, time, 8);
    node_store_le(mark + 32, log->region, 8);
    node_store_le(mark + 40, stamp.identity, 8);
    node_store_le(mark + 48, stamp.changed_ms, 8);
    memcpy(mark + 56, check, NODE_CHECK);
    disk->checksum(mark, INDEX_CHECKED_BYTES, NULL, 0, mark + INDEX_CHECKED_BYTES);
    return disk->write(disk, log->mark, mark, INDEX_BYTES, number % 2 * SLOT_BYTES) &&
           disk->sync(disk, log->mark) && is_linked(disk, log->index_name, stamp.identity);
}

/* A record beyond the durable index may be only in the cache, if the process died while writing it.
   The member is about to acknowledge that record without writing it again. */
static bool sync_opened(node_Log *log, const node_LogReport *report)
{
    node_Disk *disk = log->disk;
    if (report->state == NODE_LOG_NEW)
        return disk->sync_directory(disk);
    return report->last == report->promised ||
           (disk->sync(disk, log->file) && disk->sync_directory(disk));
}

bool node_log_open(node_Log *log, node_Disk *disk, const node_LogReport *report, uint64_t member)
{
    bool fresh = report->state == NODE_LOG_NEW;
    *log = (node_Log){.disk = disk, .file = -1, .member = member, .region = report->region};
    memcpy(log->name, report->name, sizeof log->name);
    memcpy(log->index_name, report->index_name, sizeof log->index_name);
    if (!fresh) {
        log->size = report->bytes;
        log->number = report->last;
        log->is_copy = report->is_copy;
        memcpy(log->check, report->check, NODE_CHECK);
    }
    /* Create the durable index first, because a log without one is treated as corrupt. */
    log->mark = disk->open(disk, report->index_name);
    if (log->mark >= 0 && (!fresh || write_durable_index(log, 0, log->check, report->time)) &&
        use_file(log, disk->open(disk, log->name)) && disk->truncate(disk, log->file, log->size) &&
        sync_opened(log, report))
        return true;
    node_log_close(log);
    return false;
}

void node_log_close(node_Log *log)
{
    node_Disk *disk = log->disk;
    if (log->file >= 0) {
        /* Trim the preallocated zeros. An error can be ignored, because readers skip trailing
           zeros. */
        if (log->allocated > log->size)
            disk->truncate(disk, log->file, log->size);
        disk->close(disk, log->file);
    }
    if (log->mark >= 0)
        disk->close(disk, log->mark);
    log->file = log->mark = -1;
}

static bool write_record(node_Disk *disk, int file, uint64_t offset,
                         const uint8_t header[HEADER_BYTES], const void *data, size_t len)
{
    return disk->write(disk, file, header, HEADER_BYTES, offset) &&
           disk->write(disk, file, data, len, offset + HEADER_BYTES) && disk->sync(disk, file);
}

/* Atomically replaces the log with a file that contains only this record. */
static bool replace_file(node_Log *log, const uint8_t header[HEADER_BYTES], const void *data,
                         size_t len)
{
    node_Disk *disk = log->disk;
    char temporary[NODE_FILE_NAME_BYTES + 4];
    snprintf(temporary, sizeof temporary, "%s.new", log->name);
    disk->remove(disk, temporary);
    int file = disk->open(disk, temporary);
    if (file < 0)
        return false;
    if (!write_record(disk, file, 0, header, data, len) ||
        !disk->rename(disk, temporary, log->name)) {
        int saved_errno = errno;
        disk->close(disk, file);
        disk->remove(disk, temporary);
        errno = saved_errno;
        return false;
    }
    disk->close(disk, log->file);
    log->allocated = 0; /* so that closing the log does not truncate the new file */
    return use_file(log, file) && disk->sync_directory(disk);
}

/* Extends the file with zeros if the preallocated space is too small for a record of `len` bytes.
   Errors are ignored: the disk may be too full for the extension but still have room for the
   record. */
static void preallocate(node_Log *log, size_t len)
{
    static const char zeros[1 << 16];
    if (log->size + len <= log->allocated || !log->disk->preallocate_bytes)
        return;
    uint64_t end = log->size + len + log->disk->preallocate_bytes;
    if (log->allocated < log->size)
        log->allocated = log->size;
    while (log->allocated < end) {
        size_t part =
            end - log->allocated < sizeof zeros ? (size_t)(end - log->allocated) : sizeof zeros;
        if (!log->disk->write(log->disk, log->file, zeros, part, log->allocated))
            return;
        log->allocated += part;
    }
}

bool node_log_write(node_Log *log, bool replace, const void *data, size_t len, uint64_t time)
{
    assert(log->file >= 0 && len <= UINT32_MAX);
    uint8_t header[HEADER_BYTES];
    memcpy(header, magic, MAGIC_BYTES);
    node_store_le(header + MAGIC_BYTES, len, SIZE_BYTES);
    node_store_le(header + MAGIC_BYTES + SIZE_BYTES, log->number + 1, NUMBER_BYTES);
    memcpy(header + MAGIC_BYTES + SIZE_BYTES + NUMBER_BYTES, log->check, NODE_CHECK);
    log->disk->checksum(header, CHECKED_BYTES, data, len, header + CHECKED_BYTES);
    if (!replace)
        preallocate(log, HEADER_BYTES + len);
    bool good = replace ? replace_file(log, header, data, len)
                        : write_record(log->disk, log->file, log->size, header, data, len);
    good = good && is_linked(log->disk, log->name, log->identity) &&
           write_durable_index(log, log->number + 1, header + CHECKED_BYTES, time);
    if (good) {
        log->size = (replace ? 0 : log->size) + HEADER_BYTES + len;
        log->number++;
        memcpy(log->check, header + CHECKED_BYTES, NODE_CHECK);
    }
    return good;
}

bool node_log_trust(node_Disk *disk, const node_LogReport *report)
{
    node_Log log;
    assert(report->state == NODE_LOG_GOOD || report->state == NODE_LOG_TORN);
    if (!node_log_open(&log, disk, report, report->member))
        return false;
    log.is_copy = false;
    bool good = node_log_write(&log, false, NULL, 0, report->time);
    node_log_close(&log);
    return good;
}

bool node_log_quarantine(node_Disk *disk, const node_LogReport *report, uint64_t time_s)
{
    char quarantined[NODE_FILE_NAME_BYTES + 32];
    snprintf(quarantined, sizeof quarantined, "%s.damaged-%" PRIu64, report->name, time_s);
    return (disk->rename(disk, report->name, quarantined) || errno == ENOENT) &&
           (disk->remove(disk, report->index_name) || errno == ENOENT) &&
           disk->sync_directory(disk);
}
