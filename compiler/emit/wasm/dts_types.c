/* The TypeScript types of DOL values, which follow their JSON form. Genes and enumerations are
   declared in the namespaces of their modules, and their input forms in the same namespaces below
   `$input`. Built-in types are named through `globalThis`, because a gene can be called `Date`. */
#include "emit/wasm/js.h"

#include "hir/json_type.h"

#include <string.h>

/* ---- names and comments ---- */

/* Returns the length of the module prefix of a qualified type name, or 0 if there is none. Dots
   inside type arguments are ignored. */
static size_t module_length(const char *name)
{
    size_t end = strcspn(name, "<");
    while (end && name[end - 1] != '.')
        end--;
    return end ? end - 1 : 0;
}

static void path(Out *o, const char *name, size_t n)
{
    for (size_t from = 0; from < n;) {
        size_t len = strcspn(name + from, ".");
        len = from + len > n ? n - from : len;
        if (from)
            out_char(o, '.');
        js_identifier(o, name + from, len);
        from += len + 1;
    }
}

static void namespace_name(Out *o, const HType *t, DtsForm form)
{
    out_str(o, form == DTS_INPUT ? "$input." : "");
    path(o, t->name, module_length(t->name));
}

static void own_name(Out *o, const HType *t)
{
    const char *name = t->name + module_length(t->name) + 1;
    js_identifier(o, name, strlen(name));
}

static void string_literal(Out *o, const char *s)
{
    out_json_string(o, s, strlen(s));
}

void dts_key(Out *o, const char *key)
{
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_$0123456789";
    bool plain = *key && !(*key >= '0' && *key <= '9') && !key[strspn(key, letters)];
    if (plain && strcmp(key, "new") != 0) /* `new(…)` would declare a constructor */
        out_str(o, key);
    else
        string_literal(o, key);
}

void dts_doc(Out *o, const char *text, unsigned indent)
{
    if (!text || !*text)
        return;
    out_repeat(o, ' ', indent);
    out_str(o, "/** ");
    for (const char *p = text; *p; p++) {
        if (*p == '*' && p[1] == '/')
            out_str(o, "* ");
        else if (*p == '\n') {
            while (p[1] == ' ' || p[1] == '\n')
                p++;
            out_char(o, '\n');
            out_repeat(o, ' ', indent);
            out_str(o, p[1] ? " * " : "");
        } else {
            out_char(o, *p);
        }
    }
    out_str(o, " */\n");
}

/* ---- uses of types ---- */

/* Writes `pattern`, with the type `a` in place of each '1', and `b` in place of each '2'. */
static void fill(Out *o, const char *pattern, const HType *a, const HType *b, DtsForm form)
{
    for (const char *p = pattern; *p; p++) {
        if (*p == '1' || *p == '2')
            dts_type(o, *p == '1' ? a : b, form);
        else
            out_char(o, *p);
    }
}

static void tuple(Out *o, const HField *fields, uint32_t n, DtsForm form)
{
    out_str(o, form == DTS_INPUT ? "(readonly [" : "[");
    for (uint32_t i = 0; i < n; i++) {
        out_str(o, i ? ", " : "");
        dts_type(o, fields[i].type, form);
    }
    out_str(o, form == DTS_INPUT ? "])" : "]");
}

static void map(Out *o, const HType *t, DtsForm form)
{
    const char *plain = form == DTS_INPUT ? "readonly (readonly [1, 2])[]" : "[1, 2][]";
    if (json_key_kind(t->key) != JSON_KEY_NONE)
        plain =
            json_named(t->key)->kind == HT_VARIANT ? "{ [key in 1]?: 2 }" : "{ [key: string]: 2 }";
    out_str(o, form == DTS_INPUT ? "(" : "");
    fill(o, plain, t->key, t->elem, form);
    if (form == DTS_INPUT)
        fill(o, " | globalThis.ReadonlyMap<1, 2>)", t->key, t->elem, form);
}

