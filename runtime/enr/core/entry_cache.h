/* A cache that lets each log entry be decoded only once. Without it, a voter would decode an entry
   twice: to validate it and to apply it. In a simulation, every
   voter would also repeat that work. */
#ifndef ENR_CORE_ENTRY_CACHE_H
#define ENR_CORE_ENTRY_CACHE_H

#include <ledger/messages.h>

#include <dol/dol.h>

typedef struct core_Entries core_Entries;

/* Returns NULL when there is no memory. If `allocator` is NULL, malloc and free are used. */
core_Entries *core_entries_new(const dol_Allocator *allocator);
void core_entries_free(core_Entries *entries); /* accepts NULL */

/* Returns the decoded form of a log entry, which is read-only. Must be called inside a DOL call on
 * `ctx`; that call traps if the bytes are invalid. The result is valid until this function is
 * called again, or until the results of the DOL call are freed. */
const ledger_messages_Batch *core_entries_read(core_Entries *entries, dol_Context *ctx,
                                               dol_String bytes);

#endif
