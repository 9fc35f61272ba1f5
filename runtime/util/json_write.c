/* Separate from json.c, so that programs that only parse JSON need not link out.c. */
#include "util/json.h"

void json_write(Out *o, const JsonValue *v)
{
    bool is_object = v->kind == JSON_OBJECT;
    switch (v->kind) {
    case JSON_NULL: out_str(o, "null"); return;
    case JSON_FALSE: out_str(o, "false"); return;
    case JSON_TRUE: out_str(o, "true"); return;
    case JSON_NUMBER: out_bytes(o, v->text, v->len); return;
    case JSON_STRING: out_json_string(o, v->text, v->len); return;
    case JSON_ARRAY:
    case JSON_OBJECT: break;
    }
    out_char(o, is_object ? '{' : '[');
    for (size_t i = 0; i < (size_t)v->len << is_object; i++) {
        if (i)
            out_char(o, is_object && i % 2 ? ':' : ',');
        json_write(o, &v->items[i]);
    }
    out_char(o, is_object ? '}' : ']');
}
