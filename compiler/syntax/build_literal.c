/* Converts the text of literals to values: numbers, strings, characters. */
#include "syntax/parse.h"

#include <math.h>
#include <string.h>

#include "util/num.h"
#include "util/utf8.h"

static Real decimal(Parser *p, const char *s, uint32_t len)
{
    char buffer[64], *clean = len < sizeof buffer ? buffer : arena_alloc(p->arena, len + 1);
    uint32_t n = 0;
    for (uint32_t i = 0; i < len; i++)
        if (s[i] != '_')
            clean[n++] = s[i];
    Real r = {0};
    num_f64(clean, n, &r.f64);
    num_f32(clean, n, &r.f32);
    return r;
}

static unsigned digit_of(char c)
{
    return c <= '9' ? (unsigned)(c - '0') : (unsigned)((c | 32) - 'a' + 10);
}

/* Converts a binary or hexadecimal literal, with `width` bits per digit, to floating point. At
   least the 61 most significant bits are kept. Any further bits are ORed into one "sticky" bit,
   which is enough to round correctly. */
static Real binary(const char *s, uint32_t len, unsigned width)
{
    enum { BEYOND_ANY_FLOAT = 2000 };
    uint64_t top = 0;
    int dropped = 0;
    for (uint32_t i = 0; i < len; i++) {
        if (s[i] == '_')
            continue;
        if (top >> (64 - width) == 0) {
            top = top << width | digit_of(s[i]);
        } else {
            top |= digit_of(s[i]) != 0;
            dropped += dropped < BEYOND_ANY_FLOAT ? (int)width : 0;
        }
    }
    return (Real){ldexp((double)top, dropped), ldexpf((float)top, dropped)};
}

void mk_integer(Parser *p, Expr *e, const char *s, uint32_t len)
{
    unsigned base = 10;
    uint32_t i = 0;
    if (len > 2 && s[0] == '0' && (s[1] == 'x' || s[1] == 'b')) {
        base = s[1] == 'x' ? 16 : 2;
        i = 2;
    }
    uint64_t v = 0;
    for (uint32_t at = i; at < len; at++) {
        if (s[at] == '_')
            continue;
        unsigned digit = digit_of(s[at]);
        if (v > (UINT64_MAX - digit) / base) {
            e->integer.too_big = true;
            e->integer.real =
                base == 10 ? decimal(p, s, len) : binary(s + i, len - i, base == 16 ? 4 : 1);
            return;
        }
        v = v * base + digit;
    }
    e->integer.value = v;
    e->integer.real = (Real){(double)v, (float)v};
}

static int hex_digit(char c)
{
    return c >= '0' && c <= '9'                 ? c - '0'
           : (c | 32) >= 'a' && (c | 32) <= 'f' ? (c | 32) - 'a' + 10
                                                : -1;
}

static void bad_escape(Parser *p, const Token *t, const char *start, const char *end)
{
    uint32_t lo = t->lo + (uint32_t)(start - token_at(&p->tokens, t));
    p->errors++;
    diag_add(p->s->diags, DIAG_BAD_ESCAPE, (Span){lo, lo + (uint32_t)(end - start)},
             (int)(end - start), start);
}

/* Decodes an escape like `\u{1F600}` into *cp; `s` points after the 'u'. Returns the position after
   the escape, or NULL if it is invalid. */
static const char *unicode_escape(const char *s, const char *end, uint32_t *cp)
{
    const char *digits = s + 1;
    *cp = 0;
    if (s >= end || *s != '{')
        return NULL;
    for (s++; s < end && hex_digit(*s) >= 0 && s - digits < 6; s++)
        *cp = *cp << 4 | (uint32_t)hex_digit(*s);
    bool scalar = *cp < 0xD800 || (*cp > 0xDFFF && *cp <= 0x10FFFF);
    return s < end && *s == '}' && s > digits && scalar ? s + 1 : NULL;
}

/* Reads one escape; s points after the backslash. Writes the character to `out` and returns the
   position after the escape, or NULL. */
static const char *escape(const char *s, const char *end, char *out, size_t *n)
{
    static const char names[] = "ntr0\"'\\{}", values[] = "\n\t\r\0\"'\\{}";
    uint32_t cp;
    *n = 1;
    if (*s == 'x') {
        if (end - s < 3 || hex_digit(s[1]) < 0 || hex_digit(s[2]) < 0)
            return NULL;
        *n = utf8_encode((uint32_t)(hex_digit(s[1]) * 16 + hex_digit(s[2])), out);
        return s + 3;
    }
    if (*s == 'u') {
        s = unicode_escape(s + 1, end, &cp);
        if (s)
            *n = utf8_encode(cp, out);
        return s;
    }
    const char *name = *s ? strchr(names, *s) : NULL;
    if (!name)
        return NULL;
    *out = values[name - names];
    return s + 1;
}

static const char *escape_end(const char *s, const char *end)
{
    size_t n = s < end ? utf8_decode(s, (size_t)(end - s), &(uint32_t){0}) : 0;
    return s + n;
}

/* Whether `s` points to LF or CR LF. Accepting both keeps a string's value independent of the
   file's line endings. Reading s[1] is safe, because the closing quote follows the contents. */
static bool is_line_end(const char *s)
{
    return *s == '\n' || (*s == '\r' && s[1] == '\n');
}

