#include "enr/base/crypto/keys.h"

#include "enr/base/common/private.h"
#include "enr/base/os/files.h"
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SEED_DIGITS = 2 * NODE_SEED };

void node_id_of(const node_PublicKey *key, char id[NODE_ID + 1])
{
    uint8_t hash[NODE_ID / 2];
    crypto_generichash(hash, sizeof hash, (const uint8_t *)key, sizeof *key, NULL, 0);
    sodium_bin2hex(id, NODE_ID + 1, hash, sizeof hash);
}

void node_invitee_id(const char inviter[NODE_ID], const node_PublicKey *key, char id[NODE_ID + 1])
{
    char input[2 * NODE_ID + 1];
    uint8_t hash[NODE_ID / 2];
    memcpy(input, inviter, NODE_ID);
    node_id_of(key, input + NODE_ID);
    crypto_generichash(hash, sizeof hash, (const uint8_t *)input, sizeof input - 1, NULL, 0);
    sodium_bin2hex(id, NODE_ID + 1, hash, sizeof hash);
}

char *node_to_hex(const void *data, size_t size)
{
    return sodium_bin2hex(node_alloc(2 * size + 1, 1), 2 * size + 1, data, size);
}

bool node_from_hex(const char *text, size_t len, uint8_t *bytes, size_t size)
{
    size_t got;
    return len == 2 * size && sodium_hex2bin(bytes, size, text, len, NULL, &got, NULL) == 0 &&
           got == size;
}

/* Derives a seed for one algorithm with keyed BLAKE2b, so that breaking one key pair reveals
   nothing about the others. */
static void derive(const uint8_t seed[NODE_SEED], const char *algorithm, uint8_t *out, size_t size)
{
    crypto_generichash(out, size, (const uint8_t *)algorithm, strlen(algorithm), seed, NODE_SEED);
}

/* Completes the public key from a cache. Returns false if the cache is damaged or is that of
   another seed, because the fingerprint then differs. */
static bool use_cache(node_Identity *identity, const node_KeyCache *cache)
{
    memcpy(identity->key.slhdsa, cache->slhdsa, sizeof cache->slhdsa);
    node_id_of(&identity->key, identity->id);
    return !memcmp(identity->id, cache->fingerprint, NODE_ID);
}

node_KeyCache node_key_cache(const node_PublicKey *key)
{
    node_KeyCache cache;
    char fingerprint[NODE_ID + 1];
    node_id_of(key, fingerprint);
    memcpy(cache.slhdsa, key->slhdsa, sizeof cache.slhdsa);
    memcpy(cache.fingerprint, fingerprint, NODE_ID);
    return cache;
}

static void derive_keys(node_Identity *identity, const uint8_t seed[NODE_SEED],
                        const node_KeyCache *caches, size_t count)
{
    uint8_t derived[NODE_SEED];
    derive(seed, "enr: Ed25519", derived, sizeof derived);
    crypto_sign_seed_keypair(identity->key.ed25519, identity->secret, derived);
    derive(seed, "enr: ML-DSA-44", derived, sizeof derived);
    identity->mldsa = crypto_mldsa_new(derived, identity->key.mldsa);
    sodium_memzero(derived, sizeof derived);
    if (!identity->mldsa) {
        fputs("enr: out of memory\n", stderr);
        exit(2);
    }
    derive(seed, "enr: SLH-DSA-SHA2-128s", identity->slhdsa_seed, sizeof identity->slhdsa_seed);
    for (size_t i = 0; i < count; i++)
        if (use_cache(identity, &caches[i]))
            return;
    crypto_slhdsa_public(identity->slhdsa_seed, identity->key.slhdsa);
    node_id_of(&identity->key, identity->id);
}

void node_identity_begin(node_Identity *identity, const uint8_t seed[NODE_SEED])
{
    derive_keys(identity, seed, NULL, 0);
}

void node_identity_end(node_Identity *identity)
{
    crypto_mldsa_free(identity->mldsa);
    sodium_memzero(identity, sizeof *identity);
}

bool node_new_key(const char *path, node_Identity *identity)
{
    uint8_t seed[NODE_SEED];
    char text[SEED_DIGITS + 2];
    randombytes_buf(seed, sizeof seed);
    sodium_bin2hex(text, sizeof text, seed, sizeof seed);
    text[SEED_DIGITS] = '\n';
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0)
        return false;
    bool good = write(file, text, SEED_DIGITS + 1) == SEED_DIGITS + 1 && os_sync(file);
    close(file);
    sodium_memzero(text, sizeof text);
    good = good && os_sync_directory(path);
    if (good)
        node_identity_begin(identity, seed);
    sodium_memzero(seed, sizeof seed);
    if (good)
        return true;
    int saved_errno = errno;
    unlink(path); /* a partial key file would make every retry fail with EEXIST */
    errno = saved_errno;
    return false;
}

