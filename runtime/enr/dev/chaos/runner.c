/* Runs a scenario in the simulator. Once per virtual second, this file passes the state of the
   network to the ScenarioRun system of specs/chaos/runner.dol, and injects the faults that the
   system returns. */
#include "enr/dev/chaos/runner.h"

#include "enr/cli/cli.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

const scenario_Checker scenario_builtin_checker = {
    &chaos_runner_ScenarioRun_type,  &chaos_checker_Finding_type,
    chaos_runner_ScenarioRun_with,   chaos_runner_ScenarioRun_step,
    chaos_runner_ScenarioRun_sights, chaos_runner_ScenarioRun_findings,
    chaos_runner_scenarios,          -1};

enum { BALANCE_GRACE_US = 10 * SIM_SECOND };

typedef struct Run {
    const scenario_Checker *checker;
    sim_World *world;
    dol_Context *ctx;
    dol_System *system;
    bool tracing;
    uint64_t mismatches;
    bool lost_quorum; /* a region lost its quorum without a partition */
    uint32_t count;
    chaos_runner_NodeTruth *nodes;
    uint32_t *targets;
    bool *inactive; /* for each node, whether the trace last reported it as inactive */
    /* For each node, the time at which its balance stopped matching its payments, or 0 if they
       match. */
    sim_Time *mismatch_since;
    uint32_t faults[SCENARIO_MAX_ACTIONS]; /* per action: the simulator's fault id */
    uint32_t action_count;
} Run;

static prelude_Duration since_start(sim_Time time)
{
    return (prelude_Duration){time / SIM_MS};
}

__attribute__((format(printf, 2, 3))) static void trace(const Run *run, const char *format, ...)
{
    if (!run->tracing)
        return;
    va_list args;
    va_start(args, format);
    printf("%9.3f  ", (double)sim_now(run->world) / SIM_SECOND);
    vprintf(format, args);
    putchar('\n');
    va_end(args);
}

/* ---- observing the network ---- */

typedef struct Observation {
    Run *run;
    chaos_runner_GroundTruth truth;
    dol_List_chaos_runner_FaultInjection injections;
} Observation;

static chaos_observation_Traffic traffic_of(const Run *run, bool cut_off)
{
    const sim_Traffic *traffic = sim_traffic(run->world, cut_off);
    return (chaos_observation_Traffic){.partition = cut_off,
                                       .inside_done = traffic->inside_done,
                                       .inside_failed = traffic->inside_failed,
                                       .without_replica = traffic->without_replica,
                                       .outside_refused = traffic->outside_refused,
                                       .outside_broken = traffic->outside_broken};
}

/* Returns the number of nodes whose balance does not match their payments. A mismatch is ignored
   during a grace period: if the most up-to-date replica dies, the other replicas need a few seconds
   to catch up. */
static uint64_t count_mismatches(dol_Context *ctx, Run *run, const chaos_audit_Auditor *auditor)
{
    uint64_t mismatches = 0;
    for (uint32_t i = 0; i < run->count; i++) {
        const sim_Node *node = sim_node(run->world, i);
        dol_Option_enr_core_Credits owned =
            chaos_audit_Auditor_owned(ctx, auditor, (enr_types_NodeId){dol_str(node->name)});
        if (!sim_is_alive(node) || !owned.some ||
            sim_explains(run->world, node, owned.value.amount)) {
            run->mismatch_since[i] = 0;
            continue;
        }
        if (!run->mismatch_since[i])
            run->mismatch_since[i] = sim_now(run->world);
        if (sim_now(run->world) - run->mismatch_since[i] < BALANCE_GRACE_US)
            continue;
        mismatches++;
        trace(run, "%s has %" PRIu64 " credits, which does not match its payments", node->name,
              owned.value.amount);
    }
    return mismatches;
}

