/* Makes a constraint evaluate to false if it overflows, as the language requires (see "Constraints"
   in language.md). Compiled code cannot catch a trap, so this pass creates a guarded copy of each
   constraint function that may overflow. The copy tests every operation before performing it, and
   returns false if it would overflow. The functions that it calls get guarded copies too. These
   return an Option, which is None after an overflow.

   Calls of function values are handled differently, because the target is not known statically and
   its signature must not change. The guarded caller sets HFLAG_GUARD (with the primitive SWAP_FLAG)
   to request guarded execution. Every closure that it might call checks that flag on entry. */
#include "hir/guard.h"
#include "hir/order.h"
#include "hir/passes.h"

#include <string.h>

/* The values of HFLAG_GUARD. */
enum { GUARD_IDLE, GUARD_REQUESTED, GUARD_OVERFLOWED };

typedef struct Guards {
    HProgram *p;
    Lower lw; /* for the builders of lower_build.c */
    /* The arrays are indexed by the id of a function, and cover the first `count` functions: those
       that existed before the pass. */
    uint32_t count;
    bool *reached, *overflows, *redirects;
    HFunc **guarded;
    VEC(HFunc *) queue;
    const HFunc *current; /* the function that is being analysed */
} Guards;

static bool is_condition(const HFunc *f)
{
    return f->kind == HF_CONSTRAINT && f->result->kind == HT_BOOL && !f->is_getter;
}

/* Whether a function value of type `t` may refer to `f`. */
static bool may_refer_to(const HType *t, const HFunc *f)
{
    if (f->kind != HF_CLOSURE || f->result != t->result ||
        f->nparams - f->ncaptures != t->params.len)
        return false;
    for (uint32_t i = 0; i < t->params.len; i++)
        if (f->locals.data[f->ncaptures + i]->type != t->params.data[i])
            return false;
    return true;
}

/* ---- which functions may overflow ------------------------------------------------------------ */

/* Whether the operation `e` is a call that may trap with an overflow in the callee. */
static bool call_overflows(const Guards *g, const HExpr *e)
{
    if (e->kind == HX_CALL)
        return !is_condition(e->call.fn) && g->overflows[e->call.fn->id];
    for (uint32_t i = 0; e->kind == HX_CALL_VALUE && i < g->count; i++)
        if (g->overflows[i] && may_refer_to(e->apply.fn->type, g->p->funcs.data[i]))
            return true;
    return false;
}

/* Queues `f` for analysis. If laws are checked when `f` returns (hir_lawful), `f` is skipped,
   because a guarded copy would omit that check. */
static void reach(Guards *g, HFunc *f)
{
    if (g->reached[f->id] || hir_lawful(g->p, f))
        return;
    g->reached[f->id] = true;
    vec_push(g->p->arena, &g->queue, f);
}

static void analyse(void *user, HExpr **slot)
{
    Guards *g = user;
    HExpr *e = *slot;
    if (e->kind == HX_CALL)
        reach(g, e->call.fn);
    for (uint32_t i = 0; e->kind == HX_CALL_VALUE && i < g->count; i++)
        if (may_refer_to(e->apply.fn->type, g->p->funcs.data[i]))
            reach(g, g->p->funcs.data[i]);
    g->overflows[g->current->id] |= guard_may_overflow(e) || call_overflows(g, e);
}

/* Computes g->overflows for the constraint functions and everything that they call. Returns whether
   any of these functions may overflow. */
static bool find_overflows(Guards *g)
{
    bool any = false;
    for (uint32_t i = 0; i < g->count; i++)
        if (is_condition(g->p->funcs.data[i]) && g->p->funcs.data[i]->effects & HEFF_TRAPS)
            reach(g, g->p->funcs.data[i]);
    for (bool changed = true; changed; any |= changed) {
        changed = false;
        for (uint32_t i = 0; i < g->queue.len; i++) {
            HFunc *f = g->queue.data[i];
            if (g->overflows[f->id])
                continue;
            g->current = f;
            hir_block_exprs(&f->body, analyse, g);
            changed |= g->overflows[f->id];
        }
    }
    g->queue.len = 0;
    return any;
}

/* ---- guarded copies -------------------------------------------------------------------------- */

static const char *unused_name(HProgram *p, const char *base)
{
    const char *name = arena_printf(p->arena, "%s.guarded", base);
    for (uint32_t i = 0; i < p->funcs.len; i++)
        if (strcmp(p->funcs.data[i]->name, name) == 0)
            return unused_name(p, name);
    return name;
}

