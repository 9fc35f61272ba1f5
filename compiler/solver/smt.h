/* Interface to an external solver that speaks SMT-LIB 2 (https://smt-lib.org), such as z3. The
   solver runs as a child process and is not trusted: this module re-evaluates every model, and
   callers should cross-check an unsat result with concrete tests. */
#ifndef DOLC_SOLVER_SMT_H
#define DOLC_SOLVER_SMT_H

#include "solver/formula.h"
#include "solver/linear.h"

typedef struct SmtOptions {
    const char *program; /* looked up in PATH */
    uint64_t steps;      /* resource limit, passed to z3 as `rlimit` */
    int timeout_ms;      /* the solver is killed after this long without output */
    bool *failed;        /* set if the solver is missing, times out or exits without a result */
} SmtOptions;

/* Like `solve`, but runs the external solver. For RESULT_UNKNOWN, *why is set to an explanation
   that is valid as long as the arena of `f`. */
SatResult smt_solve(Formulas *f, const Formula *query, const SmtOptions *o, Model *m,
                    const char **why);

#endif
