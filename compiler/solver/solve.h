/* Decides formulas without any other program: limits of numbers are propagated, disjunctions are
   split, and linear.h decides what is left. Products and quotients of unknown numbers are only
   limited, so an answer RESULT_UNSAT is always right, and RESULT_SAT has been computed again with
   the model. The work is limited in steps and not in time, so the answer is the same everywhere. */
#ifndef DOLC_SOLVER_SOLVE_H
#define DOLC_SOLVER_SOLVE_H

#include "solver/formula.h"
#include "solver/linear.h"

/* Whether some values make `goal` true. If so, they are in *m, whose arena must be set. `steps` is
   how much work may be done: some 100,000 take a hundredth of a second. */
SatResult solve(Formulas *f, const Formula *query, uint64_t steps, Model *m);

#endif
