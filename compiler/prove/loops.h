/* Declarations shared by the files that execute loops. */
#ifndef DOLC_PROVE_LOOPS_H
#define DOLC_PROVE_LOOPS_H

#include "prove/symex.h"

/* ---- iteration.c ---- */
/* Returns the collection whose positions the range loop `s` visits, or NULL if it is another kind
   of range. */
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

/* What one iteration sees. If `item` is NULL, it is read from the collection. */
typedef struct Element {
    const Formula *index;
    const SVal *key, *item;
    bool is_generic; /* made of placeholders */
} Element;
/* Returns an element that stands for all elements. Loops over the same type at the same nesting
   depth share it, so that equal bodies yield equal formulas. */
Element loop_generic_element(SymExec *ex, const LoopBody *b);
/* Executes the body on an element, from the current state. Afterwards, the state covers only the
   paths that continue to the next iteration. */
void loop_execute_body(SymExec *ex, const LoopBody *b, Element e);

typedef struct Iteration {
    SymState next;        /* its path condition holds if the loop goes on to the next iteration */
    const Formula *facts; /* hold if the element exists and the loop was reached */
    bool exits;           /* some path breaks out of the loop or returns */
    bool is_exact;        /* all nested loops have closed forms; if not, the rest is meaningless */
} Iteration;
/* Executes the body on an element, from b->state, without any effect on `ex`. */
Iteration loop_try_iteration(SymExec *ex, const LoopBody *b, Element e);

/* ---- search.c ---- */
/* Executes a range loop in closed form, if it changes nothing until it exits. Otherwise returns
   false. `last` is the last index. */
bool symex_search(SymExec *ex, HStmt *s, const Formula *lo, const Formula *last);

/* ---- sums.c ---- */
/* A variable in which a loop accumulates a sum over a collection. */
typedef struct Accumulator {
    const HLocal *local;
    const Reduction *reduction;
    const Formula *start, *sum; /* its values before the loop, and after all iterations */
} Accumulator;
typedef VEC(Accumulator) Accumulators;
/* Finds the accumulators of the range loop `s`, which may have other effects as well. `havocked` is
   the state with the loop's variables havocked, and `mark` is the f_fresh_count before the havoc.
 */
Accumulators symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark);
/* States that each accumulator holds a partial sum at the start of iteration `index`. */
void symex_state_partial_sums(SymExec *ex, const Accumulators *all, const Formula *index);
/* Gives each accumulator its value after all iterations. */
void symex_set_final_sums(SymExec *ex, const Accumulators *all);
/* Executes a range loop in closed form, if it only computes sums, and can trap only by overflowing
   them. Otherwise returns false. The overflow is not reported. */
bool symex_sum(SymExec *ex, HStmt *s);
/* Returns what one element adds to the total. `key` is NULL for a list, and `item` for a set. The
   facts about the element are stated on the current path. */
const Formula *reduction_term(SymExec *ex, const Reduction *r, const SVal *key, const SVal *item);
/* Whether no element contributes more to `a` than to `b`, if the facts of both hold. */
bool reduction_is_at_most(SymExec *ex, const Reduction *a, const Reduction *b);

/* ---- invariants.c ---- */
enum { MAX_THRESHOLDS = 6, MAX_CANDIDATES = 256 };

/* A place that the loop modifies, or that contains such a place, and its value before the loop. */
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
    SymState before, havocked; /* the state on entry to the loop, before and after the havoc */
    uint32_t mark;             /* f_fresh_count before the havoc */
    /* Range loops only: the first index, the index of an arbitrary iteration, and the condition
       that this index is in range. */
    const Formula *lo, *index, *within;
    Accumulators accumulators;
    VEC(Tracked) tracked;    /* the places that candidate invariants are about */
    VEC(Tracked) containers; /* the places whose validity may be invariant, outermost first */
    VEC(const SVal *)
    lists; /* Strategy.thorough: the unmodified lists that the index selects from */
    Wide
        thresholds[MAX_THRESHOLDS]; /* candidate bounds on a value or on its growth per iteration */
    uint32_t nthresholds;
    uint32_t declared; /* number of candidates that the loop declares; they come first */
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
