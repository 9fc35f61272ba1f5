/* Applies the suggested fixes of diagnostics to in-memory copies of the sources. */
#ifndef DOLC_DRIVER_FIX_H
#define DOLC_DRIVER_FIX_H

#include "driver/input.h"

typedef struct FixedFile {
    const char *path;
    const char *before, *text; /* the original text; the text with all fixes so far */
    size_t before_len, len;
    uint32_t fixes; /* number of fixes applied so far */
} FixedFile;
typedef VEC(FixedFile) FixedFiles;

/* Returns the entry of the file, which is added with its original text if there is none. */
FixedFile *fixed_file(Arena *a, FixedFiles *files, const SourceFile *f);

/* Applies the certain fixes of the session's diagnostics to the files of `in`. `only` selects a
   code; DIAG_COUNT means all codes. If fixes overlap, the first one is applied and the others wait
   for the next round. The texts are allocated in `a`, which must outlive the session. Returns the
   number of applied fixes. */
uint32_t fixes_apply(Session *s, Arena *a, const Inputs *in, DiagCode only, FixedFiles *files);

/* Rechecks the inputs with the fixed sources in `files`. May free the previous session and inputs.
   Returns false if the inputs cannot be read. */
typedef bool FixCheckFn(void *user, const FixedFiles *files, Session **s, const Inputs **in);
/* Applies fixes in rounds until none are left. A round that increases the number of errors is
   undone and ends the loop. `s` and `in` must already have been checked. */
void fixes_settle(Session *s, const Inputs *in, Arena *a, DiagCode only, FixCheckFn *again,
                  void *user, FixedFiles *files);

#endif
