/* enr chaos --real: runs a scenario on real processes. Each node is a process with a network
   namespace of its own, so that it can be cut off. The same judge as in the simulator sees what the
   nodes report of themselves, and what is known from outside: which processes live, who can reach
   whom, and which payments were made. */
#include "enr/cli/cli.h"
#include "enr/chaos/real.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sched.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    BEGIN = 32,       /* s for finding a leader, and for two reviews of who should lead */
    PAY_EVERY = 2000, /* ms, on average, between the purchases of a node */
    MAX_CREDITS = 20, /* greatest amount of a purchase */
    IN_TIME = 1500,   /* ms; a buyer who is refused so soon counts as served */
    DISK = 128        /* MiB of a node's disk, which is a tmpfs */
};

/* The highest multiple of a base price that a thrifty node pays. */
static const char THRIFTY[] = "1.01";

typedef struct Customer {
    Real *real;
    real_Machine *machine;
} Customer;

uint64_t real_now(const Real *real)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)((now.tv_sec - real->start.tv_sec) * 1000 +
                      (now.tv_nsec - real->start.tv_nsec) / 1000000);
}

void real_tell(const Real *real, const char *format, ...)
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
    return setns(machine ? machine->space : real->home, CLONE_NEWNET) == 0;
}

/* ---- processes ---- */

static bool start_nodes(Real *real)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        real_Machine *machine = &real->machines[i];
        machine->node = &real->up.nodes[i];
        bool good = real_enter(real, machine) && real_start(real, machine);
        if (!real_enter(real, NULL) || !good)
            return enr_error("a node cannot start: %s", strerror(errno)) == ENR_EXIT_OK;
        machine->alive = true;
    }
    return true;
}

/* Starts nodes again that have ended by themselves, as the service manager of a machine does. */
static void revive(Real *real)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || waitpid(machine->node->pid, NULL, WNOHANG) != machine->node->pid)
            continue;
        real_tell(real, "%.8s has ended by itself, and starts again", machine->node->name);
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

/* Whether a machine has had no fault since `began`. */
static bool was_sound(const real_Machine *machine, uint64_t began)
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
    } else if (!was_sound(buyer, began) || !was_sound(seller, began)) {
        return; /* the fault may be the reason */
    }
    if (!reaches(buyer, seller)) {
        bool known = side != atomic_load(&seller->side) &&
                     began > atomic_load(&real->whole_at) + mesh_membership_FAILURE_TIMEOUT;
        atomic_fetch_add(&real->outside_refused[side], end != UP_PAID);
        atomic_fetch_add(&real->outside_broken[side],
                         known && (end == UP_PAID || now - began > IN_TIME));
    } else if (end == UP_PAID)
        atomic_fetch_add(&real->done[side], 1);
    else if (!atomic_load(&real->writes[side]) || atomic_load(&real->writes_since[side]) > began) {
        atomic_fetch_add(&real->without_replica[side], 1);
        if (now - began <= IN_TIME)
            atomic_store(&buyer->served, now); /* a quick refusal is the best possible service */
    } else
        atomic_fetch_add(&real->failed[side], 1);
}

