#include "breaking/term.h"

#include "util/intern.h"
#include "util/out.h"
#include "sema/types.h"

#include <assert.h>
#include <string.h>

struct Terms {
    Arena *arena;
    Interner *keys;           /* keys that encode the whole content of a term */
    VEC(const Term *) by_key; /* indexed by the Sym.id of the key */
};

Terms *terms_new(Arena *a)
{
    Terms *t = ARENA_NEW(a, Terms);
    t->arena = a;
    t->keys = interner_new(a);
    return t;
}

/* ---- making -------------------------------------------------------------------------------- */

static Sym key_of(Terms *t, const Term *model, size_t text_len)
{
    Out o = {0};
    out_char(&o, (char)model->kind);
    out_bytes(&o, (const char *)&model->integer, sizeof model->integer);
    for (uint32_t i = 0; i < model->parts.len; i++)
        out_bytes(&o, (const char *)&model->parts.data[i]->id, sizeof model->parts.data[i]->id);
    /* Append a separator and the number of operands. Otherwise the bytes of the text could be
       mistaken for further operand ids, and two different terms could get the same key. */
    out_char(&o, '\0');
    out_u64(&o, model->parts.len);
    out_char(&o, ' ');
    out_bytes(&o, model->text, text_len);
    Sym key = intern(t->keys, o.data, o.len);
    out_free(&o);
    return key;
}

/* Returns the existing term that equals `model`, or a copy of `model` if there is none. */
static const Term *unique(Terms *t, const Term *model, size_t text_len)
{
    Sym key = key_of(t, model, text_len);
    assert(key->id <= t->by_key.len);
    if (key->id < t->by_key.len)
        return t->by_key.data[key->id];
    Term *made = ARENA_NEW(t->arena, Term);
    *made = *model;
    made->id = key->id;
    made->text = arena_strndup(t->arena, model->text, text_len);
    made->parts.data = ARENA_ARRAY(t->arena, const Term *, model->parts.len);
    for (uint32_t i = 0; i < model->parts.len; i++)
        made->parts.data[i] = model->parts.data[i];
    const Term *kept = made;
    vec_push(t->arena, &t->by_key, kept);
    return kept;
}

const Term *term_string(Terms *t, const char *text, size_t len)
{
    Term model = {.kind = TERM_STRING, .text = text, .integer = (int64_t)len};
    return unique(t, &model, len);
}

const Term *term_make(Terms *t, TermKind kind, const char *text, const Term *const *parts,
                      uint32_t n)
{
    Term model = {.kind = kind, .text = text};
    model.parts.data = ARENA_ARRAY(t->arena, const Term *, n);
    model.parts.len = n;
    for (uint32_t i = 0; i < n; i++)
        model.parts.data[i] = parts[i];
    return unique(t, &model, strlen(text));
}

const Term *term_name(Terms *t, const char *text)
{
    return term_make(t, TERM_OTHER, text, NULL, 0);
}

const Term *term_with(Terms *t, const char *text, const Term *part)
{
    return term_make(t, TERM_OTHER, text, &part, 1);
}

const Term *term_variant(Terms *t, const char *name, const Term *const *payload, uint32_t n)
{
    return term_make(t, TERM_OTHER, arena_printf(t->arena, "variant %s", name), payload, n);
}

const Term *term_record(Terms *t, const Term *const *fields, uint32_t n)
{
    return term_make(t, TERM_OTHER, "record", fields, n);
}

const Term *term_int(Terms *t, int64_t v)
{
    Term model = {.kind = TERM_INT, .text = "", .integer = v};
    return unique(t, &model, 0);
}

const Term *term_float(Terms *t, double v)
{
    Term model = {.kind = TERM_FLOAT, .text = "", .real = v};
    return unique(t, &model, 0);
}

const Term *term_bool(Terms *t, bool v)
{
    return term_make(t, v ? TERM_TRUE : TERM_FALSE, "", NULL, 0);
}

/* ---- and, or ------------------------------------------------------------------------------- */

/* Inserts `x` into the parts, which are sorted by id, unless it is already there. */
static void insert_part(Arena *a, TermVec *parts, const Term *x)
{
    uint32_t at = parts->len;
    while (at > 0 && parts->data[at - 1]->id > x->id)
        at--;
    if (at > 0 && parts->data[at - 1] == x)
        return;
    vec_push(a, parts, x);
    memmove(parts->data + at + 1, parts->data + at, (parts->len - 1 - at) * sizeof *parts->data);
    parts->data[at] = x;
}

/* Builds a TERM_AND or TERM_OR with flattened, sorted and deduplicated operands. `idle` is the
   identity element (true for AND), which is dropped. `final` is the absorbing element (false for
   AND), which becomes the result. */
static const Term *junction(Terms *t, TermKind kind, const Term *const *parts, uint32_t n)
{
    TermKind idle = kind == TERM_AND ? TERM_TRUE : TERM_FALSE;
    TermKind final = kind == TERM_AND ? TERM_FALSE : TERM_TRUE;
    TermVec flat = {0};
    for (uint32_t i = 0; i < n; i++) {
        const Term *p = parts[i];
        if (p->kind == final)
            return p;
        for (uint32_t k = 0; p->kind == kind && k < p->parts.len; k++)
            insert_part(t->arena, &flat, p->parts.data[k]);
        if (p->kind != kind && p->kind != idle)
            insert_part(t->arena, &flat, p);
    }
    if (flat.len == 0)
        return term_bool(t, kind == TERM_AND);
    return flat.len == 1 ? flat.data[0] : term_make(t, kind, "", flat.data, flat.len);
}

const Term *term_and(Terms *t, const Term *const *parts, uint32_t n)
{
    return junction(t, TERM_AND, parts, n);
}

