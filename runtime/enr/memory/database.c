#include "enr/memory/database.h"

#include "enr/base/os/files.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_STATEMENTS = 100, MIN_CELL_BYTES = 64, MAX_WAL_PAGES = 1000 };

struct Database {
    sqlite3 *sqlite;
    struct {
        const char *sql;
        sqlite3_stmt *prepared;
    } statements[MAX_STATEMENTS];
    bool needs_checkpoint;
    char error[200];
};

/* Even with secure_delete, SQLite leaves a copy of a row behind when it moves the row to another
   page. Texts and embeddings are therefore in `cells`, whose rows never move: they are appended,
   overwritten in place and reused, but never deleted or resized.

   The temporary tables are in RAM. They include the full-text index, from which SQLite before 3.42
   cannot erase a word without rewriting all of it.

   A checkpoint waits while `enr admin backup` reads the file. */
static const char schema[] =
    "PRAGMA busy_timeout = 60000; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
    "PRAGMA fullfsync = ON;" /* for macOS; see os_sync */
    "PRAGMA secure_delete = ON; PRAGMA temp_store = MEMORY; PRAGMA cache_size = -16000;"
    "BEGIN;"
    "CREATE TABLE IF NOT EXISTS cells (cell INTEGER PRIMARY KEY, data BLOB NOT NULL);"
    "CREATE TABLE IF NOT EXISTS free_cells (size INTEGER, cell INTEGER, PRIMARY KEY (size, cell))"
    " WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS notes (note INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT UNIQUE,"
    " space TEXT, author TEXT, client TEXT, digest TEXT, bytes INTEGER, created_at INTEGER,"
    " is_visible INTEGER DEFAULT 0, text_cell INTEGER, model TEXT, vector_cell INTEGER,"
    " is_examined INTEGER DEFAULT 0, duplicate_of TEXT);"
    "CREATE INDEX IF NOT EXISTS by_time ON notes (space, created_at) WHERE is_visible;"
    "CREATE INDEX IF NOT EXISTS by_model ON notes (space, model, note, vector_cell)"
    " WHERE model IS NOT NULL;"
    "CREATE INDEX IF NOT EXISTS by_original ON notes (duplicate_of) WHERE duplicate_of IS NOT NULL;"
    "CREATE INDEX IF NOT EXISTS unexamined ON notes (note)"
    " WHERE is_visible AND text_cell IS NOT NULL AND NOT is_examined;"
    "CREATE TABLE IF NOT EXISTS trash (row INTEGER PRIMARY KEY, id TEXT, space TEXT, author TEXT,"
    " client TEXT, digest TEXT, bytes INTEGER, created_at INTEGER, deleted_at INTEGER,"
    " text_cell INTEGER);"
    "CREATE INDEX IF NOT EXISTS trash_by_id ON trash (id);"
    "CREATE INDEX IF NOT EXISTS trash_by_digest ON trash (digest);"

    /* A text's cell starts with the 16 bytes of its salt. */
    "CREATE TEMP VIEW full_notes AS SELECT notes.*, CAST(substr(data, 17, bytes) AS TEXT) AS text"
    " FROM notes LEFT JOIN cells ON cell = text_cell;"
    "CREATE TEMP TABLE spaces (number INTEGER PRIMARY KEY, name TEXT UNIQUE,"
    " notes INTEGER DEFAULT 0, duplicates INTEGER DEFAULT 0);"
    "INSERT INTO spaces (name, notes, duplicates)"
    " SELECT space, sum(is_visible), count(duplicate_of) FROM notes GROUP BY space;"
    "CREATE TEMP TRIGGER changed AFTER UPDATE OF is_visible, duplicate_of ON notes BEGIN"
    " UPDATE spaces SET notes = notes + new.is_visible - old.is_visible, duplicates = duplicates"
    " + (new.duplicate_of IS NOT NULL) - (old.duplicate_of IS NOT NULL)"
    " WHERE name = old.space; END;"
    "CREATE TEMP TRIGGER deleted AFTER DELETE ON notes BEGIN"
    " UPDATE spaces SET notes = notes - old.is_visible,"
    " duplicates = duplicates - (old.duplicate_of IS NOT NULL) WHERE name = old.space;"
    " DELETE FROM wanted WHERE note = old.note; DELETE FROM unembedded WHERE note = old.note; END;"

    /* The high half of a row id in `words` is the space, so that a search reads only one range. */
    "CREATE VIRTUAL TABLE temp.words"
    " USING fts5 (text, content = '', tokenize = 'porter unicode61');"
    "CREATE TEMP VIEW word_rows AS SELECT note, number << 32 | note AS word_row, text"
    " FROM full_notes JOIN spaces ON name = space WHERE text_cell IS NOT NULL;"
    "INSERT INTO words (rowid, text) SELECT word_row, text FROM word_rows ORDER BY word_row;"

    /* The notes without a text, and without an embedding. `due` is a value of host_now. */
    "CREATE TEMP TABLE wanted (note INTEGER PRIMARY KEY, attempts INTEGER DEFAULT 0,"
    " due INTEGER DEFAULT 0);"
    "CREATE INDEX temp.wanted_by_due ON wanted (due);"
    "INSERT INTO wanted (note) SELECT note FROM notes WHERE text_cell IS NULL;"
    "CREATE TEMP TABLE unembedded (note INTEGER PRIMARY KEY, space TEXT, due INTEGER DEFAULT 0);"
    "CREATE INDEX temp.unembedded_by_due ON unembedded (due);"
    "CREATE INDEX temp.unembedded_by_space ON unembedded (space);"
    "COMMIT";

