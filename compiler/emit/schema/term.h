/* Symbolic values, with which execute.c runs a constraint to find its condition. Running the HIR,
   instead of matching patterns in it, finds the condition however it is written: with `match`, with
   a quantifier or `all`, with constants, or in a function that the constraint calls. */
#ifndef DOLC_EMIT_SCHEMA_TERM_H
#define DOLC_EMIT_SCHEMA_TERM_H

#include "emit/schema/condition.h"

typedef enum TermKind {
    TERM_UNKNOWN,
    TERM_CONSTANT,  /* `constant`, which is not a Bool */
    TERM_TEST,      /* a Bool that is true if `cond` holds */
    TERM_PART,      /* `part` of the value that is being checked */
    TERM_MAKE,      /* the constructor `constant`, applied to `items` */
    TERM_CHOICE,    /* `first` if `cond` holds, otherwise `second` */
    TERM_LENGTH,    /* the length of `first`: of a string, in bytes */
    TERM_CHARS,     /* the list of the characters of `first` */
    TERM_REMAINDER, /* `first` % `second` */
    TERM_POSITION,  /* the result of a search: at least 0 if `cond` holds, otherwise -1 */
    TERM_INDEX,     /* the variable of a loop over the collection `part` */
    TERM_DISTINCT,  /* the set of the elements of the list `part` */
    /* The outcomes of an iteration of a loop over a collection. */
    TERM_CONTINUE, /* goes on to the next element, and has changed nothing */
    TERM_EXIT      /* leaves the loop, and the function then returns `first` */
} TermKind;

typedef struct Term Term;
struct Term {
    TermKind kind;
    const HExpr *constant;
    const Cond *cond;
    Part *part;
    const Term *first, *second;
    const Term **items;
};

/* The values of the variables, latest first. An assignment adds a binding. */
typedef struct Binding {
    const struct Binding *earlier;
    const HLocal *local;
    const Term *value;
} Binding;

typedef struct Execution {
    HProgram *program;
    Arena *arena;
    Rule *rule;
    uint32_t steps; /* how many are left; the paths through a function may be exponentially many */
    uint32_t depth; /* of calls */
} Execution;

/* Takes one step from the budget. Returns false if there is none left. */
bool execution_step(Execution *x);
/* Returns the result of `f`. `args` has a term for each parameter. */
const Term *execute_call(Execution *x, const HFunc *f, const Term **args);

const Term *term_unknown(void);
const Term *term_new(Execution *x, Term term);
const Term *term_number(Execution *x, HType *type, uint64_t bits);
const Term *term_test(Execution *x, const Cond *cond);
const Term *term_choice(Execution *x, const Cond *cond, const Term *first, const Term *second);
/* Whether `t` consists of constants, and so cannot mention the variable of a loop. */
bool term_is_constant(const Term *t);
/* Returns the value of `e`, which must not change a variable. */
const Term *term_of(Execution *x, const Binding *bindings, const HExpr *e);
const Term *term_of_local(const Binding *bindings, const HLocal *local); /* NULL if not bound */

/* ---- atoms.c: conditions on terms ---- */
const Cond *term_unknown_cond(Execution *x);
/* Returns the condition that is `first` where `cond` holds, and `second` elsewhere. */
const Cond *term_either(Execution *x, const Cond *cond, const Cond *first, const Cond *second);
const Cond *term_truth(Execution *x, const Term *t); /* `t` is a Bool */
/* Applies `atom`, whose `part` and `rule` are not yet set, to `subject`. */
const Cond *term_satisfies(Execution *x, const Term *subject, Cond atom);
const Cond *term_compare(Execution *x, const Term *a, HBinary op, const Term *b);
/* Whether `item` is an element of the list or set, or a key of the map. */
const Cond *term_contains(Execution *x, const Term *collection, const Term *item);

#endif
