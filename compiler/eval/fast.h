#ifndef DOLC_EVAL_FAST_H
#define DOLC_EVAL_FAST_H

#include "eval/interp.h"

/* Runs `f` in the attached faster executor (ev->fast). The arguments are unchanged unless the
   outcome is EVAL_RETURNED. */
EvalOutcome ev_call_fast(Eval *ev, HFunc *f, const EvalValue *args, EvalValue *result);

#endif
