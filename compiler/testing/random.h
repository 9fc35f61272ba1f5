/* `dolc test --emit random`: writes value generators as DOL source, to be compiled for any
   target. */
#ifndef DOLC_TESTING_RANDOM_H
#define DOLC_TESTING_RANDOM_H

#include "eval/eval.h"

/* Writes a module with one generator function per supported gene of the requested modules, and
   returns the number of functions. A gene is supported if its constraints are linear and it
   contains only numbers, Booleans and enumerations without payloads. `reach` is the maximum
   magnitude of a number, unless a constraint requires more. */
uint32_t random_write(Out *o, HProgram *p, Eval *ev, double reach);

#endif
