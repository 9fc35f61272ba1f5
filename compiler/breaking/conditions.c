/* Decides whether two versions of a condition accept the same values. If they do not, finds the
 * edit that caused the difference. */
#include "breaking/inner.h"

#include <inttypes.h>

/* ---- reading ------------------------------------------------------------------------------- */

static Reader reader_of(const Comparison *c, bool is_new, ReadMode mode)
{
    return reader_new(is_new ? c->after : c->before, c->terms,
                      is_new ? c->new_values : c->old_values, c->renames, mode);
}

static const Term *parameter(Reader *r, uint32_t i)
{
    return term_name(r->terms, arena_printf(r->arena, "parameter %" PRIu32, i));
}

static const Term *mean_declaration(Reader *r, Def *d)
{
    if (d->kind == DEF_FIELD)
        return d->field->decl && d->field->decl->value ? mean_alone(r, d->field->decl->value)
                                                       : mean_default(r, d->field);
    if (d->kind == DEF_CONST)
        return d->constant->decl && d->constant->decl->value
                   ? mean_alone(r, d->constant->decl->value)
                   : term_name(r->terms, d->name->text);
    if (!d->fun->body)
        return term_name(r->terms, d->name->text);
    const Term **params = ARENA_ARRAY(r->arena, const Term *, d->fun->params.len);
    for (uint32_t i = 0; i < d->fun->params.len; i++)
        params[i] = parameter(r, i);
    return mean_body(r, d->fun, NULL, params, d->fun->params.len);
}

/* Appends what is known about every `value` of type `t`: the constraints of a gene, the state laws
   of a system, and the same for their fields, down to `depth` levels. */
static void add_validity(Reader *r, const Type *t, const Term *value, uint32_t depth, TermVec *out)
{
    const TypeInfo *info = t ? sema_info(t) : NULL;
    if (!info)
        return;
    for (const TypeInfo *of = info; of; of = of->extends ? sema_info(of->extends) : NULL)
        for (uint32_t i = 0; i < of->constraints.len; i++) {
            const FunInfo *f = of->constraints.data[i]->fun;
            const Term *holds = f && f->body ? mean_body(r, f, value, NULL, 0) : NULL;
            if (holds)
                vec_push(r->arena, out, holds);
        }
    for (uint32_t i = 0; info->is_system && i < info->laws.len; i++) {
        const LawInfo *l = info->laws.data[i];
        if (!l->fun || !l->fun->body || l->params.len || l->temporal || l->two_state)
            continue;
        const Term *holds = mean_body(r, l->fun, value, NULL, 0);
        vec_push(r->arena, out, holds);
    }
    for (uint32_t i = 0; depth && i < info->fields.len; i++) {
        const FieldInfo *f = &info->fields.data[i];
        const Term *part =
            term_with(r->terms, arena_printf(r->arena, ".%s", mean_member_name(r, f->def)), value);
        add_validity(r, field_type(r->program, info, f), part, depth - 1, out);
    }
}

static void add_entry_facts(Reader *r, const FunInfo *f, TermVec *out)
{
    enum { MAX_FIELD_DEPTH = 3 };
    for (uint32_t i = 0; i < f->params.len; i++)
        add_validity(r, f->params.data[i]->type, parameter(r, i), MAX_FIELD_DEPTH, out);
    if (f->self != SELF_NONE && (f->owner->kind == DEF_GENE || f->owner->kind == DEF_SYSTEM))
        add_validity(r, f->owner->info->type, term_name(r->terms, "this"), MAX_FIELD_DEPTH, out);
}

static const Term *mean_said(Reader *r, const Said *s)
{
    if (s->def)
        return mean_declaration(r, s->def);
    r->types = s->types;
    for (uint32_t i = 0; i < s->params.len; i++)
        mean_bind(r, s->params.data[i], parameter(r, i));
    TermVec parts = {0};
    for (uint32_t i = 0; i < s->parts.len; i++) {
        const Term *part = mean_alone(r, s->parts.data[i]);
        vec_push(r->arena, &parts, part);
    }
    if (s->on_entry_to)
        add_entry_facts(r, s->on_entry_to->fun, &parts);
    return parts.len == 1 ? parts.data[0] : term_and(r->terms, parts.data, parts.len);
}

/* Builds the term for a condition that is too large to inline its calls. The first operand of the
   term is the condition, in which calls appear by name. The other operands are the definitions of
   the constants and functions that the condition depends on. */
