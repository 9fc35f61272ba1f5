#include "solver/formula.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct Formulas {
    Arena *arena;
    Map table;   /* maps a hash to the newest formula with that hash; see also `chain` */
    Map chain;   /* maps id + 1 to the next older formula with the same hash */
    Map negated; /* maps id + 1 to the formula's negation */
    Map lemmas;  /* maps id + 1 to the conjunction of the formula's lemmas */
    Map defined; /* maps id + 1 to the FormulaVec that f_definition returns */
    uint32_t count, fresh_count;
    uint64_t work, problems;
    const Formula *true_, *false_;
};

Arena *formulas_arena(Formulas *f)
{
    return f->arena;
}

/* ---- hash-consing ---------------------------------------------------------------------------- */

static uint64_t mix(uint64_t h, uint64_t v)
{
    h ^= v;
    h *= 0x9e3779b97f4a7c15u;
    return h ^ h >> 29;
}

static uint64_t hash_of(const Formula *x)
{
    uint64_t h = mix(x->kind, (uint64_t)x->constant);
    h = mix(h, (uint64_t)((UWide)x->constant >> 64));
    for (const char *s = x->name; s && *s; s++)
        h = mix(h, (unsigned char)*s);
    for (uint32_t i = 0; i < x->n; i++) {
        h = mix(h, x->operands[i]->id);
        h = x->coeffs ? mix(h, (uint64_t)x->coeffs[i]) : h;
    }
    return h;
}

static bool is_equal(const Formula *a, const Formula *b)
{
    if (a->kind != b->kind || a->n != b->n || a->constant != b->constant ||
        strcmp(a->name ? a->name : "", b->name ? b->name : "") != 0)
        return false;
    for (uint32_t i = 0; i < a->n; i++)
        if (a->operands[i] != b->operands[i] || (a->coeffs && a->coeffs[i] != b->coeffs[i]))
            return false;
    return true;
}

/* Returns the canonical copy of `x`. Operands and coefficients are copied only if `x` is new. */
static const Formula *intern(Formulas *f, const Formula *x)
{
    uint64_t h = hash_of(x);
    f->work++;
    const Formula *last = map_get(&f->table, h);
    for (const Formula *old = last; old; old = map_get(&f->chain, old->id + 1))
        if (is_equal(old, x))
            return old;
    Formula *new = ARENA_NEW(f->arena, Formula);
    *new = *x;
    new->scratch = ARENA_NEW(f->arena, FormulaScratch);
    const Formula **operands = ARENA_ARRAY(f->arena, const Formula *, x->n);
    Wide *coeffs = x->coeffs ? ARENA_ARRAY(f->arena, Wide, x->n) : NULL;
    for (uint32_t i = 0; i < x->n; i++) {
        operands[i] = x->operands[i];
        if (coeffs)
            coeffs[i] = x->coeffs[i];
    }
    new->operands = operands;
    new->coeffs = coeffs;
    new->id = f->count++;
    if (last)
        map_put(f->arena, &f->chain, new->id + 1, (void *)(uintptr_t)last);
    map_put(f->arena, &f->table, h, new);
    return new;
}

Formulas *formulas_new(Arena *a)
{
    Formulas *f = ARENA_NEW(a, Formulas);
    f->arena = a;
    f->true_ = intern(f, &(Formula){.kind = F_TRUE});
    f->false_ = intern(f, &(Formula){.kind = F_FALSE});
    return f;
}

uint64_t f_work(const Formulas *f)
{
    return f->work;
}

void f_add_work(Formulas *f, uint64_t work)
{
    f->work += work;
}

uint64_t f_new_problem(Formulas *f)
{
    return ++f->problems;
}

void f_add_lemma(Formulas *f, const Formula *of, const Formula *lemma)
{
    const Formula *all = f_and(f, f_lemmas(f, of), lemma);
    if (!f_is_true(all))
        map_put(f->arena, &f->lemmas, of->id + 1, (void *)(uintptr_t)all);
}

const Formula *f_lemmas(const Formulas *f, const Formula *of)
{
    const Formula *all = map_get(&f->lemmas, of->id + 1);
    return all ? all : f->true_;
}

