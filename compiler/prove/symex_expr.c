/* Expressions. */
#include "prove/symex.h"

#include "eval/value.h"
#include "hir/walk.h"

#include <assert.h>

static Formulas *formulas(SymExec *w)
{
    return w->syms.f;
}

static const SVal *truth(SymExec *w, const Formula *f)
{
    return sym_bool(&w->syms, f);
}

const SVal *symex_function(SymExec *w, HType *t, const char *name, const SVal *const *args,
                           uint32_t n)
{
    FormulaVec parts = {0};
    for (uint32_t i = 0; i < n; i++)
        sym_flatten(&w->syms, args[i], &parts);
    return sym_new(&w->syms, t, name, parts.data, parts.len, false);
}

/* ---- numbers ------------------------------------------------------------------------------- */

static const Formula *outside(SymExec *w, const HType *t, const Formula *v)
{
    Wide low, high;
    Formulas *f = formulas(w);
    type_limits(t, &low, &high);
    const Formula *out = f_or(f, f_less(f, v, f_number(f, low)), f_less(f, f_number(f, high), v));
    if (t->kind != HT_CHAR)
        return out;
    const Formula *surrogate =
        f_and(f, f_le(f, f_number(f, 0xd800), v), f_le(f, v, f_number(f, 0xdfff)));
    return f_or(f, out, surrogate);
}

static const SVal *checked(SymExec *w, HTrap trap, const HExpr *e, const Formula *v)
{
    symex_trap(w, trap, e->span, outside(w, e->type, v));
    return sym_scalar(&w->syms, e->type, v);
}

/* A power whose exponent is not constant is unknown; it never overflows for a base of 0 or 1. */
static const SVal *power(SymExec *w, const HExpr *e, const Formula *a, const Formula *n)
{
    enum { MOST_FACTORS = 64 };
    Formulas *f = formulas(w);
    if (f_is_constant(n) && n->constant <= MOST_FACTORS) {
        const Formula *v = f_number(f, 1);
        for (Wide i = 0; i < n->constant; i++)
            v = f_mul(f, v, a);
        return checked(w, HTRAP_OVERFLOW, e, v);
    }
    const SVal *args[2] = {sym_scalar(&w->syms, e->binary.left->type, a),
                           sym_scalar(&w->syms, e->binary.right->type, n)};
    const Formula *small = f_or(f, f_equal(f, a, f_number(f, 0)), f_equal(f, a, f_number(f, 1)));
    symex_trap(w, HTRAP_OVERFLOW, e->span, f_and(f, f_not(f, small), f_fresh_bool(f, "overflow")));
    return symex_function(w, e->type, "power", args, 2);
}

static const SVal *arithmetic(SymExec *w, const HExpr *e, const Formula *a, const Formula *b)
{
    Formulas *f = formulas(w);
    switch (e->binary.op) {
    case HB_ADD: return checked(w, HTRAP_OVERFLOW, e, f_add(f, a, b));
    case HB_SUB: return checked(w, HTRAP_OVERFLOW, e, f_sub(f, a, b));
    case HB_MUL: return checked(w, HTRAP_OVERFLOW, e, f_mul(f, a, b));
    case HB_DIV:
    case HB_REM:
        symex_trap(w, HTRAP_DIV_ZERO, e->span, f_equal(f, b, f_number(f, 0)));
        return e->binary.op == HB_DIV ? checked(w, HTRAP_OVERFLOW, e, f_div(f, a, b))
                                      : sym_scalar(&w->syms, e->type, f_rem(f, a, b));
    default: assert(e->binary.op == HB_POW); return power(w, e, a, b);
    }
}

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static const Formula *less(SymExec *w, const SVal *a, const SVal *b, bool or_equal)
{
    const HType *t = a->type;
    Formulas *f = formulas(w);
    bool is_plain = t->kind == HT_VARIANT;
    for (uint32_t i = 0; is_plain && i < t->cases.len; i++)
        is_plain = t->cases.data[i].fields.len == 0;
    if (is_float(t))
        return float_less(&w->syms, a->value, b->value, or_equal);
    if (t->kind == HT_BOOL)
        return or_equal ? f_or(f, f_not(f, a->value), b->value)
                        : f_and(f, f_not(f, a->value), b->value);
    if (type_is_whole(t) || t->kind == HT_CHAR || is_plain)
        return or_equal ? f_le(f, a->value, b->value) : f_less(f, a->value, b->value);
    const SVal *ab[2] = {a, b};
    HType *bool_type = hir_type(w->program, HT_BOOL);
    return symex_function(w, bool_type, or_equal ? "at most" : "less", ab, 2)->value;
}

