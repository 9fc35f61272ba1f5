/* Mutation testing (DeMillo, Lipton and Sayward, "Hints on Test Data Selection", 1978): applies one
   small change to the program and checks whether a test fails. A mutant that survives points to
   behaviour that the tests do not check. */
#ifndef DOLC_TESTING_MUTATE_H
#define DOLC_TESTING_MUTATE_H

#include "testing/mutations.h"
#include "testing/test.h"

typedef struct Mutants {
    Mutations mutations; /* shuffled */
    Map *reached; /* per test, the set of functions that it executes; empty if the test fails */
} Mutants;

/* Lists the mutations in files whose path starts with one of the `n` `paths` (all files if n is 0),
   and runs each test once to record which functions it executes. */
void mutants_find(Tests *t, const EvalOptions *options, const char *const *paths, uint32_t n,
                  Mutants *out);
/* Applies the mutation, runs the tests that execute the mutated function, and returns whether one
   fails. Call this in a worker if possible, because the mutant may crash or run for long. */
bool mutant_is_killed(Tests *t, const EvalOptions *options, const Mutants *m, const Mutation *s);

#endif
