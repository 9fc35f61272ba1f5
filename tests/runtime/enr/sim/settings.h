/* These functions read the settings and arguments of the simulator's tests. An invalid one ends the
   program, because a test that runs nothing would pass. Include this file after cmocka.h. */
#ifndef TESTS_SIM_SETTINGS_H
#define TESTS_SIM_SETTINGS_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns the integer value of an environment variable, or `usual` if it is not set. */
static inline uint64_t setting(const char *name, uint64_t usual)
{
    const char *text = getenv(name);
    if (!text)
        return usual;
    uint64_t number = strtoull(text, NULL, 10);
    if (number && strlen(text) < 10 && strspn(text, "0123456789") == strlen(text))
        return number;
    fprintf(stderr, "%s is a whole number from 1 to 999999999, not '%s'\n", name, text);
    exit(2);
}

/* Restricts the run to the named test. */
static inline void choose_test(const struct CMUnitTest *tests, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++)
        if (!strcmp(tests[i].name, name)) {
            cmocka_set_test_filter(name);
            return;
        }
    fprintf(stderr, "there is no test '%s'; these exist:\n", name);
    for (size_t i = 0; i < count; i++)
        fprintf(stderr, "  %s\n", tests[i].name);
    exit(2);
}

#endif
