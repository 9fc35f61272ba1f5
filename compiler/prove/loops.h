/* Declarations shared by the files that execute loops. */
#ifndef DOLC_PROVE_LOOPS_H
#define DOLC_PROVE_LOOPS_H

#include "prove/symex.h"

/* ---- iteration.c ---- */
/* Returns the collection that the range loop `s` iterates over, or NULL if the loop does not
   iterate over a collection. */
HExpr *loop_collection(const HStmt *s);

/* Everything that is needed to execute the body of a range loop again, on any element. */
typedef struct LoopBody {
    HStmt *loop;
    Activation *frame;
    SymState state;
    const SBinding *binding;
    uint32_t placeholders;
    const SVal *collection; /* the list, map or set whose elements are bound, or NULL */
} LoopBody;
LoopBody *loop_body_new(SymExec *ex, HStmt *s, const SymState *state, const SVal *collection);

/* The index, key and item for one iteration. If `item` is NULL, the item is read from the
   collection. */
typedef struct Element {
    const Formula *index;
    const SVal *key, *item;
    bool is_generic; /* made of placeholders */
} Element;
/* Returns a placeholder that represents an arbitrary element of the loop's collection. Loops over
   the same type at the same nesting depth get the same placeholder, so that identical loop bodies
   yield identical formulas. */
Element loop_generic_element(SymExec *ex, const LoopBody *b);
/* Executes the body on an element, from the current state. Afterwards, the state covers only the
   paths that continue to the next iteration. */
void loop_execute_body(SymExec *ex, const LoopBody *b, Element e);

typedef struct Iteration {
    /* the state after the body, restricted to the paths that continue the loop */
    SymState next;
    /* facts that hold provided that the loop is reached and the element exists */
    const Formula *facts;
    bool exits; /* some path breaks out of the loop or returns */
    /* false if a nested loop could not be summarised; the other fields are then invalid */
    bool is_exact;
} Iteration;
/* Executes the body on an element, from b->state, without any effect on `ex`. */
Iteration loop_try_iteration(SymExec *ex, const LoopBody *b, Element e);

/* ---- search.c ---- */
/* Summarises the range loop `s` as a search, which is a loop that modifies nothing until it exits.
   Returns false if the loop is not a search. `last` is the last index. */
bool symex_search(SymExec *ex, HStmt *s, const Formula *lo, const Formula *last);

/* ---- sums.c ---- */
/* A variable in which a loop accumulates a sum over a collection. */
typedef struct Accumulator {
    const HLocal *local;
    const Reduction *reduction;
    /* the variable's value before the loop, and after the last iteration */
    const Formula *start, *sum;
} Accumulator;
typedef VEC(Accumulator) Accumulators;
/* Finds the variables in which the range loop `s` accumulates sums. The loop may have other effects
   too. `havocked` is the state in which every variable that the loop modifies has an arbitrary
   value. `mark` is the value of f_fresh_count before those values were created. */
Accumulators symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark);
/* Adds the fact that each accumulator holds a partial sum at the start of iteration `index`. */
void symex_state_partial_sums(SymExec *ex, const Accumulators *all, const Formula *index);
/* Gives each accumulator its value after all iterations. */
void symex_set_final_sums(SymExec *ex, const Accumulators *all);
/* Summarises a range loop that only computes sums and whose only possible trap is an overflow of
   those sums. Returns false for any other loop. The possible overflow is not reported. */
bool symex_sum(SymExec *ex, HStmt *s);
/* Returns the amount that one element adds to the total. `key` is NULL for a list, and `item` is
   NULL for a set. Also adds the facts known about the element to the current path. */
const Formula *reduction_term(SymExec *ex, const Reduction *r, const SVal *key, const SVal *item);
/* Whether every element contributes at most as much to the sum `a` as to the sum `b`, assuming the
   facts recorded for both sums. */
bool reduction_is_at_most(SymExec *ex, const Reduction *a, const Reduction *b);

/* ---- invariants.c ---- */
enum { MAX_THRESHOLDS = 6, MAX_CANDIDATES = 256 };

/* A variable or field that the loop modifies, in whole or in part, together with its value before
   the loop. */
typedef struct Tracked {
    Place at;
    const SVal *start;
    Known known; /* candidate invariant: the value satisfies its constraints and laws */
} Tracked;

typedef struct Loop {
    SymExec *symex;
    HStmt *stmt;
    HBlock *body;
    uint32_t label;
    /* the state on entry to the loop, and the same state with arbitrary values for whatever the
       loop modifies */
    SymState before, havocked;
    uint32_t mark; /* f_fresh_count before the havoc */
    /* Range loops only: the first index, the index of an arbitrary iteration, and the condition
       that this index is in range. */
    const Formula *lo, *index, *within;
    Accumulators accumulators;
    VEC(Tracked) tracked; /* the variables and fields that the candidate invariants refer to */
    /* values for which "satisfies its constraints and laws" is a candidate invariant, outermost
       first */
    VEC(Tracked) containers;
    VEC(const SVal *)
    lists; /* only with Strategy.thorough: the lists that the loop indexes but does not modify */
    Wide
        thresholds[MAX_THRESHOLDS]; /* candidate bounds on a value or on its growth per iteration */
    uint32_t nthresholds;
    /* number of candidates that come from the loop's declared invariants; these are listed first */
    uint32_t declared;
    bool dropped[MAX_CANDIDATES];
} Loop;

/* candidates.c: instantiates the candidate invariants in the current state. Their order is always
   the same, so that Loop.dropped can refer to them by index. For a range loop, `index` is the index
   of the iteration that is about to begin. */
FormulaVec loop_candidates(Loop *l, const Formula *index);
/* Drops the candidates that are not inductive. The state is unspecified afterwards. */
void loop_infer_invariants(Loop *l);
/* Switches to the havocked state, and assumes the invariants for the iteration `index`. */
void loop_assume_invariants(Loop *l, const Formula *index);
/* Executes one arbitrary iteration. Afterwards, the state covers only the paths that continue to
   the next iteration. */
void loop_iterate(Loop *l);

#endif
