/* Parses timestamps and durations and converts them to milliseconds. Both libdol and the compiler's
 * evaluator use these functions, so that they accept exactly the same strings. */
#ifndef DOL_READ_TIME_H
#define DOL_READ_TIME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Parses an RFC 3339 timestamp, such as "2026-01-31T12:00:00Z" or "2026-01-31T14:00:00.250+02:00",
   into milliseconds since 1970-01-01T00:00:00Z. Returns false for other formats, invalid dates,
   times before 1970, and fractions of a millisecond. */
bool dol_read_point(const char *s, size_t n, uint64_t *ms);
/* Whether dol_read_point refuses the text only because of a fraction of a millisecond. */
bool dol_has_long_fraction(const char *s, size_t n);
/* Reads a duration like "30s", "250ms" or "1h30m"; the units are ms, s, m, h, d. Returns false if
   the text has another form or the duration is too long. */
bool dol_read_span(const char *s, size_t n, uint64_t *ms);

#endif
