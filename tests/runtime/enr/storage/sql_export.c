/* Tests that the SQL export retains the latest requests and stays within its size limit. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/platform/storage/sql_export.h"

#include <node/status.h>

#include <fcntl.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    PAYMENTS = 1000,
    ENTRIES = 500,
    AT_ONCE = 25, /* about 60 kB for each entry, so 30 MB in all */
    LIMIT = 8 << 20,
    LOWER = 4 << 20
};

typedef struct File {
    char directory[40], path[60];
    uv_loop_t loop;
    node_SqlExport *view;
    dol_Context *ctx;
    uint64_t last; /* the latest entry */
    dol_String entry;
    unsigned rebuilds, failures;
} File;

static void on_problem(void *user, bool is_rebuilt, const char *why)
{
    File *file = user;
    assert_true(*why);
    file->rebuilds += is_rebuilt;
    file->failures += !is_rebuilt;
}

static void open_file(File *file, uint64_t most)
{
    file->view = node_sql_export_open(&file->loop, file->path, most, on_problem, file);
    assert_non_null(file->view);
}

/* Builds a log entry with one request of many payments. */
static void make_entry(dol_Context *ctx, void *data)
{
    static enr_accounts_Payment payments[PAYMENTS];
    File *file = data;
    for (uint64_t i = 0; i < PAYMENTS; i++)
        payments[i] =
            (enr_accounts_Payment){.to = {dol_str("0123456789abcdef")}, .amount = {1000 + i}};
    ledger_messages_LedgerRequest order = {.by = {dol_str("payer")},
                                           .number = 1,
                                           .authority = {.tag = enr_commands_Authority_Writer},
                                           .command = {.tag = enr_commands_LedgerCommand_PayAll}};
    order.command.as.PayAll._0 = order.by;
    order.command.as.PayAll._1 = (dol_List_enr_accounts_Payment){payments, PAYMENTS, 0};
    ledger_messages_Batch batch = {.wall = {1}, .requests = {&order, 1, 0}};
    file->entry = dol_pack(ctx, &ledger_messages_Batch_type, &batch);
}

/* Writes new entries, and waits until they are in the file. */
static void write_entries(File *file, unsigned count)
{
    const node_status_NodeStatus node_status = {0};
    for (unsigned i = 0; i < count; i++)
        node_sql_export_entry(file->view, ++file->last, file->entry);
    assert_true(node_sql_export_update(file->view, &node_status));
    uv_run(&file->loop, UV_RUN_DEFAULT);
}

static uint64_t size_of(const File *file)
{
    struct stat info;
    assert_int_equal(stat(file->path, &info), 0);
    return (uint64_t)info.st_size;
}

