/* Shrinking: reduces a failing input to a simpler one that still fails. */
#ifndef DOLC_TESTING_SHRINK_H
#define DOLC_TESTING_SHRINK_H

#include "eval/sample.h"

/* Reruns the test on the current input, and returns whether it still fails in the same way. */
typedef bool StillFails(void *user);

/* Shrinks *place, which is part of the input that `fails` tests. Numbers are moved towards zero,
   strings and collections are shortened, and variants are replaced by earlier ones. Each call of
   `fails` decrements *tries, and shrinking stops when it reaches 0. Returns whether the value
   changed. */
bool shrink_value(Arena *a, Sample **place, StillFails *fails, void *user, uint32_t *tries);
/* Shrinks `n` values repeatedly, until none of them changes. */
void shrink_values(Arena *a, Sample **places, uint32_t n, StillFails *fails, void *user,
                   uint32_t *tries);

#endif
