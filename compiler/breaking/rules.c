/* Changes of constraints, laws, preconditions, postconditions and default values. */
#include "breaking/inner.h"

#include "sema/describe.h"

#include <string.h>

static const Span nowhere = {0, 0};

/* Formats the note "`<what>` was <was>, and is not any more". `what` is a counterexample, and `was`
   is an adjective such as "valid". Returns NULL if `what` is NULL. */
static const char *no_longer(const Comparison *c, const char *what, const char *was)
{
    return what ? arena_printf(c->session->arena, "`%s` was %s, and is not any more", what, was)
                : NULL;
}

static Said said(Expr **parts, uint32_t n)
{
    return (Said){.parts = {parts, n}};
}

/* Reports that a condition now rejects values that it used to accept. `lost` describes one such
   value, or is NULL. */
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

typedef VEC(ConstraintInfo *) Constraints;

/* Returns the constraints of a gene, followed by those that it inherits. */
static Constraints all_constraints(Arena *a, const TypeInfo *info)
{
    Constraints all = {0};
    for (; info; info = info->extends ? sema_info(info->extends) : NULL)
        for (uint32_t i = 0; i < info->constraints.len; i++)
            vec_push(a, &all, info->constraints.data[i]);
    return all;
}

static const ConstraintInfo *constraint_like(const Constraints *among, const ConstraintInfo *k)
{
    for (uint32_t i = 0; i < among->len; i++) {
        const ConstraintInfo *x = among->data[i];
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

static Said conjunction(Arena *a, const Constraints *all)
{
    Expr **bodies = ARENA_ARRAY(a, Expr *, all->len);
    uint32_t n = 0;
    for (uint32_t i = 0; i < all->len; i++)
        if (all->data[i]->body)
            bodies[n++] = all->data[i]->body;
    return said(bodies, n);
}

static bool implies(const Comparison *c, const Said *old, const Said *new)
{
    Difference d = compare_said(c, old, new);
    return d == SAME || d == LOOSER;
}

/* Whether the constraint `k` of the new gene may reject a value that satisfies all of `olds`. If
   so, sets *lost to such a value, or to NULL. A constraint that follows from the old ones rejects
   nothing, even if its name is new. */
static bool may_reject(Comparison *c, const Constraints *olds, ConstraintInfo *k, const char **lost)
{
    const ConstraintInfo *was = constraint_like(olds, k);
    const Said all = conjunction(c->session->arena, olds), is = said(&k->body, 1);
    bool looser = implies(c, &all, &is);
    if (looser && was && same_text(c->session, was->body->span, k->body->span))
        return false;
    /* Also ask the prover: the comparison of terms above knows only some causes of traps. */
    const Acceptance accepts = compare_acceptance(c, k);
    *lost = accepts.lost;
    return accepts.kind != ACCEPTS_ALL && !(looser && accepts.kind == ACCEPTANCE_UNKNOWN);
}

void compare_constraints(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    const Constraints olds = all_constraints(c->session->arena, old);
    const Constraints news = all_constraints(c->session->arena, new);
    for (uint32_t i = 0; i < news.len; i++) {
        ConstraintInfo *k = news.data[i];
        const char *lost;
        if (!k->body || !k->name || !may_reject(c, &olds, k, &lost))
            continue;
        const ConstraintInfo *was = constraint_like(&olds, k);
        if (!was) {
            const Cause cause = {.note = no_longer(c, lost, "valid")};
            change_through(c, CHANGE_CONSTRAINT_ADDED, k->name, nowhere, k->body->span, &cause);
            continue;
        }
        Expr *body = was->body;
        const Said before = said(&body, 1), is = said(&k->body, 1);
        report_condition(c, CHANGE_CONSTRAINT_CHANGED, k->name, &before, body->span, &is,
                         k->body->span, no_longer(c, lost, "valid"));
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

/* A law to compare. If the law belongs to a trait, `types` may specify the implementing type, so
   that calls in the law resolve to that type's methods. */
typedef struct AppliedLaw {
    LawInfo *law;
    TypeArgs types; /* binds the trait's Self; empty for all other laws */
} AppliedLaw;
typedef VEC(AppliedLaw) Laws;

static Laws laws_of(Arena *a, LawInfo *const *laws, uint32_t n)
{
    Laws all = {0};
    for (uint32_t i = 0; i < n; i++)
        vec_push(a, &all, ((AppliedLaw){.law = laws[i]}));
    return all;
}

static Said said_by_law(const AppliedLaw *l)
{
    Said s = said(&l->law->body, 1);
    s.params.data = l->law->params.data;
    s.params.len = l->law->params.len;
    s.types = l->types;
    return s;
}

/* Whether one of the old laws implies the new law `l`. */
static bool is_implied(Comparison *c, const Laws *old, const AppliedLaw *l)
{
    const Said is = said_by_law(l);
    for (uint32_t i = 0; i < old->len; i++) {
        if (!binds(old->data[i].law) || !same_params(c, old->data[i].law, l->law))
            continue;
        const Said was = said_by_law(&old->data[i]);
        if (implies(c, &was, &is))
            return true;
    }
    return false;
}

static void compare_law(Comparison *c, const Laws *old, const AppliedLaw *new)
{
    const LawInfo *l = new->law;
    if (!binds(l) || is_implied(c, old, new))
        return;
    for (uint32_t i = 0; i < old->len; i++) {
        const LawInfo *was = old->data[i].law;
        if (!binds(was) || was->name != l->name)
            continue;
        const Said before = said_by_law(&old->data[i]), is = said_by_law(new);
        report_condition(c, l->two_state ? CHANGE_STEP_LAW_CHANGED : CHANGE_LAW_CHANGED, l->name,
                         &before, was->body->span, &is, l->body->span, NULL);
        return;
    }
    change(c, l->two_state ? CHANGE_STEP_LAW_ADDED : CHANGE_LAW_ADDED, l->name, nowhere,
           l->body->span, NULL);
}

void compare_laws(Comparison *c, LawInfo *const *old, uint32_t n, LawInfo *const *new, uint32_t m)
{
    const Laws was = laws_of(c->session->arena, old, n);
    for (uint32_t i = 0; i < m; i++)
        compare_law(c, &was, &(AppliedLaw){.law = new[i]});
}

/* Returns the laws of a gene or system, followed by those of the traits that it implements. */
static Laws all_laws(Arena *a, const TypeInfo *info)
{
    Laws all = laws_of(a, info->laws.data, info->laws.len);
    Type **self = ARENA_NEW(a, Type *);
    *self = info->type;
    for (uint32_t i = 0; i < info->traits.len; i++) {
        const TraitInfo *t = info->traits.data[i]->def->trait;
        for (uint32_t k = 0; k < t->laws.len; k++)
            vec_push(a, &all, ((AppliedLaw){t->laws.data[k], {&t->self_param, self, 1}}));
    }
    return all;
}

/* Whether the new law `l` is already reported as a change to its trait, so that it need not be
   reported again for the implementing type `old`. */
static bool is_reported_for_trait(Comparison *c, const TypeInfo *old, LawInfo *l)
{
    for (uint32_t i = 0; binds(l) && i < old->traits.len; i++) {
        const Def *trait = old->traits.data[i]->def;
        if (!same_def(c, trait, l->owner) || !is_compared_separately(c, trait))
            continue;
        const Laws was =
            laws_of(c->session->arena, trait->trait->laws.data, trait->trait->laws.len);
        return !is_implied(c, &was, &(AppliedLaw){.law = l});
    }
    return false;
}

void compare_type_laws(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    const Laws was = all_laws(c->session->arena, old), is = all_laws(c->session->arena, new);
    for (uint32_t i = 0; i < is.len; i++)
        if (!is_reported_for_trait(c, old, is.data[i].law))
            compare_law(c, &was, &is.data[i]);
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

typedef VEC(LawInfo *) LooseLaws;

static void collect_loose_laws(Arena *a, const Module *m, LooseLaws *out)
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
    LooseLaws old = {0}, new = {0};
    collect_loose_laws(c->session->arena, c->old_module, &old);
    collect_loose_laws(c->session->arena, c->new_module, &new);
    compare_laws(c, old.data, old.len, new.data, new.len);
}

/* ---- all rules of a type -------------------------------------------------------------------- */

/* Whether the law `l` of the new version may reject a value that satisfies the laws `old`. */
static bool law_may_reject(Comparison *c, const Laws *old, const AppliedLaw *l)
{
    return binds(l->law) && !l->law->two_state && !is_implied(c, old, l);
}

bool rules_are_implied(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    Arena *a = c->session->arena;
    const Constraints olds = all_constraints(a, old), news = all_constraints(a, new);
    const Said all = conjunction(a, &olds);
    for (uint32_t i = 0; i < news.len; i++) {
        const Said is = said(&news.data[i]->body, 1);
        if (news.data[i]->body && !implies(c, &all, &is))
            return false;
    }
    const Laws was = old ? all_laws(a, old) : (Laws){0}, is = all_laws(a, new);
    for (uint32_t i = 0; i < is.len; i++)
        if (law_may_reject(c, &was, &is.data[i]))
            return false;
    return true;
}

void compare_relaxed(Comparison *c, const Def *old, const Def *new)
{
    if (!(c->checked & c->counts & OLD_READERS))
        return;
    Arena *a = c->session->arena;
    Comparison back = reversed(c);
    back.gene = old;
    const Constraints olds = all_constraints(a, old->info), news = all_constraints(a, new->info);
    for (uint32_t i = 0; i < olds.len; i++) {
        ConstraintInfo *k = olds.data[i];
        const char *gained;
        if (!k->body || !k->name || !may_reject(&back, &news, k, &gained))
            continue;
        const ConstraintInfo *now = constraint_like(&news, k);
        const Cause cause = {
            .note =
                gained ? arena_printf(a, "`%s` is valid now, and was not before", gained) : NULL};
        change_through(c, CHANGE_RELAXED, k->name, k->body->span, now ? now->body->span : new->span,
                       &cause);
    }
    const Laws was = all_laws(a, old->info), is = all_laws(a, new->info);
    for (uint32_t i = 0; i < was.len; i++) {
        const LawInfo *l = was.data[i].law;
        if (law_may_reject(&back, &is, &was.data[i]))
            change(c, CHANGE_RELAXED, l->name, l->body->span, new->span, NULL);
    }
    c->old_hir = back.new_hir;
    c->new_hir = back.old_hir;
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
    Said on_entry = before;
    on_entry.on_entry_to = old;
    for (uint32_t i = 0; i < b->requires.len; i++) {
        const Said is = said_by_clauses(new, &b->requires.data[i], 1);
        if (implies(c, &before, &is) || implies(c, &on_entry, &is))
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

/* Whether each postcondition of `new` is proved, or follows from the old postconditions `was`. */
static bool cannot_fail(Comparison *c, const Said *was, const Def *new)
{
    FunDecl *b = new->fun->decl;
    for (uint32_t i = 0; i < b->ensures.len; i++) {
        const Said clause = said_by_clauses(new, &b->ensures.data[i], 1);
        if (!implies(c, was, &clause) && !is_proved_postcondition(c, new, &clause))
            return false;
    }
    return true;
}

/* Reports a change in the meaning of a function's postconditions. Weakening them can break callers
 * that rely on them. Strengthening them can make calls trap, unless the new ones are proved. */
static void compare_ensures(Comparison *c, const Def *old, const Def *new)
{
    FunDecl *a = old->fun->decl, *b = new->fun->decl;
    const Said was = said_by_clauses(old, a->ensures.data, a->ensures.len);
    const Said is = said_by_clauses(new, b->ensures.data, b->ensures.len);
    Difference d = compare_said(c, &was, &is);
    if (d == SAME || (d == STRICTER && cannot_fail(c, &was, new)))
        return;
    Cause cause = find_cause(c, &was, &is);
    if (d == STRICTER)
        cause.note = "a stronger `ensures` is compatible only if it is proved for all callers: "
                     "see `dolc prove`";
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

bool same_default(const Comparison *c, const FieldInfo *old, const FieldInfo *new)
{
    const Said was = {.def = old->def}, is = {.def = new->def};
    return !old->def || !new->def || compare_said(c, &was, &is) == SAME;
}

void compare_defaults(Comparison *c, const FieldInfo *old, const FieldInfo *new, bool is_omitted)
{
    if (same_default(c, old, new))
        return;
    const Said was = {.def = old->def}, is = {.def = new->def};
    const Cause cause = find_cause(c, &was, &is);
    const unsigned counts = c->counts;
    if (!is_omitted)
        c->counts &= ~(unsigned)OLD_READERS;
    change_through(c, CHANGE_DEFAULT_CHANGED, new->name, old->def->span, new->def->span, &cause);
    c->counts = counts;
}
