/* enr dev sim: simulates a network, injects the requested faults and prints the events. */
#include "enr/dev/chaos/sim_options.h"
#include "enr/cli/cli.h"
#include "enr/base/common/bytes.h"
#include "enr/dev/chaos/history.h"
#include "enr/core/authorization.h"
#include "enr/base/os/memory.h"
#include "enr/dev/sim/household.h"

#include <node/status.h>

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/resource.h>

static const char usage[] =
    "usage: enr dev sim [OPTION]...\n"
    "       enr dev sim --household [--days N] [--seed N] [--quiet]\n"
    "\n"
    "Simulates a network in virtual time and prints its events. The simulation is deterministic:\n"
    "the same options produce the same run.\n"
    "\n"
    "options:\n"
    "  -n, --nodes N           number of nodes (default: 24)\n"
    "  -r, --regions N         number of regions (default: derived from the number of nodes)\n"
    "  -t, --seconds N         duration in virtual seconds (default: 60)\n"
    "  -s, --seed N            random seed (default: 1)\n"
    "      --loss PERCENT      frame loss rate (default: 1)\n"
    "      --trade N           each node places a market order about every N seconds\n"
    "      --service N         have the scheduler keep N replicas of a service running\n"
    "      --speed-spread N    make the slowest machine N times slower than the fastest\n"
    "      --network NODES@MS  link nodes such as n00,n01 with this latency; if the option is\n"
    "                          used, only nodes that share a network have a direct path\n"
    "      --history FILE      make payments and reads instead of purchases, and record them for\n"
    "                          a linearizability checker\n"
    "      --no-consensus      use a single writer per region instead of a Raft group\n"
    "      --cost              print the CPU time and memory used to standard error\n"
    "  -q, --quiet             print only the summary\n"
    "  -h, --help              show this help\n"
    "\n"
    "faults, each written TARGET@START+DURATION, in seconds:\n"
    "      --kill F            kill the nodes, then restart them (never, without +DURATION)\n"
    "      --corrupt-log F     like --kill, and also flip a bit in the write-ahead log\n"
    "      --restore-image F   save the disks, and restart the nodes from them after DURATION\n"
    "      --restore-copy F    the same with a copy of the data directory\n"
    "      --pause F           stop the nodes' processes; frames wait for them\n"
    "      --suspend F         suspend the machines; frames to them are lost\n"
    "      --power-cut F       cut the power; the machines then boot with old clocks\n"
    "      --boot-ahead F      reboot with the clock a year ahead, then correct it\n"
    "      --boot-1970 F       reboot with the clock in 1970, then correct it\n"
    "      --change-address F  give the machines new addresses (no +DURATION)\n"
    "      --partition F       partition the nodes from the rest of the network\n"
    "      --partition-in F    drop only the traffic to the nodes\n"
    "      --partition-out F   drop only the traffic from the nodes\n"
    "      --fail-path F       give all machines two networks, and take the first from these\n"
    "      --hostile F         have the nodes send arbitrary messages, then revoke them\n"
    "\n"
    "TARGET is a node name such as n07, a role (nexus, leaf or poteau-mitan), a number of nodes\n"
    "or a percentage.\n"
    "\n"
    "--household simulates five machines that sleep at night, change addresses, boot with wrong\n"
    "clocks and lose power, for --days N (default: 2). It checks that no payment is lost, and\n"
    "that every awake machine can pay within 30 seconds whenever a majority is awake.\n"
    "\n"
    "Exit status: 0 on success, 1 if credits were created or lost, a node had an internal\n"
    "error or a check of --household failed, 2 on a usage error.\n";

enum {
    MAX_FAULTS = 64,
    MAX_NETWORKS = 64,
    YEAR_S = 365 * 86400,
    STEP_US = 100 * SIM_MS,
    PERCENT = 10000 /* parts per million */
};

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

