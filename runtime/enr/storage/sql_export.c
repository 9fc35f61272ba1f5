#include "enr/storage/sql_export.h"

#include "enr/common/bytes.h"

#include <sqlite3.h>
#include <stdlib.h>

enum {
    MAX_WAITING = 256 << 20, /* bytes of waiting entries; further entries are left out */
    STEP = 1 << 20,          /* bytes of entries that are written at a time */
    DROPS = 50,              /* how often old orders are removed after each step */
    PAGE = 4096
};

struct node_SqlExport {
    uv_loop_t *loop;
    uv_work_t work;
    bool busy;
    node_Bytes waiting; /* entries: index (8), length (4), bytes */
    /* The data of the thread. An element of `accounts` is: credits (8), length (4), name. */
    node_Bytes entries, accounts;
    sqlite3 *file;
    sqlite3_stmt *add_order, *add_account, *count_pages, *drop_orders;
    uint64_t most_pages;
    dol_Context *ctx;
};

/* The settings make sure that writing does not wait for the disk, and that readers do not wait for
   the node. A file that has become larger than it may be shrinks again. */
static const char schema[] =
    "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;"
    "PRAGMA journal_size_limit = 4000000; PRAGMA synchronous = OFF; PRAGMA busy_timeout = 50;"
    "CREATE TABLE IF NOT EXISTS accounts (node TEXT PRIMARY KEY, credits INTEGER) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS requests (entry INTEGER, place INTEGER, at INTEGER, node TEXT,"
    " command TEXT, PRIMARY KEY (entry, place)) WITHOUT ROWID;";

/* The size of the file in pages, and the number of those that contain nothing. */
static const char count_pages[] =
    "SELECT page_count, freelist_count FROM pragma_page_count, pragma_freelist_count";

/* Removes the oldest hundredth of the entries, but at least one. */
static const char drop_orders[] =
    "DELETE FROM requests WHERE entry <= (SELECT min(entry) + (max(entry) - min(entry)) / 100"
    " FROM requests)";

static bool prepare(const node_SqlExport *view, const char *text, sqlite3_stmt **statement)
{
    return sqlite3_prepare_v2(view->file, text, -1, statement, NULL) == SQLITE_OK;
}

/* Files of earlier versions cannot shrink before they have been written anew. */
static bool can_shrink(sqlite3 *file)
{
    sqlite3_stmt *question;
    if (sqlite3_prepare_v2(file, "PRAGMA auto_vacuum", -1, &question, NULL) != SQLITE_OK)
        return false;
    bool can = sqlite3_step(question) == SQLITE_ROW && sqlite3_column_int(question, 0) != 0;
    sqlite3_finalize(question);
    return can || sqlite3_exec(file, "PRAGMA auto_vacuum = INCREMENTAL; VACUUM", NULL, NULL,
                               NULL) == SQLITE_OK;
}

node_SqlExport *node_sql_export_open(uv_loop_t *loop, const char *path, uint64_t most,
                                     const char **why)
{
    node_SqlExport *view = node_alloc(1, sizeof *view);
    view->loop = loop;
    view->work.data = view;
    view->most_pages = most / PAGE;
    view->ctx = dol_context_new(NULL);
    if (view->ctx && sqlite3_open(path, &view->file) == SQLITE_OK &&
        sqlite3_exec(view->file, schema, NULL, NULL, NULL) == SQLITE_OK && can_shrink(view->file) &&
        prepare(view, "INSERT OR IGNORE INTO requests VALUES (?, ?, ?, ?, ?)", &view->add_order) &&
        prepare(view, "INSERT INTO accounts VALUES (?, ?)", &view->add_account) &&
        prepare(view, count_pages, &view->count_pages) &&
        prepare(view, drop_orders, &view->drop_orders))
        return view;
    *why = view->file ? sqlite3_errstr(sqlite3_errcode(view->file)) : "out of memory";
    node_sql_export_close(view);
    return NULL;
}

void node_sql_export_close(node_SqlExport *view)
{
    if (!view)
        return;
    sqlite3_finalize(view->add_order);
    sqlite3_finalize(view->add_account);
    sqlite3_finalize(view->count_pages);
    sqlite3_finalize(view->drop_orders);
    sqlite3_close(view->file);
    if (view->ctx)
        dol_context_free(view->ctx);
    node_bytes_free(&view->waiting);
    node_bytes_free(&view->entries);
    node_bytes_free(&view->accounts);
    free(view);
}

/* ---- in the thread ---- */

static void bind_text(sqlite3_stmt *statement, int place, dol_String text)
{
    sqlite3_bind_text(statement, place, text.data, (int)text.len, SQLITE_TRANSIENT);
}

static void run(sqlite3_stmt *statement)
{
    sqlite3_step(statement);
    sqlite3_reset(statement);
}

