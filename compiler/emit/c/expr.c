/* Emits C expressions. The HIR pass `sequence` guarantees that at most one operand of an expression
   has an effect, so C's unspecified order of evaluation does not matter. */
#include "emit/c/c.h"

#include <math.h>
#include <string.h>

/* ---- constants ---- */

static void float_const(CText *o, uint64_t bits, bool single, int level)
{
    double v;
    memcpy(&v, &bits, sizeof v);
    if (isnan(v)) {
        c_code(o, single ? "NAN" : "(double)NAN");
        return;
    }
    bool negative = signbit(v);
    bool parens = negative && level > P_UNARY;
    if (parens)
        c_code(o, "(");
    if (isinf(v) && negative) {
        c_code(o, single ? "(float)DOL_MINUS_INFINITY" : "DOL_MINUS_INFINITY");
    } else if (isinf(v)) {
        c_code(o, single ? "INFINITY" : "(double)INFINITY");
    } else {
        c_code(o, negative ? "-" : "");
        out_f64(&o->out, fabs(v));
        c_code(o, single ? "f" : "");
    }
    if (parens)
        c_code(o, ")");
}

static void signed_const(CText *o, int64_t v, HTypeKind k, int level)
{
    if (v == INT64_MIN && k == HT_I64) {
        c_code(o, "INT64_MIN");
        return;
    }
    if (v == INT32_MIN) {
        c_code(o, k == HT_I32 ? "INT32_MIN" : "(-INT64_C(2147483648))");
        return;
    }
    bool parens = v < 0 && level > P_UNARY, wide = v > INT32_MAX || v < INT32_MIN;
    if (parens)
        c_code(o, "(");
    if (v < 0)
        c_code(o, "-");
    c_code(o, wide ? "INT64_C(" : "");
    out_u64(&o->out, v < 0 ? 0 - (uint64_t)v : (uint64_t)v);
    c_code(o, wide ? ")" : "");
    if (parens)
        c_code(o, ")");
}

void c_const_value(Cg *g, CText *o, const HType *t, uint64_t bits, int level)
{
    (void)g;
    switch (t->kind) {
    case HT_UNIT: c_code(o, "0"); return;
    case HT_BOOL: c_code(o, bits ? "true" : "false"); return;
    case HT_F32: float_const(o, bits, true, level); return;
    case HT_F64: float_const(o, bits, false, level); return;
    case HT_CHAR: out_printf(&o->out, "0x%llXu", (unsigned long long)bits); return;
    case HT_U8:
    case HT_U16:
    case HT_U32:
    case HT_U64:
        c_code(o, bits > UINT32_MAX ? "UINT64_C(" : "");
        out_u64(&o->out, bits);
        c_code(o, bits > UINT32_MAX ? ")" : "u");
        return;
    default: signed_const(o, (int64_t)bits, t->kind, level); return;
    }
}

/* ---- places ---- */

static bool local_is_pointer(const Fn *fn, const HLocal *l)
{
    if (l->kind == HL_REF || l->kind == HL_ALIAS)
        return true;
    return l->kind == HL_PARAM && c_info(fn->g, l->type)->by_pointer;
}

static bool is_object(const HExpr *e) /* whether `e` is emitted as a C lvalue */
{
    return hir_is_place(e) || (e->kind == HX_GLOBAL && e->global->value) ||
           (e->kind == HX_FIELD && is_object(e->field.base)) ||
           (e->kind == HX_PAYLOAD && is_object(e->payload.base)) || e->kind == HX_ELEM ||
           e->kind == HX_SLOT;
}

