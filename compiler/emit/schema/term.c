/* Evaluates expressions to symbolic values. */
#include "emit/schema/term.h"

const Term *term_unknown(void)
{
    static const Term unknown = {.kind = TERM_UNKNOWN};
    return &unknown;
}

const Term *term_new(Execution *x, Term term)
{
    Term *t = ARENA_NEW(x->arena, Term);
    *t = term;
    return t;
}

const Term *term_number(Execution *x, HType *type, uint64_t bits)
{
    HExpr *constant = hir_expr(x->program, HX_CONST, type, (Span){0, 0});
    constant->bits = bits;
    return term_new(x, (Term){.kind = TERM_CONSTANT, .constant = constant});
}

const Term *term_test(Execution *x, const Cond *cond)
{
    return term_new(x, (Term){.kind = TERM_TEST, .cond = cond});
}

const Term *term_choice(Execution *x, const Cond *cond, const Term *first, const Term *second)
{
    if (cond->kind == COND_TRUE || cond->kind == COND_FALSE)
        return cond->kind == COND_TRUE ? first : second;
    return term_new(x, (Term){.kind = TERM_CHOICE, .cond = cond, .first = first, .second = second});
}

bool term_is_constant(const Term *t)
{
    for (uint32_t i = 0; t->kind == TERM_MAKE && i < t->constant->make.args.len; i++)
        if (!term_is_constant(t->items[i]))
            return false;
    return t->kind == TERM_MAKE || t->kind == TERM_CONSTANT ||
           (t->kind == TERM_TEST && t->cond->kind <= COND_FALSE);
}

const Term *term_of_local(const Binding *bindings, const HLocal *local)
{
    while (bindings && bindings->local != local)
        bindings = bindings->earlier;
    return bindings ? bindings->value : NULL;
}

static const Term *part_of(Execution *x, Part *whole, uint64_t step)
{
    return term_new(x, (Term){.kind = TERM_PART, .part = part_child(x->arena, whole, step)});
}

static const Term *field_of(Execution *x, const Term *base, uint32_t case_, uint32_t index)
{
    if (base->kind == TERM_PART)
        return part_of(x, base->part, HIR_PAYLOAD(case_, index));
    bool is_made = base->kind == TERM_MAKE && base->constant->make.case_ == case_;
    return is_made ? base->items[index] : term_unknown();
}

static const Term *item_of(Execution *x, const Term *base, const Term *index, uint64_t step)
{
    if (base->kind == TERM_PART && index->kind == TERM_INDEX && index->part == base->part)
        return part_of(x, base->part, step);
    bool is_listed = base->kind == TERM_MAKE && base->constant->type->kind == HT_LIST &&
                     index->kind == TERM_CONSTANT &&
                     index->constant->bits < base->constant->make.args.len;
    return is_listed ? base->items[index->constant->bits] : term_unknown();
}

static const Term *length_of(Execution *x, const Term *of)
{
    if (of->kind == TERM_MAKE && (of->constant->type->kind == HT_LIST || !of->constant->make.args.len))
        return term_number(x, hir_type(x->program, HT_U64), of->constant->make.args.len);
    return term_new(x, (Term){.kind = TERM_LENGTH, .first = of});
}

/* Whether `t` is an integer so small that sums and products of two cannot overflow 64 bits. */
static bool is_small(const Term *t)
{
    return t->kind == TERM_CONSTANT && is_integer_type(t->constant->type) &&
           t->constant->bits <= INT32_MAX;
}

static const Term *small_integer(Execution *x, HType *type, uint64_t value)
{
    if (!is_integer_type(type))
        return term_unknown();
    return value <= integer_maximum(type) ? term_number(x, type, value) : term_unknown();
}

