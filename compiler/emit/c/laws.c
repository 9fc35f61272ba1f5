/* Emits the dol_Laws table of each system, which libdol uses to check the system's laws. */
#include "emit/c/c.h"

#include "hir/order.h"

#include <string.h>

const char *c_laws(Cg *g, CUnit *u, const HSystem *s)
{
    const CType *c = c_info(g, s->state);
    if (c->unit == NO_UNIT)
        /* for a generic instance, the dol_Laws table is emitted along with the type descriptor */
        c_desc(g, u, s->state);
    else if (c->unit != u->id)
        u->includes[c->unit] = true;
    return c_derived(g, c->name, "laws");
}

void c_declare_laws(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->systems.len; i++) {
        const HSystem *s = g->hp->systems.data[i];
        if (hir_checked_laws(s) && c_info(g, s->state)->unit == u->id)
            c_printf(o, "extern const dol_Laws %s;\n", c_laws(g, u, s));
    }
}

static void emit_holds(Cg *g, CUnit *u, CText *o, const HSystem *s, const HLaw *l)
{
    const char *name = c_func(g, u, l->holds);
    c_printf(o,
             "static bool %s(dol_Context *ctx, const void *const *args)\n{\n"
             "    return %s(ctx",
             c_derived(g, name, "holds"), name);
    for (uint32_t i = 0; i < l->holds->nparams; i++) {
        HType *t = l->holds->locals.data[i]->type;
        c_printf(o, ", %s(const %s *)args[%u]", c_info(g, t)->by_pointer ? "" : "*",
                 c_type(g, u, t), i);
    }
    c_code(o, ");\n}\n");
    uint32_t n = hir_law_quantified(s, l);
    if (!n)
        return;
    c_printf(o, "static const dol_Type *const %s[] = {", c_derived(g, name, "params"));
    for (uint32_t i = 0; i < n; i++)
        c_printf(o, i ? ", &%s" : "&%s", c_desc(g, u, l->holds->locals.data[i]->type));
    c_code(o, "};\n");
}

/* Writes a table of the state fields that a law reads, and returns the table's name. After a method
   call, libdol uses the table to recheck the law only on values that changed. Returns the string
   "NULL" if the law must always be checked in full. */
static const char *emit_reads(Cg *g, CText *o, const HSystem *s, const HLaw *l, const char *name)
{
    HLawReads reads = {0};
    if (!hir_law_reads(g->hp, s, l, &reads))
        return "NULL";
    const char *table = c_derived(g, name, "reads");
    c_printf(o, "static const uint32_t %s[] = {", table);
    for (uint32_t i = 0; i < reads.len; i++)
        c_printf(o, i ? ", %u" : "%u", reads.data[i]);
    c_code(o, "};\n");
    return table;
}

static void emit_row(Cg *g, CUnit *u, CText *o, CText *tables, const HSystem *s, const HLaw *l)
{
    const char *name = c_func(g, u, l->holds);
    const char *shown = arena_printf(g->arena, "%s.%s", s->name, l->name);
    const char *reads = emit_reads(g, tables, s, l, name);
    c_code(o, "    {");
    c_string(o, shown, strlen(shown));
    uint32_t n = hir_law_quantified(s, l);
    c_printf(o, ", %s, %s, %s, %s, %u, %s, %s},\n", c_place(g, l->span),
             c_derived(g, name, "holds"), n ? c_derived(g, name, "params") : "NULL", reads, n,
             l->two_state ? "true" : "false", hir_law_needs_old_lists(s, l) ? "false" : "true");
}

void c_emit_law_table(Cg *g, CUnit *u, CText *o, const HSystem *s)
{
    CText rows = {0};
    for (uint32_t i = 0; i < s->laws.len; i++) {
        if (!hir_law_is_checked(&s->laws.data[i]))
            continue;
        emit_holds(g, u, o, s, &s->laws.data[i]);
        emit_row(g, u, &rows, o, s, &s->laws.data[i]);
    }
    const char *name = c_laws(g, u, s), *table = c_derived(g, name, "rows");
    c_printf(o, "static const dol_Law %s[] = {\n", table);
    c_add(o, &rows);
    c_printf(o, "};\n%sconst dol_Laws %s = {&%s, %s, %u};\n",
             c_info(g, s->state)->unit == NO_UNIT ? "static " : "", name, c_desc(g, u, s->state),
             table, hir_checked_laws(s));
    c_free(&rows);
}

void c_emit_laws(Cg *g, CUnit *u, CText *o)
{
    for (uint32_t i = 0; i < g->hp->systems.len; i++) {
        const HSystem *s = g->hp->systems.data[i];
        if (hir_checked_laws(s) && c_info(g, s->state)->unit == u->id)
            c_emit_law_table(g, u, o, s);
    }
}
