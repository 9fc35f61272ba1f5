#include "enr/gateway/text.h"

#include <stdarg.h>
#include <stdio.h>

void gateway_appendf(node_Bytes *text, const char *format, ...)
{
    char room[1000];
    va_list args;
    va_start(args, format);
    int len = vsnprintf(room, sizeof room, format, args);
    va_end(args);
    node_bytes_append(text, room, len < (int)sizeof room ? (size_t)len : sizeof room - 1);
}

void gateway_append_json_string(node_Bytes *text, const char *value)
{
    node_bytes_append(text, "\"", 1);
    for (; *value; value++) {
        unsigned char c = (unsigned char)*value;
        if (c < 0x20 || c == '"' || c == '\\')
            gateway_appendf(text, "\\u%04x", c);
        else
            node_bytes_append(text, &c, 1);
    }
    node_bytes_append(text, "\"", 1);
}
