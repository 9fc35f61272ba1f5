/* Symbolic execution of floating-point operations. They are uninterpreted functions, constrained by
   lemmas that follow from the monotonicity of rounding. For example, the sum of two non-negative
   floats is at least as large as either operand. */
#include "prove/symex.h"

#include "eval/value.h"

#include <assert.h>
#include <math.h>

typedef struct Floats {
    SymExec *symex;
    Formulas *f;
    const Formula *zero, *one;
} Floats;

static const Formula *number(Formulas *f, double v)
{
    return f_number(f, sym_float(word_of_double(v)));
}

static Floats floats_of(SymExec *ex)
{
    Formulas *f = ex->syms.f;
    return (Floats){ex, f, number(f, 0.0), number(f, 1.0)};
}

static const Formula *at_most(const Floats *x, const Formula *a, const Formula *b)
{
    return float_less(&x->symex->syms, a, b, true);
}

static const Formula *less(const Floats *x, const Formula *a, const Formula *b)
{
    return float_less(&x->symex->syms, a, b, false);
}

static const Formula *both(const Floats *x, const Formula *a, const Formula *b)
{
    return f_and(x->f, a, b);
}

static const Formula *is_finite(const Floats *x, const Formula *a)
{
    return both(x, less(x, number(x->f, -INFINITY), a), less(x, a, number(x->f, INFINITY)));
}

static const Formula *is_not_nan(const Floats *x, const Formula *a)
{
    return at_most(x, a, a);
}

/* Attaches the lemma "`given` implies `then`" to the result `r`. */
static void add_lemma(const Floats *x, const SVal *r, const Formula *given, const Formula *then)
{
    f_add_lemma(x->f, r->value, f_or(x->f, f_not(x->f, given), then));
}

/* ---- arithmetic ---------------------------------------------------------------------------- */

static void product_lemmas(const Floats *x, const SVal *r, const Formula *a, const Formula *b)
{
    const Formula *positive = both(x, at_most(x, x->zero, a), at_most(x, x->zero, b));
    const Formula *a_counts = f_or(x->f, is_finite(x, a), less(x, x->zero, b));
    const Formula *b_counts = f_or(x->f, is_finite(x, b), less(x, x->zero, a));
    const Formula *numbers = both(x, is_not_nan(x, a), is_not_nan(x, b));
    if (f_is_constant(a) || f_is_constant(b))
        add_lemma(x, r, both(x, numbers, both(x, is_finite(x, a), is_finite(x, b))),
                  is_not_nan(x, r->value));
    add_lemma(x, r, both(x, positive, both(x, a_counts, b_counts)), at_most(x, x->zero, r->value));
    add_lemma(x, r, both(x, positive, both(x, is_finite(x, b), at_most(x, a, x->one))),
              at_most(x, r->value, b));
    add_lemma(x, r, both(x, positive, both(x, is_finite(x, a), at_most(x, b, x->one))),
              at_most(x, r->value, a));
}

static void arithmetic_lemmas(const Floats *x, HBinary op, const SVal *r, const Formula *a,
                              const Formula *b)
{
    const Formula *result = r->value, *given;
    switch ((int)op) {
    case HB_ADD:
        given = both(x, at_most(x, x->zero, a), at_most(x, x->zero, b));
        add_lemma(x, r, given, both(x, at_most(x, a, result), at_most(x, b, result)));
        return;
    case HB_SUB:
        given = both(x, is_finite(x, a), both(x, at_most(x, x->zero, b), at_most(x, b, a)));
        add_lemma(x, r, given, both(x, at_most(x, x->zero, result), at_most(x, result, a)));
        return;
    case HB_MUL: product_lemmas(x, r, a, b); return;
    case HB_DIV:
        given = both(x, is_finite(x, a), both(x, at_most(x, x->zero, a), less(x, x->zero, b)));
        add_lemma(x, r, given, at_most(x, x->zero, result));
        add_lemma(x, r, both(x, given, at_most(x, a, b)), at_most(x, result, x->one));
        add_lemma(x, r, both(x, given, at_most(x, x->one, b)), at_most(x, result, a));
        return;
    default: return;
    }
}

