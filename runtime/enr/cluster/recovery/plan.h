/* Computes the next generation of a network from the data directory of one node. */
#ifndef ENR_RECOVERY_PLAN_H
#define ENR_RECOVERY_PLAN_H

#include "enr/platform/config/config.h"
#include "enr/platform/identity/setup.h"
#include "enr/cluster/recovery/snapshots.h"

enum { RECOVERY_MAX_SKIPPED = 64 };

/* It must not be moved. */
typedef struct recovery_Plan {
    /* The caller sets these two fields: the regions whose snapshots are ignored. */
    uint64_t skipped[RECOVERY_MAX_SKIPPED];
    size_t skipped_count;

    node_RosterCopy old;
    node_Identity founder;          /* this node's key */
    dol_Context *ctx;               /* owns the memory of the following fields */
    recovery_subsystem_Call stored; /* the snapshots in use */
    uint64_t *credits;              /* the total of each snapshot, without transfers in flight */
    uint32_t rejected;              /* the number of snapshots with an invalid signature */
    recovery_Voters voters;         /* the last certified voters that this node knows */
    bool *has_majority;             /* for each snapshot: whether a majority of those has signed */
    bool lacks_majority;            /* whether any element of `has_majority` is false */
    /* The known regions whose accounts are in no snapshot. */
    dol_List_UInt64 lost_regions;
    recovery_merge_RecoveryPlan merged;
    node_Network next; /* lacks the root, the signatures and the id */
} recovery_Plan;

/* Fills in a plan that is otherwise all zeros. Changes no file, so the node may be running. Returns
   false after printing an error. Call recovery_free_plan in either case. */
bool recovery_make_plan(const node_Config *config, recovery_Plan *plan);
void recovery_free_plan(recovery_Plan *plan);

#endif
