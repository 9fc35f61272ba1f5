/* The verified statements of all shared logs, and the public keys that they introduce. */
#ifndef ENR_IDENTITY_RECORDS_H
#define ENR_IDENTITY_RECORDS_H

#include "enr/platform/identity/statements.h"

#include <trust/delegation.h>

typedef struct node_Records node_Records;

/* Like dol_context_new(NULL), but exits when memory runs out, as node_alloc does. */
dol_Context *node_new_context(void);

node_Records *node_records_new(const node_Network *network); /* `network` must outlive the result */
void node_records_free(node_Records *records);               /* accepts NULL */

/* Stores the statement of a log entry, if it has a valid one. The entry replaces a node's earlier
   statement at its position. A statement of the root is stored once and never replaced. Returns
   whether the set of statements has changed. */
bool node_records_add(node_Records *records, const tlog_Entry *entry);
/* Returns all statements. The list is valid until the next call of node_records_add, and the
   strings in it until node_records_free. */
dol_List_trust_statements_Record node_records_list(node_Records *records);
/* Returns the founder's key or an introduced key with this fingerprint, or NULL. */
const node_PublicKey *node_records_key(const node_Records *records, dol_String fingerprint);

#endif
