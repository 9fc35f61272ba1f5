/* Symbolic execution of expressions. */
#include "prove/symex.h"

#include "eval/value.h"
#include "hir/walk.h"

#include <assert.h>

static Formulas *formulas(SymExec *ex)
{
    return ex->syms.f;
}

static const SVal *boolean(SymExec *ex, const Formula *f)
{
    return sym_bool(&ex->syms, f);
}

const SVal *symex_uninterpreted(SymExec *ex, HType *t, const char *name, const SVal *const *args,
                                uint32_t n)
{
    FormulaVec parts = {0};
    name = arena_printf(ex->syms.arena, "%s %s", name, t->name);
    for (uint32_t i = 0; i < n; i++) {
        sym_flatten(&ex->syms, args[i], &parts);
        name = arena_printf(ex->syms.arena, "%s %s", name, args[i]->type->name);
    }
    return sym_new(&ex->syms, t, name, parts.data, parts.len, 0);
}

/* ---- arithmetic and comparisons -------------------------------------------------------------- */

static const Formula *outside(SymExec *ex, const HType *t, const Formula *v)
{
    Wide low, high;
    Formulas *f = formulas(ex);
    type_bounds(t, &low, &high);
    const Formula *out = f_or(f, f_less(f, v, f_number(f, low)), f_less(f, f_number(f, high), v));
    if (t->kind != HT_CHAR)
        return out;
    const Formula *surrogate =
        f_and(f, f_le(f, f_number(f, 0xd800), v), f_le(f, v, f_number(f, 0xdfff)));
    return f_or(f, out, surrogate);
}

static const SVal *checked(SymExec *ex, HTrap trap, const HExpr *e, const Formula *v)
{
    symex_trap(ex, trap, e->span, outside(ex, e->type, v));
    return sym_scalar(&ex->syms, e->type, v);
}

/* Expands a power with a small constant exponent into products. Any other power is uninterpreted,
   and may overflow unless the base is 0 or 1. */
static const SVal *power(SymExec *ex, const HExpr *e, const Formula *a, const Formula *n)
{
    enum { MAX_FACTORS = 64 };
    Formulas *f = formulas(ex);
    if (f_is_constant(n) && n->constant <= MAX_FACTORS) {
        const Formula *v = f_number(f, 1);
        for (Wide i = 0; i < n->constant; i++)
            v = f_mul(f, v, a);
        return checked(ex, HTRAP_OVERFLOW, e, v);
    }
    const SVal *args[2] = {sym_scalar(&ex->syms, e->binary.left->type, a),
                           sym_scalar(&ex->syms, e->binary.right->type, n)};
    const Formula *small = f_or(f, f_equal(f, a, f_number(f, 0)), f_equal(f, a, f_number(f, 1)));
    const char *name =
        symex_approximate(ex, (Approximation){"power", APPROX_OPERATION, e->span, "pow"});
    symex_trap(ex, HTRAP_OVERFLOW, e->span, f_and(f, f_not(f, small), f_fresh_bool(f, name)));
    return symex_uninterpreted(ex, e->type, name, args, 2);
}

static const SVal *arithmetic(SymExec *ex, const HExpr *e, const Formula *a, const Formula *b)
{
    Formulas *f = formulas(ex);
    switch (e->binary.op) {
    case HB_ADD: return checked(ex, HTRAP_OVERFLOW, e, f_add(f, a, b));
    case HB_SUB: return checked(ex, HTRAP_OVERFLOW, e, f_sub(f, a, b));
    case HB_MUL: return checked(ex, HTRAP_OVERFLOW, e, f_mul(f, a, b));
    case HB_DIV:
    case HB_REM:
        symex_trap(ex, HTRAP_DIV_ZERO, e->span, f_equal(f, b, f_number(f, 0)));
        return e->binary.op == HB_DIV ? checked(ex, HTRAP_OVERFLOW, e, f_div(f, a, b))
                                      : sym_scalar(&ex->syms, e->type, f_rem(f, a, b));
    default: assert(e->binary.op == HB_POW); return power(ex, e, a, b);
    }
}

static bool is_float(const HType *t)
{
    return t->kind == HT_F32 || t->kind == HT_F64;
}

