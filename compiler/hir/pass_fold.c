/* Constant folding. It preserves all traps, and results are identical bit for bit. Integer
   operations are folded only if the result is in range, and float operations are folded with the
   same IEEE operation. Constant conditions are folded too, but named constants are not inlined. The
   pass also removes constraint checks that cannot fail. */
#include "hir/passes.h"
#include "hir/walk.h"
#include "regex/regex.h"

#include <string.h>

__extension__ typedef __int128 Wide; /* a 128-bit type for arithmetic on 64-bit operands */

static bool is_const(const HExpr *e)
{
    return e->kind == HX_CONST;
}

static bool is_signed(HTypeKind k)
{
    return k >= HT_I8 && k <= HT_I64;
}

static bool is_unsigned(HTypeKind k)
{
    return k >= HT_U8 && k <= HT_U64;
}

static HExpr *constant(HProgram *p, HType *t, uint64_t bits, Span at)
{
    HExpr *e = hir_expr(p, HX_CONST, t, at);
    e->bits = bits;
    return e;
}

static HExpr *truth(HProgram *p, bool v, Span at)
{
    return constant(p, hir_type(p, HT_BOOL), v, at);
}

static double as_double(uint64_t bits)
{
    double d;
    memcpy(&d, &bits, sizeof d);
    return d;
}

static bool is_pure(HExpr *e)
{
    return !(hir_effects_of(e) & ~(uint32_t)HE_READ);
}

/* ---- integers -------------------------------------------------------------------------------- */

static uint32_t width(HTypeKind k)
{
    return 8u << (is_signed(k) ? k - HT_I8 : k - HT_U8);
}

static bool fits(HTypeKind k, Wide v)
{
    uint32_t w = width(k);
    Wide one = 1;
    if (is_signed(k))
        return v >= -(one << (w - 1)) && v < one << (w - 1);
    return v >= 0 && v < one << w;
}

static Wide wide(HTypeKind k, uint64_t bits)
{
    return is_signed(k) ? (Wide)(int64_t)bits : (Wide)bits;
}

/* Computes `a op b` into *out. Returns false for division by zero and for operators that this
   function does not fold. */
static bool int_result(HBinary op, Wide a, Wide b, Wide *out)
{
    switch (op) {
    case HB_ADD: *out = a + b; return true;
    case HB_SUB: *out = a - b; return true;
    case HB_MUL: *out = a * b; return true;
    case HB_DIV:
        if (b != 0)
            *out = a / b;
        return b != 0;
    case HB_REM:
        if (b != 0)
            *out = a % b;
        return b != 0;
    case HB_POW:
    case HB_EQ:
    case HB_NE:
    case HB_LT:
    case HB_LE:
    case HB_GT:
    case HB_GE: break;
    }
    return false;
}

static bool ordered(HBinary op, int cmp)
{
    switch (op) {
    case HB_EQ: return cmp == 0;
    case HB_NE: return cmp != 0;
    case HB_LT: return cmp < 0;
    case HB_LE: return cmp <= 0;
    case HB_GT: return cmp > 0;
    case HB_GE: return cmp >= 0;
    case HB_ADD:
    case HB_SUB:
    case HB_MUL:
    case HB_DIV:
    case HB_REM:
    case HB_POW: break;
    }
    return false;
}

static HExpr *fold_ints(HProgram *p, HExpr *e)
{
    HTypeKind k = e->binary.left->type->kind;
    Wide a = wide(k, e->binary.left->bits), b = wide(k, e->binary.right->bits), v = 0;
    if (e->binary.op >= HB_EQ)
        return truth(p, ordered(e->binary.op, a < b ? -1 : a > b), e->span);
    if (!int_result(e->binary.op, a, b, &v) || !fits(k, v))
        return e;
    return constant(p, e->type, (uint64_t)v, e->span);
}

/* Returns -1 if `c` is the minimum of its type, 1 if it is the maximum, otherwise 0. */
static int bound_of(const HExpr *c)
{
    HTypeKind k = c->type->kind;
    if (k == HT_BOOL || k == HT_CHAR)
        return c->bits == 0 ? -1 : c->bits == (k == HT_BOOL ? 1 : 0x10FFFF);
    if (!is_signed(k) && !is_unsigned(k))
        return 0;
    Wide v = wide(k, c->bits);
    return !fits(k, v - 1) ? -1 : !fits(k, v + 1);
}

static HBinary mirrored(HBinary op)
{
    switch (op) {
    case HB_LT: return HB_GT;
    case HB_LE: return HB_GE;
    case HB_GT: return HB_LT;
    case HB_GE: return HB_LE;
    default: return op;
    }
}

/* Folds tautological comparisons with the minimum or maximum of a type, which C compilers warn
   about. */