static void record_or_variant(Out *o, const HType *t, DtsForm form)
{
    if (t->json.box) {
        dts_type(o, hir_unboxed(t), form);
    } else if (json_is_option(t)) {
        const HType *value = t->cases.data[1].fields.data[0].type;
        fill(o, json_may_be_null(value) ? "({ Some: 1 } | null)" : "(1 | null)", value, NULL, form);
    } else if (t->kind == HT_VARIANT && t->variant_origin == HV_RESULT) {
        fill(o, "({ Ok: 1 } | { Err: 2 })", t->cases.data[0].fields.data[0].type,
             t->cases.data[1].fields.data[0].type, form);
    } else if (!wasm_has_name(t)) {
        tuple(o, t->fields.data, t->fields.len, form);
    } else {
        namespace_name(o, t, form);
        out_char(o, '.');
        own_name(o, t);
    }
}

/* Unions are in parentheses, so that any result can be followed by "[]". */
void dts_type(Out *o, const HType *t, DtsForm form)
{
    bool input = form == DTS_INPUT;
    switch (t->kind) {
    case HT_UNIT: out_str(o, input ? "(null | undefined)" : "null"); return;
    case HT_BOOL: out_str(o, "boolean"); return;
    case HT_CHAR:
    case HT_STRING: out_str(o, "string"); return;
    case HT_I64:
    case HT_U64: out_str(o, input ? "(bigint | number)" : "bigint"); return;
    case HT_I8:
    case HT_I16:
    case HT_I32:
    case HT_U8:
    case HT_U16:
    case HT_U32:
    case HT_F32:
    case HT_F64: out_str(o, "number"); return;
    case HT_LIST: fill(o, input ? "(readonly 1[])" : "1[]", t->elem, NULL, form); return;
    case HT_SET:
        fill(o, input ? "(readonly 1[] | globalThis.ReadonlySet<1>)" : "1[]", t->elem, NULL, form);
        return;
    case HT_MAP: map(o, t, form); return;
    case HT_RECORD:
    case HT_VARIANT: record_or_variant(o, t, form); return;
    case HT_FUN:
    case HT_COUNT: break;
    }
    out_str(o, "never"); /* functions cannot leave the module */
}

/* ---- declarations ---- */

/* The fields of a gene, or the named fields of a case. `owner` has the options of `@json`. */
typedef struct Members {
    const HType *owner;
    const HField *fields;
    uint32_t count;
    const char *tag, *tag_value; /* NULL without a tag */
} Members;

static void member(Out *o, const HType *owner, const HField *f, DtsForm form)
{
    const HType *t = f->type;
    dts_key(o, json_field_name(f));
    const HType *held = json_is_option(t) ? t->cases.data[1].fields.data[0].type : NULL;
    if (form == DTS_OUTPUT && json_is_safe_integer(f))
        out_str(o, json_omits_none(owner, f) ? "?: number" : held ? ": number | null" : ": number");
    else if (f->json_optional)
        fill(o, form == DTS_INPUT ? "?: 1 | undefined" : "?: 1", held, NULL, form);
    else if (form == DTS_INPUT && (f->absent || held))
        fill(o, "?: 1 | undefined", t, NULL, form);
    else if (json_omits_none(owner, f) && !json_may_be_null(held))
        fill(o, "?: 1", held, NULL, form);
    else
        fill(o, json_omits_none(owner, f) ? "?: 1" : ": 1", t, NULL, form);
}

/* TypeScript requires the type of an index signature to include those of all declared members. */
static void index_signature(Out *o, const Members *m, const HField *rest, DtsForm form)
{
    fill(o, "[key: string]: 1 | undefined", json_named(rest->type)->elem, NULL, form);
    out_str(o, m->tag ? " | string" : "");
    for (uint32_t i = 0; i < m->count; i++)
        if (!m->fields[i].json_rest)
            fill(o, json_is_safe_integer(&m->fields[i]) ? " | 1 | number" : " | 1",
                 m->fields[i].type, NULL, form);
        else if (&m->fields[i] != rest)
            fill(o, " | 1", json_named(m->fields[i].type)->elem, NULL, form);
}