FormulaVec *f_definition(Formulas *f, const Formula *of, bool *is_new)
{
    FormulaVec *all = map_get(&f->defined, of->id + 1);
    *is_new = !all;
    if (!all) {
        all = ARENA_NEW(f->arena, FormulaVec);
        map_put(f->arena, &f->defined, of->id + 1, all);
    }
    return all;
}

/* ---- bounds ---------------------------------------------------------------------------------- */

static Wide low_sum(Wide a, Wide b)
{
    Wide sum;
    return a == WIDE_MIN || b == WIDE_MIN || !wide_add(a, b, &sum) ? WIDE_MIN : sum;
}

static Wide high_sum(Wide a, Wide b)
{
    Wide sum;
    return a == WIDE_MAX || b == WIDE_MAX || !wide_add(a, b, &sum) ? WIDE_MAX : sum;
}

/* Computes bounds on a * b by interval arithmetic. If an operand is unbounded or a product
   overflows, the bounds express only the sign of the result. */
static void product_bounds(const Formula *a, const Formula *b, Wide *low, Wide *high)
{
    const Wide x[2] = {a->low, a->high}, y[2] = {b->low, b->high};
    *low = WIDE_MAX;
    *high = WIDE_MIN;
    for (int i = 0; i < 4; i++) {
        Wide p;
        if (!wide_is_finite(x[i & 1]) || !wide_is_finite(y[i >> 1]) ||
            !wide_mul(x[i & 1], y[i >> 1], &p)) {
            *low = a->low >= 0 && b->low >= 0 ? 0 : WIDE_MIN;
            *high = WIDE_MAX;
            return;
        }
        *low = p < *low ? p : *low;
        *high = p > *high ? p : *high;
    }
}

/* Computes bounds on `a % b`, or on `a / b` where b >= 0. Either result lies between 0 and the
   dividend `a`. */
static void quotient_bounds(const Formula *a, Wide *low, Wide *high)
{
    *low = a->low > 0 ? 0 : a->low;
    *high = a->high < 0 ? 0 : a->high;
}

/* ---- integer terms --------------------------------------------------------------------------- */

const Formula *f_number(Formulas *f, Wide v)
{
    return intern(f, &(Formula){.kind = F_SUM, .constant = v, .low = v, .high = v});
}

const Formula *f_symbol(Formulas *f, const char *name, const Formula *const *operands, uint32_t n,
                        Wide low, Wide high)
{
    if (low == high)
        return f_number(f, low);
    return intern(f, &(Formula){.kind = F_SYMBOL,
                                .name = name,
                                .operands = operands,
                                .n = n,
                                .low = low,
                                .high = high});
}

const Formula *f_fresh_int(Formulas *f, const char *name, Wide low, Wide high)
{
    return f_symbol(f, arena_printf(f->arena, "%s?%u", name, (unsigned)f->fresh_count++), NULL, 0,
                    low, high);
}

uint32_t f_fresh_count(const Formulas *f)
{
    return f->fresh_count;
}

void f_visit(Arena *arena, Map *seen, const Formula *a, FormulaFn *visit, void *user)
{
    if (map_put(arena, seen, a->id + 1, (void *)(uintptr_t)a))
        return;
    visit(user, a);
    for (uint32_t i = a->n; i-- > 0;)
        f_visit(arena, seen, a->operands[i], visit, user);
}

/* Visitor for fresh_count_of. Fresh variables are numbered, and their numbers appear after a `?` in
   the names derived from them, as in "x?12.amount". Updates the counter *user so that it exceeds
   every such number in the name of `a`. */
static void count_fresh(void *user, const Formula *a)
{
    uint32_t *count = user;
    for (const char *at = a->name ? strchr(a->name, '?') : NULL; at; at = strchr(at + 1, '?')) {
        uint32_t number = (uint32_t)strtoul(at + 1, NULL, 10);
        *count = number < *count ? *count : number + 1;
    }
}

/* Returns one more than the highest number of any fresh variable in `a`, or 0 if `a` has none. The
   result can be compared with f_fresh_count. */
static uint32_t fresh_count_of(const Formulas *f, const Formula *a)
{
    Map seen = {0};
    uint32_t count = 0;
    f_visit(f->arena, &seen, a, count_fresh, &count);
    return count;
}