static double compute(HBinary op, double a, double b)
{
    return op == HB_ADD   ? a + b
           : op == HB_SUB ? a - b
           : op == HB_MUL ? a * b
           : op == HB_DIV ? a / b
                          : fmod(a, b);
}

static double double_of(const Formula *constant)
{
    return double_of_word(float_of_sym(constant->constant));
}

/* Records `a` as a threshold if it is an integral constant greater than 1. Later lemmas state that
   rounding or truncating a value below a threshold does not exceed the threshold. */
static void note_constant(SymExec *ex, const Formula *a)
{
    enum { MAX_CONSTANTS = 8 };
    const double max = 0x1p62;
    double v = f_is_constant(a) ? double_of(a) : 0;
    bool known = !(v > 1 && v < max) || v != floor(v) || ex->floats.len == MAX_CONSTANTS;
    for (uint32_t i = 0; i < ex->floats.len; i++)
        known = known || ex->floats.data[i] == v;
    if (!known)
        vec_push(ex->syms.arena, &ex->floats, v);
}

static const SVal *approximated(SymExec *ex, const HExpr *e, const char *name,
                                const SVal *const *args, uint32_t n)
{
    symex_approximate(ex, (Approximation){name, APPROX_FLOAT, e->span, NULL});
    return symex_uninterpreted(ex, e->type, name, args, n);
}

const SVal *symex_float_binary(SymExec *ex, const HExpr *e, const SVal *const *ab)
{
    static const char *const names[] = {"float +", "float -", "float *", "float /", "float %"};
    const Formula *a = ab[0]->value, *b = ab[1]->value;
    if (f_is_constant(a) && f_is_constant(b)) {
        double v = compute(e->binary.op, double_of(a), double_of(b));
        v = e->type->kind == HT_F32 ? (double)(float)v : v;
        return sym_constant(&ex->syms, e->type, word_of_double(v));
    }
    note_constant(ex, a);
    note_constant(ex, b);
    const SVal *r = approximated(ex, e, names[e->binary.op], ab, 2);
    Floats x = floats_of(ex);
    arithmetic_lemmas(&x, e->binary.op, r, a, b);
    return r;
}

/* ---- conversions --------------------------------------------------------------------------- */

static const Formula *converted(const Floats *x, const HType *to, Wide n)
{
    return number(x->f, to->kind == HT_F32 ? (double)(float)n : (double)n);
}

/* Adds lemmas for `r`, which is the integer `n` converted to a float. Conversion preserves order,
   so comparisons that hold for `n` carry over to `r`. The lemmas compare `r` with the bounds of
   `n`, with 0 and 1, and with the first few other converted integers. */
static void conversion_lemmas(SymExec *ex, const SVal *r, const Formula *n)
{
    enum { MAX_RELATED = 6 };
    Floats x = floats_of(ex);
    f_add_lemma(x.f, r->value,
                both(&x, at_most(&x, converted(&x, r->type, n->low), r->value),
                     at_most(&x, r->value, converted(&x, r->type, n->high))));
    add_lemma(&x, r, f_le(x.f, f_number(x.f, 0), n), at_most(&x, x.zero, r->value));
    add_lemma(&x, r, f_le(x.f, f_number(x.f, 1), n), at_most(&x, x.one, r->value));
    for (uint32_t i = 0; i < ex->conversions.len; i++) {
        const Conversion *c = &ex->conversions.data[i];
        if (c->to->value == r->value)
            return;
        if (c->to->type != r->type)
            continue;
        add_lemma(&x, r, f_le(x.f, c->from, n), at_most(&x, c->to->value, r->value));
        add_lemma(&x, r, f_le(x.f, n, c->from), at_most(&x, r->value, c->to->value));
    }
    if (ex->conversions.len < MAX_RELATED)
        vec_push(ex->syms.arena, &ex->conversions, ((Conversion){n, r}));
}

const SVal *symex_to_float(SymExec *ex, const HExpr *e, const SVal *v)
{
    HType *to = e->type;
    bool from_float = v->type->kind == HT_F32 || v->type->kind == HT_F64;
    if (f_is_constant(v->value)) {
        double d = from_float ? double_of(v->value) : (double)v->value->constant;
        if (to->kind == HT_F32)
            d = from_float ? (double)(float)d : (double)(float)v->value->constant;
        return sym_constant(&ex->syms, to, word_of_double(d));
    }
    const SVal *r = approximated(ex, e, "converted", &v, 1);
    if (!from_float && f_is_number(v->value))
        conversion_lemmas(ex, r, v->value);
    return r;
}

