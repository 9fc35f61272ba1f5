/* The pulse in the simulator, with members that lie about their machines. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <node/node.h>

enum { LOWEST = 400, HIGHEST = 600 }; /* of the honest values */

static sim_World *new_world(uint32_t nodes)
{
    char *why;
    sim_Config config = sim_default_config(nodes, 1);
    config.pay_every = 0;
    return sim_new(&config, NULL, &why);
}

/* Every fifth node claims that its processor is idle and its disk is full. */
static void start_pulse(sim_World *world)
{
    for (uint32_t i = 0; i < sim_count(world); i++) {
        uint64_t honest = LOWEST + i * 37 % (HIGHEST - LOWEST);
        const pulse_subsystem_Call call = {.cpu_free = i % 5 ? honest : pulse_health_FULL,
                                           .memory_free = honest,
                                           .storage_free = i % 5 ? honest : 0,
                                           .seed = i};
        assert_true(sim_call(world, sim_node(world, i), CORE_CHANNEL_pulse, &call));
    }
}

typedef struct Reading {
    const node_node_Node *core;
    pulse_health_Pulse pulse;
} Reading;

static void read_pulse(dol_Context *ctx, void *data)
{
    Reading *reading = data;
    reading->pulse =
        pulse_subsystem_State_pulse(ctx, &reading->core->subsystems.pulse, &reading->core->mesh);
}

static pulse_health_Pulse pulse_at(sim_World *world, uint32_t index)
{
    Reading reading = {.core = core_state(sim_node(world, index)->mesh)};
    dol_Context *ctx = dol_context_new(NULL);
    assert_true(dol_call(ctx, NULL, read_pulse, &reading));
    dol_context_free(ctx);
    return reading.pulse;
}

static void check_honest_range(uint32_t nodes, unsigned seconds)
{
    sim_World *world = new_world(nodes);
    start_pulse(world);
    for (unsigned second = 1; second <= seconds; second += 2) {
        sim_run(world, second * SIM_SECOND);
        for (uint32_t i = 1; i < 5; i++) {
            const pulse_health_Pulse pulse = pulse_at(world, i);
            if (!pulse.median.some)
                continue;
            assert_in_range(pulse.median.value.cpu_free * 1000 + 0.5, LOWEST, HIGHEST);
            assert_in_range(pulse.median.value.storage_free * 1000 + 0.5, LOWEST, HIGHEST);
        }
    }
    const pulse_health_Pulse last = pulse_at(world, 1);
    assert_true(last.median.some && last.median.value.health == 1);
    assert_int_equal(last.reports,
                     nodes > pulse_health_SAMPLE_SIZE ? pulse_health_SAMPLE_SIZE + 1 : nodes);
    sim_free(world);
}

static void test_a_fifth_of_liars_cannot_move_the_pulse_out_of_the_honest_range(void **state)
{
    (void)state;
    check_honest_range(5, 20);
    check_honest_range(70, 140);
}

static void test_the_pulse_shows_dead_members(void **state)
{
    sim_World *world = new_world(5);
    (void)state;
    start_pulse(world);
    sim_run(world, 20 * SIM_SECOND);
    sim_kill(world, sim_node(world, 4));
    sim_run(world, 90 * SIM_SECOND);
    const pulse_health_Pulse pulse = pulse_at(world, 1);
    assert_int_equal(pulse.reports, 4);
    assert_true(pulse.median.some && pulse.median.value.health == 0.8);
    sim_free(world);
}

static void test_a_report_that_was_not_asked_for_is_ignored(void **state)
{
    sim_World *world = new_world(5);
    const pulse_subsystem_Message report = {.tag = pulse_subsystem_Message_Report};
    (void)state;
    sim_run(world, 5 * SIM_SECOND);
    sim_send_now(world, sim_node(world, 0), sim_node(world, 1), CORE_CHANNEL_pulse, &report);
    assert_int_equal(pulse_at(world, 1).reports, 0);
    sim_free(world);
}

static uint64_t frames_in_a_minute(uint32_t nodes, bool has_pulse)
{
    sim_World *world = new_world(nodes);
    if (has_pulse)
        start_pulse(world);
    sim_run(world, 60 * SIM_SECOND);
    uint64_t frames = sim_counts(world)->frames;
    sim_free(world);
    return frames;
}

static void test_a_node_sends_about_one_frame_per_second(void **state)
{
    enum { NODES = 20 };
    (void)state;
    uint64_t added = frames_in_a_minute(NODES, true) - frames_in_a_minute(NODES, false);
    assert_in_range(added / NODES, 50, 70);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_fifth_of_liars_cannot_move_the_pulse_out_of_the_honest_range),
        cmocka_unit_test(test_the_pulse_shows_dead_members),
        cmocka_unit_test(test_a_report_that_was_not_asked_for_is_ignored),
        cmocka_unit_test(test_a_node_sends_about_one_frame_per_second)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
