#include "breaking/wire.h"

enum { MAX_STEPS = 1000000 };

typedef struct Assumption {
    const Type *writer, *reader;
    bool any_document, by_contents;
} Assumption;

typedef struct Search {
    /* The pairs of genes that are compatible, or whose comparison is in progress. Assuming the
       latter to be compatible is what ends the comparison of recursive types. */
    VEC(Assumption) assumed;
    uint32_t steps;
} Search;

/* One direction in which data flows. */
typedef struct Flow {
    Comparison c; /* `before` is the writer's program, and `after` the reader's */
    /* The data is any document that the writer's version accepts, not just what it writes. */
    bool any_document;
    bool by_contents; /* types of the same name are compared too */
    Search *search;
} Flow;

static Flow flow_of(Comparison c, bool any_document)
{
    return (Flow){
        .c = c, .any_document = any_document, .search = ARENA_NEW(c.session->arena, Search)};
}

static Flow from_old(const Comparison *c)
{
    return flow_of(*c, true);
}

static Flow from_new(const Comparison *c)
{
    return flow_of(reversed(c), false);
}

static unsigned broken(bool new_reads_old, bool old_reads_new)
{
    return (new_reads_old ? 0 : (unsigned)OLD_WRITERS) |
           (old_reads_new ? 0 : (unsigned)OLD_READERS);
}

/* Whether the type `r` reads the JSON of the type `w`. */
static bool reads(Flow *f, Type *w, Type *r);

/* ---- objects ---- */

/* Whether field `k` of `r` takes the same keys as the writer's field of the type `written`. A rest
   map that takes more keys than before takes them from the rest maps after it. */
static bool takes_same_keys(Flow *f, const Type *written, const Object *r, uint32_t k)
{
    return !r->has_several_rests || !r->fields[k].json_rest || r->types[k] == r->rest ||
           !wire_types(&f->c, written->args.data[0], r->types[k]->args.data[0]);
}

/* Whether the reader accepts what is written for field `i` of `w`. */
static bool accepts_member(Flow *f, const Object *w, uint32_t i, const Object *r)
{
    uint32_t k = object_find(r, &w->fields[i]);
    if (k < r->count)
        return reads(f, w->types[i], r->types[k]) && takes_same_keys(f, w->types[i], r, k);
    if (r->has_several_rests)
        return false;
    if (!r->rest) /* set elements that differ only in a skipped key would be duplicates */
        return r->open && !(type_places(f->c.after, r->owner) & PLACE_UNIQUE);
    return r->rest->args.data[0]->kind == TY_STRING && reads(f, w->types[i], r->rest->args.data[1]);
}

/* Whether field `k` of `r` always gets the value that the writer meant. */
static bool supplies_member(Flow *f, const Object *w, const Object *r, uint32_t k)
{
    const FieldInfo *field = &r->fields[k];
    uint32_t i = object_find(w, field);
    if (field->json_rest)
        return true;
    if (i == w->count) /* the key can still occur among the writer's undeclared keys */
        return has_default(field) && !w->has_several_rests &&
               (!w->rest || reads(f, w->rest->args.data[1], r->types[k]));
    const FieldInfo *written = &w->fields[i];
    bool may_lack = f->any_document ? has_default(written) : is_omitted(w->omit_none, written);
    return !may_lack || (has_default(field) && same_default(&f->c, written, field));
}

static bool accepts_undeclared_keys(const Flow *f, const Object *w, const Object *r)
{
    return !f->any_document || !w->open || w->rest || object_takes_anything(r);
}

/* Whether the reader has a field of the same name under another key, which would miss its value. */
static bool has_other_key(const FieldInfo *written, const Object *r)
{
    for (uint32_t k = 0; k < r->count; k++)
        if (r->fields[k].name == written->name)
            return !same_key(&r->fields[k], written);
    return false;
}

static bool reads_object(Flow *f, const Object *w, const Object *r)
{
    for (uint32_t i = 0; i < w->count; i++)
        if (has_other_key(&w->fields[i], r) || !accepts_member(f, w, i, r))
            return false;
    for (uint32_t k = 0; k < r->count; k++)
        if (!supplies_member(f, w, r, k))
            return false;
    return accepts_undeclared_keys(f, w, r) &&
           (!r->gene || rules_are_implied(&f->c, w->gene, r->gene));
}

/* ---- enumerations ---- */

static bool reads_payload(Flow *f, Case writer, Case reader)
{
    const JsonForm form = enum_form(writer.variant->owner);
    Type *a = case_payload(writer), *b = case_payload(reader);
    if (a && b && !form.tag)
        return reads(f, a, b);
    if (!form.tag && !writer.variant->fields.len)
        return !reader.variant->fields.len;
    Object w, r;
    if (!object_of_case(writer, &w) || !object_of_case(reader, &r))
        return false;
    if (a && b && !f->by_contents && same_type(&f->c, a, b))
        return !form.open || accepts_undeclared_keys(f, &w, &r);
    return reads_object(f, &w, &r);
}

/* Whether the writer's version also tries the reader's variant `earlier` before the variant
   `writer`, and it accepts no less there. The writer's version would then take the same values for
   that variant. */
