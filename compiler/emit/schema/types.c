/* Writes the schemas of records, enumerations and collections. They must match what
   runtime/dol/read.c accepts. */
#include "emit/schema/schema.h"

#include "hir/json_type.h"

#include <string.h>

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

static void write_string(Schema *s, const char *text)
{
    out_json_string(&s->json, text, strlen(text));
}

/* Writes a complete schema object. `doc` may be NULL. */
static void write_schema(Schema *s, const HType *t, const char *doc)
{
    out_char(&s->json, '{');
    schema_use(s, t);
    schema_annotate(s, "description", doc);
    out_char(&s->json, '}');
}

static bool is_required(const HField *f)
{
    return !f->absent && !(f->type->kind == HT_VARIANT && f->type->variant_origin == HV_OPTION);
}

static void write_object(Schema *s, const HField *fields, uint32_t count)
{
    out_str(&s->json, "\"type\":\"object\",\"properties\":{");
    for (uint32_t i = 0; i < count; i++) {
        out_str(&s->json, i ? "," : "");
        write_string(s, fields[i].name);
        out_char(&s->json, ':');
        write_schema(s, fields[i].type, fields[i].doc);
    }
    out_str(&s->json, "},\"required\":[");
    for (uint32_t i = 0, written = 0; i < count; i++) {
        if (!is_required(&fields[i]))
            continue;
        out_str(&s->json, written++ ? "," : "");
        write_string(s, fields[i].name);
    }
    out_str(&s->json, "],\"additionalProperties\":false");
}

static void write_tuple(Schema *s, const HField *fields, uint32_t count)
{
    out_str(&s->json, "\"type\":\"array\",\"prefixItems\":[");
    for (uint32_t i = 0; i < count; i++) {
        out_str(&s->json, i ? "," : "");
        write_schema(s, fields[i].type, fields[i].doc);
    }
    out_printf(&s->json, "],\"minItems\":%u,\"maxItems\":%u", count, count);
}

static void write_gene(Schema *s, const HType *t)
{
    for (size_t i = 0; i < sizeof time_strings / sizeof *time_strings; i++) {
        if (strcmp(t->name, time_strings[i].type) != 0)
            continue;
        out_str(&s->json, "\"anyOf\":[{");
        write_object(s, t->fields.data, t->fields.len);
        out_str(&s->json, "},{\"type\":\"string\"");
        schema_annotate(s, "pattern", time_strings[i].pattern);
        schema_annotate(s, "description", time_strings[i].description);
        out_str(&s->json, "}]");
        return;
    }
    write_object(s, t->fields.data, t->fields.len);
}

static void write_record(Schema *s, const HType *t)
{
    if (json_named(t) != t)
        schema_use(s, t->fields.data[0].type);
    else if (t->origin == HR_TUPLE)
        write_tuple(s, t->fields.data, t->fields.len);
    else
        write_gene(s, t);
}

/* Writes the schema of a variant with a payload. In JSON, such a variant is an object with a single
   member, named after the variant. */
static void write_tagged(Schema *s, const HCase *c, bool is_tuple)
{
    out_str(&s->json, "\"type\":\"object\",\"properties\":{");
    write_string(s, c->name);
    out_str(&s->json, ":{");
    if (!is_tuple)
        write_object(s, c->fields.data, c->fields.len);
    else if (c->fields.len == 1)
        schema_use(s, c->fields.data[0].type);
    else
        write_tuple(s, c->fields.data, c->fields.len);
    out_str(&s->json, "}},\"required\":[");
    write_string(s, c->name);
    out_str(&s->json, "],\"additionalProperties\":false");
}

static void write_option(Schema *s, const HType *t)
{
    const HCase *some = &t->cases.data[1];
    out_str(&s->json, "\"anyOf\":[{");
    if (json_may_be_null(some->fields.data[0].type))
        write_tagged(s, some, true);
    else
        schema_use(s, some->fields.data[0].type);
    out_str(&s->json, "},{\"type\":\"null\"}]");
}

static bool has_documented_case(const HType *t)
{
    for (uint32_t i = 0; i < t->cases.len; i++)
        if (t->cases.data[i].doc)
            return true;
    return false;
}

