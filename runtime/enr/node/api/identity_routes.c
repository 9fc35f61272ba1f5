/* Routes that change the membership: see docs/enr/design/identity.md. */
#include "enr/node/api/api_internal.h"
#include "enr/base/common/span.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/rekey.h"
#include "enr/host/durable.h"
#include "enr/node/invite_code.h"
#include "enr/node/membership.h"
#include "enr/platform/net/interfaces.h"
#include "enr/platform/net/pairing.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void respond_with_member(http_Request *request, node_Node *node, const node_Peer *peer)
{
    node_api_MemberResponse response = {.id = dol_str(peer->id),
                                        .name = dol_str(peer->name),
                                        .membership = dol_str(node_membership_of(peer))};
    if (node_list_revoked_by(&node->roster, peer, &response.has_revoked))
        response.has_revoked = dol_str("");
    if (node_list_also_removed(&node->roster, peer, &response.also_removes))
        response.also_removes = dol_str("");
    if (node_list_contestable(&node->roster, &response.contestable))
        response.contestable = dol_str("");
    http_respond_json(request, 200, &node_api_MemberResponse_type, &response);
}

/* Finishes a request that may have appended a statement about `peer`. */
static void finish(http_Request *request, node_Node *node, const node_Peer *peer, const char *error)
{
    if (error)
        http_fail(request, 409, "membership_unchanged", "%s", error);
    else
        respond_with_member(request, node, peer);
    if (!error)
        host_respond_when_durable(&node->host, request);
    dol_context_reset(node->roster.scratch);
    for (size_t i = 0; i < node->peers.count; i++)
        node->peers.list[i]->next_presentation_ms = 0;
    node_process_pending(node);
}

static void post_rekey(http_Request *request, void *user)
{
    node_Node *node = ((node_Api *)user)->node;
    const char *error = node_commit_new_key(&node->config, &node->roster);
    finish(request, node, node_self(&node->peers), error);
    if (!error)
        node_restart(node);
}

static bool read_scope(http_Request *request, node_RevokeOptions *options)
{
    const char *since = http_query(request, "since");
    bool retires;
    if (!api_flag(request, "retire", false, &retires))
        return false;
    if (since && (retires || !span_number((Span){since, strlen(since)}, &options->since_ms))) {
        http_fail(request, 400, "invalid_parameter",
                  "parameter since: expected a Unix time in ms, and no parameter retire");
        return false;
    }
    options->scope = retires ? trust_statements_Scope_Retirement
                     : since ? trust_statements_Scope_LaterEntries
                             : trust_statements_Scope_Grants;
    return true;
}

static void post_revoke(http_Request *request, void *user)
{
    const node_Api *api = user;
    node_Node *node = api->node;
    const char *text = api_required(request, "node");
    node_RevokeOptions options = {.with_invitees.some =
                                      http_query(request, "with_invitees") != NULL,
                                  .undo = http_query(request, "undo")};
    node_Peer unlisted, *other;
    if (!text || !api_flag(request, "with_invitees", false, &options.with_invitees.value) ||
        !read_scope(request, &options))
        return;
    if (!node_peer_find(&node->peers, text, &other) &&
        node_unlisted_peer(text, strlen(text), &unlisted))
        options.target = &unlisted;
    else if (!(options.target = api_parse_known_node(api, request, "parameter \"node\"", text)))
        return;
    trust_statements_Statement statement;
    const char *error =
        options.scope == trust_statements_Scope_Retirement && options.target != &unlisted &&
                options.target != node_self(&node->peers) && node_is_connected(options.target)
            ? "that node is running; run 'enr admin leave' on it, or "
              "'enr admin revoke' here if it was stolen"
            : node_draft_revocation(&node->roster, &options, &statement);
    if (error) {
        http_fail(request, 403, "not_permitted", "%s", error);
        dol_context_reset(node->roster.scratch);
        return;
    }
    finish(request, node, options.target,
           node_append_statement(&node->roster, &statement, NULL, NULL));
}

static void post_root_statement(http_Request *request, void *user)
{
    node_Node *node = ((node_Api *)user)->node;
    const node_Bytes *body = http_body(request);
    node_Peer subject;
    const char *error = node_append_root_statement(
        &node->roster, (dol_String){(const char *)body->data, body->len}, &subject);
    finish(request, node, &subject, error);
}

static void post_leave(http_Request *request, void *user)
{
    node_Node *node = ((node_Api *)user)->node;
    node_RaftStatus raft;
    bool is_connected = false;
    for (size_t i = 0; i < node->peers.count; i++)
        is_connected |= node_is_connected(node->peers.list[i]);
    node_raft_status(node, &raft);
    finish(request, node, node_self(&node->peers),
           !is_connected ? "no other node is connected, so none would learn that this node has "
                           "left; stop this node and run 'enr admin retire' on an admin"
           : raft.votes  ? "this node is still a voter; drain it first"
                         : node_append_departure(&node->roster));
}

static void respond_with_code(http_Request *request, node_Node *node, const char *token)
{
    char addresses[NODE_INVITE_BYTES];
    node_invite_endpoints(&node->config, addresses);
    node_api_PairingResponse response = {dol_str(node_offer_code(node, token)), dol_str(addresses),
                                         NODE_CODE_LIFETIME_S};
    http_respond_json(request, 200, &node_api_PairingResponse_type, &response);
}

void api_post_pairing(http_Request *request, void *user)
{
    node_Node *node = ((node_Api *)user)->node;
    const node_Bytes *body = http_body(request);
    char *token = NULL;
    /* A majority of voters can revoke an admin, which must not follow from a stolen session. */
    const node_Invitation invitation = {
        .rights = NODE_DEFAULT_RIGHTS & ~(api_has_session(user, request) ? NODE_RIGHT_VOTE : 0u)};
    if (!(node_self(&node->peers)->rights & (NODE_RIGHT_ADMIN | NODE_RIGHT_INVITE)))
        http_fail(request, 403, "not_permitted", "this node may not invite; use an admin");
    else if (body->len && body->len != NODE_TOKEN_CHARS)
        http_fail(request, 400, "invalid_body", "body: expected an invitation token, or nothing");
    else if (body->len)
        respond_with_code(request, node, (const char *)body->data);
    else if ((token = node_invite(node->config.directory, &node->peers, invitation)))
        respond_with_code(request, node, token);
    else
        http_fail(request, 409, "membership_unchanged", "cannot store the invitation: %s",
                  strerror(errno));
    free(token);
}

void api_add_identity_routes(node_Api *api)
{
    static const http_Route routes[] = {{"POST", "/v1/rekey", true, post_rekey},
                                        {"POST", "/v1/revoke", true, post_revoke},
                                        {"POST", "/v1/root-statements", true, post_root_statement},
                                        {"POST", "/v1/leave", true, post_leave}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
