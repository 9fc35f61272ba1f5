#include "enr/storage/wal.h"

#include "enr/core/core.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
    MAGIC = 4,
    SIZE = 4,
    NUMBER = 8,
    HEAD = MAGIC + SIZE + NUMBER + NODE_CHECK, /* the part of the head that the checksum covers,
                                                  besides the payload */
    HEADER = HEAD + NODE_CHECK,
    MARK_HEAD = 3 * 8 + NODE_CHECK,
    MARK = MARK_HEAD + NODE_CHECK,
    PLACE = 512,    /* bytes of a sector, which a disk writes as a whole */
    AHEAD = 1 << 20 /* bytes of zeros that are added at a time */
};
#define MAX_BYTES (UINT64_C(4) << 30)

static const uint8_t magic[MAGIC] = {'E', 'N', 'L', MESH_FORMAT};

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

typedef struct Mark {
    uint64_t number, member, time;
    uint8_t check[NODE_CHECK];
} Mark;

/* Reads the newer valid one of the two places. A crash may have left one of them incomplete. */
static bool read_mark(const char *path, Mark *mark)
{
    node_Bytes bytes;
    bool found = false;
    if (!node_read_file(path, 2 * PLACE, &bytes))
        return false;
    for (size_t at = 0; at + MARK <= bytes.len; at += PLACE) {
        const uint8_t *place = bytes.data + at;
        uint8_t check[NODE_CHECK];
        checksum(place, MARK_HEAD, NULL, 0, check);
        uint64_t number = node_load_le(place, 8);
        if (memcmp(check, place + MARK_HEAD, NODE_CHECK) != 0 || (found && number < mark->number))
            continue;
        found = true;
        *mark = (Mark){number, node_load_le(place + 8, 8), node_load_le(place + 16, 8), {0}};
        memcpy(mark->check, place + 24, NODE_CHECK);
    }
    node_bytes_free(&bytes);
    return found;
}

/* Returns the version of a record, or 0 if none begins here. The first version wrote "ENRL". */
static unsigned format_of(const uint8_t *from)
{
    return !memcmp(from, "ENRL", MAGIC) ? 1 : !memcmp(from, magic, MAGIC - 1) ? from[MAGIC - 1] : 0;
}

/* Returns what is wrong with the record at the beginning of `from`, or NULL. */
static const char *fault_of(node_LogReport *report, const uint8_t *from, size_t left)
{
    uint8_t check[NODE_CHECK];
    if (left < HEADER)
        return "it ends within the head of a record";
    unsigned format = format_of(from);
    if (!format)
        return "no record begins here";
    uint64_t size = node_load_le(from + MAGIC, SIZE);
    if (size > left - HEADER)
        return "it ends within a record";
    checksum(from, HEAD, from + HEADER, size, check);
    if (memcmp(check, from + HEAD, NODE_CHECK) != 0)
        return "the checksum of a record is wrong";
    report->format = format;
    if (format != MESH_FORMAT)
        return "another version of enr has written this";
    if (report->records && (node_load_le(from + MAGIC + SIZE, NUMBER) != report->last + 1 ||
                            memcmp(from + MAGIC + SIZE + NUMBER, report->check, NODE_CHECK) != 0))
        return "a record does not follow the one before";
    return NULL;
}

static bool is_blank(const uint8_t *from, size_t left)
{
    static const uint8_t zeros[HEADER];
    return !memcmp(from, zeros, left < HEADER ? left : HEADER);
}

static void read_records(const node_Bytes *file, const Mark *mark, node_LogReport *report,
                         node_Bytes *payload)
{
    while (report->bytes < file->len && !report->why) {
        const uint8_t *from = file->data + report->bytes;
        if (is_blank(from, file->len - report->bytes))
            return;
        report->why = fault_of(report, from, file->len - report->bytes);
        uint64_t number = report->why ? 0 : node_load_le(from + MAGIC + SIZE, NUMBER);
        if (number && number == mark->number && memcmp(from + HEAD, mark->check, NODE_CHECK) != 0)
            report->why = "this is not the record that was acknowledged";
        if (report->why)
            return;
        size_t size = node_load_le(from + MAGIC, SIZE);
        if (payload)
            node_bytes_append(payload, from + HEADER, size);
        if (!report->records++)
            report->first = number;
        report->last = number;
        report->bytes += HEADER + size;
        memcpy(report->check, from + HEAD, NODE_CHECK);
    }
}

