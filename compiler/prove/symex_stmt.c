/* Statements. */
#include "prove/symex.h"

#include "hir/walk.h"

#include <assert.h>

static Formulas *formulas(SymExec *w)
{
    return w->syms.f;
}

void symex_stop(SymExec *w)
{
    w->now.when = f_bool(formulas(w), false);
}

/* ---- branches ------------------------------------------------------------------------------ */

/* Notes a branch that somebody wrote. Those that only trap are goals already. */
static void note_branch(SymExec *w, const HBlock *b, Span whole)
{
    bool is_first = w->frame && !w->frame->outer && !w->silent;
    if (!is_first || !b->stmts.len || b->stmts.data[0]->kind == HS_TRAP)
        return;
    Span at = b->stmts.data[0]->span;
    if (at.lo > whole.lo && at.hi <= whole.hi)
        vec_push(w->syms.arena, &w->branches, ((Branch){at, w->now.when}));
}

/* Whether the branch is the part of `get_or_create` that makes a missing entry, and then looks for
   it again. The function may be called where the key is always there. */
static bool makes_entry(const HBlock *b)
{
    const HStmt *last = b->stmts.len ? b->stmts.data[b->stmts.len - 1] : NULL;
    return last && last->kind == HS_SET && last->set.value->kind == HX_PRIM &&
           last->set.value->prim.op == HP_MAP_FIND;
}

static void symex_if(SymExec *w, HStmt *s)
{
    const Formula *cond = symex_truth(w, s->if_.cond);
    Slots other = slots_copy(w, &w->now);
    other.when = f_and(formulas(w), w->now.when, f_not(formulas(w), cond));
    symex_assume(w, cond);
    if (!makes_entry(&s->if_.then))
        note_branch(w, &s->if_.then, s->span);
    symex_block(w, &s->if_.then);
    Slots first = w->now;
    w->now = other;
    note_branch(w, &s->if_.else_, s->span);
    symex_block(w, &s->if_.else_);
    w->now = slots_join(w, &first, &w->now);
    if (s->if_.then.stmts.len == 1 && s->if_.then.stmts.data[0]->kind == HS_CHECK)
        symex_settle(w, s->if_.then.stmts.data[0]);
}

static const Formula *matches(SymExec *w, const SVal *v, uint64_t bits)
{
    if (v->type->kind == HT_VARIANT)
        return sym_is_case(&w->syms, v, (uint32_t)bits);
    return sym_equal(&w->syms, v, sym_constant(&w->syms, v->type, bits));
}

static void symex_switch(SymExec *w, HStmt *s)
{
    const SVal *v = symex_expr(w, s->switch_.subject);
    Slots rest = slots_copy(w, &w->now), done = {.when = f_bool(formulas(w), false)};
    for (uint32_t i = 0; i < s->switch_.cases.len; i++) {
        HSwitchCase *c = &s->switch_.cases.data[i];
        const Formula *here = f_bool(formulas(w), false);
        for (uint32_t k = 0; k < c->values.len; k++)
            here = f_or(formulas(w), here, matches(w, v, c->values.data[k]));
        w->now = slots_copy(w, &rest);
        symex_assume(w, here);
        note_branch(w, &c->body, s->span);
        symex_block(w, &c->body);
        done = slots_join(w, &done, &w->now);
        rest.when = f_and(formulas(w), rest.when, f_not(formulas(w), here));
    }
    w->now = rest;
    if (s->switch_.has_default)
        symex_block(w, &s->switch_.default_);
    else
        symex_stop(w); /* the cases are exhaustive */
    w->now = slots_join(w, &done, &w->now);
}

/* ---- jumps --------------------------------------------------------------------------------- */

static void jump(SymExec *w, uint32_t label, bool again)
{
    Jump j = {label, w->frame, again, slots_copy(w, &w->now)};
    vec_push(w->syms.arena, &w->jumps, j);
    symex_stop(w);
}

void symex_land(SymExec *w, uint32_t label, bool again)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < w->jumps.len; i++) {
        Jump *j = &w->jumps.data[i];
        if (j->frame == w->frame && j->label == label && j->again == again)
            w->now = slots_join(w, &w->now, &j->slots);
        else
            w->jumps.data[kept++] = *j;
    }
    w->jumps.len = kept;
}

