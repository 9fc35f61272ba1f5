#include "enr/platform/identity/carriers.h"

#include "enr/platform/identity/records.h"

#include <stdlib.h>
#include <string.h>

typedef struct Carrier {
    char author[NODE_ID + 1];
    uint64_t life, index;
    tlog_Hash hash;
} Carrier;

typedef struct node_Carried {
    node_Bytes body;     /* the signed bytes, which identify the statement */
    node_Bytes json;     /* the RootEntry, encoded again to remove any padding by a carrier */
    node_Bytes carriers; /* an array of Carrier */
    bool is_republished;
    struct node_Carried *next;
} Carried;

typedef struct Decoding {
    const node_Network *network;
    dol_String json, body; /* `body` stays empty if the entry is invalid */
} Decoding;

static void decode(dol_Context *ctx, void *data)
{
    Decoding *call = data;
    trust_statements_RootStatement statement;
    trust_statements_RootEntry entry;
    if (!node_decode_root_statement(ctx, call->network, call->json, &statement))
        return;
    dol_json_read(ctx, &trust_statements_RootEntry_type, call->json, &entry);
    call->json = dol_json_write(ctx, &trust_statements_RootEntry_type, &entry);
    call->body = entry.body;
}

static Carried *find_or_add(node_Carriers *carriers, dol_String body, dol_String json)
{
    Carried **at = &carriers->statements;
    while (*at && ((*at)->body.len != body.len || memcmp((*at)->body.data, body.data, body.len)))
        at = &(*at)->next;
    if (!*at) {
        *at = node_alloc(1, sizeof **at);
        node_bytes_append(&(*at)->body, body.data, body.len);
        node_bytes_append(&(*at)->json, json.data, json.len);
    }
    return *at;
}

void node_carriers_add(node_Carriers *carriers, const node_Network *network,
                       const tlog_Entry *entry)
{
    if (strcmp(entry->kind, NODE_ROOT_KIND) != 0)
        return;
    Decoding call = {.network = network, .json = {entry->json, entry->json_len}};
    dol_Context *ctx = node_new_context();
    if (dol_call(ctx, NULL, decode, &call) && call.body.len) {
        Carrier carrier = {.life = entry->life, .index = entry->index, .hash = entry->hash};
        memcpy(carrier.author, entry->author, NODE_ID);
        node_bytes_append(&find_or_add(carriers, call.body, call.json)->carriers, &carrier,
                          sizeof carrier);
    }
    dol_context_free(ctx);
}

static bool has_valid_carrier(const Carried *statement, const tlog_Store *logs)
{
    const Carrier *list = (const void *)statement->carriers.data;
    for (size_t i = 0; i < statement->carriers.len / sizeof *list; i++)
        if (tlog_has_valid_entry(logs, list[i].author, list[i].life, list[i].index, list[i].hash))
            return true;
    return false;
}

bool node_carriers_republish(node_Carriers *carriers, tlog_Store *logs)
{
    for (Carried *statement = carriers->statements; statement; statement = statement->next) {
        if (statement->is_republished || has_valid_carrier(statement, logs))
            continue;
        if (!tlog_append_reserved(logs, NODE_ROOT_KIND, (const char *)statement->json.data,
                                  statement->json.len))
            return false;
        statement->is_republished = true;
    }
    return true;
}

void node_carriers_free(node_Carriers *carriers)
{
    while (carriers->statements) {
        Carried *statement = carriers->statements;
        carriers->statements = statement->next;
        node_bytes_free(&statement->body);
        node_bytes_free(&statement->json);
        node_bytes_free(&statement->carriers);
        free(statement);
    }
}
