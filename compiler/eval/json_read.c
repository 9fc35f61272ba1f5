/* Converts a JSON tree to a value, reporting every error with its location. A value's constraints
   are checked as soon as it has been read, because untagged enumerations depend on them, and
   because its place in the document is known then. */
#include "eval/json_reader.h"
#include "hir/fields_read.h"
#include "hir/json_type.h"

/* The fields of a record that could not be read, as in hir_field_bit. LOST_ALL is used for the
   other kinds of value, and for a record that was not an object. */
typedef uint64_t Lost;
#define LOST_ALL UINT64_MAX

static void convert(JsonReader *r, const HType *t, const JsonValue *j, Word *v);

static const char *type_name(const JsonReader *r, const HType *t)
{
    return hir_type_spelled(r->ev->tables, t);
}

static bool is_text(const JsonValue *j, const char *text)
{
    return strlen(text) == j->len && memcmp(text, j->text, j->len) == 0;
}

static JsonValue key_named(const char *name)
{
    return (JsonValue){.kind = JSON_STRING, .text = name, .len = (uint32_t)strlen(name)};
}

static void enter(JsonReader *r, JsonStep *s)
{
    s->up = r->at;
    s->personal = ev_json_is_personal(r) || (s->field && s->field->personal);
    r->at = s;
}

static void leave(JsonReader *r)
{
    r->at = r->at->up;
}

/* Reads a part of the current value. Returns whether that part is complete. */
static bool part(JsonReader *r, JsonStep s, const HType *t, const JsonValue *j, Word *v)
{
    uint64_t losses = r->losses;
    enter(r, &s);
    convert(r, t, j, v);
    leave(r);
    return r->losses == losses;
}

/* ---- constraints ---- */

static const JsonValue *culprit(JsonReader *r, const EvalViolation *violation, const JsonValue *j,
                                const Word *v)
{
    const HConstraint *k = violation->of;
    for (uint32_t i = 0; r->errors && !violation->trap && i < k->conjuncts.len; i++)
        if (k->conjuncts.data[i].text == violation->conjunct)
            return ev_json_culprit(r->ev, &k->conjuncts.data[i], j, v);
    return NULL;
}

/* Checks the constraints of `t` itself, except those that would read a lost field. `failures` is
   the reader's count from before the value was read. */
static void check_own(JsonReader *r, const HType *t, const JsonValue *j, const Word *v, Lost lost,
                      uint64_t failures)
{
    bool good_parts = r->failures == failures;
    for (uint32_t i = 0; r->checks && lost != LOST_ALL && i < t->constraints.len; i++) {
        const HConstraint *k = &t->constraints.data[i];
        EvalViolations found = {.each = true};
        if (lost && (hir_fields_read(k) & lost))
            continue;
        r->in_check = true;
        ev_constraint(r->ev, t, k, v, good_parts, ev_json_is_personal(r), &found);
        for (uint32_t n = 0; n < found.items.len; n++) {
            const EvalViolation *one = &found.items.data[n];
            ev_json_violation(r, t, t->kind == HT_VARIANT ? &t->cases.data[v[0]] : NULL, j, *one,
                              culprit(r, one, j, v));
        }
        r->in_check = false;
    }
}

/* ---- lists, sets, maps ---- */

static void start_sequence(JsonReader *r, const HType *t, Word *v)
{
    *v = word_of(ev_seq(r->ev, 0, layout_of(&r->ev->layouts, t)->stride));
}

static JsonStep element_step(uint32_t index)
{
    return (JsonStep){.kind = STEP_ELEMENT, .indexed = true, .index = index};
}

static void list(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    uint32_t stride = layout_of(&r->ev->layouts, t)->stride;
    Seq *s = seq_of(*v);
    for (uint32_t i = 0; i < j->len; i++) {
        Word *slot = ev_seq_insert(r->ev, t, s, s->len);
        memset(slot, 0, stride * sizeof *slot);
        part(r, element_step(i), t->elem, &j->items[i], slot);
    }
}