/* `indent` is that of the closing brace. */
static void object(Out *o, const Members *m, DtsForm form, unsigned indent)
{
    out_str(o, "{\n");
    if (m->tag) {
        out_repeat(o, ' ', indent + 2);
        dts_key(o, m->tag);
        out_str(o, ": ");
        string_literal(o, m->tag_value);
        out_char(o, '\n');
    }
    for (uint32_t i = 0; i < m->count; i++) {
        const HField *f = &m->fields[i];
        if (f->json_rest && i != json_next_rest(m->fields, 0, m->count))
            continue; /* one index signature serves all rest maps */
        dts_doc(o, f->doc, indent + 2);
        out_repeat(o, ' ', indent + 2);
        if (f->json_rest)
            index_signature(o, m, f, form);
        else
            member(o, m->owner, f, form);
        out_char(o, '\n');
    }
    out_repeat(o, ' ', indent);
    out_char(o, '}');
}

static void payload(Out *o, const HType *t, const HCase *c, DtsForm form)
{
    if (!c->is_tuple)
        object(o, &(Members){t, c->fields.data, c->fields.len, NULL, NULL}, form, 6);
    else if (c->fields.len == 1)
        dts_type(o, c->fields.data[0].type, form);
    else
        tuple(o, c->fields.data, c->fields.len, form);
}

static void one_case(Out *o, const HType *t, const HCase *c, DtsForm form)
{
    const char *name = json_case_name(c);
    if (t->json.tag) {
        const HType *gene = json_inlined_record(c);
        Members m = {t, c->fields.data, c->fields.len, t->json.tag, name};
        if (gene)
            m = (Members){gene, gene->fields.data, gene->fields.len, t->json.tag, name};
        object(o, &m, form, 6);
    } else if (t->json.numeric) {
        out_i64(o, c->number);
    } else if (!c->fields.len) {
        string_literal(o, name);
    } else if (t->json.untagged) {
        payload(o, t, c, form);
    } else {
        out_str(o, "{ ");
        dts_key(o, name);
        out_str(o, ": ");
        payload(o, t, c, form);
        out_str(o, " }");
    }
}

void dts_begin(Out *o, const HType *t, DtsForm form, const char *keyword)
{
    out_str(o, "\nexport namespace ");
    namespace_name(o, t, form);
    out_str(o, " {\n");
    dts_doc(o, t->doc, 2);
    out_printf(o, "  export %s ", keyword);
    own_name(o, t);
}

void dts_declare(Out *o, const HType *t, DtsForm form)
{
    bool record = t->kind == HT_RECORD && t->origin != HR_NAMED && !t->json.decimal;
    bool text_too = form == DTS_INPUT && json_is_time(t);
    dts_begin(o, t, form, record && !text_too ? "interface" : "type");
    if (record) {
        out_str(o, text_too ? " = string | " : " ");
        object(o, &(Members){t, t->fields.data, t->fields.len, NULL, NULL}, form, 2);
    } else if (t->json.raw) {
        out_str(o, form == DTS_INPUT ? " = unknown" : " = DolJson");
    } else if (t->json.decimal) {
        out_str(o, form == DTS_INPUT ? " = string | number" : " = string");
    } else if (form == DTS_OUTPUT && !strcmp(t->name, "formats.DateTime")) {
        out_str(o, " = globalThis.Date");
    } else if (t->kind == HT_RECORD && form == DTS_OUTPUT && json_is_safe_integer(t->fields.data)) {
        out_str(o, json_is_option(t->fields.data[0].type) ? " = number | null" : " = number");
    } else if (t->kind == HT_RECORD) {
        fill(o, " = 1", t->fields.data[0].type, NULL, form);
    } else {
        out_str(o, t->cases.len ? " =" : " = never");
    }
    for (uint32_t i = 0; i < t->cases.len; i++) {
        out_str(o, "\n    | ");
        one_case(o, t, &t->cases.data[i], form);
    }
    bool instant = !strcmp(t->name, "prelude.Timestamp") || !strcmp(t->name, "formats.DateTime");
    out_str(o, form == DTS_INPUT && instant ? " | globalThis.Date\n}\n" : "\n}\n");
}

void dts_variants(Out *o, const HType *t)
{
    for (uint32_t i = 0; t->variant_origin == HV_ENUM && i < t->cases.len; i++) {
        out_str(o, i ? ", " : " & { readonly variants: readonly [");
        if (t->json.numeric)
            out_i64(o, t->cases.data[i].number);
        else
            string_literal(o, json_case_name(&t->cases.data[i]));
        out_str(o, i + 1 == t->cases.len ? "] }" : "");
    }
}
