/* Inserts law checks wherever a system value escapes from the system's own functions (see "Where
   values come from" in language.md). This pass runs on fully lowered bodies.

   Only the methods and `provides` functions of a system can build or modify its state, so only they
   can produce a value that violates a law. Such a value may be passed to other functions, but it
   can outlive the call only through the result or a `mut` parameter. Those two exits are checked
   here. A value that is passed to a host function or captured by a closure is checked during
   lowering, by lw_lawful. */
#include "hir/lower_impl.h"

#include "hir/order.h"

HExpr *lw_lawful(Fn *fn, HExpr *value, Span at)
{
    if (value->kind != HX_LOCAL)
        value = fn_temp(fn, value);
    HType *unit = hir_type(fn->hp, HT_UNIT);
    fn_do(fn, hx_prim1(fn, HP_CHECK_LAWS, unit, hx_clone(fn, value), at), at);
    return value;
}

bool may_export_closure(Lower *lw, const HFunc *f)
{
    for (uint32_t i = 0; i < f->nparams; i++)
        if (f->locals.data[i]->kind == HL_REF && has_function(lw, f->locals.data[i]->type))
            return true;
    return has_function(lw, f->result);
}

Scope enter_unless_rolled_back(Fn *fn, const HExpr *result)
{
    const HType *t = fn->f->result;
    if (!result || !fn->f->is_atomic || t->kind != HT_VARIANT || t->variant_origin != HV_RESULT)
        return fn_enter(fn, fn->block);
    HExpr *is_ok = hx_is(fn, hx_clone(fn, result), 0, result->span);
    return fn_enter(fn, &fn_if(fn, is_ok, result->span)->if_.then);
}

/* ---- what a function does with its system ---------------------------------------------------- */

typedef struct Exits {
    Fn fn;
    HExpr **alias_of;
    HType *state; /* the system that the function builds or modifies, or NULL */
    /* In a method, the number of uses of `this` as a whole value. Any such use may store a copy of
       `this` in one of its own fields. */
    uint32_t copies;
    VEC(HExpr *) places; /* the `mut` parameters, or fields of `this`, to check on return */
    bool checks_result;
} Exits;

static void note_state(Exits *x, HType *t)
{
    if (hir_lawful_state(x->fn.hp, t))
        x->state = t;
}

static void note_literal(void *user, HExpr **e)
{
    Exits *x = user;
    if ((*e)->kind == HX_RECORD && (*e)->type == x->fn.f->owner)
        note_state(x, (*e)->type);
}

static void note_change(void *user, HExpr **place)
{
    Exits *x = user;
    HPath way;
    hir_path(&way, *place, x->alias_of);
    for (uint32_t i = 0; i < way.n; i++)
        note_state(x, hir_base(way.steps[i])->type);
}

/* Whether calling `method` on `this` may yield an unchecked copy of `this`, through the result or a
   `mut` parameter. This is never true of a mutating method, which checks the values that it
   returns. */
static bool returns_receiver(const Exits *x, const HFunc *method)
{
    if (method->locals.data[0]->kind == HL_REF)
        return false;
    for (uint32_t i = 1; i < method->nparams; i++) {
        const HLocal *l = method->locals.data[i];
        if (l->kind == HL_REF && has_part(x->fn.lw, l->type, x->state))
            return true;
    }
    return has_part(x->fn.lw, method->result, x->state);
}

/* Counts in Exits.copies the uses of `this` that may copy it. `this.field` does not count. Nor does
   `this.method()`, if the method cannot return a copy of its receiver. */
static void count_copies(void *user, HExpr **slot)
{
    Exits *x = user;
    const HExpr *e = *slot, *harmless = e->kind == HX_FIELD ? e->field.base : NULL;
    const HLocal *self = x->fn.f->locals.data[0];
    if (e->kind == HX_CALL && e->call.fn->kind == HF_SYSTEM && !returns_receiver(x, e->call.fn))
        harmless = e->call.args.data[0];
    x->copies += e->kind == HX_LOCAL && e->local == self;
    x->copies -= harmless && harmless->kind == HX_LOCAL && harmless->local == self;
}

