/* The scalar part of the TOML parser, and the state shared by toml.c and toml_value.c. */
#ifndef UTIL_TOML_VALUE_H
#define UTIL_TOML_VALUE_H

#include "util/json.h"

typedef struct TomlText {
    Arena *arena;
    const char *start, *p, *end;
    JsonError *error;
    bool failed; /* only the first error is recorded */
} TomlText;

/* Records an error at `at`. Always returns false. */
bool toml_fail(TomlText *t, const char *at, const char *message);
static inline char toml_peek(const TomlText *t, size_t ahead)
{
    return (size_t)(t->end - t->p) > ahead ? t->p[ahead] : '\0';
}

/* Parses the basic, literal or multi-line string at t->p. */
bool toml_string(TomlText *t, JsonValue *v);
/* Parses the Boolean, number or time at t->p. */
bool toml_scalar(TomlText *t, JsonValue *v);

#endif
