/* Extracts the parts of DOL constraints and preconditions that the value generator can solve
   directly: linear inequalities, allowed enumeration cases, string equalities and patterns. */
#ifndef DOLC_TESTING_LINEAR_CONSTRAINTS_H
#define DOLC_TESTING_LINEAR_CONSTRAINTS_H

#include "eval/eval.h"
#include "regex/regex.h"

/* The term coeff * variable. Nested records are flattened into their non-record fields, called
   leaves. With n leaves, variable i is the value of leaf i, and variable n + i is its length, if
   the leaf is a string or collection. Variable 2n + i is the number of characters of a string. */
typedef struct LinearTerm {
    uint32_t of;
    double coeff;
} LinearTerm;

typedef enum ConstraintKind {
    CONSTRAINT_ALL, /* conjunction of `parts`; CONSTRAINT_ANY is their disjunction */
    CONSTRAINT_ANY,
    CONSTRAINT_LE_ZERO, /* Σ terms + offset <= 0, or < 0 if `strict` */
    CONSTRAINT_CASE,    /* leaf `of` is the variant `case_` (if `negated`: is not) */
    CONSTRAINT_STRING,  /* leaf `of` equals the string `text` */
    CONSTRAINT_PATTERN, /* leaf `of` matches `pattern` (if `negated`: does not) */
    CONSTRAINT_OPAQUE   /* anything else; left to rejection sampling */
} ConstraintKind;

typedef struct Constraint Constraint;
struct Constraint {
    ConstraintKind kind;
    VEC(const Constraint *) parts;
    VEC(LinearTerm) terms;
    double offset;
    bool strict, negated;
    uint32_t of;
    uint64_t case_;
    const char *text;
    uint32_t len;
    const Regex *pattern;
};

/* What the constraints say about a leaf, besides its value and its length. */
typedef struct LeafUse {
    /* If the leaf is an Option whose payload is constrained, the first leaf of the payload;
       otherwise 0. The leaves of payloads come after all others. */
    uint32_t payload;
    bool counts_characters;
    HType *named; /* for a string: the named type that wraps it, if that has constraints */
    /* For a collection or an enumeration: a pattern that the strings in it probably must match,
       because one constraint mentions both. May be NULL. */
    const Regex *item_pattern;
} LeafUse;

typedef struct Constraints {
    VEC(HType *) leaves;
    VEC(LeafUse) uses; /* one for each leaf */
    const Constraint *all;
    bool has_patterns; /* some part of `all` is a CONSTRAINT_PATTERN */
} Constraints;

/* Returns the constraints of a record type, including those of nested records. `ev` is used to
   evaluate constants. */
Constraints *constraints_of(Arena *a, Eval *ev, HType *t);
/* Returns the constraints on the parameters of `f` from index `first` on, treated as the fields of
   one record. They combine the constraints of the parameter types with the preconditions of `f`. */
Constraints *constraints_of_call(Arena *a, Eval *ev, const HFunc *f, uint32_t first);
/* Returns the number of leaves of a type, which is 1 for any type but a record. */
uint32_t count_leaves(const HType *t);

#endif
