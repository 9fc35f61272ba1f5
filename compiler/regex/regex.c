/* Runs the stages that compile a pattern, and enforces their limits. */
#include "regex/inner.h"

enum { MAX_STEPS = 20000000 };

bool rx_too_large(RxCompiler *c, const char *cause)
{
    *c->error = (RegexError){REGEX_TOO_LARGE, 0, c->source_len, cause,
                             "anchor it with `^`, check lengths with `len()` instead of large "
                             "counts, or split it into several patterns"};
    return false;
}

bool rx_charge(RxCompiler *c, uint64_t steps)
{
    c->steps += steps;
    return c->steps <= MAX_STEPS || rx_too_large(c, "its automaton takes too many steps to build");
}

static const Regex *compile(RxCompiler *c, Arena *a, const char *source)
{
    const RxNode *root = rx_parse(c, source);
    if (!root || !rx_alphabet(c) || !rx_nfa(c, root) || !rx_determinize(c))
        return NULL;
    Regex minimal = rx_minimize(c->arena, &c->dfa);
    const Regex *r = rx_with_table(a, &minimal);
    if (!r)
        rx_too_large(c, "its automaton needs a table of more than 128 KiB");
    return r;
}

const Regex *regex_compile(Arena *a, const char *source, size_t len, RegexError *error)
{
    if (len > REGEX_MAX_SOURCE) {
        *error = (RegexError){.kind = REGEX_TOO_LARGE, .cause = "it has more than 65535 bytes"};
        return NULL;
    }
    RxCompiler c = {.arena = arena_new(0, NULL, NULL), .error = error, .source_len = (uint32_t)len};
    const Regex *r = compile(&c, a, source);
    arena_free(c.arena);
    return r;
}
