/* enr dev criteria: checks the 18 success criteria of the ENR architecture document. Criteria with
   a numeric bound are measured in the simulator; the others refer to a test or a document. */
#include "enr/cli/cli.h"
#include "enr/cli/json_writer.h"
#include "enr/dev/chaos/runner.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <time.h>

static const char usage[] =
    "usage: enr dev criteria [OPTION]...\n"
    "\n"
    "Checks the 18 success criteria of the architecture document. Criteria with a numeric bound\n"
    "are measured on a simulated network; the others refer to a test or a document.\n"
    "\n"
    "options:\n"
    "  -s, --seed N            random seed (default: 1)\n"
    "  -j, --json              print the results as JSON\n"
    "  -h, --help              show this help\n"
    "\n"
    "Exit status: 0 on success, 1 if a measurement misses its bound, 2 on a usage error.\n";

enum { NODES = 24, DRAWS = 1000, CALLS = 100000 };

/* Indexes into the array of measurements. NOTHING marks a criterion that is not measured. */
typedef enum Measure {
    NOTHING,
    ACCURACY,
    ELECTION,
    AGGREGATION,
    REDISTRIBUTION,
    ISOLATION,
    SCENARIOS,
    MASS_FAILURE,
    PARTITION,
    CASCADE,
    CALCULATION,
    THROUGHPUT,
    GOSSIP,
    MEASURES
} Measure;

typedef struct Criterion {
    const char *group, *text;
    Measure measure;
    bool is_minimum; /* `bound` is a minimum rather than a maximum */
    double bound;
    const char *unit;
    const char *evidence; /* a test or document that demonstrates the criterion, or NULL */
    const char *lacks;    /* what is not implemented yet, or NULL */
} Criterion;

#ifdef ENR_SPIRITS
#define SPIRITS_LACKING NULL
#else
#define SPIRITS_LACKING "Spirits are not in this build; configure says what is missing"
#endif

static const Criterion criteria[] = {
    {"functionality", "Entropy is calculated accurately", ACCURACY, false, 5, "% off",
     "tests/specs/enr/vectors.sh", NULL},
    {"functionality", "A nexus is elected", ELECTION, false, 120, "s", NULL, NULL},
    {"functionality", "Gradients are aggregated again", AGGREGATION, false, 10, "s", NULL, NULL},
    {"functionality", "The revival pool redistributes", REDISTRIBUTION, false, 3600, "s", NULL,
     NULL},
    {"functionality", "Gates isolate failed nodes", ISOLATION, false, 30, "s", NULL, NULL},
    {"resilience", "The 6 chaos scenarios pass", SCENARIOS, true, 6, "passed", NULL, NULL},
    {"resilience", "The network survives the failure of 30 % of its nodes", MASS_FAILURE, false, 0,
     "findings", NULL, NULL},
    {"resilience", "The ledger is consistent after a partition", PARTITION, false, 0, "findings",
     NULL, NULL},
    {"resilience", "Failures do not cascade", CASCADE, false, 0, "findings", NULL, NULL},
    {"performance", "An entropy calculation is fast", CALCULATION, false, 1, "ms", NULL, NULL},
    {"performance", "Payments with ENR", THROUGHPUT, true, 1000, "/s", NULL, NULL},
    {"performance", "Gradients are gossiped fast", GOSSIP, false, 100, "ms", NULL, NULL},
    {"integration", "The specifications compile to matching C (the document says Rust)", NOTHING,
     false, 0, NULL, "tests/specs/enr/vectors.sh, tests/specs/enr/behaviour.sh", NULL},
    {"integration", "Host functions can be called from WebAssembly", NOTHING, false, 0, NULL,
     "enr spirit run, tests/runtime/enr/spirits/network.py", SPIRITS_LACKING},
    {"integration", "All existing tests pass", NOTHING, false, 0, NULL, "make check", NULL},
    {"documentation", "The architecture is described", NOTHING, false, 0, NULL,
     "docs/enr/design/architecture.md", NULL},
    {"documentation", "The documentation of the API is generated", NOTHING, false, 0, NULL,
     "dolc doc specs/enr, tests/compiler/doc/write.sh", NULL},
    {"documentation", "The results of the chaos tests are documented", NOTHING, false, 0, NULL,
     "docs/enr/design/architecture.md, enr dev chaos --html", NULL}};

/* ---- formulas ---- */

typedef struct Formula {
    uint64_t seed;
    double worst, ms;
} Formula;

/* Compares the compiled entropy formula with an independent C version of the document's formula,
   then times the compiled formula. */
