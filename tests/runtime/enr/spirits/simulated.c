/* A scheduled, priced Spirit in the simulator, with nodes that fail at random steps of its runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <node/node.h>

enum { NODES = 5, BALANCE = 100000, EVERY_S = 40, SLOTS = 12, SEEDS = 4 };

static sim_World *new_world(unsigned seed)
{
    char *why;
    sim_Config config = sim_default_config(NODES, 1);
    config.seed = seed;
    config.pay_every = 0;
    config.balance = BALANCE;
    config.price = 10;
    config.spirit_every_s = EVERY_S;
    return sim_new(&config, NULL, &why);
}

static const ledger_ledger_Ledger *ledger_of(sim_World *world)
{
    return &core_state(sim_leader(world, 0)->mesh)->ledger.replica.value.machine.ledger;
}

static sim_Time time_of(unsigned slot)
{
    return (sim_Time)slot * EVERY_S * SIM_SECOND;
}

static void test_without_faults_each_slot_is_counted_and_paid(void **state)
{
    uint64_t owned, earned = 0;
    sim_World *world = new_world(1);
    (void)state;
    sim_run(world, time_of(SLOTS + 1) - SIM_SECOND);
    assert_int_equal(sim_counts(world)->spirits.counted, SLOTS);
    assert_int_equal(sim_circulating(world), sim_supply(world));
    for (uint32_t i = 0; i < NODES - 1; i++) {
        assert_true(sim_owned(world, sim_node(world, i), &owned));
        earned += owned - BALANCE;
    }
    assert_true(earned > SLOTS);
    assert_int_equal(earned, sim_counts(world)->spirits.credits);
    assert_int_equal(ledger_of(world)->reservations.len, 0);
    sim_free(world);
}

/* Half of the faults hit the owner, and all outlast its lease. */
static void disturb(sim_World *world, sim_Random *random, unsigned slot)
{
    static const sim_FaultKind kinds[] = {chaos_scenarios_ChaosAction_action_type_KillNode,
                                          chaos_scenarios_ChaosAction_action_type_PauseNode,
                                          chaos_scenarios_ChaosAction_action_type_PartitionNetwork};
    uint32_t victim = sim_below(random, 2) ? NODES - 1 : (uint32_t)sim_below(random, NODES - 1);
    sim_run(world, time_of(slot) + sim_below(random, 1800 * SIM_MS));
    sim_Time until = time_of(slot) + 25 * SIM_SECOND;
    uint32_t fault = sim_inject_fault(world, kinds[sim_below(random, DOL_COUNT(kinds))], &victim, 1,
                                      0, 0, until);
    sim_run(world, until);
    sim_heal(world, fault);
}

static void test_no_slot_counts_twice_and_no_credit_is_lost(void **state)
{
    uint64_t repetitions = 0;
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        sim_World *world = new_world(seed);
        const sim_Counts *counts = sim_counts(world);
        sim_Random random = {seed};
        for (unsigned slot = 1; slot <= SLOTS; slot++) {
            disturb(world, &random, slot);
            sim_run(world, time_of(slot + 1) - SIM_SECOND);
            assert_int_equal(ledger_of(world)->leases.entries->value.completed,
                             SIM_EPOCH_MS + time_of(slot) / SIM_MS);
            assert_int_equal(sim_circulating(world), sim_supply(world));
        }
        sim_run(world, time_of(SLOTS + 11) - SIM_SECOND);
        assert_int_equal(ledger_of(world)->reservations.len, 0);
        assert_int_equal(counts->spirits.repeated + counts->faults + sim_contradictions(world), 0);
        repetitions += counts->spirits.started - counts->spirits.counted;
        sim_free(world);
    }
    assert_true(repetitions >= 2 * SEEDS);
}

static void test_a_schedule_resumes_after_all_clocks_were_ahead(void **state)
{
    sim_World *world = new_world(1);
    (void)state;
    for (unsigned round = 1; round <= 2; round++) {
        for (uint32_t i = 0; i < NODES; i++)
            sim_set_clock(world, sim_node(world, i), round == 1 ? 86400000 : 0);
        sim_run(world, time_of(2 * round) - SIM_SECOND);
    }
    assert_int_equal(ledger_of(world)->leases.entries->value.completed,
                     SIM_EPOCH_MS + time_of(3) / SIM_MS);
    sim_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_faults_each_slot_is_counted_and_paid),
        cmocka_unit_test(test_no_slot_counts_twice_and_no_credit_is_lost),
        cmocka_unit_test(test_a_schedule_resumes_after_all_clocks_were_ahead)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