static const Formula *compare(SymExec *w, HBinary op, const SVal *a, const SVal *b)
{
    switch (op) {
    case HB_EQ: return sym_equal(&w->syms, a, b);
    case HB_NE: return f_not(formulas(w), sym_equal(&w->syms, a, b));
    case HB_LT: return less(w, a, b, false);
    case HB_LE: return less(w, a, b, true);
    case HB_GT: return less(w, b, a, false);
    default: assert(op == HB_GE); return less(w, b, a, true);
    }
}

static const SVal *binary(SymExec *w, HExpr *e)
{
    const SVal *ab[2] = {symex_expr(w, e->binary.left), NULL};
    ab[1] = symex_expr(w, e->binary.right);
    if (e->binary.op >= HB_EQ)
        return truth(w, compare(w, e->binary.op, ab[0], ab[1]));
    if (is_float(e->type))
        return symex_float_binary(w, e, ab);
    return arithmetic(w, e, ab[0]->value, ab[1]->value);
}

static const SVal *unary(SymExec *w, HExpr *e)
{
    const SVal *v = symex_expr(w, e->unary.operand);
    Formulas *f = formulas(w);
    if (e->unary.op == HU_NOT)
        return truth(w, f_not(f, v->value));
    if (!is_float(e->type))
        return checked(w, HTRAP_OVERFLOW, e, f_sub(f, f_number(f, 0), v->value));
    if (!f_is_constant(v->value))
        return symex_function(w, e->type, "float negated", &v, 1);
    return sym_constant(&w->syms, e->type, float_of_sym(v->value->constant) ^ UINT64_C(1) << 63);
}

/* ---- conversions --------------------------------------------------------------------------- */

static const SVal *convert(SymExec *w, HExpr *e)
{
    const SVal *v = symex_expr(w, e->convert.operand);
    const HType *from = v->type, *to = e->type;
    Formulas *f = formulas(w);
    if (!is_float(from) && !is_float(to)) {
        const Formula *number = v->value;
        if (from->kind == HT_BOOL)
            number = f_ite(f, v->value, f_number(f, 1), f_number(f, 0));
        return checked(w, HTRAP_CAST, e, number);
    }
    return is_float(to) ? symex_to_float(w, e->type, v) : symex_from_float(w, e, v);
}

/* ---- choices ------------------------------------------------------------------------------- */

/* Evaluates e for the inputs that make `cond` true; the others skip it. */
static const SVal *only_if(SymExec *w, const Formula *cond, HExpr *e)
{
    Slots skipped = slots_copy(w, &w->now);
    skipped.when = f_and(formulas(w), w->now.when, f_not(formulas(w), cond));
    symex_assume(w, cond);
    const SVal *v = symex_is_followed(w) ? symex_expr(w, e) : NULL;
    w->now = slots_join(w, &w->now, &skipped);
    return v;
}

static const SVal *logic(SymExec *w, HExpr *e)
{
    Formulas *f = formulas(w);
    const Formula *a = symex_truth(w, e->logic.left);
    bool is_and = e->kind == HX_AND;
    const SVal *b = only_if(w, is_and ? a : f_not(f, a), e->logic.right);
    if (!b)
        return truth(w, a);
    return truth(w, is_and ? f_and(f, a, b->value) : f_or(f, a, b->value));
}

static const SVal *select(SymExec *w, HExpr *e)
{
    const Formula *cond = symex_truth(w, e->select.cond);
    Slots other = slots_copy(w, &w->now);
    other.when = f_and(formulas(w), w->now.when, f_not(formulas(w), cond));
    symex_assume(w, cond);
    const SVal *a = symex_is_followed(w) ? symex_expr(w, e->select.then) : NULL;
    Slots first = w->now;
    w->now = other;
    const SVal *b = symex_is_followed(w) ? symex_expr(w, e->select.else_) : NULL;
    w->now = slots_join(w, &first, &w->now);
    if (!a || !b)
        return a ? a : b ? b : sym_any(&w->syms, e->type, "unreached");
    return sym_if(&w->syms, cond, a, b);
}

