/* Runs a scenario with node processes, and the same checker as for simulated cores. The checker
   receives the status that each node reports, along with the ground truth: which processes are
   alive, which can reach each other, and which payments succeeded. */
#include "enr/cli/cli.h"
#include "enr/dev/chaos/engine.h"
#include "enr/dev/chaos/household.h"

#include <ledger/upkeep.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sched.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum {
    STARTUP_TIMEOUT_S = 32, /* time for one election and two leadership reviews */
    PAY_INTERVAL_MS = 2000, /* mean interval between a node's purchases */
    MAX_CREDITS = 20,       /* per purchase */
    /* A purchase that is refused within this time is not treated as an outage. */
    FAST_REFUSAL_MS = 1500,
    DISK_MIB = 128 /* size of each node's tmpfs */
};

/* The entropy budget for one node that is deliberately made price-sensitive. That node pays at most
   this multiple of the base price. */
static const char LOW_BUDGET[] = "1.01";

typedef struct Buyer {
    Real *real;
    real_Machine *machine;
} Buyer;

uint64_t real_now(const Real *real)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)((now.tv_sec - real->start.tv_sec) * 1000 +
                      (now.tv_nsec - real->start.tv_nsec) / 1000000);
}

void real_trace(const Real *real, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    printf("%9.3f  ", (double)real_now(real) / 1000);
    vprintf(format, args);
    putchar('\n');
    fflush(stdout);
    va_end(args);
}

bool real_run(const char *format, ...)
{
    char command[2000];
    va_list args;
    va_start(args, format);
    int len = vsnprintf(command, sizeof command, format, args);
    va_end(args);
    return len < (int)sizeof command && system(command) == 0;
}

bool real_enter(const Real *real, const real_Machine *machine)
{
    if (!real->world)
        return setns(machine ? machine->netns : real->home, CLONE_NEWNET) == 0;
    real->world->tasks[real->world->current].network =
        machine ? KERNEL_HOME + 1 + (uint32_t)(machine - real->machines) : KERNEL_HOME;
    return true;
}

/* ---- processes ---- */

static bool enter_machine(void *user, uint64_t index)
{
    const Real *real = user;
    return real_enter(real, &real->machines[index]) ||
           enr_error("cannot enter a network namespace: %s", strerror(errno)) == ENR_EXIT_OK;
}

/* Builds the network with ordinary nodes, and stops them so that they can restart with faults. */
static bool build_network(Real *real)
{
    bool ok = up_build_network(&real->up, enter_machine, real);
    up_stop_nodes(&real->up);
    return real_enter(real, NULL) && ok;
}

static bool start_nodes(Real *real)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        real_Machine *machine = &real->machines[i];
        machine->node = &real->up.nodes[i];
        bool ok = real_enter(real, machine) && real_start(real, machine);
        if (!real_enter(real, NULL) || !ok)
            return enr_error("cannot start a node: %s", strerror(errno)) == ENR_EXIT_OK;
        machine->alive = true;
    }
    return true;
}

/* Restarts nodes that have exited on their own, as a service manager would. */
static void restart_exited(Real *real)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || waitpid(machine->node->pid, NULL, WNOHANG) != machine->node->pid)
            continue;
        real_trace(real, "%.8s exited unexpectedly and is restarted", machine->node->id);
        real->exits++;
        if (real_enter(real, machine))
            up_start(machine->node);
        real_enter(real, NULL);
    }
}

/* ---- purchases ---- */

static bool reaches(const real_Machine *a, const real_Machine *b)
{
    return b->alive && !b->paused && atomic_load(&a->side) == atomic_load(&b->side);
}

/* Whether a machine has been free of faults since `began`. */
static bool was_healthy(const real_Machine *machine, uint64_t began)
{
    return !atomic_load(&machine->hindered) && atomic_load(&machine->healed) < began;
}

