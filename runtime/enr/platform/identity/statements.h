/* Converts between the statements of specs/trust/statements.dol and entries of the shared log, and
   checks the signatures inside those entries.

   The functions that take a dol_Context allocate their results in it and can trap, so they must run
   inside dol_call. */
#ifndef ENR_IDENTITY_STATEMENTS_H
#define ENR_IDENTITY_STATEMENTS_H

#include "enr/platform/identity/network.h"
#include "enr/platform/tlog/store.h"
#include "enr/core/core.h"

#include <trust/statements.h>

/* The kind of a log entry that contains a RootEntry. */
#define NODE_ROOT_KIND "root"

/* Returns the kind of the log entry for a statement, such as "certificate". */
const char *node_statement_kind(const trust_statements_Statement *statement);
bool node_is_statement_kind(const char *kind); /* includes NODE_ROOT_KIND */

/* Returns the hexadecimal proof that the owner of a key permits the node `author` to publish the
   key in a certificate or a key change. The caller frees it. */
char *node_prove_possession(const node_Identity *owner, const uint8_t network[NODE_NETWORK],
                            const char *author);
bool node_is_possession(const node_PublicKey *key, const uint8_t network[NODE_NETWORK],
                        const char *author, dol_String proof);

/* Returns the JSON of a StatementEntry. `key` and `possession` are NULL unless the statement is a
   certificate or a key change. */
dol_String node_encode_statement(dol_Context *ctx, const trust_statements_Statement *statement,
                                 const node_PublicKey *key, const char *possession);
/* Signs a statement with the root key, and returns the JSON of a RootEntry. */
dol_String node_encode_root_statement(dol_Context *ctx, const node_Network *network,
                                      const node_Identity *root,
                                      const trust_statements_RootStatement *statement);

/* Decodes an untrusted entry whose kind satisfies node_is_statement_kind. For a certificate or a
   key change, also stores the new key in *key. Returns false or traps if the entry is invalid. The
   record borrows nothing from the entry. */
bool node_decode_statement(dol_Context *ctx, const node_Network *network, const tlog_Entry *entry,
                           trust_statements_Record *record, node_PublicKey *key);
/* Decodes the untrusted JSON of a RootEntry. Returns false or traps if it is invalid. */
bool node_decode_root_statement(dol_Context *ctx, const node_Network *network, dol_String json,
                                trust_statements_RootStatement *statement);
/* Returns the fingerprint of the key that a statement introduces, or an empty string. */
dol_String node_introduced_key(const trust_statements_Statement *statement);

#endif