static bool was_tried_first(const Flow *f, Case writer, Case earlier)
{
    const EnumInfo *e = writer.variant->owner;
    const VariantInfo *v = variant_counterpart(earlier.variant->owner, earlier.variant, e);
    if (!v || !enum_form(e).untagged || v->index > writer.variant->index ||
        !same_written_name(v, earlier.variant))
        return false;
    Flow back = {
        .c = reversed(&f->c), .any_document = true, .by_contents = true, .search = f->search};
    return reads_payload(&back, earlier, (Case){writer.program, writer.type, v});
}

static bool is_shadowed(const Flow *f, Case writer, Case reader)
{
    const EnumInfo *e = reader.variant->owner;
    for (uint32_t i = 0; enum_form(e).untagged && i < reader.variant->index; i++) {
        const Case earlier = {reader.program, reader.type, &e->variants.data[i]};
        if (!cases_are_disjoint(writer, earlier) && !was_tried_first(f, writer, earlier))
            return true;
    }
    return false;
}

static bool reads_enum(Flow *f, Type *w, Type *r)
{
    const EnumInfo *from = sema_enum(f->c.before, w), *to = sema_enum(f->c.after, r);
    for (uint32_t i = 0; i < from->variants.len; i++) {
        const VariantInfo *a = &from->variants.data[i], *b = variant_counterpart(from, a, to);
        const Case writer = {f->c.before, w, a}, reader = {f->c.after, r, b};
        if (!b || !same_tagging(a, b) || !same_written_name(a, b) ||
            !reads_payload(f, writer, reader) || is_shadowed(f, writer, reader))
            return false;
    }
    return !sema_info(r) || rules_are_implied(&f->c, sema_info(w), sema_info(r));
}

static const EnumInfo *untagged_enum(const Program *p, const Type *t)
{
    const EnumInfo *e = t->kind == TY_ENUM ? sema_enum(p, t) : NULL;
    return e && enum_form(e).untagged ? e : NULL;
}

/* Whether a number of type `w` may be a string, for which no variant with a number is tried. */
static bool has_text_form(const Flow *f, Type *w)
{
    w = underlying(f->c.before, w->kind == TY_OPTION ? w->args.data[0] : w);
    bool is_wide = w->kind == TY_I64 || w->kind == TY_U64;
    return w->kind == TY_F32 || w->kind == TY_F64 || (is_wide && f->any_document);
}

/* Whether `r` is an untagged enumeration whose first candidate for the values of `w` reads them. */
static bool reads_as_variant(Flow *f, Type *w, Type *r)
{
    const EnumInfo *e = untagged_enum(f->c.after, r);
    for (uint32_t i = 0; e && i < e->variants.len; i++) {
        const Case k = {f->c.after, r, &e->variants.data[i]};
        const unsigned written = type_kinds(f->c.before, w), read = case_kinds(k);
        if (written & read)
            return !(written & ~read) && case_payload(k) && !has_text_form(f, w) &&
                   reads(f, w, case_payload(k)) && rules_are_implied(&f->c, NULL, sema_info(r));
    }
    return false;
}

/* Whether `w` is an untagged enumeration, and `r` reads each of its variants. */
static bool reads_every_variant(Flow *f, Type *w, Type *r)
{
    const EnumInfo *e = untagged_enum(f->c.before, w);
    for (uint32_t i = 0; e && i < e->variants.len; i++) {
        Type *payload = case_payload((Case){f->c.before, w, &e->variants.data[i]});
        if (payload ? !reads(f, payload, r)
                    : e->variants.data[i].fields.len || r->kind != TY_STRING)
            return false;
    }
    return e != NULL;
}

/* ---- other types ---- */

/* Returns the number of bits of the magnitude that a number type holds exactly, or 0. */
static unsigned exact_bits(const Type *t)
{
    static const unsigned bits[] = {7, 15, 31, 63, 8, 16, 32, 64, 24, 53};
    _Static_assert(sizeof bits / sizeof *bits == TY_F64 - TY_I8 + 1, "one for each number type");
    return t->kind >= TY_I8 && t->kind <= TY_F64 ? bits[t->kind - TY_I8] : 0;
}

static bool reads_number(const Type *w, const Type *r)
{
    bool fits_kind = !type_is_int(r) || (type_is_int(w) && (r->kind < TY_U8 || w->kind >= TY_U8));
    return exact_bits(w) && exact_bits(w) <= exact_bits(r) && fits_kind;
}

static bool reads_arguments(Flow *f, Type *w, Type *r)
{
    for (uint32_t i = 0; i < w->args.len && i < r->args.len; i++)
        if (!reads(f, w->args.data[i], r->args.data[i]))
            return false;
    return w->args.len == r->args.len;
}

static bool reads_option(Flow *f, Type *w, Type *r)
{
    bool is_wrapped = needs_some(f->c.after, r->args.data[0]);
    if (w->kind != TY_OPTION)
        return !is_wrapped && reads(f, w, r->args.data[0]);
    return is_wrapped == needs_some(f->c.before, w->args.data[0]) && reads_arguments(f, w, r);
}

