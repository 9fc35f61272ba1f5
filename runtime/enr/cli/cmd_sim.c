/* enr sim: runs a network for some time and prints what happens to it. */
#include "enr/cli/cli.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

static const char usage[] =
    "usage: enr sim [OPTION]...\n"
    "\n"
    "Runs a network with virtual time and prints what happens to it. The same options\n"
    "give the same run.\n"
    "\n"
    "options:\n"
    "  -n, --nodes N           how many nodes (24)\n"
    "  -r, --regions N         how many regions, each with a nexus (by the number of nodes)\n"
    "  -t, --seconds N         how long, in virtual time (60)\n"
    "  -s, --seed N            chooses among runs (1)\n"
    "      --loss PERCENT      frames that the network loses (1)\n"
    "      --trade N           each node gives an order to its market every N seconds (never)\n"
    "      --kill WHO@T[+D]    kill a node at second T, and start it D seconds later\n"
    "      --corrupt-log WHO@T+D    the same, and a bit flips in the log on its disk\n"
    "      --pause WHO@T+D     stop a node at second T for D seconds\n"
    "      --partition WHO@T+D      cut nodes off from the others\n"
    "      --partition-in WHO@T+D      the same, but the others still hear them\n"
    "      --partition-out WHO@T+D      the same, but they still hear the others\n"
    "      --no-consensus        one writer for each region in place of a consensus group\n"
    "      --cost              tell on standard error what the run has cost\n"
    "  -q, --quiet             only the end\n"
    "  -h, --help              print this\n"
    "\n"
    "WHO is a node such as n07, nexus, leaf, poteau-mitan, a number of nodes or a percentage.\n"
    "\n"
    "Exit status: 0, 1 if credits were made or lost or a node had a fault, 2 for a wrong\n"
    "command line.\n";

enum { MAX_FAULTS = 64, LOOK = 100 * SIM_MS, PERCENT = 10000 /* parts per million */ };

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

static const struct {
    const char *option;
    sim_FaultKind kind;
    uint64_t strength;
    const char *state; /* of the nodes that a partition affects */
} kinds[] = {[ENR_KILL] = {"kill", KIND(KillNode), 0, NULL},
             [ENR_CORRUPT_LOG] = {"corrupt-log", KIND(KillNode), 1, NULL},
             [ENR_PAUSE] = {"pause", KIND(PauseNode), 0, NULL},
             [ENR_PARTITION] = {"partition", KIND(PartitionNetwork), SIM_BOTH_WAYS,
                                "cut off from the others"},
             [ENR_PARTITION_IN] = {"partition-in", KIND(PartitionNetwork), SIM_INCOMING,
                                   "unable to hear the others"},
             [ENR_PARTITION_OUT] = {"partition-out", KIND(PartitionNetwork), SIM_OUTGOING,
                                    "not heard by the others"}};

typedef struct Options {
    uint64_t nodes, regions, seconds, seed, loss, trade;
    bool quiet, help, one_writer, cost;
    enr_Fault faults[MAX_FAULTS];
    uint32_t fault_count;
} Options;

/* The death of a node, and how the others have reacted to it. */
typedef struct Death {
    uint32_t node, region;
    sim_Time at;
    bool led;
    bool noticed, followed;
} Death;

typedef struct Show {
    Options options;
    sim_World *world;
    Death *deaths;
    uint32_t death_count;
    uint64_t faults;
} Show;

/* ---- the command line ---- */

static int add_fault(Options *o, enr_FaultKind kind, const char *text)
{
    const char *help;
    if (o->fault_count == MAX_FAULTS)
        return enr_error("at most %d faults can be given", MAX_FAULTS);
    if (!enr_read_fault(kind, text, &o->faults[o->fault_count++], &help))
        return enr_error("'--%s %s' is no fault; it is written %s", kinds[kind].option, text, help);
    return ENR_EXIT_OK;
}

