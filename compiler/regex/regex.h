/* Compiles regular expressions to minimal deterministic finite automata.

   The syntax and the meaning are those of ECMA-262 (14th edition, section 22.2) with the `u` flag
   and no other, as in JSON Schema: a pattern accepts a string if it matches any part of it.
   Look-around and back-references are refused.

   The stages are parse.c, alphabet.c, nfa.c, determinize.c, minimize.c and table.c. */
#ifndef DOLC_REGEX_REGEX_H
#define DOLC_REGEX_REGEX_H

#include "util/arena.h"

enum {
    REGEX_MAX_SOURCE = 65535, /* bytes of a pattern */
    REGEX_MAX_CLASSES = 256,
    REGEX_MAX_CELLS = 65536, /* states * (classes + 1), after minimization */
    REGEX_END = 0x110000     /* one past the last code point */
};
/* Every automaton has these two states, which it never leaves. */
enum { REGEX_REJECTED, REGEX_ACCEPTED };

/* The code points from `first` up to the next run, or up to REGEX_END. Strings contain no
   surrogates, so no run starts at one. */
typedef struct RegexRun {
    uint32_t first;
    uint32_t class_;
} RegexRun;

/* A partition of the code points into classes, whose members no state tells apart. */
typedef struct RegexAlphabet {
    RegexRun *runs; /* ascending; the first starts at 0 */
    uint32_t nruns, classes;
} RegexAlphabet;

/* Returns the code point after the last one of a run. */
static inline uint32_t regex_run_end(const RegexAlphabet *alphabet, uint32_t run)
{
    return run + 1 < alphabet->nruns ? alphabet->runs[run + 1].first : REGEX_END;
}

typedef struct Regex {
    RegexAlphabet alphabet;
    uint32_t states, start;
    uint32_t *next; /* the successor of state s for class c is next[s * alphabet.classes + c] */
    bool *accepts;  /* per state: whether a string that ends there is accepted */
    const uint8_t *table; /* the same automaton in the format of dol/match.h */
    uint32_t table_size;  /* in bytes */
} Regex;

typedef enum RegexErrorKind {
    REGEX_INVALID,     /* ECMA-262 refuses the pattern too */
    REGEX_UNSUPPORTED, /* it uses a feature that is left out */
    REGEX_TOO_LARGE
} RegexErrorKind;

typedef struct RegexError {
    RegexErrorKind kind;
    uint32_t lo, hi;    /* the offending bytes of the pattern */
    const char *cause;  /* a static string, like `remedy` */
    const char *remedy; /* may be NULL */
} RegexError;

/* Compiles the UTF-8 pattern source[0, len) into `a`, in bounded time and memory. Returns NULL and
   fills *error if that fails. */
const Regex *regex_compile(Arena *a, const char *source, size_t len, RegexError *error);
/* Whether `r` accepts the UTF-8 text s[0, n). */
bool regex_matches(const Regex *r, const char *s, size_t n);

#endif
