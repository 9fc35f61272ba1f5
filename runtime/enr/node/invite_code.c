#include "enr/node/invite_code.h"

#include "enr/base/mdns/mdns.h"
#include "enr/platform/net/pairing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct node_InviteCode {
    char digits[NODE_CODE_DIGITS + 1], token[NODE_TOKEN_CHARS + 1];
    uint64_t expires_ms;
    /* The proof that each attempt so far must give. Only a client that knows the code, and is at
       the other end of that attempt's connection, can compute it. */
    uint8_t proofs[NODE_PAIRING_ATTEMPTS][NODE_PROOF_BYTES];
    unsigned attempts;
    MdnsService *announcement; /* or NULL */
};

const char *node_offer_code(node_Node *node, const char *token)
{
    char instance[20];
    node_withdraw_code(node);
    node_InviteCode *code = node->invite_code = node_alloc(1, sizeof *code);
    snprintf(code->digits, sizeof code->digits, "%06u", randombytes_uniform(1000000) % 1000000);
    memcpy(code->token, token, NODE_TOKEN_CHARS);
    code->expires_ms = node_now(node) + NODE_CODE_LIFETIME_S * 1000;
    /* The name is random, so that it tells a stranger nothing. */
    snprintf(instance, sizeof instance, "enr-%08x", randombytes_random());
    if (!node_is_loopback(&node->config.address))
        code->announcement = mdns_announce(instance, ntohs(node->config.address.sin6_port));
    return code->digits;
}

void node_withdraw_code(node_Node *node)
{
    if (!node->invite_code)
        return;
    mdns_withdraw(node->invite_code->announcement);
    sodium_memzero(node->invite_code, sizeof *node->invite_code);
    free(node->invite_code);
    node->invite_code = NULL;
}

void node_check_code(node_Node *node)
{
    const node_InviteCode *code = node->invite_code;
    node_Invitation invitation;
    if (code &&
        (node_now(node) >= code->expires_ms ||
         node_find_invitation(node->config.directory,
                              (dol_String){code->token, 2 * NODE_SECRET_BYTES}, &invitation)))
        node_withdraw_code(node);
}

/* The attempt counts before the response is sent, because the response lets the client test its
   guess. */
static bool begin_attempt(node_Node *node, node_Stream *stream, const uint8_t *message)
{
    node_InviteCode *code = node->invite_code;
    uint8_t response[1 + CRYPTO_PAKE_MESSAGE + NODE_PROOF_BYTES] = {NODE_PAIR};
    node_Proofs proofs;
    if (!node_pairing_finish(node_pairing_start(stream, code->digits, response + 1), message,
                             &proofs))
        return false;
    memcpy(code->proofs[code->attempts++], proofs.client, NODE_PROOF_BYTES);
    memcpy(response + 1 + CRYPTO_PAKE_MESSAGE, proofs.server, NODE_PROOF_BYTES);
    if (code->attempts == NODE_PAIRING_ATTEMPTS) {
        mdns_withdraw(code->announcement);
        code->announcement = NULL;
        node_log_event(node, LOG_LEVEL_WARN, "invitation.exhausted",
                       "The invitation code was tried %d times, and allows no further attempt.",
                       NODE_PAIRING_ATTEMPTS);
    }
    return node_stream_send(stream, response, sizeof response);
}

static bool is_proof(const node_InviteCode *code, const uint8_t *proof)
{
    bool is_known = false;
    for (unsigned i = 0; i < code->attempts; i++)
        is_known |= !sodium_memcmp(code->proofs[i], proof, NODE_PROOF_BYTES);
    return is_known;
}

bool node_on_pair(node_Node *node, node_Stream *stream, const uint8_t *data, size_t len)
{
    uint8_t response[1 + NODE_TOKEN_CHARS] = {NODE_PAIR};
    node_check_code(node);
    const node_InviteCode *code = node->invite_code;
    if (code && len == CRYPTO_PAKE_MESSAGE && code->attempts < NODE_PAIRING_ATTEMPTS)
        return begin_attempt(node, stream, data);
    if (code && len == NODE_PROOF_BYTES && is_proof(code, data)) {
        memcpy(response + 1, code->token, NODE_TOKEN_CHARS);
        node_stream_send(stream, response, sizeof response);
    } else {
        node_stream_send(stream, &(uint8_t){NODE_REFUSED}, 1);
    }
    return false;
}
