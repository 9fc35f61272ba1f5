/* The routes with which admins change the access rules. See host/access.h. */
#include "enr/base/common/text.h"
#include "enr/core/json.h"
#include "enr/host/access.h"

#include <string.h>

static void list(void *state, const host_Request *request)
{
    http_respond_json(request->http, 200, &node_access_Rules_type, host_rules(*(Host **)state));
}

/* Replaces the name of a node by its id. Returns false after responding with an error. */
static bool resolve(const Host *host, const host_Request *request, dol_String *node,
                    bool may_be_guest)
{
    char name[NODE_NAME_MAX + NODE_ID];
    node_format(name, sizeof name, "%.*s", (int)node->len, node->data);
    node_Peer *other, *peer = node_peer_find(host->peers, name, &other);
    if (!peer || other || peer->revoked)
        http_fail(request->http, 404, "unknown_node",
                  "\"%s\" names no member, or several; see 'enr status members'", name);
    else if (!peer->rights && !may_be_guest)
        http_fail(request->http, 409, "not_permitted",
                  "%s is a guest, which stores nothing and serves nobody; invite it as a member",
                  name);
    else
        *node = dol_str(peer->id);
    return !http_has_response(request->http);
}

/* The nodes that lose a space erase its texts, so a node that keeps it must have them all. */
static bool risks_notes(const Host *host, dol_Context *ctx, const node_access_Limit *limit)
{
    const host_Access *access = host->access;
    bool is_kept = false;
    for (uint32_t i = 0; i < limit->nodes.value.len; i++)
        is_kept |= dol_string_equal(limit->nodes.value.data[i], dol_str(host->me->id));
    return node_access_shuts_out(ctx, host_rules(host), limit, host->roster->value.members) &&
           !(access->secures_space && access->secures_space(access->user, limit->name, is_kept));
}

static bool check_limit(const Host *host, const host_Request *request, node_access_Limit *limit)
{
    dol_Option_String problem = node_access_Limit_problem(request->ctx, limit);
    if (problem.some) {
        http_fail(request->http, 400, "invalid_body", "%.*s", (int)problem.value.len,
                  problem.value.data);
        return false;
    }
    for (uint32_t i = 0; limit->nodes.some && i < limit->nodes.value.len; i++)
        if (!resolve(host, request, &limit->nodes.value.data[i],
                     limit->kind == node_access_Kind_Model))
            return false;
    if (limit->nodes.some && risks_notes(host, request->ctx, limit))
        http_fail(request->http, 409, "not_permitted",
                  "the other nodes would erase the notes of this space, and might have the only "
                  "copies. Run the command on an admin that has all these "
                  "notes, and name that admin too");
    return !http_has_response(request->http);
}

static void change(void *state, const host_Request *request)
{
    Host *host = *(Host **)state;
    node_access_Statement *statement = request->body;
    if (statement->tag == node_access_Statement_Alias) {
        http_fail(request->http, 400, "invalid_body", "set gateway.aliases in enr.toml instead");
        return;
    }
    if (!(statement->tag == node_access_Statement_Serve
              ? resolve(host, request, &statement->as.Serve.node, false)
              : check_limit(host, request, &statement->as.Restrict)) ||
        !host_registry_append(&host->access->entries, statement, request->http))
        return;
    if (node_access_Rules_reflects(request->ctx, host_rules(host), statement))
        list(state, request);
    else
        host_registry_fail_overridden(request->http);
}

static bool start(void *state, Host *host)
{
    *(Host **)state = host;
    return true;
}

static const host_Route routes[] = {{"GET", "/v1/access", .handle = list},
                                    {"POST", "/v1/access", .handle = change,
                                     .body_type = &node_access_Statement_type,
                                     .max_body_bytes = 16 << 10, .needs_admin = true},
                                    {0}};

const host_Driver access_driver = {.state_size = sizeof(Host *), .start = start, .routes = routes};
