/* Runs the examples in the documentation as tests. */
#ifndef DOLC_DRIVER_TEST_EXAMPLES_H
#define DOLC_DRIVER_TEST_EXAMPLES_H

#include "driver/driver.h"
#include "testing/test.h"

/* Runs the examples in the program's documentation and appends their results to `t`. */
void test_examples(Driver *d, Tests *t);

#endif
