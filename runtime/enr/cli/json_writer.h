/* A streaming JSON writer for the reports of enr. It inserts separators and escapes strings.

   `key` names the member when the value is written inside an object, and is NULL otherwise. */
#ifndef ENR_CLI_JSON_WRITER_H
#define ENR_CLI_JSON_WRITER_H

#include "util/json.h"

#include <stdio.h>

/* Initialise a writer as {.out = file}. The functions do not report write errors; call ferror on
   the stream to detect them. */
typedef struct jw_Writer {
    FILE *out;
    unsigned depth;
    bool needs_comma;
} jw_Writer;

void jw_begin_object(jw_Writer *w, const char *key);
void jw_end_object(jw_Writer *w); /* also writes a newline if this closes the outermost value */
void jw_begin_array(jw_Writer *w, const char *key);
void jw_end_array(jw_Writer *w);

void jw_null(jw_Writer *w, const char *key);
void jw_bool(jw_Writer *w, const char *key, bool value);
void jw_u64(jw_Writer *w, const char *key, uint64_t value);
void jw_f64(jw_Writer *w, const char *key, double value);         /* null if not finite */
void jw_string(jw_Writer *w, const char *key, const char *value); /* null if `value` is NULL */
/* Writes `json` verbatim. Its `len` bytes must form one valid JSON value. */
void jw_raw(jw_Writer *w, const char *key, const char *json, size_t len);
/* Writes a parsed value. */
void jw_value(jw_Writer *w, const char *key, const JsonValue *value);

/* To write a document to memory, get a writer from jw_begin_text. jw_end_text closes it, and
   returns the document in `arena`. Both abort if memory runs out. */
typedef struct jw_Text {
    char *data;
    size_t len;
} jw_Text;

jw_Writer jw_begin_text(jw_Text *text);
const char *jw_end_text(jw_Writer *w, jw_Text *text, Arena *arena);

#endif
