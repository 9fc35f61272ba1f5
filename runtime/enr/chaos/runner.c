/* Runs a scenario in the simulator. The system Trial of specs/chaos/runner.dol decides which
   faults begin. This file shows it the state of the network once every virtual second, and starts
   these faults. */
#include "enr/chaos/runner.h"

#include "enr/cli/cli.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

const trial_Judge trial_standard = {
    &chaos_runner_ScenarioRun_type,  &chaos_checker_Finding_type,
    chaos_runner_ScenarioRun_with,   chaos_runner_ScenarioRun_step,
    chaos_runner_ScenarioRun_sights, chaos_runner_ScenarioRun_findings,
    chaos_runner_scenarios};

enum { UNCERTAIN = 10 * SIM_SECOND };

typedef struct Trial {
    const trial_Judge *judge;
    sim_World *world;
    dol_Context *ctx;
    dol_System *system;
    bool trace;
    uint64_t surprises;
    bool stuck; /* the log of a region could not be written, though no node was cut off */
    uint32_t count;
    chaos_runner_Life *lives;
    uint32_t *hit;
    bool *quiet;   /* for each node, whether it was reported to buy and sell nothing */
    sim_Time *odd; /* for each node, since when its balance is not explained, or 0 */
    uint32_t faults[TRIAL_ACTIONS]; /* the simulator's number of the fault for each action */
    uint32_t action_count;
} Trial;

static prelude_Duration since_start(sim_Time time)
{
    return (prelude_Duration){time / SIM_MS};
}

__attribute__((format(printf, 2, 3))) static void tell(const Trial *trial, const char *format, ...)
{
    if (!trial->trace)
        return;
    va_list args;
    va_start(args, format);
    printf("%9.3f  ", (double)sim_now(trial->world) / SIM_SECOND);
    vprintf(format, args);
    putchar('\n');
    va_end(args);
}

/* ---- the state that the trial sees ---- */

typedef struct Look {
    Trial *trial;
    chaos_runner_GroundTruth truth;
    dol_List_chaos_runner_FaultInjection strikes;
} Look;

static chaos_observation_Traffic traffic_of(const Trial *trial, bool cut_off)
{
    const sim_Traffic *traffic = sim_traffic(trial->world, cut_off);
    return (chaos_observation_Traffic){.partition = cut_off,
                                       .inside_done = traffic->inside_done,
                                       .inside_failed = traffic->inside_failed,
                                       .without_replica = traffic->without_replica,
                                       .outside_refused = traffic->outside_refused,
                                       .outside_broken = traffic->outside_broken};
}

/* Counts the nodes whose balance is not explained by their purchases. When a node dies that has
   read more of its log than all others, they need some seconds to learn what it knew. */
static uint64_t count_surprises(dol_Context *ctx, Trial *trial, const chaos_audit_Auditor *auditor)
{
    uint64_t surprises = 0;
    for (uint32_t i = 0; i < trial->count; i++) {
        const sim_Node *node = sim_node(trial->world, i);
        dol_Option_enr_core_Credits owned =
            chaos_audit_Auditor_owned(ctx, auditor, (enr_types_NodeId){dol_str(node->name)});
        if (!sim_is_alive(node) || !owned.some ||
            sim_explains(trial->world, node, owned.value.amount)) {
            trial->odd[i] = 0;
            continue;
        }
        if (!trial->odd[i])
            trial->odd[i] = sim_now(trial->world);
        if (sim_now(trial->world) - trial->odd[i] < UNCERTAIN)
            continue;
        surprises++;
        tell(trial, "%s has %" PRIu64 " credits, which its purchases do not explain", node->name,
             owned.value.amount);
    }
    return surprises;
}

static void look(dol_Context *ctx, void *data)
{
    Look *l = data;
    Trial *trial = l->trial;
    for (uint32_t i = 0; i < trial->count; i++) {
        const sim_Node *node = sim_node(trial->world, i);
        trial->lives[i] = (chaos_runner_Life){.id = {dol_str(node->name)},
                                              .region = {sim_region_id(trial->world, node->region)},
                                              .alive = sim_is_alive(node),
                                              .side = node->side != 0,
                                              .cut_off = !sim_can_write(trial->world, node),
                                              .served = since_start(node->served)};
    }
    chaos_runner_ScenarioRun *state = dol_state(ctx);
    dol_List_node_status_NodeStatus statuses = sim_statuses(trial->world, ctx);
    sim_show_remains(trial->world, ctx, &state->auditor, statuses);
    l->strikes = trial->judge->step(ctx, state, &l->truth, statuses);
    trial->surprises += count_surprises(ctx, trial, &state->auditor); /* for the next step */
}

