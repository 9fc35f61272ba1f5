/* Lowers a gene's laws that have parameters or use `old`. Parameters work as in the laws of a
   system. A Bool or an enumeration without payloads ranges over all its values. A parameter of any
   other type ranges over the values of that type that occur in the gene. */
#include "hir/lower_impl.h"

#include <string.h>

/* ---- the values of a parameter --------------------------------------------------------------- */

typedef struct Collector {
    HType *wanted;
    const char *name; /* the prefix for the names of the generated functions */
    /* maps an HType to the generated function that searches a value of that type */
    Map functions;
} Collector;

static void collect(Fn *fn, Collector *c, HLocal *list, HExpr *value);

static void collect_items(Fn *fn, Collector *c, HLocal *list, const HExpr *items)
{
    Span at = items->span;
    const HType *t = items->type;
    Scope outer;
    HExpr *i = fn_enter_items(fn, items, &outer), *same = hx_clone(fn, items);
    if (t->kind == HT_LIST) {
        collect(fn, c, list, hx_elem(fn, same, i, true, at));
    } else if (t->kind == HT_SET) {
        collect(fn, c, list, hx_prim2(fn, HP_SET_AT, t->elem, same, i, at));
    } else {
        collect(fn, c, list, hx_prim2(fn, HP_MAP_KEY_AT, t->key, same, i, at));
        collect(fn, c, list, hx_slot(fn, hx_clone(fn, items), hx_clone(fn, i), at));
    }
    fn_leave(fn, outer);
}

static void collect_parts(Fn *fn, Collector *c, HLocal *list, const HExpr *value)
{
    Span at = value->span;
    const HType *t = value->type;
    if (t->elem)
        collect_items(fn, c, list, value);
    for (uint32_t i = 0; i < t->fields.len; i++)
        collect(fn, c, list, hx_field(fn, hx_clone(fn, value), i, at));
    for (uint32_t k = 0; k < t->cases.len; k++) {
        HStmt *s = fn_if(fn, hx_is(fn, hx_clone(fn, value), k, at), at);
        Scope outer = fn_enter(fn, &s->if_.then);
        for (uint32_t i = 0; i < t->cases.data[k].fields.len; i++)
            collect(fn, c, list, hx_payload(fn, hx_clone(fn, value), k, i, at));
        fn_leave(fn, outer);
    }
}

/* Returns a generated function (mut list, value) that searches a value of type `t` and appends
   every nested value of type c->wanted to the list. The search cannot be emitted inline, because
   types may be recursive. */
static HFunc *collector_of(Fn *caller, Collector *c, HType *t)
{
    HFunc *f = map_get(&c->functions, map_key(t));
    if (f)
        return f;
    const char *name = arena_printf(caller->a, "%s%u", c->name, (unsigned)c->functions.len + 1);
    f = hir_func(caller->hp, HF_LAW, name, caller->f->module);
    map_put(caller->a, &c->functions, map_key(t), f);
    Span at = f->span = caller->f->span;
    Fn fn;
    fn_open(&fn, caller->lw, f, NULL, (Subst){0});
    HLocal *list = fn_param(&fn, NULL, "values", hir_list(fn.hp, c->wanted), true, at);
    HExpr *value = hx_local(&fn, fn_param(&fn, NULL, "value", t, false, at), at);
    if (t == c->wanted) {
        HExpr *copy = hx_own(&fn, hx_clone(&fn, value));
        fn_do(&fn, hx_prim2(&fn, HP_LIST_PUSH, f->result, hx_local(&fn, list, at), copy, at), at);
    }
    collect_parts(&fn, c, list, value);
    fn_close(&fn);
    return f;
}

/* Emits code that appends to `list` every value of type c->wanted that is nested in `value`. */
static void collect(Fn *fn, Collector *c, HLocal *list, HExpr *value)
{
    if (!has_part(fn->lw, value->type, c->wanted))
        return;
    HExpr *args[2] = {hx_local(fn, list, value->span), value};
    fn_do(fn, hx_call(fn, collector_of(fn, c, value->type), args, 2, value->span), value->span);
}

/* Emits code that builds the list of values that the law parameter `param` ranges over, and returns
   the list variable. `self` is the gene's current value. `before` is its previous value, or
   NULL. */
static HExpr *values_of(Fn *fn, const HLocal *param, const HExpr *before, const HExpr *self)
{
    Span at = param->span;
    HType *t = param->type;
    uint32_t n = !has_few_values(t) ? 0 : t->kind == HT_BOOL ? 2 : t->cases.len;
    HExpr **all = ARENA_ARRAY(fn->a, HExpr *, n);
    for (uint32_t i = 0; i < n; i++)
        all[i] = t->kind == HT_BOOL ? hx_bool(fn, i, at) : hx_case(fn, t, i, NULL, 0, at);
    HExpr *init = hx_make(fn, hir_list(fn->hp, t), all, n, at);
    HLocal *list = fn_let(fn, "values", init->type, init, at);
    Collector c = {t, arena_printf(fn->a, "%s.values_%s_", fn->f->name, param->name), {0}};
    if (!n)
        collect(fn, &c, list, hx_clone(fn, self));
    if (!n && before)
        collect(fn, &c, list, hx_clone(fn, before));
    return hx_local(fn, list, at);
}