typedef struct Entry {
    node_SqlExport *view;
    uint64_t index;
    dol_String bytes;
} Entry;

static void add_orders(dol_Context *ctx, void *data)
{
    const Entry *entry = data;
    sqlite3_stmt *add = entry->view->add_order;
    mesh_wire_Batch batch;
    dol_unpack(ctx, &mesh_wire_Batch_type, entry->bytes, &batch);
    for (uint32_t i = 0; i < batch.orders.len; i++) {
        const mesh_wire_LedgerRequest *order = &batch.orders.data[i];
        sqlite3_bind_int64(add, 1, (sqlite3_int64)entry->index);
        sqlite3_bind_int64(add, 2, i);
        sqlite3_bind_int64(add, 3, (sqlite3_int64)batch.at.ms);
        bind_text(add, 4, order->by.value);
        bind_text(add, 5, dol_json_write(ctx, &enr_commands_LedgerCommand_type, &order->command));
        run(add);
    }
}

/* Removes the oldest orders if the file is nearly full. The rest is room for the next step. */
static void drop_old(const node_SqlExport *view)
{
    uint64_t pages = 0, empty = 0;
    for (int i = 0; i < DROPS; i++) {
        if (sqlite3_step(view->count_pages) == SQLITE_ROW) {
            pages = (uint64_t)sqlite3_column_int64(view->count_pages, 0);
            empty = (uint64_t)sqlite3_column_int64(view->count_pages, 1);
        }
        sqlite3_reset(view->count_pages);
        if (pages - empty <= view->most_pages / 10 * 9)
            break;
        run(view->drop_orders);
    }
    if (pages > view->most_pages) /* the limit was higher before */
        sqlite3_exec(view->file, "PRAGMA incremental_vacuum", NULL, NULL, NULL);
}

static void write_accounts(node_SqlExport *view)
{
    const node_Bytes *accounts = &view->accounts;
    sqlite3_exec(view->file, "DELETE FROM accounts", NULL, NULL, NULL);
    for (size_t at = 0; at < accounts->len;) {
        dol_String name = {(char *)accounts->data + at + 12,
                           node_load_le(accounts->data + at + 8, 4)};
        sqlite3_bind_int64(view->add_account, 2,
                           (sqlite3_int64)node_load_le(accounts->data + at, 8));
        bind_text(view->add_account, 1, name);
        run(view->add_account);
        at += 12 + name.len;
    }
}

static void write_all(uv_work_t *work)
{
    node_SqlExport *view = work->data;
    const node_Bytes *entries = &view->entries;
    size_t written = 0;
    sqlite3_exec(view->file, "BEGIN IMMEDIATE", NULL, NULL, NULL);
    for (size_t at = 0; at < entries->len;) {
        Entry entry = {view,
                       node_load_le(entries->data + at, 8),
                       {(char *)entries->data + at + 12, node_load_le(entries->data + at + 8, 4)}};
        /* Entries that nodes refuse are left out. */
        dol_call(view->ctx, NULL, add_orders, &entry);
        dol_context_reset(view->ctx);
        at += 12 + entry.bytes.len;
        if (at - written < STEP)
            continue;
        drop_old(view);
        sqlite3_exec(view->file, "COMMIT; BEGIN IMMEDIATE", NULL, NULL, NULL);
        written = at;
    }
    drop_old(view);
    write_accounts(view);
    sqlite3_exec(view->file, "COMMIT", NULL, NULL, NULL);
}

/* ---- beside it ---- */

static void on_written(uv_work_t *work, int status)
{
    node_SqlExport *view = work->data;
    (void)status;
    view->busy = false;
    node_bytes_free(&view->entries);
    node_bytes_free(&view->accounts);
}

static void add_part(node_Bytes *bytes, uint64_t number, dol_String text)
{
    uint8_t head[12];
    node_store_le(head, number, 8);
    node_store_le(head + 8, text.len, 4);
    node_bytes_append(bytes, head, sizeof head);
    node_bytes_append(bytes, text.data, text.len);
}

void node_sql_export_entry(node_SqlExport *view, uint64_t index, dol_String entry)
{
    if (view->waiting.len < MAX_WAITING)
        add_part(&view->waiting, index, entry);
}

bool node_sql_export_update(node_SqlExport *view, const node_status_NodeStatus *node_status)
{
    const dol_List owned = {node_status->owned.entries, node_status->owned.len,
                            node_status->owned.cap};
    if (view->busy)
        return false;
    for (uint32_t i = 0; i < owned.len; i++) {
        const dol_Map_enr_types_NodeId_enr_core_Credits_entry *entry =
            dol_get(owned, i, sizeof *entry);
        add_part(&view->accounts, entry->value.amount, entry->key.value);
    }
    view->entries = view->waiting;
    view->waiting = (node_Bytes){0};
    view->busy = true;
    uv_queue_work(view->loop, &view->work, write_all, on_written);
    return true;
}
