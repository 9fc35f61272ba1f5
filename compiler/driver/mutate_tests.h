/* dolc test --mutate */
#ifndef DOLC_DRIVER_MUTATE_TESTS_H
#define DOLC_DRIVER_MUTATE_TESTS_H

#include "driver/driver.h"
#include "testing/mutate.h"

/* Tries as many changes as --mutate says, each in a process of its own, and reports those that
   no test notices. Returns false if fewer are noticed than --at-least demands, or after a usage
   error. */
bool mutate_tests(Driver *d, Tests *t, const EvalOptions *options);

#endif
