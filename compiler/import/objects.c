/* Writes the gene or the map for a case of objects. */
#include "import/inner.h"
#include "regex/language.h"

typedef struct Object {
    Importer *im;
    const Case *c;
    Text name;
    Texts keys;
    Map fields, taken;  /* the name of the field for each key, and the set of those names */
    bool counts;        /* the number of keys is limited */
    bool sees_presence; /* a rule asks whether a key is there, so null and defaults must not hide it
                         */
    bool faithful;
} Object;

static void add_key(Object *o, Text key)
{
    Importer *im = o->im;
    if (map_get(&o->fields, import_key(im, key)))
        return;
    map_put(im->arena, &o->fields, import_key(im, key),
            TEXT("%s", import_unique(im, &o->taken, import_snake(im, key))));
    vec_push(im->arena, &o->keys, key);
}

static void add_required(Object *o, const Schema *s, bool nested)
{
    FOR_EACH (Text, key, s->required)
        add_key(o, *key);
    for (uint32_t i = 0; nested && i < s->subs.len; i++)
        add_required(o, s->subs.data[i], true);
}

static Object survey(Importer *im, const Case *c, Text name)
{
    Object o = {.im = im, .c = c, .name = name, .faithful = true};
    FOR_EACH (SchemaRef, part, c->parts) {
        FOR_EACH (Property, p, (*part)->properties)
            add_key(&o, p->key);
        add_required(&o, *part, (*part)->op != OP_ALL);
        FOR_EACH (Bound, b, (*part)->bounds)
            o.counts |= b->kinds == K_OBJECT;
        o.sees_presence |= o.counts || (*part)->op != OP_ALL;
    }
    return o;
}

static Text present(Object *o, Text key)
{
    Importer *im = o->im;
    return import_requires(o->c, key)
               ? "true"
               : TEXT("this.%s.is_some()", (Text)map_get(&o->fields, import_key(im, key)));
}

static Text condition(Object *o, const Schema *s, bool nested)
{
    Importer *im = o->im;
    Text all = "";
    Schema **subs = s->subs.data;
    if (!(s->kinds & K_OBJECT))
        return "false";
    if (s->op == OP_NOT)
        return TEXT(nested ? "(not %s)" : "not %s", condition(o, subs[0], true));
    if (s->op == OP_IF) {
        Text test = condition(o, subs[0], true), no = condition(o, subs[2], true);
        all = TEXT("%s implies %s", test, condition(o, subs[1], true));
        if (strcmp(no, "true") != 0)
            all = TEXT("(%s) and (%s or %s)", all, test, no);
        return nested ? TEXT("(%s)", all) : all;
    }
    FOR_EACH (Text, key, s->required)
        all = import_join(im, all, " and ", present(o, *key));
    FOR_EACH (SchemaRef, sub, s->subs)
        all = import_join(im, all,
                          s->op == OP_ALL   ? " and "
                          : s->op == OP_ANY ? " or "
                                            : ", ",
                          condition(o, *sub, true));
    if (!*all)
        return s->op == OP_ALL ? "true" : "false";
    if (s->op == OP_ONE)
        all = TEXT("[%s].filter(|holds| holds).len() == 1", all);
    return nested && (s->op == OP_ONE || s->required.len + s->subs.len > 1) ? TEXT("(%s)", all)
                                                                            : all;
}

/* Returns the literal for the property's default, or NULL unless it surely is valid. */
static Text default_of(Importer *im, Schemas all, Type t)
{
    const JsonValue *v = all.len ? json_get(all.data[0]->json, "default") : NULL;
    if (!v || t.nullable || t.literal == NO_LITERAL ||
        (v->kind == JSON_STRING && strlen(v->text) != v->len))
        return NULL;
    Cases cases = import_cases(im, all, false);
    if (cases.len != 1 || !import_admits(cases.data, v))
        return NULL;
    if (t.literal == VARIANT) {
        JsonValue values;
        Map taken = {0}; /* repeats the naming of the variants */
        import_values(im, cases.data, &values);
        for (uint32_t i = 0; i < values.len; i++) {
            Text variant = import_unique(im, &taken, import_pascal(im, values.items[i].text, "V"));
            if (strcmp(values.items[i].text, v->text) == 0)
                return TEXT("%s::%s", t.text, variant);
        }
    }
    Text literal = import_literal(im, v, cases.data->kinds);
    return literal && t.literal == WRAPPED ? TEXT("%s(%s)", t.text, literal) : literal;
}

static bool is_allowed_key(Object *o, Text key)
{
    JsonValue v = {.kind = JSON_STRING, .text = key, .len = (uint32_t)strlen(key)};
    FOR_EACH (SchemaRef, part, o->c->parts) {
        bool allowed = !(*part)->names;
        Cases cases =
            allowed ? (Cases){0} : import_cases(o->im, import_one(o->im, (*part)->names), false);
        FOR_EACH (Case, c, cases)
            allowed |= import_admits(c, &v);
        if (!allowed)
            return false;
    }
    return true;
}

