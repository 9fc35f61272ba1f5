/* Test coverage of functions, branches and constraints. */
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
    VEC(Uncovered) never; /* the items that no test executed, in source order */
} Coverage;

/* Callback for EvalOptions.ran, where `t` is the Tests. Records the span in `t->ran_by`. */
void coverage_note(void *t, const HFunc *f, Span at);
/* Computes the coverage of the requested modules from the recorded spans. */
void coverage_of(const Tests *t, Coverage *out);

#endif
