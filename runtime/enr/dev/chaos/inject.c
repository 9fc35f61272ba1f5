/* Applies the actions of specs/chaos/scenarios.dol to node processes. In the simulator, machines.c
   takes over the faults of networks, disks, clocks and power. */
#include "enr/cli/cli.h"
#include "enr/dev/chaos/forge.h"
#include "enr/dev/chaos/real.h"
#include "enr/node/node.h"

#include <assert.h>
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
    SLOW_STOPPED_MS = 100, /* SlowNode: time stopped per REAL_PERIOD_MS */
    BUSY_STOPPED_MS = 40,  /* SpikeCpu: time stopped per REAL_PERIOD_MS */
    /* bytes that a process may still allocate after its memory is limited */
    HEADROOM_BYTES = 1 << 20,
    BANDWIDTH_BYTES_PER_S = 30000, /* of a saturated link */
    QUEUE_BYTES =
        BANDWIDTH_BYTES_PER_S / 2, /* a saturated link drops packets beyond this backlog */
    MESSAGE_BYTES = 500,           /* typical message size */
    EMPTY_CREDITS = 60             /* a wallet at or below this balance counts as empty */
};

/* Returns the first live machine that is not a target of the action. If there is no such machine,
 * returns the machine after `node`. effect->nodes must be sorted. */
static uint32_t untargeted_machine(const Real *real, const real_Effect *effect, uint32_t node)
{
    for (uint32_t k = 0, i = 0; k < real->up.count; k++) {
        if (i < effect->count && effect->nodes[i] == k)
            i++;
        else if (real->machines[k].alive)
            return k;
    }
    return (node + 1) % (uint32_t)real->up.count;
}

/* ---- Byzantine nodes ---- */

typedef struct ByzantineNode {
    const Real *real;
    real_Byzantine *byzantine;
    mesh_messages_Update false_updates[SIM_MAX_FALSE_UPDATES];
    const node_Node *node;
} ByzantineNode;

static void on_started(void *user, node_Node *node)
{
    ((ByzantineNode *)user)->node = node;
}

/* Tampers with an outgoing message. Runs in the node's process. */
static void tamper(void *user, core_ChannelId channel, void *message)
{
    economy_messages_EconomyMessage *economy = channel == CORE_CHANNEL_economy ? message : NULL;
    mesh_messages_MeshMessage *mesh = channel == CORE_CHANNEL_mesh ? message : NULL;
    ByzantineNode *self = user;
    real_Byzantine *byzantine = self->byzantine;
    unsigned victim = atomic_load(&byzantine->victim);
    if (atomic_load(&byzantine->inverts) && economy &&
        economy->tag == economy_messages_EconomyMessage_Aggregate) {
        sim_invert(&economy->as.Aggregate.gradient);
        atomic_fetch_add(&byzantine->false_aggregates, 1);
    }
    if (victim && mesh && mesh->tag == mesh_messages_MeshMessage_Ack) {
        const dol_String id = dol_str(self->real->up.nodes[victim - 1].id);
        const mesh_messages_Update update = {
            .tag = mesh_messages_Update_Accused,
            .as.Accused = {.node = {id},
                           .incarnation = core_incarnation(self->node->mesh, id),
                           .by = {dol_str(self->node->me.id)}}};
        if (sim_spread(&mesh->as.Ack.updates, &update, self->false_updates))
            atomic_fetch_add(&byzantine->false_updates, 1);
    }
}

bool real_start(Real *real, real_Machine *machine)
{
    if (machine->node->faketime) /* LD_PRELOAD takes effect only on exec */
        return up_start(machine->node);
    if (!up_fork(machine->node))
        return machine->node->pid > 0;
    ByzantineNode self = {.real = real, .byzantine = machine->byzantine};
    const node_Plugin plugin = {.started = on_started, .tamper = tamper, .user = &self};
    _exit(node_run(machine->node->config, NULL, &plugin, NULL));
}

static bool invert(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].byzantine->inverts, true);
    return false;
}

static bool spread_suspicion(Real *real, const real_Effect *effect, uint32_t node)
{
    atomic_store(&real->machines[node].byzantine->victim,
                 untargeted_machine(real, effect, node) + 1);
    return false;
}

static uint64_t end_byzantine(Real *real, const real_Effect *effect, uint32_t node)
{
    real_Byzantine *byzantine = real->machines[node].byzantine;
    if (effect->kind == KIND(SendFalseGradients)) {
        atomic_store(&byzantine->inverts, false);
        return atomic_exchange(&byzantine->false_aggregates, 0);
    }
    atomic_store(&byzantine->victim, 0);
    return atomic_exchange(&byzantine->false_updates, 0);
}