/* Inserts an entry into a set or map. A duplicate is an error. */
static void keep_entry(JsonReader *r, const HType *t, Seq *s, const Word *entry,
                       const JsonValue *key)
{
    uint32_t stride = layout_of(&r->ev->layouts, t)->stride;
    uint64_t at;
    if (ev_find_key(r->ev, t, s, entry, &at))
        ev_json_error(r, EVAL_JSON_TWICE, key, "this %s is given twice",
                      t->key ? "key" : "element");
    else
        ev_copy_words(ev_seq_insert(r->ev, t, s, at), entry, stride);
}

static void set(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    uint32_t stride = layout_of(&r->ev->layouts, t)->stride;
    for (uint32_t i = 0; i < j->len; i++) {
        Word *entry = ev_alloc(r->ev, stride * sizeof *entry);
        JsonStep s = element_step(i);
        if (!part(r, s, t->elem, &j->items[i], entry))
            continue;
        enter(r, &s);
        keep_entry(r, t, seq_of(*v), entry, &j->items[i]);
        leave(r);
    }
}

/* Reads the key pair[0] and the value pair[1] into the map `v`. `s` is the step to the entry in the
   document. */
static void map_entry(JsonReader *r, const HType *t, const JsonValue *pair, JsonStep s, Word *v)
{
    const Layout *y = layout_of(&r->ev->layouts, t);
    Word *entry = ev_alloc(r->ev, y->stride * sizeof *entry);
    JsonStep key = {.kind = STEP_INNER, .indexed = s.indexed}, value = key;
    value.index = 1;
    s.kind = STEP_ENTRY;
    s.key_type = t->key;
    s.map_key = pair;
    enter(r, &s);
    r->key = s.key;
    bool known = part(r, key, t->key, pair, entry);
    part(r, value, t->elem, pair + 1, entry + y->key);
    if (known)
        keep_entry(r, t, seq_of(*v), entry, pair);
    leave(r);
}

static void map(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    bool object = json_key_kind(t->key) != JSON_KEY_NONE;
    if (j->kind != (object ? JSON_OBJECT : JSON_ARRAY)) {
        ev_json_expected(r, j, object ? "an object" : "an array of pairs");
        return;
    }
    for (uint32_t i = 0; i < j->len; i++) {
        const JsonValue *item = &j->items[object ? 2 * (size_t)i : i];
        JsonStep s = element_step(i);
        if (object) {
            map_entry(r, t, item, (JsonStep){.key = item}, v);
        } else if (item->kind == JSON_ARRAY && item->len == 2) {
            map_entry(r, t, item->items, s, v);
        } else {
            enter(r, &s);
            ev_json_error(r, EVAL_JSON_TYPE, item, "expected a pair [key, value]");
            leave(r);
        }
    }
}

static void sequence(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    start_sequence(r, t, v);
    if (t->kind == HT_MAP)
        map(r, t, j, v);
    else if (j->kind != JSON_ARRAY)
        ev_json_expected(r, j, "an array");
    else if (t->kind == HT_LIST)
        list(r, t, j, v);
    else
        set(r, t, j, v);
}

/* ---- records ---- */

/* The fields of a gene or a payload, which are being read from an object. */
typedef struct Object {
    Parts parts;
    Word *words;
    bool open;
    const char *tag; /* a key that the caller has read, or NULL */
    bool *seen;
    uint32_t rest; /* the index of the first rest map, or parts.count */
    Lost lost;
} Object;

static uint32_t field_index(const Parts *p, const JsonValue *key)
{
    uint32_t i = 0;
    while (i < p->count &&
           (p->fields[i].json_rest || !is_text(key, json_field_name(&p->fields[i]))))
        i++;
    return i;
}

