/* What the constraints of a record demand of its fields, as far as that is linear arithmetic, a
   choice of cases, or a text. Generated values satisfy it by construction. */
#ifndef DOLC_TESTING_LINEAR_CONSTRAINTS_H
#define DOLC_TESTING_LINEAR_CONSTRAINTS_H

#include "eval/eval.h"

/* A record and the records directly in it are flattened: leaf i is its i-th field that is no
   record. The number i stands for the value of this leaf (for a Bool or a variant: its case),
   and i + leaves for the length of its text, list, set or map. */
typedef struct LinearTerm {
    uint32_t of;
    double coeff;
} LinearTerm;

typedef enum ConstraintKind {
    CONSTRAINT_ALL, /* of the parts */
    CONSTRAINT_ANY,
    CONSTRAINT_LE_ZERO, /* the sum of the terms plus `plus` is at most 0, or below 0 if `strict` */
    CONSTRAINT_CASE,    /* leaf `of` has this case, or another one if `negated` */
    CONSTRAINT_STRING,  /* leaf `of` is this text */
    CONSTRAINT_OPAQUE   /* anything else: it must be tried */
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
};

typedef struct Constraints {
    VEC(HType *) leaves;
    const Constraint *all;
} Constraints;

/* Returns the rules of a RECORD, with those of the records in it. `ev` computes constants. */
Constraints *constraints_of(Arena *a, Eval *ev, HType *t);
/* Returns the rules of the parameters of f from `first` on, as if they were the fields of a record:
   those of their types, and what f requires. */
Constraints *constraints_of_call(Arena *a, Eval *ev, const HFunc *f, uint32_t first);
/* Returns the number of leaves of a type: 1 if it is no record. */
uint32_t count_leaves(const HType *t);

#endif
