/* Who a request comes from, and what its API key or its partner's share allows. */
#include "enr/gateway/inner.h"

#include <gateway/sharing.h>

Client *client_new(keys_Credential *credential)
{
    Client *client = node_alloc(1, sizeof *client);
    client->credential = credential;
    snprintf(client->name, sizeof client->name, "%s", credential->name);
    return client;
}

void client_free(Client *client)
{
    if (client && client->credential) {
        keys_credential_free(client->credential);
        free(client);
    }
}

const char *client_identity(const Client *client)
{
    return !client ? "" : client->credential ? client->credential->fingerprint : client->name;
}

/* ---- authentication ---- */

bool clients_need_keys(const Gateway *gateway, const http_Request *http)
{
    static const char *const proxy_headers[] = {"Forwarded", "X-Forwarded-For", "X-Real-Ip"};
    const struct sockaddr_in6 *address = &gateway->settings->address;
    bool is_proxied = false;
    for (size_t i = 0; http && i < DOL_COUNT(proxy_headers); i++)
        is_proxied |= http_header(http, proxy_headers[i]) != NULL;
    return gateway_sharing_requires_key(gateway->rules, gateway->config,
                                        !address->sin6_family || node_is_loopback(address),
                                        is_proxied, keys_exist(gateway->keys));
}

/* Stores the verified key, or NULL if the request needs none. */
static bool identify(const Gateway *gateway, http_Request *http, http_Refusal *refusal,
                     keys_Credential **credential)
{
    const struct sockaddr_in6 address = http_client_address(http);
    const char *token = http_token(http);
    char source[NODE_ADDRESS_BYTES];
    *credential = NULL;
    keys_subject_of(&address, source);
    if (!keys_admits_address(gateway->keys, source, refusal->message))
        refusal->status = 403;
    else if (token && keys_is_key(token))
        *credential = keys_authenticate(gateway->keys, token, source, refusal->message);
    else if (!clients_need_keys(gateway, http))
        return true;
    else
        snprintf(refusal->message, sizeof refusal->message,
                 "%s; send a key from 'enr key add' in the header \"Authorization: Bearer KEY\"",
                 token && *token ? "the API key is not valid" : "the request has no API key");
    if (!*credential)
        keys_log_refusal(gateway->keys, refusal->status == 403 ? "blocked_address" : "invalid_key",
                         source, refusal->message);
    return *credential != NULL;
}

bool clients_authenticate(http_Request *http, http_Refusal *refusal, void *gateway)
{
    keys_Credential *credential;
    bool ok = identify(gateway, http, refusal, &credential);
    keys_credential_free(credential);
    return ok;
}

bool client_of(const Gateway *gateway, http_Request *http, Client **client)
{
    http_Refusal refusal = {.status = 401};
    keys_Credential *credential;
    bool ok = identify(gateway, http, &refusal, &credential);
    if (!ok)
        http_fail(http, refusal.status, "unauthorized", "%s", refusal.message);
    *client = credential ? client_new(credential) : NULL;
    return ok;
}

/* ---- caveats ---- */

/* A partner reads what it is sent, so only a key can allow that. */
static bool allows(const Client *client, keys_caveats_Access access, char why[KEYS_ERROR_BYTES])
{
    if (client && client->credential)
        return keys_allows(client->credential, access, why);
    if (access.partner.some && why)
        node_format(why, KEYS_ERROR_BYTES,
                    "the partner %.*s would read the request, so it needs an API key that "
                    "allows that; see the option --partners of 'enr key add'",
                    (int)access.partner.value.len, access.partner.value.data);
    return !access.partner.some;
}

static void log_refusal(const Gateway *gateway, const Client *client, const char *why)
{
    keys_log_refusal(gateway->keys, "forbidden", client ? client->name : "localhost", why);
}

bool gateway_allows(const Gateway *gateway, http_Request *http, keys_caveats_Access access,
                    keys_Credential **credential, http_Refusal *refusal)
{
    *refusal = (http_Refusal){.status = 401};
    if (!identify(gateway, http, refusal, credential))
        return false;
    Client *client = *credential ? client_new(*credential) : NULL;
    if (allows(client, access, refusal->message)) {
        free(client);
        return true;
    }
    refusal->status = 403;
    log_refusal(gateway, client, refusal->message);
    client_free(client);
    *credential = NULL;
    return false;
}

