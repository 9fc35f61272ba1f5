/* The part of the C API that checks data. */
#include "driver/api.h"

#include "util/stack.h"
#include "data/data.h"
#include "jit/checker.h"

#include <string.h>

struct DolcValidator {
    Dolc *owner;
    HType *type;
    JitChecker *quick; /* JIT-compiled fast path that recognises most valid input; may be NULL */
    Arena *arena;      /* holds the diagnostics of the last rejected input, or NULL */
    /* a copy of the session of the owning Dolc, with separate sources and diagnostics */
    Session session;
    Diag **diags;
    uint32_t diag_count;
};

static void forget(DolcValidator *v)
{
    arena_free(v->arena);
    v->arena = NULL;
    v->diags = NULL;
    v->diag_count = 0;
}

void api_free_validators(Dolc *d)
{
    for (uint32_t i = 0; i < d->validators.len; i++) {
        forget(d->validators.data[i]);
        jit_checker_free(d->validators.data[i]->quick);
    }
    memset(&d->validators, 0, sizeof d->validators);
}

typedef struct Making {
    Dolc *owner;
    const char *type;
    DolcValidator *made;
} Making;

static void make(void *user)
{
    Making *m = user;
    Dolc *d = m->owner;
    const char *near;
    if (setjmp(d->no_memory))
        return;
    if (!d->build.hir && !build_hir(&d->build, NULL)) {
        d->build.hir = NULL;
        api_sort_diagnostics(d);
        return;
    }
    HType *t = data_type_named(d->build.hir, m->type, &near);
    if (!t)
        return;
    DolcValidator *v = ARENA_NEW(d->session->arena, DolcValidator);
    v->owner = d;
    v->type = t;
    vec_push(d->session->arena, &d->validators, v);
    /* Force the JIT to compile the checker by passing SIZE_MAX as the input size. The real amount
     * of input is not known in advance. */
    v->quick = jit_checker_new(d->build.hir, t, SIZE_MAX);
    m->made = v;
}

DolcValidator *dolc_validator(Dolc *d, const char *type)
{
    Making m = {d, type, NULL};
    if (d->session && d->status == DOLC_OK)
        on_large_stack(make, &m);
    return m.made;
}

typedef struct Validation {
    DolcValidator *validator;
    const char *text;
    size_t length;
    DolcStatus status;
} Validation;

/* Validates the input with the evaluator, and stores the diagnostics. */
static void validate(void *user)
{
    Validation *job = user;
    DolcValidator *v = job->validator;
    Session *s = &v->session;
    if (setjmp(v->owner->no_memory)) {
        forget(v);
        job->status = DOLC_NO_MEMORY;
        return;
    }
    *s = *v->owner->session;
    s->arena = s->sources.arena = v->arena = arena_new(0, api_out_of_memory, v->owner);
    /* The `files` array is shared with the session that `s` was copied from. Set its capacity to
       its length, so that adding a file reallocates the array instead of writing to the shared
       one. */
    s->sources.files.cap = s->sources.files.len;
    s->diags = diags_new(v->arena);
    diags_set_sources(s->diags, &s->sources);
    DataCheck check = {s, v->owner->build.hir, v->type};
    data_check_text(&check, "<data>", job->text, job->length);
    diags_sorted(s->diags, &v->diags, &v->diag_count);
    job->status = diags_errors(s->diags) ? DOLC_ERRORS : DOLC_OK;
}

DolcStatus dolc_validate(DolcValidator *v, const char *json, size_t length)
{
    Validation job = {v, json, length, DOLC_OK};
    forget(v);
    if (!jit_accepts(v->quick, json, length))
        on_large_stack(validate, &job);
    return job.status;
}

size_t dolc_validator_diagnostic_count(const DolcValidator *v)
{
    return v->diag_count;
}

DolcDiagnostic dolc_validator_diagnostic(DolcValidator *v, size_t index)
{
    static const DolcDiagnostic none;
    return index < v->diag_count ? api_diagnostic(&v->session, v->diags[index]) : none;
}

char *dolc_validator_text(DolcValidator *v, const char *format)
{
    return v->diag_count ? api_text(&v->session, format) : NULL;
}
