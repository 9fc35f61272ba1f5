/* Translates a pattern to the condition under which it matches, and binds the names in it. */
#include "breaking/meaning.h"

#include <inttypes.h>

void mean_bind(Reader *r, const Def *d, const Term *value)
{
    const Term *other = r->either ? map_get(&r->locals, map_key(d)) : NULL;
    if (other && other != value)
        value = term_make(r->terms, TERM_OTHER, "either", (const Term *[]){other, value}, 2);
    map_put(r->arena, &r->locals, map_key(d), (void *)(uintptr_t)value);
}

const Term *mean_variable(Reader *r, Def *d)
{
    const Term *t = term_name(r->terms, arena_printf(r->arena, "variable %" PRIu32, r->level++));
    if (d)
        mean_bind(r, d, t);
    return t;
}

/* Returns the term for the field or tuple element `name` of `subject`. */
static const Term *part_of(Reader *r, const Term *subject, const char *name)
{
    return term_with(r->terms, arena_printf(r->arena, ".%s", name), subject);
}

static const Term *is_variant(Reader *r, const Pat *p, const Term *subject)
{
    if (!p->def || p->def->kind != DEF_VARIANT)
        return term_bool(r->terms, true);
    return term_with(r->terms, arena_printf(r->arena, "is %s", mean_member_name(r, p->def)),
                     subject);
}

/* Returns the condition under which `subject` matches a tuple, struct or variant pattern. */
static const Term *mean_parts(Reader *r, const Pat *p, const Term *subject)
{
    TermVec conds = {0};
    vec_push(r->arena, &conds, is_variant(r, p, subject));
    for (uint32_t i = 0; i < p->ctor.args.len; i++) {
        const Term *part = part_of(r, subject, arena_printf(r->arena, "%" PRIu32, i));
        vec_push(r->arena, &conds, mean_pattern(r, p->ctor.args.data[i], part));
    }
    for (uint32_t i = 0; i < p->ctor.fields.len; i++) {
        const PatField *f = &p->ctor.fields.data[i];
        const Term *part = part_of(r, subject, f->name.sym->text);
        if (f->pat)
            vec_push(r->arena, &conds, mean_pattern(r, f->pat, part));
        else if (f->local)
            mean_bind(r, f->local, part);
    }
    return term_and(r->terms, conds.data, conds.len);
}

static const Term *mean_alternatives(Reader *r, const Pat *p, const Term *subject)
{
    TermVec conds = {0};
    bool either = r->either;
    for (uint32_t i = 0; i < p->alt.alts.len; i++) {
        r->either = either || i > 0;
        vec_push(r->arena, &conds, mean_pattern(r, p->alt.alts.data[i], subject));
    }
    r->either = either;
    return term_or(r->terms, conds.data, conds.len);
}

static const Term *mean_range(Reader *r, const Pat *p, const Term *subject)
{
    const Term *conds[2];
    uint32_t n = 0;
    if (p->range.lo)
        conds[n++] = term_compare(r->terms, OP_GE, subject, mean_expr(r, p->range.lo), p->type);
    if (p->range.hi)
        conds[n++] = term_compare(r->terms, p->range.inclusive ? OP_LE : OP_LT, subject,
                                  mean_expr(r, p->range.hi), p->type);
    return term_and(r->terms, conds, n);
}

const Term *mean_pattern(Reader *r, Pat *p, const Term *subject)
{
    switch (p->kind) {
    case PAT_NAME:
        if (p->def && p->def->kind == DEF_LOCAL) {
            mean_bind(r, p->def, subject);
            return term_bool(r->terms, true);
        }
        return is_variant(r, p, subject);
    case PAT_LITERAL:
        return term_compare(r->terms, OP_EQ, subject, mean_expr(r, p->literal), p->type);
    case PAT_RANGE: return mean_range(r, p, subject);
    case PAT_PATH: return is_variant(r, p, subject);
    case PAT_CALL:
    case PAT_STRUCT:
    case PAT_TUPLE: return mean_parts(r, p, subject);
    case PAT_OR: return mean_alternatives(r, p, subject);
    case PAT_ERROR:
    case PAT_WILD: break;
    }
    return term_bool(r->terms, true);
}
