/* Runs a query on the built-in or the external solver, each with its budget. */
#include "prove/inner.h"

#include <string.h>

enum { BUILT_IN_STEPS = 200000, SOLVER_TIMEOUT_MS = 30000, MAX_FAILURES = 3 };
/* Resource limits for z3, which needs a few tenths of a second per million steps. The lower limit
   applies to large functions, to unrolled loops, and after z3 has given up once on the current
   function. */
enum { MANY_STEPS = 2000000, FEW_STEPS = 300000 };

static const char NEEDS_SOLVER[] = "this needs an SMT solver such as z3";

SatResult solve_builtin(Prover *p, SymExec *ex, const Formula *given, const Formula *goal, Model *m,
                        const char **why)
{
    *m = (Model){.arena = ex->syms.arena};
    *why = NEEDS_SOLVER;
    return symex_solve(ex, given, goal, p->is_large ? BUILT_IN_STEPS / 8 : BUILT_IN_STEPS, m);
}

/* Returns options whose `program` is NULL if no external solver is to be used. */
static SmtOptions options_of(Prover *p, bool few_steps)
{
    const char *program = p->options->solver ? p->options->solver : "z3";
    p->is_incomplete = p->is_incomplete || !*program;
    return (SmtOptions){*program ? program : NULL, few_steps ? FEW_STEPS : MANY_STEPS,
                        SOLVER_TIMEOUT_MS, &p->is_incomplete};
}

SatResult solve_external(Prover *p, SymExec *ex, const Formula *given, const Formula *goal,
                         Model *m, const char **why)
{
    const SmtOptions options =
        options_of(p, p->is_large || p->solver_failures || ex->strategy.unroll);
    *m = (Model){.arena = ex->syms.arena};
    *why = NEEDS_SOLVER;
    if (!options.program)
        return RESULT_UNKNOWN;
    *why = "the function is too hard: the solver gave up on several of its other properties";
    if (p->solver_failures >= MAX_FAILURES)
        return RESULT_UNKNOWN;
    const Formula *query = symex_instantiate(ex, f_and(ex->syms.f, given, goal), false);
    SatResult a = smt_solve(ex->syms.f, query, &options, m, why);
    *why = arena_strndup(p->arena, *why, strlen(*why)); /* it must outlive the formula arena */
    p->solver_failures += a == RESULT_UNKNOWN;
    p->by_solver = p->by_solver || a == RESULT_UNSAT;
    return a;
}

SatResult solve_with_both(Prover *p, SymExec *ex, const Formula *given, const Formula *goal,
                          Model *m)
{
    const char *why;
    SatResult a = solve_builtin(p, ex, given, goal, m, &why);
    return a == RESULT_UNKNOWN ? solve_external(p, ex, given, goal, m, &why) : a;
}

bool solve_on_path(Prover *p, SymExec *ex, const Formula *goal)
{
    Model m;
    return solve_with_both(p, ex, ex->state.path_cond, goal, &m) == RESULT_UNSAT;
}

bool solve_with_invariants(Prover *p, SymExec *ex, const Formula *query)
{
    const SmtOptions options = options_of(p, false);
    if (!options.program || !ex->horn.marks.len || p->solver_failures >= MAX_FAILURES)
        return false;
    bool found = smt_refutes_by_invariants(ex->syms.f, &ex->horn,
                                           symex_instantiate(ex, query, false), &options);
    p->solver_failures += !found;
    p->by_solver = p->by_solver || found;
    return found;
}
