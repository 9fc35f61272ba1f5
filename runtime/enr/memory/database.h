/* The file memory.db: statements, and storage that can be erased.

   After the first error, every function does nothing and returns 0, false or NULL. The caller
   checks database_error before it reports a success, and then closes the database, which rolls
   back. */
#ifndef ENR_MEMORY_DATABASE_H
#define ENR_MEMORY_DATABASE_H

#include "enr/base/common/bytes.h"

#include <dol/dol.h>
#include <sqlite3.h>

typedef struct Database Database;

bool database_exists(const char *directory);
/* Creates the file if necessary. Never returns NULL. */
Database *database_open(const char *directory);
void database_close(Database *db);              /* accepts NULL */
const char *database_error(const Database *db); /* or NULL */

/* `sql` is one statement in a string literal. Each letter of `types` stands for one argument: i for
   an int64_t, t for a C string, and s for a dol_String. The arguments are copied. The result is
   valid until the same statement is used again. */
sqlite3_stmt *database_query(Database *db, const char *sql, const char *types, ...);
bool database_next(Database *db, sqlite3_stmt *query); /* returns whether there is another row */
/* Runs a statement to its end. Returns the first column of its first row, or 0. */
int64_t database_run(Database *db, const char *sql, const char *types, ...);
/* Returns a column of text or bytes, which is valid until the next row. NULL is empty. */
dol_String database_column(sqlite3_stmt *query, int column);

/* Begins a transaction unless one is open. */
void database_begin(Database *db);
/* Ends all queries and commits, without waiting for the disk. A commit survives a crash of the
   process. */
void database_commit(Database *db);
/* Makes the commits survive a power cut, and removes the contents of erased cells from all files.
   It blocks on the disk, as opening and closing do. These three functions may run on another
   thread, while nothing else uses the database. */
void database_checkpoint(Database *db);
/* Whether a cell was erased since the last checkpoint, or the write-ahead log has become long. */
bool database_needs_checkpoint(const Database *db);

/* A cell is a row of the table `cells`, whose column `data` is padded with zeros. Returns the
   number of a cell with these contents. */
int64_t database_put_cell(Database *db, const void *data, size_t len);
void database_erase_cell(Database *db, int64_t cell); /* accepts 0 */
size_t database_cell_bytes(size_t len);               /* with the padding, a multiple of 64 */

#endif