static void count_purchase(Real *real, real_Machine *buyer, real_Machine *seller, up_Payment end,
                           uint64_t began)
{
    uint32_t side = atomic_load(&buyer->side);
    uint64_t now = real_now(real);
    if (end == UP_PAID) {
        atomic_store(&buyer->served, now);
        atomic_store(&seller->served, now);
    } else if (!was_healthy(buyer, began) || !was_healthy(seller, began)) {
        return; /* the failure may be due to the injected fault */
    }
    if (!reaches(buyer, seller)) {
        bool known =
            side != atomic_load(&seller->side) &&
            began > atomic_load(&real->unpartitioned_at) + mesh_membership_FAILURE_TIMEOUT_MS;
        atomic_fetch_add(&real->outside_refused[side], end != UP_PAID);
        atomic_fetch_add(&real->outside_broken[side],
                         known && (end == UP_PAID || now - began > FAST_REFUSAL_MS));
    } else if (end == UP_PAID)
        atomic_fetch_add(&real->done[side], 1);
    else if (!atomic_load(&real->writes[side]) || atomic_load(&real->writes_since[side]) > began) {
        atomic_fetch_add(&real->without_replica[side], 1);
        if (now - began <= FAST_REFUSAL_MS)
            /* Without a quorum, a quick refusal is the correct response, so record the buyer as
               served. */
            atomic_store(&buyer->served, now);
    } else
        atomic_fetch_add(&real->failed[side], 1);
}

/* Thread body, one per node: buys from random other nodes until the run ends. */
static void buy(void *data)
{
    const Buyer *customer = data;
    Real *real = customer->real;
    real_Machine *buyer = customer->machine;
    uint32_t count = (uint32_t)real->up.count;
    real_enter(real, buyer);
    while (!atomic_load(&real->over)) {
        usleep((PAY_INTERVAL_MS / 2 + randombytes_uniform(PAY_INTERVAL_MS)) * 1000);
        if (!buyer->alive || buyer->paused || atomic_load(&real->over))
            continue;
        uint32_t next = (uint32_t)(buyer - real->machines) + 1;
        uint32_t other = (next + randombytes_uniform(count - 1)) % count;
        real_Machine *seller = &real->machines[other];
        uint64_t began = real_now(real);
        unsigned amount = 1 + randombytes_uniform(MAX_CREDITS);
        up_Payment end = up_pay(buyer->node, seller->node, amount, UP_TIMEOUT_S);
        if (buyer->alive && !buyer->paused)
            count_purchase(real, buyer, seller, end, began);
    }
}

/* ---- observing the nodes ---- */

typedef struct Observation {
    Real *real;
    client_Response statuses[UP_MAX_NODES]; /* zeroed for nodes that did not respond */
    chaos_runner_GroundTruth truth;
    dol_List_chaos_runner_FaultInjection injections;
} Observation;

/* Fetches the status of every running node. */
static void fetch_statuses(Real *real, Observation *observation)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || machine->paused)
            continue;
        real_enter(real, machine);
        observation->statuses[i] = up_status(machine->node);
    }
    real_enter(real, NULL);
}

/* Checks that replicas of a region with the same applied index have the same accounts hash.
   `hashes` caches the last hash seen for each index, modulo its length. */
static void compare_replicas(Real *real, const JsonValue *status, uint64_t region, uint64_t applied)
{
    char hash[20];
    snprintf(hash, sizeof hash, "%.16s", client_string(status, "accounts_hash"));
    if (!*hash || !applied)
        return;
    size_t slot = applied % DOL_COUNT(real->hashes);
    if (real->hashes[slot].region == region && real->hashes[slot].applied == applied &&
        strcmp(real->hashes[slot].accounts, hash) != 0)
        real->contradictions++;
    real->hashes[slot].region = region;
    real->hashes[slot].applied = applied;
    memcpy(real->hashes[slot].accounts, hash, sizeof hash);
}

/* Returns the raw JSON text of a top-level member of a response, or an empty string. The parser
   records only where values start, so this function finds the end by looking for the next key or
   the closing brace. */
static dol_String member_source(const client_Response *response, const char *key)
{
    const JsonValue *object = response->json, *value = client_member(object, key);
    if (!value)
        return dol_str("");
    bool is_last = value == &object->items[2 * object->len - 1];
    const char *start = response->body + value->offset;
    const char *end = is_last ? strrchr(start, '}') : response->body + value[1].offset;
    while (!is_last && *end != ',')
        end--;
    return (dol_String){start, (size_t)(end - start)};
}