static int read_options(int argc, char **argv, Options *o)
{
    enum { LOSS = 256, KILL, DAMAGE, PAUSE, PART, DEAF, MUTE, ONE_WRITER, COST, TRADE };
    static const struct option names[] = {{"nodes", required_argument, NULL, 'n'},
                                          {"regions", required_argument, NULL, 'r'},
                                          {"seconds", required_argument, NULL, 't'},
                                          {"seed", required_argument, NULL, 's'},
                                          {"loss", required_argument, NULL, LOSS},
                                          {"trade", required_argument, NULL, TRADE},
                                          {"kill", required_argument, NULL, KILL},
                                          {"corrupt-log", required_argument, NULL, DAMAGE},
                                          {"partition-in", required_argument, NULL, DEAF},
                                          {"partition-out", required_argument, NULL, MUTE},
                                          {"pause", required_argument, NULL, PAUSE},
                                          {"partition", required_argument, NULL, PART},
                                          {"no-consensus", no_argument, NULL, ONE_WRITER},
                                          {"cost", no_argument, NULL, COST},
                                          {"quiet", no_argument, NULL, 'q'},
                                          {"help", no_argument, NULL, 'h'},
                                          {NULL, 0, NULL, 0}};
    int c, code = ENR_EXIT_OK;
    *o = (Options){.nodes = 24, .seconds = 60, .seed = 1, .loss = 1};
    while (!code && (c = getopt_long(argc, argv, "n:r:t:s:qh", names, NULL)) != -1) {
        struct {
            uint64_t *to;
            uint64_t most;
            const char *what;
        } number = {NULL, 0, NULL};
        switch (c) {
        case 'n':
            number.to = &o->nodes;
            number.most = 10000;
            number.what = "nodes";
            break;
        case 'r':
            number.to = &o->regions;
            number.most = 1000;
            number.what = "regions";
            break;
        case 't':
            number.to = &o->seconds;
            number.most = 100000000;
            number.what = "seconds";
            break;
        case 's':
            number.to = &o->seed;
            number.most = UINT64_MAX;
            number.what = "seed";
            break;
        case LOSS:
            number.to = &o->loss;
            number.most = 100;
            number.what = "loss";
            break;
        case TRADE:
            number.to = &o->trade;
            number.most = 1000000;
            number.what = "trade";
            break;
        case KILL: code = add_fault(o, ENR_KILL, optarg); break;
        case DAMAGE: code = add_fault(o, ENR_CORRUPT_LOG, optarg); break;
        case PAUSE: code = add_fault(o, ENR_PAUSE, optarg); break;
        case PART: code = add_fault(o, ENR_PARTITION, optarg); break;
        case DEAF: code = add_fault(o, ENR_PARTITION_IN, optarg); break;
        case MUTE: code = add_fault(o, ENR_PARTITION_OUT, optarg); break;
        case ONE_WRITER: o->one_writer = true; break;
        case COST: o->cost = true; break;
        case 'q': o->quiet = true; break;
        case 'h': o->help = true; break;
        default: return ENR_EXIT_ERROR; /* getopt has reported the error */
        }
        if (number.to && !enr_read_number(optarg, number.most, number.to))
            code = enr_error("--%s is a whole number up to %" PRIu64 ", not '%s'", number.what,
                             number.most, optarg);
    }
    if (!code && optind < argc)
        code = enr_error("'%s' is no option; 'enr sim --help' lists them", argv[optind]);
    if (!code && !o->regions)
        o->regions = o->nodes < 12 ? 1 : o->nodes < 90 ? 3 : o->nodes / 30;
    if (!code && o->nodes < o->regions * 2)
        code = enr_error("--nodes %" PRIu64 " is too few for %" PRIu64 " region%s: each region "
                         "needs two nodes",
                         o->nodes, o->regions, o->regions == 1 ? "" : "s");
    return code;
}

/* ---- output ---- */

__attribute__((format(printf, 2, 3))) static void tell(const Show *show, const char *format, ...)
{
    if (show->options.quiet)
        return;
    va_list args;
    va_start(args, format);
    printf("%9.3f  ", (double)sim_now(show->world) / SIM_SECOND);
    vprintf(format, args);
    putchar('\n');
    va_end(args);
}

static void on_leader(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term)
{
    Show *show = user;
    if (!show->world)
        return; /* the network is still being made */
    tell(show, "region %u: %s is its nexus now (term %" PRIu64 ")", region,
         sim_node(world, node)->name, term);
}

static void on_fault(void *user, sim_World *world, uint32_t node, dol_String why)
{
    Show *show = user;
    if (show->faults++ < 5)
        fprintf(stderr, "enr: %9.3f  %s has a fault: %.*s\n", (double)sim_now(world) / SIM_SECOND,
                sim_node(world, node)->name, (int)why.len, why.data);
}

/* ---- faults ---- */

static int check_faults(sim_World *world, const Options *o)
{
    for (const enr_Fault *fault = o->faults; fault < o->faults + o->fault_count; fault++)
        if (!enr_can_hit(world, fault))
            return enr_error("--%s: '%s' means no nodes of this network; give a name from %s to "
                             "%s, nexus, leaf, %sa number from 1 to %u or a percentage",
                             kinds[fault->kind].option, fault->who, sim_node(world, 0)->name,
                             sim_node(world, sim_count(world) - 1)->name,
                             sim_config(world)->poteau_mitans ? "poteau-mitan, " : "",
                             sim_count(world));
    return ENR_EXIT_OK;
}

