/* The built-in solver. It propagates bounds, splits on disjunctions, and passes the remaining
   conjunction to the simplex solver (linear.h). Nonlinear products and quotients are
   over-approximated by bounds, so RESULT_UNSAT is sound, and a model is re-evaluated before
   RESULT_SAT is returned. Effort is limited in steps, not in time, so results are the same on every
   machine. */
#ifndef DOLC_SOLVER_SOLVE_H
#define DOLC_SOLVER_SOLVE_H

#include "solver/formula.h"
#include "solver/linear.h"

/* Decides whether `query` is satisfiable. On RESULT_SAT the model is stored in *m; the caller must
   set m->arena. `steps` limits the effort: 100,000 steps take about 10 ms. */
SatResult solve(Formulas *f, const Formula *query, uint64_t steps, Model *m);

#endif
