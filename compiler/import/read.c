/* Reads the keywords of each schema, and checks their form. */
#include "import/inner.h"
#include "util/num.h"

#include <stdlib.h>

static bool is(Text a, Text b)
{
    return strcmp(a, b) == 0;
}

Schema *import_node(Importer *im, const Schema *at, Op op, unsigned kinds)
{
    Schema *s = ARENA_NEW(im->arena, Schema);
    *s = (Schema){
        .json = at->json, .base = at->base, .pointer = at->pointer, .op = op, .kinds = kinds};
    return s;
}

/* The schema is read later, so that a chain of references needs no recursion. */
Schema *import_find(Importer *im, const JsonValue *json, const JsonValue *base, Text pointer)
{
    Schema *s = map_get(&im->schemas, map_key(json));
    if (!s) {
        s = import_node(im, &(Schema){.json = json, .base = base, .pointer = pointer}, OP_ALL,
                        K_ALL);
        map_put(im->arena, &im->schemas, map_key(json), s);
    }
    return s;
}

Text import_pointer(Importer *im, Text parent, Text key)
{
    Out o = {.arena = im->arena};
    out_printf(&o, "%s/", parent);
    for (; *key; key++)
        out_str(&o, *key == '~' ? "~0" : *key == '/' ? "~1" : (char[]){*key, 0});
    return o.data;
}

static const JsonValue *expect(Importer *im, Schema *s, Text keyword, const JsonValue *v,
                               JsonKind kind)
{
    static const Text names[] = {[JSON_NUMBER] = "a number",
                                 [JSON_STRING] = "a string",
                                 [JSON_ARRAY] = "an array",
                                 [JSON_OBJECT] = "an object"};
    if (v->kind != kind || (kind == JSON_STRING && strlen(v->text) != v->len))
        import_fail(im, &(Schema){.json = v, .pointer = s->pointer},
                    TEXT("`%s` needs %s%s", keyword, names[kind],
                         v->kind == kind ? " without U+0000" : ""));
    return v;
}

static Schema *child(Importer *im, Schema *s, Text keyword, Text key, const JsonValue *v)
{
    Text pointer = import_pointer(im, s->pointer, keyword);
    return import_find(im, v, s->base, key ? import_pointer(im, pointer, key) : pointer);
}

static void children(Importer *im, Schema *s, Text keyword, const JsonValue *v, Schemas *to)
{
    for (uint32_t i = 0; i < expect(im, s, keyword, v, JSON_ARRAY)->len; i++)
        vec_push(im->arena, to, child(im, s, keyword, TEXT("%u", i), &v->items[i]));
}

static Schema *combinator(Importer *im, Schema *s, Text keyword, Op op)
{
    Schema *node = import_node(im, s, op, K_ALL);
    node->keyword = keyword;
    vec_push(im->arena, &s->subs, node);
    return node;
}

/* Follows a JSON Pointer in the form of a URI fragment. *name becomes its last token. */
static const JsonValue *follow(Importer *im, const JsonValue *v, Text p, Text *name)
{
    while (v && *p == '/') {
        Out token = {.arena = im->arena};
        out_str(&token, "");
        for (p++; *p && *p != '/'; p++) {
            char c = *p;
            if (c == '%' && p[1] && p[2]) {
                c = (char)strtol((char[]){p[1], p[2], 0}, NULL, 16);
                p += 2;
            } else if (c == '~' && p[1]) {
                c = *++p == '1' ? '/' : '~';
            }
            out_char(&token, c);
        }
        uint64_t i;
        *name = token.data;
        if (v->kind == JSON_ARRAY)
            v = num_u64(token.data, token.len, &i) && i < v->len ? &v->items[i] : NULL;
        else
            v = json_member(v, token.data, token.len);
    }
    return v;
}

static bool read_reference(Importer *im, Schema *s, Text ref)
{
    const JsonValue *id = json_get(im->document, im->draft == 4 ? "id" : "$id");
    size_t n = strcspn(ref, "#");
    if (n && !(id && id->kind == JSON_STRING && strcspn(id->text, "#") == n &&
               !strncmp(id->text, ref, n)))
        return false;
    Text path = ref + n + (ref[n] == '#'), name = NULL;
    if (*path && *path != '/')
        return false;
    const JsonValue *base = n ? im->document : s->base, *target = follow(im, base, path, &name);
    if (!target && !(target = follow(im, base = im->document, path, &name)))
        import_fail(im, s, TEXT("`$ref` refers to '%s', which does not exist", ref));
    Schema *definition = import_find(im, target, base, TEXT("#%s", path));
    definition->name = definition->name ? definition->name : name;
    vec_push(im->arena, &s->subs, definition);
    return true;
}

