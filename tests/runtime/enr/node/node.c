/* Tests the write-ahead log's detection of corruption, the inbox, and the verification of peer
   records. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../core/frames.h"
#include "enr/platform/net/datagram.h"
#include "enr/platform/net/inbox.h"
#include "enr/base/os/files.h"
#include "enr/platform/storage/posix_disk.h"
#include "enr/platform/storage/wal.h"

#include <economy/messages.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* ---- the log ---- */

enum { RECORDS = 6 };

typedef struct Place {
    char directory[100], log[120], mark[120];
    node_PosixDisk posix;
    node_Disk *disk;
    node_Bytes payloads;       /* the payloads of all records */
    size_t ends[RECORDS + 1];  /* where each record ends in the file */
    size_t parts[RECORDS + 1]; /* where each payload ends in `truth` */
    node_Bytes file, first_marks, last_marks;
} Place;

static void write_records(node_Log *log, Place *place, int from, int to)
{
    for (int i = from; i < to; i++) {
        char payload[40];
        int len = snprintf(payload, sizeof payload, "record %d pays %d", i, i * 1000);
        assert_true(node_log_write(log, false, payload, (size_t)len, 1000 + (uint64_t)i));
        node_bytes_append(&place->payloads, payload, (size_t)len);
        place->ends[i + 1] = log->size;
        place->parts[i + 1] = place->payloads.len;
    }
}

/* Writes a log of six records, and saves the durable index after the fourth and the last record. */
static void make_log(Place *place)
{
    node_LogReport report;
    node_Log log;
    *place = (Place){.directory = "/tmp/enr-test-XXXXXX"};
    assert_non_null(mkdtemp(place->directory));
    place->disk = node_posix_disk(&place->posix, place->directory);
    snprintf(place->log, sizeof place->log, "%s/ledger.wal", place->directory);
    snprintf(place->mark, sizeof place->mark, "%s/ledger.durable", place->directory);
    node_log_check(place->disk, 0, &report, NULL);
    assert_int_equal(report.state, NODE_LOG_NEW);
    assert_true(node_log_open(&log, place->disk, &report, 7));
    write_records(&log, place, 0, 4);
    assert_true(os_read_file(place->mark, 4096, &place->first_marks));
    write_records(&log, place, 4, RECORDS);
    node_log_close(&log);
    assert_true(os_read_file(place->mark, 4096, &place->last_marks));
    assert_true(os_read_file(place->log, 4096, &place->file));
}

static void remove_log(Place *place)
{
    unlink(place->log);
    unlink(place->mark);
    assert_int_equal(rmdir(place->directory), 0);
    node_bytes_free(&place->payloads);
    node_bytes_free(&place->file);
    node_bytes_free(&place->first_marks);
    node_bytes_free(&place->last_marks);
}

