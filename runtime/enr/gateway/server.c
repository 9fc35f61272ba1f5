/* The gateway's routes and access control, and the lifetime of inference requests. */
#include "enr/gateway/inner.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/resource.h>

enum {
    CLIENT_TIMEOUT_S = 60,
    DISCONNECT_CHECK_MS = 250,
    MAX_OPEN_FILES = 30000,
    RESERVED_FILES = 1000 /* file descriptors for purposes other than client connections */
};

/* ---- errors and access control ---- */

/* Sends an error response in OpenAI's format. The error's `type` field is derived from `status`.
   OpenAI has several types for status 429, so in that case `code` is used as the type. */
static void send_error(http_Request *http, unsigned status, const char *code, const char *message,
                       void *user)
{
    Gateway *gateway = user;
    const char *type = status == 429   ? code
                       : status >= 500 ? "server_error"
                                       : "invalid_request_error";
    gateway_openai_ErrorResponse response = {
        .error = {.message = dol_str(message), .type = dol_str(type), .code = status}};
    gateway->errors++;
    http_respond_json(http, status, &gateway_openai_ErrorResponse_type, &response);
}

static bool is_loopback_origin(const char *origin)
{
    static const char *const hosts[] = {"http://127.0.0.1", "http://localhost", "http://[::1]"};
    for (size_t i = 0; i < DOL_COUNT(hosts); i++) {
        size_t len = strlen(hosts[i]);
        if (!strncmp(origin, hosts[i], len) &&
            (!origin[len] ||
             (origin[len] == ':' && !origin[len + 1 + strspn(origin + len + 1, "0123456789")])))
            return true;
    }
    return false;
}

static bool is_allowed_origin(const Gateway *gateway, const char *origin)
{
    for (uint32_t i = 0; i < gateway->config.allowed_origins.len; i++)
        if (dol_string_equal(gateway->config.allowed_origins.data[i], dol_str(origin)))
            return true;
    return is_loopback_origin(origin);
}

/* A preflight request carries no API key (Fetch Standard, section 3.3.2). */
static void respond_to_preflight(http_Request *http)
{
    const char *headers = http_header(http, "Access-Control-Request-Headers");
    http_set_header(http, "Access-Control-Allow-Methods", "GET, POST");
    if (headers && *headers)
        http_set_header(http, "Access-Control-Allow-Headers", headers);
    http_set_header(http, "Access-Control-Max-Age", "600");
    http_respond(http, 204, "text/plain", "", 0);
}

/* Decides whether to serve a request, and implements CORS. If no API keys are configured, rejects
   requests from other web pages, which could otherwise use the gateway through the user's
   browser. */
static bool admit(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    const char *origin = http_header(http, "Origin");
    if (!origin)
        return true;
    bool is_preflight = http_header(http, "Access-Control-Request-Method") != NULL;
    if (!is_allowed_origin(gateway, origin)) {
        if (gateway->client_count && !is_preflight)
            return true;
        http_fail(http, 403, "forbidden_origin",
                  "web pages of this origin may not use the gateway; add the origin to "
                  "gateway.allowed_origins");
        return false;
    }
    http_set_header(http, "Access-Control-Allow-Origin", origin);
    http_set_header(http, "Access-Control-Expose-Headers", "*");
    http_set_header(http, "Vary", "Origin");
    if (is_preflight)
        respond_to_preflight(http);
    return !is_preflight;
}

/* ---- inference requests ---- */

static void free_request(void *data, bool completed)
{
    Request *request = data;
    Gateway *gateway = request->gateway;
    (void)completed;
    request->is_cancelled = request->stage != ENDED;
    gateway->cancelled += request->is_cancelled;
    request->stage = ENDED;
    attempts_stop(request);
    *(request->previous ? &request->previous->next : &gateway->first) = request->next;
    *(request->next ? &request->next->previous : &gateway->last) = request->previous;
    node_bytes_free(&request->text);
    node_bytes_free(&request->copy);
    node_bytes_free(&request->head.fields);
    transcript_free(&request->transcript);
    node_bytes_free(&request->response);
    free(request->tried);
    free(request);
}

