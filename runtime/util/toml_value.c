/* Parses the scalars of TOML: strings, numbers, Booleans and times. */
#include "util/toml_value.h"

#include "util/num.h"
#include "util/out.h"
#include "util/utf8.h"

#include <string.h>

bool toml_fail(TomlText *t, const char *at, const char *message)
{
    if (!t->failed)
        *t->error = (JsonError){(uint32_t)(at - t->start), message};
    t->failed = true;
    return false;
}

/* ---- strings ---- */

typedef struct Quotes {
    char mark;
    bool escapes, long_;
} Quotes;

/* \uXXXX and \UXXXXXXXX. */
static bool code_point(TomlText *t, size_t digits, Out *text)
{
    const char *at = t->p - 2;
    uint32_t cp = 0;
    for (size_t i = 0; i < digits; i++, t->p++) {
        static const char hex[] = "0123456789abcdef";
        char c = toml_peek(t, 0);
        const char *d = c ? strchr(hex, c >= 'A' && c <= 'F' ? c + 32 : c) : NULL;
        if (!d)
            return toml_fail(t, t->p, "a hexadecimal digit is expected here");
        cp = cp << 4 | (uint32_t)(d - hex);
    }
    if (cp > 0x10FFFF || (cp >= 0xD800 && cp <= 0xDFFF))
        return toml_fail(t, at, "this is not a Unicode character");
    char bytes[4];
    out_bytes(text, bytes, utf8_encode(cp, bytes));
    return true;
}

/* Skips the whitespace and newlines after a line-ending backslash. */
static bool skip_line_end(TomlText *t)
{
    const char *p = t->p;
    while (p < t->end && (*p == ' ' || *p == '\t'))
        p++;
    if (p == t->end || (*p != '\n' && !(*p == '\r' && t->end - p > 1 && p[1] == '\n')))
        return false;
    while (p < t->end && strchr(" \t\r\n", *p) && *p)
        p++;
    t->p = p;
    return true;
}

static bool escape(TomlText *t, const Quotes *q, Out *text)
{
    static const char names[] = "btnfr\"\\", values[] = "\b\t\n\f\r\"\\";
    const char *at = t->p++;
    if (q->long_ && skip_line_end(t))
        return true;
    char c = toml_peek(t, 0);
    const char *hit = c ? strchr(names, c) : NULL;
    if (!hit && c != 'u' && c != 'U')
        return toml_fail(t, at, "unknown escape in a string");
    t->p++;
    if (!hit)
        return code_point(t, c == 'u' ? 4 : 8, text);
    out_char(text, values[hit - names]);
    return true;
}

static bool character(TomlText *t, const Quotes *q, Out *text)
{
    uint32_t cp;
    size_t n = utf8_decode(t->p, (size_t)(t->end - t->p), &cp);
    bool newline = cp == '\n' || (cp == '\r' && toml_peek(t, 1) == '\n');
    if (n == 1 && cp == 0xFFFD)
        return toml_fail(t, t->p, "this is not UTF-8");
    if (newline && !q->long_)
        return toml_fail(t, t->p, "this string has no end in its line");
    if ((cp < 0x20 || cp == 0x7F) && cp != '\t' && !newline)
        return toml_fail(t, t->p, "a control character must be written as an escape");
    if (cp != '\r') /* CR LF becomes LF */
        out_bytes(text, t->p, n);
    t->p += n;
    return true;
}

/* Counts the consecutive quotes at the current position, up to 5. That is the longest valid run:
   two literal quotes at the end of a multi-line string, followed by its three closing quotes. */
static size_t quotes_here(const TomlText *t, char mark)
{
    size_t n = 0;
    while (n < 5 && toml_peek(t, n) == mark)
        n++;
    return n;
}

static bool string_body(TomlText *t, const Quotes *q, Out *text)
{
    const char *open = t->p - 1;
    while (t->p < t->end) {
        size_t quotes = quotes_here(t, q->mark), ends = q->long_ ? 3 : 1;
        if (quotes >= ends) {
            size_t own = q->long_ ? quotes - 3 : 0;
            out_bytes(text, t->p, own);
            t->p += own + ends;
            return true;
        }
        bool good = *t->p == '\\' && q->escapes ? escape(t, q, text) : character(t, q, text);
        if (!good)
            return false;
    }
    return toml_fail(t, open, "this string has no end");
}