static HExpr *fold_bound(HProgram *p, HExpr *e)
{
    HExpr *l = e->binary.left, *r = e->binary.right;
    HExpr *c = is_const(r) ? r : l, *x = is_const(r) ? l : r;
    if (!is_const(c) || !is_pure(x))
        return e;
    HBinary op = c == r ? e->binary.op : mirrored(e->binary.op);
    int bound = bound_of(c);
    if ((bound < 0 && op == HB_GE) || (bound > 0 && op == HB_LE))
        return truth(p, true, e->span);
    if ((bound < 0 && op == HB_LT) || (bound > 0 && op == HB_GT))
        return truth(p, false, e->span);
    return e;
}

/* ---- floats ---------------------------------------------------------------------------------- */

static bool float_compare(HBinary op, double a, double b)
{
    switch (op) {
    case HB_EQ: return a == b;
    case HB_NE: return a != b;
    case HB_LT: return a < b;
    case HB_LE: return a <= b;
    case HB_GT: return a > b;
    default: return a >= b;
    }
}

static HExpr *fold_floats(HProgram *p, HExpr *e)
{
    double a = as_double(e->binary.left->bits), b = as_double(e->binary.right->bits), v;
    if (e->binary.op >= HB_EQ)
        return truth(p, float_compare(e->binary.op, a, b), e->span);
    bool single = e->type->kind == HT_F32;
    switch ((int)e->binary.op) {
    case HB_ADD: v = single ? (double)((float)a + (float)b) : a + b; break;
    case HB_SUB: v = single ? (double)((float)a - (float)b) : a - b; break;
    case HB_MUL: v = single ? (double)((float)a * (float)b) : a * b; break;
    case HB_DIV: v = single ? (double)((float)a / (float)b) : a / b; break;
    default: return e;
    }
    if (v != v)
        return e; /* not folded, because the bit pattern of a NaN depends on the target */
    uint64_t bits;
    memcpy(&bits, &v, sizeof bits);
    return constant(p, e->type, bits, e->span);
}

/* ---- the nodes ------------------------------------------------------------------------------- */

static HExpr *fold_binary(HProgram *p, HExpr *e)
{
    HExpr *l = e->binary.left, *r = e->binary.right;
    HTypeKind k = l->type->kind;
    if (is_const(l) && is_const(r)) {
        if (is_signed(k) || is_unsigned(k))
            return fold_ints(p, e);
        if (k == HT_F64 || k == HT_F32)
            return fold_floats(p, e);
        if (k == HT_BOOL || k == HT_CHAR)
            return truth(p, ordered(e->binary.op, l->bits < r->bits ? -1 : l->bits > r->bits),
                         e->span);
    }
    return fold_bound(p, e);
}

static HExpr *fold_logic(HExpr *e)
{
    HExpr *l = e->logic.left, *r = e->logic.right;
    bool neutral = e->kind == HX_AND;
    if (is_const(l))
        return (l->bits != 0) == neutral ? r : l;
    if (is_const(r) && (r->bits != 0) == neutral)
        return l;
    if (is_const(r) && is_pure(l))
        return r;
    return e;
}

static HExpr *fold_unary(HProgram *p, HExpr *e)
{
    HExpr *v = e->unary.operand;
    if (!is_const(v))
        return e;
    if (e->unary.op == HU_NOT)
        return truth(p, !v->bits, e->span);
    if (v->type->has_float)
        return constant(p, e->type, v->bits ^ UINT64_C(1) << 63, e->span);
    Wide n = -wide(v->type->kind, v->bits);
    return fits(v->type->kind, n) ? constant(p, e->type, (uint64_t)n, e->span) : e;
}

static HExpr *fold_convert(HProgram *p, HExpr *e)
{
    HExpr *v = e->convert.operand;
    HTypeKind from = v->type->kind, to = e->type->kind;
    bool from_int = is_signed(from) || is_unsigned(from), to_int = is_signed(to) || is_unsigned(to);
    if (!is_const(v) || !from_int || !to_int || !fits(to, wide(from, v->bits)))
        return e;
    return constant(p, e->type, (uint64_t)wide(from, v->bits), e->span);
}

/* Folds case tests of constants, because C compilers warn if a constant is compared with itself. */
static HExpr *fold_is_case(HProgram *p, HExpr *e)
{
    const HExpr *v = e->is.operand;
    bool known = v->kind == HX_VARIANT && v->make.args.len == 0;
    return known ? truth(p, v->make.case_ == e->is.case_, e->span) : e;
}