static unsigned read_type(Importer *im, Schema *s, const JsonValue *v)
{
    static const Text names[] = {"null",   "boolean", "integer", "number",
                                 "string", "array",   "object"};
    unsigned kinds = 0;
    if (v->kind == JSON_ARRAY) {
        for (uint32_t i = 0; i < v->len; i++)
            kinds |= read_type(im, s, &v->items[i]);
        return kinds;
    }
    for (unsigned i = 0; i < sizeof names / sizeof *names; i++)
        if (is(expect(im, s, "type", v, JSON_STRING)->text, names[i]))
            return 1u << i == K_FRACTION ? K_NUMBER : 1u << i;
    import_fail(im, s, TEXT("there is no type '%s'", v->text));
}

static bool read_values(Importer *im, Schema *s, Text keyword, const JsonValue *list)
{
    Schema *node = combinator(im, s, keyword, OP_ALL);
    bool scalars = true;
    node->kinds = 0;
    for (uint32_t i = 0; i < expect(im, s, keyword, list, JSON_ARRAY)->len; i++) {
        const JsonValue *v = &list->items[i];
        node->kinds |= import_kind(v);
        scalars &= v->kind < JSON_ARRAY;
        if (v->kind == JSON_STRING)
            expect(im, s, keyword, v, JSON_STRING);
    }
    node->values = list;
    node->asserted = K_BOOL | K_NUMBER | K_STRING;
    return scalars;
}

static void read_bound(Importer *im, Schema *s, Text keyword, const JsonValue *v)
{
    static const Bound bounds[] = {
#define B(kinds_, keyword_, op_) {.kinds = kinds_, .keyword = keyword_, .op = op_}
        B(K_NUMBER, "minimum", ">="),       B(K_NUMBER, "exclusiveMinimum", ">"),
        B(K_NUMBER, "maximum", "<="),       B(K_NUMBER, "exclusiveMaximum", "<"),
        B(K_STRING, "minLength", ">="),     B(K_STRING, "maxLength", "<="),
        B(K_ARRAY, "minItems", ">="),       B(K_ARRAY, "maxItems", "<="),
        B(K_OBJECT, "minProperties", ">="), B(K_OBJECT, "maxProperties", "<="),
        B(K_NUMBER, "multipleOf", "%")
#undef B
    };
    for (size_t i = 0; i < sizeof bounds / sizeof *bounds; i++) {
        Bound b = bounds[i];
        /* In draft-04, exclusiveMinimum is a flag that modifies minimum. */
        if (!is(keyword, b.keyword) || (*keyword == 'e' && import_kind(v) == K_BOOL))
            continue;
        const JsonValue *flag = i == 0 || i == 2 ? json_get(s->json, bounds[i + 1].keyword) : NULL;
        if (flag && flag->kind == JSON_TRUE)
            b.op = bounds[i + 1].op;
        b.json = expect(im, s, keyword, v, JSON_NUMBER);
        num_f64(v->text, v->len, &b.value);
        if (b.kinds != K_NUMBER ? b.value < 0 : *b.op == '%' && b.value <= 0)
            import_fail(im, s, TEXT("`%s` cannot be %s", keyword, v->text));
        if (b.kinds != K_NUMBER && *b.op == '>' && b.value == 0)
            return;
        vec_push(im->arena, &s->bounds, b);
        s->asserted |= b.kinds;
    }
}

static Property compile(Importer *im, Text pattern)
{
    RegexError error;
    return (Property){.key = pattern,
                      .regex = regex_compile(im->arena, pattern, strlen(pattern), &error)};
}

static void read_required(Importer *im, Schema *s, Text keyword, const JsonValue *v)
{
    for (uint32_t i = 0; i < expect(im, s, keyword, v, JSON_ARRAY)->len; i++) {
        vec_push(im->arena, &s->required, expect(im, s, keyword, &v->items[i], JSON_STRING)->text);
        s->asserted |= K_OBJECT;
    }
}

static void add_if(Importer *im, Schema *s, Text keyword, Schema *test, Schema *yes, Schema *no)
{
    Schema *node = combinator(im, s, keyword, OP_IF), *subs[] = {test, yes, no};
    for (int i = 0; i < 3; i++)
        vec_push(im->arena, &node->subs, subs[i] ? subs[i] : import_node(im, s, OP_ALL, K_ALL));
}

