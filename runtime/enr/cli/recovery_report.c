#include "enr/cli/recovery_report.h"

#include "enr/cli/titles.h"

#include <inttypes.h>
#include <time.h>

static const recovery_snapshot_SignedSnapshot *snapshot_at(const recovery_Plan *plan, uint32_t i)
{
    return &plan->stored.snapshots.entries[i].value;
}

/* Never returns NULL, because the signature has been verified. */
static const node_Peer *signer_at(const recovery_Plan *plan,
                                  const recovery_snapshot_SignedSnapshot *snapshot, uint32_t i)
{
    dol_String id = snapshot->signatures.data[i].by.value;
    return node_peer_by_id(&plan->old.peers, id.data, id.len);
}

static bool is_superseded(const recovery_Plan *plan, uint64_t region)
{
    for (uint32_t i = 0; i < plan->merged.superseded.len; i++)
        if (((const enr_types_RegionId *)NODE_ITEM(plan->merged.superseded, i))->value == region)
            return true;
    return false;
}

/* The age is unknown if the log had no entry, or if one of the two clocks is wrong. */
static bool has_age(const recovery_Plan *plan, uint64_t at_ms)
{
    enum { MAX_SKEW_MS = 60000 };
    return at_ms && at_ms <= plan->next.created_ms + MAX_SKEW_MS;
}

static uint64_t age_ms(const recovery_Plan *plan, uint64_t at_ms)
{
    return at_ms < plan->next.created_ms ? plan->next.created_ms - at_ms : 0;
}

/* ---- text ---- */

static void format_age(const recovery_Plan *plan, uint64_t at_ms, char *text, size_t size)
{
    uint64_t s = age_ms(plan, at_ms) / 1000;
    if (!has_age(plan, at_ms))
        snprintf(text, size, "unknown");
    else if (s < 120)
        snprintf(text, size, "%" PRIu64 " s", s);
    else if (s < 2 * 3600)
        snprintf(text, size, "%" PRIu64 " min", s / 60);
    else if (s < 2 * 86400)
        snprintf(text, size, "%" PRIu64 " h", s / 3600);
    else
        snprintf(text, size, "%" PRIu64 " days", s / 86400);
}

/* Returns whether one of the signers is revoked. */
static bool print_snapshot(const recovery_Plan *plan, uint32_t index)
{
    const recovery_snapshot_SignedSnapshot *stored = snapshot_at(plan, index);
    const recovery_snapshot_BalanceSnapshot *snapshot = &stored->snapshot;
    char date[32] = "at founding", age[32];
    struct tm parts;
    bool has_revoked = false;
    if (snapshot->at.ms && gmtime_r(&(time_t){(time_t)(snapshot->at.ms / 1000)}, &parts))
        strftime(date, sizeof date, "%Y-%m-%d %H:%M:%S", &parts);
    format_age(plan, snapshot->at.ms, age, sizeof age);
    printf("%-11" PRIu64 " %-20s %-9s %-9" PRIu64 " %-13" PRIu64, snapshot->region.value, date, age,
           snapshot->index, plan->credits[index]);
    for (uint32_t i = 0; i < stored->signatures.len; i++) {
        const node_Peer *signer = signer_at(plan, stored, i);
        printf("%s %s%s", i ? "," : "", signer->name, signer->revoked ? " (revoked)" : "");
        has_revoked |= signer->revoked;
    }
    puts(is_superseded(plan, snapshot->region.value) ? "; not used, because of a split or merge"
                                                     : "");
    return has_revoked;
}

static void print_balances(const recovery_Plan *plan)
{
    puts("\nID        CREDITS       NAME");
    for (size_t i = 0; i < plan->next.successor_count; i++) {
        const node_Successor *node = &plan->next.successors[i];
        const node_Peer *peer = node_peer_by_id(&plan->old.peers, node->id, NODE_ID);
        printf("%.8s  %-13" PRIu64 " %s%s\n", node->id, node->credits,
               peer ? peer->name : "(has not followed the previous recovery)",
               peer == node_self(&plan->old.peers) ? " (this node)" : "");
    }
    printf("%-8s  %-13" PRIu64 " the pool\n", "-", plan->next.reserve);
}

static void print_amount(uint64_t amount, const char *noun, const char *explanation)
{
    if (amount)
        printf("  - %" PRIu64 " %s%s %s\n", amount, noun, NODE_PLURAL(amount, ""), explanation);
}

static void print_losses(const recovery_Plan *plan)
{
    const recovery_merge_RecoveryPlan *merged = &plan->merged;
    puts("\nWhat may be lost:\n"
         "  - Every payment after a region's snapshot, even if it was confirmed. An idle ledger\n"
         "    gets no new snapshot, so an old snapshot may still be complete.\n"
         "  - All reservations, market orders and idempotency keys.\n"
         "  - The other nodes' membership and rights, until they run 'enr admin follow'.\n"
         "  - Notes and other changes that have not reached this node, until a node that has them\n"
         "    runs 'enr admin follow'.");
    for (uint32_t i = 0; i < plan->lost_regions.len; i++)
        printf("  - All balances of region %" PRIu64 ", for which no snapshot is used.\n",
               plan->lost_regions.data[i]);
    print_amount(plan->rejected, "ignored snapshot", "without valid signatures of voters.");
    print_amount(merged->unmatched_transfers, "transfer",
                 "between regions, which only one of the two snapshots contains.");
    print_amount(merged->missing.amount, "credit", "in no snapshot. That amount goes to the pool.");
    print_amount(merged->duplicated.amount, "credit",
                 "in two snapshots. That amount is taken from the pool, and\n"
                 "    from all balances in proportion if the pool is too small.");
    print_amount(merged->forfeited.amount, "credit",
                 "of revoked, expired or unknown nodes. That amount goes to the pool.");
    if (merged->released.amount || merged->unfrozen.amount || merged->delivered.amount)
        puts("\nIncluded in the balances:");
    print_amount(merged->released.amount, "credit",
                 "of reservations, orders and unconfirmed trades.");
    print_amount(merged->unfrozen.amount, "credit", "from the escrow of isolated nodes.");
    print_amount(merged->delivered.amount, "credit",
                 "of transfers in flight, paid to their payees.");
}