static void try_formula(dol_Context *ctx, void *data)
{
    Formula *formula = data;
    sim_Random random = {formula->seed};
    enr_entropy_EntropyFactors factors = enr_entropy_EntropyFactors_default(ctx);
    enr_types_NetworkEntropyInput input = {0};
    for (int i = 0; i < DRAWS; i++) {
        input = (enr_types_NetworkEntropyInput){
            .hops = (uint32_t)(1 + sim_below(&random, 10)),
            .latency_variance_ms = (double)sim_below(&random, 300),
            .packet_loss_probability = (double)sim_below(&random, 1001) / 1000,
            .bandwidth_saturation = (double)sim_below(&random, 1001) / 1000};
        double expected = 0.1 * input.hops + 0.01 * input.latency_variance_ms +
                          5 * input.packet_loss_probability + 2 * input.bandwidth_saturation;
        expected = expected < 10 ? expected : 10;
        double found = enr_entropy_calculate_network_entropy(ctx, &input, &factors);
        formula->worst = fmax(formula->worst, fabs(found - expected) / expected * 100);
    }
    clock_t begin = clock();
    volatile double sum = 0;
    for (int i = 0; i < CALLS; i++)
        sum += enr_entropy_calculate_network_entropy(ctx, &input, &factors);
    (void)sum;
    formula->ms = (double)(clock() - begin) * 1000 / CLOCKS_PER_SEC / CALLS;
}

static bool measure_formula(uint64_t seed, double *measured)
{
    Formula formula = {.seed = seed};
    dol_Context *ctx = dol_context_new(NULL);
    bool ok = ctx && dol_call(ctx, NULL, try_formula, &formula);
    if (ctx)
        dol_context_free(ctx);
    measured[ACCURACY] = formula.worst;
    measured[CALCULATION] = formula.ms;
    return ok;
}

/* ---- measurements on a healthy network ---- */

static sim_World *new_world(uint64_t seed, sim_Time pay_every, uint64_t balance,
                            const sim_Listener *listener)
{
    sim_Config config = {
        .leaves = NODES - 4,
        .nexuses = 3,
        .poteau_mitans = 1,
        .seed = seed,
        .balance = balance,
        .reserve = 1000,
        .pay_every = pay_every,
        .link = {.latency = 5 * SIM_MS, .jitter = 20 * SIM_MS, .loss = 10000, .twice = 1000},
        .skew = 200,
        .drift = 50};
    char *why;
    sim_World *world = sim_new(&config, listener, &why);
    if (!world)
        enr_error("cannot create the network: %s", why ? why : "out of memory");
    if (!world)
        free(why);
    return world;
}

/* Finds the last gradient aggregate that `node` received for `region`, and returns the timestamp of
   the newest report in it. Returns 0 if the node has received no aggregate. */
static uint64_t newest_source(const sim_Node *node, uint32_t region)
{
    const economy_gradients_Gradients *gradients = &core_state(node->mesh)->economy.gradients;
    for (uint32_t i = 0; i < gradients->claimed.len; i++)
        if (gradients->claimed.entries[i].key.value == region)
            return gradients->claimed.entries[i].value.ms;
    return 0;
}

/* Observes region 0 for a minute and records two maxima: the interval between consecutive gradient
   aggregates (by the nexus's clock), and the time that an aggregate takes to reach a receiver. */
static void watch_gradients(sim_World *world, double *measured)
{
    const sim_Node *nexus = sim_leader(world, 0);
    uint64_t known[NODES] = {0}, last = 0;
    sim_Time published = 0;
    for (uint32_t i = 0; i < NODES; i++)
        known[i] = newest_source(sim_node(world, i), 0);
    for (sim_Time end = sim_now(world) + 60 * SIM_SECOND; nexus && sim_now(world) < end;) {
        sim_run(world, sim_now(world) + SIM_MS);
        uint64_t at = core_state(nexus->mesh)->economy.gradients.aggregated.value.ms;
        if (at != last) {
            if (last)
                measured[AGGREGATION] = fmax(measured[AGGREGATION], (double)(at - last) / 1000);
            last = at;
            published = sim_now(world);
        }
        for (uint32_t i = 0; i < NODES; i++) {
            uint64_t newest = newest_source(sim_node(world, i), 0);
            if (newest != known[i] && published)
                measured[GOSSIP] =
                    fmax(measured[GOSSIP], (double)(sim_now(world) - published) / SIM_MS);
            known[i] = newest;
        }
    }
    /* Include the time since the last aggregate, in case the nexus has stopped publishing. */
    measured[AGGREGATION] =
        fmax(measured[AGGREGATION], (double)(sim_now(world) - published) / SIM_SECOND);
}

