/* Arithmetic: overflow-checked for integers, IEEE 754 for floats. */
#include "emit/llvm/llvm.h"

static bool is_signed(HTypeKind k)
{
    return k >= HT_I8 && k <= HT_I64;
}
static bool is_float(HTypeKind k)
{
    return k == HT_F32 || k == HT_F64;
}

static uint32_t width(HTypeKind k)
{
    static const uint8_t bits[HT_COUNT] = {
        [HT_BOOL] = 1, [HT_CHAR] = 32, [HT_I8] = 8,   [HT_U8] = 8,   [HT_I16] = 16,
        [HT_U16] = 16, [HT_I32] = 32,  [HT_U32] = 32, [HT_I64] = 64, [HT_U64] = 64};
    return bits[k];
}

static LVal widen(LFunc *f, HTypeKind k, LVal v)
{
    if (width(k) == 64)
        return v;
    return ll_emit(f, "%s %s %s to i64", is_signed(k) ? "sext" : "zext", ll_scalar_type(k), v);
}

/* Returns the minimum or maximum of a signed type, as an operand. */
static LVal signed_bound(LFunc *f, HTypeKind k, bool is_max)
{
    int64_t min = (int64_t)(~UINT64_C(0) << (width(k) - 1));
    return arena_printf(f->g->arena, "%lld", (long long)(is_max ? ~min : min));
}

/* ---- traps ---- */

static LCall trap_call(LFunc *f, HTrap kind, Span at)
{
    LCall c = ll_call(f, hir_type(f->g->hp, HT_UNIT), NULL);
    ll_arg(&c, "i32", arena_printf(f->g->arena, "%d", (int)kind));
    ll_arg(&c, "ptr", ll_location(f->g, at));
    return c;
}

/* Emits code that traps if `cond` is true. The trap's report includes both operands. */
static void trap_two_if(LFunc *f, LVal cond, HTrap kind, Span at, HTypeKind k, LVal a, LVal b)
{
    uint32_t good = ll_branch_unlikely(f, cond);
    LVal x = widen(f, k, a), y = widen(f, k, b);
    LCall c = trap_call(f, kind, at);
    ll_arg(&c, "i64", x);
    ll_arg(&c, "i64", y);
    ll_call_trap(&c, is_signed(k) ? "dol_trap_int" : "dol_trap_uint");
    ll_continue_at(f, good);
}

/* Emits code that traps if `cond` is true. The trap's report includes the value `v`, whose kind `k`
 * must be HT_I64, HT_U64 or HT_F64. */
static void trap_one_if(LFunc *f, LVal cond, HTrap kind, Span at, HTypeKind k, LVal v)
{
    uint32_t good = ll_branch_unlikely(f, cond), temps = ll_temps(f);
    LVal saved = ll_temp(f, 8);
    ll_emit_void(f, "store %s %s, ptr %s", ll_scalar_type(k), v, saved);
    LCall c = trap_call(f, kind, at);
    ll_arg(&c, "ptr", ll_desc(f->g, hir_type(f->g->hp, k)));
    ll_arg(&c, "ptr", saved);
    ll_call_trap(&c, "dol_trap_value");
    ll_temps_end(f, temps);
    ll_continue_at(f, good);
}

/* ---- integers ---- */

typedef struct Exact { /* the result of wrapping arithmetic, and whether it overflowed */
    LVal value, overflow;
} Exact;

static Exact exact(LFunc *f, const char *op, HTypeKind k, LVal a, LVal b)
{
    const char *t = ll_scalar_type(k), *sign = is_signed(k) ? "s" : "u";
    const char *pair = arena_printf(f->g->arena, "{ %s, i1 }", t);
    const char *name =
        arena_printf(f->g->arena, "%s @llvm.%s%s.with.overflow.%s", pair, sign, op, t);
    ll_declare(f->g, arena_printf(f->g->arena, "declare %s(%s, %s)", name, t, t));
    LVal both = ll_emit(f, "call %s(%s %s, %s %s)", name, t, a, t, b);
    LVal value = ll_emit(f, "extractvalue %s %s, 0", pair, both);
    return (Exact){value, ll_emit(f, "extractvalue %s %s, 1", pair, both)};
}

