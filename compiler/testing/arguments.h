/* Adapts generated arguments to the current state of a system. Purely random values rarely match an
   existing key or land exactly on a limit, so most calls would be rejected by their first check. */
#ifndef DOLC_TESTING_ARGUMENTS_H
#define DOLC_TESTING_ARGUMENTS_H

#include "testing/feedback.h"
#include "testing/generator.h"

enum { RECENT_VALUES = 12 };

typedef struct KnownValues {
    ValueGenerator *generator;
    /* percent chance of replacing a generated value with a previously seen one */
    uint32_t reuse_percent;
    Sample *state;                 /* may be NULL */
    Sample *recent[RECENT_VALUES]; /* a ring buffer of earlier arguments and results */
    uint32_t nrecent;              /* total number added */
    uint64_t now_ms;               /* the time of the mock clock, or 0 if it is not in use */
    /* Set when an argument was allowed to exceed the magnitude limit ValueGenerator.reach, on the
       assumption that it is an identifier. The caller resets this flag. */
    bool used_large_id;
} KnownValues;

void known_values_add(KnownValues *k, Sample *s);
/* Randomly replaces some of the `n` arguments, or parts of them. A replacement is a previously seen
   value of the same type, an integer close to such a value, or a time close to the mock clock.

   The arguments must satisfy their constraints, and still do afterwards. Samples are never modified
   in place, so they may be shared. */
void arguments_reuse(KnownValues *k, Sample **args, uint32_t n);
/* Changes one integer in `args` so that the two operands of the comparison `c` are likely to be
   equal, or to differ by one, in the next call. `c` must come from a call with these arguments.
   Returns false if no valid change was found.

   This is the "input-to-state correspondence" technique of Redqueen (Aschermann et al., NDSS
   2019). */
bool arguments_solve(KnownValues *k, const Comparison *c, Sample **args, uint32_t n);

/* Returns a shallow copy of `s`. */
Sample *sample_copy(Arena *a, const Sample *s);

#endif
