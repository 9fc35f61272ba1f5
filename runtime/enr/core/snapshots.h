/* The signed snapshots of specs/recovery/, for both drivers and for `enr admin recover`. */
#ifndef ENR_CORE_SNAPSHOTS_H
#define ENR_CORE_SNAPSHOTS_H

#include "enr/core/core.h"

#include <recovery/merge.h>
#include <recovery/subsystem.h>

/* Returns the node's snapshots as a packed call of the channel `recovery`. The driver stores the
   result, and passes it to core_call after a restart. It is valid until the next call on the core,
   and empty on failure. */
dol_String core_save_snapshots(core_Node *node);

/* The next two functions must run inside a call of `ctx`, which owns the result. */

/* Returns the bytes that a voter signs, with the purpose CORE_PURPOSE_SNAPSHOT. */
dol_String core_snapshot_signed_bytes(dol_Context *ctx,
                                      const recovery_snapshot_BalanceSnapshot *snapshot);
/* Merges stored snapshots into opening balances; see specs/recovery/merge.dol. `successors` are the
   ids of the nodes that may follow into the next generation. */
recovery_merge_RecoveryPlan core_plan_recovery(dol_Context *ctx,
                                               const recovery_subsystem_Call *stored,
                                               dol_List_enr_types_NodeId successors,
                                               uint64_t supply);

#endif
