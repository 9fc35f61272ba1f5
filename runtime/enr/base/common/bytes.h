/* Growable byte buffers and little-endian integers. Every integer that a node stores or sends is
   little-endian. */
#ifndef ENR_COMMON_BYTES_H
#define ENR_COMMON_BYTES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct node_Bytes {
    uint8_t *data;
    size_t len, cap;
} node_Bytes;

/* Like calloc, but exits with status 2 when memory runs out. Exiting is safe because a restarted
   node recovers from its write-ahead log. */
void *node_alloc(size_t count, size_t size);

void node_bytes_append(node_Bytes *bytes, const void *data, size_t len);
void node_bytes_free(node_Bytes *bytes); /* leaves an empty buffer that can be reused */
void node_bytes_consume(node_Bytes *bytes, size_t len); /* removes the first `len` bytes */

void node_store_le(uint8_t *to, uint64_t number, unsigned size);
uint64_t node_load_le(const uint8_t *from, unsigned size);

/* The singular or the regular plural of the string literal `noun`, as `count` requires. */
#define NODE_PLURAL(count, noun) ((count) == 1 ? noun : noun "s")

#endif