/* ---- the network ---- */

/* Returns the action's index, which is used in the names of its nftables chains. Each action has
   its own chains, so that dropped packets can be counted per action. */
static int action_index(const Real *real, const real_Effect *effect)
{
    return (int)(effect - real->effects);
}

/* Drops the traffic between a machine and the machines outside its partition: incoming, outgoing or
 * both, as the action specifies. */
static bool partition(Real *real, const real_Effect *effect, uint32_t node)
{
    char addresses[UP_MAX_NODES * 13] = "";
    size_t len = 0;
    for (uint32_t i = 0; i < effect->count; i++)
        len += (size_t)snprintf(addresses + len, sizeof addresses - len, "%s10.77.0.%u",
                                i ? ", " : "", effect->nodes[i] + 1);
    atomic_store(&real->machines[node].side, 1);
    int i = action_index(real, effect);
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
    int i = action_index(real, effect);
    real_run("ip netns exec enr%d-%u nft 'add chain inet chaos in%d { type filter hook input "
             "priority 0; }; add rule inet chaos in%d iifname eth0 numgen random mod 1000000 < "
             "%" PRIu64 " counter drop'",
             getpid(), node + 1, i, i, effect->strength);
    return false;
}

/* Removes the action's nftables chains and returns the number of packets that they dropped. */
static uint64_t remove_rules(Real *real, const real_Effect *effect, uint32_t node)
{
    char command[300];
    unsigned long long packets = 0, sum = 0;
    int i = action_index(real, effect);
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

static bool link_down(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)real, (void)effect;
    return real_run("ip -n enr%d-%u link set eth0 down", getpid(), node + 1);
}

static uint64_t link_up(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)real, (void)effect;
    real_run("ip -n enr%d-%u link set eth0 up", getpid(), node + 1);
    return 0;
}

/* A packet crosses the sender's link and the receiver's link, so each adds half the delay. */
static bool delay(Real *real, const real_Effect *effect, uint32_t node)
{
    return real_set_link(real, node, "delay %" PRIu64 "+%" PRIu64 "\n", effect->strength / 2,
                         effect->variance / 2);
}

static bool delay_responses(Real *real, const real_Effect *effect, uint32_t node)
{
    return real_set_link(real, node, "delay LR %" PRIu64 "\n", effect->strength);
}

static bool saturate(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    return real_set_link(real, node, "chanbufsize %d\n", QUEUE_BYTES) &&
           real_set_link(real, node, "bandwidth %d\n", BANDWIDTH_BYTES_PER_S);
}

static bool corrupt(Real *real, const real_Effect *effect, uint32_t node)
{
    /* wirefilter expects the number of flipped bits per megabyte. */
    return real_set_link(real, node, "noise %" PRIu64 "\n", effect->strength / MESSAGE_BYTES);
}

static uint64_t reset_link(Real *real, const real_Effect *effect, uint32_t node)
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
    bool ok = pread(file, &byte, 1, at) == 1;
    byte ^= (uint8_t)(1u << randombytes_uniform(8));
    ok = ok && pwrite(file, &byte, 1, at) == 1;
    close(file);
    return ok;
}

bool real_kill(Real *real, const real_Effect *effect, uint32_t node)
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

uint64_t real_restart(Real *real, const real_Effect *effect, uint32_t node)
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
    bool ok = machine->alive && kill(machine->node->pid, SIGSTOP) == 0;
    uv_mutex_unlock(&real->signals);
    return ok;
}

static uint64_t resume_node(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].paused, false);
    send_signal(real, &real->machines[node], SIGCONT);
    return 0;
}

#define IMAGE_FILES "ledger* logs voters"

/* The node is stopped during the copy, so that the copy is consistent. */
static bool save_image(Real *real, const real_Effect *effect, uint32_t node)
{
    bool was_paused = real->machines[node].paused;
    pause_node(real, effect, node);
    bool ok = real_run("cd %s && rm -rf image && mkdir image && for file in " IMAGE_FILES
                       "; do [ ! -e $file ] || cp -a $file image || exit; done",
                       real->up.nodes[node].directory);
    if (!was_paused)
        resume_node(real, effect, node);
    return ok;
}

static uint64_t restore_image(Real *real, const real_Effect *effect, uint32_t node)
{
    bool was_alive = real_kill(real, &(real_Effect){0}, node);
    real_run("cd %s && [ -d image ] && rm -rf " IMAGE_FILES " && mv image/* . && rmdir image",
             real->up.nodes[node].directory);
    return was_alive ? real_restart(real, effect, node) : 0;
}