static const Formula *less(SymExec *ex, const SVal *a, const SVal *b, bool or_equal)
{
    const HType *t = a->type;
    Formulas *f = formulas(ex);
    bool is_plain = t->kind == HT_VARIANT;
    for (uint32_t i = 0; is_plain && i < t->cases.len; i++)
        is_plain = t->cases.data[i].fields.len == 0;
    if (is_float(t))
        return float_less(&ex->syms, a->value, b->value, or_equal);
    if (t->kind == HT_BOOL)
        return or_equal ? f_or(f, f_not(f, a->value), b->value)
                        : f_and(f, f_not(f, a->value), b->value);
    if (type_is_integer(t) || t->kind == HT_CHAR || is_plain)
        return or_equal ? f_le(f, a->value, b->value) : f_less(f, a->value, b->value);
    const SVal *ab[2] = {a, b};
    HType *bool_type = hir_type(ex->program, HT_BOOL);
    return symex_uninterpreted(ex, bool_type, or_equal ? "at most" : "less", ab, 2)->value;
}

static const Formula *compare(SymExec *ex, HBinary op, const SVal *a, const SVal *b)
{
    switch (op) {
    case HB_EQ: return sym_equal(&ex->syms, a, b);
    case HB_NE: return f_not(formulas(ex), sym_equal(&ex->syms, a, b));
    case HB_LT: return less(ex, a, b, false);
    case HB_LE: return less(ex, a, b, true);
    case HB_GT: return less(ex, b, a, false);
    default: assert(op == HB_GE); return less(ex, b, a, true);
    }
}

static const SVal *binary(SymExec *ex, HExpr *e)
{
    const SVal *ab[2] = {symex_expr(ex, e->binary.left), NULL};
    ab[1] = symex_expr(ex, e->binary.right);
    if (e->binary.op >= HB_EQ)
        return boolean(ex, compare(ex, e->binary.op, ab[0], ab[1]));
    if (is_float(e->type))
        return symex_float_binary(ex, e, ab);
    return arithmetic(ex, e, ab[0]->value, ab[1]->value);
}

static const SVal *unary(SymExec *ex, HExpr *e)
{
    const SVal *v = symex_expr(ex, e->unary.operand);
    Formulas *f = formulas(ex);
    if (e->unary.op == HU_NOT)
        return boolean(ex, f_not(f, v->value));
    if (!is_float(e->type))
        return checked(ex, HTRAP_OVERFLOW, e, f_sub(f, f_number(f, 0), v->value));
    if (!f_is_constant(v->value))
        return symex_uninterpreted(ex, e->type, "float negated", &v, 1);
    return sym_constant(&ex->syms, e->type, float_of_sym(v->value->constant) ^ UINT64_C(1) << 63);
}

/* ---- conversions --------------------------------------------------------------------------- */

static const SVal *convert(SymExec *ex, HExpr *e)
{
    const SVal *v = symex_expr(ex, e->convert.operand);
    const HType *from = v->type, *to = e->type;
    Formulas *f = formulas(ex);
    if (!is_float(from) && !is_float(to)) {
        const Formula *number = v->value;
        if (from->kind == HT_BOOL)
            number = f_ite(f, v->value, f_number(f, 1), f_number(f, 0));
        return checked(ex, HTRAP_CAST, e, number);
    }
    return is_float(to) ? symex_to_float(ex, e, v) : symex_from_float(ex, e, v);
}

/* ---- conditional expressions ----------------------------------------------------------------- */

/* Evaluates `e` only on the path where `cond` holds. Returns NULL if that path is unreachable. */
static const SVal *only_if(SymExec *ex, const Formula *cond, HExpr *e)
{
    SymState skipped = state_copy(ex, &ex->state);
    skipped.path_cond = f_and(formulas(ex), ex->state.path_cond, f_not(formulas(ex), cond));
    symex_assume(ex, cond);
    const SVal *v = symex_is_reachable(ex) ? symex_expr(ex, e) : NULL;
    ex->state = state_merge(ex, &ex->state, &skipped);
    return v;
}

static const SVal *logic(SymExec *ex, HExpr *e)
{
    Formulas *f = formulas(ex);
    const Formula *a = symex_bool(ex, e->logic.left);
    bool is_and = e->kind == HX_AND;
    const SVal *b = only_if(ex, is_and ? a : f_not(f, a), e->logic.right);
    if (!b)
        return boolean(ex, a);
    return boolean(ex, is_and ? f_and(f, a, b->value) : f_or(f, a, b->value));
}

