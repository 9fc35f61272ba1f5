/* Exponential backoff. The specifications use mesh.deadlines.next_backoff in the same way. */
#ifndef ENR_COMMON_BACKOFF_H
#define ENR_COMMON_BACKOFF_H

#include <stdint.h>

/* Returns the delay after another failure: twice the previous delay, but at least `first_ms` and at
   most `max_ms`. `previous_ms` is 0 after a success. */
static inline uint64_t node_backoff(uint64_t previous_ms, uint64_t first_ms, uint64_t max_ms)
{
    uint64_t delay_ms = previous_ms > max_ms / 2 ? max_ms : 2 * previous_ms;
    if (delay_ms < first_ms)
        delay_ms = first_ms;
    return delay_ms < max_ms ? delay_ms : max_ms;
}

#endif
