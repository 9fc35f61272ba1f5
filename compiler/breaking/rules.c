/* Changes of constraints, laws, preconditions, postconditions and default values. */
#include "breaking/inner.h"

#include "sema/describe.h"

#include <string.h>

static const Span nowhere = {0, 0};

/* Returns a note such as "`x` was valid, and is not any more", where `what` is the counterexample
 * and `was` is the adjective ("valid"). Returns NULL if `what` is NULL. */
static const char *no_longer(const Comparison *c, const char *what, const char *was)
{
    return what ? arena_printf(c->session->arena, "`%s` was %s, and is not any more", what, was)
                : NULL;
}

static Said said(Expr **parts, uint32_t n)
{
    return (Said){.parts = {parts, n}};
}

/* Reports a condition that rejects something that it used to accept. `lost` describes a
   counterexample, or is NULL. */
static void report_condition(Comparison *c, ChangeKind kind, Sym name, const Said *old, Span was,
                             const Said *new, Span is, const char *lost)
{
    Cause cause = find_cause(c, old, new);
    bool stricter = compare_said(c, old, new) == STRICTER;
    if (lost)
        cause.note = arena_printf(c->session->arena, "%s%s",
                                  stricter ? "it is stricter than before: " : "", lost);
    else if (stricter)
        cause.note = "it is stricter than before";
    change_through(c, kind, name, was, is, &cause);
}

/* ---- constraints --------------------------------------------------------------------------- */

static const ConstraintInfo *constraint_like(const TypeInfo *info, const ConstraintInfo *k)
{
    for (uint32_t i = 0; i < info->constraints.len; i++) {
        const ConstraintInfo *x = info->constraints.data[i];
        bool same = k->field ? x->field && x->field->name == k->field->name
                             : !x->field && x->name == k->name;
        if (same && x->body)
            return x;
    }
    return NULL;
}

static bool same_text(const Session *s, Span a, Span b)
{
    uint32_t n, m;
    const char *x = source_text(s, a, &n), *y = source_text(s, b, &m);
    return n == m && memcmp(x, y, n) == 0;
}

/* Each new constraint is compared with the conjunction of all old constraints. If they imply it, it
   breaks nothing, regardless of its name. */
void compare_constraints(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    Expr **bodies = ARENA_ARRAY(c->session->arena, Expr *, old->constraints.len);
    uint32_t n = 0;
    for (uint32_t i = 0; i < old->constraints.len; i++)
        if (old->constraints.data[i]->body)
            bodies[n++] = old->constraints.data[i]->body;
    const Said all = said(bodies, n);
    for (uint32_t i = 0; i < new->constraints.len; i++) {
        ConstraintInfo *k = new->constraints.data[i];
        const ConstraintInfo *was = constraint_like(old, k);
        Sym name = k->field ? k->field->name : k->name;
        if (!k->body || !name)
            continue;
        Said is = said(&k->body, 1);
        Difference d = compare_said(c, &all, &is);
        bool looser = d == SAME || d == LOOSER;
        if (looser && was && same_text(c->session, was->body->span, k->body->span))
            continue;
        /* Also ask the prover: the comparison of terms above ignores that a condition may trap. */
        const Acceptance accepts = compare_acceptance(c, k);
        if (accepts.kind == ACCEPTS_ALL || (looser && accepts.kind == ACCEPTANCE_UNKNOWN))
            continue;
        if (!was) {
            const Cause cause = {.note = no_longer(c, accepts.lost, "valid")};
            change_through(c, CHANGE_CONSTRAINT_ADDED, name, nowhere, k->body->span, &cause);
            continue;
        }
        Expr *body = was->body;
        const Said before = said(&body, 1);
        report_condition(c, CHANGE_CONSTRAINT_CHANGED, name, &before, body->span, &is,
                         k->body->span, no_longer(c, accepts.lost, "valid"));
    }
}

/* ---- laws ---------------------------------------------------------------------------------- */

static bool same_params(const Comparison *c, const LawInfo *a, const LawInfo *b)
{
    if (a->params.len != b->params.len)
        return false;
    for (uint32_t i = 0; i < a->params.len; i++)
        if (!same_type(c, a->params.data[i]->type, b->params.data[i]->type))
            return false;
    return true;
}

/* Whether the law can reject a state or a call at run time. Temporal laws cannot, because only the
   simulator checks them. */
static bool binds(const LawInfo *l)
{
    return l->body && l->name && !l->temporal;
}

static Said said_by_law(LawInfo *l)
{
    Said s = said(&l->body, 1);
    s.params.data = l->params.data;
    s.params.len = l->params.len;
    return s;
}

/* Returns the law in `old` that has the same name as the new law `l`, or NULL. Sets *held to
 * whether some old law implies `l`; in that case the search stops early. */
static LawInfo *law_before(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *l, bool *held)
{
    LawInfo *named = NULL;
    Said is = said_by_law(l);
    *held = false;
    for (uint32_t i = 0; i < n && !*held; i++) {
        if (!binds(old[i]))
            continue;
        if (old[i]->name == l->name)
            named = old[i];
        if (!same_params(c, old[i], l))
            continue;
        Said was = said_by_law(old[i]);
        Difference d = compare_said(c, &was, &is);
        *held = d == SAME || d == LOOSER;
    }
    return named;
}

void compare_laws(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *const *new, uint32_t m)
{
    for (uint32_t i = 0; i < m; i++) {
        LawInfo *l = new[i];
        bool held;
        LawInfo *was = binds(l) ? law_before(c, old, n, l, &held) : NULL;
        if (!binds(l) || held)
            continue;
        if (!was) {
            change(c, l->two_state ? CHANGE_STEP_LAW_ADDED : CHANGE_LAW_ADDED, l->name, nowhere,
                   l->body->span, NULL);
            continue;
        }
        Said before = said_by_law(was), is = said_by_law(l);
        report_condition(c, l->two_state ? CHANGE_STEP_LAW_CHANGED : CHANGE_LAW_CHANGED, l->name,
                         &before, was->body->span, &is, l->body->span, NULL);
    }
}

