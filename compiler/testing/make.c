#include "testing/make.h"

#include "hir/walk.h"

#include <assert.h>
#include <float.h>
#include <math.h>
#include <string.h>

enum { MOST_TRIES = 60, MOST_ROUNDS = 8, MOST_DEPTH = 4, NARROW = 1000 };
enum { MOST_BYTES = 100000, MOST_ITEMS = 1000 }; /* if a constraint wants so many */

/* splitmix64, by Sebastiano Vigna: https://prng.di.unimi.it/splitmix64.c */
uint64_t random_next(uint64_t *state)
{
    uint64_t z = *state += UINT64_C(0x9E3779B97F4A7C15);
    z = (z ^ z >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ z >> 27) * UINT64_C(0x94D049BB133111EB);
    return z ^ z >> 31;
}

uint32_t random_below(uint64_t *state, uint32_t n)
{
    assert(n);
    return (uint32_t)((random_next(state) >> 32) * n >> 32);
}

/* ---- numbers ---- */

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static bool is_number(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_F64;
}

static Range range_of(const HType *t)
{
    switch ((int)t->kind) {
    case HT_I8: return (Range){INT8_MIN, INT8_MAX};
    case HT_I16: return (Range){INT16_MIN, INT16_MAX};
    case HT_I32: return (Range){INT32_MIN, INT32_MAX};
    case HT_I64: return (Range){-0x1p63, 0x1p63};
    case HT_U8: return (Range){0, UINT8_MAX};
    case HT_U16: return (Range){0, UINT16_MAX};
    case HT_U32: return (Range){0, UINT32_MAX};
    case HT_U64: return (Range){0, 0x1p64};
    case HT_F32: return (Range){-FLT_MAX, FLT_MAX};
    default: return (Range){-DBL_MAX, DBL_MAX};
    }
}

/* 2^63 and 2^64 stand for the greatest integers, which a double cannot hold. */
static Word word_of_number(const HType *t, double v)
{
    if (t->kind == HT_F32)
        return word_of_double((double)(float)v);
    if (t->kind == HT_F64)
        return word_of_double(v);
    if (t->kind >= HT_U8)
        return v >= 0x1p64 ? UINT64_MAX : (Word)v;
    return (Word)(v >= 0x1p63 ? INT64_MAX : (int64_t)v);
}

static double number_of_word(const HType *t, Word w)
{
    return is_float(t) ? double_of_word(w) : t->kind >= HT_U8 ? (double)w : (double)(int64_t)w;
}

static Range in_reach(const ValueGenerator *m, Range r)
{
    r.hi = fmin(r.hi, fmax(m->reach, r.lo + (r.lo > 0 ? m->reach : 0)));
    r.lo = fmax(r.lo, fmin(-m->reach, r.hi));
    return r;
}

/* Prefers the ends of the range, zero, small numbers, and those that occurred before. */
static double pick(ValueGenerator *m, const HType *t, Range r)
{
    uint64_t *random = &m->random;
    double v = r.lo;
    r = in_reach(m, r);
    uint32_t seen = m->seen.nwords < MADE_KEPT ? m->seen.nwords : MADE_KEPT;
    switch (random_below(random, 8)) {
    case 0: v = r.lo; break;
    case 1: v = r.hi; break;
    case 2: v = 0; break;
    case 3: v = fmax(r.lo, 0) + random_below(random, 16); break;
    case 4:
    case 5:
        if (seen)
            v = number_of_word(t, m->seen.words[random_below(random, seen)]);
        break;
    default: { /* small numbers as often as large ones; in a narrow range, all equally often */
        double unit = (double)(random_next(random) >> 11) * 0x1p-53, width = r.hi - r.lo;
        if (width <= NARROW && !is_float(t) && random_below(random, 2)) {
            v = r.lo + floor(unit * (width + 1));
            break;
        }
        v = (r.lo > 0 || r.hi < 0 ? r.lo : 0) + expm1(unit * log1p(width));
        v = r.lo < 0 && random_below(random, 2) ? -v : v;
    }
    }
    if (!is_float(t))
        v = floor(v);
    return v >= r.lo && v <= r.hi ? v : r.lo + floor((r.hi - r.lo) / 2);
}

/* ---- texts ---- */

