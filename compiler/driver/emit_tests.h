/* dolc test --emit: tests as C programs. */
#ifndef DOLC_DRIVER_EMIT_TESTS_H
#define DOLC_DRIVER_EMIT_TESTS_H

#include "driver/driver.h"

/* Writes the program as C, with a main.c that runs the hand-written tests under cmocka, or that
   calls its pure functions under libFuzzer. Returns the exit code. */
int emit_tests(Driver *d);

/* The main programs in templates/. Each is written after a generated table of the functions that it
   calls. */
typedef enum Template { TEMPLATE_CMOCKA, TEMPLATE_LIBFUZZER, TEMPLATE_REPLAY } Template;
void template_write(Out *o, Template t);

#endif
