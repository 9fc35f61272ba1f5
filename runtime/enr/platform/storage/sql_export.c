#include "enr/platform/storage/sql_export.h"

#include "enr/base/common/bytes.h"

#include <node/status.h>

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    /* if the backlog exceeds this size, new entries are not exported */
    MAX_BACKLOG_BYTES = 256 << 20,
    TRANSACTION_BYTES = 1 << 20, /* entries written per transaction */
    MAX_DELETIONS = 50,          /* maximum deletions of old requests per transaction */
    PAGE_BYTES = 4096
};

struct node_SqlExport {
    uv_loop_t *loop;
    uv_work_t work;
    bool busy;
    node_Bytes waiting; /* queued log entries, each as index (8 bytes), length (4 bytes) and data */
    /* The worker thread owns these buffers while `busy` is set. Each account is stored as credits
       (8 bytes), name length (4 bytes) and name. */
    node_Bytes entries, accounts;
    char *path;
    sqlite3 *file; /* NULL if the file could not be opened */
    sqlite3_stmt *add_request, *add_account, *count_pages, *drop_requests;
    uint64_t max_pages;
    dol_Context *ctx;
    bool is_checked; /* every page of the file has been checked since it was opened */
    int damage;      /* the SQLite error that has shown the open file to be damaged, or 0 */
    /* What has to be reported: the error that caused a rebuild, and the error of the latest attempt
       to open the file. */
    int rebuilt_after, open_error;
    int reported_error; /* the last `open_error` that was reported */
    node_SqlReport *report;
    void *user;
};

/* The database schema. The pragmas ensure that writes do not wait for the disk, that the node does
   not block readers, and that the file can shrink when its size limit is lowered. */
static const char schema[] =
    "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;"
    "PRAGMA journal_size_limit = 4000000; PRAGMA synchronous = OFF; PRAGMA busy_timeout = 50;"
    "CREATE TABLE IF NOT EXISTS accounts (node TEXT PRIMARY KEY, credits INTEGER) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS requests (entry INTEGER, place INTEGER, at INTEGER, node TEXT,"
    " command TEXT, PRIMARY KEY (entry, place)) WITHOUT ROWID;";

/* The total number of pages, and the number of free pages. */
static const char count_pages[] =
    "SELECT page_count, freelist_count FROM pragma_page_count, pragma_freelist_count";

/* Deletes the requests that belong to the oldest 1% of the log entries, and to at least one
   entry. */
static const char drop_requests[] =
    "DELETE FROM requests WHERE entry <= (SELECT min(entry) + (max(entry) - min(entry)) / 100"
    " FROM requests)";

static bool prepare(const node_SqlExport *sql, const char *text, sqlite3_stmt **statement)
{
    return sqlite3_prepare_v2(sql->file, text, -1, statement, NULL) == SQLITE_OK;
}

/* Ensures that auto_vacuum is on. Enabling it in an existing database requires a VACUUM. */
static bool can_shrink(sqlite3 *file)
{
    sqlite3_stmt *query;
    if (sqlite3_prepare_v2(file, "PRAGMA auto_vacuum", -1, &query, NULL) != SQLITE_OK)
        return false;
    bool can = sqlite3_step(query) == SQLITE_ROW && sqlite3_column_int(query, 0) != 0;
    sqlite3_finalize(query);
    return can || sqlite3_exec(file, "PRAGMA auto_vacuum = INCREMENTAL; VACUUM", NULL, NULL,
                               NULL) == SQLITE_OK;
}

static void disconnect(node_SqlExport *sql)
{
    sqlite3_stmt **statements[] = {&sql->add_request, &sql->add_account, &sql->count_pages,
                                   &sql->drop_requests};
    for (size_t i = 0; i < DOL_COUNT(statements); i++) {
        sqlite3_finalize(*statements[i]);
        *statements[i] = NULL;
    }
    sqlite3_close(sql->file);
    sql->file = NULL;
}

/* Opens or creates the file, and returns an SQLite result code. */
static int connect_once(node_SqlExport *sql)
{
    if (sqlite3_open(sql->path, &sql->file) == SQLITE_OK &&
        sqlite3_exec(sql->file, schema, NULL, NULL, NULL) == SQLITE_OK && can_shrink(sql->file) &&
        prepare(sql, "INSERT OR IGNORE INTO requests VALUES (?, ?, ?, ?, ?)", &sql->add_request) &&
        prepare(sql, "INSERT INTO accounts VALUES (?, ?)", &sql->add_account) &&
        prepare(sql, count_pages, &sql->count_pages) &&
        prepare(sql, drop_requests, &sql->drop_requests))
        return SQLITE_OK;
    int error = sqlite3_errcode(sql->file);
    disconnect(sql);
    return error == SQLITE_OK ? SQLITE_CANTOPEN : error;
}

