/* Derives from preconditions and constraints which arguments are worth trying. A bound excludes
   only values for which the call is certain to be rejected without any other trap. */
#ifndef DOLC_EXPLORE_BOUNDS_H
#define DOLC_EXPLORE_BOUNDS_H

#include "explore/encoding.h"

/* The integers from `lo` to `hi`, inclusive. INT64_MAX as `hi` stands for no upper bound, because a
   UInt64 can be larger. */
typedef struct Interval {
    int64_t lo, hi;
} Interval;

/* A variable, or a field of a variable. */
typedef struct Subject {
    const HLocal *root;
    FieldPath path;
} Subject;

/* An expression that must evaluate to `value`. */
typedef struct Condition {
    const HExpr *expr;
    bool value;
} Condition;
typedef VEC(Condition) Conditions;

/* Stores in conditions[i] the conjuncts of the preconditions of `f` that may bound parameter i.
   Returns whether evaluating the preconditions may trap. */
bool bounds_of_parameters(Arena *a, HFunc *f, Conditions *conditions);

Interval bounds_of_type(const HType *integer);
/* Narrows `range` to the values of the integer `s` that can satisfy the conditions. */
Interval bounds_narrow(Interval range, const Subject *s, const Conditions *c);
/* Narrows `range` to the values that the integer at `path` can have in a valid `record`. */
Interval bounds_narrow_field(Arena *a, Interval range, const HType *record, const FieldPath *path);
/* Returns a list, set or map literal that must contain `s`, or NULL. */
const HExpr *bounds_literal(const Subject *s, const Conditions *c);

/* A bound that depends on a field of the system's state. */
typedef struct StateBound {
    enum { /* later kinds usually leave fewer values */
           BOUND_NONE,
           BOUND_AT_MOST, /* the argument is at most the field or, for a collection, its length */
           BOUND_BELOW,   /* like BOUND_AT_MOST, but the argument is strictly less */
           BOUND_PART,    /* the argument is the field, or occurs in the field at any depth */
           BOUND_MEMBER   /* the argument is an element or key of the field, a set or map */
    } kind;
    FieldPath field;
} StateBound;
/* Returns the best bound that the conditions put on `s`. `state` is the parameter `this`. */
StateBound bounds_in_state(const Subject *s, const HLocal *state, const Conditions *c);

#endif
