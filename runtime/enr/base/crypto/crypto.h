/* TLS, post-quantum signatures and SPAKE2, from the crates rustls, aws-lc-rs, fips205 and
   spake2.

   The functions use no sockets, files or threads: the caller moves all bytes. Randomness comes from
   the operating system. A CryptoKey may be used by several threads at once, and a CryptoTls by one
   thread at a time. */
#ifndef ENR_CRYPTO_CRYPTO_H
#define ENR_CRYPTO_CRYPTO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Sizes in bytes. */
enum {
    CRYPTO_MLDSA_SEED = 32,
    CRYPTO_MLDSA_KEY = 1312,
    CRYPTO_MLDSA_SIGNATURE = 2420,
    CRYPTO_SLHDSA_SEED = 48,
    CRYPTO_SLHDSA_KEY = 32,
    CRYPTO_SLHDSA_SIGNATURE = 7856
};

/* ---- SHA-256 (FIPS 180-4), for large inputs: libsodium's uses no special instructions ---- */

typedef struct CryptoSha256 CryptoSha256;

CryptoSha256 *crypto_sha256_new(void);
void crypto_sha256_add(CryptoSha256 *hasher, const void *data, size_t size);
void crypto_sha256_finish(CryptoSha256 *hasher, uint8_t hash[32]); /* also frees the hasher */

/* ---- ML-DSA-44 (FIPS 204), with an empty context string ---- */

typedef struct CryptoKey CryptoKey; /* a private key */

/* Derives a key pair from a seed, as ML-DSA.KeyGen_internal does. Returns NULL on failure. */
CryptoKey *crypto_mldsa_new(const uint8_t seed[CRYPTO_MLDSA_SEED],
                            uint8_t public_key[CRYPTO_MLDSA_KEY]);
void crypto_mldsa_free(CryptoKey *key); /* accepts NULL */
/* Signs a message in about 0.1 ms. Signatures are randomized. Returns false on failure. */
bool crypto_mldsa_sign(const CryptoKey *key, const void *message, size_t size,
                       uint8_t signature[CRYPTO_MLDSA_SIGNATURE]);
bool crypto_mldsa_verify(const uint8_t public_key[CRYPTO_MLDSA_KEY], const void *message,
                         size_t size, const uint8_t signature[CRYPTO_MLDSA_SIGNATURE]);

/* ---- SLH-DSA-SHA2-128s (FIPS 205), with an empty context string ----

   The seed is SK.seed, SK.prf and PK.seed, of 16 bytes each. Deriving the public key takes about
   40 ms and signing about 360 ms, and ten times as long on a processor without SHA extensions.
   Neither should run on an event loop. */

void crypto_slhdsa_public(const uint8_t seed[CRYPTO_SLHDSA_SEED],
                          uint8_t public_key[CRYPTO_SLHDSA_KEY]);
bool crypto_slhdsa_sign(const uint8_t seed[CRYPTO_SLHDSA_SEED], const void *message, size_t size,
                        uint8_t signature[CRYPTO_SLHDSA_SIGNATURE]);
bool crypto_slhdsa_verify(const uint8_t public_key[CRYPTO_SLHDSA_KEY], const void *message,
                          size_t size, const uint8_t signature[CRYPTO_SLHDSA_SIGNATURE]);

/* ---- SPAKE2 (Abdalla and Pointcheval, 2005), a password-authenticated key exchange ----

   Each exchange lets the peer test one password. The caller must confirm the key. */

enum { CRYPTO_PAKE_MESSAGE = 33, CRYPTO_PAKE_KEY = 32 };
typedef struct CryptoPake CryptoPake;

/* Stores the message for the peer. The keys are equal only if both passwords and both bindings are.
 */
CryptoPake *crypto_pake_start(bool is_client, const void *password, size_t size,
                              const uint8_t binding[CRYPTO_PAKE_KEY],
                              uint8_t message[CRYPTO_PAKE_MESSAGE]);
/* Frees `pake`. Returns false if the peer's message, of CRYPTO_PAKE_MESSAGE bytes, is malformed or
   NULL. */
bool crypto_pake_finish(CryptoPake *pake, const uint8_t *message, uint8_t key[CRYPTO_PAKE_KEY]);

/* ---- TLS 1.3 (RFC 8446) ----

   The only key exchange is X25519MLKEM768. Both sides authenticate with an ML-DSA-44 raw public key
   (RFC 7250). Sessions are never resumed, because resumption would skip the check of the key. */

typedef struct CryptoTls CryptoTls;

typedef struct CryptoTlsOptions {
    const CryptoKey *key; /* must outlive the connection */
    bool is_server;
    /* The ALPN protocols (RFC 7301), separated by spaces. The handshake fails unless the two sides
       have one in common. */
    const char *protocols;
    /* Decides whether the peer may use this key. It is called from crypto_tls_receive, before the
       peer has proved that it owns the key. If it returns false, the handshake fails. */
    bool (*accepts)(void *user, const uint8_t public_key[CRYPTO_MLDSA_KEY]);
    void *user;
} CryptoTlsOptions;

/* Returns NULL on failure. A client immediately has output: see crypto_tls_output. */
CryptoTls *crypto_tls_new(const CryptoTlsOptions *options);
void crypto_tls_free(CryptoTls *tls); /* accepts NULL */

/* Processes ciphertext from the peer. Returns false if the connection has failed or the peer has
   closed it. crypto_tls_output may then still return an alert, which should be sent. */
bool crypto_tls_receive(CryptoTls *tls, const void *data, size_t size);
/* Encrypts plaintext. Data that is sent during the handshake is queued until the peer has proved
   its key. There is no limit on the queue. Returns false if the connection has failed. */
bool crypto_tls_send(CryptoTls *tls, const void *data, size_t size);
/* Queues the alert close_notify, which tells the peer that no data was truncated. */
void crypto_tls_close(CryptoTls *tls);

/* These functions return the pending ciphertext for the peer, and the pending plaintext from the
   peer. Each byte is returned once, and stays valid until the same function is called again. */
const uint8_t *crypto_tls_output(CryptoTls *tls, size_t *size);
const uint8_t *crypto_tls_input(CryptoTls *tls, size_t *size);

/* Whether the handshake is complete, which means that the peer has proved its key. */
bool crypto_tls_is_established(const CryptoTls *tls);
/* Returns the negotiated ALPN protocol, which has no terminating NUL. *size is 0 until the protocol
   is known. */
const char *crypto_tls_protocol(const CryptoTls *tls, size_t *size);
/* Derives a secret that both sides share (RFC 8446, section 7.5), without a context value. Returns
   false if the handshake is not complete. */
bool crypto_tls_export(const CryptoTls *tls, const char *label, uint8_t *secret, size_t size);
/* Returns why the connection has failed, or "". The string is valid until the connection is
   freed. */
const char *crypto_tls_error(const CryptoTls *tls);

/* ---- HTTPS: TLS 1.2 and 1.3 for web clients, who authenticate the server by its certificate ----
 */

typedef struct CryptoHttps CryptoHttps;

/* Takes an X.509 certificate chain and its private key, as PEM text (RFC 7468). Returns NULL if one
   of them is invalid, or if they do not belong together. */
CryptoHttps *crypto_https_new(const char *chain, const char *key);
void crypto_https_free(CryptoHttps *https); /* accepts NULL; its connections stay valid */
/* Returns the server's side of a new connection, or NULL. */
CryptoTls *crypto_https_accept(const CryptoHttps *https);

#endif
