/* Tests that regions split when they are too large and merge when they are too small. All checks
   use the simulator's ground truth about live nodes, purchases and the credit supply. */
/* LONG */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "settings.h"
#include "enr/dev/sim/sim.h"

#include <node/status.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name
enum {
    SEEDS = 8,
    MAX_LEAVES = 50,
    MAX_REGIONS = 8,
    NODES = 80,
    MINUTE = 60 * SIM_SECOND,
    ON_THE_WAY = 10 * SIM_SECOND,
    ORPHANED = 8 * SIM_SECOND
};

/* SEEDS=1000 runs more networks. */
static uint64_t seeds(void)
{
    return setting("SEEDS", SEEDS);
}

static sim_Config plan_of(uint32_t leaves, uint32_t regions, uint64_t seed, uint32_t loss,
                          sim_Time pay_every)
{
    return (sim_Config){
        .leaves = leaves,
        .nexuses = regions,
        .poteau_mitans = 1,
        .seed = seed,
        .balance = 1000,
        .reserve = 1000,
        .pay_every = pay_every,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = loss, .twice = 1000},
        .skew = 200,
        .drift = 50};
}

static sim_World *begin_with(const sim_Config *plan)
{
    char *why;
    sim_World *world = sim_new(plan, NULL, &why);
    assert_non_null(world);
    return world;
}

static sim_World *begin(uint32_t leaves, uint32_t regions, uint64_t seed, uint32_t loss,
                        sim_Time pay_every)
{
    const sim_Config plan = plan_of(leaves, regions, seed, loss, pay_every);
    return begin_with(&plan);
}

/* Checks that no credit was created or lost, and that each balance is consistent with the node's
   purchases. During a split or merge, a payment may be in flight between ledgers for several
   seconds. */
static void audit(sim_World *world, sim_Time *odd)
{
    assert_int_equal(sim_circulating(world), sim_supply(world));
    assert_int_equal(sim_contradictions(world), 0);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *owner = sim_node(world, i);
        uint64_t amount;
        if (!sim_is_alive(owner) || !sim_owned(world, owner, &amount) ||
            sim_explains(world, owner, amount))
            odd[i] = 0;
        else if (!odd[i])
            odd[i] = sim_now(world);
        else
            assert_true(sim_now(world) - odd[i] < ON_THE_WAY);
    }
}

/* Whether a node follows the nexus that leads its region. */
static bool is_led(sim_World *world, const sim_Node *node)
{
    const sim_Node *nexus = sim_leader(world, node->region);
    node_status_NodeStatus node_status;
    assert_true(core_status(node->mesh, &node_status));
    return nexus && sim_is_alive(nexus) && nexus->region == node->region &&
           node_status.nexus.some && sim_find(world, node_status.nexus.value.value) == nexus;
}

/* Checks that no node is without a nexus for long, that no region is too large, and that each node
   has bought or sold something lately. Returns the number of regions that have nodes. */
static uint32_t check_order(sim_World *world, sim_Time lately)
{
    uint32_t members[MAX_REGIONS] = {0}, regions = 0;
    assert_in_range(sim_regions(world), 1, MAX_REGIONS);
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        if (!sim_is_alive(node))
            continue;
        for (sim_Time end = sim_now(world) + ORPHANED; !is_led(world, node);) {
            assert_true(sim_now(world) < end);
            sim_run(world, sim_now(world) + SIM_SECOND);
        }
        assert_true(sim_now(world) - node->served < lately);
        members[node->region] += i > 0; /* node 0 is the poteau-mitan */
    }
    for (uint32_t i = 0; i < MAX_REGIONS; i++) {
        assert_in_range(members[i], 0, MAX_LEAVES + 1);
        regions += members[i] > 0;
    }
    return regions;
}

/* A region of 69 nodes splits promptly, even if its nexus dies at any point during the split. */
static void test_division(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_Time odd[NODES] = {0};
        sim_World *world = begin(68, 1, seed, seed % 2 ? 10000 : 100000, 5 * SIM_SECOND);
        sim_run(world, 10 * SIM_SECOND + seed * 400 * SIM_MS);
        uint32_t victim = sim_leader(world, 0)->index;
        audit(world, odd); /* it may have the most up-to-date replica */
        sim_inject_fault(world, KIND(KillNode), &victim, 1, 0, 0, SIM_NEVER);
        for (sim_Time end = sim_now(world) + 60 * SIM_SECOND; sim_now(world) < end;) {
            sim_run(world, sim_now(world) + SIM_SECOND);
            audit(world, odd);
        }
        assert_int_equal(check_order(world, 40 * SIM_SECOND), 2);
        sim_start(world, sim_node(world, victim));
        sim_run(world, sim_now(world) + 60 * SIM_SECOND);
        audit(world, odd);
        assert_int_equal(check_order(world, 40 * SIM_SECOND), 2);
        sim_free(world);
    }
}

