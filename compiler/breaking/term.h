/* Terms represent the meaning of expressions: in most cases, two expressions with the same meaning
   have the same term. Terms are interned: equal terms have the same address, even if they come from
   different programs. The functions that build terms normalise them: operands of `and` and `or` are
   sorted and occur once, `a > b` becomes `b < a`, `!(a < b)` becomes `b <= a`, and for integers
   `a < 10` becomes `a <= 9`. */
#ifndef DOLC_BREAKING_TERM_H
#define DOLC_BREAKING_TERM_H

#include "syntax/ast.h"

typedef enum TermKind {
    TERM_OTHER, /* any other operation; Term.text identifies it */
    TERM_INT,   /* an integer that fits int64_t; larger ones are TERM_OTHER */
    TERM_FLOAT,
    TERM_STRING,
    TERM_TRUE,
    TERM_FALSE,
    TERM_AND,
    TERM_OR,
    TERM_NOT,
    TERM_LT,
    TERM_LE,
    TERM_EQ,
    TERM_NE,      /* TERM_LT, TERM_LE, TERM_EQ and TERM_NE each have two operands */
    TERM_IN,      /* operands: a value and a collection */
    TERM_MATCHES, /* operands: a string and a regular expression */
    TERM_LIST,
    TERM_ALL,
    TERM_ANY /* TERM_ALL and TERM_ANY have two operands: a list and a predicate */
} TermKind;

typedef struct Term Term;
typedef SLICE(const Term *) TermSlice;
typedef VEC(const Term *) TermVec;

struct Term {
    TermKind kind;
    uint32_t id;      /* terms are numbered in the order of their creation */
    const char *text; /* for TERM_OTHER and TERM_STRING; else "" */
    union {
        int64_t integer; /* for TERM_STRING, the length of `text` */
        double real;
    };
    TermSlice parts;
};

typedef struct Terms Terms; /* the table of all terms; it lives in the arena */
Terms *terms_new(Arena *a);

const Term *term_string(Terms *t, const char *text, size_t len);
const Term *term_make(Terms *t, TermKind kind, const char *text, const Term *const *parts,
                      uint32_t n);
const Term *term_name(Terms *t, const char *text); /* a TERM_OTHER without operands */
const Term *term_with(Terms *t, const char *text, const Term *part);
const Term *term_variant(Terms *t, const char *name, const Term *const *payload, uint32_t n);
const Term *term_record(Terms *t, const Term *const *fields, uint32_t n);
const Term *term_int(Terms *t, int64_t v);
const Term *term_float(Terms *t, double v);
const Term *term_bool(Terms *t, bool v);
const Term *term_and(Terms *t, const Term *const *parts, uint32_t n);
const Term *term_or(Terms *t, const Term *const *parts, uint32_t n);
/* Returns the negation of `of`. If `total` is set, the operands of comparisons are totally ordered,
   so `!(a < b)` is rewritten to `b <= a`. Pass false for floats, because of NaN. */
const Term *term_not(Terms *t, const Term *of, bool total);
/* Returns the normalised term of the comparison `a op b`, whose operands have type `type`. */
const Term *term_compare(Terms *t, BinaryOp op, const Term *a, const Term *b, const Type *type);
/* Returns the term of `if cond { yes } else { no }`; `total` has the same meaning as for
   term_not. */
const Term *term_choose(Terms *t, const Term *cond, bool total, const Term *yes, const Term *no);

/* implies.c: returns true if the solver proves that `p` implies `q`. Returns false if the
   implication is false or cannot be decided. */
bool term_implies(const Term *p, const Term *q);

#endif
