/* Declarations shared by the files that verify one function, the subject. */
#ifndef DOLC_PROVE_SUBJECT_H
#define DOLC_PROVE_SUBJECT_H

#include "prove/inner.h"

/* One symbolic execution of the subject. Its obligations are in the order of Subject.goals. */
typedef struct Run {
    SymExec *symex;
    const SVal **inputs;
    bool *is_hard; /* by goal: the built-in solver could not decide it */
} Run;

/* An obligation of the subject. It starts as unknown, and only evidence changes that. */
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
/* Calls the subject with random valid arguments, and refutes the goals at which it traps. */
void subject_test_randomly(Subject *s, uint32_t calls);
/* Decides all open goals by calling the subject with every argument, if there are few enough. */
void subject_test_exhaustively(Subject *s);

/* ---- explain.c ---- */
/* Explains why the solver's counterexample to an obligation is spurious, and suggests a remedy. */
const char *explain_spurious(const Subject *s, const SymExec *ex, const Obligation *g);

#endif
