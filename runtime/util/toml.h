/* Parses TOML 1.0 into the same JsonValue tree that the JSON parser produces. Tables become
   objects. Infinities, NaN and times become strings, such as "Infinity" and "2026-01-31T12:00:00Z".
   Integers are stored as decimal text, so they can have any length. */
#ifndef UTIL_TOML_H
#define UTIL_TOML_H

#include "util/json.h"

/* Parses a whole document. Returns NULL and sets *error if it is malformed. Size limit, nesting
   limit and byte order mark are handled as in json_parse. */
JsonValue *toml_parse(Arena *a, const char *text, size_t len, uint32_t nesting, JsonError *error);

#endif