void lw_gene_law(Fn *fn, AppliedLaw law, HExpr *before, HExpr *self)
{
    Span at = fn->f->span;
    uint32_t n = law.law->params.len;
    HFunc *f = hir_func(fn->hp, HF_LAW, arena_printf(fn->a, "%s.for", fn->f->name), fn->f->module);
    lower_predicate(fn->lw, f, law, self->type);
    f->effects = law.law->fun->effects;
    HExpr **args = ARENA_ARRAY(fn->a, HExpr *, n + 2);
    for (uint32_t i = 0; i < n; i++)
        args[i] = values_of(fn, f->locals.data[i], before, self);
    Scope body = {fn->block, fn->dead}, inner;
    for (uint32_t i = 0; i < n; i++)
        args[i] = hx_elem(fn, args[i], fn_enter_items(fn, args[i], &inner), true, at);
    if (before)
        args[n++] = hx_clone(fn, before);
    args[n++] = hx_clone(fn, self);
    fn_enter(fn, &fn_if(fn, hx_not(fn, hx_call(fn, f, args, n, at), at), at)->if_.then);
    fn_return(fn, hx_bool(fn, false, at), at);
    fn_leave(fn, body);
    fn_return(fn, hx_bool(fn, true, at), at);
}

/* ---- laws that use `old` --------------------------------------------------------------------- */

static bool is_two_state(const LawInfo *law)
{
    return law->two_state && !law->temporal && law->fun;
}

/* Returns the gene that `closed` extends, with its type arguments substituted, or NULL. */
static Type *parent_of(Lower *lw, Type *closed)
{
    TypeInfo *info = closed->def->info;
    Subst s = subst_of(lw, info, closed);
    return info->extends ? type_subst(lw->p->types, info->extends, s.params, s.args, s.n) : NULL;
}

HExpr *lw_save_for_laws(Fn *fn, Type *closed)
{
    /* A private method runs only as a step of another method, so it may temporarily violate a law
       that uses `old`. */
    if (!closed || !closed->def || closed->def->kind != DEF_GENE || fn->info->def->is_private)
        return NULL;
    for (Type *gene = closed; gene; gene = parent_of(fn->lw, gene)) {
        AppliedLaws laws = laws_of(fn->lw, gene);
        for (uint32_t i = 0; i < laws.len; i++)
            if (is_two_state(laws.data[i].law))
                return fn_temp(fn, hx_clone(fn, fn->this_->e));
    }
    return NULL;
}

/* Returns the function (before, this) -> Bool that tests a law of the gene `t`. */
static HFunc *two_state_function(Lower *lw, HType *t, AppliedLaw law)
{
    const char *name = arena_printf(lw->a, "%s.step_law_%s_%s", t->name, law.law->owner->name->text,
                                    law_name(law.law));
    bool is_new;
    HFunc *f = lower_named_fun(lw, HF_LAW, name, t->module, &is_new);
    if (!is_new)
        return f;
    Span at = f->span = law.law->decl->span;
    f->result = hir_type(lw->hp, HT_BOOL);
    f->effects = law.law->fun->effects;
    Fn fn;
    fn_open(&fn, lw, f, NULL, law.subst);
    HExpr *before = hx_local(&fn, fn_param(&fn, NULL, "before", t, false, at), at);
    HExpr *self = hx_local(&fn, fn_param(&fn, NULL, "this", t, false, at), at);
    lw_gene_law(&fn, law, before, self);
    fn_close(&fn);
    vec_push(lw->a, &lw->reentrant, f);
    return f;
}

/* Emits checks of the laws of `gene` that use `old`, inherited laws first. `gene` is the type of
   `this` or a type that it extends. */
static void check_two_state(Fn *fn, Type *gene, const HExpr *before)
{
    Type *parent = parent_of(fn->lw, gene);
    if (parent)
        check_two_state(fn, parent, before);
    HType *base = lower_type(fn->lw, gene);
    AppliedLaws laws = laws_of(fn->lw, gene);
    for (uint32_t i = 0; i < laws.len; i++) {
        if (!is_two_state(laws.data[i].law))
            continue;
        HFunc *f = two_state_function(fn->lw, base, laws.data[i]);
        HExpr *args[2] = {as_base(fn, hx_clone(fn, before), base),
                          as_base(fn, hx_clone(fn, fn->this_->e), base)};
        const char *name =
            arena_printf(fn->a, "%s.%s", before->type->name, law_name(laws.data[i].law));
        fn_trap_unless(fn, hx_call(fn, f, args, 2, f->span), HTRAP_LAW,
                       hx_str(fn, name, (uint32_t)strlen(name), f->span), f->span);
    }
}

void lw_two_state_laws(Fn *fn, Type *closed, const HExpr *before)
{
    Scope outer = enter_unless_rolled_back(fn, fn->result);
    check_two_state(fn, closed, before);
    fn_leave(fn, outer);
}
