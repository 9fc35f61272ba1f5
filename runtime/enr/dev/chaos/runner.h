/* Runs one chaos scenario with one seed, in the simulator or on real processes. */
#ifndef ENR_CHAOS_RUNNER_H
#define ENR_CHAOS_RUNNER_H

#include "enr/dev/sim/sim.h"

#include <chaos/runner.h>

enum { SCENARIO_MAX_EXPECTATIONS = 16, SCENARIO_MAX_ACTIONS = 200, SCENARIO_TEXT_BYTES = 2000 };

/* The result of one run. It contains no pointers, so a worker can send it through a pipe. */
typedef struct scenario_Result {
    uint64_t seed, hash;
    uint32_t expectation_count;
    int64_t taken[SCENARIO_MAX_EXPECTATIONS]; /* ms until each expectation was met, or -1 */
    bool lost_quorum;                         /* a ledger lost its quorum at some point */
    uint32_t findings;
    char text[SCENARIO_TEXT_BYTES]; /* one finding per line, as JSON; may be truncated */
} scenario_Result;

/* Pointers to the functions of specs/chaos/runner.dol. They point either into enr itself or into a
   library compiled from a user's scenarios. */
typedef struct scenario_Checker {
    const dol_Type *type, *finding;
    chaos_runner_ScenarioRun (*with)(dol_Context *, const chaos_scenarios_ChaosScenario *,
                                     uint64_t seed);
    dol_List_chaos_runner_FaultInjection (*step)(dol_Context *, chaos_runner_ScenarioRun *,
                                                 const chaos_runner_GroundTruth *,
                                                 dol_List_node_status_NodeStatus);
    dol_List_chaos_checker_ExpectationResult (*expectations)(dol_Context *,
                                                             const chaos_runner_ScenarioRun *);
    dol_List_chaos_checker_Finding (*findings)(dol_Context *, const chaos_runner_ScenarioRun *,
                                               dol_List_UInt64 effects);
    dol_List_chaos_scenarios_ChaosScenario (*scenarios)(dol_Context *);
    int library_fd; /* the library's file, which has no other name; or -1 */
} scenario_Checker;

/* The properties of a scenario that are known without running it. */
typedef struct scenario_Info {
    const scenario_Checker *checker;
    uint32_t number;   /* index in the checker's list of scenarios */
    char argument[80]; /* the command-line argument that selects it */
    char name[80];
    uint64_t seconds;
    bool has_household;
    bool needs_daemons; /* simulated cores cannot run it */
    uint32_t expectation_count;
    char expectations[SCENARIO_MAX_EXPECTATIONS][100];
    uint64_t within[SCENARIO_MAX_EXPECTATIONS]; /* limits in ms */
    uint32_t action_count;
    char actions[SCENARIO_MAX_ACTIONS][40]; /* "KillNode at 30 s" */
} scenario_Info;

typedef struct scenario_Options {
    bool no_consensus;
    bool trace;                         /* print events on standard output */
    bool without[SCENARIO_MAX_ACTIONS]; /* actions to skip */
} scenario_Options;

extern const scenario_Checker scenario_builtin_checker; /* runs specs/chaos/scenarios.dol */

/* Whether the scenario of `run`, an instance of chaos.runner.ScenarioRun, has such an action. */
bool scenario_has_action(const dol_System *run, chaos_scenarios_ChaosAction_action_type kind);

/* Compiles a user's DOL file, which must define the constant SCENARIOS, and loads the resulting
   library. The library is never unloaded. Returns false after reporting an error. */
bool scenario_load(const char *path, scenario_Checker *checker);
bool scenario_load_library(const char *path,
                           scenario_Checker *checker); /* that is already compiled */

/* Returns all scenarios of a checker, or NULL if memory runs out. The caller frees the array. */
scenario_Info *scenario_list(const scenario_Checker *checker, uint32_t *count);

/* Runs a scenario in the simulator. If the scenario cannot be run, reports an error and returns
   false. Otherwise returns true, even if checks failed; the failures are listed in *result. */
bool scenario_run(const scenario_Info *scenario, uint64_t seed, const scenario_Options *options,
                  scenario_Result *result);

typedef struct scenario_RealOptions {
    uint32_t nodes, regions;
    /* If not NULL, the workload of history.h replaces the purchases, and is recorded in this file.
       It is required for more than one region. */
    const char *history;
    struct kernel_World *world; /* if the machines are simulated; otherwise NULL */
    const bool *without;        /* see scenario_new_system */
    bool keeps_failures;        /* the nodes' directories are not removed after a failure */
} scenario_RealOptions;

/* Like scenario_run, but with real processes in network namespaces. Requires root. */
bool scenario_run_real(const scenario_Info *scenario, uint64_t seed,
                       const scenario_RealOptions *options, scenario_Result *result);

/* Implements scenario_run for a scenario that needs daemons. */
bool scenario_run_daemons(const scenario_Info *scenario, uint64_t seed,
                          const scenario_Options *options, scenario_Result *result);
/* The main function of the process that scenario_run_daemons starts. Returns the exit status. */
int scenario_direct(struct kernel_World *world);

/* ---- shared by both kinds of runs ---- */

/* Creates the ScenarioRun system for one run, or returns NULL on failure. `without` marks the
   actions to skip, and `cluster` receives the cluster layout to simulate. Either argument may be
   NULL. */
dol_System *scenario_new_system(dol_Context *ctx, const scenario_Info *scenario, uint64_t seed,
                                const bool *without, chaos_scenarios_TestCluster *cluster);
/* Stores the checker's verdict at the end of a run. effects[i] is the number of times that action i
   had an effect. Returns false if the checker traps. */
bool scenario_verdict(dol_Context *ctx, dol_System *system, const scenario_Checker *checker,
                      uint64_t *effects, uint32_t count, scenario_Result *result);

/* Writes a report. The results are ordered by scenario, then by seed. */
typedef void scenario_Report(FILE *out, const scenario_Info *scenarios, uint32_t count,
                             const scenario_Result *results, uint64_t seeds);
scenario_Report report_json, report_junit, report_html;

#endif
