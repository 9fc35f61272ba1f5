/* Relevance filtering for the built-in solver (Meng and Paulson, "Lightweight Relevance Filtering
   for Machine-Generated Resolution Problems", 2009). Most conjuncts of a long path condition have
   nothing to do with the goal, and the solver would waste its steps on splitting their
   disjunctions. */
#ifndef DOLC_SOLVER_SLICE_H
#define DOLC_SOLVER_SLICE_H

#include "solver/solve.h"

/* Like `solve`, but first tries to refute small subsets of the conjuncts of `query`. The first
   subset holds the conjuncts that share a variable with `goal`. Each later attempt adds the
   conjuncts that share a variable with the previous subset. Every attempt may take up to `steps`
   steps. `goal` only guides the selection, and should be implied by `query`. */
SatResult solve_by_slices(Formulas *f, const Formula *query, const Formula *goal, uint64_t steps,
                          Model *m);

#endif