static LVal checked(LFunc *f, const char *op, HTypeKind k, LVal a, LVal b, Span at)
{
    Exact r = exact(f, op, k, a, b);
    trap_two_if(f, r.overflow, HTRAP_OVERFLOW, at, k, a, b);
    return r.value;
}

/* Emits a test for overflow in a / b. Overflow occurs only when the type's minimum value is divided
   by -1. */
static LVal quotient_overflows(LFunc *f, HTypeKind k, LVal a, LVal b)
{
    const char *t = ll_scalar_type(k);
    LVal min = ll_emit(f, "icmp eq %s %s, %s", t, a, signed_bound(f, k, false));
    return ll_emit(f, "and i1 %s, %s", min, ll_emit(f, "icmp eq %s %s, -1", t, b));
}

static LVal divide(LFunc *f, HTypeKind k, LVal a, LVal b, bool rem, Span at)
{
    const char *t = ll_scalar_type(k);
    trap_two_if(f, ll_emit(f, "icmp eq %s %s, 0", t, b), HTRAP_DIV_ZERO, at, k, a, b);
    if (!is_signed(k))
        return ll_emit(f, "%s %s %s, %s", rem ? "urem" : "udiv", t, a, b);
    if (!rem) {
        trap_two_if(f, quotient_overflows(f, k, a, b), HTRAP_OVERFLOW, at, k, a, b);
        return ll_emit(f, "sdiv %s %s, %s", t, a, b);
    }
    /* `srem` is undefined for the minimum value and a divisor of -1. Replace a divisor of -1 with
       1; the remainder is 0 either way. */
    LVal minus = ll_emit(f, "icmp eq %s %s, -1", t, b);
    LVal by = ll_emit(f, "select i1 %s, %s 1, %s %s", minus, t, t, b);
    return ll_emit(f, "srem %s %s, %s", t, a, by);
}

static LVal power(LFunc *f, HTypeKind k, LVal a, LVal n, Span at)
{
    const char *t = ll_scalar_type(k), *pair = arena_printf(f->g->arena, "{ %s, i1 }", t);
    LVal both = ll_emit(f, "call %s %s(%s %s, i64 %s)", pair, ll_power(f->g, k), t, a, n);
    uint32_t good = ll_branch_unlikely(f, ll_emit(f, "extractvalue %s %s, 1", pair, both));
    LVal base = widen(f, k, a);
    LCall c = trap_call(f, HTRAP_OVERFLOW, at);
    ll_arg(&c, "i64", base);
    ll_arg(&c, "i64", n);
    ll_call_trap(&c, is_signed(k) ? "dol_trap_count" : "dol_trap_uint");
    ll_continue_at(f, good);
    return ll_emit(f, "extractvalue %s %s, 0", pair, both);
}

static LVal negate(LFunc *f, HTypeKind k, LVal v, Span at)
{
    const char *t = ll_scalar_type(k);
    LVal wide = widen(f, k, v);
    trap_one_if(f, ll_emit(f, "icmp eq %s %s, %s", t, v, signed_bound(f, k, false)), HTRAP_OVERFLOW,
                at, HT_I64, wide);
    return ll_emit(f, "sub %s 0, %s", t, v);
}

LVal ll_unary(LFunc *f, HExpr *e)
{
    HTypeKind k = e->type->kind;
    LVal v = ll_value(f, e->unary.operand);
    if (e->unary.op == HU_NOT)
        return ll_emit(f, "xor i1 %s, true", v);
    return is_float(k) ? ll_emit(f, "fneg %s %s", ll_scalar_type(k), v) : negate(f, k, v, e->span);
}

/* ---- comparisons ---- */

LVal ll_compare(LFunc *f, HBinary op, HTypeKind k, LVal a, LVal b)
{
    static const char *const names[][3] = {
        /* signed, unsigned, float */
        [HB_EQ] = {"eq", "eq", "oeq"},   [HB_NE] = {"ne", "ne", "une"},
        [HB_LT] = {"slt", "ult", "olt"}, [HB_LE] = {"sle", "ule", "ole"},
        [HB_GT] = {"sgt", "ugt", "ogt"}, [HB_GE] = {"sge", "uge", "oge"}};
    const char *name = names[op][is_float(k) ? 2 : is_signed(k) ? 0 : 1];
    return ll_emit(f, "%ccmp %s %s %s, %s", is_float(k) ? 'f' : 'i', name, ll_scalar_type(k), a, b);
}

