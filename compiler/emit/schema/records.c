/* The schemas of genes, tuples and named types, and of the fields of variants. */
#include "emit/schema/schema.h"

#include "eval/json.h"
#include "hir/json_type.h"
#include "regex/language.h"

/* Record types from the prelude that libdol's JSON reader also accepts in string form (see
   runtime/dol/read_time.c). */
static const struct {
    const char *type, *pattern, *description;
} time_strings[] = {
    {"prelude.Duration", "^([0-9]+(ms|s|m|h|d))+$",
     "Accepted on input, such as 1h30m. Not checked by this schema: the total is less than 2^64 "
     "milliseconds."},
    {"prelude.Timestamp",
     "^[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]"
     "([.][0-9]{1,3}0*)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$",
     "Accepted on input, such as 2026-01-31T12:00:00Z. Not checked by this schema: the day exists, "
     "and the time is not before 1970."},
};

/* The conjuncts of a subject's condition, sorted by the fields that they are about. */
typedef struct Split {
    const Cond **by_field;
    Conds others;
} Split;

static Split split_by_field(Schema *s, Subject v, Fields fields)
{
    Arena *a = s->arena;
    Split split = {.by_field = ARENA_ARRAY(a, const Cond *, fields.len)};
    for (uint32_t i = 0; i < fields.len; i++)
        split.by_field[i] = cond_bool(true);
    Conds conjuncts = cond_operands(a, v.cond, COND_AND);
    for (uint32_t j = 0; j < conjuncts.len; j++) {
        const Cond *c = conjuncts.data[j];
        uint32_t i = 0;
        while (i < fields.len && !cond_is_within(c, part_child(a, v.part, fields.first_step + i)))
            i++;
        if (i < fields.len)
            split.by_field[i] = cond_and(a, split.by_field[i], c);
        else
            vec_push(a, &split.others, c);
    }
    return split;
}

/* Adds the conjuncts that are about several fields. `describe` is schema_object or schema_tuple. */
static void add_cross_field(Schema *s, Node *n, Subject v, Fields fields, Conds conjuncts,
                            Node *describe(Schema *, Subject, Fields))
{
    fields.tag = NULL;
    for (uint32_t i = 0; i < conjuncts.len; i++) {
        const Cond *c = conjuncts.data[i];
        if (c->kind != COND_OR) {
            cond_drop(c);
            continue;
        }
        Conds operands = cond_operands(s->arena, c, COND_OR);
        Node *alternatives = node_array(s->arena);
        for (uint32_t j = 0; j < operands.len; j++)
            node_append(s->arena, alternatives,
                        describe(s, (Subject){v.part, operands.data[j], false}, fields));
        schema_merge(s, n, schema_any_of(s, alternatives), c);
    }
}

/* Whether an object without the key of the field `f`, the subject `v`, must be rejected. */
static bool is_required(const Schema *s, const HField *f, Subject v)
{
    if (s->strict || (!f->absent && !json_is_option(f->type)))
        return v.typed;
    HExpr none = {.kind = HX_VARIANT, .type = f->type};
    const HExpr *value = f->absent ? f->absent->value : &none;
    Verdict verdict = value ? cond_verdict(v.cond, v.part, value) : VERDICT_UNKNOWN;
    if (verdict == VERDICT_UNKNOWN)
        cond_drop(v.cond);
    return verdict == VERDICT_NO;
}

static void add_default(Schema *s, Node *n, const HField *f)
{
    if (!f->absent || f->personal || f->type->has_fun || s->strict)
        return;
    if (!s->eval)
        s->eval = eval_new(s->program, &(EvalOptions){0});
    Out json = {.arena = s->arena};
    EvalValue value;
    if (eval_constant(s->eval, f->absent, &value) && eval_json(&json, s->eval, value))
        node_set(s->arena, n, "default", node_literal(s->arena, json.data));
}

/* Whether `c` says that the rest map lacks a declared key, which is true of every JSON object. */
static bool excludes_declared_key(Schema *s, const Cond *c, const Part *rest,
                                  const Node *properties)
{
    if (c->kind != COND_HAS_KEY || !c->negated || c->part != rest)
        return false;
    const char *key = arena_strndup(s->arena, c->constant->str.text, c->constant->str.len);
    return strlen(key) == c->constant->str.len && node_get(properties, key);
}

/* Returns the schema of the rest map `v` as if it were an object of its own, or NULL if its type is
   not to be described. */