static bool check(Database *db, int result)
{
    bool ok = result == SQLITE_OK || result == SQLITE_ROW || result == SQLITE_DONE;
    if (!ok && !*db->error)
        snprintf(db->error, sizeof db->error, "%s", sqlite3_errmsg(db->sqlite));
    return !*db->error;
}

static const char *path_in(const char *directory, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/memory.db", directory);
    return path;
}

bool database_exists(const char *directory)
{
    char path[PATH_MAX];
    return access(path_in(directory, path), F_OK) == 0 || errno != ENOENT;
}

/* Replaces SQLite's automatic checkpoints, which would run on the event loop. */
static int on_commit(void *user, sqlite3 *sqlite, const char *name, int wal_pages)
{
    Database *db = user;
    (void)sqlite, (void)name;
    db->needs_checkpoint |= wal_pages >= MAX_WAL_PAGES;
    return SQLITE_OK;
}

Database *database_open(const char *directory)
{
    char path[PATH_MAX];
    Database *db = node_alloc(1, sizeof *db);
    /* SQLite would create the file readable by all users. */
    if (!database_exists(directory) && !os_write_file(path_in(directory, path), "", 0, 0600))
        snprintf(db->error, sizeof db->error, "%s", strerror(errno));
    else if (check(db, sqlite3_open(path_in(directory, path), &db->sqlite)))
        check(db, sqlite3_exec(db->sqlite, schema, NULL, NULL, NULL));
    if (!*db->error)
        sqlite3_wal_hook(db->sqlite, on_commit, db);
    database_checkpoint(db); /* the node may have crashed between an erasure and its checkpoint */
    return db;
}

void database_close(Database *db)
{
    if (!db)
        return;
    for (size_t i = 0; i < MAX_STATEMENTS; i++)
        sqlite3_finalize(db->statements[i].prepared);
    sqlite3_close(db->sqlite);
    free(db);
}

const char *database_error(const Database *db)
{
    return *db->error ? db->error : NULL;
}

/* ---- statements ---- */

static sqlite3_stmt *prepare(Database *db, const char *sql, const char *types, va_list args)
{
    size_t at = 0;
    while (db->statements[at].sql && db->statements[at].sql != sql)
        at++;
    assert(at + 1 < MAX_STATEMENTS);
    sqlite3_stmt **statement = &db->statements[at].prepared;
    if (*db->error ||
        (!*statement && !check(db, sqlite3_prepare_v2(db->sqlite, sql, -1, statement, NULL))))
        return NULL;
    db->statements[at].sql = sql;
    sqlite3_reset(*statement);
    for (int i = 0; types[i]; i++) {
        if (types[i] == 'i') {
            check(db, sqlite3_bind_int64(*statement, i + 1, va_arg(args, int64_t)));
            continue;
        }
        dol_String text =
            types[i] == 's' ? va_arg(args, dol_String) : dol_str(va_arg(args, const char *));
        check(db, sqlite3_bind_text(*statement, i + 1, text.len ? text.data : "", (int)text.len,
                                    SQLITE_TRANSIENT));
    }
    return *statement;
}

