/* Assumes and asserts the laws of systems.

   A gene that is the entire state of a system is created and modified only by that system's
   methods. A function that takes such a gene is therefore verified under the assumption that the
   laws hold. Each caller must establish this assumption; where it cannot, the callee's traps are
   reported at the call site. */
#include "prove/symex.h"

#include "hir/order.h"
#include "hir/walk.h"
#include "solver/solve.h"

/* Returns the condition that the law holds in state `new`. Only a two-state law uses `old`. */
static const Formula *law_holds(SymExec *ex, const HSystem *s, const HLaw *l, const SVal *old,
                                const SVal *new)
{
    const SVal **args = ARENA_ARRAY(ex->syms.arena, const SVal *, l->holds->nparams);
    uint32_t n = hir_law_quantified(s, l);
    for (uint32_t i = 0; i < n; i++)
        args[i] = sym_new(&ex->syms, l->holds->locals.data[i]->type,
                          arena_printf(ex->syms.arena, "$law %s %u", l->name, (unsigned)i), NULL, 0,
                          true);
    if (l->two_state)
        args[n++] = old;
    args[n] = new;
    return symex_holds(ex, l->holds, args);
}

/* Whether every quantified parameter of the law ranges over its whole type. That is true of Bool
   and of enumerations without payloads; other types range over the values that occur in the
   state. */
static bool is_for_all_values(const HSystem *s, const HLaw *l)
{
    for (uint32_t i = 0; i < hir_law_quantified(s, l); i++) {
        const HType *t = l->holds->locals.data[i]->type;
        bool plain = t->kind == HT_VARIANT;
        for (uint32_t k = 0; plain && k < t->cases.len; k++)
            plain = t->cases.data[k].fields.len == 0;
        if (t->kind != HT_BOOL && !plain)
            return false;
    }
    return true;
}

void symex_assume_laws(SymExec *ex, const HSystem *s, const SVal *state)
{
    Formulas *f = ex->syms.f;
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        if (!hir_law_is_checked(l) || l->two_state)
            continue;
        const Formula *occurs = f_bool(f, true), *holds = law_holds(ex, s, l, NULL, state);
        if (!is_for_all_values(s, l))
            occurs = f_fresh_bool(f, "occurs");
        symex_assume(ex, f_or(f, f_not(f, occurs), holds));
    }
}

void symex_assert_laws(SymExec *ex, const HSystem *s, const SVal *old, const SVal *new)
{
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        if (!hir_law_is_checked(l) || (l->two_state && !old))
            continue;
        Obligation g = {.trap = HTRAP_LAW, .span = l->span, .law = l};
        symex_trap_with(ex, g, f_not(ex->syms.f, law_holds(ex, s, l, old, new)));
    }
}

static void find_break(void *user, HBlock *b)
{
    bool *found = user;
    for (uint32_t i = 0; i < b->stmts.len && !*found; i++) {
        *found = b->stmts.data[i]->kind == HS_BREAK;
        hir_stmt_blocks(b->stmts.data[i], find_break, found);
    }
}

const HSystem *symex_system_around(const HProgram *p, const HType *t)
{
    for (uint32_t i = 0; i < p->systems.len; i++) {
        const HSystem *s = p->systems.data[i];
        bool whole = s->state->fields.len == 1 && s->state->fields.data[0].type == t;
        if (whole && hir_checked_laws(s))
            return s;
    }
    return NULL;
}

/* Returns the laws that a function taking the gene `v` may assume: single-state laws without
   quantifiers. Laws with a loop that exits early, such as `all`, are excluded too, because methods
   often break them temporarily. */
static const Formula *laws_around(SymExec *ex, const HSystem *s, const SVal *v)
{
    const SVal *state = sym_make(&ex->syms, s->state, 0, &v, 1);
    const Formula *all = f_bool(ex->syms.f, true);
    for (uint32_t i = 0; i < s->laws.len; i++) {
        const HLaw *l = &s->laws.data[i];
        bool ends_early = false;
        hir_stmt_blocks(&(HStmt){.kind = HS_BLOCK, .loop.body = l->holds->body}, find_break,
                        &ends_early);
        if (hir_law_is_checked(l) && !l->two_state && !hir_law_quantified(s, l) && !ends_early)
            all = f_and(ex->syms.f, all, law_holds(ex, s, l, NULL, state));
    }
    return all;
}

static bool is_unchanged(const SVal *v, const SVal *from)
{
    bool same = from && from->type == v->type;
    for (uint32_t i = 0; same && i < v->n; i++)
        same = v->parts[i] == from->parts[i];
    return same;
}

void symex_assume_lawful(SymExec *ex, const SVal *v)
{
    const HSystem *s = symex_system_around(ex->program, v->type);
    if (!s)
        return;
    ex->lawful = v;
    symex_assume(ex, laws_around(ex, s, v));
}

bool symex_is_lawful(SymExec *ex, const SVal *v)
{
    enum { FEW_STEPS = 5000, MAX_QUERIES = 100 };
    const HSystem *s = symex_system_around(ex->program, v->type);
    if (!s || ex->silent || !ex->frame || is_unchanged(v, ex->lawful))
        return true;
    if (ex->law_queries++ >= MAX_QUERIES)
        return false;
    Formulas *f = ex->syms.f;
    Model m = {.arena = ex->syms.arena};
    const Formula *bad = f_and(f, ex->state.path_cond, f_not(f, laws_around(ex, s, v)));
    return f_is_false(bad) || solve(f, bad, FEW_STEPS, &m) == RESULT_UNSAT;
}
