/* Prints values and calls as DOL source that can be pasted into a test. */
#ifndef DOLC_TESTING_TEXT_H
#define DOLC_TESTING_TEXT_H

#include "eval/sample.h"

/* Prints a value for a context in which its type is known. Type names are not qualified. */
void text_value(Out *o, const Sample *s);
/* Returns the symbol, such as "+", if `f` implements an operator of a gene; otherwise NULL. */
const char *text_operator(const HFunc *f);
/* Prints a call as `f(a, b)`, `T::f(a)`, `a.f(b)` or `a - b`. `names` may be NULL. If names[i] is
   set, it is printed in place of the value of argument i. */
void text_call(Out *o, const HFunc *f, const char *const *names, Sample *const *args);
/* Prints the body of a test that makes the call. `mut` arguments are first bound to variables. */
void text_test(Out *o, const HFunc *f, Sample *const *args);

#endif
