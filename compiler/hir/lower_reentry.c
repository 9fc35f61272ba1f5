/* Prevents endless recursion in constraints and laws. A gene's law often constructs values of the
   same gene, as in `this.plus(Self::zero()) == this`. Similarly, an enumeration's constraint may
   call a function that names one of its cases. Checking those new values would run the same
   predicate again, forever.

   Such a predicate therefore sets HFLAG_CONSTRAINT while it runs, and returns true immediately if
   the flag is already set. The unchecked values cannot escape, because a predicate returns only a
   Bool. */
#include "hir/lower_impl.h"

#include "hir/order.h"

/* Moves the parameters, variables and body of `f` to a new function, and returns that function. */
static HFunc *move_body(Lower *lw, HFunc *f)
{
    const char *name = arena_printf(lw->a, "%s.once", f->name);
    HFunc *moved = hir_func(lw->hp, f->kind, name, f->module);
    uint32_t id = moved->id;
    *moved = *f;
    moved->id = id;
    moved->name = name;
    /* Mark the function as trapping, so that no pass reorders a call of it with a change of
       HFLAG_CONSTRAINT. */
    moved->effects |= HEFF_TRAPS;
    *f = (HFunc){.id = f->id,
                 .name = f->name,
                 .module = f->module,
                 .kind = f->kind,
                 .owner = f->owner,
                 .result = f->result,
                 .effects = moved->effects,
                 .span = f->span};
    return moved;
}

static void prevent_reentry(Lower *lw, HFunc *f)
{
    Span at = f->span;
    HFunc *moved = move_body(lw, f);
    Fn fn;
    fn_open(&fn, lw, f, NULL, (Subst){0});
    HExpr **args = ARENA_ARRAY(lw->a, HExpr *, moved->nparams);
    for (uint32_t i = 0; i < moved->nparams; i++) {
        const HLocal *l = moved->locals.data[i];
        args[i] = hx_local(&fn, fn_param(&fn, NULL, l->name, l->type, false, l->span), at);
    }
    HExpr *was = hx_swap_flag(&fn, HFLAG_CONSTRAINT, 1, at);
    HExpr *is_running = hx_binary(&fn, HB_NE, was, hx_const(&fn, was->type, 0, at), at);
    Scope outer = fn_enter(&fn, &fn_if(&fn, is_running, at)->if_.then);
    fn_return(&fn, hx_bool(&fn, true, at), at);
    fn_leave(&fn, outer);
    HExpr *result = fn_temp(&fn, hx_call(&fn, moved, args, moved->nparams, at));
    fn_do(&fn, hx_swap_flag(&fn, HFLAG_CONSTRAINT, 0, at), at);
    fn_return(&fn, result, at);
    fn_close(&fn);
}

void lower_reentry(Lower *lw)
{
    if (!lw->reentrant.len)
        return;
    /* Lazy lowering has no call graph, so it treats every predicate as recursive. */
    const bool *recursive = lw->later ? NULL : hir_recursive(lw->hp, lw->a);
    for (uint32_t i = 0; i < lw->reentrant.len; i++)
        if (!recursive || recursive[lw->reentrant.data[i]->id])
            prevent_reentry(lw, lw->reentrant.data[i]);
    lw->reentrant.len = 0;
}
