/* Statements. */
#include "prove/symex.h"

#include "hir/walk.h"

#include <assert.h>

static Formulas *formulas(SymExec *ex)
{
    return ex->syms.f;
}

void symex_stop(SymExec *ex)
{
    ex->state.path_cond = f_bool(formulas(ex), false);
}

/* ---- branches ------------------------------------------------------------------------------ */

/* Notes a branch that somebody wrote. Those that only trap are goals already. */
static void record_branch(SymExec *ex, const HBlock *b, Span parent)
{
    bool is_first = ex->frame && !ex->frame->outer && !ex->silent;
    if (!is_first || !b->stmts.len || b->stmts.data[0]->kind == HS_TRAP)
        return;
    Span at = b->stmts.data[0]->span;
    if (at.lo > parent.lo && at.hi <= parent.hi)
        vec_push(ex->syms.arena, &ex->branches, ((Branch){at, ex->state.path_cond}));
}

/* Whether the branch is the part of `get_or_create` that makes a missing entry, and then looks for
   it again. The function may be called where the key is always there. */
static bool makes_entry(const HBlock *b)
{
    const HStmt *last = b->stmts.len ? b->stmts.data[b->stmts.len - 1] : NULL;
    return last && last->kind == HS_SET && last->set.value->kind == HX_PRIM &&
           last->set.value->prim.op == HP_MAP_FIND;
}

static void symex_if(SymExec *ex, HStmt *s)
{
    const Formula *cond = symex_bool(ex, s->if_.cond);
    SymState other = state_copy(ex, &ex->state);
    other.path_cond = f_and(formulas(ex), ex->state.path_cond, f_not(formulas(ex), cond));
    symex_assume(ex, cond);
    if (!makes_entry(&s->if_.then))
        record_branch(ex, &s->if_.then, s->span);
    symex_block(ex, &s->if_.then);
    SymState first = ex->state;
    ex->state = other;
    record_branch(ex, &s->if_.else_, s->span);
    symex_block(ex, &s->if_.else_);
    ex->state = state_merge(ex, &first, &ex->state);
    if (s->if_.then.stmts.len == 1 && s->if_.then.stmts.data[0]->kind == HS_CHECK)
        symex_try_mark_valid(ex, s->if_.then.stmts.data[0]);
}

static const Formula *matches(SymExec *ex, const SVal *v, uint64_t bits)
{
    if (v->type->kind == HT_VARIANT)
        return sym_is_case(&ex->syms, v, (uint32_t)bits);
    return sym_equal(&ex->syms, v, sym_constant(&ex->syms, v->type, bits));
}

static void symex_switch(SymExec *ex, HStmt *s)
{
    const SVal *v = symex_expr(ex, s->switch_.subject);
    SymState rest = state_copy(ex, &ex->state), done = {.path_cond = f_bool(formulas(ex), false)};
    for (uint32_t i = 0; i < s->switch_.cases.len; i++) {
        HSwitchCase *c = &s->switch_.cases.data[i];
        const Formula *here = f_bool(formulas(ex), false);
        for (uint32_t k = 0; k < c->values.len; k++)
            here = f_or(formulas(ex), here, matches(ex, v, c->values.data[k]));
        ex->state = state_copy(ex, &rest);
        symex_assume(ex, here);
        record_branch(ex, &c->body, s->span);
        symex_block(ex, &c->body);
        done = state_merge(ex, &done, &ex->state);
        rest.path_cond = f_and(formulas(ex), rest.path_cond, f_not(formulas(ex), here));
    }
    ex->state = rest;
    if (s->switch_.has_default)
        symex_block(ex, &s->switch_.default_);
    else
        symex_stop(ex); /* the cases are exhaustive */
    ex->state = state_merge(ex, &done, &ex->state);
}

/* ---- jumps --------------------------------------------------------------------------------- */

static void jump(SymExec *ex, uint32_t label, bool is_continue)
{
    Jump j = {label, ex->frame, is_continue, state_copy(ex, &ex->state)};
    vec_push(ex->syms.arena, &ex->jumps, j);
    symex_stop(ex);
}

void symex_merge_jumps(SymExec *ex, uint32_t label, bool is_continue)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < ex->jumps.len; i++) {
        Jump *j = &ex->jumps.data[i];
        if (j->frame == ex->frame && j->label == label && j->is_continue == is_continue)
            ex->state = state_merge(ex, &ex->state, &j->slots);
        else
            ex->jumps.data[kept++] = *j;
    }
    ex->jumps.len = kept;
}

