/* Generates field-by-field copy, comparison and validation code for records and enumerations. Only
   lists, sets, maps and functions are delegated to libdol, which has to interpret type
   descriptors. */
#include "emit/c/c.h"

/* The fields of one case of an enumeration, or the fields of a record, which counts as a single
   case. */
typedef struct Case {
    Cg *g;
    CUnit *u;
    CText *o;
    const HType *type;
    uint32_t index;
    const HField *fields;
    uint32_t count;
} Case;

static uint32_t count_cases(const HType *t)
{
    return t->kind == HT_RECORD ? 1 : t->cases.len;
}

static Case case_of(Cg *g, CUnit *u, CText *o, const HType *t, uint32_t index)
{
    if (t->kind == HT_RECORD)
        return (Case){g, u, o, t, index, t->fields.data, t->fields.len};
    const HCase *c = &t->cases.data[index];
    return (Case){g, u, o, t, index, c->fields.data, c->fields.len};
}

const char *c_payload(Cg *g, const HType *t, uint32_t case_, uint32_t index)
{
    const HCase *c = &t->cases.data[case_];
    if (t->variant_origin == HV_OPTION)
        return "value";
    if (t->variant_origin == HV_RESULT)
        return case_ ? "as.error" : "as.value";
    if (c->is_tuple && c->fields.len == 1)
        return arena_printf(g->arena, "as.%s", c_word(g, c->name));
    return arena_printf(g->arena, "as.%s.%s", c_word(g, c->name), c_payload_field(g, c, index));
}

static const char *member(const Case *c, uint32_t i)
{
    return c->type->kind == HT_RECORD ? c_word(c->g, c->fields[i].name)
                                      : c_payload(c->g, c->type, c->index, i);
}

/* Returns the name of the tag member. */
static const char *tag_of(const HType *t)
{
    return t->variant_origin == HV_OPTION ? "some" : t->variant_origin == HV_RESULT ? "ok" : "tag";
}

/* Begins a generated statement. For a variant type, first writes an `if`, so that the statement
   runs only when *pointer holds the case `c`. */
static void begin_statement(const Case *c, const char *pointer)
{
    const HType *t = c->type;
    c_code(c->o, "    ");
    if (t->kind == HT_RECORD)
        return;
    if (t->variant_origin == HV_ENUM) {
        c_printf(c->o, "if (%s->tag == %s)\n", pointer, c_case(c->g, t, c->index));
    } else {
        bool set = (c->index == 1) == (t->variant_origin == HV_OPTION);
        c_printf(c->o, "if (%s%s->%s)\n", set ? "" : "!", pointer, tag_of(t));
    }
    c_code(c->o, "        ");
}

/* Writes what precedes the next operand of `return a && b …`, and increments *terms. For the first
   operand that is `return`, inside an `if` that tests whether *pointer holds the case `c`. For
   later operands it is `&&`. */
static void begin_term(const Case *c, const char *pointer, uint32_t *terms)
{
    if ((*terms)++) {
        c_infix(c->o, "&&", P_AND);
        return;
    }
    begin_statement(c, pointer);
    c_code(c->o, "return ");
}

bool c_has_parts(const Cg *g, const HType *t)
{
    return t->kind == HT_RECORD || (t->kind == HT_VARIANT && !c_info(g, t)->is_enum);
}

void c_need_parts(Cg *g, CUnit *u, COpKind kind, const HType *t)
{
    for (uint32_t k = 0; k < count_cases(t); k++) {
        Case c = case_of(g, u, NULL, t, k);
        for (uint32_t i = 0; i < c.count; i++) {
            HType *part = c.fields[i].type;
            if (kind == COP_COPY ? part->has_heap : c_has_parts(g, part))
                c_op(g, u, kind, part, NULL);
        }
    }
}

/* ---- copies ---- */

