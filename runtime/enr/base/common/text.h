/* Appends formatted text and JSON strings to a buffer. */
#ifndef ENR_COMMON_TEXT_H
#define ENR_COMMON_TEXT_H

#include "enr/base/common/bytes.h"

/* Appends what printf would print, without a terminating NUL. */
__attribute__((format(printf, 2, 3))) void node_appendf(node_Bytes *text, const char *format, ...);
/* Appends a string in quotes, with the escapes that JSON requires. */
void node_append_json_string(node_Bytes *text, const char *value);
void node_append_json_bytes(node_Bytes *text, const char *value, size_t len);
/* Like snprintf, but the result is valid UTF-8 even if it is truncated or quotes other bytes. */
__attribute__((format(printf, 3, 4))) void node_format(char *to, size_t size, const char *format,
                                                       ...);
/* Whether a string has no control characters, and so can be the value of an HTTP header. */
bool node_is_printable(const char *text);

#endif
