/* Decides which types get an entry in $defs, and gives each entry a name and a description. */
#include "emit/schema/schema.h"

#include "hir/json_type.h"

/* The types of the standard library that have a `format` (JSON Schema Validation, section 7.3). */
static const struct {
    const char *type, *format;
    bool in_strict;
} formats[] = {{"formats.Email", "email", true},        {"formats.Uri", "uri", false},
               {"formats.Uuid", "uuid", true},          {"formats.Date", "date", true},
               {"formats.DateTime", "date-time", true}, {"formats.Regex", "regex", false}};

static bool is_name_char(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_';
}

/* Turns "shop.Pair<UInt8, String>" into "shop.Pair-UInt8-String". */
static const char *component_name(Arena *a, const char *spelled)
{
    Out name = {.arena = a};
    for (const char *p = spelled; *p; p++) {
        if (!is_name_char(*p))
            continue;
        if (p > spelled && !is_name_char(p[-1]))
            out_char(&name, '-');
        out_char(&name, *p);
    }
    return name.len ? name.data : "type";
}

/* Returns the FNV-1a hash of a name. A collision is harmless: it only causes an unnecessary suffix
 * to be added to the name. */
static uint64_t hash_name(const char *name)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (const char *p = name; *p; p++)
        hash = (hash ^ (unsigned char)*p) * UINT64_C(0x100000001b3);
    return hash;
}

const char *schema_define(Schema *s, const HType *t)
{
    char *name = map_get(&s->names, map_key(t));
    if (name)
        return name;
    const char *base = component_name(s->arena, hir_type_spelled(s->arena, t));
    name = arena_printf(s->arena, "%s", base);
    for (unsigned n = 2; map_put(s->arena, &s->taken, hash_name(name), name); n++)
        name = arena_printf(s->arena, "%s-%u", base, n);
    map_put(s->arena, &s->names, map_key(t), name);
    vec_push(s->arena, &s->defined, t);
    return name;
}

static const char *format_of(const Schema *s, const HType *t)
{
    if (json_named(t)->kind != HT_STRING || t->kind != HT_RECORD)
        return NULL;
    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++)
        if (strcmp(t->name, formats[i].type) == 0 && (formats[i].in_strict || !s->strict))
            return formats[i].format;
    return NULL;
}

static Node *function(Schema *s, Subject v)
{
    strict_refuse(s, v, "a function", "DOL cannot read functions: remove the field");
    Node *n = schema_type(s, true, "string");
    node_set(s->arena, n, "readOnly", node_literal(s->arena, "true"));
    return node_set_string(s->arena, n, "$comment",
                           "The name of a function. DOL writes it but cannot read it.");
}

/* Returns the full schema of the subject, even if its type has an entry in $defs. */
static Node *shape(Schema *s, Subject v)
{
    HTypeKind kind = v.part->type->kind;
    if (v.cond->kind == COND_FALSE)
        return schema_never(s);
    if (kind <= HT_STRING)
        return schema_scalar(s, v);
    if (kind == HT_RECORD)
        return schema_record(s, v);
    if (kind == HT_VARIANT)
        return schema_variant(s, v);
    return kind == HT_FUN ? function(s, v) : schema_collection(s, v);
}

Node *schema_document(Schema *s, Node *n, const char *doc)
{
    Arena *a = s->arena;
    if (!doc || !*doc)
        return n;
    /* OpenAI rejects a $ref that has siblings. */
    if (s->strict && node_get(n, "$ref")) {
        Node *alone = node_array(a);
        node_append(a, alone, n);
        n = node_with(a, "anyOf", alone);
    }
    const Node *own = node_get(n, "description");
    return node_set_string(a, n, "description",
                           own ? arena_printf(a, "%s\n\n%s", doc, own->text) : doc);
}

/* Returns the full schema of the subject, with the constraints and the description of its type. */
static Node *definition(Schema *s, Subject v)
{
    const HType *t = v.part->type;
    const char *format = format_of(s, t);
    /* In a strict schema, the format replaces the pattern, which is too large for a decoder. */
    if (!format || !s->strict)
        v.cond = cond_and(s->arena, schema_constraints(s, v.part), v.cond);
    Node *n = shape(s, v);
    if (format)
        node_set_string(s->arena, n, "format", format);
    return schema_document(s, n, schema_description(s, t));
}

Node *schema_entry(Schema *s, const HType *t)
{
    Arena *a = s->arena;
    Node *body = definition(s, (Subject){part_root(a, t), cond_bool(true), true});
    if (s->strict && node_get(body, "$ref"))
        return body;
    Node *entry = node_with(a, "title", node_string(a, hir_type_spelled(a, t)));
    if (node_get(body, "description"))
        node_set(a, entry, "description", node_get(body, "description"));
    return node_extend(a, entry, body);
}

/* Whether the subject's type is described by an entry in $defs. That is true for declared types,
   and for numeric types whose schemas are too long to repeat. */
static bool has_entry(const Schema *s, Subject v)
{
    const HType *t = v.part->type;
    if (t->kind == HT_RECORD)
        return t->origin != HR_TUPLE && !t->json.raw && !t->json.box;
    if (t->kind == HT_VARIANT)
        return t->variant_origin == HV_ENUM;
    if (is_float_type(t))
        return !s->strict && v.cond->kind == COND_TRUE;
    return !s->strict && (t->kind == HT_I64 || t->kind == HT_U64);
}

static Node *reference(Schema *s, Subject v)
{
    const HType *t = v.part->type;
    /* A strict $ref can have no further keywords. A type without collections cannot contain itself,
       so it can be written out instead. */
    if (s->strict && v.cond->kind != COND_TRUE && !t->has_heap)
        return definition(s, v);
    Node *n = node_set_string(s->arena, node_object(s->arena), "$ref",
                              arena_printf(s->arena, "#/$defs/%s", schema_define(s, t)));
    if (s->strict) {
        cond_drop(v.cond);
        return n;
    }
    v.typed = false;
    return node_extend(s->arena, n, schema_of(s, v));
}

Node *schema_of(Schema *s, Subject v)
{
    if (!v.typed && v.cond->kind == COND_TRUE)
        return node_object(s->arena);
    return v.typed && has_entry(s, v) ? reference(s, v) : shape(s, v);
}

Node *schema_of_part(Schema *s, Subject v, uint64_t step, const Cond *cond)
{
    return schema_of(s, (Subject){part_child(s->arena, v.part, step), cond, v.typed});
}
