/* Pairs the members of two versions of a type, including those that were renamed only in DOL. */
#include "breaking/wire.h"

#include <string.h>

/* Returns the element of info->fields with that name, or NULL. For an inherited field, Def.field
   belongs to the parent, where the field may have another index. */
static const FieldInfo *field_named(const TypeInfo *info, Sym name)
{
    const Def *d = map_get(&info->members, map_key(name));
    if (!d || d->kind != DEF_FIELD)
        return NULL;
    for (uint32_t i = 0; info->extends && i < info->fields.len; i++)
        if (info->fields.data[i].name == name)
            return &info->fields.data[i];
    return d->field;
}

const FieldInfo *field_counterpart(const TypeInfo *from, const FieldInfo *f, const TypeInfo *to)
{
    const FieldInfo *same = field_named(to, f->name);
    for (uint32_t i = 0; !same && i < to->fields.len; i++)
        if (same_key(f, &to->fields.data[i]) && !field_named(from, to->fields.data[i].name))
            same = &to->fields.data[i];
    return same;
}

JsonForm enum_form(const EnumInfo *e)
{
    return e->def->kind == DEF_GENE ? e->def->info->json : (JsonForm){0};
}

const VariantInfo *variant_counterpart(const EnumInfo *from, const VariantInfo *v,
                                       const EnumInfo *to)
{
    const VariantInfo *same = find_variant(to, v->name);
    for (uint32_t i = 0; !same && i < to->variants.len; i++) {
        const VariantInfo *w = &to->variants.data[i];
        const char *a = written_name(v), *b = written_name(w);
        /* Variants that have no name in JSON are paired by position. */
        if ((a && b ? strcmp(a, b) == 0 : a == b && v->index == i) && !find_variant(from, w->name))
            same = w;
    }
    return same;
}

static void add_rename(Comparison *c, Sym old, const Def *new)
{
    if (new &&new->name != old)
        map_put(c->session->arena, c->renames, map_key(new), (void *)(uintptr_t)old);
}

static void find_renamed_variants(Comparison *c, const EnumInfo *old, const EnumInfo *new)
{
    for (uint32_t i = 0; old && new &&i < old->variants.len; i++) {
        const VariantInfo *v = &old->variants.data[i], *w = variant_counterpart(old, v, new);
        if (w)
            add_rename(c, v->name, w->def);
    }
}

static void find_renamed_members(Comparison *c, const TypeInfo *old, const TypeInfo *new)
{
    for (uint32_t i = 0; i < old->fields.len; i++) {
        const FieldInfo *f = &old->fields.data[i], *g = field_counterpart(old, f, new);
        if (!g)
            continue;
        add_rename(c, f->name, g->def);
        find_renamed_variants(c, f->inline_enum, g->inline_enum);
    }
    find_renamed_variants(c, old->enumeration, new->enumeration);
}

void find_renames(Comparison *c)
{
    for (uint32_t i = 0; i < c->old_module->defs.len; i++) {
        const Def *old = c->old_module->defs.data[i];
        const Def *new =
            old->kind == DEF_GENE || old->kind == DEF_SYSTEM ? counterpart(c, old) : NULL;
        if (new &&new->kind == old->kind &&new->info->kind == old->info->kind)
            find_renamed_members(c, old->info, new->info);
    }
}
