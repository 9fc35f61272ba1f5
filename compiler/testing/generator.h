/* Generates random values that satisfy the constraints of their types. Linear constraints are
   solved by bound propagation, and all others by rejection sampling. The output is determined by
   the seed. */
#ifndef DOLC_TESTING_GENERATOR_H
#define DOLC_TESTING_GENERATOR_H

#include "eval/sample.h"
#include "testing/linear_constraints.h"

enum { POOL_SIZE = 64 }; /* capacity of each ring buffer in a Pool */

typedef struct Range {
    double lo, hi;
} Range;

typedef struct Pool {
    Word words[POOL_SIZE]; /* integers */
    const Sample *strings[POOL_SIZE];
    uint32_t nwords, nstrings; /* total number added; new entries overwrite the oldest */
} Pool;

typedef struct ValueGenerator {
    Arena *arena;
    Eval *ev;
    uint64_t random; /* PRNG state */
    double reach;    /* maximum magnitude of a number, unless a constraint requires more */
    uint32_t size;   /* maximum length of a string or collection beyond its required minimum */
    uint32_t left;   /* remaining attempts, shared by all values */
    /* Also generate NaN, infinities and -0.0, and one string or collection per value or argument
       list that may be much longer than `size`. */
    bool extremes;
    bool has_long;   /* private: the current attempt has used its long string or collection */
    Map constraints; /* cache: HType or HFunc -> Constraints */
    Pool seen;       /* constants from the program, and values seen earlier */
} ValueGenerator;

uint64_t random_next(uint64_t *state);
uint32_t random_below(uint64_t *state, uint32_t n); /* uniform in [0, n); n must be > 0 */

bool sample_is_valid(Eval *ev, const Sample *s); /* evaluates its constraints */
/* Returns a random valid value of type `t`, or NULL if none was found. */
Sample *generate_value(ValueGenerator *m, HType *t);
/* Computes the range and the bit set of allowed cases for each leaf (see LinearTerm). Returns false
   if the constraints leave no value. */
bool generator_bounds(ValueGenerator *m, const Constraints *constraints, Range *ranges,
                      uint64_t *cases);
/* Returns a value whose fields are valid, but which may violate its own constraints. Returns NULL
   if no valid value was found for a field. */
Sample *generate_fields(ValueGenerator *m, HType *t);
/* Generates valid arguments for the parameters of `f` from index `first` on, guided by the linear
   part of its preconditions. Returns NULL on success, or the type for which no value was found. */
const HType *generate_arguments(ValueGenerator *m, const HFunc *f, uint32_t first, Sample **args);
/* Adds the integers and strings in `s` to the pool, so that later values can reuse them. */
void generator_add_sample(ValueGenerator *m, const Sample *s);
/* Adds the constants in `f` to the pool, because its branches often compare against them. */
void generator_add_function(ValueGenerator *m, HFunc *f);
/* Like generator_add_function, but includes the named constants and the functions that `f` uses. */
void generator_add_reachable(ValueGenerator *m, HFunc *f);
/* Whether values of the type can be generated. Functions cannot, and neither can systems, whose
   states must be reached through their methods. */
bool can_generate(const HType *t);

#endif
