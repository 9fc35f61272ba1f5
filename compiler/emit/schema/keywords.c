/* Combines schemas, and adds the keywords of conditions to them. */
#include "emit/schema/schema.h"

#include "hir/json_type.h"

Node *schema_type(Schema *s, bool typed, const char *name)
{
    Node *n = node_object(s->arena);
    return typed ? node_set_string(s->arena, n, "type", name) : n;
}

Node *schema_name(Schema *s, const char *text)
{
    return node_set_string(s->arena, schema_type(s, s->strict, "string"), "const", text);
}

Node *schema_never(Schema *s)
{
    return node_with(s->arena, "not", node_object(s->arena));
}

Node *schema_any_of(Schema *s, Node *alternatives)
{
    Node *constants = node_array(s->arena);
    for (uint32_t i = 0; i < alternatives->members.len; i++) {
        Node *one = alternatives->members.data[i].value;
        if (!one->members.len || alternatives->members.len == 1)
            return one;
        if (one->members.len == 1 && node_get(one, "const"))
            node_append(s->arena, constants, node_get(one, "const"));
    }
    return constants->members.len == alternatives->members.len
               ? node_with(s->arena, "enum", constants)
               : node_with(s->arena, "anyOf", alternatives);
}

/* Returns 1 for a keyword that is a lower bound, -1 for an upper bound, and 0 for any other. */
static int direction(const char *keyword)
{
    if (strncmp(keyword, "min", 3) == 0 || strcmp(keyword, "exclusiveMinimum") == 0)
        return 1;
    return strncmp(keyword, "max", 3) == 0 || strcmp(keyword, "exclusiveMaximum") == 0 ? -1 : 0;
}

/* Returns the value of `keyword` that implies both `a` and `b`, or NULL if neither does. */
static Node *stronger(const char *keyword, Node *a, Node *b)
{
    if (a->kind == NODE_LITERAL && b->kind == NODE_LITERAL && strcmp(a->text, b->text) == 0)
        return a;
    double gain = direction(keyword) * (b->number - a->number);
    return gain > 0 ? b : gain < 0 ? a : NULL;
}

static void add_to_all_of(Schema *s, Node *n, const char *keyword, Node *value)
{
    if (!node_get(n, "allOf"))
        node_set(s->arena, n, "allOf", node_array(s->arena));
    node_append(s->arena, node_get(n, "allOf"), node_with(s->arena, keyword, value));
}

void schema_merge(Schema *s, Node *n, const Node *extra, const Cond *cond)
{
    for (uint32_t i = 0; i < extra->members.len; i++) {
        const char *keyword = extra->members.data[i].key;
        Node *value = extra->members.data[i].value, *present = node_get(n, keyword);
        if (s->strict)
            value = strict_keyword(s, keyword, value);
        Node *both = value && present ? stronger(keyword, present, value) : value;
        if (both)
            node_set(s->arena, n, keyword, both);
        else if (s->strict)
            cond_drop(cond);
        else
            add_to_all_of(s, n, keyword, value);
    }
}

Node *schema_length(Schema *s, const Cond *atom, const char *minimum, const char *maximum)
{
    Arena *a = s->arena;
    HBinary op = cond_operator(atom);
    uint64_t length = atom->number;
    if (op == HB_NE && length == 0)
        op = HB_GT;
    if ((op == HB_LT && length == 0) || (op == HB_GT && length == UINT64_MAX))
        return schema_never(s);
    Node *n = node_object(a);
    if (op != HB_LT && op != HB_LE && (length || op == HB_GT))
        node_set(a, n, minimum, node_integer(a, length + (op == HB_GT), false));
    if (op != HB_GT && op != HB_GE)
        node_set(a, n, maximum, node_integer(a, length - (op == HB_LT), false));
    return op == HB_NE ? node_with(a, "not", n) : n;
}

static Node *has_key(Schema *s, const Cond *atom)
{
    Arena *a = s->arena;
    Node *keys = node_array(a);
    node_append(a, keys, node_bytes(a, atom->constant->str.text, atom->constant->str.len));
    Node *n = node_with(a, "required", keys);
    return atom->negated ? node_with(a, "not", n) : n;
}

/* Returns the keywords for an atom on a collection, or NULL if there are none. A COND_ALL that is
   not negated belongs in the schema of the elements instead. */
static Node *collection_atom(Schema *s, const Cond *atom)
{
    Arena *a = s->arena;
    const HType *t = atom->part->type;
    bool is_object = t->kind == HT_MAP && json_key_kind(t->key) != JSON_KEY_NONE;
    if (atom->kind == COND_LENGTH)
        return is_object ? schema_length(s, atom, "minProperties", "maxProperties")
                         : schema_length(s, atom, "minItems", "maxItems");
    if (atom->kind == COND_HAS_KEY)
        return has_key(s, atom);
    if (atom->kind == COND_UNIQUE && !atom->negated && !json_named(t->elem)->json.raw)
        return node_with(a, "uniqueItems", node_literal(a, "true"));
    if (atom->kind != COND_ALL || !atom->negated || t->kind == HT_MAP)
        return NULL;
    Subject list = {atom->part, cond_bool(true), false};
    return node_with(a, "contains", schema_of_part(s, list, PART_ITEM, cond_not(a, atom->left)));
}

static Node *disjunction(Schema *s, Subject v, const Cond *cond)
{
    Conds operands = cond_operands(s->arena, cond, COND_OR);
    Node *alternatives = node_array(s->arena);
    for (uint32_t i = 0; i < operands.len; i++)
        node_append(s->arena, alternatives,
                    schema_of(s, (Subject){v.part, operands.data[i], false}));
    return schema_any_of(s, alternatives);
}

void schema_refine(Schema *s, Node *n, Subject v, const Cond *cond)
{
    HTypeKind kind = v.part->type->kind;
    Node *extra = NULL;
    if (cond->kind == COND_OR)
        extra = disjunction(s, v, cond);
    else if (cond->part == v.part && kind <= HT_SET)
        extra = kind <= HT_STRING ? schema_scalar_atom(s, cond) : collection_atom(s, cond);
    if (extra)
        schema_merge(s, n, extra, cond);
    else
        cond_drop(cond);
}
