/* Reads single characters and escapes (ECMA-262, section 22.2.1: AtomEscape and ClassEscape). */
#include "regex/parse.h"

#include <string.h>

enum {
    PROPERTY_STEPS = 20000
}; /* the work of building a set of \p, and the memory that it takes */

static int hex_value(int c)
{
    if (rx_is_digit(c))
        return c - '0';
    return rx_is_letter(c) && (c | 32) <= 'f' ? (c | 32) - 'a' + 10 : -1;
}

static bool hex_digits(RxParser *p, uint32_t count, uint32_t *value)
{
    for (*value = 0; count && hex_value(rx_peek(p)) >= 0; count--)
        *value = *value << 4 | (uint32_t)hex_value((int)rx_take(p));
    return count == 0;
}

static bool braced_code_point(RxParser *p, uint32_t lo, uint32_t *out)
{
    uint32_t first = p->at, digit;
    for (*out = 0; hex_digits(p, 1, &digit);)
        *out = *out < REGEX_END ? *out << 4 | digit : *out;
    if (p->at == first || !rx_accept(p, "}"))
        return rx_fail(p, REGEX_INVALID, lo, "`\\u{` needs hexadecimal digits and a `}`", NULL);
    return *out < REGEX_END ||
           rx_fail(p, REGEX_INVALID, lo, "there is no code point above 10FFFF", NULL);
}

static bool unicode_escape(RxParser *p, uint32_t lo, uint32_t *out)
{
    if (rx_accept(p, "{"))
        return braced_code_point(p, lo, out);
    if (!hex_digits(p, 4, out))
        return rx_fail(p, REGEX_INVALID, lo, "`\\u` needs four hexadecimal digits",
                       "write `\\u00e9` or `\\u{e9}`");
    uint32_t end = p->at, low;
    if (*out >> 10 == 0xD800 >> 10 && rx_accept(p, "\\u") && hex_digits(p, 4, &low) &&
        low >> 10 == 0xDC00 >> 10)
        *out = 0x10000 + ((*out & 0x3FF) << 10 | (low & 0x3FF)); /* a surrogate pair */
    else
        p->at = end;
    return true;
}

/* Skips an argument such as {L} or <name>, so that the error covers it. */
static void skip_argument(RxParser *p, char open, char close)
{
    const char *end = memchr(p->source + p->at, close, p->len - p->at);
    if (rx_peek(p) == open && end)
        p->at = (uint32_t)(end - p->source) + 1;
}

static bool refuse(RxParser *p, uint32_t lo, uint32_t c, bool in_class)
{
    if (!in_class && (c == 'k' || (c >= '1' && c <= '9'))) {
        if (c == 'k')
            skip_argument(p, '<', '>');
        return rx_fail(p, REGEX_UNSUPPORTED, lo, "back-references",
                       "compare the parts in DOL, for example after `split`");
    }
    const char *remedy = c == 'A'               ? "`^` matches only at the start of the string"
                         : c == 'z' || c == 'Z' ? "`$` matches only at the end of the string"
                         : rx_is_letter((int)c) || rx_is_digit((int)c)
                             ? "a backslash itself is written `\\\\`"
                             : "this character needs no backslash here";
    return rx_fail(p, REGEX_INVALID, lo, "there is no such escape", remedy);
}

static bool is_one_of(uint32_t c, const char *characters)
{
    return c && c < 0x80 && strchr(characters, (int)c);
}

/* Reads the rest of the escape that starts at `lo` with a backslash and `c`. */
static bool character_escape(RxParser *p, uint32_t lo, uint32_t c, bool in_class, uint32_t *out)
{
    static const char controls[] = "tnvfr"; /* U+0009 to U+000D */
    if (is_one_of(c, controls)) {
        *out = '\t' + (uint32_t)(strchr(controls, (int)c) - controls);
    } else if (is_one_of(c, "^$\\.*+?()[]{}|/") || (in_class && c == '-')) {
        *out = c;
    } else if (in_class && c == 'b') {
        *out = '\b';
    } else if (c == '0') {
        *out = 0;
        return !rx_is_digit(rx_peek(p)) ||
               rx_fail(p, REGEX_INVALID, lo, "there are no octal escapes", "write `\\x1b` for ESC");
    } else if (c == 'c') {
        if (!rx_is_letter(rx_peek(p)))
            return rx_fail(p, REGEX_INVALID, lo, "`\\c` needs a letter", NULL);
        *out = rx_take(p) % 32;
    } else if (c == 'x') {
        return hex_digits(p, 2, out) ||
               rx_fail(p, REGEX_INVALID, lo, "`\\x` needs two hexadecimal digits", NULL);
    } else {
        return c == 'u' ? unicode_escape(p, lo, out) : refuse(p, lo, c, in_class);
    }
    return true;
}

/* Reads the argument of the escape \p or \P that starts at `lo`. */
static bool property_escape(RxParser *p, uint32_t lo, bool negated, CharSet *set)
{
    uint32_t open = p->at;
    skip_argument(p, '{', '}');
    if (p->at - open <= 2)
        return rx_fail(p, REGEX_INVALID, lo, "`\\p` needs a property in braces",
                       "write `\\p{L}` for a letter");
    if (!charset_property(p->c->arena, p->source + open + 1, p->at - open - 2, set))
        return rx_fail(p, REGEX_UNSUPPORTED, lo,
                       "Unicode properties other than general categories and scripts",
                       "write a category such as `\\p{Lu}`, or a script as in `\\p{Script=Greek}`");
    if (negated)
        *set = charset_complement(p->c->arena, set);
    return rx_charge(p->c, PROPERTY_STEPS);
}

bool rx_atom(RxParser *p, bool in_class, RxAtom *out)
{
    uint32_t lo = p->at;
    *out = (RxAtom){.character = rx_take(p)};
    if (out->character != '\\')
        return true;
    if (p->at == p->len)
        return rx_fail(p, REGEX_INVALID, lo, "nothing follows this backslash",
                       "a backslash itself is written `\\\\`");
    uint32_t c = rx_take(p);
    out->is_set = is_one_of(c, "dDsSwWpP");
    if (c == 'p' || c == 'P')
        return property_escape(p, lo, c == 'P', &out->set);
    if (out->is_set)
        out->set = charset_named(p->c->arena, (char)c);
    return out->is_set || character_escape(p, lo, c, in_class, &out->character);
}