/* Returns the end of a message that suggests one of `names` for `j`, or "". */
static const char *suggestion(JsonReader *r, const JsonValue *j, const char **names, uint32_t n)
{
    const char *near = ev_json_is_personal(r) ? NULL : did_you_mean(j->text, names, n);
    return near ? arena_printf(r->ev->tables, "; did you mean '%s'?", near) : "";
}

static const char *field_suggestion(JsonReader *r, const Parts *p, const JsonValue *key)
{
    if (!r->errors)
        return "";
    const char **names = ev_alloc(r->ev, p->count * sizeof *names);
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->count; i++)
        if (!p->fields[i].json_rest)
            names[n++] = json_field_name(&p->fields[i]);
    return suggestion(r, key, names, n);
}

static void unknown_field(JsonReader *r, const Parts *p, const JsonValue *key)
{
    ev_json_key_error(r, EVAL_JSON_UNKNOWN, key, key, "there is no field '%s'%s",
                      ev_json_shown(r, key), field_suggestion(r, p, key));
}

static bool accepts_key(JsonReader *r, const HType *map, const JsonValue *key)
{
    JsonReader outer = *r;
    r->errors = NULL;
    r->checks = true;
    convert(r, map->key, key, ev_alloc(r->ev, ev_words(r->ev, map->key) * sizeof(Word)));
    bool good = r->failures == outer.failures;
    *r = outer;
    return good;
}

/* Returns the index of the first rest map that accepts `key`, or else that of the last one. */
static uint32_t rest_for(JsonReader *r, const Object *o, const JsonValue *key)
{
    const Parts *p = &o->parts;
    uint32_t i = o->rest, next;
    while ((next = json_next_rest(p->fields, i + 1, p->count)) < p->count &&
           !accepts_key(r, p->fields[i].type, key))
        i = next;
    return i;
}

static void rest_entry(JsonReader *r, Object *o, const JsonValue *key)
{
    uint32_t i = rest_for(r, o, key);
    const HField *f = &o->parts.fields[i];
    JsonStep s = {.kind = STEP_FIELD, .field = f};
    uint64_t losses = r->losses, failures = r->failures;
    enter(r, &s);
    map_entry(r, f->type, key, (JsonStep){.key = key}, o->words + o->parts.offsets[i]);
    /* A key that the rest map rejects is often a misspelt field. */
    const char *near = r->failures == failures ? "" : field_suggestion(r, &o->parts, key);
    if (*near)
        ev_json_note(r, key, arena_printf(r->ev->tables, "there is no such field%s", near));
    leave(r);
    o->lost |= r->losses == losses ? 0 : hir_field_bit(i);
}

/* Reads the member of the object `j` whose key is `key`. */
static void member(JsonReader *r, Object *o, const JsonValue *j, const JsonValue *key)
{
    const Parts *p = &o->parts;
    uint32_t i = field_index(p, key);
    bool is_tag = o->tag && is_text(key, o->tag);
    if (is_tag ? json_get(j, o->tag) != key + 1 : i < p->count && o->seen[i]) {
        ev_json_key_error(r, EVAL_JSON_TWICE, key, key, "field '%s' is given twice", key->text);
    } else if (i < p->count) {
        JsonStep s = {.kind = STEP_FIELD, .field = &p->fields[i], .key = key};
        o->seen[i] = true;
        const HType *t = s.field->type;
        Word *v = o->words + p->offsets[i];
        if (s.field->json_optional) {
            v[0] = 1;
            v = payload_at(&r->ev->layouts, t, v, 1, 0);
            t = t->cases.data[1].fields.data[0].type;
        }
        if (!part(r, s, t, key + 1, v))
            o->lost |= hir_field_bit(i);
    } else if (!is_tag && o->rest < p->count) {
        rest_entry(r, o, key);
    } else if (!is_tag && !o->open) {
        unknown_field(r, p, key);
    }
}

/* Gives the omitted fields their defaults. An omitted Option without a default becomes None; any
   other omitted field without a default is an error. */
