/* The gateway's HTTP routes and their access control. */
#include "enr/gateway/inner.h"

#include "enr/base/os/sockets.h"

#include <gateway/ollama.h>
#include <gateway/sharing.h>

#include <errno.h>

enum {
    CLIENT_TIMEOUT_S = 60,
    DISCONNECT_CHECK_MS = 250,
    MAX_OPEN_FILES = 30000,
    USUAL_OPEN_FILES = 1000
};

/* ---- errors and access control ---- */

/* Sends an error that does not belong to an inference request. */
static void send_error(http_Request *http, unsigned status, const char *code, const char *message,
                       void *user)
{
    Gateway *gateway = user;
    node_Bytes body = {0};
    (void)code;
    gateway->errors++;
    const char *path = http_path(http);
    Api api = !strncmp(path, "/api/", strlen("/api/")) ? API_OLLAMA_CHAT
              : strstr(path, "/messages")              ? API_MESSAGES
                                                       : API_CHAT;
    request_append_error(gateway, api, status,
                         status >= 500 ? "server_error" : "invalid_request_error", message, &body);
    node_appendf(&body, "\n");
    http_respond(http, status, "application/json", body.data, body.len);
    node_bytes_free(&body);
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

static bool is_listed_origin(const Gateway *gateway, const char *origin)
{
    for (uint32_t i = 0; i < gateway->config->allowed_origins.len; i++)
        if (dol_string_equal(*(const dol_String *)NODE_ITEM(gateway->config->allowed_origins, i),
                             dol_str(origin)))
            return true;
    return false;
}

static bool is_allowed_origin(const Gateway *gateway, const char *origin)
{
    bool is_desktop = false;
    gateway_sharing_is_desktop_origin_try(gateway_scratch(gateway), dol_str(origin), &is_desktop);
    return is_desktop || is_listed_origin(gateway, origin) || is_loopback_origin(origin);
}

/* A browser sends no Origin when a page embeds a URL, but it says where the request comes from. */
bool server_is_from_unlisted_page(const Gateway *gateway, const http_Request *http)
{
    const char *origin = http_header(http, "Origin"), *site = http_header(http, "Sec-Fetch-Site");
    return origin ? !is_listed_origin(gateway, origin) : site && strcmp(site, "none") != 0;
}

/* Any other name could result from DNS rebinding, and browsers send no Sec-Fetch-Site to any other
   spelling of a loopback address. */
static bool is_allowed_host(const Gateway *gateway, const char *header)
{
    char origin[NODE_ENDPOINT_BYTES + 10], own[NODE_ADDRESS_BYTES];
    node_show_address(&gateway->settings->address, own, sizeof own);
    if (!header || (!strcmp(header, own) && node_is_loopback(&gateway->settings->address)))
        return true;
    snprintf(origin, sizeof origin, "https://%s", header);
    if (is_listed_origin(gateway, origin))
        return true;
    snprintf(origin, sizeof origin, "http://%s", header);
    return is_allowed_origin(gateway, origin);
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

/* Implements CORS. If the gateway needs no API key, rejects
   requests from other web pages, which could otherwise use the gateway through the user's
   browser. */
static bool admit_origin(http_Request *http, const Gateway *gateway)
{
    const char *origin = http_header(http, "Origin");
    if (!origin)
        return true;
    bool is_preflight = http_header(http, "Access-Control-Request-Method") != NULL;
    if (!is_allowed_origin(gateway, origin)) {
        if (clients_need_keys(gateway, http) && !is_preflight)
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

static bool admit(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    const char *hops = http_header(http, HOPS_HEADER);
    if (hops && strcmp(hops, "1") != 0)
        http_fail(http, 508, "loop_detected",
                  "the request has passed two gateways; join the machines instead");
    else if (!clients_need_keys(gateway, http) &&
             !is_allowed_host(gateway, http_header(http, "Host")))
        http_fail(http, 403, "forbidden_host",
                  "header Host: the gateway needs no API key, so use its address, or add the "
                  "origin to gateway.allowed_origins");
    else
        return admit_origin(http, gateway);
    return false;
}

/* ---- inference requests ---- */

static void set_headers(const Request *request)
{
    http_Request *http = request->connection;
    const node_Bytes *fields = &request->head.fields;
    for (size_t at = 0; at < fields->len;) {
        const char *name = (const char *)fields->data + at, *value = name + strlen(name) + 1;
        http_set_header(http, name, value);
        at += strlen(name) + strlen(value) + 2;
    }
    if (request->head.retry_after_s) {
        char seconds[24];
        snprintf(seconds, sizeof seconds, "%" PRIu64, request->head.retry_after_s);
        http_set_header(http, "Retry-After", seconds);
    }
    if (request->cached)
        http_set_header(http, "X-Enr-Cache", "hit");
    if (request->machines.len) {
        char names[1000];
        node_format(names, sizeof names, "%.*s", (int)request->machines.len,
                    (char *)request->machines.data);
        http_set_header(http, MACHINES_HEADER, names);
    }
    if (*request->provider)
        http_set_header(http, "X-Enr-Provider", request->provider);
    if (*request->serving_machine)
        http_set_header(http, SERVING_HEADER, request->serving_machine);
    if (*request->reason && request->head.status == 200)
        http_set_header(http, "X-Enr-Reason", request->reason);
}

static void respond(Request *request)
{
    set_headers(request);
    http_respond(request->connection, request->head.status, request->head.type,
                 request->response.data, request->response.len);
}

static void begin_stream(Request *request)
{
    set_headers(request);
    http_set_header(request->connection, "X-Accel-Buffering", "no"); /* for nginx in front */
    http_stream_begin(request->connection, request->head.status, request->head.type,
                      request_on_sent, request);
}

static size_t write_stream(Request *request, const node_Bytes *data)
{
    return http_stream_write(request->connection, data->data, data->len);
}

static void end_stream(Request *request, bool is_complete)
{
    if (is_complete)
        http_stream_end(request->connection);
    else
        http_abort(request->connection);
}

static void on_close(void *request, bool completed)
{
    (void)completed;
    request_free(request);
}

static void handle_inference(http_Request *http, void *user)
{
    static const Responder responder = {respond, begin_stream, write_stream, end_stream};
    const char *beta = http_header(http, "anthropic-beta");
    Client *client;
    if (!client_of(user, http, &client))
        return;
    Request *request =
        request_new(user, &responder, http, endpoint_find(http_path(http)), http_body(http));
    request->client = client;
    request->is_from_owner = !client && clients_is_owner(request->gateway, http);
    if (!client)
        clients_name_user(http, request->user);
    request->forwarded = http_header(http, HOPS_HEADER) != NULL;
    if (beta && node_is_printable(beta))
        node_format(request->beta, sizeof request->beta, "%s", beta);
    http_on_close(http, on_close, request);
    request_begin(request);
}

/* ---- other routes ---- */

/* Ollama's command line and many of its clients probe this route. */
static void handle_root(http_Request *http, void *user)
{
    static const char text[] = "enr is running\n";
    const char *accept = http_header(http, "Accept");
    bool is_browser = accept && strstr(accept, "text/html");
    (void)user;
    if (is_browser)
        http_set_header(http, "Location", "/chat");
    http_respond(http, is_browser ? 302 : 200, "text/plain", text, strlen(text));
}

static void handle_version(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    gateway_ollama_Version newest = {gateway_ollama_API_VERSION};
    for (size_t i = 0; i < gateway->providers.count; i++) {
        dol_String version = dol_str(gateway->providers.list[i]->version);
        bool is_newer = false;
        gateway_context_is_newer_try(gateway_scratch(gateway), version, newest.version, &is_newer);
        newest.version = is_newer ? version : newest.version;
    }
    http_respond_json(http, 200, &gateway_ollama_Version_type, &newest);
}

/* Only after this status does Codex use HTTP at once. */
static void refuse_websocket(http_Request *http, void *user)
{
    (void)user;
    http_fail(http, 426, "no_websocket", "the gateway has no WebSocket API; use POST");
}

static void refuse_change(http_Request *http, void *user)
{
    (void)user;
    http_fail(http, 403, "forbidden",
              "the gateway only pulls models; make other changes on the machine itself");
}

static const http_Route routes[] = {
#define ENDPOINT(path, api, is_at_root) {"POST", path, true, handle_inference},
#include "enr/gateway/endpoints.def"
#undef ENDPOINT
    {"GET", "/responses", true, refuse_websocket},
    {"GET", "/models", true, models_handle_list},
    {"GET", "/models/*", true, models_handle_one},
    {"GET", "/api/tags", true, models_handle_ollama},
    {"GET", "/api/ps", true, models_handle_ollama},
    {"GET", "/api/version", false, handle_version},
    {"POST", "/api/pull", true, pull_handle},
    {"POST", "/api/push", true, refuse_change},
    {"POST", "/api/create", true, refuse_change},
    {"POST", "/api/copy", true, refuse_change},
    {"DELETE", "/api/delete", true, refuse_change},
    {"GET", "/", false, handle_root},
    {"HEAD", "/", false, handle_root},
    {"GET", "/chat", false, chat_page_handle},
    {"GET", "/assets/*", false, chat_page_handle},
    {"GET", "/health", false, status_handle_health},
    {"GET", "/status", true, status_handle_status},
    {"GET", "/status.txt", true, status_handle_summary},
    {"GET", "/metrics", true, status_handle_metrics},
};

/* ---- start and stop ---- */

/* Raises the limit on open files, and returns the number of client connections that it allows. */
/* A request needs one descriptor for its provider, and the node keeps a fifth for itself. */
static unsigned connection_limit(bool has_tls)
{
    unsigned descriptors = os_raise_descriptor_limit(MAX_OPEN_FILES);
    descriptors = descriptors ? descriptors : USUAL_OPEN_FILES;
    descriptors = descriptors < http_max_descriptors() ? descriptors : http_max_descriptors();
    return descriptors * 4 / 5 / (has_tls ? 1u + HTTP_TLS_DESCRIPTORS : 2u);
}

static bool charge(void *user, http_Resource resource, const char *client, int64_t amount)
{
    Gateway *gateway = user;
    return host_charge(&gateway->budgets[resource], client, amount);
}

bool server_begin(Gateway *gateway)
{
    const Settings *settings = gateway->settings;
    const http_Options options = {.tls_certificate = (const char *)settings->tls_certificate.data,
                                  .tls_key = (const char *)settings->tls_key.data,
                                  .max_body_bytes = MAX_BODY_BYTES,
                                  .charge = charge,
                                  .timeout_s = CLIENT_TIMEOUT_S,
                                  .max_connections = connection_limit(settings->tls_key.len),
                                  .disconnect_check_ms = DISCONNECT_CHECK_MS,
                                  .optional_prefix = "/v1",
                                  .token_header = "X-Api-Key",
                                  .authenticate = clients_authenticate,
                                  .admit = admit,
                                  .send_error = send_error,
                                  .user = gateway};
    gateway->budgets[HTTP_REQUESTS].limits =
        node_client_budgets_open_requests(gateway->rules, options.max_connections);
    gateway->budgets[HTTP_BODY_BYTES].limits = node_client_budgets_REQUEST_BYTES;
    gateway->budgets[HTTP_RESPONSE_BYTES].limits = node_client_budgets_RESPONSE_BYTES;
    if (!(gateway->server = http_start(gateway->host->loop, &options)))
        return false;
    http_add_routes(gateway->server, routes, DOL_COUNT(routes), gateway);
    return true;
}

enum { MAIN_LISTENER, LOOPBACK_LISTENER, OLLAMA_LISTENER };

/* The programs of this machine keep their address when the gateway is opened to the LAN. */
bool server_listen(Gateway *gateway, const Settings *settings)
{
    const struct sockaddr_in6 *address = &settings->address, none = {0};
    struct sockaddr_in6 local;
    char text[NODE_ADDRESS_BYTES];
    *gateway->url = 0;
    for (unsigned i = MAIN_LISTENER; i <= OLLAMA_LISTENER; i++)
        http_listen(gateway->server, i, &none);
    if (!http_listen(gateway->server, MAIN_LISTENER, address))
        return false;
    if (!address->sin6_family)
        return true;
    node_read_address("127.0.0.1:1", &local);
    local.sin6_port = address->sin6_port;
    bool has_local =
        !node_is_loopback(address) &&
        (node_is_wildcard(address) || http_listen(gateway->server, LOOPBACK_LISTENER, &local));
    node_show_address(has_local ? &local : address, text, sizeof text);
    snprintf(gateway->url, sizeof gateway->url, "http%s://%s/v1", settings->tls_key.len ? "s" : "",
             text);
    node_show_address(address, text, sizeof text);
    log_write(gateway->host->logger, LOG_LEVEL_INFO, "gateway.listening",
              "The gateway is listening on http%s://%s/v1", settings->tls_key.len ? "s" : "", text);
    gateway->ollama_error =
        http_listen(gateway->server, OLLAMA_LISTENER, &settings->ollama_address) ? 0 : errno;
    return true;
}
