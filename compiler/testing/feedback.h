/* Decides whether a call did something new, so that the stateful search should continue from the
   state that it reached. Three things count as new:

   - a statement or branch ran for the first time, or a new number of times (in powers of two, as in
     AFL);
   - a comparison had a new result, or its integer operands were closer than ever before;
   - a part of the state has a new case, magnitude or length. */
#ifndef DOLC_TESTING_FEEDBACK_H
#define DOLC_TESTING_FEEDBACK_H

#include "eval/sample.h"

/* An evaluated comparison of two integers. */
typedef struct Comparison {
    const HExpr *expr;
    Word left, right;
} Comparison;

enum { MAX_COMPARISONS = 16 };

/* To initialize it, set `arena` and zero the other fields. */
typedef struct Feedback {
    Arena *arena;
    Map statements;              /* span -> Site */
    Map comparisons;             /* HExpr -> Site */
    Map features;                /* the set of state features seen so far */
    VEC(struct Site *) executed; /* the statements that the current call has executed */
    bool in_call, is_new;
    /* The first comparisons of the latest call. If there were more, the last entry is its last. */
    Comparison log[MAX_COMPARISONS];
    uint32_t logged;
} Feedback;

void feedback_begin_call(Feedback *f);
/* These two receive the events of EvalOptions.ran and EvalOptions.compared. They ignore events
   outside a call. */
void feedback_ran(Feedback *f, Span at);
void feedback_compared(Feedback *f, const HExpr *e, const Word *left, const Word *right,
                       bool holds);
/* Returns whether the call did something new. */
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
