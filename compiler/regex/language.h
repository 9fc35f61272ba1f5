/* Questions about the set of strings that an automaton accepts. */
#ifndef DOLC_REGEX_LANGUAGE_H
#define DOLC_REGEX_LANGUAGE_H

#include "regex/regex.h"

/* The strings that `regex` accepts, or those that it rejects if `negated`. */
typedef struct RegexTest {
    const Regex *regex;
    bool negated;
} RegexTest;

/* Returns the automaton for the strings that pass all `n` tests, or NULL if it would be too large.
   It is allocated in `a`, unless it is one of the operands. */
const Regex *regex_intersection(Arena *a, const RegexTest *tests, uint32_t n);
/* Whether no string passes both tests. Also false if finding out would take too long. */
bool regex_excludes(RegexTest one, RegexTest other);

typedef struct RegexLengths {
    uint32_t min, max; /* in characters; `max` is UINT32_MAX if there is no limit */
    bool is_ascii;     /* no accepted string has other characters */
} RegexLengths;

/* Returns the lengths of the shortest and the longest accepted string; min > max if there is none.
   `a` is for temporary memory. */
RegexLengths regex_lengths(Arena *a, const Regex *r);

#endif
