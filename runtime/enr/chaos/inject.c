/* What enr chaos --real does to processes: the actions of specs/chaos/scenarios.dol. */
#include "enr/cli/cli.h"
#include "enr/chaos/real.h"
#include "enr/node/node.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum {
    SLOW = 100,
    BUSY = 40,             /* ms of each REAL_PERIOD */
    SPARE = 1 << 20,       /* bytes that a process with limited memory can still allocate */
    BANDWIDTH = 30000,     /* bytes a second of a saturated line */
    QUEUE = BANDWIDTH / 2, /* bytes that wait before it; the next are lost */
    MESSAGE = 500,         /* usual bytes of a message */
    EMPTY = 60             /* a wallet with so many credits counts as empty */
};

/* Returns the first live machine that the action has not hit, or else the one after `node`.
   effect->nodes is sorted. */
static uint32_t spared(const Real *real, const real_Effect *effect, uint32_t node)
{
    for (uint32_t k = 0, i = 0; k < real->up.count; k++) {
        if (i < effect->count && effect->nodes[i] == k)
            i++;
        else if (real->machines[k].alive)
            return k;
    }
    return (node + 1) % (uint32_t)real->up.count;
}

/* ---- nodes that lie ---- */

typedef struct Liar {
    const Real *real;
    real_Lies *lies;
    mesh_wire_MemberUpdate rumours[SIM_RUMOURS];
    enr_types_NodeRecord record; /* as that of any node */
} Liar;

/* Changes what a node is about to say. Runs in the process of the node. */
static void lie(void *user, mesh_wire_Message *message)
{
    Liar *liar = user;
    real_Lies *lies = liar->lies;
    unsigned victim = atomic_load(&lies->victim);
    if (atomic_load(&lies->inverts) && message->tag == mesh_wire_Message_Claimed) {
        sim_invert(&message->as.Claimed.gradient);
        atomic_fetch_add(&lies->claims, 1);
    }
    if (victim && message->tag == mesh_wire_Message_Ack) {
        mesh_wire_MemberUpdate rumour = {.record = liar->record,
                                         .state = mesh_wire_MemberState_Suspect,
                                         .incarnation = real_now(liar->real) / 1000};
        rumour.record.id.value = dol_str(liar->real->up.nodes[victim - 1].name);
        if (sim_spread(&message->as.Ack.updates, &rumour, liar->rumours))
            atomic_fetch_add(&lies->rumours, 1);
    }
}

bool real_start(Real *real, real_Machine *machine)
{
    node_Config config;
    if (machine->node->faketime) /* only a new program loads the library */
        return up_start(machine->node);
    if (!up_fork(machine->node))
        return machine->node->pid > 0;
    if (!node_read_config(machine->node->config, &config))
        _exit(2);
    Liar liar = {.real = real, .lies = machine->lies, .record = config.record};
    const node_Plugin companion = {.tamper = lie, .user = &liar};
    _exit(node_run(machine->node->config, NULL, &companion, NULL));
}

static bool invert(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].lies->inverts, true);
    return false;
}

static bool slander(Real *real, const real_Effect *effect, uint32_t node)
{
    atomic_store(&real->machines[node].lies->victim, spared(real, effect, node) + 1);
    return false;
}

static uint64_t be_honest(Real *real, const real_Effect *effect, uint32_t node)
{
    real_Lies *lies = real->machines[node].lies;
    if (effect->kind == KIND(SendFalseGradients)) {
        atomic_store(&lies->inverts, false);
        return atomic_exchange(&lies->claims, 0);
    }
    atomic_store(&lies->victim, 0);
    return atomic_exchange(&lies->rumours, 0);
}

/* ---- the network ---- */

/* Each action has its own rules, so that the packets that it drops can be counted. */
static int number_of(const Real *real, const real_Effect *effect)
{
    return (int)(effect - real->effects);
}