static bool is_recursive(const Exits *x)
{
    for (uint32_t i = 0; i < x->state->fields.len; i++)
        if (has_part(x->fn.lw, x->state->fields.data[i].type, x->state))
            return true;
    return false;
}

/* Finds the fields in which the method may have stored a copy of `this`, as in
   `this.history.push(this)`. These fields need their own check, because the law check of `this` on
   return (hir_lawful) does not cover nested copies. */
static void find_stored_copies(Exits *x)
{
    Fn *fn = &x->fn;
    if (is_recursive(x))
        hir_block_exprs(&fn->f->body, count_copies, x);
    for (uint32_t i = 0; x->copies && i < x->state->fields.len; i++) {
        HExpr *field =
            hx_field(fn, hx_local(fn, fn->f->locals.data[0], fn->f->span), i, fn->f->span);
        if (has_part(fn->lw, field->type, x->state))
            vec_push(fn->a, &x->places, field);
    }
}

static void find_exits(Exits *x)
{
    Fn *fn = &x->fn;
    const HFunc *f = fn->f;
    bool is_method = f->kind == HF_SYSTEM;
    bool is_constructor = !is_method && hir_lawful(fn->hp, f);
    x->checks_result =
        has_part(fn->lw, f->result, x->state) && (!is_constructor || is_recursive(x));
    if (is_method)
        find_stored_copies(x);
    for (uint32_t i = is_method; i < f->nparams; i++) {
        HLocal *l = f->locals.data[i];
        if (l->kind == HL_REF && has_part(fn->lw, l->type, x->state))
            vec_push(fn->a, &x->places, hx_local(fn, l, f->span));
    }
}

/* ---- the checks ------------------------------------------------------------------------------ */

static void check(Fn *fn, const HExpr *place, Span at)
{
    HType *unit = hir_type(fn->hp, HT_UNIT);
    fn_do(fn, hx_prim1(fn, HP_CHECK_LAWS, unit, hx_clone(fn, place), at), at);
}

/* Emits the law checks for one exit of the function. `result` is the returned value, or NULL if the
   function returns unit. */
static void check_exit(Exits *x, const HExpr *result, Span at)
{
    Fn *fn = &x->fn;
    if (result && x->checks_result)
        check(fn, result, at);
    if (!x->places.len)
        return;
    Scope outer = enter_unless_rolled_back(fn, result);
    for (uint32_t i = 0; i < x->places.len; i++)
        check(fn, x->places.data[i], at);
    fn_leave(fn, outer);
}

static void check_returns(void *user, HBlock *b)
{
    Exits *x = user;
    Fn *fn = &x->fn;
    HBlock original = *b;
    *b = (HBlock){0};
    Scope outer = fn_enter(fn, b);
    for (uint32_t i = 0; i < original.stmts.len; i++) {
        HStmt *s = original.stmts.data[i];
        hir_stmt_blocks(s, check_returns, x);
        if (s->kind == HS_RETURN && s->value && s->value->kind != HX_LOCAL)
            s->value = fn_temp(fn, s->value);
        if (s->kind == HS_RETURN)
            check_exit(x, s->value, s->span);
        fn_emit(fn, s);
    }
    fn_leave(fn, outer);
}

void lower_law_checks(Lower *lw, HFunc *f)
{
    bool of_system = f->owner && f->owner->kind == HT_RECORD && f->owner->origin == HR_SYSTEM;
    if (!f->body.stmts.len || !(f->kind == HF_CLOSURE || of_system) || f->kind == HF_CONSTRAINT)
        return;
    Exits x = {0};
    fn_open(&x.fn, lw, f, NULL, (Subst){0});
    if (f->kind != HF_SYSTEM) {
        x.alias_of = hir_aliases(lw->hp, f);
        hir_block_exprs(&f->body, note_literal, &x);
        hir_block_changes(&f->body, note_change, &x);
    } else if (hir_lawful(lw->hp, f)) {
        x.state = f->owner;
    }
    if (x.state)
        find_exits(&x);
    if (!x.checks_result && !x.places.len)
        return;
    check_returns(&x, &f->body);
    if (!hir_block_ends(&f->body))
        check_exit(&x, NULL, f->span);
    fn_close(&x.fn);
}
