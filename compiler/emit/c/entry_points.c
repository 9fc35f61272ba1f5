/* Writes the typed entry points that a host can call outside dol_call: F_try for each function, and
   T_clone for each type. They are inline functions in the header that use only the descriptors. The
   native target therefore has them too, and those that a program does not use cost no code. */
#include "emit/c/c.h"

/* The parameters are numbered, because a DOL name could hide a name that the body needs. */
static void write_try(Cg *g, CUnit *u, CText *o, const HFunc *f, uint32_t row)
{
    bool has_result = f->result->kind != HT_UNIT;
    c_printf(o, "static inline bool %s(", c_derived(g, g->funcs[f->id].name, "try"));
    c_align(o);
    c_code(o, "dol_Context *ctx");
    for (uint32_t i = 0; i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        c_code(o, ", ");
        c_param_type(g, u, o, l->type, l->kind == HL_REF);
        c_printf(o, "arg%u", i + 1);
    }
    if (has_result)
        c_printf(o, ", %s *result", c_type(g, u, f->result));
    c_code(o, f->nparams ? ")\n{\n    const void *args[] = {" : ")\n{\n");
    for (uint32_t i = 0; i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        bool is_pointer = l->kind == HL_REF || c_info(g, l->type)->by_pointer;
        c_printf(o, "%s%sarg%u", i ? ", " : "", is_pointer ? "" : "&", i + 1);
    }
    c_code(o, f->nparams ? "};\n" : "");
    c_printf(o, "    return dol_try(ctx, &%s.functions[%u], %s, %s);\n}\n",
             c_derived(g, u->cname, "module"), row, f->nparams ? "args" : "NULL",
             has_result ? "result" : "NULL");
}

static void write_clone(Cg *g, CUnit *u, CText *o, HType *t)
{
    const char *type = c_type(g, u, t);
    c_printf(o, "static inline bool %s(", c_derived(g, type, "clone"));
    c_align(o);
    c_printf(o, "dol_Context *ctx, const %s *from, %s *to)\n{\n", type, type);
    c_printf(o, "    return dol_clone(ctx, &%s, from, to);\n}\n", c_desc(g, u, t));
}

void c_define_entry_points(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0, row = 0; i < g->hp->funcs.len; i++)
        if (c_is_shown(g, u, i))
            write_try(g, u, o, g->hp->funcs.data[i], row++);
    for (uint32_t i = 0; i < g->hp->types.len; i++)
        if (c_lists_type(g, u, g->hp->types.data[i]))
            write_clone(g, u, o, g->hp->types.data[i]);
}
