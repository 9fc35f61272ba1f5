/* Quantifier-free formulas over the integers, with uninterpreted functions. Formulas are
   hash-consed, so structurally equal formulas have the same address. Sums are normalised to linear
   combinations, and comparisons to "sum <= 0" or "sum = 0" in lowest terms, so that `a < b` and
   `!(b <= a)` are the same formula.

   Integers are mathematical and never wrap. A sum whose constant or coefficient overflows 128 bits
   is replaced by a fresh variable. That keeps proofs sound; a spurious counterexample is rejected
   when it is replayed. */
#ifndef DOLC_SOLVER_FORMULA_H
#define DOLC_SOLVER_FORMULA_H

#include "util/map.h"
#include "util/vec.h"
#include "solver/wide.h"

typedef enum FormulaKind {
    /* Integer terms. */
    F_SUM,    /* constant + Σ coeff · operand; a constant is a sum without operands */
    F_SYMBOL, /* an integer variable, or an uninterpreted function of its operands */
    F_MUL,    /* product of two non-constant terms */
    F_DIV,    /* rounds towards zero */
    F_REM,    /* has the sign of the dividend */
    F_ITE,    /* if-then-else; the operands are a condition and two integer terms */
    /* Boolean formulas. */
    F_TRUE,
    F_FALSE,
    F_AND,
    F_OR,
    F_NOT,
    F_BOOL_VAR, /* a Boolean variable, or an uninterpreted predicate of its operands */
    F_LE_ZERO,  /* operand <= 0 */
    F_EQ_ZERO   /* operand == 0 */
} FormulaKind;

typedef struct Formula Formula;
typedef VEC(const Formula *) FormulaVec;

/* What `solve` knows about a formula in its current problem. A large proof has hundreds of
   thousands of problems, and hash tables for these fields would take a third of their time. */
typedef struct FormulaScratch {
    uint64_t problem; /* a result of f_new_problem; the rest is valid only in that problem */
    uint64_t epoch;   /* in which `value` was computed, by visiting `visits` subformulas */
    uint32_t visits;
    uint32_t column; /* its index + 1, or 0 */
    uint8_t value;
    bool is_collected;
    const struct Row *row; /* of a comparison, or NULL */
} FormulaScratch;

struct Formula {
    FormulaKind kind;
    uint32_t id; /* unique; assigned in order of creation */
    uint32_t n;
    const Formula *const *operands;
    const Wide *coeffs; /* F_SUM: one nonzero coefficient per operand */
    Wide constant;      /* F_SUM only */
    Wide low, high;     /* integer terms: inclusive bounds on the value */
    const char *name;   /* F_SYMBOL and F_BOOL_VAR only */
    FormulaScratch *scratch;
};

typedef struct Formulas Formulas;
/* Creates a formula context. The context and all its formulas are allocated in `a`. */
Formulas *formulas_new(Arena *a);
Arena *formulas_arena(Formulas *f);

/* A counter of the work done in this context. It increases with every formula that is constructed
   and every step of `solve`. It is deterministic, so it can limit the effort of a proof without
   making the verdict depend on the speed of the machine. */
uint64_t f_work(const Formulas *f);
void f_add_work(Formulas *f, uint64_t work);
uint64_t f_new_problem(Formulas *f); /* returns another positive number each time */

const Formula *f_number(Formulas *f, Wide v);
/* Returns an integer variable, or an uninterpreted function applied to `n` operands. `low` and
   `high` are its inclusive bounds (WIDE_MIN, WIDE_MAX: unbounded). All uses of a name must pass the
   same bounds. */
const Formula *f_symbol(Formulas *f, const char *name, const Formula *const *operands, uint32_t n,
                        Wide low, Wide high);
/* Returns a fresh integer variable, distinct from every existing formula. */
const Formula *f_fresh_int(Formulas *f, const char *name, Wide low, Wide high);
/* f_fresh_count returns the number of fresh variables created so far. f_predates takes an earlier
   result of f_fresh_count, and returns whether all fresh variables in `a` already existed at that
   time. */
uint32_t f_fresh_count(const Formulas *f);
bool f_predates(const Formulas *f, const Formula *a, uint32_t fresh_count);
/* Returns a name for a new symbol whose value depends on the formula `a`. Equal formulas get equal
   names. The name includes the number of the newest fresh variable in `a`, so that f_predates gives
   the same answer for the symbol as for `a`. */
const char *f_name_after(Formulas *f, const char *prefix, const Formula *a);
const Formula *f_add(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_sub(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_scale(Formulas *f, const Formula *a, Wide coeff);
const Formula *f_mul(Formulas *f, const Formula *a, const Formula *b);
/* Returns a / b. Division by zero is defined as 0. That choice does not matter, because the program
   would trap before it could use the result. */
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
/* Returns the conjunction `a` without the leading conjuncts that it shares with `b`. */
const Formula *f_without_prefix(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_le(Formulas *f, const Formula *a, const Formula *b); /* a <= b */
const Formula *f_less(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_equal(Formulas *f, const Formula *a, const Formula *b);
const Formula *f_iff(Formulas *f, const Formula *a, const Formula *b); /* a and b are Boolean */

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

/* Attaches `lemma` to the formula `of`. The lemma must always be true; an example is a bound on an
   uninterpreted function. `solve` and `smt_solve` assume the lemma in every query that contains
   `of`. */
void f_add_lemma(Formulas *f, const Formula *of, const Formula *lemma);
const Formula *f_lemmas(const Formulas *f, const Formula *of); /* their conjunction; true if none */

/* Returns the cached list of constraints that define the term `of`, which is a product, quotient,
   remainder or if-then-else. `solve` reuses the list in every query that contains the term. If the
   list has just been created, *is_new is set and the caller must fill the list. */
FormulaVec *f_definition(Formulas *f, const Formula *of, bool *is_new);

/* Calls `visit` for `a` and each of its subformulas that is not yet in the set `seen`, and adds
   them to the set. Later conjuncts are visited before earlier ones. */
typedef void FormulaFn(void *user, const Formula *a);
void f_visit(Arena *arena, Map *seen, const Formula *a, FormulaFn *visit, void *user);

/* An assignment of values to variables. An unassigned integer variable has the value closest to 0
   within its bounds, and an unassigned Boolean variable is false. */
typedef struct Model {
    Arena *arena;
    Map values; /* maps Formula.id + 1 to a Wide *; Booleans are 0 or 1 */
} Model;

void model_set(Model *m, const Formula *of, Wide value);
/* Returns the value assigned to the variable, or NULL if it is unassigned. */
const Wide *model_get(const Model *m, const Formula *of);
/* Evaluates a formula under the model. Returns false on overflow. */
bool model_value(const Model *m, const Formula *of, Wide *out);

#endif
