/* Constraints of symbolic values: the assumptions that a valid value provides, and the obligations
   that a CHECK statement creates. */
#include "prove/symex.h"

#include "solver/solve.h"

#include <assert.h>

/* Assuming one constraint can read an element whose own constraints are then assumed. Beyond this
   nesting depth, nothing is assumed. */
enum { MAX_ASSUME_DEPTH = 3 };

static Formulas *formulas(SymExec *ex)
{
    return ex->syms.f;
}

/* Returns the condition under which `f` returns `wanted` without trapping. */
static const Formula *returns(SymExec *ex, HFunc *f, const SVal *const *args, bool wanted)
{
    const Formula *before = ex->state.path_cond;
    SymState saved = state_copy(ex, &ex->state);
    Arg *given = ARENA_ARRAY(ex->syms.arena, Arg, f->nparams);
    for (uint32_t i = 0; i < f->nparams; i++) {
        if (f->locals.data[i]->kind == HL_REF)
            given[i].place = symex_slot(ex, args[i]);
        else
            given[i].value = args[i];
    }
    ex->state.path_cond = f_bool(formulas(ex), true);
    ex->silent++;
    const SVal *v = symex_call(ex, f, given, f->span);
    ex->silent--;
    const Formula *all = f_bool(formulas(ex), false);
    if (v)
        all = f_and(formulas(ex), ex->state.path_cond,
                    wanted ? v->value : f_not(formulas(ex), v->value));
    ex->state = saved;
    ex->state.path_cond = before;
    return all;
}

const Formula *symex_holds(SymExec *ex, HFunc *f, const SVal *const *args)
{
    return returns(ex, f, args, true);
}

const Formula *symex_rejects(SymExec *ex, HFunc *f, const SVal *const *args)
{
    return returns(ex, f, args, false);
}

/* Guards the condition `of` on a payload, so that it applies only if `v` has the payload's case. */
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

/* Calls `f` on each known item of a collection that may be invalid, passing the condition under
   which the item exists. Returns the condition under which the collection also has unknown
   items. */
static const Formula *each_item(SymExec *ex, const SVal *v, const Formula *guard, ItemFn *f,
                                void *user)
{
    Formulas *fs = formulas(ex);
    if (v->valid || f_is_false(guard))
        return f_bool(fs, false);
    if (v->is_explicit || (!v->at && !v->cond && !v->key)) {
        for (uint32_t i = 0; v->is_explicit && i < v->n; i++)
            f(user, v->parts[i], guard);
        return f_bool(fs, !v->is_explicit);
    }
    const Formula *in_first = f_and(fs, guard, v->cond ? v->cond : v->key ? v->present : guard);
    const Formula *in_second = v->cond ? f_and(fs, guard, f_not(fs, v->cond)) : guard;
    const Formula *more = f_bool(fs, false);
    if (v->cond)
        more = each_item(ex, v->first, in_first, f, user);
    else if (v->first)
        f(user, v->first, in_first);
    if (v->key)
        f(user, v->key, in_first);
    return f_or(fs, more, each_item(ex, v->second, in_second, f, user));
}

static const Formula *conditions(SymExec *ex, const SVal *v, bool given, uint32_t count);

typedef struct Items {
    SymExec *symex;
    const Formula *all;
} Items;

static void add_item(void *user, const SVal *item, const Formula *guard)
{
    Items *i = user;
    Formulas *f = formulas(i->symex);
    const Formula *good = conditions(i->symex, item, false, UINT32_MAX);
    i->all = f_and(f, i->all, f_or(f, f_not(f, guard), good));
}

static const Formula *valid_items(SymExec *ex, const SVal *v)
{
    Formulas *f = formulas(ex);
    Items items = {ex, f_bool(f, true)};
    const Formula *more = each_item(ex, v, f_bool(f, true), add_item, &items);
    return f_and(f, items.all, f_or(f, f_not(f, more), f_fresh_bool(f, "valid")));
}

/* Returns the conjunction of the first `count` constraints of `v` and all constraints of its parts.
   If `given`, the result will be assumed; otherwise it will be checked, so values already known to
   be valid are skipped, and unknown items may be invalid. */
static const Formula *conditions(SymExec *ex, const SVal *v, bool given, uint32_t count)
{
    const HType *t = v->type;
    const Formula *all = f_bool(formulas(ex), true);
    if (!t->validated || (!given && v->valid))
        return all;
    if (is_opaque(v))
        return given ? all : valid_items(ex, v);
    for (uint32_t i = 0; i < v->n; i++) {
        const HType *part = v->is_explicit         ? t->elem
                            : t->kind == HT_RECORD ? t->fields.data[i].type
                                                   : payload_type(t, i);
        if (!part->validated)
            continue;
        const SVal *of = v->is_explicit ? v->parts[i] : sym_part(&ex->syms, v, i);
        all = f_and(formulas(ex), all, in_case(ex, v, i, conditions(ex, of, given, UINT32_MAX)));
    }
    for (uint32_t i = 0; i < t->constraints.len && i < count; i++)
        all = f_and(formulas(ex), all, symex_holds(ex, t->constraints.data[i].holds, &v));
    return all;
}

