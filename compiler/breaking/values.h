/* Values of expressions that depend only on literals, constants and functions. */
#ifndef DOLC_BREAKING_VALUES_H
#define DOLC_BREAKING_VALUES_H

#include "breaking/term.h"
#include "sema/sema.h"

typedef struct Values Values; /* a cache of evaluated expressions, in the session's arena */
Values *values_new(Program *p, Terms *terms);

/* Evaluates `e` and returns the term that a literal with the same value would have. Returns NULL if
   `e` is not a constant expression, or traps. */
const Term *closed_value(Values *v, Expr *e);

#endif