static const Node *rest_map(Schema *s, const Node *properties, Subject v)
{
    /* The number of keys, and whether one is present, would include the declared keys. */
    Conds conjuncts = cond_operands(s->arena, v.cond, COND_AND);
    v.cond = cond_bool(true);
    for (uint32_t i = 0; i < conjuncts.len; i++) {
        const Cond *c = conjuncts.data[i];
        if (c->kind == COND_ALL && !c->negated && v.typed)
            v.cond = cond_and(s->arena, v.cond, c);
        else if (!excludes_declared_key(s, c, v.part, properties))
            cond_drop(c);
    }
    return v.typed && !s->strict ? schema_collection(s, v) : NULL;
}

/* Returns the pattern that says the same as the rules of the keys of the rest map `v`, or NULL. */
static const char *key_pattern(Schema *s, Subject v)
{
    const Cond *c = schema_constraints(s, part_root(s->arena, v.part->type->key));
    if (c->kind < COND_PREFIX || c->kind > COND_MATCHES || c->negated ||
        c->part->parent->parent) /* an underlying named type may have rules too */
        return NULL;
    const Node *keywords = schema_scalar_atom(s, c);
    const Node *pattern = keywords ? node_get(keywords, "pattern") : NULL;
    return pattern && strlen(pattern->text) == pattern->len ? pattern->text : NULL;
}

/* Whether `patternProperties` sorts the keys into rests[0, n) as DOL does. It applies to declared
   keys too, and applies every pattern that matches. */
static bool patterns_select(Schema *s, const Node *properties, const Subject *rests, uint32_t n)
{
    RegexTest *tests = ARENA_ARRAY(s->arena, RegexTest, n + 1);
    for (uint32_t i = 0; i < n; i++) {
        const char *pattern = key_pattern(s, rests[i]);
        RegexError error;
        if (!pattern ||
            !(tests[i].regex = regex_compile(s->arena, pattern, strlen(pattern), &error)))
            return false;
        for (uint32_t k = 0; k < properties->members.len; k++) {
            const char *key = properties->members.data[k].key;
            if (regex_matches(tests[i].regex, key, strlen(key)))
                return false;
        }
        for (uint32_t k = 0; k < i; k++)
            if (!regex_excludes(tests[i], tests[k]))
                return false;
    }
    return true;
}

/* Describes the undeclared keys of `object` by the `n` fields with @json(rest). */
static void add_rests(Schema *s, Node *object, const Node *properties, const Subject *rests,
                      uint32_t n)
{
    Arena *a = s->arena;
    Node *patterns = node_object(a), *values = node_array(a);
    Node *declared = node_array(a), *names = node_array(a);
    bool is_exact = patterns_select(s, properties, rests, n - 1), limits_names = true;
    for (uint32_t i = 0; i < properties->members.len; i++)
        node_append(a, declared, node_string(a, properties->members.data[i].key));
    if (declared->members.len)
        node_append(a, names, node_with(a, "enum", declared));
    for (uint32_t i = 0; i < n; i++) {
        const Node *map = rest_map(s, properties, rests[i]);
        if (!map)
            continue;
        Node *value = node_get(map, "additionalProperties"), *name = node_get(map, "propertyNames");
        if (is_exact && i + 1 < n)
            node_set(a, patterns, key_pattern(s, rests[i]), value);
        else
            node_append(a, values, value);
        limits_names &= name != NULL;
        if (name)
            node_append(a, names, name);
    }
    if (!values->members.len)
        return;
    if (!is_exact)
        schema_drop_rest_order(s, rests->part->parent->type);
    if (patterns->members.len)
        node_set(a, object, "patternProperties", patterns);
    node_set(a, object, "additionalProperties", schema_any_of(s, values));
    if (limits_names)
        node_set(a, object, "propertyNames", schema_any_of(s, names));
}

/* Describes the payload of the Option `v`, whose None is an absent key. */
static Node *present_value(Schema *s, Subject v)
{
    const Cond *cond = cond_assume(s->arena, v.cond, v.part, 1);
    return cond->kind == COND_FALSE ? schema_never(s)
                                    : schema_of_part(s, v, HIR_PAYLOAD(1, 0), cond);
}

static void add_field(Schema *s, Node *properties, Node *required, const HField *f, Subject v)
{
    Node *n = f->json_optional ? present_value(s, v) : schema_of(s, v);
    bool needs_key = is_required(s, f, v);
    if (v.typed)
        n = schema_document(s, n, f->doc);
    if (v.typed && !needs_key)
        add_default(s, n, f);
    if (v.typed || n->members.len)
        node_set(s->arena, properties, json_field_name(f), n);
    if (needs_key)
        node_append(s->arena, required, node_string(s->arena, json_field_name(f)));
}

