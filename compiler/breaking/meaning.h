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

/* Type arguments of the function that is being read. */
typedef struct TypeArgs {
    Def *const *params;
    Type **args;
    uint32_t n;
} TypeArgs;

/* A constant or function that a condition depends on, and the one that mentions it first. */
typedef struct Named {
    Def *def;
    /* 0 if the condition mentions it directly, otherwise 1 + the list index of the referring
       declaration */
    uint32_t by;
} Named;

typedef struct Reader {
    Program *program;
    Terms *terms;
    Values *values;
    Arena *arena;
    ReadMode mode;
    Map locals;         /* maps the Def of a variable or parameter to its Term */
    const Term *self;   /* value of `this` */
    const Term *result; /* value of `result` in `ensures` */
    const Expr *body;   /* body of the function; a `return` at its end is its value */
    TypeArgs types;
    uint32_t level; /* number of visible variables that are not replaced by their values */
    bool changes;   /* the body changes variables, so they are not replaced by values */
    bool either;    /* inside a later alternative of the pattern `a | b` */
    bool partial;   /* a comparison that is not a total order has been read */
    uint32_t left;  /* how many more nodes may be read; 0 means that the limit was reached */
    VEC(const Def *) running; /* functions that are being inlined, outermost first */
    VEC(Named) named;         /* READ_NAMES: the constants and functions mentioned, in the order of
                                 their first uses */
    uint32_t by;              /* the declaration that is being read, numbered as in Named */
} Reader;

Reader reader_new(Program *p, Terms *terms, Values *values, ReadMode mode);

const Term *mean_expr(Reader *r, Expr *e);
/* Returns the term of an expression that has no parameters: a constant, a default. */
const Term *mean_alone(Reader *r, Expr *e);
/* Returns the term of a call of `f` with the arguments `args`; trailing ones may be missing. */
const Term *mean_body(Reader *r, const FunInfo *f, const Term *self, const Term *const *args,
                      uint32_t n);

/* mean_call.c: returns the term of a call or an overloaded operator `e`. */
const Term *mean_target(Reader *r, Expr *e, const CallTarget *t, Expr *receiver, Expr *const *args,
                        uint32_t n);
/* Returns the term of a constant, function or variant that an expression names. */
const Term *mean_def(Reader *r, Def *d, Expr *e);
/* Returns the value of a field that a record literal leaves out. */
const Term *mean_default(Reader *r, const FieldInfo *f);

/* mean_pattern.c: the condition under which `subject` matches. Binds the names in it. */
const Term *mean_pattern(Reader *r, Pat *p, const Term *subject);
const Term *mean_variable(Reader *r, Def *d); /* binds d to a new term, which stays a variable */
void mean_bind(Reader *r, const Def *d, const Term *value);

#endif
