#include "enr/platform/net/pairing.h"

#include "enr/base/mdns/mdns.h"
#include "enr/platform/net/messages.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { BROWSE_TIMEOUT_MS = 8000 };

/* ---- both sides ---- */

CryptoPake *node_pairing_start(const node_Stream *stream, const char *code,
                               uint8_t message[CRYPTO_PAKE_MESSAGE])
{
    uint8_t binding[CRYPTO_PAKE_KEY];
    node_stream_export(stream, "EXPORTER-enr-pairing", binding, sizeof binding);
    return crypto_pake_start(node_stream_is_initiator(stream), code, NODE_CODE_DIGITS, binding,
                             message);
}

bool node_pairing_finish(CryptoPake *pake, const uint8_t message[CRYPTO_PAKE_MESSAGE],
                         node_Proofs *proofs)
{
    uint8_t key[CRYPTO_PAKE_KEY];
    if (!crypto_pake_finish(pake, message, key))
        return false;
    crypto_auth_hmacsha256(proofs->client, (const uint8_t *)"client", strlen("client"), key);
    crypto_auth_hmacsha256(proofs->server, (const uint8_t *)"server", strlen("server"), key);
    sodium_memzero(key, sizeof key);
    return true;
}

/* ---- the client ---- */

typedef struct Client {
    const char *code;
    node_Paired *result;
    uv_loop_t loop;
    node_Listener listener;
    /* A machine can have several addresses, and is asked at only one of them. */
    node_PublicKey asked[NODE_MAX_ADDRESSES];
    size_t asked_count;
    /* Each server that answers with a proof has tested one code. */
    unsigned guesses;
    bool was_refused;
    char failure[200]; /* why the last stream failed */
} Client;

/* The user pointer of a stream that has sent its first message. */
typedef struct Attempt {
    CryptoPake *pake; /* NULL once the server has proved that it knows the code */
} Attempt;

static bool on_ready(void *user, node_Stream *stream)
{
    Client *client = user;
    uint8_t message[1 + CRYPTO_PAKE_MESSAGE] = {NODE_PAIR};
    for (size_t i = 0; i < client->asked_count; i++)
        if (!memcmp(&client->asked[i], node_stream_peer_key(stream), sizeof *client->asked))
            return false;
    client->asked[client->asked_count++] = *node_stream_peer_key(stream);
    Attempt *attempt = node_alloc(1, sizeof *attempt);
    attempt->pake = node_pairing_start(stream, client->code, message + 1);
    node_stream_set_user(stream, attempt);
    return node_stream_send(stream, message, sizeof message);
}

/* Returns whether the server knows the code. */
static bool exchange_proofs(Client *client, node_Stream *stream, const uint8_t *data, size_t len)
{
    Attempt *attempt = node_stream_user(stream);
    CryptoPake *pake = attempt->pake;
    node_Proofs proofs;
    uint8_t message[1 + NODE_PROOF_BYTES] = {NODE_PAIR};
    if (len != CRYPTO_PAKE_MESSAGE + NODE_PROOF_BYTES || client->guesses++ >= NODE_PAIRING_ATTEMPTS)
        return false;
    attempt->pake = NULL;
    if (!node_pairing_finish(pake, data, &proofs) ||
        sodium_memcmp(proofs.server, data + CRYPTO_PAKE_MESSAGE, NODE_PROOF_BYTES))
        return false;
    memcpy(message + 1, proofs.client, NODE_PROOF_BYTES);
    return node_stream_send(stream, message, sizeof message);
}

static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Client *client = user;
    const Attempt *attempt = node_stream_user(stream);
    bool is_step = len && data[0] == NODE_PAIR;
    client->was_refused |= !is_step;
    if (is_step && attempt->pake) {
        if (exchange_proofs(client, stream, data + 1, len - 1))
            return;
    } else if (is_step && len == 1 + NODE_TOKEN_CHARS) {
        memcpy(client->result->token, data + 1, NODE_TOKEN_CHARS);
        node_show_address(&node_stream_route(stream)->address, client->result->address,
                          sizeof client->result->address);
        uv_stop(&client->loop);
    }
    node_stream_close(stream);
}

static void on_closed(void *user, node_Stream *stream)
{
    Client *client = user;
    Attempt *attempt = node_stream_user(stream);
    const char *why;
    if (node_stream_end(stream, &why) != NODE_END_LOCAL)
        snprintf(client->failure, sizeof client->failure, "%s", why);
    if (attempt && attempt->pake)
        crypto_pake_finish(attempt->pake, NULL, (uint8_t[CRYPTO_PAKE_KEY]){0});
    free(attempt);
}

static void ask_all(Client *client, const node_Identity *me, const node_Addresses *addresses)
{
    if (uv_loop_init(&client->loop) < 0)
        return;
    client->listener = (node_Listener){.user = client,
                                       .loop = &client->loop,
                                       .me = me,
                                       .ready = on_ready,
                                       .message = on_message,
                                       .closed = on_closed};
    for (size_t i = 0; i < addresses->count; i++)
        node_stream_connect(&client->listener, &(node_Route){.address = addresses->list[i]}, NULL,
                            true);
    uv_run(&client->loop, UV_RUN_DEFAULT);
    node_stream_close_all(&client->listener);
    uv_run(&client->loop, UV_RUN_DEFAULT);
    uv_loop_close(&client->loop);
}

static void add_found(void *user, const char *endpoint)
{
    node_Addresses one;
    if (!node_resolve(endpoint, &one))
        node_addresses_add(user, one.list);
}

static bool find_inviters(const char *addresses, node_Addresses *found)
{
    const char *why = addresses ? node_resolve(addresses, found) : NULL;
    if (!addresses)
        mdns_browse(BROWSE_TIMEOUT_MS, add_found, found);
    if (why)
        fprintf(stderr, "enr: cannot use the address '%s': %s\n", addresses, why);
    else if (!found->count)
        fputs("enr: no machine on this network is inviting. Run 'enr invite' on a member. Over a "
              "VPN, or if multicast is blocked, use the command with an address that it prints\n",
              stderr);
    return !why && found->count;
}

bool node_pair(const node_Identity *me, const char *addresses, const char *code,
               node_Paired *result)
{
    node_Addresses found = {0};
    *result = (node_Paired){0};
    if (!find_inviters(addresses, &found))
        return false;
    Client *client = node_alloc(1, sizeof *client);
    client->code = code;
    client->result = result;
    ask_all(client, me, &found);
    if (!*result->token && client->guesses)
        fputs("enr: the code is wrong; compare it with the one that 'enr invite' shows\n", stderr);
    else if (!*result->token && client->was_refused)
        fputs("enr: the code has expired, was used, or was tried three times; run 'enr invite' "
              "again\n",
              stderr);
    else if (!*result->token)
        fprintf(stderr,
                "enr: no response from %s (%s); check that a node of the same version runs there, "
                "and that its TCP port is open\n",
                addresses ? addresses : "the inviting machine", client->failure);
    if (!*result->token && !addresses && found.count > 1)
        fputs("enr: to ask only the right machine, use the command with an address that "
              "'enr invite' prints\n",
              stderr);
    free(client);
    return *result->token;
}
