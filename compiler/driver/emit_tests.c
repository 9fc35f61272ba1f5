#include "driver/emit_tests.h"

#include "driver/conformance.h"
#include "driver/output.h"
#include "driver/templates.h"
#include "emit/c/c.h"
#include "fmt/fmt.h"
#include "testing/generated.h"
#include "testing/random.h"
#include "util/fs.h"

#include <string.h>

static void add_string(Out *o, const char *text)
{
    if (text)
        c_literal(o, text, strlen(text));
    else
        out_str(o, "NULL");
}

/* The lines that a test occupies. `file` is a base name, as in the location of a trap. */
typedef struct Extent {
    const char *file;
    uint32_t first, last;
} Extent;

static Extent extent_of(Driver *d, const HFunc *test)
{
    Span at = test->span;
    for (uint32_t i = 0; i < test->body.stmts.len; i++)
        if (test->body.stmts.data[i]->span.hi > at.hi)
            at.hi = test->body.stmts.data[i]->span.hi;
    SourceFile *f = sources_find(&d->session->sources, at.lo);
    return f ? (Extent){fs_name(f->path), source_linecol(f, at.lo).line,
                        source_linecol(f, at.hi).line}
             : (Extent){"", 0, 0};
}

static void add_row(Out *o, const char *function, const char *title, const char *fails, Extent at)
{
    out_str(o, "    {");
    add_string(o, function);
    out_str(o, ", ");
    add_string(o, title);
    out_str(o, ", ");
    add_string(o, fails);
    out_str(o, ", ");
    add_string(o, at.file);
    out_printf(o, ", %u, %u},\n", (unsigned)at.first, (unsigned)at.last);
}

static bool has_host_results(const Test *one)
{
    for (uint32_t i = 0; one->attrs && i < one->attrs->len; i++) {
        const Attr *a = &one->attrs->data[i];
        if (a->name.sym && strcmp(a->name.sym->text, "host") == 0)
            return true;
    }
    return false;
}

/* Adds the hand-written tests to the program, as functions of the module `tests`. A test with
   `#[host]` attributes gets no function, because only the evaluator can supply those results. */
static uint32_t add_written(Driver *d, Build *b, Out *o)
{
    Tests t = {.session = d->session,
               .program = b->program,
               .hir = b->hir,
               .filter = opt_value(&d->options, OPT_FILTER, "")};
    output_name(b, "tests", "t");
    tests_collect(&t, b->tests.data, b->expr_funs.data, b->tests.len);
    uint32_t n = 0;
    for (uint32_t i = 0; i < t.all.len; i++) {
        const Test *one = &t.all.data[i];
        if (one->kind != TEST_WRITTEN)
            continue;
        const char *title = arena_printf(d->session->arena, "%s: %s", one->module, one->name);
        add_row(o, has_host_results(one) ? NULL : one->run->name, title, one->fails,
                extent_of(d, one->run));
        n++;
    }
    return n;
}

static uint32_t add_functions(Driver *d, const Build *b, Out *o)
{
    Tests t = {.session = d->session,
               .program = b->program,
               .hir = b->hir,
               .cases = 1,
               .filter = opt_value(&d->options, OPT_FILTER, "")};
    uint32_t n = 0;
    tests_collect(&t, NULL, NULL, 0);
    for (uint32_t i = 0; i < t.all.len; i++)
        if (t.all.data[i].kind == TEST_FUNCTION && t.all.data[i].status != TEST_SKIPPED &&
            !(t.all.data[i].run->effects & (HEFF_HOST | HEFF_EMITS))) { /* the fuzzer has no host */
            add_row(o, t.all.data[i].run->name, t.all.data[i].name, NULL, (Extent){0});
            n++;
        }
    return n;
}

/* Implements `--emit random`: writes DOL functions that generate random valid values. */
static int emit_random(Driver *d)
{
    Build b = build_start(d);
    EmitFiles files = {0};
    EvalOptions limits = {.steps = 1000000};
    uint64_t reach = 1000000;
    Out text = {.arena = d->session->arena}, out = {.arena = d->session->arena};
    if (!driver_number(d, OPT_REACH, UINT64_MAX, &reach))
        return EXIT_USAGE;
    if (!driver_prepare(d) || !build_hir(&b, "lower"))
        return driver_report(d);
    Eval *ev = eval_new(b.hir, &limits);
    uint32_t n = random_write(&text, b.hir, ev, (double)reach);
    eval_free(ev);
    if (!n)
        return driver_error(d, "no gene has only numbers and linear constraints");
    SourceFile *f = sources_add(&d->session->sources, "<random values>", text.data, text.len);
    if (!f || !fmt_source(d->session, f, &out))
        return driver_report(d);
    vec_push(d->session->arena, &files, ((EmitFile){"random_values.dol", out.data, out.len}));
    int code = driver_report(d);
    return code == EXIT_FINE ? output_files(d, opt_value(&d->options, OPT_OUTPUT, "."), &files)
                             : code;
}

int emit_tests(Driver *d)
{
    const char *what = opt_value(&d->options, OPT_EMIT, "");
    bool fuzz = strcmp(what, "libfuzzer") == 0;
    if (strcmp(what, "random") == 0)
        return emit_random(d);
    if (strcmp(what, "traces") == 0 || strncmp(what, "traces,", strlen("traces,")) == 0)
        return conformance_emit(d, strchr(what, ',') ? strchr(what, ',') + 1 : NULL);
    Build b = build_start(d);
    EmitFiles files = {0};
    if (!fuzz && strcmp(what, "cmocka") != 0)
        return driver_error(d, "test --emit takes cmocka, libfuzzer, random or traces, not '%s'",
                            what);
    b.want_tests = !fuzz;
    if (!driver_prepare(d) || !build_hir(&b, NULL))
        return driver_report(d);
    Out o = {.arena = d->session->arena};
    out_str(&o, "\ntypedef struct Test {\n    const char *function, *title;\n"
                "    const char *fails; /* the text of the trap that it must end with, or NULL */\n"
                "    const char *file;\n    unsigned long first_line, last_line;\n"
                "} Test;\n"
                "static const Test tests[] = {\n");
    uint32_t n = fuzz ? add_functions(d, &b, &o) : add_written(d, &b, &o);
    if (!n)
        return driver_error(d, fuzz ? "there is no pure function to call" : "there is no test");
    out_printf(&o, "};\nenum { TESTS = %u };\n", (unsigned)n);
    out_bytes(&o, (const char *)(fuzz ? template_libfuzzer : template_cmocka),
              fuzz ? sizeof template_libfuzzer : sizeof template_cmocka);
    EmitOptions options = {.with_main = true, .program = o.data};
    bool good = emit_find("c")->emit(b.hir, &options, &files);
    int code = driver_report(d);
    return good && code == EXIT_FINE
               ? output_files(d, opt_value(&d->options, OPT_OUTPUT, "."), &files)
               : code;
}
