/* The latest entries of the log as values. A voter reads each entry when it judges it, verifies it
   and applies it, and so do the other voters of a simulation. This cache unpacks it only once. */
#ifndef ENR_CORE_ENTRY_CACHE_H
#define ENR_CORE_ENTRY_CACHE_H

#include <dol/dol.h>
#include <node/node.h>

typedef struct core_Entries core_Entries;

/* Returns NULL when there is no memory. If `allocator` is NULL, malloc and free are used. */
core_Entries *core_entries_new(const dol_Allocator *allocator);
void core_entries_free(core_Entries *entries); /* NULL is fine */

/* Returns the value of an entry, for reading only. It must be called inside a call of `ctx`, which
   traps if the bytes are not valid. The result is valid until this function is called again, or
   until the results of that call are freed. */
const ledger_messages_Batch *core_entries_read(core_Entries *entries, dol_Context *ctx,
                                               dol_String bytes);

#endif
