/* Applies the suggested fixes of diagnostics to in-memory copies of the sources. */
#ifndef DOLC_DRIVER_FIX_H
#define DOLC_DRIVER_FIX_H

#include "driver/input.h"

typedef struct FixedFile {
    const char *path;
    /* `before` is the original text; `text` includes the fixes applied so far */
    const char *before, *text;
    size_t before_len, len;
    uint32_t fixes; /* number of fixes applied so far */
} FixedFile;
typedef VEC(FixedFile) FixedFiles;

/* Returns the entry for `f` in `files`. If there is none, first adds one with the file's original
   text. */
FixedFile *fixed_file(Arena *a, FixedFiles *files, const SourceFile *f);

/* Applies one round of the session's FIX_CERTAIN fixes to the input files `in`, and stores the new
   texts in `files`. Only diagnostics with the code `only` are fixed, or all if it is DIAG_COUNT. Of
   two overlapping fixes, only the first is applied. The texts are allocated in `a`, which must
   outlive the session. Returns the number of fixes applied. */
uint32_t fixes_apply(Session *s, Arena *a, const Inputs *in, DiagCode only, FixedFiles *files);

/* Rechecks the inputs with the fixed sources in `files`. May free the previous session and inputs.
   Returns false if the inputs cannot be read. */
typedef bool FixCheckFn(void *user, const FixedFiles *files, Session **s, const Inputs **in);
/* Alternately applies fixes and rechecks with `again` until no fixes are left, for at most
   MAX_ROUNDS rounds. A round that increases the number of errors is undone and ends the loop. `s`
   must contain the diagnostics from checking `in`. */
void fixes_settle(Session *s, const Inputs *in, Arena *a, DiagCode only, FixCheckFn *again,
                  void *user, FixedFiles *files);

#endif
