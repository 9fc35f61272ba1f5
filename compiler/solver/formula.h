/* Formulas about whole numbers: what is known where a program is, and what is claimed there. Equal
   formulas have the same address. Sums are kept as linear combinations, and comparisons as
   "sum <= 0" and "sum = 0" in lowest terms, so that `a < b` and `!(b <= a)` are one formula.

   Numbers are mathematical: nothing wraps. A constant that does not fit 128 bits becomes an unknown
   number. Proofs stay sound, and a wrong counterexample fails when it is tried. */
#ifndef DOLC_SOLVER_FORMULA_H
#define DOLC_SOLVER_FORMULA_H

#include "util/map.h"
#include "util/vec.h"
#include "solver/wide.h"

typedef enum FormulaKind {
    /* numbers */
    F_SUM,    /* constant + Σ factor · part; a constant is a sum without parts */
    F_SYMBOL, /* an unknown number, or a function of its parts about which nothing else is known */
    F_MUL,    /* of two numbers that are no constants */
    F_DIV,    /* rounds towards zero */
    F_REM,    /* has the sign of the dividend */
    F_ITE,    /* condition, number, number */
    /* truths */
    F_TRUE,
    F_FALSE,
    F_AND,
    F_OR,
    F_NOT,
    F_BOOL_VAR, /* an unknown truth, or a predicate of its parts */
    F_LE_ZERO,  /* a sum that is at most 0 */
    F_EQ_ZERO   /* a sum that is 0 */
} FormulaKind;

typedef struct Formula Formula;
typedef VEC(const Formula *) FormulaVec;

struct Formula {
    FormulaKind kind;
    uint32_t id; /* in the order of creation */
    uint32_t n;
    const Formula *const *operands;
    const Wide *coeffs; /* F_SUM: none is 0 */
    Wide constant;      /* F_SUM */
    Wide low, high;     /* numbers: the result is always in this range */
    const char *name;   /* F_SYMBOL, F_BOOL_VAR */
};

typedef struct Formulas Formulas;
/* Everything lives in the arena. */
Formulas *formulas_new(Arena *a);
Arena *formulas_arena(Formulas *f);

/* How much was done with these formulas: it grows whenever one is asked for, and as `solve` works.
   It does not depend on the machine, so it can limit the time that a proof takes. */
uint64_t f_work(const Formulas *f);
void f_add_work(Formulas *f, uint64_t work);

const Formula *f_number(Formulas *f, Wide v);
/* `low` and `high` limit the number (WIDE_MIN, WIDE_MAX: no limit). They belong to the name: equal
   names have equal limits. */
const Formula *f_symbol(Formulas *f, const char *name, const Formula *const *operands, uint32_t n,
                        Wide low, Wide high);
/* A new unknown number that is equal to no other formula. */
const Formula *f_fresh_int(Formulas *f, const char *name, Wide low, Wide high);
/* How many there are. Whether a formula speaks of none that were made after the first ones. */
uint32_t f_fresh_count(const Formulas *f);
bool f_predates(const Formulas *f, const Formula *a, uint32_t fresh_count);
const Formula *f_add(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_sub(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_scale(Formulas *f, const Formula *a, Wide coeff);
const Formula *f_mul(Formulas *f, const Formula *a, const Formula *b);
/* A divisor of 0 gives 0. Programs trap there, so nobody relies on it. */
const Formula *f_div(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_rem(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_ite(Formulas *f, const Formula *cond, const Formula *a, const Formula *b);

const Formula *f_bool(Formulas *f, bool v);
const Formula *f_bool_var(Formulas *f, const char *name, const Formula *const *operands,
                          uint32_t n);
const Formula *f_fresh_bool(Formulas *f, const char *name);
const Formula *f_and(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_or(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_not(Formulas *f, const Formula *a);
/* Returns the conditions of `a` after those with which `b` begins, too. */
const Formula *f_without_prefix(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_le(Formulas *f, const Formula *a, const Formula *b); /* a <= b */
const Formula *f_less(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_equal(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_iff(Formulas *f, const Formula *a, const Formula *b); /* of two truths */

static inline bool f_is_true(const Formula *a)
{
    return a->kind == F_TRUE;
}
static inline bool f_is_false(const Formula *a)
{
    return a->kind == F_FALSE;
}
static inline bool f_is_number(const Formula *a)
{
    return a->kind <= F_ITE;
}
static inline bool f_is_constant(const Formula *a)
{
    return a->kind == F_SUM && a->n == 0;
}

/* Notes what is always true of a formula, for instance of a product that is written as a symbol.
   `solve` and `smt_solve` use it wherever the formula occurs. */
void f_add_lemma(Formulas *f, const Formula *of, const Formula *lemma);
const Formula *f_lemmas(const Formulas *f, const Formula *of); /* true if nothing is noted */

/* The conditions that follow from how a number is computed. `solve` keeps them here, because it
   needs them for each formula that contains the number. *is_new: they are still to be added. */
FormulaVec *f_definition(Formulas *f, const Formula *of, bool *is_new);

/* A value for some symbols and facts. It gives every other one the value nearest to 0 in its
   limits, or false. */
typedef struct Model {
    Arena *arena;
    Map values; /* maps Formula.id + 1 to a Wide * (0 and 1 for facts) */
} Model;

void model_set(Model *m, const Formula *of, Wide value);
/* Returns the value, or NULL if the model has none for this symbol or fact. */
const Wide *model_get(const Model *m, const Formula *of);
/* Computes a formula. Returns false if a number does not fit. */
bool model_value(const Model *m, const Formula *of, Wide *out);

#endif
