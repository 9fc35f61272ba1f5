/* Changes the program in small ways and looks whether a test notices: a condition that no test
   needs may as well be wrong. */
#ifndef DOLC_TESTING_MUTATE_H
#define DOLC_TESTING_MUTATE_H

#include "testing/mutations.h"
#include "testing/test.h"

typedef struct Mutants {
    Mutations mutations; /* in random order */
    Map *reached;        /* for each test, the functions that it runs; empty if it does not pass */
} Mutants;

/* Finds the places in files whose path begins with one of `paths` (in all if n is 0), and runs each
   test once, to see what it reaches. */
void mutants_find(Tests *t, const EvalOptions *options, const char *const *paths, uint32_t n,
                  Mutants *out);
/* Changes the program at a place and runs the tests that reach it. Returns whether one fails.
   The program stays changed, and broken as it is, it may crash or run for ever: call this in a
   process of its own. */
bool mutant_is_killed(Tests *t, const EvalOptions *options, const Mutants *m, const Mutation *s);

#endif
