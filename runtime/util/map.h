/* A hash map from 64-bit keys to pointers. A key is typically the address of an interned name or a
   pair of indices. Iteration follows insertion order, so that the compiler's output never depends
   on addresses. */
#ifndef UTIL_MAP_H
#define UTIL_MAP_H

#include "util/arena.h"

typedef struct MapEntry {
    uint64_t key;
    void *value;
} MapEntry;

typedef struct Map {
    MapEntry *entries; /* `len` entries in insertion order */
    uint32_t *index;   /* hash table with open addressing: 1-based indices into entries */
    uint32_t len, cap, mask;
} Map; /* a zeroed Map is empty */

void *map_get(const Map *m, uint64_t key); /* returns NULL if the key is absent */
/* Inserts or replaces a value. Returns the previous value, or NULL. */
void *map_put(Arena *a, Map *m, uint64_t key, void *value);

#define map_key(p) ((uint64_t)(uintptr_t)(p))

#endif
