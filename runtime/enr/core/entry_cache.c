#include "enr/core/entry_cache.h"

#include "enr/core/format.h"

#include <stdlib.h>

/* When either limit is reached, the cache is cleared before the next entry is added. */
enum { MAX_ENTRIES = 16, MAX_BYTES = 1 << 14 };

typedef struct Entry {
    dol_String bytes;
    ledger_messages_Batch batch;
} Entry;

struct core_Entries {
    dol_Context *ctx; /* owns the memory of the decoded entries */
    size_t count, bytes;
    Entry latest[MAX_ENTRIES];
};

core_Entries *core_entries_new(const dol_Allocator *allocator)
{
    core_Entries *entries = calloc(1, sizeof *entries);
    if (entries && (entries->ctx = dol_context_new(allocator)) != NULL)
        return entries;
    free(entries);
    return NULL;
}

void core_entries_free(core_Entries *entries)
{
    if (entries)
        dol_context_free(entries->ctx);
    free(entries);
}

static void fill(dol_Context *ctx, void *data)
{
    Entry *entry = data;
    core_decode(ctx, &ledger_messages_Batch_type, entry->bytes, &entry->batch);
    entry->bytes.data = dol_capture(ctx, entry->bytes.data, entry->bytes.len);
}

/* Returns NULL if the bytes are not valid or there is no memory. */
static const Entry *add(core_Entries *entries, dol_String bytes)
{
    if (entries->count == MAX_ENTRIES || entries->bytes > MAX_BYTES) {
        dol_context_reset(entries->ctx);
        entries->count = entries->bytes = 0;
    }
    Entry *entry = &entries->latest[entries->count];
    entry->bytes = bytes;
    if (!dol_call(entries->ctx, NULL, fill, entry))
        return NULL;
    entries->count++;
    entries->bytes += bytes.len;
    return entry;
}

const ledger_messages_Batch *core_entries_read(core_Entries *entries, dol_Context *ctx,
                                               dol_String bytes)
{
    for (size_t i = entries->count; i--;)
        if (dol_string_equal(entries->latest[i].bytes, bytes))
            return &entries->latest[i].batch;
    const Entry *entry = add(entries, bytes);
    if (entry)
        return &entry->batch;
    /* Decode again in the caller's context, so that the error is reported there. */
    ledger_messages_Batch *batch = dol_alloc(ctx, sizeof *batch);
    core_decode(ctx, &ledger_messages_Batch_type, bytes, batch);
    return batch;
}
