/* Runs a scenario with daemons on the machines of the simulated kernel (dev/kernel/). The runner
   starts enr again as the kernel's first guest, which then does what `enr dev chaos --real` does.
 */
#include "enr/cli/cli.h"
#include "enr/dev/chaos/household.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum { SATURATED_BYTES_PER_S = 30000 };

/* What the runner and the first guest tell each other. */
typedef struct Mailbox {
    char library[40];  /* the path of a user's compiled scenarios, or "" */
    uint32_t scenario; /* scenario_Info.number */
    scenario_Options options;
    scenario_Result result;
} Mailbox;

/* ---- starting the guest ---- */

/* In a build directory, the program may be in libtool's subdirectory. */
bool real_find_file(const char *name, char path[PATH_MAX])
{
    size_t len = PATH_MAX - strlen(name) - 1;
    for (int up = 0; up < 2 && (up || uv_exepath(path, &len) == 0); up++) {
        char *slash = strrchr(path, '/');
        if (!slash)
            break;
        memcpy(slash + 1, name, strlen(name) + 1);
        if (access(path, R_OK) == 0)
            return true;
        *slash = 0;
    }
    snprintf(path, PATH_MAX, "%s/%s", ENR_LIBDIR, name);
    return access(path, R_OK) == 0 ||
           enr_error("%s is missing; 'make install' installs it", path) == ENR_EXIT_OK;
}

bool scenario_run_daemons(const scenario_Info *scenario, uint64_t seed,
                          const scenario_Options *options, scenario_Result *result)
{
    char shim[PATH_MAX], self[PATH_MAX], command[] = "chaos";
    Mailbox mailbox = {.scenario = scenario->number, .options = *options, .result = {.seed = seed}};
    kernel_Run run = {.seed = seed,
                      .shim = shim,
                      .argv = (char *[]){self, command, NULL},
                      .mailbox = &mailbox,
                      .mailbox_bytes = sizeof mailbox};
    if (scenario->checker != &scenario_builtin_checker)
        snprintf(mailbox.library, sizeof mailbox.library, "/proc/%d/fd/%d", (int)getpid(),
                 scenario->checker->library_fd);
    if (!real_find_file("enr-shim.so", shim) || uv_exepath(self, &(size_t){sizeof self}) != 0)
        return false;
    void (*on_interrupt)(int) = signal(SIGINT, SIG_IGN); /* the first guest ends the run cleanly */
    bool has_run = kernel_run(&run);
    signal(SIGINT, on_interrupt);
    if (!has_run)
        return enr_error("seed %" PRIu64 ": %s", seed, run.error) == ENR_EXIT_OK;
    *result = mailbox.result;
    result->hash = run.hash;
    return run.status == 0 ||
           enr_error("the simulation of seed %" PRIu64 " has failed", seed) == ENR_EXIT_OK;
}

int scenario_direct(kernel_World *world)
{
    Mailbox mailbox;
    scenario_Checker checker = scenario_builtin_checker;
    uint32_t count;
    memcpy(&mailbox, world->mailbox, sizeof mailbox);
    const scenario_RealOptions options = {.nodes = HOUSEHOLD_NODES,
                                          .regions = 1,
                                          .world = world,
                                          .without = mailbox.options.without,
                                          .keeps_failures = mailbox.options.trace};
    if ((!mailbox.options.trace && !freopen("/dev/null", "w", stdout)) ||
        (*mailbox.library && !scenario_load_library(mailbox.library, &checker)))
        return ENR_EXIT_ERROR;
    scenario_Info *scenarios = scenario_list(&checker, &count);
    bool ok = scenarios && scenario_run_real(&scenarios[mailbox.scenario], mailbox.result.seed,
                                             &options, &mailbox.result);
    free(scenarios);
    memcpy(world->mailbox, &mailbox, sizeof mailbox);
    return ok ? ENR_EXIT_OK : ENR_EXIT_ERROR;
}

/* ---- faults ---- */

kernel_Machine *real_simulated(const Real *real, uint32_t node)
{
    return &real->world->machines[KERNEL_HOME + 1 + node];
}

