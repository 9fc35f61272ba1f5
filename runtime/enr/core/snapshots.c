#include "enr/core/snapshots.h"

#include "enr/core/inner.h"

dol_String core_save_snapshots(core_Node *node)
{
    const recovery_subsystem_Call call = {core_state(node)->subsystems.recovery.snapshots};
    return core_pack(node->core, &recovery_subsystem_Call_type, &call);
}

recovery_merge_RecoveryPlan core_plan_recovery(dol_Context *ctx,
                                               const recovery_subsystem_Call *stored,
                                               dol_List_enr_types_NodeId successors,
                                               uint64_t supply)
{
    return recovery_merge_plan_recovery(ctx, recovery_subsystem_Call_contents(ctx, stored),
                                        successors, &(enr_core_Credits){supply});
}
