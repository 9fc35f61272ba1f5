/* dolc test --emit: tests as C programs. */
#ifndef DOLC_DRIVER_EMIT_TESTS_H
#define DOLC_DRIVER_EMIT_TESTS_H

#include "driver/driver.h"

/* Implements `dolc test --emit`. For cmocka and libfuzzer, compiles the program to C with a main.c
   that runs the hand-written tests or fuzzes the pure functions. For random, writes DOL functions
   that generate random values. For traces, see conformance.h. Returns the exit code. */
int emit_tests(Driver *d);

#endif