/* Moves a damaged file aside, replacing any earlier one, and creates an empty database. */
static void rebuild(node_SqlExport *sql, int damage)
{
    static const char *const journals[] = {"-wal", "-shm", "-journal"};
    size_t size = strlen(sql->path) + sizeof ".damaged";
    char *other = node_alloc(size, 1);
    disconnect(sql);
    for (size_t i = 0; i < DOL_COUNT(journals); i++) {
        snprintf(other, size, "%s%s", sql->path, journals[i]);
        unlink(other);
    }
    snprintf(other, size, "%s.damaged", sql->path);
    if (rename(sql->path, other) == 0)
        sql->rebuilt_after = damage;
    free(other);
    sql->damage = 0;
    sql->open_error = connect_once(sql);
}

static void connect_file(node_SqlExport *sql)
{
    int error = sql->open_error = connect_once(sql);
    sql->is_checked = false;
    /* SQLITE_ERROR means that the tables have other columns, or that the file format is unknown. A
       header with an unknown write version makes the file read-only. */
    if (error == SQLITE_CORRUPT || error == SQLITE_NOTADB || error == SQLITE_ERROR ||
        error == SQLITE_READONLY)
        rebuild(sql, error);
}

static void report_problems(node_SqlExport *sql)
{
    if (sql->rebuilt_after)
        sql->report(sql->user, true, sqlite3_errstr(sql->rebuilt_after));
    if (sql->open_error && sql->open_error != sql->reported_error)
        sql->report(sql->user, false, sqlite3_errstr(sql->open_error));
    sql->rebuilt_after = 0;
    sql->reported_error = sql->open_error;
}

node_SqlExport *node_sql_export_open(uv_loop_t *loop, const char *path, uint64_t max_bytes,
                                     node_SqlReport *report, void *user)
{
    dol_Context *ctx = dol_context_new(NULL);
    if (!ctx)
        return NULL;
    node_SqlExport *sql = node_alloc(1, sizeof *sql);
    *sql = (node_SqlExport){.loop = loop,
                            .path = memcpy(node_alloc(strlen(path) + 1, 1), path, strlen(path)),
                            .max_pages = max_bytes / PAGE_BYTES,
                            .ctx = ctx,
                            .report = report,
                            .user = user};
    sql->work.data = sql;
    connect_file(sql);
    report_problems(sql);
    return sql;
}

void node_sql_export_close(node_SqlExport *sql)
{
    if (!sql)
        return;
    disconnect(sql);
    dol_context_free(sql->ctx);
    node_bytes_free(&sql->waiting);
    node_bytes_free(&sql->entries);
    node_bytes_free(&sql->accounts);
    free(sql->path);
    free(sql);
}

/* ---- worker thread ---- */

static void bind_text(sqlite3_stmt *statement, int parameter, dol_String text)
{
    sqlite3_bind_text(statement, parameter, text.data, (int)text.len, SQLITE_TRANSIENT);
}

static void note_result(node_SqlExport *sql, int result)
{
    if (result == SQLITE_CORRUPT || result == SQLITE_NOTADB)
        sql->damage = result;
}

static void run(node_SqlExport *sql, sqlite3_stmt *statement)
{
    note_result(sql, sqlite3_step(statement));
    sqlite3_reset(statement);
}

static void execute(node_SqlExport *sql, const char *text)
{
    note_result(sql, sqlite3_exec(sql->file, text, NULL, NULL, NULL));
}

static int on_check_result(void *sql, int count, char **values, char **names)
{
    (void)names;
    if (count != 1 || !values[0] || strcmp(values[0], "ok") != 0)
        note_result(sql, SQLITE_CORRUPT);
    return 0;
}

typedef struct Entry {
    node_SqlExport *sql;
    uint64_t index;
    dol_String bytes;
} Entry;

static void add_requests(dol_Context *ctx, void *data)
{
    const Entry *entry = data;
    sqlite3_stmt *add = entry->sql->add_request;
    ledger_messages_Batch batch;
    core_decode(ctx, &ledger_messages_Batch_type, entry->bytes, &batch);
    for (uint32_t i = 0; i < batch.requests.len; i++) {
        const ledger_messages_LedgerRequest *request = &batch.requests.data[i];
        sqlite3_bind_int64(add, 1, (sqlite3_int64)entry->index);
        sqlite3_bind_int64(add, 2, i);
        sqlite3_bind_int64(add, 3, (sqlite3_int64)batch.wall.ms);
        bind_text(add, 4, request->by.value);
        bind_text(add, 5, dol_json_write(ctx, &enr_commands_LedgerCommand_type, &request->command));
        run(entry->sql, add);
    }
}

