#include "enr/gateway/inner.h"

#include <stdlib.h>
#include <string.h>

enum { BUCKETS = 4096 };

static Cached **bucket_of(const Cache *cache, const uint8_t *key)
{
    return &cache->buckets[(key[0] | key[1] << 8) % BUCKETS];
}

static void unlink_age(Cache *cache, Cached *one)
{
    *(one->newer ? &one->newer->older : &cache->newest) = one->older;
    *(one->older ? &one->older->newer : &cache->oldest) = one->newer;
}

static void make_newest(Cache *cache, Cached *one)
{
    one->newer = NULL;
    one->older = cache->newest;
    *(cache->newest ? &cache->newest->newer : &cache->oldest) = one;
    cache->newest = one;
}

static void drop(Cache *cache, Cached *one)
{
    Cached **place = bucket_of(cache, one->key);
    while (*place != one)
        place = &(*place)->next;
    *place = one->next;
    unlink_age(cache, one);
    cache->bytes -= one->response.len;
    node_bytes_free(&one->response);
    free(one);
}

void cache_begin(Gateway *gateway)
{
    if (gateway->config->cache_size_mb)
        gateway->cache.buckets = node_alloc(BUCKETS, sizeof *gateway->cache.buckets);
}

void cache_end(Gateway *gateway)
{
    while (gateway->cache.newest)
        drop(&gateway->cache, gateway->cache.newest);
    free(gateway->cache.buckets);
    gateway->cache.buckets = NULL;
}

static Cached *find(const Cache *cache, const uint8_t *key)
{
    Cached *one = *bucket_of(cache, key);
    while (one && memcmp(one->key, key, CACHE_KEY_BYTES) != 0)
        one = one->next;
    return one;
}

const Cached *cache_get(Gateway *gateway, const uint8_t key[CACHE_KEY_BYTES])
{
    Cache *cache = &gateway->cache;
    assert(cache->buckets);
    Cached *one = find(cache, key);
    if (one && one->until < host_now(gateway->host)) {
        drop(cache, one);
        one = NULL;
    }
    if (!one)
        return NULL;
    unlink_age(cache, one);
    make_newest(cache, one);
    cache->hits++;
    return one;
}

void cache_put(Gateway *gateway, const uint8_t key[CACHE_KEY_BYTES], const char *type,
               const node_Bytes *response)
{
    Cache *cache = &gateway->cache;
    size_t max = (size_t)gateway->config->cache_size_mb << 20;
    if (!cache->buckets || !response->len || response->len >= MAX_STREAM_BUFFER_BYTES)
        return;
    Cached *one = find(cache, key);
    if (one)
        drop(cache, one);
    one = node_alloc(1, sizeof *one);
    memcpy(one->key, key, CACHE_KEY_BYTES);
    snprintf(one->type, sizeof one->type, "%s", type);
    node_bytes_append(&one->response, response->data, response->len);
    one->until = host_now(gateway->host) + gateway->config->cache_ttl.ms;
    one->next = *bucket_of(cache, key);
    *bucket_of(cache, key) = one;
    make_newest(cache, one);
    cache->bytes += response->len;
    while (cache->bytes > max)
        drop(cache, cache->oldest);
}