bool f_predates(const Formulas *f, const Formula *a, uint32_t fresh_count)
{
    return fresh_count_of(f, a) <= fresh_count;
}

const char *f_name_after(Formulas *f, const char *prefix, const Formula *a)
{
    uint32_t count = fresh_count_of(f, a);
    const char *name = arena_printf(f->arena, "%s %u", prefix, (unsigned)a->id);
    return count ? arena_printf(f->arena, "%s ?%u", name, (unsigned)count - 1) : name;
}

/* A sum under construction. Its operands are sorted by id. */
typedef struct Sum {
    const Formula **operands;
    Wide *coeffs;
    uint32_t n;
    Wide constant;
    bool overflow; /* a coefficient or the constant overflowed */
} Sum;

static uint32_t terms_of(const Formula *a)
{
    return a->kind == F_SUM ? a->n : 1;
}

static const Formula *term_at(const Formula *a, uint32_t i, Wide *coeff)
{
    *coeff = a->kind == F_SUM ? a->coeffs[i] : 1;
    return a->kind == F_SUM ? a->operands[i] : a;
}

static void put_term(Sum *s, const Formula *part, Wide coeff)
{
    if (coeff == 0)
        return;
    s->operands[s->n] = part;
    s->coeffs[s->n++] = coeff;
}

/* Stores a + scale * b in the empty sum `s`. */
static void combine(Sum *s, const Formula *a, const Formula *b, Wide scale)
{
    uint32_t i = 0, k = 0, n = terms_of(a), m = terms_of(b);
    while (i < n || k < m) {
        Wide x = 0, y = 0;
        const Formula *p = i < n ? term_at(a, i, &x) : NULL, *q = k < m ? term_at(b, k, &y) : NULL;
        bool take_p = p && (!q || p->id <= q->id), take_q = q && (!p || q->id <= p->id);
        Wide coeff = 0;
        s->overflow |= take_q && !wide_mul(y, scale, &coeff);
        s->overflow |= take_p && !wide_add(x, coeff, &coeff);
        put_term(s, take_p ? p : q, coeff);
        i += take_p;
        k += take_q;
    }
    Wide left = a->kind == F_SUM ? a->constant : 0, right = 0;
    s->overflow |= b->kind == F_SUM && !wide_mul(b->constant, scale, &right);
    s->overflow |= !wide_add(left, right, &s->constant);
}

static const Formula *finish(Formulas *f, const Sum *s)
{
    if (s->overflow)
        return f_fresh_int(f, "large", WIDE_MIN, WIDE_MAX);
    if (s->n == 1 && s->coeffs[0] == 1 && s->constant == 0)
        return s->operands[0];
    Wide low = s->constant, high = s->constant;
    for (uint32_t i = 0; i < s->n; i++) {
        const Formula coeff = {.low = s->coeffs[i], .high = s->coeffs[i]};
        Wide from, to;
        product_bounds(&coeff, s->operands[i], &from, &to);
        low = low_sum(low, from);
        high = high_sum(high, to);
    }
    return intern(f, &(Formula){.kind = F_SUM,
                                .operands = s->operands,
                                .coeffs = s->coeffs,
                                .n = s->n,
                                .constant = s->constant,
                                .low = low,
                                .high = high});
}

enum { INLINE_TERMS = 16 };

static const Formula *add_scaled(Formulas *f, const Formula *a, const Formula *b, Wide scale)
{
    uint32_t max_terms = terms_of(a) + terms_of(b);
    const Formula *operands[INLINE_TERMS];
    Wide coeffs[INLINE_TERMS];
    Sum s = {.operands = operands, .coeffs = coeffs};
    if (max_terms > INLINE_TERMS) {
        s.operands = ARENA_ARRAY(f->arena, const Formula *, max_terms);
        s.coeffs = ARENA_ARRAY(f->arena, Wide, max_terms);
    }
    combine(&s, a, b, scale);
    return finish(f, &s);
}

const Formula *f_add(Formulas *f, const Formula *a, const Formula *b)
{
    return add_scaled(f, a, b, 1);
}

const Formula *f_sub(Formulas *f, const Formula *a, const Formula *b)
{
    return add_scaled(f, a, b, -1);
}