static void missing_fields(JsonReader *r, Object *o, const JsonValue *j)
{
    for (uint32_t i = 0; i < o->parts.count; i++) {
        const HField *f = &o->parts.fields[i];
        if (o->seen[i] || f->json_rest)
            continue;
        if (f->absent) {
            ev_copy_words(o->words + o->parts.offsets[i],
                          ev_global(r->ev, f->absent, f->absent->span), ev_words(r->ev, f->type));
        } else if (!json_is_option(f->type)) {
            JsonValue key = key_named(json_field_name(f));
            ev_json_key_error(r, EVAL_JSON_MISSING, j, &key, "field '%s' is missing", key.text);
            o->lost |= hir_field_bit(i);
        }
    }
}

/* Reads the fields of `v`, which is a record or has its case already. `tagged` is the enumeration
   whose tag the object holds, or NULL. */
static Lost object(JsonReader *r, const HType *t, const HType *tagged, const JsonValue *j, Word *v)
{
    Object o = {.parts = value_parts(&r->ev->layouts, t, v),
                .words = v,
                .open = t->json.open || (tagged && tagged->json.open),
                .tag = tagged ? tagged->json.tag : NULL};
    if (j->kind != JSON_OBJECT) {
        ev_json_expected(r, j, "an object");
        return LOST_ALL;
    }
    o.seen = ARENA_ARRAY(r->ev->tables, bool, o.parts.count);
    o.rest = json_next_rest(o.parts.fields, 0, o.parts.count);
    for (uint32_t i = o.rest; i < o.parts.count; i++)
        if (o.parts.fields[i].json_rest)
            start_sequence(r, o.parts.fields[i].type, v + o.parts.offsets[i]);
    for (uint32_t i = 0; i < j->len; i++)
        member(r, &o, j, &j->items[2 * (size_t)i]);
    missing_fields(r, &o, j);
    return o.lost;
}

static void array(JsonReader *r, const Parts *p, const JsonValue *j, Word *v)
{
    if (j->kind != JSON_ARRAY || j->len != p->count) {
        ev_json_expected(r, j, arena_printf(r->ev->tables, "an array of %u values", p->count));
        return;
    }
    for (uint32_t i = 0; i < p->count; i++) {
        JsonStep s = {.kind = STEP_ITEM, .field = &p->fields[i], .indexed = true, .index = i};
        part(r, s, s.field->type, &j->items[i], v + p->offsets[i]);
    }
}

static void raw(JsonReader *r, const JsonValue *j, Word *v)
{
    Out *o = ev_text(r->ev);
    json_write(o, j);
    *v = eval_string(r->ev, o->data, o->len);
    ev_text_end(r->ev);
}

/* Gives the box `v` its item, and returns that. */
static Word *fill_box(JsonReader *r, const HType *box, Word *v)
{
    const HType *list = box->fields.data[0].type;
    start_sequence(r, list, v);
    Word *item = ev_seq_insert(r->ev, list, seq_of(*v), 0);
    return memset(item, 0, layout_of(&r->ev->layouts, list)->stride * sizeof *item);
}

/* Returns the lost fields if `t` is read field by field, and otherwise LOST_ALL. */
static Lost record(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    Parts p = value_parts(&r->ev->layouts, t, v);
    if (t->json.raw)
        raw(r, j, v + p.offsets[0]);
    else if (t->json.box)
        convert(r, hir_unboxed(t), j, fill_box(r, t, v));
    else if (t->json.decimal)
        ev_json_decimal(r, t, j, v + p.offsets[0]);
    else if (t->origin == HR_NAMED && p.count == 1)
        part(r, (JsonStep){.kind = STEP_INNER, .field = p.fields}, p.fields[0].type, j,
             v + p.offsets[0]);
    else if (t->origin == HR_TUPLE)
        array(r, &p, j, v);
    else if (j->kind == JSON_STRING && json_is_time(t))
        ev_json_time(r, t, j, v + p.offsets[0]);
    else
        return object(r, t, NULL, j, v);
    return LOST_ALL;
}