/* ---- calls --------------------------------------------------------------------------------- */

static const SVal *never(SymExec *w, HType *t)
{
    w->now.when = f_bool(formulas(w), false);
    return sym_any(&w->syms, t, "unreached");
}

static const SVal *call(SymExec *w, HExpr *e)
{
    HFunc *f = e->call.fn;
    Arg *args = ARENA_ARRAY(w->syms.arena, Arg, e->call.args.len);
    uint32_t before = w->now.len;
    for (uint32_t i = 0; i < e->call.args.len; i++) {
        if (f->locals.data[i]->kind == HL_REF) {
            Place *p = ARENA_NEW(w->syms.arena, Place);
            *p = symex_place(w, e->call.args.data[i]);
            args[i].place = p;
        } else {
            args[i].value = symex_expr(w, e->call.args.data[i]);
        }
    }
    const SVal *v = symex_is_followed(w) ? symex_call(w, f, args, e->span) : NULL;
    w->now.len = before;
    return v ? v : never(w, e->type);
}

static const SVal *call_value(SymExec *w, HExpr *e)
{
    const SVal *fn = symex_expr(w, e->apply.fn);
    uint32_t n = e->apply.args.len, before = w->now.len, captured = fn->fn ? fn->n : 0;
    Arg *args = ARENA_ARRAY(w->syms.arena, Arg, n + captured);
    for (uint32_t i = 0; i < captured; i++)
        args[i].value = fn->parts[i];
    for (uint32_t i = 0; i < n; i++) {
        if (hir_takes_ref(fn->type, i)) {
            Place *p = ARENA_NEW(w->syms.arena, Place);
            *p = symex_place(w, e->apply.args.data[i]);
            args[captured + i].place = p;
        } else {
            args[captured + i].value = symex_expr(w, e->apply.args.data[i]);
        }
    }
    const SVal *v = NULL;
    if (fn->fn) {
        v = symex_is_followed(w) ? symex_call(w, fn->fn, args, e->span) : NULL;
        v = v ? v : never(w, e->type);
    } else {
        for (uint32_t i = 0; i < n; i++)
            if (args[i].place)
                place_write(w, args[i].place, sym_any(&w->syms, fn->type->params.data[i], "given"));
        v = sym_any(&w->syms, e->type, "result");
    }
    w->now.len = before;
    return v;
}

static const SVal *closure(SymExec *w, HExpr *e)
{
    uint32_t n = e->closure.captures.len;
    SVal *v = ARENA_NEW(w->syms.arena, SVal);
    *v = *sym_any(&w->syms, e->type, "function");
    v->fn = e->closure.fn;
    v->n = n;
    v->parts = ARENA_ARRAY(w->syms.arena, const SVal *, n);
    v->valid = true;
    for (uint32_t i = 0; i < n; i++) {
        v->parts[i] = symex_expr(w, e->closure.captures.data[i]);
        v->valid = v->valid && v->parts[i]->valid;
    }
    return v;
}

/* ---- parts --------------------------------------------------------------------------------- */

static const SVal *element(SymExec *w, HExpr *e)
{
    const SVal *list = symex_expr(w, e->elem.base);
    const Formula *at = symex_expr(w, e->elem.index)->value;
    if (!e->elem.unchecked)
        symex_trap(w, HTRAP_INDEX, e->span, f_le(formulas(w), sym_length(&w->syms, list), at));
    const SVal *v = sym_element(&w->syms, list, at);
    if (v->valid && v->type->validated)
        symex_assume(w, symex_trusted(w, v));
    return v;
}

static const SVal *entry(SymExec *w, HExpr *e)
{
    const SVal *map = symex_expr(w, e->slot.base);
    const SVal *v = sym_entry(&w->syms, map, symex_key(w, map, symex_expr(w, e->slot.index)));
    if (v->valid && v->type->validated)
        symex_assume(w, symex_trusted(w, v));
    return v;
}

