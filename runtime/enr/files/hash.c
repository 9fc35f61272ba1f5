#include "enr/files/hash.h"

#include "enr/base/crypto/crypto.h"

#include <sodium.h>

void files_hash(const void *data, size_t len, uint8_t hash[FILES_HASH_BYTES])
{
    CryptoSha256 *hasher = crypto_sha256_new();
    crypto_sha256_add(hasher, data, len);
    crypto_sha256_finish(hasher, hash);
}

files_Hasher *files_hasher_new(void)
{
    return crypto_sha256_new();
}

void files_hasher_add(files_Hasher *hasher, const void *data, size_t len)
{
    crypto_sha256_add(hasher, data, len);
}

blobs_Name files_hasher_finish(files_Hasher *hasher)
{
    blobs_Name name;
    uint8_t hash[FILES_HASH_BYTES];
    crypto_sha256_finish(hasher, hash);
    sodium_bin2hex(name.hex, sizeof name.hex, hash, sizeof hash);
    return name;
}
