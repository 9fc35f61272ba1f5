/* Generators in DOL: functions that make random valid values in compiled code, on every target. */
#ifndef DOLC_TESTING_RANDOM_H
#define DOLC_TESTING_RANDOM_H

#include "eval/eval.h"

/* Writes a module with a function for each gene of the requested modules that consists of numbers,
   truth values and cases without payload, and whose constraints are linear. `reach` is the greatest
   number, unless a constraint wants a greater one. Returns the number of functions. */
uint32_t random_write(Out *o, HProgram *p, Eval *ev, double reach);

#endif