/* Buys from other nodes until the run is over. Runs in a thread of its own for each node. */
static void buy(void *data)
{
    const Customer *customer = data;
    Real *real = customer->real;
    real_Machine *buyer = customer->machine;
    uint32_t count = (uint32_t)real->up.count;
    if (!real_enter(real, buyer))
        return;
    while (!atomic_load(&real->over)) {
        usleep((PAY_EVERY / 2 + randombytes_uniform(PAY_EVERY)) * 1000);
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

/* ---- what the judge sees ---- */

typedef struct Look {
    Real *real;
    client_Response statuses[UP_NODES]; /* zeroed for nodes that did not respond */
    chaos_runner_GroundTruth truth;
    dol_List_chaos_runner_FaultInjection strikes;
} Look;

/* Asks all nodes that run. Their namespaces are entered one after the other. */
static void ask_nodes(Real *real, Look *look)
{
    for (uint32_t i = 0; i < real->up.count; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || machine->paused || !real_enter(real, machine))
            continue;
        look->statuses[i] = up_status(machine->node);
    }
    if (!real_enter(real, NULL))
        enr_error("the network namespace cannot be left: %s", strerror(errno));
}

/* Two nodes whose books end with the same entry must have the same accounts. `answers` has the
   latest accounts for an entry, at its index modulo its length. */
static void compare_replicas(Real *real, const JsonValue *status, uint64_t applied)
{
    char hash[20];
    snprintf(hash, sizeof hash, "%.16s", client_string(status, "accounts"));
    if (!*hash || !applied)
        return;
    size_t place = applied % DOL_COUNT(real->answers);
    if (real->answers[place].applied == applied && strcmp(real->answers[place].accounts, hash) != 0)
        real->contradictions++;
    real->answers[place].applied = applied;
    memcpy(real->answers[place].accounts, hash, sizeof hash);
}

/* Returns the JSON source of a top-level member of a response, or an empty string. The parser
   records only where values start, so the end is found from the next key or the closing brace. */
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
    dol_String json = member_source(response, "picture");
    if (json.len)
        dol_json_read(ctx, &node_status_NodeStatus_type, json, node_status);
    return json.len > 0;
}

/* Finds out whether most of the voters on a side can write, according to the newest picture. */
static bool side_writes(const Real *real, const node_status_NodeStatus *newest, uint32_t side)
{
    uint32_t there = 0;
    for (uint32_t i = 0; newest && i < newest->voters.len; i++)
        for (uint32_t k = 0; k < real->up.count; k++) {
            const real_Machine *machine = &real->machines[k];
            there += !memcmp(machine->node->name, newest->voters.data[i].value.data, NODE_NAME) &&
                     machine->alive && !machine->paused && !atomic_load(&machine->hindered) &&
                     atomic_load(&machine->side) == side;
        }
    return newest && there * 2 > newest->voters.len;
}

static void look_at(dol_Context *ctx, void *data)
{
    Look *look = data;
    Real *real = look->real;
    node_status_NodeStatus statuses[UP_NODES];
    chaos_runner_Life lives[UP_NODES];
    chaos_observation_Traffic traffic[2] = {{0}};
    const node_status_NodeStatus *newest = NULL;
    uint32_t seen = 0;
    bool cut_off = false;
    for (uint32_t i = 0; i < real->up.count; i++) {
        if (!read_status(ctx, &look->statuses[i], &statuses[seen]))
            continue;
        compare_replicas(real, look->statuses[i].json, statuses[seen].applied);
        if (!newest || statuses[seen].term > newest->term)
            newest = &statuses[seen];
        seen++;
    }
    for (uint32_t side = 0; side < 2; side++) {
        bool writes = side_writes(real, newest, side);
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
        cut_off |= side;
        lives[i] = (chaos_runner_Life){.id = {dol_str(machine->node->name)},
                                       .alive = machine->alive,
                                       .side = side,
                                       .cut_off = !atomic_load(&real->writes[side]),
                                       .served = {atomic_load(&machine->served)}};
    }
    if (!cut_off)
        atomic_store(&real->whole_at, real_now(real));
    look->truth.lives = (dol_List_chaos_runner_Life){lives, (uint32_t)real->up.count, 0};
    look->truth.traffic = (dol_List_chaos_observation_Traffic){traffic, cut_off ? 2 : 1, 0};
    look->truth.contradictions = real->contradictions;
    look->strikes = real->judge->step(ctx, dol_state(ctx), &look->truth,
                                      (dol_List_node_status_NodeStatus){statuses, seen, 0});
}

static bool step(Real *real)
{
    Look look = {.real = real};
    revive(real);
    real_try_again(real);
    ask_nodes(real, &look);
    look.truth.at.ms = real_now(real);
    look.truth.epoch.ms = real->epoch;
    look.truth.supply.amount = real->up.balance * (real->up.count + 1);
    bool good = dol_call(real->ctx, real->system, look_at, &look);
    if (good) {
        for (uint32_t i = 0; i < look.strikes.len; i++)
            real_inject_fault(real, &look.strikes.data[i]);
    } else {
        dol_String why = dol_error_json(real->ctx);
        enr_error("the judge has a fault: %.*s", (int)why.len, why.data);
    }
    for (uint32_t i = 0; i < real->up.count; i++)
        client_response_free(&look.statuses[i]);
    return good;
}

