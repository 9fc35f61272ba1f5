#include "enr/cli/json_writer.h"

#include "util/out.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

static void put_string(FILE *out, const char *string)
{
    Out quoted = {0};
    out_json_string(&quoted, string, strlen(string));
    fputs(quoted.data, out);
    out_free(&quoted);
}

static void begin_value(jw_Writer *w, const char *key)
{
    assert(w->out && (w->depth > 0 || !key));
    if (w->needs_comma)
        fputs(", ", w->out);
    if (key) {
        put_string(w->out, key);
        fputs(": ", w->out);
    }
    w->needs_comma = true;
}

static void open_container(jw_Writer *w, const char *key, char bracket)
{
    begin_value(w, key);
    putc(bracket, w->out);
    w->depth++;
    w->needs_comma = false;
}

static void close_container(jw_Writer *w, char bracket)
{
    assert(w->depth > 0);
    putc(bracket, w->out);
    w->needs_comma = --w->depth > 0;
    if (!w->depth)
        putc('\n', w->out);
}

void jw_begin_object(jw_Writer *w, const char *key)
{
    open_container(w, key, '{');
}

void jw_end_object(jw_Writer *w)
{
    close_container(w, '}');
}

void jw_begin_array(jw_Writer *w, const char *key)
{
    open_container(w, key, '[');
}

void jw_end_array(jw_Writer *w)
{
    close_container(w, ']');
}

void jw_raw(jw_Writer *w, const char *key, const char *json, size_t len)
{
    begin_value(w, key);
    fwrite(json, 1, len, w->out);
}

void jw_null(jw_Writer *w, const char *key)
{
    begin_value(w, key);
    fputs("null", w->out);
}

void jw_bool(jw_Writer *w, const char *key, bool value)
{
    begin_value(w, key);
    fputs(value ? "true" : "false", w->out);
}

void jw_u64(jw_Writer *w, const char *key, uint64_t value)
{
    begin_value(w, key);
    fprintf(w->out, "%" PRIu64, value);
}

void jw_f64(jw_Writer *w, const char *key, double value)
{
    if (!isfinite(value)) {
        jw_null(w, key);
        return;
    }
    Out digits = {0};
    out_f64(&digits, value);
    jw_raw(w, key, digits.data, digits.len);
    out_free(&digits);
}

void jw_string(jw_Writer *w, const char *key, const char *value)
{
    if (!value) {
        jw_null(w, key);
        return;
    }
    begin_value(w, key);
    put_string(w->out, value);
}

void jw_value(jw_Writer *w, const char *key, const JsonValue *value)
{
    switch (value->kind) {
    case JSON_NULL: jw_null(w, key); break;
    case JSON_FALSE:
    case JSON_TRUE: jw_bool(w, key, value->kind == JSON_TRUE); break;
    case JSON_NUMBER: jw_raw(w, key, value->text, value->len); break;
    case JSON_STRING: jw_string(w, key, value->text); break;
    case JSON_ARRAY:
        jw_begin_array(w, key);
        for (size_t i = 0; i < value->len; i++)
            jw_value(w, NULL, &value->items[i]);
        jw_end_array(w);
        break;
    case JSON_OBJECT:
        jw_begin_object(w, key);
        for (size_t i = 0; i < value->len; i++)
            jw_value(w, value->items[2 * i].text, &value->items[2 * i + 1]);
        jw_end_object(w);
        break;
    }
}

jw_Writer jw_begin_text(jw_Text *text)
{
    jw_Writer w = {.out = open_memstream(&text->data, &text->len)};
    if (!w.out)
        abort();
    return w;
}

const char *jw_end_text(jw_Writer *w, jw_Text *text, Arena *arena)
{
    assert(w->depth == 0);
    if (ferror(w->out) || fclose(w->out) != 0)
        abort();
    const char *copy = arena_strndup(arena, text->data, text->len);
    free(text->data);
    return copy;
}