static const char *const kinds[] = {
    "PartitionNetwork",  "AddLatency",   "DropPackets",        "CorruptMessages", "KillNode",
    "PauseNode",         "SlowNode",     "FillDisk",           "SpikeCpu",        "ExhaustMemory",
    "SaturateBandwidth", "DrainCredits", "SendFalseGradients", "DelayResponses",  "ColludeNodes",
    "TakeLinkDown",      "JumpClock"};

/* Prints the results of purchases during a partition. */
static void tell_traffic(const Trial *trial)
{
    for (int cut_off = 0; cut_off < 2; cut_off++) {
        const sim_Traffic *t = sim_traffic(trial->world, cut_off);
        if (t->inside_done)
            tell(trial,
                 "%s: %" PRIu64 " purchases paid, %" PRIu64 " failed, %" PRIu64
                 " refused because the books were out of reach, %" PRIu64 " across",
                 cut_off ? "the part that was cut off" : "the others", t->inside_done,
                 t->inside_failed, t->without_replica, t->outside_refused);
    }
}

static void strike(Trial *trial, const chaos_runner_FaultInjection *what)
{
    if (what->over) {
        if (what->kind == chaos_scenarios_ChaosAction_action_type_PartitionNetwork)
            tell_traffic(trial);
        tell(trial, "%s ends", kinds[what->kind]);
        sim_heal(trial->world, trial->faults[what->action]);
        return;
    }
    char names[200] = "";
    size_t used = 0;
    for (uint32_t i = 0; i < what->nodes.len; i++) {
        const sim_Node *node = sim_find(trial->world, what->nodes.data[i].value);
        trial->hit[i] = node->index;
        if (used < sizeof names - 1)
            used += (size_t)snprintf(names + used, sizeof names - used, " %s", node->name);
    }
    tell(trial, "%s strikes%s", kinds[what->kind], names);
    trial->faults[what->action] = sim_inject_fault(
        trial->world, what->kind, trial->hit, what->nodes.len, what->strength, what->variance,
        what->until.some ? what->until.value.ms * SIM_MS : SIM_NEVER);
}

/* Prints which running nodes have stopped buying and selling, and which take part again. */
static void tell_quiet(Trial *trial)
{
    for (uint32_t i = 0; i < trial->count; i++) {
        const sim_Node *node = sim_node(trial->world, i);
        bool quiet = sim_is_alive(node) && sim_now(trial->world) - node->served > 30 * SIM_SECOND;
        if (quiet != trial->quiet[i])
            tell(trial,
                 quiet ? "%s has not bought or sold anything for 30 s" : "%s takes part again",
                 node->name);
        trial->quiet[i] = quiet;
    }
}

static bool step(Trial *trial)
{
    sim_World *world = trial->world;
    chaos_observation_Traffic traffic[2] = {traffic_of(trial, false), traffic_of(trial, true)};
    bool cut = false;
    for (uint32_t i = 0; i < trial->count; i++) {
        const sim_Node *node = sim_node(world, i);
        cut = cut || node->side;
        bool linked = !node->faults[chaos_scenarios_ChaosAction_action_type_TakeLinkDown];
        trial->stuck = trial->stuck || (!cut && linked && !sim_can_write(world, node));
    }
    Look l = {.trial = trial,
              .truth = {.at = since_start(sim_now(world)),
                        .epoch = {SIM_EPOCH},
                        .lives = {trial->lives, trial->count, 0},
                        .supply = {sim_supply(world)},
                        .traffic = {traffic, cut ? 2 : 1, 0},
                        .contradictions = sim_contradictions(world) + trial->surprises,
                        .overcharged = sim_counts(world)->overcharged}};
    if (!dol_call(trial->ctx, trial->system, look, &l)) {
        dol_String why = dol_error_json(trial->ctx);
        enr_error("the judge has a fault: %.*s", (int)why.len, why.data);
        return false;
    }
    if (trial->trace)
        tell_quiet(trial);
    for (uint32_t i = 0; i < l.strikes.len; i++)
        strike(trial, &l.strikes.data[i]);
    return true;
}