/* An atomic function that returns Err undoes what it changed. */
static void undo_failure(SymExec *w, const SVal *result)
{
    const HFunc *f = w->frame->fn;
    bool is_result = result->type->kind == HT_VARIANT && result->type->variant_origin == HV_RESULT;
    for (uint32_t i = 0; is_result && f->is_atomic && i < f->nparams; i++) {
        const Place *p = w->now.data[w->frame->first + i].place;
        if (p)
            place_write(w, p,
                        sym_if(&w->syms, sym_is_case(&w->syms, result, 1), w->frame->before[i],
                               place_read(w, p)));
    }
}

static void symex_return(SymExec *w, HStmt *s)
{
    const SVal *v = s->value ? symex_expr(w, s->value)
                             : sym_constant(&w->syms, hir_type(w->program, HT_UNIT), 0);
    if (symex_is_followed(w))
        undo_failure(w, v);
    if (symex_is_followed(w)) {
        vec_push(w->syms.arena, &w->frame->returns, slots_copy(w, &w->now));
        vec_push(w->syms.arena, &w->frame->results, v);
    }
    symex_stop(w);
}

/* ---- others -------------------------------------------------------------------------------- */

void symex_set_local(SymExec *w, const HLocal *l, const SVal *v)
{
    w->now.data[w->frame->first + l->index] = (Slot){v, NULL};
}

static void symex_alias(SymExec *w, HStmt *s)
{
    Place *p = ARENA_NEW(w->syms.arena, Place);
    *p = symex_place(w, s->let.init);
    w->now.data[w->frame->first + s->let.local->index] = (Slot){NULL, p};
    const SVal *v = place_read(w, p);
    if (v->type->validated && v->valid && p->steps.len &&
        p->steps.data[p->steps.len - 1].kind != TO_PART)
        symex_assume(w, symex_trusted(w, v));
}

static void symex_set(SymExec *w, HStmt *s)
{
    const SVal *v = symex_expr(w, s->set.value);
    if (!symex_is_followed(w))
        return;
    if (s->set.place->kind == HX_LOCAL &&
        !w->now.data[w->frame->first + s->set.place->local->index].place) {
        symex_set_local(w, s->set.place->local, v);
        return;
    }
    Place p = symex_place(w, s->set.place);
    place_write(w, &p, v);
}

static void symex_trapping(SymExec *w, HStmt *s)
{
    const HExpr *m = s->trap.message;
    Obligation g = {.trap = s->trap.kind,
                    .span = s->span,
                    .text = m && m->kind == HX_STRING ? m->str.text : NULL};
    symex_trap_with(w, g, f_bool(formulas(w), true));
    symex_stop(w);
}

static void symex_stmt(SymExec *w, HStmt *s)
{
    switch (s->kind) {
    case HS_LET:
        symex_set_local(w, s->let.local, s->let.init ? symex_expr(w, s->let.init) : NULL);
        return;
    case HS_ALIAS: symex_alias(w, s); return;
    case HS_SET: symex_set(w, s); return;
    case HS_EXPR: symex_expr(w, s->expr); return;
    case HS_IF: symex_if(w, s); return;
    case HS_SWITCH: symex_switch(w, s); return;
    case HS_LOOP: symex_loop(w, s); return;
    case HS_RANGE: symex_range(w, s); return;
    case HS_BLOCK:
        symex_block(w, &s->loop.body);
        symex_land(w, s->loop.label, false);
        return;
    case HS_BREAK:
    case HS_CONTINUE: jump(w, s->jump.label, s->kind == HS_CONTINUE); return;
    case HS_RETURN: symex_return(w, s); return;
    case HS_TRAP: symex_trapping(w, s); return;
    case HS_CHECK: symex_check(w, s); return;
    case HS_COUNT: break;
    }
    assert(s->kind < HS_COUNT);
}

void symex_block(SymExec *w, HBlock *b)
{
    for (uint32_t i = 0; i < b->stmts.len && symex_is_followed(w); i++) {
        if (w->steps == 0 || f_work(formulas(w)) > w->most_work) {
            w->exhausted = true;
            symex_stop(w);
            return;
        }
        w->steps--;
        symex_stmt(w, b->stmts.data[i]);
    }
}
