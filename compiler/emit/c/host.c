/* Emits the host functions of a module: a table of function pointers that the host fills in, and a
   C stub for each entry. */
#include "emit/c/c.h"

#include <string.h>

static bool has_hosts(const Cg *g, const CUnit *u)
{
    for (uint32_t i = 0; i < g->hp->hosts.len; i++)
        if (c_unit_of(g, g->hp->hosts.data[i]->module) == u->id)
            return true;
    return false;
}

/* Returns the C name of parameter `i`. '_' is appended if the name would clash with `user`, `host`
   or `result`, which the generated code uses. */
static const char *param_name(Cg *g, const HHost *h, uint32_t i)
{
    const char *name = c_variable(g, h->params.data[i].name);
    bool used = c_stem_is(name, "user") || c_stem_is(name, "host") || c_stem_is(name, "result");
    return used ? arena_printf(g->arena, "%s_", name) : name;
}

static const char *host_table(Cg *g, const CUnit *u)
{
    return c_derived(g, u->cname, "host");
}

static const char *host_key(Cg *g, const CUnit *u)
{
    return c_derived(g, u->cname, "host_key");
}

static void params(Cg *g, CUnit *u, CText *o, HHost *h)
{
    for (uint32_t i = 0; i < h->params.len; i++) {
        c_code(o, ", ");
        c_param_type(g, u, o, h->params.data[i].type, false);
        c_put(o, param_name(g, h, i));
    }
}

void c_emit_host_table(Cg *g, CUnit *u, CText *o)
{
    if (!has_hosts(g, u))
        return;
    c_printf(o,
             "/* Functions of the host. Set them with dol_context_set_host(ctx, %s, &table).\n"
             "   Effects are called after the outermost call has succeeded. */\n"
             "typedef struct %s {\n"
             "    void *user; /* the first argument of each function */\n",
             host_key(g, u), host_table(g, u));
    for (uint32_t i = 0; i < g->hp->hosts.len; i++) {
        HHost *h = g->hp->hosts.data[i];
        if (c_unit_of(g, h->module) != u->id)
            continue;
        c_comment(o, h->doc, 4);
        c_printf(o, "    %s (*%s)(void *user, dol_Context *ctx", c_result_type(g, u, h->result),
                 g->hosts[h->id].member);
        params(g, u, o, h);
        c_printf(o, ");%s\n", h->is_effect ? " /* effect */" : "");
    }
    c_printf(o, "} %s;\nextern const char %s[];\n\n", host_table(g, u), host_key(g, u));
    for (uint32_t i = 0; i < g->hp->hosts.len; i++) {
        HHost *h = g->hp->hosts.data[i];
        if (c_unit_of(g, h->module) != u->id)
            continue;
        c_printf(o, "%s %s(dol_Context *ctx", c_result_type(g, u, h->result), g->hosts[h->id].name);
        params(g, u, o, h);
        c_code(o, ");\n");
    }
    c_code(o, "\n");
}

static void arguments(Cg *g, CText *o, const HHost *h, const char *prefix)
{
    for (uint32_t i = 0; i < h->params.len; i++) {
        bool pointer = c_info(g, h->params.data[i].type)->by_pointer;
        c_printf(o, ", %s%s%s", *prefix && pointer ? "&" : "", prefix, param_name(g, h, i));
    }
}

static void head(Cg *g, CUnit *u, CText *o, HHost *h)
{
    c_code(o, "\n");
    c_comment(o, h->doc, 0);
    c_printf(o, "%s %s(dol_Context *ctx", c_result_type(g, u, h->result), g->hosts[h->id].name);
    params(g, u, o, h);
    c_code(o, ")\n{\n");
}

static void key_args(Cg *g, CUnit *u, CText *o, const HHost *h)
{
    c_printf(o, "%s, ", host_key(g, u));
    c_string(o, h->module, strlen(h->module));
    c_printf(o, ", %s", c_place(g, h->span));
}

/* Writes the C function that calls a host function. The host's result is not trusted, so the
   generated code validates and copies it. */
static void emit_call(Cg *g, CUnit *u, CText *o, HHost *h)
{
    bool value = h->result->kind != HT_UNIT;
    head(g, u, o, h);
    const char *table = host_table(g, u);
    c_printf(o, "    const %s *host = (const %s *)dol_host(ctx, ", table, table);
    key_args(g, u, o, h);
    c_code(o, ");\n    ");
    if (value)
        c_printf(o, "%s result = ", c_type(g, u, h->result));
    c_printf(o, "host->%s(host->user, ctx", g->hosts[h->id].member);
    arguments(g, o, h, "");
    c_code(o, ");\n");
    if (value && h->result->validated)
        c_printf(o,
                 "    if (!dol_valid(ctx, &%s, &result))\n"
                 "        dol_trap_invalid(ctx, &%s, &result, %s);\n",
                 c_desc(g, u, h->result), c_desc(g, u, h->result), c_place(g, h->span));
    if (value && c_info(g, h->result)->points)
        c_printf(o, "    dol_copy(ctx, &%s, &result, &result);\n", c_desc(g, u, h->result));
    c_code(o, value ? "    return result;\n}\n" : "}\n");
}

static void emit_effect(Cg *g, CUnit *u, CText *o, HHost *h)
{
    const char *args = c_derived(g, g->hosts[h->id].name, "args"), *table = host_table(g, u);
    const char *send = c_derived(g, g->hosts[h->id].name, "send");
    c_printf(o, "\nstruct %s {\n", args);
    for (uint32_t i = 0; i < h->params.len; i++)
        c_printf(o, "    %s %s;\n", c_type(g, u, h->params.data[i].type), param_name(g, h, i));
    if (h->params.len == 0)
        c_code(o, "    dol_Unit nothing;\n");
    c_printf(o,
             "};\n\nstatic void %s(dol_Context *ctx, const void *table,"
             " const void *args_)\n{\n"
             "    const %s *host = (const %s *)table;\n",
             send, table, table);
    if (h->params.len)
        c_printf(o, "    const struct %s *args = (const struct %s *)args_;\n", args, args);
    else
        c_code(o, "    (void)args_;\n");
    c_printf(o, "    host->%s(host->user, ctx", g->hosts[h->id].member);
    arguments(g, o, h, "args->");
    c_code(o, ");\n}\n");
    head(g, u, o, h);
    c_printf(o, "    struct %s args_ = {", args);
    for (uint32_t i = 0; i < h->params.len; i++)
        c_printf(o, i ? ", %s%s" : "%s%s", c_info(g, h->params.data[i].type)->by_pointer ? "*" : "",
                 param_name(g, h, i));
    c_code(o, h->params.len ? "};\n" : "0};\n");
    c_code(o, "    dol_effect(ctx, ");
    key_args(g, u, o, h);
    c_printf(o, ", %s, &args_,\n               sizeof args_);\n}\n", send);
}

void c_emit_host_functions(Cg *g, CUnit *u, CText *o)
{
    if (!has_hosts(g, u))
        return;
    c_printf(o, "\nconst char %s[] = \"%s\";\n", host_key(g, u), u->cname);
    for (uint32_t i = 0; i < g->hp->hosts.len; i++) {
        HHost *h = g->hp->hosts.data[i];
        if (c_unit_of(g, h->module) != u->id)
            continue;
        if (h->is_effect)
            emit_effect(g, u, o, h);
        else
            emit_call(g, u, o, h);
    }
}
