/* Generates strings of a given length that an automaton accepts. */
#ifndef DOLC_REGEX_SAMPLER_H
#define DOLC_REGEX_SAMPLER_H

#include "regex/regex.h"

typedef struct RegexSampler RegexSampler;

typedef enum RegexUnit { REGEX_BYTES, REGEX_CHARACTERS } RegexUnit;
#define REGEX_NO_LENGTH UINT32_MAX

/* Returns a number below `n`, which is at least 1. Always returning 0 gives a plain string. */
typedef uint32_t RegexChoice(void *user, uint32_t n);

/* The sampler measures lengths in `unit`. Its tables are in `a`, and grow with the greatest length
   that is asked for. Their size is limited: longer strings are treated as not accepted. */
RegexSampler *regex_sampler_new(Arena *a, const Regex *r, RegexUnit unit);
/* Returns the length of an accepted string that is closest to `from` among those between `from`
   and `to`, inclusive, or REGEX_NO_LENGTH. `to` may be less than `from`. */
uint32_t regex_find_length(RegexSampler *s, uint32_t from, uint32_t to);
/* Returns an accepted string in `a`, and its size in *bytes. `length` must be a
   result of regex_find_length. Printable ASCII is preferred. */
const char *regex_sample(Arena *a, const RegexSampler *s, uint32_t length, RegexChoice *choose,
                         void *user, uint32_t *bytes);

#endif