/* Writes a pointer to an element of a list. */
static void element(Fn *fn, const HExpr *e, bool change)
{
    Cg *g = fn->g;
    HType *list = e->elem.base->type;
    bool checked = !e->elem.unchecked;
    const char *item = change ? NULL : c_run_item(fn, e->elem.base, e->elem.index);
    if (item) {
        c_put(fn->o, item);
        return;
    }
    COpKind op = change ? (checked ? COP_LIST_ITEM : COP_LIST_CHANGE)
                        : (checked ? COP_LIST_AT : COP_LIST_GET);
    c_printf(fn->o, "%s(", c_op(g, fn->u, op, list, NULL));
    c_code(fn->o, change || checked ? "ctx, " : "");
    if (change)
        c_place_pointer(fn, e->elem.base);
    else
        c_expr(fn, e->elem.base, P_SELECT);
    c_code(fn->o, ", ");
    c_expr(fn, e->elem.index, P_SELECT);
    if (checked)
        c_printf(fn->o, ", %s", c_place(g, e->span));
    c_code(fn->o, ")");
}

/* Writes a pointer through which the value of a map entry may be modified. */
static void changed_slot(Fn *fn, const HExpr *e)
{
    c_printf(fn->o, "%s(ctx, ", c_op(fn->g, fn->u, COP_MAP_VALUE, e->slot.base->type, NULL));
    c_place_pointer(fn, e->slot.base);
    c_code(fn->o, ", (uint64_t)");
    c_expr(fn, e->slot.index, P_POST);
    c_code(fn->o, ")");
}

static void slot(Fn *fn, const HExpr *e)
{
    const char *item = c_run_item(fn, e->slot.base, e->slot.index);
    if (item) {
        c_printf(fn->o, "%s->value", item);
        return;
    }
    c_printf(fn->o, "%s(", c_op(fn->g, fn->u, COP_MAP_ENTRY, e->slot.base->type, NULL));
    c_expr(fn, e->slot.base, P_SELECT);
    c_code(fn->o, ", (uint64_t)");
    c_expr(fn, e->slot.index, P_POST);
    c_code(fn->o, ")->value");
}

/* Writes a pointer to the place `e` if one is available without `&`: a pointer variable, a call
   that returns a pointer, or a loop's item pointer. Otherwise writes nothing and returns false. */
static bool existing_pointer(Fn *fn, const HExpr *e, bool change)
{
    if (e->kind == HX_LOCAL && local_is_pointer(fn, e->local))
        c_put(fn->o, fn->locals[e->local->index]);
    else if (e->kind == HX_ELEM)
        element(fn, e, change);
    else if (e->kind == HX_SLOT && change)
        changed_slot(fn, e);
    else
        return false;
    return true;
}

void c_member(Fn *fn, const HExpr *e, bool change)
{
    c_need_type(fn->g, fn->u, e->type);
    if (existing_pointer(fn, e, change)) {
        c_code(fn->o, "->");
        return;
    }
    if (is_object(e))
        c_object(fn, e, change);
    else
        c_expr(fn, e, P_POST);
    c_code(fn->o, ".");
}

/* Whether c_object writes `e` by dereferencing a pointer, as it does for list elements and for map
   values that are being modified. */
static bool is_starred(const HExpr *e, bool change)
{
    return e->kind == HX_ELEM || (e->kind == HX_SLOT && change);
}

void c_object(Fn *fn, const HExpr *e, bool change)
{
    switch (e->kind) {
    case HX_LOCAL:
        c_printf(fn->o, "%s%s", local_is_pointer(fn, e->local) ? "*" : "",
                 fn->locals[e->local->index]);
        return;
    case HX_FIELD:
        c_member(fn, e->field.base, change);
        c_put(fn->o, c_word(fn->g, e->field.base->type->fields.data[e->field.index].name));
        return;
    case HX_PAYLOAD:
        c_member(fn, e->payload.base, change);
        c_put(fn->o, c_payload(fn->g, e->payload.base->type, e->payload.case_, e->payload.index));
        return;
    case HX_ELEM:
    case HX_SLOT:
        if (is_starred(e, change)) {
            c_code(fn->o, "*");
            existing_pointer(fn, e, change);
        } else {
            slot(fn, e);
        }
        return;
    default: c_expr(fn, e, P_POST); return;
    }
}

void c_place_pointer(Fn *fn, const HExpr *e)
{
    c_need_type(fn->g, fn->u, e->type);
    if (!existing_pointer(fn, e, true)) {
        c_code(fn->o, "&");
        c_object(fn, e, true);
    }
}

