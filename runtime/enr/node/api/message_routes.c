/* Routes with which local programs sign, verify and broadcast their own messages. */
#include "enr/node/api/api_internal.h"

#include <string.h>

/* Messages of local programs are signed in their own signature domain, so that they cannot be
   mistaken for the node's own messages. */
static const char signature_domain[] = "enr: program";

static void post_sign(http_Request *request, void *user)
{
    const node_Api *api = user;
    const node_Bytes *body = http_body(request);
    uint8_t signature[NODE_SIGNATURE];
    char hex[2 * NODE_SIGNATURE + 1];
    node_sign(&api->node->me, signature_domain, body->data, body->len, signature);
    sodium_bin2hex(hex, sizeof hex, signature, sizeof signature);
    http_respond_json(request, 200, &node_api_SignResponse_type,
                      &(node_api_SignResponse){dol_str(hex)});
}

static void post_verify(http_Request *request, void *user)
{
    const node_Bytes *body = http_body(request);
    const node_Peer *peer = api_node(user, request, "node");
    const char *hex = peer ? api_required(request, "signature") : NULL;
    uint8_t signature[NODE_SIGNATURE];
    if (!hex)
        return;
    if (!node_from_hex(hex, strlen(hex), signature, sizeof signature)) {
        http_fail(request, 400, "invalid_parameter",
                  "parameter \"signature\" must be the %d hexadecimal digits that /v1/sign "
                  "returns, got \"%s\"",
                  2 * NODE_SIGNATURE, hex);
        return;
    }
    node_api_VerifyResponse response = {
        node_signed(peer->key.ed25519, signature_domain, body->data, body->len, signature)};
    http_respond_json(request, 200, &node_api_VerifyResponse_type, &response);
}

static void post_broadcast(http_Request *request, void *user)
{
    const node_Api *api = user;
    const node_Bytes *body = http_body(request);
    if (node_broadcast(api->node, body->data, body->len))
        api_respond_ok(request);
    else
        http_fail(request, 400, "invalid_body", "body: expected 1 to %d bytes, got %zu",
                  NODE_BROADCAST_MAX_BYTES, body->len);
}

void api_add_message_routes(node_Api *api)
{
    static const http_Route routes[] = {{"POST", "/v1/sign", true, post_sign},
                                        {"POST", "/v1/verify", false, post_verify},
                                        {"POST", "/v1/broadcast", true, post_broadcast}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