/* Nodes buy so often that many reservations are open during the split. The reservations migrate
   with the wallets, and cause so many inter-region transfers that the ledger initially refuses
   some. */
static void test_busy_division(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= seeds(); seed++) {
        sim_Time odd[NODES] = {0};
        sim_World *world = begin(68, 1, seed, 10000, 500 * SIM_MS);
        while (sim_now(world) < 30 * SIM_SECOND) {
            sim_run(world, sim_now(world) + SIM_SECOND);
            audit(world, odd);
        }
        assert_int_equal(check_order(world, 10 * SIM_SECOND), 2);
        sim_free(world);
    }
}

/* Kills all but three nodes of a region, one at a time. Stores the dead and returns their count. */
static uint32_t decimate(sim_World *world, uint32_t region, uint32_t *dead)
{
    uint32_t count = 0, kept = 0;
    for (uint32_t i = 1; i < sim_count(world); i++)
        if (sim_node(world, i)->region == region && ++kept > 3) {
            sim_inject_fault(world, KIND(KillNode), &i, 1, 0, 0, SIM_NEVER);
            dead[count++] = i;
            sim_run(world, sim_now(world) + MINUTE);
        }
    return count;
}

/* A region that an operator has created stays, however small it becomes. */
static void test_root_stays(void **state)
{
    (void)state;
    sim_Time odd[NODES] = {0};
    uint32_t dead[NODES];
    sim_World *world = begin(12, 3, 1, 10000, 30 * SIM_SECOND);
    sim_run(world, 30 * SIM_SECOND);
    assert_true(decimate(world, 2, dead));
    while (sim_now(world) < 65 * (sim_Time)MINUTE) {
        node_status_NodeStatus node_status;
        sim_run(world, sim_now(world) + 10 * SIM_SECOND);
        audit(world, odd);
        /* The pool is redistributed every hour. */
        assert_true(core_status(sim_leader(world, 0)->mesh, &node_status));
        if (sim_now(world) < 59 * (sim_Time)MINUTE)
            assert_int_equal(node_status.subsidised.len, 0);
        else if (sim_now(world) > 62 * (sim_Time)MINUTE)
            assert_true(node_status.subsidised.len > 4);
    }
    assert_int_equal(check_order(world, 5 * (sim_Time)MINUTE), 3);
    sim_free(world);
}

static void run_audited(sim_World *world, unsigned minutes, sim_Time *odd)
{
    for (unsigned i = 0; i < minutes * 12; i++) {
        sim_run(world, sim_now(world) + 5 * SIM_SECOND);
        audit(world, odd);
    }
}

/* Nodes of a split-off region die, so it merges back after the delay. The nodes find their credits
   when they return, and the region splits again. Other regions trade with it throughout. */
static void test_join(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= (seeds() + 3) / 4; seed++) {
        sim_Time odd[NODES] = {0};
        uint32_t dead[NODES], child = 0;
        sim_Config plan = plan_of(20, 2, seed, 10000, 10 * SIM_SECOND);
        plan.sizes = (ledger_region_size_RegionSizes){3, 9, {5 * 60 * 1000}};
        sim_World *world = begin_with(&plan);
        run_audited(world, 1, odd);
        assert_int_equal(check_order(world, MINUTE), 4);
        for (uint32_t i = 0; i < sim_count(world); i++)
            child = sim_node(world, i)->region > child ? sim_node(world, i)->region : child;
        uint32_t count = decimate(world, child, dead);
        run_audited(world, 3, odd);
        assert_int_equal(check_order(world, 2 * (sim_Time)MINUTE), 4);
        run_audited(world, 3, odd);
        assert_int_equal(check_order(world, 2 * (sim_Time)MINUTE), 3);
        while (count)
            sim_start(world, sim_node(world, dead[--count]));
        run_audited(world, 3, odd);
        assert_int_equal(check_order(world, 2 * (sim_Time)MINUTE), 4);
        assert_int_equal(sim_counts(world)->faults, 0);
        sim_free(world);
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_division), cmocka_unit_test(test_busy_division),
        cmocka_unit_test(test_root_stays), cmocka_unit_test(test_join)};
    if (argc > 1)
        choose_test(tests, DOL_COUNT(tests), argv[1]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