/* A running node notices a rollback before it contradicts itself, so both branches are signed while
   it is down. One goes straight to the disk of a witness, which stays down until the end time. */
static bool fork_log(Real *real, const real_Effect *effect, uint32_t node)
{
    const real_Effect none = {0};
    const up_Process *author = &real->up.nodes[node];
    uint32_t witness = untargeted_machine(real, effect, node);
    real->machines[witness].has_fork = real_kill(real, &none, witness);
    bool ok =
        real_kill(real, &none, node) &&
        real_run("cd %s && cp -a logs logs.before", author->directory) &&
        chaos_forge_entry(author->directory, "\"first\"") &&
        real_run("cd %s && cp -a logs/%s.*.shared %s/logs && rm -r logs && mv logs.before logs",
                 author->directory, author->id, real->up.nodes[witness].directory) &&
        chaos_forge_entry(author->directory, "\"second\"");
    real_restart(real, &none, node);
    return ok;
}

static uint64_t restart_witness(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)node;
    for (uint32_t i = 0; i < real->up.count; i++)
        if (real->machines[i].has_fork) {
            real->machines[i].has_fork = false;
            real_restart(real, effect, i);
        }
    return 0;
}

static bool slow(Real *real, const real_Effect *effect, uint32_t node)
{
    atomic_fetch_add(&real->machines[node].stopped_ms,
                     effect->kind == KIND(SlowNode) ? SLOW_STOPPED_MS : BUSY_STOPPED_MS);
    return true;
}

static uint64_t speed_up(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    atomic_store(&real->machines[node].stopped_ms, 0);
    return 0;
}

void real_slow_down(void *data)
{
    Real *real = data;
    while (!atomic_load(&real->over)) {
        unsigned stopped_ms[UP_MAX_NODES];
        for (uint32_t i = 0; i < real->up.count; i++)
            if ((stopped_ms[i] = atomic_load(&real->machines[i].stopped_ms)))
                send_signal(real, &real->machines[i], SIGSTOP);
        for (unsigned ms = 0; ms < REAL_PERIOD_MS; ms += 10) {
            usleep(10000);
            for (uint32_t i = 0; i < real->up.count; i++)
                if (stopped_ms[i] && ms + 10 >= stopped_ms[i]) {
                    send_signal(real, &real->machines[i], SIGCONT);
                    stopped_ms[i] = 0;
                }
        }
    }
}

/* Limits a process's address space to slightly more than its current size. */
static bool limit_memory(Real *real, const real_Effect *effect, uint32_t node)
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
    rlim_t limit = pages * (rlim_t)sysconf(_SC_PAGESIZE) + HEADROOM_BYTES;
    return known && prlimit(pid, RLIMIT_AS, &(struct rlimit){limit, RLIM_INFINITY}, NULL) == 0;
}

static uint64_t unlimit_memory(Real *real, const real_Effect *effect, uint32_t node)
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

static bool set_clock(const up_Process *node, int64_t ahead_s)
{
    return real_run("cd %s && echo %+" PRId64 " >clock.new && mv clock.new clock", node->directory,
                    ahead_s);
}

bool real_fake_clocks(Real *real)
{
    glob_t found;
    if (glob("/usr/lib{/*,64,}/faketime/libfaketimeMT.so.1", GLOB_BRACE, NULL, &found) != 0)
        return enr_error("wrong clocks need libfaketime, which is not installed") == ENR_EXIT_OK;
    snprintf(real->faketime, sizeof real->faketime, "%s", found.gl_pathv[0]);
    globfree(&found);
    for (uint32_t i = 0; i < real->up.count; i++) {
        real->up.nodes[i].faketime = real->faketime;
        if (!set_clock(&real->up.nodes[i], 0))
            return enr_error("cannot set the clock of a node") == ENR_EXIT_OK;
    }
    return true;
}

int64_t real_clock_error_s(const real_Effect *effect)
{
    int64_t error_s = (int64_t)effect->strength - (int64_t)effect->variance, min_s = -time(NULL);
    return error_s > min_s ? error_s : min_s;
}

static bool jump(Real *real, const real_Effect *effect, uint32_t node)
{
    const up_Process *process = &real->up.nodes[node];
    return set_clock(process, real_clock_error_s(effect)) &&
           real_run("grep -qs libfaketime /proc/%d/maps", (int)process->pid);
}

static uint64_t jump_back(Real *real, const real_Effect *effect, uint32_t node)
{
    (void)effect;
    set_clock(&real->up.nodes[node], 0);
    return 0;
}