/* Compares two values in memory, either for equality or for order. Ordering uses the same total
   order as map keys. */
static LVal compare_in_memory(LFunc *f, HExpr *e)
{
    HProgram *p = f->g->hp;
    HType *t = e->binary.left->type;
    bool equal = e->binary.op <= HB_NE, text = t->kind == HT_STRING;
    LVal a = ll_address(f, e->binary.left, false), b = ll_address(f, e->binary.right, false), r;
    if (text && equal) {
        r = ll_emit(f, "call i1 %s(ptr %s, ptr %s)", ll_helper(f->g, "same_text"), a, b);
    } else {
        LCall c = ll_call_plain(f, hir_type(p, equal ? HT_BOOL : HT_I32), NULL);
        if (text) {
            ll_arg_value(&c, t, a);
            ll_arg_value(&c, t, b);
        } else {
            ll_arg(&c, "ptr", ll_desc(f->g, t));
            ll_arg(&c, "ptr", a);
            ll_arg(&c, "ptr", b);
        }
        r = ll_call_runtime(&c, text ? "dol_string_compare" : equal ? "dol_equal" : "dol_compare");
    }
    if (equal)
        return e->binary.op == HB_EQ ? r : ll_emit(f, "xor i1 %s, true", r);
    return ll_compare(f, e->binary.op, HT_I32, r, "0");
}

/* Emits a comparison. Scalars are compared inline, and other values by calling libdol. The
   exception is a record that wraps a single float: <, <=, > and >= call libdol, because records
   follow libdol's total order (NaN last) instead of IEEE 754. */
static LVal compare(LFunc *f, HExpr *e)
{
    HType *t = e->binary.left->type;
    HTypeKind k = ll_kind(f->g, t);
    HBinary op = e->binary.op;
    if (k > HT_F64 || (is_float(k) && t->kind != k && op > HB_NE))
        return compare_in_memory(f, e);
    LVal a = ll_value(f, e->binary.left), b = ll_value(f, e->binary.right);
    if (k == HT_UNIT)
        return op == HB_EQ || op == HB_LE || op == HB_GE ? "true" : "false";
    return ll_compare(f, op, k, a, b);
}

static LVal float_binary(LFunc *f, HBinary op, HTypeKind k, LVal a, LVal b)
{
    static const char *const names[] = {[HB_ADD] = "fadd",
                                        [HB_SUB] = "fsub",
                                        [HB_MUL] = "fmul",
                                        [HB_DIV] = "fdiv",
                                        [HB_REM] = "frem"};
    return ll_emit(f, "%s %s %s, %s", names[op], ll_scalar_type(k), a, b);
}

LVal ll_binary(LFunc *f, HExpr *e)
{
    HTypeKind k = e->binary.left->type->kind;
    if (e->binary.op >= HB_EQ)
        return compare(f, e);
    LVal a = ll_value(f, e->binary.left), b = ll_value(f, e->binary.right);
    if (is_float(k)) /* the type checker rejects powers of floats */
        return float_binary(f, e->binary.op, k, a, b);
    switch (e->binary.op) {
    case HB_ADD: return checked(f, "add", k, a, b, e->span);
    case HB_SUB: return checked(f, "sub", k, a, b, e->span);
    case HB_MUL: return checked(f, "mul", k, a, b, e->span);
    case HB_DIV: return divide(f, k, a, b, false, e->span);
    case HB_REM: return divide(f, k, a, b, true, e->span);
    case HB_POW: return power(f, k, a, b, e->span);
    case HB_EQ:
    case HB_NE:
    case HB_LT:
    case HB_LE:
    case HB_GT:
    case HB_GE: break;
    }
    return "poison";
}

/* ---- conversions (`as`) ---- */

/* Emits a range check that traps if `v` does not fit in the integer kind `to`. `v` has kind `from`
   and has already been extended to 64 bits. */