static bool read_status(dol_Context *ctx, const client_Response *response,
                        node_status_NodeStatus *node_status)
{
    dol_String json = member_source(response, "node");
    if (json.len)
        dol_json_read(ctx, &node_status_NodeStatus_type, json, node_status);
    return json.len > 0;
}

/* Whether a majority of the voters are healthy and on the given side of the partition. The list of
   voters is taken from the node status `newest`. */
static bool side_has_quorum(const Real *real, const node_status_NodeStatus *newest, uint32_t side)
{
    uint32_t healthy = 0;
    for (uint32_t i = 0; newest && i < newest->voters.len; i++)
        for (uint32_t k = 0; k < real->up.count; k++) {
            const real_Machine *machine = &real->machines[k];
            healthy += !memcmp(machine->node->id, newest->voters.data[i].value.data, NODE_ID) &&
                       machine->alive && !machine->paused && !atomic_load(&machine->hindered) &&
                       atomic_load(&machine->side) == side;
        }
    return newest && healthy * 2 > newest->voters.len;
}

/* Returns the status with the highest term in a region, or NULL if there is none. */
static const node_status_NodeStatus *newest_in(const node_status_NodeStatus *statuses,
                                               uint32_t count, uint64_t region)
{
    const node_status_NodeStatus *newest = NULL;
    for (const node_status_NodeStatus *status = statuses; status < statuses + count; status++)
        if (status->region.value == region && (!newest || status->term > newest->term))
            newest = status;
    return newest;
}

static void observe(dol_Context *ctx, void *data)
{
    Observation *observation = data;
    Real *real = observation->real;
    node_status_NodeStatus statuses[UP_MAX_NODES];
    chaos_runner_NodeTruth nodes[UP_MAX_NODES];
    chaos_observation_Traffic traffic[2] = {{0}};
    uint32_t seen = 0;
    bool cut_off = false;
    for (uint32_t i = 0; i < real->up.count; i++) {
        if (!read_status(ctx, &observation->statuses[i], &statuses[seen]))
            continue;
        compare_replicas(real, observation->statuses[i].json, statuses[seen].region.value,
                         statuses[seen].applied);
        seen++;
    }
    for (uint32_t side = 0; side < 2; side++) {
        bool writes = side_has_quorum(real, newest_in(statuses, seen, 0), side);
        if (writes && !atomic_exchange(&real->writes[side], writes))
            atomic_store(&real->writes_since[side], real_now(real));
        atomic_store(&real->writes[side], writes);
        traffic[side] = (chaos_observation_Traffic){
            .partition = side,
            .inside_done = atomic_load(&real->done[side]),
            .inside_failed = atomic_load(&real->failed[side]),
            .without_replica = atomic_load(&real->without_replica[side]),
            .outside_refused = atomic_load(&real->outside_refused[side]),
            .outside_broken = atomic_load(&real->outside_broken[side])};
    }
    for (uint32_t i = 0; i < real->up.count; i++) {
        const real_Machine *machine = &real->machines[i];
        uint32_t side = atomic_load(&machine->side);
        uint64_t region = up_region_of(&real->up, i);
        bool writes = side_has_quorum(real, newest_in(statuses, seen, region), side);
        cut_off |= side;
        nodes[i] = (chaos_runner_NodeTruth){.id = {dol_str(machine->node->id)},
                                            .region = {region},
                                            .alive = machine->alive,
                                            .side = side,
                                            .cut_off = !writes,
                                            .served = {atomic_load(&machine->served)}};
    }
    if (!cut_off)
        atomic_store(&real->unpartitioned_at, real_now(real));
    observation->truth.nodes =
        (dol_List_chaos_runner_NodeTruth){nodes, (uint32_t)real->up.count, 0};
    observation->truth.traffic = (dol_List_chaos_observation_Traffic){traffic, cut_off ? 2 : 1, 0};
    observation->truth.contradictions = real->contradictions;
    observation->injections =
        real->checker->step(ctx, dol_state(ctx), &observation->truth,
                            (dol_List_node_status_NodeStatus){statuses, seen, 0});
}

