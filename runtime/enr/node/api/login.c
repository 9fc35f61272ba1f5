/* Logging in to the status page. The node's user gets a ticket on the Unix socket, and the page
   exchanges it for a session. A link stays in a terminal and in a browser's history, so it carries
   only the ticket. A session is a bearer token, which a browser never sends on its own. */
#include "enr/node/api/api_internal.h"

#include <string.h>

enum { TICKET_S = 2 * 60, SESSION_S = 30 * 60, SECRET_BYTES = 16 };

static void hash_secret(const char *secret, uint8_t hash[crypto_generichash_BYTES])
{
    crypto_generichash(hash, crypto_generichash_BYTES, (const uint8_t *)secret, strlen(secret),
                       NULL, 0);
}

/* Returns the unexpired entry for the request's bearer token, or NULL. */
static api_Secret *find(const node_Api *api, api_Secret table[API_MAX_LOGINS],
                        const http_Request *request)
{
    const char *token = http_token(request);
    uint8_t hash[crypto_generichash_BYTES];
    if (!token)
        return NULL;
    hash_secret(token, hash);
    for (api_Secret *entry = table; entry < table + API_MAX_LOGINS; entry++)
        if (!sodium_memcmp(hash, entry->hash, sizeof hash) &&
            node_now(api->node) < entry->expires_at)
            return entry;
    return NULL;
}

/* Responds with a new secret, which replaces the one that expires first. */
static void issue(const node_Api *api, api_Secret table[API_MAX_LOGINS], unsigned lifetime_s,
                  http_Request *request)
{
    uint8_t random[SECRET_BYTES];
    char secret[2 * SECRET_BYTES + 1];
    api_Secret *oldest = table;
    for (api_Secret *entry = table; entry < table + API_MAX_LOGINS; entry++)
        if (entry->expires_at < oldest->expires_at)
            oldest = entry;
    randombytes_buf(random, sizeof random);
    sodium_bin2hex(secret, sizeof secret, random, sizeof random);
    hash_secret(secret, oldest->hash);
    oldest->expires_at = node_now(api->node) + lifetime_s * UINT64_C(1000);
    http_respond_json(request, 200, &node_api_LoginResponse_type,
                      &(node_api_LoginResponse){dol_str(secret), lifetime_s});
}

static void post_login(http_Request *request, void *user)
{
    node_Api *api = user;
    issue(api, api->tickets, TICKET_S, request);
}

static void post_session(http_Request *request, void *user)
{
    node_Api *api = user;
    api_Secret *ticket = find(api, api->tickets, request);
    if (!ticket) {
        http_set_header(request, "WWW-Authenticate", "Bearer");
        http_fail(request, 401, "unauthorized",
                  "the login link has been used or has expired; run 'enr status --login' again");
        return;
    }
    *ticket = (api_Secret){0};
    issue(api, api->sessions, SESSION_S, request);
}

bool api_has_session(node_Api *api, const http_Request *request)
{
    return find(api, api->sessions, request) != NULL;
}

void api_add_login_routes(node_Api *api)
{
    static const http_Route login = {"POST", "/v1/login", true, post_login},
                            session = {"POST", "/v1/session", false, post_session};
    http_add_routes(api->server, &login, 1, api);
    http_add_routes(api->web, &session, 1, api);
}
