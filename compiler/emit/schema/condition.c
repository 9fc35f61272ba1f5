/* Builds and simplifies conditions. */
#include "emit/schema/condition.h"

#include <assert.h>

Part *part_root(Arena *a, const HType *type)
{
    Part *root = ARENA_NEW(a, Part);
    root->type = type;
    return root;
}

static const HType *type_after(const HType *t, uint64_t step)
{
    if (t->kind == HT_RECORD)
        return t->fields.data[step].type;
    if (t->kind == HT_VARIANT)
        return t->cases.data[step >> 32].fields.data[(uint32_t)step].type;
    assert(step == PART_ITEM || t->kind == HT_MAP);
    return step == PART_ITEM ? t->elem : t->key;
}

Part *part_child(Arena *a, Part *parent, uint64_t step)
{
    for (uint32_t i = 0; i < parent->children.len; i++)
        if (parent->children.data[i]->step == step)
            return parent->children.data[i];
    Part *child = part_root(a, type_after(parent->type, step));
    child->parent = parent;
    child->step = step;
    vec_push(a, &parent->children, child);
    return child;
}

bool part_is_within(const Part *part, const Part *whole)
{
    while (part && part != whole)
        part = part->parent;
    return part != NULL;
}

const Cond *cond_bool(bool value)
{
    static const Cond yes = {.kind = COND_TRUE}, no = {.kind = COND_FALSE};
    return value ? &yes : &no;
}

const Cond *cond_new(Arena *a, Cond cond)
{
    Cond *c = ARENA_NEW(a, Cond);
    *c = cond;
    c->size = (c->left ? c->left->size + 1 : 0) + (c->right ? c->right->size + 1 : 0);
    return c;
}

static const Cond *join(Arena *a, CondKind kind, const Cond *left, const Cond *right)
{
    CondKind neutral = kind == COND_AND ? COND_TRUE : COND_FALSE;
    CondKind decisive = kind == COND_AND ? COND_FALSE : COND_TRUE;
    if (left->kind == decisive || right->kind == neutral)
        return left;
    if (right->kind == decisive || left->kind == neutral)
        return right;
    return cond_new(a, (Cond){.kind = kind, .left = left, .right = right});
}

const Cond *cond_and(Arena *a, const Cond *left, const Cond *right)
{
    return join(a, COND_AND, left, right);
}

const Cond *cond_or(Arena *a, const Cond *left, const Cond *right)
{
    return join(a, COND_OR, left, right);
}

static bool is_connective(const Cond *c)
{
    return c->kind == COND_AND || c->kind == COND_OR;
}

const Cond *cond_not(Arena *a, const Cond *c)
{
    if (c->kind == COND_TRUE || c->kind == COND_FALSE)
        return cond_bool(c->kind == COND_FALSE);
    if (is_connective(c))
        return join(a, c->kind == COND_AND ? COND_OR : COND_AND, cond_not(a, c->left),
                    cond_not(a, c->right));
    Cond opposite = *c;
    opposite.negated = !c->negated;
    return cond_new(a, opposite);
}

static void collect_operands(Arena *a, const Cond *c, CondKind kind, Conds *all)
{
    if (c->kind == kind) {
        collect_operands(a, c->left, kind, all);
        collect_operands(a, c->right, kind, all);
    } else if (c != cond_bool(kind == COND_AND)) {
        vec_push(a, all, c);
    }
}

Conds cond_operands(Arena *a, const Cond *c, CondKind kind)
{
    assert(kind == COND_AND || kind == COND_OR);
    Conds all = {0};
    collect_operands(a, c, kind, &all);
    return all;
}

HBinary cond_operator(const Cond *c)
{
    static const HBinary opposite[] = {[HB_EQ] = HB_NE, [HB_NE] = HB_EQ, [HB_LT] = HB_GE,
                                       [HB_LE] = HB_GT, [HB_GT] = HB_LE, [HB_GE] = HB_LT};
    assert(c->op >= HB_EQ);
    return c->negated ? opposite[c->op] : c->op;
}

bool cond_is_within(const Cond *c, const Part *whole)
{
    if (is_connective(c))
        return cond_is_within(c->left, whole) && cond_is_within(c->right, whole);
    return part_is_within(c->part, whole);
}

/* Does not enter COND_ALL, where the same Part may stand for another element. */
const Cond *cond_assume(Arena *a, const Cond *c, const Part *part, uint32_t index)
{
    if (is_connective(c))
        return join(a, c->kind, cond_assume(a, c->left, part, index),
                    cond_assume(a, c->right, part, index));
    if (c->kind == COND_CASE && c->part == part)
        return cond_bool((c->number == index) != c->negated);
    return c;
}

void cond_drop(const Cond *c)
{
    if (is_connective(c)) {
        cond_drop(c->left);
        cond_drop(c->right);
    } else if (c->rule) {
        c->rule->unchecked = true;
    }
}
