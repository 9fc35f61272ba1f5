/* The keys of a node. One secret seed determines three key pairs: Ed25519 for small signatures,
   ML-DSA for TLS and checkpoints, and SLH-DSA for the daily root of the node's logs. */
#ifndef ENR_CRYPTO_KEYS_H
#define ENR_CRYPTO_KEYS_H

#include "enr/base/common/bytes.h"
#include "enr/base/crypto/crypto.h"

#include <sodium.h>

/* The sizes of an Ed25519 key and signature in bytes, and of a node id in hexadecimal digits. */
enum { NODE_KEY = 32, NODE_SIGNATURE = 64, NODE_ID = 32, NODE_SEED = 32 };

/* The struct has no padding, so its bytes are also its encoding. */
typedef struct node_PublicKey {
    uint8_t ed25519[NODE_KEY];
    uint8_t mldsa[CRYPTO_MLDSA_KEY];
    uint8_t slhdsa[CRYPTO_SLHDSA_KEY];
} node_PublicKey;

/* A key with its secret parts. Release it with node_identity_end. */
typedef struct node_Identity {
    node_PublicKey key;
    uint8_t secret[crypto_sign_SECRETKEYBYTES];
    CryptoKey *mldsa;
    uint8_t slhdsa_seed[CRYPTO_SLHDSA_SEED];
    char id[NODE_ID + 1]; /* the fingerprint of `key`, unless node_own_key has replaced it */
} node_Identity;

/* Derives the keys from a seed, which is slow: see crypto_slhdsa_public. Exits if memory runs
   out. */
void node_identity_begin(node_Identity *identity, const uint8_t seed[NODE_SEED]);
void node_identity_end(node_Identity *identity); /* erases the secrets; accepts all zeros */

/* Computes the fingerprint of a key: BLAKE2b-128 of all three public keys, in hexadecimal. The
   founder's id is the fingerprint of its first key. */
void node_id_of(const node_PublicKey *key, char id[NODE_ID + 1]);
/* Computes the id of a node that joins with `key`: BLAKE2b-128 of the inviter's id and the key's
   fingerprint, in hexadecimal. A node therefore cannot change its inviter. */
void node_invitee_id(const char inviter[NODE_ID], const node_PublicKey *key, char id[NODE_ID + 1]);

/* Generates a key and writes it to a new file with mode 0600. On failure, returns false and sets
   errno. An existing file is never overwritten (EEXIST). */
bool node_new_key(const char *path, node_Identity *identity);
/* Reads a key file. On failure, returns false and sets errno (EINVAL if the file is malformed). */
bool node_read_key(const char *path, node_Identity *identity);

/* The part of a public key that is slow to derive. The struct's bytes are also its encoding. */
typedef struct node_KeyCache {
    uint8_t slhdsa[CRYPTO_SLHDSA_KEY];
    char fingerprint[NODE_ID]; /* of the whole public key */
} node_KeyCache;

node_KeyCache node_key_cache(const node_PublicKey *key);
/* Like node_read_key, but fast if `cache` belongs to the key. Any other cache is ignored. */
bool node_read_cached_key(const char *path, const node_KeyCache *cache, node_Identity *identity);

/* Signs `data`. The string `purpose` provides domain separation: the signature verifies only with
   the same purpose. */
void node_sign(const node_Identity *identity, const char *purpose, const uint8_t *data, size_t len,
               uint8_t signature[NODE_SIGNATURE]);
bool node_signed(const uint8_t key[NODE_KEY], const char *purpose, const uint8_t *data, size_t len,
                 const uint8_t signature[NODE_SIGNATURE]);

/* A hybrid signature is an Ed25519 signature followed by an ML-DSA signature of the same digest.
   Both must be valid. */
enum { NODE_HYBRID_SIGNATURE = NODE_SIGNATURE + CRYPTO_MLDSA_SIGNATURE };
void node_sign_hybrid(const node_Identity *identity, const char *purpose, const uint8_t *data,
                      size_t len, uint8_t signature[NODE_HYBRID_SIGNATURE]);
bool node_signed_hybrid(const node_PublicKey *key, const char *purpose, const uint8_t *data,
                        size_t len, const uint8_t signature[NODE_HYBRID_SIGNATURE]);

/* Returns the bytes as a hexadecimal string, which the caller frees. */
char *node_to_hex(const void *data, size_t size);
/* Decodes hexadecimal digits. Returns false unless they encode exactly `size` bytes. */
bool node_from_hex(const char *text, size_t len, uint8_t *bytes, size_t size);

#endif
