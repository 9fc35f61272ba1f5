/* dolc test --mutate */
#ifndef DOLC_DRIVER_MUTATE_TESTS_H
#define DOLC_DRIVER_MUTATE_TESTS_H

#include "driver/driver.h"
#include "testing/mutate.h"

/* Runs `dolc test --mutate` and reports a warning for each mutant that the tests do not kill.
   Returns false if fewer mutants are killed than --at-least requires, or after a usage error. */
bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options);

#endif
