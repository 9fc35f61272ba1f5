/* Writes the results of tests: as plain text, as TAP 14, and as JUnit XML. */
#ifndef DOLC_DRIVER_RENDER_TESTS_H
#define DOLC_DRIVER_RENDER_TESTS_H

#include "driver/driver.h"
#include "testing/test.h"

/* Writes the results in the format of --format, and all diagnostics. Returns the exit code: 1 if a
   test failed. */
int render_tests(Driver *d, const Tests *t);

/* Writes the coverage report: what the tests executed and what they missed. */
void render_coverage(Driver *d, const Tests *t);

#endif