static bool read_key(const char *path, const node_KeyCache *caches, size_t count,
                     node_Identity *identity)
{
    uint8_t seed[NODE_SEED];
    node_Bytes text;
    if (!node_check_private(path)) {
        errno = EPERM;
        return false;
    }
    if (!os_read_file(path, SEED_DIGITS + 1, &text)) {
        errno = errno == EFBIG ? EINVAL : errno;
        return false;
    }
    bool good =
        text.len >= SEED_DIGITS && node_from_hex((char *)text.data, SEED_DIGITS, seed, sizeof seed);
    sodium_memzero(text.data, text.len);
    node_bytes_free(&text);
    if (good)
        derive_keys(identity, seed, caches, count);
    else
        errno = EINVAL;
    sodium_memzero(seed, sizeof seed);
    return good;
}

bool node_read_cached_key(const char *path, const node_KeyCache *cache, node_Identity *identity)
{
    return read_key(path, cache, 1, identity);
}

/* The file key.cache may have an entry for each key of its directory. */
bool node_read_key(const char *path, node_Identity *identity)
{
    node_KeyCache caches[4];
    node_Bytes file;
    char beside[PATH_MAX];
    const char *slash = strrchr(path, '/');
    size_t count = 0;
    snprintf(beside, sizeof beside, "%.*skey.cache", slash ? (int)(slash + 1 - path) : 0, path);
    if (os_read_file(beside, sizeof caches, &file)) {
        for (; count < file.len / sizeof *caches; count++)
            caches[count] = ((const node_KeyCache *)file.data)[count];
        node_bytes_free(&file);
    }
    return read_key(path, caches, count, identity);
}

/* Computes the digest that is signed: BLAKE2b-512 of the length-prefixed purpose and the data. */
static void digest(const char *purpose, const uint8_t *data, size_t len, uint8_t hash[64])
{
    assert(strlen(purpose) <= UINT8_MAX);
    crypto_generichash_state state;
    uint8_t size = (uint8_t)strlen(purpose);
    crypto_generichash_init(&state, NULL, 0, 64);
    crypto_generichash_update(&state, &size, 1);
    crypto_generichash_update(&state, (const uint8_t *)purpose, size);
    crypto_generichash_update(&state, data, len);
    crypto_generichash_final(&state, hash, 64);
}

void node_sign(const node_Identity *identity, const char *purpose, const uint8_t *data, size_t len,
               uint8_t signature[NODE_SIGNATURE])
{
    uint8_t hash[64];
    digest(purpose, data, len, hash);
    crypto_sign_detached(signature, NULL, hash, sizeof hash, identity->secret);
}

bool node_signed(const uint8_t key[NODE_KEY], const char *purpose, const uint8_t *data, size_t len,
                 const uint8_t signature[NODE_SIGNATURE])
{
    uint8_t hash[64];
    digest(purpose, data, len, hash);
    return crypto_sign_verify_detached(signature, hash, sizeof hash, key) == 0;
}

void node_sign_hybrid(const node_Identity *identity, const char *purpose, const uint8_t *data,
                      size_t len, uint8_t signature[NODE_HYBRID_SIGNATURE])
{
    uint8_t hash[64];
    digest(purpose, data, len, hash);
    crypto_sign_detached(signature, NULL, hash, sizeof hash, identity->secret);
    if (!crypto_mldsa_sign(identity->mldsa, hash, sizeof hash, signature + NODE_SIGNATURE)) {
        fputs("enr: cannot create an ML-DSA signature\n", stderr);
        exit(2);
    }
}

bool node_signed_hybrid(const node_PublicKey *key, const char *purpose, const uint8_t *data,
                        size_t len, const uint8_t signature[NODE_HYBRID_SIGNATURE])
{
    uint8_t hash[64];
    digest(purpose, data, len, hash);
    return crypto_sign_verify_detached(signature, hash, sizeof hash, key->ed25519) == 0 &&
           crypto_mldsa_verify(key->mldsa, hash, sizeof hash, signature + NODE_SIGNATURE);
}
