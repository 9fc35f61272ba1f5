/* Parses a pattern by recursive descent (ECMA-262, section 22.2.1). Only whether a string matches
   is ever asked, so groups capture nothing, and lazy quantifiers mean the same as greedy ones. */
#include "regex/parse.h"

#include "util/utf8.h"

#include <assert.h>
#include <string.h>

enum { MAX_DEPTH = 200, MAX_COUNT = INT32_MAX };

bool rx_accept(RxParser *p, const char *text)
{
    uint32_t n = (uint32_t)strlen(text);
    bool found = n <= p->len - p->at && memcmp(p->source + p->at, text, n) == 0;
    p->at += found ? n : 0;
    return found;
}

uint32_t rx_take(RxParser *p)
{
    uint32_t c;
    assert(p->at < p->len);
    p->at += (uint32_t)utf8_decode(p->source + p->at, p->len - p->at, &c);
    return c;
}

bool rx_fail(RxParser *p, RegexErrorKind kind, uint32_t lo, const char *cause, const char *remedy)
{
    *p->c->error = (RegexError){kind, lo, p->at, cause, remedy};
    return false;
}

/* Sets a syntax error at the single byte `at`. Returns NULL. */
static RxNode *invalid_at(RxParser *p, uint32_t at, const char *cause, const char *remedy)
{
    p->at = at + 1;
    rx_fail(p, REGEX_INVALID, at, cause, remedy);
    return NULL;
}

static RxNode *new_node(RxParser *p, RxKind kind)
{
    RxNode *node = ARENA_NEW(p->c->arena, RxNode);
    node->kind = kind;
    return node;
}

static RxNode *new_set(RxParser *p, CharSet chars)
{
    RxNode *node = new_node(p, RX_CHARS);
    node->chars = chars;
    vec_push(p->c->arena, &p->c->sets, node);
    return node;
}

/* ---- classes ---- */

static void add_atom(RxParser *p, CharSet *set, const RxAtom *atom)
{
    if (atom->is_set)
        charset_add_all(p->c->arena, set, &atom->set);
    else
        charset_add(p->c->arena, set, atom->character, atom->character);
}

static bool class_item(RxParser *p, CharSet *set)
{
    uint32_t lo = p->at;
    RxAtom first, last;
    if (!rx_atom(p, true, &first))
        return false;
    if (p->len - p->at < 2 || p->source[p->at + 1] == ']' || !rx_accept(p, "-")) {
        add_atom(p, set, &first);
        return true;
    }
    if (!rx_atom(p, true, &last))
        return false;
    const char *hyphen = "a hyphen itself is written `\\-`, or last in the class";
    if (first.is_set || last.is_set)
        return rx_fail(p, REGEX_INVALID, lo, "a range needs one character at each end", hyphen);
    if (first.character > last.character)
        return rx_fail(p, REGEX_INVALID, lo, "this range ends before it starts", hyphen);
    charset_add(p->c->arena, set, first.character, last.character);
    return true;
}

static RxNode *character_class(RxParser *p)
{
    uint32_t lo = p->at++;
    bool negated = rx_accept(p, "^");
    CharSet set = {0};
    while (!rx_accept(p, "]")) {
        if (p->at == p->len)
            return invalid_at(p, lo, "this `[` is not closed", "a bracket itself is written `\\[`");
        if (!class_item(p, &set))
            return NULL;
    }
    charset_normalize(&set);
    return new_set(p, negated ? charset_complement(p->c->arena, &set) : set);
}

/* ---- groups ---- */

static bool is_name_character(int c, bool first)
{
    return rx_is_letter(c) || c == '_' || c == '$' || (!first && rx_is_digit(c));
}

static bool group_name(RxParser *p, uint32_t lo)
{
    RxName name = {p->at, 0};
    for (; is_name_character(rx_peek(p), name.len == 0); p->at++)
        name.len++;
    if (rx_peek(p) >= 0x80 || rx_peek(p) == '\\') {
        rx_take(p);
        return rx_fail(p, REGEX_UNSUPPORTED, lo, "escapes or non-ASCII letters in group names",
                       "rename the group; its name has no effect");
    }
    if (!name.len || !rx_accept(p, ">"))
        return rx_fail(p, REGEX_INVALID, lo, "a named group is written `(?<name>…)`", NULL);
    for (uint32_t i = 0; i < p->names.len; i++) {
        RxName other = p->names.data[i];
        if (other.len == name.len && !memcmp(p->source + other.at, p->source + name.at, name.len))
            return rx_fail(p, REGEX_INVALID, lo, "another group has this name", NULL);
    }
    vec_push(p->c->arena, &p->names, name);
    return true;
}

/* Reads what follows the `(` at `lo`, up to the contents of the group. */
static bool group_kind(RxParser *p, uint32_t lo)
{
    if (!rx_accept(p, "?") || rx_accept(p, ":"))
        return true;
    if (rx_accept(p, "=") || rx_accept(p, "!") || rx_accept(p, "<=") || rx_accept(p, "<!"))
        return rx_fail(p, REGEX_UNSUPPORTED, lo, "look-ahead or look-behind",
                       "combine several patterns: `s.matches(A) and not s.matches(B)`");
    if (rx_accept(p, "<"))
        return group_name(p, lo);
    if (rx_accept(p, "i") || rx_accept(p, "m") || rx_accept(p, "s") || rx_accept(p, "-"))
        return rx_fail(p, REGEX_UNSUPPORTED, lo, "flags",
                       "to ignore case, match `s.to_lower()`; `[^]` matches any character");
    return rx_fail(p, REGEX_INVALID, lo, "there is no such group",
                   "groups are written `(…)`, `(?:…)` or `(?<name>…)`");
}

