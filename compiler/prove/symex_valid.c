/* Constraints and laws of symbolic values: the facts that a valid value provides, and the
   obligations that a CHECK statement creates. */
#include "prove/symex.h"

#include "hir/order.h"

/* Assuming one constraint can read an element whose own constraints are then assumed. Beyond this
   nesting depth, nothing is assumed. */
enum { MAX_ASSUME_DEPTH = 3 };

static Formulas *formulas(SymExec *ex)
{
    return ex->syms.f;
}

/* Returns the condition `of`, which concerns a payload of `v`, weakened so that it applies only if
   `v` has the case that the payload belongs to. */
static const Formula *in_case(SymExec *ex, const SVal *v, uint32_t part, const Formula *of)
{
    if (v->type->kind != HT_VARIANT || f_is_true(of))
        return of;
    uint32_t c = 0;
    while (payload_index(v->type, c + 1, 0) <= part)
        c++;
    return f_or(formulas(ex), f_not(formulas(ex), sym_is_case(&ex->syms, v, c)), of);
}

static bool is_opaque(const SVal *v)
{
    return v->type->kind != HT_RECORD && v->type->kind != HT_VARIANT && !v->is_explicit;
}

typedef void ItemFn(void *user, const SVal *item, const Formula *guard);

/* Calls `f` on each explicitly represented item of a collection that may violate the validity flags
   `what`. `f` also receives the condition under which the item exists. Returns the condition under
   which the collection has further items that are not represented. */
static const Formula *each_item(SymExec *ex, const SVal *v, Known what, const Formula *guard,
                                ItemFn *f, void *user)
{
    Formulas *fs = formulas(ex);
    if (!(what & ~v->known) || f_is_false(guard))
        return f_bool(fs, false);
    if (v->is_explicit || (!v->at && !v->cond && !v->key)) {
        for (uint32_t i = 0; v->is_explicit && i < v->n; i++)
            f(user, v->parts[i], guard);
        return v->is_explicit ? f_bool(fs, false) : guard;
    }
    const Formula *in_first = f_and(fs, guard, v->cond ? v->cond : v->key ? v->present : guard);
    const Formula *in_second = v->cond ? f_and(fs, guard, f_not(fs, v->cond)) : guard;
    const Formula *more = f_bool(fs, false);
    if (v->cond)
        more = each_item(ex, v->first, what, in_first, f, user);
    else if (v->first)
        f(user, v->first, in_first);
    if (v->key)
        f(user, v->key, in_first);
    return f_or(fs, more, each_item(ex, v->second, what, in_second, f, user));
}

/* Why the validity conditions of a value are being computed. */
typedef enum Purpose {
    /* To prove them. Skips parts already marked valid; unknown items count as possibly invalid. */
    TO_CHECK,
    TO_LEARN, /* To assume them. Skips parts already marked valid, and the items of collections. */
    /* Like TO_LEARN, but restates the conditions that the value's validity flags already imply. */
    TO_RECALL
} Purpose;

static const Formula *conditions(SymExec *ex, const SVal *v, Known what, Purpose purpose);

typedef struct Items {
    SymExec *symex;
    Known what;
    const Formula *all;
} Items;

static void add_item(void *user, const SVal *item, const Formula *guard)
{
    Items *i = user;
    Formulas *f = formulas(i->symex);
    const Formula *good = conditions(i->symex, item, i->what, TO_CHECK);
    i->all = f_and(f, i->all, f_or(f, f_not(f, guard), good));
}

static const Formula *conditions_of_items(SymExec *ex, const SVal *v, Known what)
{
    Formulas *f = formulas(ex);
    Items items = {ex, what, f_bool(f, true)};
    const Formula *more = each_item(ex, v, what, f_bool(f, true), add_item, &items);
    return f_and(f, items.all, f_or(f, f_not(f, more), f_fresh_bool(f, "valid")));
}