/* Returns the guarded copy of `f`. The first call queues `f`, so that the body is copied later. */
static HFunc *guarded(Guards *g, HFunc *f)
{
    if (g->guarded[f->id])
        return g->guarded[f->id];
    HProgram *p = g->p;
    bool condition = is_condition(f);
    HFunc *copy =
        hir_func(p, condition ? HF_CONSTRAINT : HF_FUN, unused_name(p, f->name), f->module);
    copy->owner = condition ? f->owner : NULL;
    copy->result = condition ? f->result : hir_option(p, hir_part_result(f));
    copy->span = f->span;
    copy->nparams = f->nparams;
    copy->next_label = f->next_label;
    for (uint32_t i = 0; i < f->locals.len; i++) {
        const HLocal *l = f->locals.data[i];
        HLocal *same = hir_local(p, copy, l->kind, l->name, l->type, l->span);
        same->mutable_ = l->mutable_;
        same->made = l->made;
    }
    vec_push(p->arena, &g->queue, f);
    return g->guarded[f->id] = copy;
}

typedef struct Copier {
    Guards *g;
    const HFunc *original;
    Fn fn;
    HExpr **saved; /* for an atomic function: the initial value of each REF parameter, or NULL */
} Copier;

/* Resets the guard flag. Returns an expression that is true if the flag's previous value was
   `expected`. */
static HExpr *take_guard(Fn *fn, uint8_t expected, Span at)
{
    HExpr *was = hx_swap_flag(fn, HFLAG_GUARD, GUARD_IDLE, at);
    return hx_binary(fn, HB_EQ, was, hx_const(fn, was->type, expected, at), at);
}

static HExpr *guard_call_value(Copier *c, HExpr *e)
{
    Fn *fn = &c->fn;
    const HType *t = e->apply.fn->type;
    for (uint32_t i = 0; i < c->g->count; i++) {
        HFunc *f = c->g->p->funcs.data[i];
        if (may_refer_to(t, f)) {
            c->g->redirects[i] = true;
            guarded(c->g, f);
        }
    }
    /* Evaluate the function value and the arguments first: no other call may run between the
       request for a guarded call and the call itself. */
    e->apply.fn = fn_settled(fn, e->apply.fn);
    for (uint32_t i = 0; i < e->apply.args.len; i++) {
        HExpr **arg = &e->apply.args.data[i];
        if (hir_effects_of(*arg) & (HE_TRAP | HE_CHANGE))
            *arg = hir_takes_ref(t, i) ? hx_local(fn, fn_alias(fn, NULL, *arg, e->span), e->span)
                                       : fn_temp(fn, *arg);
    }
    fn_do(fn, hx_swap_flag(fn, HFLAG_GUARD, GUARD_REQUESTED, e->span), e->span);
    HExpr *result = fn_temp(fn, e);
    guard_return_if(fn, take_guard(fn, GUARD_OVERFLOWED, e->span), e->span);
    return hx_own(fn, result);
}

static void guard_expr(void *user, HExpr **slot);

/* Guards an operand that is evaluated conditionally. Its statements are collected in *side. */
static void guard_side(Copier *c, Side *side, HExpr *e)
{
    side_open(&c->fn, side);
    guard_expr(c, &e);
    side_close(&c->fn, side, e);
}

/* Guards AND, OR or SELECT. */
static HExpr *guard_choice(Copier *c, HExpr *e)
{
    bool select = e->kind == HX_SELECT;
    HExpr **cond = select ? &e->select.cond : &e->logic.left;
    HExpr *decided = hx_bool(&c->fn, e->kind == HX_OR, e->span);
    Side yes, no;
    guard_expr(c, cond);
    guard_side(c, &yes, select ? e->select.then : e->kind == HX_AND ? e->logic.right : decided);
    guard_side(c, &no, select ? e->select.else_ : e->kind == HX_OR ? e->logic.right : decided);
    if (!yes.block.stmts.len && !no.block.stmts.len)
        return e;
    return hx_own(&c->fn, fn_choose(&c->fn, *cond, &yes, &no, e->span));
}

/* Moves the operations that may overflow into statements before the expression. This preserves the
   order of evaluation, because after the pass `sequence` at most one operand may trap. */
