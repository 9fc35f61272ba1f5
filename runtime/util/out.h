/* A buffer for text under construction. By default it is on the heap, because it may be large and
   short-lived, and must be freed with out_free. With `arena` set, it is allocated there. */
#ifndef UTIL_OUT_H
#define UTIL_OUT_H

#include "util/arena.h"

#include <string.h>

typedef struct Out {
    char *data; /* NUL-terminated; NULL until something is written */
    size_t len, cap;
    Arena *arena; /* NULL for the heap; may be set only while the buffer is empty */
} Out;            /* a zeroed Out is empty */

/* Makes room for n more bytes and a NUL. Calling it for a known length avoids repeated doubling. */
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
/* Writes the shortest decimal that reads back as the same double, always with '.' or 'e' in it, or
   "NaN", "Infinity", "-Infinity". Independent of the locale. */
void out_f64(Out *o, double v);
void out_f32(Out *o, float v); /* the same for a float: 0.1, not 0.10000000149011612 */
/* Writes the text between two `quote` characters. In the text, `quote`, `\` and newlines are
   escaped. */
void out_quoted(Out *o, const char *s, char quote);
/* Writes text for people: control characters other than newlines are escaped, as in \u{1b}. */
void out_visible(Out *o, const char *s);
/* Writes a JSON string with its quotes. Invalid UTF-8 becomes U+FFFD. */
void out_json_string(Out *o, const char *s, size_t n);
void out_free(Out *o);

#endif
