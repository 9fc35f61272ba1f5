/* A node's identity is an Ed25519 key pair. Its name is the BLAKE2b-128 hash of the public key in
   hexadecimal, so no node can claim another node's name. */
#ifndef ENR_IDENTITY_KEYS_H
#define ENR_IDENTITY_KEYS_H

#include "enr/common/bytes.h"

#include <sodium.h>

enum { NODE_KEY = 32, NODE_NAME = 32 /* characters */, NODE_SIGNATURE = 64 };

typedef struct node_Identity {
    uint8_t key[NODE_KEY]; /* public */
    uint8_t secret[crypto_sign_SECRETKEYBYTES];
    char name[NODE_NAME + 1];
} node_Identity;

void node_name(const uint8_t key[NODE_KEY], char name[NODE_NAME + 1]);

/* Generates a key and writes it to a new file with mode 0600. On failure, returns false and sets
   errno. An existing file is never overwritten (EEXIST). */
bool node_new_key(const char *path, node_Identity *identity);
/* Reads a key file. On failure, returns false and sets errno (EINVAL if the file is malformed). */
bool node_read_key(const char *path, node_Identity *identity);

/* Signs `data`. The string `purpose` provides domain separation: the signature verifies only with
   the same purpose. */
void node_sign(const node_Identity *identity, const char *purpose, const uint8_t *data, size_t len,
               uint8_t signature[NODE_SIGNATURE]);
bool node_signed(const uint8_t key[NODE_KEY], const char *purpose, const uint8_t *data, size_t len,
                 const uint8_t signature[NODE_SIGNATURE]);

/* Decodes hexadecimal digits. Returns false unless they encode exactly `size` bytes. */
bool node_from_hex(const char *text, size_t len, uint8_t *bytes, size_t size);

#endif
