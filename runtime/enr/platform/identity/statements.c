#include "enr/platform/identity/statements.h"

#include <stdlib.h>
#include <string.h>

enum { POSSESSION_BYTES = NODE_NETWORK + 2 * NODE_ID };

static const char possession_purpose[] = "enr: key possession", root_purpose[] = "enr: root";

static const char *const kinds[trust_statements_Statement_case_count] = {
    [trust_statements_Statement_Certify] = "certificate",
    [trust_statements_Statement_Rekey] = "key-change",
    [trust_statements_Statement_Revoke] = "revocation",
    [trust_statements_Statement_Promote] = "promotion",
    [trust_statements_Statement_Renew] = "renewal",
    [trust_statements_Statement_Witness] = "witness"};

const char *node_statement_kind(const trust_statements_Statement *statement)
{
    return kinds[statement->tag];
}

bool node_is_statement_kind(const char *kind)
{
    for (size_t i = 0; i < DOL_COUNT(kinds); i++)
        if (!strcmp(kind, kinds[i]))
            return true;
    return !strcmp(kind, NODE_ROOT_KIND);
}

static dol_String hex_string(dol_Context *ctx, const void *data, size_t size)
{
    return dol_str(sodium_bin2hex(dol_alloc(ctx, 2 * size + 1), 2 * size + 1, data, size));
}

/* ---- proofs of possession ---- */

static void possession_message(const node_PublicKey *key, const uint8_t *network,
                               const char *author, uint8_t message[POSSESSION_BYTES])
{
    char fingerprint[NODE_ID + 1];
    node_id_of(key, fingerprint);
    memcpy(message, network, NODE_NETWORK);
    memcpy(message + NODE_NETWORK, author, NODE_ID);
    memcpy(message + NODE_NETWORK + NODE_ID, fingerprint, NODE_ID);
}

char *node_prove_possession(const node_Identity *owner, const uint8_t network[NODE_NETWORK],
                            const char *author)
{
    uint8_t message[POSSESSION_BYTES], signature[NODE_HYBRID_SIGNATURE];
    possession_message(&owner->key, network, author, message);
    node_sign_hybrid(owner, possession_purpose, message, sizeof message, signature);
    return node_to_hex(signature, sizeof signature);
}

bool node_is_possession(const node_PublicKey *key, const uint8_t network[NODE_NETWORK],
                        const char *author, dol_String proof)
{
    uint8_t message[POSSESSION_BYTES], signature[NODE_HYBRID_SIGNATURE];
    possession_message(key, network, author, message);
    return node_from_hex(proof.data, proof.len, signature, sizeof signature) &&
           node_signed_hybrid(key, possession_purpose, message, sizeof message, signature);
}

/* ---- the root's statements ---- */

/* Prepends the network id, so that a signature is invalid in any other network. */
static dol_String root_message(dol_Context *ctx, const node_Network *network, dol_String body)
{
    char *message = dol_alloc(ctx, NODE_NETWORK + body.len);
    memcpy(message, network->id, NODE_NETWORK);
    memcpy(message + NODE_NETWORK, body.data, body.len);
    return (dol_String){message, NODE_NETWORK + body.len};
}

dol_String node_encode_root_statement(dol_Context *ctx, const node_Network *network,
                                      const node_Identity *root,
                                      const trust_statements_RootStatement *statement)
{
    uint8_t signature[NODE_HYBRID_SIGNATURE];
    dol_String body = dol_json_write(ctx, &trust_statements_RootStatement_type, statement);
    dol_String message = root_message(ctx, network, body);
    node_sign_hybrid(root, root_purpose, (const uint8_t *)message.data, message.len, signature);
    trust_statements_RootEntry entry = {body, hex_string(ctx, signature, sizeof signature)};
    return dol_json_write(ctx, &trust_statements_RootEntry_type, &entry);
}