/* ---- variants ---- */

enum { MAX_LISTED_CASES = 20 };

static const char **case_names(JsonReader *r, const HType *t)
{
    const char **names = ev_alloc(r->ev, t->cases.len * sizeof *names);
    for (uint32_t i = 0; i < t->cases.len; i++)
        names[i] = json_case_name(&t->cases.data[i]);
    return names;
}

static void list_cases(JsonReader *r, const JsonValue *name, const char **names, uint32_t n)
{
    Out list = {.arena = r->ev->tables};
    out_str(&list, "expected");
    for (uint32_t i = 0; i < n; i++)
        out_printf(&list, "%s '%s'", !i ? "" : i + 1 < n ? "," : " or", names[i]);
    ev_json_note(r, name, list.data);
}

/* Returns the case called `name`, or reports an error and returns UINT32_MAX. `key` is the key
   whose value is `name`, if the enumeration has a tag. */
static uint32_t case_index(JsonReader *r, const HType *t, const JsonValue *name,
                           const JsonValue *key)
{
    for (uint32_t i = 0; i < t->cases.len; i++)
        if (is_text(name, json_case_name(&t->cases.data[i])))
            return i;
    const char **names = case_names(r, t);
    const char *near = suggestion(r, name, names, t->cases.len);
    ev_json_key_error(r, EVAL_JSON_TYPE, name, key, "%s has no case '%s'%s", type_name(r, t),
                      ev_json_shown(r, name), near);
    if (r->errors && !*near && t->cases.len <= MAX_LISTED_CASES)
        list_cases(r, name, names, t->cases.len);
    return UINT32_MAX;
}

/* Reads the payload of the case v[0] from `j`, which is the value of `key` unless that is NULL. */
static void payload(JsonReader *r, const HType *t, const JsonValue *key, const JsonValue *j,
                    Word *v)
{
    const HCase *c = &t->cases.data[v[0]];
    Parts p = value_parts(&r->ev->layouts, t, v);
    JsonStep s = {.kind = STEP_CASE, .name = c->name, .key = key};
    JsonStep inner = {.kind = STEP_INNER, .field = t->variant_origin == HV_ENUM ? p.fields : NULL};
    enter(r, &s);
    if (!c->is_tuple)
        object(r, t, NULL, j, v);
    else if (p.count == 1)
        part(r, inner, p.fields[0].type, j, v + p.offsets[0]);
    else
        array(r, &p, j, v);
    leave(r);
}

static void externally_tagged(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    if (j->kind != JSON_STRING && (j->kind != JSON_OBJECT || j->len != 1)) {
        ev_json_expected(r, j, arena_printf(r->ev->tables, "a case of %s", type_name(r, t)));
        if (r->errors && t->cases.len <= MAX_LISTED_CASES)
            list_cases(r, j, case_names(r, t), t->cases.len);
        return;
    }
    const JsonValue *name = j->kind == JSON_STRING ? j : &j->items[0];
    uint32_t c = case_index(r, t, name, NULL);
    if (c == UINT32_MAX)
        return;
    const char *shown = ev_json_shown(r, name);
    v[0] = c;
    if (j->kind == JSON_STRING && t->cases.data[c].fields.len)
        ev_json_error(r, EVAL_JSON_TYPE, j, "case '%s' has a payload: {\"%s\": ...}", shown, shown);
    else if (j->kind == JSON_OBJECT && !t->cases.data[c].fields.len)
        ev_json_error(r, EVAL_JSON_TYPE, j, "case '%s' has no payload: \"%s\"", shown, shown);
    else if (j->kind == JSON_OBJECT)
        payload(r, t, name, name + 1, v);
}