const Formula *f_scale(Formulas *f, const Formula *a, Wide coeff)
{
    return add_scaled(f, f_number(f, 0), a, coeff);
}

const Formula *f_mul(Formulas *f, const Formula *a, const Formula *b)
{
    if (f_is_constant(a))
        return f_scale(f, b, a->constant);
    if (f_is_constant(b))
        return f_scale(f, a, b->constant);
    const Formula *operands[2] = {a->id < b->id ? a : b, a->id < b->id ? b : a};
    Formula x = {.kind = F_MUL, .operands = operands, .n = 2};
    product_bounds(a, b, &x.low, &x.high);
    if (a == b && x.low < 0)
        x.low = 0;
    return intern(f, &x);
}

const Formula *f_div(Formulas *f, const Formula *a, const Formula *b)
{
    if (f_is_constant(b) && b->constant == 0)
        return f_number(f, 0);
    if (f_is_constant(b) && b->constant == 1)
        return a;
    if (f_is_constant(a) && f_is_constant(b))
        return f_number(f, a->constant / b->constant);
    Formula x = {.kind = F_DIV,
                 .operands = (const Formula *[]){a, b},
                 .n = 2,
                 .low = WIDE_MIN,
                 .high = WIDE_MAX};
    if (b->low >= 0)
        quotient_bounds(a, &x.low, &x.high);
    if (f_is_constant(b) && b->constant > 0) {
        x.low = wide_is_finite(x.low) ? x.low / b->constant : x.low;
        x.high = wide_is_finite(x.high) ? x.high / b->constant : x.high;
    }
    return intern(f, &x);
}

const Formula *f_rem(Formulas *f, const Formula *a, const Formula *b)
{
    if (f_is_constant(b) && b->constant == 0)
        return f_number(f, 0);
    if (f_is_constant(a) && f_is_constant(b))
        return f_number(f, a->constant % b->constant);
    Formula x = {.kind = F_REM, .operands = (const Formula *[]){a, b}, .n = 2};
    quotient_bounds(a, &x.low, &x.high);
    if (b->low >= 0 && b->high > 0 && b->high != WIDE_MAX) {
        x.high = x.high < b->high - 1 ? x.high : b->high - 1;
        x.low = x.low > 1 - b->high ? x.low : 1 - b->high;
    }
    return intern(f, &x);
}

const Formula *f_ite(Formulas *f, const Formula *cond, const Formula *a, const Formula *b)
{
    assert(f_is_number(a) && f_is_number(b));
    if (f_is_true(cond) || a == b)
        return a;
    if (f_is_false(cond))
        return b;
    return intern(f, &(Formula){.kind = F_ITE,
                                .operands = (const Formula *[]){cond, a, b},
                                .n = 3,
                                .low = a->low < b->low ? a->low : b->low,
                                .high = a->high > b->high ? a->high : b->high});
}

/* ---- Boolean formulas ------------------------------------------------------------------------ */

const Formula *f_bool(Formulas *f, bool v)
{
    return v ? f->true_ : f->false_;
}

const Formula *f_bool_var(Formulas *f, const char *name, const Formula *const *operands, uint32_t n)
{
    return intern(f, &(Formula){.kind = F_BOOL_VAR, .name = name, .operands = operands, .n = n});
}

const Formula *f_fresh_bool(Formulas *f, const char *name)
{
    return f_bool_var(f, arena_printf(f->arena, "%s?%u", name, (unsigned)f->fresh_count++), NULL,
                      0);
}

static const Formula *connective(Formulas *f, FormulaKind kind, const Formula *a, const Formula *b)
{
    return intern(f, &(Formula){.kind = kind, .operands = (const Formula *[]){a, b}, .n = 2});
}

static const Formula *known_negation(Formulas *f, const Formula *a)
{
    return map_get(&f->negated, a->id + 1);
}

enum { LOOK_BACK = 64 };

/* Whether `x` is among the last LOOK_BACK conjuncts of `a`. */
static bool has_conjunct(const Formula *a, const Formula *x)
{
    for (int i = 0; i < LOOK_BACK; i++) {
        if (a == x)
            return true;
        if (a->kind != F_AND)
            return false;
        if (a->operands[1] == x)
            return true;
        a = a->operands[0];
    }
    return false;
}

