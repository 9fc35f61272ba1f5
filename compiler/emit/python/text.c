/* Writes lines, literals and docstrings of Python. */
#include "emit/python/python.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { INDENT = 4, COLUMNS = 100 };

void py_line(PyWriter *w, const char *format, ...)
{
    va_list args, again;
    va_start(args, format);
    va_copy(again, args);
    size_t len = (size_t)vsnprintf(NULL, 0, format, args);
    char *text = ARENA_ARRAY(w->py->arena, char, len + 1);
    vsnprintf(text, len + 1, format, again);
    va_end(again);
    va_end(args);
    /* Leading line breaks are blank lines, which have no indentation. */
    size_t blank = strspn(text, "\n");
    out_repeat(w->out, '\n', blank);
    out_repeat(w->out, ' ', INDENT * w->indent);
    out_printf(w->out, "%s\n", text + blank);
}

static void escaped(Out *o, char c)
{
    if (c == '"' || c == '\\')
        out_printf(o, "\\%c", c);
    else if ((unsigned char)c < ' ' || c == 0x7F)
        out_printf(o, "\\x%02x", (unsigned)c);
    else
        out_char(o, c);
}

const char *py_string(Arena *a, const char *text, size_t len)
{
    Out o = {.arena = a};
    out_char(&o, '"');
    for (size_t i = 0; i < len; i++)
        escaped(&o, text[i]);
    out_char(&o, '"');
    return o.data;
}

void py_docstring(PyWriter *w, const char *text)
{
    if (!text || !*text)
        return;
    Out *o = w->out;
    out_repeat(o, ' ', INDENT * w->indent);
    out_str(o, "\"\"\"");
    for (const char *p = text; *p; p++) {
        bool harmless_quote = *p == '"' && p[1] && p[1] != '"';
        if (*p == '\n' || harmless_quote)
            out_char(o, *p);
        else
            escaped(o, *p);
        if (*p == '\n' && p[1] != '\n')
            out_repeat(o, ' ', INDENT * w->indent);
    }
    if (strchr(text, '\n')) {
        out_char(o, '\n');
        out_repeat(o, ' ', INDENT * w->indent);
    }
    out_str(o, "\"\"\"\n");
}

void py_list(PyWriter *w, const char *head, PyItems items, const char *tail)
{
    Out joined = {.arena = w->py->arena};
    out_str(&joined, head);
    for (uint32_t i = 0; i < items.len; i++)
        out_printf(&joined, "%s%s", i ? ", " : "", items.data[i]);
    if (INDENT * w->indent + joined.len + strlen(tail) <= COLUMNS) {
        py_line(w, "%s%s", joined.data, tail);
        return;
    }
    py_line(w, "%s", head);
    w->indent++;
    for (uint32_t i = 0; i < items.len; i++)
        py_line(w, "%s,", items.data[i]);
    w->indent--;
    py_line(w, "%s", tail + (*tail == ',')); /* the last item has its comma already */
}