static void observe(dol_Context *ctx, void *data)
{
    Observation *observation = data;
    Run *run = observation->run;
    for (uint32_t i = 0; i < run->count; i++) {
        const sim_Node *node = sim_node(run->world, i);
        run->nodes[i] =
            (chaos_runner_NodeTruth){.id = {dol_str(node->name)},
                                     .region = {sim_region_id(run->world, node->region)},
                                     .alive = sim_is_alive(node),
                                     .side = node->side != 0,
                                     .cut_off = !sim_can_write(run->world, node),
                                     .served = since_start(node->served),
                                     .key = sim_view_key(ctx, run->world, node)};
    }
    chaos_runner_ScenarioRun *state = dol_state(ctx);
    dol_List_node_status_NodeStatus statuses = sim_statuses(run->world, ctx);
    sim_show_remains(run->world, ctx, &state->auditor, statuses);
    observation->injections = run->checker->step(ctx, state, &observation->truth, statuses);
    run->mismatches += count_mismatches(ctx, run, &state->auditor); /* reported in the next step */
}

static const char *name_of_kind(sim_FaultKind kind)
{
    assert(kind < chaos_scenarios_ChaosAction_action_type_case_count);
    return chaos_scenarios_ChaosAction_action_type_type.cases[kind].name;
}

/* Prints the results of purchases during a partition. */
static void trace_traffic(const Run *run)
{
    for (int cut_off = 0; cut_off < 2; cut_off++) {
        const sim_Traffic *t = sim_traffic(run->world, cut_off);
        if (t->inside_done)
            trace(run,
                  "%s: %" PRIu64 " purchases paid, %" PRIu64 " failed, %" PRIu64
                  " refused without a reachable ledger, %" PRIu64 " refused across the partition",
                  cut_off ? "partitioned side" : "main side", t->inside_done, t->inside_failed,
                  t->without_replica, t->outside_refused);
    }
}

static void inject(Run *run, const chaos_runner_FaultInjection *fault)
{
    assert(fault->action < run->action_count);
    if (fault->over) {
        if (fault->kind == chaos_scenarios_ChaosAction_action_type_PartitionNetwork)
            trace_traffic(run);
        trace(run, "%s ends", name_of_kind(fault->kind));
        sim_heal(run->world, run->faults[fault->action]);
        return;
    }
    char names[200] = "";
    size_t used = 0;
    for (uint32_t i = 0; i < fault->nodes.len; i++) {
        const sim_Node *node = sim_find(run->world, fault->nodes.data[i].value);
        run->targets[i] = node->index;
        if (used < sizeof names - 1)
            used += (size_t)snprintf(names + used, sizeof names - used, " %s", node->name);
    }
    trace(run, "%s starts on%s", name_of_kind(fault->kind), names);
    run->faults[fault->action] = sim_inject_fault(
        run->world, fault->kind, run->targets, fault->nodes.len, fault->strength, fault->variance,
        fault->until.some ? fault->until.value.ms * SIM_MS : SIM_NEVER);
}

/* Traces the live nodes that have stopped or resumed buying and selling. */
static void trace_inactive(Run *run)
{
    for (uint32_t i = 0; i < run->count; i++) {
        const sim_Node *node = sim_node(run->world, i);
        bool inactive = sim_is_alive(node) && sim_now(run->world) - node->served > 30 * SIM_SECOND;
        if (inactive != run->inactive[i])
            trace(run,
                  inactive ? "%s has not bought or sold anything for 30 s" : "%s is active again",
                  node->name);
        run->inactive[i] = inactive;
    }
}