/* A map or set with these keys and values. The keys of a map must differ. */
static const SVal *made_map(SymExec *w, HExpr *e, const SVal *const *parts, uint32_t n)
{
    SVals *s = &w->syms;
    SVal *empty = ARENA_NEW(s->arena, SVal);
    *empty = *sym_new(s, e->type, arena_printf(s->arena, "no %s", e->type->name), NULL, 0, true);
    empty->length = f_number(formulas(w), 0);
    const SVal *map = empty;
    const Formula *twice = f_bool(formulas(w), false);
    uint32_t step = e->kind == HX_MAP ? 2 : 1;
    for (uint32_t i = 0; i < n; i += step) {
        if (e->kind == HX_MAP)
            twice = f_or(formulas(w), twice, sym_has(s, map, parts[i]));
        map = sym_with_key(s, map, parts[i], f_bool(formulas(w), true),
                           e->kind == HX_MAP ? parts[i + 1] : NULL);
    }
    if (e->kind == HX_MAP && n > 2)
        symex_trap(w, HTRAP_DUPLICATE_KEY, e->span, twice);
    return map;
}

static const SVal *made(SymExec *w, HExpr *e)
{
    uint32_t n = e->make.args.len;
    const SVal **parts = ARENA_ARRAY(w->syms.arena, const SVal *, n);
    for (uint32_t i = 0; i < n; i++)
        parts[i] = symex_expr(w, e->make.args.data[i]);
    if (e->kind == HX_RECORD || e->kind == HX_VARIANT || e->type->kind == HT_LIST)
        return sym_make(&w->syms, e->type, e->make.case_, parts, n);
    return made_map(w, e, parts, n);
}

static const SVal *global(SymExec *w, HExpr *e)
{
    const HConst *c = e->global;
    if (c->value)
        return symex_expr(w, c->value);
    const SVal *v = c->init ? symex_call(w, c->init, NULL, e->span) : NULL;
    return v ? v : sym_any(&w->syms, e->type, c->name);
}

const Formula *symex_truth(SymExec *w, HExpr *e)
{
    assert(e->type->kind == HT_BOOL);
    return symex_expr(w, e)->value;
}

const SVal *symex_expr(SymExec *w, HExpr *e)
{
    SVals *s = &w->syms;
    switch (e->kind) {
    case HX_CONST: return sym_constant(s, e->type, e->bits);
    case HX_STRING: return sym_text(s, e->str.text, e->str.len);
    case HX_LOCAL: {
        const Slot *slot = &w->now.data[w->frame->first + e->local->index];
        const SVal *v = slot->place ? place_read(w, slot->place) : slot->value;
        return v ? v : sym_any(s, e->type, "unset");
    }
    case HX_GLOBAL: return global(w, e);
    case HX_FIELD: return sym_part(s, symex_expr(w, e->field.base), e->field.index);
    case HX_PAYLOAD: {
        const SVal *of = symex_expr(w, e->payload.base);
        return sym_part(s, of, payload_index(of->type, e->payload.case_, e->payload.index));
    }
    case HX_ELEM: return element(w, e);
    case HX_SLOT: return entry(w, e);
    case HX_UNARY: return unary(w, e);
    case HX_BINARY: return binary(w, e);
    case HX_CONVERT: return convert(w, e);
    case HX_AND:
    case HX_OR: return logic(w, e);
    case HX_SELECT: return select(w, e);
    case HX_CALL: return call(w, e);
    case HX_CALL_VALUE: return call_value(w, e);
    case HX_CALL_HOST:
        for (uint32_t i = 0; i < e->host.args.len; i++)
            symex_expr(w, e->host.args.data[i]);
        return sym_marked_valid(s, sym_any(s, e->type, "host"));
    case HX_PRIM: return symex_prim(w, e);
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP: return made(w, e);
    case HX_IS_CASE: return truth(w, sym_is_case(s, symex_expr(w, e->is.operand), e->is.case_));
    case HX_CLOSURE: return closure(w, e);
    case HX_COPY: return symex_expr(w, e->copy.operand);
    case HX_COUNT: break;
    }
    assert(e->kind < HX_COUNT);
    return sym_any(s, e->type, "none");
}
