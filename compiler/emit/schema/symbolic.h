/* Symbolic values, with which execute.c runs a constraint to find its condition. Running the HIR,
   instead of matching patterns in it, finds the condition however it is written: with `match`, with
   a quantifier or `all`, with constants, or in a function that the constraint calls. */
#ifndef DOLC_EMIT_SCHEMA_SYMBOLIC_H
#define DOLC_EMIT_SCHEMA_SYMBOLIC_H

#include "emit/schema/condition.h"

typedef enum TermKind {
    SYMBOLIC_UNKNOWN,
    SYMBOLIC_CONSTANT,  /* `constant`, which is not a Bool */
    SYMBOLIC_TEST,      /* a Bool that is true if `cond` holds */
    SYMBOLIC_PART,      /* `part` of the value that is being checked */
    SYMBOLIC_MAKE,      /* the constructor `constant`, applied to `items` */
    SYMBOLIC_CHOICE,    /* `first` if `cond` holds, otherwise `second` */
    SYMBOLIC_LENGTH,    /* the length of `first`: of a string, in bytes */
    SYMBOLIC_CHARS,     /* the list of the characters of `first` */
    SYMBOLIC_REMAINDER, /* `first` % `second` */
    SYMBOLIC_POSITION,  /* the result of a search: at least 0 if `cond` holds, otherwise -1 */
    SYMBOLIC_INDEX,     /* the variable of a loop over the collection `part` */
    SYMBOLIC_DISTINCT,  /* the set of the elements of the list `part` */
    /* The outcomes of an iteration of a loop over a collection. */
    SYMBOLIC_CONTINUE, /* goes on to the next element, and has changed nothing */
    SYMBOLIC_EXIT      /* leaves the loop, and the function then returns `first` */
} TermKind;

typedef struct Symbolic Symbolic;
struct Symbolic {
    TermKind kind;
    const HExpr *constant;
    const Cond *cond;
    Part *part;
    const Symbolic *first, *second;
    const Symbolic **items;
};

/* The values of the variables, latest first. An assignment adds a binding. */
typedef struct Binding {
    const struct Binding *earlier;
    const HLocal *local;
    const Symbolic *value;
} Binding;

typedef struct Execution {
    HProgram *program;
    Arena *arena;
    Rule *rule;
    uint32_t steps; /* how many are left; the paths through a function may be exponentially many */
    uint32_t depth; /* of calls */
    Map globals;    /* HConst -> Symbolic, because a loop may index a long list in each iteration */
} Execution;

/* Takes one step from the budget. Returns false if there is none left. */
bool execution_step(Execution *x);
/* Returns the result of `f`. `args` has a term for each parameter. */
const Symbolic *execute_call(Execution *x, const HFunc *f, const Symbolic **args);

const Symbolic *symbolic_unknown(void);
const Symbolic *symbolic_new(Execution *x, Symbolic term);
const Symbolic *symbolic_number(Execution *x, HType *type, uint64_t bits);
const Symbolic *symbolic_test(Execution *x, const Cond *cond);
const Symbolic *symbolic_choice(Execution *x, const Cond *cond, const Symbolic *first,
                                const Symbolic *second);
/* Whether `t` consists of constants, and so cannot mention the variable of a loop. */
bool symbolic_is_constant(const Symbolic *t);
/* Returns the value of `e`, which must not change a variable. */
const Symbolic *symbolic_of(Execution *x, const Binding *bindings, const HExpr *e);
const Symbolic *symbolic_of_local(const Binding *bindings,
                                  const HLocal *local); /* NULL if not bound */

/* ---- atoms.c: conditions on terms ---- */
const Cond *symbolic_unknown_cond(Execution *x);
/* Returns the condition that is `first` where `cond` holds, and `second` elsewhere. */
const Cond *symbolic_either(Execution *x, const Cond *cond, const Cond *first, const Cond *second);
const Cond *symbolic_truth(Execution *x, const Symbolic *t); /* `t` is a Bool */
/* Applies `atom`, whose `part` and `rule` are not yet set, to `subject`. */
const Cond *symbolic_satisfies(Execution *x, const Symbolic *subject, Cond atom);
const Cond *symbolic_compare(Execution *x, const Symbolic *a, HBinary op, const Symbolic *b);
/* Whether `item` is an element of the list or set, or a key of the map. */
const Cond *symbolic_contains(Execution *x, const Symbolic *collection, const Symbolic *item);

#endif
