/* Emits module constants as static C data. Nested lists, maps and captured values become separate
   static objects. */
#include "emit/c/c.h"

#include "hir/order.h"

#include <stdlib.h>
#include <string.h>

static void value(Cg *g, CUnit *u, CText *o, const HExpr *e);

/* Scalar constants are defined in the header, so that the C compiler can fold them. */
bool c_const_in_header(const HConst *c)
{
    return c->value && c->value->kind == HX_CONST && !c->owner;
}

static const char *fresh(Cg *g, CUnit *u)
{
    return arena_printf(g->arena, "%s_%u", c_derived(g, u->cname, "data"), ++u->next_literal);
}

static void items(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    uint32_t n = e->make.args.len;
    const char *type = c_type(g, u, e->type), *elem = c_type(g, u, e->type->elem);
    if (n == 0) {
        c_code(o, "{NULL, 0, 0}");
        return;
    }
    CText rows = {0};
    const char *name = fresh(g, u);
    for (uint32_t i = 0; i < n; i++) {
        c_code(&rows, "    ");
        value(g, u, &rows, e->make.args.data[i]);
        c_code(&rows, ",\n");
    }
    (void)type;
    c_printf(&u->literals, "static const %s %s[] = {\n", elem, name);
    c_add(&u->literals, &rows);
    c_code(&u->literals, "};\n");
    c_free(&rows);
    c_printf(o, "{(%s *)%s, %u, 0}", elem, name, n);
}

static void entries(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    uint32_t n = e->make.args.len / 2;
    const char *type = c_type(g, u, e->type);
    if (n == 0) {
        c_code(o, "{NULL, 0, 0}");
        return;
    }
    HExpr *const *list = hir_sorted_keys(g->arena, e->make.args.data, 2, &n);
    CText rows = {0};
    const char *name = fresh(g, u);
    for (uint32_t i = 0; i < n; i++) {
        c_code(&rows, "    {");
        value(g, u, &rows, list[2 * i]);
        c_code(&rows, ", ");
        value(g, u, &rows, list[2 * i + 1]);
        c_code(&rows, "},\n");
    }
    c_printf(&u->literals, "static const %s_entry %s[] = {\n", type, name);
    c_add(&u->literals, &rows);
    c_code(&u->literals, "};\n");
    c_free(&rows);
    c_printf(o, "{(%s_entry *)%s, %u, 0}", type, name, n);
}

static void record(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    c_need_type(g, u, e->type);
    c_code(o, "{");
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        c_code(o, i ? ", " : "");
        c_printf(o, ".%s = ", c_word(g, e->type->fields.data[i].name));
        value(g, u, o, e->make.args.data[i]);
    }
    c_code(o, e->make.args.len ? "}" : "0}");
}

static void payload(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    const HCase *c = &e->type->cases.data[e->make.case_];
    bool direct = c->is_tuple && c->fields.len == 1;
    c_printf(o, ", .as = {.%s = ", c_word(g, c->name));
    c_code(o, direct ? "" : "{");
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        c_code(o, i ? ", " : "");
        if (!direct)
            c_printf(o, ".%s = ", c_payload_field(g, c, i));
        value(g, u, o, e->make.args.data[i]);
    }
    c_code(o, direct ? "}" : "}}");
}

static void variant(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    const HType *t = e->type;
    c_need_type(g, u, e->type);
    if (c_info(g, t)->is_enum) {
        c_put(o, c_case(g, t, e->make.case_));
    } else if (t->variant_origin == HV_ENUM) {
        c_printf(o, "{.tag = %s", c_case(g, t, e->make.case_));
        if (e->make.args.len)
            payload(g, u, o, e);
        c_code(o, "}");
    } else if (t->variant_origin == HV_OPTION && e->make.case_ == 0) {
        c_code(o, "{.some = false}");
    } else {
        bool option = t->variant_origin == HV_OPTION;
        c_code(o, option          ? "{.some = true, .value = "
                  : e->make.case_ ? "{.ok = false, .as = {.error = "
                                  : "{.ok = true, .as = {.value = ");
        value(g, u, o, e->make.args.data[0]);
        c_code(o, option ? "}" : "}}");
    }
}

static void closure(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    const char *name = c_func(g, u, e->closure.fn);
    vec_push(g->arena, &u->closures, e->closure.fn);
    if (e->closure.captures.len == 0) {
        c_printf(o, "{&%s, NULL}", c_derived(g, name, "code"));
        return;
    }
    const char *env = fresh(g, u);
    CText fields = {0};
    for (uint32_t i = 0; i < e->closure.captures.len; i++) {
        c_code(&fields, i ? ", " : "");
        value(g, u, &fields, e->closure.captures.data[i]);
    }
    c_printf(&u->literals, "static const struct %s %s = {", c_derived(g, name, "env"), env);
    c_add(&u->literals, &fields);
    c_code(&u->literals, "};\n");
    c_free(&fields);
    c_printf(o, "{&%s, &%s}", c_derived(g, name, "code"), env);
}

static void value(Cg *g, CUnit *u, CText *o, const HExpr *e)
{
    switch (e->kind) {
    case HX_CONST: c_const_value(g, o, e->type, e->bits, P_SELECT); return;
    case HX_STRING:
        c_code(o, "{");
        c_string(o, e->str.text, e->str.len);
        c_printf(o, ", %u}", e->str.len);
        return;
    case HX_LIST: items(g, u, o, e); return;
    case HX_MAP: entries(g, u, o, e); return;
    case HX_RECORD: record(g, u, o, e); return;
    case HX_VARIANT: variant(g, u, o, e); return;
    case HX_CLOSURE: closure(g, u, o, e); return;
    case HX_COPY: value(g, u, o, e->copy.operand); return;
    case HX_GLOBAL:
        if (e->global->value)
            value(g, u, o, e->global->value);
        return;
    default: return; /* constant evaluation produces no other kinds */
    }
}

void c_declare_const(Cg *g, CUnit *u, CText *o, HConst *c)
{
    const char *type = c_info(g, c->type)->name, *name = g->consts[c->id];
    c_comment(o, c->doc, 0);
    if (c_const_in_header(c)) {
        c_printf(o, "static const %s %s = ", type, name);
        value(g, u, o, c->value);
        c_code(o, ";\n");
    } else {
        c_printf(o, "extern const %s %s;\n", type, name);
    }
}

void c_define_const(Cg *g, CUnit *u, CText *o, HConst *c)
{
    CText text = {0};
    value(g, u, &text, c->value);
    c_add(o, &u->literals);
    c_free(&u->literals);
    c_code(o, c->owner ? "static " : "");
    c_printf(o, "const %s %s = ", c_type(g, u, c->type), g->consts[c->id]);
    c_add(o, &text);
    /* If the constant is a field's default value, omit the blank line after it, so that it stays
       next to the field table that uses it. */
    c_code(o, c->owner ? ";\n" : ";\n\n");
    c_free(&text);
}