void c_pointer(Fn *fn, const HExpr *e)
{
    const char *type = c_type(fn->g, fn->u, e->type);
    if (existing_pointer(fn, e, false))
        return;
    if (is_object(e)) {
        c_code(fn->o, "&");
        c_object(fn, e, false);
    } else if (e->kind == HX_RECORD || e->kind == HX_STRING ||
               (e->kind == HX_VARIANT && !c_info(fn->g, e->type)->is_enum)) {
        c_code(fn->o, "&");
        c_expr(fn, e, P_UNARY);
    } else {
        c_printf(fn->o, "(%s[1]){", type);
        c_expr(fn, e, P_SELECT);
        c_code(fn->o, "}");
    }
}

/* ---- calls ---- */

static void arguments(Fn *fn, HExpr *const *args, uint32_t n, const bool *refs)
{
    for (uint32_t i = 0; i < n; i++) {
        c_code(fn->o, ", ");
        if (refs[i]) {
            c_place_pointer(fn, args[i]);
        } else if (!c_info(fn->g, args[i]->type)->by_pointer) {
            c_expr(fn, args[i], P_SELECT);
        } else if (hir_argument_changes(args[i], args, n, refs, fn->alias_of)) {
            c_printf(fn->o, "(%s[1]){", c_type(fn->g, fn->u, args[i]->type));
            c_expr(fn, args[i], P_SELECT);
            c_code(fn->o, "}");
        } else {
            c_pointer(fn, args[i]);
        }
    }
}

/* Writes a call to an incremental aggregate function (sum, min, all …). The call goes through
   libdol, which applies the function to slices of the list and combines the results. */
static void call_in_parts(Fn *fn, const HExpr *e)
{
    static const char *const names[] = {
        [HF_SUM] = "sum",   [HF_SIGNED_SUM] = "signed_sum",
        [HF_MIN] = "least", [HF_MAX] = "most",
        [HF_ALL] = "all",   [HF_ANY] = "any",
    };
    const HFunc *f = e->call.fn;
    const HExpr *given = e->call.args.data[0];
    bool extreme = f->kind == HF_MIN || f->kind == HF_MAX;
    if (extreme)
        c_printf(fn->o, "*(%s *)", c_type(fn->g, fn->u, e->type));
    c_printf(fn->o, "dol_%s(ctx, ", names[f->kind]);
    c_pointer(fn, given);
    c_printf(fn->o, ", &%s, %s", c_desc(fn->g, fn->u, given->type),
             c_func(fn->g, fn->u, e->call.fn));
    if (extreme)
        c_printf(fn->o, ", &%s, &(%s){0}", c_desc(fn->g, fn->u, e->type),
                 c_type(fn->g, fn->u, e->type));
    c_code(fn->o, ")");
}

static void call(Fn *fn, const HExpr *e)
{
    HFunc *f = e->call.fn;
    if (hir_works_in_parts(f)) {
        call_in_parts(fn, e);
        return;
    }
    uint32_t n = e->call.args.len;
    bool *refs = ARENA_ARRAY(fn->g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = f->locals.data[i]->kind == HL_REF;
    if (fn->g->funcs[f->id].untyped) {
        fn->g->funcs[f->id].called = true;
        c_printf(fn->o, "%s(ctx, ", c_func(fn->g, fn->u, f));
        c_pointer(fn, e->call.args.data[0]);
        c_code(fn->o, ")");
        return;
    }
    c_printf(fn->o, "%s(ctx", c_func(fn->g, fn->u, f));
    arguments(fn, e->call.args.data, n, refs);
    c_code(fn->o, ")");
}

static void apply(Fn *fn, const HExpr *e)
{
    HType *t = e->apply.fn->type;
    uint32_t n = e->apply.args.len;
    bool *refs = ARENA_ARRAY(fn->g->arena, bool, n + 1);
    for (uint32_t i = 0; i < n; i++)
        refs[i] = hir_takes_ref(t, i);
    c_printf(fn->o, "%s(ctx, ", c_op(fn->g, fn->u, COP_APPLY, t, NULL));
    c_expr(fn, e->apply.fn, P_SELECT);
    arguments(fn, e->apply.args.data, n, refs);
    c_code(fn->o, ")");
}

static void host_call(Fn *fn, const HExpr *e)
{
    uint32_t n = e->host.args.len;
    bool *refs = ARENA_ARRAY(fn->g->arena, bool, n + 1);
    uint32_t unit = c_unit_of(fn->g, e->host.host->module);
    if (unit != fn->u->id)
        fn->u->includes[unit] = true;
    c_printf(fn->o, "%s(ctx", fn->g->hosts[e->host.host->id].name);
    arguments(fn, e->host.args.data, n, refs);
    c_code(fn->o, ")");
}

/* ---- literals ---- */

static void payload_value(Fn *fn, const HExpr *e)
{
    const HType *t = e->type;
    const HCase *c = &t->cases.data[e->make.case_];
    bool direct = c->is_tuple && c->fields.len == 1;
    c_printf(fn->o, ", .as = {.%s = ", c_word(fn->g, c->name));
    if (!direct)
        c_code(fn->o, "{");
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        if (!direct)
            c_printf(fn->o, i ? ", .%s = " : ".%s = ", c_payload_field(fn->g, c, i));
        c_init(fn, e->make.args.data[i]);
    }
    c_code(fn->o, direct ? "}" : "}}");
}

