/* Runs the example subsystem in the simulator. subsystem.sh compiles this file. */
#include "enr/dev/sim/sim.h"

#include <node/node.h>

enum { NODES = 5 };

static unsigned greetings(sim_World *world)
{
    return core_state(sim_node(world, 0)->mesh)->subsystems.greeter.status.greetings.len;
}

int main(void)
{
    char *why;
    const greeter_subsystem_Call call = {.greeting = dol_str("hello")};
    sim_Config config = sim_default_config(NODES, 1);
    sim_World *world = sim_new(&config, NULL, &why);
    if (!world)
        return 1;
    for (uint32_t i = 0; i < NODES; i++)
        sim_call(world, sim_node(world, i), CORE_CHANNEL_greeter, &call);
    sim_run(world, 10 * SIM_SECOND);
    printf("%u", greetings(world));
    sim_kill(world, sim_node(world, NODES - 1));
    sim_run(world, 60 * SIM_SECOND);
    printf(" %u\n", greetings(world));
    sim_free(world);
    return 0;
}
