#include "enr/cluster/recovery/plan.h"

#include "enr/platform/identity/rekey.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

/* ---- successors ---- */

/* Lists the members, and the nodes that could have followed the previous recovery but have not. */
static void list_successors(recovery_Plan *plan)
{
    const node_Peers *peers = &plan->old.peers;
    node_Network *next = &plan->next;
    next->successor_count = 0;
    for (size_t i = 0; i < peers->count && next->successor_count < NODE_MAX_SUCCESSORS; i++) {
        if (peers->list[i]->revoked)
            continue;
        node_Successor *successor = &next->successors[next->successor_count++];
        memcpy(successor->id, peers->list[i]->id, sizeof successor->id);
        node_id_of(&peers->list[i]->key, successor->key);
    }
    const node_Network *old = &plan->old.network;
    for (size_t i = 0; i < old->successor_count && next->successor_count < NODE_MAX_SUCCESSORS; i++)
        if (!node_peer_by_id(peers, old->successors[i].id, NODE_ID) &&
            !node_is_revoked_in_advance(&plan->old.roster, old->successors[i].id))
            next->successors[next->successor_count++] = old->successors[i];
}

/* ---- balances ---- */

static bool has_region(const recovery_Plan *plan, uint64_t region)
{
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++)
        if (plan->stored.snapshots.entries[i].key.value == region)
            return true;
    for (uint32_t i = 0; i < plan->lost_regions.len; i++)
        if (plan->lost_regions.data[i] == region)
            return true;
    return false;
}

static void list_lost_regions(dol_Context *ctx, recovery_Plan *plan)
{
    const node_Peers *peers = &plan->old.peers;
    dol_List_UInt64 *lost = &plan->lost_regions;
    lost->data = dol_alloc(ctx, (plan->merged.absent.len + peers->count) * sizeof *lost->data);
    for (uint32_t i = 0; i < plan->merged.absent.len; i++)
        lost->data[lost->len++] =
            ((const enr_types_RegionId *)NODE_ITEM(plan->merged.absent, i))->value;
    for (size_t i = 0; i < peers->count; i++)
        if (!has_region(plan, peers->list[i]->region))
            lost->data[lost->len++] = peers->list[i]->region;
}

static uint64_t balance_of(const recovery_Plan *plan, const char *id)
{
    const dol_Map_enr_types_NodeId_enr_core_Credits *map = &plan->merged.balances;
    for (uint32_t i = 0; i < map->len; i++) {
        const dol_Map_enr_types_NodeId_enr_core_Credits_entry *entry =
            dol_get((dol_List){map->entries, map->len, map->cap}, i, sizeof *entry);
        if (dol_string_equal(entry->key.value, dol_str(id)))
            return entry->value.amount;
    }
    return 0;
}

static void check_majorities(dol_Context *ctx, recovery_Plan *plan)
{
    plan->has_majority = dol_alloc(ctx, plan->stored.snapshots.len * sizeof *plan->has_majority);
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++) {
        plan->has_majority[i] = recovery_snapshot_SignedSnapshot_is_confirmed_by(
            ctx, &plan->stored.snapshots.entries[i].value, plan->voters);
        plan->lacks_majority |= !plan->has_majority[i];
    }
}

static void merge(dol_Context *ctx, void *data)
{
    recovery_Plan *plan = data;
    node_Network *next = &plan->next;
    uint64_t supply = plan->old.network.balance + plan->old.network.reserve;
    dol_List_enr_types_NodeId ids = {dol_alloc(ctx, next->successor_count * sizeof *ids.data), 0,
                                     0};
    for (size_t i = 0; i < next->successor_count; i++)
        ids.data[ids.len++].value = dol_str(next->successors[i].id);
    plan->merged = core_plan_recovery(ctx, &plan->stored, ids, supply);
    next->reserve = plan->merged.pool.amount;
    next->balance = supply - next->reserve;
    for (size_t i = 0; i < next->successor_count; i++)
        next->successors[i].credits = balance_of(plan, next->successors[i].id);

    plan->credits = dol_alloc(ctx, plan->stored.snapshots.len * sizeof *plan->credits);
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++)
        plan->credits[i] = recovery_snapshot_Balances_total(
                               ctx, &plan->stored.snapshots.entries[i].value.snapshot.balances)
                               .amount;
    list_lost_regions(ctx, plan);
    check_majorities(ctx, plan);
}