static bool was_subsidised(sim_World *world, const sim_Node *node)
{
    const sim_Node *nexus = sim_leader(world, node->region);
    node_status_NodeStatus node_status;
    if (!nexus || !core_status(nexus->mesh, &node_status))
        return false;
    for (uint32_t i = 0; i < node_status.subsidised.len; i++)
        if (sim_find(world, node_status.subsidised.data[i].value) == node)
            return true;
    return false;
}

/* Empties a leaf's wallet and measures the time until the revival pool subsidises it. */
static void watch_subsidy(sim_World *world, double *measured)
{
    uint32_t leaf = NODES - 1;
    while (leaf && (sim_leader(world, sim_node(world, leaf)->region) == sim_node(world, leaf) ||
                    was_subsidised(world, sim_node(world, leaf))))
        leaf--;
    sim_Time begin = sim_now(world), deadline = begin + 3600 * (sim_Time)SIM_SECOND;
    sim_inject_fault(world, chaos_scenarios_ChaosAction_action_type_DrainCredits, &leaf, 1, 0, 0,
                     SIM_NEVER);
    while (!was_subsidised(world, sim_node(world, leaf)) && sim_now(world) <= deadline)
        sim_run(world, sim_now(world) + SIM_SECOND);
    measured[REDISTRIBUTION] = (double)(sim_now(world) - begin) / SIM_SECOND;
}

/* Returns the ledger time, in ms, of the last redistribution in region 0. Before the first
   redistribution, this is the time of the first log entry. */
static uint64_t last_redistribution_ms(sim_World *world)
{
    const sim_Node *nexus = sim_leader(world, 0);
    const node_node_Node *state = nexus ? core_state(nexus->mesh) : NULL;
    return state && state->ledger.replica.some
               ? state->ledger.replica.value.machine.ledger.last_redistribution.ms
               : 0;
}

/* Measures the interval between two hourly redistributions. One criterion covers both this interval
   and the subsidy delay that watch_subsidy measures, so the larger of the two values is
   recorded. */
static bool measure_redistribution(uint64_t seed, double *measured)
{
    sim_World *world = new_world(seed, 60 * SIM_SECOND, 1000, NULL);
    if (!world)
        return false;
    sim_run(world, 60 * SIM_SECOND);
    uint64_t first = last_redistribution_ms(world);
    sim_run(world, 3700 * (sim_Time)SIM_SECOND);
    uint64_t next = last_redistribution_ms(world);
    double waited = first && next > first ? (double)(next - first) / 1000 : INFINITY;
    measured[REDISTRIBUTION] = fmax(measured[REDISTRIBUTION], waited);
    sim_free(world);
    return true;
}

typedef struct Election {
    uint32_t region;
    sim_Time at;
} Election;

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    Election *election = user;
    (void)node;
    (void)term;
    if (region == election->region && !election->at)
        election->at = sim_now(world);
}

static bool measure_network(uint64_t seed, double *measured)
{
    Election election = {.region = UINT32_MAX};
    sim_Listener listener = {.user = &election, .leader = on_leader};
    sim_World *world = new_world(seed, 5 * SIM_SECOND, 1000, &listener);
    if (!world)
        return false;
    sim_run(world, 30 * SIM_SECOND);
    watch_gradients(world, measured);
    watch_subsidy(world, measured);
    const sim_Node *nexus = sim_leader(world, 1);
    if (nexus) {
        uint32_t victim = nexus->index;
        sim_Time died = sim_now(world);
        election.region = 1;
        sim_inject_fault(world, chaos_scenarios_ChaosAction_action_type_KillNode, &victim, 1, 0, 0,
                         SIM_NEVER);
        while (!election.at && sim_now(world) < died + 600 * SIM_SECOND)
            sim_run(world, sim_now(world) + SIM_SECOND);
        measured[ELECTION] =
            (double)((election.at ? election.at : sim_now(world)) - died) / SIM_SECOND;
    }
    sim_free(world);
    return nexus != NULL;
}

/* Measures payments per second while each node makes a purchase every 10 ms. A warm-up period first
   lets the election finish and the resulting backlog clear. The simulator's virtual time ignores
   CPU cost, so the number of payments is divided by virtual time or by CPU time, whichever is
   longer. */
static bool measure_throughput(uint64_t seed, double *measured)
{
    enum { WARM_UP_S = 5, MEASURE_S = 2 };
    sim_World *world = new_world(seed, 10 * SIM_MS, 1000000, NULL);
    if (!world)
        return false;
    const uint64_t *paid = &sim_counts(world)->ended[economy_calls_PaymentResult_Paid];
    sim_run(world, WARM_UP_S * SIM_SECOND);
    uint64_t before = *paid;
    clock_t begin = clock();
    sim_run(world, sim_now(world) + MEASURE_S * SIM_SECOND);
    double used = (double)(clock() - begin) / CLOCKS_PER_SEC;
    measured[THROUGHPUT] = (double)(*paid - before) / fmax(MEASURE_S, used);
    sim_free(world);
    return true;
}