static void check_fits(LFunc *f, HTypeKind from, HTypeKind to, LVal v, Span at)
{
    uint32_t bits = width(to) - is_signed(to);
    uint64_t max_value = bits == 64 ? UINT64_MAX : (UINT64_C(1) << bits) - 1;
    HTypeKind shown = is_signed(from) ? HT_I64 : HT_U64;
    LVal bad;
    if (to == HT_CHAR) {
        LVal above = ll_emit(f, "icmp ugt i64 %s, 1114111", v); /* 0x10FFFF */
        LVal shifted = ll_emit(f, "sub i64 %s, 55296", v);      /* 0xD800, the first surrogate */
        bad = ll_emit(f, "or i1 %s, %s", above, ll_emit(f, "icmp ult i64 %s, 2048", shifted));
    } else if (is_signed(from) && is_signed(to)) {
        LVal shifted = ll_emit(f, "add i64 %s, %llu", v, (unsigned long long)max_value + 1);
        bad = ll_emit(f, "icmp ugt i64 %s, %llu", shifted, (unsigned long long)max_value * 2 + 1);
    } else { /* negative values look huge as unsigned, so one comparison rejects them too */
        max_value = is_signed(from) && max_value > INT64_MAX ? INT64_MAX : max_value;
        bad = ll_emit(f, "icmp ugt i64 %s, %llu", v, (unsigned long long)max_value);
    }
    trap_one_if(f, bad, HTRAP_CAST, at, shown, v);
}

static bool always_fits(HTypeKind from, HTypeKind to)
{
    if (to == HT_CHAR)
        return false;
    if (is_signed(from))
        return is_signed(to) && width(from) <= width(to);
    return width(from) < width(to) || (width(from) == width(to) && !is_signed(to));
}

static LVal resize(LFunc *f, HTypeKind from, HTypeKind to, LVal v)
{
    uint32_t a = width(from), b = width(to);
    if (a == b)
        return v;
    const char *op = a > b ? "trunc" : is_signed(from) ? "sext" : "zext";
    return ll_emit(f, "%s %s %s to %s", op, ll_scalar_type(from), v, ll_scalar_type(to));
}

static LVal int_to_int(LFunc *f, HTypeKind from, HTypeKind to, LVal v, Span at)
{
    if (!always_fits(from, to))
        check_fits(f, from, to, widen(f, from, v), at);
    return resize(f, from, to, v);
}

/* Truncates a float. Traps on NaN and on values outside the open interval (min - 1, max + 1). */
static LVal float_to_int(LFunc *f, HTypeKind from, HTypeKind to, LVal v, Span at)
{
    LGen *g = f->g;
    const HType *f64 = hir_type(g->hp, HT_F64);
    uint32_t bits = width(to) - is_signed(to);
    double power = 2.0 * (double)(UINT64_C(1) << (bits - 1));
    /* The lower bound `low` is normally exclusive. For i64, however, -power - 1 rounds to -2^63,
       which is a valid value, so the test below uses >= instead of >. */
    double low = is_signed(to) ? -power - 1 : -1;
    uint64_t below, above;
    memcpy(&below, &low, sizeof below);
    memcpy(&above, &power, sizeof above);
    if (from == HT_F32)
        v = ll_emit(f, "fpext float %s to double", v);
    LVal a = ll_emit(f, "fcmp %s double %s, %s", is_signed(to) && bits == 63 ? "oge" : "ogt", v,
                     ll_constant(g, f64, below));
    LVal b = ll_emit(f, "fcmp olt double %s, %s", v, ll_constant(g, f64, above));
    LVal bad = ll_emit(f, "xor i1 %s, true", ll_emit(f, "and i1 %s, %s", a, b));
    trap_one_if(f, bad, HTRAP_CAST, at, HT_F64, v);
    return ll_emit(f, "%s double %s to %s", is_signed(to) ? "fptosi" : "fptoui", v,
                   ll_scalar_type(to));
}

LVal ll_convert(LFunc *f, HExpr *e)
{
    HTypeKind from = e->convert.operand->type->kind, to = e->type->kind;
    LVal v = ll_value(f, e->convert.operand);
    if (from == to)
        return v;
    if (is_float(from) && is_float(to))
        return ll_emit(f, "%s %s %s to %s", to == HT_F64 ? "fpext" : "fptrunc",
                       ll_scalar_type(from), v, ll_scalar_type(to));
    if (is_float(from))
        return float_to_int(f, from, to, v, e->span);
    if (is_float(to))
        return ll_emit(f, "%s %s %s to %s", is_signed(from) ? "sitofp" : "uitofp",
                       ll_scalar_type(from), v, ll_scalar_type(to));
    return int_to_int(f, from, to, v, e->span);
}

