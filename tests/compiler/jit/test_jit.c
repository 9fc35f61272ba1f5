/* Tests code in the memory of this process: whether it accepts the right values, stops after the
   steps that the session allows, and is never in memory that can be written as well as executed. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hir/lower.h"
#include "jit/checker.h"
#include "syntax/parse.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char text[] = "module a @ 1.0.0\n\n"
                           "pub gene Range {\n"
                           "    has low: UInt32\n"
                           "    has high: UInt32\n"
                           "    has name: String where name.len() > 1\n"
                           "    has notes: List<String> = []\n"
                           "    constraint ordered { this.low <= this.high }\n"
                           "    constraint small { this.low + this.high < 100 }\n"
                           "}\n\n"
                           "pub fun count(n: UInt64) -> UInt64 {\n"
                           "    mut i = 0\n"
                           "    while i < n {\n"
                           "        i += if i % 3 == 2 { 2 } else { 1 }\n"
                           "    }\n"
                           "    i\n"
                           "}\n\n"
                           "pub gene Slow {\n"
                           "    has n: UInt64\n"
                           "    constraint counted { count(this.n) >= this.n }\n"
                           "}\n";

static JitChecker *checker(Session *s, const char *type)
{
    const char *srcdir = getenv("srcdir") ? getenv("srcdir") : ".";
    const char *search[] = {arena_printf(s->arena, "%s/stdlib", srcdir), NULL};
    SourceFile *f = sources_add(&s->sources, "a.dol", text, sizeof text - 1);
    SourceUnit *unit = parse_file(s, f);
    HProgram *p = lower_program(sema_check(s, &unit, 1, search, false));
    HType *wanted = NULL;
    assert_int_equal(diags_errors(s->diags), 0);
    assert_true(hir_run_passes(p, NULL));
    for (uint32_t i = 0; i < p->types.len; i++)
        if (strcmp(p->types.data[i]->name, type) == 0)
            wanted = p->types.data[i];
    assert_non_null(wanted);
    JitChecker *c = jit_checker_new(p, wanted, JIT_MIN_INPUT_BYTES);
#ifdef HAVE_LLVM
    assert_non_null(c);
#else
    assert_null(c);
#endif
    return c;
}

static bool accepts(JitChecker *c, const char *json)
{
    return jit_accepts(c, json, strlen(json));
}

static void only_valid_values_are_accepted(void **state)
{
    static const char *const wrong[] = {
        "{\"low\":3,\"high\":2,\"name\":\"ab\"}",                   /* not ordered */
        "{\"low\":60,\"high\":70,\"name\":\"ab\"}",                 /* not small */
        "{\"low\":4294967295,\"high\":4294967295,\"name\":\"ab\"}", /* the sum traps */
        "{\"low\":1,\"high\":2,\"name\":\"a\"}",
        "{\"low\":1,\"high\":2}",
        "{\"low\":1,\"high\":2,\"name\":\"ab\",\"x\":1}",
        "{\"low\":1,\"high\":2,\"name\":\"ab\"} {}",
        "",
    };
    (void)state;
    Session *s = session_new();
    JitChecker *c = checker(s, "a.Range");
    for (int round = 0; round < 3; round++) {
        assert_int_equal(accepts(c, "{\"low\":1,\"high\":2,\"name\":\"ab\"}"), c != NULL);
        assert_int_equal(accepts(c, " {\"name\":\"\\u00e9\",\n\"high\":99, \"low\":0}"), c != NULL);
        for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
            assert_false(accepts(c, wrong[i]));
    }
    jit_checker_free(c);
    session_free(s);
}

static void loops_are_counted(void **state)
{
    (void)state;
    Session *s = session_new();
    s->limits.eval_steps = 10000;
    JitChecker *c = checker(s, "a.Slow");
    for (int round = 0; round < 3; round++) {
        assert_int_equal(accepts(c, "{\"n\":9000}"), c != NULL);
        assert_false(accepts(c, "{\"n\":1000000000000000000}"));
    }
    jit_checker_free(c);
    session_free(s);
}

static void no_memory_is_writable_and_executable(void **state)
{
    (void)state;
    Session *s = session_new();
    JitChecker *c = checker(s, "a.Range");
    FILE *maps = fopen("/proc/self/maps", "r");
    char line[512];
    while (maps && fgets(line, sizeof line, maps))
        assert_null(strstr(line, " rwx"));
    if (maps)
        fclose(maps);
    jit_checker_free(c);
    session_free(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_valid_values_are_accepted),
        cmocka_unit_test(loops_are_counted),
        cmocka_unit_test(no_memory_is_writable_and_executable),
    };
    return cmocka_run_group_tests_name("jit", tests, NULL, NULL);
}
