/* Indents the schema document, so that it can be read and its changes can be reviewed by line. */
#include "emit/schema/schema.h"

#include "util/json.h"

#include <assert.h>

enum { INDENT_COLUMNS = 2, MAX_INLINE_MEMBERS = 3 };

static bool is_container(const JsonValue *v)
{
    return v->kind == JSON_ARRAY || v->kind == JSON_OBJECT;
}

/* Arrays of scalars and small objects of scalars are printed on one line. */
static bool is_inline(const JsonValue *v)
{
    bool is_object = v->kind == JSON_OBJECT;
    for (uint32_t i = 0; i < (is_object ? 2 * v->len : v->len); i++)
        if (is_container(&v->items[i]))
            return false;
    return !is_object || v->len <= MAX_INLINE_MEMBERS;
}

static void new_line(Out *o, size_t depth)
{
    out_char(o, '\n');
    out_repeat(o, ' ', depth * INDENT_COLUMNS);
}

static void print_value(Out *o, const JsonValue *v, size_t depth);

static void print_container(Out *o, const JsonValue *v, size_t depth)
{
    bool is_object = v->kind == JSON_OBJECT, one_line = is_inline(v);
    const JsonValue *item = v->items;
    out_char(o, is_object ? '{' : '[');
    for (uint32_t i = 0; i < v->len; i++) {
        if (i)
            out_str(o, one_line ? ", " : ",");
        if (!one_line)
            new_line(o, depth + 1);
        if (is_object) {
            print_value(o, item++, depth + 1);
            out_str(o, ": ");
        }
        print_value(o, item++, depth + 1);
    }
    if (!one_line)
        new_line(o, depth);
    out_char(o, is_object ? '}' : ']');
}

static void print_value(Out *o, const JsonValue *v, size_t depth)
{
    switch (v->kind) {
    case JSON_NULL: out_str(o, "null"); break;
    case JSON_FALSE: out_str(o, "false"); break;
    case JSON_TRUE: out_str(o, "true"); break;
    case JSON_NUMBER: out_str(o, v->text); break;
    case JSON_STRING: out_json_string(o, v->text, v->len); break;
    case JSON_ARRAY:
    case JSON_OBJECT: print_container(o, v, depth); break;
    }
}

Out schema_print(Arena *a, const Out *json)
{
    JsonError error;
    const JsonValue *document = json_parse(a, json->data, json->len, UINT32_MAX, &error);
    assert(document);
    Out text = {.arena = a};
    print_value(&text, document, 0);
    out_char(&text, '\n');
    return text;
}
