/* Routes for operators: draining the node, rotating its key and revoking keys. */
#include "enr/api/api_internal.h"

#include <string.h>

static void post_drain(http_Request *request, void *user)
{
    const node_Api *api = user;
    const char *on = http_query(request, "on");
    if (on && strcmp(on, "true") != 0 && strcmp(on, "false") != 0) {
        http_fail(request, 400, "invalid_parameter",
                  "parameter \"on\" must be true or false, not \"%s\"", on);
        return;
    }
    api->node->drained = !on || !strcmp(on, "true");
    node_update_drain(api->node);
    api_respond_ok(request);
}

static void post_rekey(http_Request *request, void *user)
{
    node_Api *api = user;
    uint64_t credits;
    if (!api_integer(request, "credits", 0, UINT64_MAX, &credits))
        return;
    if (api->node->peers.count < 2) {
        http_fail(request, 409, "single_node",
                  "cannot rotate the key: no other node could confirm the new key; add a node "
                  "with 'enr invite' first");
        return;
    }
    const char *error = node_rotate_key(api->node, credits, api_defer(api, request));
    if (error)
        http_fail(request, 409, "rekey_failed", "cannot rotate the key: %s", error);
}

static void post_revoke(http_Request *request, void *user)
{
    const node_Api *api = user;
    const node_Peer *peer = api_node(api, request, "node");
    if (!peer)
        return;
    if (node_revoke(api->node, peer, NULL))
        api_respond_ok(request);
    else
        http_fail(request, 403, "not_permitted",
                  "this node may not revoke the key of %s; send the request to that node or to "
                  "the node that admitted it",
                  peer->id);
}

void api_add_admin_routes(node_Api *api)
{
    static const http_Route routes[] = {{"POST", "/v1/drain", true, post_drain},
                                        {"POST", "/v1/rekey", true, post_rekey},
                                        {"POST", "/v1/revoke", true, post_revoke}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
