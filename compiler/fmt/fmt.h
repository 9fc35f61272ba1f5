/* The formatter produces the canonical layout of a source file. It changes only whitespace and
   keeps all tokens and comments in order, except for trailing commas and the position of a body's
   '{'. Formatting is idempotent. */
#ifndef DOLC_FMT_FMT_H
#define DOLC_FMT_FMT_H

#include "source/session.h"

/* Appends the formatted text of `f` to `out`. If the file has syntax errors, it reports them in the
   session, appends nothing and returns false. */
bool fmt_source(Session *s, SourceFile *f, Out *out);

typedef struct FmtEdit {
    uint32_t lo, hi;  /* byte range in the file that is replaced */
    const char *text; /* NUL-terminated; allocated in the session's arena */
} FmtEdit;
typedef struct FmtEdits {
    FmtEdit *data; /* sorted and disjoint; each replaces whole lines */
    uint32_t len;
} FmtEdits;

/* Returns the edits that format the lines which contain the bytes [lo, hi) of the file. Returns
   false in the same cases as fmt_source. */
bool fmt_range(Session *s, SourceFile *f, uint32_t lo, uint32_t hi, FmtEdits *edits);

#endif