static const SVal *select(SymExec *ex, HExpr *e)
{
    const Formula *cond = symex_bool(ex, e->select.cond);
    SymState other = state_copy(ex, &ex->state);
    other.path_cond = f_and(formulas(ex), ex->state.path_cond, f_not(formulas(ex), cond));
    symex_assume(ex, cond);
    const SVal *a = symex_is_reachable(ex) ? symex_expr(ex, e->select.then) : NULL;
    SymState first = ex->state;
    ex->state = other;
    const SVal *b = symex_is_reachable(ex) ? symex_expr(ex, e->select.else_) : NULL;
    ex->state = state_merge(ex, &first, &ex->state);
    if (!a || !b)
        return a ? a : b ? b : sym_fresh(&ex->syms, e->type, "unreached");
    return sym_ite(&ex->syms, cond, a, b);
}

/* ---- calls --------------------------------------------------------------------------------- */

static const SVal *never(SymExec *ex, HType *t)
{
    ex->state.path_cond = f_bool(formulas(ex), false);
    return sym_fresh(&ex->syms, t, "unreached");
}

static Arg argument(SymExec *ex, HExpr *e, bool by_reference)
{
    if (!by_reference)
        return (Arg){.value = symex_expr(ex, e)};
    Place *p = ARENA_NEW(ex->syms.arena, Place);
    *p = symex_place(ex, e);
    return (Arg){.place = p};
}

/* Evaluates a test of a constraint. An overflow in the constraint makes the result false instead of
   ending the path. */
static const SVal *test_constraint(SymExec *ex, HExpr *e)
{
    const SVal *v = symex_expr(ex, e->call.args.data[0]);
    if (!symex_is_reachable(ex))
        return never(ex, e->type);
    symex_probe_constraint(ex, e->call.fn, v, e->span);
    return boolean(ex, symex_holds(ex, e->call.fn, &v));
}

static const SVal *call(SymExec *ex, HExpr *e)
{
    HFunc *f = e->call.fn;
    if (f->kind == HF_CONSTRAINT && f->result->kind == HT_BOOL && f->nparams == 1 &&
        !ex->predicates)
        return test_constraint(ex, e);
    Arg *args = ARENA_ARRAY(ex->syms.arena, Arg, e->call.args.len);
    uint32_t before = ex->state.len;
    for (uint32_t i = 0; i < e->call.args.len; i++)
        args[i] = argument(ex, e->call.args.data[i], f->locals.data[i]->kind == HL_REF);
    const SVal *v = symex_is_reachable(ex) ? symex_call(ex, f, args, e->span) : NULL;
    ex->state.len = before;
    return v ? v : never(ex, e->type);
}

/* Whether the function value is an input of the function under verification, and so was created and
   verified elsewhere. Any other unknown function value may have been created by this execution. */
static bool is_input(const SVal *fn)
{
    return fn->name && fn->name[0] == '$';
}

/* Models a call of a function value whose target is unknown. Each function value is verified for
   valid arguments at the place where it is created. */
static const SVal *call_unknown(SymExec *ex, HExpr *e, const SVal *fn, const Arg *args)
{
    SVals *s = &ex->syms;
    const char *name = symex_approximate(
        ex, (Approximation){arena_printf(s->arena, "result@%u ", (unsigned)e->span.lo),
                            APPROX_FUNCTION_VALUE, e->span, NULL});
    Known known = KNOWN_ALL;
    ex->lost_function = ex->lost_function || !is_input(fn);
    for (uint32_t i = 0; i < e->apply.args.len; i++) {
        const SVal *v = args[i].place ? place_read(ex, args[i].place) : args[i].value;
        known &= symex_establish(ex, v, KNOWN_ALL)->known;
        ex->lost_function = ex->lost_function || v->type->has_fun;
    }
    if (known != KNOWN_ALL || ex->predicates)
        symex_trap_at(ex, (Site){.kind = SITE_CALL, .span = e->span}, f_fresh_bool(s->f, name));
    for (uint32_t i = 0; i < e->apply.args.len; i++)
        if (args[i].place)
            place_write(
                ex, args[i].place,
                symex_learn(ex, sym_fresh(s, fn->type->params.data[i], name), known & KNOWN_VALID));
    return symex_learn(ex, sym_fresh(s, e->type, name), known & KNOWN_VALID);
}

