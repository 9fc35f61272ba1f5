/* Symbolic execution of HIR (King, "Symbolic Execution and Program Testing", 1976), with states
   merged wherever control flow joins. Each possible trap yields a proof obligation: a formula that
   holds for the inputs that reach the trap. An operation that is not modelled yields an
   unconstrained value. The formulas therefore over-approximate the program: if an obligation is
   unsatisfiable, the trap cannot occur.

   If `unroll` is 0, a loop havocs the variables that it modifies, and inferred invariants constrain
   them. Otherwise each loop is unrolled `unroll` times, as in bounded model checking, and
   `truncated` records whether any path was cut off. */
#ifndef DOLC_PROVE_SYMEX_H
#define DOLC_PROVE_SYMEX_H

#include "prove/sym.h"

typedef struct Obligation {
    HTrap trap;
    Span span; /* where the trap is reported, in the function under verification */
    const HConstraint *constraint; /* VIOLATION: the violated constraint, or NULL if unknown */
    const HType *owner;            /* VIOLATION: the type that declares the constraint */
    const HLaw *law;               /* LAW: the violated law */
    const char *text;              /* REQUIRES, ENSURES, ASSERT: the condition's source; or NULL */
    const Formula *path_cond;      /* holds for the inputs that trap */
    bool unbounded_is_hard;        /* the latest query with loop invariants returned unknown */
    bool unrolled_is_hard;         /* the latest query with unrolled loops returned unknown */
} Obligation;

/* A branch in the function under verification, with the path condition that reaches it. */
typedef struct Branch {
    Span span; /* of the branch's first statement */
    const Formula *path_cond;
} Branch;

typedef struct StepTo {
    enum { TO_PART, TO_ELEMENT, TO_ENTRY } kind;
    uint32_t index;
    const Formula *at; /* TO_ELEMENT: the index */
    const SVal *key;   /* TO_ENTRY: a key that the map contains */
} StepTo;

/* An lvalue: a slot, and an access path into the slot's value. */
typedef struct Place {
    uint32_t slot;
    VEC(StepTo) steps;
} Place;

typedef struct Slot {
    const SVal *value;
    const Place *place; /* for an alias or a `mut` parameter, the place that it refers to */
} Slot;

typedef struct SymState {
    const Formula *path_cond; /* false if the state is unreachable */
    Slot *data;
    uint32_t len, cap;
} SymState;

typedef struct Activation {
    struct Activation *outer;
    HFunc *fn;
    uint32_t first; /* index of the slot of the function's first local */
    Span called_at;
    /* All arguments are valid and satisfy the laws that the function assumes. */
    bool assumptions_met;
    VEC(SymState) returns;
    VEC(const SVal *) results;
    const SVal **before; /* in an atomic function, the values of the REF parameters on entry */
} Activation;

typedef struct Jump {
    uint32_t label;
    const Activation *frame;
    bool is_continue; /* otherwise a break */
    SymState slots;
} Jump;

/* An integer term, and the float that it was converted to. */
typedef struct Conversion {
    const Formula *from;
    const SVal *to;
} Conversion;

typedef struct Reduction Reduction; /* see symex_sum.c */
typedef struct SymSum SymSum;

typedef struct SymExec {
    SVals syms;
    HProgram *program;
    Session *session;
    uint32_t unroll;
    bool truncated;  /* the unroll bound excluded some paths or inputs */
    bool restricted; /* input maps and sets were forced to be empty, so unsat proves nothing */
    uint32_t silent; /* while > 0, traps add no obligations */
    uint32_t inference_depth; /* number of nested loops whose invariants are being inferred */
    uint32_t assume_depth;    /* recursion depth of symex_assumptions */
    uint64_t stmts_left;      /* remaining budget of statements */
    uint64_t max_work;        /* execution stops as `exhausted` when f_work exceeds this */
    bool exhausted;
    SymState state;
    Activation *frame;
    VEC(Jump) jumps;
    VEC(Obligation) obligations;
    VEC(Branch) branches;
    Map loops;          /* HFunc -> whether it contains a loop */
    VEC(double) floats; /* integral float constants seen so far, used as thresholds in lemmas */
    VEC(Conversion) conversions;
    VEC(SymSum *) sums;
    Map not_summarizable; /* set of the functions with a loop that is not a reduction */
    uint32_t summarizing; /* while > 0, every loop must be summarised as a reduction */
    bool summary_failed;  /* a loop could not be summarised */
    const SVal *lawful;   /* an input that is assumed to satisfy its system's laws */
    uint32_t law_queries; /* number of solver queries made by symex_is_lawful */
} SymExec;

SymExec *symex_new(HProgram *p, Arena *a, uint32_t unroll);

/* An argument of a call: a value, or a place for a REF parameter. */
typedef struct Arg {
    const SVal *value;
    const Place *place;
} Arg;
/* Executes a call of `f` and returns its result, or NULL if no path returns. */
const SVal *symex_call(SymExec *ex, HFunc *f, const Arg *args, Span at);
/* Whether `f` is verified on its own. If so, its traps are reported in `f`, not at call sites. */
bool is_subject(const HProgram *p, const HFunc *f);
/* Stores the value in a new slot and returns its place, so that it can be passed by reference. */
const Place *symex_slot(SymExec *ex, const SVal *value);

/* Returns the condition under which the pure predicate `f` returns true without trapping. */
const Formula *symex_holds(SymExec *ex, HFunc *f, const SVal *const *args);
/* Returns the condition under which the pure predicate `f` returns false without trapping. */
const Formula *symex_rejects(SymExec *ex, HFunc *f, const SVal *const *args);
/* Returns what may be assumed about a value that is known to be valid: its constraints and those of
   its parts. Elements of collections are included only if they are explicit. */