/* A foreign client gets only what the members share. It never reaches the cloud or a partner. */
static bool is_shared_with_foreigners(const Provider *provider, const Model *model)
{
    return provider->origin == ANNOUNCED || (provider->is_shared && model && model->is_shared);
}

bool client_may_use(const Client *client, const Provider *provider, const Model *model,
                    char why[KEYS_ERROR_BYTES])
{
    const Gateway *gateway = provider->gateway;
    bool is_cloud = provider->kind == gateway_config_ProviderKind_Cloud;
    dol_String names[] = {dol_str(model ? model->public_name : provider->fallback_model),
                          dol_str(model ? model->original_name : "")};
    const keys_caveats_Access access = {
        .model = {names, model ? 2 : 1, 0},
        .uses_cloud = is_cloud,
        .partner = {provider->origin == PARTNER, dol_str(provider->partner)},
        .foreign_tier = {*provider->foreign_tier != 0, dol_str(provider->foreign_tier)}};
    if (why)
        *why = 0;
    if (client &&
        ((client->is_filter && (provider->peer || is_cloud)) || (client->is_private && is_cloud) ||
         (client->is_foreign && !is_shared_with_foreigners(provider, model))))
        return false;
    if (client && !client->credential && is_cloud &&
        !gateway_sharing_may_use_cloud(gateway->rules, gateway->config, dol_str(client->name))) {
        if (why)
            snprintf(why, KEYS_ERROR_BYTES,
                     "this client may not use the cloud; see gateway.cloud_clients");
        return false;
    }
    return allows(client, access, why);
}

void client_forbid(Request *request, const char *why)
{
    log_refusal(request->gateway, request->client, why);
    request_fail(request, 403, "permission_error", "%s", why);
}

static bool has_permitted_provider(const Request *request)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        if (provider_model(table->list[i], request))
            return true;
    return false;
}

/* The caveats apply to the model that would respond. The requested name matters only if there is
   none, so that the status does not reveal whether a forbidden model exists. */
bool client_check_request(Request *request)
{
    char why[KEYS_ERROR_BYTES];
    Api api = request->body.api;
    dol_String name = dol_str(request->model);
    if (!request->client || !request->client->credential)
        return true;
    const keys_caveats_Access access = {
        .operation = {api != API_OLLAMA_SHOW, api_generates(api) || api == API_TOKEN_COUNT
                                                  ? keys_caveats_Operation_Chat
                                                  : keys_caveats_Operation_Embeddings},
        .model = {&name, has_permitted_provider(request) ? 0 : 1, 0}};
    bool ok = allows(request->client, access, why);
    if (!ok)
        client_forbid(request, why);
    return ok;
}

/* ---- requests in progress ---- */

/* Returns the status with which a request must end now, or 0. */
static unsigned recheck(const Request *request, char why[KEYS_ERROR_BYTES])
{
    const keys_Credential *credential = request->client->credential;
    if (!credential->is_valid(credential, why))
        return request->client->is_partner ? 403 : 401;
    for (const Attempt *at = request->attempts; at < request->attempts + MAX_ATTEMPTS; at++) {
        const Provider *provider = at->provider;
        if (!provider || provider->origin != PARTNER)
            continue;
        const Model *model = provider_match(provider, request);
        if (provider->is_retired)
            snprintf(why, KEYS_ERROR_BYTES, "the partner %s is no longer used", provider->partner);
        if (provider->is_retired ||
            (model && !client_may_use(request->client, provider, model, why)))
            return 403;
    }
    return 0;
}

bool client_recheck(Request *request)
{
    char why[KEYS_ERROR_BYTES];
    unsigned status = request->client && request->client->credential ? recheck(request, why) : 0;
    if (!status)
        return true;
    log_refusal(request->gateway, request->client, why);
    *request->error = 0; /* a stream would otherwise end with the error of an earlier provider */
    request->response.len = 0;
    request_fail(request, status, status == 401 ? "authentication_error" : "permission_error", "%s",
                 why);
    return false;
}