static const struct {
    const char *option;
    sim_FaultKind kind;
    uint64_t strength;
    /* Describes the affected nodes in the output. NULL if they are killed or paused. */
    const char *state;
    uint64_t variance;
} kinds[] = {
    [ENR_KILL] = {"kill", KIND(KillNode), 0, NULL, 0},
    [ENR_CORRUPT_LOG] = {"corrupt-log", KIND(KillNode), 1, NULL, 0},
    [ENR_RESTORE_IMAGE] = {"restore-image", KIND(RestoreImage), 0, "saved as a disk image", 0},
    [ENR_RESTORE_COPY] = {"restore-copy", KIND(RestoreImage), 1, "saved as a copy of files", 0},
    [ENR_PAUSE] = {"pause", KIND(PauseNode), 0, NULL, 0},
    [ENR_SUSPEND] = {"suspend", KIND(SuspendNode), 0, "suspended", 0},
    [ENR_POWER_CUT] = {"power-cut", KIND(CutPower), 0, "without power", 0},
    [ENR_BOOT_AHEAD] = {"boot-ahead", KIND(BootWithWrongClock), YEAR_S,
                        "rebooted with the clock a year ahead", 0},
    [ENR_BOOT_1970] = {"boot-1970", KIND(BootWithWrongClock), 0, "rebooted with the clock in 1970",
                       chaos_scenarios_MAX_CLOCK_JUMP_S},
    [ENR_CHANGE_ADDRESS] = {"change-address", KIND(ChangeAddress), 0, "moved to a new address", 0},
    [ENR_PARTITION] = {"partition", KIND(PartitionNetwork), SIM_BOTH_WAYS,
                       "partitioned from the others", 0},
    [ENR_PARTITION_IN] = {"partition-in", KIND(PartitionNetwork), SIM_INCOMING,
                          "unable to receive from the others", 0},
    [ENR_PARTITION_OUT] = {"partition-out", KIND(PartitionNetwork), SIM_OUTGOING,
                           "unable to send to the others", 0},
    [ENR_FAIL_PATH] = {"fail-path", KIND(FailPath), 0, "cut off from the first network", 0},
    [ENR_HOSTILE] = {"hostile", KIND(SendArbitraryMessages), 0, "sending arbitrary messages", 0}};

typedef struct Options {
    uint64_t nodes, regions, seconds, seed, loss, trade, service, speed_spread, days;
    bool quiet, no_consensus, cost, household;
    const char *history; /* a path, or NULL */
    enr_Fault faults[MAX_FAULTS];
    uint32_t fault_count;
    const char *networks[MAX_NETWORKS];
    uint32_t network_count;
} Options;

/* Tracks how long the network takes to detect a killed node and, for a leader, to replace it. */
typedef struct Failure {
    uint32_t node, region;
    sim_Time at;
    bool was_leader;
    bool detected, replaced;
} Failure;

typedef struct Simulation {
    Options options;
    sim_World *world;
    History history;
    history_Clients *clients; /* NULL without --history */
    Failure *failures;
    uint32_t failure_count;
    uint64_t faults;
} Simulation;

/* ---- the command line ---- */

static int add_fault(Options *o, enr_FaultKind kind, const char *text)
{
    const char *help;
    if (o->fault_count == MAX_FAULTS)
        return enr_error("at most %d faults are supported", MAX_FAULTS);
    if (!enr_read_fault(kind, text, &o->faults[o->fault_count++], &help))
        return enr_error("invalid fault '--%s %s': expected %s", kinds[kind].option, text, help);
    return ENR_EXIT_OK;
}

static int add_network(Options *o, const char *text)
{
    if (o->network_count == MAX_NETWORKS)
        return enr_error("at most %d networks are supported", MAX_NETWORKS);
    o->networks[o->network_count++] = text;
    return ENR_EXIT_OK;
}

