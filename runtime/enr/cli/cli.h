/* enr: the program that runs the network in the simulator. */
#ifndef ENR_CLI_CLI_H
#define ENR_CLI_CLI_H

#include "enr/gateway/rule.h"
#include "enr/sim/sim.h"

enum {
    ENR_EXIT_OK = 0,
    ENR_EXIT_VIOLATION = 1, /* the network violated one of its rules */
    ENR_EXIT_ERROR = 2,     /* the command line is wrong, or the system has reported an error */
    ENR_EXIT_UNKNOWN = 3    /* it may have been paid */
};

/* Prints "enr: …" on standard error and returns ENR_EXIT_ERROR. */
__attribute__((format(printf, 1, 2))) int enr_error(const char *format, ...);

/* Entry points of the commands. argv[0] is the command name. Each returns the exit status. */
#define SECTION(heading)
#define COMMAND(name, requires, summary) int cmd_##name(int argc, char **argv);
#include "enr/cli/commands.def"
#undef COMMAND
#undef SECTION

/* Reads a whole number up to `most`. Returns false if the text is not such a number. */
bool enr_read_number(const char *text, uint64_t most, uint64_t *number);

/* ---- DOL files of a user ---- */

typedef struct enr_Wanted {
    const char *specification; /* with which the file is compiled, below specs/ */
    const char *name;          /* which the file must declare; `expressions_e1` gives its value */
    const char *declaration;   /* how: for the error message */
} enr_Wanted;

/* Compiles a file and loads it as a library, which is never unloaded. Returns NULL after reporting
   an error. */
void *enr_load(const char *path, const enr_Wanted *wanted);
bool enr_load_rule(const char *path, gateway_Rule *rule);

/* ---- faults on the command line: kill nexus@30, pause n07@60+10, part 50%@30+270 ---- */

typedef enum enr_FaultKind {
    ENR_KILL,
    ENR_CORRUPT_LOG,
    ENR_PAUSE,
    ENR_PARTITION,
    ENR_PARTITION_IN,
    ENR_PARTITION_OUT
} enr_FaultKind;

typedef struct enr_Fault {
    enr_FaultKind kind;
    char who[16];       /* a node's name, nexus, leaf, poteau-mitan, a number of nodes, or N% */
    sim_Time at, until; /* `until` is SIM_NEVER if the fault does not end */
    uint32_t number; /* the number that sim_inject_fault has returned, once the fault has begun */
} enr_Fault;

/* Reads a fault. If the text is not a fault, returns false and stores an explanation of the syntax
   in *help. */
bool enr_read_fault(enr_FaultKind kind, const char *text, enr_Fault *fault, const char **help);

/* Whether `who` of a fault can mean nodes of this network, which has not run yet. */
bool enr_can_hit(sim_World *world, const enr_Fault *fault);

/* Chooses the nodes that a fault affects, stores their indexes and returns their number. */
uint32_t enr_hit(sim_World *world, const enr_Fault *fault, sim_Random *random, uint32_t *nodes);

#endif