static void guard_expr(void *user, HExpr **slot)
{
    Copier *c = user;
    HExpr *e = *slot;
    if (e->kind == HX_AND || e->kind == HX_OR || e->kind == HX_SELECT) {
        *slot = guard_choice(c, e);
        return;
    }
    hir_operands(e, guard_expr, c);
    if (guard_may_overflow(e)) {
        *slot = guard_operation(&c->fn, e);
    } else if (call_overflows(c->g, e) && e->kind == HX_CALL) {
        e->call.fn = guarded(c->g, e->call.fn);
        e->type = e->call.fn->result;
        *slot = guard_unwrap(&c->fn, e);
    } else if (call_overflows(c->g, e)) {
        *slot = guard_call_value(c, e);
    }
}

static void use_own_local(void *user, HExpr **slot)
{
    const HFunc *f = user;
    if ((*slot)->kind == HX_LOCAL)
        (*slot)->local = f->locals.data[(*slot)->local->index];
}

static void copy_expr(void *user, HExpr **slot)
{
    Copier *c = user;
    *slot = hx_clone(&c->fn, *slot);
    hir_expr_tree(slot, use_own_local, c->fn.f);
    guard_expr(c, slot);
}

/* Emits code that restores an atomic function's REF parameters if its result, `value`, is an error.
   Returns that result. The rollback must be explicit: the guarded copy does not return a Result, so
   it cannot be marked atomic. */
static HExpr *roll_back_on_error(Copier *c, HExpr *value, Span at)
{
    Fn *fn = &c->fn;
    value = fn_temp(fn, value);
    Scope outer = fn_enter(fn, &fn_if(fn, hx_is(fn, hx_clone(fn, value), 1, at), at)->if_.then);
    for (uint32_t i = 0; i < fn->f->nparams; i++)
        if (c->saved[i])
            fn_set_local(fn, fn->f->locals.data[i], hx_own(fn, hx_clone(fn, c->saved[i])), at);
    fn_leave(fn, outer);
    return hx_own(fn, value);
}

static void copy_return(Copier *c, HExpr *value, Span at)
{
    Fn *fn = &c->fn;
    if (c->original->kind == HF_SIGNED_SUM)
        value = hx_field(fn, value, 0, at);
    if (c->saved)
        value = roll_back_on_error(c, value, at);
    if (fn->f->kind != HF_CONSTRAINT)
        value = hx_some(fn, fn->f->result, value ? value : hx_unit(fn, at), at);
    fn_return(fn, value, at);
}

static void copy_block(void *user, HBlock *b);

static void copy_stmt(Copier *c, const HStmt *original)
{
    Fn *fn = &c->fn;
    HStmt *s = hir_stmt(fn->hp, original->kind, original->span);
    *s = *original;
    hir_stmt_exprs(s, copy_expr, c);
    if (s->kind == HS_LET || s->kind == HS_ALIAS)
        s->let.local = fn->f->locals.data[s->let.local->index];
    if (s->kind == HS_RANGE)
        s->range.local = fn->f->locals.data[s->range.local->index];
    if (s->kind == HS_SWITCH) {
        s->switch_.cases.data = ARENA_ARRAY(fn->a, HSwitchCase, s->switch_.cases.len);
        for (uint32_t i = 0; i < s->switch_.cases.len; i++)
            s->switch_.cases.data[i] = original->switch_.cases.data[i];
    }
    hir_stmt_blocks(s, copy_block, c);
    if (s->kind == HS_RETURN)
        copy_return(c, s->value, s->span);
    else if (s->kind != HS_EXPR || hir_effects_of(s->expr) & (HE_TRAP | HE_CHANGE))
        fn_emit(fn, s);
}

/* Replaces the statements of `b`, which belong to the original function, with guarded copies. */
static void copy_block(void *user, HBlock *b)
{
    Copier *c = user;
    HBlock original = *b;
    *b = (HBlock){0};
    Scope outer = fn_enter(&c->fn, b);
    for (uint32_t i = 0; i < original.stmts.len; i++)
        copy_stmt(c, original.stmts.data[i]);
    fn_leave(&c->fn, outer);
}