static Api api_of(const char *path)
{
    return !strcmp(path, "/chat/completions") ? API_CHAT
           : !strcmp(path, "/completions")    ? API_COMPLETIONS
           : !strcmp(path, "/responses")      ? API_RESPONSES
           : !strcmp(path, "/messages")       ? API_MESSAGES
                                              : API_VECTORS;
}

static void handle_inference(http_Request *http, void *user)
{
    Gateway *gateway = user;
    Request *request = node_alloc(1, sizeof *request);
    request->gateway = gateway;
    request->http = http;
    request->path = http_path(http);
    request->client = http_token_owner(http);
    request->forwarded = http_header(http, "X-Enr-Gateway") != NULL;
    request->text = *http_body(http);
    *http_body(http) = (node_Bytes){0};
    request->arrived = gateway_now(gateway);
    request->tried = node_alloc(gateway->provider_count, sizeof *request->tried);
    request->previous = gateway->last;
    *(gateway->last ? &gateway->last->next : &gateway->first) = request;
    gateway->last = request;
    http_on_close(http, free_request, request);
    request_begin(request, api_of(request->path));
}

/* ---- start and stop ---- */

static const http_Route routes[] = {
    {"POST", "/chat/completions", true, handle_inference},
    {"POST", "/completions", true, handle_inference},
    {"POST", "/embeddings", true, handle_inference},
    {"POST", "/rerank", true, handle_inference},
    {"POST", "/responses", true, handle_inference},
    {"POST", "/messages", true, handle_inference},
    {"GET", "/models", true, status_handle_models},
    {"GET", "/models/*", true, status_handle_model},
    {"GET", "/health", false, status_handle_health},
    {"GET", "/status", true, status_handle_status},
    {"GET", "/metrics", true, status_handle_metrics},
};

/* Sets the limit on open files, and returns the number of client connections that it allows. */
static unsigned connection_limit(void)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0)
        return RESERVED_FILES;
    files.rlim_cur = files.rlim_max < MAX_OPEN_FILES ? files.rlim_max : MAX_OPEN_FILES;
    setrlimit(RLIMIT_NOFILE, &files);
    return (unsigned)(files.rlim_cur > 2 * RESERVED_FILES ? files.rlim_cur - RESERVED_FILES
                                                          : files.rlim_cur / 2);
}

bool server_begin(Gateway *gateway)
{
    const http_Options options = {.address = gateway->node.gateway,
                                  .max_body_bytes = MAX_BODY_BYTES,
                                  .timeout_s = CLIENT_TIMEOUT_S,
                                  .max_connections = connection_limit(),
                                  .disconnect_check_ms = DISCONNECT_CHECK_MS,
                                  .optional_prefix = "/v1",
                                  .allow_anonymous = !gateway->client_count,
                                  .token_header = "X-Api-Key",
                                  .admit = admit,
                                  .send_error = send_error,
                                  .user = gateway};
    char address[80];
    node_show_address(&options.address, address, sizeof address);
    gateway->server = http_start(&gateway->loop, &options);
    if (!gateway->server) {
        fprintf(stderr, "enr: gateway.address: cannot listen on %s: %s\n", address,
                strerror(errno));
        return false;
    }
    http_add_routes(gateway->server, routes, DOL_COUNT(routes), gateway);
    for (size_t i = 0; i < gateway->client_count; i++)
        http_add_token(gateway->server, gateway->clients[i].key, &gateway->clients[i]);
    return true;
}

void server_end(Gateway *gateway)
{
    /* End all requests first. Otherwise, aborting one request would free its provider and dispatch
     * a queued request to it. */
    for (Request *request = gateway->first; request; request = request->next)
        request->stage = ENDED;
    http_stop(gateway->server);
    gateway->server = NULL;
    assert(!gateway->first);
}
