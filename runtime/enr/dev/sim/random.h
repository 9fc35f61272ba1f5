/* The random numbers of simulations: SplitMix64 (Steele et al., OOPSLA 2014). */
#ifndef ENR_SIM_RANDOM_H
#define ENR_SIM_RANDOM_H

#include <assert.h>
#include <stdint.h>

typedef struct sim_Random {
    uint64_t state;
} sim_Random;

static inline uint64_t sim_draw(sim_Random *random)
{
    uint64_t z = (random->state += UINT64_C(0x9e3779b97f4a7c15));
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return z ^ (z >> 31);
}

/* Returns a uniformly distributed random integer below `n`. Inline, so that the compiler can
 * optimize the division if `n` is a constant. */
static inline uint64_t sim_below(sim_Random *random, uint64_t n)
{
    assert(n > 0);
    uint64_t drawn = sim_draw(random);
    /* Avoid modulo bias by rejecting the lowest values, so that the number of accepted values is a
       multiple of n. */
    while (drawn < n && drawn < (UINT64_MAX - n + 1) % n)
        drawn = sim_draw(random);
    return drawn % n;
}

#endif