/* Reads the gene whose fields are next to the tag of `t`. */
static void inlined(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    Parts p = value_parts(&r->ev->layouts, t, v);
    JsonStep s = {.kind = STEP_INNER, .field = p.fields};
    uint64_t failures = r->failures;
    const HType *gene = hir_unboxed(s.field->type);
    bool was_strict = r->strict;
    v = gene == s.field->type ? v + p.offsets[0] : fill_box(r, s.field->type, v + p.offsets[0]);
    enter(r, &s);
    r->strict |= gene->json.strict;
    Lost lost = object(r, gene, t, j, v);
    r->strict = was_strict;
    check_own(r, gene, j, v, lost, failures);
    leave(r);
}

static void internally_tagged(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    JsonValue key = key_named(t->json.tag);
    const JsonValue *name = json_get(j, key.text);
    uint32_t c = UINT32_MAX;
    if (j->kind != JSON_OBJECT)
        ev_json_expected(r, j, arena_printf(r->ev->tables, "an object with '%s'", key.text));
    else if (!name)
        ev_json_key_error(r, EVAL_JSON_MISSING, j, &key, "field '%s' is missing", key.text);
    else if (name->kind != JSON_STRING)
        ev_json_key_error(r, EVAL_JSON_TYPE, name, &key, "expected a string with a case of %s",
                          type_name(r, t));
    else
        c = case_index(r, t, name, &key);
    if (c == UINT32_MAX)
        return;
    JsonStep s = {.kind = STEP_CASE, .name = t->cases.data[c].name};
    v[0] = c;
    enter(r, &s);
    if (json_inlined_record(&t->cases.data[c]))
        inlined(r, t, j, v);
    else
        object(r, t, t, j, v);
    leave(r);
}

static bool is_candidate(const HCase *c, const JsonValue *j)
{
    static const unsigned kinds[] = {
        [JSON_NULL] = JSON_KINDS_NULL,     [JSON_FALSE] = JSON_KINDS_BOOLEAN,
        [JSON_TRUE] = JSON_KINDS_BOOLEAN,  [JSON_NUMBER] = JSON_KINDS_NUMBER,
        [JSON_STRING] = JSON_KINDS_STRING, [JSON_ARRAY] = JSON_KINDS_ARRAY,
        [JSON_OBJECT] = JSON_KINDS_OBJECT,
    };
    return (json_case_kinds(c) & kinds[j->kind]) != 0;
}

static void untagged_case(JsonReader *r, const HType *t, uint32_t c, const JsonValue *j, Word *v)
{
    const char *name = json_case_name(&t->cases.data[c]);
    memset(v, 0, ev_words(r->ev, t) * sizeof *v);
    v[0] = c;
    if (t->cases.data[c].fields.len)
        payload(r, t, NULL, j, v);
    else if (!is_text(j, name))
        ev_json_error(r, EVAL_JSON_TYPE, j, "expected \"%s\"", name);
}

/* Returns whether `j` reads as the case `c` and satisfies all constraints. The reasons why it does
   not are stored in *why, which may be NULL. */
static bool fits(JsonReader *r, const HType *t, uint32_t c, const JsonValue *j, Word *v,
                 EvalJsonErrors *why)
{
    JsonReader outer = *r;
    r->errors = why;
    r->recorded = 0;
    r->checks = r->explaining = true;
    untagged_case(r, t, c, j, v);
    if (r->failures == outer.failures)
        check_own(r, t, j, v, 0, outer.failures);
    bool good = r->failures == outer.failures;
    *r = outer;
    return good;
}

/* Reports that none of several candidates fits, with the first error of each. They are read again
   to get those errors, so that valid data does not pay for messages. */