static const SVal *call_value(SymExec *ex, HExpr *e)
{
    const SVal *fn = symex_expr(ex, e->apply.fn);
    uint32_t n = e->apply.args.len, before = ex->state.len, captured = fn->fn ? fn->n : 0;
    Arg *args = ARENA_ARRAY(ex->syms.arena, Arg, n + captured);
    for (uint32_t i = 0; i < captured; i++)
        args[i].value = fn->parts[i];
    for (uint32_t i = 0; i < n; i++)
        args[captured + i] = argument(ex, e->apply.args.data[i], hir_takes_ref(fn->type, i));
    const SVal *v = !symex_is_reachable(ex) ? NULL
                    : fn->fn                ? symex_call_value(ex, fn->fn, args, e->span)
                                            : call_unknown(ex, e, fn, args);
    ex->state.len = before;
    return v ? v : never(ex, e->type);
}

/* Calls a newly created function value with arbitrary valid arguments, solely to record the traps
   that it can cause. */
static void call_with_any_arguments(SymExec *ex, const SVal *fn, Span at)
{
    const SymState before = state_copy(ex, &ex->state);
    Arg *args = ARENA_ARRAY(ex->syms.arena, Arg, fn->fn->nparams);
    const char *name = symex_approximate(
        ex, (Approximation){arena_printf(ex->syms.arena, "argument@%u ", (unsigned)at.lo),
                            APPROX_FUNCTION_VALUE, at, fn->fn->name});
    for (uint32_t i = 0; i < fn->fn->nparams; i++) {
        const HLocal *param = fn->fn->locals.data[i];
        args[i].value = i < fn->n
                            ? fn->parts[i]
                            : symex_learn(ex, sym_fresh(&ex->syms, param->type, name), KNOWN_ALL);
        if (param->kind == HL_REF)
            args[i].place = symex_slot(ex, args[i].value);
    }
    symex_call_value(ex, fn->fn, args, at);
    ex->state = before;
}

static const SVal *closure(SymExec *ex, HExpr *e)
{
    uint32_t n = e->closure.captures.len;
    SVal *v = ARENA_NEW(ex->syms.arena, SVal);
    *v = *sym_fresh(&ex->syms, e->type, "function");
    v->fn = e->closure.fn;
    v->n = n;
    v->parts = ARENA_ARRAY(ex->syms.arena, const SVal *, n);
    Known known = KNOWN_ALL;
    for (uint32_t i = 0; i < n; i++) {
        v->parts[i] = symex_establish(ex, symex_expr(ex, e->closure.captures.data[i]), KNOWN_ALL);
        known &= v->parts[i]->known;
    }
    ex->made_function = true;
    /* The closure's own proof assumes that its captured values satisfy their constraints and laws.
       If they may not, call the closure here. Only some strategies see the real calls, but this way
       all strategies attribute the resulting traps to the same site. */
    if ((ex->strategy.escaping || known != KNOWN_ALL) && !ex->silent && symex_is_reachable(ex))
        call_with_any_arguments(ex, v, e->span);
    return v;
}

/* Models a call of a host function. Its result is assumed to be valid, because it is validated when
   it enters the program. */
static const SVal *call_host(SymExec *ex, HExpr *e)
{
    const HHost *host = e->host.host;
    const char *name = arena_printf(ex->syms.arena, "host %s()", host->name);
    for (uint32_t i = 0; i < e->host.args.len; i++)
        symex_expr(ex, e->host.args.data[i]);
    symex_approximate(ex, (Approximation){name, APPROX_HOST, e->span, host->name});
    return symex_learn(ex, sym_fresh(&ex->syms, e->type, name), KNOWN_ALL);
}

/* ---- aggregates ------------------------------------------------------------------------------ */

static const SVal *element(SymExec *ex, HExpr *e)
{
    const SVal *list = symex_expr(ex, e->elem.base);
    const Formula *at = symex_expr(ex, e->elem.index)->value;
    if (!e->elem.unchecked)
        symex_trap(ex, HTRAP_INDEX, e->span, f_le(formulas(ex), sym_length(&ex->syms, list), at));
    const SVal *v = sym_element(&ex->syms, list, at);
    symex_recall(ex, v);
    return v;
}

static const SVal *entry(SymExec *ex, HExpr *e)
{
    const SVal *map = symex_expr(ex, e->slot.base);
    const SVal *v = sym_entry(&ex->syms, map, symex_key(ex, map, symex_expr(ex, e->slot.index)));
    symex_recall(ex, v);
    return v;
}

