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

/* An unknown loop invariant, identified by `predicate`, applied to arguments. */
typedef struct HornAtom {
    uint32_t predicate;
    const Formula *cond;
    FormulaVec args; /* integer terms */
} HornAtom;

/* Constrained Horn clauses (Bjørner et al., "Horn Clause Solvers for Program Verification", 2015).
 */
typedef struct HornSystem {
    /* For each predicate, the value of f_fresh_count just before its loop. Terms created before
       that point do not change during the loop, so the invariant may refer to them. */
    VEC(uint32_t) marks;
    VEC(HornAtom) heads; /* one clause per atom: the atom's `cond` implies the atom */
    /* Atoms that are used as assumptions. Formulas cannot contain an atom directly, so they contain
       its `cond` instead, which is a Boolean variable. */
    VEC(HornAtom) uses;
} HornSystem;

/* Whether the external solver finds invariants that satisfy the clauses and make `query` false. */
bool smt_refutes_by_invariants(Formulas *f, const HornSystem *h, const Formula *query,
                               const SmtOptions *o);

#endif