/* ---- the run ---- */

/* Finds the nexus that all nodes follow. Returns false if they do not agree on one. */
static bool find_nexus(Real *real, char nexus[NODE_NAME + 1])
{
    Look look = {.real = real};
    bool agreed = true;
    ask_nodes(real, &look);
    for (uint32_t i = 0; i < real->up.count; i++) {
        const JsonValue *section = client_member(look.statuses[i].json, "picture");
        const char *name = client_string(section, "nexus");
        if (i == 0)
            snprintf(nexus, NODE_NAME + 1, "%s", name);
        agreed = agreed && *name && !strcmp(nexus, name);
        client_response_free(&look.statuses[i]);
    }
    return agreed;
}

/* Waits until all nodes follow a nexus that stays. Any voter may win the first election. At its
   first review, it hands the office to the node that the election rule prefers, and a fault that is
   meant for the nexus would then be with a leaf. */
static bool await_nexus(Real *real)
{
    char nexus[NODE_NAME + 1] = "", before[NODE_NAME + 1] = "";
    uint64_t seconds = 0; /* for which it has been the same */
    for (int second = 0; second < BEGIN; second++) {
        if (up_interrupted)
            return false;
        sleep(1);
        if (!find_nexus(real, nexus))
            memset(nexus, 0, sizeof nexus);
        seconds = *nexus && !memcmp(nexus, before, sizeof nexus) ? seconds + 1 : 0;
        memcpy(before, nexus, sizeof nexus);
        if (seconds * 1000 > ledger_batcher_MAINTENANCE_INTERVAL_MS)
            return true;
    }
    return enr_error("the nodes found no lasting leader in time") == ENR_EXIT_OK;
}

/* Prints how much memory the nodes use. */
static void tell_memory(const Real *real)
{
    uint64_t sum = 0, most = 0, count = 0;
    for (uint32_t i = 0; i < real->up.count; i++) {
        char path[40];
        unsigned long long pages = 0;
        snprintf(path, sizeof path, "/proc/%d/statm", (int)real->up.nodes[i].pid);
        FILE *file = real->machines[i].alive ? fopen(path, "r") : NULL;
        if (file && fscanf(file, "%*u %llu", &pages) == 1) {
            uint64_t kib = pages * (uint64_t)sysconf(_SC_PAGESIZE) / 1024;
            sum += kib;
            most = kib > most ? kib : most;
            count++;
        }
        if (file)
            fclose(file);
    }
    if (count)
        real_tell(real, "a node uses %" PRIu64 " KiB of memory on average, and at most %" PRIu64,
                  sum / count, most);
}

static void watch(Real *real, uint64_t seconds)
{
    Customer customers[UP_NODES];
    uv_thread_t slowing;
    uv_thread_create(&slowing, real_slow_down, real);
    for (uint32_t i = 0; i < real->up.count; i++) {
        customers[i] = (Customer){real, &real->machines[i]};
        uv_thread_create(&real->machines[i].customer, buy, &customers[i]);
    }
    bool good = true, told = false;
    while (good && !up_interrupted && real_now(real) < seconds * 1000) {
        good = step(real);
        if (!told && real_now(real) >= seconds * 1000 / 3) {
            tell_memory(real);
            told = true;
        }
        usleep((useconds_t)(1000 - real_now(real) % 1000) * 1000);
    }
    tell_memory(real);
    atomic_store(&real->over, true);
    for (uint32_t i = 0; i < real->up.count; i++)
        uv_thread_join(&real->machines[i].customer);
    uv_thread_join(&slowing);
    for (uint32_t i = 0; i < real->action_count; i++) /* counts the effects of endless faults */
        if (real->effects[i].kind != chaos_scenarios_ChaosAction_action_type_KillNode)
            real_heal(real, &real->effects[i]);
}

static bool has_action(const Real *real, chaos_scenarios_ChaosAction_action_type kind)
{
    const chaos_runner_ScenarioRun *state = dol_system_state(real->system);
    const dol_List_chaos_scenarios_ChaosAction *list = &state->scenario.chaos_actions;
    const dol_List actions = {list->data, list->len, list->cap};
    for (uint32_t i = 0; i < actions.len; i++) {
        const chaos_scenarios_ChaosAction *action = dol_get(actions, i, sizeof *action);
        if (action->action_type == kind)
            return true;
    }
    return false;
}

