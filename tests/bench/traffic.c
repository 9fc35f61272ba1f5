/* Prints the traffic of an idle node and of a join in simulated networks of 10 and 1,000 nodes. */
#include "enr/dev/sim/sim.h"

#include <stdlib.h>

enum {
    SETTLE_S = 10,
    WINDOW_S = 10, /* one period of anti-entropy and of gradient reports */
    STEP_US = 50 * SIM_MS
};

static bool is_known_everywhere(sim_World *world, const sim_Node *joiner)
{
    for (uint32_t i = 0; i < sim_count(world); i++)
        if (core_incarnation(sim_node(world, i)->mesh, dol_str(joiner->name)) <= 1)
            return false;
    return true;
}

static bool measure(uint32_t nodes)
{
    char *why;
    sim_Config config = sim_default_config(nodes, nodes < 30 ? 1 : nodes / 30);
    config.joiners = 1;
    config.pay_every = 0;
    sim_World *world = sim_new(&config, NULL, &why);
    if (!world) {
        fprintf(stderr, "traffic: cannot create the network: %s\n", why ? why : "out of memory");
        free(why);
        return false;
    }
    sim_run(world, SETTLE_S * SIM_SECOND);
    const sim_Counts start = *sim_counts(world);
    sim_run(world, sim_now(world) + WINDOW_S * SIM_SECOND);
    const sim_Counts idle = *sim_counts(world);
    double frames = (double)(idle.frames - start.frames),
           bytes = (double)(idle.bytes - start.bytes);
    printf("%5u nodes, idle   %8.1f frames/s and %6.0f bytes/s per node\n", nodes,
           frames / WINDOW_S / (nodes - 1), bytes / WINDOW_S / (nodes - 1));

    sim_Node *joiner = sim_node(world, nodes - 1);
    sim_Time joined = sim_now(world), end = joined + WINDOW_S * SIM_SECOND;
    sim_join(world, joiner, true);
    while (sim_now(world) < end && !is_known_everywhere(world, joiner))
        sim_run(world, sim_now(world) + STEP_US);
    double spread_s = (double)(sim_now(world) - joined) / SIM_SECOND;
    sim_run(world, end);
    const sim_Counts *after = sim_counts(world);
    printf("%5u nodes, a join %8.1f frames   and %6.0f bytes   per node, in %.2f s\n", nodes,
           ((double)(after->frames - idle.frames) - frames) / nodes,
           ((double)(after->bytes - idle.bytes) - bytes) / nodes, spread_s);
    sim_free(world);
    return true;
}

int main(int argc, char **argv)
{
    puts("Traffic of the core and Raft. Simulated ids are 28 bytes shorter than real ones.\n"
         "TLS handshakes, path probes and the shared logs are not simulated.");
    return measure(10) && measure(argc > 1 ? (uint32_t)atoi(argv[1]) : 1000) ? 0 : 1;
}