static Sample *make_text(ValueGenerator *m, HType *t, Range length)
{
    static const char *const letters[] = {"a", "b", "c", "1", " ", "é", "-", "Z"};
    Sample *s = sample_new(m->arena, t, 0);
    uint32_t seen = m->seen.ntexts < MADE_KEPT ? m->seen.ntexts : MADE_KEPT;
    if (seen && random_below(&m->random, 2)) {
        const Sample *old = m->seen.texts[random_below(&m->random, seen)];
        if (old->len >= length.lo && old->len <= length.hi) {
            s->text = old->text;
            s->len = old->len;
            return s;
        }
    }
    double most = fmin(length.hi, length.lo + m->size);
    uint32_t want = (uint32_t)length.lo;
    want += random_below(&m->random, (uint32_t)(most - length.lo) + 1);
    Out o = {.arena = m->arena};
    while (o.len < want) {
        const char *c = letters[random_below(&m->random, random_below(&m->random, 4) ? 3 : 8)];
        out_str(&o, o.len + strlen(c) <= want ? c : "a");
    }
    s->text = o.len ? o.data : "";
    s->len = (uint32_t)o.len;
    return s;
}

/* ---- what the rules of a record leave open ---- */

typedef struct Solving {
    ValueGenerator *m;
    const Rules *rules;
    uint32_t n;      /* leaves */
    Range *ranges;   /* of the values, then of the lengths */
    uint64_t *cases; /* the allowed cases, a bit each; of 64 and more only the first are used */
    const Rule **texts;
    VEC(const Rule *) most;
    VEC(uint32_t) *most_of; /* for each range, the positions of the rules in `most` that use it */
    uint32_t depth;
} Solving;

/* Whether a value that keeps the rule as far as it is known may still break it. */
static bool is_vague(const Rule *r)
{
    if (r->kind == RULE_OTHER)
        return true;
    for (uint32_t i = 0; r->kind == RULE_ALL && i < r->parts.len; i++)
        if (is_vague(r->parts.data[i]))
            return true;
    return false;
}

/* Prefers an alternative that is known in full. */
static const Rule *choose(Solving *s, const Rule *any)
{
    const Rule *r = NULL;
    for (int i = 0; i < 4 && (!r || is_vague(r)); i++)
        r = any->parts.data[random_below(&s->m->random, any->parts.len)];
    return r;
}

static bool apply(Solving *s, const Rule *r)
{
    switch (r->kind) {
    case RULE_ALL:
        for (uint32_t i = 0; i < r->parts.len; i++)
            if (!apply(s, r->parts.data[i]))
                return false;
        return true;
    case RULE_ANY: return apply(s, choose(s, r));
    case RULE_MOST: vec_push(s->m->arena, &s->most, r); return true;
    case RULE_CASE: {
        uint64_t bit = r->case_ < 64 ? UINT64_C(1) << r->case_ : 0;
        s->cases[r->of] &= r->negated ? ~bit : bit;
        return s->cases[r->of] != 0;
    }
    case RULE_TEXT: s->texts[r->of] = r; return true;
    case RULE_OTHER: return true;
    }
    return true;
}

static double least(const Range *r, double times)
{
    return times > 0 ? times * r->lo : times * r->hi;
}

/* Returns the least sum of a rule without one of its terms. It is not the difference of two sums,
   because a range such as that of UInt64 would swallow small numbers. */
static double least_without(const Solving *s, const Rule *r, uint32_t term)
{
    double sum = r->plus;
    for (uint32_t i = 0; i < r->terms.len; i++)
        if (i != term)
            sum += least(&s->ranges[r->terms.data[i].of], r->terms.data[i].times);
    return sum;
}

/* Narrows the ranges so that the sum of a rule can be at most 0. */
static bool narrow(Solving *s, const Rule *r, bool *changed)
{
    for (uint32_t i = 0; i < r->terms.len; i++) {
        const RuleTerm *t = &r->terms.data[i];
        Range *x = &s->ranges[t->of];
        bool whole = t->of >= s->n || !is_float(s->rules->leaves.data[t->of]);
        double end = -least_without(s, r, i) / t->times;
        if (r->strict)
            end -= copysign(fmax(fabs(end), 1) * 1e-9, t->times);
        if (t->times > 0 && end < x->hi) {
            x->hi = whole ? floor(end) : end;
            *changed = true;
        } else if (t->times < 0 && end > x->lo) {
            x->lo = whole ? ceil(end) : end;
            *changed = true;
        }
        if (!(x->lo <= x->hi))
            return false;
    }
    return r->terms.len || r->plus <= 0;
}

