/* Decides implications between terms by translating them to formulas for the solver. Anything but a
   comparison with a constant becomes an uninterpreted Boolean variable. */
#include "breaking/term.h"

#include "prove/sym.h"
#include "regex/language.h"
#include "solver/solve.h"

#include <string.h>

typedef struct Reading {
    SVals syms;
    /* the quantifiers and the matches in premise and conclusion, which may imply one another */
    TermVec related;
} Reading;

static const Formula *read(Reading *r, const Term *t);

static const Formula *fact(Reading *r, const char *kind, const Term *t)
{
    return f_bool_var(r->syms.f, arena_printf(r->syms.arena, "%s%u", kind, (unsigned)t->id), NULL,
                      0);
}

/* Encodes a term as an integer for the solver. An integer literal maps to its value, a string
   literal to a unique number beyond the 64-bit range, and any other term to an unconstrained
   variable. */
static const Formula *number(Reading *r, const Term *t)
{
    Formulas *f = r->syms.f;
    if (t->kind == TERM_INT)
        return f_number(f, t->integer);
    if (t->kind == TERM_STRING)
        return f_number(f, ((Wide)1 << 80) + t->id);
    return f_symbol(f, arena_printf(r->syms.arena, "value%u", (unsigned)t->id), NULL, 0, WIDE_MIN,
                    WIDE_MAX);
}

static const Formula *real(Reading *r, const Term *t)
{
    Formulas *f = r->syms.f;
    Wide low, high;
    uint64_t bits;
    memcpy(&bits, &t->real, sizeof bits);
    if (t->kind == TERM_FLOAT)
        return f_number(f, sym_float(bits));
    type_bounds(&(HType){.kind = HT_F64}, &low, &high);
    return f_symbol(f, arena_printf(r->syms.arena, "real%u", (unsigned)t->id), NULL, 0, low, high);
}

static bool is_constant(const Term *t)
{
    return t->kind == TERM_INT || t->kind == TERM_STRING || t->kind == TERM_FLOAT;
}

static const Formula *read_equal(Reading *r, const Term *a, const Term *b)
{
    if (a->kind == TERM_FLOAT || b->kind == TERM_FLOAT)
        return float_equal(&r->syms, real(r, a), real(r, b));
    if (is_constant(a) || is_constant(b))
        return f_equal(r->syms.f, number(r, a), number(r, b));
    /* Represent the equality as an opaque Boolean variable. The operands may be floats, for which
     * == does not behave like integer equality (NaN != NaN). */
    const Formula *parts[2] = {number(r, a->id < b->id ? a : b), number(r, a->id < b->id ? b : a)};
    return f_bool_var(r->syms.f, "equal", parts, 2);
}

static const Formula *read_order(Reading *r, const Term *t)
{
    const Term *a = t->parts.data[0], *b = t->parts.data[1];
    Formulas *f = r->syms.f;
    if (a->kind == TERM_FLOAT || b->kind == TERM_FLOAT)
        return float_less(&r->syms, real(r, a), real(r, b), t->kind == TERM_LE);
    if (a->kind != TERM_INT && b->kind != TERM_INT)
        return fact(r, "order", t);
    return t->kind == TERM_LE ? f_le(f, number(r, a), number(r, b))
                              : f_less(f, number(r, a), number(r, b));
}

static const Formula *read_in(Reading *r, const Term *t)
{
    const Term *x = t->parts.data[0], *list = t->parts.data[1];
    const Formula *any = f_bool(r->syms.f, false);
    if (list->kind != TERM_LIST)
        return fact(r, "in", t);
    for (uint32_t i = 0; i < list->parts.len; i++)
        any = f_or(r->syms.f, any, read_equal(r, x, list->parts.data[i]));
    return any;
}

static const Formula *read_junction(Reading *r, const Term *t)
{
    bool all = t->kind == TERM_AND;
    const Formula *f = f_bool(r->syms.f, all);
    for (uint32_t i = 0; i < t->parts.len; i++) {
        const Formula *part = read(r, t->parts.data[i]);
        f = all ? f_and(r->syms.f, f, part) : f_or(r->syms.f, f, part);
    }
    return f;
}

static const Formula *read(Reading *r, const Term *t)
{
    Formulas *f = r->syms.f;
    switch (t->kind) {
    case TERM_TRUE:
    case TERM_FALSE: return f_bool(f, t->kind == TERM_TRUE);
    case TERM_AND:
    case TERM_OR: return read_junction(r, t);
    case TERM_NOT: return f_not(f, read(r, t->parts.data[0]));
    case TERM_EQ: return read_equal(r, t->parts.data[0], t->parts.data[1]);
    case TERM_NE: return f_not(f, read_equal(r, t->parts.data[0], t->parts.data[1]));
    case TERM_LT:
    case TERM_LE: return read_order(r, t);
    case TERM_IN: return read_in(r, t);
    case TERM_ALL:
    case TERM_ANY:
    case TERM_MATCHES: vec_push(r->syms.arena, &r->related, t); break;
    case TERM_OTHER:
    case TERM_INT:
    case TERM_FLOAT:
    case TERM_STRING:
    case TERM_LIST: break;
    }
    return fact(r, "fact", t);
}

static bool implies(Arena *a, const Term *p, const Term *q, uint32_t depth);

static const Regex *automaton(Arena *a, const Term *pattern)
{
    RegexError error;
    if (pattern->kind != TERM_STRING)
        return NULL;
    return regex_compile(a, pattern->text, (size_t)pattern->integer, &error);
}

/* Whether `p` implies `q`. Quantifiers must range over the same list, and the predicate of `p` must
   imply that of `q`. Matches must test the same string, and the pattern of `q` must accept all that
   the pattern of `p` accepts. */
static bool related_implies(Arena *a, const Term *p, const Term *q, uint32_t depth)
{
    if (p == q || p->kind != q->kind || p->parts.data[0] != q->parts.data[0])
        return false;
    const Term *from = p->parts.data[1], *to = q->parts.data[1];
    if (p->kind == TERM_MATCHES) {
        const Regex *narrow = automaton(a, from), *wide = automaton(a, to);
        return narrow && wide &&
               regex_excludes((RegexTest){narrow, false}, (RegexTest){wide, true});
    }
    return from->parts.len == 1 && to->parts.len == 1 && strcmp(from->text, "fun") == 0 &&
           strcmp(to->text, "fun") == 0 &&
           implies(a, from->parts.data[0], to->parts.data[0], depth + 1);
}

static bool implies(Arena *a, const Term *p, const Term *q, uint32_t depth)
{
    enum { MAX_DEPTH = 4, STEPS = 100000 };
    if (p == q || depth > MAX_DEPTH)
        return p == q;
    Reading r = {.syms = {.f = formulas_new(a), .arena = a}};
    Formulas *f = r.syms.f;
    const Formula *both = f_and(f, read(&r, p), f_not(f, read(&r, q)));
    for (uint32_t i = 0; i < r.related.len; i++)
        for (uint32_t k = 0; k < r.related.len; k++) {
            const Term *x = r.related.data[i], *y = r.related.data[k];
            if (related_implies(a, x, y, depth))
                both = f_and(f, both, f_or(f, f_not(f, fact(&r, "fact", x)), fact(&r, "fact", y)));
        }
    Model m = {.arena = a};
    return solve(f, both, STEPS, &m) == RESULT_UNSAT;
}

bool term_implies(const Term *p, const Term *q)
{
    Arena *a = arena_new(0, NULL, NULL);
    bool known = implies(a, p, q, 0);
    arena_free(a);
    return known;
}
