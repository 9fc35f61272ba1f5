/* The JSON Schema target (draft 2020-12). The schema of a type accepts the JSON that libdol's
   dol_json_read accepts, which includes everything that dol_json_write writes. The functions below
   append compact JSON to Schema.json; schema_print indents the finished document. */
#ifndef DOLC_EMIT_SCHEMA_SCHEMA_H
#define DOLC_EMIT_SCHEMA_SCHEMA_H

#include "emit/targets.h"

typedef struct Schema {
    Arena *arena;
    Out json;
    VEC(const HType *) defined; /* the types with an entry in $defs, in the order of first use */
    Map names;                  /* HType -> the name of its entry */
    Map taken;                  /* set of the names already used in $defs, keyed by their hashes */
} Schema;

/* Returns the name of the type's entry in $defs. On first use, also queues the entry to be written.
   Names are unique and consist of letters, digits and "._-", as OpenAPI 3.1 (section 4.8.7.1)
   requires. */
const char *schema_define(Schema *s, const HType *t);

/* These functions write the keywords of a schema object without its braces, so that the caller can
   add a title or a description. Each writes at least one keyword. */
/* Writes a $ref to the type's entry in $defs, or its full schema if the type gets no entry. */
void schema_use(Schema *s, const HType *t);
/* Writes the full schema of the type, even if it has an entry in $defs. */
void schema_shape(Schema *s, const HType *t);
/* Writes the schema of a scalar type: one of the kinds from HT_UNIT to HT_STRING. */
void schema_scalar(Schema *s, const HType *t);
/* Writes a `pattern` that matches the decimal strings in the range of an integer type. */
void schema_decimal_pattern(Schema *s, const HType *t);

/* Writes `,"KEYWORD":"TEXT"`, or nothing if `text` is NULL or empty. */
void schema_annotate(Schema *s, const char *keyword, const char *text);

/* Returns `json`, which must be well-formed, with line breaks and indentation. */
Out schema_print(Arena *a, const Out *json);

#endif