/* ---- scenarios ---- */

static bool measure_scenarios(uint64_t seed, double *measured)
{
    /* Indexes into the scenario list in specs/chaos/scenarios.dol. MASS_AT and SLOW_AT are not
     * among the six scenarios of the architecture document. */
    enum { PARTITION_AT = 1, CASCADE_AT = 3, MASS_AT = 4, SLOW_AT = 7 };
    uint32_t count = 0;
    scenario_Info *scenarios = scenario_list(&scenario_builtin_checker, &count);
    bool ok = scenarios && count > SLOW_AT;
    measured[SCENARIOS] = 0;
    for (uint32_t i = 0; ok && i < SLOW_AT; i++) {
        scenario_Result result;
        ok = scenario_run(&scenarios[i], seed, &(scenario_Options){0}, &result);
        measured[SCENARIOS] += i != MASS_AT && !result.findings;
        if (i == 0)
            measured[ISOLATION] = result.taken[0] < 0 ? INFINITY : (double)result.taken[0] / 1000;
        if (i == PARTITION_AT)
            measured[PARTITION] = result.findings;
        if (i == CASCADE_AT)
            measured[CASCADE] = result.findings;
        if (i == MASS_AT)
            measured[MASS_FAILURE] = result.findings;
    }
    free(scenarios);
    return ok;
}

/* ---- output ---- */

static bool is_missed(const Criterion *c, const double *measured)
{
    double value = measured[c->measure];
    return c->measure && !(c->is_minimum ? value >= c->bound : value <= c->bound);
}

static const char *verdict(const Criterion *c, const double *measured)
{
    if (is_missed(c, measured))
        return "missed";
    if (c->lacks)
        return "not built";
    return c->measure ? "met" : "shown";
}

static void print_table(const double *measured)
{
    const char *group = "";
    for (size_t i = 0; i < DOL_COUNT(criteria); i++) {
        const Criterion *c = &criteria[i];
        if (strcmp(group, c->group) != 0)
            printf("%s%s\n", i ? "\n" : "", c->group);
        group = c->group;
        printf("  %-9s  %s", verdict(c, measured), c->text);
        if (c->measure)
            printf(": at %s %g %s, measured %.4g", c->is_minimum ? "least" : "most", c->bound,
                   c->unit, measured[c->measure]);
        putchar('\n');
        if (c->evidence)
            printf("             see %s\n", c->evidence);
        if (c->lacks)
            printf("             %s\n", c->lacks);
    }
}

static void put_criterion(jw_Writer *w, const Criterion *c, const double *measured)
{
    jw_begin_object(w, NULL);
    jw_string(w, "group", c->group);
    jw_string(w, "criterion", c->text);
    jw_string(w, "verdict", verdict(c, measured));
    if (c->measure) {
        jw_f64(w, c->is_minimum ? "at_least" : "at_most", c->bound);
        jw_f64(w, "measured", measured[c->measure]);
        jw_string(w, "unit", c->unit);
    }
    if (c->evidence)
        jw_string(w, "see", c->evidence);
    if (c->lacks)
        jw_string(w, "lacks", c->lacks);
    jw_end_object(w);
}

static void print_json(uint64_t seed, const double *measured)
{
    jw_Writer w = {.out = stdout};
    jw_begin_object(&w, NULL);
    jw_u64(&w, "seed", seed);
    jw_begin_array(&w, "criteria");
    for (size_t i = 0; i < DOL_COUNT(criteria); i++)
        put_criterion(&w, &criteria[i], measured);
    jw_end_array(&w);
    jw_end_object(&w);
}

int cmd_criteria(int argc, char **argv)
{
    enr_Args args;
    uint64_t seed = 1;
    int code = ENR_EXIT_OK;
    if (!enr_parse(argc, argv, usage, 0, 0, &args) ||
        !enr_number_option(&args, "seed", 0, UINT64_MAX, &seed))
        return args.code;
    double measured[MEASURES];
    for (int i = 0; i < MEASURES; i++)
        measured[i] = NAN; /* NaN is outside every bound */
    if (!measure_formula(seed, measured) || !measure_network(seed, measured) ||
        !measure_redistribution(seed, measured) || !measure_throughput(seed, measured) ||
        !measure_scenarios(seed, measured))
        return enr_error("the criteria could not be measured");
    if (enr_option(&args, "json"))
        print_json(seed, measured);
    else
        print_table(measured);
    for (size_t i = 0; i < DOL_COUNT(criteria); i++)
        code = is_missed(&criteria[i], measured) ? ENR_EXIT_VIOLATION : code;
    return code;
}
