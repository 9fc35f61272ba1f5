/* The gateway's driver: startup, timers, reload and shutdown, and helpers shared by its files. */
#include "enr/gateway/inner.h"

#include <node/api.h>

#include <errno.h>
#include <signal.h>

enum {
    TICK_MS = 250,
    SHUTDOWN_GRACE_MS = 30000, /* for the requests in flight */
    SETTLEMENT_GRACE_MS = 3000 /* for their payments afterwards */
};

/* ---- shared helpers ---- */

dol_Context *gateway_scratch(const Gateway *gateway)
{
    dol_context_reset(gateway->scratch);
    return gateway->scratch;
}

http_Server *gateway_server(const Gateway *gateway)
{
    return gateway->server;
}

bool gateway_append_json(Gateway *gateway, node_Bytes *text, const dol_Type *type,
                         const void *value)
{
    bool ok = core_append_json(gateway->scratch, type, value, text);
    dol_context_reset(gateway->scratch);
    return ok;
}

/* ---- the event loop ---- */

static void on_soon(void *user, dol_Context *ctx)
{
    Gateway *gateway = user;
    node_Bytes changed = gateway->changed_peers;
    (void)ctx;
    gateway->changed_peers = (node_Bytes){0};
    for (size_t i = 0; i < changed.len / sizeof(node_Peer *); i++)
        members_import(gateway, ((node_Peer **)changed.data)[i]);
    node_bytes_free(&changed);
    attempts_sweep(gateway);
    inbound_sweep(gateway);
    rule_work(gateway);
}

void gateway_soon(Gateway *gateway)
{
    host_timer_start(&gateway->soon, 0);
}

static void on_tick(void *user, dol_Context *ctx)
{
    Gateway *gateway = user;
    (void)ctx;
    host_timer_start(&gateway->ticker, TICK_MS);
    for (size_t i = 0; i < gateway->providers.count; i++)
        provider_assess(gateway->providers.list[i]);
    requests_tick(gateway);
    providers_sweep(&gateway->providers);
    probes_tick(gateway);
    calibration_tick(gateway);
    inbound_sweep(gateway);
    rule_work(gateway);
    if (gateway->has_new_catalog)
        publish_catalog(gateway);
}

/* ---- settings ---- */

static void apply_settings(Gateway *gateway, Settings *settings)
{
    cache_end(gateway); /* an alias may now name another model */
    settings_free(gateway->settings);
    gateway->settings = settings;
    gateway->config = &settings->config;
    cache_begin(gateway);
    providers_apply_settings(gateway);
    for (Request *request = gateway->first; request; request = request->next)
        if (request->stage != ENDED && !request->streaming)
            model_public_name(gateway, request->body.model, request->model);
}

static bool is_same_file(const node_Bytes *a, const node_Bytes *b)
{
    return a->len == b->len && (!a->len || !memcmp(a->data, b->data, a->len));
}

/* Returns the name of a changed setting that only a restart can apply, or NULL. */
static const char *find_fixed_setting(const Settings *old, const Settings *new)
{
    if (!dol_string_equal(old->config.address, new->config.address))
        return "gateway.address";
    if (!dol_string_equal(old->config.rule_file, new->config.rule_file))
        return "gateway.rule_file";
    return is_same_file(&old->tls_certificate, &new->tls_certificate) ? NULL : "The certificate";
}

static void on_hangup(uv_signal_t *signal, int number)
{
    Gateway *gateway = signal->data;
    Settings *settings = settings_load(gateway->host->config_path);
    const char *fixed = settings ? find_fixed_setting(gateway->settings, settings) : NULL;
    (void)number;
    if (!settings || fixed) {
        log_write(gateway->host->logger, LOG_LEVEL_ERROR, "gateway.reload_failed",
                  "%s %s. The gateway keeps all of its previous settings.",
                  fixed ? fixed : "The configuration",
                  fixed ? "has changed, which needs a restart" : "is invalid");
        settings_free(settings);
        return;
    }
    apply_settings(gateway, settings);
    decisions_open(gateway);
    log_write(gateway->host->logger, LOG_LEVEL_INFO, "gateway.reloaded",
              "The gateway has read its settings again. Other tables need a restart.");
}

/* ---- start and stop ---- */

/* Several nodes on one machine cannot all have the default address, which is no reason to fail. */
static bool listen_for_clients(Gateway *gateway)
{
    const Settings *settings = gateway->settings;
    char address[NODE_ADDRESS_BYTES];
    if (!settings->address.sin6_family)
        return true;
    node_show_address(&settings->address, address, sizeof address);
    if (server_begin(gateway)) {
        snprintf(gateway->url, sizeof gateway->url, "http%s://%s/v1",
                 settings->tls_key.len ? "s" : "", address);
        log_write(gateway->host->logger, LOG_LEVEL_INFO, "gateway.listening",
                  "The gateway is listening on %s", gateway->url);
    } else if (settings->has_default_address && errno == EADDRINUSE) {
        log_write(gateway->host->logger, LOG_LEVEL_INFO, "gateway.not_listening",
                  "Another process has %s, so this node serves no clients; see gateway.address.",
                  address);
    } else {
        fprintf(stderr, "enr: gateway.address: cannot listen on %s: %s\n", address,
                errno == EPROTO ? "the certificate or its key is invalid" : strerror(errno));
        return false;
    }
    return true;
}