const Formula *symex_assumptions(SymExec *ex, const SVal *v);
/* Like symex_assumptions, but includes only the first `count` of the value's own constraints. */
const Formula *symex_assumptions_before(SymExec *ex, const SVal *v, uint32_t count);
/* Returns the condition under which `v` is valid. Elements that are not modelled may be invalid. */
const Formula *symex_valid(SymExec *ex, const SVal *v);
/* Restricts an input for bounded checking: its lists have at most `unroll` elements, all valid, and
   its maps and sets are empty. */
void symex_bound_input(SymExec *ex, const SVal *v);
void symex_assume(SymExec *ex, const Formula *condition);

/* ---- internal to the symex*.c files ---- */
const SVal *symex_expr(SymExec *ex, HExpr *e);
const Formula *symex_bool(SymExec *ex, HExpr *e);
const SVal *symex_prim(SymExec *ex, HExpr *e);
/* Returns the result of applying the uninterpreted function `name` to `args`. */
const SVal *symex_uninterpreted(SymExec *ex, HType *t, const char *name, const SVal *const *args,
                                uint32_t n);
void symex_block(SymExec *ex, HBlock *b);
Place symex_place(SymExec *ex, HExpr *e);
/* Returns the map's key at `position`, which is the result of a lookup or a loop index, and assumes
   that the map contains this key. */
const SVal *symex_key(SymExec *ex, const SVal *map, const SVal *position);
const SVal *place_read(SymExec *ex, const Place *p);
void place_write(SymExec *ex, const Place *p, const SVal *v);
/* Records an obligation for the inputs that satisfy `bad`, then continues with the other inputs. */
void symex_trap(SymExec *ex, HTrap trap, Span at, const Formula *bad);
void symex_trap_with(SymExec *ex, Obligation obligation, const Formula *bad);
void symex_check(SymExec *ex, HStmt *s);
void symex_try_mark_valid(SymExec *ex, HStmt *check);
void symex_loop(SymExec *ex, HStmt *s);  /* executes an HS_LOOP */
void symex_range(SymExec *ex, HStmt *s); /* executes an HS_RANGE */
void symex_set_local(SymExec *ex, const HLocal *l, const SVal *v);
void symex_stop(SymExec *ex); /* makes the current state unreachable */
/* Merges the pending breaks to `label` (or the continues, if `is_continue`) into the current state,
   and removes them from the list of jumps. */
void symex_merge_jumps(SymExec *ex, uint32_t label, bool is_continue);

/* symex_sum.c: replaces a range loop by its closed form, if the loop only computes sums or tests a
   predicate on each element. Returns false if the loop does anything else. */
bool symex_summarize_loop(SymExec *ex, HStmt *s);
/* The variables in which a loop accumulates sums. The loop may have other effects as well. */
enum { MAX_ACCUMULATORS = 6 };
typedef struct Accumulators {
    const Reduction *total[MAX_ACCUMULATORS];
    const SVal *start[MAX_ACCUMULATORS];  /* value of the variable before the loop */
    const Formula *sum[MAX_ACCUMULATORS]; /* value of the variable after the loop */
    uint32_t n;
} Accumulators;
/* Finds the accumulators of the loop `s`. `havocked` is the state with the loop's variables
   havocked, and `mark` is the f_fresh_count from before the havoc. */
void symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark,
                     Accumulators *found);
/* Assumes that each accumulator holds a partial sum at the start of iteration `index`. */
void symex_assume_partial_sums(SymExec *ex, const Accumulators *g, const Formula *index);
void symex_assume_final_sums(SymExec *ex, const Accumulators *g);
/* Adds lemmas that bound each sum over a map from below by the entries that were looked up. */
void symex_add_sum_lemmas(SymExec *ex);

/* ---- laws.c ---- */
void symex_assume_laws(SymExec *ex, const HSystem *s, const SVal *state);
/* Records an obligation for each law on the state `new`. `old` is the state before the call, or
   NULL for a constructor. */
void symex_assert_laws(SymExec *ex, const HSystem *s, const SVal *old, const SVal *new);
/* Returns the system that has checked laws and whose only state field has type `t`, or NULL. */
const HSystem *symex_system_around(const HProgram *p, const HType *t);
/* Assumes that the input `v` satisfies the laws of the system around it, if there is one. */
void symex_assume_lawful(SymExec *ex, const SVal *v);
/* Whether `v` provably satisfies the laws of the system around it. True if there is no system. */
bool symex_is_lawful(SymExec *ex, const SVal *v);

/* symex_float.c: in these functions, `e` is the operation and the other values are its operands. */
const SVal *symex_float_binary(SymExec *ex, const HExpr *e, const SVal *const *ab);
const SVal *symex_to_float(SymExec *ex, HType *to, const SVal *v);
const SVal *symex_from_float(SymExec *ex, const HExpr *e, const SVal *v);
/* Models a float primitive with operands `a` and `b`. Returns an exact result if possible, and
   otherwise the uninterpreted result `r`, with lemmas attached. */
const SVal *symex_float_prim(SymExec *ex, const HExpr *e, const SVal *r, const Formula *a,
                             const Formula *b);

SymState state_copy(SymExec *ex, const SymState *s);
SymState state_merge(SymExec *ex, const SymState *a, const SymState *b);
/* Whether the path condition is not trivially false. No solver is consulted. */
bool symex_is_reachable(const SymExec *ex);

#endif