static bool narrow_all(Solving *s)
{
    bool changed = true;
    for (int round = 0; changed && round < MOST_ROUNDS; round++) {
        changed = false;
        for (uint32_t i = 0; i < s->most.len; i++)
            if (!narrow(s, s->most.data[i], &changed))
                return false;
    }
    return true;
}

/* Narrows what the rules with the number i relate to it, and if need be everything. */
static bool narrow_around(Solving *s, uint32_t i)
{
    bool changed = false;
    for (uint32_t k = 0; k < s->most_of[i].len; k++)
        if (!narrow(s, s->most.data[s->most_of[i].data[k]], &changed))
            return false;
    return !changed || narrow_all(s);
}

static bool fix_number(Solving *s, uint32_t i)
{
    HType *t = s->rules->leaves.data[i % s->n];
    Range *r = &s->ranges[i];
    if (i < s->n) {
        if (!is_number(t))
            return true;
        r->lo = r->hi = pick(s->m, t, *r);
    } else if (r->lo > 0 || r->hi < s->m->size) { /* a rule speaks of the length */
        double most = fmin(r->hi, r->lo + s->m->size);
        r->lo = r->hi = r->lo + random_below(&s->m->random, (uint32_t)(most - r->lo) + 1);
    }
    return narrow_around(s, i);
}

/* Finds the limits before anything is chosen. */
static bool begin(Solving *s)
{
    Arena *a = s->m->arena;
    s->n = s->rules->leaves.len;
    s->ranges = ARENA_ARRAY(a, Range, 2 * s->n);
    s->cases = ARENA_ARRAY(a, uint64_t, s->n);
    s->texts = ARENA_ARRAY(a, const Rule *, s->n);
    for (uint32_t i = 0; i < s->n; i++) {
        const HType *t = s->rules->leaves.data[i];
        uint32_t cases = t->kind == HT_BOOL ? 2 : t->kind == HT_VARIANT ? t->cases.len : 64;
        s->ranges[i] = range_of(t);
        s->ranges[s->n + i] = (Range){0, t->kind == HT_STRING ? MOST_BYTES : MOST_ITEMS};
        s->cases[i] = cases >= 64 ? UINT64_MAX : (UINT64_C(1) << cases) - 1;
    }
    return apply(s, s->rules->all) && narrow_all(s);
}

bool make_limits(ValueGenerator *m, const Rules *rules, Range *ranges, uint64_t *cases)
{
    Solving s = {.m = m, .rules = rules};
    if (!begin(&s))
        return false;
    for (uint32_t i = 0; i < s.n; i++) {
        s.ranges[i] = in_reach(m, s.ranges[i]);
        if (!narrow_all(&s))
            return false;
    }
    memcpy(ranges, s.ranges, s.n * sizeof *ranges);
    memcpy(cases, s.cases, s.n * sizeof *cases);
    return true;
}

/* Chooses the numbers one after the other, beginning anywhere, and narrows what is left. Lengths
   come first, so that they are not made long to fit a great number. */
static bool solve(Solving *s)
{
    Arena *a = s->m->arena;
    if (!begin(s))
        return false;
    s->most_of = arena_alloc(a, 2 * s->n * sizeof *s->most_of);
    for (uint32_t i = 0; i < s->most.len; i++)
        for (uint32_t k = 0; k < s->most.data[i]->terms.len; k++)
            vec_push(a, &s->most_of[s->most.data[i]->terms.data[k].of], i);
    uint32_t first = s->n ? random_below(&s->m->random, s->n) : 0;
    for (uint32_t i = 0; i < s->n; i++)
        if (!fix_number(s, s->n + (first + i) % s->n))
            return false;
    for (uint32_t i = 0; i < s->n; i++)
        if (!fix_number(s, (first + i) % s->n))
            return false;
    return true;
}

/* ---- building ---- */

static Sample *attempt(ValueGenerator *m, HType *t, uint32_t depth);

