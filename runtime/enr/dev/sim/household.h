/* The household scenario: five machines of unequal speed that sleep at night, change their
   addresses, boot with wrong clocks and lose power. See docs/enr/how-to/simulation.md. */
#ifndef ENR_SIM_HOUSEHOLD_H
#define ENR_SIM_HOUSEHOLD_H

#include "enr/dev/sim/sim.h"

enum {
    SIM_HOUSEHOLD_MACHINES = 5,
    SIM_HOUSEHOLD_SPEED_SPREAD = 20,
    /* While a majority is awake, every awake machine must be able to pay within this time. */
    SIM_HOUSEHOLD_DEADLINE_S = 30
};

typedef struct sim_HouseholdResult {
    uint64_t suspends, shutdowns, wrong_clocks, address_changes, power_cuts;
    uint64_t payments, audits;
    sim_Time longest_wait; /* for a payment, while a majority was awake */
    char violation[256];   /* the check that failed and ended the run, or "" */
} sim_HouseholdResult;

/* Runs the scenario, starting at noon. Prints its events to `trace` unless that is NULL. */
sim_HouseholdResult sim_run_household(uint64_t seed, uint64_t days, FILE *trace);

#endif
