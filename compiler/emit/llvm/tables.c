/* Emits the reflection tables that describe functions, parameters, modules and traits to C code and
   libdol. Also emits the wrappers that a host uses to call the methods of a system. */
#include "emit/llvm/llvm.h"

#include <string.h>

static const char *derived(LGen *g, const char *name, const char *suffix)
{
    return arena_printf(g->arena, "@%s", c_derived(&g->c, name, suffix));
}

static const char *name_of(const LGen *g, const HFunc *fn)
{
    return g->c.funcs[fn->id].name;
}

/* Adds an argument for parameter `l` to the call. The argument's value is stored at address
   `at`. */
static void pass_stored(LCall *c, const HLocal *l, LVal at)
{
    LGen *g = c->f->g;
    if (l->kind == HL_REF || ll_by_pointer(g, l->type))
        ll_arg(c, "ptr", at);
    else
        ll_arg_value(c, l->type,
                     ll_in_memory(g, l->type) ? at : ll_load(c->f, ll_kind(g, l->type), at));
}

/* Defines the thunk invoke(ctx, args, result), which takes all arguments by address. */
static LVal define_invoke(LGen *g, HFunc *fn)
{
    LVal name = derived(g, name_of(g, fn), "invoke");
    LFunc f = ll_open(g, "internal", name, hir_type(g->hp, HT_UNIT));
    LVal args = ll_param(&f, "ptr", "args"), out = ll_param(&f, "ptr", "out");
    HTypeKind k = ll_kind(g, fn->result);
    ll_begin(&f);
    LCall c = ll_call(&f, fn->result, k > HT_F64 ? out : NULL);
    for (uint32_t i = 0; i < fn->nparams; i++)
        pass_stored(&c, fn->locals.data[i],
                    ll_emit(&f, "load ptr, ptr %s", ll_offset(&f, args, g->word * i)));
    LVal v = ll_call_end(&c, ll_func(g, fn));
    if (k == HT_UNIT)
        ll_emit_void(&f, "store i8 0, ptr %s", out);
    else if (k <= HT_F64)
        ll_store_scalar(&f, k, out, v);
    ll_return(&f, NULL);
    ll_close(&f);
    return name;
}

static LVal params(LGen *g, const HFunc *fn)
{
    Out rows = {0};
    if (!fn->nparams)
        return "null";
    for (uint32_t i = 0; i < fn->nparams; i++) {
        const HLocal *l = fn->locals.data[i];
        LVal name = ll_string(g, l->name, strlen(l->name)), type = ll_desc(g, l->type);
        out_printf(&rows, "%s%%Param { ptr %s, ptr %s, i8 %d }", i ? ", " : "", name, type,
                   l->kind == HL_REF);
    }
    const char *table = ll_private(g, "params");
    out_printf(&g->globals, "%s = private constant [%u x %%Param] [%s]\n", table, fn->nparams,
               rows.data);
    out_free(&rows);
    return table;
}

static void add_function(LGen *g, Out *rows, HFunc *fn)
{
    LVal name = ll_string(g, fn->name, strlen(fn->name)), table = params(g, fn);
    LVal system = fn->kind == HF_SYSTEM ? ll_desc(g, fn->locals.data[0]->type) : "null";
    LVal result = ll_desc(g, fn->result), invoke = define_invoke(g, fn);
    out_printf(rows, "%s%%Function { ptr %s, ptr %s, ptr %s, ptr %s, i32 %u, ptr %s }",
               rows->len ? ", " : "", name, system, result, table, fn->nparams, invoke);
}

/* Defines the wrapper through which a host calls a method of a system. `row` is the address of the
   method's entry in the function table. */
static void define_system_call(LGen *g, const HFunc *fn, LVal row)
{
    const HType *bool_type = hir_type(g->hp, HT_BOOL);
    LFunc f = ll_open(g, "", derived(g, name_of(g, fn), "call"), bool_type);
    LVal system = ll_param(&f, "ptr", "system"), args = "null", out = "null";
    if (fn->nparams > 1)
        args = ll_alloca(&f, g->word * (fn->nparams - 1), 8);
    for (uint32_t i = 1; i < fn->nparams; i++) {
        const HLocal *l = fn->locals.data[i];
        const char *name = arena_printf(g->arena, "p%u", i);
        bool pointer = l->kind == HL_REF || ll_by_pointer(g, l->type);
        LVal at = pointer ? ll_param(&f, "ptr", name) : ll_param_value(&f, l->type, name);
        if (!pointer && !ll_in_memory(g, l->type)) {
            LVal v = at;
            at = ll_alloca(&f, 8, 8);
            ll_store_scalar(&f, ll_kind(g, l->type), at, v);
        }
        ll_emit_void(&f, "store ptr %s, ptr %s", at, ll_offset(&f, args, g->word * (i - 1)));
    }
    if (fn->result->kind != HT_UNIT)
        out = ll_param(&f, "ptr", "out");
    ll_begin(&f);
    LCall c = ll_call(&f, bool_type, NULL);
    ll_arg(&c, "ptr", system);
    ll_arg(&c, "ptr", row);
    ll_arg(&c, "ptr", args);
    ll_arg(&c, "ptr", out);
    ll_return(&f, ll_call_runtime(&c, "dol_invoke"));
    ll_close(&f);
}

