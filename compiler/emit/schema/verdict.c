/* Evaluates conditions on constants. The schema needs that for the values that a validator never
   sees as such: the default of a missing key, and the floats that are written as strings. */
#include "emit/schema/condition.h"

#include "regex/regex.h"

#include <assert.h>
#include <math.h>
#include <string.h>

double float_of_constant(const HExpr *constant)
{
    double value;
    memcpy(&value, &constant->bits, sizeof value);
    return value;
}

static Verdict verdict_of(bool holds)
{
    return holds ? VERDICT_YES : VERDICT_NO;
}

/* `order` is negative, zero or positive, like the result of strcmp. */
static bool is_in_order(HBinary op, int order)
{
    if (op == HB_EQ || op == HB_NE)
        return (order == 0) == (op == HB_EQ);
    if (op == HB_LT || op == HB_GE)
        return (order < 0) == (op == HB_LT);
    return (order > 0) == (op == HB_GT);
}

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

static bool occurs_at(const HExpr *text, const HExpr *part, uint64_t offset)
{
    return offset <= text->str.len && part->str.len <= text->str.len - offset &&
           (!part->str.len || memcmp(text->str.text + offset, part->str.text, part->str.len) == 0);
}

static bool occurs(const HExpr *text, const HExpr *part)
{
    for (uint32_t i = 0; i <= text->str.len; i++)
        if (occurs_at(text, part, i))
            return true;
    return false;
}

static bool compare(const HExpr *a, HBinary op, const HExpr *b)
{
    if (a->kind == HX_STRING)
        return is_in_order(op, a->str.len != b->str.len || !occurs_at(a, b, 0));
    if (is_float_type(a->type)) {
        double x = float_of_constant(a), y = float_of_constant(b);
        return isnan(x) || isnan(y) ? op == HB_NE : is_in_order(op, ORDER(x, y));
    }
    return is_in_order(op, is_signed_type(a->type) ? ORDER((int64_t)a->bits, (int64_t)b->bits)
                                                   : ORDER(a->bits, b->bits));
}

static uint64_t length_of(const HExpr *value, CondKind measure)
{
    if (value->kind != HX_STRING)
        return value->make.args.len / (value->kind == HX_MAP ? 2 : 1);
    uint64_t length = 0;
    for (uint32_t i = 0; i < value->str.len; i++)
        length += measure == COND_LENGTH || (value->str.text[i] & 0xc0) != 0x80;
    return length;
}

static bool is_multiple(const HExpr *value, uint64_t divisor)
{
    bool is_negative = is_signed_type(value->type) && (int64_t)value->bits < 0;
    return (is_negative ? -value->bits : value->bits) % divisor == 0;
}

static const HExpr *unwrapped(const HExpr *value)
{
    while (value->kind == HX_RECORD && value->make.args.len == 1)
        value = value->make.args.data[0];
    return value;
}

static bool has_key(const HExpr *map, const HExpr *key)
{
    for (uint32_t i = 0; i < map->make.args.len; i += 2)
        if (compare(unwrapped(map->make.args.data[i]), HB_EQ, key))
            return true;
    return false;
}

static Verdict is_unique(const HExpr *list)
{
    for (uint32_t i = 1; i < list->make.args.len; i++) {
        const HExpr *item = unwrapped(list->make.args.data[i]);
        if (item->kind != HX_CONST && item->kind != HX_STRING)
            return VERDICT_UNKNOWN;
        for (uint32_t j = 0; j < i; j++)
            if (compare(item, HB_EQ, unwrapped(list->make.args.data[j])))
                return VERDICT_NO;
    }
    return VERDICT_YES;
}

/* The constant that the atoms are evaluated on. */
typedef struct Given {
    const Part *part;
    const HExpr *value;
    /* If not NULL, `value` is a collection, and the atoms are about this element or entry of it. */
    HExpr *const *item;
} Given;

/* Returns NULL if `part` is outside the given value, or in a payload that it does not have. */
static const HExpr *value_at(const Given *g, const Part *part)
{
    if (!part)
        return NULL;
    if (g->item && part->parent == g->part)
        return g->item[g->value->kind == HX_MAP && part->step == PART_ITEM];
    if (part == g->part)
        return g->item ? NULL : g->value;
    const HExpr *outer = value_at(g, part->parent);
    bool has_part = outer && (outer->kind == HX_RECORD ||
                              (outer->kind == HX_VARIANT && outer->make.case_ == part->step >> 32));
    return has_part ? outer->make.args.data[(uint32_t)part->step] : NULL;
}

static Verdict evaluate(const Given *g, const Cond *c);

static Verdict holds_for_all(const Cond *c, const HExpr *collection)
{
    Verdict all = VERDICT_YES;
    for (uint32_t i = 0; i < collection->make.args.len; i += collection->kind == HX_MAP ? 2 : 1) {
        Given g = {c->part, collection, &collection->make.args.data[i]};
        Verdict one = evaluate(&g, c->left);
        all = one < all ? one : all;
    }
    return all;
}

static Verdict test(const Cond *c, const HExpr *v)
{
    switch (c->kind) {
    case COND_CASE: return verdict_of(v->make.case_ == c->number);
    case COND_COMPARE: return verdict_of(compare(v, c->op, c->constant));
    case COND_LENGTH:
    case COND_CHAR_COUNT:
        return verdict_of(is_in_order(c->op, ORDER(length_of(v, c->kind), c->number)));
    case COND_MULTIPLE: return verdict_of(is_multiple(v, c->number));
    case COND_FINITE: return verdict_of(isfinite(float_of_constant(v)));
    case COND_NAN: return verdict_of(isnan(float_of_constant(v)));
    case COND_PREFIX: return verdict_of(occurs_at(v, c->constant, 0));
    case COND_SUFFIX:
        return verdict_of(occurs_at(v, c->constant, (uint64_t)v->str.len - c->constant->str.len));
    case COND_SUBSTRING: return verdict_of(occurs(v, c->constant));
    case COND_MATCHES:
        return verdict_of(regex_matches(c->constant->str.regex, v->str.text, v->str.len));
    case COND_HAS_KEY: return verdict_of(has_key(v, c->constant));
    case COND_UNIQUE: return is_unique(v);
    default: assert(c->kind == COND_ALL); return holds_for_all(c, v);
    }
}

static Verdict evaluate(const Given *g, const Cond *c)
{
    if (c->kind == COND_TRUE || c->kind == COND_FALSE)
        return verdict_of(c->kind == COND_TRUE);
    if (c->kind == COND_AND || c->kind == COND_OR) {
        Verdict left = evaluate(g, c->left), right = evaluate(g, c->right);
        return (left < right) == (c->kind == COND_AND) ? left : right;
    }
    const HExpr *value = value_at(g, c->part);
    Verdict verdict = value ? test(c, value) : VERDICT_UNKNOWN;
    return c->negated ? (Verdict)(VERDICT_YES - verdict) : verdict;
}

Verdict cond_verdict(const Cond *c, const Part *part, const HExpr *value)
{
    return evaluate(&(Given){part, value, NULL}, c);
}
