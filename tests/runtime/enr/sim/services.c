/* The service scheduler in the simulator, where it relies on the mesh's failure detector. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <node/node.h>
#include <scheduler/subsystem.h>

enum { NODES = 9, REPLICAS = 3, SEEDS = 5 };

static void run_for(sim_World *world, unsigned seconds)
{
    sim_run(world, sim_now(world) + seconds * (sim_Time)SIM_SECOND);
}

static sim_World *start_network(uint64_t seed)
{
    char *why;
    sim_Config config = sim_default_config(NODES, 1);
    config.seed = seed;
    config.service_replicas = REPLICAS;
    sim_World *world = sim_new(&config, NULL, &why);
    assert_non_null(world);
    run_for(world, 15);
    return world;
}

/* Checks that `replicas` replicas run, and that every live node lists that many addresses. */
static void assert_settled(sim_World *world, uint32_t replicas)
{
    assert_int_equal(sim_service_replicas(world), replicas);
    for (uint32_t i = 0; i < NODES; i++)
        if (sim_is_alive(sim_node(world, i)))
            assert_int_equal(sim_node(world, i)->service_addresses, replicas);
    assert_int_equal(sim_counts(world)->faults, 0);
}

static sim_Node *first_replica(sim_World *world)
{
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (sim_is_alive(sim_node(world, i)) && sim_node(world, i)->runs_service)
            return sim_node(world, i);
    fail_msg("%s", "no replica runs");
    return NULL;
}

static void test_dead_replica_is_replaced(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        sim_World *world = start_network(seed);
        assert_settled(world, REPLICAS);
        assert_int_equal(sim_counts(world)->service_starts, REPLICAS);
        sim_Node *victim = first_replica(world);
        sim_kill(world, victim);
        run_for(world, 10);
        assert_settled(world, REPLICAS);
        sim_start(world, victim); /* it must learn of the replicas instead of adding another */
        run_for(world, 20);
        assert_settled(world, REPLICAS);
        assert_int_equal(sim_counts(world)->service_starts, REPLICAS + 1);
        sim_free(world);
    }
}

/* The nexus is killed and restarted every two seconds for two minutes, while nodes pay. */
static void test_restarts_of_the_nexus_lose_nothing(void **state)
{
    (void)state;
    sim_World *world = start_network(1);
    uint64_t paid = sim_counts(world)->ended[economy_calls_PaymentResult_Paid], restarts = 0;
    for (int i = 0; i < 60; i++) {
        sim_Node *nexus = sim_leader(world, 0);
        if (nexus) {
            sim_kill(world, nexus);
            sim_start(world, nexus);
            restarts++;
        }
        run_for(world, 2);
    }
    run_for(world, 30);
    assert_true(restarts >= 20 &&
                sim_counts(world)->ended[economy_calls_PaymentResult_Paid] > paid);
    assert_settled(world, REPLICAS);
    assert_int_equal(sim_contradictions(world), 0);
    assert_int_equal(sim_circulating(world), sim_supply(world));
    for (uint32_t i = 0; i < NODES; i++) {
        uint64_t balance;
        assert_true(sim_owned(world, sim_node(world, i), &balance));
        assert_true(sim_explains(world, sim_node(world, i), balance));
    }
    sim_free(world);
}

/* The failure detector never notices this restart, so the new inventory has to reveal it. */
static void test_instant_restart(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        sim_World *world = start_network(seed);
        sim_Node *victim = first_replica(world);
        sim_kill(world, victim);
        sim_start(world, victim);
        run_for(world, 15);
        assert_settled(world, REPLICAS);
        assert_int_equal(sim_counts(world)->service_starts, REPLICAS + 1);
        sim_free(world);
    }
}

/* Five nodes keep two replicas while 10 % of all frames are lost. A replica's host dies every 20
   seconds, until one node is left. */
static void test_repeated_deaths_under_loss(void **state)
{
    enum { RUNS = 20 };
    uint32_t surplus = 0;
    (void)state;
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        char *why;
        sim_Config config = sim_default_config(5, 1);
        config.seed = seed;
        config.service_replicas = 2;
        config.link.loss = 100000;
        config.pay_every = 0;
        sim_World *world = sim_new(&config, NULL, &why);
        assert_non_null(world);
        for (uint32_t alive = 5; alive > 0; alive--) {
            uint32_t wanted = alive < 2 ? alive : 2;
            run_for(world, 20);
            assert_true(sim_service_replicas(world) >= wanted);
            surplus += sim_service_replicas(world) - wanted;
            sim_kill(world, first_replica(world));
        }
        sim_free(world);
    }
    assert_in_range(surplus, 0, RUNS / 10);
}

static const scheduler_failure_history_FailureHistory *history_of(const sim_Node *node)
{
    return &core_state(node->mesh)->subsystems.scheduler.failures;
}

static void test_failure_history_survives_a_restart(void **state)
{
    const dol_Type *type = &scheduler_failure_history_FailureHistory_type;
    const scheduler_subsystem_Call exited = {.tag = scheduler_subsystem_Call_Exited,
                                             .as.Exited = {dol_str("dns")}};
    sim_World *world = start_network(1);
    sim_Node *node = first_replica(world);
    (void)state;
    node->runs_service = false;
    sim_call(world, node, CORE_CHANNEL_scheduler, &exited);
    assert_int_equal(history_of(node)->counts.len, 1);
    uint64_t before = dol_hash(type, history_of(node));
    run_for(world, 5);
    sim_kill(world, node);
    sim_start(world, node);
    assert_int_equal(history_of(node)->counts.len, 0);
    run_for(world, 5);
    assert_int_equal(dol_hash(type, history_of(node)), before);
    sim_free(world);
}

/* The command may be broken on one machine only, so that machine must not keep restarting it. */
static void test_failing_node_yields(void **state)
{
    const scheduler_subsystem_Call exited = {.tag = scheduler_subsystem_Call_Exited,
                                             .as.Exited = {dol_str("dns")}};
    char *why;
    sim_Config config = sim_default_config(3, 1);
    config.service_replicas = 1;
    sim_World *world = sim_new(&config, NULL, &why);
    (void)state;
    assert_non_null(world);
    run_for(world, 10);
    sim_Node *broken = first_replica(world);
    broken->runs_service = false;
    sim_call(world, broken, CORE_CHANNEL_scheduler, &exited);
    run_for(world, 5);
    assert_int_equal(sim_service_replicas(world), 1);
    assert_false(broken->runs_service);
    sim_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_dead_replica_is_replaced),
                                       cmocka_unit_test(test_restarts_of_the_nexus_lose_nothing),
                                       cmocka_unit_test(test_instant_restart),
                                       cmocka_unit_test(test_failing_node_yields),
                                       cmocka_unit_test(test_repeated_deaths_under_loss),
                                       cmocka_unit_test(test_failure_history_survives_a_restart)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