static bool step(Run *run)
{
    sim_World *world = run->world;
    chaos_observation_Traffic traffic[2] = {traffic_of(run, false), traffic_of(run, true)};
    bool cut = false;
    for (uint32_t i = 0; i < run->count; i++) {
        const sim_Node *node = sim_node(world, i);
        cut = cut || node->side;
        bool linked = !node->faults[chaos_scenarios_ChaosAction_action_type_TakeLinkDown];
        run->lost_quorum = run->lost_quorum || (!cut && linked && !sim_can_write(world, node));
    }
    Observation observation = {
        .run = run,
        .truth = {.at = since_start(sim_now(world)),
                  .epoch = {SIM_EPOCH_MS},
                  .nodes = {run->nodes, run->count, 0},
                  .supply = {sim_supply(world)},
                  .traffic = {traffic, cut ? 2 : 1, 0},
                  .contradictions = sim_contradictions(world) + run->mismatches,
                  .overcharged = sim_counts(world)->overcharged}};
    if (!dol_call(run->ctx, run->system, observe, &observation)) {
        dol_String why = dol_error_json(run->ctx);
        enr_error("internal error in the checker: %.*s", (int)why.len, why.data);
        return false;
    }
    if (run->tracing)
        trace_inactive(run);
    for (uint32_t i = 0; i < observation.injections.len; i++)
        inject(run, &observation.injections.data[i]);
    return true;
}

/* ---- the verdict ---- */

typedef struct Verdict {
    const scenario_Checker *checker;
    dol_List_UInt64 effects;
    scenario_Result *result;
} Verdict;

static void collect_verdict(dol_Context *ctx, void *data)
{
    const Verdict *verdict = data;
    const scenario_Checker *checker = verdict->checker;
    scenario_Result *result = verdict->result;
    dol_List_chaos_checker_ExpectationResult expectations =
        checker->expectations(ctx, dol_state(ctx));
    dol_List_chaos_checker_Finding findings =
        checker->findings(ctx, dol_state(ctx), verdict->effects);
    result->expectation_count = expectations.len;
    for (uint32_t i = 0; i < expectations.len && i < SCENARIO_MAX_EXPECTATIONS; i++)
        result->taken[i] =
            expectations.data[i].taken.some ? (int64_t)expectations.data[i].taken.value.ms : -1;
    result->findings = findings.len;
    size_t used = 0;
    for (uint32_t i = 0; i < findings.len && used < SCENARIO_TEXT_BYTES - 1; i++) {
        dol_String text = dol_json_write(ctx, checker->finding, &findings.data[i]);
        used += (size_t)snprintf(result->text + used, SCENARIO_TEXT_BYTES - used, "%.*s\n",
                                 (int)text.len, text.data);
    }
}

bool scenario_verdict(dol_Context *ctx, dol_System *system, const scenario_Checker *checker,
                      uint64_t *effects, uint32_t count, scenario_Result *result)
{
    Verdict verdict = {checker, {effects, count, 0}, result};
    return dol_call(ctx, system, collect_verdict, &verdict);
}

/* ---- runs ---- */

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    const Run *run = user;
    if (run->world)
        trace(run, "region %u: %s is elected nexus (term %" PRIu64 ")", region,
              sim_node(world, node)->name, term);
}

static void on_fault(void *user, sim_World *world, uint32_t node, dol_String why)
{
    const Run *run = user;
    if (run->world)
        trace(run, "internal error in %s: %.*s", sim_node(world, node)->name, (int)why.len,
              why.data);
}

typedef struct Setup {
    const scenario_Info *scenario;
    const bool *without; /* or NULL */
    uint64_t seed;
    chaos_runner_ScenarioRun state;
    chaos_scenarios_TestCluster cluster;
} Setup;

static void set_up(dol_Context *ctx, void *data)
{
    Setup *setup = data;
    dol_List_chaos_scenarios_ChaosScenario all = setup->scenario->checker->scenarios(ctx);
    chaos_scenarios_ChaosScenario scenario = all.data[setup->scenario->number];
    chaos_scenarios_ChaosAction actions[SCENARIO_MAX_ACTIONS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario.chaos_actions.len && i < SCENARIO_MAX_ACTIONS; i++)
        if (!setup->without || !setup->without[i])
            actions[count++] = scenario.chaos_actions.data[i];
    scenario.chaos_actions = (dol_List_chaos_scenarios_ChaosAction){actions, count, 0};
    setup->state = setup->scenario->checker->with(ctx, &scenario, setup->seed);
    dol_copy(ctx, setup->scenario->checker->type, &setup->state,
             &setup->state); /* `actions` is on the stack */
    setup->cluster = chaos_runner_cluster(ctx);
}