/* Sets *topology, which the caller frees, if there are --network options. */
static int read_topology(const Options *o, sim_Time **topology)
{
    int code = ENR_EXIT_OK;
    if (!o->network_count)
        return code;
    if (o->nodes > ENR_MAX_TOPOLOGY_NODES)
        return enr_error("--network supports at most %d nodes", ENR_MAX_TOPOLOGY_NODES);
    *topology = calloc(o->nodes * o->nodes, sizeof **topology);
    if (!*topology)
        return enr_error("out of memory");
    for (uint32_t i = 0; !code && i < o->network_count; i++)
        code = enr_add_network(o->networks[i], (uint32_t)o->nodes, *topology);
    return code;
}

/* Returns sim_Config.networks. */
static uint32_t networks_for(const Options *o)
{
    uint32_t networks = o->network_count > 0;
    for (uint32_t i = 0; i < o->fault_count; i++) {
        if (o->faults[i].kind == ENR_FAIL_PATH)
            return 2;
        networks |= o->faults[i].kind == ENR_CHANGE_ADDRESS;
    }
    return networks;
}

static bool suits_history(const Options *o)
{
    for (uint32_t i = 0; i < o->fault_count; i++)
        if (o->faults[i].kind == ENR_HOSTILE)
            return false;
    return !o->trade && o->seconds <= HISTORY_MAX_SECONDS;
}

static bool read_numbers(const enr_Args *args, Options *o)
{
    return enr_number_option(args, "nodes", 0, 10000, &o->nodes) &&
           enr_number_option(args, "regions", 0, 1000, &o->regions) &&
           enr_number_option(args, "seconds", 0, 100000000, &o->seconds) &&
           enr_number_option(args, "seed", 0, UINT64_MAX, &o->seed) &&
           enr_number_option(args, "loss", 0, 100, &o->loss) &&
           enr_number_option(args, "trade", 0, 1000000, &o->trade) &&
           enr_number_option(args, "service", 0, 10000, &o->service) &&
           enr_number_option(args, "speed-spread", 0, 1000, &o->speed_spread) &&
           enr_number_option(args, "days", 0, 10000, &o->days);
}

/* Reads the options that can be repeated. */
static int read_faults(const enr_Args *args, Options *o)
{
    int code = ENR_EXIT_OK;
    for (const enr_Option *at = args->options; at < args->options + args->option_count; at++) {
        if (!code && !strcmp(at->name, "network"))
            code = add_network(o, at->value);
        for (unsigned kind = 0; !code && kind < DOL_COUNT(kinds); kind++)
            if (!strcmp(at->name, kinds[kind].option))
                code = add_fault(o, (enr_FaultKind)kind, at->value);
    }
    return code;
}

static int read_options(const enr_Args *args, Options *o)
{
    *o = (Options){.nodes = 24,
                   .seconds = 60,
                   .seed = 1,
                   .days = 2,
                   .loss = 1,
                   .household = enr_option(args, "household"),
                   .no_consensus = enr_option(args, "no-consensus"),
                   .history = enr_option(args, "history"),
                   .cost = enr_option(args, "cost"),
                   .quiet = enr_option(args, "quiet")};
    bool has_days = enr_option(args, "days");
    bool describes_network = enr_option_outside(args, " household days seed quiet ");
    int code = read_numbers(args, o) ? read_faults(args, o) : ENR_EXIT_ERROR;
    if (!code && o->household && describes_network)
        code = enr_error("--household accepts only --days, --seed and --quiet");
    if (!code && has_days && (!o->household || !o->days))
        code = enr_error("--days requires --household, and must be at least 1");
    if (!code && o->history && !suits_history(o))
        code = enr_error("--history records only its own payments, so it excludes --trade, "
                         "--hostile and runs of more than %d seconds",
                         HISTORY_MAX_SECONDS);
    if (!code && !o->regions)
        o->regions = o->nodes < 12 ? 1 : o->nodes < 90 ? 3 : o->nodes / 30;
    if (!code && o->nodes < o->regions * 2)
        code = enr_error("--nodes %" PRIu64 " is too few for %" PRIu64 " %s: each region "
                         "needs two nodes",
                         o->nodes, o->regions, NODE_PLURAL(o->regions, "region"));
    return code;
}