static bool step(Real *real)
{
    Observation observation = {.real = real};
    restart_exited(real);
    real_retry_pending(real);
    fetch_statuses(real, &observation);
    /* In virtual time a step is never late, so it need not miss a window by a millisecond. */
    observation.truth.at.ms = real_now(real) - (real->world ? real_now(real) % 1000 : 0);
    observation.truth.epoch.ms = real->epoch;
    observation.truth.supply.amount = up_supply(&real->up);
    observation.truth.is_staggered = real->up.regions > 1;
    for (uint32_t i = 0; real->world && i < real->up.count; i++)
        observation.truth.daemons.blocking_syncs += real_simulated(real, i)->blocking_syncs;
    if (real->household)
        observation.truth.daemons.model_starts = household_count(real->household, ENGINE_STARTS);
    bool ok = dol_call(real->ctx, real->system, observe, &observation);
    if (ok) {
        for (uint32_t i = 0; i < observation.injections.len; i++)
            real_inject_fault(real, &observation.injections.data[i]);
    } else {
        dol_String why = dol_error_json(real->ctx);
        enr_error("internal error in the checker: %.*s", (int)why.len, why.data);
    }
    for (uint32_t i = 0; i < real->up.count; i++)
        client_response_free(&observation.statuses[i]);
    return ok;
}

/* ---- the run ---- */

typedef char Nexuses[UP_MAX_NODES][NODE_ID + 1]; /* by region */

/* Finds the nexus of each region. Returns false if the nodes of a region do not agree on one. */
static bool find_nexuses(Real *real, Nexuses nexuses)
{
    Observation observation = {.real = real};
    bool agreed = true;
    fetch_statuses(real, &observation);
    for (uint32_t i = 0; i < real->up.count; i++) {
        const JsonValue *section = client_member(observation.statuses[i].json, "node");
        const char *name = client_string(section, "nexus");
        char *nexus = nexuses[up_region_of(&real->up, i)];
        if (!*nexus)
            snprintf(nexus, NODE_ID + 1, "%s", name);
        agreed = agreed && *name && !strcmp(nexus, name);
        client_response_free(&observation.statuses[i]);
    }
    return agreed;
}

/* Waits until every nexus is stable. Any voter may win the first election, but at the first
   leadership review the winner hands over to the node that the election rule prefers. A fault aimed
   at the nexus before that handover would hit a node that is about to become a leaf. */
static bool await_nexus(Real *real)
{
    Nexuses before = {0};
    uint64_t seconds = 0; /* how long the nexuses have been unchanged */
    for (int second = 0; second < STARTUP_TIMEOUT_S; second++) {
        if (up_interrupted)
            return false;
        sleep(1);
        Nexuses nexuses = {0};
        bool agreed = find_nexuses(real, nexuses);
        seconds = agreed && !memcmp(nexuses, before, sizeof before) ? seconds + 1 : 0;
        memcpy(before, nexuses, sizeof before);
        if (seconds * 1000 > ledger_upkeep_MAINTENANCE_INTERVAL_MS)
            return true;
    }
    return enr_error("timed out waiting for a stable leader") == ENR_EXIT_OK;
}

/* Prints how much memory the nodes use. */
static void trace_memory(const Real *real)
{
    uint64_t sum = 0, max = 0, count = 0;
    for (uint32_t i = 0; i < real->up.count; i++) {
        char path[40];
        unsigned long long pages = 0;
        snprintf(path, sizeof path, "/proc/%d/statm", (int)real->up.nodes[i].pid);
        FILE *file = real->machines[i].alive ? fopen(path, "r") : NULL;
        if (file && fscanf(file, "%*u %llu", &pages) == 1) {
            uint64_t kib = pages * (uint64_t)sysconf(_SC_PAGESIZE) / 1024;
            sum += kib;
            max = kib > max ? kib : max;
            count++;
        }
        if (file)
            fclose(file);
    }
    if (count)
        real_trace(real, "memory per node: %" PRIu64 " KiB on average, %" PRIu64 " KiB maximum",
                   sum / count, max);
}

