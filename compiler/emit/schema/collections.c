/* The schemas of lists, sets and maps. */
#include "emit/schema/schema.h"

#include "hir/json_type.h"

/* A condition on a collection, sorted by what it is about. */
typedef struct Quantified {
    const Cond *items, *keys; /* what holds for every element or value, and for every key */
    Conds others;
} Quantified;

static Quantified split_quantifiers(Schema *s, Subject v)
{
    Arena *a = s->arena;
    Quantified q = {cond_bool(true), cond_bool(true), {0}};
    Conds conjuncts = cond_operands(a, v.cond, COND_AND);
    Part *key = v.part->type->kind == HT_MAP ? part_child(a, v.part, PART_KEY) : NULL;
    for (uint32_t i = 0; i < conjuncts.len; i++) {
        const Cond *c = conjuncts.data[i];
        if (c->kind != COND_ALL || c->negated || c->part != v.part) {
            vec_push(a, &q.others, c);
            continue;
        }
        Conds body = cond_operands(a, c->left, COND_AND);
        for (uint32_t j = 0; j < body.len; j++) {
            const Cond **side = key && cond_is_within(body.data[j], key) ? &q.keys : &q.items;
            *side = cond_and(a, *side, body.data[j]);
        }
    }
    return q;
}

/* Sets `keyword`, unless its schema is empty and not needed to describe a type. */
static void set_subschema(Schema *s, Node *n, const char *keyword, Node *schema, bool typed)
{
    if (typed || schema->members.len)
        node_set(s->arena, n, keyword, schema);
}

static Node *array(Schema *s, Subject v, const Quantified *q)
{
    const HType *t = v.part->type;
    Node *n = schema_type(s, v.typed, "array");
    set_subschema(s, n, "items", schema_of_part(s, v, PART_ITEM, q->items), v.typed);
    if (t->kind == HT_SET)
        strict_refuse(s, v, "a set", "strict schemas cannot forbid duplicates: use a List");
    /* As values of `Json`, 1 and 1.0 differ. */
    if (t->kind == HT_SET && v.typed && !json_named(t->elem)->json.raw)
        node_set(s->arena, n, "uniqueItems", node_literal(s->arena, "true"));
    return n;
}

static Node *pairs(Schema *s, Subject v, const Quantified *q)
{
    Arena *a = s->arena;
    Node *both = node_array(a), *pair = schema_type(s, true, "array");
    node_append(a, both, schema_of_part(s, v, PART_KEY, q->keys));
    node_append(a, both, schema_of_part(s, v, PART_ITEM, q->items));
    node_set(a, pair, "prefixItems", both);
    node_set(a, pair, "minItems", node_integer(a, 2, false));
    node_set(a, pair, "maxItems", node_integer(a, 2, false));
    Node *n = node_set(a, schema_type(s, v.typed, "array"), "items", pair);
    if (!v.typed)
        return n;
    node_set(a, n, "uniqueItems", node_literal(a, "true"));
    return node_set_string(a, n, "$comment",
                           "Not checked by this schema: no two pairs have equal keys.");
}

/* The integer type's own schema cannot be used for a key, because it describes JSON numbers and
   object keys are strings. */
static Node *integer_keys(Schema *s, Subject v, const Cond *cond)
{
    const HType *key = v.part->type->key;
    cond_drop(cond);
    if (!v.typed)
        return node_object(s->arena);
    Node *n = schema_decimal_pattern(s, json_named(key));
    if (json_named(key) == key)
        return n;
    return schema_document(s, n, arena_printf(s->arena, "A %s in decimal.", schema_define(s, key)));
}

static Node *object(Schema *s, Subject v, const Quantified *q)
{
    const HType *key = v.part->type->key;
    Node *n = schema_type(s, v.typed, "object");
    Subject names = {v.part, v.cond, v.typed && key->kind != HT_STRING};
    set_subschema(s, n, "propertyNames",
                  json_key_kind(key) == JSON_KEY_INTEGER
                      ? integer_keys(s, v, q->keys)
                      : schema_of_part(s, names, PART_KEY, q->keys),
                  false);
    set_subschema(s, n, "additionalProperties", schema_of_part(s, v, PART_ITEM, q->items), v.typed);
    return n;
}

Node *schema_collection(Schema *s, Subject v)
{
    const HType *t = v.part->type;
    Quantified q = split_quantifiers(s, v);
    if (t->kind == HT_MAP)
        strict_refuse(s, v, "a map", "all keys must be declared: use a List of genes instead");
    Node *n = t->kind != HT_MAP                        ? array(s, v, &q)
              : json_key_kind(t->key) == JSON_KEY_NONE ? pairs(s, v, &q)
                                                       : object(s, v, &q);
    for (uint32_t i = 0; i < q.others.len; i++)
        schema_refine(s, n, v, q.others.data[i]);
    return n;
}
