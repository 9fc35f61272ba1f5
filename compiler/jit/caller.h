/* Speeds up the evaluator by JIT-compiling calls that take a long time. */
#ifndef DOLC_JIT_CALLER_H
#define DOLC_JIT_CALLER_H

#include "eval/eval.h"

typedef struct JitCaller JitCaller;

/* Returns the program after all passes, or NULL on failure. Its functions must have the same names
   as in the evaluator's program. */
typedef HProgram *JitProgram(void *user);

/* Creates a JitCaller, or returns NULL if out of memory. Compilation is lazy: the `finished`
   callback is not invoked until a call first needs compiled code. */
JitCaller *jit_caller_new(JitProgram *finished, void *user);
void jit_caller_free(JitCaller *c); /* accepts NULL */
EvalFast jit_fast(JitCaller *c);    /* returns the argument for eval_attach_jit */

#endif