static HExpr *fold_matches(HProgram *p, HExpr *e)
{
    const HExpr *text = e->prim.args.data[0], *pattern = e->prim.args.data[1];
    if (text->kind != HX_STRING)
        return e;
    return truth(p, regex_matches(pattern->str.regex, text->str.text, text->str.len), e->span);
}

static void fold_expr(void *user, HExpr **slot)
{
    HProgram *p = user;
    HExpr *e = *slot;
    hir_operands(e, fold_expr, p);
    switch ((int)e->kind) {
    case HX_BINARY: *slot = fold_binary(p, e); break;
    case HX_AND:
    case HX_OR: *slot = fold_logic(e); break;
    case HX_UNARY: *slot = fold_unary(p, e); break;
    case HX_CONVERT: *slot = fold_convert(p, e); break;
    case HX_IS_CASE: *slot = fold_is_case(p, e); break;
    case HX_PRIM: *slot = e->prim.op == HP_MATCHES ? fold_matches(p, e) : e; break;
    case HX_SELECT:
        if (is_const(e->select.cond))
            *slot = e->select.cond->bits ? e->select.then : e->select.else_;
        break;
    default: break;
    }
}

static bool always_holds(const HType *t)
{
    for (uint32_t i = 0; i < t->constraints.len; i++) {
        const HBlock *b = &t->constraints.data[i].holds->body;
        if (b->stmts.len != 1 || b->stmts.data[0]->kind != HS_RETURN || !b->stmts.data[0]->value ||
            !is_const(b->stmts.data[0]->value) || !b->stmts.data[0]->value->bits)
            return false;
    }
    return true;
}

/* Whether every value of the type is certain to satisfy its constraints. */
static bool cannot_fail(const HType *t, uint32_t depth)
{
    if (!t || !t->validated)
        return true;
    if (depth == 0 || !always_holds(t) || !cannot_fail(t->elem, depth - 1) ||
        !cannot_fail(t->key, depth - 1))
        return false;
    for (uint32_t i = 0; i < t->fields.len; i++)
        if (!cannot_fail(t->fields.data[i].type, depth - 1))
            return false;
    for (uint32_t i = 0; i < t->cases.len; i++)
        for (uint32_t j = 0; j < t->cases.data[i].fields.len; j++)
            if (!cannot_fail(t->cases.data[i].fields.data[j].type, depth - 1))
                return false;
    return true;
}

/* Whether the statement is x = x. */
static bool does_nothing(const HStmt *s)
{
    return s->kind == HS_SET && s->set.place->kind == HX_LOCAL && s->set.value->kind == HX_LOCAL &&
           s->set.place->local == s->set.value->local;
}

static void fold_block(void *user, HBlock *b)
{
    HProgram *p = user;
    HBlock out = {0};
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        hir_stmt_exprs(s, fold_expr, p);
        hir_stmt_blocks(s, fold_block, p);
        if (s->kind == HS_IF && is_const(s->if_.cond)) {
            HBlock *taken = s->if_.cond->bits ? &s->if_.then : &s->if_.else_;
            for (uint32_t k = 0; k < taken->stmts.len; k++)
                hir_append(p, &out, taken->stmts.data[k]);
            if (hir_block_ends(taken))
                break;
        } else if (!does_nothing(s))
            hir_append(p, &out, s);
    }
    *b = out;
}

/* Whether the statement is a check of constraints or laws that cannot fail. */
static bool is_needless_check(const HStmt *s)
{
    if (s->kind == HS_CHECK)
        return cannot_fail(s->check.value->type, 16) &&
               !(hir_effects_of(s->check.value) & ~(uint32_t)HE_READ);
    if (s->kind != HS_EXPR || s->expr->kind != HX_PRIM || s->expr->prim.op != HP_CHECK_LAWS)
        return false;
    HExpr *value = s->expr->prim.args.data[0];
    return !value->type->has_laws && !(hir_effects_of(value) & ~(uint32_t)HE_READ);
}

static void drop_checks(void *user, HBlock *b)
{
    HProgram *p = user;
    HBlock out = {0};
    for (uint32_t i = 0; i < b->stmts.len; i++) {
        HStmt *s = b->stmts.data[i];
        hir_stmt_blocks(s, drop_checks, p);
        if (!is_needless_check(s))
            hir_append(p, &out, s);
    }
    *b = out;
}

bool pass_fold(HProgram *p)
{
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *fn = p->funcs.data[i];
        if (fn->is_getter)
            continue;
        if (hir_is_one_return(fn))
            hir_stmt_exprs(fn->body.stmts.data[0], fold_expr, p);
        else
            fold_block(p, &fn->body);
    }
    for (uint32_t i = 0; i < p->funcs.len; i++)
        if (!hir_is_one_return(p->funcs.data[i]))
            drop_checks(p, &p->funcs.data[i]->body);
    return true;
}
