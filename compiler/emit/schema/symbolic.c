/* Evaluates expressions to symbolic values. */
#include "emit/schema/symbolic.h"

const Symbolic *symbolic_unknown(void)
{
    static const Symbolic unknown = {.kind = SYMBOLIC_UNKNOWN};
    return &unknown;
}

const Symbolic *symbolic_new(Execution *x, Symbolic term)
{
    Symbolic *t = ARENA_NEW(x->arena, Symbolic);
    *t = term;
    return t;
}

const Symbolic *symbolic_number(Execution *x, HType *type, uint64_t bits)
{
    HExpr *constant = hir_expr(x->program, HX_CONST, type, (Span){0, 0});
    constant->bits = bits;
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_CONSTANT, .constant = constant});
}

const Symbolic *symbolic_test(Execution *x, const Cond *cond)
{
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_TEST, .cond = cond});
}

const Symbolic *symbolic_choice(Execution *x, const Cond *cond, const Symbolic *first,
                                const Symbolic *second)
{
    if (cond->kind == COND_TRUE || cond->kind == COND_FALSE)
        return cond->kind == COND_TRUE ? first : second;
    return symbolic_new(
        x, (Symbolic){.kind = SYMBOLIC_CHOICE, .cond = cond, .first = first, .second = second});
}

bool symbolic_is_constant(const Symbolic *t)
{
    for (uint32_t i = 0; t->kind == SYMBOLIC_MAKE && i < t->constant->make.args.len; i++)
        if (!symbolic_is_constant(t->items[i]))
            return false;
    return t->kind == SYMBOLIC_MAKE || t->kind == SYMBOLIC_CONSTANT ||
           (t->kind == SYMBOLIC_TEST && t->cond->kind <= COND_FALSE);
}

const Symbolic *symbolic_of_local(const Binding *bindings, const HLocal *local)
{
    while (bindings && bindings->local != local)
        bindings = bindings->earlier;
    return bindings ? bindings->value : NULL;
}

static const Symbolic *part_of(Execution *x, Part *whole, uint64_t step)
{
    return symbolic_new(
        x, (Symbolic){.kind = SYMBOLIC_PART, .part = part_child(x->arena, whole, step)});
}

static const Symbolic *field_of(Execution *x, const Symbolic *base, uint32_t case_, uint32_t index)
{
    if (base->kind == SYMBOLIC_PART)
        return part_of(x, base->part, HIR_PAYLOAD(case_, index));
    bool is_made = base->kind == SYMBOLIC_MAKE && base->constant->make.case_ == case_;
    return is_made ? base->items[index] : symbolic_unknown();
}

static const Symbolic *item_of(Execution *x, const Symbolic *base, const Symbolic *index,
                               uint64_t step)
{
    if (base->kind == SYMBOLIC_PART && index->kind == SYMBOLIC_INDEX && index->part == base->part)
        return part_of(x, base->part, step);
    bool is_listed = base->kind == SYMBOLIC_MAKE && base->constant->type->kind == HT_LIST &&
                     index->kind == SYMBOLIC_CONSTANT &&
                     index->constant->bits < base->constant->make.args.len;
    return is_listed ? base->items[index->constant->bits] : symbolic_unknown();
}

static const Symbolic *length_of(Execution *x, const Symbolic *of)
{
    if (of->kind == SYMBOLIC_MAKE &&
        (of->constant->type->kind == HT_LIST || !of->constant->make.args.len))
        return symbolic_number(x, hir_type(x->program, HT_U64), of->constant->make.args.len);
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_LENGTH, .first = of});
}

/* Whether `t` is an integer so small that sums and products of two cannot overflow 64 bits. */
static bool is_small(const Symbolic *t)
{
    return t->kind == SYMBOLIC_CONSTANT && is_integer_type(t->constant->type) &&
           t->constant->bits <= INT32_MAX;
}

static const Symbolic *small_integer(Execution *x, HType *type, uint64_t value)
{
    if (!is_integer_type(type))
        return symbolic_unknown();
    return value <= integer_maximum(type) ? symbolic_number(x, type, value) : symbolic_unknown();
}

/* Folds what counters and constructors such as `Duration::seconds(5)` compute. */
static const Symbolic *arithmetic(Execution *x, const Symbolic *a, HBinary op, const Symbolic *b)
{
    if (op == HB_REM && is_small(b) && b->constant->bits)
        return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_REMAINDER, .first = a, .second = b});
    if (!is_small(a) || !is_small(b))
        return symbolic_unknown();
    uint64_t left = a->constant->bits, right = b->constant->bits;
    if (op == HB_ADD || op == HB_MUL)
        return small_integer(x, a->constant->type, op == HB_ADD ? left + right : left * right);
    return op == HB_SUB && left >= right ? symbolic_number(x, a->constant->type, left - right)
                                         : symbolic_unknown();
}