static void make_variant(Fn *fn, const HExpr *e)
{
    HType *t = e->type;
    HExpr *const *args = e->make.args.data;
    if (c_info(fn->g, t)->is_enum) {
        c_put(fn->o, c_case(fn->g, t, e->make.case_));
        return;
    }
    c_code(fn->o, "{");
    if (t->variant_origin == HV_OPTION) {
        c_code(fn->o, e->make.case_ ? ".some = true, .value = " : ".some = false");
        if (e->make.case_)
            c_init(fn, args[0]);
    } else if (t->variant_origin == HV_RESULT) {
        c_code(fn->o,
               e->make.case_ ? ".ok = false, .as = {.error = " : ".ok = true, .as = {.value = ");
        c_init(fn, args[0]);
        c_code(fn->o, "}");
    } else {
        c_printf(fn->o, ".tag = %s", c_case(fn->g, t, e->make.case_));
        if (e->make.args.len)
            payload_value(fn, e);
    }
    c_code(fn->o, "}");
}

static void make_record(Fn *fn, const HExpr *e)
{
    const HType *t = e->type;
    unsigned saved = fn->indent;
    bool lines = e->make.args.len > 3;
    c_code(fn->o, "{");
    fn->indent += 1;
    for (uint32_t i = 0; i < e->make.args.len; i++) {
        if (lines) {
            c_code(fn->o, i ? ",\n" : "\n");
            c_blanks(fn->o, fn->indent * (size_t)4);
        } else if (i) {
            c_code(fn->o, ", ");
        }
        c_printf(fn->o, ".%s = ", c_word(fn->g, t->fields.data[i].name));
        c_init(fn, e->make.args.data[i]);
    }
    if (e->make.args.len == 0)
        c_code(fn->o, "0");
    fn->indent = saved;
    if (lines) {
        c_code(fn->o, "\n");
        c_blanks(fn->o, fn->indent * (size_t)4);
    }
    c_code(fn->o, "}");
}

static void make_list(Fn *fn, const HExpr *e)
{
    uint32_t n = e->make.args.len;
    c_need_type(fn->g, fn->u, e->type);
    c_printf(fn->o, "%s(ctx, (%s[%u]){", c_op(fn->g, fn->u, COP_LIST_OF, e->type, NULL),
             c_type(fn->g, fn->u, e->type->elem), n);
    for (uint32_t i = 0; i < n; i++) {
        c_code(fn->o, i ? ", " : "");
        c_init(fn, e->make.args.data[i]);
    }
    c_printf(fn->o, "}, %u)", n);
}