/* Deletes the oldest requests until at most 90% of the limit is used, which leaves space for the
   next transaction. */
static void drop_old(node_SqlExport *sql)
{
    uint64_t pages = 0, empty = 0;
    for (int i = 0; i < MAX_DELETIONS; i++) {
        if (sqlite3_step(sql->count_pages) == SQLITE_ROW) {
            pages = (uint64_t)sqlite3_column_int64(sql->count_pages, 0);
            empty = (uint64_t)sqlite3_column_int64(sql->count_pages, 1);
        }
        sqlite3_reset(sql->count_pages);
        if (pages - empty <= sql->max_pages / 10 * 9)
            break;
        run(sql, sql->drop_requests);
    }
    if (pages > sql->max_pages) /* the limit has been lowered */
        execute(sql, "PRAGMA incremental_vacuum");
}

static void write_accounts(node_SqlExport *sql)
{
    const node_Bytes *accounts = &sql->accounts;
    execute(sql, "DELETE FROM accounts");
    for (size_t at = 0; at < accounts->len;) {
        dol_String name = {(char *)accounts->data + at + 12,
                           node_load_le(accounts->data + at + 8, 4)};
        sqlite3_bind_int64(sql->add_account, 2,
                           (sqlite3_int64)node_load_le(accounts->data + at, 8));
        bind_text(sql->add_account, 1, name);
        run(sql, sql->add_account);
        at += 12 + name.len;
    }
}

static void write_pending(node_SqlExport *sql)
{
    const node_Bytes *entries = &sql->entries;
    size_t written = 0;
    execute(sql, "BEGIN IMMEDIATE");
    for (size_t at = 0; at < entries->len;) {
        Entry entry = {sql,
                       node_load_le(entries->data + at, 8),
                       {(char *)entries->data + at + 12, node_load_le(entries->data + at + 8, 4)}};
        /* Skip an entry that cannot be decoded, just as the ledger replicas do. */
        dol_call(sql->ctx, NULL, add_requests, &entry);
        dol_context_reset(sql->ctx);
        at += 12 + entry.bytes.len;
        if (at - written < TRANSACTION_BYTES)
            continue;
        drop_old(sql);
        execute(sql, "COMMIT; BEGIN IMMEDIATE");
        written = at;
    }
    drop_old(sql);
    write_accounts(sql);
    execute(sql, "COMMIT");
}

static void write_all(uv_work_t *work)
{
    node_SqlExport *sql = work->data;
    if (!sql->file)
        connect_file(sql);
    if (!sql->file)
        return;
    /* Writes touch only the newest pages, so they would miss damage in older ones. */
    if (!sql->is_checked)
        note_result(sql,
                    sqlite3_exec(sql->file, "PRAGMA quick_check(1)", on_check_result, sql, NULL));
    sql->is_checked = true;
    if (!sql->damage)
        write_pending(sql);
    if (!sql->damage)
        return;
    rebuild(sql, sql->damage);
    if (sql->file)
        write_pending(sql);
}

/* ---- event loop thread ---- */

static void on_written(uv_work_t *work, int status)
{
    node_SqlExport *sql = work->data;
    (void)status;
    sql->busy = false;
    report_problems(sql);
    node_bytes_free(&sql->entries);
    node_bytes_free(&sql->accounts);
}

static void add_part(node_Bytes *bytes, uint64_t number, dol_String text)
{
    uint8_t head[12];
    node_store_le(head, number, 8);
    node_store_le(head + 8, text.len, 4);
    node_bytes_append(bytes, head, sizeof head);
    node_bytes_append(bytes, text.data, text.len);
}

void node_sql_export_entry(node_SqlExport *sql, uint64_t index, dol_String entry)
{
    if (sql->waiting.len < MAX_BACKLOG_BYTES)
        add_part(&sql->waiting, index, entry);
}

bool node_sql_export_update(node_SqlExport *sql, const node_status_NodeStatus *node_status)
{
    const dol_List owned = {node_status->balances.entries, node_status->balances.len,
                            node_status->balances.cap};
    if (sql->busy)
        return false;
    for (uint32_t i = 0; i < owned.len; i++) {
        const dol_Map_enr_types_NodeId_enr_core_Credits_entry *entry =
            dol_get(owned, i, sizeof *entry);
        add_part(&sql->accounts, entry->value.amount, entry->key.value);
    }
    sql->entries = sql->waiting;
    sql->waiting = (node_Bytes){0};
    sql->busy = true;
    uv_queue_work(sql->loop, &sql->work, write_all, on_written);
    return true;
}