/* Models truncating a float to an integer type with range [low, high]. The float must lie strictly
   between low - 1 and high + 1. For Int64, low - 1 rounds to low as a double, so the lower test is
   `>= low` instead. */
const SVal *symex_from_float(SymExec *ex, const HExpr *e, const SVal *v)
{
    Wide low, high;
    type_bounds(e->type, &low, &high);
    Floats x = floats_of(ex);
    const Formula *fits = low < -((Wide)1 << 62)
                              ? at_most(&x, number(x.f, (double)low), v->value)
                              : less(&x, number(x.f, (double)(low - 1)), v->value);
    fits = both(&x, fits, less(&x, v->value, number(x.f, (double)(high + 1))));
    symex_trap(ex, HTRAP_CAST, e->span, f_not(x.f, fits));
    const SVal *r = approximated(ex, e, "truncated", &v, 1);
    for (uint32_t i = 0; i < ex->floats.len; i++)
        add_lemma(&x, r, at_most(&x, v->value, number(x.f, ex->floats.data[i])),
                  f_le(x.f, r->value, f_number(x.f, (Wide)ex->floats.data[i])));
    return r;
}

/* ---- primitives ------------------------------------------------------------------------------ */

/* Adds lemmas for `min` and `max`: the result equals one of the operands and, unless an operand is
   NaN, is a bound on both. */
static void min_max_lemmas(const Floats *x, HPrim op, const SVal *r, const Formula *a,
                           const Formula *b)
{
    const Formula *numbers = both(x, is_not_nan(x, a), is_not_nan(x, b));
    const Formula *first = op == HP_MIN ? at_most(x, r->value, a) : at_most(x, a, r->value);
    const Formula *second = op == HP_MIN ? at_most(x, r->value, b) : at_most(x, b, r->value);
    const Formula *one = f_or(x->f, f_equal(x->f, r->value, a), f_equal(x->f, r->value, b));
    f_add_lemma(x->f, r->value, one);
    add_lemma(x, r, numbers, both(x, first, second));
}

/* Adds lemmas for `sqrt`, `floor`, `ceil` and `round`. */
static void rounding_lemmas(const Floats *x, HPrim op, const SVal *r, const Formula *a)
{
    const Formula *positive = at_most(x, x->zero, a);
    add_lemma(x, r, positive, at_most(x, x->zero, r->value));
    add_lemma(x, r, both(x, positive, at_most(x, a, x->one)), at_most(x, r->value, x->one));
    if (op == HP_SQRT)
        add_lemma(x, r, at_most(x, x->one, a), at_most(x, r->value, a));
    else
        add_lemma(x, r, is_not_nan(x, a), is_not_nan(x, r->value));
    for (uint32_t i = 0; i < x->symex->floats.len; i++) {
        const Formula *threshold = number(x->f, x->symex->floats.data[i]);
        const Formula *below = at_most(x, a, threshold);
        add_lemma(x, r, op == HP_SQRT ? both(x, positive, below) : below,
                  at_most(x, r->value, threshold));
    }
    if (op == HP_FLOOR)
        add_lemma(x, r, is_not_nan(x, a), at_most(x, r->value, a));
}

const SVal *symex_float_prim(SymExec *ex, const HExpr *e, const SVal *r, const Formula *a,
                             const Formula *b)
{
    Floats x = floats_of(ex);
    HPrim op = e->prim.op;
    if (op == HP_IS_FINITE)
        return sym_bool(&ex->syms, is_finite(&x, a));
    if (r->type->kind != HT_F32 && r->type->kind != HT_F64)
        return r;
    if (op == HP_MIN || op == HP_MAX)
        min_max_lemmas(&x, op, r, a, b);
    else if (op == HP_ABS)
        add_lemma(&x, r, is_not_nan(&x, a), at_most(&x, x.zero, r->value));
    else if (op == HP_FLOOR || op == HP_CEIL || op == HP_ROUND || op == HP_SQRT)
        rounding_lemmas(&x, op, r, a);
    return r;
}
