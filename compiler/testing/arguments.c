#include "testing/arguments.h"

#include "testing/mock_host.h"

#include <math.h>
#include <string.h>

enum {
    MAX_PROBED_ITEMS = 4, /* items of one collection to inspect when looking for a reusable value */
    MAX_VARIED_PARTS = 16,
    MAX_INTEGERS = 32
};

static bool chance(KnownValues *k, uint32_t percent)
{
    return random_below(&k->generator->random, 100) < percent;
}

static uint32_t below(KnownValues *k, uint32_t n)
{
    return random_below(&k->generator->random, n);
}

Sample *sample_copy(Arena *a, const Sample *s)
{
    Sample *copy = sample_new(a, s->type, s->n);
    copy->bits = s->bits;
    copy->text = s->text;
    copy->len = s->len;
    for (uint32_t i = 0; i < s->n; i++)
        copy->parts[i] = s->parts[i];
    return copy;
}

void known_values_add(KnownValues *k, Sample *s)
{
    if (s->type->kind != HT_UNIT && s->type->kind != HT_BOOL)
        k->recent[k->nrecent++ % RECENT_VALUES] = s;
}

/* ---- integers ---- */

static bool fits(const HType *t, Word v)
{
    switch ((int)t->kind) {
    case HT_I8: return (int64_t)v >= INT8_MIN && (int64_t)v <= INT8_MAX;
    case HT_I16: return (int64_t)v >= INT16_MIN && (int64_t)v <= INT16_MAX;
    case HT_I32: return (int64_t)v >= INT32_MIN && (int64_t)v <= INT32_MAX;
    case HT_U8: return v <= UINT8_MAX;
    case HT_U16: return v <= UINT16_MAX;
    case HT_U32: return v <= UINT32_MAX;
    default: return true;
    }
}

static Sample *integer(KnownValues *k, HType *t, Word v)
{
    Sample *s = sample_new(k->generator->arena, t, 0);
    s->bits = v;
    return fits(t, v) ? s : NULL;
}

static bool is_timestamp(const HType *t)
{
    return t->kind == HT_RECORD && strcmp(t->name, "prelude.Timestamp") == 0;
}

/* Whether every number in `s` is within the magnitude limit ValueGenerator.reach. Without this
   limit, a running total could be passed back as an argument again and again. It would double each
   time and soon cause uninteresting overflows. */
static bool is_in_reach(const KnownValues *k, const Sample *s)
{
    if (is_integer(s->type))
        return (is_signed_integer(s->type) ? fabs((double)(int64_t)s->bits) : (double)s->bits) <=
               k->generator->reach;
    if (s->type->kind == HT_F32 || s->type->kind == HT_F64)
        return fabs(double_of_word(s->bits)) <= k->generator->reach;
    for (uint32_t i = 0; i < s->n && !is_timestamp(s->type); i++)
        if (!is_in_reach(k, s->parts[i]))
            return false;
    return true;
}

/* ---- reusing known values ---- */

/* Returns a random part of `in` that has type `t`, or NULL if none was found. If `t` is an integer
   type, a part of any integer type is accepted. If `keys_only` is set, only map keys and set
   elements are searched. */
static Sample *find(KnownValues *k, Sample *in, const HType *t, bool keys_only)
{
    if (!keys_only && (in->type == t || (is_integer(t) && is_integer(in->type))))
        return in;
    if (!in->n)
        return NULL;
    uint32_t n = is_seq(in->type) && in->n > MAX_PROBED_ITEMS ? MAX_PROBED_ITEMS : in->n;
    uint32_t first = below(k, in->n), found = 0;
    Sample *chosen = NULL;
    for (uint32_t i = 0; i < n; i++) {
        uint32_t at = (first + i) % in->n;
        bool is_key = in->type->kind == HT_SET || (in->type->key && at % 2 == 0);
        Sample *s = find(k, in->parts[at], t, keys_only && !is_key);
        if (s && below(k, ++found) == 0)
            chosen = s;
    }
    return chosen;
}

static Sample *near_clock(KnownValues *k, const Sample *timestamp)
{
    Sample *s = sample_copy(k->generator->arena, timestamp);
    uint64_t offset_ms = random_duration_ms(&k->generator->random);
    s->parts[0] = integer(k, s->parts[0]->type,
                          chance(k, 70) ? k->now_ms + offset_ms : k->now_ms - offset_ms);
    return s;
}

/* Returns a replacement for the generated value `s`, taken from the system's state, from recent
   calls or from the clock. Returns NULL if nothing suitable is found. */
static Sample *known_value(KnownValues *k, const Sample *s)
{
    HType *t = s->type;
    uint32_t nrecent = k->nrecent < RECENT_VALUES ? k->nrecent : RECENT_VALUES;
    if (k->now_ms && is_timestamp(t) && (!k->state || chance(k, 70)))
        return near_clock(k, s);
    /* A key from the state may be reused even if it exceeds the magnitude limit
       ValueGenerator.reach, because a key is an identifier rather than a quantity. */
    Sample *found = k->state && chance(k, 40) ? find(k, k->state, t, true) : NULL;
    if (found && found->type == t) {
        k->used_large_id |= !is_in_reach(k, found);
        return found;
    }
    for (int i = 0; i < 3 && nrecent && !found && (i || chance(k, 40)); i++)
        found = find(k, k->recent[below(k, nrecent)], t, false);
    if (!found && k->state)
        found = find(k, k->state, t, false);
    if (found && is_integer(t))
        found = integer(k, t,
                        chance(k, 15)   ? below(k, 4)
                        : chance(k, 30) ? found->bits + below(k, 3) - 1
                                        : found->bits);
    return found && is_in_reach(k, found) ? found : NULL;
}