static Text field(Object *o, Text key)
{
    Importer *im = o->im;
    Schemas all = import_property(im, o->c, key);
    if (!is_allowed_key(o, key))
        all = import_one(im, import_node(im, o->c->parts.data[0], OP_ALL, 0));
    Text name = map_get(&o->fields, import_key(im, key)), doc = all.len ? all.data[0]->doc : NULL;
    Type t = import_type(im, all, TEXT("%s%s", o->name, import_pascal(im, key, "Key")));
    Text type = t.nullable ? TEXT("Option<%s>", t.text) : t.text, literal;
    Text options = strcmp(name, key) ? import_quote(im, key) : "";
    bool required = import_requires(o->c, key), may_hide = !required && !o->sees_presence;
    o->faithful &= t.faithful;
    if (may_hide && (literal = default_of(im, all, t))) {
        type = TEXT("%s = %s", type, literal);
        o->faithful = false;
    } else if (may_hide && t.nullable) {
        o->faithful = false;
    } else if (!required || t.nullable || t.unfinished) {
        /* A plain Option could be absent, and a gene cannot contain itself directly. */
        options = import_join(im, options, ", ", "optional");
        type = required ? TEXT("Option<%s> where this.%s.is_some()", type, name)
                        : TEXT("Option<%s>", type);
    }
    return TEXT("%s%s%shas %s: %s\n", import_take_marks(im), import_doc(im, doc),
                *options ? TEXT("@json(%s) ", options) : "", name, type);
}

static bool accepts_all(const Schema *s)
{
    return !s || (s->op == OP_ALL && s->kinds == K_ALL && !s->asserted && !s->subs.len &&
                  !s->dropped.len);
}

static bool same_text(Importer *im, const Schema *a, const Schema *b)
{
    Out x = {.arena = im->arena}, y = {.arena = im->arena};
    json_write(&x, a->json);
    json_write(&y, b->json);
    return strcmp(x.data, y.data) == 0;
}

/* Whether no key matches two patterns with different schemas. */
static bool are_disjoint(Importer *im, const Schema *s)
{
    FOR_EACH (Property, p, s->patterns)
        for (const Property *q = s->patterns.data; q < p; q++)
            if (!same_text(im, p->schema, q->schema) &&
                !regex_excludes((RegexTest){p->regex, false}, (RegexTest){q->regex, false}))
                return false;
    return true;
}

/* Returns the schema for the values of undeclared keys, or NULL for any value, and sets *rule to
   the condition on those keys. If the patterns choose among several schemas, sets *selective
   instead, unless it is set already. */
static Schema *rest_schema(Importer *im, Schema *s, Text *rule, Schema **selective)
{
    if (!s->patterns.len)
        return s->additional;
    bool closed = s->additional && !s->additional->kinds, total = false, same = true;
    Schema *first = s->patterns.data[0].schema, *any = import_node(im, s, OP_ANY, K_ALL);
    any->keyword = "patternProperties";
    FOR_EACH (Property, p, s->patterns) {
        total |= p->regex->start == REGEX_ACCEPTED;
        same &= same_text(im, first, p->schema);
        vec_push(im->arena, &any->subs, p->schema);
        if (closed)
            *rule = import_join(im, *rule, " or ", import_matches(im, "value", p->key));
    }
    if (same && (closed || total ||
                 (s->additional ? same_text(im, first, s->additional) : accepts_all(first))))
        return first;
    if (!*selective && are_disjoint(im, s)) {
        *selective = s;
        *rule = "";
        return NULL;
    }
    import_mark(im, any->keyword, s);
    if (s->additional)
        vec_push(im->arena, &any->subs, s->additional);
    return s->additional ? any : NULL;
}

static Text names_rule(Importer *im, Schema *names)
{
    Cases cases = import_cases(im, import_one(im, names), true);
    Text rule = "";
    FOR_EACH (Case, c, cases) {
        if (!(c->kinds & K_STRING))
            continue;
        Text one = import_rules(im, &(Case){K_STRING, c->parts}, "value", "value.char_count()");
        if (!*one)
            return "";
        rule = import_join(im, rule, " or ", one);
    }
    return *rule ? rule : "false";
}

static Text both(Importer *im, Text a, Text b)
{
    return *a && *b ? TEXT("(%s) and (%s)", a, b) : *a ? a : b;
}

/* Returns the type of a map whose keys satisfy `rules`, and whose values satisfy `values` and also
   `own` unless that is NULL. */
static Text map_type(Object *o, Text rules, Schemas values, Schema *own)
{
    Importer *im = o->im;
    Schemas all = {0};
    FOR_EACH (SchemaRef, s, values)
        vec_push(im->arena, &all, *s);
    if (!accepts_all(own))
        vec_push(im->arena, &all, own);
    Type key = {.text = "String"}, value = import_type(im, all, TEXT("%sValue", o->name));
    if (*rules)
        key = import_restrict(im, key, TEXT("%sKey", o->name), rules);
    o->faithful &= value.faithful;
    return TEXT(value.nullable ? "Map<%s, Option<%s>>" : "Map<%s, %s>", key.text, value.text);
}

