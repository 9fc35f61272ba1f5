/* A growable output buffer. By default it lives on the heap, because it may be large and
   short-lived, and must be freed with out_free. If `arena` is set, it is allocated in that
   arena. */
#ifndef UTIL_OUT_H
#define UTIL_OUT_H

#include "util/arena.h"

#include <string.h>

typedef struct Out {
    char *data; /* NUL-terminated; NULL until something is written */
    size_t len, cap;
    /* the arena to allocate from, or NULL for malloc; may be set only while the buffer is empty */
    Arena *arena;
} Out; /* a zeroed Out is empty */

/* Reserves space for `n` more bytes and a NUL. Reserving a known length avoids repeated
   doubling. */
void out_reserve(Out *o, size_t n);

static inline void out_bytes(Out *o, const char *s, size_t n)
{
    if (n >= o->cap - o->len)
        out_reserve(o, n);
    if (n)
        memcpy(o->data + o->len, s, n);
    o->len += n;
    o->data[o->len] = '\0';
}

static inline void out_str(Out *o, const char *s)
{
    out_bytes(o, s, strlen(s));
}

static inline void out_char(Out *o, char c)
{
    out_bytes(o, &c, 1);
}

void out_printf(Out *o, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void out_repeat(Out *o, char c, size_t n);
void out_u64(Out *o, uint64_t v);
void out_i64(Out *o, int64_t v);
/* Writes the shortest decimal that parses back to the same double. The output always contains a '.'
   or an 'e', except for "NaN", "Infinity" and "-Infinity". It does not depend on the locale. */
void out_f64(Out *o, double v);
/* Like out_f64, for a float: writes 0.1 rather than 0.10000000149011612. */
void out_f32(Out *o, float v);
/* Writes `s` between two `quote` characters, escaping `quote`, `\` and newlines. */
void out_quoted(Out *o, const char *s, char quote);
/* Writes `s` for display: control characters other than newline are escaped, as in \u{1b}. */
void out_visible(Out *o, const char *s);

typedef enum OutEscape {
    OUT_ESCAPE_LINE, /* the input is one line of text; ESC becomes \u{1b} and a newline \u{a} */
    /* The input is a JSON document whose only whitespace is spaces and newlines. U+009B becomes
       \u009b, so the document keeps its value. */
    OUT_ESCAPE_JSON
} OutEscape;

/* Appends untrusted bytes in a form that is safe for terminals and log files. Escapes the
   characters for which utf8_is_control is true, and replaces invalid UTF-8 by U+FFFD. Escaping the
   result again does not change it. */
void out_escaped(Out *o, const char *s, size_t n, OutEscape syntax);

/* Writes a JSON string with its quotes. Invalid UTF-8 becomes U+FFFD. */
void out_json_string(Out *o, const char *s, size_t n);
void out_free(Out *o);

#endif
