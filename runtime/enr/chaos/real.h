/* Declarations that the files of enr chaos --real share: real.c runs and watches the processes,
   wires.c connects them, and harm.c does to them what a scenario wants. */
#ifndef ENR_CHAOS_REAL_H
#define ENR_CHAOS_REAL_H

#include "enr/chaos/runner.h"
#include "enr/cli/cmd_up.h"

#include <stdatomic.h>
#include <time.h>
#include <uv.h>

/* The lies that a node tells. The record is in memory that the node shares with its tester. */
typedef struct real_Lies {
    atomic_bool inverts; /* as a nexus, it publishes the opposite of what was reported */
    atomic_uint victim;  /* the number of a machine that it calls silent, or 0 */
    atomic_uint_least64_t claims, rumours; /* how many false ones it has sent */
} real_Lies;

typedef struct real_Machine {
    up_Process *node;
    int space; /* its network namespace */
    real_Lies *lies;
    atomic_bool alive, paused;
    atomic_uint held; /* for how many ms of each REAL_PERIOD the process is stopped */
    atomic_uint side;
    atomic_uint hindered; /* the number of faults because of which purchases may fail */
    atomic_uint_least64_t served, healed; /* ms since the start: its latest purchase, and the end of
                                             its latest fault */
    uv_thread_t customer;
} real_Machine;

enum { REAL_PERIOD = 200 /* ms */ };

/* The nodes that an action of the scenario has hit, and how often it had an effect. */
typedef struct real_Effect {
    chaos_scenarios_ChaosAction_action_type kind;
    uint32_t nodes[UP_NODES], count;
    bool pending[UP_NODES]; /* for each of `nodes`: see real_try_again */
    uint64_t strength, variance;
    uint64_t done;
} real_Effect;

typedef struct Real {
    up_Network up;
    real_Machine machines[UP_NODES];
    int home;           /* the namespace of this process */
    char faketime[200]; /* see up_Process */
    const trial_Judge *judge;
    dol_Context *ctx;
    dol_System *system;
    struct timespec start;
    uint64_t epoch;
    real_Effect effects[TRIAL_ACTIONS];
    uint32_t action_count;
    uv_mutex_t signals; /* held while a process gets SIGSTOP or SIGCONT */
    atomic_bool over;
    atomic_uint_least64_t done[2], failed[2], without_replica[2], outside_refused[2];
    atomic_uint_least64_t outside_broken[2];
    atomic_uint_least64_t whole_at;        /* ms since the start when no machine was cut off last */
    atomic_bool writes[2];                 /* whether each side has a majority of the voters */
    atomic_uint_least64_t writes_since[2]; /* ms since the start */
    uint64_t contradictions;
    struct {
        uint64_t applied;
        char accounts[20];
    } answers[4096]; /* see compare_books */
} Real;

uint64_t real_now(const Real *real); /* ms since the start */
__attribute__((format(printf, 2, 3))) void real_tell(const Real *real, const char *format, ...);
/* Runs a shell command. Its words are numbers and names that this program has made. */
__attribute__((format(printf, 1, 2))) bool real_run(const char *format, ...);
/* Enters the namespace of a machine, or leaves it if the machine is NULL. */
bool real_enter(const Real *real, const real_Machine *machine);

/* ---- wires.c ---- */

/* Makes a network namespace for each node, and a network between them. Returns false after
   reporting an error. */
bool real_build_machines(Real *real);
void real_remove_machines(const Real *real);
/* Changes the line of a machine by a command of wirefilter(1). Returns whether that was done. */
__attribute__((format(printf, 3, 4))) bool real_set_link(const Real *real, uint32_t node,
                                                         const char *format, ...);

/* ---- harm.c ---- */

/* Gives all nodes clocks that can jump, before they start. Such nodes cannot be told to lie.
   Returns false after reporting an error. */
bool real_fake_clocks(Real *real);
/* Starts a node as a child of this process that can be told to lie. No thread may run yet. */
bool real_start(Real *real, real_Machine *machine);
/* Carries out what the judge wants now. */
void real_inject_fault(Real *real, const chaos_runner_FaultInjection *what);
/* Repeats the faults that need the network's help and have not got it yet. For example, no wallet
   can be emptied during an election. */
void real_try_again(Real *real);
void real_heal(Real *real, real_Effect *effect);
/* Stops and continues the processes of slow machines. Runs in a thread until the run is over. */
void real_slow_down(void *real);

#endif