/* Writes the schema of an enumeration's variants. `enum` is shorter than `oneOf`, but only `oneOf`
 * can carry a description for each variant. */
static void write_cases(Schema *s, const HType *t)
{
    bool names_only = json_is_plain_enum(t) && !has_documented_case(t);
    out_str(&s->json, json_is_plain_enum(t) ? "\"type\":\"string\"," : "");
    out_str(&s->json, names_only ? "\"enum\":[" : "\"oneOf\":[");
    for (uint32_t i = 0; i < t->cases.len; i++) {
        const HCase *c = &t->cases.data[i];
        out_str(&s->json, i ? "," : "");
        if (names_only) {
            write_string(s, c->name);
            continue;
        }
        out_char(&s->json, '{');
        if (c->fields.len) {
            write_tagged(s, c, c->is_tuple || t->variant_origin == HV_RESULT);
        } else {
            out_str(&s->json, "\"const\":");
            write_string(s, c->name);
        }
        schema_annotate(s, "description", c->doc);
        out_char(&s->json, '}');
    }
    out_char(&s->json, ']');
}

static void write_array(Schema *s, const HType *t)
{
    out_str(&s->json, "\"type\":\"array\",\"items\":");
    write_schema(s, t->elem, NULL);
    if (t->kind == HT_SET)
        out_str(&s->json, ",\"uniqueItems\":true");
}

/* Writes the schema of an integer map key. The integer type's own schema cannot be used, because it
 * describes JSON numbers and object keys are strings. */
static void write_integer_key(Schema *s, const HType *key)
{
    out_char(&s->json, '{');
    schema_decimal_pattern(s, json_named(key));
    if (json_named(key) != key)
        schema_annotate(s, "description",
                        arena_printf(s->arena, "A %s in decimal.", schema_define(s, key)));
    out_char(&s->json, '}');
}

static void write_map(Schema *s, const HType *t)
{
    JsonKeyKind keys = json_key_kind(t->key);
    if (keys == JSON_KEY_NONE) {
        HField pair[] = {{.type = t->key}, {.type = t->elem}};
        out_str(&s->json, "\"type\":\"array\",\"items\":{");
        write_tuple(s, pair, 2);
        out_str(&s->json, "},\"uniqueItems\":true");
        schema_annotate(s, "$comment", "Not checked by this schema: no two pairs have equal keys.");
        return;
    }
    out_str(&s->json, "\"type\":\"object\",");
    if (t->key->kind != HT_STRING) {
        out_str(&s->json, "\"propertyNames\":");
        if (keys == JSON_KEY_INTEGER)
            write_integer_key(s, t->key);
        else
            write_schema(s, t->key, NULL);
        out_char(&s->json, ',');
    }
    out_str(&s->json, "\"additionalProperties\":");
    write_schema(s, t->elem, NULL);
}

void schema_shape(Schema *s, const HType *t)
{
    if (t->kind <= HT_STRING) {
        schema_scalar(s, t);
    } else if (t->kind == HT_LIST || t->kind == HT_SET) {
        write_array(s, t);
    } else if (t->kind == HT_MAP) {
        write_map(s, t);
    } else if (t->kind == HT_RECORD) {
        write_record(s, t);
    } else if (t->kind == HT_FUN) {
        out_str(&s->json, "\"type\":\"string\",\"readOnly\":true");
        schema_annotate(s, "$comment", "The name of a function. DOL writes it but cannot read it.");
    } else if (t->variant_origin == HV_OPTION) {
        write_option(s, t);
    } else {
        write_cases(s, t);
    }
}

/* Whether the type gets its own entry in $defs. That is true for declared types, and for numeric
   types whose schemas are too long to repeat. */
static bool has_entry(const HType *t)
{
    if (t->kind == HT_RECORD)
        return t->origin != HR_TUPLE;
    if (t->kind == HT_VARIANT)
        return t->variant_origin == HV_ENUM;
    return t->kind == HT_I64 || t->kind == HT_U64 || t->kind == HT_F32 || t->kind == HT_F64;
}

void schema_use(Schema *s, const HType *t)
{
    if (has_entry(t))
        out_printf(&s->json, "\"$ref\":\"#/$defs/%s\"", schema_define(s, t));
    else
        schema_shape(s, t);
}
