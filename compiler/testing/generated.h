/* What the generated tests of functions and systems share. */
#ifndef DOLC_TESTING_GENERATED_H
#define DOLC_TESTING_GENERATED_H

#include "testing/generator.h"
#include "testing/test.h"

enum { SHRINK_TRIES = 3000 };

/* Returns a generator whose values depend only on the seed and the name of the test. The caller
   frees its arena. */
ValueGenerator generator_for_test(const Tests *t, const Test *one, Eval *ev);
/* Whether the function is exported, pure, and takes arguments that can be made. */
bool generated_applies(const HFunc *f);
/* Whether a trap in an outermost call with valid arguments is a fault of the program. */
bool generated_is_failure(const EvalTrap *t);

/* Both make an evaluator of their own. */
void generated_function(Tests *t, Test *one);
void generated_system(Tests *t, Test *one);

#endif