/* The gateway has its own copy of the settings, which SIGHUP replaces. */
static bool start(void *state, Host *host)
{
    Gateway *gateway = state;
    Settings *settings = settings_load(host->config_path);
    if (!settings)
        return false;
    gateway->host = host;
    gateway->started_ms = host_now(host);
    gateway->keys = host_state_of(host, &keys_driver);
    gateway->rules = core_new_memory();
    gateway->scratch = core_new_memory();
    gateway->ticker = (host_Timer){.host = host, .fire = on_tick, .user = gateway};
    gateway->soon = (host_Timer){.host = host, .fire = on_soon, .user = gateway};
    host_timer_start(&gateway->ticker, 0);
    uv_signal_init(host->loop, &gateway->hangup);
    gateway->hangup.data = gateway;
    uv_signal_start(&gateway->hangup, on_hangup, SIGHUP);
    if (!transfers_begin(gateway))
        abort(); /* out of memory is fatal, as in node_alloc */
    /* Several gateways must not all start their round robin at the same provider. */
    gateway->turns = randombytes_random();
    apply_settings(gateway, settings);
    node_bytestreams_serve(host->bytestreams, GATEWAY_SERVICE, inbound_accept, gateway);
    return rule_load(gateway) && decisions_open(gateway) && listen_for_clients(gateway);
}

void gateway_fail_requests(Gateway *gateway)
{
    /* Newest first, so that no queued request takes a slot that becomes free. */
    for (Request *request = gateway->last; request; request = request->previous)
        if (request->stage != ENDED)
            request_fail(request, 503, "server_error", "the gateway is shutting down");
}

static bool drain(void *state)
{
    Gateway *gateway = state;
    uint64_t now = host_now(gateway->host);
    if (!gateway->shutdown_ms) {
        gateway->shutdown_ms = now;
        gateway->has_new_catalog = true;
        if (gateway->server)
            http_stop_accepting(gateway->server);
    }
    if (gateway->first && now - gateway->shutdown_ms <= SHUTDOWN_GRACE_MS)
        return false;
    gateway_fail_requests(gateway);
    if (!gateway->idle_ms)
        gateway->idle_ms = now;
    return (!gateway->first && !host_has_holds(gateway->host)) ||
           now - gateway->idle_ms > SETTLEMENT_GRACE_MS;
}

static void stop(void *state)
{
    Gateway *gateway = state;
    if (!gateway->settings)
        return;
    /* Otherwise, aborting one request would pass its provider on to a queued request. */
    for (Request *request = gateway->first; request; request = request->next)
        request_set_stage(request, ENDED);
    http_stop(gateway->server);
    inbound_end(gateway);
    calibration_stop(gateway);
    assert(!gateway->first);
    rule_free(&gateway->rule);
    hardware_cancel(gateway->hardware_job);
    cache_end(gateway);
    providers_free(&gateway->providers);
    providers_free(&gateway->undiscovered);
    transfers_end(gateway);
    decisions_close(&gateway->decisions);
    node_bytes_free(&gateway->changed_peers);
    node_bytes_free(&gateway->expected_models);
    settings_free(gateway->settings);
    dol_context_free(gateway->rules);
    dol_context_free(gateway->scratch);
    uv_close((uv_handle_t *)&gateway->hangup, NULL);
}

static void on_action(void *state, dol_Context *ctx, const void *value)
{
    Gateway *gateway = state;
    (void)ctx;
    dol_String id = ((const gateway_subsystem_Action *)value)->node.value;
    node_Peer *peer = node_peer_by_id(gateway->host->peers, id.data, id.len);
    if (peer)
        node_bytes_append(&gateway->changed_peers, &peer, sizeof peer);
    gateway_soon(gateway);
}

static void every_second(void *gateway, dol_Context *ctx)
{
    (void)ctx;
    publish_load(gateway);
}

static void add_status(void *gateway, dol_Context *ctx, node_api_StatusResponse *response)
{
    response->gateway.some = true;
    response->gateway.value = status_of(ctx, gateway);
}

const host_Driver gateway_driver = {.state_size = sizeof(Gateway),
                                    .start = start,
                                    .stop = stop,
                                    .drain = drain,
                                    .on_action = on_action,
                                    .every_second = every_second,
                                    .add_status = add_status};
