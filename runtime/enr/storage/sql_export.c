#include "enr/storage/sql_export.h"

#include "enr/common/bytes.h"

#include <sqlite3.h>
#include <stdlib.h>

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
    sqlite3 *file;
    sqlite3_stmt *add_request, *add_account, *count_pages, *drop_requests;
    uint64_t max_pages;
    dol_Context *ctx;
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

node_SqlExport *node_sql_export_open(uv_loop_t *loop, const char *path, uint64_t max_bytes,
                                     const char **why)
{
    node_SqlExport *sql = node_alloc(1, sizeof *sql);
    sql->loop = loop;
    sql->work.data = sql;
    sql->max_pages = max_bytes / PAGE_BYTES;
    sql->ctx = dol_context_new(NULL);
    if (sql->ctx && sqlite3_open(path, &sql->file) == SQLITE_OK &&
        sqlite3_exec(sql->file, schema, NULL, NULL, NULL) == SQLITE_OK && can_shrink(sql->file) &&
        prepare(sql, "INSERT OR IGNORE INTO requests VALUES (?, ?, ?, ?, ?)", &sql->add_request) &&
        prepare(sql, "INSERT INTO accounts VALUES (?, ?)", &sql->add_account) &&
        prepare(sql, count_pages, &sql->count_pages) &&
        prepare(sql, drop_requests, &sql->drop_requests))
        return sql;
    *why = sql->file ? sqlite3_errstr(sqlite3_errcode(sql->file)) : "out of memory";
    node_sql_export_close(sql);
    return NULL;
}

void node_sql_export_close(node_SqlExport *sql)
{
    if (!sql)
        return;
    sqlite3_finalize(sql->add_request);
    sqlite3_finalize(sql->add_account);
    sqlite3_finalize(sql->count_pages);
    sqlite3_finalize(sql->drop_requests);
    sqlite3_close(sql->file);
    if (sql->ctx)
        dol_context_free(sql->ctx);
    node_bytes_free(&sql->waiting);
    node_bytes_free(&sql->entries);
    node_bytes_free(&sql->accounts);
    free(sql);
}

/* ---- worker thread ---- */

static void bind_text(sqlite3_stmt *statement, int parameter, dol_String text)
{
    sqlite3_bind_text(statement, parameter, text.data, (int)text.len, SQLITE_TRANSIENT);
}

static void run(sqlite3_stmt *statement)
{
    sqlite3_step(statement);
    sqlite3_reset(statement);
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
        run(add);
    }
}

/* Deletes the oldest requests until at most 90% of the limit is used, which leaves space for the
   next transaction. */
static void drop_old(const node_SqlExport *sql)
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
        run(sql->drop_requests);
    }
    if (pages > sql->max_pages) /* the limit has been lowered */
        sqlite3_exec(sql->file, "PRAGMA incremental_vacuum", NULL, NULL, NULL);
}

static void write_accounts(node_SqlExport *sql)
{
    const node_Bytes *accounts = &sql->accounts;
    sqlite3_exec(sql->file, "DELETE FROM accounts", NULL, NULL, NULL);
    for (size_t at = 0; at < accounts->len;) {
        dol_String name = {(char *)accounts->data + at + 12,
                           node_load_le(accounts->data + at + 8, 4)};
        sqlite3_bind_int64(sql->add_account, 2,
                           (sqlite3_int64)node_load_le(accounts->data + at, 8));
        bind_text(sql->add_account, 1, name);
        run(sql->add_account);
        at += 12 + name.len;
    }
}

static void write_all(uv_work_t *work)
{
    node_SqlExport *sql = work->data;
    const node_Bytes *entries = &sql->entries;
    size_t written = 0;
    sqlite3_exec(sql->file, "BEGIN IMMEDIATE", NULL, NULL, NULL);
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
        sqlite3_exec(sql->file, "COMMIT; BEGIN IMMEDIATE", NULL, NULL, NULL);
        written = at;
    }
    drop_old(sql);
    write_accounts(sql);
    sqlite3_exec(sql->file, "COMMIT", NULL, NULL, NULL);
}

/* ---- event loop thread ---- */

static void on_written(uv_work_t *work, int status)
{
    node_SqlExport *sql = work->data;
    (void)status;
    sql->busy = false;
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
