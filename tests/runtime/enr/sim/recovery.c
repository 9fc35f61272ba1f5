/* Tests the signed snapshots, and recovery from a single survivor. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/core/authorization.h"
#include "enr/core/snapshots.h"
#include "enr/dev/sim/sim.h"

#include <node/node.h>

enum { MAX_NODES = 100 };

static void run_for(sim_World *world, uint64_t seconds)
{
    sim_run(world, sim_now(world) + seconds * SIM_SECOND);
}

static sim_Config quiet(uint32_t nodes, uint32_t regions)
{
    sim_Config config = sim_default_config(nodes, regions);
    config.pay_every = 0;
    config.fixed_regions = true;
    return config;
}

static sim_World *start(sim_Config config, uint64_t seconds)
{
    char *why;
    sim_World *world = sim_new(&config, NULL, &why);
    assert_non_null(world);
    run_for(world, seconds);
    return world;
}

static void finish(sim_World *world)
{
    assert_int_equal(sim_counts(world)->faults, 0);
    sim_free(world);
}

static const recovery_subsystem_State *state_of(const sim_Node *node)
{
    return &core_state(node->mesh)->subsystems.recovery;
}

static const recovery_snapshot_SignedSnapshot *first_snapshot(const sim_Node *node)
{
    assert_true(state_of(node)->snapshots.len > 0);
    return &state_of(node)->snapshots.entries[0].value;
}

static void pay(sim_World *world, sim_Node *from, const sim_Node *to, uint64_t amount)
{
    enr_accounts_Payment payment = {.to = {dol_str(to->name)}, .amount = {amount}};
    sim_call(world, from, CORE_CHANNEL_economy,
             &(economy_calls_EconomyCall){.tag = economy_calls_EconomyCall_PayOut,
                                          .as.PayOut = {.payments = {&payment, 1, 0}}});
}

/* Returns a running node that has no replica of the ledger. */
static sim_Node *non_voter(sim_World *world)
{
    for (uint32_t i = sim_count(world); i-- > 0;)
        if (sim_node(world, i)->mesh && !core_state(sim_node(world, i)->mesh)->ledger.replica.some)
            return sim_node(world, i);
    fail();
    return NULL;
}

/* ---- recovery ---- */

typedef struct Recovery {
    sim_World *world;
    const sim_Node *survivor;
    dol_Context *ctx;
    recovery_merge_RecoveryPlan plan;
} Recovery;

static void run_merge(dol_Context *ctx, void *data)
{
    Recovery *recovery = data;
    const sim_Node *survivor = recovery->survivor;
    enr_types_NodeId ids[MAX_NODES];
    uint32_t count = sim_count(recovery->world);
    recovery_subsystem_Call stored;
    for (uint32_t i = 0; i < count; i++)
        ids[i].value = dol_str(sim_node(recovery->world, i)->name);
    core_decode(ctx, &recovery_subsystem_Call_type,
                (dol_String){survivor->saved_snapshots, survivor->saved_snapshots_len}, &stored);
    recovery->plan = core_plan_recovery(ctx, &stored, (dol_List_enr_types_NodeId){ids, count, 0},
                                        sim_supply(recovery->world));
}

/* Stops a node, and merges the snapshots on its disk as `enr admin recover` does. */
static Recovery recover(sim_World *world, sim_Node *survivor)
{
    Recovery recovery = {.world = world, .survivor = survivor, .ctx = dol_context_new(NULL)};
    sim_kill(world, survivor);
    assert_true(dol_call(recovery.ctx, NULL, run_merge, &recovery));
    return recovery;
}

static uint64_t opening_balance(const Recovery *recovery, const char *name)
{
    const dol_Map_enr_types_NodeId_enr_core_Credits *map = &recovery->plan.balances;
    for (uint32_t i = 0; i < map->len; i++) {
        const dol_Map_enr_types_NodeId_enr_core_Credits_entry *entry =
            dol_get((dol_List){map->entries, map->len, map->cap}, i, sizeof *entry);
        if (dol_string_equal(entry->key.value, dol_str(name)))
            return entry->value.amount;
    }
    return 0;
}

