/* Runs the tests of a program: `test "…" { … }` blocks, laws without parameters, and generated
   calls of functions and methods. A failure becomes a diagnostic (E088x), with the values in its
   notes. */
#ifndef DOLC_TESTING_TEST_H
#define DOLC_TESTING_TEST_H

#include "eval/eval.h"
#include "sema/sema.h"

typedef enum TestKind {
    TEST_WRITTEN,  /* test "…" { … } */
    TEST_PROSE,    /* a test in words, which cannot run */
    TEST_LAW,      /* a law of a top-level constraint */
    TEST_EXAMPLE,  /* an example in the documentation */
    TEST_FUNCTION, /* a pure function, with generated arguments */
    TEST_SYSTEM    /* a system, with generated sequences of calls */
} TestKind;

typedef enum TestStatus { TEST_PENDING, TEST_PASSED, TEST_FAILED, TEST_SKIPPED } TestStatus;

typedef struct Test {
    TestKind kind;
    const char *module, *name; /* together they name the test */
    Span span;                 /* of its name */
    HFunc *run;                /* TEST_WRITTEN, TEST_EXAMPLE: without parameters; TEST_FUNCTION */
    const HLaw *law;           /* TEST_LAW */
    const HSystem *system;     /* TEST_SYSTEM */
    const char *fails;         /* the test must end with a trap that has this text, which is "" for
                                  `#[fails]`; or NULL */
    TestStatus status;
    const char *why;   /* TEST_SKIPPED: the reason */
    Diag *failure;     /* TEST_FAILED */
    const char *found; /* the call that fails, as DOL, if it was generated */
} Test;

typedef struct Tests {
    Session *session;
    Program *program;
    HProgram *hir;
    void (*ran)(void *user, const HFunc *f, Span at); /* see EvalOptions; or NULL */
    Map *ran_by; /* what has run: functions (mutate.c), or places (coverage.c) */
    const char *filter;
    uint64_t seed;  /* of generated values */
    uint32_t cases; /* generated calls of each function and system; 0: none */
    double reach;   /* greatest generated number, where constraints allow it */
    VEC(Test) all;  /* in source order */
} Tests;

/* Adds the tests of the requested modules that are wanted. `runs` are the lowered functions of
   the tests with a body, in the order of `written` (both may be empty). */
void tests_collect(Tests *t, Def *const *written, HFunc *const *runs, uint32_t n);
/* Whether the module and name of a test, as "module: name", contain the text of `t->filter`. */
bool test_is_wanted(const Tests *t, const Test *one);
/* Says what a trap means: "the result does not fit its type". */
const char *test_trap_text(const Tests *t, const EvalTrap *trap);
/* Adds the operands and violations of a trap to an error. */
void test_notes(Session *s, Diag *d, const EvalTrap *trap);
/* Runs one test and sets its status. `ev` must evaluate `t->hir`. */
void test_run(Tests *t, Test *one, Eval *ev);

#endif