bool toml_string(TomlText *t, JsonValue *v)
{
    Quotes q = {.mark = *t->p, .escapes = *t->p == '"'};
    Out text = {.arena = t->arena};
    q.long_ = toml_peek(t, 1) == q.mark && toml_peek(t, 2) == q.mark;
    t->p += q.long_ ? 3 : 1;
    if (q.long_ && toml_peek(t, 0) == '\r' && toml_peek(t, 1) == '\n')
        t->p++;
    if (q.long_ && toml_peek(t, 0) == '\n')
        t->p++;
    out_str(&text, "");
    if (!string_body(t, &q, &text))
        return false;
    v->kind = JSON_STRING;
    v->text = text.data;
    v->len = (uint32_t)text.len;
    return true;
}

/* ---- numbers ---- */

static void set_text(TomlText *t, JsonValue *v, JsonKind kind, const char *s, size_t n)
{
    v->kind = kind;
    v->text = arena_strndup(t->arena, s, n);
    v->len = (uint32_t)n;
}

static bool is_digit(char c, unsigned base)
{
    char lower = c >= 'A' && c <= 'F' ? (char)(c + 32) : c;
    unsigned d = lower >= '0' && lower <= '9'   ? (unsigned)(lower - '0')
                 : lower >= 'a' && lower <= 'f' ? (unsigned)(lower - 'a') + 10
                                                : 16;
    return d < base;
}

/* Reads digits starting at s[at], allowing single underscores between them. Returns the position
   after the last digit, or 0 on error. */
static size_t take_digits(const char *s, size_t n, size_t at, unsigned base, Out *text)
{
    size_t from = at;
    while (at < n && (is_digit(s[at], base) || (s[at] == '_' && at > from))) {
        if (s[at] == '_' && (at + 1 == n || !is_digit(s[at + 1], base)))
            return 0;
        if (s[at] != '_')
            out_char(text, s[at]);
        at++;
    }
    return at == from ? 0 : at;
}

/* Converts a hexadecimal, octal or binary integer, such as 0xff, 0o17 or 0b1010, to decimal
   digits. */
static bool based(TomlText *t, const char *s, size_t n, JsonValue *v)
{
    unsigned base = s[1] == 'x' ? 16 : s[1] == 'o' ? 8 : 2;
    Out digits = {.arena = t->arena};
    out_str(&digits, "");
    if (take_digits(s, n, 2, base, &digits) != n)
        return false;
    uint64_t value = 0;
    for (size_t i = 0; i < digits.len; i++) {
        char c = digits.data[i];
        unsigned d = c <= '9' ? (unsigned)(c - '0') : ((unsigned)c | 32u) - 'a' + 10;
        if (value > (UINT64_MAX - d) / base)
            return toml_fail(t, s, "this number has more than 64 bits");
        value = value * base + d;
    }
    char text[NUM_DIGITS];
    set_text(t, v, JSON_NUMBER, text, num_put_u64(text, value));
    return true;
}

static bool decimal(TomlText *t, const char *s, size_t n, JsonValue *v)
{
    Out text = {.arena = t->arena};
    size_t at = n && (s[0] == '+' || s[0] == '-');
    out_str(&text, n && s[0] == '-' ? "-" : "");
    size_t end = take_digits(s, n, at, 10, &text);
    if (!end || (s[at] == '0' && end - at > 1))
        return false;
    if (end < n && s[end] == '.') {
        out_char(&text, '.');
        end = take_digits(s, n, end + 1, 10, &text);
    }
    if (end && end < n && (s[end] == 'e' || s[end] == 'E')) {
        bool sign = end + 1 < n && (s[end + 1] == '+' || s[end + 1] == '-');
        out_str(&text, sign && s[end + 1] == '-' ? "e-" : "e");
        end = take_digits(s, n, end + 1 + sign, 10, &text);
    }
    if (end != n)
        return false;
    set_text(t, v, JSON_NUMBER, text.data, text.len);
    return true;
}

static bool special(TomlText *t, const char *s, size_t n, JsonValue *v)
{
    size_t sign = n && (s[0] == '+' || s[0] == '-');
    const char *text = n - sign != 3                     ? NULL
                       : memcmp(s + sign, "nan", 3) == 0 ? "NaN"
                       : memcmp(s + sign, "inf", 3) != 0 ? NULL
                       : s[0] == '-'                     ? "-Infinity"
                                                         : "Infinity";
    if (text)
        set_text(t, v, JSON_STRING, text, strlen(text));
    return text != NULL;
}

