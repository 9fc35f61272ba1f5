/* Translates primitives to calls into libdol or to C expressions. */
#include "emit/c/c.h"

#include "emit/calls.h"

#include <string.h>

const char *c_num(const HType *t)
{
    return hir_type_keyword(t->kind);
}

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static const HExpr *arg(const HExpr *e, uint32_t i)
{
    return e->prim.args.data[i];
}

/* Writes a call of `name` with the primitive's arguments. `how` may contain CALL_CONTEXT, which
   prepends ctx, and CALL_PLACE, which appends the source location. */
static void plain_call(Fn *fn, const HExpr *e, const char *name, int how)
{
    bool context = how & CALL_CONTEXT;
    c_printf(fn->o, "%s(%s", name, context ? "ctx" : "");
    for (uint32_t i = 0; i < e->prim.args.len; i++) {
        c_code(fn->o, context || i ? ", " : "");
        c_expr(fn, arg(e, i), P_SELECT);
    }
    if (how & CALL_PLACE)
        c_printf(fn->o, ", %s", c_place(fn->g, e->span));
    c_code(fn->o, ")");
}

static void float_call(Fn *fn, const HExpr *e, const char *name)
{
    const char *suffix = arg(e, 0)->type->kind == HT_F32 ? "f" : "";
    plain_call(fn, e, arena_printf(fn->g->arena, "%s%s", name, suffix), 0);
}

static void typed_call(Fn *fn, const HExpr *e, const char *name, int how)
{
    const char *text = arena_printf(fn->g->arena, "dol_%s_%s", name, c_num(arg(e, 0)->type));
    plain_call(fn, e, text, how);
}

/* Writes wrapping arithmetic. In C, unsigned types at least as wide as int wrap natively. */
static void wrapping(Fn *fn, const HExpr *e, const char *name, const char *op, int mine, int level)
{
    HTypeKind k = e->type->kind;
    if (k != HT_U64 && k != HT_U32) {
        typed_call(fn, e, name, 0);
        return;
    }
    /* In a 64-bit operation, cast the left operand to uint64_t. Otherwise a small constant, or a
       conditional between small constants, would have a 32-bit type in C and wrap too early. An
       lvalue already has the right type and needs no cast. */
    bool wide = k == HT_U32 || hir_is_place(arg(e, 0));
    c_code(fn->o, level > mine ? "(" : "");
    c_code(fn->o, wide ? "" : "(uint64_t)");
    c_expr(fn, arg(e, 0), wide ? mine : P_UNARY);
    c_infix(fn->o, op, mine);
    c_expr(fn, arg(e, 1), mine + 1);
    c_code(fn->o, level > mine ? ")" : "");
}

static void absolute(Fn *fn, const HExpr *e)
{
    const HType *t = arg(e, 0)->type;
    bool is_signed = t->kind >= HT_I8 && t->kind <= HT_I64;
    if (is_float(t))
        float_call(fn, e, "fabs");
    else if (is_signed)
        typed_call(fn, e, "abs", CALL_CONTEXT | CALL_PLACE);
    else
        c_expr(fn, arg(e, 0), P_POST);
}

static void abs_diff(Fn *fn, const HExpr *e)
{
    const HType *t = arg(e, 0)->type;
    bool is_signed = t->kind >= HT_I8 && t->kind <= HT_I64;
    if (!is_float(t)) {
        typed_call(fn, e, "abs_diff", is_signed ? CALL_CONTEXT | CALL_PLACE : 0);
        return;
    }
    c_code(fn->o, t->kind == HT_F32 ? "fabsf(" : "fabs(");
    c_expr(fn, arg(e, 0), P_ADD);
    c_code(fn->o, " - ");
    c_expr(fn, arg(e, 1), P_MUL);
    c_code(fn->o, ")");
}

static void bits(Fn *fn, const HExpr *e, const char *op)
{
    c_printf(fn->o, "(%s)(", c_info(fn->g, e->type)->name);
    c_expr(fn, arg(e, 0), P_UNARY);
    c_printf(fn->o, " %s ", op);
    c_expr(fn, arg(e, 1), P_UNARY);
    c_code(fn->o, ")");
}

static void length(Fn *fn, const HExpr *e)
{
    c_member(fn, arg(e, 0), false);
    c_code(fn->o, "len");
}

/* Writes a call of a generated operation (see c_op). The first argument is passed by pointer if the
   primitive modifies it. If `place` is true, the source location is appended. */
static void op_call(Fn *fn, const HExpr *e, COpKind kind, HType *type, HType *other, bool place)
{
    bool mutates = hir_prim(e->prim.op)->mutates;
    c_printf(fn->o, "%s(ctx, ", c_op(fn->g, fn->u, kind, type, other));
    for (uint32_t i = 0; i < e->prim.args.len; i++) {
        c_code(fn->o, i ? ", " : "");
        if (i == 0 && mutates)
            c_place_pointer(fn, arg(e, 0));
        else
            c_expr(fn, arg(e, i), P_SELECT);
    }
    if (place)
        c_printf(fn->o, ", %s", c_place(fn->g, e->span));
    c_code(fn->o, ")");
}

