/* Suggestions for misspelt names. */
#ifndef UTIL_SPELLING_H
#define UTIL_SPELLING_H

#include <stdint.h>

/* Returns the entry of `names` with the smallest edit distance to `name`. Returns NULL if even that
   distance exceeds a third of the length of `name`. */
const char *did_you_mean(const char *name, const char *const *names, uint32_t n);

#endif
