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
    JitCaller *caller; /* JIT that takes over long-running calls; may be NULL */
    EvalHost host;
    EvalAnswers *answers;
} Evaluation;

/* Creates the evaluator. Returns false after a usage error, such as a --host value that cannot be
   parsed. Long-running calls are JIT-compiled if `hir` has been through all passes. */
bool evaluation_start(Evaluation *e, Driver *d, HProgram *hir);
/* Enables the JIT for long-running calls. The JIT needs HIR on which all passes have run, and calls
   finished(user) to get it. */
void evaluation_hurry(Evaluation *e, JitProgram *finished, void *user);
void evaluation_end(Evaluation *e);
/* Calls `f` and writes the outcome, either the result or a trap, to d->out as one line of JSON.
   Returns the exit code. */
int evaluation_call(Evaluation *e, HFunc *f, const EvalValue *args, uint32_t nargs);

/* Reports the evaluator's most recent trap. By default, prints it as JSON to standard output, and
   also as text with a call stack to standard error. With --format json, prints only a JSON object,
   which then includes the call stack. */
void evaluation_trap(Evaluation *e);

#endif
