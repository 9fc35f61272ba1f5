/* A stub host that returns canned results ("answers"), for `dolc eval --host` and tests. Each host
   function, given by its full name ("market.ping") or the last part of it ("ping"), returns a JSON
   value, whatever its arguments are. For "ping[]" the value is a list of answers, which are
   returned one after the other; a call after the last one traps.

     {"now": {"ms": 1000}, "ping[]": [{"Ok": {"ms": 30}}, {"Err": {"TimedOut": "2s"}}]} */
#ifndef DOLC_EVAL_ANSWERS_H
#define DOLC_EVAL_ANSWERS_H

#include "util/json.h"
#include "eval/eval.h"

typedef struct EvalAnswers EvalAnswers;

EvalAnswers *eval_answers_new(Arena *a);
/* Adds one canned result, or a list of results if the name ends in "[]", replacing any earlier
   result for that name. The strings are borrowed, not copied. Returns false and sets *error if the
   JSON is malformed. */
bool eval_answers_add(EvalAnswers *h, const char *name, const char *json, size_t len,
                      JsonError *error);
/* Adds canned results from a JSON object that maps host function names to their results. */
bool eval_answers_text(EvalAnswers *h, const char *json, size_t len, JsonError *error);
/* Stores the next answer for `host` in *result; use it to implement EvalHost.call. Returns false
   and sets *error if no answer is left or the answer has the wrong type. */
bool eval_answers_call(EvalAnswers *h, Eval *ev, const HHost *host, EvalValue *result,
                       const char **error);

#endif
