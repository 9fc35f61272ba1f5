#include "enr/files/hash.h"

#include <sodium.h>
#include <stdlib.h>

struct files_Hasher {
    crypto_hash_sha256_state state;
};

void files_hash(const void *data, size_t len, uint8_t hash[FILES_HASH_BYTES])
{
    crypto_hash_sha256(hash, data, len);
}

files_Hasher *files_hasher_new(void)
{
    files_Hasher *hasher = node_alloc(1, sizeof *hasher);
    crypto_hash_sha256_init(&hasher->state);
    return hasher;
}

void files_hasher_add(files_Hasher *hasher, const void *data, size_t len)
{
    crypto_hash_sha256_update(&hasher->state, data, len);
}

blobs_Name files_hasher_finish(files_Hasher *hasher)
{
    blobs_Name name;
    uint8_t hash[FILES_HASH_BYTES];
    crypto_hash_sha256_final(&hasher->state, hash);
    sodium_bin2hex(name.hex, sizeof name.hex, hash, sizeof hash);
    free(hasher);
    return name;
}
