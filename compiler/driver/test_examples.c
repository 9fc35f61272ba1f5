#include "driver/test_examples.h"

#include "doc/doc.h"
#include "driver/evaluate.h"
#include "hir/lower.h"

static void add_example(Tests *own, const DocExample *x, HFunc *run, const SourceMap *documented)
{
    SourceFile *f = sources_find((SourceMap *)documented, x->place.lo);
    unsigned line = f ? source_linecol(f, x->place.lo).line : 0;
    Test one = {.kind = TEST_EXAMPLE, .module = x->module, .span = x->place, .run = run};
    one.name = arena_printf(own->session->arena, "example in line %u", line);
    vec_push(own->session->arena, &own->all, one);
}

/* Runs the documentation examples, which form a separate program with its own session, and copies
   the results into `t`. */
static void run_examples(Driver *d, Tests *t, const DocExamples *examples)
{
    Tests own = {.session = examples->session, .program = examples->program};
    own.hir = lower_program(examples->program);
    for (uint32_t i = 0; i < examples->all.len; i++) {
        const DocExample *x = &examples->all.data[i];
        add_example(&own, x, lower_expression(own.hir, own.program, x->run->fun),
                    &t->session->sources);
    }
    Evaluation e;
    if (!evaluation_start(&e, d, own.hir))
        return;
    e.host.effect = NULL;
    for (uint32_t i = 0; i < own.all.len; i++) {
        Test one = own.all.data[i];
        if (!test_is_wanted(t, &one))
            continue;
        test_run(&own, &one, e.eval);
        one.name = arena_strndup(t->session->arena, one.name, strlen(one.name));
        if (one.failure)
            one.failure = diag_copy(t->session->diags, one.failure,
                                    doc_example_place(&examples->all.data[i], one.failure->span));
        vec_push(t->session->arena, &t->all, one);
    }
    evaluation_end(&e);
}

void test_examples(Driver *d, Tests *t)
{
    DocExamples examples = doc_examples(t->session, t->program, d->inputs.search.data);
    if (examples.all.len)
        run_examples(d, t, &examples);
    if (examples.broken)
        out_printf(&d->err,
                   "dolc: note: %u %s of the documentation with errors did not run; "
                   "'dolc doc --check' tells why\n",
                   (unsigned)examples.broken, examples.broken == 1 ? "example" : "examples");
    session_free(examples.session);
}