/* The pass `guard` rewrites the arithmetic of constraints to these primitives. */
static const Symbolic *checked(Execution *x, const HExpr *e, const Symbolic *a, HBinary op,
                               const Symbolic *b)
{
    const Symbolic **payload = ARENA_NEW(x->arena, const Symbolic *);
    *payload = arithmetic(x, a, op, b);
    if ((*payload)->kind != SYMBOLIC_CONSTANT)
        return symbolic_unknown();
    HExpr *some = hir_expr(x->program, HX_VARIANT, e->type, e->span);
    some->make.case_ = 1;
    some->make.args.len = 1;
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_MAKE, .constant = some, .items = payload});
}

static const Cond *test_text(Execution *x, CondKind kind, const Symbolic *text,
                             const Symbolic *operand)
{
    if (operand->kind != SYMBOLIC_CONSTANT)
        return symbolic_unknown_cond(x);
    return symbolic_satisfies(x, text, (Cond){.kind = kind, .constant = operand->constant});
}

static const Symbolic *position(Execution *x, const Cond *is_found)
{
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_POSITION, .cond = is_found});
}

static const Symbolic *characters(Execution *x, const Symbolic *text)
{
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_CHARS, .first = text});
}

static const Symbolic *primitive(Execution *x, const HExpr *e, const Symbolic *a, const Symbolic *b)
{
    switch ((int)e->prim.op) {
    case HP_IS_FINITE:
        return symbolic_test(x, symbolic_satisfies(x, a, (Cond){.kind = COND_FINITE}));
    case HP_IS_NAN: return symbolic_test(x, symbolic_satisfies(x, a, (Cond){.kind = COND_NAN}));
    case HP_CHK_ADD: return checked(x, e, a, HB_ADD, b);
    case HP_CHK_SUB: return checked(x, e, a, HB_SUB, b);
    case HP_CHK_MUL: return checked(x, e, a, HB_MUL, b);
    case HP_STR_LEN:
    case HP_LIST_LEN:
    case HP_SET_LEN:
    case HP_MAP_LEN: return length_of(x, a);
    case HP_STR_CHARS: return characters(x, a);
    case HP_STR_CHAR_COUNT: return length_of(x, characters(x, a));
    case HP_STR_STARTS: return symbolic_test(x, test_text(x, COND_PREFIX, a, b));
    case HP_STR_ENDS: return symbolic_test(x, test_text(x, COND_SUFFIX, a, b));
    case HP_MATCHES: return symbolic_test(x, test_text(x, COND_MATCHES, a, b));
    case HP_STR_FIND: return position(x, test_text(x, COND_SUBSTRING, a, b));
    case HP_LIST_INDEX_OF:
    case HP_SET_FIND:
    case HP_MAP_FIND: return position(x, symbolic_contains(x, a, b));
    case HP_SET_AT: return item_of(x, a, b, PART_ITEM);
    case HP_MAP_KEY_AT: return item_of(x, a, b, PART_KEY);
    default: return symbolic_unknown();
    }
}

/* Applies the operation `e` to its first two operands, and to each branch of those that are
   choices. */
static const Symbolic *apply(Execution *x, const HExpr *e, const Symbolic *a, const Symbolic *b)
{
    if (!execution_step(x))
        return symbolic_unknown();
    if (a->kind == SYMBOLIC_CHOICE)
        return symbolic_choice(x, a->cond, apply(x, e, a->first, b), apply(x, e, a->second, b));
    if (b->kind == SYMBOLIC_CHOICE)
        return symbolic_choice(x, b->cond, apply(x, e, a, b->first), apply(x, e, a, b->second));
    switch ((int)e->kind) {
    case HX_FIELD: return field_of(x, a, 0, e->field.index);
    case HX_PAYLOAD: return field_of(x, a, e->payload.case_, e->payload.index);
    case HX_ELEM:
    case HX_SLOT: return item_of(x, a, b, PART_ITEM);
    case HX_CONVERT:
        return is_small(a) ? small_integer(x, e->type, a->constant->bits) : symbolic_unknown();
    case HX_BINARY:
        return e->binary.op >= HB_EQ ? symbolic_test(x, symbolic_compare(x, a, e->binary.op, b))
                                     : arithmetic(x, a, e->binary.op, b);
    default: return primitive(x, e, a, b);
    }
}