static void make_map(Fn *fn, const HExpr *e)
{
    const char *name = c_type(fn->g, fn->u, e->type);
    uint32_t n = e->make.args.len;
    c_printf(fn->o, "%s(ctx, (%s_entry[%u]){", c_op(fn->g, fn->u, COP_MAP_OF, e->type, NULL), name,
             n / 2);
    for (uint32_t i = 0; i < n; i += 2) {
        c_code(fn->o, i ? ", {" : "{");
        c_init(fn, e->make.args.data[i]);
        c_code(fn->o, ", ");
        c_init(fn, e->make.args.data[i + 1]);
        c_code(fn->o, "}");
    }
    c_printf(fn->o, "}, %u, %s)", n / 2, c_place(fn->g, e->span));
}

void c_init(Fn *fn, const HExpr *e)
{
    switch (e->kind) {
    case HX_RECORD: make_record(fn, e); return;
    case HX_VARIANT: make_variant(fn, e); return;
    case HX_STRING:
        c_code(fn->o, "{");
        c_string(fn->o, e->str.text, e->str.len);
        c_printf(fn->o, ", %u}", e->str.len);
        return;
    case HX_LIST:
    case HX_MAP:
        if (e->make.args.len == 0) {
            c_code(fn->o, "{NULL, 0, 0}");
            return;
        }
        break;
    default: break;
    }
    c_expr(fn, e, P_SELECT);
}

static void typed_braces(Fn *fn, const HExpr *e)
{
    const char *name = c_type(fn->g, fn->u, e->type);
    if (!c_info(fn->g, e->type)->is_enum)
        c_printf(fn->o, "(%s)", name);
    c_init(fn, e);
}

static void closure(Fn *fn, const HExpr *e)
{
    HFunc *f = e->closure.fn;
    const char *name = c_func(fn->g, fn->u, f);
    vec_push(fn->g->arena, &fn->u->closures, f);
    c_printf(fn->o, "(dol_Fun){&%s, ", c_derived(fn->g, name, "code"));
    if (e->closure.captures.len == 0) {
        c_code(fn->o, "NULL}");
        return;
    }
    const char *env = c_derived(fn->g, name, "env");
    c_printf(fn->o, "dol_capture(ctx, &(struct %s){", env);
    for (uint32_t i = 0; i < e->closure.captures.len; i++) {
        c_code(fn->o, i ? ", " : "");
        c_init(fn, e->closure.captures.data[i]);
    }
    c_printf(fn->o, "}, sizeof(struct %s))}", env);
}

/* ---- operators ---- */

static void infix(Fn *fn, const HExpr *left, const char *op, const HExpr *right, int mine,
                  int level)
{
    bool parens = level > mine, compares = mine == P_EQUAL || mine == P_ORDER;
    if (parens)
        c_code(fn->o, "(");
    /* parenthesise a nested comparison, because compilers warn about a == b == c */
    c_expr(fn, left, compares ? P_ADD : mine);
    c_infix(fn->o, op, mine);
    c_expr(fn, right, compares ? P_ADD : mine + 1);
    if (parens)
        c_code(fn->o, ")");
}

static const char *const binary_text[] = {
    [HB_ADD] = "+", [HB_SUB] = "-", [HB_MUL] = "*", [HB_DIV] = "/", [HB_REM] = "%", [HB_POW] = "^",
    [HB_EQ] = "==", [HB_NE] = "!=", [HB_LT] = "<",  [HB_LE] = "<=", [HB_GT] = ">",  [HB_GE] = ">=",
};
static const char *const checked_name[] = {
    [HB_ADD] = "add", [HB_SUB] = "sub", [HB_MUL] = "mul",
    [HB_DIV] = "div", [HB_REM] = "rem", [HB_POW] = "pow",
};