static void no_case_fits(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    /* What one case would quote may be personal in another. */
    bool explains = r->errors && !r->explaining && r->recorded < EVAL_JSON_MAX_ERRORS &&
                    !t->has_personal && !ev_json_is_personal(r);
    ev_json_error(r, EVAL_JSON_TYPE, j, "this fits no case of %s", type_name(r, t));
    for (uint32_t c = 0; explains && c < t->cases.len; c++) {
        EvalJsonErrors why = {0};
        EvalJsonError *e = &r->errors->data[r->errors->len - 1];
        if (!is_candidate(&t->cases.data[c], j) || fits(r, t, c, j, v, &why))
            continue;
        bool deeper = why.data[0].pointer_len > e->pointer_len;
        vec_push(r->ev->tables, &e->notes,
                 arena_printf(r->ev->tables, "as `%s`: %s%s%s", t->cases.data[c].name,
                              why.data[0].message, deeper ? ", at " : "",
                              deeper ? why.data[0].pointer : ""));
    }
}

/* Describes the JSON types of an enumeration: "a string or an array". */
static const char *kinds_text(JsonReader *r, const HType *t)
{
    static const char *const names[] = {"null",     "a boolean", "a number",
                                        "a string", "an array",  "an object"};
    const char *text = "";
    unsigned kinds = json_first_kinds(t);
    for (unsigned i = 0; kinds >> i; i++)
        if (kinds >> i & 1)
            text = arena_printf(r->ev->tables, "%s%s%s", text,
                                !*text            ? ""
                                : kinds >> i == 1 ? " or "
                                                  : ", ",
                                names[i]);
    return *text ? text : "nothing";
}

/* The outcome of reading a part of the document as an untagged enumeration. */
typedef struct Trial {
    const struct Trial *next; /* for the same part */
    const HType *type;
    bool strict;
    Word *value; /* NULL if no case fits */
} Trial;

/* Reads the first case that fits. Each enclosing enumeration may try this part once for each of
   its cases, which would take exponential time if the outcome were not remembered. */
static bool first_fit(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    uint32_t words = ev_words(r->ev, t);
    for (const Trial *k = map_get(r->tried, map_key(j)); k; k = k->next) {
        if (k->type != t || k->strict != r->strict)
            continue;
        if (k->value)
            ev_copy_words(v, k->value, words);
        return k->value != NULL;
    }
    bool found = false;
    for (uint32_t c = 0; c < t->cases.len && !found; c++)
        found = is_candidate(&t->cases.data[c], j) && fits(r, t, c, j, v, NULL);
    if (!r->explaining || (j->kind != JSON_OBJECT && j->kind != JSON_ARRAY))
        return found;
    Trial *trial = ARENA_NEW(r->ev->tables, Trial);
    *trial = (Trial){NULL, t, r->strict, found ? ev_alloc(r->ev, words * sizeof *v) : NULL};
    if (found)
        ev_copy_words(trial->value, v, words);
    trial->next = map_put(r->ev->tables, r->tried, map_key(j), trial);
    return found;
}

static void untagged(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    uint32_t candidates = 0, last = 0;
    for (uint32_t c = 0; c < t->cases.len; c++)
        if (is_candidate(&t->cases.data[c], j)) {
            candidates++;
            last = c;
        }
    if (candidates == 0) {
        ev_json_expected(r, j, kinds_text(r, t));
    } else if (candidates == 1) {
        untagged_case(r, t, last, j, v);
    } else if (!first_fit(r, t, j, v)) {
        no_case_fits(r, t, j, v);
    }
}

static void option(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    const HType *some = t->cases.data[1].fields.data[0].type;
    JsonStep s = {.kind = STEP_INNER};
    if (j->kind == JSON_NULL)
        return;
    if (json_may_be_null(some)) {
        if (j->len != 1 || !json_get(j, "Some")) {
            ev_json_expected(r, j, "null or {\"Some\": ...}");
            return;
        }
        s.key = j->items;
        j = s.key + 1;
    }
    v[0] = 1;
    part(r, s, some, j, payload_at(&r->ev->layouts, t, v, 1, 0));
}

