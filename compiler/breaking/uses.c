/* Finds the uses of a type in which a change has consequences for the JSON around it. */
#include "breaking/wire.h"

/* Limits the search through generic types that instantiate themselves with ever larger types. */
enum { MAX_TYPES = 100000 };

typedef struct Use {
    Type *type;
    unsigned places; /* TypePlace bits */
} Use;

typedef struct Search {
    const Program *program;
    VEC(Use) uses;
    Map seen; /* the set of the elements of `uses` */
} Search;

static void add(Search *s, Type *t, unsigned places)
{
    _Static_assert(PLACE_ANY < sizeof(Type), "keys are distinct");
    Arena *a = s->program->session->arena;
    if (t && !map_put(a, &s->seen, map_key(t) + places, t))
        vec_push(a, &s->uses, ((Use){t, places}));
}

static unsigned first_argument_places(const Type *t)
{
    if (t->kind == TY_MAP)
        return PLACE_MAP_KEY | PLACE_UNIQUE;
    return t->kind == TY_SET ? PLACE_UNIQUE : t->kind == TY_OPTION ? PLACE_OPTION : 0;
}

static void add_selectors(Search *s, Type *owner, const FieldInfo *fields, uint32_t n)
{
    const FieldInfo *earlier = NULL;
    for (const FieldInfo *f = fields; n--; f++) {
        if (f->json_rest && earlier)
            add(s, sema_member_type(s->program->types, owner, earlier->type)->args.data[0],
                PLACE_SELECTOR);
        earlier = f->json_rest ? f : earlier;
    }
}

static void add_parts(Search *s, Use u)
{
    const Program *p = s->program;
    Type *t = u.type;
    const unsigned inside = u.places & PLACE_UNIQUE;
    const TypeInfo *info = sema_info(t);
    const EnumInfo *e = t->kind == TY_ENUM ? sema_enum(p, t) : NULL;
    for (uint32_t i = 0; i < t->args.len; i++)
        add(s, t->args.data[i], inside | (i ? 0 : first_argument_places(t)));
    add(s, t->result, inside);
    add(s, named_inner(p, t), u.places);
    for (uint32_t i = 0; info && i < info->fields.len; i++)
        if (info->fields.data[i].type)
            add(s, sema_member_type(p->types, t, info->fields.data[i].type), inside);
    if (info)
        add_selectors(s, t, info->fields.data, info->fields.len);
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        add_selectors(s, t, e->variants.data[i].fields.data, e->variants.data[i].fields.len);
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        for (uint32_t k = 0; k < e->variants.data[i].fields.len; k++)
            add(s, sema_payload_type(p, t, &e->variants.data[i], k), inside);
}

static void add_declaration(Search *s, const Def *d)
{
    if (d->kind == DEF_FUN) {
        add(s, d->fun->type, 0);
    } else if (d->kind == DEF_GENE || d->kind == DEF_SYSTEM) {
        add(s, d->type, 0);
        for (uint32_t i = 0; i < d->info->methods.len; i++)
            add_declaration(s, d->info->methods.data[i]);
    }
}

unsigned type_places(const Program *p, const Def *d)
{
    Search s = {.program = p};
    unsigned places = 0;
    for (uint32_t i = 0; i < p->modules.len; i++)
        for (uint32_t k = 0; !p->modules.data[i]->is_std && k < p->modules.data[i]->defs.len; k++)
            add_declaration(&s, p->modules.data[i]->defs.data[k]);
    for (uint32_t i = 0; i < s.uses.len; i++) { /* worklist: grows during the loop */
        if (i == MAX_TYPES)
            return PLACE_ANY;
        places |= s.uses.data[i].type->def == d ? s.uses.data[i].places : 0;
        add_parts(&s, s.uses.data[i]);
    }
    return places;
}

void compare_containers(const Comparison *c, Type *old, Type *new, Sym name, Span was, Span is)
{
    if (is_object_key(c->before, old) != is_object_key(c->after, new) &&
        type_places(c->before, old->def) & PLACE_MAP_KEY)
        change(c, CHANGE_MAP_FORM, name, was, is, NULL);
    if (needs_some(c->before, old) != needs_some(c->after, new) &&
        type_places(c->before, old->def) & PLACE_OPTION)
        change(c, CHANGE_OPTION_FORM, name, was, is, NULL);
    if (named_inner(c->before, old) && named_inner(c->after, new) &&
        is_object_key(c->before, old) && wire_genes(c, old->def, new->def) &&
        type_places(c->before, old->def) & PLACE_SELECTOR)
        change(c, CHANGE_KEY_SELECTION, name, was, is, NULL);
}