const Formula *f_and(Formulas *f, const Formula *a, const Formula *b)
{
    if (f_is_false(a) || f_is_true(b) || has_conjunct(a, b))
        return a;
    if (f_is_false(b) || f_is_true(a))
        return b;
    const Formula *opposite = known_negation(f, b);
    if (opposite && has_conjunct(a, opposite))
        return f->false_;
    if (b->kind == F_AND)
        return f_and(f, f_and(f, a, b->operands[0]), b->operands[1]);
    return connective(f, F_AND, a, b);
}

static uint32_t length_of(const Formula *a)
{
    uint32_t n = 0;
    for (; a->kind == F_AND; a = a->operands[0])
        n++;
    return n;
}

/* Returns the conjuncts of `a` that follow its prefix `common`. */
static const Formula *rest_after(Formulas *f, const Formula *a, const Formula *common)
{
    if (a == common)
        return f->true_;
    return f_and(f, rest_after(f, a->operands[0], common), a->operands[1]);
}

/* Returns the longest common prefix of two conjunctions, or NULL if there is none. */
static const Formula *common_prefix(const Formula *a, const Formula *b)
{
    uint32_t n = length_of(a), m = length_of(b);
    for (; n > m; n--)
        a = a->operands[0];
    for (; m > n; m--)
        b = b->operands[0];
    while (a != b && a->kind == F_AND && b->kind == F_AND) {
        a = a->operands[0];
        b = b->operands[0];
    }
    return a == b ? a : NULL;
}

const Formula *f_without_prefix(Formulas *f, const Formula *a, const Formula *b)
{
    const Formula *common = common_prefix(a, b);
    return common ? rest_after(f, a, common) : a;
}

/* Returns the disjunction of `a` and `b`, with their common leading conjuncts factored out: (p ∧ x)
   ∨ (p ∧ y) becomes p ∧ (x ∨ y). Path conditions are identical up to the branch where the paths
   split, so factoring keeps them small when the paths merge again. */
const Formula *f_or(Formulas *f, const Formula *a, const Formula *b)
{
    if (f_is_true(a) || f_is_false(b) || a == b)
        return a;
    if (f_is_true(b) || f_is_false(a))
        return b;
    if (known_negation(f, a) == b)
        return f->true_;
    const Formula *common = common_prefix(a, b);
    if (common)
        return f_and(f, common, f_or(f, rest_after(f, a, common), rest_after(f, b, common)));
    return connective(f, F_OR, a, b);
}

static const Formula *negate(Formulas *f, const Formula *a)
{
    switch (a->kind) {
    case F_TRUE: return f->false_;
    case F_FALSE: return f->true_;
    case F_NOT: return a->operands[0];
    case F_AND: return f_or(f, f_not(f, a->operands[0]), f_not(f, a->operands[1]));
    case F_OR: return f_and(f, f_not(f, a->operands[0]), f_not(f, a->operands[1]));
    case F_LE_ZERO: return f_less(f, f_number(f, 0), a->operands[0]);
    case F_BOOL_VAR:
    case F_EQ_ZERO: break;
    case F_SUM:
    case F_SYMBOL:
    case F_MUL:
    case F_DIV:
    case F_REM:
    case F_ITE: assert(!f_is_number(a)); /* only Boolean formulas can be negated */
    }
    return intern(f, &(Formula){.kind = F_NOT, .operands = &a, .n = 1});
}

const Formula *f_not(Formulas *f, const Formula *a)
{
    const Formula *known = known_negation(f, a);
    if (known)
        return known;
    const Formula *n = negate(f, a);
    map_put(f->arena, &f->negated, a->id + 1, (void *)(uintptr_t)n);
    map_put(f->arena, &f->negated, n->id + 1, (void *)(uintptr_t)a);
    return n;
}

/* Divides the sum `a` by the GCD of its coefficients, in order to normalise a comparison. The
   comparison is "a == 0" if `zero` is set, and "a <= 0" otherwise. Sets *unsat if the equation has
   no integer solution. */