const Formula *symex_valid(SymExec *ex, const SVal *v)
{
    return conditions(ex, v, false, UINT32_MAX);
}

const Formula *symex_assumptions(SymExec *ex, const SVal *v)
{
    return symex_assumptions_before(ex, v, UINT32_MAX);
}

const Formula *symex_assumptions_before(SymExec *ex, const SVal *v, uint32_t count)
{
    if (ex->assume_depth >= MAX_ASSUME_DEPTH)
        return f_bool(formulas(ex), true);
    ex->assume_depth++;
    const Formula *all = conditions(ex, v, true, count);
    ex->assume_depth--;
    return all;
}

/* ---- CHECK --------------------------------------------------------------------------------- */

/* Records an obligation for each constraint of `v` and its parts. `guard` is the condition under
   which `v` exists. */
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
    Obligation g = {.trap = HTRAP_VIOLATION, .span = s->span, .owner = t};
    if (v->valid || !t->validated)
        return;
    if (is_opaque(v)) {
        Asserting c = {ex, s};
        const Formula *more = each_item(ex, v, guard, assert_item, &c);
        g.owner = t->elem->validated ? t->elem : t->key;
        if (!f_is_false(more)) /* the unknown elements may be invalid */
            symex_trap_with(ex, g, f_and(f, more, f_fresh_bool(f, "violation")));
        return;
    }
    for (uint32_t i = 0; i < v->n; i++) {
        const SVal *part = v->is_explicit ? v->parts[i] : sym_part(&ex->syms, v, i);
        assert_valid(ex, s, part, f_and(f, guard, f_not(f, in_case(ex, v, i, f_bool(f, false)))));
    }
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        g.constraint = &t->constraints.data[i];
        const Formula *good = symex_holds(ex, g.constraint->holds, &v);
        symex_trap_with(ex, g, f_and(f, guard, f_not(f, good)));
    }
}

/* After a modification, lowered code tests the affected constraints and runs CHECK only if one
   fails. The value is thus valid on both branches; this marks it so if the solver can confirm
   it. */
void symex_try_mark_valid(SymExec *ex, HStmt *check)
{
    enum { FEW_STEPS = 5000 };
    Formulas *f = formulas(ex);
    HExpr *e = check->check.value;
    if (!symex_is_reachable(ex) || (e->kind != HX_LOCAL && e->kind != HX_FIELD))
        return;
    Place p = symex_place(ex, e);
    const SVal *v = place_read(ex, &p);
    if (v->valid)
        return;
    const Formula *bad = f_and(f, ex->state.path_cond, f_not(f, symex_valid(ex, v)));
    Model m = {.arena = ex->syms.arena};
    if (f_is_false(bad) || solve(f, bad, FEW_STEPS, &m) == RESULT_UNSAT)
        place_write(ex, &p, sym_marked_valid(&ex->syms, v));
}

void symex_check(SymExec *ex, HStmt *s)
{
    const SVal *v = symex_expr(ex, s->check.value);
    assert_valid(ex, s, v, f_bool(formulas(ex), true));
    if (s->check.value->kind != HX_LOCAL && s->check.value->kind != HX_FIELD)
        return;
    Place p = symex_place(ex, s->check.value);
    place_write(ex, &p, sym_marked_valid(&ex->syms, v));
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
        uint32_t max_len = depth > 2 ? 0 : ex->unroll;
        symex_assume(ex, f_le(f, n, f_number(f, max_len)));
        ex->truncated = true;
        for (uint32_t i = 0; i < max_len; i++) {
            const Formula *there = f_and(f, exists, f_less(f, f_number(f, i), n));
            const SVal *item = sym_element(&ex->syms, v, f_number(f, i));
            bound_parts(ex, item, there, depth + 1);
            if (item->type->validated)
                symex_assume(ex, f_or(f, f_not(f, there), symex_assumptions(ex, item)));
        }
    }
    for (uint32_t i = 0; i < v->n && t->has_heap; i++)
        bound_parts(ex, sym_part(&ex->syms, v, i), exists, depth);
}

void symex_bound_input(SymExec *ex, const SVal *v)
{
    bound_parts(ex, v, f_bool(formulas(ex), true), 0);
}
