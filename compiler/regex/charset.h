/* Sets of code points. */
#ifndef DOLC_REGEX_CHARSET_H
#define DOLC_REGEX_CHARSET_H

#include "util/vec.h"

typedef struct CharRange {
    uint32_t first, last;
} CharRange;
typedef VEC(CharRange) CharSet; /* a zeroed set is empty */

/* These two append ranges, which may overlap those that the set has. */
void charset_add(Arena *a, CharSet *s, uint32_t first, uint32_t last);
void charset_add_all(Arena *a, CharSet *s, const CharSet *more);
/* Sorts the ranges, and merges those that overlap or touch. */
void charset_normalize(CharSet *s);
/* Returns the code points that are not in the normalized set `s`. */
CharSet charset_complement(Arena *a, const CharSet *s);
/* Returns the normalized set of a class escape (one of the letters dDsSwW), or of '.'. */
CharSet charset_named(Arena *a, char name);
/* Stores the normalized set of `\p{text}`, such as "L" or "Script=Greek". Returns false unless
   text[0, len) names a general category or a script. */
bool charset_property(Arena *a, const char *text, size_t len, CharSet *set);

#endif
