/* Decides whether a call did something new, so that the stateful search should continue from the
   state that it reached. Three things count as new:

   - a statement or branch ran for the first time, or a new number of times (in powers of two, as in
     AFL);
   - a comparison had a new result, or its integer operands were closer than ever before;
   - a part of the state has a new case, magnitude or length.

   It also counts how often each statement and each state feature is reached, so that the search can
   return to the rare ones. */
#ifndef DOLC_TESTING_FEEDBACK_H
#define DOLC_TESTING_FEEDBACK_H

#include "eval/sample.h"

/* An evaluated comparison of two integers. */
typedef struct Comparison {
    const HExpr *expr;
    Word left, right;
} Comparison;

/* A statement or a state feature that has been reached. */
typedef struct Target {
    uint32_t reached;  /* the number of calls or states that reached it */
    uint32_t last;     /* the value of Feedback.calls when it was last reached */
    struct Node *node; /* a state in which it was reached; the search sets this */
} Target;

enum { MAX_COMPARISONS = 16 };

/* To initialize it, set `arena` and zero the other fields. */
typedef struct Feedback {
    Arena *arena;
    Map statements;  /* span -> Site */
    Map comparisons; /* HExpr -> Site */
    Map features;    /* state feature -> Target */
    VEC(Target *) targets;
    VEC(Target *) reached; /* the targets reached by the latest call and its resulting state */
    uint32_t calls;
    VEC(struct Site *) executed; /* the statements that the current call has executed */
    bool in_call, is_new;
    /* The comparisons of the latest call, in order. Once the log is full, each further comparison
       in the method overwrites the last entry. */
    Comparison log[MAX_COMPARISONS];
    uint32_t logged;
    uint32_t logged_by_method; /* the number of entries logged before the laws were checked */
    bool in_laws;
} Feedback;

void feedback_begin_call(Feedback *f);
/* feedback_ran and feedback_compared handle the callbacks EvalOptions.ran and EvalOptions.compared.
   They do nothing unless a call is in progress. */
void feedback_ran(Feedback *f, const HFunc *fn, Span at);
void feedback_compared(Feedback *f, const HExpr *e, const Word *left, const Word *right,
                       bool holds);
/* Returns whether the call produced new coverage. */
bool feedback_end_call(Feedback *f);
/* Returns whether the state has a new feature. */
bool feedback_state(Feedback *f, const Sample *state);

static inline bool is_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}
static inline bool is_signed_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_I64;
}

#endif
