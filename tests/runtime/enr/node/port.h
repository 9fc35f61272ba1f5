/* The ports on which a test may listen. */
#ifndef TESTS_PORT_H
#define TESTS_PORT_H

#include <stdlib.h>

/* Returns the first of 100 ports, which the runner of the tests assigns. Outside the runner, the
   ports are fixed. */
static inline unsigned first_port(void)
{
    const char *given = getenv("DOLC_TEST_PORT");
    return given ? (unsigned)atoi(given) : 9900;
}

#endif
