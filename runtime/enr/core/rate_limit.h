/* Rate limits for many keys, by the generic cell rate algorithm (ITU-T I.371), which is equivalent
   to a token bucket. Only keys that were used recently occupy memory. */
#ifndef ENR_CORE_RATE_LIMIT_H
#define ENR_CORE_RATE_LIMIT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A hash table with open addressing. A zeroed struct is empty. */
typedef struct core_Rates {
    struct core_Rate *slots;
    size_t used, capacity;
} core_Rates;

/* Counts one event for `key`, which must be a hash. Returns false, without counting, if the event
   would exceed `per_second` beyond a burst of two seconds' worth, or if memory is exhausted. */
bool core_rate_allows(core_Rates *rates, uint64_t key, uint64_t now_ms, uint64_t per_second);
void core_rates_free(core_Rates *rates);

#endif
