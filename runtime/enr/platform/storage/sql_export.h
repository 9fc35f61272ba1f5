/* Exports the ledger to an SQLite database for ad hoc queries. The node never reads the data back,
   and recreates the file if it is missing or damaged. A worker thread writes it, so that payments
   do not wait. The file contains all balances, and as many recent requests as fit within its size
   limit. */
#ifndef ENR_STORAGE_SQL_EXPORT_H
#define ENR_STORAGE_SQL_EXPORT_H

#include "enr/core/core.h"

#include <uv.h>

#define NODE_SQL_FILE "ledger.sqlite"

typedef struct node_SqlExport node_SqlExport;

/* Reports that a damaged file was renamed to PATH.damaged and replaced (`is_rebuilt`), or that the
   file cannot be opened. It runs on the loop's thread. */
typedef void node_SqlReport(void *user, bool is_rebuilt, const char *why);

/* Opens the database, which may grow to `max_bytes`; SQLite's WAL file needs a few megabytes more.
   If the file cannot be opened, each update tries again. Returns NULL only if memory runs out. */
node_SqlExport *node_sql_export_open(uv_loop_t *loop, const char *path, uint64_t max_bytes,
                                     node_SqlReport *report, void *user);
/* Must be called after the loop has ended. Accepts NULL. */
void node_sql_export_close(node_SqlExport *sql);

/* Queues a committed log entry for the next update. Exporting an entry is idempotent. */
void node_sql_export_entry(node_SqlExport *sql, uint64_t index, dol_String entry);
/* Starts writing the queued entries and the current balances. Returns false if the previous update
   is still running. */
bool node_sql_export_update(node_SqlExport *sql, const node_status_NodeStatus *node_status);

#endif