/* ---- output ---- */

__attribute__((format(printf, 2, 3))) static void trace(const Simulation *run, const char *format,
                                                        ...)
{
    if (run->options.quiet)
        return;
    va_list args;
    va_start(args, format);
    printf("%9.3f  ", (double)sim_now(run->world) / SIM_SECOND);
    vprintf(format, args);
    putchar('\n');
    va_end(args);
}

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    Simulation *run = user;
    if (!run->world)
        return; /* called from within sim_new */
    trace(run, "region %u: %s is elected nexus (term %" PRIu64 ")", region,
          sim_node(world, node)->name, term);
}

static void on_fault(void *user, sim_World *world, uint32_t node, dol_String why)
{
    Simulation *run = user;
    if (run->faults++ < 5)
        fprintf(stderr, "enr: %9.3f  internal error in %s: %.*s\n",
                (double)sim_now(world) / SIM_SECOND, sim_node(world, node)->name, (int)why.len,
                why.data);
}

/* ---- the history ---- */

static void on_ended(void *user, sim_World *world, uint32_t node, uint64_t request,
                     const economy_calls_PaymentResult *result)
{
    (void)world, (void)request;
    history_on_payment(((Simulation *)user)->clients, node, result);
}

static void on_read(void *user, sim_World *world, uint32_t node, uint64_t request,
                    const ledger_queries_ReadResult *result)
{
    (void)world, (void)request;
    history_on_read(((Simulation *)user)->clients, node, result);
}

static int begin_history(Simulation *run, sim_World *world)
{
    const Options *o = &run->options;
    if (!o->history)
        return ENR_EXIT_OK;
    if (!history_open(&run->history, o->history, o->seed, sim_count(world)))
        return ENR_EXIT_ERROR;
    run->clients = history_clients_new(&run->history, world);
    return run->clients ? ENR_EXIT_OK : enr_error("out of memory");
}

/* ---- faults ---- */

static int check_faults(sim_World *world, const Options *o)
{
    for (const enr_Fault *fault = o->faults; fault < o->faults + o->fault_count; fault++)
        if (!enr_fault_has_targets(world, fault))
            return enr_error("--%s: '%s' matches no nodes; expected a name from %s to %s, nexus, "
                             "leaf, %sa number from 1 to %u or a percentage",
                             kinds[fault->kind].option, fault->target, sim_node(world, 0)->name,
                             sim_node(world, sim_count(world) - 1)->name,
                             sim_config(world)->poteau_mitans ? "poteau-mitan, " : "",
                             sim_count(world));
    return ENR_EXIT_OK;
}

static void inject(Simulation *run, enr_Fault *fault, sim_Random *random, uint32_t *nodes)
{
    const char *state = kinds[fault->kind].state;
    sim_World *world = run->world;
    uint32_t count = enr_pick_fault_targets(world, fault, random, nodes);
    if (!count)
        trace(run, "no live node matches '%s'; the fault has no effect", fault->target);
    for (uint32_t i = 0; i < count && !state; i++) {
        const sim_Node *node = sim_node(world, nodes[i]);
        bool leads = sim_leader(world, node->region) == node;
        if (fault->kind == ENR_PAUSE) {
            trace(run, "%s is paused for %.3f s", node->name,
                  (double)(fault->until - fault->at) / SIM_SECOND);
            continue;
        }
        trace(run, "%s is killed%s", node->name, leads ? " (the nexus of its region)" : "");
        run->failures[run->failure_count++] = (Failure){
            .node = nodes[i], .region = node->region, .at = sim_now(world), .was_leader = leads};
    }
    if (state && count == 1)
        trace(run, "%s is %s", sim_node(world, *nodes)->name, state);
    else if (state && count)
        trace(run, "%u nodes are %s", count, state);
    fault->number =
        sim_inject_fault(world, kinds[fault->kind].kind, nodes, count, kinds[fault->kind].strength,
                         kinds[fault->kind].variance, fault->until);
    if (fault->kind == ENR_CORRUPT_LOG && count)
        trace(run, "logs corrupted: %" PRIu64 " (only voters have a log)",
              sim_effects(world, fault->number));
}