/* Writes a call of a libdol function that works on any type. It receives the descriptor of the
   first argument, followed by a pointer to each argument. */
static void generic_call(Fn *fn, const HExpr *e, const char *name, int how)
{
    bool mutates = hir_prim(e->prim.op)->mutates;
    c_printf(fn->o, how & CALL_CONTEXT ? "%s(ctx, &%s" : "%s(&%s", name,
             c_desc(fn->g, fn->u, arg(e, 0)->type));
    for (uint32_t i = 0; i < e->prim.args.len; i++) {
        c_code(fn->o, ", ");
        if (i == 0 && mutates)
            c_place_pointer(fn, arg(e, 0));
        else
            c_pointer(fn, arg(e, i));
    }
    c_code(fn->o, ")");
}

static void checked(Fn *fn, const HExpr *e, COpKind kind)
{
    c_printf(fn->o, "%s(", c_op(fn->g, fn->u, kind, e->type, arg(e, 0)->type));
    c_expr(fn, arg(e, 0), P_SELECT);
    c_code(fn->o, ", ");
    c_expr(fn, arg(e, 1), P_SELECT);
    c_code(fn->o, ")");
}

/* Writes an expression that reads the map key or set element at a given index. */
static void item_at(Fn *fn, const HExpr *e, int level)
{
    bool key = e->prim.op == HP_MAP_KEY_AT, parens = !key && level > P_UNARY;
    COpKind op = key ? COP_MAP_ENTRY : COP_LIST_GET;
    const char *item = c_run_item(fn, arg(e, 0), arg(e, 1));
    if (item) {
        c_printf(fn->o, parens ? "(*%s)" : key ? "%s->key" : "*%s", item);
        return;
    }
    c_code(fn->o, parens ? "(*" : key ? "" : "*");
    c_printf(fn->o, "%s(", c_op(fn->g, fn->u, op, arg(e, 0)->type, NULL));
    c_expr(fn, arg(e, 0), P_SELECT);
    c_code(fn->o, ", ");
    c_expr(fn, arg(e, 1), P_SELECT);
    c_code(fn->o, key ? ")->key" : parens ? "))" : ")");
}

static void clear(Fn *fn, const HExpr *e)
{
    c_code(fn->o, "dol_list_clear(");
    c_place_pointer(fn, arg(e, 0));
    c_code(fn->o, ")");
}

static void sized_call(Fn *fn, const HExpr *e, const char *name, const HType *elem)
{
    c_printf(fn->o, "dol_%s(ctx, ", name);
    c_place_pointer(fn, arg(e, 0));
    c_code(fn->o, ", ");
    if (e->prim.op == HP_LIST_EXTEND)
        c_pointer(fn, arg(e, 1));
    else
        c_expr(fn, arg(e, 1), P_SELECT);
    c_printf(fn->o, ", sizeof(%s))", c_info(fn->g, elem)->name);
}

static void index_of(Fn *fn, const HExpr *e)
{
    c_printf(fn->o, "dol_list_index_of(&%s, ", c_desc(fn->g, fn->u, arg(e, 0)->type->elem));
    c_pointer(fn, arg(e, 0));
    c_code(fn->o, ", ");
    c_pointer(fn, arg(e, 1));
    c_code(fn->o, ")");
}

static void to_string(Fn *fn, const HExpr *e)
{
    if (arg(e, 0)->type->kind == HT_STRING)
        c_expr(fn, arg(e, 0), P_POST);
    else
        generic_call(fn, e, "dol_show", CALL_CONTEXT);
}

static void chars(Fn *fn, const HExpr *e, COpKind kind)
{
    c_printf(fn->o, "%s(ctx, ", c_op(fn->g, fn->u, kind, e->type, NULL));
    c_expr(fn, arg(e, 0), P_SELECT);
    c_code(fn->o, ")");
}

static void parse(Fn *fn, const HExpr *e)
{
    c_printf(fn->o, "%s(", c_op(fn->g, fn->u, COP_PARSE, e->type, NULL));
    c_expr(fn, arg(e, 0), P_SELECT);
    c_code(fn->o, ")");
}

static void matches(Fn *fn, const HExpr *e)
{
    c_code(fn->o, "dol_string_matches(");
    c_expr(fn, arg(e, 0), P_SELECT);
    c_printf(fn->o, ", %s)", c_automaton(fn->g, fn->u, arg(e, 1)));
}