/* An atomic function that returns Err undoes what it changed. */
static void undo_failure(SymExec *ex, const SVal *result)
{
    const HFunc *f = ex->frame->fn;
    bool is_result = result->type->kind == HT_VARIANT && result->type->variant_origin == HV_RESULT;
    for (uint32_t i = 0; is_result && f->is_atomic && i < f->nparams; i++) {
        const Place *p = ex->state.data[ex->frame->first + i].place;
        if (p)
            place_write(ex, p,
                        sym_ite(&ex->syms, sym_is_case(&ex->syms, result, 1), ex->frame->before[i],
                                place_read(ex, p)));
    }
}

static void symex_return(SymExec *ex, HStmt *s)
{
    const SVal *v = s->value ? symex_expr(ex, s->value)
                             : sym_constant(&ex->syms, hir_type(ex->program, HT_UNIT), 0);
    if (symex_is_reachable(ex))
        undo_failure(ex, v);
    if (symex_is_reachable(ex)) {
        vec_push(ex->syms.arena, &ex->frame->returns, state_copy(ex, &ex->state));
        vec_push(ex->syms.arena, &ex->frame->results, v);
    }
    symex_stop(ex);
}

/* ---- others -------------------------------------------------------------------------------- */

void symex_set_local(SymExec *ex, const HLocal *l, const SVal *v)
{
    ex->state.data[ex->frame->first + l->index] = (Slot){v, NULL};
}

static void symex_alias(SymExec *ex, HStmt *s)
{
    Place *p = ARENA_NEW(ex->syms.arena, Place);
    *p = symex_place(ex, s->let.init);
    ex->state.data[ex->frame->first + s->let.local->index] = (Slot){NULL, p};
    const SVal *v = place_read(ex, p);
    if (v->type->validated && v->valid && p->steps.len &&
        p->steps.data[p->steps.len - 1].kind != TO_PART)
        symex_assume(ex, symex_assumptions(ex, v));
}

static void symex_set(SymExec *ex, HStmt *s)
{
    const SVal *v = symex_expr(ex, s->set.value);
    if (!symex_is_reachable(ex))
        return;
    if (s->set.place->kind == HX_LOCAL &&
        !ex->state.data[ex->frame->first + s->set.place->local->index].place) {
        symex_set_local(ex, s->set.place->local, v);
        return;
    }
    Place p = symex_place(ex, s->set.place);
    place_write(ex, &p, v);
}

static void symex_trapping(SymExec *ex, HStmt *s)
{
    const HExpr *m = s->trap.message;
    Obligation g = {.trap = s->trap.kind,
                    .span = s->span,
                    .text = m && m->kind == HX_STRING ? m->str.text : NULL};
    symex_trap_with(ex, g, f_bool(formulas(ex), true));
    symex_stop(ex);
}

static void symex_stmt(SymExec *ex, HStmt *s)
{
    switch (s->kind) {
    case HS_LET:
        symex_set_local(ex, s->let.local, s->let.init ? symex_expr(ex, s->let.init) : NULL);
        return;
    case HS_ALIAS: symex_alias(ex, s); return;
    case HS_SET: symex_set(ex, s); return;
    case HS_EXPR: symex_expr(ex, s->expr); return;
    case HS_IF: symex_if(ex, s); return;
    case HS_SWITCH: symex_switch(ex, s); return;
    case HS_LOOP: symex_loop(ex, s); return;
    case HS_RANGE: symex_range(ex, s); return;
    case HS_BLOCK:
        symex_block(ex, &s->loop.body);
        symex_merge_jumps(ex, s->loop.label, false);
        return;
    case HS_BREAK:
    case HS_CONTINUE: jump(ex, s->jump.label, s->kind == HS_CONTINUE); return;
    case HS_RETURN: symex_return(ex, s); return;
    case HS_TRAP: symex_trapping(ex, s); return;
    case HS_CHECK: symex_check(ex, s); return;
    case HS_COUNT: break;
    }
    assert(s->kind < HS_COUNT);
}

void symex_block(SymExec *ex, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len && symex_is_reachable(ex); i++) {
        if (ex->stmts_left == 0 || f_work(formulas(ex)) > ex->max_work) {
            ex->exhausted = true;
            symex_stop(ex);
            return;
        }
        ex->stmts_left--;
        symex_stmt(ex, b->stmts.data[i]);
    }
}
