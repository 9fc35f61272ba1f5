/* Runs long-running calls as JIT-compiled code, on behalf of the evaluator. */
#ifndef DOLC_JIT_CALLER_H
#define DOLC_JIT_CALLER_H

#include "eval/eval.h"

typedef struct JitCaller JitCaller;

/* Returns the program after all passes, or NULL on failure. Its functions must have the same names
   as in the evaluator's program. */
typedef HProgram *JitProgram(void *user);

/* Returns NULL if out of memory. `finished` is called, and code is compiled, only when a call first
   needs it. */
JitCaller *jit_caller_new(JitProgram *finished, void *user);
void jit_caller_free(JitCaller *c); /* accepts NULL */
EvalFast jit_fast(JitCaller *c);    /* returns the argument for eval_attach_jit */

#endif
