/* Prints the final state of a short run for each seed, and fails if a second run in the same
   process ends in another state. In each run a nexus dies, the network splits, and two nodes lack
   memory.

   usage: seeds COUNT */
#include "enr/dev/sim/sim.h"

#include <inttypes.h>
#include <stdlib.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

static uint64_t run(uint64_t seed)
{
    const sim_Config plan = {
        .leaves = 20,
        .nexuses = 3,
        .poteau_mitans = 1,
        .seed = seed,
        .balance = 1000,
        .reserve = 1000,
        .pay_every = 5 * SIM_SECOND,
        .trade_every = 10 * SIM_SECOND,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 10000, .twice = 1000},
        .skew = 200,
        .drift = 50};
    const uint32_t cut[] = {2, 3, 5, 7, 11, 13};
    char *why;
    sim_World *world = sim_new(&plan, NULL, &why);
    if (!world)
        exit(2);
    sim_run(world, 5 * SIM_SECOND);
    const sim_Node *nexus = sim_leader(world, 0);
    if (nexus)
        sim_inject_fault(world, KIND(KillNode), &nexus->index, 1, 0, 0, SIM_NEVER);
    uint32_t fault =
        sim_inject_fault(world, KIND(PartitionNetwork), cut, DOL_COUNT(cut), 0, 0, SIM_NEVER);
    sim_inject_fault(world, KIND(ExhaustMemory), (const uint32_t[]){8, 9}, 2, 0, 0, SIM_NEVER);
    sim_run(world, 10 * SIM_SECOND);
    sim_heal(world, fault);
    sim_run(world, 16 * SIM_SECOND);
    uint64_t hash = sim_hash(world);
    sim_free(world);
    return hash;
}

int main(int argc, char **argv)
{
    uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : 0;
    for (uint64_t seed = 1; seed <= count; seed++) {
        uint64_t hash = run(seed);
        printf("%" PRIu64 " %016" PRIx64 "\n", seed, hash);
        if (run(seed) != hash)
            return 1;
    }
    return 0;
}