static uint64_t owned(sim_World *world, uint32_t node)
{
    uint64_t amount;
    assert_int_equal(sim_circulating(world), sim_supply(world));
    assert_true(sim_owned(world, sim_node(world, node), &amount));
    return amount;
}

/* The survivor n00 founds the next generation, and two nodes follow. */
static void check_next_generation(const Recovery *recovery)
{
    sim_Config config = quiet(MAX_NODES, 1);
    config.leaves += config.poteau_mitans;
    config.poteau_mitans = 0;
    config.joiners = MAX_NODES - 1;
    config.recovered = recovery->plan.balances;
    config.reserve = recovery->plan.pool.amount;
    config.balance = sim_supply(recovery->world) - config.reserve;
    sim_World *world = start(config, 5);
    assert_int_equal(sim_supply(world), sim_supply(recovery->world));
    for (uint32_t i = 0; i < MAX_NODES; i++)
        assert_int_equal(owned(world, i), opening_balance(recovery, sim_node(world, i)->name));
    sim_join(world, sim_node(world, 7), true);
    sim_join(world, sim_node(world, 8), true);
    run_for(world, 15);
    uint64_t before = owned(world, 8);
    pay(world, sim_node(world, 7), sim_node(world, 8), 100);
    run_for(world, 5);
    assert_int_equal(owned(world, 8), before + 100);
    finish(world);
}

static void test_one_of_100_nodes_recovers_the_balances(void **state)
{
    (void)state;
    uint64_t balances[MAX_NODES];
    sim_World *world = start(quiet(MAX_NODES, 4), 8);
    for (uint32_t i = 1; i + 4 < MAX_NODES; i += 3) /* within the payer's region */
        pay(world, sim_node(world, i), sim_node(world, i + 4), i);
    run_for(world, 32);
    sim_Node *survivor = sim_node(world, 0);
    assert_false(core_state(survivor->mesh)->ledger.replica.some);
    for (uint32_t i = 0; i < MAX_NODES; i++)
        balances[i] = owned(world, i);
    assert_int_equal(balances[98], sim_config(world)->balance + 94);
    /* Any node could have been the survivor. */
    for (uint32_t i = MAX_NODES; i-- > 0;) {
        Recovery recovery = recover(world, sim_node(world, i));
        for (uint32_t k = 0; k < MAX_NODES; k++)
            assert_int_equal(opening_balance(&recovery, sim_node(world, k)->name), balances[k]);
        assert_int_equal(recovery.plan.missing.amount + recovery.plan.duplicated.amount, 0);
        if (recovery.survivor == survivor)
            check_next_generation(&recovery);
        dol_context_free(recovery.ctx);
    }
    finish(world);
}

/* The regions' snapshots are from different moments, with reservations, orders and transfers in
   progress. */
static void test_recovery_under_load_conserves_the_supply(void **state)
{
    (void)state;
    sim_Config config = quiet(12, 3);
    config.pay_every = config.trade_every = SIM_SECOND;
    sim_World *world = start(config, 25);
    uint64_t in_progress = 0;
    for (int round = 0; round < 8; round++) {
        sim_Node *survivor = sim_node(world, 0);
        run_for(world, 4);
        assert_int_equal(state_of(survivor)->snapshots.len, 3);
        Recovery recovery = recover(world, survivor);
        const recovery_merge_RecoveryPlan *plan = &recovery.plan;
        uint64_t total = plan->pool.amount;
        for (uint32_t i = 0; i < sim_count(world); i++)
            total += opening_balance(&recovery, sim_node(world, i)->name);
        assert_int_equal(total, sim_supply(world));
        if (!plan->unmatched_transfers)
            assert_int_equal(plan->missing.amount + plan->duplicated.amount, 0);
        in_progress += plan->released.amount + plan->delivered.amount;
        dol_context_free(recovery.ctx);
        sim_start(world, survivor);
    }
    assert_true(in_progress > 0);
    finish(world);
}

