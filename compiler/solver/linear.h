/* Linear integer arithmetic: the simplex method with bounds on exact rationals (Dutertre and de
   Moura, "A Fast Linear-Arithmetic Solver for DPLL(T)", 2006), followed by branch and bound. */
#ifndef DOLC_SOLVER_LINEAR_H
#define DOLC_SOLVER_LINEAR_H

#include "solver/wide.h"

typedef enum SatResult {
    RESULT_UNSAT, /* no assignment satisfies the constraints */
    RESULT_SAT,
    RESULT_UNKNOWN /* the step budget ran out, or a number overflowed 128 bits */
} SatResult;

typedef enum RowKind { ROW_LE_ZERO, ROW_EQ_ZERO, ROW_NE_ZERO } RowKind;

/* A linear constraint that compares constant + Σ coeffs[i] · columns[i] with zero. */
typedef struct Row {
    RowKind kind;
    uint32_t n;
    const uint32_t *columns;
    const Wide *coeffs;
    Wide constant;
} Row;

typedef struct Linear {
    const Row *const *rows;
    uint32_t nrows, ncolumns;
    const Wide *low, *high; /* bounds of each column; WIDE_MIN, WIDE_MAX: unbounded */
    uint64_t *steps;        /* remaining step budget; the solver decrements it */
} Linear;

/* Decides whether the rows have a rational solution. Rows of kind ROW_NE_ZERO are ignored. On
   RESULT_SAT the solution is rounded down and stored in `values`. */
SatResult linear_relaxation_feasible(const Linear *l, Wide *values);
/* Searches for an integer solution of all rows. On RESULT_SAT it is stored in `values`, which must
   have `ncolumns` elements. */
SatResult linear_solve(const Linear *l, Wide *values);

#endif
