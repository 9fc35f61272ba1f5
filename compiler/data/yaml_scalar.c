#include "data/yaml_scalar.h"

#include "util/out.h"

#include <string.h>

/* The conversion from base 8 or 16 takes quadratic time. */
enum { MAX_RADIX_DIGITS = 1000 };

static const char DECIMAL[] = "0123456789";

typedef struct Scalar {
    Arena *arena;
    const char *text; /* NUL-terminated */
    size_t len;
    JsonValue *out;
} Scalar;

static bool resolve(const Scalar *s, JsonKind kind, const char *text)
{
    s->out->kind = kind;
    s->out->text = text;
    s->out->len = (uint32_t)strlen(text);
    return true;
}

static bool is_one_of(const char *text, const char *a, const char *b, const char *c)
{
    return strcmp(text, a) == 0 || strcmp(text, b) == 0 || strcmp(text, c) == 0;
}

static bool as_null(const Scalar *s)
{
    bool is_null =
        !s->len || strcmp(s->text, "~") == 0 || is_one_of(s->text, "null", "Null", "NULL");
    return is_null && resolve(s, JSON_NULL, "null");
}

static bool as_boolean(const Scalar *s)
{
    if (is_one_of(s->text, "true", "True", "TRUE"))
        return resolve(s, JSON_TRUE, "true");
    return is_one_of(s->text, "false", "False", "FALSE") && resolve(s, JSON_FALSE, "false");
}

/* ---- numbers ---- */

static const char *after_sign(const char *text)
{
    return text + (*text == '-' || *text == '+');
}

/* Returns 8 or 16 if the scalar is an integer in that base, otherwise 0. */
static unsigned radix_of(const Scalar *s)
{
    if (s->len < 3 || s->text[0] != '0')
        return 0;
    if (s->text[1] == 'o' && strspn(s->text + 2, "01234567") == s->len - 2)
        return 8;
    return s->text[1] == 'x' && strspn(s->text + 2, "0123456789abcdefABCDEF") == s->len - 2 ? 16
                                                                                            : 0;
}

static const char *to_decimal(Arena *a, const char *digits, size_t n, unsigned radix)
{
    char *end = (char *)arena_alloc(a, 2 * n + 1) + 2 * n, *first = end - 1;
    *first = '0';
    for (size_t i = 0; i < n; i++) {
        unsigned carry =
            (unsigned)(digits[i] <= '9' ? digits[i] - '0' : (digits[i] | 32) - 'a' + 10);
        for (char *p = end; p-- > first; carry /= 10) {
            carry += (unsigned)(*p - '0') * radix;
            *p = DECIMAL[carry % 10];
        }
        for (; carry; carry /= 10)
            *--first = DECIMAL[carry % 10];
    }
    return first;
}

/* Reads [-+]? ( \. [0-9]+ | [0-9]+ ( \. [0-9]* )? ) ( [eE] [-+]? [0-9]+ )? */
static bool as_decimal(const Scalar *s)
{
    const char *whole = after_sign(s->text);
    size_t nwhole = strspn(whole, DECIMAL);
    bool has_point = whole[nwhole] == '.';
    const char *fraction = whole + nwhole + has_point;
    size_t nfraction = strspn(fraction, DECIMAL);
    const char *exponent = fraction + nfraction;
    if (!nwhole && !nfraction)
        return false;
    if (*exponent) {
        const char *digits = after_sign(exponent + 1);
        if ((*exponent | 32) != 'e' || !*digits || digits[strspn(digits, DECIMAL)])
            return false;
    }
    for (; nwhole && *whole == '0'; nwhole--)
        whole++;
    Out o = {.arena = s->arena};
    out_str(&o, *s->text == '-' ? "-" : "");
    out_bytes(&o, nwhole ? whole : "0", nwhole ? nwhole : 1);
    out_str(&o, !has_point ? "" : nfraction ? "." : ".0");
    out_str(&o, fraction);
    return resolve(s, JSON_NUMBER, o.data);
}

static bool as_integer(const Scalar *s)
{
    unsigned radix = radix_of(s);
    if (radix)
        return resolve(s, JSON_NUMBER, to_decimal(s->arena, s->text + 2, s->len - 2, radix));
    const char *digits = after_sign(s->text);
    return !digits[strspn(digits, DECIMAL)] && as_decimal(s);
}

static bool as_float(const Scalar *s)
{
    if (is_one_of(after_sign(s->text), ".inf", ".Inf", ".INF"))
        return resolve(s, JSON_STRING, *s->text == '-' ? "-Infinity" : "Infinity");
    if (is_one_of(s->text, ".nan", ".NaN", ".NAN"))
        return resolve(s, JSON_STRING, "NaN");
    return as_decimal(s);
}

/* ---- tags ---- */

/* In the order in which they are tried for a plain scalar. */
static const struct {
    const char *tag;
    bool (*read)(const Scalar *s);
    const char *mismatch;
} types[] = {
    {YAML_CORE_TAG("null"), as_null, "a value with the tag !!null must be null, ~ or empty"},
    {YAML_CORE_TAG("bool"), as_boolean, "a value with the tag !!bool must be true or false"},
    {YAML_CORE_TAG("int"), as_integer, "a value with the tag !!int must be an integer"},
    {YAML_CORE_TAG("float"), as_float, "a value with the tag !!float must be a number"},
};

const char *data_yaml_scalar(Arena *a, const char *text, size_t len, const char *tag,
                             JsonValue *out)
{
    const Scalar s = {a, arena_strndup(a, text, len), len, out};
    *out = (JsonValue){.kind = JSON_STRING, .text = s.text, .len = (uint32_t)len};
    if (tag && (strcmp(tag, "!") == 0 || strcmp(tag, YAML_CORE_TAG("str")) == 0))
        return NULL;
    if (len > 2 + MAX_RADIX_DIGITS && radix_of(&s))
        return "an octal or hexadecimal integer has over 1000 digits; quote it if it is a string";
    bool has_nul = strlen(s.text) != len;
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (tag && strcmp(tag, types[i].tag) != 0)
            continue;
        if (!has_nul && types[i].read(&s))
            return NULL;
        if (tag)
            return types[i].mismatch;
    }
    return tag ? "the tag of a scalar must be !!str, !!int, !!float, !!bool or !!null" : NULL;
}
