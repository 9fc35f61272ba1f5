#include "enr/base/common/rate_limit.h"

#include <assert.h>
#include <stdlib.h>

/* ---- one bucket ---- */

/* Returns the tokens that the bucket lacks, multiplied by period_ms. */
static uint64_t deficit(const node_Bucket *bucket, node_Rate rate, uint64_t now_ms)
{
    assert(rate.tokens && rate.period_ms);
    if (bucket->full_at_ms < now_ms)
        return 0;
    return (bucket->full_at_ms - now_ms) * rate.tokens + bucket->fraction;
}

uint64_t node_bucket_tokens(const node_Bucket *bucket, node_Rate rate, uint64_t now_ms)
{
    uint64_t lacking = deficit(bucket, rate, now_ms), capacity = rate.burst * rate.period_ms;
    return lacking < capacity ? (capacity - lacking) / rate.period_ms : 0;
}

void node_bucket_spend(node_Bucket *bucket, node_Rate rate, uint64_t now_ms, uint64_t tokens)
{
    uint64_t lacking = deficit(bucket, rate, now_ms) + tokens * rate.period_ms;
    *bucket = (node_Bucket){now_ms + lacking / rate.tokens, lacking % rate.tokens};
}

bool node_bucket_take(node_Bucket *bucket, node_Rate rate, uint64_t now_ms)
{
    if (!node_bucket_tokens(bucket, rate, now_ms))
        return false;
    node_bucket_spend(bucket, rate, now_ms, 1);
    return true;
}

/* ---- a bucket for each key ---- */

enum { MIN_CAPACITY = 32 };

typedef struct node_BucketSlot {
    uint64_t key;
    node_Bucket bucket; /* zeroed in an empty slot */
} Slot;

static bool is_used(const Slot *slot)
{
    return slot->bucket.full_at_ms || slot->bucket.fraction;
}

static bool is_needed(const Slot *slot, uint64_t now_ms)
{
    return is_used(slot) && slot->bucket.full_at_ms >= now_ms;
}

/* Returns the slot of `key`, or the empty slot in which it belongs. */
static Slot *find(const node_Buckets *buckets, uint64_t key)
{
    size_t mask = buckets->capacity - 1, at = (size_t)key & mask;
    while (is_used(&buckets->slots[at]) && buckets->slots[at].key != key)
        at = (at + 1) & mask;
    return &buckets->slots[at];
}

/* Drops the full buckets, and resizes the table so that at most a quarter of it is used. */
static bool rebuild(node_Buckets *buckets, uint64_t now_ms)
{
    node_Buckets fresh = {.capacity = MIN_CAPACITY};
    for (size_t i = 0; i < buckets->capacity; i++)
        fresh.used += is_needed(&buckets->slots[i], now_ms);
    while (fresh.capacity < 4 * fresh.used)
        fresh.capacity *= 2;
    fresh.slots = calloc(fresh.capacity, sizeof *fresh.slots);
    if (!fresh.slots)
        return false;
    for (size_t i = 0; i < buckets->capacity; i++)
        if (is_needed(&buckets->slots[i], now_ms))
            *find(&fresh, buckets->slots[i].key) = buckets->slots[i];
    free(buckets->slots);
    *buckets = fresh;
    return true;
}

bool node_buckets_take(node_Buckets *buckets, uint64_t key, node_Rate rate, uint64_t now_ms)
{
    if (2 * buckets->used >= buckets->capacity && !rebuild(buckets, now_ms))
        return false;
    Slot *slot = find(buckets, key);
    bool is_new = !is_used(slot);
    if (!node_bucket_take(&slot->bucket, rate, now_ms))
        return false;
    slot->key = key;
    buckets->used += is_new;
    return true;
}

void node_buckets_free(node_Buckets *buckets)
{
    free(buckets->slots);
}
