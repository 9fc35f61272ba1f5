/* Emits a loop over a list, set or map as two nested C loops; see hir/runs.c. */
#include "emit/c/c.h"

bool c_find_runs(Fn *fn, HStmt *range, Loop *l)
{
    l->counter = range->range.local;
    l->runs = hir_runs(fn->g->hp, fn->f, range);
    return l->runs.len > 0;
}

const char *c_run_name(const Fn *fn, const Loop *l, uint32_t run)
{
    const char *i = fn->locals[l->counter->index];
    return run ? arena_printf(fn->g->arena, "%s_item%u_", i, run + 1)
               : arena_printf(fn->g->arena, "%s_item_", i);
}

void c_declare_runs(Fn *fn, const Loop *l)
{
    const char *i = fn->locals[l->counter->index];
    for (uint32_t k = 0; k < l->runs.len; k++) {
        const HExpr *list = l->runs.data[k];
        HType *t = list->type;
        bool map = t->kind == HT_MAP;
        c_blanks(fn->o, fn->indent * (size_t)4);
        c_printf(fn->o, "const %s%s *%s = %s(",
                 map ? c_type(fn->g, fn->u, t) : c_type(fn->g, fn->u, t->elem), map ? "_entry" : "",
                 c_run_name(fn, l, k), c_op(fn->g, fn->u, COP_RUN, t, NULL));
        c_expr(fn, list, P_SELECT);
        c_printf(fn->o, ", %s, &%s_stop_);\n", i, i);
    }
}

const char *c_run_item(const Fn *fn, const HExpr *list, const HExpr *index)
{
    for (const Loop *l = fn->loops; l && index->kind == HX_LOCAL; l = l->outer) {
        int run = l->counter == index->local ? hir_find_run(&l->runs, list) : -1;
        if (run >= 0)
            return c_run_name(fn, l, (uint32_t)run);
    }
    return NULL;
}
