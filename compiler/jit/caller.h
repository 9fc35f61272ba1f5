/* Runs calls that take the evaluator long as machine code. */
#ifndef DOLC_JIT_CALLER_H
#define DOLC_JIT_CALLER_H

#include "eval/eval.h"

typedef struct JitCaller JitCaller;

/* Returns the program after all passes, with functions of the same names, or NULL. */
typedef HProgram *JitProgram(void *user);

/* Returns NULL if there is no memory. The caller asks for the program and makes machine code when
   it is first needed. */
JitCaller *jit_caller_new(JitProgram *finished, void *user);
void jit_caller_free(JitCaller *c); /* NULL is fine */
EvalFast jit_fast(JitCaller *c);    /* for eval_attach_jit */

#endif