sqlite3_stmt *database_query(Database *db, const char *sql, const char *types, ...)
{
    va_list args;
    va_start(args, types);
    sqlite3_stmt *query = prepare(db, sql, types, args);
    va_end(args);
    return query;
}

bool database_next(Database *db, sqlite3_stmt *query)
{
    int result = *db->error ? SQLITE_DONE : sqlite3_step(query);
    return check(db, result) && result == SQLITE_ROW;
}

int64_t database_run(Database *db, const char *sql, const char *types, ...)
{
    va_list args;
    va_start(args, types);
    sqlite3_stmt *query = prepare(db, sql, types, args);
    va_end(args);
    if (!database_next(db, query))
        return 0;
    int64_t first = sqlite3_column_int64(query, 0);
    while (database_next(db, query))
        continue;
    return first;
}

dol_String database_column(sqlite3_stmt *query, int column)
{
    const char *data = sqlite3_column_blob(query, column);
    return (dol_String){data ? data : "", (size_t)sqlite3_column_bytes(query, column)};
}

void database_begin(Database *db)
{
    if (!*db->error && sqlite3_get_autocommit(db->sqlite))
        database_run(db, "BEGIN", "");
}

void database_commit(Database *db)
{
    for (size_t i = 0; db->statements[i].sql; i++)
        sqlite3_reset(db->statements[i].prepared);
    if (!*db->error && !sqlite3_get_autocommit(db->sqlite))
        database_run(db, "COMMIT", "");
}

void database_checkpoint(Database *db)
{
    /* A checkpoint syncs both files. The WAL keeps old pages until it is truncated. */
    if (!*db->error)
        check(db, sqlite3_wal_checkpoint_v2(db->sqlite, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL,
                                            NULL));
    /* The first commit to an empty WAL syncs its header, so that commit is made here. */
    if (!*db->error)
        check(db, sqlite3_exec(db->sqlite, "PRAGMA user_version = 0", NULL, NULL, NULL));
    db->needs_checkpoint = false;
}

bool database_needs_checkpoint(const Database *db)
{
    return db->needs_checkpoint;
}

/* ---- cells ---- */

size_t database_cell_bytes(size_t len)
{
    /* With four sizes for each power of two, padding is small and a free cell soon fits again. */
    size_t step = MIN_CELL_BYTES;
    while (len > 8 * step)
        step *= 2;
    return (len + step - 1) / step * step;
}

/* Writes zeros if `data` is NULL. Returns the size of the cell. */
static int write_cell(Database *db, int64_t cell, const void *data, size_t len)
{
    sqlite3_blob *blob;
    if (*db->error ||
        !check(db, sqlite3_blob_open(db->sqlite, "main", "cells", "data", cell, true, &blob)))
        return 0;
    int size = sqlite3_blob_bytes(blob);
    void *zeros = data ? NULL : node_alloc((size_t)size, 1);
    check(db, sqlite3_blob_write(blob, data ? data : zeros, data ? (int)len : size, 0));
    check(db, sqlite3_blob_close(blob));
    free(zeros);
    return size;
}

int64_t database_put_cell(Database *db, const void *data, size_t len)
{
    int64_t size = (int64_t)database_cell_bytes(len);
    database_begin(db);
    int64_t cell =
        database_run(db, "SELECT cell FROM free_cells WHERE size = ? LIMIT 1", "i", size);
    if (cell) {
        database_run(db, "DELETE FROM free_cells WHERE size = ? AND cell = ?", "ii", size, cell);
    } else {
        database_run(db, "INSERT INTO cells (data) VALUES (zeroblob(?))", "i", size);
        cell = database_run(db, "SELECT max(cell) FROM cells", "");
    }
    write_cell(db, cell, data, len);
    return cell;
}

void database_erase_cell(Database *db, int64_t cell)
{
    if (!cell)
        return;
    database_begin(db);
    int64_t size = write_cell(db, cell, NULL, 0);
    database_run(db, "INSERT INTO free_cells VALUES (?, ?)", "ii", size, cell);
    db->needs_checkpoint = true;
}