/* Lets a machine speak only to those that are cut off with it, or hear only those, or both. */
static bool cut(Real *real, const real_Effect *effect, uint32_t node)
{
    char addresses[UP_NODES * 13] = "";
    size_t len = 0;
    for (uint32_t i = 0; i < effect->count; i++)
        len += (size_t)snprintf(addresses + len, sizeof addresses - len, "%s10.77.0.%u",
                                i ? ", " : "", effect->nodes[i] + 1);
    atomic_store(&real->machines[node].side, 1);
    int i = number_of(real, effect);
    if (effect->strength != SIM_OUTGOING)
        real_run("ip netns exec enr%d-%u nft 'add chain inet chaos in%d { type filter hook input "
                 "priority 0; }; add rule inet chaos in%d iifname eth0 ip saddr != { %s } counter "
                 "drop'",
                 getpid(), node + 1, i, i, addresses);
    if (effect->strength != SIM_INCOMING)
        real_run("ip netns exec enr%d-%u nft 'add chain inet chaos out%d { type filter hook output "
                 "priority 0; }; add rule inet chaos out%d oifname eth0 ip daddr != { %s } counter "
                 "drop'",
                 getpid(), node + 1, i, i, addresses);
    return false;
}

static bool drop(Real *real, const real_Effect *effect, uint32_t node)
{
    int i = number_of(real, effect);
    real_run("ip netns exec enr%d-%u nft 'add chain inet chaos in%d { type filter hook input "
             "priority 0; }; add rule inet chaos in%d iifname eth0 numgen random mod 1000000 < "
             "%" PRIu64 " counter drop'",
             getpid(), node + 1, i, i, effect->strength);
    return false;
}

/* Removes the rules of an action, and counts the packets that they have dropped. */
static uint64_t mend(Real *real, const real_Effect *effect, uint32_t node)
{
    char command[300];
    unsigned long long packets = 0, sum = 0;
    int i = number_of(real, effect);
    snprintf(command, sizeof command,
             "ip netns exec enr%d-%u sh -c 'for c in in%d out%d; do nft list chain inet chaos $c "
             "&& nft flush chain inet chaos $c && nft delete chain inet chaos $c; done "
             "2>/dev/null' | grep -o 'packets [0-9]*' | cut -d ' ' -f 2",
             getpid(), node + 1, i, i);
    FILE *out = popen(command, "r");
    while (out && fscanf(out, "%llu", &packets) == 1)
        sum += packets;
    if (out)
        pclose(out);
    if (effect->kind == KIND(PartitionNetwork))
        atomic_store(&real->machines[node].side, 0);
    return sum;
}

static bool unplug(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)real, (void)effect;
    return real_run("ip -n enr%d-%u link set eth0 down", getpid(), node + 1);
}

static uint64_t plug(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)real, (void)effect;
    real_run("ip -n enr%d-%u link set eth0 up", getpid(), node + 1);
    return 0;
}

/* Each end of a connection adds half of the delay. */
static bool delay(Real *real, const real_Effect *effect, uint32_t node)
{
    return real_set_link(real, node, "delay %" PRIu64 "+%" PRIu64 "\n", effect->strength / 2,
                         effect->variance / 2);
}

static bool delay_answers(Real *real, const real_Effect *effect, uint32_t node)
{
    return real_set_link(real, node, "delay LR %" PRIu64 "\n", effect->strength);
}

static bool saturate(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    return real_set_link(real, node, "chanbufsize %d\n", QUEUE) &&
           real_set_link(real, node, "bandwidth %d\n", BANDWIDTH);
}

static bool corrupt(Real *real, const real_Effect *effect, uint32_t node)
{
    /* wirefilter expects the number of wrong bits per megabyte. */
    return real_set_link(real, node, "noise %" PRIu64 "\n", effect->strength / MESSAGE);
}

static uint64_t repair(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    static const char *const settings[] = {"delay", "bandwidth", "chanbufsize", "noise"};
    for (size_t i = 0; i < DOL_COUNT(settings); i++)
        real_set_link(real, node, "%s 0\n", settings[i]);
    return 0;
}

/* ---- processes ---- */

static void send_signal(Real *real, const real_Machine *machine, int number)
{
    uv_mutex_lock(&real->signals);
    if (atomic_load(&machine->alive) && !atomic_load(&machine->paused))
        kill(machine->node->pid, number);
    uv_mutex_unlock(&real->signals);
}