Node *schema_object(Schema *s, Subject v, Fields fields)
{
    Arena *a = s->arena;
    Split split = split_by_field(s, v, fields);
    Node *n = schema_type(s, v.typed, "object");
    Node *properties = node_object(a), *required = node_array(a);
    VEC(Subject) rests = {0};
    if (fields.tag) {
        node_set(a, properties, fields.tag, schema_name(s, fields.case_name));
        node_append(a, required, node_string(a, fields.tag));
    }
    for (uint32_t i = 0; i < fields.len; i++) {
        Subject field = {part_child(a, v.part, fields.first_step + i), split.by_field[i], v.typed};
        if (fields.data[i].json_rest)
            vec_push(a, &rests, field);
        else
            add_field(s, properties, required, &fields.data[i], field);
    }
    if (v.typed || properties->members.len)
        node_set(a, n, "properties", properties);
    if (v.typed || required->members.len)
        node_set(a, n, "required", required);
    if (v.typed && (!fields.open || s->strict))
        node_set(a, n, "additionalProperties", node_literal(a, "false"));
    if (rests.len)
        add_rests(s, n, properties, rests.data, rests.len);
    add_cross_field(s, n, v, fields, split.others, schema_object);
    return n;
}

Node *schema_tuple(Schema *s, Subject v, Fields fields)
{
    Arena *a = s->arena;
    strict_refuse(s, v,
                  v.part->type->kind == HT_VARIANT ? "a variant with several unnamed values"
                                                   : "a tuple",
                  "give the values names, as the fields of a gene or a variant");
    Split split = split_by_field(s, v, fields);
    Node *n = schema_type(s, v.typed, "array"), *items = node_array(a);
    bool checks = v.typed;
    for (uint32_t i = 0; i < fields.len; i++) {
        Node *item = schema_of_part(s, v, fields.first_step + i, split.by_field[i]);
        checks |= item->members.len > 0;
        node_append(a, items, schema_document(s, item, v.typed ? fields.data[i].doc : NULL));
    }
    if (checks) {
        node_set(a, n, "prefixItems", items);
        node_set(a, n, "minItems", node_integer(a, fields.len, false));
        node_set(a, n, "maxItems", node_integer(a, fields.len, false));
    }
    add_cross_field(s, n, v, fields, split.others, schema_tuple);
    return n;
}

static Node *with_time_string(Schema *s, Node *object, const HType *t)
{
    Arena *a = s->arena;
    for (size_t i = 0; i < sizeof time_strings / sizeof *time_strings; i++) {
        if (strcmp(t->name, time_strings[i].type) != 0)
            continue;
        Node *text = schema_type(s, true, "string"), *alternatives = node_array(a);
        node_set_string(a, text, "pattern", time_strings[i].pattern);
        node_append(a, alternatives, object);
        node_append(a, alternatives, schema_document(s, text, time_strings[i].description));
        return schema_any_of(s, alternatives);
    }
    return object;
}

/* Keywords for numbers would not apply to the string that a Decimal is written as. */
static Node *decimal(Schema *s, Subject v)
{
    Arena *a = s->arena;
    Node *text = schema_type(s, true, "string"), *alternatives = node_array(a);
    cond_drop(v.cond);
    if (!v.typed)
        return node_object(a);
    node_set_string(a, text, "pattern",
                    s->strict ? "^-?\\d{1,12}(\\.\\d{1,6})?$"
                              : "^-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?$");
    if (s->strict)
        return text;
    node_append(a, alternatives, text);
    node_append(a, alternatives, schema_type(s, true, "number"));
    return schema_any_of(s, alternatives);
}

Node *schema_record(Schema *s, Subject v)
{
    const HType *t = v.part->type;
    Fields fields = {.data = t->fields.data, .len = t->fields.len, .open = t->json.open};
    if (t->json.raw) {
        strict_refuse(s, v, "any JSON", "describe the value with a gene, or use a String");
        cond_drop(v.cond);
        return node_object(s->arena);
    }
    if (t->json.box) {
        cond_drop(v.cond);
        return schema_of(s,
                         (Subject){part_root(s->arena, hir_unboxed(t)), cond_bool(true), v.typed});
    }
    if (t->json.decimal)
        return decimal(s, v);
    if (json_named(t) != t)
        return schema_of_part(s, v, 0, v.cond);
    if (t->origin == HR_TUPLE)
        return schema_tuple(s, v, fields);
    Node *object = schema_object(s, v, fields);
    return v.typed && !s->strict ? with_time_string(s, object, t) : object;
}
