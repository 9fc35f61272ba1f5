#include "enr/base/common/text.h"

#include "util/out.h"
#include "util/utf8.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void node_appendf(node_Bytes *text, const char *format, ...)
{
    va_list args, again;
    va_start(args, format);
    va_copy(again, args);
    int len = vsnprintf(NULL, 0, format, args);
    assert(len >= 0);
    char *formatted = node_alloc((size_t)len + 1, 1);
    vsnprintf(formatted, (size_t)len + 1, format, again);
    va_end(again);
    va_end(args);
    node_bytes_append(text, formatted, (size_t)len);
    free(formatted);
}

void node_append_json_string(node_Bytes *text, const char *value)
{
    node_append_json_bytes(text, value, strlen(value));
}

void node_append_json_bytes(node_Bytes *text, const char *value, size_t len)
{
    Out json = {0};
    out_json_string(&json, value, len);
    node_bytes_append(text, json.data, json.len);
    out_free(&json);
}

void node_format(char *to, size_t size, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(to, size, format, args);
    va_end(args);
    utf8_replace_invalid(to, strlen(to));
}

bool node_is_printable(const char *text)
{
    while ((unsigned char)*text >= ' ' && *text != 0x7f)
        text++;
    return !*text;
}