LVal ll_functions(LGen *g, LVal name, const EmitFuncs *functions)
{
    Out rows = {0};
    if (!functions->len)
        return "null";
    for (uint32_t i = 0; i < functions->len; i++)
        add_function(g, &rows, functions->data[i]);
    out_printf(&g->globals, "%s = internal constant [%u x %%Function] [%s]\n", name, functions->len,
               rows.data);
    out_free(&rows);
    return name;
}

/* Defines the table for dol_Module.types and stores its length in *count. */
static LVal public_types(LGen *g, const CUnit *u, uint32_t *count)
{
    Out rows = {0};
    *count = 0;
    for (uint32_t i = 0; i < g->hp->types.len; i++) {
        HType *t = g->hp->types.data[i];
        if (c_lists_type(&g->c, u, t))
            out_printf(&rows, "%sptr %s", (*count)++ ? ", " : "", ll_desc(g, t));
    }
    if (!*count)
        return "null";
    const char *table = ll_private(g, "types");
    out_printf(&g->globals, "%s = private constant [%u x ptr] [%s]\n", table, *count, rows.data);
    out_free(&rows);
    return table;
}

static void define_module(LGen *g, const CUnit *u)
{
    EmitFuncs shown = {0};
    const char *functions = derived(g, u->cname, "functions");
    for (uint32_t i = 0; i < g->hp->funcs.len; i++) {
        HFunc *fn = g->hp->funcs.data[i];
        if (!c_is_shown(&g->c, u, i))
            continue;
        if (fn->kind == HF_SYSTEM)
            define_system_call(g, fn,
                               arena_printf(g->arena,
                                            "getelementptr (%%Function, ptr %s, "
                                            "i64 %u)",
                                            functions, shown.len));
        vec_push(g->arena, &shown, fn);
    }
    LVal table = ll_functions(g, functions, &shown);
    const char *name = u->module ? u->module->name : u->cname;
    const char *version = u->module && u->module->version ? u->module->version : "";
    LVal strings[] = {ll_string(g, name, strlen(name)), ll_string(g, version, strlen(version))};
    uint32_t type_count;
    LVal types = public_types(g, u, &type_count);
    out_printf(&g->globals,
               "%s = constant { ptr, ptr, ptr, i32, ptr, i32 } "
               "{ ptr %s, ptr %s, ptr %s, i32 %u, ptr %s, i32 %u }\n",
               derived(g, u->cname, "module"), strings[0], strings[1], table, shown.len, types,
               type_count);
}

/* Defines the vtable with which system `s` implements trait `t`. Methods already take their
   receiver by address, so no thunks are needed. */
static void define_trait(void *user, const HSystem *s, const HTrait *t)
{
    LGen *g = user;
    Out rows = {0};
    for (uint32_t i = 0; i < t->methods.len; i++)
        out_printf(&rows, "%sptr %s", i ? ", " : "",
                   ll_func(g, c_trait_method(&g->c, s, t->methods.data[i])));
    out_printf(&g->globals, "@%s = constant [%u x ptr] [%s]\n", c_trait_table(&g->c, s, t),
               t->methods.len, rows.data);
    out_free(&rows);
}

static void define_main(LGen *g)
{
    Out rows = {0};
    for (uint32_t i = 0; i < g->c.nunits; i++)
        out_printf(&rows, "%sptr %s", i ? ", " : "", derived(g, g->c.units[i].cname, "module"));
    out_printf(&g->globals, "@modules = private constant [%u x ptr] [%s]\n", g->c.nunits,
               rows.data);
    out_free(&rows);
    const char *ext = g->arch == L_RISCV64 ? "signext " : "";
    out_printf(&g->code,
               "declare %si32 @dol_main(i32 %s, ptr, ptr, i32 %s)\n"
               "define %si32 @main(i32 %s%%argc, ptr %%argv) #0 {\n"
               "  %%code = call %si32 @dol_main(i32 %s%%argc, ptr %%argv, ptr @modules, i32 %s%u)\n"
               "  ret i32 %%code\n}\n",
               ext, ext, ext, ext, ext, ext, ext, ext, g->c.nunits);
}

void ll_tables(LGen *g)
{
    for (uint32_t i = 0; i < g->c.nunits; i++)
        define_module(g, &g->c.units[i]);
    c_each_trait(&g->c, define_trait, g);
    if (g->options->with_main)
        define_main(g);
}
