/* Commands that drive one TLS connection with any key. The script owns the socket, and moves the
   bytes between it and this program. */
#include "peer.h"

#include <stdlib.h>
#include <string.h>

static void end_connection(peer_State *state)
{
    crypto_tls_free(state->tls);
    state->tls = NULL;
}

/* key: derives the keys from the seed in the body, and returns the node_PublicKey. */
static bool key(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    if (request->body.len != NODE_SEED)
        return false;
    end_connection(state);
    node_identity_end(&state->key);
    node_identity_begin(&state->key, request->body.data);
    node_bytes_append(response, &state->key.key, sizeof state->key.key);
    return true;
}

/* tls_key: replaces only the ML-DSA key with a random one, which is much faster than `key`. Returns
   the node_PublicKey. */
static bool tls_key(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)request;
    uint8_t seed[CRYPTO_MLDSA_SEED];
    randombytes_buf(seed, sizeof seed);
    end_connection(state);
    crypto_mldsa_free(state->key.mldsa);
    state->key.mldsa = crypto_mldsa_new(seed, state->key.key.mldsa);
    node_bytes_append(response, &state->key.key, sizeof state->key.key);
    return state->key.mldsa != NULL;
}

/* prove: signs the body with the Ed25519 key, as the first message of a stream requires. */
static bool prove(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    uint8_t signature[NODE_SIGNATURE];
    node_sign(&state->key, "enr: stream", request->body.data, request->body.len, signature);
    node_bytes_append(response, signature, sizeof signature);
    return true;
}

static bool accept_any(void *user, const uint8_t public_key[CRYPTO_MLDSA_KEY])
{
    (void)user, (void)public_key;
    return true;
}

/* open client|server ALPN: starts a connection in place of the previous one. */
static bool open_connection(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    (void)response;
    end_connection(state);
    state->tls = crypto_tls_new(&(CryptoTlsOptions){.key = state->key.mldsa,
                                                    .is_server = !strcmp(request->first, "server"),
                                                    .protocols = request->second,
                                                    .accepts = accept_any});
    return state->tls != NULL;
}

/* decrypt: processes the ciphertext in the body, and returns the pending plaintext. */
static bool decrypt(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    size_t len;
    bool ok = crypto_tls_receive(state->tls, request->body.data, request->body.len);
    const uint8_t *plaintext = crypto_tls_input(state->tls, &len);
    node_bytes_append(response, plaintext, len);
    return ok || len > 0;
}

/* encrypt: sends the plaintext in the body, and returns the pending ciphertext. */
static bool encrypt_plaintext(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    size_t len;
    bool ok =
        !request->body.len || crypto_tls_send(state->tls, request->body.data, request->body.len);
    const uint8_t *ciphertext = crypto_tls_output(state->tls, &len);
    node_bytes_append(response, ciphertext, len);
    return ok;
}

/* export LABEL: returns 32 bytes of exported secret, or nothing during the handshake. */
static bool export_secret(peer_State *state, const peer_Request *request, node_Bytes *response)
{
    uint8_t secret[32];
    if (crypto_tls_export(state->tls, request->first, secret, sizeof secret))
        node_bytes_append(response, secret, sizeof secret);
    return true;
}

const peer_Command peer_tls_commands[] = {{"key", key},
                                          {"tls_key", tls_key},
                                          {"prove", prove},
                                          {"open", open_connection},
                                          {"decrypt", decrypt},
                                          {"encrypt", encrypt_plaintext},
                                          {"export", export_secret},
                                          {NULL, NULL}};