static const Formula *divide_by_gcd(Formulas *f, const Formula *a, bool zero, bool *unsat)
{
    Wide common = 0;
    const Formula *const *operands = a->kind == F_SUM ? a->operands : &a;
    Wide one = 1, constant = a->kind == F_SUM ? a->constant : 0;
    const Wide *coeffs = a->kind == F_SUM ? a->coeffs : &one;
    uint32_t n = terms_of(a);
    for (uint32_t i = 0; i < n; i++)
        common = wide_gcd(common, coeffs[i]);
    Wide sign = zero && coeffs[0] < 0 ? -1 : 1;
    *unsat = zero && constant % common != 0;
    if (*unsat || (common == 1 && sign == 1))
        return a;
    const Formula *sum = f_number(f, sign * wide_ceil_div(constant, common));
    for (uint32_t i = 0; i < n; i++)
        sum = add_scaled(f, sum, operands[i], sign * (coeffs[i] / common));
    return sum;
}

typedef const Formula *CompareFn(Formulas *f, const Formula *a);

static const Formula *at_most_zero(Formulas *f, const Formula *a);

/* Whether the bounds of `a` alone decide "a <= 0" (if `at_most`) or "a == 0" (otherwise). */
static bool is_decided(const Formula *a, bool at_most)
{
    return a->low > 0 || (at_most ? a->high <= 0 : a->high < 0 || f_is_constant(a));
}

/* Tries to eliminate an if-then-else term from the comparison of `a` with zero. For example, `(if c
   then 1 else 0) == 0` becomes `!c`. This works if `a` is linear in a single such term and the
   bounds of each branch decide the comparison. Returns the equivalent formula, or NULL
   otherwise. */
static const Formula *simplify_ite(Formulas *f, const Formula *a, CompareFn *compare)
{
    const Formula *ite = a->kind == F_SUM && a->n == 1 ? a->operands[0] : a;
    if (ite->kind != F_ITE)
        return NULL;
    Wide coeff = a->kind == F_SUM ? a->coeffs[0] : 1;
    const Formula *rest = f_number(f, a->kind == F_SUM ? a->constant : 0), *side[2];
    bool known[2];
    for (int i = 0; i < 2; i++) {
        side[i] = add_scaled(f, rest, ite->operands[i + 1], coeff);
        known[i] = is_decided(side[i], compare == at_most_zero);
    }
    if (!known[0] && !known[1])
        return NULL;
    for (int i = 0; i < 2; i++) {
        side[i] = known[i] ? compare(f, side[i]) : simplify_ite(f, side[i], compare);
        if (!side[i])
            return NULL;
    }
    const Formula *cond = ite->operands[0], *not_cond = f_not(f, cond);
    return f_or(f, f_and(f, cond, side[0]), f_and(f, not_cond, side[1]));
}

static const Formula *at_most_zero(Formulas *f, const Formula *a)
{
    bool unsat;
    if (a->high <= 0)
        return f->true_;
    if (a->low > 0)
        return f->false_;
    const Formula *decided = simplify_ite(f, a, at_most_zero);
    if (decided)
        return decided;
    a = divide_by_gcd(f, a, false, &unsat);
    if (a->high <= 0 || a->low > 0)
        return f_bool(f, a->high <= 0);
    return intern(f, &(Formula){.kind = F_LE_ZERO, .operands = &a, .n = 1});
}

const Formula *f_le(Formulas *f, const Formula *a, const Formula *b)
{
    return at_most_zero(f, f_sub(f, a, b));
}

const Formula *f_less(Formulas *f, const Formula *a, const Formula *b)
{
    return at_most_zero(f, f_add(f, f_sub(f, a, b), f_number(f, 1)));
}

static const Formula *is_zero(Formulas *f, const Formula *d)
{
    bool unsat = false;
    if (f_is_constant(d))
        return f_bool(f, d->constant == 0);
    if (d->low > 0 || d->high < 0)
        return f->false_;
    const Formula *decided = simplify_ite(f, d, is_zero);
    if (decided)
        return decided;
    d = divide_by_gcd(f, d, true, &unsat);
    return unsat ? f->false_ : intern(f, &(Formula){.kind = F_EQ_ZERO, .operands = &d, .n = 1});
}

const Formula *f_equal(Formulas *f, const Formula *a, const Formula *b)
{
    return is_zero(f, f_sub(f, a, b));
}

