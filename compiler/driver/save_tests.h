/* Saves failing inputs as regression tests in DOL. */
#ifndef DOLC_DRIVER_SAVE_TESTS_H
#define DOLC_DRIVER_SAVE_TESTS_H

#include "driver/driver.h"

typedef struct SavedTest {
    Span of; /* any span in the file that the test should be appended to */
    const char *name, *body;
} SavedTest;

/* Appends the tests to their files, with the imports that they need. Frees the session, which must
   not be used afterwards. Returns the exit code. */
int save_tests(Driver *d, const SavedTest *all, uint32_t n);

#endif
