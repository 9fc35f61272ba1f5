/* Compares the speed of a simulated network in its tenth hour with that in its first. The speed of
   a shared machine changes within seconds, so an old and a new network run in turns. */
#include "enr/dev/sim/sim.h"

#include <stdlib.h>
#include <time.h>

enum { TURN = 30 }; /* seconds */

static sim_World *begin(void)
{
    const sim_Config plan = sim_default_config(24, 3);
    char *why;
    sim_World *world = sim_new(&plan, NULL, &why);
    if (!world) {
        fprintf(stderr, "the network could not begin: %s\n", why ? why : "out of memory");
        exit(2);
    }
    return world;
}

/* Returns the processor time that the next `seconds` of a network take. */
static double run(sim_World *world, sim_Time seconds)
{
    clock_t began = clock();
    sim_run(world, sim_now(world) + seconds * SIM_SECOND);
    return (double)(clock() - began);
}

int main(int argc, char **argv)
{
    sim_Time hour = argc > 1 ? strtoul(argv[1], NULL, 10) : 3600;
    sim_World *old = begin(), *new = begin();
    double tenth = 0, first = 0;
    run(old, 9 * hour);
    for (sim_Time passed = 0; passed < hour; passed += TURN) {
        tenth += run(old, TURN);
        first += run(new, TURN);
    }
    printf("%.2f times as fast as the first\n", first / tenth);
    sim_free(old);
    sim_free(new);
    return 0;
}