/* Flips a random bit in the log of a node. Returns false if it has no log. */
static bool flip_bit(const up_Process *node)
{
    char path[300];
    uint8_t byte = 0;
    snprintf(path, sizeof path, "%s/ledger.wal", node->directory);
    int file = open(path, O_RDWR | O_CLOEXEC);
    if (file < 0)
        return false;
    off_t at = randombytes_uniform((uint32_t)lseek(file, 0, SEEK_END));
    bool good = pread(file, &byte, 1, at) == 1;
    byte ^= (uint8_t)(1u << randombytes_uniform(8));
    good = good && pwrite(file, &byte, 1, at) == 1;
    close(file);
    return good;
}

static bool kill_node(Real *real, const real_Effect *effect, uint32_t node)
{
    real_Machine *machine = &real->machines[node];
    pid_t pid = machine->node->pid;
    uv_mutex_lock(&real->signals);
    bool done = atomic_exchange(&machine->alive, false) && kill(pid, SIGKILL) == 0;
    uv_mutex_unlock(&real->signals);
    if (done && waitpid(pid, NULL, 0) == pid)
        machine->node->pid = 0;
    for (uint64_t i = 0; i < effect->strength && done; i++)
        done = flip_bit(machine->node);
    return done;
}

static uint64_t restart(Real *real, const real_Effect *effect, uint32_t node)
{
    real_Machine *machine = &real->machines[node];
    (void)effect;
    machine->paused = false;
    if (!machine->alive && real_enter(real, machine))
        machine->alive = up_start(machine->node);
    real_enter(real, NULL);
    return 0;
}

static bool pause_node(Real *real, const real_Effect *effect, uint32_t node)
{
    real_Machine *machine = &real->machines[node];
    (void)effect;
    uv_mutex_lock(&real->signals);
    machine->paused = true;
    bool good = machine->alive && kill(machine->node->pid, SIGSTOP) == 0;
    uv_mutex_unlock(&real->signals);
    return good;
}

static uint64_t go_on(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].paused, false);
    send_signal(real, &real->machines[node], SIGCONT);
    return 0;
}

static bool slow(Real *real, const real_Effect *effect, uint32_t node)
{
    atomic_fetch_add(&real->machines[node].held, effect->kind == KIND(SlowNode) ? SLOW : BUSY);
    return true;
}

static uint64_t speed_up(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].held, 0);
    return 0;
}

void real_slow_down(void *data)
{
    Real *real = data;
    while (!atomic_load(&real->over)) {
        unsigned held[UP_NODES];
        for (uint32_t i = 0; i < real->up.count; i++)
            if ((held[i] = atomic_load(&real->machines[i].held)))
                send_signal(real, &real->machines[i], SIGSTOP);
        for (unsigned ms = 0; ms < REAL_PERIOD; ms += 10) {
            usleep(10000);
            for (uint32_t i = 0; i < real->up.count; i++)
                if (held[i] && ms + 10 >= held[i]) {
                    send_signal(real, &real->machines[i], SIGCONT);
                    held[i] = 0;
                }
        }
    }
}

/* Limits the memory of a process to little more than it has now. */
static bool starve(Real *real, const real_Effect *effect, uint32_t node)
{
    char path[40];
    unsigned long long pages = 0;
    pid_t pid = real->machines[node].node->pid;
    (void)effect;
    snprintf(path, sizeof path, "/proc/%d/statm", (int)pid);
    FILE *file = fopen(path, "r");
    bool known = file && fscanf(file, "%llu", &pages) == 1;
    if (file)
        fclose(file);
    rlim_t most = pages * (rlim_t)sysconf(_SC_PAGESIZE) + SPARE;
    return known && prlimit(pid, RLIMIT_AS, &(struct rlimit){most, RLIM_INFINITY}, NULL) == 0;
}

static uint64_t feed(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    if (real->machines[node].alive)
        prlimit(real->machines[node].node->pid, RLIMIT_AS,
                &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}, NULL);
    return 0;
}

static bool fill_disk(Real *real, const real_Effect *effect, uint32_t node)
{
    static const char zeros[1 << 16];
    char path[300];
    (void)effect;
    snprintf(path, sizeof path, "%s/filler", real->up.nodes[node].directory);
    int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    while (file >= 0 && write(file, zeros, sizeof zeros) > 0)
        ;
    bool full = file >= 0 && errno == ENOSPC;
    if (file >= 0)
        close(file);
    return full;
}

