/* The options of `enr dev sim` that describe faults and networks. */
#ifndef ENR_CHAOS_SIM_OPTIONS_H
#define ENR_CHAOS_SIM_OPTIONS_H

#include "enr/dev/sim/sim.h"

typedef enum enr_FaultKind {
    ENR_KILL,
    ENR_CORRUPT_LOG,
    ENR_RESTORE_IMAGE,
    ENR_RESTORE_COPY,
    ENR_PAUSE,
    ENR_SUSPEND,
    ENR_POWER_CUT,
    ENR_BOOT_AHEAD,
    ENR_BOOT_1970,
    ENR_CHANGE_ADDRESS,
    ENR_PARTITION,
    ENR_PARTITION_IN,
    ENR_PARTITION_OUT,
    ENR_FAIL_PATH,
    ENR_HOSTILE
} enr_FaultKind;

typedef struct enr_Fault {
    enr_FaultKind kind;
    char target[16];    /* a node name, a role, a node count or N% */
    sim_Time at, until; /* `until` is SIM_NEVER if the fault does not end */
    uint32_t number;    /* id from sim_inject_fault; 0 until the fault starts */
} enr_Fault;

/* Parses TARGET@START[+DURATION]. Returns false on a syntax error, with a description of the
   expected syntax in *help. */
bool enr_read_fault(enr_FaultKind kind, const char *text, enr_Fault *fault, const char **help);

/* Checks, before the network starts, whether the fault's target can match enough nodes. */
bool enr_fault_has_targets(sim_World *world, const enr_Fault *fault);

/* Picks the live nodes that the fault affects, stores their indexes in `nodes` and returns their
   count. `nodes` must have space for every node of the network. */
uint32_t enr_pick_fault_targets(sim_World *world, const enr_Fault *fault, sim_Random *random,
                                uint32_t *nodes);

enum { ENR_MAX_TOPOLOGY_NODES = 100 };

/* Parses NODES@MS and links these nodes in a sim_Config.topology of `count` nodes. Returns an exit
   status, after reporting any error. */
int enr_add_network(const char *text, uint32_t count, sim_Time *latencies);
/* Prints how the pairs of live nodes reach each other. Requires sim_Config.networks. */
void enr_print_paths(sim_World *world);

#endif
