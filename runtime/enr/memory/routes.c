/* The routes /v1/memory, on the gateway and on the node's socket. */
#include "enr/memory/inner.h"
#include "enr/node/audit.h"

/* Decides whether a client of the gateway may read or change a space. Returns the client's name,
   which is valid as long as the request, or NULL to refuse. */
static const char *authorize(const Memory *memory, dol_String space, bool is_write,
                             const http_Request *http)
{
    (void)memory, (void)space, (void)is_write;
    return gateway_client_name(http);
}

/* ---- calls ---- */

typedef struct Pending {
    const Listener *listener;
    http_Request *http;
    void (*respond)(http_Request *http, unsigned status, dol_String json);
    memory_Call *call;
} Pending;

static void on_done(void *user, unsigned status, dol_String json)
{
    Pending *pending = user;
    http_cancel_on_close(pending->http);
    pending->respond(pending->http, status, json);
    free(pending);
}

static void on_close(void *user, bool completed)
{
    Pending *pending = user;
    (void)completed;
    memory_cancel(pending->call);
    free(pending);
}

static bool may_list(void *user, dol_String space)
{
    const Pending *pending = user;
    return pending->listener->is_socket ||
           authorize(pending->listener->memory, space, false, pending->http);
}

void memory_routes_call(const Listener *listener, http_Request *http, memory_Request request,
                        void (*respond)(http_Request *http, unsigned status, dol_String json))
{
    Memory *memory = listener->memory;
    bool is_write = memory_is_write(request.operation);
    request.client = listener->is_socket || request.operation == OPERATION(Spaces)
                         ? ""
                         : authorize(memory, request.space, is_write, http);
    if (!request.client) {
        node_Bytes json = {0};
        node_audit_refusal(memory->node, "memory_space", gateway_client_name(http));
        memory_append_error(&json, "forbidden_space",
                            is_write ? "the API key may not change this space; use another key"
                                     : "the API key may not read this space; use another key");
        respond(http, 403, string_of(&json));
        node_bytes_free(&json);
        return;
    }
    Pending *pending = node_alloc(1, sizeof *pending);
    request.on_done = on_done;
    request.may_list = may_list;
    request.user = pending;
    *pending = (Pending){listener, http, respond, memory_call(memory, &request)};
    http_on_close(http, on_close, pending);
}

/* ---- REST ---- */

static void respond_with_json(http_Request *http, unsigned status, dol_String json)
{
    node_Bytes line = {0};
    node_bytes_append(&line, json.data, json.len);
    node_bytes_append(&line, "\n", 1);
    http_respond(http, status, "application/json", line.data, line.len);
    node_bytes_free(&line);
}

/* Adds a member to an unfinished JSON object, unless `value` is NULL. */
static void add_argument(node_Bytes *json, const char *name, const char *value, bool is_number)
{
    uint64_t number;
    if (!value)
        return;
    gateway_appendf(json, "%s\"%s\":", json->len > 1 ? "," : "", name);
    if (is_number && span_number((Span){value, strlen(value)}, &number))
        gateway_appendf(json, "%" PRIu64, number);
    else
        gateway_append_json_string(json, value);
}

static memory_api_Operation operation_of(const http_Request *http, bool has_space, bool has_id)
{
    if (!strcmp(http_method(http), "POST"))
        return OPERATION(Add);
    if (!strcmp(http_method(http), "DELETE"))
        return OPERATION(Delete);
    return !has_space              ? OPERATION(Spaces)
           : has_id                ? OPERATION(Get)
           : http_query(http, "q") ? OPERATION(Search)
                                   : OPERATION(List);
}

static void handle(http_Request *http, void *listener)
{
    const char *rest = strstr(http_path(http), "/memory") + strlen("/memory");
    const char *space = *rest ? rest + 1 : rest, *slash = strchr(space, '/');
    node_Bytes json = {0};
    memory_Request request = {.operation = operation_of(http, *rest, slash),
                              .space = {space, strcspn(space, "/")}};
    if (request.operation == OPERATION(Add) && slash) {
        http_fail(http, 405, "method_not_allowed",
                  "a note cannot be changed; POST to /v1/memory/SPACE, and delete the old note");
        return;
    }
    gateway_appendf(&json, "{");
    add_argument(&json, "id", slash ? slash + 1 : NULL, false);
    add_argument(&json, "query", http_query(http, "q"), false);
    add_argument(&json, "mode", http_query(http, "mode"), false);
    add_argument(&json, "limit", http_query(http, "limit"), true);
    add_argument(&json, "offset", http_query(http, "offset"), true);
    gateway_appendf(&json, "}");
    request.arguments = string_of(request.operation == OPERATION(Add) ? http_body(http) : &json);
    memory_routes_call(listener, http, request, respond_with_json);
    node_bytes_free(&json);
}

void memory_routes_begin(Memory *memory)
{
    static const http_Route on_socket[] = {{"GET", "/v1/memory", true, handle},
                                           {"GET", "/v1/memory/*", true, handle},
                                           {"POST", "/v1/memory/*", true, handle},
                                           {"DELETE", "/v1/memory/*", true, handle}};
    /* The gateway removes the prefix /v1. */
    static const http_Route on_gateway[] = {{"GET", "/memory", true, handle},
                                            {"GET", "/memory/*", true, handle},
                                            {"POST", "/memory/*", true, handle},
                                            {"DELETE", "/memory/*", true, handle},
                                            {"POST", "/mcp", true, mcp_handle}};
    http_Server *socket = node_api_server(memory->node), *gateway = gateway_server(memory->gateway);
    memory->socket = (Listener){memory, true};
    memory->clients = (Listener){memory, false};
    http_add_routes(socket, on_socket, DOL_COUNT(on_socket), &memory->socket);
    http_limit_bodies(socket, on_socket, MAX_REQUEST_BYTES);
    if (!gateway)
        return;
    http_add_routes(gateway, on_gateway, DOL_COUNT(on_gateway), &memory->clients);
    http_limit_bodies(gateway, on_gateway, MAX_REQUEST_BYTES);
}
