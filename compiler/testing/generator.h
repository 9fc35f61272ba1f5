/* Makes values that keep the constraints of their types. The same seed gives the same values. */
#ifndef DOLC_TESTING_GENERATOR_H
#define DOLC_TESTING_GENERATOR_H

#include "eval/sample.h"
#include "testing/linear_constraints.h"

enum { POOL_SIZE = 64 }; /* how many values of each kind are remembered */

typedef struct Range {
    double lo, hi;
} Range;

typedef struct Pool {
    Word words[POOL_SIZE]; /* numbers */
    const Sample *strings[POOL_SIZE];
    uint32_t nwords, nstrings; /* how many were added so far; the oldest are replaced */
} Pool;

typedef struct ValueGenerator {
    Arena *arena;
    Eval *ev;
    uint64_t random; /* state of the generator */
    double reach;    /* greatest absolute number that is made unless a constraint wants more */
    uint32_t size;   /* greatest length of lists and texts, likewise */
    uint32_t left;   /* how many more attempts may be made for all values together */
    Map constraints; /* maps an HType to its Rules */
    Pool seen;       /* constants of the program, and values that occurred before */
} ValueGenerator;

uint64_t random_next(uint64_t *state);
uint32_t random_below(uint64_t *state, uint32_t n); /* n is at least 1 */

bool sample_is_valid(Eval *ev, const Sample *s); /* whether its constraints hold */
/* Returns NULL if no value with the constraints of t was found. */
Sample *generate_value(ValueGenerator *m, HType *t);
/* What the rules leave of the limits of each leaf, as LinearTerm numbers them, and of the cases
   that it can have. Returns false if nothing is left. */
bool generator_bounds(ValueGenerator *m, const Constraints *constraints, Range *ranges,
                      uint64_t *cases);
/* Makes a value whose parts are valid, while its own constraints may be broken. Returns NULL if no
   valid part was found. */
Sample *generate_fields(ValueGenerator *m, HType *t);
/* Makes arguments for the parameters of f from `first` on, which also keep what f requires as
   far as it speaks of them alone. Returns the type of which no value was found, or NULL. */
const HType *generate_arguments(ValueGenerator *m, const HFunc *f, uint32_t first, Sample **args);
/* Lets later values contain the numbers and texts in s. */
void generator_add_sample(ValueGenerator *m, const Sample *s);
/* Remembers the constants in a function, which decide where it branches. */
void generator_add_function(ValueGenerator *m, HFunc *f);
/* Whether values of the type can be made: they contain no functions, and no systems, whose states
   only their methods can reach. */
bool can_generate(const HType *t);

#endif
