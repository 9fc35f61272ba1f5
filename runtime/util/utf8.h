/* Decodes and encodes UTF-8, and classifies characters for output to a terminal. */
#ifndef DOLC_BASE_UTF8_H
#define DOLC_BASE_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Decodes the first character of s[0, n), n > 0. Returns its length in bytes. If the bytes are
   malformed (overlong, surrogate, truncated), *cp is U+FFFD and the length 1. */
size_t utf8_decode(const char *s, size_t n, uint32_t *cp);
/* Writes the character to `out` and returns its length, at most 4. cp must be a scalar value. */
size_t utf8_encode(uint32_t cp, char out[4]);
/* Whether `cp` is a control character, a line or paragraph separator, or a bidirectional formatting
   character. A terminal would interpret such a character instead of displaying it. */
bool utf8_is_control(uint32_t cp);
/* Returns the number of terminal columns: 0 for combining marks, 2 for wide East Asian characters
   and emoji, else 1. */
unsigned utf8_width(uint32_t cp);
bool utf8_is_valid(const char *s, size_t n);
/* Returns the number of characters in s[0, n), which must be valid UTF-8. */
size_t utf8_count(const char *s, size_t n);
/* Replaces each malformed byte of s[0, n) by '?'. */
void utf8_replace_invalid(char *s, size_t n);

#endif
