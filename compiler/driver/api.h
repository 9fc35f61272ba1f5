/* The definition of Dolc, shared by the files that implement the C API. */
#ifndef DOLC_DRIVER_API_H
#define DOLC_DRIVER_API_H

#include "dolc.h"

#include "driver/pipeline.h"

#include <setjmp.h>

struct Dolc {
    Arena *arena; /* memory for the settings */
    Strings sources, search, warnings;
    const char *stdlib;
    /* file contents set by dolc_set_text; an entry whose text is NULL is read from disk */
    VEC(Overlay) texts;
    volatile int cancel;

    Session *session; /* session of the latest check, or NULL */
    Inputs inputs;
    Build build;
    Diag **diags;
    uint32_t diag_count;
    VEC(DolcValidator *) validators; /* allocated in the session's arena */
    jmp_buf no_memory;
    DolcStatus status;
};

void api_free_validators(Dolc *d);
/* The out-of-memory handler for arenas: jumps to d->no_memory. `user` is the Dolc. */
void api_out_of_memory(void *user, size_t wanted);
void api_sort_diagnostics(Dolc *d);
DolcDiagnostic api_diagnostic(Session *s, const Diag *g);
/* Renders the session's diagnostics in `format` as a malloc'd string. Returns NULL if the format is
   unknown. */
char *api_text(Session *s, const char *format);

#endif
