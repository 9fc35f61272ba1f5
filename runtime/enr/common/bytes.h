/* Growing arrays of bytes, and numbers in them. Numbers are little-endian, as in everything that a
   node stores and sends. */
#ifndef ENR_COMMON_BYTES_H
#define ENR_COMMON_BYTES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct node_Bytes {
    uint8_t *data;
    size_t len, cap;
} node_Bytes;

/* Returns a zeroed block and never NULL. If there is no memory, the node ends; when it is started
   again, it continues from its log. */
void *node_alloc(size_t count, size_t size);

void node_bytes_append(node_Bytes *bytes, const void *data, size_t len);
void node_bytes_free(node_Bytes *bytes); /* frees the bytes and leaves an empty array */
void node_bytes_consume(node_Bytes *bytes, size_t len); /* removes the first `len` bytes */

void node_store_le(uint8_t *to, uint64_t number, unsigned size);
uint64_t node_load_le(const uint8_t *from, unsigned size);

/* Reads a whole file of at most `most` bytes. On failure it returns false and sets errno, which is
   EFBIG if the file is larger. */
bool node_read_file(const char *path, size_t most, node_Bytes *bytes);
/* Replaces a file. After a crash it contains either the old or the new bytes. */
bool node_write_file(const char *path, const void *data, size_t len, unsigned mode);
/* Makes sure that the names in the folder of this file survive a crash. */
bool node_sync_directory(const char *path);

#endif
