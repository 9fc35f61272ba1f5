/* `dolc prove`: verifies a program by symbolic execution, or finds counterexamples. It checks these
   properties:

     - No function traps on valid arguments that satisfy its preconditions. This covers the
       postconditions, and the constraints of every value that is built or modified.
     - Methods preserve the laws of their system, and its temporal laws hold.
     - The constraints of each gene, and the preconditions of each function, are satisfiable.

   Resource limits (memory, steps, call depth) and the behaviour of the host are out of scope. */
#ifndef DOLC_PROVE_PROVE_H
#define DOLC_PROVE_PROVE_H

#include "eval/sample.h"
#include "sema/sema.h"

/* Ordered from best to worst. The verdict of a set of properties is the worst among them. */
typedef enum Verdict {
    VERDICT_PROVED,
    VERDICT_BOUNDED, /* holds as long as lists and loops stay within the unroll bound */
    VERDICT_UNKNOWN,
    /* The property can be violated from a state that satisfies all laws, but no sequence of calls
       is known to reach that state. */
    VERDICT_NOT_INDUCTIVE,
    VERDICT_REFUTED,
    VERDICT_COUNT
} Verdict;
const char *verdict_name(Verdict v);

/* A finding that has no verdict, and does not affect the exit code. */
typedef enum Remark {
    REMARK_NONE,
    REMARK_DEAD_BRANCH,
    REMARK_REDUNDANT,    /* a condition of a constraint follows from the others */
    REMARK_NOT_EXAMINED, /* `text` names the declaration, and `reason` says why */
    REMARK_DEADLOCK,     /* of a system that declares no final states */
    REMARK_NEVER_ENABLED,
    /* One of these two is made for each function that is recursive or has a `while` loop. */
    REMARK_TERMINATES,
    REMARK_MAY_DIVERGE
} Remark;

typedef struct Property {
    Verdict verdict;
    Remark remark;
    Span span;
    const char *about; /* the function or gene: "bank.Account.withdraw" */
    /* If the property is unproved and `about` is a private function, the public function through
       which the prover reached it. Otherwise NULL. */
    const char *caller;
    const char *text;   /* the claim, such as "the result fits its type" */
    const char *reason; /* an explanation of the verdict, or NULL */
    /* The counterexample: arguments such as "amount = 3", or the calls of a trace. */
    VEC(const char *) inputs;
    const char *trace; /* that trace in the Informal Trace Format, or NULL */
    /* The property is open only because the search stopped at another failure, so it gets no
       diagnostic of its own. */
    bool is_masked;
    VEC(Span) conflict; /* the conditions that cause a conflict or a redundancy */
    const char *test;   /* the counterexample as the body of a DOL test, or NULL */
} Property;

typedef struct Proof {
    VEC(Property) properties; /* genes first, then functions, each in program order */
    VEC(Property) remarks;
    uint32_t count[VERDICT_COUNT]; /* of `properties` */
    bool is_final; /* the verdicts may be cached: no solver failed and the run was not cancelled */
    /* The function, gene or system whose worker died, or NULL. If set, the proof is empty and the
       caller must report an error. */
    const char *lost;
} Proof;

typedef struct ProveProgress {
    /* name of the function, gene or system being proved; NULL when the proof has ended */
    const char *name;
    uint32_t done, total; /* functions, genes and systems */
    /* states visited and depth reached by the model checker; 0 while it is not running */
    uint32_t states, depth;
} ProveProgress;

typedef struct ProveOptions {
    Program *source; /* the program from which the HIR was lowered */
    /* the external SMT-LIB 2 solver; "" disables it, and NULL selects z3 if installed */
    const char *solver;
    const char *cache; /* directory of the verdict cache; NULL disables the cache */
    uint32_t unroll;   /* unroll bound for loops; 0 selects the default of 3 */
    /* Number of random calls used to cross-check each function. If 0, the default is 200 calls, or
       10,000 for a function whose proof relies on the external solver. */
    uint32_t trials;
    uint32_t max_states; /* see ExploreOptions.max_states */
    bool skip_search;    /* do not search for the reachable states of systems */
    /* Number of worker processes, at most PROCESS_MAX_WORKERS; 0 or 1 forks none. The results do
       not depend on it. */
    uint32_t jobs;
    void (*progress)(void *user, const ProveProgress *p); /* may be NULL */
    void *progress_user;
} ProveOptions;

/* Verifies the requested modules. The passes `const` and `effects` must have run on the program.
   The results are allocated in the session's arena. */
void prove_program(HProgram *p, const ProveOptions *o, Proof *out);
/* Loads the verdicts that prove_cache_store saved for identical sources and options. Returns false
   on a miss. */
bool prove_cache_lookup(Session *s, const Program *program, const ProveOptions *o, Proof *out);
void prove_cache_store(Session *s, const Program *program, const ProveOptions *o,
                       const Proof *proof);
Verdict proof_verdict(const Proof *p);
/* Returns the worst verdict among the properties located within `span`, or VERDICT_COUNT if there
   are none. */
Verdict proof_within(const Proof *p, Span span);
/* Emits a diagnostic for each property that is not proved, and for each remark. */
void prove_report(Session *s, const Proof *p);

/* Solves the constraints of `t` with the built-in solver or z3. Returns a value that is probably
   valid, allocated in `a`, or NULL. */
Sample *prove_value(HProgram *p, HType *t, Arena *a);

/* Whether a constraint in the new version of a gene accepts every value that was valid before. */
typedef struct Acceptance {
    enum { ACCEPTS_ALL, ACCEPTS_FEWER, ACCEPTANCE_UNKNOWN } kind;
    /* for ACCEPTS_FEWER: an example of a value that is no longer valid, as DOL source */
    const char *lost;
} Acceptance;

/* Checks whether every valid value of type `old` in program `before` satisfies `constraint` of type
   `new` in program `after`. The pass `effects` must have run on both programs. A counterexample is
   confirmed by evaluating it in both versions. */
Acceptance prove_acceptance(HProgram *before, HType *old, HProgram *after, HType *new,
                            const HConstraint *constraint);
/* Searches for a call that succeeds in the old version of a function, but violates the new
   version's precondition at `requires`. Returns the call as DOL source, or NULL if none was
   found. */
const char *prove_refusal(HProgram *before, HFunc *old, HProgram *after, HFunc *new, Span requires);

#endif