/* Reads a keyword whose value has a member for each key or pattern. */
static bool read_table(Importer *im, Schema *s, Text keyword, const JsonValue *table)
{
    bool complete = true;
    for (uint32_t i = 0; i < expect(im, s, keyword, table, JSON_OBJECT)->len; i++) {
        const JsonValue *v = &table->items[2 * i + 1];
        Text key = expect(im, s, keyword, v - 1, JSON_STRING)->text;
        if (*keyword == 'd') {
            Schema *test = import_node(im, s, OP_ALL, K_OBJECT);
            Schema *then = v->kind == JSON_ARRAY ? import_node(im, s, OP_ALL, K_ALL)
                                                 : child(im, s, keyword, key, v);
            read_required(
                im, test, keyword,
                &(JsonValue){.kind = JSON_ARRAY, .len = 1, .items = &table->items[2 * i]});
            if (v->kind == JSON_ARRAY)
                read_required(im, then, keyword, v);
            add_if(im, s, keyword, test, then, NULL);
            continue;
        }
        bool plain = is(keyword, "properties");
        Property p = plain ? (Property){.key = key} : compile(im, key);
        p.schema = child(im, s, keyword, key, v);
        if (plain || p.regex)
            vec_push(im->arena, plain ? &s->properties : &s->patterns, p);
        complete &= plain || p.regex;
        s->asserted |= K_OBJECT;
    }
    return complete;
}

static Schema *member(Importer *im, Schema *s, Text keyword, unsigned asserted)
{
    const JsonValue *v = json_get(s->json, keyword);
    if (!v || v->kind == JSON_TRUE || (v->kind == JSON_OBJECT && !v->len))
        return NULL;
    s->asserted |= asserted;
    return child(im, s, keyword, NULL, v);
}

static bool among(Importer *im, Text keyword, Text list)
{
    return !strchr(keyword, ' ') && strstr(list, TEXT(" %s ", keyword));
}

/* Returns false if the keyword asserts something that is not recorded. */
static bool read_keyword(Importer *im, Schema *s, Text k, JsonValue *v)
{
    if (is(k, "type")) {
        s->kinds = read_type(im, s, v);
    } else if (is(k, "$ref")) {
        return read_reference(im, s, expect(im, s, k, v, JSON_STRING)->text);
    } else if (is(k, "enum")) {
        return read_values(im, s, k, v);
    } else if (is(k, "const")) {
        JsonValue *list = ARENA_NEW(im->arena, JsonValue);
        *list = (JsonValue){.kind = JSON_ARRAY, .len = 1, .items = v};
        return read_values(im, s, k, list);
    } else if (among(im, k, " allOf anyOf oneOf ")) {
        children(im, s, k, v,
                 &combinator(im, s, k,
                             *k == 'o'     ? OP_ONE
                             : k[1] == 'n' ? OP_ANY
                                           : OP_ALL)
                      ->subs);
    } else if (is(k, "not")) {
        Schema *node = combinator(im, s, k, OP_NOT);
        vec_push(im->arena, &node->subs, child(im, s, k, NULL, v));
    } else if (is(k, "if")) {
        add_if(im, s, k, child(im, s, k, NULL, v), member(im, s, "then", 0),
               member(im, s, "else", 0));
    } else if (is(k, "required")) {
        read_required(im, s, k, v);
    } else if (
        among(im, k,
              " properties patternProperties dependencies dependentRequired dependentSchemas ")) {
        return read_table(im, s, k, v);
    } else if (is(k, "pattern")) {
        s->pattern = compile(im, expect(im, s, k, v, JSON_STRING)->text);
        s->asserted |= K_STRING;
        return s->pattern.regex;
    } else if (is(k, "prefixItems") || (is(k, "items") && v->kind == JSON_ARRAY)) {
        children(im, s, k, v, &s->tuple);
        s->asserted |= K_ARRAY;
    } else if (is(k, "uniqueItems") && v->kind == JSON_TRUE) {
        s->unique = true;
        s->asserted |= K_ARRAY;
    } else if (is(k, "format") && v->kind == JSON_STRING &&
               among(im, v->text, " email uuid date date-time regex ")) {
        s->format = import_pascal(im, v->text, "");
        s->asserted |= K_STRING;
    } else if (is(k, "description") && v->kind == JSON_STRING) {
        s->doc = v->text;
    } else {
        read_bound(im, s, k, v);
    }
    if (is(k, "unevaluatedProperties") && v->kind == JSON_FALSE)
        return s->closes = im->draft >= 2019;
    return !among(im, k, " contains minContains maxContains $dynamicRef $recursiveRef ") &&
           (v->kind == JSON_TRUE || !among(im, k, " unevaluatedProperties unevaluatedItems "));
}