static bool boot_with_wrong_clock(Real *real, const real_Effect *effect, uint32_t node)
{
    bool ok = real_kill(real, &(real_Effect){0}, node) &&
              set_clock(&real->up.nodes[node], real_clock_error_s(effect));
    real_restart(real, effect, node);
    return ok;
}

/* ---- suspend ---- */

static bool suspend(Real *real, const real_Effect *effect, uint32_t node)
{
    return pause_node(real, effect, node) && link_down(real, effect, node);
}

static uint64_t wake(Real *real, const real_Effect *effect, uint32_t node)
{
    return link_up(real, effect, node) + resume_node(real, effect, node);
}

/* ---- credits ---- */

/* Asks the leader for the balance of `owner`. Returns false if no leader reports a balance. */
static bool find_credits(const Real *real, const up_Process *owner, uint64_t *credits)
{
    bool found = false;
    for (uint32_t i = 0; i < real->up.count && !found; i++) {
        const real_Machine *machine = &real->machines[i];
        if (!machine->alive || machine->paused)
            continue;
        client_Response status = up_status(machine->node);
        const JsonValue *balances = client_member(client_member(status.json, "node"), "balances");
        const JsonValue *account = client_member(balances, owner->id);
        found = account && client_is_true(status.json, "is_leader");
        if (found)
            *credits = client_u64(account, "amount");
        client_response_free(&status);
    }
    return found;
}

/* Drains a node's wallet down to effect->strength credits, by transferring the rest to a node that
   the action does not target. Returns false if the ledger is currently unavailable. */
static bool drain(Real *real, const real_Effect *effect, uint32_t node)
{
    const real_Machine *payer = &real->machines[node];
    const up_Process *payee = &real->up.nodes[untargeted_machine(real, effect, node)];
    bool empty = false, paid = true;
    for (uint64_t credits = 0; paid && find_credits(real, payer->node, &credits);) {
        uint64_t excess = credits > effect->strength ? credits - effect->strength : 0;
        empty = excess <= EMPTY_CREDITS;
        /* Transfer 80% of the excess at a time, which leaves enough for the tax and for pending
           purchases. */
        paid = !empty && !payer->paused &&
               up_transfer(payer->node, payee, excess / 10 * 8, 0) == UP_PAID;
    }
    return empty;
}

/* ---- the table of faults ---- */

typedef struct Injection {
    const char *begun, *ended; /* trace messages, printed after the node's name */
    /* Starts the fault and returns whether it had an effect. */
    bool (*begin)(Real *real, const real_Effect *effect, uint32_t node);
    /* Ends the fault. Returns how often the fault had an effect while it was active, such as the
       number of dropped packets. This pointer is NULL for a one-shot fault, whose `begin` is
       retried until it succeeds. */
    uint64_t (*end)(Real *real, const real_Effect *effect, uint32_t node);
    bool hinders; /* whether the fault may make the affected machine's purchases fail */
} Injection;

static const Injection injections[] = {
    [KIND(PartitionNetwork)] = {"is partitioned from the others", "is no longer partitioned",
                                partition, remove_rules, false},
    [KIND(AddLatency)] = {"has a high-latency link", "has normal latency again", delay, reset_link,
                          false},
    [KIND(DropPackets)] = {"loses packets", "no longer loses packets", drop, remove_rules, true},
    [KIND(CorruptMessages)] = {"has a link that corrupts packets", "no longer corrupts packets",
                               corrupt, reset_link, true},
    [KIND(KillNode)] = {"is killed", "restarts", real_kill, real_restart, false},
    [KIND(PauseNode)] = {"is paused", "resumes", pause_node, resume_node, false},
    [KIND(SlowNode)] = {"is slowed down", "runs at full speed again", slow, speed_up, true},
    [KIND(ExhaustMemory)] = {"has a memory limit", "no longer has a memory limit", limit_memory,
                             unlimit_memory, true},
    [KIND(SpikeCpu)] = {"has a CPU spike", "runs at full speed again", slow, speed_up, true},
    [KIND(FillDisk)] = {"has a full disk", "has free disk space again", fill_disk, clear_disk,
                        true},
    [KIND(SaturateBandwidth)] = {"has a saturated link", "has full bandwidth again", saturate,
                                 reset_link, true},
    [KIND(DrainCredits)] = {"loses its credits", NULL, drain, NULL, false},
    [KIND(SendFalseGradients)] = {"sends false gradients", "is honest again", invert, end_byzantine,
                                  false},
    [KIND(DelayResponses)] = {"delays its responses", "no longer delays its responses",
                              delay_responses, reset_link, true},
    [KIND(ColludeNodes)] = {"spreads false suspicions", "is honest again", spread_suspicion,
                            end_byzantine, false},
    [KIND(TakeLinkDown)] = {"has lost its link", "has its link again", link_down, link_up, true},
    [KIND(SuspendNode)] = {"is suspended", "wakes up", suspend, wake, true},
    [KIND(RestoreImage)] = {"is saved as a copy of files", "is restored to its saved state",
                            save_image, restore_image, false},
    [KIND(CutPower)] = {"loses power", "has power again", real_kill, real_restart, false},
    [KIND(BootWithWrongClock)] = {"boots with a wrong clock", "has the correct time again",
                                  boot_with_wrong_clock, jump_back, true},
    [KIND(JumpClock)] = {"has a wrong clock", "has the correct time again", jump, jump_back, false},
    [KIND(ForkLog)] = {"forks its log", "has its fork revealed", fork_log, restart_witness, true},
    [KIND(CorruptChunk)] = {"has a damaged copy of a file", "has been asked for the file",
                            real_corrupt_file, real_read_corrupt_file, false},
    [KIND(SlowDisk)] = {"has a slow disk", "has a fast disk again", NULL, NULL, true}};

