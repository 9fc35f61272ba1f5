/* Runs a query on the built-in or the external solver, each with its budget. */
#include "prove/inner.h"

#include "solver/smt.h"

enum { BUILT_IN_STEPS = 200000, SOLVER_TIMEOUT_MS = 30000, MAX_FAILURES = 3 };
/* Resource limits for z3, which needs a few tenths of a second per million steps. The lower limit
   applies to unrolled loops, and after z3 has given up once on the current function. */
enum { MANY_STEPS = 2000000, FEW_STEPS = 300000 };

SatResult solve_builtin(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why)
{
    (void)p;
    *m = (Model){.arena = ex->syms.arena};
    *why = "this needs an SMT solver such as z3";
    return solve(ex->syms.f, f, BUILT_IN_STEPS, m);
}

SatResult solve_external(Prover *p, SymExec *ex, const Formula *f, Model *m, const char **why)
{
    const char *program = p->options->solver ? p->options->solver : "z3";
    const uint64_t steps = p->solver_failures || ex->unroll ? FEW_STEPS : MANY_STEPS;
    const SmtOptions options = {program, steps, SOLVER_TIMEOUT_MS, &p->solver_unavailable};
    *m = (Model){.arena = ex->syms.arena};
    *why = "this needs an SMT solver such as z3";
    if (!*program) {
        p->solver_unavailable = true;
        return RESULT_UNKNOWN;
    }
    *why = "the function is too hard: the solver gave up on several of its other properties";
    if (p->solver_failures >= MAX_FAILURES)
        return RESULT_UNKNOWN;
    SatResult a = smt_solve(ex->syms.f, f, &options, m, why);
    *why = arena_strndup(p->arena, *why, strlen(*why)); /* it must outlive the formula arena */
    p->solver_failures += a == RESULT_UNKNOWN;
    p->by_solver = p->by_solver || a == RESULT_UNSAT;
    return a;
}