/* Returns false for a fault that is not a property of the machine. */
static bool apply(kernel_Faults *faults, const real_Effect *effect)
{
    switch (effect->kind) {
    case KIND(PartitionNetwork):
        faults->side = 1;
        faults->is_deaf = effect->strength != SIM_OUTGOING;
        faults->is_mute = effect->strength != SIM_INCOMING;
        break;
    case KIND(AddLatency): /* a packet gets the delays of both ends */
        faults->latency_us += effect->strength * KERNEL_MS / 2;
        faults->jitter_us += effect->variance * KERNEL_MS / 2;
        break;
    case KIND(DelayResponses): faults->latency_us += effect->strength * KERNEL_MS / 2; break;
    case KIND(CorruptMessages): /* checksums turn corruption into loss */
    case KIND(DropPackets): faults->loss_ppm += (uint32_t)effect->strength / 2; break;
    case KIND(SaturateBandwidth): faults->bytes_per_s = SATURATED_BYTES_PER_S; break;
    case KIND(TakeLinkDown): faults->is_unplugged = true; break;
    case KIND(SuspendNode): faults->is_suspended = true; break;
    case KIND(CutPower): faults->is_off = true; break;
    case KIND(FillDisk): faults->is_disk_full = true; break;
    case KIND(SlowDisk): faults->sync_us += effect->strength * KERNEL_MS; break;
    case KIND(BootWithWrongClock):
    case KIND(JumpClock):
        faults->clock_error_us = real_clock_error_s(effect) * KERNEL_SECOND;
        break;
    default: return false;
    }
    return true;
}

bool real_is_simulated(const Real *real, const real_Effect *effect)
{
    return real->world && apply(&(kernel_Faults){0}, effect);
}

/* Gives a machine the faults of all actions that affect it, except for `ended`. */
static void update_machine(Real *real, uint32_t node, const real_Effect *ended)
{
    kernel_Faults faults = {0};
    for (const real_Effect *at = real->effects; at < real->effects + real->action_count; at++)
        for (uint32_t i = 0; at != ended && i < at->count; i++)
            if (at->nodes[i] == node)
                apply(&faults, at);
    kernel_Machine *machine = real_simulated(real, node);
    if (faults.is_suspended != machine->faults.is_suspended) /* PauseNode also sets this flag */
        real->machines[node].paused = faults.is_suspended;
    machine->faults = faults;
    real->machines[node].side = faults.side;
    usleep(1); /* lets the kernel act on it */
}

/* Returns a counter that grows while a fault has an effect, or NULL if it always has one. */
static const uint64_t *counter_of(const kernel_Machine *machine, const real_Effect *effect)
{
    switch (effect->kind) {
    case KIND(PartitionNetwork):
    case KIND(CorruptMessages):
    case KIND(DropPackets): return &machine->dropped_packets;
    case KIND(FillDisk): return &machine->refused_writes;
    case KIND(SlowDisk): return &machine->syncs;
    default: return NULL;
    }
}

bool real_begin_simulated(Real *real, const real_Effect *effect, uint32_t node)
{
    const uint64_t *counter = counter_of(real_simulated(real, node), effect);
    real->effects[effect - real->effects].counted[node] = counter ? *counter : 0;
    update_machine(real, node, NULL);
    if (effect->kind == KIND(CutPower) || effect->kind == KIND(BootWithWrongClock))
        real_kill(real, &(real_Effect){0}, node);
    if (effect->kind == KIND(BootWithWrongClock))
        real_restart(real, effect, node);
    return !counter;
}

uint64_t real_end_simulated(Real *real, const real_Effect *effect, uint32_t node)
{
    const kernel_Machine *machine = real_simulated(real, node);
    const uint64_t *counter = counter_of(machine, effect);
    update_machine(real, node, effect);
    if (effect->kind == KIND(CutPower) && !machine->faults.is_off)
        real_restart(real, effect, node);
    return counter ? *counter - effect->counted[node] : 0;
}