/* `second` may be NULL. */
static const Symbolic *operation(Execution *x, const Binding *bindings, const HExpr *e,
                                 const HExpr *first, const HExpr *second)
{
    const Symbolic *a = symbolic_of(x, bindings, first);
    return apply(x, e, a, second ? symbolic_of(x, bindings, second) : symbolic_unknown());
}

static const Symbolic **values_of(Execution *x, const Binding *bindings, HExpr *const *args,
                                  uint32_t n)
{
    const Symbolic **terms = ARENA_ARRAY(x->arena, const Symbolic *, n);
    for (uint32_t i = 0; i < n; i++)
        terms[i] = symbolic_of(x, bindings, args[i]);
    return terms;
}

static const Cond *truth_of(Execution *x, const Binding *bindings, const HExpr *e)
{
    return symbolic_truth(x, symbolic_of(x, bindings, e));
}

static const Cond *logic(Execution *x, const Binding *bindings, const HExpr *e)
{
    if (e->kind == HX_IS_CASE)
        return symbolic_satisfies(x, symbolic_of(x, bindings, e->is.operand),
                                  (Cond){.kind = COND_CASE, .number = e->is.case_});
    const Cond *left = truth_of(x, bindings, e->logic.left);
    const Cond *right = truth_of(x, bindings, e->logic.right);
    return e->kind == HX_AND ? symbolic_either(x, left, right, cond_bool(false))
                             : symbolic_either(x, left, cond_bool(true), right);
}

static const Symbolic *selection(Execution *x, const Binding *bindings, const HExpr *e)
{
    const Cond *cond = truth_of(x, bindings, e->select.cond);
    const Symbolic *first = symbolic_of(x, bindings, e->select.then);
    return symbolic_choice(x, cond, first, symbolic_of(x, bindings, e->select.else_));
}

static const Symbolic *constructed(Execution *x, const Binding *bindings, const HExpr *e)
{
    const Symbolic **items = values_of(x, bindings, e->make.args.data, e->make.args.len);
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_MAKE, .constant = e, .items = items});
}

static const Symbolic *global(Execution *x, const HConst *c)
{
    Symbolic *value = map_get(&x->globals, map_key(c));
    if (!value) {
        value = ARENA_NEW(x->arena, Symbolic);
        *value = *(c->value ? symbolic_of(x, NULL, c->value) : symbolic_unknown());
        map_put(x->arena, &x->globals, map_key(c), value);
    }
    return value;
}

static const Symbolic *known(const Symbolic *t)
{
    return t ? t : symbolic_unknown();
}

const Symbolic *symbolic_of(Execution *x, const Binding *b, const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_CONST:
    case HX_STRING:
        return e->type->kind == HT_BOOL
                   ? symbolic_test(x, cond_bool(e->bits))
                   : symbolic_new(x, (Symbolic){.kind = SYMBOLIC_CONSTANT, .constant = e});
    case HX_LOCAL: return known(symbolic_of_local(b, e->local));
    case HX_GLOBAL: return global(x, e->global);
    case HX_COPY: return symbolic_of(x, b, e->copy.operand);
    case HX_FIELD: return operation(x, b, e, e->field.base, NULL);
    case HX_PAYLOAD: return operation(x, b, e, e->payload.base, NULL);
    case HX_ELEM: return operation(x, b, e, e->elem.base, e->elem.index);
    case HX_SLOT: return operation(x, b, e, e->slot.base, e->slot.index);
    case HX_CONVERT: return operation(x, b, e, e->convert.operand, NULL);
    case HX_BINARY: return operation(x, b, e, e->binary.left, e->binary.right);
    case HX_PRIM:
        return operation(x, b, e, e->prim.args.data[0],
                         e->prim.args.len > 1 ? e->prim.args.data[1] : NULL);
    case HX_UNARY:
        return e->unary.op == HU_NOT
                   ? symbolic_test(x, cond_not(x->arena, truth_of(x, b, e->unary.operand)))
                   : symbolic_unknown();
    case HX_AND:
    case HX_OR:
    case HX_IS_CASE: return symbolic_test(x, logic(x, b, e));
    case HX_SELECT: return selection(x, b, e);
    case HX_CALL:
        return execute_call(x, e->call.fn, values_of(x, b, e->call.args.data, e->call.args.len));
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP: return constructed(x, b, e);
    default: return symbolic_unknown();
    }
}
