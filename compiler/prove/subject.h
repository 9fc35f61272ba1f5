/* Declarations shared by the files that verify a single function. That function is called the
   subject. */
#ifndef DOLC_PROVE_SUBJECT_H
#define DOLC_PROVE_SUBJECT_H

#include "prove/inner.h"

/* One symbolic execution of the function being verified. symex->obligations is in the same order as
   Subject.goals. */
typedef struct Run {
    SymExec *symex;
    const SVal **inputs;
    bool *is_hard; /* indexed by goal: whether the built-in solver failed to decide the goal */
} Run;

/* A proof obligation of the function being verified. Its verdict is unknown until a proof or a
   counterexample is found. */
typedef struct Goal {
    const Site *site;
    Property property;
    bool is_trivial; /* execution has shown that there is nothing to check, so it is not reported */
} Goal;

typedef struct Subject {
    Prover *prover;
    Outline *outline;
    HFunc *fn;
    /* If `fn` is a constraint of a gene, the index of that constraint; otherwise UINT32_MAX. Only
       the constraints before this index are assumed. */
    uint32_t constraint;
    Arena *arena;
    VEC(Goal) goals;
} Subject;

static inline bool goal_is_open(const Goal *g)
{
    return g->property.verdict == VERDICT_UNKNOWN || g->property.verdict == VERDICT_BOUNDED;
}

/* ---- counterexamples.c ---- */
/* Runs the model's inputs in the evaluator. If they trap at the goal's site, refutes the goal and
   returns true. */
bool goal_replay(Subject *s, Goal *g, const Run *r, const Model *m);
/* Calls the function being verified with random valid arguments. Each trap refutes the
   corresponding goal. */
void subject_test_randomly(Subject *s, uint32_t calls);
/* Decides all open goals by testing the function on every possible argument. Does so only if the
   number of possible arguments is small. */
void subject_test_exhaustively(Subject *s);
/* Tries to refute the goals that are still open, with a mock host and with lists that exceed the
   unroll bound. Never proves a goal. */
void subject_test_widely(Subject *s);

/* ---- explain.c ---- */
/* Explains why the solver's counterexample to an obligation is spurious, and suggests a remedy. */
const char *explain_spurious(const Subject *s, const SymExec *ex, const Obligation *g);

#endif
