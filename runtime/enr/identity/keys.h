/* The identity of a node: an Ed25519 key. The name of the node is computed from it, so nobody can
   claim the name of another node. */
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

/* Creates a key in a new file that only its owner can read. On failure it returns false and sets
   errno. If the file exists already, errno is EEXIST and the file stays as it is. */
bool node_new_key(const char *path, node_Identity *identity);
/* Reads a key. On failure it returns false and sets errno, which is EINVAL if the file contains no
   key. */
bool node_read_key(const char *path, node_Identity *identity);

/* Signs data for a purpose. The signature is valid for this purpose only. */
void node_sign(const node_Identity *identity, const char *purpose, const uint8_t *data, size_t len,
               uint8_t signature[NODE_SIGNATURE]);
bool node_signed(const uint8_t key[NODE_KEY], const char *purpose, const uint8_t *data, size_t len,
                 const uint8_t signature[NODE_SIGNATURE]);

/* Reads hexadecimal digits. Returns false if the text does not stand for exactly `size` bytes. */
bool node_from_hex(const char *text, size_t len, uint8_t *bytes, size_t size);

#endif
