/* Describes what the values of a type look like in JSON. */
#include "breaking/wire.h"

#include "hir/json_type.h"

#include <string.h>

/* ---- named types and keys ---- */

Type *named_inner(const Program *p, Type *t)
{
    const TypeInfo *info = sema_info(t);
    if (!info || info->kind != GENE_NAMED || sema_is_json(t->def))
        return NULL;
    return sema_member_type(p->types, t, info->fields.data[0].type);
}

Type *underlying(const Program *p, Type *t)
{
    for (Type *inner; (inner = named_inner(p, t));)
        t = inner;
    return t;
}

bool needs_some(const Program *p, Type *t)
{
    t = underlying(p, t);
    return t->kind == TY_UNIT || t->kind == TY_OPTION;
}

bool is_plain_enum(const Program *p, Type *t)
{
    const EnumInfo *e = t->kind == TY_ENUM ? sema_enum(p, t) : NULL;
    for (uint32_t i = 0; e && i < e->variants.len; i++)
        if (e->variants.data[i].fields.len)
            return false;
    return e && !enum_form(e).tag;
}

bool is_object_key(const Program *p, Type *t)
{
    t = underlying(p, t);
    return type_is_int(t) || t->kind == TY_STRING || is_plain_enum(p, t);
}

bool same_key(const FieldInfo *f, const FieldInfo *g)
{
    if (f->json_rest || g->json_rest)
        return f->json_rest == g->json_rest && f->json_rest_rank == g->json_rest_rank;
    return strcmp(sema_json_key(f), sema_json_key(g)) == 0;
}

/* ---- variants ---- */

static bool same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

const char *written_name(const VariantInfo *v)
{
    return v->fields.len && enum_form(v->owner).untagged ? NULL : sema_json_variant(v);
}

bool same_written_name(const VariantInfo *v, const VariantInfo *w)
{
    return same_text(written_name(v), written_name(w));
}

bool same_tagging(const VariantInfo *v, const VariantInfo *w)
{
    const JsonForm a = enum_form(v->owner), b = enum_form(w->owner);
    return same_text(a.tag, b.tag) &&
           (a.untagged == b.untagged || (!v->fields.len && !w->fields.len));
}

static Type **payload_types(Case k)
{
    Type **types = ARENA_ARRAY(k.program->session->arena, Type *, k.variant->fields.len + 1);
    for (uint32_t i = 0; i < k.variant->fields.len; i++)
        types[i] = sema_payload_type(k.program, k.type, k.variant, i);
    return types;
}

Type *case_payload(Case k)
{
    uint32_t n = k.variant->is_tuple ? k.variant->fields.len : 0;
    if (n <= 1)
        return n ? sema_payload_type(k.program, k.type, k.variant, 0) : NULL;
    return type_make(k.program->types, TY_TUPLE, NULL, payload_types(k), n);
}

/* ---- objects ---- */

static void find_rest(Object *o)
{
    for (uint32_t i = 0; i < o->count; i++)
        if (o->fields[i].json_rest) {
            o->has_several_rests = o->rest != NULL;
            o->rest = o->types[i];
        }
}

bool object_of_type(const Program *p, Type *t, Object *o)
{
    const TypeInfo *info = sema_info(t);
    if (!info || info->kind != GENE_RECORD)
        return false;
    *o = (Object){.fields = info->fields.data,
                  .types = ARENA_ARRAY(p->session->arena, Type *, info->fields.len + 1),
                  .count = info->fields.len,
                  .gene = info,
                  .owner = t->def,
                  .open = info->json.open,
                  .omit_none = info->json.omit_none};
    for (uint32_t i = 0; i < o->count; i++) {
        Type *declared = o->fields[i].type;
        o->types[i] =
            declared ? sema_member_type(p->types, t, declared) : type_basic(p->types, TY_UNKNOWN);
    }
    find_rest(o);
    return true;
}

bool object_of_case(Case k, Object *o)
{
    const JsonForm form = enum_form(k.variant->owner);
    Type *payload = case_payload(k);
    if (payload) {
        if (!object_of_type(k.program, payload, o))
            return false;
        o->open |= form.tag && form.open;
        return true;
    }
    *o = (Object){.fields = k.variant->fields.data,
                  .types = payload_types(k),
                  .count = k.variant->fields.len,
                  .owner = k.type->def,
                  .open = form.open,
                  .omit_none = form.omit_none};
    find_rest(o);
    return o->count || form.tag;
}

uint32_t object_find(const Object *o, const FieldInfo *f)
{
    if (f->index < o->count && same_key(&o->fields[f->index], f))
        return f->index;
    uint32_t i = 0;
    while (i < o->count && !same_key(&o->fields[i], f))
        i++;
    return i;
}

bool object_takes_anything(const Object *o)
{
    if (!o->rest)
        return o->open;
    return !o->has_several_rests && o->rest->args.data[0]->kind == TY_STRING &&
           sema_is_json(o->rest->args.data[1]->def);
}

