/* Compares the type parameters of functions, genes and traits. */
#include "breaking/inner.h"

#include "sema/tools.h"

/* Returns `needs` (a set of TypeNeed) together with the requirements that follow from it. */
static uint32_t implied_needs(uint32_t needs)
{
    if (needs & (NEED_INT | NEED_FLOAT))
        needs |= NEED_NUMBER;
    if (needs & NEED_INT)
        needs |= NEED_KEY;
    if (needs & NEED_NUMBER)
        needs |= NEED_NUM | NEED_DEFAULT | NEED_ZERO | NEED_PARSE;
    if (needs & NEED_NUM)
        needs |= NEED_COMPARE;
    if (needs & NEED_COMPARE)
        needs |= NEED_SHOW;
    if (needs & (NEED_SHOW | NEED_KEY | NEED_EQ | NEED_ORD))
        needs |= NEED_EQ | NEED_ORD;
    return needs;
}

/* Returns the first bound of `of` that `other` does not have, or NULL. `of_is_old` says which of
   the two belongs to the old version. */
static const Type *extra_bound(const Comparison *c, const TypeParamInfo *of,
                               const TypeParamInfo *other, bool of_is_old)
{
    for (uint32_t i = 0; i < of->bounds.len; i++) {
        const Type *t = of->bounds.data[i];
        bool found = false;
        for (uint32_t k = 0; k < other->bounds.len && !found; k++)
            found = of_is_old ? same_type(c, t, other->bounds.data[k])
                              : same_type(c, other->bounds.data[k], t);
        if (!found)
            return t;
    }
    return NULL;
}

/* Checks whether the type parameter `new` has a requirement that `old` did not have. Returns a
   diagnostic note about the first such requirement, or NULL. A requirement is a trait bound, or an
   operation that the generic code applies to the type. */
static const char *new_requirement(const Comparison *c, const Def *old, const Def *new)
{
    Arena *a = c->session->arena;
    const Type *bound = extra_bound(c, new->typaram, old->typaram, false);
    if (bound)
        return arena_printf(a, "`%s` must now implement `%s`", new->name->text,
                            bound->def->name->text);
    uint32_t added = new->typaram->needs & ~implied_needs(old->typaram->needs);
    if (added)
        return arena_printf(a, "the code now requires that values of `%s` %s", new->name->text,
                            sema_need_text(added & -added));
    return NULL;
}

void compare_type_param(Comparison *c, const Def *owner, const Def *old, const Def *new)
{
    const Cause cause = {.note = new_requirement(c, old, new)};
    bool in_trait = owner->kind == DEF_FUN && owner->parent && owner->parent->kind == DEF_TRAIT;
    if (cause.note)
        change_through(c, CHANGE_BOUND_ADDED, owner->name, old->span, new->span, &cause);
    else if (in_trait && extra_bound(c, old->typaram, new->typaram, true))
        change(c, CHANGE_BOUND_REMOVED, owner->name, old->span, new->span, NULL);
    const TypeExpr *was = old->typaram->value, *is = new->typaram->value;
    if (was && !(is && same_type(c, was->type, is->type)))
        change(c, CHANGE_TYPE_DEFAULT, owner->name, was->span, is ? is->span : new->span, NULL);
}

bool compare_type_params(Comparison *c, const Def *old, const Def *new)
{
    const Type *a = old->kind == DEF_TRAIT ? old->trait->type : old->info->type;
    const Type *b = new->kind == DEF_TRAIT ? new->trait->type : new->info->type;
    if (a->args.len != b->args.len) {
        change(c, CHANGE_PARAMETERS, new->name, old->span, new->span, NULL);
        return false;
    }
    for (uint32_t i = 0; i < a->args.len; i++)
        compare_type_param(c, new, a->args.data[i]->def, b->args.data[i]->def);
    return true;
}