const Formula *f_iff(Formulas *f, const Formula *a, const Formula *b)
{
    if (a == b)
        return f->true_;
    if (f_is_true(a) || f_is_false(a))
        return f_is_true(a) ? b : f_not(f, b);
    if (f_is_true(b) || f_is_false(b))
        return f_is_true(b) ? a : f_not(f, a);
    return f_or(f, f_and(f, a, b), f_and(f, f_not(f, a), f_not(f, b)));
}

/* ---- models -------------------------------------------------------------------------------- */

void model_set(Model *m, const Formula *of, Wide value)
{
    Wide *copy = ARENA_NEW(m->arena, Wide);
    *copy = value;
    map_put(m->arena, &m->values, of->id + 1, copy);
}

const Wide *model_get(const Model *m, const Formula *of)
{
    return map_get(&m->values, of->id + 1);
}

/* State for evaluating a formula under a model. A formula is a DAG that can have exponentially many
   paths to a subformula, so results are memoised unless the formula is small. */
typedef struct ModelEval {
    const Model *model;
    uint32_t visited;
    Arena *arena; /* holds the memory of `memo`; created on first use */
    Map memo;     /* Formula.id + 1 -> Wide */
} ModelEval;

static bool evaluate(ModelEval *c, const Formula *a, Wide *out);

static bool evaluate_sum(ModelEval *c, const Formula *a, Wide *out)
{
    Wide sum = a->constant;
    for (uint32_t i = 0; i < a->n; i++) {
        Wide v;
        if (!evaluate(c, a->operands[i], &v) || !wide_mul(v, a->coeffs[i], &v) ||
            !wide_add(sum, v, &sum))
            return false;
    }
    *out = sum;
    return true;
}

static Wide nearest_to_zero(const Formula *a)
{
    return a->low > 0 ? a->low : a->high < 0 ? a->high : 0;
}

static bool evaluate_node(ModelEval *c, const Formula *a, Wide *out)
{
    Wide x, y;
    switch (a->kind) {
    case F_SUM: return evaluate_sum(c, a, out);
    case F_SYMBOL: *out = nearest_to_zero(a); return true;
    case F_BOOL_VAR:
    case F_FALSE: *out = 0; return true;
    case F_TRUE: *out = 1; return true;
    case F_MUL:
        return evaluate(c, a->operands[0], &x) && evaluate(c, a->operands[1], &y) &&
               wide_mul(x, y, out);
    case F_DIV:
    case F_REM:
        if (!evaluate(c, a->operands[0], &x) || !evaluate(c, a->operands[1], &y))
            return false;
        *out = y == 0 ? 0 : a->kind == F_DIV ? x / y : x % y;
        return true;
    case F_ITE: return evaluate(c, a->operands[0], &x) && evaluate(c, a->operands[x ? 1 : 2], out);
    case F_AND:
    case F_OR:
        if (!evaluate(c, a->operands[0], &x))
            return false;
        *out = x;
        return (a->kind == F_OR) == (x != 0) || evaluate(c, a->operands[1], out);
    case F_NOT:
    case F_EQ_ZERO:
    case F_LE_ZERO:
        if (!evaluate(c, a->operands[0], &x))
            return false;
        *out = a->kind == F_LE_ZERO ? x <= 0 : x == 0;
        return true;
    }
    return false;
}

static bool evaluate(ModelEval *c, const Formula *a, Wide *out)
{
    enum { MEMO_THRESHOLD = 64 };
    const Wide *known = model_get(c->model, a);
    known = known ? known : map_get(&c->memo, a->id + 1);
    if (known) {
        *out = *known;
        return true;
    }
    if (!evaluate_node(c, a, out))
        return false;
    if (a->n && c->visited++ >= MEMO_THRESHOLD) {
        c->arena = c->arena ? c->arena : arena_new(0, NULL, NULL);
        Wide *copy = ARENA_NEW(c->arena, Wide);
        *copy = *out;
        map_put(c->arena, &c->memo, a->id + 1, copy);
    }
    return true;
}

bool model_value(const Model *m, const Formula *of, Wide *out)
{
    ModelEval c = {.model = m};
    bool ok = evaluate(&c, of, out);
    if (c.arena)
        arena_free(c.arena);
    return ok;
}