static void assert_recovers_everything(sim_World *world, uint32_t regions)
{
    sim_Node *survivor = sim_node(world, 0);
    assert_int_equal(state_of(survivor)->snapshots.len, regions);
    Recovery recovery = recover(world, survivor);
    assert_int_equal(recovery.plan.missing.amount + recovery.plan.duplicated.amount, 0);
    assert_int_equal(recovery.plan.absent.len, 0);
    for (uint32_t i = 0; i < sim_count(world); i++)
        assert_int_equal(opening_balance(&recovery, sim_node(world, i)->name), owned(world, i));
    dol_context_free(recovery.ctx);
    sim_start(world, survivor);
}

static void test_recovery_after_a_split_and_a_merge(void **state)
{
    (void)state;
    sim_Config config = quiet(13, 1);
    config.fixed_regions = false;
    config.sizes = (ledger_region_size_RegionSizes){4, 9, {20000}};
    sim_World *world = start(config, 60);
    assert_int_equal(sim_regions(world), 2);
    assert_recovers_everything(world, 2);
    /* The split-off region shrinks until it merges, one node at a time so that it keeps a quorum.
     */
    for (uint32_t i = 1; state_of(sim_node(world, 0))->snapshots.len > 1; i++) {
        assert_true(i < sim_count(world));
        if (sim_node(world, i)->region == 1) {
            sim_kill(world, sim_node(world, i));
            run_for(world, 90);
        }
    }
    assert_recovers_everything(world, 1);
    finish(world);
}

/* ---- replication ---- */

/* Payments arrive too often for the ledger to become idle. */
static void test_a_busy_ledger_is_signed(void **state)
{
    (void)state;
    sim_World *world = start(quiet(8, 1), 10);
    const sim_Node *reader = non_voter(world);
    for (int round = 0; round < 3; round++) {
        uint64_t index = first_snapshot(reader)->snapshot.index;
        for (int i = 0; i < 16; i++) {
            pay(world, sim_node(world, 1), sim_node(world, 2), 1);
            run_for(world, 1);
        }
        assert_true(first_snapshot(reader)->snapshot.index > index);
    }
    finish(world);
}

static void test_an_idle_network_sends_nothing(void **state)
{
    (void)state;
    uint64_t signed_at[12], compared_at[12];
    sim_World *world = start(quiet(12, 2), 45);
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t i = 0; i < sim_count(world); i++) {
            const sim_Node *node = sim_node(world, i);
            assert_int_equal(state_of(node)->snapshots.len, 2);
            assert_false(state_of(node)->next_round.some);
            if (pass) {
                assert_int_equal(core_state(node->mesh)->signer.next_idle_signature, signed_at[i]);
                assert_int_equal(state_of(node)->last_round, compared_at[i]);
            }
            signed_at[i] = core_state(node->mesh)->signer.next_idle_signature;
            compared_at[i] = state_of(node)->last_round;
        }
        run_for(world, pass ? 0 : 130);
    }
    finish(world);
}

static void assert_same_snapshot(const sim_Node *one, const sim_Node *other)
{
    assert_true(dol_equal(&recovery_snapshot_BalanceSnapshot_type, &first_snapshot(one)->snapshot,
                          &first_snapshot(other)->snapshot));
}

static void test_a_node_that_was_offline_catches_up(void **state)
{
    (void)state;
    for (int is_partition = 0; is_partition < 2; is_partition++) {
        sim_World *world = start(quiet(9, 1), 15);
        sim_Node *absent = non_voter(world), *nexus = sim_leader(world, 0);
        uint64_t index = first_snapshot(absent)->snapshot.index;
        uint32_t fault = 0;
        if (is_partition)
            fault =
                sim_inject_fault(world, chaos_scenarios_ChaosAction_action_type_PartitionNetwork,
                                 &absent->index, 1, SIM_BOTH_WAYS, 0, SIM_NEVER);
        else
            sim_kill(world, absent);
        pay(world, nexus, absent, 5);
        run_for(world, 20);
        assert_true(first_snapshot(nexus)->snapshot.index > index);
        if (is_partition)
            sim_heal(world, fault);
        else
            sim_start(world, absent);
        run_for(world, 40);
        assert_same_snapshot(absent, nexus);
        finish(world);
    }
}