static void arithmetic(Fn *fn, const HExpr *e, int level)
{
    const HType *t = e->binary.left->type;
    HBinary op = e->binary.op;
    bool is_float = t->kind == HT_F32 || t->kind == HT_F64;
    if (is_float && op == HB_REM) {
        c_code(fn->o, t->kind == HT_F64 ? "fmod(" : "fmodf(");
        c_expr(fn, e->binary.left, P_SELECT);
        c_code(fn->o, ", ");
        c_expr(fn, e->binary.right, P_SELECT);
        c_code(fn->o, ")");
        return;
    }
    if (is_float) {
        int mine = op == HB_ADD || op == HB_SUB ? P_ADD : P_MUL;
        infix(fn, e->binary.left, binary_text[op], e->binary.right, mine, level);
        return;
    }
    c_printf(fn->o, "dol_%s_%s(ctx, ", checked_name[op], c_num(t));
    c_expr(fn, e->binary.left, P_SELECT);
    c_code(fn->o, ", ");
    c_expr(fn, e->binary.right, P_SELECT);
    c_printf(fn->o, ", %s)", c_place(fn->g, e->span));
}

/* whether C's comparison operators work on type `t` */
static bool is_plain(const Fn *fn, const HType *t)
{
    return t->kind <= HT_F64 || (t->kind == HT_VARIANT && c_info(fn->g, t)->is_enum);
}

static void string_compare(Fn *fn, const HExpr *e, int level)
{
    bool equal = e->binary.op == HB_EQ || e->binary.op == HB_NE;
    bool parens = !equal && level > P_ORDER;
    if (e->binary.op == HB_NE)
        c_code(fn->o, "!");
    if (parens)
        c_code(fn->o, "(");
    c_code(fn->o, equal ? "dol_string_equal(" : "dol_string_compare(");
    c_expr(fn, e->binary.left, P_SELECT);
    c_code(fn->o, ", ");
    c_expr(fn, e->binary.right, P_SELECT);
    c_code(fn->o, ")");
    if (!equal)
        c_printf(fn->o, " %s 0", binary_text[e->binary.op]);
    if (parens)
        c_code(fn->o, ")");
}

static void generic_compare(Fn *fn, const HExpr *e, int level)
{
    bool equal = e->binary.op == HB_EQ || e->binary.op == HB_NE;
    bool parens = !equal && level > P_ORDER;
    if (e->binary.op == HB_NE)
        c_code(fn->o, "!");
    if (parens)
        c_code(fn->o, "(");
    HType *t = e->binary.left->type;
    if (equal && c_has_parts(fn->g, t))
        c_printf(fn->o, "%s(", c_op(fn->g, fn->u, COP_EQUAL, t, NULL));
    else
        c_printf(fn->o, "dol_%s(&%s, ", equal ? "equal" : "compare", c_desc(fn->g, fn->u, t));
    c_pointer(fn, e->binary.left);
    c_code(fn->o, ", ");
    c_pointer(fn, e->binary.right);
    c_code(fn->o, ")");
    if (!equal)
        c_printf(fn->o, " %s 0", binary_text[e->binary.op]);
    if (parens)
        c_code(fn->o, ")");
}

static HExpr only_field(const HExpr *e)
{
    HExpr f = {.kind = HX_FIELD, .type = e->type->fields.data[0].type, .span = e->span};
    f.field.base = (HExpr *)(uintptr_t)e;
    return f;
}

static void compare(Fn *fn, const HExpr *e, int level)
{
    const HType *t = e->binary.left->type;
    bool equal = e->binary.op == HB_EQ || e->binary.op == HB_NE;
    if (t->kind == HT_UNIT) {
        c_code(fn->o, e->binary.op == HB_EQ || e->binary.op == HB_LE || e->binary.op == HB_GE
                          ? "true"
                          : "false");
    } else if (is_plain(fn, t)) {
        infix(fn, e->binary.left, binary_text[e->binary.op], e->binary.right,
              equal ? P_EQUAL : P_ORDER, level);
    } else if (t->kind == HT_STRING) {
        string_compare(fn, e, level);
    } else if (c_is_single(t) && (equal || !t->has_float)) {
        HExpr inner = *e, left = only_field(e->binary.left), right = only_field(e->binary.right);
        inner.binary.left = &left;
        inner.binary.right = &right;
        compare(fn, &inner, level);
    } else {
        generic_compare(fn, e, level);
    }
}

/* ---- conversions ---- */

static bool is_signed(HTypeKind k)
{
    return k >= HT_I8 && k <= HT_I64;
}

