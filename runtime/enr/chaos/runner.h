/* A trial is one run of a scenario with one seed. enr chaos makes many of them. */
#ifndef ENR_CHAOS_RUNNER_H
#define ENR_CHAOS_RUNNER_H

#include "enr/sim/sim.h"

enum { TRIAL_SIGHTS = 16, TRIAL_ACTIONS = 200, TRIAL_TEXT = 2000 };

/* Plain data, so that another process can send it. */
typedef struct trial_Result {
    uint64_t seed, hash;
    uint32_t sight_count;
    int64_t taken[TRIAL_SIGHTS]; /* ms until each behaviour was seen, or -1 if it was not */
    bool stuck;                  /* at some time, a ledger had lost most of its voters */
    uint32_t findings;
    char text[TRIAL_TEXT]; /* one finding on each line */
} trial_Result;

/* The functions of specs/chaos/runner.dol, either those that are compiled into enr, or a version
   that was compiled with the scenarios of a user. */
typedef struct trial_Judge {
    const dol_Type *type, *finding;
    chaos_runner_ScenarioRun (*with)(dol_Context *, const chaos_scenarios_ChaosScenario *,
                                     uint64_t seed);
    dol_List_chaos_runner_FaultInjection (*step)(dol_Context *, chaos_runner_ScenarioRun *,
                                                 const chaos_runner_GroundTruth *,
                                                 dol_List_node_status_NodeStatus);
    dol_List_chaos_checker_ExpectationResult (*sights)(dol_Context *,
                                                       const chaos_runner_ScenarioRun *);
    dol_List_chaos_checker_Finding (*findings)(dol_Context *, const chaos_runner_ScenarioRun *,
                                               dol_List_UInt64 effects);
    dol_List_chaos_scenarios_ChaosScenario (*scenarios)(dol_Context *);
} trial_Judge;

/* The properties of a scenario that are known without running it. */
typedef struct trial_Scenario {
    const trial_Judge *judge;
    uint32_t number;   /* its index in the list of the judge */
    char argument[80]; /* its name on the command line */
    char name[80];
    uint64_t seconds;
    uint32_t sight_count;
    char sights[TRIAL_SIGHTS][100];
    uint64_t within[TRIAL_SIGHTS]; /* limits in ms */
    uint32_t action_count;
    char actions[TRIAL_ACTIONS][40]; /* "KillNode at 30 s" */
} trial_Scenario;

typedef struct trial_Options {
    bool one_writer;
    bool trace;                  /* print events on standard output */
    bool without[TRIAL_ACTIONS]; /* the actions that are left out */
} trial_Options;

extern const trial_Judge
    trial_standard; /* the judge with the scenarios of specs/chaos/scenarios.dol */

/* Compiles the constant SCENARIOS in a user's file and loads the result, which is never unloaded.
   Returns false after reporting an error. */
bool trial_load(const char *path, trial_Judge *judge);

/* Returns all scenarios of a judge, or NULL when there is no memory. The caller frees the array. */
trial_Scenario *trial_scenarios(const trial_Judge *judge, uint32_t *count);

/* Returns false after reporting an error, if the trial could not be run. */
bool trial_run(const trial_Scenario *scenario, uint64_t seed, const trial_Options *options,
               trial_Result *result);

/* The same with real processes, each in a network namespace of its own; this needs root. */
bool trial_run_real(const trial_Scenario *scenario, uint64_t seed, uint32_t nodes,
                    trial_Result *result);

/* ---- shared by both kinds of runs ---- */

/* Makes the system Trial of watch.dol for a run. Returns NULL if that fails. `cluster` receives the
   network that the simulator should have; it may be NULL. */
dol_System *trial_watch(dol_Context *ctx, const trial_Scenario *scenario, uint64_t seed,
                        const bool *without, chaos_scenarios_TestCluster *cluster);
/* Stores the verdict of the judge at the end of a run. `effects` has a number for each action: how
   often it had an effect. Returns false if the judge has trapped. */
bool trial_verdict(dol_Context *ctx, dol_System *system, const trial_Judge *judge_by,
                   uint64_t *effects, uint32_t count, trial_Result *result);

/* Writes a report. The results are ordered by scenario, then by seed. */
typedef void trial_Report(FILE *out, const trial_Scenario *scenarios, uint32_t count,
                          const trial_Result *results, uint64_t seeds);
trial_Report report_json, report_junit, report_html;

#endif
