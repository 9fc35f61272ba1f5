/* Emits constraint checks. Each gene gets two functions: one tests whether a value and its parts
   are valid, and the other lists the violations. */
#include "emit/llvm/llvm.h"

#include <string.h>

static bool is_declared(const LGen *g, const HType *t)
{
    return c_info(&g->c, t)->unit != NO_UNIT && (t->kind == HT_RECORD || t->kind == HT_VARIANT);
}

static const char *named(LGen *g, const HType *t, const char *what)
{
    return c_derived(&g->c, c_info(&g->c, t)->name, what);
}

static void need_check(LGen *g, HType *t)
{
    if (!g->checked[t->id])
        vec_push(g->arena, &g->checks, t);
    g->checked[t->id] = true;
}

LVal ll_valid(LFunc *f, HType *t, LVal at)
{
    LGen *g = f->g;
    LCall c = ll_call(f, hir_type(g->hp, HT_BOOL), NULL);
    bool own = is_declared(g, t) && t->kind == HT_RECORD;
    if (own)
        need_check(g, t);
    else
        ll_arg(&c, "ptr", ll_desc(g, t));
    ll_arg(&c, "ptr", at);
    return own ? ll_call_end(&c, arena_printf(g->arena, "@%s", named(g, t, "valid")))
               : ll_call_runtime(&c, "dol_valid");
}

/* Emits `if (!cond) return false`. */
static void require(LFunc *f, LVal cond)
{
    uint32_t bad = ll_label(f), good = ll_label(f);
    ll_branch(f, cond, good, bad);
    ll_begin_block(f, bad);
    ll_return(f, "false");
    ll_begin_block(f, good);
}

static void require_constraint(LFunc *f, const HConstraint *c, LVal value)
{
    for (uint32_t i = 0; i < (c->conjuncts.len ? c->conjuncts.len : 1); i++) {
        HFunc *holds = c->conjuncts.len ? c->conjuncts.data[i].holds : c->holds;
        LCall call = ll_call(f, holds->result, NULL);
        ll_arg(&call, "ptr", value);
        require(f, ll_call_end(&call, ll_func(f->g, holds)));
    }
}

/* Defines the function that validates a value of type `t`. The function checks the fields first,
   because a record's constraints may assume that its fields are valid. */
void ll_checker(LGen *g, HType *t)
{
    LFunc f = ll_open(g, "", arena_printf(g->arena, "@%s", named(g, t, "valid")),
                      hir_type(g->hp, HT_BOOL));
    LVal value = ll_param(&f, "ptr", "value");
    f.inlines = true;
    ll_begin(&f);
    if (t->kind == HT_VARIANT) {
        LVal valid = ll_valid(&f, t, value);
        ll_return(&f, valid);
        ll_close(&f);
        return;
    }
    if (t->has_personal) { /* the constraints of a personal field's type may trap */
        LCall c = ll_call(&f, hir_type(g->hp, HT_U8), NULL);
        ll_arg_value(&c, hir_type(g->hp, HT_U8), arena_printf(g->arena, "%d", HFLAG_PERSONAL));
        ll_arg_value(&c, hir_type(g->hp, HT_U8), "1");
        ll_call_runtime(&c, "dol_swap_flag");
    }
    for (uint32_t i = 0; i < t->fields.len; i++)
        if (t->fields.data[i].type->validated)
            require(&f, ll_valid(&f, t->fields.data[i].type,
                                 ll_offset(&f, value, ll_layout(g, t)->offsets[i])));
    for (uint32_t i = 0; i < t->constraints.len; i++)
        require_constraint(&f, &t->constraints.data[i], value);
    ll_return(&f, "true");
    ll_close(&f);
}

static void define_violations(LGen *g, HType *t)
{
    /* The result is really a list. Using the string type here is equivalent, because the calling
       convention returns strings and lists in the same way. */
    const HType *list = hir_type(g->hp, HT_STRING);
    LFunc f = ll_open(g, "", arena_printf(g->arena, "@%s", named(g, t, "violations")), list);
    LVal value = ll_param(&f, "ptr", "value");
    ll_begin(&f);
    LCall c = ll_call(&f, list, f.result);
    ll_arg(&c, "ptr", ll_desc(g, t));
    ll_arg(&c, "ptr", value);
    ll_call_runtime(&c, "dol_violations");
    ll_return(&f, NULL);
    ll_close(&f);
}

void ll_checkers(LGen *g)
{
    for (uint32_t i = 0; i < g->hp->types.len; i++) {
        HType *t = g->hp->types.data[i];
        if (!t->validated || !is_declared(g, t))
            continue;
        need_check(g, t);
        define_violations(g, t);
    }
}
