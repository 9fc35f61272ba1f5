/* A JSON writer that inserts commas automatically, and helpers that read JSON values by path. */
#ifndef DOLC_LSP_WRITE_H
#define DOLC_LSP_WRITE_H

#include "util/json.h"
#include "util/out.h"

typedef struct Json {
    Out out;
    bool comma; /* a comma is needed before the next value */
} Json;         /* a zeroed Json is empty; free it with json_free */

void json_open(Json *j, char bracket);  /* '{' or '[' */
void json_close(Json *j, char bracket); /* '}' or ']' */
void json_key(Json *j, const char *key);
void json_str(Json *j, const char *s);
void json_strn(Json *j, const char *s, size_t n);
void json_uint(Json *j, uint64_t v);
void json_int(Json *j, int64_t v);
void json_null(Json *j);
void json_raw(Json *j, const char *text, size_t len); /* text must be a complete value */
/* Writes a parsed value. */
void json_value(Json *j, const JsonValue *v);
void json_free(Json *j);

/* Each json_put_* function writes one member of the current object. */
void json_put_str(Json *j, const char *key, const char *s);
void json_put_uint(Json *j, const char *key, uint64_t v);
void json_put_bool(Json *j, const char *key, bool v);

/* ---- reading ------------------------------------------------------------------------------- */

/* Returns the value at a path like "a.b.c" below v, or NULL. */
const JsonValue *json_at(const JsonValue *v, const char *path);
/* Returns the string at the path, or NULL. */
const char *json_text(const JsonValue *v, const char *path);
bool json_true(const JsonValue *v, const char *path);
/* Reads an unsigned 32-bit integer. Returns false for any other value. */
bool json_u32(const JsonValue *v, uint32_t *out);

#endif
