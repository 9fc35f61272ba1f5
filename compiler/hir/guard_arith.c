/* Overflow tests in plain HIR, one for each operation that can overflow. See guard.h. */
#include "hir/guard.h"

#include <assert.h>

static bool is_signed(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_I64;
}

static bool is_integer(const HType *t)
{
    return t->kind >= HT_I8 && t->kind <= HT_U64;
}

static uint64_t maximum(const HType *t)
{
    assert(is_integer(t));
    uint32_t bits = 8u << (t->kind - (is_signed(t) ? HT_I8 : HT_U8));
    return UINT64_MAX >> (64 - bits + is_signed(t));
}

static uint64_t minimum(const HType *t)
{
    return is_signed(t) ? ~maximum(t) : 0;
}

static bool binary_may_overflow(const HExpr *e)
{
    const HExpr *right = e->binary.right;
    if (!is_integer(e->type) || e->binary.op == HB_REM)
        return false;
    return e->binary.op != HB_DIV ||
           (is_signed(e->type) && (right->kind != HX_CONST || right->bits == UINT64_MAX));
}

bool guard_may_overflow(HExpr *e)
{
    switch ((int)e->kind) {
    case HX_UNARY: return e->unary.op == HU_NEG && is_integer(e->type);
    case HX_BINARY: return binary_may_overflow(e);
    case HX_CONVERT: return e->convert.operand->type->kind != HT_BOOL && hir_effects_of_node(e);
    case HX_PRIM:
        if (e->prim.op == HP_ABS || e->prim.op == HP_ABS_DIFF)
            return is_signed(e->type);
        return e->prim.op >= HP_MUL_DIV && e->prim.op <= HP_MUL_DIV_ROUND;
    default: return false;
    }
}

void guard_return_if(Fn *fn, HExpr *overflowed, Span at)
{
    HFunc *f = fn->f;
    Scope outer = fn_enter(fn, &fn_if(fn, overflowed, at)->if_.then);
    fn_return(fn, f->kind == HF_CONSTRAINT ? hx_bool(fn, false, at) : hx_none(fn, f->result, at),
              at);
    fn_leave(fn, outer);
}

HExpr *guard_unwrap(Fn *fn, HExpr *option)
{
    Span at = option->span;
    HExpr *saved = fn_temp(fn, option);
    guard_return_if(fn, hx_is(fn, hx_clone(fn, saved), 0, at), at);
    return hx_own(fn, hx_payload(fn, saved, 1, 0, at));
}

/* ---- builders, which clone their operands so that an operand can be used repeatedly ---------- */

static HExpr *binary(Fn *fn, HBinary op, const HExpr *a, const HExpr *b)
{
    return hx_binary(fn, op, hx_clone(fn, a), hx_clone(fn, b), a->span);
}

static HExpr *prim(Fn *fn, HPrim op, const HExpr *a, const HExpr *b)
{
    return hx_prim2(fn, op, a->type, hx_clone(fn, a), hx_clone(fn, b), a->span);
}

/* Emits `a op b` with an early return on overflow, and returns its value. `op` is HP_CHK_ADD,
   HP_CHK_SUB or HP_CHK_MUL. */
static HExpr *checked(Fn *fn, HPrim op, const HExpr *a, const HExpr *b)
{
    HExpr *option = prim(fn, op, a, b);
    option->type = hir_option(fn->hp, a->type);
    return guard_unwrap(fn, option);
}

/* Returns a constant of the same type as `like`. */
static HExpr *number(Fn *fn, const HExpr *like, uint64_t bits)
{
    return hx_const(fn, like->type, bits, like->span);
}

static HExpr *compare(Fn *fn, const HExpr *a, HBinary op, uint64_t bits)
{
    return binary(fn, op, a, number(fn, a, bits));
}

static HExpr *either(Fn *fn, HExpr *a, HExpr *b)
{
    return a && b ? hx_logic(fn, HX_OR, a, b, a->span) : a ? a : b;
}

/* ---- operations ------------------------------------------------------------------------------ */