static void heal(Simulation *run, const enr_Fault *fault)
{
    for (uint32_t i = 0; i < sim_count(run->world); i++) {
        const sim_Node *node = sim_node(run->world, i);
        if (node->faults[KIND(KillNode)] == fault->number)
            trace(run, "%s restarts", node->name);
        if (node->faults[KIND(RestoreImage)] == fault->number)
            trace(run, "%s is restored to its saved state", node->name);
        if (node->faults[KIND(SendArbitraryMessages)] == fault->number)
            trace(run, "%s is revoked", node->name);
    }
    sim_heal(run->world, fault->number);
    if (kinds[fault->kind].kind == KIND(PartitionNetwork))
        trace(run, "the partition heals");
    if (fault->kind == ENR_FAIL_PATH)
        trace(run, "the first network works again");
    if (fault->kind == ENR_SUSPEND)
        trace(run, "the suspend ends");
    if (fault->kind == ENR_POWER_CUT)
        trace(run, "the power returns");
    if (kinds[fault->kind].kind == KIND(BootWithWrongClock))
        trace(run, "a time server corrects the clock");
}

/* ---- failure detection and failover ---- */

static void check_recovery(Simulation *run, Failure *failure)
{
    sim_World *world = run->world;
    const sim_Node *dead = sim_node(world, failure->node);
    const sim_Node *leader = sim_leader(world, failure->region);
    uint32_t detected = 0, living = 0, members = 0, followers = 0;
    if (sim_is_alive(dead)) {
        failure->detected = failure->replaced = true;
        return;
    }
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        mesh_messages_MemberState member_state = mesh_messages_MemberState_Alive;
        node_status_NodeStatus node_status;
        if (!sim_is_alive(node))
            continue;
        living++;
        detected += core_member_state(node->mesh, dol_str(dead->name), &member_state) &&
                    member_state != mesh_messages_MemberState_Alive;
        if (node->region != failure->region || !core_status(node->mesh, &node_status))
            continue;
        members++;
        followers +=
            node_status.nexus.some && sim_find(world, node_status.nexus.value.value) == leader;
    }
    double elapsed_s = (double)(sim_now(world) - failure->at) / SIM_SECOND;
    if (!failure->detected && detected == living) {
        failure->detected = true;
        trace(run, "%s is suspected by all %u other nodes, %.1f s after it died", dead->name,
              living, elapsed_s);
    }
    if (failure->was_leader && !failure->replaced && leader && sim_is_alive(leader) &&
        followers == members) {
        failure->replaced = true;
        trace(run, "region %u: all %u nodes follow %s, %.1f s after %s died", failure->region,
              members, leader->name, elapsed_s, dead->name);
    }
}

/* ---- summary ---- */

/* Returns how often the live nodes have refuted a suspicion that they had failed. */
static uint64_t count_refutations(sim_World *world)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        count += sim_is_alive(node) ? core_state(node->mesh)->mesh.members.refutations : 0;
    }
    return count;
}

/* Prints how many messages the live nodes have refused, if there are any. */
static void print_refusals(sim_World *world)
{
    bool any = false;
    for (unsigned k = 0; k < mesh_channel_Refusal_case_count; k++) {
        mesh_channel_Refusal reason = (mesh_channel_Refusal)k;
        uint64_t count = 0;
        for (uint32_t i = 0; i < sim_count(world); i++)
            if (sim_is_alive(sim_node(world, i)))
                count += core_refusals(sim_node(world, i)->mesh, reason);
        if (count)
            printf("%s%" PRIu64 " %s", any ? ", " : "refused   ", count, core_refusal_name(reason));
        any |= count > 0;
    }
    if (any)
        putchar('\n');
}

