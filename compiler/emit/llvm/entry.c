/* Emits the entry point of JIT-compiled code. The LLVM module exports a single EmitCode table and
   contains only the code reachable from that table. The generated code counts loop iterations and
   calls, so that an infinite loop traps. */
#include "emit/llvm/llvm.h"

_Static_assert(HTRAP_STEPS == 18, "helpers.c has this number");

void ll_count(LFunc *f, Span at)
{
    LGen *g = f->g;
    if (g->options->entry)
        ll_emit_void(f, "call void %s(ptr %%ctx, ptr %s)", ll_helper(g, "count"),
                     ll_location(g, at));
}

/* Defines the function that tests whether a value satisfies the constraints of type `t`. */
static LVal define_check(LGen *g, HType *t)
{
    LFunc f = ll_open(g, "internal", "@dol.check", hir_type(g->hp, HT_BOOL));
    LVal value = ll_param(&f, "ptr", "value");
    f.inlines = true;
    ll_begin(&f);
    ll_return(&f, t->validated ? ll_valid(&f, t, value) : "true");
    ll_close(&f);
    return "@dol.check";
}

void ll_entry(LGen *g)
{
    const EmitEntry *e = g->options->entry;
    LVal type = e->checked ? ll_desc(g, e->checked) : "null";
    LVal check = e->checked ? define_check(g, e->checked) : "null";
    LVal functions = ll_functions(g, "@dol.functions", &e->called);
    out_printf(&g->globals,
               "@dol.left = internal global i64 0\n"
               "@" EMIT_CODE " = constant { ptr, ptr, ptr, ptr } "
               "{ ptr @dol.left, ptr %s, ptr %s, ptr %s }\n",
               type, check, functions);
}

bool ll_entry_fits(const LGen *g)
{
    /* Stack budgets for JIT-compiled code; each is half of the available stack. Function calls run
       on the large stack that on_large_stack provides, whereas libdolc runs validity checks on an
       ordinary stack. */
    enum { CALL_STACK_BYTES = 64 << 20, CHECK_STACK_BYTES = 4 << 20 };
    const EmitEntry *e = g->options->entry;
    uint64_t depth = g->recursive ? g->hp->session->limits.eval_depth : 1;
    uint64_t stack = e->checked ? CHECK_STACK_BYTES : CALL_STACK_BYTES;
    return g->globals.len + g->code.len <= e->max_ir_bytes && depth * g->frames <= stack;
}