/* ---- the verdict ---- */

typedef struct Verdict {
    const trial_Judge *judge;
    dol_List_UInt64 effects;
    trial_Result *result;
} Verdict;

static void judge(dol_Context *ctx, void *data)
{
    const Verdict *verdict = data;
    const trial_Judge *judge = verdict->judge;
    trial_Result *result = verdict->result;
    dol_List_chaos_checker_ExpectationResult sights = judge->sights(ctx, dol_state(ctx));
    dol_List_chaos_checker_Finding findings =
        judge->findings(ctx, dol_state(ctx), verdict->effects);
    result->sight_count = sights.len;
    for (uint32_t i = 0; i < sights.len && i < TRIAL_SIGHTS; i++)
        result->taken[i] = sights.data[i].taken.some ? (int64_t)sights.data[i].taken.value.ms : -1;
    result->findings = findings.len;
    size_t used = 0;
    for (uint32_t i = 0; i < findings.len && used < TRIAL_TEXT - 1; i++) {
        dol_String text = dol_json_write(ctx, judge->finding, &findings.data[i]);
        used += (size_t)snprintf(result->text + used, TRIAL_TEXT - used, "%.*s\n", (int)text.len,
                                 text.data);
    }
}

bool trial_verdict(dol_Context *ctx, dol_System *system, const trial_Judge *judge_by,
                   uint64_t *effects, uint32_t count, trial_Result *result)
{
    Verdict verdict = {judge_by, {effects, count, 0}, result};
    return dol_call(ctx, system, judge, &verdict);
}

/* ---- runs ---- */

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    const Trial *trial = user;
    if (trial->world)
        tell(trial, "region %u: %s is its nexus now (term %" PRIu64 ")", region,
             sim_node(world, node)->name, term);
}

static void on_fault(void *user, sim_World *world, uint32_t node, dol_String why)
{
    const Trial *trial = user;
    if (trial->world)
        tell(trial, "%s has a fault: %.*s", sim_node(world, node)->name, (int)why.len, why.data);
}

typedef struct Begin {
    const trial_Scenario *scenario;
    const bool *without; /* or NULL */
    uint64_t seed;
    chaos_runner_ScenarioRun state;
    chaos_scenarios_TestCluster cluster;
} Begin;

static void begin(dol_Context *ctx, void *data)
{
    Begin *b = data;
    dol_List_chaos_scenarios_ChaosScenario all = b->scenario->judge->scenarios(ctx);
    chaos_scenarios_ChaosScenario scenario = all.data[b->scenario->number];
    chaos_scenarios_ChaosAction actions[TRIAL_ACTIONS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario.chaos_actions.len && i < TRIAL_ACTIONS; i++)
        if (!b->without || !b->without[i])
            actions[count++] = scenario.chaos_actions.data[i];
    scenario.chaos_actions = (dol_List_chaos_scenarios_ChaosAction){actions, count, 0};
    b->state = b->scenario->judge->with(ctx, &scenario, b->seed);
    dol_copy(ctx, b->scenario->judge->type, &b->state, &b->state); /* `actions` ends here */
    b->cluster = chaos_runner_cluster(ctx);
}

dol_System *trial_watch(dol_Context *ctx, const trial_Scenario *scenario, uint64_t seed,
                        const bool *without, chaos_scenarios_TestCluster *cluster)
{
    Begin b = {.scenario = scenario, .without = without, .seed = seed};
    if (!dol_call(ctx, NULL, begin, &b))
        return NULL;
    if (cluster)
        *cluster = b.cluster;
    return dol_system_new(ctx, scenario->judge->type, &b.state);
}

static bool prepare(Trial *trial, const trial_Scenario *scenario, uint64_t seed,
                    const trial_Options *options)
{
    chaos_scenarios_TestCluster cluster;
    trial->ctx = dol_context_new(NULL);
    trial->system =
        trial->ctx ? trial_watch(trial->ctx, scenario, seed, options->without, &cluster) : NULL;
    if (!trial->system) {
        enr_error("the trial could not begin");
        return false;
    }
    sim_Config plan = {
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
        .one_writer = options->one_writer};
    sim_Listener listener = {trial, on_leader, on_fault};
    char *why;
    sim_World *world = sim_new(&plan, &listener, &why);
    trial->world = world;
    if (!world) {
        enr_error("the trial could not begin: %s", why ? why : "out of memory");
        free(why);
        return false;
    }
    const chaos_runner_ScenarioRun *state = dol_system_state(trial->system);
    trial->action_count = state->scenario.chaos_actions.len;
    trial->count = sim_count(world);
    trial->lives = calloc(trial->count, sizeof *trial->lives);
    trial->hit = calloc(trial->count, sizeof *trial->hit);
    trial->quiet = calloc(trial->count, sizeof *trial->quiet);
    trial->odd = calloc(trial->count, sizeof *trial->odd);
    if (!trial->lives || !trial->hit || !trial->quiet || !trial->odd) {
        enr_error("out of memory");
        return false;
    }
    return true;
}