static bool report(Simulation *run)
{
    sim_World *world = run->world;
    const sim_Counts *counts = sim_counts(world);
    uint64_t issued = sim_supply(world), found = sim_circulating(world);
    bool ok = issued == found && !sim_contradictions(world);
    const uint64_t *ended = counts->ended;
    if (run->clients)
        printf("history   %" PRIu64 " operations\n", run->history.operations);
    else
        printf("payments  %" PRIu64 " requested, %" PRIu64 " paid, %" PRIu64 " refused, %" PRIu64
               " timed out, %" PRIu64 " expired\n",
               counts->asked, ended[economy_calls_PaymentResult_Paid],
               ended[economy_calls_PaymentResult_Refused],
               ended[economy_calls_PaymentResult_Unknown],
               ended[economy_calls_PaymentResult_Expired]);
    if (counts->offers)
        printf("markets   %" PRIu64 " orders, %" PRIu64 " trades for %" PRIu64
               " credits, of which %" PRIu64 " were fees\n",
               counts->offers, counts->fills, counts->traded, counts->fees);
    if (sim_config(world)->service_replicas)
        printf("service   %" PRIu32 " of %" PRIu32 " replicas running, %" PRIu64 " started\n",
               sim_service_replicas(world), sim_config(world)->service_replicas,
               counts->service_starts);
    printf("credits   %" PRIu64 " issued, %" PRIu64 " in the ledger%s\n", issued, found,
           ok ? "" : ": MISMATCH");
    printf("frames    %" PRIu64 " sent, %" PRIu64 " lost, largest %" PRIu64 " bytes\n",
           counts->frames, counts->lost, counts->largest);
    if (sim_config(world)->topology)
        enr_print_paths(world);
    printf("refuted   %" PRIu64 " false %s\n", count_refutations(world),
           NODE_PLURAL(count_refutations(world), "suspicion"));
    print_refusals(world);
    if (counts->faults)
        printf("errors    %" PRIu64 "\n", counts->faults);
    printf("state     %016" PRIx64 "\n", sim_hash(world));
    return ok && !counts->faults;
}

static void simulate(Simulation *run, uint32_t *nodes)
{
    Options *o = &run->options;
    sim_Random random = {o->seed ^ UINT64_C(0x6661756c7473)};
    for (sim_Time now = 0, end = o->seconds * SIM_SECOND; now < end;) {
        now += STEP_US;
        if (run->clients)
            history_run(run->clients, now < end ? now : end);
        else
            sim_run(run->world, now < end ? now : end);
        for (uint32_t i = 0; i < o->fault_count; i++) {
            enr_Fault *fault = &o->faults[i];
            if (!fault->number && fault->at <= now)
                inject(run, fault, &random, nodes);
            if (fault->until > now - STEP_US && fault->until <= now)
                heal(run, fault);
        }
        for (uint32_t i = 0; i < run->failure_count; i++)
            if (!run->failures[i].detected ||
                (run->failures[i].was_leader && !run->failures[i].replaced))
                check_recovery(run, &run->failures[i]);
    }
    if (run->clients)
        history_finish(run->clients);
}

/* Consecutive events touch the memory of different nodes, so TLB misses cost up to a tenth of the
   run time without huge pages. */
static void prefer_huge_pages(uint64_t nodes)
{
    enum { NODE_BYTES = 256 << 10 };
    if (nodes <= SIZE_MAX / NODE_BYTES)
        os_prefer_huge_pages((size_t)nodes * NODE_BYTES);
}

/* Prints the resources that the simulation has used. `before` is the process's resource usage
   before the network was created. */
