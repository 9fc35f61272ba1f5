/* Turns tests and comparisons of symbolic values into conditions. */
#include "emit/schema/symbolic.h"

#include "hir/json_type.h"

/* Larger conditions are given up. This bounds the size of the schema, and the depth of recursion.
 */
enum { MAX_CONDITION_SIZE = 2000 };

const Cond *symbolic_unknown_cond(Execution *x)
{
    return cond_new(x->arena, (Cond){.kind = COND_UNKNOWN, .rule = x->rule});
}

const Cond *symbolic_either(Execution *x, const Cond *cond, const Cond *first, const Cond *second)
{
    Arena *a = x->arena;
    const Cond *c;
    if (first == second)
        c = first;
    else if (first->kind == COND_TRUE)
        c = cond_or(a, cond, second);
    else if (second->kind == COND_FALSE)
        c = cond_and(a, cond, first);
    else if (second->kind == COND_TRUE)
        c = cond_or(a, cond_not(a, cond), first);
    else
        c = cond_or(a, cond_and(a, cond, first), cond_and(a, cond_not(a, cond), second));
    return c->size > MAX_CONDITION_SIZE ? symbolic_unknown_cond(x) : c;
}

const Cond *symbolic_truth(Execution *x, const Symbolic *t)
{
    if (t->kind == SYMBOLIC_TEST)
        return t->cond;
    if (t->kind == SYMBOLIC_CHOICE && execution_step(x))
        return symbolic_either(x, t->cond, symbolic_truth(x, t->first),
                               symbolic_truth(x, t->second));
    const HExpr *yes = symbolic_number(x, hir_type(x->program, HT_BOOL), 1)->constant;
    return symbolic_satisfies(x, t, (Cond){.kind = COND_COMPARE, .op = HB_EQ, .constant = yes});
}

const Cond *symbolic_satisfies(Execution *x, const Symbolic *subject, Cond atom)
{
    atom.rule = x->rule;
    if (subject->kind == SYMBOLIC_PART) {
        atom.part = subject->part;
        return cond_new(x->arena, atom);
    }
    if (subject->kind == SYMBOLIC_CHOICE && execution_step(x))
        return symbolic_either(x, subject->cond, symbolic_satisfies(x, subject->first, atom),
                               symbolic_satisfies(x, subject->second, atom));
    if (subject->kind == SYMBOLIC_MAKE && atom.kind == COND_CASE)
        return cond_bool(subject->constant->make.case_ == atom.number);
    if (subject->kind != SYMBOLIC_CONSTANT)
        return symbolic_unknown_cond(x);
    Part whole = {.type = subject->constant->type};
    atom.part = &whole;
    Verdict verdict = cond_verdict(&atom, &whole, subject->constant);
    return verdict == VERDICT_UNKNOWN ? symbolic_unknown_cond(x)
                                      : cond_bool(verdict == VERDICT_YES);
}

static bool is_equality(HBinary op)
{
    return op == HB_EQ || op == HB_NE;
}

/* Returns `equal` for HB_EQ, and its negation for HB_NE. */
static const Cond *equality(Execution *x, HBinary op, const Cond *equal)
{
    return op == HB_EQ ? equal : cond_not(x->arena, equal);
}

static const Cond *compare_length(Execution *x, const Symbolic *of, HBinary op, uint64_t length)
{
    bool of_chars = of->kind == SYMBOLIC_CHARS;
    Cond atom = {.kind = of_chars ? COND_CHAR_COUNT : COND_LENGTH, .op = op, .number = length};
    return symbolic_satisfies(x, of_chars ? of->first : of, atom);
}

static const Cond *compare_position(Execution *x, const Symbolic *position, HBinary op, int64_t n)
{
    if ((op == HB_GE && n == 0) || ((op == HB_GT || op == HB_NE) && n == -1))
        return position->cond;
    if ((op == HB_LT && n == 0) || ((op == HB_LE || op == HB_EQ) && n == -1))
        return cond_not(x->arena, position->cond);
    return symbolic_unknown_cond(x);
}

static const Cond *compare_to_constant(Execution *x, const Symbolic *a, HBinary op, const HExpr *b)
{
    if (b->kind == HX_STRING && !is_equality(op))
        return symbolic_unknown_cond(x);
    if (b->kind == HX_STRING && !b->str.len)
        return compare_length(x, a, op, 0);
    if (a->kind == SYMBOLIC_LENGTH)
        return compare_length(x, a->first, op, b->bits);
    if (a->kind == SYMBOLIC_POSITION)
        return compare_position(x, a, op, (int64_t)b->bits);
    if (a->kind == SYMBOLIC_REMAINDER && is_equality(op) && b->bits == 0) {
        Cond atom = {.kind = COND_MULTIPLE, .number = a->second->constant->bits};
        return equality(x, op, symbolic_satisfies(x, a->first, atom));
    }
    return symbolic_satisfies(x, a, (Cond){.kind = COND_COMPARE, .op = op, .constant = b});
}

/* `a` is a SYMBOLIC_PART or a SYMBOLIC_MAKE. */
static const Symbolic *operand_of(Execution *x, const Symbolic *a, uint32_t case_, uint32_t index)
{
    if (a->kind == SYMBOLIC_MAKE)
        return a->items[index];
    Part *part = part_child(x->arena, a->part, HIR_PAYLOAD(case_, index));
    return symbolic_new(x, (Symbolic){.kind = SYMBOLIC_PART, .part = part});
}