static Sample *make_items(ValueGenerator *m, HType *t, Range length, uint32_t depth)
{
    uint32_t width = t->key ? 2 : 1;
    double most = fmin(length.hi, length.lo + (depth < MOST_DEPTH ? m->size : 0));
    uint32_t n = (uint32_t)length.lo;
    n += random_below(&m->random, (uint32_t)(most - length.lo) + 1);
    Sample *s = sample_new(m->arena, t, n * width);
    for (uint32_t i = 0; i < s->n; i++) {
        s->parts[i] = attempt(m, t->key && i % 2 == 0 ? t->key : t->elem, depth + 1);
        if (!s->parts[i])
            return NULL;
    }
    return s;
}

static uint32_t choose_case(ValueGenerator *m, const HType *t, uint64_t allowed, uint32_t depth)
{
    uint32_t n = t->cases.len < 64 ? t->cases.len : 64;
    uint32_t first = random_below(&m->random, n), c = first;
    for (uint32_t i = 0; i < n; i++) {
        uint32_t at = (first + i) % n;
        if (!(allowed >> at & 1))
            continue;
        c = at;
        if (depth < MOST_DEPTH || !t->cases.data[at].fields.len)
            break;
    }
    return c;
}

static Sample *make_variant(ValueGenerator *m, HType *t, uint64_t allowed, uint32_t depth)
{
    uint32_t c = choose_case(m, t, allowed, depth);
    const HCase *chosen = &t->cases.data[c];
    Sample *s = sample_new(m->arena, t, chosen->fields.len);
    s->bits = c;
    for (uint32_t i = 0; i < s->n; i++)
        if (!(s->parts[i] = attempt(m, chosen->fields.data[i].type, depth + 1)))
            return NULL;
    return s;
}

static Sample *make_leaf(ValueGenerator *m, HType *t, const Solving *s, uint32_t leaf,
                         uint32_t depth)
{
    Range length = s ? s->ranges[s->n + leaf] : (Range){0, UINT32_MAX};
    uint64_t allowed = s ? s->cases[leaf] : UINT64_MAX;
    if (t->kind == HT_VARIANT)
        return make_variant(m, t, allowed, depth);
    if (t->kind == HT_LIST || t->kind == HT_SET || t->kind == HT_MAP)
        return make_items(m, t, length, depth);
    if (t->kind == HT_STRING && !(s && s->texts[leaf]))
        return make_text(m, t, length);
    Sample *v = sample_new(m->arena, t, 0);
    if (t->kind == HT_STRING) {
        v->text = s->texts[leaf]->text;
        v->len = s->texts[leaf]->len;
    } else if (t->kind == HT_BOOL) {
        v->bits = (allowed & 3) == 3 ? random_below(&m->random, 2) : (allowed & 2) != 0;
    } else if (t->kind == HT_CHAR) {
        v->bits = (Word) "ab1 Z"[random_below(&m->random, 5)];
    } else if (is_number(t)) {
        v->bits = word_of_number(t, s ? s->ranges[leaf].lo : pick(m, t, range_of(t)));
    }
    return v;
}

static Sample *build(ValueGenerator *m, HType *t, const Solving *s, uint32_t leaf)
{
    if (t->kind != HT_RECORD)
        return make_leaf(m, t, s, leaf, s->depth);
    Sample *v = sample_new(m->arena, t, t->fields.len);
    for (uint32_t i = 0; i < v->n; i++) {
        if (!(v->parts[i] = build(m, t->fields.data[i].type, s, leaf)))
            return NULL;
        leaf += rule_leaves(t->fields.data[i].type);
    }
    return v;
}

static Sample *attempt(ValueGenerator *m, HType *t, uint32_t depth)
{
    if (t->kind != HT_RECORD)
        return make_leaf(m, t, NULL, 0, depth);
    Rules *rules = map_get(&m->rules, map_key(t));
    if (!rules) {
        rules = rules_of(m->arena, m->ev, t);
        map_put(m->arena, &m->rules, map_key(t), rules);
    }
    for (int i = 0; i < MOST_TRIES; i++) {
        Solving s = {.m = m, .rules = rules, .depth = depth};
        if (solve(&s))
            return build(m, t, &s, 0);
    }
    return NULL;
}

/* `inside` is where the search is, innermost first, since types can contain themselves. */
typedef struct Inside {
    const HType *type;
    const struct Inside *outer;
} Inside;

