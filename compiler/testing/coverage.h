/* Which functions, branches and constraints the tests run. */
#ifndef DOLC_TESTING_COVERAGE_H
#define DOLC_TESTING_COVERAGE_H

#include "testing/test.h"

typedef enum CoveredKind { COVERED_FUNCTION, COVERED_BRANCH, COVERED_CONSTRAINT } CoveredKind;
enum { COVERED_KINDS = COVERED_CONSTRAINT + 1 };

typedef struct Uncovered {
    CoveredKind kind;
    Span span;
} Uncovered;

typedef struct Coverage {
    uint32_t all[COVERED_KINDS], run[COVERED_KINDS];
    VEC(Uncovered) never; /* what no test runs, by place */
} Coverage;

/* Is called by the evaluator (EvalOptions.ran) with `t`; notes the place in `t->ran_by`. */
void coverage_note(void *t, const HFunc *f, Span at);
/* Compares what has run with the sources of the requested modules. */
void coverage_of(const Tests *t, Coverage *out);

#endif