dol_System *scenario_new_system(dol_Context *ctx, const scenario_Info *scenario, uint64_t seed,
                                const bool *without, chaos_scenarios_TestCluster *cluster)
{
    Setup setup = {.scenario = scenario, .without = without, .seed = seed};
    if (!dol_call(ctx, NULL, set_up, &setup))
        return NULL;
    if (cluster)
        *cluster = setup.cluster;
    return dol_system_new(ctx, scenario->checker->type, &setup.state);
}

bool scenario_has_action(const dol_System *run, chaos_scenarios_ChaosAction_action_type kind)
{
    const chaos_runner_ScenarioRun *state = dol_system_state(run);
    const dol_List_chaos_scenarios_ChaosAction *list = &state->scenario.chaos_actions;
    const dol_List actions = {list->data, list->len, list->cap};
    for (uint32_t i = 0; i < actions.len; i++) {
        const chaos_scenarios_ChaosAction *action = dol_get(actions, i, sizeof *action);
        if (action->action_type == kind)
            return true;
    }
    return false;
}

/* Path selection is costly, so it runs only for the actions that need it. */
static uint32_t networks_for(const dol_System *run)
{
    if (scenario_has_action(run, chaos_scenarios_ChaosAction_action_type_FailPath))
        return 2;
    return scenario_has_action(run, chaos_scenarios_ChaosAction_action_type_ChangeAddress);
}

static bool prepare(Run *run, const scenario_Info *scenario, uint64_t seed,
                    const scenario_Options *options)
{
    chaos_scenarios_TestCluster cluster;
    run->ctx = dol_context_new(NULL);
    run->system =
        run->ctx ? scenario_new_system(run->ctx, scenario, seed, options->without, &cluster) : NULL;
    if (!run->system) {
        enr_error("cannot start the scenario");
        return false;
    }
    sim_Config config = {
        .leaves = (uint32_t)cluster.leaf_count,
        .nexuses = (uint32_t)cluster.nexus_count,
        .poteau_mitans = (uint32_t)cluster.poteau_mitan_count,
        .seed = seed,
        .balance = cluster.initial_credits_per_node,
        .reserve = 1000,
        .pay_every = 5 * SIM_SECOND,
        .trade_every = 20 * SIM_SECOND,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 1000, .twice = 1000},
        .skew = 200,
        .drift = 50,
        .networks = networks_for(run->system),
        .no_consensus = options->no_consensus};
    sim_Listener listener = {.user = run, .leader = on_leader, .fault = on_fault};
    char *why;
    sim_World *world = sim_new(&config, &listener, &why);
    run->world = world;
    if (!world) {
        enr_error("cannot start the scenario: %s", why ? why : "out of memory");
        free(why);
        return false;
    }
    const chaos_runner_ScenarioRun *state = dol_system_state(run->system);
    run->action_count = state->scenario.chaos_actions.len;
    run->count = sim_count(world);
    run->nodes = calloc(run->count, sizeof *run->nodes);
    run->targets = calloc(run->count, sizeof *run->targets);
    run->inactive = calloc(run->count, sizeof *run->inactive);
    run->mismatch_since = calloc(run->count, sizeof *run->mismatch_since);
    if (!run->nodes || !run->targets || !run->inactive || !run->mismatch_since) {
        enr_error("out of memory");
        return false;
    }
    return true;
}

