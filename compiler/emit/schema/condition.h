/* Conditions: the part of a constraint that JSON Schema has keywords for. A condition is a formula
   in negation normal form, whose atoms test one part of a value against constants. Whatever else a
   constraint does becomes COND_UNKNOWN, which may be true or false.

   Parts and conditions are immutable, and live in the arena that is passed to their constructors.
 */
#ifndef DOLC_EMIT_SCHEMA_CONDITION_H
#define DOLC_EMIT_SCHEMA_CONDITION_H

#include "hir/hir.h"

/* A part of a value. Each has one Part, so parts can be compared as pointers. */
typedef struct Part Part;
struct Part {
    Part *parent; /* NULL for the whole value */
    /* in a record, the index of a field; in a variant, HIR_PAYLOAD; otherwise PART_ITEM or PART_KEY
     */
    uint64_t step;
    const HType *type;
    VEC(Part *) children;
};

/* The steps into a collection. They stand for the variable of the innermost COND_ALL over it. */
enum { PART_ITEM, PART_KEY };

Part *part_root(Arena *a, const HType *type);
Part *part_child(Arena *a, Part *parent, uint64_t step);
bool part_is_within(const Part *part, const Part *whole); /* also true if both are the same */

/* One conjunct of a constraint. */
typedef struct Rule {
    const HConjunct *conjunct;
    bool unchecked;    /* the schema accepts values that violate it */
    bool counts_bytes; /* the reason, or one of them: it limits the length of a string in bytes */
} Rule;

typedef enum CondKind {
    COND_TRUE,
    COND_FALSE,
    COND_AND,
    COND_OR,
    COND_UNKNOWN,
    /* The atoms. */
    COND_CASE,       /* the variant has the case `number` */
    COND_COMPARE,    /* `part op constant`, for a scalar; strings only with EQ and NE */
    COND_LENGTH,     /* `part.len() op number`, for a collection or the bytes of a string */
    COND_CHAR_COUNT, /* `part.char_count() op number` */
    COND_MULTIPLE,   /* the integer is a multiple of `number`, which is positive */
    COND_FINITE,
    COND_NAN,
    COND_PREFIX, /* from here to COND_HAS_KEY, `constant` is a string */
    COND_SUFFIX,
    COND_SUBSTRING,
    COND_MATCHES,
    COND_HAS_KEY,
    COND_UNIQUE, /* no two elements of the list are equal */
    COND_ALL     /* `left` holds for every element or entry */
} CondKind;

typedef struct Cond Cond;
struct Cond {
    CondKind kind;
    bool negated; /* atoms only */
    Part *part;
    HBinary op;
    uint64_t number;
    const HExpr *constant; /* a CONST or a STRING */
    const Cond *left, *right;
    Rule *rule;    /* atoms and COND_UNKNOWN: where it comes from */
    uint32_t size; /* the number of nodes below it, if shared nodes are counted each time */
};
typedef VEC(const Cond *) Conds;

const Cond *cond_bool(bool value);
const Cond *cond_new(Arena *a, Cond cond);
const Cond *cond_and(Arena *a, const Cond *left, const Cond *right);
const Cond *cond_or(Arena *a, const Cond *left, const Cond *right);
const Cond *cond_not(Arena *a, const Cond *c);

/* Returns the operands of nested ANDs or ORs, as `kind` says. The AND of nothing is COND_TRUE. */
Conds cond_operands(Arena *a, const Cond *c, CondKind kind);
/* Returns the operator of a comparison, with `negated` applied. For floats, that ignores NaN. */
HBinary cond_operator(const Cond *c);
/* Whether every atom of `c` is about `whole` or a part of it. */
bool cond_is_within(const Cond *c, const Part *whole);
/* Simplifies `c`, given that the variant `part` has the case `index`. */
const Cond *cond_assume(Arena *a, const Cond *c, const Part *part, uint32_t index);
/* Records that the schema leaves out `c`, in the rules that it comes from. */
void cond_drop(const Cond *c);

/* ---- verdict.c ---- */
typedef enum Verdict { VERDICT_NO, VERDICT_UNKNOWN, VERDICT_YES } Verdict;
/* Evaluates `c`, given that `part` is `value`, which consists of literals and constructors. */
Verdict cond_verdict(const Cond *c, const Part *part, const HExpr *value);

/* ---- execute.c ---- */
/* Returns a condition that is true for the values of `subject` that satisfy the rule. */
const Cond *cond_of_rule(HProgram *p, Rule *rule, Part *subject);

static inline bool is_signed_type(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_I64;
}

static inline bool is_integer_type(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

static inline bool is_float_type(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static inline uint64_t integer_maximum(const HType *t)
{
    unsigned bits = 8u << (t->kind - (is_signed_type(t) ? HT_I8 : HT_U8));
    return UINT64_MAX >> (64 - bits + is_signed_type(t));
}

double float_of_constant(const HExpr *constant);

#endif