static void paths(const char *directory, char *log, char *mark, size_t room)
{
    snprintf(log, room, "%s/" NODE_WAL_FILE, directory);
    snprintf(mark, room, "%s/" NODE_DURABLE_FILE, directory);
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
    Mark mark = {0};
    *report = (node_LogReport){.state = NODE_LOG_GOOD};
    paths(directory, path, mark_path, sizeof path);
    bool marked = read_mark(mark_path, &mark);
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
        report->state = NODE_LOG_NEW; /* it crashed before it acknowledged anything */
    } else if (report->format && report->format != MESH_FORMAT) {
        report->state = NODE_LOG_FOREIGN;
    } else if (!marked || report->last < mark.number) {
        report->state = NODE_LOG_DAMAGED;
        if (!report->why)
            report->why = marked ? "records are missing at the end" : "the mark is missing";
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

static bool write_mark(node_Log *log, uint64_t number, const uint8_t check[NODE_CHECK],
                       uint64_t time)
{
    uint8_t mark[MARK];
    node_store_le(mark, number, 8);
    node_store_le(mark + 8, log->member, 8);
    node_store_le(mark + 16, time, 8);
    memcpy(mark + 24, check, NODE_CHECK);
    checksum(mark, MARK_HEAD, NULL, 0, mark + MARK_HEAD);
    return write_at(log->mark, mark, MARK, number % 2 * PLACE) && fdatasync(log->mark) == 0;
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
    /* The mark is created first, because a log without a mark counts as damaged. */
    log->mark = open(log->mark_path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (log->mark >= 0 && (!fresh || write_mark(log, 0, log->check, report->time)))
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
        /* If this fails, the zeros do no harm. */
        if (log->room > log->size && ftruncate(log->file, (off_t)log->size) != 0)
            errno = 0;
        close(log->file);
    }
    if (log->mark >= 0)
        close(log->mark);
    log->file = log->mark = -1;
}

/* Writes a new file that contains only this record, and replaces the log by it. */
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

/* Adds zeros to the file, if a record would not fit into those that it has. If there is no room for
   them, the record may still fit. */
static void make_room(node_Log *log, size_t len)
{
    static const char zeros[1 << 16];
    if (log->size + len <= log->room)
        return;
    uint64_t end = log->size + len + AHEAD;
    if (log->room < log->size)
        log->room = log->size;
    while (log->room < end) {
        size_t part = end - log->room < sizeof zeros ? (size_t)(end - log->room) : sizeof zeros;
        if (!write_at(log->file, zeros, part, log->room))
            return;
        log->room += part;
    }
}

bool node_log_write(node_Log *log, bool replace, const void *data, size_t len, uint64_t time)
{
    uint8_t header[HEADER];
    node_Bytes record = {0};
    memcpy(header, magic, MAGIC);
    node_store_le(header + MAGIC, len, SIZE);
    node_store_le(header + MAGIC + SIZE, log->number + 1, NUMBER);
    memcpy(header + MAGIC + SIZE + NUMBER, log->check, NODE_CHECK);
    checksum(header, HEAD, data, len, header + HEAD);
    node_bytes_append(&record, header, HEADER);
    node_bytes_append(&record, data, len);
    if (!replace)
        make_room(log, record.len);
    bool good = replace ? replace_file(log, &record)
                        : write_at(log->file, record.data, record.len, log->size) &&
                              fdatasync(log->file) == 0;
    good = good && write_mark(log, log->number + 1, header + HEAD, time);
    if (good) {
        log->size = (replace ? 0 : log->size) + record.len;
        if (replace)
            log->room = log->size;
        log->number++;
        memcpy(log->check, header + HEAD, NODE_CHECK);
    }
    node_bytes_free(&record);
    return good;
}

bool node_log_quarantine(const char *directory)
{
    char path[4096], mark[4096], aside[4200];
    paths(directory, path, mark, sizeof path);
    snprintf(aside, sizeof aside, "%s.damaged-%lld", path, (long long)time(NULL));
    if (rename(path, aside) != 0 && errno != ENOENT)
        return false;
    return (unlink(mark) == 0 || errno == ENOENT) && node_sync_directory(path);
}
