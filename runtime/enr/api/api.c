/* The node's HTTP server for local programs and people: a JSON API, metrics and a web page.
   Requests that change state need the bearer token in the file api.token. */
#include "enr/api/api_internal.h"

#include "node/page.h" /* generated */

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    TOKEN_CHARS = 32,
    MAX_TOKEN_FILE_BYTES = 100,
    TIMEOUT_S = 30,
    MAX_CONNECTIONS = 1000,
    MAX_BODY_BYTES = 1 << 16 /* enough for the longest body of /v1/payments */
};

void api_respond_ok(http_Request *request)
{
    http_respond_json(request, 200, &node_api_EmptyResponse_type,
                      &(node_api_EmptyResponse){.ok = true});
}

static void send_error(http_Request *request, unsigned status, const char *code,
                       const char *message, void *user)
{
    node_api_ErrorResponse response = {{dol_str(code), dol_str(message)}};
    (void)user;
    http_respond_json(request, status, &node_api_ErrorResponse_type, &response);
}

static bool is_own_host(const node_Api *api, const char *host)
{
    static const char localhost[] = "localhost";
    const char *port = strrchr(api->host, ':');
    assert(port);
    return !strcmp(host, api->host) || (!strncmp(host, localhost, strlen(localhost)) &&
                                        !strcmp(host + strlen(localhost), port));
}

/* Decides whether to accept a request, so that web sites cannot use the node through a visitor's
 * browser. The Host check defeats DNS rebinding, and the Origin check defeats cross-site
 * requests. */
static bool admit(http_Request *request, void *user)
{
    static const char scheme[] = "http://";
    const node_Api *api = user;
    const char *host = http_header(request, "Host"), *origin = http_header(request, "Origin");
    if (!host || !is_own_host(api, host)) {
        http_fail(request, 403, "forbidden_host",
                  "header Host: \"%s\" is not this node's address; use %s", host ? host : "",
                  api->host);
        return false;
    }
    if (origin && (strncmp(origin, scheme, strlen(scheme)) != 0 ||
                   !is_own_host(api, origin + strlen(scheme)))) {
        http_fail(request, 403, "forbidden_origin",
                  "header Origin: requests from \"%s\" are not allowed; open http://%s/ instead",
                  origin, api->host);
        return false;
    }
    return true;
}

static void get_page(http_Request *request, void *user)
{
    (void)user;
    http_set_header(request, "Content-Security-Policy",
                    "default-src 'none'; connect-src 'self'; img-src data:; "
                    "style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
                    "frame-ancestors 'none'");
    http_respond(request, 200, "text/html; charset=utf-8", node_page, sizeof node_page);
}

static void get_openapi(http_Request *request, void *user)
{
    (void)user;
    http_respond(request, 200, "application/json", node_openapi, sizeof node_openapi);
}

/* Reads api.token, or creates it if it is missing or too short. */
static bool load_token(const node_Config *config, char token[TOKEN_CHARS + 1])
{
    char path[NODE_PATH];
    node_Bytes file;
    uint8_t random[TOKEN_CHARS / 2];
    node_data_path(config, "api.token", path);
    if (node_read_file(path, MAX_TOKEN_FILE_BYTES, &file)) {
        snprintf(token, TOKEN_CHARS + 1, "%s", (char *)file.data);
        node_bytes_free(&file);
        if (strlen(token) == TOKEN_CHARS)
            return true;
    }
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(token, TOKEN_CHARS + 1, random, sizeof random);
    if (node_write_file(path, token, TOKEN_CHARS, 0600))
        return true;
    fprintf(stderr, "enr: cannot write %s: %s\n", path, strerror(errno));
    return false;
}

http_Server *node_api_server(const node_Node *node)
{
    assert(node->api && node->api->server);
    return node->api->server;
}

bool node_api_begin(node_Node *node)
{
    static const http_Route routes[] = {{"GET", "/", false, get_page},
                                        {"GET", "/v1/openapi.json", false, get_openapi},
                                        {"GET", "/v1/status", false, api_get_status},
                                        {"GET", "/metrics", false, api_get_metrics}};
    char token[TOKEN_CHARS + 1];
    assert(!node->api);
    node_Api *api = node->api = node_alloc(1, sizeof *api);
    api->node = node;
    node_show_address(&node->config.http, api->host, sizeof api->host);
    if (!load_token(&node->config, token))
        return false;
    http_Options options = {.address = node->config.http,
                            .max_body_bytes = MAX_BODY_BYTES,
                            .timeout_s = TIMEOUT_S,
                            .max_connections = MAX_CONNECTIONS,
                            .admit = admit,
                            .send_error = send_error,
                            .user = api};
    api->ctx = dol_context_new(NULL);
    api->server = api->ctx ? http_start(&node->loop, &options) : NULL;
    if (!api->server) {
        fprintf(stderr, "enr: cannot listen at %s: %s\n", api->host, strerror(errno));
        return false;
    }
    http_add_token(api->server, token, api);
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
    api_add_payment_routes(api);
    api_add_message_routes(api);
    api_add_admin_routes(api);
    return true;
}

void node_api_end(node_Node *node)
{
    node_Api *api = node->api;
    if (!api)
        return;
    api_abandon_deferred(api);
    http_stop(api->server);
    dol_context_free(api->ctx);
    free(api);
    node->api = NULL;
}