static unsigned width(HTypeKind k)
{
    switch (k) {
    case HT_BOOL: return 1;
    case HT_I8:
    case HT_U8: return 8;
    case HT_I16:
    case HT_U16: return 16;
    case HT_CHAR: return 21;
    case HT_I32:
    case HT_U32: return 32;
    default: return 64;
    }
}

static bool always_fits(HTypeKind from, HTypeKind to)
{
    if (to == HT_F32 || to == HT_F64)
        return true;
    if (from == HT_F32 || from == HT_F64 || to == HT_CHAR)
        return from == to;
    if (is_signed(from))
        return is_signed(to) && width(from) <= width(to);
    return width(from) < width(to) || (width(from) == width(to) && !is_signed(to));
}

static void convert(Fn *fn, const HExpr *e, int level)
{
    HTypeKind from = e->convert.operand->type->kind, to = e->type->kind;
    if (from == to) {
        c_expr(fn, e->convert.operand, level);
        return;
    }
    if (always_fits(from, to)) {
        bool parens = level > P_UNARY;
        c_printf(fn->o, parens ? "((%s)" : "(%s)", c_info(fn->g, e->type)->name);
        c_expr(fn, e->convert.operand, P_UNARY);
        if (parens)
            c_code(fn->o, ")");
        return;
    }
    const char *source = from == HT_F32 || from == HT_F64 ? "f64" : is_signed(from) ? "i64" : "u64";
    c_printf(fn->o, "dol_%s_to_%s(ctx, ", source, to == HT_CHAR ? "char" : c_num(e->type));
    c_code(fn->o, from == HT_F32 ? "(double)" : "");
    c_expr(fn, e->convert.operand, from == HT_F32 ? P_UNARY : P_SELECT);
    c_printf(fn->o, ", %s)", c_place(fn->g, e->span));
}

static void unary(Fn *fn, const HExpr *e, int level)
{
    const HType *t = e->type;
    if (e->unary.op == HU_NEG && t->kind != HT_F32 && t->kind != HT_F64) {
        c_printf(fn->o, "dol_neg_%s(ctx, ", c_num(t));
        c_expr(fn, e->unary.operand, P_SELECT);
        c_printf(fn->o, ", %s)", c_place(fn->g, e->span));
        return;
    }
    bool parens = level > P_UNARY, minus = e->unary.op == HU_NEG;
    if (parens)
        c_code(fn->o, "(");
    c_code(fn->o, minus ? "-" : "!");
    c_expr(fn, e->unary.operand, minus ? P_POST : P_UNARY); /* P_POST prevents "--" */
    if (parens)
        c_code(fn->o, ")");
}

static void select_(Fn *fn, const HExpr *e, int level)
{
    bool parens = level > P_SELECT;
    if (parens)
        c_code(fn->o, "(");
    c_expr(fn, e->select.cond, P_OR);
    c_infix(fn->o, "?", P_SELECT);
    c_expr(fn, e->select.then, P_SELECT);
    c_infix(fn->o, ":", P_SELECT);
    c_expr(fn, e->select.else_, P_SELECT);
    if (parens)
        c_code(fn->o, ")");
}

static void is_case(Fn *fn, const HExpr *e, int level)
{
    const HType *t = e->is.operand->type;
    c_need_type(fn->g, fn->u, e->is.operand->type);
    if (t->variant_origin != HV_ENUM) {
        bool second = e->is.case_ == 1, option = t->variant_origin == HV_OPTION;
        if (option != second)
            c_code(fn->o, "!");
        c_member(fn, e->is.operand, false);
        c_code(fn->o, option ? "some" : "ok");
        return;
    }
    bool parens = level > P_EQUAL;
    if (parens)
        c_code(fn->o, "(");
    if (c_info(fn->g, t)->is_enum) {
        c_expr(fn, e->is.operand, P_ORDER);
    } else {
        c_member(fn, e->is.operand, false);
        c_code(fn->o, "tag");
    }
    c_printf(fn->o, " == %s", c_case(fn->g, t, e->is.case_));
    if (parens)
        c_code(fn->o, ")");
}

