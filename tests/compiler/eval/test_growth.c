/* The cost of a change must not grow with the size of the state. Every method of the system in
   tests/compiler/run/growth.dol must take as many steps with many elements as with few. The
   evaluator copies the state before a call; a method that does almost nothing shows the cost of
   that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "eval/eval.h"
#include "hir/lower.h"
#include "syntax/parse.h"

#include <stdlib.h>
#include <string.h>

enum { FEW = 10, MANY = 10000 };

static HProgram *program(Session *s)
{
    const char *srcdir = getenv("srcdir") ? getenv("srcdir") : ".";
    const char *search[] = {arena_printf(s->arena, "%s/stdlib", srcdir), NULL};
    const char *path = arena_printf(s->arena, "%s/tests/compiler/run/growth.dol", srcdir);
    SourceFile *f = session_load(s, path, (Span){0, 0});
    assert_non_null(f);
    SourceUnit *unit = parse_file(s, f);
    HProgram *p = lower_program(sema_check(s, &unit, 1, search, false));
    assert_true(hir_run_passes(p, NULL));
    return p;
}

static uint64_t steps_of(HProgram *p, HFunc *method, uint64_t size)
{
    EvalOptions options = {.by_handle = true};
    Eval *ev = eval_new(p, &options);
    HFunc *make = eval_find(p, "growth.Shop.of");
    EvalValue n = eval_alloc(ev, make->locals.data[0]->type), state, result;
    *n.words = size;
    assert_true(eval_call(ev, make, &n, 1, &state));
    bool refused = strstr(method->name, ".refuse_") != NULL;
    if (eval_call(ev, method, &state, 1, &result) == refused)
        fail_msg("%s with %u: %s", method->name, (unsigned)size, refused ? "no trap" : "a trap");
    uint64_t steps = eval_steps(ev);
    eval_free(ev);
    return steps;
}

static void test_changes(void **state)
{
    (void)state;
    Session *s = session_new();
    HProgram *p = program(s);
    HSystem *shop = p->systems.data[0];
    HFunc *idly = eval_find(p, "growth.Shop.idle");
    uint64_t idle[] = {steps_of(p, idly, FEW), steps_of(p, idly, MANY)};
    uint32_t grown = 0;
    for (uint32_t i = 0; i < shop->methods.len; i++) {
        HFunc *f = shop->methods.data[i];
        if (f->kind != HF_SYSTEM || f->locals.data[0]->kind != HL_REF)
            continue;
        uint64_t few = steps_of(p, f, FEW) - idle[0], many = steps_of(p, f, MANY) - idle[1];
        if (many == few)
            continue;
        print_error("%s: %u steps with %d elements, %u with %d\n", f->name, (unsigned)few, FEW,
                    (unsigned)many, MANY);
        grown++;
    }
    session_free(s);
    assert_int_equal(grown, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_changes)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
