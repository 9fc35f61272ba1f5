/* Exact conversion between floats and decimal digits. */
#ifndef DOL_DECIMAL_H
#define DOL_DECIMAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

enum { DOL_DECIMAL_DIGITS = 20 };

/* Writes the shortest digit string that round-trips to v, choosing the closest if there are
   several. v must be finite and positive. Returns the number of digits; the value is d.ddd *
   10^*exponent. If `single` is set, v is a float and must round-trip as a float. */
int dol_decimal_write(double v, bool single, char digits[DOL_DECIMAL_DIGITS], int *exponent);

/* Returns the double (or, with `single`, the float) that is nearest to s[0, n), with ties to even,
   or infinity if the number is too large. The text must follow the grammar of JSON numbers, but may
   begin with +. */
double dol_decimal_read(const char *s, size_t n, bool single);

/* Computes digits * 10^exponent quickly. Returns false for the few numbers that it cannot round
   reliably; dol_decimal_read handles those. */
bool dol_decimal_quick(uint64_t digits, int exponent, bool single, double *out);

#endif