static void put_file(const char *path, const node_Bytes *bytes, size_t len)
{
    FILE *file = fopen(path, "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes->data, 1, len, file), len);
    assert_int_equal(fclose(file), 0);
}

/* Expects that the first `good` records are valid and that only their payloads are returned. */
static void expect(const Place *place, node_LogState state, int good)
{
    node_LogReport report;
    node_Bytes payload = {0};
    node_log_check(place->disk, 0, &report, &payload);
    assert_int_equal(report.state, state);
    assert_int_equal(report.records, good);
    assert_int_equal(report.bytes, place->ends[good]);
    assert_int_equal(payload.len, place->parts[good]);
    if (payload.len)
        assert_memory_equal(payload.data, place->payloads.data, payload.len);
    node_bytes_free(&payload);
}

static int record_at(const Place *place, size_t byte)
{
    int record = 0;
    while (place->ends[record + 1] <= byte)
        record++;
    return record;
}

static void test_flipped_bits(void **state)
{
    Place place;
    (void)state;
    make_log(&place);
    expect(&place, NODE_LOG_GOOD, RECORDS);
    for (size_t byte = 0; byte < place.file.len; byte++) {
        int record = record_at(&place, byte);
        place.file.data[byte] ^= (uint8_t)(1 << byte % 8);
        put_file(place.log, &place.file, place.file.len);
        place.file.data[byte] ^= (uint8_t)(1 << byte % 8);
        put_file(place.mark, &place.last_marks, place.last_marks.len);
        expect(&place, NODE_LOG_DAMAGED, record);
        /* The last two records were never acknowledged. */
        put_file(place.mark, &place.first_marks, place.first_marks.len);
        expect(&place, record < 4 ? NODE_LOG_DAMAGED : NODE_LOG_TORN, record);
    }
    remove_log(&place);
}

/* After a crash, the file still ends with its preallocated zeros. */
static void test_zeros(void **state)
{
    static const uint8_t zeros[3000];
    Place place;
    (void)state;
    make_log(&place);
    node_Bytes file = {0};
    node_bytes_append(&file, place.file.data, place.file.len);
    node_bytes_append(&file, zeros, sizeof zeros);
    for (size_t extra = 1; extra <= sizeof zeros; extra += 97) {
        put_file(place.log, &file, place.file.len + extra);
        expect(&place, NODE_LOG_GOOD, RECORDS);
    }
    file.data[place.file.len + 5] = 1; /* the beginning of a record that was not synced */
    put_file(place.log, &file, file.len);
    expect(&place, NODE_LOG_TORN, RECORDS);
    /* The last two records have vanished. */
    memset(file.data + place.ends[4], 0, file.len - place.ends[4]);
    put_file(place.log, &file, file.len);
    expect(&place, NODE_LOG_DAMAGED, 4);
    put_file(place.mark, &place.first_marks, place.first_marks.len);
    expect(&place, NODE_LOG_GOOD, 4);
    node_bytes_free(&file);
    remove_log(&place);
}

/* Another process that reads the log while it is open must find the same records. */
static void test_open_log(void **state)
{
    Place place;
    node_LogReport report;
    node_Log log;
    (void)state;
    make_log(&place);
    node_log_check(place.disk, 0, &report, NULL);
    assert_true(node_log_open(&log, place.disk, &report, 7));
    assert_true(node_log_write(&log, false, "more", 4, 5000));
    node_log_check(place.disk, 0, &report, NULL);
    assert_int_equal(report.state, NODE_LOG_GOOD);
    assert_int_equal(report.records, RECORDS + 1);
    assert_int_equal(report.bytes, log.size);
    assert_true(log.allocated > log.size);
    node_log_close(&log);
    remove_log(&place);
}

static void test_truncated(void **state)
{
    Place place;
    (void)state;
    make_log(&place);
    for (size_t len = 0; len < place.file.len; len++) {
        int records = record_at(&place, len);
        put_file(place.log, &place.file, len);
        put_file(place.mark, &place.last_marks, place.last_marks.len);
        expect(&place, NODE_LOG_DAMAGED, records);
        put_file(place.mark, &place.first_marks, place.first_marks.len);
        bool whole = len == place.ends[records];
        expect(&place,
               records < 4 ? NODE_LOG_DAMAGED
               : whole     ? NODE_LOG_GOOD
                           : NODE_LOG_TORN,
               records);
    }
    unlink(place.log);
    expect(&place, NODE_LOG_DAMAGED, 0);
    remove_log(&place);
}

/* A snapshot replaces all records, and a crash may happen before the durable index is updated. */
static void test_replaced(void **state)
{
    Place place;
    node_LogReport report;
    node_Log log;
    node_Bytes payload = {0};
    (void)state;
    make_log(&place);
    node_log_check(place.disk, 0, &report, NULL);
    assert_true(node_log_open(&log, place.disk, &report, 7));
    assert_true(node_log_write(&log, true, "state", 5, 2000));
    put_file(place.mark, &place.last_marks, place.last_marks.len);
    node_log_close(&log);
    node_log_check(place.disk, 0, &report, &payload);
    assert_int_equal(report.state, NODE_LOG_GOOD);
    assert_int_equal(report.first, RECORDS + 1);
    assert_int_equal(payload.len, 5);
    /* Once the new file has been acknowledged, finding the old file in its place is corruption. */
    assert_true(node_log_open(&log, place.disk, &report, 7));
    assert_true(node_log_write(&log, false, "more", 4, 2001));
    node_log_close(&log);
    put_file(place.log, &place.file, place.file.len);
    expect(&place, NODE_LOG_DAMAGED, RECORDS);
    node_bytes_free(&payload);
    remove_log(&place);
}

static bool refuse_sync(node_Disk *disk, int file)
{
    (void)disk;
    (void)file;
    return false;
}

/* A record beyond the durable index may not have reached the disk. */
static void test_open_syncs_unacknowledged_records(void **state)
{
    Place place;
    node_LogReport report;
    node_Log log;
    (void)state;
    make_log(&place);
    place.disk->sync = refuse_sync;
    node_log_check(place.disk, 0, &report, NULL);
    assert_true(node_log_open(&log, place.disk, &report, 7));
    node_log_close(&log);
    put_file(place.mark, &place.first_marks, place.first_marks.len);
    node_log_check(place.disk, 0, &report, NULL);
    assert_false(node_log_open(&log, place.disk, &report, 7));
    remove_log(&place);
}

/* A crash may tear one slot of the durable index. The other slot is still valid. */
static void test_torn_mark(void **state)
{
    Place place;
    node_LogReport report;
    (void)state;
    make_log(&place);
    place.last_marks.data[RECORDS % 2 * 512 + 3] ^= 1;
    put_file(place.mark, &place.last_marks, place.last_marks.len);
    node_log_check(place.disk, 0, &report, NULL);
    assert_int_equal(report.promised, RECORDS - 1);
    expect(&place, NODE_LOG_GOOD, RECORDS);
    remove_log(&place);
}

/* ---- more datagrams than the node can process ---- */

enum { TTL_MS = 5000 /* of the critical class; the other classes get 2x and 3x */ };

enum { PING = 100 /* stands for a mesh ping among the tags of economy messages */ };

/* Writes a frame with a message of this type, packed as the core packs it. */
static size_t write_message(uint32_t tag, uint8_t datagram[CORE_FRAME_MAX_BYTES])
{
    static const core_Effects none;
    static const char name[] = "0123456789abcdef0123456789abcdef";
    core_Context *core = core_context_new(&none, NULL);
    const mesh_messages_MeshMessage ping = {.tag = mesh_messages_MeshMessage_Ping};
    const economy_messages_EconomyMessage economy = {.tag = tag};
    dol_String bytes =
        tag == PING
            ? pack_frame(core, CORE_CHANNEL_mesh, dol_str(name), dol_str(name), &ping)
            : pack_frame(core, CORE_CHANNEL_economy, dol_str(name), dol_str(name), &economy);
    assert_in_range(bytes.len, 1, CORE_FRAME_MAX_BYTES);
    memcpy(datagram, bytes.data, bytes.len);
    core_context_free(core);
    return bytes.len;
}

static const uint32_t kinds[NODE_PRIORITIES] = {PING, economy_messages_EconomyMessage_Delivered,
                                                economy_messages_EconomyMessage_Report};

static void fill_inbox(node_Inbox *inbox, uint64_t now, int count)
{
    uint8_t datagram[CORE_FRAME_MAX_BYTES];
    for (int i = 0; i < NODE_PRIORITIES; i++) {
        size_t len = write_message(kinds[i], datagram);
        inbox->classes[i].ttl = (uint64_t)(i + 1) * TTL_MS;
        for (int k = 0; k < count; k++)
            node_inbox_push(inbox, now, datagram, len);
    }
}

/* Ten times as many arrive as can be processed. Each class gets its share: 4, 2 and 1 of 7. */
static void test_no_class_starves(void **state)
{
    node_Inbox *inbox = calloc(1, sizeof *inbox);
    node_Datagram queued;
    int taken[NODE_PRIORITIES] = {0}, waited = 0;
    (void)state;
    assert_non_null(inbox);
    for (uint64_t now = 1; now <= 100; now++) {
        fill_inbox(inbox, now, 23);
        for (int i = 0; i < 7; i++) {
            assert_true(node_inbox_pop(inbox, now, &queued));
            node_Priority class = node_priority(queued.data, queued.len);
            taken[class]++;
            waited = class == NODE_BACKGROUND ? 0 : waited + 1;
            assert_true(waited < 7);
            free(queued.data);
        }
    }
    assert_int_equal(taken[NODE_CRITICAL], 400);
    assert_int_equal(taken[NODE_MARKET], 200);
    assert_int_equal(taken[NODE_BACKGROUND], 100);
    /* All classes were full before the last seven were taken. */
    assert_int_equal(inbox->full, NODE_PRIORITIES * (2300 - NODE_WAITING) - 693);
    node_inbox_clear(inbox);
    free(inbox);
}

/* Each class has its own TTL. */
static void test_stale_datagrams(void **state)
{
    node_Inbox *inbox = calloc(1, sizeof *inbox);
    node_Datagram queued;
    (void)state;
    assert_non_null(inbox);
    fill_inbox(inbox, 1000, 2);
    assert_true(node_inbox_pop(inbox, 1000 + TTL_MS, &queued)); /* still in time */
    assert_int_equal(node_priority(queued.data, queued.len), NODE_CRITICAL);
    free(queued.data);
    for (int i = 0; i < 2; i++) {
        assert_true(node_inbox_pop(inbox, 1001 + 2 * TTL_MS, &queued));
        assert_int_equal(node_priority(queued.data, queued.len), NODE_BACKGROUND);
        free(queued.data);
    }
    assert_false(node_inbox_pop(inbox, 1001 + 2 * TTL_MS, &queued));
    assert_int_equal(inbox->stale, 3);
    free(inbox);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_flipped_bits),
        cmocka_unit_test(test_truncated),
        cmocka_unit_test(test_replaced),
        cmocka_unit_test(test_open_syncs_unacknowledged_records),
        cmocka_unit_test(test_torn_mark),
        cmocka_unit_test(test_zeros),
        cmocka_unit_test(test_open_log),
        cmocka_unit_test(test_no_class_starves),
        cmocka_unit_test(test_stale_datagrams)};
    return sodium_init() < 0 ? 2 : cmocka_run_group_tests(tests, NULL, NULL);
}