/* ---- numeric primitives ---- */

static LVal intrinsic(LFunc *f, const char *name, HTypeKind k, LVal a, LVal b)
{
    const char *t = ll_scalar_type(k), *more = b ? arena_printf(f->g->arena, ", %s", t) : "";
    const char *suffix = k == HT_F32 ? "f32" : k == HT_F64 ? "f64" : t;
    const char *signature = arena_printf(f->g->arena, "%s @llvm.%s.%s", t, name, suffix);
    ll_declare(f->g, arena_printf(f->g->arena, "declare %s(%s%s)", signature, t, more));
    return b ? ll_emit(f, "call %s(%s %s, %s %s)", signature, t, a, t, b)
             : ll_emit(f, "call %s(%s %s)", signature, t, a);
}

static LVal min_max(LFunc *f, HTypeKind k, LVal a, LVal b, bool max)
{
    const char *t = ll_scalar_type(k);
    if (is_float(k)) {
        const char *name = arena_printf(f->g->arena, "%s_%s", max ? "max" : "min", t);
        return ll_emit(f, "call %s %s(%s %s, %s %s)", t, ll_helper(f->g, name), t, a, t, b);
    }
    LVal second = ll_compare(f, max ? HB_GT : HB_LT, k, b, a);
    return ll_emit(f, "select i1 %s, %s %s, %s %s", second, t, b, t, a);
}

static LVal absolute(LFunc *f, HTypeKind k, LVal v, Span at)
{
    if (is_float(k))
        return intrinsic(f, "fabs", k, v, NULL);
    if (!is_signed(k))
        return v;
    const char *t = ll_scalar_type(k);
    LVal minus = negate(f, k, v, at);
    LVal negative = ll_emit(f, "icmp slt %s %s, 0", t, v);
    return ll_emit(f, "select i1 %s, %s %s, %s %s", negative, t, minus, t, v);
}

static LVal difference(LFunc *f, HTypeKind k, LVal a, LVal b, Span at)
{
    if (is_float(k))
        return intrinsic(f, "fabs", k, float_binary(f, HB_SUB, k, a, b), NULL);
    LVal high = min_max(f, k, a, b, true), low = min_max(f, k, a, b, false);
    Exact r = exact(f, "sub", k, high, low);
    if (is_signed(k))
        trap_two_if(f, r.overflow, HTRAP_OVERFLOW, at, k, a, b);
    return r.value;
}

static LVal saturated_product(LFunc *f, HTypeKind k, LVal a, LVal b)
{
    const char *t = ll_scalar_type(k);
    Exact r = exact(f, "mul", k, a, b);
    LVal bound = "-1"; /* all bits set: the unsigned maximum */
    if (is_signed(k)) {
        LVal signs = ll_emit(f, "xor %s %s, %s", t, a, b);
        LVal negative = ll_emit(f, "icmp slt %s %s, 0", t, signs);
        bound = ll_emit(f, "select i1 %s, %s %s, %s %s", negative, t, signed_bound(f, k, false), t,
                        signed_bound(f, k, true));
    }
    return ll_emit(f, "select i1 %s, %s %s, %s %s", r.overflow, t, bound, t, r.value);
}

static LVal shift(LFunc *f, HExpr *e, LVal v, LVal n, bool left)
{
    HTypeKind k = e->type->kind, count = e->prim.args.data[1]->type->kind;
    LVal times = widen(f, count, n);
    uint32_t good = ll_branch_unlikely(f, ll_emit(f, "icmp uge i64 %s, %u", times, width(k)));
    LVal base = widen(f, k, v);
    LCall c = trap_call(f, HTRAP_SHIFT, e->span);
    ll_arg(&c, "i64", base);
    ll_arg(&c, "i64", times);
    ll_call_trap(&c, is_signed(k) ? "dol_trap_count" : "dol_trap_uint");
    ll_continue_at(f, good);
    LVal by = resize(f, HT_U64, k, times);
    return ll_emit(f, "%s %s %s, %s",
                   left           ? "shl"
                   : is_signed(k) ? "ashr"
                                  : "lshr",
                   ll_scalar_type(k), v, by);
}

