/* Emits the table through which a host calls functions by name. Each public function gets a
   dol_Function entry and an adapter that unpacks an array of argument pointers. */
#include "emit/c/c.h"

#include "emit/layout.h"

#include <string.h>

static void emit_params(Cg *g, CUnit *u, CText *o, const HFunc *f, const char *name)
{
    if (f->nparams == 0)
        return;
    c_printf(o, "static const dol_Param %s[] = {\n", c_derived(g, name, "params"));
    for (uint32_t i = 0; i < f->nparams; i++) {
        HLocal *l = f->locals.data[i];
        c_code(o, "    {");
        c_string(o, l->name, strlen(l->name));
        c_printf(o, ", &%s, %s},\n", c_desc(g, u, l->type), l->kind == HL_REF ? "true" : "false");
    }
    c_code(o, "};\n");
}

static void emit_invoke(Cg *g, CUnit *u, CText *o, HFunc *f, const char *name)
{
    c_printf(o, "static void %s(dol_Context *ctx, void *const *args, void *result)\n{\n",
             c_derived(g, name, "invoke"));
    if (f->nparams == 0)
        c_code(o, "    (void)args;\n");
    if (f->result->kind == HT_UNIT)
        c_printf(o, "    *(dol_Unit *)result = 0;\n    %s(ctx", name);
    else
        c_printf(o, "    *(%s *)result = %s(ctx", c_type(g, u, f->result), name);
    for (uint32_t i = 0; i < f->nparams; i++) {
        HLocal *l = f->locals.data[i];
        const char *type = c_type(g, u, l->type);
        if (l->kind == HL_REF)
            c_printf(o, ", (%s *)args[%u]", type, i);
        else if (c_info(g, l->type)->by_pointer)
            c_printf(o, ", (const %s *)args[%u]", type, i);
        else
            c_printf(o, ", *(const %s *)args[%u]", type, i);
    }
    c_code(o, ");\n}\n");
}

static void emit_row(Cg *g, CUnit *u, CText *o, HFunc *f, const char *name)
{
    c_code(o, "    {");
    c_string(o, f->name, strlen(f->name));
    if (f->kind == HF_SYSTEM)
        c_printf(o, ", &%s, ", c_desc(g, u, f->locals.data[0]->type));
    else
        c_code(o, ", NULL, ");
    c_printf(o, "&%s, ", c_desc(g, u, f->result));
    c_printf(o, "%s, %u, %s},\n", f->nparams ? c_derived(g, name, "params") : "NULL", f->nparams,
             c_derived(g, name, "invoke"));
}

/* Writes the signature `bool S_method_call(ctx, system, arguments…, result pointer)`, followed by
   `tail`. */
static void system_call_head(Cg *g, CUnit *u, CText *o, const HFunc *f, const char *tail)
{
    c_printf(o, "bool %s(", c_derived(g, g->funcs[f->id].name, "call"));
    c_align(o);
    c_code(o, "dol_Context *ctx, dol_System *system_");
    for (uint32_t i = 1; i < f->nparams; i++) {
        HLocal *l = f->locals.data[i];
        c_code(o, ", ");
        c_param_type(g, u, o, l->type, l->kind == HL_REF);
        c_put(o, c_word(g, l->name));
    }
    if (f->result->kind != HT_UNIT)
        c_printf(o, ", %s *result_", c_type(g, u, f->result));
    c_code(o, tail);
}

void c_declare_system_call(Cg *g, CUnit *u, CText *o, HFunc *f)
{
    system_call_head(g, u, o, f, ");\n");
}

static void emit_system_call(Cg *g, CUnit *u, CText *o, const HFunc *f, uint32_t row)
{
    c_code(o, "\n");
    system_call_head(g, u, o, f, ")\n{\n");
    if (f->nparams > 1)
        c_code(o, "    void *args_[] = {");
    for (uint32_t i = 1; i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        bool pointer = l->kind == HL_REF || c_info(g, l->type)->by_pointer;
        c_code(o, i > 1 ? ", " : "");
        c_printf(o, "(void *)(uintptr_t)%s%s", pointer ? "" : "&", c_word(g, l->name));
    }
    c_code(o, f->nparams > 1 ? "};\n" : "");
    c_printf(o, "    return dol_invoke(ctx, system_, &%s[%u], %s, %s);\n}\n",
             c_derived(g, u->cname, "functions"), row, f->nparams > 1 ? "args_" : "NULL",
             f->result->kind == HT_UNIT ? "NULL" : "result_");
}

static void emit_system_calls(Cg *g, CUnit *u, CText *o)
{
    uint32_t row = 0;
    for (uint32_t i = 0; i < g->hp->funcs.len; i++) {
        const HFunc *f = g->hp->funcs.data[i];
        if (c_is_shown(g, u, i) && f->kind == HF_SYSTEM)
            emit_system_call(g, u, o, f, row);
        row += c_is_shown(g, u, i);
    }
}

bool c_lists_type(const Cg *g, const CUnit *u, const HType *t)
{
    return c_info(g, t)->unit == u->id && layout_is_public(t);
}

/* Writes the table for dol_Module.types, unless it is empty. Returns its length. */
static uint32_t emit_type_table(Cg *g, CUnit *u, CText *o, const char *name)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < g->hp->types.len; i++) {
        HType *t = g->hp->types.data[i];
        if (!c_lists_type(g, u, t))
            continue;
        if (n++ == 0)
            c_printf(o, "static const dol_Type *const %s[] = {\n", name);
        c_printf(o, "    &%s,\n", c_desc(g, u, t));
    }
    c_code(o, n ? "};\n" : "");
    return n;
}

void c_emit_function_table(Cg *g, CUnit *u, CText *o)
{
    uint32_t n = 0;
    CText rows = {0};
    c_code(o, "\n");
    for (uint32_t i = 0; i < g->hp->funcs.len; i++) {
        if (!c_is_shown(g, u, i))
            continue;
        HFunc *f = g->hp->funcs.data[i];
        const char *name = g->funcs[f->id].name;
        emit_params(g, u, o, f, name);
        emit_invoke(g, u, o, f, name);
        emit_row(g, u, &rows, f, name);
        n++;
    }
    const char *functions = c_derived(g, u->cname, "functions");
    if (n) {
        c_printf(o, "static const dol_Function %s[] = {\n", functions);
        c_add(o, &rows);
        c_code(o, "};\n");
    }
    c_free(&rows);
    emit_system_calls(g, u, o);
    const char *module = u->module ? u->module->name : u->cname;
    const char *version = u->module && u->module->version ? u->module->version : "";
    const char *types = c_derived(g, u->cname, "public_types");
    uint32_t type_count = emit_type_table(g, u, o, types);
    c_printf(o, "const dol_Module %s = {\"%s\", \"%s\", %s, %u, %s, %u};\n",
             c_derived(g, u->cname, "module"), module, version, n ? functions : "NULL", n,
             type_count ? types : "NULL", type_count);
}
