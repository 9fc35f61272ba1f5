/* Asks a separate program that speaks SMT-LIB 2 (https://smt-lib.org), such as z3. Nothing that it
   does can end this process, and none of its answers is believed alone: a model is computed again,
   and what it calls impossible should be tried with values. */
#ifndef DOLC_SOLVER_SMT_H
#define DOLC_SOLVER_SMT_H

#include "solver/formula.h"
#include "solver/linear.h"

typedef struct SmtOptions {
    const char *program; /* found through PATH */
    uint64_t steps;      /* z3 counts them as `rlimit` */
    int timeout_ms;      /* milliseconds without any answer, after which the program is ended */
    bool *failed;        /* set if it is missing, or ended without an answer */
} SmtOptions;

/* Like `solve`. For RESULT_UNKNOWN, *why is a text in the arena of the formulas. */
SatResult smt_solve(Formulas *f, const Formula *query, const SmtOptions *o, Model *m,
                    const char **why);

#endif
