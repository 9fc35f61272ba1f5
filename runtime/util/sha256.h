/* SHA-256 (FIPS 180-4, section 6.2). It is implemented here because dolc does not link against
   libsodium or any other third-party library. */
#ifndef UTIL_SHA256_H
#define UTIL_SHA256_H

#include <stddef.h>
#include <stdint.h>

enum { SHA256_BYTES = 32, SHA256_BLOCK_BYTES = 64 };

typedef struct Sha256 {
    uint32_t state[8];
    uint64_t length;                   /* bytes added so far */
    uint8_t block[SHA256_BLOCK_BYTES]; /* the bytes that do not yet fill a block */
} Sha256;

typedef struct Digest {
    uint8_t bytes[SHA256_BYTES];
} Digest;

Sha256 sha256_start(void);
void sha256_add(Sha256 *h, const void *data, size_t n);
/* Returns the digest of all bytes added. `h` must not be used afterwards. */
Digest sha256_finish(Sha256 *h);
Digest sha256(const void *data, size_t n);

#endif