void c_copy_parts(Cg *g, CUnit *u, CText *o, const HType *t)
{
    c_printf(o, "    %s result = *value;\n", c_info(g, t)->name);
    if (!t->has_heap)
        c_code(o, "    (void)ctx;\n");
    for (uint32_t k = 0; k < count_cases(t); k++) {
        Case c = case_of(g, u, o, t, k);
        for (uint32_t i = 0; i < c.count; i++) {
            if (!c.fields[i].type->has_heap)
                continue;
            begin_statement(&c, "value");
            c_printf(o, "result.%s = %s(ctx, &value->%s);\n", member(&c, i),
                     c_op(g, u, COP_COPY, c.fields[i].type, NULL), member(&c, i));
        }
    }
    c_code(o, "    return result;\n");
}

/* ---- equality ---- */

static void equal_part(const Case *c, uint32_t i)
{
    HType *t = c->fields[i].type;
    const char *name = member(c, i);
    if (c_has_parts(c->g, t))
        c_printf(c->o, "%s(&a->%s, &b->%s)", c_op(c->g, c->u, COP_EQUAL, t, NULL), name, name);
    else if (t->kind == HT_STRING)
        c_printf(c->o, "dol_string_equal(a->%s, b->%s)", name, name);
    else if (t->has_heap)
        c_printf(c->o, "dol_equal(&%s, &a->%s, &b->%s)", c_desc(c->g, c->u, t), name, name);
    else
        c_printf(c->o, "a->%s == b->%s", name, name);
}

void c_equal_parts(Cg *g, CUnit *u, CText *o, const HType *t)
{
    uint32_t terms = 0;
    if (t->kind == HT_VARIANT)
        c_printf(o, "    if (a->%s != b->%s)\n        return false;\n", tag_of(t), tag_of(t));
    for (uint32_t k = 0; k < count_cases(t); k++) {
        Case c = case_of(g, u, o, t, k);
        terms = 0;
        for (uint32_t i = 0; i < c.count; i++) {
            if (c.fields[i].type->kind == HT_UNIT)
                continue;
            begin_term(&c, "a", &terms);
            equal_part(&c, i);
        }
        c_code(o, terms ? ";\n" : "");
    }
    if (t->kind == HT_RECORD && !terms)
        c_code(o, "    (void)a;\n    (void)b;\n");
    if (t->kind == HT_VARIANT || !terms)
        c_code(o, "    return true;\n");
}

/* ---- constraints ---- */

static void valid_part(const Case *c, uint32_t i)
{
    HType *t = c->fields[i].type;
    const CType *info = c_info(c->g, t);
    if (info->unit != NO_UNIT && (t->kind == HT_RECORD || t->kind == HT_VARIANT)) {
        if (info->unit != c->u->id)
            c->u->includes[info->unit] = true;
        c_printf(c->o, "%s(ctx, &value->%s)", c_derived(c->g, info->name, "valid"), member(c, i));
    } else {
        c_printf(c->o, "dol_valid(ctx, &%s, &value->%s)", c_desc(c->g, c->u, t), member(c, i));
    }
}

/* Writes a validity check for each field in case `c` whose type has constraints. Returns the number
 * of checks written. */
static uint32_t valid_case(const Case *c)
{
    uint32_t terms = 0;
    for (uint32_t i = 0; i < c->count; i++) {
        if (!c->fields[i].type->validated)
            continue;
        begin_term(c, "value", &terms);
        valid_part(c, i);
    }
    return terms;
}

uint32_t c_valid_fields(Cg *g, CUnit *u, CText *o, const HType *t)
{
    Case c = case_of(g, u, o, t, 0);
    return valid_case(&c);
}

void c_valid_cases(Cg *g, CUnit *u, CText *o, const HType *t)
{
    for (uint32_t k = 0; k < count_cases(t); k++) {
        Case c = case_of(g, u, o, t, k);
        c_code(o, valid_case(&c) ? ";\n" : "");
    }
    c_code(o, "    return true;\n");
}
