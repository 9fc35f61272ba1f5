/* Adapts generated arguments to the state of a system. Independent random values rarely name an
   existing key or hit a limit exactly, so most calls would stop at their first check. */
#ifndef DOLC_TESTING_ARGUMENTS_H
#define DOLC_TESTING_ARGUMENTS_H

#include "testing/feedback.h"
#include "testing/generator.h"

enum { RECENT_VALUES = 12 };

typedef struct KnownValues {
    ValueGenerator *generator;
    uint32_t reuse_percent;        /* the probability that a known value replaces a generated one */
    Sample *state;                 /* may be NULL */
    Sample *recent[RECENT_VALUES]; /* a ring buffer of earlier arguments and results */
    uint32_t nrecent;              /* total number added */
    uint64_t now_ms;               /* the time of the mock clock, or 0 if it is not in use */
    /* Set when an argument gets a value beyond ValueGenerator.reach because it may be an
       identifier. The caller resets it. */
    bool used_large_id;
} KnownValues;

void known_values_add(KnownValues *k, Sample *s);
/* Replaces some of the `n` valid arguments, or parts of them, by known values of the same type, by
   their neighbours, or by times near the clock. The arguments stay valid. Samples are never
   modified, so they may be shared. */
void arguments_reuse(KnownValues *k, Sample **args, uint32_t n);
/* Changes one integer in the arguments so that `c`, which a call with these arguments evaluated, is
   likely to be at its boundary in the next call. This is the input-to-state correspondence of
   Redqueen (Aschermann et al., NDSS 2019). Returns false if it found no valid change. */
bool arguments_solve(KnownValues *k, const Comparison *c, Sample **args, uint32_t n);

/* Returns a copy of `s` that shares its parts. */
Sample *sample_copy(Arena *a, const Sample *s);

#endif