static void strike(Show *show, enr_Fault *fault, sim_Random *random, uint32_t *nodes)
{
    const char *state = kinds[fault->kind].state;
    sim_World *world = show->world;
    uint32_t count = enr_hit(world, fault, random, nodes);
    if (!count)
        tell(show, "nobody is '%s' now: the fault hits nothing", fault->who);
    for (uint32_t i = 0; i < count && !state; i++) {
        const sim_Node *node = sim_node(world, nodes[i]);
        bool leads = sim_leader(world, node->region) == node;
        if (fault->kind == ENR_PAUSE) {
            tell(show, "%s stops for %.3f s", node->name,
                 (double)(fault->until - fault->at) / SIM_SECOND);
            continue;
        }
        tell(show, "%s is killed%s", node->name, leads ? ", the nexus of its region" : "");
        show->deaths[show->death_count++] =
            (Death){.node = nodes[i], .region = node->region, .at = sim_now(world), .led = leads};
    }
    if (state && count == 1)
        tell(show, "%s is %s", sim_node(world, *nodes)->name, state);
    else if (state && count)
        tell(show, "%u nodes are %s", count, state);
    fault->number = sim_inject_fault(world, kinds[fault->kind].kind, nodes, count,
                                     kinds[fault->kind].strength, 0, fault->until);
    if (fault->kind == ENR_CORRUPT_LOG && count)
        tell(show, "logs that are damaged: %" PRIu64 " (only voters have one)",
             sim_effects(world, fault->number));
}

static void heal(Show *show, const enr_Fault *fault)
{
    for (uint32_t i = 0; i < sim_count(show->world); i++)
        if (sim_node(show->world, i)->faults[KIND(KillNode)] == fault->number)
            tell(show, "%s starts again", sim_node(show->world, i)->name);
    sim_heal(show->world, fault->number);
    if (kinds[fault->kind].state)
        tell(show, "all nodes reach each other again");
}

/* ---- reactions to a death ---- */

static void look_at(Show *show, Death *death)
{
    sim_World *world = show->world;
    const sim_Node *dead = sim_node(world, death->node);
    const sim_Node *leader = sim_leader(world, death->region);
    uint32_t noticed = 0, living = 0, members = 0, followers = 0;
    if (sim_is_alive(dead)) {
        death->noticed = death->followed = true;
        return;
    }
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        mesh_wire_MemberState member_state = mesh_wire_MemberState_Alive;
        node_status_NodeStatus node_status;
        if (!sim_is_alive(node))
            continue;
        living++;
        noticed += core_member_state(node->mesh, dol_str(dead->name), &member_state) &&
                   member_state != mesh_wire_MemberState_Alive;
        if (node->region != death->region || !core_status(node->mesh, &node_status))
            continue;
        members++;
        followers +=
            node_status.nexus.some && sim_find(world, node_status.nexus.value.value) == leader;
    }
    double passed = (double)(sim_now(world) - death->at) / SIM_SECOND;
    if (!death->noticed && noticed == living) {
        death->noticed = true;
        tell(show, "%s is missed by all %u others, %.1f s after its death", dead->name, living,
             passed);
    }
    if (death->led && !death->followed && leader && sim_is_alive(leader) && followers == members) {
        death->followed = true;
        tell(show, "region %u: all %u nodes follow %s, %.1f s after %s died", death->region,
             members, leader->name, passed, dead->name);
    }
}

/* ---- the end ---- */

/* Returns how often living nodes had to contradict that they are silent. */
static uint64_t false_alarms(sim_World *world)
{
    uint64_t alarms = 0;
    for (uint32_t i = 0; i < sim_count(world); i++) {
        const sim_Node *node = sim_node(world, i);
        alarms += sim_is_alive(node) ? core_state(node->mesh)->members.refutations : 0;
    }
    return alarms;
}

static bool report(Show *show)
{
    sim_World *world = show->world;
    const sim_Counts *counts = sim_counts(world);
    uint64_t made = sim_supply(world), found = sim_circulating(world);
    bool good = made == found && !sim_contradictions(world);
    const uint64_t *ended = counts->ended;
    printf("payments  %" PRIu64 " asked, %" PRIu64 " paid, %" PRIu64 " refused, %" PRIu64
           " without an answer in time, %" PRIu64 " not delivered\n",
           counts->asked, ended[mesh_wire_PaymentResult_Paid],
           ended[mesh_wire_PaymentResult_Refused], ended[mesh_wire_PaymentResult_Unavailable],
           ended[mesh_wire_PaymentResult_Expired]);
    if (counts->offers)
        printf("markets   %" PRIu64 " orders, %" PRIu64 " trades for %" PRIu64
               " credits, of which %" PRIu64 " were fees\n",
               counts->offers, counts->fills, counts->traded, counts->fees);
    printf("credits   %" PRIu64 " made, %" PRIu64 " in the books%s\n", made, found,
           good ? "" : ": NOT THE SAME");
    printf("frames    %" PRIu64 " sent, %" PRIu64 " lost, the largest of %" PRIu64 " bytes\n",
           counts->frames, counts->lost, counts->largest);
    printf("suspected %" PRIu64 " times a node that was alive\n", false_alarms(world));
    if (counts->faults)
        printf("faults    %" PRIu64 "\n", counts->faults);
    printf("state     %016" PRIx64 "\n", sim_hash(world));
    return good && !counts->faults;
}