/* Exponentiation by squaring. The base is squared only if the square is a factor of the result, so
   an overflow of the square implies an overflow of the result. */
static HExpr *power(Fn *fn, HExpr *a, HExpr *b, Span at)
{
    HExpr *base = hx_local(fn, fn_let(fn, NULL, a->type, a, at), at);
    HExpr *n = hx_local(fn, fn_let(fn, NULL, b->type, b, at), at);
    HExpr *result = hx_local(fn, fn_let(fn, NULL, a->type, number(fn, a, 1), at), at);
    HStmt *loop = hir_stmt(fn->hp, HS_LOOP, at);
    loop->loop.label = fn_label(fn);
    fn_emit(fn, loop);
    Scope outer = fn_enter(fn, &loop->loop.body);
    HExpr *odd = compare(fn, prim(fn, HP_BIT_AND, n, number(fn, n, 1)), HB_NE, 0);
    Scope body = fn_enter(fn, &fn_if(fn, odd, at)->if_.then);
    fn_set_local(fn, result->local, checked(fn, HP_CHK_MUL, result, base), at);
    fn_leave(fn, body);
    fn_set_local(fn, n->local, binary(fn, HB_DIV, n, number(fn, n, 2)), at);
    body = fn_enter(fn, &fn_if(fn, compare(fn, n, HB_EQ, 0), at)->if_.then);
    fn_jump(fn, HS_BREAK, loop->loop.label, at);
    fn_leave(fn, body);
    fn_set_local(fn, base->local, checked(fn, HP_CHK_MUL, base, base), at);
    fn_leave(fn, outer);
    return result;
}

static HExpr *guard_binary(Fn *fn, HExpr *e)
{
    HExpr *a = e->binary.left, *b = e->binary.right;
    switch ((int)e->binary.op) {
    case HB_ADD: return checked(fn, HP_CHK_ADD, a, b);
    case HB_SUB: return checked(fn, HP_CHK_SUB, a, b);
    case HB_MUL: return checked(fn, HP_CHK_MUL, a, b);
    case HB_POW: return power(fn, a, b, e->span);
    default: break;
    }
    HExpr *is_minimum = compare(fn, a, HB_EQ, minimum(a->type));
    guard_return_if(fn, hx_and(fn, is_minimum, compare(fn, b, HB_EQ, UINT64_MAX)), e->span);
    return e;
}

/* Emits the overflow test for a * b / c. If b <= c, the result is at most `a` and cannot overflow.
   Otherwise the test computes it as a * (b / c) + a * (b % c) / c, where the second term cannot
   overflow. */
static void guard_mul_div(Fn *fn, HExpr *e)
{
    Span at = e->span;
    HExpr *a = e->prim.args.data[0], *b = e->prim.args.data[1], *c = e->prim.args.data[2];
    HExpr *grows = hx_and(fn, compare(fn, c, HB_NE, 0), binary(fn, HB_GT, b, c));
    Scope outer = fn_enter(fn, &fn_if(fn, grows, at)->if_.then);
    HExpr *first = checked(fn, HP_CHK_MUL, a, binary(fn, HB_DIV, b, c));
    HExpr *args[3] = {hx_clone(fn, a), binary(fn, HB_REM, b, c), hx_clone(fn, c)};
    HExpr *quotient = checked(fn, HP_CHK_ADD, first, hx_prim(fn, HP_MUL_DIV, a->type, args, 3, at));
    if (e->prim.op != HP_MUL_DIV) {
        HExpr *remainder = fn_temp(fn, prim(fn, HP_WRAP_SUB, prim(fn, HP_WRAP_MUL, a, b),
                                            prim(fn, HP_WRAP_MUL, quotient, c)));
        /* Rounding overflows only if the quotient is UINT64_MAX. That number is odd, so
           round-half-to-even rounds a tie up. */
        HExpr *rounds_up = e->prim.op == HP_MUL_DIV_CEIL
                               ? compare(fn, remainder, HB_NE, 0)
                               : binary(fn, HB_GE, remainder, prim(fn, HP_WRAP_SUB, c, remainder));
        guard_return_if(fn, hx_and(fn, compare(fn, quotient, HB_EQ, UINT64_MAX), rounds_up), at);
    }
    fn_leave(fn, outer);
}