static LVal float_class(LFunc *f, HTypeKind k, LVal v, bool nan)
{
    if (nan)
        return ll_emit(f, "fcmp uno %s %s, %s", ll_scalar_type(k), v, v);
    LVal zero = float_binary(f, HB_SUB, k, v, v); /* v - v is 0 if v is finite, else NaN */
    return ll_emit(f, "fcmp oeq %s %s, 0.0", ll_scalar_type(k), zero);
}

LVal ll_checked(LFunc *f, HExpr *e, LVal to)
{
    HTypeKind k = e->prim.args.data[0]->type->kind;
    const char *t = ll_scalar_type(k);
    LVal a = ll_value(f, e->prim.args.data[0]), b = ll_value(f, e->prim.args.data[1]);
    if (e->prim.op != HP_CHK_DIV) {
        static const char *const names[] = {"add", "sub", "mul"};
        Exact r = exact(f, names[e->prim.op - HP_CHK_ADD], k, a, b);
        ll_store_scalar(f, k, to, r.value);
        return ll_emit(f, "xor i1 %s, true", r.overflow);
    }
    LVal bad = ll_emit(f, "icmp eq %s %s, 0", t, b);
    if (is_signed(k))
        bad = ll_emit(f, "or i1 %s, %s", bad, quotient_overflows(f, k, a, b));
    LVal by = ll_emit(f, "select i1 %s, %s 1, %s %s", bad, t, t, b);
    ll_store_scalar(f, k, to, ll_emit(f, "%s %s %s, %s", is_signed(k) ? "sdiv" : "udiv", t, a, by));
    return ll_emit(f, "xor i1 %s, true", bad);
}

static bool is_arithmetic(HPrim op)
{
    return op <= HP_BIT_XOR || op == HP_CHAR_CODE;
}

LVal ll_arith_prim(LFunc *f, HExpr *e)
{
    HPrim op = e->prim.op;
    bool calls =
        (op >= HP_CHK_ADD && op <= HP_CHK_DIV) || (op >= HP_MUL_DIV && op <= HP_MUL_DIV_ROUND);
    if (!is_arithmetic(op) || calls)
        return NULL;
    HTypeKind k = e->prim.args.data[0]->type->kind;
    const char *t = ll_scalar_type(k), *sign = is_signed(k) ? "s" : "u";
    LVal a = ll_value(f, e->prim.args.data[0]);
    LVal b = e->prim.args.len > 1 ? ll_value(f, e->prim.args.data[1]) : NULL;
    switch ((int)op) { /* the cast silences -Wswitch; other primitives call libdol */
    case HP_SQRT: return intrinsic(f, "sqrt", k, a, NULL);
    case HP_FLOOR: return intrinsic(f, "floor", k, a, NULL);
    case HP_CEIL: return intrinsic(f, "ceil", k, a, NULL);
    case HP_ROUND: return intrinsic(f, "rint", k, a, NULL);
    case HP_IS_NAN:
    case HP_IS_FINITE: return float_class(f, k, a, op == HP_IS_NAN);
    case HP_ABS: return absolute(f, k, a, e->span);
    case HP_MIN:
    case HP_MAX: return min_max(f, k, a, b, op == HP_MAX);
    case HP_ABS_DIFF: return difference(f, k, a, b, e->span);
    case HP_WRAP_ADD: return ll_emit(f, "add %s %s, %s", t, a, b);
    case HP_WRAP_SUB: return ll_emit(f, "sub %s %s, %s", t, a, b);
    case HP_WRAP_MUL: return ll_emit(f, "mul %s %s, %s", t, a, b);
    case HP_SAT_ADD: return intrinsic(f, arena_printf(f->g->arena, "%sadd.sat", sign), k, a, b);
    case HP_SAT_SUB: return intrinsic(f, arena_printf(f->g->arena, "%ssub.sat", sign), k, a, b);
    case HP_SAT_MUL: return saturated_product(f, k, a, b);
    case HP_SHL:
    case HP_SHR: return shift(f, e, a, b, op == HP_SHL);
    case HP_BIT_AND: return ll_emit(f, "and %s %s, %s", t, a, b);
    case HP_BIT_OR: return ll_emit(f, "or %s %s, %s", t, a, b);
    case HP_BIT_XOR: return ll_emit(f, "xor %s %s, %s", t, a, b);
    case HP_CHAR_CODE: return a;
    default: return NULL;
    }
}
