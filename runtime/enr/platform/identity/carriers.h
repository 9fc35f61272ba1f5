/* Tracks which log entries carry each statement of the root. The root has no log, so a statement
   would be lost to new and restarted nodes once all of its carriers are cut off. */
#ifndef ENR_IDENTITY_CARRIERS_H
#define ENR_IDENTITY_CARRIERS_H

#include "enr/platform/identity/statements.h"

/* Initially all zeros. */
typedef struct node_Carriers {
    struct node_Carried *statements; /* a linked list */
} node_Carriers;

/* Records an untrusted entry if it contains a valid statement of the root. */
void node_carriers_add(node_Carriers *carriers, const node_Network *network,
                       const tlog_Entry *entry);
/* Appends each statement whose carriers are all cut off to the node's own log, at most once per
   statement. Returns false if an append fails; see tlog_error. */
bool node_carriers_republish(node_Carriers *carriers, tlog_Store *logs);
void node_carriers_free(node_Carriers *carriers);

#endif
