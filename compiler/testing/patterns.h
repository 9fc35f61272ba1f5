/* Generates strings that match regular expressions. */
#ifndef DOLC_TESTING_PATTERNS_H
#define DOLC_TESTING_PATTERNS_H

#include "regex/language.h"
#include "testing/generator.h"

typedef struct StringSpec {
    const RegexTest *tests; /* at least one */
    uint32_t ntests;
    Range bytes, characters;
    bool counts_characters; /* `characters` is the limit that the program states */
} StringSpec;

/* Returns a random string of the type `t` that meets `spec`, or NULL if none was found. If the
   patterns are too large to be combined, the string may pass only the first test. */
Sample *generate_matching(ValueGenerator *m, HType *t, const StringSpec *spec);
/* Like generate_matching, for one pattern and any length. */
Sample *generate_any_matching(ValueGenerator *m, HType *t, const Regex *pattern);

#endif
