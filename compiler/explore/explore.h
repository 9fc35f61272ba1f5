/* An explicit-state model checker in the manner of TLC (Yu, Manolios and Lamport, "Model Checking
   TLA+ Specifications", 1999). It visits the reachable states of a system breadth first: it calls
   every public constructor, and then every public method in every new state. Calls run as they do
   in a program, so the laws are checked after each one.

   States are compared by their complete encoding, so a hash collision cannot hide a state. */
#ifndef DOLC_EXPLORE_EXPLORE_H
#define DOLC_EXPLORE_EXPLORE_H

#include "eval/sample.h"
#include "sema/sema.h"

typedef struct ExploreProgress {
    const HSystem *system;
    uint32_t states, depth, queued; /* `queued` states have not been expanded yet */
    bool is_last;                   /* the search has ended */
} ExploreProgress;

typedef enum ExploreEngine {
    EXPLORE_ADAPTIVE,  /* starts in the evaluator, and compiles the methods if the search is long */
    EXPLORE_EVALUATED, /* uses only the evaluator */
    EXPLORE_COMPILED   /* for tests: compiles the methods at the start, which must succeed */
} ExploreEngine;

typedef struct ExploreOptions {
    Program *source; /* the program from which the HIR was lowered */
    /* The search stops at this number of states. If 0, it stops after a fixed amount of work, which
       takes a few seconds at most. */
    uint32_t max_states;
    /* Called several times a second during a long search, and then once at its end. May be NULL. */
    void (*progress)(void *user, const ExploreProgress *p);
    void *progress_user;
    ExploreEngine engine;
} ExploreOptions;

typedef struct ExploreStep {
    HFunc *fn;     /* a constructor in the first step, a method in the others */
    Sample **args; /* excluding the state */
    Sample *state; /* the state after the call; NULL in the last step, which traps */
} ExploreStep;

/* A sequence of calls whose last call traps. The search found no shorter sequence that leads to
   this trap. */
typedef struct ExploreFailure {
    VEC(ExploreStep) steps;
    EvalTrap trap; /* the trap, obtained by replaying the whole sequence in the evaluator */
} ExploreFailure;

typedef struct Exploration {
    /* The reason why the search was not exhaustive, such as "`deposit` calls the host". NULL if the
       search visited every reachable state. */
    const char *incomplete;
    uint32_t states;
    uint32_t depth;       /* the maximum number of method calls needed to reach a visited state */
    uint64_t transitions; /* method calls that returned */
    /* The public constructors and methods that were called with all arguments in all reachable
       states, and never failed. The list is empty unless the search was exhaustive. Even an
       exhaustive search omits a read-only method if the method calls the host or has too many
       possible arguments. */
    VEC(HFunc *) verified;
    /* The failures found, shortest first. There is one for each pair of a trapping source location
       and a public function that reaches it. A call that violates its own precondition or runs
       `trap` is not a failure. */
    VEC(ExploreFailure) failures;
} Exploration;

/* Explores a system. The passes `const` and `effects`, and no others, must have run on `p`. The
   result is allocated in the session's arena. */
void explore_system(HProgram *p, HSystem *system, const ExploreOptions *o, Exploration *out);

#endif