static void variant(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    if (json_is_option(t))
        option(r, t, j, v);
    else if (t->json.untagged)
        untagged(r, t, j, v);
    else if (t->json.numeric)
        ev_json_numbered_case(r, t, j, v);
    else if (t->json.tag)
        internally_tagged(r, t, j, v);
    else
        externally_tagged(r, t, j, v);
}

/* ---- any value ---- */

static void convert(JsonReader *r, const HType *t, const JsonValue *j, Word *v)
{
    uint64_t failures = r->failures, losses = r->losses;
    Lost lost = LOST_ALL;
    bool was_strict = r->strict;
    r->strict |= t->json.strict;
    switch ((int)t->kind) {
    case HT_LIST:
    case HT_SET:
    case HT_MAP: sequence(r, t, j, v); break;
    case HT_RECORD: lost = record(r, t, j, v); break;
    case HT_VARIANT: variant(r, t, j, v); break;
    case HT_FUN: ev_json_error(r, EVAL_JSON_TYPE, j, "a function cannot be given as data"); break;
    default: ev_json_scalar(r, t, j, j == r->key, v); break;
    }
    r->strict = was_strict;
    check_own(r, t, j, v, r->losses == losses ? 0 : lost, failures);
}

typedef struct Conversion {
    JsonReader reader;
    HType *type;
    const JsonValue *json;
    EvalValue *out;
} Conversion;

static void run_conversion(Eval *ev, void *arg)
{
    Conversion *c = arg;
    *c->out = eval_alloc(ev, c->type);
    convert(&c->reader, c->type, c->json, c->out->words);
}

static void add_root_error(Eval *ev, EvalJsonErrors *errors, EvalJsonKind kind, uint32_t offset,
                           const char *message)
{
    EvalJsonError e = {
        .kind = kind, .path = "", .pointer = "", .message = message, .offset = offset};
    vec_push(ev->tables, errors, e);
}

static bool run(Eval *ev, Conversion c, EvalJsonErrors *errors)
{
    c.reader.ev = ev;
    c.reader.errors = errors;
    c.reader.tried = &(Map){0};
    if (ev_leaf(ev, run_conversion, &c))
        return c.reader.failures == 0;
    add_root_error(ev, errors, c.reader.in_check ? EVAL_JSON_TRAP : EVAL_JSON_RANGE, c.json->offset,
                   hir_trap(eval_trap(ev)->kind)->text);
    return false;
}

static void locate(const char *text, EvalJsonError *e)
{
    e->line = 1;
    e->column = 1;
    for (uint32_t i = 0; i < e->offset; i++) {
        if (text[i] == '\n') {
            e->line++;
            e->column = 1;
        } else {
            e->column += ((unsigned char)text[i] & 0xC0) != 0x80;
        }
    }
}

bool eval_json_check(Eval *ev, HType *t, const JsonValue *json, EvalValue *out,
                     EvalJsonErrors *errors)
{
    return run(ev, (Conversion){{.checks = true}, t, json, out}, errors);
}

bool eval_json_convert(Eval *ev, HType *t, const JsonValue *json, const char *text, EvalValue *out,
                       EvalJsonErrors *errors)
{
    uint32_t first = errors->len;
    bool good = run(ev, (Conversion){{.checks = false}, t, json, out}, errors);
    for (uint32_t i = first; i < errors->len; i++)
        locate(text, &errors->data[i]);
    return good;
}

bool eval_json_read(Eval *ev, HType *t, const char *text, size_t len, EvalValue *out,
                    EvalJsonErrors *errors)
{
    JsonError e;
    JsonValue *json = json_parse(ev->tables, text, len, EVAL_JSON_NESTING, &e);
    if (json)
        return eval_json_convert(ev, t, json, text, out, errors);
    add_root_error(ev, errors, EVAL_JSON_SYNTAX, e.offset, e.message);
    locate(text, &errors->data[errors->len - 1]);
    return false;
}
