/* Runs functions on values that are not known. Wherever the program could trap, a goal is noted: a
   formula that is true exactly for the inputs that lead there. What the walk cannot follow gives an
   unknown value, so that formulas allow more than the program can do, never less: if a goal has no
   solution, the program cannot trap there.

   With `unroll` 0, loops are not followed: whatever they change is unknown afterwards. Otherwise
   each loop is followed for so many rounds, and `cut` tells whether something was left out. */
#ifndef DOLC_PROVE_SYMEX_H
#define DOLC_PROVE_SYMEX_H

#include "prove/sym.h"

typedef struct Obligation {
    HTrap trap;
    Span span;                     /* of what traps, in the function that was started */
    const HConstraint *constraint; /* VIOLATION: which one, or NULL */
    const HType *owner;            /* VIOLATION: whose constraint it is */
    const HLaw *law;               /* LAW */
    const char *text;              /* REQUIRES, ENSURES, ASSERT: the condition; or NULL */
    const Formula *path_cond;      /* the inputs that trap */
    bool unbounded_is_hard;        /* beyond the built-in procedure, for loops of any length */
    bool unrolled_is_hard;         /* the same for loops of a few rounds */
} Obligation;

/* A branch of the function that was started, and the inputs that lead there. */
typedef struct Branch {
    Span span; /* of its first statement */
    const Formula *path_cond;
} Branch;

typedef struct StepTo {
    enum { TO_PART, TO_ELEMENT, TO_ENTRY } kind;
    uint32_t index;
    const Formula *at; /* TO_ELEMENT */
    const SVal *key;   /* TO_ENTRY: the map has it */
} StepTo;

/* A place: a slot, and the way to a part of it. */
typedef struct Place {
    uint32_t slot;
    VEC(StepTo) steps;
} Place;

typedef struct Slot {
    const SVal *value;
    const Place *place; /* an alias or a `mut` parameter: what it names */
} Slot;

typedef struct SymState {
    const Formula *path_cond; /* the inputs that lead here; false: the end of the way */
    Slot *data;
    uint32_t len, cap;
} SymState;

typedef struct Activation {
    struct Activation *outer;
    HFunc *fn;
    uint32_t first; /* slot of its local 0 */
    Span called_at;
    bool assumptions_met; /* all arguments are valid and lawful */
    VEC(SymState) returns;
    VEC(const SVal *) results;
    const SVal **before; /* of an atomic function: what its REF parameters named at the start */
} Activation;

typedef struct Jump {
    uint32_t label;
    const Activation *frame;
    bool is_continue; /* CONTINUE */
    SymState slots;
} Jump;

/* A whole number, and the float that it became. */
typedef struct Conversion {
    const Formula *from;
    const SVal *to;
} Conversion;

typedef struct Reduction Reduction; /* see walk_sum.c */
typedef struct SymSum SymSum;

typedef struct SymExec {
    SVals syms;
    HProgram *program;
    Session *session;
    uint32_t unroll;
    bool truncated;  /* loops or calls were followed only so far */
    bool restricted; /* inputs were limited to simple ones: nothing is claimed about others */
    uint32_t silent; /* > 0: traps are not goals now */
    uint32_t
        inference_depth;   /* how many loops within each other are tried, to find what stays true */
    uint32_t assume_depth; /* how many values within each other are assumed to be valid */
    uint64_t stmts_left;   /* how many more statements may be followed */
    uint64_t max_work;     /* see f_work: the function is too hard if it takes more */
    bool exhausted;
    SymState state;
    Activation *frame;
    VEC(Jump) jumps;
    VEC(Obligation) obligations;
    VEC(Branch) branches;
    Map loops;          /* HFunc -> whether it has a loop */
    VEC(double) floats; /* whole numbers among the constants */
    VEC(Conversion) conversions;
    VEC(SymSum *) sums;
    Map not_summarizable; /* HFunc -> itself, if it has loops that are no sums */
    uint32_t summarizing; /* > 0: loops must be written as sums */
    bool summary_failed;  /* one could not */
    const SVal *lawful;   /* a value that keeps the laws */
    uint32_t law_queries; /* how often the walk has looked whether a value is lawful */
} SymExec;

SymExec *symex_new(HProgram *p, Arena *a, uint32_t unroll);

/* Runs the body of f. `args` are values, or places for REF parameters. Returns the result, or NULL
   if it never returns. */
typedef struct Arg {
    const SVal *value;
    const Place *place;
} Arg;
const SVal *symex_call(SymExec *ex, HFunc *f, const Arg *args, Span at);
/* Whether a function is proved on its own. Its traps are then reported there, not at its calls. */
bool is_subject(const HProgram *p, const HFunc *f); /* in prove.c */
/* Adds a slot for a value, so that functions can change it; returns its place. */
const Place *symex_slot(SymExec *ex, const SVal *value);

/* The condition that f, which returns a Bool and changes nothing, returns true, and does not
   trap. */
const Formula *symex_holds(SymExec *ex, HFunc *f, const SVal *const *args);
/* The same for a function that returns false. */
const Formula *symex_rejects(SymExec *ex, HFunc *f, const SVal *const *args);
/* The condition that all constraints of a value and of its parts hold, as far as the walk can see
   into it: what may be assumed of a valid value. */
