/* Checks closures and quantifiers. */
#include "sema/check.h"

/* ---- closures ------------------------------------------------------------------------------ */

static void report_params(Sema *sm, Expr *e, Type *want)
{
    uint32_t n = e->closure.params.len;
    Diag *d = diag_add(sm->d, DIAG_CLOSURE_PARAMS, e->span, want->args.len,
                       want->args.len == 1 ? "" : "s", n);
    Type *only = want->args.len == 1 ? type_resolve(want->args.data[0]) : NULL;
    if (only && only->kind == TY_TUPLE && only->args.len == n) {
        Param *first = &e->closure.params.data[0], *last = &e->closure.params.data[n - 1];
        diag_fix(sm->d, d, FIX_CERTAIN, (Span){first->name.span.lo, first->name.span.lo}, "(",
                 "take the pair apart");
        diag_fix_also(sm->d, d, (Span){last->name.span.hi, last->name.span.hi}, ")");
    }
}

static Type *param_type(Sema *sm, Param *p, Type *from)
{
    Type *t = from;
    if (p->type) {
        t = resolve_type(sm, p->type);
        if (from && !unify(sm, from, t))
            diag_add(sm->d, DIAG_TYPE_MISMATCH, p->type->span, type_name(sm->tt, from),
                     type_name(sm->tt, t));
    }
    return t ? t
             : new_var(sm, VAR_ANY,
                       p->name.span.lo ? p->name.span
                       : p->pat        ? p->pat->span
                                       : (Span){0, 0});
}

static Type **bind_params(Sema *sm, Expr *e, Type *want)
{
    uint32_t n = e->closure.params.len;
    Type **types = ARENA_ARRAY(sm->a, Type *, n ? n : 1);
    bool fits = want && want->kind == TY_FUN && want->args.len == n;
    bool silent = want && (is_error(want) || (want->kind == TY_FUN && !fits));
    for (uint32_t i = 0; i < n; i++) {
        Param *p = &e->closure.params.data[i];
        types[i] = param_type(sm, p, fits ? want->args.data[i] : silent ? sm->type_error : NULL);
        Name name = p->name;
        if (p->pat || !name.sym)
            name = (Name){sm->sym_underscore, p->pat ? p->pat->span : e->span};
        p->def = local_new(sm, name, types[i], true, p->is_mut);
        if (p->pat)
            check_pattern(sm, p->pat, types[i]);
        else if (name.sym != sm->sym_underscore)
            scope_bind(sm, name.sym, p->def);
    }
    return types;
}

static Type *closure_body(Sema *sm, Expr *e, Type *result)
{
    Expr *body = e->closure.body;
    Type *r = type_resolve(result);
    Expect x = {WANT_TYPE, result, {0, 0}, NULL, false};
    if (e->closure.result) {
        x.because = e->closure.result->span;
        x.why = "the result is declared here";
    }
    if (r->kind == TY_UNIT)
        x = (Expect){WANT_NOTHING, NULL, {0, 0}, NULL, false};
    else if (r->kind == TY_VAR || is_error(r))
        x.kind = WANT_ANY;
    bool block = body->kind == EX_BLOCK && !(body->block.empty_braces && r->kind == TY_MAP);
    Type *t = block ? check_block(sm, body, &x) : check_expr(sm, body, &x);
    t = type_resolve(t);
    if (x.kind == WANT_ANY && t->kind != TY_NEVER) {
        x.kind = WANT_TYPE;
        coerce(sm, body, t, &x);
    }
    if (t->kind == TY_NEVER && type_resolve(result)->kind == TY_VAR)
        unify(sm, result, type_basic(sm->tt, TY_UNIT));
    return result;
}

/* Returns the bit mask of the closure's `mut` parameters, as declared by the expected type or by
   the closure itself. */
static uint32_t mut_params(const Expr *e, const Type *want)
{
    if (want && want->kind == TY_FUN)
        return want->mut_mask;
    uint32_t mask = 0;
    for (uint32_t i = 0; i < e->closure.params.len && i < MUT_PARAMS; i++)
        if (e->closure.params.data[i].is_mut)
            mask |= (uint32_t)1 << i;
    return mask;
}

Type *check_closure(Sema *sm, Expr *e, Type *hint)
{
    Type *want = hint ? type_resolve(hint) : NULL;
    uint32_t n = e->closure.params.len;
    if (want && want->kind == TY_FUN && want->args.len != n)
        report_params(sm, e, want);
    ClosureInfo *info = ARENA_NEW(sm->a, ClosureInfo);
    /* Assume that the closure escapes. The flag is cleared if it is passed to a built-in that does
       not store it. */
    info->escapes = true;
    e->closure.info = info;
    Frame *outer = sm->work.body->frame;
    Frame f = {.outer = outer, .closure = info, .level = outer->level + 1};
    uint32_t mark = scope_enter(sm);
    sm->work.body->frame = &f;
    Type **params = bind_params(sm, e, want);
    f.result = e->closure.result              ? resolve_type(sm, e->closure.result)
               : want && want->kind == TY_FUN ? want->result
                                              : new_var(sm, VAR_ANY, e->span);
    if (e->closure.result)
        f.result_span = e->closure.result->span;
    closure_body(sm, e, f.result);
    sm->work.body->frame = f.outer;
    scope_leave(sm, mark);
    if (want && (is_error(want) || (want->kind == TY_FUN && want->args.len != n)))
        return fail(sm, e);
    set_type(sm, e, type_fun(sm->tt, params, n, f.result, mut_params(e, want)));
    return e->type;
}

/* ---- quantifiers --------------------------------------------------------------------------- */

Type *check_quant(Sema *sm, Expr *e)
{
    uint32_t mark = scope_enter(sm);
    Type *boolean = type_basic(sm->tt, TY_BOOL);
    for (uint32_t i = 0; i < e->quant.binders.len; i++) {
        Binder *b = &e->quant.binders.data[i];
        Type *t = b->type ? resolve_type(sm, b->type) : sm->type_error;
        if (b->seq) {
            Type *seq = type_resolve(check_any(sm, b->seq, NULL));
            Type *elem = seq->kind == TY_OPTION ? seq->args.data[0] : sequence_elem(sm, seq);
            if (!elem)
                report_sequence(sm, b->seq);
            t = elem ? elem : sm->type_error;
        }
        if (b->pat)
            check_pattern(sm, b->pat, t);
        if (!b->name.sym || b->pat)
            continue;
        b->def = local_new(sm, b->name, t, false, false);
        scope_bind(sm, b->name.sym, b->def);
    }
    Expect x = {WANT_TYPE, boolean, {0, 0}, NULL, false};
    check_expr(sm, e->quant.body, &x);
    scope_leave(sm, mark);
    return e->type = boolean;
}