bool trial_run(const trial_Scenario *scenario, uint64_t seed, const trial_Options *options,
               trial_Result *result)
{
    Trial trial = {.judge = scenario->judge, .trace = options->trace};
    *result = (trial_Result){.seed = seed};
    bool good = prepare(&trial, scenario, seed, options);
    if (good) {
        const chaos_runner_ScenarioRun *state = dol_system_state(trial.system);
        sim_Time end = state->scenario.duration.ms * SIM_MS;
        for (sim_Time now = SIM_SECOND; good && now <= end; now += SIM_SECOND) {
            sim_run(trial.world, now);
            good = step(&trial);
        }
        uint64_t effects[TRIAL_ACTIONS];
        for (uint32_t i = 0; i < trial.action_count; i++)
            effects[i] = trial.faults[i] ? sim_effects(trial.world, trial.faults[i]) : 0;
        good = good && trial_verdict(trial.ctx, trial.system, trial.judge, effects,
                                     trial.action_count, result);
        result->stuck = trial.stuck;
        result->hash = sim_hash(trial.world);
    }
    if (trial.system)
        dol_system_free(trial.system);
    if (trial.ctx)
        dol_context_free(trial.ctx);
    free(trial.lives);
    free(trial.hit);
    free(trial.quiet);
    free(trial.odd);
    sim_free(trial.world);
    return good;
}

/* ---- the list of scenarios ---- */

typedef struct Catalogue {
    const trial_Judge *judge;
    trial_Scenario *scenarios;
    uint32_t count;
} Catalogue;

static void copy_text(char *to, size_t size, dol_String from)
{
    snprintf(to, size, "%.*s", (int)from.len, from.data);
}

static void read_catalogue(dol_Context *ctx, void *data)
{
    Catalogue *catalogue = data;
    dol_List_chaos_scenarios_ChaosScenario all = catalogue->judge->scenarios(ctx);
    catalogue->scenarios = calloc(all.len, sizeof *catalogue->scenarios);
    for (uint32_t i = 0; catalogue->scenarios && i < all.len; i++) {
        trial_Scenario *to = &catalogue->scenarios[i];
        const chaos_scenarios_ChaosScenario *from = &all.data[i];
        to->judge = catalogue->judge;
        to->number = i;
        snprintf(to->argument, sizeof to->argument, "%u", i + 1);
        copy_text(to->name, sizeof to->name, from->name);
        to->seconds = from->duration.ms / 1000;
        to->action_count = from->chaos_actions.len;
        for (uint32_t k = 0; k < to->action_count && k < TRIAL_ACTIONS; k++) {
            const chaos_scenarios_ChaosAction *action = &from->chaos_actions.data[k];
            snprintf(to->actions[k], sizeof to->actions[k], "%s at %" PRIu64 " s",
                     kinds[action->action_type], action->start_time.ms / 1000);
        }
        to->sight_count = from->expected_behaviors.len;
        for (uint32_t k = 0; k < to->sight_count && k < TRIAL_SIGHTS; k++) {
            copy_text(to->sights[k], sizeof to->sights[k],
                      from->expected_behaviors.data[k].description);
            to->within[k] = from->expected_behaviors.data[k].within.ms;
        }
    }
    catalogue->count = all.len;
}

trial_Scenario *trial_scenarios(const trial_Judge *judge, uint32_t *count)
{
    Catalogue catalogue = {judge, NULL, 0};
    dol_Context *ctx = dol_context_new(NULL);
    if (ctx)
        dol_call(ctx, NULL, read_catalogue, &catalogue);
    dol_context_free(ctx);
    *count = catalogue.count;
    return catalogue.scenarios;
}
