/* Conversion between numbers and text, independent of the locale. */
#ifndef DOLC_BASE_NUM_H
#define DOLC_BASE_NUM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Parses all of s[0, n) as [-] digits [. digits] [(e|E) [+|-] digits], rounded to the nearest
   double, ties to even. A number that is too large becomes infinite. Returns false if the text has
   another form. */
bool num_f64(const char *s, size_t n, double *out);
/* Like num_f64, for float. Rounds directly to float, which avoids double rounding. */
bool num_f32(const char *s, size_t n, float *out);
/* Parses all of s[0, n) as decimal digits. Returns false if it has other characters or the value
   does not fit. */
bool num_u64(const char *s, size_t n, uint64_t *out);

enum { NUM_DIGITS = 20 }; /* maximum number of decimal digits in a uint64_t */
/* Writes the decimal digits of `v`, without a NUL. Returns the number of digits. */
size_t num_put_u64(char to[static NUM_DIGITS], uint64_t v);

#endif