static bool reads_gene(Flow *f, Type *w, Type *r)
{
    Type *inner = named_inner(f->c.after, r), *written = named_inner(f->c.before, w);
    Object a, b;
    if (inner && rules_are_implied(&f->c, NULL, sema_info(r)))
        return reads(f, w, inner);
    if (inner)
        return written && rules_are_implied(&f->c, sema_info(w), sema_info(r)) &&
               reads(f, written, inner);
    /* A Duration or a Timestamp may be a string, which no other record accepts. */
    return object_of_type(f->c.before, w, &a) && object_of_type(f->c.after, r, &b) &&
           (!w->def->module->is_std || same_def(&f->c, w->def, r->def)) && reads_object(f, &a, &b);
}

/* Like reads, but does not consider the name of `r`, or the types that `w` only wraps. */
static bool reads_contents(Flow *f, Type *w, Type *r)
{
    switch ((int)r->kind) {
    case TY_STRING:
        return w->kind == TY_STRING || w->kind == TY_CHAR || is_plain_enum(f->c.before, w);
    case TY_OPTION: return reads_option(f, w, r);
    case TY_LIST: return (w->kind == TY_LIST || w->kind == TY_SET) && reads_arguments(f, w, r);
    case TY_SET:
    case TY_TUPLE:
    case TY_RESULT: return w->kind == r->kind && reads_arguments(f, w, r);
    case TY_MAP:
        return w->kind == TY_MAP && reads_arguments(f, w, r) &&
               is_object_key(f->c.before, w->args.data[0]) ==
                   is_object_key(f->c.after, r->args.data[0]);
    case TY_ENUM: return (w->kind == TY_ENUM && reads_enum(f, w, r)) || reads_as_variant(f, w, r);
    case TY_GENE:
    case TY_SYSTEM: return sema_is_json(r->def) || reads_gene(f, w, r);
    default: return same_type(&f->c, w, r) || reads_number(w, r);
    }
}

/* Like reads, but does not consider the names of `w` and `r`. */
static bool reads_unnamed(Flow *f, Type *w, Type *r)
{
    Search *s = f->search;
    const uint32_t mark = s->assumed.len;
    for (const Assumption *a = s->assumed.data; w->def && mark && a < s->assumed.data + mark; a++)
        if (a->writer == w && a->reader == r && a->any_document == f->any_document &&
            a->by_contents == f->by_contents)
            return true;
    if (++s->steps > MAX_STEPS)
        return false;
    if (w->def)
        vec_push(f->c.session->arena, &s->assumed,
                 ((Assumption){w, r, f->any_document, f->by_contents}));
    Type *inner = named_inner(f->c.before, w);
    if (reads_contents(f, w, r) || (inner && reads(f, inner, r)) || reads_every_variant(f, w, r))
        return true;
    s->assumed.len = mark;
    return false;
}

static bool reads(Flow *f, Type *w, Type *r)
{
    return (!f->by_contents && same_type(&f->c, w, r)) || reads_unnamed(f, w, r);
}

/* ---- both directions ---- */

unsigned wire_types(const Comparison *c, Type *old, Type *new)
{
    Flow forward = from_old(c), back = from_new(c);
    return old && new ? broken(reads(&forward, old, new), reads(&back, new, old)) : WIRE;
}

unsigned wire_genes(const Comparison *c, const Def *old, const Def *new)
{
    Flow forward = from_old(c), back = from_new(c);
    return broken(reads_unnamed(&forward, old->type, new->type),
                  reads_unnamed(&back, new->type, old->type));
}

typedef struct Records {
    Object old, new;
    Flow forward, back;
} Records;

static Records records(const Comparison *c, const Def *old, const Def *new)
{
    Records r = {.forward = from_old(c), .back = from_new(c)};
    object_of_type(c->before, old->type, &r.old);
    object_of_type(c->after, new->type, &r.new);
    return r;
}

unsigned wire_field_removed(const Comparison *c, const Def *old, const Def *new, const FieldInfo *f)
{
    Records r = records(c, old, new);
    return broken(accepts_member(&r.forward, &r.old, f->index, &r.new),
                  supplies_member(&r.back, &r.new, &r.old, f->index));
}

unsigned wire_field_added(const Comparison *c, const Def *old, const Def *new, const FieldInfo *f)
{
    Records r = records(c, old, new);
    return broken(supplies_member(&r.forward, &r.old, &r.new, f->index),
                  accepts_member(&r.back, &r.new, f->index, &r.old));
}

unsigned wire_undeclared_keys(const Comparison *c, const Def *old, const Def *new)
{
    Records r = records(c, old, new);
    return broken(accepts_undeclared_keys(&r.forward, &r.old, &r.new), true);
}

unsigned wire_payloads(const Comparison *c, Case old, Case new)
{
    Flow forward = from_old(c), back = from_new(c);
    return broken(reads_payload(&forward, old, new), reads_payload(&back, new, old));
}

unsigned wire_shadowing(const Comparison *c, Case old, Case new)
{
    const Flow forward = from_old(c), back = from_new(c);
    return broken(!is_shadowed(&forward, old, new), !is_shadowed(&back, new, old));
}