const Term *term_or(Terms *t, const Term *const *parts, uint32_t n)
{
    return junction(t, TERM_OR, parts, n);
}

/* ---- comparisons --------------------------------------------------------------------------- */

static bool is_number(const Term *t)
{
    return t->kind == TERM_INT || (t->kind == TERM_FLOAT && t->real == t->real);
}

static double real_of(const Term *t)
{
    return t->kind == TERM_INT ? (double)t->integer : t->real;
}

/* Compares two numbers. Returns -1, 0 or 1. */
static int number_order(const Term *a, const Term *b)
{
    if (a->kind == TERM_INT && b->kind == TERM_INT)
        return (a->integer > b->integer) - (a->integer < b->integer);
    return (real_of(a) > real_of(b)) - (real_of(a) < real_of(b));
}

/* Builds `a < b` or `a <= b`, folding constants. If `whole` is set, the operands are integers, and
   `a < 10` is normalised to `a <= 9`. */
static const Term *ordered(Terms *t, TermKind kind, const Term *a, const Term *b, bool whole)
{
    if (is_number(a) && is_number(b))
        return term_bool(t, number_order(a, b) < (kind == TERM_LE));
    if (whole && kind == TERM_LT && b->kind == TERM_INT && b->integer > INT64_MIN) {
        b = term_int(t, b->integer - 1);
        kind = TERM_LE;
    } else if (whole && kind == TERM_LT && a->kind == TERM_INT && a->integer < INT64_MAX) {
        a = term_int(t, a->integer + 1);
        kind = TERM_LE;
    }
    const Term *parts[2] = {a, b};
    return term_make(t, kind, "", parts, 2);
}

static const Term *equal(Terms *t, TermKind kind, const Term *a, const Term *b)
{
    if (is_number(a) && is_number(b))
        return term_bool(t, (number_order(a, b) == 0) == (kind == TERM_EQ));
    const Term *parts[2] = {a->id < b->id ? a : b, a->id < b->id ? b : a};
    return term_make(t, kind, "", parts, 2);
}

/* Simplifies `x == literal` (or `!=` if `wanted` is false): `x == true` becomes `x`, and `x == 0`
   becomes `x <= 0` for unsigned x. Returns NULL if no rule applies. */
static const Term *simpler(Terms *t, bool wanted, const Term *x, const Term *literal,
                           const Type *type)
{
    if (literal->kind == TERM_TRUE || literal->kind == TERM_FALSE)
        return (literal->kind == TERM_TRUE) == wanted ? x : term_not(t, x, false);
    if (literal->kind != TERM_INT || literal->integer != 0 || !type_is_int(type) ||
        type_is_signed(type))
        return NULL;
    return wanted ? ordered(t, TERM_LE, x, literal, true) : ordered(t, TERM_LT, literal, x, true);
}

const Term *term_compare(Terms *t, BinaryOp op, const Term *a, const Term *b, const Type *type)
{
    bool whole = type_is_int(type);
    if (op == OP_EQ || op == OP_NE) {
        const Term *x = simpler(t, op == OP_EQ, a, b, type);
        x = x ? x : simpler(t, op == OP_EQ, b, a, type);
        return x ? x : equal(t, op == OP_EQ ? TERM_EQ : TERM_NE, a, b);
    }
    switch ((int)op) {
    case OP_LT: return ordered(t, TERM_LT, a, b, whole);
    case OP_LE: return ordered(t, TERM_LE, a, b, whole);
    case OP_GT: return ordered(t, TERM_LT, b, a, whole);
    default: assert(op == OP_GE); return ordered(t, TERM_LE, b, a, whole);
    }
}

const Term *term_not(Terms *t, const Term *of, bool total)
{
    switch (of->kind) {
    case TERM_TRUE: return term_bool(t, false);
    case TERM_FALSE: return term_bool(t, true);
    case TERM_NOT: return of->parts.data[0];
    case TERM_EQ: return term_make(t, TERM_NE, "", of->parts.data, 2);
    case TERM_NE: return term_make(t, TERM_EQ, "", of->parts.data, 2);
    case TERM_LT:
    case TERM_LE:
        if (!total)
            break;
        return ordered(t, of->kind == TERM_LT ? TERM_LE : TERM_LT, of->parts.data[1],
                       of->parts.data[0], true);
    case TERM_OTHER:
    case TERM_INT:
    case TERM_FLOAT:
    case TERM_STRING:
    case TERM_AND:
    case TERM_OR:
    case TERM_IN:
    case TERM_MATCHES:
    case TERM_LIST:
    case TERM_ALL:
    case TERM_ANY: break;
    }
    return term_make(t, TERM_NOT, "", &of, 1);
}

const Term *term_choose(Terms *t, const Term *cond, bool total, const Term *yes, const Term *no)
{
    if (cond->kind == TERM_TRUE || yes == no)
        return yes;
    if (cond->kind == TERM_FALSE)
        return no;
    if (no->kind == TERM_FALSE)
        return term_and(t, (const Term *[]){cond, yes}, 2);
    if (yes->kind == TERM_TRUE)
        return term_or(t, (const Term *[]){cond, no}, 2);
    if (yes->kind == TERM_FALSE)
        return term_and(t, (const Term *[]){term_not(t, cond, total), no}, 2);
    if (no->kind == TERM_TRUE)
        return term_or(t, (const Term *[]){term_not(t, cond, total), yes}, 2);
    if (cond->kind == TERM_NOT || cond->kind == TERM_NE)
        return term_choose(t, term_not(t, cond, total), total, no, yes);
    return term_make(t, TERM_OTHER, "if", (const Term *[]){cond, yes, no}, 3);
}
