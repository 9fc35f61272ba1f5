/* Checks data files against the types of a program. A value that does not match its type or
   violates a constraint is reported as a diagnostic that points into the data file. */
#ifndef DOLC_DATA_DATA_H
#define DOLC_DATA_DATA_H

#include "util/json.h"
#include "eval/eval.h"

typedef enum DataFormat {
#define DATA_FORMAT(id, name, suffixes, check) DATA_##id,
#include "data/format.def"
#undef DATA_FORMAT
    DATA_FORMATS
} DataFormat;

/* returns DATA_FORMATS if no format has this name */
DataFormat data_format_named(const char *name);
/* guesses the format from the file extension; returns DATA_FORMATS if it is unknown */
DataFormat data_format_of_file(const char *path);

/* Looks up a type by its name in DOL syntax. The name is a gene ("module.Gene", or just "Gene" if
   unambiguous) or a compound type ("List<module.Gene>"). Returns NULL if the name is unknown or
   ambiguous, and then sets *near to a suggested name or NULL. */
HType *data_type_named(HProgram *p, const char *name, const char **near);

typedef struct DataCheck {
    Session *session;
    HProgram *program; /* the program, after all HIR passes have run on it */
    HType *type;
} DataCheck;

/* Checks a file ("-" is standard input) and reports errors as diagnostics in the session. JSON
   Lines are read in chunks, so that memory does not grow with the file. Only lines with errors stay
   in memory, up to 64 MiB in total. One value may not exceed Limits.file_size bytes. */
void data_check_file(const DataCheck *c, const char *path, DataFormat format);

/* Like data_check_file, for JSON in memory. Diagnostics use `path` as the file name. `text` is
   copied. */
void data_check_text(const DataCheck *c, const char *path, const char *text, size_t len);

/* Returns the only document of a YAML file, in the session's arena, or NULL after reporting an
   error. */
const JsonValue *data_read_yaml(Session *s, SourceFile *f);

/* --- for the readers of formats */

/* A batch of values that share one evaluator and one arena. Both are freed when the batch ends,
   which bounds the memory used for a long file. */
typedef struct DataBatch {
    const DataCheck *check;
    Eval *eval;
    Arena *arena; /* memory of the JSON trees */
    size_t bytes; /* size of the text in this batch so far */
} DataBatch;
void data_batch_begin(DataBatch *b, const DataCheck *c);
void data_batch_end(DataBatch *b);
/* Adds `bytes` to the size of the batch. If that would make the batch too large, starts a new batch
   first. */
void data_batch_take(DataBatch *b, size_t bytes);

/* The source text of one value: a whole file, or one line of JSON Lines. A line is added to the
   session's source map only if it has an error. */
typedef struct DataText {
    const char *path, *text;
    size_t len;
    uint32_t lines_before; /* number of lines in the file before `text` */
    uint64_t bytes_before;
    SourceFile *source; /* the text's entry in the source map; NULL until an error is reported */
    /* Points to a running total of the bytes copied from this file into the source map, which is
       used to enforce a memory limit. NULL if the caller has already set `source`. */
    size_t *kept;
    /* For a format whose scalars have no delimiters: maps the offset of each scalar to the offset
       of its end. Otherwise NULL. */
    const Map *ends;
} DataText;

void data_report_syntax(const DataCheck *c, DataText *t, const char *language, const JsonError *e);
/* Converts `json` to the type being checked against, checks its constraints, and reports errors. */
void data_check_value(DataBatch *b, DataText *t, const JsonValue *json);

void data_check_json(const DataCheck *c, const char *path);
void data_check_lines(const DataCheck *c, const char *path);
void data_check_toml(const DataCheck *c, const char *path);
void data_check_yaml(const DataCheck *c, const char *path);

#endif
