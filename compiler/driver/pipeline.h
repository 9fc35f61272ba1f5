/* The stages of a compilation and their results. */
#ifndef DOLC_DRIVER_PIPELINE_H
#define DOLC_DRIVER_PIPELINE_H

#include "driver/driver.h"
#include "hir/lower.h"
#include "prove/prove.h"

typedef struct Build {
    Session *session;
    const Inputs *inputs;
    bool want_refs;          /* whether to fill Program.refs */
    Strings exprs;           /* further expressions to check and lower (eval -e) */
    VEC(SourceUnit *) units; /* the parsed source files */
    Program *program;
    HProgram *hir;
    bool want_tests;  /* whether to lower the tests of the requested modules, too */
    VEC(Def *) tests; /* the tests found; tests[i] is lowered to the function expr_funs[i] */
    VEC(FunInfo *) expr_infos;
    /* one parameterless function for each expression in `exprs` or test in `tests` */
    VEC(HFunc *) expr_funs;
} Build;

Build build_start(Driver *d);
/* Each build function first runs any earlier stages. After errors it returns false, and its results
   may be missing or incomplete. Diagnostics are recorded in the session. */
bool build_parse(Build *b);
bool build_check(Build *b);
/* Evaluates the constants and tests the laws that do not depend on a system's state, reporting
 * failures as errors. Requires a successful build_check. build_hir performs the same checks, so its
 * callers need not call this function. */
bool build_constants(Build *b);
/* Lowers the program to HIR. Calls build_check first, unless that was done before. An input that
   ends in .hir is read as HIR text instead, for tests of passes. `after` is the last pass to run
   ("lower" stops before the first one); NULL runs all passes. */
bool build_hir(Build *b, const char *after);

/* Proves the program after a successful build_check. Returns false after it has reported errors.
   The program is not lowered if the verdicts are cached from an earlier run. */
bool build_proof(Build *b, const ProveOptions *options, Proof *out);

/* allow.c: collects the warning suppressions in the source. A suppression is an attribute
   `#[allow(name, "reason")]` or a comment of the form `dolc:allow(name) reason`. */
void allow_collect(Session *s, SourceUnit *const *units, uint32_t n);

/* timing.c: implements --time-passes. */
void timing_start(Driver *d);
void timing_report(Driver *d);

#endif