static bool is_finite(const Type *t)
{
    if (t->kind != TY_ENUM)
        return t->kind == TY_BOOL;
    const EnumInfo *e = t->def->kind == DEF_ENUM ? t->def->enumeration : t->def->info->enumeration;
    for (uint32_t i = 0; i < e->variants.len; i++)
        if (e->variants.data[i].fields.len)
            return false;
    return true;
}

/* Whether all parameters of the law are Bool or enumerations without payload. `dolc check` tests
 * such a law for all arguments, so it cannot fail at run time. */
static bool is_tried_out(const LawInfo *l)
{
    for (uint32_t i = 0; i < l->params.len; i++)
        if (!is_finite(l->params.data[i]->type))
            return false;
    return true;
}

typedef VEC(LawInfo *) Laws;

static void collect_loose_laws(Arena *a, const Module *m, Laws *out)
{
    for (uint32_t i = 0; i < m->defs.len; i++) {
        const Def *d = m->defs.data[i];
        const ConstraintDecl *decl = d->kind == DEF_CONSTRAINT ? d->constraint->decl : NULL;
        for (uint32_t k = 0; decl && k < decl->members.len; k++) {
            const Member *mem = decl->members.data[k];
            if (mem->kind == MEM_LAW && mem->law->def && !is_tried_out(mem->law->def->law))
                vec_push(a, out, mem->law->def->law);
        }
    }
}

void compare_loose_laws(Comparison *c)
{
    Laws old = {0}, new = {0};
    collect_loose_laws(c->session->arena, c->old_module, &old);
    collect_loose_laws(c->session->arena, c->new_module, &new);
    compare_laws(c, old.data, old.len, new.data, new.len);
}

/* ---- functions ----------------------------------------------------------------------------- */

static Said said_by_clauses(const Def *fun, Expr **clauses, uint32_t n)
{
    Said s = said(clauses, n);
    s.params.data = fun->fun->params.data;
    s.params.len = fun->fun->params.len;
    return s;
}

static void compare_requires(Comparison *c, const Def *old, const Def *new)
{
    FunDecl *a = old->fun->decl, *b = new->fun->decl;
    const Said before = said_by_clauses(old, a->requires.data, a->requires.len);
    for (uint32_t i = 0; i < b->requires.len; i++) {
        const Said is = said_by_clauses(new, &b->requires.data[i], 1);
        Difference d = compare_said(c, &before, &is);
        if (d == SAME || d == LOOSER)
            continue;
        Span at = b->requires.data[i]->span;
        const Cause cause = {.note = no_longer(c, refused_call(c, old, new, at), "allowed")};
        if (a->requires.len)
            report_condition(c, CHANGE_REQUIRES_CHANGED, new->name, &before,
                             a->requires.data[0]->span, &is, at, cause.note);
        else
            change_through(c, CHANGE_REQUIRES_ADDED, new->name, old->span, at, &cause);
    }
}

/* Reports any change in the meaning of a function's postconditions. Weakening them can break
 * callers that rely on them, and strengthening them can make calls fail at run time. */
static void compare_ensures(Comparison *c, const Def *old, const Def *new)
{
    FunDecl *a = old->fun->decl, *b = new->fun->decl;
    const Said was = said_by_clauses(old, a->ensures.data, a->ensures.len);
    const Said is = said_by_clauses(new, b->ensures.data, b->ensures.len);
    Difference d = compare_said(c, &was, &is);
    if (d == SAME)
        return;
    const Cause cause = find_cause(c, &was, &is);
    change_through(c, d == STRICTER ? CHANGE_ENSURES_ADDED : CHANGE_ENSURES_CHANGED, new->name,
                   a->ensures.len ? a->ensures.data[0]->span : old->span,
                   b->ensures.len ? b->ensures.data[0]->span : new->span, &cause);
}

static void compare_parameter(Comparison *c, const Def *new, const Param *p, const Param *q)
{
    if (!p->value)
        return;
    if (!q->value) {
        change(c, CHANGE_PARAMETER_NEEDED, new->name, p->name.span, q->name.span, NULL);
        return;
    }
    Expr *values[2] = {p->value, q->value};
    const Said was = said(&values[0], 1), is = said(&values[1], 1);
    if (compare_said(c, &was, &is) == SAME)
        return;
    const Cause cause = find_cause(c, &was, &is);
    change_through(c, CHANGE_PARAMETER_DEFAULT, new->name, p->value->span, q->value->span, &cause);
}

void compare_clauses(Comparison *c, const Def *old, const Def *new)
{
    const FunDecl *a = old->fun->decl, *b = new->fun->decl;
    if (!a || !b)
        return;
    compare_requires(c, old, new);
    compare_ensures(c, old, new);
    for (uint32_t i = 0; i < a->params.len && i < b->params.len; i++)
        compare_parameter(c, new, &a->params.data[i], &b->params.data[i]);
}

/* ---- defaults ------------------------------------------------------------------------------ */

void compare_defaults(Comparison *c, const FieldInfo *old, const FieldInfo *new)
{
    const Said was = {.def = old->def}, is = {.def = new->def};
    if (!old->def || !new->def || compare_said(c, &was, &is) == SAME)
        return;
    const Cause cause = find_cause(c, &was, &is);
    change_through(c, CHANGE_DEFAULT_CHANGED, new->name, old->def->span, new->def->span, &cause);
}