static uint64_t clear_disk(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    real_run("rm -f %s/filler", real->up.nodes[node].directory);
    return 0;
}

/* ---- clocks ---- */

static bool set_clock(const up_Process *node, uint64_t ahead)
{
    return real_run("cd %s && echo +%" PRIu64 " >clock.new && mv clock.new clock", node->directory,
                    ahead);
}

bool real_fake_clocks(Real *real)
{
    glob_t found;
    if (glob("/usr/lib{/*,64,}/faketime/libfaketimeMT.so.1", GLOB_BRACE, NULL, &found) != 0)
        return enr_error("JumpClock needs libfaketime, which is not installed") == ENR_EXIT_OK;
    snprintf(real->faketime, sizeof real->faketime, "%s", found.gl_pathv[0]);
    globfree(&found);
    for (uint32_t i = 0; i < real->up.count; i++) {
        real->up.nodes[i].faketime = real->faketime;
        if (!set_clock(&real->up.nodes[i], 0))
            return enr_error("the clock of a node cannot be set") == ENR_EXIT_OK;
    }
    return true;
}

static bool jump(Real *real, const real_Effect *effect, uint32_t node)
{
    const up_Process *process = &real->up.nodes[node];
    return set_clock(process, effect->strength) &&
           real_run("grep -qs libfaketime /proc/%d/maps", (int)process->pid);
}

static uint64_t jump_back(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    set_clock(&real->up.nodes[node], 0);
    return 0;
}

/* ---- credits ---- */

/* Finds out what a node has according to the leader. Returns false if nobody leads. */
static bool find_credits(const Real *real, const up_Process *owner, uint64_t *credits)
{
    bool found = false;
    for (uint32_t i = 0; i < real->up.count && !found; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || machine->paused || !real_enter(real, machine))
            continue;
        client_Response status = up_status(machine->node);
        const JsonValue *balances = client_member(client_member(status.json, "picture"), "owned");
        const JsonValue *account = client_member(balances, owner->name);
        found = account && client_is_true(status.json, "leads");
        if (found)
            *credits = client_u64(account, "amount");
        client_response_free(&status);
    }
    return found;
}

/* Lets a node give its credits to one that keeps its own, except for those that the scenario leaves
   it. Returns false if the books cannot be read or written now. */
static bool drain(Real *real, const real_Effect *effect, uint32_t node)
{
    const real_Machine *payer = &real->machines[node];
    const up_Process *payee = &real->up.nodes[spared(real, effect, node)];
    bool empty = false, paid = true;
    for (uint64_t credits = 0; paid && find_credits(real, payer->node, &credits);) {
        uint64_t more = credits > effect->strength ? credits - effect->strength : 0;
        empty = more <= EMPTY;
        /* The node keeps a fifth, so that it can pay the tax and its open purchases. */
        paid = !empty && !payer->paused && real_enter(real, payer) &&
               up_give(payer->node, payee, more / 10 * 8) == UP_PAID;
    }
    real_enter(real, NULL);
    return empty;
}

/* ---- all kinds ---- */

typedef struct Injection {
    const char *begun, *ended; /* the rest of a sentence that begins with the name of a node */
    /* Returns whether it has had an effect. */
    bool (*begin)(Real *real, const real_Effect *effect, uint32_t node);
    /* Returns how many more effects it has had. If this is NULL, the fault is a single action,
       and `begin` is called again until it succeeds. */
    uint64_t (*end)(Real *real, const real_Effect *effect, uint32_t node);
    bool hinders; /* whether purchases of such a machine may fail */
} Injection;

