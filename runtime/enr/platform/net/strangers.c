#include "enr/platform/net/strangers.h"

#include <string.h>

/* Returns the number of connections from a source, and stores the index of the oldest one. */
static size_t count_from(const node_Strangers *strangers, node_Source source, size_t *oldest)
{
    size_t count = 0;
    for (size_t i = 0; i < strangers->count; i++)
        if (!memcmp(&strangers->list[i].source, &source, sizeof source) && !count++)
            *oldest = i;
    return count;
}

/* Returns the index of the oldest connection of the source that has the most connections. */
static size_t oldest_of_largest(const node_Strangers *strangers)
{
    size_t best = 0, best_count = 0;
    for (size_t i = 0; i < strangers->count; i++) {
        size_t oldest = i, count = count_from(strangers, strangers->list[i].source, &oldest);
        if (count > best_count) {
            best = oldest;
            best_count = count;
        }
    }
    return best;
}

void *node_strangers_add(node_Strangers *strangers, void *connection, node_Source source)
{
    size_t oldest = 0;
    void *evicted = NULL;
    if (count_from(strangers, source, &oldest) == NODE_MAX_STRANGERS_PER_SOURCE)
        evicted = strangers->list[oldest].connection;
    else if (strangers->count == NODE_MAX_STRANGERS)
        evicted = strangers->list[oldest_of_largest(strangers)].connection;
    node_strangers_remove(strangers, evicted);
    strangers->list[strangers->count].connection = connection;
    strangers->list[strangers->count++].source = source;
    return evicted;
}

void node_strangers_remove(node_Strangers *strangers, const void *connection)
{
    size_t kept = 0;
    for (size_t i = 0; i < strangers->count; i++)
        if (strangers->list[i].connection != connection)
            strangers->list[kept++] = strangers->list[i];
    strangers->count = kept;
}

bool node_strangers_may_handshake(node_Strangers *strangers, node_Source source, uint64_t now)
{
    uint8_t hash[crypto_shorthash_BYTES];
    /* The key is secret, so that an attacker cannot pick an address that shares a member's bucket.
     */
    if (!strangers->has_hash_key)
        crypto_shorthash_keygen(strangers->hash_key);
    strangers->has_hash_key = true;
    crypto_shorthash(hash, source.bytes, sizeof source.bytes, strangers->hash_key);
    const node_Rate rate = {
        .tokens = 1, .period_ms = NODE_HANDSHAKE_INTERVAL_MS, .burst = NODE_HANDSHAKE_BURST};
    return node_bucket_take(&strangers->handshakes[hash[0] % NODE_SOURCE_BUCKETS], rate, now);
}
