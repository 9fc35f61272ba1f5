/* Parses JSON to a tree with source offsets. It is strict (RFC 8259): comments and trailing commas
   are errors. Duplicate keys are kept, and numbers keep their text, so that the caller can validate
   them. */
#ifndef UTIL_JSON_H
#define UTIL_JSON_H

#include "util/arena.h"
#include "util/out.h"

typedef enum JsonKind {
    JSON_NULL,
    JSON_FALSE,
    JSON_TRUE,
    JSON_NUMBER,
    JSON_STRING,
    JSON_ARRAY,
    JSON_OBJECT
} JsonKind;

typedef struct JsonValue {
    JsonKind kind;
    uint32_t offset; /* byte offset where the value starts */
    /* the source text of a NUMBER, or the decoded UTF-8 of a STRING; NUL-terminated */
    const char *text;
    uint32_t len; /* length of text, or number of elements or members */
    /* the `len` elements of an ARRAY, or the 2 × `len` alternating keys and values of an OBJECT */
    struct JsonValue *items;
} JsonValue;

typedef struct JsonError {
    uint32_t offset;
    const char *message;
} JsonError;

/* Parses a document that consists of a single JSON value. Returns NULL and sets *error if the
   document is malformed, larger than 4 GiB or nested deeper than `nesting`. A leading byte order
   mark is skipped. */
JsonValue *json_parse(Arena *a, const char *text, size_t len, uint32_t nesting, JsonError *error);
/* Returns the first member named `key`, or NULL if there is none or `v` is not an object. */
const JsonValue *json_get(const JsonValue *v, const char *key);
const JsonValue *json_member(const JsonValue *v, const char *key, size_t len);
/* Writes `v` without white space. Numbers keep their text, and strings get the fewest escapes. */
void json_write(Out *o, const JsonValue *v);

#endif