/* If `clients` is not NULL, they replace the buyers. Returns false if the checker has failed. */
static bool run_steps(Real *real, uint64_t seconds, real_Clients *clients)
{
    Buyer buyers[UP_MAX_NODES];
    uv_thread_t throttler;
    bool throttles = scenario_has_action(real->system, KIND(SlowNode)) ||
                     scenario_has_action(real->system, KIND(SpikeCpu));
    if (throttles)
        uv_thread_create(&throttler, real_slow_down, real);
    if (clients)
        real_start_clients(clients);
    for (uint32_t i = 0; !clients && i < real->up.count; i++) {
        buyers[i] = (Buyer){real, &real->machines[i]};
        uv_thread_create(&real->machines[i].customer, buy, &buyers[i]);
    }
    bool ok = true, traced = false;
    while (ok && !up_interrupted && real_now(real) < seconds * 1000) {
        ok = step(real);
        if (!traced && real_now(real) >= seconds * 1000 / 3) {
            trace_memory(real);
            traced = true;
        }
        usleep((useconds_t)(1000 - real_now(real) % 1000) * 1000);
    }
    trace_memory(real);
    atomic_store(&real->over, true);
    for (uint32_t i = 0; !clients && i < real->up.count; i++)
        uv_thread_join(&real->machines[i].customer);
    if (throttles)
        uv_thread_join(&throttler);
    /* End the remaining faults, because some of their effects are counted only when they end. */
    for (uint32_t i = 0; i < real->action_count; i++)
        if (real->effects[i].kind != KIND(KillNode) && real->effects[i].kind != KIND(CutPower))
            real_heal(real, &real->effects[i]);
    return ok;
}

static bool has_possible_actions(const Real *real)
{
    static const struct {
        sim_FaultKind kind;
        bool is_real, is_simulated; /* on which machines it works */
    } limited[] = {{KIND(SendArbitraryMessages), false, false},
                   {KIND(ChangeAddress), false, false},
                   {KIND(FailPath), false, false},
                   {KIND(AbuseApiKey), false, false},
                   {KIND(ExhaustMemory), true, false},
                   {KIND(SlowDisk), false, true}};
    for (size_t i = 0; i < DOL_COUNT(limited); i++)
        if (scenario_has_action(real->system, limited[i].kind) &&
            !(real->world ? limited[i].is_simulated : limited[i].is_real))
            return enr_error(
                       real->world ? "%s does not work in a scenario that needs daemons"
                                   : "%s works only in the simulator; omit --real",
                       chaos_scenarios_ChaosAction_action_type_type.cases[limited[i].kind].name) ==
                   ENR_EXIT_OK;
    return !real->household || real->world ||
           enr_error("a household works only in the simulator; omit --real") == ENR_EXIT_OK;
}

/* Gives each node a network namespace and a small disk. */
static bool build_machines(Real *real)
{
    if (!real_build_machines(real))
        return false;
    for (uint32_t i = 0; i < real->up.count; i++)
        if (!real_run("mkdir %s/node%u && mount -t tmpfs -o size=%dm,mode=700 enr %s/node%u",
                      real->up.directory, i + 1, DISK_MIB, real->up.directory, i + 1))
            return enr_error("cannot mount a tmpfs for a node") == ENR_EXIT_OK;
    return true;
}

/* Configures the nodes for the scenario's actions. If the scenario adds latency, the last node gets
   a low budget. Latency raises prices, so that node will then defer its purchases. */
static bool prepare_nodes(Real *real)
{
    bool moves_clocks = scenario_has_action(real->system, KIND(JumpClock)) ||
                        scenario_has_action(real->system, KIND(BootWithWrongClock));
    if ((moves_clocks && !real->world && !real_fake_clocks(real)) ||
        (scenario_has_action(real->system, KIND(AddLatency)) &&
         !real_run("printf '[entropy]\\ndefault_budget = %s\\n' >>%s", LOW_BUDGET,
                   real->up.nodes[real->up.count - 1].config)) ||
        (real->household && !household_configure(real->household)))
        return false;
    for (uint32_t i = 0; real->world && i < real->up.count; i++)
        snprintf(real_simulated(real, i)->disk, PATH_MAX, "%s", real->up.nodes[i].directory);
    return true;
}

