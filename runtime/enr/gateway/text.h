/* Appends formatted text and JSON strings to a buffer. */
#ifndef ENR_GATEWAY_TEXT_H
#define ENR_GATEWAY_TEXT_H

#include "enr/common/bytes.h"

/* The formatted text is truncated to 999 bytes. */
__attribute__((format(printf, 2, 3))) void gateway_appendf(node_Bytes *text, const char *format,
                                                           ...);
/* Appends a string in quotes, with the escapes that JSON requires. */
void gateway_append_json_string(node_Bytes *text, const char *value);

#endif