static const Formula *conditions_of_laws(SymExec *ex, const HSystem *s, const SVal *v,
                                         Purpose purpose)
{
    const Formula *all = f_bool(formulas(ex), true);
    if (purpose != TO_CHECK)
        return symex_laws_given(ex, s, v);
    for (uint32_t i = 0; i < s->laws.len; i++)
        if (hir_law_is_checked(&s->laws.data[i]) && !s->laws.data[i].two_state)
            all = f_and(formulas(ex), all, symex_law_holds(ex, s, &s->laws.data[i], NULL, v));
    return all;
}

static HType *type_of_part(const SVal *v, uint32_t i)
{
    const HType *t = v->type;
    return v->is_explicit         ? t->elem
           : t->kind == HT_RECORD ? t->fields.data[i].type
                                  : payload_type(t, i);
}

/* Returns the condition that `v` and all its parts satisfy their constraints, their laws, or both,
   as selected by `what`. An enumeration payload is examined only on the path where its case is
   active, because its validity flags hold only there. */
static const Formula *conditions(SymExec *ex, const SVal *v, Known what, Purpose purpose)
{
    Formulas *f = formulas(ex);
    const HType *t = v->type;
    const Formula *all = f_bool(f, true);
    what &= (Known) ~(purpose == TO_RECALL ? sym_known_by_type(t) : v->known);
    if (!what || is_opaque(v))
        return what && purpose == TO_CHECK ? conditions_of_items(ex, v, what) : all;
    for (uint32_t i = 0; i < v->n; i++) {
        const Formula *exists = f_not(f, in_case(ex, v, i, f_bool(f, false)));
        if (!(what & ~sym_known_by_type(type_of_part(v, i))) || f_is_false(exists))
            continue;
        const Suspended outer = symex_begin_predicate(ex);
        const Formula *part = conditions(ex, sym_part(&ex->syms, v, i), what, purpose);
        symex_fact(ex, in_case(ex, v, i, symex_end_predicate(ex, &outer)));
        all = f_and(f, all, in_case(ex, v, i, part));
    }
    for (uint32_t i = 0; what & KNOWN_VALID && i < t->constraints.len; i++)
        all = f_and(f, all, symex_holds(ex, t->constraints.data[i].holds, &v));
    const HSystem *s = what & KNOWN_LAWFUL ? hir_lawful_state(ex->program, t) : NULL;
    return s ? f_and(f, all, conditions_of_laws(ex, s, v, purpose)) : all;
}

static void state_conditions(SymExec *ex, const SVal *v, Known what, Purpose purpose)
{
    if (ex->assume_depth >= MAX_ASSUME_DEPTH || !symex_is_reachable(ex))
        return;
    ex->assume_depth++;
    symex_fact(ex, conditions(ex, v, what, purpose));
    ex->assume_depth--;
}

void symex_recall(SymExec *ex, const SVal *v)
{
    state_conditions(ex, v, v->known, TO_RECALL);
}

const SVal *symex_learn(SymExec *ex, const SVal *v, Known known)
{
    const SVal *marked = sym_marked(&ex->syms, v, known);
    if (marked != v &&
        /* `v` is a new symbol. Use the marked copy, because constraints that read its elements need
           the validity flags. */
        v->name)
        state_conditions(ex, marked, known & ~v->known, TO_RECALL);
    else if (marked != v)
        state_conditions(ex, v, known, TO_LEARN);
    return marked;
}

const Formula *symex_satisfies(SymExec *ex, const SVal *v, Known known)
{
    return conditions(ex, v, known, TO_CHECK);
}

const SVal *symex_establish(SymExec *ex, const SVal *v, Known wanted)
{
    for (Known flag = KNOWN_VALID; flag <= KNOWN_LAWFUL; flag *= 2) {
        if (!(wanted & flag & ~v->known) || ex->predicates || !ex->queries_left)
            continue;
        ex->queries_left--;
        const Formula *good = symex_satisfies(ex, v, flag);
        if (symex_implies(ex, ex->state.path_cond, good))
            v = sym_marked(&ex->syms, v, flag);
    }
    return v;
}

/* The result is not marked as valid, because it satisfies only some of its constraints. The
   constraints may call methods, and the proofs of those methods apply only to fully valid
   values. */
