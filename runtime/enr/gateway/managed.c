/* The model servers that the fleet runs on this node, and the requests that wait for the fleet. */
#include "enr/gateway/inner.h"

#include <gateway/sharing.h>

#include <strings.h>

/* ---- servers ---- */

static void configure(dol_Context *ctx, void *data)
{
    Provider *provider = data;
    gateway_config_ProviderConfig config = gateway_sharing_managed(
        ctx, provider->gateway->config, provider->loopback_port, provider->is_standby);
    provider_configure(provider, &config);
}

void managed_configure(Provider *provider)
{
    assert(provider->origin == MANAGED);
    host_call(provider->gateway->host, configure, provider);
    provider->gateway->has_new_catalog = true;
}

uint64_t gateway_add_server(Gateway *gateway, uint16_t port)
{
    Provider *provider = provider_new(gateway, &gateway->providers, MANAGED);
    provider->loopback_port = port;
    /* Loading is no failure, and must not delay the requests for other models. */
    provider->known = provider->has_list = true;
    snprintf(provider->check_error, sizeof provider->check_error, "%s", "it is loading its model");
    managed_configure(provider);
    provider_assess(provider);
    return provider->serial;
}

static Provider *find_server(const Gateway *gateway, uint64_t serial)
{
    Provider *provider = provider_by_serial(gateway, serial);
    assert(provider && provider->origin == MANAGED && !provider->is_retired);
    return provider;
}

void gateway_set_standby(Gateway *gateway, uint64_t serial, bool is_standby)
{
    Provider *provider = find_server(gateway, serial);
    if (provider->is_standby == is_standby)
        return;
    provider->is_standby = is_standby;
    managed_configure(provider);
}

void gateway_remove_server(Gateway *gateway, uint64_t serial)
{
    provider_retire(find_server(gateway, serial));
    gateway->has_new_catalog = true;
}

gateway_ServerState gateway_server_state(const Gateway *gateway, uint64_t serial)
{
    const Provider *provider = find_server(gateway, serial);
    gateway_ServerState state = {.is_up = provider->is_up};
    for (const Request *request = gateway->first; request; request = request->next)
        for (const Attempt *at = request->attempts; at < request->attempts + MAX_ATTEMPTS; at++)
            if (at->provider == provider && at->sent_us && !at->paused) {
                state.is_awaited = true;
                state.output_ms = at->last_data_ms;
            }
    return state;
}

/* ---- waiting ---- */

void gateway_expect_models(Gateway *gateway, const char *const *names, size_t count)
{
    gateway->expected_models.len = 0;
    for (size_t i = 0; i < count; i++)
        node_bytes_append(&gateway->expected_models, names[i], strlen(names[i]) + 1);
}

bool managed_is_expected(const Request *request)
{
    const node_Bytes *names = &request->gateway->expected_models;
    char public_name[MODEL_NAME_BYTES];
    for (size_t at = 0; at < names->len; at += strlen((char *)names->data + at) + 1) {
        model_public_name(request->gateway, (char *)names->data + at, public_name);
        if (!strcasecmp(public_name, request->model))
            return true;
    }
    return false;
}

/* Ollama's lines of JSON have no comments. */
static void keep_alive(Request *request, uint64_t now)
{
    node_Bytes comment = {0};
    if (!request->streaming || api_is_ollama(request->endpoint->api) ||
        now - request->kept_alive_at < gateway_health_KEEP_ALIVE_MS)
        return;
    request->kept_alive_at = now;
    node_appendf(&comment, ": waiting for the model\n\n");
    request->buffered_bytes = request->responder->write(request, &comment);
    node_bytes_free(&comment);
}

bool managed_hold(Request *request)
{
    const Gateway *gateway = request->gateway;
    uint64_t now = host_now(gateway->host);
    if (gateway->shutdown_ms || request->error_status || !request->was_placed)
        return false;
    gateway_health_Outage outage = {.waited_ms = now - request->dispatched_at,
                                    .is_placed = managed_is_expected(request),
                                    .is_request_blamed = !request->tried.len ||
                                                         request->head.status == 400 ||
                                                         request->head.status == 500};
    for (size_t i = 0; i < gateway->providers.count; i++) {
        const Provider *provider = gateway->providers.list[i];
        TriedProvider *tried = request_tried(request, provider);
        outage.has_healthy_provider |= provider->seen.healthy && provider_match(provider, request);
        /* A provider whose node was only thought to be down gets another turn when it returns. */
        if (tried && !provider->seen.healthy)
            tried->serial = 0;
    }
    if (!gateway_health_Outage_is_worth_waiting(gateway->rules, &outage,
                                                &gateway->config->placement_timeout))
        return false;
    keep_alive(request, now);
    return true;
}