static HExpr *guard_prim(Fn *fn, HExpr *e)
{
    HExpr *a = e->prim.args.data[0];
    if (e->prim.op == HP_ABS_DIFF) {
        HExpr *b = e->prim.args.data[1];
        return checked(fn, HP_CHK_SUB, prim(fn, HP_MAX, a, b), prim(fn, HP_MIN, a, b));
    }
    if (e->prim.op == HP_ABS)
        guard_return_if(fn, compare(fn, a, HB_EQ, minimum(a->type)), e->span);
    else
        guard_mul_div(fn, e);
    return e;
}

/* ---- conversions ----------------------------------------------------------------------------- */

/* Returns an expression that is true if the float `v` is NaN or, after truncation, out of range for
   the integer type `to`. */
static HExpr *float_outside(Fn *fn, HExpr *v, const HType *to)
{
    HType *f64 = hir_type(fn->hp, HT_F64);
    double end = 2.0 * (double)(maximum(to) / 2 + 1), start = is_signed(to) ? -end : 0.0;
    v = hx_convert(fn, f64, v, v->span);
    /* Normally the test is v > start - 1. For Int64, a double cannot represent start - 1, so use v
       >= start, which is equivalent for doubles. */
    HExpr *above = to->kind == HT_I64 ? binary(fn, HB_GE, v, hx_f64(fn, f64, start, v->span))
                                      : binary(fn, HB_GT, v, hx_f64(fn, f64, start - 1, v->span));
    HExpr *below = binary(fn, HB_LT, v, hx_f64(fn, f64, end, v->span));
    return hx_unary(fn, HU_NOT, hx_and(fn, above, below), v->span);
}

/* Returns an expression that is true if the integer `v` is out of range for `to`, which is an
   integer type or Char. Returns NULL if `v` is always in range. */
static HExpr *integer_outside(Fn *fn, const HExpr *v, const HType *to)
{
    enum { FIRST_SURROGATE = 0xD800, LAST_SURROGATE = 0xDFFF, MAX_CHAR = 0x10FFFF };
    uint64_t last = to->kind == HT_CHAR ? MAX_CHAR : maximum(to);
    HExpr *outside = NULL;
    if ((int64_t)minimum(v->type) < (int64_t)minimum(to))
        outside = compare(fn, v, HB_LT, minimum(to));
    if (maximum(v->type) > last)
        outside = either(fn, outside, compare(fn, v, HB_GT, last));
    if (to->kind == HT_CHAR && maximum(v->type) > LAST_SURROGATE)
        outside = either(fn, outside,
                         hx_and(fn, compare(fn, v, HB_GE, FIRST_SURROGATE),
                                compare(fn, v, HB_LE, LAST_SURROGATE)));
    return outside;
}

static HExpr *guard_convert(Fn *fn, HExpr *e)
{
    HExpr *v = e->convert.operand;
    if (v->type->kind == HT_CHAR)
        v = hx_prim1(fn, HP_CHAR_CODE, hir_type(fn->hp, HT_U32), v, v->span);
    HExpr *outside =
        is_integer(v->type) ? integer_outside(fn, v, e->type) : float_outside(fn, v, e->type);
    if (outside)
        guard_return_if(fn, outside, e->span);
    return e;
}

static void settle(void *user, HExpr **operand)
{
    if (!hx_is_simple(*operand))
        *operand = fn_temp(user, *operand);
}

HExpr *guard_operation(Fn *fn, HExpr *e)
{
    assert(guard_may_overflow(e));
    hir_operands(e, settle, fn);
    switch ((int)e->kind) {
    case HX_UNARY: return checked(fn, HP_CHK_SUB, number(fn, e, 0), e->unary.operand);
    case HX_BINARY: return guard_binary(fn, e);
    case HX_CONVERT: return guard_convert(fn, e);
    default: return guard_prim(fn, e);
    }
}
