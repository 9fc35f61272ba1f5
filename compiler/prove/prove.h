/* Proves that a program keeps its rules for all inputs, or finds inputs that break them. The claims
   are: No function traps for valid arguments that meet its preconditions; so every constraint holds
   where a value is built or changed, and every postcondition holds. Methods keep the laws of their
   system. The conditions of a constraint neither contradict nor imply each other. Limits of memory,
   steps and depth, and the answers of the host, are not part of the claims. */
#ifndef DOLC_PROVE_PROVE_H
#define DOLC_PROVE_PROVE_H

#include "eval/eval.h"
#include "sema/sema.h"

/* In ascending order: the worst verdict of several decides. */
typedef enum Verdict {
    VERDICT_PROVED,
    VERDICT_BOUNDED, /* holds for all inputs that need only some rounds of each loop */
    VERDICT_UNKNOWN,
    VERDICT_REFUTED,
    VERDICT_COUNT
} Verdict;
const char *verdict_name(Verdict v);

/* A call that shows a fault, as data, so that other code can repeat it. */
typedef struct Counterexample {
    const char *function; /* NULL: there is none */
    const char *state;    /* JSON of the state of a system's method, else NULL */
    const char *args;     /* JSON array of the other arguments */
    const char *trap;     /* the name of the trap: "overflow" */
    const char *test;     /* the same as statements of a test in DOL, or NULL */
    bool is_confirmed;    /* another executor has trapped in the same way */
} Counterexample;

typedef struct Property {
    Verdict verdict;
    Span span;
    const char *about;        /* the function or gene: "bank.Account.withdraw" */
    const char *text;         /* what is claimed: "`a - b` fits its type" */
    const char *reason;       /* BOUNDED, UNKNOWN: why it is not proved */
    VEC(const char *) inputs; /* REFUTED: "amount = 3" */
    VEC(Span) conflict;       /* REFUTED: conditions that exclude each other */
    Counterexample call;      /* REFUTED */
} Property;

typedef struct Proof {
    VEC(Property) properties; /* in the order of the program */
    uint32_t count[VERDICT_COUNT];
    bool is_final; /* another run would find the same; a solver has not failed */
} Proof;

/* Repeats the calls of all claims for which property_is_unconfirmed. If one of them does not trap,
   the claim is unknown. */
typedef void ProveConfirm(void *user, Proof *proof);

typedef struct ProveOptions {
    const char *solver; /* program that speaks SMT-LIB 2, "" for none; NULL: z3, if there is one */
    ProveConfirm *confirm; /* or NULL */
    void *confirm_user;
    const char *cache; /* folder in which verdicts are kept for the next run; NULL: none */
    uint32_t unroll;   /* rounds of each loop that are tried; 0: 3 */
    uint32_t trials;   /* random calls by which everything that is proved is tried, too; 0: only
                          what the solver calls proved is tried, 10,000 times */
} ProveOptions;

/* Proves the requested modules. The program must have been through the passes `const` and
   `effects`. The results are in the session's arena. */
void prove_program(HProgram *p, const ProveOptions *o, Proof *out);
bool property_is_unconfirmed(const Property *c);
void proof_set_verdict(Proof *p, Property *c, Verdict v); /* gives the claim another verdict */
/* Finds the verdicts that prove_cache_store has kept about the same sources. Returns false if there
   are none. */
bool prove_cache_lookup(Session *s, const Program *program, const ProveOptions *o, Proof *out);
void prove_cache_store(Session *s, const Program *program, const ProveOptions *o,
                       const Proof *proof);
Verdict proof_verdict(const Proof *p);
/* Returns the worst verdict of the claims whose places are in the span, or VERDICT_COUNT if there
   are none. */
Verdict proof_within(const Proof *p, Span span);
/* Adds a diagnostic for each claim that is not proved (E0971, W1151, W1152). */
void prove_report(Session *s, const Proof *p);

/* How a constraint of the new version of a gene treats the values that were valid before. */
typedef struct Acceptance {
    enum { ACCEPTS_ALL, ACCEPTS_FEWER, ACCEPTANCE_UNKNOWN } kind;
    const char *lost; /* ACCEPTS_FEWER: a value that was valid and is not any more, as DOL */
} Acceptance;

/* `old` and `new` are types of the programs `before` and `after`, which must have been through the
   pass `effects`. The value was tested in both versions. */
Acceptance prove_acceptance(HProgram *before, HType *old, HProgram *after, HType *new,
                            const HConstraint *constraint);
/* Returns a call, as DOL, that worked in the old version of a function, while the new one refuses
   it: the precondition at `requires` does not hold. Returns NULL if none was found. */
const char *prove_refusal(HProgram *before, HFunc *old, HProgram *after, HFunc *new, Span requires);

#endif
