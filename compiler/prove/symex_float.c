/* Floats. The results of operations are unknown numbers, about which it is known what follows from
   rounding being monotonic: a sum of numbers that are not negative is not less than either. */
#include "prove/symex.h"

#include "eval/value.h"

#include <assert.h>
#include <math.h>

typedef struct Floats {
    SymExec *walk;
    Formulas *f;
    const Formula *zero, *one;
} Floats;

static const Formula *number(Formulas *f, double v)
{
    return f_number(f, sym_float(word_of_double(v)));
}

static Floats floats_of(SymExec *w)
{
    Formulas *f = w->syms.f;
    return (Floats){w, f, number(f, 0.0), number(f, 1.0)};
}

static const Formula *at_most(const Floats *x, const Formula *a, const Formula *b)
{
    return float_less(&x->walk->syms, a, b, true);
}

static const Formula *less(const Floats *x, const Formula *a, const Formula *b)
{
    return float_less(&x->walk->syms, a, b, false);
}

static const Formula *both(const Floats *x, const Formula *a, const Formula *b)
{
    return f_and(x->f, a, b);
}

static const Formula *is_finite(const Floats *x, const Formula *a)
{
    return both(x, less(x, number(x->f, -INFINITY), a), less(x, a, number(x->f, INFINITY)));
}

static const Formula *is_number(const Floats *x, const Formula *a)
{
    return at_most(x, a, a);
}

/* Notes that `then` is true of r whenever `given` is true. */
static void know(const Floats *x, const SVal *r, const Formula *given, const Formula *then)
{
    f_add_lemma(x->f, r->value, f_or(x->f, f_not(x->f, given), then));
}

/* ---- arithmetic ---------------------------------------------------------------------------- */

static void know_product(const Floats *x, const SVal *r, const Formula *a, const Formula *b)
{
    const Formula *positive = both(x, at_most(x, x->zero, a), at_most(x, x->zero, b));
    const Formula *a_counts = f_or(x->f, is_finite(x, a), less(x, x->zero, b));
    const Formula *b_counts = f_or(x->f, is_finite(x, b), less(x, x->zero, a));
    const Formula *numbers = both(x, is_number(x, a), is_number(x, b));
    if (f_is_constant(a) || f_is_constant(b))
        know(x, r, both(x, numbers, both(x, is_finite(x, a), is_finite(x, b))),
             is_number(x, r->value));
    know(x, r, both(x, positive, both(x, a_counts, b_counts)), at_most(x, x->zero, r->value));
    know(x, r, both(x, positive, both(x, is_finite(x, b), at_most(x, a, x->one))),
         at_most(x, r->value, b));
    know(x, r, both(x, positive, both(x, is_finite(x, a), at_most(x, b, x->one))),
         at_most(x, r->value, a));
}

