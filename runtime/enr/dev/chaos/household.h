/* The workload Household: five machines and a partner use everything that enr offers, through its
   commands and its gateway. See docs/enr/how-to/simulation.md.

   Each client is a thread. It checks what must always hold as it goes. After the faults, it checks
   what must hold once the network has recovered. */
#ifndef ENR_CHAOS_HOUSEHOLD_H
#define ENR_CHAOS_HOUSEHOLD_H

#include "enr/dev/chaos/real.h"

enum {
    HOUSEHOLD_NODES = 5,
    HOUSEHOLD_PARTNER = HOUSEHOLD_NODES, /* the index of the only node of another network */
    HOUSEHOLD_GATEWAY_PORT = 7948,
    HOUSEHOLD_OUTPUT_BYTES = 2000
};

typedef char household_Output[HOUSEHOLD_OUTPUT_BYTES];

typedef struct Household {
    Real *real;
    char engine[PATH_MAX];
    household_Output key, partner_key; /* API keys that stay valid */
    struct household_Thread *threads;
} Household;

typedef struct household_Client {
    const char *name;
    size_t state_size; /* the state starts as zeros */
    uint32_t pause_ms; /* the mean time between two actions */
    uint32_t threads;  /* that share the state; only one of them runs at a time */
    /* Acts on a node, which may be down. Returns a violation, or NULL. */
    const char *(*act)(Household *house, void *state, uint32_t node);
    /* Returns what has not recovered yet, or NULL. It is retried for some minutes. */
    const char *(*check)(Household *house, void *state);
} household_Client;

extern const household_Client household_notes, household_streams, household_keys, household_files,
    household_jobs, household_spirits;

/* Runs an enr command on a node's machine, and returns whether it has succeeded. The words of the
   command are separated by spaces. Unless `output` is NULL, it receives the last word printed. */
__attribute__((format(printf, 4, 5))) bool household_run(const Household *house, uint32_t node,
                                                         household_Output output,
                                                         const char *format, ...);
/* Returns the size of one of the files of engine.h. */
uint64_t household_count(const Household *house, const char *name);
/* Streams one answer through a node's gateway. Returns a violation, or NULL. */
const char *household_stream(const Household *house, uint32_t node, bool *is_complete);

/* ---- for real.c, in this order. Each returns false after reporting an error. ---- */

bool household_configure(Household *house); /* while the nodes are stopped */
bool household_set_up(Household *house);    /* as soon as they have started */
void household_start(Household *house);
/* Call it once real->over is set and the faults have ended. Adds the violations to `result`. */
void household_finish(Household *house, scenario_Result *result);

#endif