static void print_cost(const Simulation *run, const struct rusage *before)
{
    const Options *o = &run->options;
    struct rusage used;
    if (getrusage(RUSAGE_SELF, &used) != 0)
        return;
    double seconds = (double)used.ru_utime.tv_sec + (double)used.ru_utime.tv_usec * 1e-6;
    double memory = (double)(used.ru_maxrss - before->ru_maxrss);
    fprintf(stderr, "%.0f times real time (%.2f s), %.0f KiB per node\n",
            (double)o->seconds / seconds, seconds, memory / (double)o->nodes);
}

static int run_household(const Options *o)
{
#ifdef SIM_CONSENSUS
    sim_HouseholdResult result = sim_run_household(o->seed, o->days, o->quiet ? NULL : stdout);
    printf("faults    %" PRIu64 " suspends, %" PRIu64 " shutdowns, %" PRIu64 " power cuts, %" PRIu64
           " wrong clocks, %" PRIu64 " new addresses\n",
           result.suspends, result.shutdowns, result.power_cuts, result.wrong_clocks,
           result.address_changes);
    printf("payments  %" PRIu64 " paid, %" PRIu64 " audits, longest wait %.1f s (limit: %d s)\n",
           result.payments, result.audits, (double)result.longest_wait / SIM_SECOND,
           SIM_HOUSEHOLD_DEADLINE_S);
    printf("result    %s%s\n", *result.violation ? "FAILED on " : "passed", result.violation);
    return *result.violation ? ENR_EXIT_VIOLATION : ENR_EXIT_OK;
#else
    (void)o;
    return enr_error("--household needs Raft, but enr was built without it");
#endif
}

int cmd_sim(int argc, char **argv)
{
    Simulation run = {0};
    Options *o = &run.options;
    enr_Args args;
    if (!enr_parse(argc, argv, usage, 0, 0, &args))
        return args.code;
    int code = read_options(&args, o);
    if (code)
        return code;
    if (o->household)
        return run_household(o);
    sim_Time *topology = NULL;
    if ((code = read_topology(o, &topology)) != ENR_EXIT_OK) {
        free(topology);
        return code;
    }
    sim_Config config = sim_default_config((uint32_t)o->nodes, (uint32_t)o->regions);
    config.seed = o->seed;
    config.trade_every = o->trade * SIM_SECOND;
    config.service_replicas = (uint32_t)o->service;
    config.link.loss = (uint32_t)o->loss * PERCENT;
    config.speed_spread = (uint32_t)o->speed_spread;
    config.networks = networks_for(o);
    config.topology = topology;
    config.no_consensus = o->no_consensus;
    sim_Listener listener = {.user = &run, .leader = on_leader, .fault = on_fault};
    if (o->history) {
        history_configure(&config);
        listener.ended = on_ended;
        listener.read = on_read;
    }
    struct rusage before = {0};
    char *why;
    (void)getrusage(RUSAGE_SELF, &before);
    prefer_huge_pages(o->nodes);
    sim_World *world = sim_new(&config, &listener, &why);
    uint32_t *nodes = calloc(o->nodes, sizeof *nodes);
    run.failures = calloc(o->nodes * o->fault_count + 1, sizeof *run.failures);
    if (!world || !nodes || !run.failures) {
        code = enr_error("cannot create the network: %s", why ? why : "out of memory");
    } else if ((code = check_faults(world, o)) == ENR_EXIT_OK &&
               (code = begin_history(&run, world)) == ENR_EXIT_OK) {
        run.world = world;
        if (!o->quiet)
            printf("%" PRIu64 " nodes in %" PRIu64 " %s, %s, seed %" PRIu64 "\n", o->nodes,
                   o->regions, NODE_PLURAL(o->regions, "region"), sim_consensus_mode(world),
                   o->seed);
        simulate(&run, nodes);
        if (o->cost)
            print_cost(&run, &before);
        code = report(&run) ? ENR_EXIT_OK : ENR_EXIT_VIOLATION;
    }
    free(why);
    free(nodes);
    free(run.failures);
    sim_free(world);
    free(topology);
    history_clients_free(run.clients);
    return history_close(&run.history) ? code : ENR_EXIT_ERROR;
}