static const Injection injections[] = {
    [KIND(PartitionNetwork)] = {"is cut off from the others", "is no longer cut off", cut, mend,
                                false},
    [KIND(AddLatency)] = {"has a slow line", "has a fast line again", delay, repair, false},
    [KIND(DropPackets)] = {"loses packets", "no longer loses packets", drop, mend, true},
    [KIND(CorruptMessages)] = {"has a line that damages packets", "has a good line again", corrupt,
                               repair, true},
    [KIND(KillNode)] = {"is killed", "starts again", kill_node, restart, false},
    [KIND(PauseNode)] = {"is stopped", "goes on", pause_node, go_on, false},
    [KIND(SlowNode)] = {"is slowed down", "runs at full speed again", slow, speed_up, true},
    [KIND(ExhaustMemory)] = {"gets no more memory", "gets memory again", starve, feed, true},
    [KIND(SpikeCpu)] = {"has a busy processor", "runs at full speed again", slow, speed_up, true},
    [KIND(FillDisk)] = {"has a full disk", "has room on its disk again", fill_disk, clear_disk,
                        true},
    [KIND(SaturateBandwidth)] = {"has a full line", "has a free line again", saturate, repair,
                                 true},
    [KIND(DrainCredits)] = {"loses its credits", NULL, drain, NULL, false},
    [KIND(SendFalseGradients)] = {"lies about its region", "is honest again", invert, be_honest,
                                  false},
    [KIND(DelayResponses)] = {"is late with its answers", "is no longer late", delay_answers,
                              repair, true},
    [KIND(ColludeNodes)] = {"lies about another node", "is honest again", slander, be_honest,
                            false},
    [KIND(TakeLinkDown)] = {"has lost its link", "has its link again", unplug, plug, true},
    [KIND(JumpClock)] = {"has a clock that is ahead", "has the right time again", jump, jump_back,
                         false}};

/* Except for rules, the end of an action also ends others that work in the same way on that
   machine. These begin again. */
static void resume(Real *real, const real_Effect *ended, uint32_t node)
{
    if (injections[ended->kind].end == mend)
        return;
    for (size_t k = 0; k < DOL_COUNT(real->effects); k++) {
        const real_Effect *other = &real->effects[k];
        for (uint32_t i = 0; other != ended && i < other->count; i++)
            if (other->nodes[i] == node &&
                injections[other->kind].end == injections[ended->kind].end)
                injections[other->kind].begin(real, other, node);
    }
}

void real_heal(Real *real, real_Effect *effect)
{
    const Injection *injection = &injections[effect->kind];
    for (uint32_t i = 0; injection->end && i < effect->count; i++) {
        real_Machine *machine = &real->machines[effect->nodes[i]];
        effect->done += injection->end(real, effect, effect->nodes[i]);
        resume(real, effect, effect->nodes[i]);
        atomic_fetch_sub(&machine->hindered, injection->hinders);
        atomic_store(&machine->healed, real_now(real));
        real_tell(real, "%.8s %s", real->up.nodes[effect->nodes[i]].name, injection->ended);
    }
    effect->count = 0;
}

void real_inject_fault(Real *real, const chaos_runner_FaultInjection *what)
{
    real_Effect *effect = &real->effects[what->action];
    const Injection *injection = &injections[what->kind];
    if (what->over) {
        real_heal(real, effect);
        return;
    }
    effect->kind = what->kind;
    effect->strength = what->strength;
    effect->variance = what->variance;
    for (uint32_t k = 0; k < real->up.count; k++)
        for (uint32_t i = 0; i < what->nodes.len; i++)
            if (!memcmp(real->up.nodes[k].name, what->nodes.data[i].value.data, NODE_NAME))
                effect->nodes[effect->count++] = k;
    for (uint32_t i = 0; i < effect->count; i++) {
        real_tell(real, "%.8s %s", real->up.nodes[effect->nodes[i]].name, injection->begun);
        atomic_fetch_add(&real->machines[effect->nodes[i]].hindered, injection->hinders);
        bool done = injection->begin(real, effect, effect->nodes[i]);
        effect->done += done;
        effect->pending[i] = !done && !injection->end;
        if (effect->pending[i])
            real_tell(real, "that is not possible now, and is tried again every second");
    }
}

void real_try_again(Real *real)
{
    for (real_Effect *effect = real->effects; effect < real->effects + real->action_count; effect++)
        for (uint32_t i = 0; i < effect->count; i++) {
            const Injection *injection = &injections[effect->kind];
            if (!effect->pending[i] || !injection->begin(real, effect, effect->nodes[i]))
                continue;
            effect->pending[i] = false;
            effect->done++;
            real_tell(real, "%.8s %s", real->up.nodes[effect->nodes[i]].name, injection->begun);
        }
}
