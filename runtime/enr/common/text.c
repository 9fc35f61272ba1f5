#include "enr/common/text.h"

#include "util/out.h"
#include "util/utf8.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void node_appendf(node_Bytes *text, const char *format, ...)
{
    char room[1000];
    va_list args;
    va_start(args, format);
    int len = vsnprintf(room, sizeof room, format, args);
    va_end(args);
    node_bytes_append(text, room, len < (int)sizeof room ? (size_t)len : sizeof room - 1);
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