static const Term *mean_by_names(Reader *r, const Said *s)
{
    TermVec parts = {0};
    vec_push(r->arena, &parts, mean_said(r, s));
    for (uint32_t i = 0; i < r->named.len; i++) /* worklist: grows during the loop */
        vec_push(r->arena, &parts, mean_declaration(r, r->named.data[i].def));
    return term_make(r->terms, TERM_OTHER, "with", parts.data, parts.len);
}

/* One version of a condition: its value, and the condition under which evaluating it traps. */
typedef struct Meaning {
    const Term *value, *traps;
} Meaning;

static Meaning meaning(const Reader *r, const Term *value)
{
    return (Meaning){value, term_or(r->terms, r->traps.data, r->traps.len)};
}

static void mean_both(const Comparison *c, const Said *old, const Said *new, Meaning *a, Meaning *b)
{
    Reader before = reader_of(c, false, READ_THROUGH), after = reader_of(c, true, READ_THROUGH);
    *a = meaning(&before, mean_said(&before, old));
    *b = meaning(&after, mean_said(&after, new));
    if (before.left && after.left)
        return;
    before = reader_of(c, false, READ_NAMES);
    after = reader_of(c, true, READ_NAMES);
    *a = meaning(&before, mean_by_names(&before, old));
    *b = meaning(&after, mean_by_names(&after, new));
}

/* Whether `b` may trap on a value that `a` accepts. The values of the terms do not show this,
   because terms ignore the order of the operands of `and` and `or`. */
static bool adds_trap(Terms *t, Meaning a, Meaning b)
{
    if (b.traps == a.traps || b.traps->kind == TERM_FALSE)
        return false;
    const Term *accepts = term_and(t, (const Term *[]){a.value, term_not(t, a.traps, false)}, 2);
    return !term_implies(accepts, term_not(t, b.traps, false));
}

Difference compare_said(const Comparison *c, const Said *old, const Said *new)
{
    Meaning a, b;
    mean_both(c, old, new, &a, &b);
    bool same = a.value == b.value, stricter = same || term_implies(b.value, a.value);
    bool looser = (same || term_implies(a.value, b.value)) && !adds_trap(c->terms, a, b);
    if (stricter && looser)
        return SAME;
    return looser ? LOOSER : stricter ? STRICTER : OTHER;
}

Defs used_by(const Comparison *c, const Said *new)
{
    Reader r = reader_of(c, true, READ_NAMES);
    Defs used = {0};
    mean_by_names(&r, new);
    for (uint32_t i = 0; i < r.named.len; i++)
        vec_push(r.arena, &used, r.named.data[i].def);
    return used;
}

/* ---- the cause ----------------------------------------------------------------------------- */

/* Returns the declaration of the new version that corresponds to `d` of the old one. */
static Def *same_name(const Reader *r, const Def *d)
{
    for (uint32_t i = 0; i < r->named.len; i++) {
        Def *other = r->named.data[i].def;
        bool parents = d->parent && other->parent ? d->parent->name == other->parent->name
                                                  : !d->parent == !other->parent;
        if (other->name == d->name && other->kind == d->kind && parents)
            return other;
    }
    return NULL;
}

/* Appends to `cause` the chain of declarations that leads from the condition to before->named[i],
   inclusive. */
static void add_way(const Reader *before, const Reader *after, uint32_t i, Cause *cause)
{
    const Named *n = &before->named.data[i];
    if (n->by)
        add_way(before, after, n->by - 1, cause);
    vec_push(before->arena, &cause->old, n->def);
    vec_push(before->arena, &cause->new, same_name(after, n->def));
}

/* Finds the edited declaration that makes two versions of a condition differ. First compares the
   conditions without inlining calls. If they are equal, the edit must be in a dependency, so
   searches the dependencies breadth-first for one whose meaning changed. */
Cause find_cause(const Comparison *c, const Said *old, const Said *new)
{
    Cause cause = {0};
    Reader before = reader_of(c, false, READ_NAMES), after = reader_of(c, true, READ_NAMES);
    if (mean_said(&before, old) != mean_said(&after, new))
        return cause;
    for (uint32_t i = 0; i < before.named.len; i++) { /* worklist: grows during the loop */
        Def *d = before.named.data[i].def, *e = same_name(&after, d);
        const Said was = {.def = d}, is = {.def = e};
        if (!e)
            continue;
        before.by = after.by = i + 1;
        if (mean_declaration(&before, d) == mean_declaration(&after, e) ||
            compare_said(c, &was, &is) == SAME)
            continue;
        add_way(&before, &after, i, &cause);
        break;
    }
    return cause;
}
