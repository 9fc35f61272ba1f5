/* Evaluates constants and checks laws for `dolc check`. */
#ifndef DOLC_EVAL_CONSTANTS_H
#define DOLC_EVAL_CONSTANTS_H

#include "sema/sema.h"

/* Whether the constants and defaults of the requested modules can be evaluated, and the laws that
   belong to no system hold. Reports any errors. */
bool eval_constants(Program *p);

#endif