/* Prepares the nodes for the actions of the scenario. If it raises prices, one node waits for low
   ones. */
static bool prepare_nodes(Real *real)
{
    if (has_action(real, chaos_scenarios_ChaosAction_action_type_JumpClock) &&
        !real_fake_clocks(real))
        return false;
    return !has_action(real, chaos_scenarios_ChaosAction_action_type_AddLatency) ||
           real_run("printf '[entropy]\\ndefault_budget = %s\\n' >>%s", THRIFTY,
                    real->up.nodes[real->up.count - 1].config);
}

static bool begin(Real *real, const trial_Scenario *scenario, uint64_t seed)
{
    struct timespec now;
    real->judge = scenario->judge;
    real->ctx = dol_context_new(NULL);
    real->system = real->ctx ? trial_watch(real->ctx, scenario, seed, NULL, NULL) : NULL;
    if (!real->system)
        return enr_error("the trial could not begin") == ENR_EXIT_OK;
    const chaos_runner_ScenarioRun *state = dol_system_state(real->system);
    real->action_count = state->scenario.chaos_actions.len;
    if (!real_build_machines(real))
        return false;
    for (uint32_t i = 0; i < real->up.count; i++) /* its disk */
        if (!real_run("mkdir %s/node%u && mount -t tmpfs -o size=%dm,mode=700 enr %s/node%u",
                      real->up.directory, i + 1, DISK, real->up.directory, i + 1))
            return enr_error("a small disk cannot be mounted") == ENR_EXIT_OK;
    if (!up_write_nodes(&real->up) || !prepare_nodes(real) || !start_nodes(real) ||
        !await_nexus(real))
        return false;
    clock_gettime(CLOCK_MONOTONIC, &real->start);
    clock_gettime(CLOCK_REALTIME, &now);
    real->epoch = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
    return true;
}

bool trial_run_real(const trial_Scenario *scenario, uint64_t seed, uint32_t nodes,
                    trial_Result *result)
{
    Real *real = node_alloc(1, sizeof *real);
    uint64_t effects[TRIAL_ACTIONS];
    bool made = false;
    *result = (trial_Result){.seed = seed};
    real->up.count = nodes;
    real->up.regions = 1;
    real->up.balance = 100000;
    real->up.apart = true;
    real_Lies *lies =
        mmap(NULL, nodes * sizeof *lies, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    real->home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    uv_mutex_init(&real->signals);
    for (uint32_t i = 0; i < nodes; i++) {
        real->machines[i].space = -1;
        real->machines[i].lies = &lies[i];
    }
    up_catch_interrupts();
    if (lies != MAP_FAILED && up_make_directory(&real->up)) {
        made = begin(real, scenario, seed);
        if (made)
            watch(real, scenario->seconds);
        if (up_interrupted)
            made = enr_error("the run was interrupted") == ENR_EXIT_OK;
        up_end_nodes(&real->up);
        real_remove_machines(real);
    }
    for (uint32_t i = 0; i < real->action_count; i++)
        effects[i] = real->effects[i].done;
    made = made &&
           trial_verdict(real->ctx, real->system, real->judge, effects, real->action_count, result);
    for (uint32_t side = 0; side < 2; side++)
        if (made && atomic_load(&real->done[side]))
            real_tell(real,
                      "%s: %" PRIu64 " purchases paid, %" PRIu64 " failed, %" PRIu64
                      " refused because the books were out of reach",
                      side ? "the part that was cut off" : "the others",
                      atomic_load(&real->done[side]), atomic_load(&real->failed[side]),
                      atomic_load(&real->without_replica[side]));
    up_remove_directory(&real->up);
    if (real->system)
        dol_system_free(real->system);
    if (real->ctx)
        dol_context_free(real->ctx);
    if (lies != MAP_FAILED)
        munmap(lies, nodes * sizeof *lies);
    uv_mutex_destroy(&real->signals);
    close(real->home);
    free(real);
    return made;
}
