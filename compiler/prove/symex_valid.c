/* Constraints: what may be assumed of a valid value, and what a CHECK claims. */
#include "prove/symex.h"

#include "solver/solve.h"

#include <assert.h>

enum { MOST_TRUST = 3 }; /* values in lists of values in lists */

static Formulas *formulas(SymExec *w)
{
    return w->syms.f;
}

/* The condition that f returns `wanted`, and does not trap. */
static const Formula *returns(SymExec *w, HFunc *f, const SVal *const *args, bool wanted)
{
    const Formula *before = w->now.when;
    Slots kept = slots_copy(w, &w->now);
    Arg *given = ARENA_ARRAY(w->syms.arena, Arg, f->nparams);
    for (uint32_t i = 0; i < f->nparams; i++) {
        if (f->locals.data[i]->kind == HL_REF)
            given[i].place = symex_slot(w, args[i]);
        else
            given[i].value = args[i];
    }
    w->now.when = f_bool(formulas(w), true);
    w->silent++;
    const SVal *v = symex_call(w, f, given, f->span);
    w->silent--;
    const Formula *all = f_bool(formulas(w), false);
    if (v)
        all = f_and(formulas(w), w->now.when, wanted ? v->value : f_not(formulas(w), v->value));
    w->now = kept;
    w->now.when = before;
    return all;
}

const Formula *symex_holds(SymExec *w, HFunc *f, const SVal *const *args)
{
    return returns(w, f, args, true);
}

const Formula *symex_refuses(SymExec *w, HFunc *f, const SVal *const *args)
{
    return returns(w, f, args, false);
}

/* The payloads of a case matter only if the value is of that case. */
static const Formula *in_case(SymExec *w, const SVal *v, uint32_t part, const Formula *of)
{
    if (v->type->kind != HT_VARIANT || f_is_true(of))
        return of;
    uint32_t c = 0;
    while (payload_index(v->type, c + 1, 0) <= part)
        c++;
    return f_or(formulas(w), f_not(formulas(w), sym_is_case(&w->syms, v, c)), of);
}

static bool is_open(const SVal *v)
{
    return v->type->kind != HT_RECORD && v->type->kind != HT_VARIANT && !v->whole;
}

typedef void ItemFn(void *user, const SVal *item, const Formula *when);

/* Calls f for each known item of a list, map or set that may be invalid, and passes the condition
   under which the item exists. Returns the condition under which there are other items. */
static const Formula *each_item(SymExec *w, const SVal *v, const Formula *when, ItemFn *f,
                                void *user)
{
    Formulas *fs = formulas(w);
    if (v->valid || f_is_false(when))
        return f_bool(fs, false);
    if (v->whole || (!v->at && !v->cond && !v->key)) {
        for (uint32_t i = 0; v->whole && i < v->n; i++)
            f(user, v->parts[i], when);
        return f_bool(fs, !v->whole);
    }
    const Formula *in_first = f_and(fs, when, v->cond ? v->cond : v->key ? v->present : when);
    const Formula *in_second = v->cond ? f_and(fs, when, f_not(fs, v->cond)) : when;
    const Formula *more = f_bool(fs, false);
    if (v->cond)
        more = each_item(w, v->first, in_first, f, user);
    else if (v->first)
        f(user, v->first, in_first);
    if (v->key)
        f(user, v->key, in_first);
    return f_or(fs, more, each_item(w, v->second, in_second, f, user));
}

static const Formula *conditions(SymExec *w, const SVal *v, bool given, uint32_t count);

typedef struct Items {
    SymExec *walk;
    const Formula *all;
} Items;

static void add_item(void *user, const SVal *item, const Formula *when)
{
    Items *i = user;
    Formulas *f = formulas(i->walk);
    const Formula *good = conditions(i->walk, item, false, UINT32_MAX);
    i->all = f_and(f, i->all, f_or(f, f_not(f, when), good));
}

static const Formula *valid_items(SymExec *w, const SVal *v)
{
    Formulas *f = formulas(w);
    Items items = {w, f_bool(f, true)};
    const Formula *more = each_item(w, v, f_bool(f, true), add_item, &items);
    return f_and(f, items.all, f_or(f, f_not(f, more), f_fresh_bool(f, "valid")));
}

/* If `given`, the value is known to be valid, and only what follows from that is wanted. Of the
   constraints of the value itself, only the first `count` are used. */
static const Formula *conditions(SymExec *w, const SVal *v, bool given, uint32_t count)
{
    const HType *t = v->type;
    const Formula *all = f_bool(formulas(w), true);
    if (!t->validated || (!given && v->valid))
        return all;
    if (is_open(v))
        return given ? all : valid_items(w, v);
    for (uint32_t i = 0; i < v->n; i++) {
        const HType *part = v->whole               ? t->elem
                            : t->kind == HT_RECORD ? t->fields.data[i].type
                                                   : payload_type(t, i);
        if (!part->validated)
            continue;
        const SVal *of = v->whole ? v->parts[i] : sym_part(&w->syms, v, i);
        all = f_and(formulas(w), all, in_case(w, v, i, conditions(w, of, given, UINT32_MAX)));
    }
    for (uint32_t i = 0; i < t->constraints.len && i < count; i++)
        all = f_and(formulas(w), all, symex_holds(w, t->constraints.data[i].holds, &v));
    return all;
}

