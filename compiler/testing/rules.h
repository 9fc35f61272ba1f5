/* What the constraints of a record demand of its fields, as far as that is linear arithmetic, a
   choice of cases, or a text. Generated values satisfy it by construction. */
#ifndef DOLC_TESTING_RULES_H
#define DOLC_TESTING_RULES_H

#include "eval/eval.h"

/* A record and the records directly in it are flattened: leaf i is its i-th field that is no
   record. The number i stands for the value of this leaf (for a Bool or a variant: its case),
   and i + leaves for the length of its text, list, set or map. */
typedef struct RuleTerm {
    uint32_t of;
    double times;
} RuleTerm;

typedef enum RuleKind {
    RULE_ALL, /* of the parts */
    RULE_ANY,
    RULE_MOST, /* the sum of the terms plus `plus` is at most 0, or below 0 if `strict` */
    RULE_CASE, /* leaf `of` has this case, or another one if `negated` */
    RULE_TEXT, /* leaf `of` is this text */
    RULE_OTHER /* anything else: it must be tried */
} RuleKind;

typedef struct Rule Rule;
struct Rule {
    RuleKind kind;
    VEC(const Rule *) parts;
    VEC(RuleTerm) terms;
    double plus;
    bool strict, negated;
    uint32_t of;
    uint64_t case_;
    const char *text;
    uint32_t len;
};

typedef struct Rules {
    VEC(HType *) leaves;
    const Rule *all;
} Rules;

/* Returns the rules of a RECORD, with those of the records in it. `ev` computes constants. */
Rules *rules_of(Arena *a, Eval *ev, HType *t);
/* Returns the rules of the parameters of f from `first` on, as if they were the fields of a record:
   those of their types, and what f requires. */
Rules *rules_of_call(Arena *a, Eval *ev, const HFunc *f, uint32_t first);
/* Returns the number of leaves of a type: 1 if it is no record. */
uint32_t rule_leaves(const HType *t);

#endif
