/* Finds the lists that a loop traverses sequentially. */
#ifndef DOLC_HIR_RUNS_H
#define DOLC_HIR_RUNS_H

#include "hir/hir.h"

typedef VEC(HExpr *) HRuns;
/* Returns the lists, sets and maps that a RANGE loop indexes with its counter and does not mutate.
   Each is a variable or a part of one, so it is safe to re-evaluate. */
HRuns hir_runs(HProgram *p, HFunc *f, HStmt *range);
/* Returns the index of `list` in `runs`, or -1. */
int hir_find_run(const HRuns *runs, const HExpr *list);

#endif