/* Builds a map or set literal. A map literal traps if two of its keys are equal. */
static const SVal *map_literal(SymExec *ex, HExpr *e, const SVal *const *parts, uint32_t n)
{
    SVals *s = &ex->syms;
    SVal *empty = ARENA_NEW(s->arena, SVal);
    *empty =
        *sym_new(s, e->type, arena_printf(s->arena, "no %s", e->type->name), NULL, 0, KNOWN_ALL);
    empty->length = f_number(formulas(ex), 0);
    const SVal *map = empty;
    const Formula *twice = f_bool(formulas(ex), false);
    uint32_t step = e->kind == HX_MAP ? 2 : 1;
    for (uint32_t i = 0; i < n; i += step) {
        if (e->kind == HX_MAP)
            twice = f_or(formulas(ex), twice, sym_has(s, map, parts[i]));
        map = sym_with_key(s, map, parts[i], f_bool(formulas(ex), true),
                           e->kind == HX_MAP ? parts[i + 1] : NULL);
    }
    if (e->kind == HX_MAP && n > 2)
        symex_trap(ex, HTRAP_DUPLICATE_KEY, e->span, twice);
    return map;
}

static const SVal *aggregate(SymExec *ex, HExpr *e)
{
    uint32_t n = e->make.args.len;
    const SVal **parts = ARENA_ARRAY(ex->syms.arena, const SVal *, n);
    for (uint32_t i = 0; i < n; i++)
        parts[i] = symex_expr(ex, e->make.args.data[i]);
    if (e->kind == HX_RECORD || e->kind == HX_VARIANT || e->type->kind == HT_LIST)
        return sym_make(&ex->syms, e->type, e->make.case_, parts, n);
    return map_literal(ex, e, parts, n);
}

/* Returns the value of a named constant. It is valid, because the compiler validated it when
   evaluating it. */
static const SVal *global(SymExec *ex, HExpr *e)
{
    const HConst *c = e->global;
    const SVal *v = c->value ? symex_expr(ex, c->value) : sym_fresh(&ex->syms, e->type, c->name);
    return sym_marked(&ex->syms, v, KNOWN_ALL);
}

const Formula *symex_bool(SymExec *ex, HExpr *e)
{
    assert(e->type->kind == HT_BOOL);
    return symex_expr(ex, e)->value;
}

const SVal *symex_expr(SymExec *ex, HExpr *e)
{
    SVals *s = &ex->syms;
    switch (e->kind) {
    case HX_CONST: return sym_constant(s, e->type, e->bits);
    case HX_STRING: return sym_string(s, e->str.text, e->str.len);
    case HX_LOCAL: {
        const Slot *slot = &ex->state.data[ex->frame->first + e->local->index];
        const SVal *v = slot->place ? place_read(ex, slot->place) : slot->value;
        return v ? v : sym_fresh(s, e->type, "unset");
    }
    case HX_GLOBAL: return global(ex, e);
    case HX_FIELD: return sym_part(s, symex_expr(ex, e->field.base), e->field.index);
    case HX_PAYLOAD: {
        const SVal *of = symex_expr(ex, e->payload.base);
        return sym_part(s, of, payload_index(of->type, e->payload.case_, e->payload.index));
    }
    case HX_ELEM: return element(ex, e);
    case HX_SLOT: return entry(ex, e);
    case HX_UNARY: return unary(ex, e);
    case HX_BINARY: return binary(ex, e);
    case HX_CONVERT: return convert(ex, e);
    case HX_AND:
    case HX_OR: return logic(ex, e);
    case HX_SELECT: return select(ex, e);
    case HX_CALL: return call(ex, e);
    case HX_CALL_VALUE: return call_value(ex, e);
    case HX_CALL_HOST: return call_host(ex, e);
    case HX_PRIM: return symex_prim(ex, e);
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP: return aggregate(ex, e);
    case HX_IS_CASE: return boolean(ex, sym_is_case(s, symex_expr(ex, e->is.operand), e->is.case_));
    case HX_CLOSURE: return closure(ex, e);
    case HX_COPY: return symex_expr(ex, e->copy.operand);
    case HX_COUNT: break;
    }
    assert(e->kind < HX_COUNT);
    return sym_fresh(s, e->type, "none");
}