static const Cond *compare_to_made(Execution *x, const Symbolic *a, HBinary op, const Symbolic *b)
{
    const HExpr *made = b->constant;
    uint32_t count = made->make.args.len, case_ = made->make.case_;
    if (a->kind != SYMBOLIC_PART && a->kind != SYMBOLIC_MAKE)
        return symbolic_unknown_cond(x);
    if (made->kind == HX_RECORD && count == 1)
        return symbolic_compare(x, operand_of(x, a, 0, 0), op, b->items[0]);
    if (!is_equality(op))
        return symbolic_unknown_cond(x);
    if (made->kind == HX_LIST || made->kind == HX_MAP)
        return count ? symbolic_unknown_cond(x) : compare_length(x, a, op, 0);
    const Cond *equal = made->kind == HX_RECORD
                            ? cond_bool(true)
                            : symbolic_satisfies(x, a, (Cond){.kind = COND_CASE, .number = case_});
    for (uint32_t i = 0; i < count && equal->kind != COND_FALSE; i++) {
        const Cond *one = symbolic_compare(x, operand_of(x, a, case_, i), HB_EQ, b->items[i]);
        equal = symbolic_either(x, equal, one, cond_bool(false));
    }
    return equality(x, op, equal);
}

/* Whether the terms are `list.to_set().len()` and `list.len()`. */
static bool are_unique_lengths(const Symbolic *a, const Symbolic *b)
{
    return a->kind == SYMBOLIC_LENGTH && b->kind == SYMBOLIC_LENGTH &&
           a->first->kind == SYMBOLIC_DISTINCT && b->first->kind == SYMBOLIC_PART &&
           a->first->part == b->first->part;
}

static bool is_bool(const Symbolic *t)
{
    return t->kind == SYMBOLIC_TEST || (t->kind == SYMBOLIC_PART && t->part->type->kind == HT_BOOL);
}

/* Ranks the terms that belong on the right of a comparison. */
static int constancy(const Symbolic *t)
{
    return t->kind == SYMBOLIC_CHOICE ? 2
                                      : t->kind == SYMBOLIC_CONSTANT || t->kind == SYMBOLIC_MAKE;
}

const Cond *symbolic_compare(Execution *x, const Symbolic *a, HBinary op, const Symbolic *b)
{
    static const HBinary mirrored[] = {[HB_EQ] = HB_EQ, [HB_NE] = HB_NE, [HB_LT] = HB_GT,
                                       [HB_LE] = HB_GE, [HB_GT] = HB_LT, [HB_GE] = HB_LE};
    if (!execution_step(x))
        return symbolic_unknown_cond(x);
    if (constancy(a) > constancy(b) || are_unique_lengths(b, a))
        return symbolic_compare(x, b, mirrored[op], a);
    if (b->kind == SYMBOLIC_CHOICE)
        return symbolic_either(x, b->cond, symbolic_compare(x, a, op, b->first),
                               symbolic_compare(x, a, op, b->second));
    if (b->kind == SYMBOLIC_CONSTANT)
        return compare_to_constant(x, a, op, b->constant);
    if (b->kind == SYMBOLIC_MAKE)
        return compare_to_made(x, a, op, b);
    if (is_equality(op) && are_unique_lengths(a, b))
        return equality(x, op, symbolic_satisfies(x, b->first, (Cond){.kind = COND_UNIQUE}));
    if (!is_equality(op) || !is_bool(b))
        return symbolic_unknown_cond(x);
    const Cond *right = symbolic_truth(x, b);
    return equality(x, op,
                    symbolic_either(x, symbolic_truth(x, a), right, cond_not(x->arena, right)));
}

static const Cond *is_listed(Execution *x, const Symbolic *list, const Symbolic *item)
{
    const Cond *found = cond_bool(false);
    const HExpr *made = list->constant;
    for (uint32_t i = 0; i < made->make.args.len; i += made->kind == HX_MAP ? 2 : 1)
        found = symbolic_either(x, found, cond_bool(true),
                                symbolic_compare(x, item, HB_EQ, list->items[i]));
    return found;
}

static const Cond *has_key(Execution *x, const Symbolic *map, const Symbolic *key)
{
    if (json_named(map->part->type->key)->kind != HT_STRING)
        return symbolic_unknown_cond(x);
    while (key->kind == SYMBOLIC_MAKE)
        key = key->items[0];
    if (key->kind != SYMBOLIC_CONSTANT)
        return symbolic_unknown_cond(x);
    return symbolic_satisfies(x, map, (Cond){.kind = COND_HAS_KEY, .constant = key->constant});
}

const Cond *symbolic_contains(Execution *x, const Symbolic *collection, const Symbolic *item)
{
    if (collection->kind == SYMBOLIC_MAKE)
        return is_listed(x, collection, item);
    if (collection->kind != SYMBOLIC_PART || !symbolic_is_constant(item))
        return symbolic_unknown_cond(x);
    if (collection->part->type->kind == HT_MAP)
        return has_key(x, collection, item);
    const Cond *differs = symbolic_compare(x, operand_of(x, collection, 0, PART_ITEM), HB_NE, item);
    Cond absent = {.kind = COND_ALL, .left = differs};
    return cond_not(x->arena, symbolic_satisfies(x, collection, absent));
}
