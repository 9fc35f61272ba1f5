/* Writes the books to an SQLite file, so that people can query them while the node runs. Nothing is
   ever read from this file, and it is created again if it is missing. A separate thread writes it,
   so that payments do not have to wait. The file has all balances, but only as many of the latest
   orders as fit into its size. */
#ifndef ENR_STORAGE_SQL_EXPORT_H
#define ENR_STORAGE_SQL_EXPORT_H

#include "enr/core/core.h"

#include <uv.h>

#define NODE_SQL_FILE "ledger.sqlite"

typedef struct node_SqlExport node_SqlExport;

/* Opens the file, which may grow to `most` bytes. SQLite's log beside it takes a few megabytes
   more. On failure it returns NULL and stores the reason, a static string, in *why. */
node_SqlExport *node_sql_export_open(uv_loop_t *loop, const char *path, uint64_t most,
                                     const char **why);
/* Must be called after the loop has ended. `view` may be NULL. */
void node_sql_export_close(node_SqlExport *view);

/* Adds an entry that has been committed. An entry that is in the file already changes nothing. */
void node_sql_export_entry(node_SqlExport *view, uint64_t index, dol_String entry);
/* Writes the added entries and the present balances. Returns false if the previous update is still
   running. */
bool node_sql_export_update(node_SqlExport *view, const node_status_NodeStatus *node_status);

#endif