/* Whether the keyword is newer than the schema's draft. Validators disagree about such keywords. */
static bool is_too_new(Importer *im, Text k)
{
    return (im->draft < 6 && among(im, k, " const propertyNames ")) ||
           (im->draft < 7 && is(k, "if")) ||
           (im->draft < 2019 && among(im, k, " dependentRequired dependentSchemas ")) ||
           (im->draft < 2020 && is(k, "prefixItems"));
}

/* Returns the values of the discriminating property that select the schema `ref` (OpenAPI 3.1,
   section 4.8.25): those that `mapping` gives it, or else its name. */
static JsonValue *discriminating_values(Importer *im, const JsonValue *mapping, Text ref)
{
    Text name = strrchr(ref, '/') ? strrchr(ref, '/') + 1 : ref;
    uint32_t n = mapping && mapping->kind == JSON_OBJECT ? mapping->len : 0;
    JsonValue *list = ARENA_NEW(im->arena, JsonValue);
    *list = (JsonValue){.kind = JSON_ARRAY, .items = ARENA_ARRAY(im->arena, JsonValue, n + 1)};
    for (uint32_t i = 0; i < n; i++) {
        const JsonValue *target = &mapping->items[2 * i + 1];
        if (target->kind == JSON_STRING && (is(target->text, ref) || is(target->text, name)))
            list->items[list->len++] = mapping->items[2 * i];
    }
    if (!list->len)
        list->items[list->len++] =
            (JsonValue){.kind = JSON_STRING, .text = name, .len = (uint32_t)strlen(name)};
    return list;
}

/* Makes each alternative of `choice` require the value that selects it. Returns false, and changes
   nothing, unless all are references. */
static bool discriminate(Importer *im, Schema *choice, const JsonValue *discriminator)
{
    const JsonValue *key = json_get(discriminator, "propertyName");
    if (!key || key->kind != JSON_STRING)
        return false;
    FOR_EACH (SchemaRef, sub, choice->subs) {
        const JsonValue *ref = json_get((*sub)->json, "$ref");
        if (!ref || ref->kind != JSON_STRING)
            return false;
    }
    FOR_EACH (SchemaRef, sub, choice->subs) {
        Schema *selected = import_node(im, *sub, OP_ALL, K_OBJECT);
        Property tag = {.key = key->text, .schema = import_node(im, *sub, OP_ALL, K_ALL)};
        read_values(im, tag.schema, "discriminator",
                    discriminating_values(im, json_get(discriminator, "mapping"),
                                          json_get((*sub)->json, "$ref")->text));
        selected->keyword = "discriminator";
        selected->asserted = K_OBJECT;
        vec_push(im->arena, &selected->properties, tag);
        vec_push(im->arena, &selected->required, tag.key);
        vec_push(im->arena, &selected->subs, *sub);
        *sub = selected;
    }
    return true;
}

static void read_discriminator(Importer *im, Schema *s, const JsonValue *discriminator)
{
    bool applied = false;
    FOR_EACH (SchemaRef, sub, s->subs)
        if (((*sub)->op == OP_ONE || (*sub)->op == OP_ANY) && (*sub)->json == s->json)
            applied |= discriminate(im, *sub, discriminator);
    if (!applied && !json_get(s->json, "oneOf") && !json_get(s->json, "anyOf"))
        vec_push(im->arena, &s->dropped, "discriminator");
}

static void allow_null(Importer *im, Schema *s)
{
    Schema *inner = ARENA_NEW(im->arena, Schema);
    *inner = *s;
    *s = *import_node(im, inner, OP_ANY, K_ALL);
    s->keyword = "nullable";
    s->name = inner->name;
    s->doc = inner->doc;
    vec_push(im->arena, &s->subs, inner);
    vec_push(im->arena, &s->subs, import_node(im, s, OP_ALL, K_NULL));
}

