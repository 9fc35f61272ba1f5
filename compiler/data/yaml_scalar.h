/* Resolves the scalars of YAML by the core schema (YAML 1.2.2, section 10.3). */
#ifndef DOLC_DATA_YAML_SCALAR_H
#define DOLC_DATA_YAML_SCALAR_H

#include "util/json.h"

#define YAML_CORE_TAG(name) "tag:yaml.org,2002:" name

/* Converts the scalar text[0, len) to a JSON value, whose text is allocated in `a`. `tag` is the
   scalar's full tag, or NULL for a plain scalar without one, whose text then determines its type.

   Numbers get the syntax of JSON: 0x1F becomes 31, and +.5 becomes 0.5. Infinities and NaN become
   the strings "Infinity", "-Infinity" and "NaN". Null and the Booleans get their text in JSON,
   which serves as their name if they are keys. Returns NULL, or the reason why the conversion
   failed. */
const char *data_yaml_scalar(Arena *a, const char *text, size_t len, const char *tag,
                             JsonValue *out);

#endif