static bool begin(Real *real, const scenario_Info *scenario, uint64_t seed, const bool *without)
{
    struct timespec now;
    real->checker = scenario->checker;
    real->ctx = dol_context_new(NULL);
    real->system = real->ctx ? scenario_new_system(real->ctx, scenario, seed, without, NULL) : NULL;
    if (!real->system)
        return enr_error("cannot start the scenario") == ENR_EXIT_OK;
    const chaos_runner_ScenarioRun *state = dol_system_state(real->system);
    real->action_count = state->scenario.chaos_actions.len;
    if (!has_possible_actions(real) || (!real->world && !build_machines(real)) ||
        !build_network(real) || !prepare_nodes(real) || !start_nodes(real) ||
        (real->household && !household_set_up(real->household)) || !await_nexus(real))
        return false;
    clock_gettime(CLOCK_MONOTONIC, &real->start);
    clock_gettime(CLOCK_REALTIME, &now);
    real->epoch = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    return true;
}

/* Runs the scenario, and stores the verdicts of the checker and of the clients. */
static bool run(Real *real, const scenario_Info *scenario, const char *history,
                scenario_Result *result)
{
    uint64_t effects[SCENARIO_MAX_ACTIONS];
    real_Clients *clients = history ? real_open_history(real, history, result->seed) : NULL;
    if (history && !clients)
        return false;
    if (real->household)
        household_start(real->household);
    bool ok = run_steps(real, scenario->seconds, clients);
    for (uint32_t i = 0; i < real->action_count; i++)
        effects[i] = real->effects[i].done;
    ok = ok && scenario_verdict(real->ctx, real->system, real->checker, effects, real->action_count,
                                result);
    if (real->household)
        household_finish(real->household, result);
    real_add_violation(result, "Files", real->file_violation);
    real_add_violation(result, "Nodes", real->world && real->exits ? "a node has crashed" : NULL);
    return (!clients || real_finish_history(clients)) && ok;
}

void real_add_violation(scenario_Result *result, const char *subject, const char *violation)
{
    size_t len = strlen(result->text);
    if (!violation)
        return;
    snprintf(result->text + len, sizeof result->text - len, "{\"%s\":\"%s\"}\n", subject,
             violation);
    result->findings++;
}

bool scenario_run_real(const scenario_Info *scenario, uint64_t seed,
                       const scenario_RealOptions *options, scenario_Result *result)
{
    Real *real = node_alloc(1, sizeof *real);
    Household household = {.real = real};
    uint32_t nodes = options->nodes;
    bool ok = false;
    *result = (scenario_Result){.seed = seed};
    real->world = options->world;
    real->household = scenario->has_household ? &household : NULL;
    real->up.count = nodes;
    real->up.regions = options->regions;
    real->up.no_remote_balances = options->history != NULL;
    real->up.balance = options->history ? 10000000 : 100000;
    real->up.use_netns = true;
    real_Byzantine *byzantine = mmap(NULL, nodes * sizeof *byzantine, PROT_READ | PROT_WRITE,
                                     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    real->home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    uv_mutex_init(&real->signals);
    for (uint32_t i = 0; i < nodes; i++) {
        real->machines[i].netns = -1;
        real->machines[i].byzantine = &byzantine[i];
    }
    up_catch_interrupts();
    if (byzantine != MAP_FAILED && up_make_directory(&real->up)) {
        ok = begin(real, scenario, seed, options->without) &&
             run(real, scenario, options->history, result);
        if (up_interrupted)
            ok = enr_error("the run was interrupted") == ENR_EXIT_OK;
        real->up.count += real->household != NULL; /* the partner */
        up_stop_nodes(&real->up);
        if (!real->world)
            real_remove_machines(real);
    }
    for (uint32_t side = 0; side < 2; side++)
        if (ok && atomic_load(&real->done[side]))
            real_trace(real,
                       "%s: %" PRIu64 " purchases paid, %" PRIu64 " failed, %" PRIu64
                       " refused without a reachable ledger",
                       side ? "partitioned side" : "main side", atomic_load(&real->done[side]),
                       atomic_load(&real->failed[side]), atomic_load(&real->without_replica[side]));
    if (options->keeps_failures && (!ok || result->findings) && *real->up.nodes[0].directory)
        printf("The nodes' data and journals are in %s.\n", real->up.directory);
    else
        up_remove_directory(&real->up);
    if (real->system)
        dol_system_free(real->system);
    if (real->ctx)
        dol_context_free(real->ctx);
    if (byzantine != MAP_FAILED)
        munmap(byzantine, nodes * sizeof *byzantine);
    uv_mutex_destroy(&real->signals);
    close(real->home);
    free(real);
    return ok;
}