bool is_omitted(bool omit_none, const FieldInfo *f)
{
    return omit_none && has_default(f) && !(f->decl && f->decl->value);
}

/* ---- the types of JSON ---- */

static unsigned unseen_type_kinds(const Program *p, Map *seen, Type *t);

static unsigned unseen_case_kinds(Case k, Map *seen)
{
    Type *payload = case_payload(k);
    if (payload)
        return unseen_type_kinds(k.program, seen, payload);
    return k.variant->fields.len ? JSON_KINDS_OBJECT : JSON_KINDS_STRING;
}

/* An enumeration in `seen` adds nothing, because its JSON types are already in the result. Visiting
   it again would take exponential time. */
static unsigned enum_kinds(const Program *p, Map *seen, Type *t)
{
    if (map_put(p->session->arena, seen, map_key(t), t))
        return 0;
    const EnumInfo *e = sema_enum(p, t);
    const JsonForm form = enum_form(e);
    unsigned kinds = 0;
    for (uint32_t i = 0; i < e->variants.len; i++) {
        const VariantInfo *v = &e->variants.data[i];
        bool is_bare = form.untagged || (!form.tag && !v->fields.len);
        kinds |= is_bare ? unseen_case_kinds((Case){p, t, v}, seen) : JSON_KINDS_OBJECT;
    }
    return kinds;
}

static unsigned unseen_type_kinds(const Program *p, Map *seen, Type *t)
{
    t = underlying(p, t);
    if (t->kind >= TY_I8 && t->kind <= TY_F64)
        return JSON_KINDS_NUMBER;
    switch ((int)t->kind) {
    case TY_UNIT: return JSON_KINDS_NULL;
    case TY_BOOL: return JSON_KINDS_BOOLEAN;
    case TY_CHAR:
    case TY_STRING: return JSON_KINDS_STRING;
    case TY_LIST:
    case TY_SET:
    case TY_TUPLE: return JSON_KINDS_ARRAY;
    case TY_MAP:
        return is_object_key(p, t->args.data[0]) ? JSON_KINDS_OBJECT
                                                 : JSON_KINDS_OBJECT | JSON_KINDS_ARRAY;
    case TY_OPTION:
        return JSON_KINDS_NULL |
               (needs_some(p, t->args.data[0]) ? (unsigned)JSON_KINDS_OBJECT
                                               : unseen_type_kinds(p, seen, t->args.data[0]));
    case TY_ENUM: return enum_kinds(p, seen, t);
    /* Of the prelude's genes, Json has every JSON type, and the times are also read from strings.
     */
    case TY_GENE: return t->def->module->is_std ? JSON_KINDS_ANY : JSON_KINDS_OBJECT;
    default: return JSON_KINDS_ANY;
    }
}

unsigned type_kinds(const Program *p, Type *t)
{
    return unseen_type_kinds(p, &(Map){0}, t);
}

unsigned case_kinds(Case k)
{
    return unseen_case_kinds(k, &(Map){0});
}

/* ---- variants that cannot be confused ---- */

/* Inside an object, readers also accept a string for a 64-bit integer or a float. */
static unsigned member_kinds(const Program *p, Type *t)
{
    unsigned kinds = type_kinds(p, t);
    return kinds & JSON_KINDS_NUMBER ? kinds | JSON_KINDS_STRING : kinds;
}

static bool types_are_disjoint(const Program *p, Type *a, const Program *q, Type *b)
{
    if (!is_plain_enum(p, a) || !is_plain_enum(q, b))
        return !(member_kinds(p, a) & member_kinds(q, b));
    const EnumInfo *x = sema_enum(p, a), *y = sema_enum(q, b);
    for (uint32_t i = 0; i < x->variants.len; i++)
        for (uint32_t k = 0; k < y->variants.len; k++)
            if (same_written_name(&x->variants.data[i], &y->variants.data[k]))
                return false;
    return true;
}

static bool is_required(const FieldInfo *f)
{
    return !f->json_rest && !has_default(f);
}

static bool objects_are_disjoint(const Program *p, const Object *w, const Program *q,
                                 const Object *r)
{
    for (uint32_t i = 0; i < r->count; i++)
        if (is_required(&r->fields[i]) && object_find(w, &r->fields[i]) == w->count && !w->rest)
            return true;
    for (uint32_t i = 0; i < w->count; i++) {
        if (!is_required(&w->fields[i]))
            continue;
        uint32_t k = object_find(r, &w->fields[i]);
        if (k == r->count ? !r->open && !r->rest
                          : types_are_disjoint(p, w->types[i], q, r->types[k]))
            return true;
    }
    return false;
}

bool cases_are_disjoint(Case writer, Case reader)
{
    Object w, r;
    if (!(case_kinds(writer) & case_kinds(reader)))
        return true;
    if (!writer.variant->fields.len && !reader.variant->fields.len)
        return !same_written_name(writer.variant, reader.variant);
    return object_of_case(writer, &w) && object_of_case(reader, &r) &&
           objects_are_disjoint(writer.program, &w, reader.program, &r);
}
