/* dolc test --mutate */
#ifndef DOLC_DRIVER_MUTATE_TESTS_H
#define DOLC_DRIVER_MUTATE_TESTS_H

#include "driver/driver.h"
#include "testing/mutate.h"

/* Implements `dolc test --mutate`. Warns about each mutant that survives the tests. Returns false
   after a usage error, or if the tests kill fewer mutants than --at-least requires. */
bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options);

#endif
