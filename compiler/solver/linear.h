/* Whole numbers that satisfy linear conditions: the simplex method with bounds (Dutertre and de
   Moura, "A Fast Linear-Arithmetic Solver for DPLL(T)", 2006) on exact fractions, then branch and
   bound. */
#ifndef DOLC_SOLVER_LINEAR_H
#define DOLC_SOLVER_LINEAR_H

#include "solver/wide.h"

typedef enum SatResult {
    RESULT_UNSAT, /* nothing satisfies the conditions */
    RESULT_SAT,
    RESULT_UNKNOWN /* the steps were used up, or a number did not fit 128 bits */
} SatResult;

typedef enum RowKind { ROW_LE_ZERO, ROW_EQ_ZERO, ROW_NE_ZERO } RowKind;

/* constant + Σ factors · columns is at most 0, is 0, or is not 0. */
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
    const Wide *low, *high; /* limits of the columns; WIDE_MIN and WIDE_MAX: none */
    uint64_t *steps;        /* how many more may be made */
} Linear;

/* Whether there are fractions that satisfy the rows, without those of kind ROW_NE_ZERO. */
SatResult linear_relaxation_feasible(const Linear *l);
/* Finds whole numbers that satisfy all rows; `values` has room for one for each column. */
SatResult linear_solve(const Linear *l, Wide *values);

#endif
