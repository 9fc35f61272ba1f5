/* Shared by eval and run: an evaluator with its host functions, and the output of results. */
#ifndef DOLC_DRIVER_EVALUATE_H
#define DOLC_DRIVER_EVALUATE_H

#include "driver/pipeline.h"
#include "eval/answers.h"
#include "jit/caller.h"

typedef struct Evaluation {
    Driver *driver;
    EvalOptions options; /* the options that the evaluator was created with */
    Eval *eval;
    JitCaller *caller; /* runs long calls as machine code; may be NULL */
    EvalHost host;
    EvalAnswers *answers;
} Evaluation;

/* Creates the evaluator. Returns false after a usage error, such as a --host value that cannot be
   parsed. Long-running calls are JIT-compiled if `hir` has been through all passes. */
bool evaluation_start(Evaluation *e, Driver *d, HProgram *hir);
/* Enables the JIT for long-running calls when the evaluator's HIR has not been through all passes.
   The callback `finished` supplies the fully optimized program. */
void evaluation_hurry(Evaluation *e, JitProgram *finished, void *user);
void evaluation_end(Evaluation *e);
/* Calls f and prints its result or the trap to d->out, as one line of JSON. Returns the exit
   code. */
int evaluation_call(Evaluation *e, HFunc *f, const EvalValue *args, uint32_t nargs);

/* Prints the last trap. The target-independent part goes to standard output, and the call stack to
   standard error. With --format json, everything is printed as one object. */
void evaluation_trap(Evaluation *e);

#endif