static void know_result(const Floats *x, HBinary op, const SVal *r, const Formula *a,
                        const Formula *b)
{
    const Formula *result = r->value, *given;
    switch ((int)op) {
    case HB_ADD:
        given = both(x, at_most(x, x->zero, a), at_most(x, x->zero, b));
        know(x, r, given, both(x, at_most(x, a, result), at_most(x, b, result)));
        return;
    case HB_SUB:
        given = both(x, is_finite(x, a), both(x, at_most(x, x->zero, b), at_most(x, b, a)));
        know(x, r, given, both(x, at_most(x, x->zero, result), at_most(x, result, a)));
        return;
    case HB_MUL: know_product(x, r, a, b); return;
    case HB_DIV:
        given = both(x, is_finite(x, a), both(x, at_most(x, x->zero, a), less(x, x->zero, b)));
        know(x, r, given, at_most(x, x->zero, result));
        know(x, r, both(x, given, at_most(x, a, b)), at_most(x, result, x->one));
        know(x, r, both(x, given, at_most(x, x->one, b)), at_most(x, result, a));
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

/* A whole number that occurs in the program may be a limit. Rounding respects such limits. */
static void note_constant(SymExec *w, const Formula *a)
{
    enum { MOST_CONSTANTS = 8 };
    const double most = 0x1p62;
    double v = f_is_constant(a) ? double_of(a) : 0;
    bool known = !(v > 1 && v < most) || v != floor(v) || w->floats.len == MOST_CONSTANTS;
    for (uint32_t i = 0; i < w->floats.len; i++)
        known = known || w->floats.data[i] == v;
    if (!known)
        vec_push(w->syms.arena, &w->floats, v);
}

const SVal *symex_float_binary(SymExec *w, const HExpr *e, const SVal *const *ab)
{
    static const char *const names[] = {"float +", "float -", "float *", "float /", "float %"};
    const Formula *a = ab[0]->value, *b = ab[1]->value;
    if (f_is_constant(a) && f_is_constant(b)) {
        double v = compute(e->binary.op, double_of(a), double_of(b));
        v = e->type->kind == HT_F32 ? (double)(float)v : v;
        return sym_constant(&w->syms, e->type, word_of_double(v));
    }
    note_constant(w, a);
    note_constant(w, b);
    const SVal *r = symex_function(w, e->type, names[e->binary.op], ab, 2);
    Floats x = floats_of(w);
    know_result(&x, e->binary.op, r, a, b);
    return r;
}

/* ---- conversions --------------------------------------------------------------------------- */

static const Formula *converted(const Floats *x, const HType *to, Wide n)
{
    return number(x->f, to->kind == HT_F32 ? (double)(float)n : (double)n);
}

/* Rounding keeps the order of whole numbers. This relates r, the float for n, to the limits of n,
   to 0 and 1, and to the first few other conversions. */
static void know_converted(SymExec *w, const SVal *r, const Formula *n)
{
    enum { MOST_RELATED = 6 };
    Floats x = floats_of(w);
    f_add_lemma(x.f, r->value,
                both(&x, at_most(&x, converted(&x, r->type, n->low), r->value),
                     at_most(&x, r->value, converted(&x, r->type, n->high))));
    know(&x, r, f_le(x.f, f_number(x.f, 0), n), at_most(&x, x.zero, r->value));
    know(&x, r, f_le(x.f, f_number(x.f, 1), n), at_most(&x, x.one, r->value));
    for (uint32_t i = 0; i < w->conversions.len; i++) {
        const Conversion *c = &w->conversions.data[i];
        if (c->to->value == r->value)
            return;
        if (c->to->type != r->type)
            continue;
        know(&x, r, f_le(x.f, c->from, n), at_most(&x, c->to->value, r->value));
        know(&x, r, f_le(x.f, n, c->from), at_most(&x, r->value, c->to->value));
    }
    if (w->conversions.len < MOST_RELATED)
        vec_push(w->syms.arena, &w->conversions, ((Conversion){n, r}));
}

const SVal *symex_to_float(SymExec *w, HType *to, const SVal *v)
{
    bool from_float = v->type->kind == HT_F32 || v->type->kind == HT_F64;
    if (f_is_constant(v->value)) {
        double d = from_float ? double_of(v->value) : (double)v->value->constant;
        if (to->kind == HT_F32)
            d = from_float ? (double)(float)d : (double)(float)v->value->constant;
        return sym_constant(&w->syms, to, word_of_double(d));
    }
    /* Floats are represented by whole numbers, too, so their conversions need other names. */
    static const char *const names[2][2] = {{"as f64", "as f32"}, {"float as f64", "float as f32"}};
    const SVal *r = symex_function(w, to, names[from_float][to->kind == HT_F32], &v, 1);
    if (!from_float && f_is_number(v->value))
        know_converted(w, r, v->value);
    return r;
}

/* Values between low - 1 and low are cut off to low; with 64 bits there is no double in between. */
const SVal *symex_from_float(SymExec *w, const HExpr *e, const SVal *v)
{
    Wide low, high;
    type_limits(e->type, &low, &high);
    Floats x = floats_of(w);
    const Formula *fits = low < -((Wide)1 << 62)
                              ? at_most(&x, number(x.f, (double)low), v->value)
                              : less(&x, number(x.f, (double)(low - 1)), v->value);
    fits = both(&x, fits, less(&x, v->value, number(x.f, (double)(high + 1))));
    symex_trap(w, HTRAP_CAST, e->span, f_not(x.f, fits));
    const SVal *r = symex_function(w, e->type, "truncated", &v, 1);
    for (uint32_t i = 0; i < w->floats.len; i++)
        know(&x, r, at_most(&x, v->value, number(x.f, w->floats.data[i])),
             f_le(x.f, r->value, f_number(x.f, (Wide)w->floats.data[i])));
    return r;
}

/* ---- operations of the runtime ------------------------------------------------------------- */

/* The result is one of the two numbers, or NaN if one of them is. */
static void know_choice(const Floats *x, HPrim op, const SVal *r, const Formula *a,
                        const Formula *b)
{
    const Formula *numbers = both(x, is_number(x, a), is_number(x, b));
    const Formula *first = op == HP_MIN ? at_most(x, r->value, a) : at_most(x, a, r->value);
    const Formula *second = op == HP_MIN ? at_most(x, r->value, b) : at_most(x, b, r->value);
    const Formula *one = f_or(x->f, f_equal(x->f, r->value, a), f_equal(x->f, r->value, b));
    f_add_lemma(x->f, r->value, one);
    know(x, r, numbers, both(x, first, second));
}

/* Of the square root, and of rounding to a whole number. */
static void know_reduced(const Floats *x, HPrim op, const SVal *r, const Formula *a)
{
    const Formula *positive = at_most(x, x->zero, a);
    know(x, r, positive, at_most(x, x->zero, r->value));
    know(x, r, both(x, positive, at_most(x, a, x->one)), at_most(x, r->value, x->one));
    if (op == HP_SQRT)
        know(x, r, at_most(x, x->one, a), at_most(x, r->value, a));
    else
        know(x, r, is_number(x, a), is_number(x, r->value));
    for (uint32_t i = 0; i < x->walk->floats.len; i++) {
        const Formula *limit = number(x->f, x->walk->floats.data[i]);
        know(x, r, at_most(x, a, limit), at_most(x, r->value, limit));
    }
    if (op == HP_FLOOR)
        know(x, r, is_number(x, a), at_most(x, r->value, a));
}

const SVal *symex_float_prim(SymExec *w, const HExpr *e, const SVal *r, const Formula *a,
                             const Formula *b)
{
    Floats x = floats_of(w);
    HPrim op = e->prim.op;
    if (op == HP_IS_FINITE)
        return sym_bool(&w->syms, is_finite(&x, a));
    if (r->type->kind != HT_F32 && r->type->kind != HT_F64)
        return r;
    if (op == HP_MIN || op == HP_MAX)
        know_choice(&x, op, r, a, b);
    else if (op == HP_ABS)
        know(&x, r, is_number(&x, a), at_most(&x, x.zero, r->value));
    else if (op == HP_FLOOR || op == HP_CEIL || op == HP_ROUND || op == HP_SQRT)
        know_reduced(&x, op, r, a);
    return r;
}