void enr_print_recovery(const recovery_Plan *plan, const enr_Estate *estate)
{
    bool has_revoked = false;
    printf("Recovery starts generation %" PRIu64 " of the network from these signed snapshots:\n\n"
           "REGION      TAKEN (UTC)          AGE       INDEX     CREDITS       SIGNED BY\n",
           plan->next.recoveries + 1);
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++)
        has_revoked |= print_snapshot(plan, i);
    print_balances(plan);
    enr_print_titles(stdout, "\nWhat is kept; this node becomes the owner of the Spirits:",
                     &estate->inheritance.kept);
    print_losses(plan);
    enr_print_titles(
        stdout, "\nThis node has no copy of these, so they return only with a node that has one:",
        &estate->missing);
    enr_print_titles(
        stdout, "\nThese belong to a guest or share a name, so they return only with their owner:",
        &estate->inheritance.omitted);
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++)
        if (!plan->has_majority[i])
            printf("\nWarning: the snapshot of region %" PRIu64 " is NOT signed by a majority of "
                   "the voters that this\nnode last knew. Either the voters have changed since, "
                   "or its signers have forged it.\n",
                   snapshot_at(plan, i)->snapshot.region.value);
    if (has_revoked)
        puts("\nWarning: a signer was revoked after this node accepted the snapshot. If a thief\n"
             "controlled a majority of the voters, the balances may be false.");
}

/* ---- JSON ---- */

static void write_snapshot(jw_Writer *w, const recovery_Plan *plan, uint32_t index)
{
    const recovery_snapshot_SignedSnapshot *stored = snapshot_at(plan, index);
    const recovery_snapshot_BalanceSnapshot *snapshot = &stored->snapshot;
    jw_begin_object(w, NULL);
    jw_u64(w, "region", snapshot->region.value);
    jw_u64(w, "index", snapshot->index);
    jw_u64(w, "credits", plan->credits[index]);
    jw_u64(w, "at", snapshot->at.ms);
    if (has_age(plan, snapshot->at.ms))
        jw_u64(w, "age_ms", age_ms(plan, snapshot->at.ms));
    else
        jw_null(w, "age_ms");
    jw_bool(w, "used", !is_superseded(plan, snapshot->region.value));
    jw_bool(w, "has_majority", plan->has_majority[index]);
    jw_begin_array(w, "signers");
    for (uint32_t i = 0; i < stored->signatures.len; i++) {
        const node_Peer *signer = signer_at(plan, stored, i);
        jw_begin_object(w, NULL);
        jw_string(w, "id", signer->id);
        jw_string(w, "name", signer->name);
        jw_bool(w, "revoked", signer->revoked);
        jw_end_object(w);
    }
    jw_end_array(w);
    jw_end_object(w);
}

void enr_print_recovery_json(const recovery_Plan *plan, const enr_Estate *estate,
                             const char *archive)
{
    const recovery_merge_RecoveryPlan *merged = &plan->merged;
    jw_Writer w = {.out = stdout};
    jw_begin_object(&w, NULL);
    jw_bool(&w, "recovered", archive != NULL);
    jw_string(&w, "archive", archive);
    jw_u64(&w, "generation", plan->next.recoveries + 1);
    jw_begin_array(&w, "snapshots");
    for (uint32_t i = 0; i < plan->stored.snapshots.len; i++)
        write_snapshot(&w, plan, i);
    jw_end_array(&w);
    jw_begin_array(&w, "lost_regions");
    for (uint32_t i = 0; i < plan->lost_regions.len; i++)
        jw_u64(&w, NULL, plan->lost_regions.data[i]);
    jw_end_array(&w);
    jw_begin_object(&w, "balances");
    for (size_t i = 0; i < plan->next.successor_count; i++)
        jw_u64(&w, plan->next.successors[i].id, plan->next.successors[i].credits);
    jw_end_object(&w);
    enr_write_titles(&w, "kept", &estate->inheritance.kept);
    enr_write_titles(&w, "omitted", &estate->inheritance.omitted);
    enr_write_titles(&w, "without_copy", &estate->missing);
    jw_u64(&w, "pool", plan->next.reserve);
    jw_u64(&w, "released", merged->released.amount);
    jw_u64(&w, "unfrozen", merged->unfrozen.amount);
    jw_u64(&w, "delivered", merged->delivered.amount);
    jw_u64(&w, "forfeited", merged->forfeited.amount);
    jw_u64(&w, "missing", merged->missing.amount);
    jw_u64(&w, "duplicated", merged->duplicated.amount);
    jw_u64(&w, "unmatched_transfers", merged->unmatched_transfers);
    jw_u64(&w, "invalid_snapshots", plan->rejected);
    jw_end_object(&w);
}