static RxNode *alternatives(RxParser *p);

static RxNode *group(RxParser *p)
{
    uint32_t lo = p->at++;
    if (++p->depth > MAX_DEPTH) {
        rx_fail(p, REGEX_TOO_LARGE, lo, "groups are nested more than 200 deep", NULL);
        return NULL;
    }
    RxNode *inner = group_kind(p, lo) ? alternatives(p) : NULL;
    if (inner && !rx_accept(p, ")"))
        return invalid_at(p, lo, "this `(` is not closed", "a parenthesis itself is written `\\(`");
    p->depth--;
    return inner;
}

/* ---- terms ---- */

/* Reads a decimal number, which saturates. Returns false if there is no digit. */
static bool count(RxParser *p, uint32_t *out)
{
    uint32_t first = p->at;
    uint64_t n = 0;
    while (rx_is_digit(rx_peek(p))) {
        n = n * 10 + (rx_take(p) - '0');
        n = n < MAX_COUNT ? n : MAX_COUNT;
    }
    *out = (uint32_t)n;
    return p->at > first;
}

/* Reads the rest of {n}, {n,} or {n,m}, whose brace is at `lo`. */
static bool counts(RxParser *p, uint32_t lo, RxNode *repeat)
{
    bool has_min = count(p, &repeat->min);
    repeat->max = repeat->min;
    if (rx_accept(p, ",") && !count(p, &repeat->max))
        repeat->max = RX_UNBOUNDED;
    if (!rx_accept(p, "}") || !has_min)
        return rx_fail(p, REGEX_INVALID, lo, "a count is written `{2}`, `{2,}` or `{2,5}`",
                       "a brace itself is written `\\{`");
    return repeat->min <= repeat->max ||
           rx_fail(p, REGEX_INVALID, lo, "the minimum is greater than the maximum", NULL);
}

static bool is_quantifier(int c)
{
    return c == '*' || c == '+' || c == '?' || c == '{';
}

static RxNode *quantified(RxParser *p, RxNode *operand)
{
    if (!is_quantifier(rx_peek(p)))
        return operand;
    uint32_t lo = p->at, c = rx_take(p);
    RxNode *repeat = new_node(p, RX_REPEAT);
    vec_push(p->c->arena, &repeat->parts, operand);
    repeat->min = c == '+';
    repeat->max = c == '?' ? 1 : RX_UNBOUNDED;
    if (c == '{' && !counts(p, lo, repeat))
        return NULL;
    rx_accept(p, "?");
    return repeat;
}

static RxNode *atom(RxParser *p)
{
    const char *escape_it = "put a backslash before it to match the character itself";
    int c = rx_peek(p);
    if (c == '(')
        return group(p);
    if (c == '[')
        return character_class(p);
    if (is_quantifier(c))
        return invalid_at(p, p->at, "there is nothing to repeat", escape_it);
    if (c == ']' || c == '}')
        return invalid_at(p, p->at, "this bracket closes nothing", escape_it);
    if (rx_accept(p, "."))
        return new_set(p, charset_named(p->c->arena, '.'));
    RxAtom single;
    CharSet set = {0};
    if (!rx_atom(p, false, &single))
        return NULL;
    add_atom(p, &set, &single);
    return new_set(p, set);
}

static RxNode *word_assertion(RxParser *p, RxKind kind)
{
    if (!p->c->word)
        p->c->word = new_set(p, charset_named(p->c->arena, 'w'));
    return new_node(p, kind);
}

static RxNode *term(RxParser *p)
{
    if (rx_accept(p, "^"))
        return new_node(p, RX_START);
    if (rx_accept(p, "$"))
        return new_node(p, RX_END);
    if (rx_accept(p, "\\b"))
        return word_assertion(p, RX_BOUNDARY);
    if (rx_accept(p, "\\B"))
        return word_assertion(p, RX_NO_BOUNDARY);
    RxNode *operand = atom(p);
    return operand ? quantified(p, operand) : NULL;
}

static RxNode *sequence(RxParser *p)
{
    RxNode *all = new_node(p, RX_SEQUENCE);
    while (p->at < p->len && rx_peek(p) != '|' && rx_peek(p) != ')') {
        RxNode *part = term(p);
        if (!part)
            return NULL;
        vec_push(p->c->arena, &all->parts, part);
    }
    return all;
}

static RxNode *alternatives(RxParser *p)
{
    RxNode *any = new_node(p, RX_ALTERNATIVE);
    do {
        RxNode *part = sequence(p);
        if (!part)
            return NULL;
        vec_push(p->c->arena, &any->parts, part);
    } while (rx_accept(p, "|"));
    return any;
}

RxNode *rx_parse(RxCompiler *c, const char *source)
{
    RxParser p = {.c = c, .source = source, .len = c->source_len};
    RxNode *root = alternatives(&p);
    if (root && p.at < p.len)
        return invalid_at(&p, p.at, "this `)` closes nothing",
                          "a parenthesis itself is written `\\)`");
    return root;
}
