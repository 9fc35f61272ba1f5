/* Emits the table of laws (dol_Laws) for each system. */
#include "emit/llvm/llvm.h"

#include "hir/order.h"

#include <string.h>

/* Defines the thunk through which libdol calls a law, with an array of pointers to the
   arguments. */
static LVal caller(LGen *g, HFunc *fn)
{
    LVal name = arena_printf(g->arena, "@%s", c_derived(&g->c, g->c.funcs[fn->id].name, "holds"));
    LFunc f = ll_open(g, "internal", name, fn->result);
    LVal args = ll_param(&f, "ptr", "args");
    ll_begin(&f);
    LCall c = ll_call(&f, fn->result, NULL);
    for (uint32_t i = 0; i < fn->nparams; i++) {
        const HType *t = fn->locals.data[i]->type;
        LVal at = ll_emit(&f, "load ptr, ptr %s", ll_offset(&f, args, g->word * i));
        if (ll_by_pointer(g, t))
            ll_arg(&c, "ptr", at);
        else
            ll_arg_value(&c, t, ll_in_memory(g, t) ? at : ll_load(&f, ll_kind(g, t), at));
    }
    ll_return(&f, ll_call_end(&c, ll_func(g, fn)));
    ll_close(&f);
    return name;
}

static LVal domains(LGen *g, const HLaw *l, uint32_t n)
{
    if (!n)
        return "null";
    Out rows = {0};
    for (uint32_t i = 0; i < n; i++)
        out_printf(&rows, "%sptr %s", i ? ", " : "", ll_desc(g, l->holds->locals.data[i]->type));
    const char *name = ll_private(g, "params");
    out_printf(&g->globals, "%s = private constant [%u x ptr] [%s]\n", name, n, rows.data);
    out_free(&rows);
    return name;
}

static LVal reads(LGen *g, const HSystem *s, const HLaw *l)
{
    HLawReads r = {0};
    if (!hir_law_reads(g->hp, s, l, &r))
        return "null";
    Out rows = {0};
    for (uint32_t i = 0; i < r.len; i++)
        out_printf(&rows, "%si32 %u", i ? ", " : "", r.data[i]);
    const char *name = ll_private(g, "reads");
    out_printf(&g->globals, "%s = private constant [%u x i32] [%s]\n", name, r.len, rows.data);
    out_free(&rows);
    return name;
}

static void add_law(LGen *g, Out *rows, const HSystem *s, const HLaw *l)
{
    const char *shown = arena_printf(g->arena, "%s.%s", s->name, l->name);
    uint32_t n = hir_law_quantified(s, l);
    LVal name = ll_string(g, shown, strlen(shown)), location = ll_location(g, l->span);
    LVal holds = caller(g, l->holds), params = domains(g, l, n);
    out_printf(rows, "%s%%Law { ptr %s, ptr %s, ptr %s, ptr %s, ptr %s, i32 %u, i8 %d, i8 %d }",
               rows->len ? ", " : "", name, location, holds, params, reads(g, s, l), n,
               l->two_state, !hir_law_needs_old_lists(s, l));
}

LVal ll_laws(LGen *g, const HSystem *s)
{
    uint32_t n = hir_checked_laws(s);
    LVal name =
        arena_printf(g->arena, "@%s", c_derived(&g->c, c_info(&g->c, s->state)->name, "laws"));
    if (!ll_is_new(g, name))
        return name;
    Out rows = {0};
    for (uint32_t i = 0; i < s->laws.len; i++)
        if (hir_law_is_checked(&s->laws.data[i]))
            add_law(g, &rows, s, &s->laws.data[i]);
    const char *table = ll_private(g, "laws");
    out_printf(&g->globals, "%s = private constant [%u x %%Law] [%s]\n", table, n, rows.data);
    out_free(&rows);
    out_printf(&g->globals, "%s = constant { ptr, ptr, i32 } { ptr %s, ptr %s, i32 %u }\n", name,
               ll_desc(g, s->state), table, n);
    return name;
}