static void global(Fn *fn, const HExpr *e)
{
    HConst *c = e->global;
    if (!c->value) {
        c_printf(fn->o, "%s(ctx)", c_func(fn->g, fn->u, c->init));
        return;
    }
    uint32_t unit = c_unit_of(fn->g, c->module);
    if (unit != fn->u->id)
        fn->u->includes[unit] = true;
    c_put(fn->o, fn->g->consts[c->id]);
}

static void copy(Fn *fn, const HExpr *e, int level)
{
    /* Strings and closures' captured values are immutable, so they need no deep copy. */
    if (e->copy.shares || !c_info(fn->g, e->type)->points || e->type->kind == HT_STRING ||
        e->type->kind == HT_FUN) {
        c_expr(fn, e->copy.operand, level);
        return;
    }
    c_printf(fn->o, "%s(ctx, ", c_op(fn->g, fn->u, COP_COPY, e->type, NULL));
    c_pointer(fn, e->copy.operand);
    c_code(fn->o, ")");
}

static void and_or(Fn *fn, const HExpr *e, int level)
{
    bool both = e->kind == HX_AND;
    /* An && operand of || is parenthesised, because gcc and clang warn otherwise. */
    const HExpr *left = e->logic.left, *right = e->logic.right;
    bool parens = level > (both ? P_AND : P_OR);
    if (parens)
        c_code(fn->o, "(");
    c_expr(fn, left, both ? P_AND : left->kind == HX_AND ? P_BITS : P_OR);
    c_infix(fn->o, both ? "&&" : "||", both ? P_AND : P_OR);
    c_expr(fn, right, both ? P_BITS : right->kind == HX_AND ? P_BITS : P_AND);
    if (parens)
        c_code(fn->o, ")");
}

void c_expr(Fn *fn, const HExpr *e, int level)
{
    switch (e->kind) {
    case HX_CONST: c_const_value(fn->g, fn->o, e->type, e->bits, level); return;
    case HX_STRING:
    case HX_RECORD:
    case HX_VARIANT: typed_braces(fn, e); return;
    case HX_LIST:
        if (e->make.args.len)
            make_list(fn, e);
        else
            typed_braces(fn, e);
        return;
    case HX_MAP:
        if (e->make.args.len)
            make_map(fn, e);
        else
            typed_braces(fn, e);
        return;
    case HX_LOCAL: {
        bool star = local_is_pointer(fn, e->local);
        c_printf(fn->o,
                 star && level > P_UNARY ? "(*%s)"
                 : star                  ? "*%s"
                                         : "%s",
                 fn->locals[e->local->index]);
        return;
    }
    case HX_GLOBAL: global(fn, e); return;
    case HX_FIELD:
        if (e->field.base->kind == HX_RECORD && c_is_single(e->field.base->type))
            c_expr(fn, e->field.base->make.args.data[0], level);
        else
            c_object(fn, e, false);
        return;
    case HX_PAYLOAD: c_object(fn, e, false); return;
    case HX_ELEM:
    case HX_SLOT: {
        bool parens = is_starred(e, false) && level > P_UNARY;
        c_code(fn->o, parens ? "(" : "");
        c_object(fn, e, false);
        c_code(fn->o, parens ? ")" : "");
        return;
    }
    case HX_UNARY: unary(fn, e, level); return;
    case HX_BINARY:
        if (e->binary.op >= HB_EQ)
            compare(fn, e, level);
        else
            arithmetic(fn, e, level);
        return;
    case HX_CONVERT: convert(fn, e, level); return;
    case HX_AND:
    case HX_OR: and_or(fn, e, level); return;
    case HX_SELECT: select_(fn, e, level); return;
    case HX_CALL: call(fn, e); return;
    case HX_CALL_VALUE: apply(fn, e); return;
    case HX_CALL_HOST: host_call(fn, e); return;
    case HX_PRIM: c_prim(fn, e, level); return;
    case HX_IS_CASE: is_case(fn, e, level); return;
    case HX_CLOSURE: closure(fn, e); return;
    case HX_COPY: copy(fn, e, level); return;
    case HX_COUNT: return;
    }
}