/* Returns the types of the maps that take the undeclared keys, in the order in which they are
   tried. There is none if there can be no such keys. */
static Texts rest_types(Object *o)
{
    Importer *im = o->im;
    Schema *selective = NULL;
    Schemas values = {0};
    Texts maps = {0};
    Text rules = "";
    FOR_EACH (SchemaRef, part, o->c->parts)
        if (!(*part)->patterns.len && (*part)->additional && !(*part)->additional->kinds)
            return maps;
    FOR_EACH (SchemaRef, part, o->c->parts) {
        Text rule = "";
        Schema *s = rest_schema(im, *part, &rule, &selective);
        if (!accepts_all(s))
            vec_push(im->arena, &values, s);
        rules =
            both(im, both(im, rules, rule), (*part)->names ? names_rule(im, (*part)->names) : "");
    }
    for (uint32_t i = 0; selective && i < selective->patterns.len; i++) {
        const Property *p = &selective->patterns.data[i];
        Text keys = both(im, rules, import_matches(im, "value", p->key));
        vec_push(im->arena, &maps, map_type(o, keys, values, p->schema));
    }
    Schema *others = selective ? selective->additional : NULL;
    if (!others || others->kinds)
        vec_push(im->arena, &maps, map_type(o, rules, values, others));
    return maps;
}

/* `rest` is the number of undeclared keys, or "". */
static void write_constraints(Object *o, Text rest, Out *body)
{
    Importer *im = o->im;
    FOR_EACH (SchemaRef, part, o->c->parts)
        if ((*part)->op != OP_ALL)
            out_printf(
                body, "\nconstraint %s {\n%s\n}\n",
                import_unique(im, &o->taken, TEXT("keys_%s", import_snake(im, (*part)->keyword))),
                condition(o, *part, false));
    if (!o->counts)
        return;
    Text all = "";
    FOR_EACH (Text, key, o->keys)
        all = import_join(im, all, ", ", present(o, *key));
    Text count = import_join(im, *all ? TEXT("[%s].filter(|has_key| has_key).len()", all) : "0",
                             " + ", rest);
    Text rules = import_rules(im, o->c, "", "count");
    if (*rules)
        out_printf(body, "\nconstraint %s {\nlet count: UInt64 = %s\n%s\n}\n",
                   import_unique(im, &o->taken, "key_count"), count, rules);
}

/* For a map, sets type->text and returns its rules. Otherwise returns the declaration of a gene,
   which has no field for the key `tag`. */
Text import_object(Importer *im, const Case *c, Text name, Text tag, Type *type)
{
    Object o = survey(im, c, name);
    Out body = {.arena = im->arena};
    out_str(&body, "");
    FOR_EACH (Text, key, o.keys)
        if (!tag || strcmp(*key, tag) != 0)
            out_str(&body, field(&o, *key));
    Texts maps = rest_types(&o);
    *type = (Type){.faithful = o.faithful};
    if (maps.len == 1 && !o.keys.len) {
        type->text = maps.data[0];
        return import_rules(im, c, "value", "value.len()");
    }
    bool open = maps.len == 1 && !o.counts && strcmp(maps.data[0], "Map<String, Json>") == 0;
    Text rest = "";
    for (uint32_t i = 0; !open && i < maps.len; i++) {
        Text map = import_unique(im, &o.taken, i + 1 < maps.len ? "matching" : "others");
        out_printf(&body, "%s@json(rest) has %s: %s\n", import_take_marks(im), map, maps.data[i]);
        rest = import_join(im, rest, " + ", TEXT("this.%s.len()", map));
    }
    type->faithful &= !open;
    write_constraints(&o, rest, &body);
    return TEXT("@json(%sstrict)\ngene %s {\n%s}", open ? "open, " : "", name, body.data);
}

/* Returns the one string that the case requires under `key`, or NULL. */
static Text tag_value(Importer *im, const Case *c, Text key)
{
    if (c->kinds != K_OBJECT || !import_requires(c, key))
        return NULL;
    Object o = survey(im, c, "");
    Cases cases = import_cases(im, import_property(im, c, key), true);
    JsonValue values;
    bool fixed = cases.len == 1 && cases.data->kinds == K_STRING &&
                 import_values(im, cases.data, &values) && values.len == 1;
    return fixed && !o.counts && is_allowed_key(&o, key) ? values.items[0].text : NULL;
}

/* Returns a key whose value tells the cases apart, and those values; or NULL. */
Text import_tag(Importer *im, Cases cases, Texts *values)
{
    FOR_EACH (SchemaRef, part, cases.data->parts) {
        FOR_EACH (Text, key, (*part)->required) {
            Map seen = {0};
            values->len = 0;
            FOR_EACH (Case, c, cases) {
                Text value = tag_value(im, c, *key);
                if (!value || map_put(im->arena, &seen, import_key(im, value), c))
                    break;
                vec_push(im->arena, values, value);
            }
            if (values->len == cases.len)
                return *key;
        }
    }
    return NULL;
}
