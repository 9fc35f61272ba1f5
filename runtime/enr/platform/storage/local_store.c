#include "enr/platform/storage/local_store.h"

#include "enr/base/os/files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COPY_TIMEOUT_MS = 30000 };

struct node_LocalStore {
    sqlite3 *db; /* NULL until it is needed */
    char path[PATH_MAX], log_path[PATH_MAX], error[200];
    bool is_write_failing;
};

static const char schema[] = "PRAGMA busy_timeout = 200;"
                             "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
                             "PRAGMA fullfsync = ON;" /* for macOS; see os_sync */
                             "CREATE TABLE IF NOT EXISTS entries (space TEXT, key TEXT, value BLOB,"
                             " PRIMARY KEY (space, key))";

node_LocalStore *node_local_open(const char *directory)
{
    node_LocalStore *store = node_alloc(1, sizeof *store);
    snprintf(store->path, sizeof store->path, "%s/local.db", directory);
    snprintf(store->log_path, sizeof store->log_path, "%s/local.db-wal", directory);
    return store;
}

/* SQLite has no locks on this file, so closing another descriptor of it releases none. */
const char *node_local_log_path(const node_LocalStore *store)
{
    return store->log_path;
}

void node_local_close(node_LocalStore *store)
{
    if (store)
        sqlite3_close(store->db);
    free(store);
}

const char *node_local_error(const node_LocalStore *store)
{
    return store->error;
}

static bool fail(node_LocalStore *store, const char *why)
{
    snprintf(store->error, sizeof store->error, "local.db: %s", why);
    return false;
}

static bool is_missing(const node_LocalStore *store)
{
    return !store->db && access(store->path, F_OK) != 0 && errno == ENOENT;
}

static bool open_database(node_LocalStore *store)
{
    /* SQLite would create the file readable by all users. */
    if (is_missing(store) && !os_write_file(store->path, "", 0, 0600))
        return fail(store, strerror(errno));
    if (sqlite3_open(store->path, &store->db) == SQLITE_OK &&
        sqlite3_exec(store->db, schema, NULL, NULL, NULL) == SQLITE_OK)
        return true;
    fail(store, sqlite3_errmsg(store->db));
    sqlite3_close(store->db);
    store->db = NULL;
    return false;
}

void node_local_warm_up(node_LocalStore *store)
{
    if (store->db || open_database(store))
        sqlite3_exec(store->db, "PRAGMA user_version = 0", NULL, NULL, NULL);
}

/* Binds ?1 and, unless `key` is NULL, ?2. Returns NULL on failure. */
static sqlite3_stmt *prepare(node_LocalStore *store, const char *sql, const char *space,
                             const char *key)
{
    sqlite3_stmt *statement;
    if (!store->db && !open_database(store))
        return NULL;
    if (sqlite3_prepare_v2(store->db, sql, -1, &statement, NULL) != SQLITE_OK) {
        fail(store, sqlite3_errmsg(store->db));
        return NULL;
    }
    sqlite3_bind_text(statement, 1, space, -1, SQLITE_STATIC);
    if (key)
        sqlite3_bind_text(statement, 2, key, -1, SQLITE_STATIC);
    return statement;
}

static bool finish(node_LocalStore *store, sqlite3_stmt *statement)
{
    return statement &&
           (sqlite3_finalize(statement) == SQLITE_OK || fail(store, sqlite3_errmsg(store->db)));
}

bool node_local_get(node_LocalStore *store, const char *space, const char *key, node_Bytes *value)
{
    if (is_missing(store))
        return true;
    sqlite3_stmt *query =
        prepare(store, "SELECT value FROM entries WHERE space = ?1 AND key = ?2", space, key);
    if (query && sqlite3_step(query) == SQLITE_ROW) {
        const void *data = sqlite3_column_blob(query, 0);
        node_bytes_append(value, data, (size_t)sqlite3_column_bytes(query, 0));
    }
    return finish(store, query);
}

bool node_local_put(node_LocalStore *store, const char *space, const char *key, const void *value,
                    size_t len)
{
    if (!len && is_missing(store))
        return true;
    sqlite3_stmt *update = prepare(store,
                                   len ? "REPLACE INTO entries VALUES (?1, ?2, ?3)"
                                       : "DELETE FROM entries WHERE space = ?1 AND key = ?2",
                                   space, key);
    if (update && len)
        sqlite3_bind_blob64(update, 3, value, len, SQLITE_STATIC);
    if (update)
        sqlite3_step(update);
    store->is_write_failing = !finish(store, update);
    return !store->is_write_failing;
}

const char *node_local_write_error(const node_LocalStore *store)
{
    return store->is_write_failing ? store->error : NULL;
}

static int check_row(void *user, int count, char **values, char **names)
{
    (void)user, (void)names;
    return count != 1 || !values[0] || strcmp(values[0], "ok") != 0;
}

/* Unlike VACUUM INTO, the backup API keeps each row in its page, on which memory.db relies. */
const char *node_copy_database(const char *from, const char *to)
{
    sqlite3 *source = NULL, *target = NULL;
    if (!os_write_file(to, "", 0, 0600))
        return strerror(errno);
    int result = sqlite3_open_v2(from, &source, SQLITE_OPEN_READWRITE, NULL);
    if (result == SQLITE_OK)
        result = sqlite3_open(to, &target);
    sqlite3_busy_timeout(source, COPY_TIMEOUT_MS);
    sqlite3_backup *backup =
        result == SQLITE_OK ? sqlite3_backup_init(target, "main", source, "main") : NULL;
    if (backup && (result = sqlite3_backup_step(backup, -1)) == SQLITE_DONE)
        result = SQLITE_OK;
    else if (!backup && result == SQLITE_OK)
        result = sqlite3_errcode(target);
    sqlite3_backup_finish(backup);
    if (result == SQLITE_OK)
        result = sqlite3_exec(target, "PRAGMA quick_check(1)", check_row, NULL, NULL);
    sqlite3_close(source);
    sqlite3_close(target);
    return result == SQLITE_OK ? NULL
                               : sqlite3_errstr(result == SQLITE_ABORT ? SQLITE_CORRUPT : result);
}
