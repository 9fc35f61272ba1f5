/* dolc test --mutate */
#ifndef DOLC_DRIVER_MUTATE_TESTS_H
#define DOLC_DRIVER_MUTATE_TESTS_H

#include "driver/driver.h"
#include "testing/mutate.h"

/* Implements `dolc test --mutate`. Warns about each mutant that survives the tests. Returns false
   after reporting an error, or if --at-least is not met, as when no mutant was tested. */
bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options);

#endif