static void copy_function(Guards *g, const HFunc *f)
{
    Copier c = {.g = g, .original = f};
    Fn *fn = &c.fn;
    fn_open(fn, &g->lw, g->guarded[f->id], NULL, (Subst){0});
    if (f->is_atomic && f->result->variant_origin == HV_RESULT)
        c.saved = ARENA_ARRAY(fn->a, HExpr *, f->nparams + 1);
    for (uint32_t i = 0; c.saved && i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF)
            c.saved[i] = fn_temp(fn, hx_local(fn, fn->f->locals.data[i], f->span));
    for (uint32_t i = 0; i < f->body.stmts.len; i++)
        copy_stmt(&c, f->body.stmts.data[i]);
    if (f->result->kind == HT_UNIT && !hir_block_ends(&fn->f->body))
        copy_return(&c, NULL, f->span);
    fn_close(fn);
}

/* ---- using the copies ------------------------------------------------------------------------ */

/* Makes the closure `f` forward to its guarded copy when the caller has set the guard flag to
   GUARD_REQUESTED. After an overflow, the closure returns an arbitrary value, which the caller
   ignores. */
static void redirect_closure(Guards *g, HFunc *f)
{
    Span at = f->span;
    HBlock body = f->body;
    Fn fn;
    f->body = (HBlock){0};
    f->one_return = false;
    fn_open(&fn, &g->lw, f, NULL, (Subst){0});
    HExpr **args = ARENA_ARRAY(fn.a, HExpr *, f->nparams + 1);
    for (uint32_t i = 0; i < f->nparams; i++)
        args[i] = hx_local(&fn, f->locals.data[i], at);
    Scope outer = fn_enter(&fn, &fn_if(&fn, take_guard(&fn, GUARD_REQUESTED, at), at)->if_.then);
    HExpr *option = fn_temp(&fn, hx_call(&fn, g->guarded[f->id], args, f->nparams, at));
    Scope requested = fn_enter(&fn, &fn_if(&fn, hx_is(&fn, option, 1, at), at)->if_.then);
    lw_leave(&fn, hx_payload(&fn, hx_clone(&fn, option), 1, 0, at), at);
    fn_leave(&fn, requested);
    fn_do(&fn, hx_swap_flag(&fn, HFLAG_GUARD, GUARD_OVERFLOWED, at), at);
    HLocal *ignored = fn_let(&fn, NULL, f->result, NULL, at);
    ignored->cleared = hir_points(f->result);
    lw_leave(&fn, hx_local(&fn, ignored, at), at);
    fn_leave(&fn, outer);
    fn_splice(&fn, &body);
    fn_close(&fn);
}

static void redirect(Guards *g, HFunc **f)
{
    if (*f && (*f)->id < g->count && is_condition(*f) && g->overflows[(*f)->id])
        *f = guarded(g, *f);
}

static void redirect_call(void *user, HExpr **e)
{
    if ((*e)->kind == HX_CALL)
        redirect(user, &(*e)->call.fn);
}

/* Replaces the functions that back ends call to check a constraint with their overflow-guarded
   copies. Back ends call the conjuncts, or c->holds if there are no conjuncts. When there are
   conjuncts, c->holds is left unguarded for the tools that analyse it. */
static void redirect_constraint(Guards *g, HConstraint *c)
{
    for (uint32_t i = 0; i < c->conjuncts.len; i++)
        redirect(g, &c->conjuncts.data[i].holds);
    if (!c->conjuncts.len)
        redirect(g, &c->holds);
}

bool pass_guard(HProgram *p)
{
    Arena *a = p->arena;
    Guards g = {.p = p, .lw = {.s = p->session, .a = a, .hp = p}, .count = p->funcs.len};
    g.reached = ARENA_ARRAY(a, bool, g.count);
    g.overflows = ARENA_ARRAY(a, bool, g.count);
    if (!find_overflows(&g))
        return true;
    g.redirects = ARENA_ARRAY(a, bool, g.count);
    g.guarded = ARENA_ARRAY(a, HFunc *, g.count);
    for (uint32_t i = 0; i < p->types.len; i++)
        for (uint32_t k = 0; k < p->types.data[i]->constraints.len; k++)
            redirect_constraint(&g, &p->types.data[i]->constraints.data[k]);
    for (uint32_t i = 0; i < g.count; i++)
        hir_block_exprs(&p->funcs.data[i]->body, redirect_call, &g);
    for (uint32_t i = 0; i < g.queue.len; i++)
        copy_function(&g, g.queue.data[i]);
    for (uint32_t i = 0; i < g.count; i++)
        if (g.redirects[i])
            redirect_closure(&g, p->funcs.data[i]);
    hir_finish_types(p);
    return pass_effects(p);
}
