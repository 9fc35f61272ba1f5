#include "enr/platform/identity/records.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Limits what one log can add to the cost of evaluating the roster. The first statements of each
   log count, so the result does not depend on the order in which logs arrive. An admin needs two
   statements to admit and revoke a node, and a voter writes a few dozen renewals a year. */
enum { MAX_RECORDS_PER_LOG = 2 * 4096 };

/* Any log can carry a statement of the root any number of times, but it is stored only once. */
typedef struct RootRecord {
    uint8_t hash[crypto_generichash_BYTES];
    const trust_statements_Record *record;
} RootRecord;

typedef struct Key {
    char fingerprint[NODE_ID + 1];
    node_PublicKey key;
    struct Key *next;
} Key;

struct node_Records {
    const node_Network *network;
    dol_Context *storage; /* owns the records, and is never reset */
    dol_Context *scratch;
    node_Bytes sorted; /* pointers to the nodes' records, in the order of their positions */
    node_Bytes roots;  /* an array of RootRecord */
    node_Bytes flat;   /* the result of node_records_list, or empty if it is out of date */
    Key *keys;
};

dol_Context *node_new_context(void)
{
    dol_Context *ctx = dol_context_new(NULL);
    if (!ctx) {
        fputs("enr: out of memory\n", stderr);
        exit(2);
    }
    return ctx;
}

static void add_key(node_Records *records, const node_PublicKey *key)
{
    Key *added = node_alloc(1, sizeof *added);
    added->key = *key;
    node_id_of(key, added->fingerprint);
    added->next = records->keys;
    records->keys = added;
}

node_Records *node_records_new(const node_Network *network)
{
    node_Records *records = node_alloc(1, sizeof *records);
    records->network = network;
    records->storage = node_new_context();
    records->scratch = node_new_context();
    add_key(records, &network->founder);
    return records;
}

void node_records_free(node_Records *records)
{
    if (!records)
        return;
    for (Key *key = records->keys, *next; key; key = next) {
        next = key->next;
        free(key);
    }
    node_bytes_free(&records->sorted);
    node_bytes_free(&records->roots);
    node_bytes_free(&records->flat);
    dol_context_free(records->storage);
    dol_context_free(records->scratch);
    free(records);
}

const node_PublicKey *node_records_key(const node_Records *records, dol_String fingerprint)
{
    for (const Key *key = records->keys; key && fingerprint.len == NODE_ID; key = key->next)
        if (!memcmp(key->fingerprint, fingerprint.data, NODE_ID))
            return &key->key;
    return NULL;
}

static trust_statements_Record **slots(const node_Records *records)
{
    return (void *)records->sorted.data;
}

static size_t count(const node_Records *records)
{
    return records->sorted.len / sizeof *slots(records);
}

/* Returns the number of records that precede a position. */
static size_t rank(const node_Records *records, const char *author, uint64_t life, uint64_t index)
{
    size_t low = 0, high = count(records);
    while (low < high) {
        size_t middle = (low + high) / 2;
        const trust_statements_Position *at = &slots(records)[middle]->position;
        int order = memcmp(at->author.data, author, NODE_ID);
        if (order ? order < 0 : at->life != life ? at->life < life : at->index < index)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

typedef struct Decoding {
    const node_Network *network;
    const tlog_Entry *entry;
    trust_statements_Record record, *stored;
    node_PublicKey key;
    RootRecord root;
    bool is_valid;
} Decoding;

static void decode(dol_Context *ctx, void *data)
{
    Decoding *call = data;
    call->is_valid =
        node_decode_statement(ctx, call->network, call->entry, &call->record, &call->key);
    if (!call->is_valid || !call->record.by_root)
        return;
    /* The statement is encoded again, because the carrier can vary the JSON around it. */
    trust_statements_RootStatement root = {call->record.at, call->record.statement};
    dol_String json = dol_json_write(ctx, &trust_statements_RootStatement_type, &root);
    crypto_generichash(call->root.hash, sizeof call->root.hash, (const uint8_t *)json.data,
                       json.len, NULL, 0);
}

static void store(dol_Context *ctx, void *data)
{
    Decoding *call = data;
    call->stored = dol_alloc(ctx, sizeof *call->stored);
    dol_copy(ctx, &trust_statements_Record_type, &call->record, call->stored);
}

static const RootRecord *root_at(const node_Records *records, size_t i)
{
    const RootRecord *roots = (const void *)records->roots.data;
    return i < records->roots.len / sizeof *roots ? &roots[i] : NULL;
}

/* Stores the root's statement in an entry of the kind NODE_ROOT_KIND, if it is valid and new. */
static bool add_root_record(node_Records *records, const tlog_Entry *entry)
{
    Decoding call = {.network = records->network, .entry = entry};
    bool good = dol_call(records->scratch, NULL, decode, &call) && call.is_valid;
    for (size_t i = 0; good && root_at(records, i); i++)
        good = memcmp(root_at(records, i)->hash, call.root.hash, sizeof call.root.hash) != 0;
    good = good && dol_call(records->storage, NULL, store, &call);
    dol_context_reset(records->scratch);
    call.root.record = call.stored;
    if (good)
        node_bytes_append(&records->roots, &call.root, sizeof call.root);
    return good;
}

/* Returns the record of a node's own statement, or NULL if the entry has no valid statement. */
static trust_statements_Record *read_record(node_Records *records, const tlog_Entry *entry)
{
    Decoding call = {.network = records->network, .entry = entry};
    size_t earlier = rank(records, entry->author, entry->life, entry->index) -
                     rank(records, entry->author, entry->life, 0);
    bool good = earlier < MAX_RECORDS_PER_LOG && node_is_statement_kind(entry->kind) &&
                dol_call(records->scratch, NULL, decode, &call) && call.is_valid &&
                dol_call(records->storage, NULL, store, &call);
    dol_context_reset(records->scratch);
    if (good && node_introduced_key(&call.stored->statement).len)
        add_key(records, &call.key);
    return good ? call.stored : NULL;
}

bool node_records_add(node_Records *records, const tlog_Entry *entry)
{
    size_t at = rank(records, entry->author, entry->life, entry->index);
    bool replaces = rank(records, entry->author, entry->life, entry->index + 1) > at;
    bool by_root = !strcmp(entry->kind, NODE_ROOT_KIND);
    trust_statements_Record *record = by_root ? NULL : read_record(records, entry);
    if (replaces) {
        records->sorted.len -= sizeof record;
        memmove(slots(records) + at, slots(records) + at + 1,
                (count(records) - at) * sizeof record);
    }
    if (record) {
        size_t later = count(records) - at;
        node_bytes_append(&records->sorted, &record, sizeof record);
        memmove(slots(records) + at + 1, slots(records) + at, later * sizeof record);
        slots(records)[at] = record;
    }
    bool has_changed = (by_root && add_root_record(records, entry)) || replaces || record;
    if (has_changed)
        records->flat.len = 0;
    return has_changed;
}

dol_List_trust_statements_Record node_records_list(node_Records *records)
{
    const size_t size = sizeof(trust_statements_Record);
    if (!records->flat.len) {
        for (size_t i = 0; i < count(records); i++)
            node_bytes_append(&records->flat, slots(records)[i], size);
        for (size_t i = 0; root_at(records, i); i++)
            node_bytes_append(&records->flat, root_at(records, i)->record, size);
    }
    return (dol_List_trust_statements_Record){(void *)records->flat.data,
                                              (uint32_t)(records->flat.len / size), 0};
}
