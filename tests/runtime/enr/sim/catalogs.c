/* The gateway's catalogs on a simulated network that loses frames. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/dev/sim/sim.h"

#include <gateway/subsystem.h>
#include <node/node.h>

enum { NODES = 12, SEEDS = 3, HOST = NODES - 1 };

static void run_for(sim_World *world, unsigned seconds)
{
    sim_run(world, sim_now(world) + seconds * (sim_Time)SIM_SECOND);
}

/* The number of slots tells the versions of the catalog apart. Version 0 has no server. */
static void publish(sim_World *world, uint32_t version)
{
    gateway_catalog_SharedModel model = {.name = dol_str("m")};
    gateway_catalog_SharedServer server = {
        .name = dol_str("s"), .slots = version, .models = {&model, 1, 0}};
    sim_call(world, sim_node(world, HOST), CORE_CHANNEL_gateway,
             &(gateway_subsystem_Call){.tag = gateway_subsystem_Call_Publish,
                                       .as.Publish = {.servers = {&server, version > 0, 0}}});
}

static void expect_everywhere(sim_World *world, unsigned within_s, uint64_t version)
{
    run_for(world, within_s);
    for (uint32_t i = 0; i < HOST; i++) {
        const gateway_subsystem_State *state =
            &core_state(sim_node(world, i)->mesh)->subsystems.gateway;
        assert_int_equal(state->peers.len ? state->peers.entries->value.catalog.servers.data->slots
                                          : 0,
                         version);
    }
}

static void restart(sim_World *world, uint32_t index)
{
    sim_kill(world, sim_node(world, index));
    sim_start(world, sim_node(world, index));
}

static void test_every_node_follows_a_catalog(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        char *why;
        sim_Config config = sim_default_config(NODES, 2);
        config.seed = seed;
        config.link.loss = 50000;
        sim_World *world = sim_new(&config, NULL, &why);
        expect_everywhere(world, 10, 0);
        publish(world, 9);
        expect_everywhere(world, 3, 9);
        publish(world, 4);
        expect_everywhere(world, 3, 4);
        run_for(world, 10);
        restart(world, 0);
        expect_everywhere(world, 4, 4);
        sim_kill(world, sim_node(world, HOST));
        expect_everywhere(world, 60, 4);
        sim_start(world, sim_node(world, HOST)); /* without its model server */
        expect_everywhere(world, 9, 4);          /* it might still find the server */
        expect_everywhere(world, 60, 0);
        publish(world, 2);
        expect_everywhere(world, 3, 2);
        publish(world, 0);
        expect_everywhere(world, 4, 0);
        publish(world, 7);
        expect_everywhere(world, 3, 7);
        sim_revoke(world, sim_node(world, HOST));
        expect_everywhere(world, 11, 0);
        sim_free(world);
    }
}

/* Returns how many nodes will still send a record or a digest. */
static unsigned count_active(sim_World *world)
{
    unsigned count = 0;
    for (uint32_t i = 0; i < NODES; i++)
        count += core_state(sim_node(world, i)->mesh)->mesh.records.next_round.some;
    return count;
}

static void test_records_converge_after_any_history_and_then_fall_silent(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        char *why;
        sim_Config config = sim_default_config(NODES, 1);
        config.seed = seed;
        config.link.loss = 150000;
        config.link.jitter = 400 * (SIM_SECOND / 1000); /* reorders versions, and even runs */
        sim_World *world = sim_new(&config, NULL, &why);
        run_for(world, 5);
        assert_int_equal(count_active(world), 0);
        for (uint32_t step = seed; step < seed + 60; step++) {
            if (step % 7 == 0)
                restart(world, step % 2 ? HOST : step % HOST);
            publish(world, step % 5);
            sim_run(world, sim_now(world) + step * 37 % 600 * (SIM_SECOND / 1000));
        }
        publish(world, 9);
        expect_everywhere(world, 40, 9);
        publish(world, 0);
        expect_everywhere(world, 90, 0);
        /* Each false suspicion on this network causes another exchange of digests. */
        for (unsigned waited_s = 0; waited_s < 60 && count_active(world); waited_s++)
            run_for(world, 1);
        assert_int_equal(count_active(world), 0);
        sim_free(world);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_node_follows_a_catalog),
        cmocka_unit_test(test_records_converge_after_any_history_and_then_fall_silent)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