static void live(Show *show, uint32_t *nodes)
{
    Options *o = &show->options;
    sim_Random random = {o->seed ^ UINT64_C(0x6661756c7473)};
    for (sim_Time now = 0, end = o->seconds * SIM_SECOND; now < end;) {
        now += LOOK;
        sim_run(show->world, now < end ? now : end);
        for (uint32_t i = 0; i < o->fault_count; i++) {
            enr_Fault *fault = &o->faults[i];
            if (!fault->number && fault->at <= now)
                strike(show, fault, &random, nodes);
            if (fault->until > now - LOOK && fault->until <= now)
                heal(show, fault);
        }
        for (uint32_t i = 0; i < show->death_count; i++)
            if (!show->deaths[i].noticed || (show->deaths[i].led && !show->deaths[i].followed))
                look_at(show, &show->deaths[i]);
    }
}

/* A network touches another node's memory with each event, and spends up to a tenth of its time on
   translating addresses. Huge pages avoid that. malloc does not ask for them, so this does it for a
   block that malloc then uses again. If any step fails, the run is only slower. */
static void prefer_huge_pages(uint64_t nodes)
{
#if defined __GLIBC__ && defined MADV_HUGEPAGE
    enum { NODE_BYTES = 256 << 10, HUGE_PAGE = 2 << 20, FEWEST = 2 * HUGE_PAGE / NODE_BYTES };
    if (nodes < FEWEST || nodes > SIZE_MAX / NODE_BYTES)
        return;
    size_t size = (size_t)nodes * NODE_BYTES;
    void *block;
    if (mallopt(M_MMAP_MAX, 0) && mallopt(M_TRIM_THRESHOLD, -1) &&
        posix_memalign(&block, HUGE_PAGE, size) == 0) {
        (void)madvise(block, size, MADV_HUGEPAGE);
        free(block);
    }
#else
    (void)nodes;
#endif
}

/* `before` is what the program had used before there was a network. */
static void tell_cost(const Show *show, const struct rusage *before)
{
    const Options *o = &show->options;
    struct rusage used;
    if (getrusage(RUSAGE_SELF, &used) != 0)
        return;
    double seconds = (double)used.ru_utime.tv_sec + (double)used.ru_utime.tv_usec * 1e-6;
    double memory = (double)(used.ru_maxrss - before->ru_maxrss);
    fprintf(stderr, "%.0f times real time (%.2f s), %.0f KiB a node\n",
            (double)o->seconds / seconds, seconds, memory / (double)o->nodes);
}

int cmd_sim(int argc, char **argv)
{
    Show show = {0};
    Options *o = &show.options;
    int code = read_options(argc, argv, o);
    if (code)
        return code;
    if (o->help) {
        fputs(usage, stdout);
        return ENR_EXIT_OK;
    }
    sim_Config plan = sim_default_config((uint32_t)o->nodes, (uint32_t)o->regions);
    plan.seed = o->seed;
    plan.trade_every = o->trade * SIM_SECOND;
    plan.link.loss = (uint32_t)o->loss * PERCENT;
    plan.one_writer = o->one_writer;
    sim_Listener listener = {&show, on_leader, on_fault};
    struct rusage before = {0};
    char *why;
    (void)getrusage(RUSAGE_SELF, &before);
    prefer_huge_pages(o->nodes);
    sim_World *world = sim_new(&plan, &listener, &why);
    uint32_t *nodes = calloc(o->nodes, sizeof *nodes);
    show.deaths = calloc(o->nodes * o->fault_count + 1, sizeof *show.deaths);
    if (!world || !nodes || !show.deaths) {
        code = enr_error("the network could not begin: %s", why ? why : "out of memory");
    } else if ((code = check_faults(world, o)) == ENR_EXIT_OK) {
        show.world = world;
        if (!o->quiet)
            printf("%" PRIu64 " nodes in %" PRIu64 " regions, %s, seed %" PRIu64 "\n", o->nodes,
                   o->regions, sim_consensus_mode(world), o->seed);
        live(&show, nodes);
        if (o->cost)
            tell_cost(&show, &before);
        code = report(&show) ? ENR_EXIT_OK : ENR_EXIT_VIOLATION;
    }
    free(why);
    free(nodes);
    free(show.deaths);
    sim_free(world);
    return code;
}
