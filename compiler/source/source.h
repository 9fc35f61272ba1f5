/* Source files and source locations. All files of a session share one 32-bit offset space, so a
   Span is just two integers. Path, line and column are computed only for output. */
#ifndef DOLC_SOURCE_SOURCE_H
#define DOLC_SOURCE_SOURCE_H

#include "util/arena.h"
#include "util/vec.h"

typedef struct Span {
    uint32_t lo, hi; /* [lo, hi) in the session's offset space; {0,0} means no location */
} Span;

/* The text of a derived file from `offset` up to the next origin was derived from `span`. */
typedef struct SourceOrigin {
    uint32_t offset;
    Span span;
} SourceOrigin;
typedef VEC(SourceOrigin) SourceOrigins;

typedef struct SourceFile {
    const char *path; /* as given by the user */
    const char *text; /* `len` bytes and a NUL */
    uint32_t len;
    uint32_t base; /* session-wide offset of text[0]; at least 1 */
    uint32_t id;
    bool is_std; /* in the standard library: lints do not apply */
    /* Data that may hold `@personal` values. Diagnostics quote none of its lines, because a syntax
       error or a misspelt key leaves no way to tell which values those are. */
    bool is_personal;
    /* Empty unless the compiler has written this file. Sorted by offset; the first is at 0. */
    SourceOrigins origins;
    uint32_t *lines; /* offset of each line, computed on demand */
    uint32_t line_count;
    uint32_t lines_before; /* if `text` is a fragment of a file: the number of lines before it */
    uint64_t bytes_before; /* if `text` is a fragment of a file: the number of bytes before it */
    Arena *arena;          /* memory for lines[] */
    /* The byte offset and column of the latest source_linecol query. The next query resumes from
       there, which avoids rescanning long lines. */
    uint32_t memo_byte, memo_column;
} SourceFile;

typedef struct SourceMap {
    Arena *arena;
    VEC(SourceFile *) files; /* sorted by base */
    uint32_t next_base;
} SourceMap;

void sources_init(SourceMap *m, Arena *a);
/* Adds a file; the text is not copied. Returns NULL if the offset space (4 GiB) is exhausted. */
SourceFile *sources_add(SourceMap *m, const char *path, const char *text, size_t len);
/* Returns the file that contains `offset`, or NULL. */
SourceFile *sources_find(const SourceMap *m, uint32_t offset);
/* Whether `at` is in a file that the compiler has written. */
bool sources_is_derived(const SourceMap *m, Span at);
/* Returns the user's source from which `at` was derived, or `at` itself if it is not derived. */
Span sources_origin(const SourceMap *m, Span at);

typedef struct LineCol {
    uint32_t line;   /* 1-based */
    uint32_t column; /* 1-based, in code points */
    uint32_t byte;   /* offset in the line, in bytes */
} LineCol;
LineCol source_linecol(SourceFile *f, uint32_t offset);
/* Returns the text of a line, without its newline. Line numbers are 1-based. */
const char *source_line(SourceFile *f, uint32_t line, uint32_t *len);

static inline Span span_join(Span a, Span b)
{
    Span s = {a.lo ? a.lo : b.lo, b.hi ? b.hi : a.hi};
    return s;
}

#endif
