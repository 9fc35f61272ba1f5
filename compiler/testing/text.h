/* Writes values and calls as DOL that can stand in a test. */
#ifndef DOLC_TESTING_TEXT_H
#define DOLC_TESTING_TEXT_H

#include "eval/sample.h"

/* Writes a value where its type is known. Names are written without their module. */
void text_value(Out *o, const Sample *s);
/* Returns "+", "-" and the like if the function is an operator of a gene, else NULL. */
const char *text_operator(const HFunc *f);
/* Writes a call: `f(a, b)`, `T::f(a)`, `a.f(b)`, `a - b`. Where `names` has a name, that stands
   instead of the argument; `names` may be NULL. */
void text_call(Out *o, const HFunc *f, const char *const *names, Sample *const *args);
/* Writes the statements of a test that makes the call. Arguments that the function changes get
   names first. */
void text_test(Out *o, const HFunc *f, Sample *const *args);

#endif