const SVal *symex_partly_valid(SymExec *ex, HType *t, const char *name, uint32_t count)
{
    SVal *v = ARENA_NEW(ex->syms.arena, SVal);
    *v = *sym_new(&ex->syms, t, name, NULL, 0, KNOWN_ALL);
    for (uint32_t i = 0; i < v->n; i++) {
        const Suspended outer = symex_begin_predicate(ex);
        symex_recall(ex, sym_part(&ex->syms, v, i));
        symex_fact(ex, in_case(ex, v, i, symex_end_predicate(ex, &outer)));
    }
    v->known = hir_lawful_state(ex->program, t) ? 0 : KNOWN_LAWFUL;
    const SVal *value = v;
    for (uint32_t i = 0; i < count; i++)
        symex_assume(ex, symex_holds(ex, t->constraints.data[i].holds, &value));
    return v;
}

/* ---- CHECK --------------------------------------------------------------------------------- */

/* Reports a trap for each constraint of `v` and its parts. `guard` is the condition under which `v`
   exists. */
static void assert_valid(SymExec *ex, HStmt *s, const SVal *v, const Formula *guard);

typedef struct Asserting {
    SymExec *symex;
    HStmt *stmt;
} Asserting;

static void assert_item(void *user, const SVal *item, const Formula *guard)
{
    const Asserting *c = user;
    assert_valid(c->symex, c->stmt, item, guard);
}

static void assert_valid(SymExec *ex, HStmt *s, const SVal *v, const Formula *guard)
{
    const HType *t = v->type;
    Formulas *f = formulas(ex);
    if (v->known & KNOWN_VALID || f_is_false(guard))
        return;
    if (is_opaque(v)) {
        const Formula *more =
            each_item(ex, v, KNOWN_VALID, guard, assert_item, &(Asserting){ex, s});
        if (!f_is_false(more)) /* the unknown elements may be invalid */
            symex_trap_at(ex, (Site){.kind = SITE_PARTS, .span = s->span},
                          f_and(f, more, f_fresh_bool(f, "violation")));
        return;
    }
    for (uint32_t i = 0; i < v->n; i++)
        if (type_of_part(v, i)->validated)
            assert_valid(ex, s, sym_part(&ex->syms, v, i),
                         f_and(f, guard, f_not(f, in_case(ex, v, i, f_bool(f, false)))));
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        const HConstraint *c = &t->constraints.data[i];
        const Suspended outer = symex_begin_predicate(ex);
        const Formula *good = symex_holds(ex, c->holds, &v);
        symex_fact(ex, f_or(f, f_not(f, guard), symex_end_predicate(ex, &outer)));
        symex_trap_at(ex, (Site){.kind = SITE_CONSTRAINT, .span = s->span, .detail = c, .owner = t},
                      f_and(f, guard, f_not(f, good)));
    }
}

void symex_probe_constraint(SymExec *ex, HFunc *f, const SVal *v, Span at)
{
    if (ex->silent || !symex_is_reachable(ex) || !(f->effects & HEFF_TRAPS))
        return;
    const SymState before = state_copy(ex, &ex->state);
    symex_call(ex, f, &(Arg){.value = v}, at);
    ex->state = before;
}

typedef struct Probe {
    SymExec *symex;
    Span at;
} Probe;

static void probe_item(void *user, const SVal *v, const Formula *guard)
{
    const Probe *p = user;
    SymExec *ex = p->symex;
    Formulas *f = formulas(ex);
    if (ex->silent || v->known & KNOWN_VALID)
        return;
    const SymState before = state_copy(ex, &ex->state);
    symex_assume(ex, guard);
    const Formula *more = is_opaque(v)
                              ? each_item(ex, v, KNOWN_VALID, f_bool(f, true), probe_item, user)
                              : f_bool(f, false);
    if (!f_is_false(more))
        symex_report(ex, (Site){.kind = SITE_CALL, .span = p->at},
                     f_and(f, more, f_fresh_bool(f, "trap")));
    for (uint32_t i = 0; !is_opaque(v) && i < v->n; i++)
        if (type_of_part(v, i)->validated)
            probe_item(user, sym_part(&ex->syms, v, i),
                       f_not(f, in_case(ex, v, i, f_bool(f, false))));
    for (uint32_t i = 0; i < v->type->constraints.len; i++) {
        const HConstraint *c = &v->type->constraints.data[i];
        symex_probe_constraint(ex, c->holds, v, p->at);
        for (uint32_t k = 0; c->conjuncts.len > 1 && k < c->conjuncts.len; k++)
            symex_probe_constraint(ex, c->conjuncts.data[k].holds, v, p->at);
    }
    ex->state = before;
}

