#include "enr/core/rate_limit.h"

#include <stdlib.h>

enum { SECOND_US = 1000000, BURST_US = 2 * SECOND_US, MIN_CAPACITY = 32 };

typedef struct core_Rate {
    uint64_t key;
    uint64_t full_at_us; /* when the key's token bucket is full again; 0 in an empty slot */
} Rate;

/* Returns the slot of `key`, or the empty slot in which it belongs. */
static Rate *find(const core_Rates *rates, uint64_t key)
{
    size_t mask = rates->capacity - 1, at = (size_t)key & mask;
    while (rates->slots[at].full_at_us && rates->slots[at].key != key)
        at = (at + 1) & mask;
    return &rates->slots[at];
}

/* Drops the keys whose buckets are full, and resizes the table so that it is at most a quarter
   full. */
static bool rebuild(core_Rates *rates, uint64_t now_us)
{
    core_Rates fresh = {.capacity = MIN_CAPACITY};
    for (size_t i = 0; i < rates->capacity; i++)
        fresh.used += rates->slots[i].full_at_us > now_us;
    while (fresh.capacity < 4 * fresh.used)
        fresh.capacity *= 2;
    fresh.slots = calloc(fresh.capacity, sizeof *fresh.slots);
    if (!fresh.slots)
        return false;
    for (size_t i = 0; i < rates->capacity; i++)
        if (rates->slots[i].full_at_us > now_us)
            *find(&fresh, rates->slots[i].key) = rates->slots[i];
    free(rates->slots);
    *rates = fresh;
    return true;
}

bool core_rate_allows(core_Rates *rates, uint64_t key, uint64_t now_ms, uint64_t per_second)
{
    uint64_t now_us = now_ms * 1000;
    if (!per_second || (2 * rates->used >= rates->capacity && !rebuild(rates, now_us)))
        return false;
    Rate *rate = find(rates, key);
    uint64_t backlog_us = rate->full_at_us > now_us ? rate->full_at_us - now_us : 0;
    backlog_us += per_second < SECOND_US ? SECOND_US / per_second : 1;
    if (backlog_us > BURST_US)
        return false;
    rates->used += !rate->full_at_us;
    *rate = (Rate){key, now_us + backlog_us};
    return true;
}

void core_rates_free(core_Rates *rates)
{
    free(rates->slots);
}
