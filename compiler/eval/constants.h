/* Evaluates constants and checks laws for `dolc check`. */
#ifndef DOLC_EVAL_CONSTANTS_H
#define DOLC_EVAL_CONSTANTS_H

#include "sema/sema.h"

/* Whether the constants and defaults of the requested modules can be computed, and the laws that
   need no system hold. Reports what is wrong. */
bool eval_constants(Program *p);

#endif