static bool has_system(const HType *t, const Inside *outer)
{
    const Inside here = {t, outer};
    bool found = false;
    for (const Inside *i = outer; i; i = i->outer)
        if (i->type == t)
            return false;
    if (t->kind == HT_RECORD && t->origin == HR_SYSTEM)
        return true;
    if (t->elem)
        found = has_system(t->elem, &here);
    for (uint32_t i = 0; t->kind == HT_RECORD && !found && i < t->fields.len; i++)
        found = has_system(t->fields.data[i].type, &here);
    for (uint32_t i = 0; t->kind == HT_VARIANT && !found && i < t->cases.len; i++)
        for (uint32_t k = 0; !found && k < t->cases.data[i].fields.len; k++)
            found = has_system(t->cases.data[i].fields.data[k].type, &here);
    return found;
}

bool can_make(const HType *t)
{
    return !t->has_fun && t->kind != HT_FUN && !has_system(t, NULL);
}

bool make_is_valid(Eval *ev, const Sample *s)
{
    EvalViolations violations = {0};
    return !s->type->validated ||
           (eval_validate(ev, sample_value(ev, s), NULL, &violations) && !violations.items.len);
}

Sample *generate_value(ValueGenerator *m, HType *t)
{
    assert(!t->has_fun);
    for (int i = 0; i < MOST_TRIES && m->left; i++) {
        m->left--;
        Sample *s = attempt(m, t, 0);
        if (s && make_is_valid(m->ev, s))
            return s;
    }
    return NULL;
}

Sample *make_parts(ValueGenerator *m, HType *t)
{
    if (t->kind != HT_RECORD)
        return make_leaf(m, t, NULL, 0, 0);
    Sample *s = sample_new(m->arena, t, t->fields.len);
    for (uint32_t i = 0; i < s->n; i++)
        if (!(s->parts[i] = generate_value(m, t->fields.data[i].type)))
            return NULL;
    return s;
}

/* Returns the type of the first argument that could not be made, or NULL. */
static const HType *attempt_arguments(ValueGenerator *m, const HFunc *f, uint32_t first,
                                      const Rules *rules, Sample **args)
{
    Solving s = {.m = m, .rules = rules};
    bool solved = solve(&s);
    for (uint32_t i = first, leaf = 0; i < f->nparams; i++) {
        HType *t = f->locals.data[i]->type;
        args[i - first] = solved ? build(m, t, &s, leaf) : generate_value(m, t);
        if (!args[i - first] || !make_is_valid(m->ev, args[i - first]))
            return t;
        leaf += rule_leaves(t);
    }
    return NULL;
}

const HType *generate_arguments(ValueGenerator *m, const HFunc *f, uint32_t first, Sample **args)
{
    Rules *rules = map_get(&m->rules, map_key(f));
    const HType *missing = NULL;
    if (!rules) {
        rules = rules_of_call(m->arena, m->ev, f, first);
        map_put(m->arena, &m->rules, map_key(f), rules);
    }
    if (!rules->leaves.len)
        return NULL;
    for (int i = 0; i < MOST_TRIES && m->left; i++) {
        m->left--;
        missing = attempt_arguments(m, f, first, rules, args);
        if (!missing)
            return NULL;
    }
    return missing ? missing : f->locals.data[first]->type;
}

/* ---- what occurred before ---- */

static void remember_number(ValueGenerator *m, Word w)
{
    m->seen.words[m->seen.nwords++ % MADE_KEPT] = w;
}

void generator_add_constants(ValueGenerator *m, const Sample *s)
{
    if (s->type->kind == HT_STRING && s->len)
        m->seen.texts[m->seen.ntexts++ % MADE_KEPT] = s;
    else if (is_number(s->type) && !is_float(s->type))
        remember_number(m, s->bits);
    for (uint32_t i = 0; i < s->n; i++)
        generator_add_constants(m, s->parts[i]);
}

static void remember_constant(void *user, HExpr **e)
{
    ValueGenerator *m = user;
    if ((*e)->kind == HX_CONST && is_number((*e)->type) && !is_float((*e)->type)) {
        remember_number(m, (*e)->bits);
        remember_number(m, (*e)->bits + 1);
    } else if ((*e)->kind == HX_STRING) {
        Sample *s = sample_new(m->arena, (*e)->type, 0);
        s->text = (*e)->str.text;
        s->len = (*e)->str.len;
        generator_add_constants(m, s);
    }
}

void make_remember_function(ValueGenerator *m, HFunc *f)
{
    hir_block_exprs(&f->body, remember_constant, m);
}
