/* Diagnostics as data: a code, a source location, related locations (peers), notes and fixes.
   driver/render_*.c prints them. */
#ifndef DOLC_SOURCE_DIAG_H
#define DOLC_SOURCE_DIAG_H

#include "source/source.h"

typedef enum Severity { SEV_NOTE, SEV_WARNING, SEV_ERROR } Severity;

/* Diagnostic codes. Each has a row in diag.def: D(NAME, "E0123", severity, "group", "message
   format"). Formats use printf conversions; diag_add takes their arguments in the same order. */
typedef enum DiagCode {
#define D(name, code, sev, group, text) DIAG_##name,
#include "source/diag.def"
#undef D
    DIAG_COUNT
} DiagCode;

typedef struct DiagInfo {
    const char *code; /* "E0123", "W0042": never changes */
    Severity severity;
    const char *group; /* the name in -W options, "" for errors */
    const char *text;
} DiagInfo;
const DiagInfo *diag_info(DiagCode c);
DiagCode diag_find(const char *code); /* returns DIAG_COUNT if there is no such code */

typedef enum Applicability { FIX_CERTAIN, FIX_MAYBE } Applicability;

typedef struct FixEdit {
    Span span; /* the range to replace; an empty span is an insertion point */
    const char *text;
} FixEdit;
typedef struct Fix {
    const char *label;
    Applicability applicability;
    VEC(FixEdit) edits;
} Fix;
typedef struct DiagPeer {
    Span span;
    const char *text;
} DiagPeer;

typedef struct Diag {
    DiagCode code;
    Severity severity; /* the effective severity, after -W… and --deny warnings */
    Span span;
    const char *message;
    VEC(DiagPeer) peers; /* related locations, each with a label */
    VEC(const char *) notes;
    VEC(Fix) fixes;
    const char *facts; /* machine-readable details as a JSON object, or NULL */
    uint32_t serial;   /* order of creation; breaks ties in sorting */
} Diag;

typedef struct DiagBag DiagBag;

DiagBag *diags_new(Arena *a);
/* Sets the source map that `b` uses to recognise standard library files, in which warnings are
 * suppressed. */
void diags_set_sources(DiagBag *b, const SourceMap *m);
/* Sets the maximum number of stored diagnostics. Further diagnostics are only counted. */
void diags_set_limit(DiagBag *b, uint32_t limit);
/* Adds a diagnostic and returns it, so that the caller can attach notes and fixes. Never returns
   NULL: once the limit (10000 by default) is reached, the diagnostic is only counted and a dummy is
   returned.

   A diagnostic that repeats the code and location of an earlier one is dropped. In data files, the
   message must match as well. */
#define diag_add(b, code, ...) diag_add_text(b, code, code##_TEXT, __VA_ARGS__)
/* Like diag_add, for a code that is not a compile-time constant. The C compiler cannot check the
   format arguments. */
Diag *diag_add_any(DiagBag *b, DiagCode c, Span at, ...);
/* Implements diag_add, which passes the code's format string so that the C compiler can check the
   arguments. */
Diag *diag_add_text(DiagBag *b, DiagCode c, const char *text, Span at, ...)
    __attribute__((format(printf, 3, 5)));
#define D(name, code, sev, group, text) \
    static const char DIAG_##name##_TEXT[] __attribute__((unused)) = text;
#include "source/diag.def"
#include "util/spelling.h"
#undef D
/* Copies the diagnostic `from` and its notes from another bag into `b`, with the new location `at`.
   Related locations and fixes are not copied, because they refer to the other bag's source
   files. */
Diag *diag_copy(DiagBag *b, const Diag *from, Span at);
void diag_peer(DiagBag *b, Diag *d, Span at, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
void diag_note(DiagBag *b, Diag *d, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Adds a fix with one edit. diag_fix_also adds further edits to it. `replacement` is copied. */
void diag_fix(DiagBag *b, Diag *d, Applicability a, Span at, const char *replacement,
              const char *label_fmt, ...) __attribute__((format(printf, 6, 7)));
/* Attaches machine-readable details to the diagnostic, as a JSON object. `json` is copied. */
void diag_facts(DiagBag *b, Diag *d, const char *json);
void diag_fix_also(DiagBag *b, Diag *d, Span at, const char *replacement);
/* Whether there is a lexical or syntax error inside `at` or on its first or last line. Name, type
   and flow errors on such a line are suppressed. */
bool diag_near_syntax_error(const DiagBag *b, Span at);
/* Whether `name` occurs on a line with a syntax error in the file that contains `at`. That line may
   have been meant to declare the name, so an "undefined name" error could be spurious. */
bool diag_lost_name(const DiagBag *b, Span at, const char *name);
/* Removes a diagnostic that a later, more precise diagnostic supersedes. */
void diag_withdraw(DiagBag *b, Diag *d);
uint32_t diags_errors(const DiagBag *b);
uint32_t diags_warnings(const DiagBag *b);
/* diags_full returns whether the limit on stored diagnostics has been reached. diags_close makes
   the bag behave as if it were full, so that further diagnostics are counted but not stored. */
bool diags_full(const DiagBag *b);
void diags_close(DiagBag *b);
/* Returns how many diagnostics were counted but not stored because of the limit. */
uint32_t diags_dropped(const DiagBag *b);
/* Returns the diagnostics, sorted by file, offset and order of creation. */
void diags_sorted(DiagBag *b, Diag ***out, uint32_t *count);
/* Applies a -W option: "name" (on), "no-name" (off), "error" (all warnings become errors),
   "error=name", "no-error=name", "all" or "no-all". Returns false if the name is unknown. */
bool diags_set_warning(DiagBag *b, const char *flag);
/* Whether warnings of this code are enabled. */
bool diags_wants(const DiagBag *b, DiagCode c);
/* Returns the name of the n-th warning group in bytewise order, or NULL if `n` is out of range. */
const char *diag_group(uint32_t n);

/* Records an annotation in the source code that suppresses the warnings of `group` inside `range`.
   `at` is the location of the annotation, which is reported if it suppresses nothing. */
void diags_allow(DiagBag *b, Span range, const char *group, Span at);
/* Removes suppressed warnings and reports unused suppressions. Call once, after all stages. */
void diags_apply_allows(DiagBag *b);

#endif