/* Unescapes the string contents [s, end) into `out`. Returns the length in bytes. */
static uint32_t unescape(Parser *p, const Token *t, const char *s, const char *end, char *out)
{
    uint32_t len = 0;
    while (s < end) {
        if (*s == '\r' && is_line_end(s)) {
            s++;
            continue;
        }
        if (*s != '\\') {
            out[len++] = *s++;
            continue;
        }
        size_t n;
        const char *next = s + 1 < end ? escape(s + 1, end, out + len, &n) : NULL;
        if (!next) {
            bad_escape(p, t, s, escape_end(s + 1, end));
            out[len++] = *s++;
            continue;
        }
        len += (uint32_t)n;
        s = next;
    }
    return len;
}

static const char *skip_blanks(const char *s, const char *end, uint32_t most)
{
    while (s < end && (*s == ' ' || *s == '\t') && most--)
        s++;
    return s;
}

static const char *line_end(const char *s, const char *end)
{
    const char *newline = memchr(s, '\n', (size_t)(end - s));
    return newline ? newline : end;
}

/* Returns the indentation that all lines share. Blank lines are ignored, except for the last
   line. */
static uint32_t common_indent(const char *s, const char *end)
{
    uint32_t indent = UINT32_MAX;
    for (; s <= end; s = line_end(s, end) + 1) {
        const char *first = skip_blanks(s, end, UINT32_MAX);
        bool blank = first < end && is_line_end(first);
        if (!blank && (uint32_t)(first - s) < indent)
            indent = (uint32_t)(first - s);
    }
    return indent;
}

/* Unescapes the contents of a triple-quoted string into `out` and returns their length. If the
   opening quotes end their line, that newline and the common indentation are removed. */
static uint32_t unindent(Parser *p, const Token *t, const char *s, const char *end, char *out)
{
    const char *lines = s + (s < end && *s == '\r');
    if (lines == end || *lines != '\n')
        return unescape(p, t, s, end, out);
    uint32_t len = 0, indent = common_indent(++lines, end);
    while (lines < end) {
        const char *stop = line_end(lines, end);
        lines = skip_blanks(lines, stop, indent);
        len += unescape(p, t, lines, stop, out + len);
        if (stop < end)
            out[len++] = '\n';
        lines = stop + 1;
    }
    return len;
}

static void string(Parser *p, Expr *e, const Token *t)
{
    uint32_t quotes = t->flags & TF_TRIPLE ? 3 : 1;
    uint32_t prefix = *token_at(&p->tokens, t) == 'r'; /* a raw string */
    const char *s = token_at(&p->tokens, t) + prefix + quotes;
    e->string.text = s;
    e->string.len = t->hi - t->lo - prefix - 2 * quotes;
    if (!(t->flags & (TF_TRIPLE | TF_ESCAPES)))
        return;
    char *out = arena_alloc(p->arena, e->string.len + 1);
    const char *end = s + e->string.len;
    e->string.text = out;
    e->string.len =
        t->flags & TF_TRIPLE ? unindent(p, t, s, end, out) : unescape(p, t, s, end, out);
}

/* Returns the position in the string contents [s, end) that yields byte `offset` of the value. */
static const char *source_of_byte(const char *s, const char *end, uint32_t offset)
{
    for (size_t done = 0, n; done < offset && s < end; done += n) {
        char character[4];
        const char *next = *s == '\\' && s + 1 < end ? escape(s + 1, end, character, &n) : NULL;
        n = next ? n : 1;
        s = next ? next : s + 1;
    }
    return s;
}

Span string_literal_part(const Session *session, const Expr *e, uint32_t lo, uint32_t hi)
{
    const SourceFile *f = sources_find(&session->sources, e->span.lo);
    const char *s = f->text + (e->span.lo - f->base), *end = f->text + (e->span.hi - f->base);
    if (*s == 'r')
        return (Span){e->span.lo + 2 + lo, e->span.lo + 2 + hi};
    if (*s != '"' || s[1] == '"')
        return e->span;
    return (Span){e->span.lo + (uint32_t)(source_of_byte(s + 1, end, lo) - s),
                  e->span.lo + (uint32_t)(source_of_byte(s + 1, end, hi) - s)};
}

static void character(Parser *p, Expr *e, const Token *t)
{
    const char *s = token_at(&p->tokens, t) + 1;
    uint32_t len = t->hi - t->lo - 2, cp = 0;
    if (t->flags & TF_ESCAPES) {
        char *out = arena_alloc(p->arena, len + 1);
        len = unescape(p, t, s, s + len, out);
        s = out;
    }
    if (len)
        utf8_decode(s, len, &cp);
    e->character = cp;
}

Expr *mk_literal(Parser *p, const Token *t, Span at)
{
    const char *s = token_at(&p->tokens, t);
    Expr *e;
    switch (t->kind) {
    case T_INT:
        e = mk_expr(p, EX_INT, at);
        mk_integer(p, e, s, t->hi - t->lo);
        return e;
    case T_FLOAT:
        e = mk_expr(p, EX_FLOAT, at);
        e->real = decimal(p, s, t->hi - t->lo);
        return e;
    case T_STRING:
        e = mk_expr(p, EX_STRING, at);
        string(p, e, t);
        return e;
    case T_CHAR:
        e = mk_expr(p, EX_CHAR, at);
        character(p, e, t);
        return e;
    case T_TRUE:
    case T_FALSE:
        e = mk_expr(p, EX_BOOL, at);
        e->boolean = t->kind == T_TRUE;
        return e;
    default: return mk_error(p, at);
    }
}

Expr *mk_negative(Parser *p, const Token *t, Span at)
{
    Expr *e = mk_expr(p, EX_UNARY, at);
    e->unary.op = OP_NEG;
    e->unary.operand = mk_literal(p, t, token_span(t));
    e->depth = 2;
    return e;
}
