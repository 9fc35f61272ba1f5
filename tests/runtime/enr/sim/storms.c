/* Tests random networks under heavy load and overlapping random faults. No credit may ever be
   created or lost, and every region must recover after the faults end. SEEDS=1000 runs more seeds,
   and FIRST=1001 sets the first seed. */
/* LONG */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "settings.h"
#include "enr/dev/sim/sim.h"

#include <node/node.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name
enum { SEEDS = 3, NODES = 60 };
/* In seconds: faults begin until STORM and last at most LONGEST. A voter may object to an entry for
   a minute after that. */
enum { STORM = 60, LONGEST = 40, CALM = STORM + LONGEST + 30, OBJECTS = 60 };

/* Each `front` is an independent source of faults, with one fault active at a time. */
typedef struct Front {
    sim_FaultKind kinds[2];
    uint32_t one_in; /* number of nodes affected; half as many for nexuses */
    uint32_t fault;  /* or 0 */
    uint64_t until;
} Front;

/* The first topology has a region that will split, and the last has regions with three voters. */
static sim_World *begin(uint64_t seed, sim_Random *random)
{
    static const struct {
        uint32_t leaves, nexuses, least_pause;
    } shapes[] = {{NODES - 2, 1, 500}, {20, 3, 100}, {9, 2, 100}};
    uint32_t pause = shapes[seed % 3].least_pause;
    sim_Config plan = {.leaves = shapes[seed % 3].leaves,
                       .nexuses = shapes[seed % 3].nexuses,
                       .poteau_mitans = 1,
                       .seed = seed,
                       .reserve = 1000,
                       .skew = 200,
                       .drift = 50,
                       .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .twice = 10000}};
    plan.balance = sim_below(random, 2) ? 1000 : 200;
    plan.pay_every = (pause + sim_below(random, 2000)) * SIM_MS;
    plan.trade_every = sim_below(random, 2) * 3 * SIM_SECOND;
    plan.link.loss = (uint32_t)sim_below(random, 3) * 40000;
    char *why;
    sim_World *world = sim_new(&plan, NULL, &why);
    assert_non_null(world);
    return world;
}

static void strike(sim_World *world, Front *front, uint64_t second, sim_Random *random)
{
    uint32_t nodes[NODES], count = 0;
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        if (!sim_below(random, sim_leader(world, node->region) == node ? 2 : front->one_in))
            nodes[count++] = i;
    }
    sim_FaultKind kind = front->kinds[sim_below(random, 2)];
    uint64_t direction = kind == KIND(PartitionNetwork) ? sim_below(random, 3) : 0;
    front->until = second + 1 + sim_below(random, LONGEST);
    front->fault =
        sim_inject_fault(world, kind, nodes, count, direction, 0, front->until * SIM_SECOND);
}

/* Returns a description of a ledger inconsistency, or NULL. */
static const char *audit(sim_World *world)
{
    if (sim_circulating(world) != sim_supply(world))
        return "credits were made or lost";
    if (sim_contradictions(world))
        return "two logs differ";
    return sim_counts(world)->faults ? "a call of a node has failed" : NULL;
}

/* Returns a description of a failure to recover from the faults, or NULL. */
static const char *damage(sim_World *world)
{
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i), *nexus = sim_leader(world, node->region);
        uint64_t amount;
        if (!nexus || !sim_can_write(world, node))
            return "a region has no nexus";
        if (core_state(nexus->mesh)->mesh.leadership.voters.len < 3)
            return "a region has fewer than three voters";
        if (sim_owned(world, node, &amount) && !sim_explains(world, node, amount))
            return "a balance does not follow from the purchases";
    }
    return NULL;
}

/* Returns a description of the run's failure, or NULL if it passed. */
static const char *link_stats(sim_World *world, sim_Random *random)
{
    Front fronts[] = {{{KIND(PartitionNetwork), KIND(PartitionNetwork)}, 3, 0, 0},
                      {{KIND(KillNode), KIND(PauseNode)}, 10, 0, 0},
                      {{KIND(FillDisk), KIND(SlowNode)}, 10, 0, 0}};
    for (uint64_t second = 1; second <= CALM + OBJECTS; second++) {
        sim_run(world, second * SIM_SECOND);
        const char *wrong = audit(world);
        if (wrong || (second >= CALM && !damage(world)))
            return wrong;
        for (Front *front = fronts; front < fronts + DOL_COUNT(fronts); front++) {
            if (front->fault && second >= front->until) {
                sim_heal(world, front->fault);
                front->fault = 0;
            } else if (!front->fault && second < STORM && !sim_below(random, 8)) {
                strike(world, front, second, random);
            }
        }
    }
    return damage(world);
}

static void test_storms(void **state)
{
    (void)state;
    uint64_t first = setting("FIRST", 1), bad = 0;
    for (uint64_t seed = first; seed < first + setting("SEEDS", SEEDS); seed++) {
        sim_Random random = {seed};
        sim_World *world = begin(seed, &random);
        const char *wrong = link_stats(world, &random);
        if (wrong)
            print_message("FIRST=%lu SEEDS=1, second %lu: %s\n", (unsigned long)seed,
                          (unsigned long)(sim_now(world) / SIM_SECOND), wrong);
        bad += wrong != NULL;
        sim_free(world);
    }
    assert_int_equal(bad, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_storms)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
