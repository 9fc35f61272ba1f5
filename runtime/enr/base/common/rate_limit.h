/* The daemon's rate limiter: a token bucket, which is stored as the time at which it is full again,
   as in the generic cell rate algorithm (ITU-T I.371). It needs no timer, and its arithmetic is
   exact. Times are milliseconds on a clock that does not go backwards. */
#ifndef ENR_COMMON_RATE_LIMIT_H
#define ENR_COMMON_RATE_LIMIT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A bucket holds `burst` tokens, and gains `tokens` of them in each `period_ms`. A token stands for
   one event or one byte. burst × period_ms must fit in 63 bits. */
typedef struct node_Rate {
    uint64_t tokens, period_ms, burst;
} node_Rate;

/* A zeroed bucket is full. All calls on it must have the same `tokens` and `period_ms`. */
typedef struct node_Bucket {
    uint64_t full_at_ms;
    uint64_t fraction; /* of the next millisecond, in units of 1 / node_Rate.tokens */
} node_Bucket;

/* Returns the number of whole tokens in the bucket. */
uint64_t node_bucket_tokens(const node_Bucket *bucket, node_Rate rate, uint64_t now_ms);
/* Removes tokens. The bucket goes into debt if it has fewer. */
void node_bucket_spend(node_Bucket *bucket, node_Rate rate, uint64_t now_ms, uint64_t tokens);
/* Removes one token, or returns false if there is none. */
bool node_bucket_take(node_Bucket *bucket, node_Rate rate, uint64_t now_ms);

/* A bucket for each of many keys, in a hash table with open addressing. Only buckets that are not
   full occupy memory. A zeroed struct is empty. */
typedef struct node_Buckets {
    struct node_BucketSlot *slots;
    size_t used, capacity;
} node_Buckets;

/* Like node_bucket_take. `key` must be a hash. Also returns false if memory is exhausted. */
bool node_buckets_take(node_Buckets *buckets, uint64_t key, node_Rate rate, uint64_t now_ms);
void node_buckets_free(node_Buckets *buckets);

#endif
