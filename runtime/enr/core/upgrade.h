/* What a node may read and propose while nodes of several formats share a ledger. */
#ifndef ENR_CORE_UPGRADE_H
#define ENR_CORE_UPGRADE_H

#include "enr/core/core.h"

/* Returns the node's newest format. */
uint8_t core_own_format(const core_Node *node);
/* Returns the format that is active in the node's replica, or 0 if the node has no replica. */
uint8_t core_ledger_format(const core_Node *node);
/* Returns the format of the latest log entry or snapshot that was too new for the node. Returns 0
   if there was none, or if the node has applied an entry since. */
uint8_t core_missing_format(const core_Node *node);
/* Whether a log entry is written in, or activates, a format that the node lacks. A voter must stop
   at such an entry, because the newer replicas apply it. */
bool core_is_entry_too_new(core_Node *node, dol_String entry);

#endif