static int64_t ask(const File *file, const char *question)
{
    sqlite3 *reader;
    sqlite3_stmt *statement;
    assert_int_equal(sqlite3_open(file->path, &reader), SQLITE_OK);
    assert_int_equal(sqlite3_prepare_v2(reader, question, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    int64_t answer = sqlite3_column_int64(statement, 0);
    sqlite3_finalize(statement);
    sqlite3_close(reader);
    return answer;
}

static void test_limit(void **state)
{
    File file = {.directory = "/tmp/enr-test-XXXXXX", .ctx = dol_context_new(NULL)};
    (void)state;
    assert_non_null(mkdtemp(file.directory));
    snprintf(file.path, sizeof file.path, "%s/ledger.sqlite", file.directory);
    uv_loop_init(&file.loop);
    assert_true(dol_call(file.ctx, NULL, make_entry, &file));
    open_file(&file, LIMIT);
    for (unsigned i = 0; i < ENTRIES; i += AT_ONCE) {
        write_entries(&file, AT_ONCE);
        assert_in_range(size_of(&file), 1, LIMIT);
    }
    /* The latest entries are present without gaps, and fill at least 60% of the limit. */
    assert_int_equal(ask(&file, "SELECT max(entry) FROM requests"), ENTRIES);
    assert_int_equal(ask(&file, "SELECT max(entry) - min(entry) + 1 - count(*) FROM requests"), 0);
    assert_in_range(ask(&file, "SELECT sum(length(command)) FROM requests"), LIMIT / 10 * 6, LIMIT);
    node_sql_export_close(file.view);

    open_file(&file, LOWER);
    for (int i = 0; i < 3; i++)
        write_entries(&file, 1);
    node_sql_export_close(file.view);
    assert_in_range(size_of(&file), 1, LOWER);
    assert_int_equal(ask(&file, "SELECT max(entry) FROM requests"), ENTRIES + 3);

    uv_loop_close(&file.loop);
    dol_context_free(file.ctx);
    unlink(file.path);
    assert_int_equal(rmdir(file.directory), 0);
}

/* A database that was created without auto_vacuum must shrink too. */
static void test_old_file(void **state)
{
    static const char old[] =
        "CREATE TABLE requests (entry INTEGER, place INTEGER, at INTEGER, node TEXT, command TEXT,"
        " PRIMARY KEY (entry, place)) WITHOUT ROWID;"
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)"
        " INSERT INTO requests SELECT i, 0, 0, '', hex(zeroblob(8000)) FROM n";
    File file = {.directory = "/tmp/enr-test-XXXXXX", .ctx = dol_context_new(NULL), .last = 1000};
    sqlite3 *writer;
    (void)state;
    assert_non_null(mkdtemp(file.directory));
    snprintf(file.path, sizeof file.path, "%s/ledger.sqlite", file.directory);
    uv_loop_init(&file.loop);
    assert_true(dol_call(file.ctx, NULL, make_entry, &file));
    assert_int_equal(sqlite3_open(file.path, &writer), SQLITE_OK);
    assert_int_equal(sqlite3_exec(writer, old, NULL, NULL, NULL), SQLITE_OK);
    sqlite3_close(writer);
    assert_in_range(size_of(&file), 2 * LOWER, 1 << 30);

    open_file(&file, LOWER);
    for (int i = 0; i < 6; i++)
        write_entries(&file, 1);
    node_sql_export_close(file.view);
    assert_in_range(size_of(&file), 1, LOWER);
    assert_int_equal(ask(&file, "SELECT max(entry) FROM requests"), 1006);

    uv_loop_close(&file.loop);
    dol_context_free(file.ctx);
    unlink(file.path);
    assert_int_equal(rmdir(file.directory), 0);
}

static void overwrite_page(const File *file, uint64_t page)
{
    char garbage[4096];
    int fd = open(file->path, O_WRONLY);
    memset(garbage, 0x5a, sizeof garbage);
    assert_int_equal(pwrite(fd, garbage, sizeof garbage, (off_t)(page * sizeof garbage)),
                     sizeof garbage);
    close(fd);
}

/* The pages are the header, the roots of both tables, and a part of an old request. */
static void test_damage(void **state)
{
    static const uint64_t pages[] = {0, 2, 3, 20};
    File file = {.directory = "/tmp/enr-test-XXXXXX", .ctx = dol_context_new(NULL)};
    char damaged[80];
    (void)state;
    assert_non_null(mkdtemp(file.directory));
    snprintf(file.path, sizeof file.path, "%s/ledger.sqlite", file.directory);
    snprintf(damaged, sizeof damaged, "%s.damaged", file.path);
    uv_loop_init(&file.loop);
    assert_true(dol_call(file.ctx, NULL, make_entry, &file));

    assert_int_equal(mkdir(file.path, 0700), 0); /* prevents opening */
    open_file(&file, LIMIT);
    write_entries(&file, 1);
    assert_int_equal(file.failures, 1);
    assert_int_equal(rmdir(file.path), 0);

    for (unsigned i = 0; i < DOL_COUNT(pages); i++) {
        write_entries(&file, 10);
        assert_int_equal(file.rebuilds, i);
        node_sql_export_close(file.view);
        overwrite_page(&file, pages[i]);
        open_file(&file, LIMIT);
        write_entries(&file, 1);
        assert_int_equal(file.rebuilds, i + 1);
        assert_int_equal(ask(&file, "SELECT min(entry) FROM requests"), file.last);
        assert_int_equal(unlink(damaged), 0);
    }
    node_sql_export_close(file.view);
    uv_loop_close(&file.loop);
    dol_context_free(file.ctx);
    unlink(file.path);
    assert_int_equal(rmdir(file.directory), 0);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {cmocka_unit_test(test_limit),
                                              cmocka_unit_test(test_old_file),
                                              cmocka_unit_test(test_damage)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