void c_prim(Fn *fn, const HExpr *e, int level)
{
    HType *t = e->prim.args.len ? arg(e, 0)->type : NULL;
    RuntimeCall call = runtime_call(e->prim.op);
    if (call.style != CALL_OTHER) {
        (call.style == CALL_VALUES ? plain_call : generic_call)(fn, e, call.name, call.how);
        return;
    }
    switch ((int)e->prim.op) { /* cast avoids -Wswitch: the other primitives were handled above */
    case HP_SQRT: float_call(fn, e, "sqrt"); return;
    case HP_FLOOR: float_call(fn, e, "floor"); return;
    case HP_CEIL: float_call(fn, e, "ceil"); return;
    case HP_ROUND: float_call(fn, e, "rint"); return;
    case HP_IS_NAN: plain_call(fn, e, "dol_is_nan", 0); return;
    case HP_IS_FINITE: plain_call(fn, e, "dol_is_finite", 0); return;
    case HP_ABS: absolute(fn, e); return;
    case HP_MIN: typed_call(fn, e, "min", 0); return;
    case HP_MAX: typed_call(fn, e, "max", 0); return;
    case HP_ABS_DIFF: abs_diff(fn, e); return;
    case HP_WRAP_ADD: wrapping(fn, e, "wrap_add", "+", P_ADD, level); return;
    case HP_WRAP_SUB: wrapping(fn, e, "wrap_sub", "-", P_ADD, level); return;
    case HP_WRAP_MUL: wrapping(fn, e, "wrap_mul", "*", P_MUL, level); return;
    case HP_SAT_ADD: typed_call(fn, e, "sat_add", 0); return;
    case HP_SAT_SUB: typed_call(fn, e, "sat_sub", 0); return;
    case HP_SAT_MUL: typed_call(fn, e, "sat_mul", 0); return;
    case HP_CHK_ADD: checked(fn, e, COP_CHK_ADD); return;
    case HP_CHK_SUB: checked(fn, e, COP_CHK_SUB); return;
    case HP_CHK_MUL: checked(fn, e, COP_CHK_MUL); return;
    case HP_CHK_DIV: checked(fn, e, COP_CHK_DIV); return;
    case HP_MUL_DIV: plain_call(fn, e, "dol_mul_div", CALL_CONTEXT | CALL_PLACE); return;
    case HP_SHL: typed_call(fn, e, "shl", CALL_CONTEXT | CALL_PLACE); return;
    case HP_SHR: typed_call(fn, e, "shr", CALL_CONTEXT | CALL_PLACE); return;
    case HP_BIT_AND: bits(fn, e, "&"); return;
    case HP_BIT_OR: bits(fn, e, "|"); return;
    case HP_BIT_XOR: bits(fn, e, "^"); return;
    case HP_CHAR_CODE: c_expr(fn, arg(e, 0), P_POST); return;
    case HP_STR_LEN: length(fn, e); return;
    case HP_MATCHES: matches(fn, e); return;
    case HP_STR_CHARS: chars(fn, e, COP_STR_CHARS); return;
    case HP_STR_BYTES: chars(fn, e, COP_STR_BYTES); return;
    case HP_STR_PARSE: parse(fn, e); return;
    case HP_TO_STRING: to_string(fn, e); return;
    case HP_LIST_LEN:
    case HP_MAP_LEN:
    case HP_SET_LEN: length(fn, e); return;
    case HP_LIST_RESERVE: sized_call(fn, e, "list_reserve", t->elem); return;
    case HP_LIST_EXTEND: sized_call(fn, e, "list_extend", t->elem); return;
    case HP_LIST_PUSH: op_call(fn, e, COP_LIST_PUSH, t, NULL, false); return;
    case HP_LIST_POP: op_call(fn, e, COP_LIST_POP, t, e->type, false); return;
    case HP_LIST_INSERT: op_call(fn, e, COP_LIST_INSERT, t, NULL, true); return;
    case HP_LIST_REMOVE: op_call(fn, e, COP_LIST_REMOVE, t, NULL, true); return;
    case HP_LIST_CLEAR:
    case HP_MAP_CLEAR:
    case HP_SET_CLEAR: clear(fn, e); return;
    case HP_LIST_SLICE: op_call(fn, e, COP_LIST_SLICE, t, NULL, false); return;
    case HP_LIST_CONCAT: op_call(fn, e, COP_LIST_CONCAT, t, NULL, false); return;
    case HP_LIST_REVERSE: op_call(fn, e, COP_LIST_REVERSE, t, NULL, false); return;
    case HP_LIST_INDEX_OF: index_of(fn, e); return;
    case HP_LIST_SORT: op_call(fn, e, COP_LIST_SORT, t, NULL, false); return;
    case HP_LIST_SORT_KEYS: op_call(fn, e, COP_LIST_SORT_KEYS, t, arg(e, 1)->type, false); return;
    case HP_LIST_DEDUP: op_call(fn, e, COP_LIST_DEDUP, t, NULL, false); return;
    case HP_MAP_KEY_AT: item_at(fn, e, level); return;
    case HP_MAP_INSERT: op_call(fn, e, COP_MAP_INSERT, t, e->type, false); return;
    case HP_MAP_REMOVE: op_call(fn, e, COP_MAP_REMOVE, t, e->type, false); return;
    case HP_SET_AT: item_at(fn, e, level); return;
    case HP_SET_UNION: op_call(fn, e, COP_SET_UNION, t, NULL, false); return;
    case HP_SET_INTERSECT: op_call(fn, e, COP_SET_INTERSECT, t, NULL, false); return;
    case HP_SET_DIFF: op_call(fn, e, COP_SET_DIFF, t, NULL, false); return;
    case HP_VALIDATE: generic_call(fn, e, "dol_violations", CALL_CONTEXT); return;
    }
}