static Injection injection_of(const Real *real, const real_Effect *effect)
{
    Injection injection = injections[effect->kind];
    if (real_is_simulated(real, effect)) {
        injection.begin = real_begin_simulated;
        injection.end = real_end_simulated;
    }
    return injection;
}

/* Reapplies the faults on `node` that were cancelled as a side effect of ending the fault `ended`.
   For example, resetting a link removes both its latency and its packet corruption. Faults with the
   same `end` function overlap in this way, unless they have their own nftables chains. */
static void restart_overlapping(Real *real, const real_Effect *ended, uint32_t node)
{
    if (injections[ended->kind].end == remove_rules || real_is_simulated(real, ended))
        return;
    for (size_t k = 0; k < DOL_COUNT(real->effects); k++) {
        const real_Effect *other = &real->effects[k];
        for (uint32_t i = 0; other != ended && i < other->count; i++)
            if (other->nodes[i] == node && !real_is_simulated(real, other) &&
                injections[other->kind].end == injections[ended->kind].end)
                injections[other->kind].begin(real, other, node);
    }
}

void real_heal(Real *real, real_Effect *effect)
{
    const Injection injection = injection_of(real, effect);
    for (uint32_t i = 0; injection.end && i < effect->count; i++) {
        real_Machine *machine = &real->machines[effect->nodes[i]];
        effect->done += injection.end(real, effect, effect->nodes[i]);
        restart_overlapping(real, effect, effect->nodes[i]);
        atomic_fetch_sub(&machine->hindered, injection.hinders);
        atomic_store(&machine->healed, real_now(real));
        real_trace(real, "%.8s %s", real->up.nodes[effect->nodes[i]].id, injection.ended);
    }
    effect->count = 0;
}

void real_inject_fault(Real *real, const chaos_runner_FaultInjection *fault)
{
    assert(fault->action < real->action_count && (size_t)fault->kind < DOL_COUNT(injections));
    real_Effect *effect = &real->effects[fault->action];
    if (fault->over) {
        real_heal(real, effect);
        return;
    }
    effect->kind = fault->kind;
    effect->strength = fault->strength;
    effect->variance = fault->variance;
    const Injection injection = injection_of(real, effect);
    for (uint32_t k = 0; k < real->up.count; k++)
        for (uint32_t i = 0; i < fault->nodes.len; i++)
            if (!memcmp(real->up.nodes[k].id, fault->nodes.data[i].value.data, NODE_ID))
                effect->nodes[effect->count++] = k;
    for (uint32_t i = 0; i < effect->count; i++) {
        real_trace(real, "%.8s %s", real->up.nodes[effect->nodes[i]].id, injection.begun);
        atomic_fetch_add(&real->machines[effect->nodes[i]].hindered, injection.hinders);
        bool done = injection.begin(real, effect, effect->nodes[i]);
        effect->done += done;
        effect->pending[i] = !done && !injection.end;
        if (effect->pending[i])
            real_trace(real, "the fault cannot be injected yet; retrying every second");
    }
}

void real_retry_pending(Real *real)
{
    for (real_Effect *effect = real->effects; effect < real->effects + real->action_count; effect++)
        for (uint32_t i = 0; i < effect->count; i++) {
            const Injection injection = injections[effect->kind];
            if (!effect->pending[i] || !injection.begin(real, effect, effect->nodes[i]))
                continue;
            effect->pending[i] = false;
            effect->done++;
            real_trace(real, "%.8s %s", real->up.nodes[effect->nodes[i]].id, injection.begun);
        }
}