/* ---- forgery ---- */

static void offer(sim_World *world, const sim_Node *from, const sim_Node *to,
                  const recovery_snapshot_SignedSnapshot *offered)
{
    sim_send_now(world, from, to, CORE_CHANNEL_recovery,
                 &(recovery_subsystem_Message){.tag = recovery_subsystem_Message_Snapshot,
                                               .as.Snapshot.offered = *offered});
}

static void test_only_a_majority_of_voters_can_sign(void **state)
{
    (void)state;
    sim_World *world = start(quiet(9, 1), 15);
    sim_Node *victim = non_voter(world), *nexus = sim_leader(world, 0);
    uint64_t index = first_snapshot(victim)->snapshot.index;
    sim_kill(world, victim);
    pay(world, nexus, victim, 5);
    run_for(world, 15);
    sim_start(world, victim);
    const recovery_snapshot_SignedSnapshot genuine = *first_snapshot(nexus);
    assert_true(genuine.snapshot.index > index);

    recovery_snapshot_SignedSnapshot forged = genuine;
    forged.snapshot.balances.pool.amount++;
    offer(world, nexus, victim, &forged);
    assert_int_equal(core_refusals(victim->mesh, mesh_channel_Refusal_BadSignature), 1);
    forged = genuine;
    forged.signatures.len = 2; /* of five voters */
    offer(world, nexus, victim, &forged);
    assert_int_equal(first_snapshot(victim)->snapshot.index, index);
    offer(world, nexus, victim, &genuine);
    assert_same_snapshot(victim, nexus);
    finish(world);
}

static void test_false_offers_do_not_block_fetches(void **state)
{
    (void)state;
    sim_World *world = start(quiet(9, 1), 15);
    sim_Node *victim = non_voter(world), *nexus = sim_leader(world, 0), *liar = sim_node(world, 0);
    recovery_subsystem_Message lie = {.tag = recovery_subsystem_Message_Versions};
    dol_Map_enr_types_RegionId_Tuple_UInt64_UInt64_entry newest = {
        .value = {UINT64_MAX, UINT64_MAX}};
    lie.as.Versions.versions.entries = &newest;
    lie.as.Versions.versions.len = 1;
    sim_kill(world, victim);
    pay(world, nexus, victim, 5);
    run_for(world, 15);
    sim_start(world, victim);
    uint64_t index = first_snapshot(victim)->snapshot.index;
    /* The liar never receives the fetches, so it cannot respond with a genuine snapshot. */
    sim_inject_fault(world, chaos_scenarios_ChaosAction_action_type_PartitionNetwork, &liar->index,
                     1, SIM_INCOMING, 0, SIM_NEVER);
    for (int i = 0; i < 40; i++) {
        sim_send_now(world, liar, victim, CORE_CHANNEL_recovery, &lie);
        sim_run(world, sim_now(world) + 250 * SIM_MS);
    }
    assert_true(first_snapshot(victim)->snapshot.index > index);
    finish(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_busy_ledger_is_signed),
        cmocka_unit_test(test_an_idle_network_sends_nothing),
        cmocka_unit_test(test_a_node_that_was_offline_catches_up),
        cmocka_unit_test(test_false_offers_do_not_block_fetches),
        cmocka_unit_test(test_only_a_majority_of_voters_can_sign),
        cmocka_unit_test(test_recovery_under_load_conserves_the_supply),
        cmocka_unit_test(test_recovery_after_a_split_and_a_merge),
        cmocka_unit_test(test_one_of_100_nodes_recovers_the_balances),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
