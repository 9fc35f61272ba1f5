/* Path selection in the simulator, with two networks between each pair of nodes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

enum { NODES = 3, SEEDS = 3, STEP_MS = 10 };

static void run_ms(sim_World *world, unsigned ms)
{
    sim_run(world, sim_now(world) + ms * (sim_Time)SIM_MS);
}

/* Starts a network in which each node pays every `pay_every_ms`, or never if that is 0. */
static sim_World *start_network(uint64_t seed, unsigned pay_every_ms)
{
    char *why;
    sim_Config config = sim_default_config(NODES, 1);
    config.seed = seed;
    config.networks = 2;
    config.balance = 1000000;
    config.pay_every = pay_every_ms * (sim_Time)SIM_MS;
    config.link = (sim_Link){.latency = 5 * SIM_MS, .jitter = 5 * SIM_MS};
    sim_World *world = sim_new(&config, NULL, &why);
    assert_non_null(world);
    run_ms(world, 6000);
    assert_non_null(sim_leader(world, 0));
    return world;
}

static void finish(sim_World *world)
{
    assert_int_equal(sim_counts(world)->faults, 0);
    assert_int_equal(sim_contradictions(world), 0);
    assert_int_equal(sim_circulating(world), sim_supply(world));
    sim_free(world);
}

static void cut_pair(sim_World *world, uint32_t a, uint32_t b, uint32_t network, sim_Cut cut)
{
    sim_cut_network(world, sim_node(world, a), sim_node(world, b), network, cut);
    sim_cut_network(world, sim_node(world, b), sim_node(world, a), network, cut);
}

static void cut_everywhere(sim_World *world, uint32_t network, sim_Cut cut)
{
    for (uint32_t i = 0; i < NODES; i++)
        cut_pair(world, i, (i + 1) % NODES, network, cut);
}

/* Returns the address of the path from node `a` to node `b`, or "stream" or "relay". */
static const char *path(sim_World *world, uint32_t a, uint32_t b)
{
    paths_candidate_Path active = sim_active_path(world, sim_node(world, a), sim_node(world, b));
    if (active.tag == paths_candidate_Path_Direct)
        return active.as.Direct.address.data;
    return active.tag == paths_candidate_Path_Stream ? "stream" : "relay";
}

static void assert_path(sim_World *world, uint32_t a, uint32_t b, const char *expected)
{
    assert_string_equal(path(world, a, b), expected);
    assert_string_equal(path(world, b, a), expected);
}

static uint32_t leader(sim_World *world)
{
    return sim_leader(world, 0)->index;
}

static uint32_t follower(sim_World *world)
{
    return (leader(world) + 1) % NODES;
}

/* Runs for `ms`, and returns the longest time in which the node completed no payment. */
static unsigned longest_pause_ms(sim_World *world, uint32_t node, unsigned ms)
{
    unsigned pause = 0, longest = 0;
    for (unsigned at = 0; at < ms; at += STEP_MS) {
        uint64_t spent = sim_node(world, node)->spent;
        run_ms(world, STEP_MS);
        pause = sim_node(world, node)->spent == spent ? pause + STEP_MS : 0;
        longest = pause > longest ? pause : longest;
    }
    return longest;
}

static void test_failover_takes_less_than_a_second(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        sim_World *world = start_network(seed, 40);
        uint32_t a = follower(world), b = leader(world);
        assert_path(world, a, b, "net0:1");
        cut_everywhere(world, 0, SIM_CUT_ALL);
        assert_in_range(longest_pause_ms(world, a, 2000), 250, 999);
        assert_path(world, a, b, "net1:1");
        assert_int_equal(leader(world), b);
        finish(world);
    }
}

static void test_flapping_path_is_not_selected_again(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 100);
    uint32_t a = follower(world), b = leader(world);
    cut_pair(world, a, b, 0, SIM_CUT_ALL);
    run_ms(world, 2000);
    uint64_t handshakes = sim_counts(world)->handshakes;
    for (int i = 0; i < 6; i++) {
        cut_pair(world, a, b, 0, i % 2 ? SIM_CUT_ALL : SIM_CUT_NONE);
        run_ms(world, 2500);
        assert_path(world, a, b, "net1:1");
    }
    assert_int_equal(sim_counts(world)->handshakes, handshakes);
    cut_pair(world, a, b, 0, SIM_CUT_NONE);
    run_ms(world, 15000);
    assert_path(world, a, b, "net0:1");
    finish(world);
}

static void test_frames_use_the_stream_without_udp(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 40);
    uint32_t a = follower(world), b = leader(world);
    cut_everywhere(world, 0, SIM_CUT_UDP);
    cut_everywhere(world, 1, SIM_CUT_UDP);
    assert_in_range(longest_pause_ms(world, a, 2000), 0, 999);
    assert_path(world, a, b, "stream");
    cut_everywhere(world, 0, SIM_CUT_ALL);
    assert_in_range(longest_pause_ms(world, a, 2000), 250, 999);
    finish(world);
}

static void test_relay_replaces_both_networks(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 40);
    uint32_t a = follower(world), b = leader(world);
    cut_pair(world, a, b, 0, SIM_CUT_ALL);
    cut_pair(world, a, b, 1, SIM_CUT_ALL);
    assert_in_range(longest_pause_ms(world, a, 2000), 250, 999);
    assert_path(world, a, b, "relay");
    cut_pair(world, a, b, 1, SIM_CUT_NONE);
    run_ms(world, 6000);
    assert_path(world, a, b, "net1:1");
    finish(world);
}

static void test_paused_peer_keeps_its_path(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 100);
    uint32_t a = follower(world), b = leader(world);
    uint64_t handshakes = sim_counts(world)->handshakes;
    uint32_t fault = sim_inject_fault(world, chaos_scenarios_ChaosAction_action_type_PauseNode, &a,
                                      1, 0, 0, sim_now(world) + SIM_SECOND);
    run_ms(world, 1000);
    sim_heal(world, fault);
    run_ms(world, 1000);
    assert_path(world, a, b, "net0:1");
    assert_int_equal(sim_counts(world)->handshakes, handshakes);
    finish(world);
}

static void test_idle_network_stays_quiet_and_still_fails_over(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 0);
    run_ms(world, 10000);
    uint64_t probes = sim_counts(world)->path_probes;
    run_ms(world, 60000);
    /* Probing every path all the time would take 40 probes per node and second. */
    assert_in_range(sim_counts(world)->path_probes - probes, 0, NODES * 60);
    cut_everywhere(world, 0, SIM_CUT_ALL);
    run_ms(world, 10000);
    for (uint32_t i = 0; i < NODES; i++)
        assert_path(world, i, (i + 1) % NODES, "net1:1");
    finish(world);
}

static void test_restarted_node_reconnects(void **state)
{
    (void)state;
    sim_World *world = start_network(1, 100);
    uint32_t a = follower(world), b = leader(world);
    sim_kill(world, sim_node(world, a));
    run_ms(world, 5000);
    sim_start(world, sim_node(world, a));
    run_ms(world, 1000);
    assert_path(world, a, b, "net0:1");
    finish(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_failover_takes_less_than_a_second),
        cmocka_unit_test(test_flapping_path_is_not_selected_again),
        cmocka_unit_test(test_frames_use_the_stream_without_udp),
        cmocka_unit_test(test_relay_replaces_both_networks),
        cmocka_unit_test(test_paused_peer_keeps_its_path),
        cmocka_unit_test(test_idle_network_stays_quiet_and_still_fails_over),
        cmocka_unit_test(test_restarted_node_reconnects)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
