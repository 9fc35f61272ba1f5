/* Writes formulas in SMT-LIB 2, and runs scripts in the external solver. A script refers to each
   subformula by a name, so that its size is linear in the number of distinct subformulas. */
#ifndef DOLC_SOLVER_SMTLIB_H
#define DOLC_SOLVER_SMTLIB_H

#include "solver/smt.h"
#include "util/out.h"

void smtlib_number(Out *o, Wide v);
/* Writes a reference to `a`. A constant is written as its value. Any other formula is written as
   the name "n<id>", which the script must already have defined. */
void smtlib_name(Out *o, const Formula *a);
/* Writes `(name x y …)`, where x, y, … are the names of the operands of `a`. */
void smtlib_operation(Out *o, const char *name, const Formula *a);
/* Writes the operation that defines `a` in terms of the names of its operands. Writes nothing for a
   variable or an uninterpreted function. */
void smtlib_body(Out *o, const Formula *a);

/* Runs a script that ends with (echo "done"), and returns the solver's output, allocated in the
   script's arena. If the solver does not finish, returns NULL and sets *why and *o->failed. */
const char *smtlib_run(const Out *script, const SmtOptions *o, const char **why);

#endif
