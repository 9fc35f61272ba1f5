/* Translates an expression of a checked program to a term that represents its meaning. Names of
   variables, parentheses and layout have no influence. Constants are replaced by their values, and
   calls of pure functions are inlined, so that moving a part of a condition to a function changes
   nothing. */
#ifndef DOLC_BREAKING_MEANING_H
#define DOLC_BREAKING_MEANING_H

#include "breaking/values.h"

typedef enum ReadMode {
    READ_THROUGH, /* calls are replaced by the bodies of the functions */
    READ_NAMES    /* functions and constants are represented by their names */
} ReadMode;

/* The type parameters of the function being translated, and the types bound to them. */
typedef struct TypeArgs {
    Def *const *params;
    Type **args;
    uint32_t n;
} TypeArgs;

/* A constant or function that a condition depends on, directly or indirectly. */
typedef struct Named {
    Def *def;
    /* The declaration that first referred to `def`, stored as a 1-based index into Reader.named. 0
       means that the condition refers to `def` directly. */
    uint32_t by;
} Named;

typedef struct Reader {
    Program *program;
    Terms *terms;
    Values *values;
    const Map *renames; /* see Comparison */
    Arena *arena;
    ReadMode mode;
    Map locals;         /* maps the Def of a variable or parameter to its Term */
    const Term *self;   /* value of `this` */
    const Term *result; /* value of `result` in `ensures` */
    /* body of the function being translated; a `return` at its end supplies the function's value */
    const Expr *body;
    TypeArgs types;
    uint32_t level; /* number of symbolic variables in scope; used to name the next one */
    /* the body mutates variables, so no variable may be replaced by its initial value */
    bool changes;
    /* true while translating the second or a later alternative of an or-pattern `a | b` */
    bool either;
    /* Set when a comparison is translated whose operands may lack a total order, such as floats.
       `!(a < b)` must then not be rewritten to `b <= a`. */
    bool partial;
    const Term *path; /* the condition under which the current subexpression is evaluated */
    TermVec traps;    /* for each operation that may trap, the condition under which it does */
    /* how many more expression nodes may be translated; if it reaches 0, the term is incomplete */
    uint32_t left;
    VEC(const Def *) running; /* functions that are being inlined, outermost first */
    VEC(Named) named; /* READ_NAMES only: the constants and functions used, in order of first use */
    /* The declaration that is currently being translated, as a 1-based index into `named`. 0 means
       the condition itself. */
    uint32_t by;
} Reader;

Reader reader_new(Program *p, Terms *terms, Values *values, const Map *renames, ReadMode mode);

/* Returns the name that stands for a field or variant in terms. A renamed member keeps its old
   name, so that the conditions that mention it keep their terms. */
const char *mean_member_name(const Reader *r, const Def *d);

const Term *mean_expr(Reader *r, Expr *e);
/* Records in r->traps that `operation` may trap on the current path, and returns `operation`. */
const Term *mean_may_trap(Reader *r, const Term *operation);
/* Translates a standalone expression, such as a constant's value or a default, ignoring the current
   bindings of `this` and `result`. */
const Term *mean_alone(Reader *r, Expr *e);
/* Returns the term of the body of `f` with its parameters bound to `args`. Parameters beyond the
   first `n` take their default values. */
const Term *mean_body(Reader *r, const FunInfo *f, const Term *self, const Term *const *args,
                      uint32_t n);

/* mean_call.c: returns the term of a call or an overloaded operator `e`. */
const Term *mean_target(Reader *r, Expr *e, const CallTarget *t, Expr *receiver, Expr *const *args,
                        uint32_t n);
/* Returns the term of a constant, function or variant that an expression names. */
const Term *mean_def(Reader *r, Def *d, Expr *e);
/* Returns the term of the default value of `f`, for a record literal that omits the field. */
const Term *mean_default(Reader *r, const FieldInfo *f);

/* mean_pattern.c: returns the condition under which `subject` matches `p`, and binds the names that
   `p` declares. */
const Term *mean_pattern(Reader *r, Pat *p, const Term *subject);
/* Returns a fresh symbolic variable, and binds `d` to it unless `d` is NULL. */
const Term *mean_variable(Reader *r, Def *d);
void mean_bind(Reader *r, const Def *d, const Term *value);

#endif
