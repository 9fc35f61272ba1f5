#include "breaking/inner.h"

static bool same_module(const Comparison *c, const Module *a, const Module *b)
{
    return a == b || (a && b && a->name == b->name) || (a == c->old_module && b == c->new_module);
}

/* Returns the index of a type parameter in its declaration. Type parameters are compared by index,
   so renaming one is not a change. */
static uint32_t position(const Def *param)
{
    const Def *owner = param->parent;
    uint32_t i = 0;
    if (owner && owner->kind == DEF_FUN) {
        while (i < owner->fun->tparams.len && owner->fun->tparams.data[i] != param)
            i++;
    } else if (owner && (owner->kind == DEF_TRAIT || owner->info)) {
        const Type *t = owner->kind == DEF_TRAIT ? owner->trait->type : owner->info->type;
        while (i < t->args.len && t->args.data[i]->def != param)
            i++;
        if (i == t->args.len)
            i = UINT32_MAX; /* Self: a fixed index, whatever the number of parameters */
    }
    return i;
}

bool same_def(const Comparison *c, const Def *a, const Def *b)
{
    if (!a || !b)
        return a == b;
    if (a->kind == DEF_TYPARAM && b->kind == DEF_TYPARAM)
        return position(a) == position(b);
    bool is_member = a->parent && a->parent->kind != DEF_MODULE;
    if (is_member)
        return a->name == b->name && same_def(c, a->parent, b->parent);
    bool parents =
        !a->parent || !b->parent ? a->parent == b->parent : same_def(c, a->parent, b->parent);
    return (a->name == b->name && parents && same_module(c, a->module, b->module)) ||
           (a->module && counterpart(c, a) == b);
}

bool same_type(const Comparison *c, const Type *a, const Type *b)
{
    if (!a || !b)
        return a == b;
    if (a->kind != b->kind || a->args.len != b->args.len || a->mut_mask != b->mut_mask ||
        !same_def(c, a->def, b->def) || !same_type(c, a->result, b->result))
        return false;
    for (uint32_t i = 0; i < a->args.len; i++)
        if (!same_type(c, a->args.data[i], b->args.data[i]))
            return false;
    return true;
}
