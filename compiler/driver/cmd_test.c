#include "driver/emit_tests.h"
#include "driver/evaluate.h"
#include "driver/mutate_tests.h"
#include "driver/progress.h"
#include "driver/render_tests.h"
#include "driver/save_tests.h"
#include "driver/test_examples.h"

#include "util/fs.h"
#include "hir/passes.h"
#include "testing/coverage.h"

#include <stdio.h>
#include <time.h>

static void run_all(Tests *t, Eval *ev)
{
    bool shown = progress_is_visible() && t->all.len > 1;
    for (uint32_t i = 0; i < t->all.len; i++) {
        test_run(t, &t->all.data[i], ev);
        if (shown)
            progress_show(i + 1, t->all.len, "");
    }
    if (shown)
        progress_clear();
}

/* Lowers the program and its tests a second time for the JIT, which needs all HIR passes to have
   run. The evaluator's HIR cannot be reused: it is left unoptimized, because the passes remove
   source locations that test reports need. */
static HProgram *finished(void *user)
{
    const Build *b = user;
    Build again = {.session = b->session, .inputs = b->inputs, .program = b->program};
    DiagBag *shown = b->session->diags;
    again.expr_infos.data = b->expr_infos.data;
    again.expr_infos.len = b->expr_infos.len;
    b->session->diags = diags_new(b->session->arena);
    bool good = build_hir(&again, NULL);
    b->session->diags = shown;
    return good ? again.hir : NULL;
}

/* Saves each randomly generated call that failed as a regression test. */
static int save_failures(Driver *d, const Tests *t)
{
    Arena *a = t->session->arena;
    VEC(SavedTest) found = {0};
    for (uint32_t i = 0; i < t->all.len; i++) {
        const Test *one = &t->all.data[i];
        const char *why = one->found ? strchr(one->failure->message, ':') : NULL;
        const SavedTest test = {one->span, arena_printf(a, "%s%s", one->name, why ? why : ""),
                                one->found};
        if (one->found)
            vec_push(a, &found, test);
    }
    return save_tests(d, found.data, found.len);
}

static int run_tests(Driver *d)
{
    Build b = build_start(d);
    Evaluation e;
    b.want_tests = true;
    d->session->check_merges = true;
    timing_start(d);
    if (!driver_prepare(d) || !build_hir(&b, "lower"))
        return driver_report(d);
    /* Run the passes that let laws be checked incrementally. Skip them for --mutate, because
       mutations must be applied to HIR that still mirrors the source. */
    if (!opt_given(&d->options, OPT_MUTATE) && !(pass_effects(b.hir) && pass_parts(b.hir)))
        return driver_report(d);
    if (!evaluation_start(&e, d, b.hir))
        return EXIT_USAGE;
    evaluation_hurry(&e, finished, &b);
    e.host.effect = NULL; /* tests must not have side effects */
    session_stage(d->session, "test");
    uint64_t cases = 300, seed = 1, reach = 1000000;
    if (!driver_number(d, OPT_CASES, 100000000, &cases) ||
        !driver_number(d, OPT_SEED, UINT64_MAX, &seed) ||
        !driver_number(d, OPT_REACH, UINT64_MAX, &reach))
        return EXIT_USAGE;
    Tests t = {.session = d->session,
               .program = b.program,
               .hir = b.hir,
               .answers = &e.answers,
               .solve = prove_value,
               .filter = opt_value(&d->options, OPT_FILTER, ""),
               .seed = seed,
               .cases = opt_given(&d->options, OPT_WRITTEN) ? 0 : (uint32_t)cases,
               .reach = (double)reach};
    Map ran = {0};
    if (opt_given(&d->options, OPT_COVERAGE)) {
        t.ran = coverage_note;
        t.ran_by = &ran;
    }
    tests_collect(&t, b.tests.data, b.expr_funs.data, b.tests.len);
    if (t.ran)
        eval_watch(e.eval, t.ran, &t);
    run_all(&t, e.eval);
    if (t.ran)
        render_coverage(d, &t);
    t.ran = NULL;
    bool weak = opt_given(&d->options, OPT_MUTATE) && !mutate_tests(d, &t, &e.options);
    evaluation_end(&e);
    test_examples(d, &t);
    int code = render_tests(d, &t);
    if (weak && code == EXIT_FINE)
        code = EXIT_INPUT;
    timing_report(d);
    if (opt_given(&d->options, OPT_SAVE) && save_failures(d, &t) != EXIT_FINE)
        code = EXIT_USAGE;
    return code;
}

/* ---- --watch ---- */

/* Returns a number that changes when a source file is added, removed or written. */
static uint64_t fingerprint(const Driver *d)
{
    Session *s = session_new();
    Inputs in;
    uint64_t sum = inputs_collect(s, &d->options, &in);
    for (uint32_t i = 0; i < d->options.given[OPT_INCLUDE].values.len; i++) {
        char **paths;
        uint32_t n = 0;
        fs_find(s->arena, d->options.given[OPT_INCLUDE].values.data[i], ".dol", &paths, &n);
        for (uint32_t j = 0; j < n; j++)
            vec_push(s->arena, &in.files, paths[j]);
    }
    for (uint32_t i = 0; i < in.files.len; i++)
        sum = sum * 31 + fs_version(in.files.data[i]);
    session_free(s);
    return sum;
}

/* Runs the tests in a new session after each change to the sources, until it is interrupted. */
static _Noreturn void watch(const Driver *d)
{
    const struct timespec pause = {0, 200000000};
    for (;;) {
        uint64_t before = fingerprint(d);
        Driver run = {
            .arena = arena_new(0, NULL, NULL), .session = session_new(), .options = d->options};
        driver_flush(&run, run_tests(&run));
        session_free(run.session);
        arena_free(run.arena);
        fputs("waiting for changes\n", stderr);
        while (fingerprint(d) == before)
            nanosleep(&pause, NULL);
    }
}

int cmd_TEST(Driver *d)
{
    if (opt_given(&d->options, OPT_EMIT))
        return emit_tests(d);
    if (opt_given(&d->options, OPT_WATCH))
        watch(d);
    return run_tests(d);
}
