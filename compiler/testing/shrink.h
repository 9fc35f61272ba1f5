/* Makes inputs smaller as long as they still fail. */
#ifndef DOLC_TESTING_SHRINK_H
#define DOLC_TESTING_SHRINK_H

#include "eval/sample.h"

/* Whether the input still fails in the same way. */
typedef bool StillFails(void *user);

/* Replaces *place, a part of the input that `fails` looks at, by ever simpler values: numbers
   closer to zero, shorter texts and lists, earlier cases. At most *tries calls of `fails`, which
   are subtracted from it. Returns whether something was replaced. */
bool shrink_value(Arena *a, Sample **place, StillFails *fails, void *user, uint32_t *tries);
/* Does the same for n values until none gets simpler. */
void shrink_values(Arena *a, Sample **places, uint32_t n, StillFails *fails, void *user,
                   uint32_t *tries);

#endif