/* ---- the plan ---- */

static bool skip_region(recovery_Plan *plan, uint64_t region)
{
    dol_Map_enr_types_RegionId_recovery_snapshot_SignedSnapshot *map = &plan->stored.snapshots;
    for (uint32_t i = 0; i < map->len; i++)
        if (map->entries[i].key.value == region) {
            map->len--;
            memmove(&map->entries[i], &map->entries[i + 1], (map->len - i) * sizeof *map->entries);
            return true;
        }
    fprintf(stderr, "enr: cannot skip region %llu: this node has no snapshot of it\n",
            (unsigned long long)region);
    return false;
}

static bool read_snapshots(const node_Config *config, recovery_Plan *plan)
{
    const char *why = recovery_read_snapshots(plan->ctx, config->directory, &plan->old.peers,
                                              &plan->stored, &plan->rejected);
    for (size_t i = 0; !why && i < plan->skipped_count; i++)
        if (!skip_region(plan, plan->skipped[i]))
            return false;
    if (!why && !plan->stored.snapshots.len)
        why = plan->rejected ? "no snapshot has valid signatures of voters"
                             : "there is no snapshot to use";
    if (why)
        fprintf(stderr,
                "enr: %s/%s: %s. Copy that file from another node or from a backup, or run "
                "'enr admin recover' on another node\n",
                config->directory, RECOVERY_SNAPSHOTS_FILE, why);
    return !why;
}

/* The next generation is useless unless this node has the key that founds it. */
static bool check_founder(const node_Config *config, const node_Peer *me, node_Identity *identity)
{
    if (me->revoked) {
        fprintf(stderr,
                "enr: this node is no longer a member (%s); run 'enr admin recover' on a member\n",
                node_membership_of(me));
        return false;
    }
    const char *why = !node_read_key(config->key_file, identity) ? strerror(errno)
                      : memcmp(&identity->key, &me->key, sizeof me->key) != 0
                          ? "not this node's current key"
                          : NULL;
    if (why)
        fprintf(stderr, "enr: %s: %s\n", config->key_file, why);
    return !why;
}

bool recovery_make_plan(const node_Config *config, recovery_Plan *plan)
{
    plan->ctx = node_new_context();
    if (!node_read_whole_roster(config->directory, &plan->old))
        return false;
    const node_Peer *me = node_self(&plan->old.peers);
    if (!check_founder(config, me, &plan->founder) || !read_snapshots(config, plan))
        return false;
    node_Network *next = &plan->next;
    *next = plan->old.network;
    next->recoveries++;
    next->created_ms = os_system_time_ms();
    next->region = me->region;
    next->founder = me->key;
    memcpy(next->founder_id, me->id, sizeof next->founder_id);
    snprintf(next->founder_name, sizeof next->founder_name, "%.*s", (int)strcspn(me->name, "."),
             me->name);
    list_successors(plan);
    plan->voters = recovery_read_voters(plan->ctx, config->directory);
    if (dol_call(plan->ctx, NULL, merge, plan))
        return true;
    dol_String error = dol_error_json(plan->ctx);
    fprintf(stderr, "enr: cannot merge the snapshots: %.*s\n", (int)error.len, error.data);
    return false;
}

void recovery_free_plan(recovery_Plan *plan)
{
    node_close_roster(&plan->old);
    node_identity_end(&plan->founder);
    dol_context_free(plan->ctx);
}
