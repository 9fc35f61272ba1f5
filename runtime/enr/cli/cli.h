/* Declarations shared by all commands of enr. */
#ifndef ENR_CLI_CLI_H
#define ENR_CLI_CLI_H

#include "enr/sim/sim.h"

enum {
    ENR_EXIT_OK = 0,
    ENR_EXIT_VIOLATION = 1, /* a check failed, or a request was refused */
    ENR_EXIT_ERROR = 2,     /* a usage error or a system error */
    ENR_EXIT_UNKNOWN = 3    /* a request timed out and may have taken effect */
};

/* Prints "enr: MESSAGE" to standard error and returns ENR_EXIT_ERROR. */
__attribute__((format(printf, 1, 2))) int enr_error(const char *format, ...);

/* Entry points of the commands. argv[0] is the command name. Each returns the exit status. */
#define SECTION(heading)
#define COMMAND(name, requires, summary) int cmd_##name(int argc, char **argv);
#include "enr/cli/commands.def"
#undef COMMAND
#undef SECTION

/* Parses an unsigned decimal integer. Returns false if `text` is not one, or exceeds `max`. */
bool enr_read_number(const char *text, uint64_t max, uint64_t *number);

/* ---- user-supplied DOL modules ---- */

typedef struct enr_ModuleSpec {
    /* the module that is compiled together with the user's file, as a path relative to specs/ */
    const char *specification;
    const char *name;        /* required declaration, exported as `expressions_e1` */
    const char *declaration; /* the expected signature of `name`, for use in error messages */
} enr_ModuleSpec;

/* Compiles a DOL file and loads it as a shared library, which is never unloaded. Returns the dlopen
   handle, or NULL after reporting an error. */
void *enr_load(const char *path, const enr_ModuleSpec *wanted);

/* ---- fault options: --kill nexus@30, --pause n07@60+10, --partition 50%@30+270 ---- */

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