static Sample *vary(KnownValues *k, Sample *s)
{
    /* Do not replace these types: they have so few values that the generator covers them all. */
    if (s->type->kind == HT_BOOL || s->type->kind == HT_UNIT)
        return s;
    /* A compound value is replaced less often, because its parts can be replaced too. */
    bool is_compound = s->n > 1 || is_seq(s->type) || s->type->kind == HT_VARIANT;
    Sample *known = chance(k, k->reuse_percent / (is_compound ? 2 : 1)) ? known_value(k, s) : NULL;
    if (known || !s->n || s->type->json.raw)
        return known ? known : s;
    Sample *copy = sample_copy(k->generator->arena, s);
    for (uint32_t i = 0; i < s->n && i < MAX_VARIED_PARTS; i++)
        copy->parts[i] = vary(k, s->parts[i]);
    return copy;
}

void arguments_reuse(KnownValues *k, Sample **args, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        Sample *s = vary(k, args[i]);
        if (s != args[i] && sample_is_valid(k->generator->ev, s))
            args[i] = s;
    }
}

/* ---- solving comparisons ---- */

typedef struct Integers {
    const Sample *items[MAX_INTEGERS];
    uint32_t n;
} Integers;

/* Collects the integers in `s` that equal one of the operands of the comparison `c`. If `c` is
   NULL, collects all integers in `s`. */
static void collect(Integers *all, const Sample *s, const Comparison *c)
{
    if (is_integer(s->type) && (!c || s->bits == c->left || s->bits == c->right))
        all->items[all->n++] = s;
    for (uint32_t i = 0; i < s->n && all->n < MAX_INTEGERS; i++)
        collect(all, s->parts[i], c);
}

static Sample *substitute(Arena *a, Sample *in, const Sample *old, Sample *by)
{
    Sample *result = in == old ? by : in;
    for (uint32_t i = 0; i < in->n; i++) {
        Sample *part = substitute(a, in->parts[i], old, by);
        if (part == in->parts[i])
            continue;
        result = result == in ? sample_copy(a, in) : result;
        result->parts[i] = part;
    }
    return result;
}

static bool is_constant(const HExpr *e)
{
    return e->kind == HX_CONST || e->kind == HX_GLOBAL;
}

/* Whether arguments_solve may exceed the magnitude limit ValueGenerator.reach in order to make the
   two operands of `c` equal. `is_left` says which operand came from an argument. Exceeding the
   limit is allowed if the other operand is a constant or looks like a timestamp, or if `c` is `==`
   or `!=`. */
static bool is_demanded(const KnownValues *k, const Comparison *c, bool is_left)
{
    const HExpr *e = c->expr;
    Word target = is_left ? c->right : c->left;
    return is_constant(is_left ? e->binary.right : e->binary.left) || e->binary.op == HB_EQ ||
           e->binary.op == HB_NE || (k->now_ms && target / 2 < k->now_ms && target > k->now_ms / 2);
}

bool arguments_solve(KnownValues *k, const Comparison *c, Sample **args, uint32_t n)
{
    Integers all = {0};
    for (uint32_t i = 0; i < n && all.n < MAX_INTEGERS; i++)
        collect(&all, args[i], c);
    bool is_operand = all.n > 0;
    for (uint32_t i = 0; !is_operand && i < n && all.n < MAX_INTEGERS; i++)
        collect(&all, args[i], NULL);
    if (!all.n)
        return false;
    /* Pick the integer to change. If no argument equals an operand, assume that the chosen integer
       is added into one of the operands, and pick that side at random. */
    const Sample *old = all.items[below(k, all.n)];
    bool is_left = is_operand ? old->bits == c->left : chance(k, 50);
    Word exact = old->bits + (is_left ? c->right - c->left : c->left - c->right);
    Word v = chance(k, 50) ? exact : chance(k, 50) ? exact + 1 : exact - 1;
    bool wrapped = (v ^ exact) >> 63;
    Sample *by = v == old->bits ? NULL : integer(k, old->type, v);
    bool may_exceed = is_operand && !wrapped && is_demanded(k, c, is_left);
    if (!by || !(may_exceed || is_in_reach(k, by)))
        return false;
    k->used_large_id |= !is_in_reach(k, by) && !is_constant(c->expr->binary.left) &&
                        !is_constant(c->expr->binary.right);
    for (uint32_t i = 0; i < n; i++) {
        Sample *s = substitute(k->generator->arena, args[i], old, by);
        if (s == args[i])
            continue;
        if (!sample_is_valid(k->generator->ev, s))
            return false;
        args[i] = s;
        return true;
    }
    return false;
}