/* Folds what counters and constructors such as `Duration::seconds(5)` compute. */
static const Term *arithmetic(Execution *x, const Term *a, HBinary op, const Term *b)
{
    if (op == HB_REM && is_small(b) && b->constant->bits)
        return term_new(x, (Term){.kind = TERM_REMAINDER, .first = a, .second = b});
    if (!is_small(a) || !is_small(b))
        return term_unknown();
    uint64_t left = a->constant->bits, right = b->constant->bits;
    if (op == HB_ADD || op == HB_MUL)
        return small_integer(x, a->constant->type, op == HB_ADD ? left + right : left * right);
    return op == HB_SUB && left >= right ? term_number(x, a->constant->type, left - right)
                                         : term_unknown();
}

/* The pass `guard` rewrites the arithmetic of constraints to these primitives. */
static const Term *checked(Execution *x, const HExpr *e, const Term *a, HBinary op, const Term *b)
{
    const Term **payload = ARENA_NEW(x->arena, const Term *);
    *payload = arithmetic(x, a, op, b);
    if ((*payload)->kind != TERM_CONSTANT)
        return term_unknown();
    HExpr *some = hir_expr(x->program, HX_VARIANT, e->type, e->span);
    some->make.case_ = 1;
    some->make.args.len = 1;
    return term_new(x, (Term){.kind = TERM_MAKE, .constant = some, .items = payload});
}

static const Cond *test_text(Execution *x, CondKind kind, const Term *text, const Term *operand)
{
    if (operand->kind != TERM_CONSTANT)
        return term_unknown_cond(x);
    return term_satisfies(x, text, (Cond){.kind = kind, .constant = operand->constant});
}

static const Term *position(Execution *x, const Cond *is_found)
{
    return term_new(x, (Term){.kind = TERM_POSITION, .cond = is_found});
}

static const Term *characters(Execution *x, const Term *text)
{
    return term_new(x, (Term){.kind = TERM_CHARS, .first = text});
}

static const Term *primitive(Execution *x, const HExpr *e, const Term *a, const Term *b)
{
    switch ((int)e->prim.op) {
    case HP_IS_FINITE: return term_test(x, term_satisfies(x, a, (Cond){.kind = COND_FINITE}));
    case HP_IS_NAN: return term_test(x, term_satisfies(x, a, (Cond){.kind = COND_NAN}));
    case HP_CHK_ADD: return checked(x, e, a, HB_ADD, b);
    case HP_CHK_SUB: return checked(x, e, a, HB_SUB, b);
    case HP_CHK_MUL: return checked(x, e, a, HB_MUL, b);
    case HP_STR_LEN:
    case HP_LIST_LEN:
    case HP_SET_LEN:
    case HP_MAP_LEN: return length_of(x, a);
    case HP_STR_CHARS: return characters(x, a);
    case HP_STR_CHAR_COUNT: return length_of(x, characters(x, a));
    case HP_STR_STARTS: return term_test(x, test_text(x, COND_PREFIX, a, b));
    case HP_STR_ENDS: return term_test(x, test_text(x, COND_SUFFIX, a, b));
    case HP_MATCHES: return term_test(x, test_text(x, COND_MATCHES, a, b));
    case HP_STR_FIND: return position(x, test_text(x, COND_SUBSTRING, a, b));
    case HP_LIST_INDEX_OF:
    case HP_SET_FIND:
    case HP_MAP_FIND: return position(x, term_contains(x, a, b));
    case HP_SET_AT: return item_of(x, a, b, PART_ITEM);
    case HP_MAP_KEY_AT: return item_of(x, a, b, PART_KEY);
    default: return term_unknown();
    }
}

/* Applies the operation `e` to its first two operands, and to each branch of those that are
   choices. */