const Formula *symex_assumptions(SymExec *ex, const SVal *v);
/* The same if only the first `count` constraints of the value, and those of its parts, hold. */
const Formula *symex_assumptions_before(SymExec *ex, const SVal *v, uint32_t count);
/* The same for values that may be invalid: what the walk cannot see may be invalid, too. */
const Formula *symex_valid(SymExec *ex, const SVal *v);
/* Limits the lists in an input to as many elements as loops have rounds, and the elements to valid
   ones. Maps and sets are empty. */
void symex_bound_input(SymExec *ex, const SVal *v);
void symex_assume(SymExec *ex, const Formula *condition);

/* ---- for the files of walk ---- */
const SVal *symex_expr(SymExec *ex, HExpr *e);
const Formula *symex_bool(SymExec *ex, HExpr *e);
const SVal *symex_prim(SymExec *ex, HExpr *e);
/* An unknown value that is a function of others. */
const SVal *symex_uninterpreted(SymExec *ex, HType *t, const char *name, const SVal *const *args,
                                uint32_t n);
void symex_block(SymExec *ex, HBlock *b);
Place symex_place(SymExec *ex, HExpr *e);
/* The key of the entry at a position that a search has found or a loop counts. */
const SVal *symex_key(SymExec *ex, const SVal *map, const SVal *position);
const SVal *place_read(SymExec *ex, const Place *p);
void place_write(SymExec *ex, const Place *p, const SVal *v);
/* Notes a trap for the inputs that make `bad` true, and goes on with the others. */
void symex_trap(SymExec *ex, HTrap trap, Span at, const Formula *bad);
void symex_trap_with(SymExec *ex, Obligation obligation, const Formula *bad);
void symex_check(SymExec *ex, HStmt *s);
void symex_try_mark_valid(SymExec *ex, HStmt *check);
void symex_loop(SymExec *ex, HStmt *s);  /* HS_LOOP */
void symex_range(SymExec *ex, HStmt *s); /* HS_RANGE */
void symex_set_local(SymExec *ex, const HLocal *l, const SVal *v);
void symex_stop(SymExec *ex); /* no inputs lead further */
/* Joins all jumps to a label, those of CONTINUE if `again`, and forgets them. */
void symex_merge_jumps(SymExec *ex, uint32_t label, bool is_continue);

/* walk_sum.c: gives the state after a loop that only computes sums, or looks whether something
   holds. Returns false if it does more. */
bool symex_summarize_loop(SymExec *ex, HStmt *s);
/* What a loop adds up, whatever else it does. */
enum { MAX_ACCUMULATORS = 6 };
typedef struct Accumulators {
    const Reduction *total[MAX_ACCUMULATORS];
    const SVal *start[MAX_ACCUMULATORS];  /* the variable before the loop */
    const Formula *sum[MAX_ACCUMULATORS]; /* and after it */
    uint32_t n;
} Accumulators;
/* What the loop changes is unknown in `any`, through unknown numbers from `mark` on. */
void symex_find_sums(SymExec *ex, HStmt *s, const SymState *havocked, uint32_t mark,
                     Accumulators *found);
/* Assumes what is true in the round with this index, and after the loop. */
void symex_assume_partial_sums(SymExec *ex, const Accumulators *g, const Formula *index);
void symex_assume_final_sums(SymExec *ex, const Accumulators *g);
/* Notes what is known of sums, for all keys that were looked for. */
void symex_add_sum_lemmas(SymExec *ex);

/* ---- laws.c ---- */
void symex_assume_laws(SymExec *ex, const HSystem *s, const SVal *state);
/* Claims the laws for the state `new`; `old` is the state before, or NULL if there was none. */
void symex_assert_laws(SymExec *ex, const HSystem *s, const SVal *old, const SVal *new);
/* Returns the system with laws whose state is nothing but a value of this type, or NULL. */
const HSystem *symex_system_around(const HProgram *p, const HType *t);
/* Assumes of the first function that such a value keeps the laws. */
void symex_assume_lawful(SymExec *ex, const SVal *v);
/* Whether the value keeps the laws of this system, or there is none. */
bool symex_is_lawful(SymExec *ex, const SVal *v);

/* walk_float.c: e is the operation, and the other arguments are its operands. */
const SVal *symex_float_binary(SymExec *ex, const HExpr *e, const SVal *const *ab);
const SVal *symex_to_float(SymExec *ex, HType *to, const SVal *v);
const SVal *symex_from_float(SymExec *ex, const HExpr *e, const SVal *v);
/* Returns r, the unknown result of a runtime operation on floats, or a better one. */
const SVal *symex_float_prim(SymExec *ex, const HExpr *e, const SVal *r, const Formula *a,
                             const Formula *b);

SymState state_copy(SymExec *ex, const SymState *s);
SymState state_merge(SymExec *ex, const SymState *a, const SymState *b);
/* Whether some inputs lead here. */
bool symex_is_reachable(const SymExec *ex);

#endif