void symex_probe_validation(SymExec *ex, const SVal *v, Span at)
{
    probe_item(&(Probe){ex, at}, v, f_bool(formulas(ex), true));
}

static bool is_plain_place(const HExpr *e)
{
    return e->kind == HX_LOCAL || (e->kind == HX_FIELD && is_plain_place(e->field.base));
}

/* Marks the value that `check` tests as valid, if the solver can confirm it. After a modification,
   lowered code tests the affected constraints and runs CHECK only if one of them fails. The value
   is therefore valid afterwards, whether or not CHECK ran. */
void symex_try_mark_valid(SymExec *ex, HStmt *check)
{
    if (!symex_is_reachable(ex) || !is_plain_place(check->check.value))
        return;
    const Place p = symex_place(ex, check->check.value);
    const SVal *v = place_read(ex, &p), *marked = symex_establish(ex, v, KNOWN_VALID);
    if (marked != v)
        place_write(ex, &p, marked);
}

void symex_check(SymExec *ex, HStmt *s)
{
    const SVal *v = symex_expr(ex, s->check.value);
    assert_valid(ex, s, v, f_bool(formulas(ex), true));
    if (v->known & KNOWN_VALID || !is_plain_place(s->check.value))
        return;
    const Place p = symex_place(ex, s->check.value);
    place_write(ex, &p, sym_marked(&ex->syms, v, KNOWN_VALID));
}

void symex_check_laws(SymExec *ex, HExpr *e)
{
    Formulas *f = formulas(ex);
    HExpr *checked = e->prim.args.data[0];
    const SVal *v = symex_expr(ex, checked);
    const Formula *runs = symex_laws_are_checked(ex), *good = symex_satisfies(ex, v, KNOWN_LAWFUL);
    symex_trap(ex, HTRAP_LAW, e->span, f_and(f, runs, f_not(f, good)));
    if (!f_is_true(runs) || !symex_is_reachable(ex) || !is_plain_place(checked))
        return;
    const Place p = symex_place(ex, checked);
    place_write(ex, &p, sym_marked(&ex->syms, v, KNOWN_LAWFUL));
}

/* ---- inputs -------------------------------------------------------------------------------- */

static void bound_parts(SymExec *ex, const SVal *v, const Formula *exists, uint32_t depth)
{
    Formulas *f = ex->syms.f;
    const HType *t = v->type;
    if (t->kind == HT_MAP || t->kind == HT_SET) {
        symex_assume(ex, f_equal(f, sym_length(&ex->syms, v), f_number(f, 0)));
        ex->restricted = true;
    }
    if (t->kind == HT_LIST) {
        const Formula *n = sym_length(&ex->syms, v);
        uint32_t max_len = depth > 2 ? 0 : ex->strategy.unroll;
        symex_assume(ex, f_le(f, n, f_number(f, max_len)));
        ex->truncated = true;
        for (uint32_t i = 0; i < max_len; i++) {
            const Formula *there = f_and(f, exists, f_less(f, f_number(f, i), n));
            const SVal *item = sym_element(&ex->syms, v, f_number(f, i));
            bound_parts(ex, item, there, depth + 1);
            const Suspended outer = symex_begin_predicate(ex);
            symex_recall(ex, item);
            symex_fact(ex, f_or(f, f_not(f, there), symex_end_predicate(ex, &outer)));
        }
    }
    for (uint32_t i = 0; i < v->n && t->has_heap; i++)
        bound_parts(ex, sym_part(&ex->syms, v, i), exists, depth);
}

void symex_bound_input(SymExec *ex, const SVal *v)
{
    bound_parts(ex, v, f_bool(formulas(ex), true), 0);
}
