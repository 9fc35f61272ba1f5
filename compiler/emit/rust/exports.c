/* Writes c/exports.c, which gives Rust one dol_RustProgram (runtime/rust/glue.h). The file includes
   program.c, because the descriptors of generic instances and the default values are static. */
#include "emit/rust/rust.h"

/* Writes the entry of the host table that forwards to Rust. */
static void host_function(Rust *r, CText *o, const HHost *h)
{
    Cg *g = &r->c;
    CUnit *u = &g->units[0];
    bool value = h->result->kind != HT_UNIT;
    c_printf(o, "static %s dol_rust_host_%u(void *user, dol_Context *ctx",
             c_result_type(g, u, h->result), h->id);
    for (uint32_t i = 0; i < h->params.len; i++) {
        c_code(o, ", ");
        c_param_type(g, u, o, h->params.data[i].type, false);
        c_printf(o, "a%u", i);
    }
    c_code(o, ")\n{\n    void *args[] = {");
    for (uint32_t i = 0; i < h->params.len; i++)
        c_printf(o, "(void *)(uintptr_t)%sa%u, ",
                 c_info(g, h->params.data[i].type)->by_pointer ? "" : "&", i);
    c_printf(o, "NULL};\n    %s result;\n", c_type(g, u, h->result));
    c_printf(o, "    dol_rust_call_host(user, ctx, %u, args, &result, %s);\n", h->id,
             c_place(g, h->span));
    c_code(o, value ? "    return result;\n}\n" : "}\n");
}

static void invoke(Rust *r, CText *o)
{
    Cg *g = &r->c;
    const char *unit = g->units[0].cname;
    c_code(o, "static bool dol_rust_invoke(dol_Context *ctx, dol_System *system, "
              "uint32_t function, void *const *args, void *result, dol_RustHost *host)\n{\n");
    c_printf(o, "    const dol_Function *f = &%s.functions[function];\n",
             c_derived(g, unit, "module"));
    if (!r->hp->hosts.len) {
        c_code(o, "    (void)host;\n    return dol_invoke(ctx, system, f, args, result);\n}\n");
        return;
    }
    const char *key = c_derived(g, unit, "host_key");
    c_printf(o, "    %s table = {host", c_derived(g, unit, "host"));
    for (uint32_t i = 0; i < r->hp->hosts.len; i++)
        c_printf(o, ", dol_rust_host_%u", i);
    c_printf(o,
             "};\n    if (!dol_context_set_host(ctx, %s, host ? &table : NULL))\n"
             "        return false;\n"
             "    bool succeeded = dol_invoke(ctx, system, f, args, result);\n"
             "    dol_context_set_host(ctx, %s, NULL);\n    return succeeded;\n}\n",
             key, key);
}

static void tables(Rust *r, CText *o)
{
    c_code(o, "static const dol_Type *const dol_rust_types[] = {\n");
    for (uint32_t i = 0; i < r->used_types.len; i++)
        c_printf(o, "    &%s,\n", c_info(&r->c, r->used_types.data[i])->desc);
    c_code(o, "};\n\nstatic const void *const dol_rust_constants[] = {\n");
    for (uint32_t i = 0; i < r->constants.len; i++)
        c_printf(o, "    &%s,\n", r->c.consts[r->constants.data[i].hir->id]);
    c_code(o, "    NULL,\n};\n\n");
    c_printf(o,
             "const dol_RustProgram %sdol_exports = {dol_rust_types, dol_rust_constants, "
             "dol_rust_invoke};\n",
             r->program_prefix);
}

void rust_exports_file(Rust *r, EmitFiles *files)
{
    CText o = c_spare(&r->c);
    c_banner(&r->c, &r->c.units[0], &o);
    c_code(&o, "#include \"program_symbols.h\"\n\n#include \"program.c\"\n\n"
               "#include \"glue.h\"\n\n");
    for (uint32_t i = 0; i < r->hp->hosts.len; i++)
        host_function(r, &o, r->hp->hosts.data[i]);
    invoke(r, &o);
    tables(r, &o);
    c_add_file(&r->c, files, "c/exports.c", &o);
}
