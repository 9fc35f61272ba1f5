/* The session is the first parameter of every stage. It owns the memory, names, sources and
   diagnostics, so that no stage needs global variables. */
#ifndef DOLC_SOURCE_SESSION_H
#define DOLC_SOURCE_SESSION_H

#include "util/intern.h"
#include "util/map.h"
#include "util/out.h"
#include "source/diag.h"

typedef struct Limits {
    uint32_t nesting;    /* nesting of expressions, types and blocks, default 5000 */
    uint32_t errors;     /* maximum number of stored diagnostics */
    uint64_t eval_steps; /* evaluation steps, default 100000000 */
    uint32_t eval_depth; /* nested calls during evaluation, default 1000 */
    uint32_t file_size;  /* bytes in one source file, default 512 MiB */
    uint32_t params;     /* parameters of a function, default 255; WebAssembly allows 1000 */
    /* Maximum number of fields in a type, including the fields of nested records. The default is 1
       << 20. */
    uint32_t type_size;
} Limits;

/* In-memory contents of a file (such as an unsaved editor buffer), used instead of the file on
   disk. */
typedef struct Overlay {
    const char *path; /* must match the loaded path exactly */
    const char *text;
    size_t len;
} Overlay;

typedef struct Session {
    Arena *arena;
    Interner *names;
    SourceMap sources;
    DiagBag *diags;
    Limits limits;
    VEC(Overlay) overlays;
    /* The project directories and -I directories. An imported file may be a symbolic link into any
       of them (see confine.h). */
    VEC(const char *) roots;
    Map loaded; /* maps the Sym of a path to its SourceFile */
    /* may be NULL; once *cancel is non-zero, work stops at the next declaration */
    const volatile int *cancel;
    void (*on_stage)(void *user, const char *stage); /* see session_stage; may be NULL */
    void *stage_user;
    bool allow_unfinished; /* compile the placeholder `...` to a trap instead of rejecting it */
    bool check_merges;     /* also derive the functions that check `@crdt` (testing/merges.h) */
    bool verify;           /* run hir_verify after each pass */
} Session;

Session *session_new(void);
/* Creates a session in a caller-supplied arena, which has its own limit and out-of-memory handler.
   The session takes ownership of the arena. */
Session *session_new_in(Arena *a);
void session_free(Session *s);
/* Installs an overlay: later loads of `path` read `text` instead of the file. `text` is copied. */
void session_overlay(Session *s, const char *path, const char *text, size_t len);
bool session_file_exists(const Session *s, const char *path); /* also true for overlays */
/* Reads a file (or its overlay; "-" is stdin) and adds it to the source map. All source files are
   loaded through this function, each only once. On failure, reports an error at `from` (the import
   statement, or an empty span) and returns NULL. */
SourceFile *session_load(Session *s, const char *path, Span from);
/* Marks the start of a compiler stage. With --time-passes, the time from this call to the next one
   is charged to `stage`. */
static inline void session_stage(Session *s, const char *stage)
{
    if (s->on_stage)
        s->on_stage(s->stage_user, stage);
}
static inline bool session_cancelled(const Session *s)
{
    return s->cancel && *s->cancel;
}

#endif