static const Term *apply(Execution *x, const HExpr *e, const Term *a, const Term *b)
{
    if (!execution_step(x))
        return term_unknown();
    if (a->kind == TERM_CHOICE)
        return term_choice(x, a->cond, apply(x, e, a->first, b), apply(x, e, a->second, b));
    if (b->kind == TERM_CHOICE)
        return term_choice(x, b->cond, apply(x, e, a, b->first), apply(x, e, a, b->second));
    switch ((int)e->kind) {
    case HX_FIELD: return field_of(x, a, 0, e->field.index);
    case HX_PAYLOAD: return field_of(x, a, e->payload.case_, e->payload.index);
    case HX_ELEM:
    case HX_SLOT: return item_of(x, a, b, PART_ITEM);
    case HX_CONVERT:
        return is_small(a) ? small_integer(x, e->type, a->constant->bits) : term_unknown();
    case HX_BINARY:
        return e->binary.op >= HB_EQ ? term_test(x, term_compare(x, a, e->binary.op, b))
                                     : arithmetic(x, a, e->binary.op, b);
    default: return primitive(x, e, a, b);
    }
}

/* `second` may be NULL. */
static const Term *operation(Execution *x, const Binding *bindings, const HExpr *e,
                             const HExpr *first, const HExpr *second)
{
    const Term *a = term_of(x, bindings, first);
    return apply(x, e, a, second ? term_of(x, bindings, second) : term_unknown());
}

static const Term **terms_of(Execution *x, const Binding *bindings, HExpr *const *args, uint32_t n)
{
    const Term **terms = ARENA_ARRAY(x->arena, const Term *, n);
    for (uint32_t i = 0; i < n; i++)
        terms[i] = term_of(x, bindings, args[i]);
    return terms;
}

static const Cond *truth_of(Execution *x, const Binding *bindings, const HExpr *e)
{
    return term_truth(x, term_of(x, bindings, e));
}

static const Cond *logic(Execution *x, const Binding *bindings, const HExpr *e)
{
    if (e->kind == HX_IS_CASE)
        return term_satisfies(x, term_of(x, bindings, e->is.operand),
                              (Cond){.kind = COND_CASE, .number = e->is.case_});
    const Cond *left = truth_of(x, bindings, e->logic.left);
    const Cond *right = truth_of(x, bindings, e->logic.right);
    return e->kind == HX_AND ? term_either(x, left, right, cond_bool(false))
                             : term_either(x, left, cond_bool(true), right);
}

static const Term *selection(Execution *x, const Binding *bindings, const HExpr *e)
{
    const Cond *cond = truth_of(x, bindings, e->select.cond);
    const Term *first = term_of(x, bindings, e->select.then);
    return term_choice(x, cond, first, term_of(x, bindings, e->select.else_));
}

static const Term *constructed(Execution *x, const Binding *bindings, const HExpr *e)
{
    const Term **items = terms_of(x, bindings, e->make.args.data, e->make.args.len);
    return term_new(x, (Term){.kind = TERM_MAKE, .constant = e, .items = items});
}

static const Term *known(const Term *t)
{
    return t ? t : term_unknown();
}

const Term *term_of(Execution *x, const Binding *b, const HExpr *e)
{
    switch ((int)e->kind) {
    case HX_CONST:
    case HX_STRING:
        return e->type->kind == HT_BOOL ? term_test(x, cond_bool(e->bits))
                                        : term_new(x, (Term){.kind = TERM_CONSTANT, .constant = e});
    case HX_LOCAL: return known(term_of_local(b, e->local));
    case HX_GLOBAL: return e->global->value ? term_of(x, NULL, e->global->value) : term_unknown();
    case HX_COPY: return term_of(x, b, e->copy.operand);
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
                   ? term_test(x, cond_not(x->arena, truth_of(x, b, e->unary.operand)))
                   : term_unknown();
    case HX_AND:
    case HX_OR:
    case HX_IS_CASE: return term_test(x, logic(x, b, e));
    case HX_SELECT: return selection(x, b, e);
    case HX_CALL:
        return execute_call(x, e->call.fn, terms_of(x, b, e->call.args.data, e->call.args.len));
    case HX_RECORD:
    case HX_VARIANT:
    case HX_LIST:
    case HX_MAP: return constructed(x, b, e);
    default: return term_unknown();
    }
}
