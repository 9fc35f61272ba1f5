/* Growable byte buffers, little-endian integers and whole-file I/O. Every integer that a node
   stores or sends is little-endian. */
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

/* Reads a whole file of at most `max_bytes` into a new buffer, and appends a NUL that `len` does
   not count. On failure, returns false and sets errno (EFBIG if the file is too large). */
bool node_read_file(const char *path, size_t max_bytes, node_Bytes *bytes);
/* Replaces a file atomically and durably: after a crash it has either its old or its new contents.
   On failure, returns false and sets errno. */
bool node_write_file(const char *path, const void *data, size_t len, unsigned mode);
/* Renames a complete temporary file to `path`, and returns true. If the file is incomplete or the
   rename fails, removes the file and returns false; errno still describes the original failure. */
bool node_finish_file(const char *temporary, const char *path, bool is_complete);
/* Calls fsync on the directory that contains `path`, so that a creation, rename or removal of the
   file survives a crash. */
bool node_sync_directory(const char *path);

/* The singular or the regular plural of the string literal `noun`, as `count` requires. */
#define NODE_PLURAL(count, noun) ((count) == 1 ? noun : noun "s")

#endif
