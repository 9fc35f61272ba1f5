/* Evaluates constants and checks laws for `dolc check`. */
#ifndef DOLC_EVAL_CONSTANTS_H
#define DOLC_EVAL_CONSTANTS_H

#include "sema/sema.h"

/* Evaluates the constants and field defaults of the requested modules, and checks the laws declared
   outside any system. Reports errors as diagnostics, and returns true if there are none. */
bool eval_constants(Program *p);

#endif
