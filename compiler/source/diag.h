/* Diagnostics as data: a code, a place, related places (peers), notes and fixes. driver/render_*.c
   prints them. */
#ifndef DOLC_SOURCE_DIAG_H
#define DOLC_SOURCE_DIAG_H

#include "source/source.h"

typedef enum Severity { SEV_NOTE, SEV_WARNING, SEV_ERROR } Severity;

/* The codes. Each has a row in diag.def: D(NAME, "E0123", severity, "group", "message format").
   Formats use printf conversions; diag_add takes their arguments in the same order. */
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
    Span span; /* the text to replace; if empty, the place to insert at */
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
    Severity severity; /* after -W… and --deny warnings were applied */
    Span span;
    const char *message;
    VEC(DiagPeer) peers; /* other places, each with a label */
    VEC(const char *) notes;
    VEC(Fix) fixes;
    const char *facts; /* a JSON object for other programs, or NULL */
    uint32_t serial;   /* order of creation; breaks ties in sorting */
} Diag;

typedef struct DiagBag DiagBag;

DiagBag *diags_new(Arena *a);
/* Lets the bag drop warnings in files of the standard library. */
void diags_set_sources(DiagBag *b, const SourceMap *m);
/* Sets the number of diagnostics that are kept. Further ones are only counted. */
void diags_set_limit(DiagBag *b, uint32_t limit);
/* Adds a diagnostic and returns it for adding notes and fixes. It never returns NULL: beyond the
   limit (10000 in a run by default), the result is a dummy, and the diagnostic is only counted. A
   second diagnostic with the same code at the same place is dropped. For data files, it is dropped
   only if the message is the same, too. */
#define diag_add(b, code, ...) diag_add_text(b, code, code##_TEXT, __VA_ARGS__)
/* Does the same for a code that is not a constant, so that the C compiler cannot check the
   arguments. */
Diag *diag_add_any(DiagBag *b, DiagCode c, Span at, ...);
/* Used by diag_add, which passes the text of the code so that the C compiler checks the
   arguments. */
Diag *diag_add_text(DiagBag *b, DiagCode c, const char *text, Span at, ...)
    __attribute__((format(printf, 3, 5)));
#define D(name, code, sev, group, text) \
    static const char DIAG_##name##_TEXT[] __attribute__((unused)) = text;
#include "source/diag.def"
#undef D
/* Copies a diagnostic from another bag, with its notes, and gives it the place `at`. Its peers and
   fixes are left out, because they refer to other sources. */
Diag *diag_copy(DiagBag *b, const Diag *from, Span at);
void diag_peer(DiagBag *b, Diag *d, Span at, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
void diag_note(DiagBag *b, Diag *d, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Adds a fix with one edit. diag_fix_also adds further edits to it. `replacement` is copied. */
void diag_fix(DiagBag *b, Diag *d, Applicability a, Span at, const char *replacement,
              const char *label_fmt, ...) __attribute__((format(printf, 6, 7)));
/* Sets the facts of the message as a JSON object, for programs. The text is copied. */
void diag_facts(DiagBag *b, Diag *d, const char *json);
void diag_fix_also(DiagBag *b, Diag *d, Span at, const char *replacement);
/* Whether a lexical or syntax error lies in `at` or on the line where it begins or ends. Errors
   about names, types and flow on such a line are dropped. */
bool diag_near_syntax_error(const DiagBag *b, Span at);
/* Whether a line of the same file that has a syntax error mentions the name: it may be declared
   there. */
bool diag_lost_name(const DiagBag *b, Span at, const char *name);
/* Removes a diagnostic, because a later one explains the error better. */
void diag_withdraw(DiagBag *b, Diag *d);
uint32_t diags_errors(const DiagBag *b);
uint32_t diags_warnings(const DiagBag *b);
/* diags_full tells whether the limit is reached. diags_close has the same effect as reaching it:
   further diagnostics are only counted. */
bool diags_full(const DiagBag *b);
void diags_close(DiagBag *b);
/* The number of diagnostics beyond the limit. */
uint32_t diags_dropped(const DiagBag *b);
/* Returns the diagnostics, sorted by file, offset and order of creation. */
void diags_sorted(DiagBag *b, Diag ***out, uint32_t *count);
/* Applies a -W option: "name" (on), "no-name" (off), "error" (all warnings become errors),
   "error=name", "no-error=name", "all" or "no-all". Returns false if the name is unknown. */
bool diags_set_warning(DiagBag *b, const char *flag);
/* Whether warnings of this code are enabled. */
bool diags_wants(const DiagBag *b, DiagCode c);
/* Returns the n-th name of a warning group, in bytewise order, or NULL past the last. */
const char *diag_group(uint32_t n);

/* Records that the source allows warnings of `group` inside `range`. `at` is the place of this
   permission, for a warning if it turns out to be unused. */
void diags_allow(DiagBag *b, Span range, const char *group, Span at);
/* Removes warnings that the source allows, and reports unused permissions. Call it once, at the
   end. */
void diags_apply_allows(DiagBag *b);

/* Returns the name that is most similar to `name`, or NULL if the edit distance to each exceeds a
   third of its length. */
const char *did_you_mean(const char *name, const char *const *names, uint32_t n);

#endif