/* ---- times ---- */

/* Whether `s` starts with `pattern`, in which '0' matches any digit. */
static bool looks_like(const char *s, size_t n, const char *pattern)
{
    size_t i = 0;
    for (; pattern[i]; i++)
        if (i >= n || (pattern[i] == '0' ? s[i] < '0' || s[i] > '9' : s[i] != pattern[i]))
            return false;
    return true;
}

static unsigned two_digits(const char *s)
{
    return (unsigned)(s[0] - '0') * 10 + (unsigned)(s[1] - '0');
}

static bool is_date(const char *s)
{
    static const unsigned char days[] = {31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    unsigned century = two_digits(s), year = two_digits(s + 2), month = two_digits(s + 5);
    unsigned day = two_digits(s + 8);
    bool leap = year ? year % 4 == 0 : century % 4 == 0;
    return month >= 1 && month <= 12 && day >= 1 && day <= days[month - 1] &&
           (leap || month != 2 || day < 29);
}

static bool is_clock(const char *s)
{
    return two_digits(s) < 24 && two_digits(s + 3) < 60;
}

/* Returns the length of a time like "12:30:00.5" at s, or 0 if there is none. */
static size_t clock_length(const char *s, size_t n)
{
    if (!looks_like(s, n, "00:00:00") || !is_clock(s) || two_digits(s + 6) > 60)
        return 0;
    size_t at = 8;
    if (at < n && s[at] == '.') {
        size_t from = ++at;
        while (at < n && is_digit(s[at], 10))
            at++;
        at = at == from ? 0 : at;
    }
    return at;
}

static bool is_offset(const char *s, size_t n)
{
    return (n == 1 && (*s == 'Z' || *s == 'z')) ||
           (n == 6 && (*s == '+' || *s == '-') && looks_like(s + 1, 5, "00:00") && is_clock(s + 1));
}

/* Whether `s` is a date, a time, or a date-time with an optional UTC offset. */
static bool is_moment(const char *s, size_t n)
{
    bool date = looks_like(s, n, "0000-00-00");
    if (date && (!is_date(s) || n == 10))
        return is_date(s);
    if (date && !strchr("Tt ", s[10]))
        return false;
    size_t from = date ? 11 : 0, length = clock_length(s + from, n - from), end = from + length;
    return length && (end == n || (date && is_offset(s + end, n - end)));
}

/* Stores a date-time in *v, normalized to use the uppercase letters T and Z of ISO 8601. */
static bool moment(TomlText *t, const char *s, size_t n, JsonValue *v)
{
    if (!is_moment(s, n))
        return toml_fail(t, s, "there is no such date or time");
    char *text = arena_strndup(t->arena, s, n);
    if (n > 10 && text[4] == '-')
        text[10] = 'T';
    if (text[n - 1] == 'z')
        text[n - 1] = 'Z';
    v->kind = JSON_STRING;
    v->text = text;
    v->len = (uint32_t)n;
    return true;
}

/* ---- numbers and other plain values ---- */

static size_t word_length(const TomlText *t)
{
    size_t n = 0;
    while (toml_peek(t, n) && !strchr(" \t\r\n,]}#=", toml_peek(t, n)))
        n++;
    /* A space may separate the date from the time. */
    if (n == 10 && looks_like(t->p, n, "0000-00-00") && toml_peek(t, n) == ' ' &&
        looks_like(t->p + 11, (size_t)(t->end - t->p - 11), "00:"))
        for (n++; toml_peek(t, n) && !strchr(" \t\r\n,]}#=", toml_peek(t, n));)
            n++;
    return n;
}

bool toml_scalar(TomlText *t, JsonValue *v)
{
    const char *s = t->p;
    size_t n = word_length(t);
    bool good;
    t->p += n;
    if (n == 4 && memcmp(s, "true", 4) == 0) {
        v->kind = JSON_TRUE;
        return true;
    }
    if (n == 5 && memcmp(s, "false", 5) == 0) {
        v->kind = JSON_FALSE;
        return true;
    }
    if (looks_like(s, n, "0000-") || looks_like(s, n, "00:"))
        return moment(t, s, n, v);
    if (n > 2 && s[0] == '0' && strchr("xob", s[1]))
        good = based(t, s, n, v);
    else
        good = special(t, s, n, v) || decimal(t, s, n, v);
    return good || toml_fail(t, s,
                             n ? "this is not a value: texts are written in quotes"
                               : "a value is expected here");
}