const Formula *symex_valid(SymExec *w, const SVal *v)
{
    return conditions(w, v, false, UINT32_MAX);
}

const Formula *symex_trusted(SymExec *w, const SVal *v)
{
    return symex_trusted_before(w, v, UINT32_MAX);
}

const Formula *symex_trusted_before(SymExec *w, const SVal *v, uint32_t count)
{
    if (w->trusting >= MOST_TRUST)
        return f_bool(formulas(w), true);
    w->trusting++;
    const Formula *all = conditions(w, v, true, count);
    w->trusting--;
    return all;
}

/* ---- CHECK --------------------------------------------------------------------------------- */

/* Claims the constraints of v and its parts. `when` limits the claim to the inputs for which the
   part exists. */
static void claim(SymExec *w, HStmt *s, const SVal *v, const Formula *when);

typedef struct Claiming {
    SymExec *walk;
    HStmt *stmt;
} Claiming;

static void claim_item(void *user, const SVal *item, const Formula *when)
{
    const Claiming *c = user;
    claim(c->walk, c->stmt, item, when);
}

static void claim(SymExec *w, HStmt *s, const SVal *v, const Formula *when)
{
    const HType *t = v->type;
    Formulas *f = formulas(w);
    Obligation g = {.trap = HTRAP_VIOLATION, .span = s->span, .owner = t};
    if (v->valid || !t->validated)
        return;
    if (is_open(v)) {
        Claiming c = {w, s};
        const Formula *more = each_item(w, v, when, claim_item, &c);
        g.owner = t->elem->validated ? t->elem : t->key;
        if (!f_is_false(more)) /* these elements cannot be seen */
            symex_trap_with(w, g, f_and(f, more, f_fresh_bool(f, "violation")));
        return;
    }
    for (uint32_t i = 0; i < v->n; i++) {
        const SVal *part = v->whole ? v->parts[i] : sym_part(&w->syms, v, i);
        claim(w, s, part, f_and(f, when, f_not(f, in_case(w, v, i, f_bool(f, false)))));
    }
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        g.constraint = &t->constraints.data[i];
        const Formula *good = symex_holds(w, g.constraint->holds, &v);
        symex_trap_with(w, g, f_and(f, when, f_not(f, good)));
    }
}

/* After a change, a program first tests the constraints that it can have broken, and checks the
   value only if they do not hold. So it is valid on both ways. */
void symex_settle(SymExec *w, HStmt *check)
{
    enum { FEW_STEPS = 5000 };
    Formulas *f = formulas(w);
    HExpr *e = check->check.value;
    if (!symex_is_followed(w) || (e->kind != HX_LOCAL && e->kind != HX_FIELD))
        return;
    Place p = symex_place(w, e);
    const SVal *v = place_read(w, &p);
    if (v->valid)
        return;
    const Formula *bad = f_and(f, w->now.when, f_not(f, symex_valid(w, v)));
    Model m = {.arena = w->syms.arena};
    if (f_is_false(bad) || solve(f, bad, FEW_STEPS, &m) == RESULT_UNSAT)
        place_write(w, &p, sym_marked_valid(&w->syms, v));
}

void symex_check(SymExec *w, HStmt *s)
{
    const SVal *v = symex_expr(w, s->check.value);
    claim(w, s, v, f_bool(formulas(w), true));
    if (s->check.value->kind != HX_LOCAL && s->check.value->kind != HX_FIELD)
        return;
    Place p = symex_place(w, s->check.value);
    place_write(w, &p, sym_marked_valid(&w->syms, v));
}

/* ---- inputs -------------------------------------------------------------------------------- */

static void limit_parts(SymExec *w, const SVal *v, const Formula *exists, uint32_t depth)
{
    Formulas *f = w->syms.f;
    const HType *t = v->type;
    if (t->kind == HT_MAP || t->kind == HT_SET) {
        symex_assume(w, f_equal(f, sym_length(&w->syms, v), f_number(f, 0)));
        w->weak = true;
    }
    if (t->kind == HT_LIST) {
        const Formula *n = sym_length(&w->syms, v);
        uint32_t most = depth > 2 ? 0 : w->unroll;
        symex_assume(w, f_le(f, n, f_number(f, most)));
        w->cut = true;
        for (uint32_t i = 0; i < most; i++) {
            const Formula *there = f_and(f, exists, f_less(f, f_number(f, i), n));
            const SVal *item = sym_element(&w->syms, v, f_number(f, i));
            limit_parts(w, item, there, depth + 1);
            if (item->type->validated)
                symex_assume(w, f_or(f, f_not(f, there), symex_trusted(w, item)));
        }
    }
    for (uint32_t i = 0; i < v->n && t->has_heap; i++)
        limit_parts(w, sym_part(&w->syms, v, i), exists, depth);
}

void symex_limit(SymExec *w, const SVal *v)
{
    limit_parts(w, v, f_bool(formulas(w), true), 0);
}
