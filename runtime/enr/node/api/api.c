/* The node's two HTTP servers. The Unix socket in the data directory serves the whole API, and its
   file mode is the access control. The TCP port, which every user of the machine can reach, serves
   the read-only routes that browsers and monitoring systems need, and the status page's controls,
   which need a session from login.c. */
#include "enr/node/api/api_internal.h"

#include "enr/base/os/files.h"

#include "node/page.h" /* generated */

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    TOKEN_CHARS = 32,
    TIMEOUT_S = 30,
    MAX_CONNECTIONS = 1000,
    /* Low, so that other users of the machine cannot exhaust the node's file descriptors. */
    MAX_WEB_CONNECTIONS = 100,
    MAX_WEB_BODY_BYTES = 4096,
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

/* Compares hashes, so that the time taken does not depend on the token. */
static bool has_token(const node_Api *api, const http_Request *request)
{
    const char *token = http_token(request);
    uint8_t hash[sizeof api->token_hash];
    return token &&
           !crypto_generichash(hash, sizeof hash, (const uint8_t *)token, strlen(token), NULL, 0) &&
           !sodium_memcmp(hash, api->token_hash, sizeof hash);
}

/* The method decides, so that no route can let the read-only token change something. */
static bool authenticate(http_Request *request, http_Refusal *refusal, void *user)
{
    if (!strcmp(http_method(request), "GET"))
        return has_token(user, request);
    snprintf(refusal->message, sizeof refusal->message,
             "this needs a login; open the link that 'enr status --login' prints");
    return api_has_session(user, request);
}

static void get_page(http_Request *request, void *user)
{
    (void)user;
    http_set_header(request, "Content-Security-Policy",
                    "default-src 'none'; connect-src 'self' http: https:; img-src data:; "
                    "style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
                    "frame-ancestors 'none'");
    http_respond(request, 200, "text/html; charset=utf-8", page_html, sizeof page_html);
}

static void get_openapi(http_Request *request, void *user)
{
    (void)user;
    http_respond(request, 200, "application/json", openapi_json, sizeof openapi_json);
}

/* The routes that both servers have. On TCP, a route that returns private data needs the token. */
static const http_Route web_routes[] = {{"GET", "/", false, get_page},
                                        {"GET", "/v1/openapi.json", false, get_openapi},
                                        {"GET", "/v1/services/check", false, api_check_token},
                                        {"GET", "/v1/status", true, api_get_status},
                                        {"POST", "/v1/pairing", true, api_post_pairing},
                                        {"GET", "/v1/health", false, api_get_health},
                                        {"GET", "/metrics", false, api_get_metrics}};

void node_api_rotate_token(node_Node *node)
{
    char path[NODE_PATH], token[TOKEN_CHARS + 1];
    uint8_t random[TOKEN_CHARS / 2];
    assert(node->api && node->api->web);
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(token, sizeof token, random, sizeof random);
    crypto_generichash(node->api->token_hash, sizeof node->api->token_hash, (uint8_t *)token,
                       TOKEN_CHARS, NULL, 0);
    node_data_path(&node->config, "api.token", path);
    if (!os_replace_file(path, token, TOKEN_CHARS, 0600))
        fprintf(stderr, "enr: cannot write %s: %s; the status page is unavailable\n", path,
                strerror(errno));
}

static bool start_socket_server(node_Api *api)
{
    const char *directory = api->node->config.directory;
    api->server = http_start(&api->node->loop, &(http_Options){.socket_directory = directory,
                                                               .max_body_bytes = MAX_BODY_BYTES,
                                                               .timeout_s = TIMEOUT_S,
                                                               .max_connections = MAX_CONNECTIONS,
                                                               .send_error = send_error});
    if (!api->server) {
        fprintf(stderr, "enr: cannot listen on %s/enr.sock: %s\n", directory,
                errno == EADDRINUSE ? "the node is already running" : strerror(errno));
        return false;
    }
    http_add_routes(api->server, web_routes, DOL_COUNT(web_routes), api);
    api_add_payment_routes(api);
    api_add_read_routes(api);
    api_add_message_routes(api);
    api_add_path_routes(api);
    api_add_admin_routes(api);
    api_add_identity_routes(api);
    api->node->host.api = api->server;
    return true;
}

static bool start_web_server(node_Api *api)
{
    const struct sockaddr_in6 *address = &api->node->config.http;
    node_show_address(address, api->host, sizeof api->host);
    api->web = http_start(&api->node->loop, &(http_Options){.address = *address,
                                                            .max_body_bytes = MAX_WEB_BODY_BYTES,
                                                            .timeout_s = TIMEOUT_S,
                                                            .max_connections = MAX_WEB_CONNECTIONS,
                                                            .authenticate = authenticate,
                                                            .admit = admit,
                                                            .send_error = send_error,
                                                            .user = api});
    if (!api->web) {
        fprintf(stderr,
                "enr: cannot listen at %s: %s; choose another node.http_address in enr.toml\n",
                api->host, strerror(errno));
        return false;
    }
    http_add_routes(api->web, web_routes, DOL_COUNT(web_routes), api);
    api_add_login_routes(api);
    api->node->host.page = api->web;
    /* An open page sends its token to whichever process listens on the port while the node is down,
       so a token must not outlive the node's process. */
    node_api_rotate_token(api->node);
    return true;
}

bool node_api_begin(node_Node *node)
{
    assert(!node->api);
    node_Api *api = node->api = node_alloc(1, sizeof *api);
    api->node = node;
    api->ctx = dol_context_new(NULL);
    return api->ctx && start_socket_server(api) && start_web_server(api);
}

void node_api_end(node_Node *node)
{
    node_Api *api = node->api;
    if (!api)
        return;
    api_abandon_deferred(api);
    api_abandon_reads(api);
    http_stop(api->server);
    http_stop(api->web);
    dol_context_free(api->ctx);
    free(api);
    node->api = NULL;
}
