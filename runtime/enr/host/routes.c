#include "enr/host/routes.h"

#include "enr/core/json.h"
#include "enr/host/durable.h"
#include "util/utf8.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct host_Binding {
    http_Route on_socket, on_page;
    const host_Route *route;
    Host *host;
    void *state;
};

dol_String host_parameter(const host_Request *request, const char *name)
{
    const char *value = http_query(request->http, name);
    return dol_str(value && utf8_is_valid(value, strlen(value)) ? value : "");
}

/* These two functions respond with an error if they return false. */
static bool check_admin(Host *host, http_Request *http)
{
    const node_Peer *me = node_self(host->peers);
    if (me->revoked || node_is_refused(host->peers))
        http_fail(http, 403, "not_permitted", "this node is no longer a member of the network");
    else if (!(me->rights & NODE_RIGHT_ADMIN))
        http_fail(http, 403, "not_permitted",
                  "only an admin can do that; 'enr status members' shows which nodes are admins");
    else
        host_respond_when_durable(host, http);
    return !http_has_response(http);
}

static bool read_body(dol_Context *memory, const host_Route *route, host_Request *request)
{
    const node_Bytes *text = http_body(request->http);
    if (core_read_json(memory, route->body_type, (dol_String){(const char *)text->data, text->len},
                       request->body))
        return true;
    if (route->body_advice)
        http_fail(request->http, 400, "invalid_body", "%s", route->body_advice);
    else
        http_fail(request->http, 400, "invalid_body",
                  "the body is not a valid %s; see /v1/openapi.json", route->body_type->name);
    return false;
}

typedef struct Exchange {
    const host_Binding *binding;
    host_Request request;
} Exchange;

static void run_handler(dol_Context *ctx, void *data)
{
    Exchange *exchange = data;
    exchange->request.ctx = ctx;
    exchange->binding->route->handle(exchange->binding->state, &exchange->request);
}

static void handle(http_Request *http, const host_Binding *binding, bool is_from_page)
{
    const host_Route *route = binding->route;
    if (route->needs_admin && !check_admin(binding->host, http))
        return;
    dol_Context *memory = route->body_type ? core_new_memory() : NULL;
    Exchange exchange = {binding,
                         {.http = http,
                          .body = memory ? node_alloc(1, route->body_type->size) : NULL,
                          .is_from_page = is_from_page}};
    if ((!memory || read_body(memory, route, &exchange.request)) &&
        !host_call(binding->host, run_handler, &exchange) && !http_has_response(http))
        http_fail(http, 500, "internal_error", "the request has failed; see the node's log");
    free(exchange.request.body);
    dol_context_free(memory);
}

static void handle_on_socket(http_Request *http, void *binding)
{
    handle(http, binding, false);
}

static void handle_on_page(http_Request *http, void *binding)
{
    handle(http, binding, true);
}

host_Binding *host_bind_routes(Host *host, const host_Route *routes, void *state)
{
    size_t count = 0;
    while (routes[count].method)
        count++;
    host_Binding *bindings = node_alloc(count + 1, sizeof *bindings);
    for (size_t i = 0; i < count; i++) {
        const host_Route *route = &routes[i];
        host_Binding *binding = &bindings[i];
        assert(!route->is_on_page || !strcmp(route->method, "GET") || route->needs_admin);
        *binding = (host_Binding){{route->method, route->path, true, handle_on_socket},
                                  {route->method, route->path, true, handle_on_page},
                                  route,
                                  host,
                                  state};
        http_add_routes(host->api, &binding->on_socket, 1, binding);
        http_limit_bodies(host->api, &binding->on_socket, route->max_body_bytes);
        if (route->is_on_page)
            http_add_routes(host->page, &binding->on_page, 1, binding);
    }
    return bindings;
}
