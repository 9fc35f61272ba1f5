/* Emits traits as vtables. Each trait becomes a struct of function pointers, and each system that
   implements the trait gets a constant of that struct type. The struct's members are derived from
   the methods of the implementing systems. The struct belongs to no module, so every header that
   needs it defines it inside an include guard. A trait has no vtable if its methods use Self
   anywhere except as the receiver. */
#include "emit/c/c.h"

#include <string.h>

static HTrait *find_trait(const Cg *g, const char *name)
{
    for (uint32_t i = 0; i < g->hp->traits.len; i++)
        if (strcmp(g->hp->traits.data[i]->name, name) == 0)
            return g->hp->traits.data[i];
    return NULL;
}

static bool in_name(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

/* Extracts the method name from a signature, such as "add" from "is add(n: UInt64) -> UInt64".
   Returns an empty string if there is no name. */
static const char *method_name(Cg *g, const char *signature)
{
    size_t end = strcspn(signature, "("), start = end;
    while (start && in_name(signature[start - 1]))
        start--;
    return arena_strndup(g->arena, signature + start, end - start);
}

HFunc *c_trait_method(Cg *g, const HSystem *s, const char *signature)
{
    const char *name = method_name(g, signature);
    for (uint32_t i = 0; i < s->methods.len; i++) {
        HFunc *f = s->methods.data[i];
        const char *dot = strrchr(f->name, '.');
        if (f->kind != HF_SYSTEM || g->funcs[f->id].is_private || !dot || strcmp(dot + 1, name))
            continue;
        for (uint32_t j = 1; j < f->nparams; j++)
            if (f->locals.data[j]->type == s->state)
                return NULL;
        return f->result == s->state ? NULL : f;
    }
    return NULL;
}

static bool has_table(Cg *g, const HSystem *s, const HTrait *t)
{
    for (uint32_t i = 0; t && i < t->methods.len; i++)
        if (!c_trait_method(g, s, t->methods.data[i]))
            return false;
    return t && t->methods.len;
}

static const char *member(Cg *g, const char *signature)
{
    return c_word(g, method_name(g, signature));
}

const char *c_trait_table(Cg *g, const HSystem *s, const HTrait *t)
{
    return arena_printf(g->arena, "%s_as_%s", c_info(g, s->state)->name, c_mangle(g, t->name));
}

static void params(Cg *g, CUnit *u, CText *o, const HFunc *f)
{
    c_code(o, "(dol_Context *ctx, void *self");
    for (uint32_t i = 1; i < f->nparams; i++) {
        const HLocal *l = f->locals.data[i];
        c_code(o, ", ");
        c_param_type(g, u, o, l->type, l->kind == HL_REF);
        c_printf(o, "arg%u", i);
    }
    c_code(o, ")");
}

static void declare(Cg *g, CUnit *u, CText *o, const HSystem *s, const HTrait *t)
{
    const char *name = c_mangle(g, t->name);
    c_comment(o, t->doc, 0);
    c_printf(o, "#ifndef %s_defined\n#define %s_defined\n", name, name);
    c_printf(o, "typedef struct %s {\n", name);
    for (uint32_t i = 0; i < t->methods.len; i++) {
        const HFunc *f = c_trait_method(g, s, t->methods.data[i]);
        c_printf(o, "    %s (*%s)", c_result_type(g, u, f->result), member(g, t->methods.data[i]));
        params(g, u, o, f);
        c_code(o, ";\n");
    }
    c_printf(o, "} %s;\n#endif\nextern const %s %s;\n\n", name, name, c_trait_table(g, s, t));
}

static void define(Cg *g, CUnit *u, CText *o, const HSystem *s, const HTrait *t)
{
    const char *state = c_info(g, s->state)->name, *name = c_mangle(g, t->name);
    const char *table = c_trait_table(g, s, t);
    CText rows = {0};
    for (uint32_t i = 0; i < t->methods.len; i++) {
        HFunc *f = c_trait_method(g, s, t->methods.data[i]);
        const HLocal *self = f->locals.data[0];
        bool by_value = self->kind != HL_REF && !c_info(g, s->state)->by_pointer;
        const char *part = member(g, t->methods.data[i]);
        c_printf(o, "static %s %s", c_result_type(g, u, f->result), c_derived(g, table, part));
        params(g, u, o, f);
        c_printf(o, "\n{\n    %s%s(ctx, ", f->result->kind == HT_UNIT ? "" : "return ",
                 c_func(g, u, f));
        c_printf(o, "%s(%s%s *)self", by_value ? "*" : "", self->kind == HL_REF ? "" : "const ",
                 state);
        for (uint32_t j = 1; j < f->nparams; j++)
            c_printf(o, ", arg%u", j);
        c_code(o, ");\n}\n\n");
        c_printf(&rows, "    .%s = %s,\n", part, c_derived(g, table, part));
    }
    c_printf(o, "const %s %s = {\n", name, table);
    c_add(o, &rows);
    c_code(o, "};\n\n");
    c_free(&rows);
}

void c_each_trait(Cg *g, CTraitFn *visit, void *user)
{
    for (uint32_t i = 0; i < g->hp->systems.len; i++) {
        const HSystem *s = g->hp->systems.data[i];
        for (uint32_t j = 0; j < s->traits.len; j++) {
            const HTrait *t = find_trait(g, s->traits.data[j]);
            if (has_table(g, s, t))
                visit(user, s, t);
        }
    }
}

typedef struct Writer {
    Cg *g;
    CUnit *u;
    CText *o;
    void (*write)(Cg *, CUnit *, CText *, const HSystem *, const HTrait *);
} Writer;

static void write_own(void *user, const HSystem *s, const HTrait *t)
{
    const Writer *w = user;
    if (c_info(w->g, s->state)->unit == w->u->id)
        w->write(w->g, w->u, w->o, s, t);
}

static void claim_methods(Cg *g, const HTrait *t)
{
    const char **names = ARENA_ARRAY(g->arena, const char *, t->methods.len + 1);
    for (uint32_t i = 0; i < t->methods.len; i++)
        names[i] = method_name(g, t->methods.data[i]);
    c_claim_members(g, t->name, names, t->methods.len, (Span){0, 0});
}

static void claim_table(void *user, const HSystem *s, const HTrait *t)
{
    Cg *g = user;
    c_claim(g, c_trait_table(g, s, t),
            arena_printf(g->arena, "the table of %s for %s", t->name, s->name), (Span){0, 0});
}

void c_claim_traits(Cg *g)
{
    for (uint32_t i = 0; i < g->hp->traits.len; i++)
        claim_methods(g, g->hp->traits.data[i]);
    c_each_trait(g, claim_table, g);
}

void c_declare_traits(Cg *g, CUnit *u, CText *o)
{
    c_each_trait(g, write_own, &(Writer){g, u, o, declare});
}

void c_emit_traits(Cg *g, CUnit *u, CText *o)
{
    c_each_trait(g, write_own, &(Writer){g, u, o, define});
}