static void read_schema(Importer *im, Schema *s)
{
    const JsonValue *v = s->json, *id = json_get(v, im->draft == 4 ? "id" : "$id");
    if (v->kind != JSON_OBJECT) {
        if (import_kind(v) != K_BOOL)
            import_fail(im, s, "a schema must be an object or a Boolean");
        s->kinds = v->kind == JSON_TRUE ? K_ALL : 0;
        return;
    }
    bool only_ref = im->draft <= 7 && json_get(v, "$ref"), all_patterns = true;
    if (id && id->kind == JSON_STRING && id->len && *id->text != '#' && !only_ref)
        s->base = v;
    for (uint32_t i = 0; i < v->len; i++) {
        Text k = v->items[2 * i].text;
        if (only_ref && !is(k, "$ref") && !is(k, "description"))
            continue;
        if (is_too_new(im, k) || !read_keyword(im, s, k, &v->items[2 * i + 1])) {
            vec_push(im->arena, &s->dropped, k);
            all_patterns &= !is(k, "patternProperties");
        }
    }
    const JsonValue *items = json_get(v, "items"), *nullable = json_get(v, "nullable");
    if (!only_ref) {
        s->items = member(im, s, items && items->kind == JSON_ARRAY ? "additionalItems" : "items",
                          K_ARRAY);
        s->names = im->draft > 4 ? member(im, s, "propertyNames", K_OBJECT) : NULL;
        /* Without all patterns, it is not known which keys are additional. */
        s->additional = all_patterns ? member(im, s, "additionalProperties", K_OBJECT) : NULL;
    }
    if (json_get(im->document, "openapi") && json_get(v, "discriminator") && !only_ref)
        read_discriminator(im, s, json_get(v, "discriminator"));
    if (im->has_nullable && nullable && nullable->kind == JSON_TRUE)
        allow_null(im, s);
}

/* Adds the keys that `s` evaluates to `to`. Returns false if they depend on the value. */
static bool gather_keys(Importer *im, const Schema *s, Schema *to, bool always, uint32_t depth)
{
    import_step(im, s, depth);
    bool all = s->op == OP_ALL && !s->keyword &&
               (json_get(s->json, "additionalProperties") ||
                (depth && json_get(s->json, "unevaluatedProperties")));
    if (s->dropped.len || (!always && (all || s->properties.len || s->patterns.len)))
        return false;
    if (all)
        to->asserted = 0;
    Schema *any = import_node(im, to, OP_ALL, K_ALL);
    FOR_EACH (Property, p, s->properties)
        vec_push(im->arena, &to->properties, ((Property){.key = p->key, .schema = any}));
    FOR_EACH (Property, p, s->patterns)
        vec_push(im->arena, &to->patterns,
                 ((Property){.key = p->key, .regex = p->regex, .schema = any}));
    FOR_EACH (SchemaRef, sub, s->subs)
        if (!gather_keys(im, *sub, to, always && s->op == OP_ALL, depth + 1))
            return false;
    return true;
}

/* Restates `unevaluatedProperties: false` with additionalProperties. */
static void close_object(Importer *im, Schema *s)
{
    Schema *closed = import_node(im, s, OP_ALL, K_ALL);
    closed->keyword = "unevaluatedProperties";
    closed->asserted = K_OBJECT;
    closed->additional = import_node(im, s, OP_ALL, 0);
    if (gather_keys(im, s, closed, true, 0))
        vec_push(im->arena, &s->subs, closed);
    else
        vec_push(im->arena, &s->dropped, closed->keyword);
    s->only_presence = false;
}

/* Refuses a schema that applies itself to the same value again, and sets only_presence. */
static void check(Importer *im, Schema *s, uint32_t depth)
{
    import_step(im, s, depth);
    if (s->state == ENTERED)
        import_fail(im, s, "the schema is defined by itself, through a cycle of `$ref`");
    if (s->state == CHECKED)
        return;
    s->state = ENTERED;
    s->only_presence = !(s->asserted & ~(unsigned)K_OBJECT) && !s->bounds.len &&
                       !s->properties.len && !s->patterns.len && !s->additional && !s->names &&
                       !s->dropped.len && !s->name;
    FOR_EACH (SchemaRef, sub, s->subs) {
        check(im, *sub, depth + 1);
        s->only_presence &= (*sub)->only_presence;
    }
    if (s->closes)
        close_object(im, s);
    s->state = CHECKED;
}

void import_read_all(Importer *im)
{
    for (uint32_t i = 0; i < im->schemas.len; i++) {
        Schema *s = im->schemas.entries[i].value;
        import_step(im, s, 0);
        if (s->state == UNSEEN)
            read_schema(im, s);
    }
    for (uint32_t i = 0; i < im->schemas.len; i++)
        check(im, im->schemas.entries[i].value, 0);
}
