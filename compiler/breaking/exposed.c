/* Compares the types that a module exposes without exporting them: the private types and the types
   of dependencies that occur in its public fields and signatures. */
#include "breaking/inner.h"

typedef struct Search {
    const Comparison *c;
    Defs found;
    Map seen; /* the set of the elements of `found` */
} Search;

static void add(Search *s, const Def *d)
{
    if (map_get(&s->seen, map_key(d)))
        return;
    map_put(s->c->session->arena, &s->seen, map_key(d), (void *)d);
    vec_push(s->c->session->arena, &s->found, d);
}

static void add_type(Search *s, const Type *t)
{
    if (!t)
        return;
    for (uint32_t i = 0; i < t->args.len; i++)
        add_type(s, t->args.data[i]);
    add_type(s, t->result);
    const Def *d = t->def && t->def->kind == DEF_ENUM ? t->def->parent : t->def;
    if (d && (d->kind == DEF_GENE || d->kind == DEF_SYSTEM) && !is_compared_separately(s->c, d))
        add(s, d);
}

static void add_payloads(Search *s, const EnumInfo *e)
{
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        for (uint32_t k = 0; k < e->variants.data[i].fields.len; k++)
            add_type(s, e->variants.data[i].fields.data[k].type);
}

static void add_fields(Search *s, const TypeInfo *info, bool private_too)
{
    for (uint32_t i = 0; i < info->fields.len; i++) {
        const FieldInfo *f = &info->fields.data[i];
        if (!private_too && f->def && f->def->is_private)
            continue;
        if (f->inline_enum)
            add_payloads(s, f->inline_enum);
        else
            add_type(s, field_type(s->c->before, info, f));
    }
    add_payloads(s, info->enumeration);
}

/* Adds the types whose values other modules can obtain from `d` or pass to it. */
static void add_interface(Search *s, const Def *d)
{
    if (d->is_private)
        return;
    if (d->kind == DEF_FUN) {
        add_type(s, d->fun->type);
    } else if (d->kind == DEF_CONST) {
        add_type(s, d->constant->type);
    } else if (d->kind == DEF_TRAIT) {
        for (uint32_t i = 0; i < d->trait->methods.len; i++)
            add_interface(s, d->trait->methods.data[i]);
    } else if (d->kind == DEF_GENE || d->kind == DEF_SYSTEM) {
        add_fields(s, d->info, false);
        for (uint32_t i = 0; i < d->info->methods.len; i++)
            add_interface(s, d->info->methods.data[i]);
        for (uint32_t i = 0; i < d->info->consts.len; i++)
            add_interface(s, d->info->consts.data[i]);
    }
}

void compare_exposed(Comparison *c, const Defs *roots)
{
    Search s = {.c = c};
    for (uint32_t i = 0; i < roots->len; i++)
        add(&s, roots->data[i]);
    const uint32_t first = s.found.len;
    for (uint32_t i = 0; i < s.found.len; i++) /* worklist: grows during the loop */
        add_interface(&s, s.found.data[i]);
    /* The types found from here on occur only in private fields, so they matter only for stored
       data. */
    const uint32_t first_hidden = s.found.len;
    for (uint32_t i = 0; i < s.found.len; i++)
        if (s.found.data[i]->kind == DEF_GENE || s.found.data[i]->kind == DEF_SYSTEM)
            add_fields(&s, s.found.data[i]->info, true);
    for (uint32_t i = first; i < s.found.len; i++) {
        const Def *old = s.found.data[i], *new = counterpart(c, old);
        c->counts = i < first_hidden ? SOURCE | WIRE : WIRE;
        if (old->is_pub)
            c->counts |= ABI;
        /* Skip a type that has no counterpart in the new version: the field or signature that used
           it has already been reported. */
        if (new && (new->kind == DEF_GENE || new->kind == DEF_SYSTEM))
            compare_genes(c, old, new);
    }
    c->counts = EVERYTHING;
}