bool node_decode_root_statement(dol_Context *ctx, const node_Network *network, dol_String json,
                                trust_statements_RootStatement *statement)
{
    uint8_t signature[NODE_HYBRID_SIGNATURE];
    trust_statements_RootEntry entry;
    dol_json_read(ctx, &trust_statements_RootEntry_type, json, &entry);
    if (!entry.body.len ||
        !node_from_hex(entry.signature.data, entry.signature.len, signature, sizeof signature))
        return false;
    dol_String message = root_message(ctx, network, entry.body);
    if (!node_signed_hybrid(&network->root, root_purpose, (const uint8_t *)message.data,
                            message.len, signature))
        return false;
    dol_json_read(ctx, &trust_statements_RootStatement_type, entry.body, statement);
    return statement->statement.tag == trust_statements_Statement_Revoke ||
           statement->statement.tag == trust_statements_Statement_Promote;
}

/* ---- the nodes' statements ---- */

dol_String node_encode_statement(dol_Context *ctx, const trust_statements_Statement *statement,
                                 const node_PublicKey *key, const char *possession)
{
    trust_statements_StatementEntry entry = {*statement, dol_str(""), dol_str("")};
    if (key) {
        entry.public_key = hex_string(ctx, key, sizeof *key);
        entry.possession = dol_str(possession);
    }
    return dol_json_write(ctx, &trust_statements_StatementEntry_type, &entry);
}

dol_String node_introduced_key(const trust_statements_Statement *statement)
{
    if (statement->tag == trust_statements_Statement_Certify && statement->as.Certify.key.some)
        return statement->as.Certify.key.value;
    return statement->tag == trust_statements_Statement_Rekey ? statement->as.Rekey.key
                                                              : dol_str("");
}

static bool decode_own(dol_Context *ctx, const node_Network *network, const tlog_Entry *entry,
                       trust_statements_Statement *statement, node_PublicKey *key)
{
    char fingerprint[NODE_ID + 1], id[NODE_ID + 1];
    trust_statements_StatementEntry parsed;
    dol_json_read(ctx, &trust_statements_StatementEntry_type,
                  (dol_String){entry->json, entry->json_len}, &parsed);
    *statement = parsed.statement;
    /* The kind must match, so that a statement cannot hide from 'enr admin audit'. */
    if (!dol_valid(ctx, &trust_statements_StatementEntry_type, &parsed) ||
        strcmp(entry->kind, node_statement_kind(statement)) != 0)
        return false;
    if (statement->tag != trust_statements_Statement_Certify &&
        statement->tag != trust_statements_Statement_Rekey)
        return true;
    if (!node_from_hex(parsed.public_key.data, parsed.public_key.len, (uint8_t *)key, sizeof *key))
        return false;
    node_id_of(key, fingerprint);
    bool is_successor = node_certified_id(network, entry->author, key, id);
    if (statement->tag == trust_statements_Statement_Certify &&
        (!dol_string_equal(statement->as.Certify.id, dol_str(id)) ||
         statement->as.Certify.is_successor != is_successor))
        return false;
    return dol_string_equal(node_introduced_key(statement), dol_str(fingerprint)) &&
           node_is_possession(key, network->id, entry->author, parsed.possession);
}

bool node_decode_statement(dol_Context *ctx, const node_Network *network, const tlog_Entry *entry,
                           trust_statements_Record *record, node_PublicKey *key)
{
    char *author = memcpy(dol_alloc(ctx, NODE_ID), entry->author, NODE_ID);
    char *signer = dol_alloc(ctx, NODE_ID + 1);
    node_id_of(entry->key, signer);
    *record = (trust_statements_Record){.position = {{author, NODE_ID}, entry->life, entry->index},
                                        .key = dol_str(signer),
                                        .at = entry->time_ms,
                                        .by_root = !strcmp(entry->kind, NODE_ROOT_KIND)};
    if (!record->by_root)
        return decode_own(ctx, network, entry, &record->statement, key);
    trust_statements_RootStatement root;
    if (!node_decode_root_statement(ctx, network, (dol_String){entry->json, entry->json_len},
                                    &root))
        return false;
    record->at = root.at;
    record->statement = root.statement;
    return true;
}
