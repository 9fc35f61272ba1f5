/* Runs a scenario with daemons. real.c runs and observes the node processes, and inject.c injects
   the faults. The machines are network namespaces with --real (netns.c), and otherwise those of the
   simulated kernel (machines.c). */
#ifndef ENR_CHAOS_REAL_H
#define ENR_CHAOS_REAL_H

#include "enr/dev/chaos/runner.h"
#include "enr/cli/cmd_up.h"
#include "enr/dev/kernel/kernel.h"

#include <stdatomic.h>
#include <time.h>
#include <uv.h>

/* Controls a node's Byzantine behaviour. It lives in memory shared between the node and the
   runner. */
typedef struct real_Byzantine {
    atomic_bool inverts; /* as nexus, publish inverted gradient aggregates */
    atomic_uint victim;  /* 1-based index of the machine to falsely suspect, or 0 */
    /* how many false aggregates and false updates the node has sent */
    atomic_uint_least64_t false_aggregates, false_updates;
} real_Byzantine;

typedef struct real_Machine {
    up_Process *node;
    int netns; /* file descriptor of its network namespace */
    real_Byzantine *byzantine;
    atomic_bool alive, paused;
    bool has_fork; /* it is down with one branch of a forked log */
    /* To slow the process down, it is paused for this many milliseconds out of every
       REAL_PERIOD_MS. */
    atomic_uint stopped_ms;
    atomic_uint side;
    atomic_uint hindered; /* number of active faults that may make purchases fail */
    atomic_uint_least64_t served, healed;
    uv_thread_t customer;
} real_Machine;

enum { REAL_PERIOD_MS = 200 };

/* The state of one scenario action: the nodes that it targets, and how often it had an effect. */
typedef struct real_Effect {
    chaos_scenarios_ChaosAction_action_type kind;
    uint32_t nodes[UP_MAX_NODES], count;
    bool pending[UP_MAX_NODES]; /* parallel to `nodes`; see real_retry_pending */
    uint64_t strength, variance;
    uint64_t done;
    uint64_t counted[UP_MAX_NODES]; /* by node; see counter_of in machines.c */
} real_Effect;

typedef struct Real {
    up_Network up;
    kernel_World *world;         /* NULL with --real */
    struct Household *household; /* NULL unless the scenario has that workload */
    real_Machine machines[UP_MAX_NODES];
    int home;           /* file descriptor of the runner's own namespace */
    char faketime[200]; /* see up_Process */
    const scenario_Checker *checker;
    dol_Context *ctx;
    dol_System *system;
    struct timespec start;
    uint64_t epoch;
    real_Effect effects[SCENARIO_MAX_ACTIONS];
    uint32_t action_count;
    uv_mutex_t signals; /* held while signalling a node process */
    atomic_bool over;
    atomic_uint_least64_t done[2], failed[2], without_replica[2], outside_refused[2];
    atomic_uint_least64_t outside_broken[2];
    atomic_uint_least64_t
        /* the latest time at which there was no partition, in ms since the start */
        unpartitioned_at;
    /* for each side of the partition, whether it has a majority of the voters */
    atomic_bool writes[2];
    atomic_uint_least64_t writes_since[2]; /* ms since the start */
    uint64_t contradictions;
    uint64_t exits;             /* of nodes that no fault has killed */
    const char *file_violation; /* see real_read_corrupt_file */
    struct {
        uint64_t region, applied;
        char accounts[20];
    } hashes[4096]; /* see compare_replicas */
} Real;

uint64_t real_now(const Real *real); /* ms since the start */
__attribute__((format(printf, 2, 3))) void real_trace(const Real *real, const char *format, ...);
/* Runs a shell command and returns whether it succeeded. The arguments are not quoted, so they must
   not contain untrusted input. */
__attribute__((format(printf, 1, 2))) bool real_run(const char *format, ...);
/* Moves the calling thread into a machine's network namespace, or back into the runner's if
   `machine` is NULL. */
bool real_enter(const Real *real, const real_Machine *machine);
/* Adds a finding to the result, unless `violation` is NULL. */
void real_add_violation(scenario_Result *result, const char *subject, const char *violation);

/* ---- netns.c ---- */

/* Creates a network namespace for each node and connects them. Returns false after reporting an
   error. */
bool real_build_machines(Real *real);
void real_remove_machines(const Real *real);
/* Sends a wirefilter(1) command to the link of a machine. Returns whether the command succeeded. */
__attribute__((format(printf, 3, 4))) bool real_set_link(const Real *real, uint32_t node,
                                                         const char *format, ...);

/* ---- history_real.c: the workload of chaos/history.h ---- */

typedef struct real_Clients real_Clients;

/* Creates the file and records the opening balances. Returns NULL after reporting an error. */
real_Clients *real_open_history(Real *real, const char *path, uint64_t seed);
void real_start_clients(real_Clients *clients);
/* Call it once real->over is set and the faults have ended. Completes the history and frees
   `clients`. Returns false after reporting an error. */
bool real_finish_history(real_Clients *clients);

/* ---- machines.c ---- */

/* Finds a file that only the simulator needs. Returns false after reporting an error. */
bool real_find_file(const char *name, char path[PATH_MAX]);
kernel_Machine *real_simulated(const Real *real, uint32_t node);
/* Whether the simulated kernel injects this fault, through the next two functions. */
bool real_is_simulated(const Real *real, const real_Effect *effect);
bool real_begin_simulated(Real *real, const real_Effect *effect, uint32_t node);
uint64_t real_end_simulated(Real *real, const real_Effect *effect, uint32_t node);

/* ---- files_real.c: the start and the end of the action CorruptChunk ---- */

bool real_corrupt_file(Real *real, const real_Effect *effect, uint32_t node);
/* Sets real->file_violation if a node cannot read the file. Returns 1 if the damage was noticed. */
uint64_t real_read_corrupt_file(Real *real, const real_Effect *effect, uint32_t node);

/* ---- inject.c ---- */

/* Makes all nodes run under libfaketime, so that their clocks can jump. Call it before they start.
   Such nodes cannot be made Byzantine. Returns false after reporting an error. */
bool real_fake_clocks(Real *real);
/* Starts a node in a forked child process, with hooks that let the runner turn on Byzantine
   behaviour. Call it before starting any thread. */
bool real_start(Real *real, real_Machine *machine);
/* Kills a node, and flips effect->strength bits of its log. Returns whether the node was running.
 */
bool real_kill(Real *real, const real_Effect *effect, uint32_t node);
uint64_t real_restart(Real *real, const real_Effect *effect, uint32_t node); /* returns 0 */
/* Returns the clock error of a fault, limited so that the clock is not set before 1970. */
int64_t real_clock_error_s(const real_Effect *effect);
/* Starts or ends a fault, as requested by the checker. */
void real_inject_fault(Real *real, const chaos_runner_FaultInjection *what);
/* Retries the one-shot faults that have not succeeded yet. For example, a wallet cannot be emptied
   during an election. */
void real_retry_pending(Real *real);
void real_heal(Real *real, real_Effect *effect);
/* Thread body: throttles slow machines with SIGSTOP and SIGCONT until the run ends. */
void real_slow_down(void *real);

#endif