bool scenario_run(const scenario_Info *scenario, uint64_t seed, const scenario_Options *options,
                  scenario_Result *result)
{
    if (scenario->needs_daemons && options->no_consensus)
        return enr_error("the scenario '%s' runs whole daemons, which need consensus",
                         scenario->name) == ENR_EXIT_OK;
#if defined ENR_MACHINES && defined ENR_SPIRITS
    if (scenario->needs_daemons)
        return scenario_run_daemons(scenario, seed, options, result);
#endif
    if (scenario->needs_daemons)
        return enr_error("the scenario '%s' is not in this build; it needs Linux, and the "
                         "libraries that configure lists",
                         scenario->name) == ENR_EXIT_OK;
    Run run = {.checker = scenario->checker, .tracing = options->trace};
    *result = (scenario_Result){.seed = seed};
    bool ok = prepare(&run, scenario, seed, options);
    if (ok) {
        const chaos_runner_ScenarioRun *state = dol_system_state(run.system);
        sim_Time end = state->scenario.duration.ms * SIM_MS;
        for (sim_Time now = SIM_SECOND; ok && now <= end; now += SIM_SECOND) {
            sim_run(run.world, now);
            ok = step(&run);
        }
        uint64_t effects[SCENARIO_MAX_ACTIONS];
        for (uint32_t i = 0; i < run.action_count; i++)
            effects[i] = run.faults[i] ? sim_effects(run.world, run.faults[i]) : 0;
        ok = ok &&
             scenario_verdict(run.ctx, run.system, run.checker, effects, run.action_count, result);
        result->lost_quorum = run.lost_quorum;
        result->hash = sim_hash(run.world);
    }
    if (run.system)
        dol_system_free(run.system);
    if (run.ctx)
        dol_context_free(run.ctx);
    free(run.nodes);
    free(run.targets);
    free(run.inactive);
    free(run.mismatch_since);
    sim_free(run.world);
    return ok;
}

/* ---- the list of scenarios ---- */

typedef struct Catalogue {
    const scenario_Checker *checker;
    scenario_Info *scenarios;
    uint32_t count;
} Catalogue;

static void copy_text(char *to, size_t size, dol_String from)
{
    snprintf(to, size, "%.*s", (int)from.len, from.data);
}

static void read_catalogue(dol_Context *ctx, void *data)
{
    Catalogue *catalogue = data;
    dol_List_chaos_scenarios_ChaosScenario all = catalogue->checker->scenarios(ctx);
    catalogue->scenarios = calloc(all.len, sizeof *catalogue->scenarios);
    for (uint32_t i = 0; catalogue->scenarios && i < all.len; i++) {
        scenario_Info *to = &catalogue->scenarios[i];
        const chaos_scenarios_ChaosScenario *from = &all.data[i];
        to->checker = catalogue->checker;
        to->number = i;
        snprintf(to->argument, sizeof to->argument, "%u", i + 1);
        copy_text(to->name, sizeof to->name, from->name);
        to->seconds = from->duration.ms / 1000;
        to->has_household = from->workload == chaos_scenarios_Workload_Household;
        to->needs_daemons = chaos_scenarios_ChaosScenario_needs_daemons(ctx, from);
        to->action_count = from->chaos_actions.len;
        for (uint32_t k = 0; k < to->action_count && k < SCENARIO_MAX_ACTIONS; k++) {
            const chaos_scenarios_ChaosAction *action = &from->chaos_actions.data[k];
            snprintf(to->actions[k], sizeof to->actions[k], "%s at %" PRIu64 " s",
                     name_of_kind(action->action_type), action->start_time.ms / 1000);
        }
        to->expectation_count = from->expected_behaviors.len;
        for (uint32_t k = 0; k < to->expectation_count && k < SCENARIO_MAX_EXPECTATIONS; k++) {
            copy_text(to->expectations[k], sizeof to->expectations[k],
                      from->expected_behaviors.data[k].description);
            to->within[k] = from->expected_behaviors.data[k].within.ms;
        }
    }
    catalogue->count = all.len;
}

scenario_Info *scenario_list(const scenario_Checker *checker, uint32_t *count)
{
    Catalogue catalogue = {checker, NULL, 0};
    dol_Context *ctx = dol_context_new(NULL);
    if (ctx)
        dol_call(ctx, NULL, read_catalogue, &catalogue);
    dol_context_free(ctx);
    *count = catalogue.count;
    return catalogue.scenarios;
}
