/* The simulator's driver for specs/recovery/subsystem.dol. */
#include "enr/core/snapshots.h"
#include "enr/dev/sim/inner.h"

#include <node/node.h>

void sim_save_snapshots(sim_Node *node)
{
    dol_String saved = core_save_snapshots(node->mesh);
    /* A node that ran out of memory while it started has not restored its snapshots. */
    if (!saved.len || !core_state(node->mesh)->subsystems.recovery.snapshots.len)
        return;
    node->saved_snapshots =
        memcpy(sim_resize(node->saved_snapshots, saved.len), saved.data, saved.len);
    node->saved_snapshots_len = saved.len;
}

void sim_restore_snapshots(sim_World *world, sim_Node *node)
{
    if (node->saved_snapshots)
        sim_after(world, node,
                  core_call(node->mesh, sim_clock(world, node), CORE_CHANNEL_recovery,
                            (dol_String){node->saved_snapshots, node->saved_snapshots_len}));
    else
        sim_call(world, node, CORE_CHANNEL_recovery, &(recovery_subsystem_Call){0});
}
