/* Startup, timers, reload and shutdown of the gateway, and helpers shared by its files. */
#include "enr/os/clock.h"
#include "enr/gateway/inner.h"

#include <errno.h>
#include <signal.h>

enum {
    TICK_MS = 250,
    SHUTDOWN_GRACE_MS = 30000, /* for the requests in flight */
    SETTLEMENT_GRACE_MS = 3000 /* for their payments afterwards */
};

/* ---- shared helpers ---- */

uint64_t gateway_now(const Gateway *gateway)
{
    return gateway->base + os_uptime_ms() - gateway->started;
}

bool gateway_call(Gateway *gateway, void (*body)(dol_Context *, void *), void *data)
{
    bool ok = dol_call(gateway->scratch, NULL, body, data);
    dol_context_reset(gateway->scratch);
    return ok;
}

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

static void on_soon(uv_idle_t *idle)
{
    Gateway *gateway = idle->data;
    node_Bytes changed = gateway->changed_peers;
    uv_idle_stop(idle);
    gateway->changed_peers = (node_Bytes){0};
    for (size_t i = 0; i < changed.len / sizeof(node_Peer *); i++)
        members_import(gateway, ((node_Peer **)changed.data)[i]);
    node_bytes_free(&changed);
    attempts_sweep(gateway);
    visits_sweep(gateway);
    rule_work(gateway);
}

void gateway_soon(Gateway *gateway)
{
    uv_idle_start(&gateway->soon, on_soon);
}

static void on_tick(uv_timer_t *timer)
{
    Gateway *gateway = timer->data;
    for (size_t i = 0; i < gateway->providers.count; i++)
        provider_assess(gateway->providers.list[i]);
    requests_tick(gateway);
    providers_sweep(&gateway->providers);
    probes_tick(gateway);
    calibration_tick(gateway);
    visits_sweep(gateway);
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
    Settings *settings = settings_load(gateway->node->subsystems.config_path);
    const char *fixed = settings ? find_fixed_setting(gateway->settings, settings) : NULL;
    (void)number;
    if (!settings || fixed) {
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.reload_failed",
                  "%s %s. The gateway keeps all of its previous settings.",
                  fixed ? fixed : "The configuration",
                  fixed ? "has changed, which needs a restart" : "is invalid");
        settings_free(settings);
        return;
    }
    apply_settings(gateway, settings);
    decisions_open(gateway);
    log_write(&gateway->logger, LOG_LEVEL_INFO, "gateway.reloaded",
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
        log_write(&gateway->logger, LOG_LEVEL_INFO, "gateway.listening",
                  "The gateway is listening on %s", gateway->url);
    } else if (settings->has_default_address && errno == EADDRINUSE) {
        log_write(&gateway->logger, LOG_LEVEL_INFO, "gateway.not_listening",
                  "Another process has %s, so this node serves no clients; see gateway.address.",
                  address);
    } else {
        fprintf(stderr, "enr: gateway.address: cannot listen on %s: %s\n", address,
                errno == EPROTO ? "the certificate or its key is invalid" : strerror(errno));
        return false;
    }
    return true;
}

static void open_handles(Gateway *gateway)
{
    uv_timer_init(gateway->loop, &gateway->ticker);
    uv_timer_init(gateway->loop, &gateway->curl_timer);
    uv_idle_init(gateway->loop, &gateway->soon);
    uv_signal_init(gateway->loop, &gateway->hangup);
    gateway->ticker.data = gateway->curl_timer.data = gateway;
    gateway->soon.data = gateway->hangup.data = gateway;
    gateway->open_handles = 4;
    uv_timer_start(&gateway->ticker, on_tick, 0, TICK_MS);
    uv_signal_start(&gateway->hangup, on_hangup, SIGHUP);
}

Gateway *gateway_new(node_Node *node)
{
    Settings *settings = settings_load(node->subsystems.config_path);
    if (!settings)
        return NULL;
    Gateway *gateway = node_alloc(1, sizeof *gateway);
    gateway->loop = &node->loop;
    gateway->node = node;
    gateway->keys = node_subsystem_state(&node->subsystems, CORE_CHANNEL_keys);
    gateway->logger = node->logger;
    gateway->base = os_system_time_ms();
    gateway->started = os_uptime_ms();
    gateway->rules = dol_context_new(NULL);
    gateway->scratch = dol_context_new(NULL);
    open_handles(gateway);
    if (!gateway->rules || !gateway->scratch || !transfers_begin(gateway))
        abort(); /* out of memory is fatal, as in node_alloc */
    /* Several gateways must not all start their round robin at the same provider. */
    gateway->turns = randombytes_random();
    apply_settings(gateway, settings);
    if (rule_load(gateway) && decisions_open(gateway) && listen_for_clients(gateway))
        return gateway;
    gateway_free(gateway);
    return NULL;
}

void gateway_fail_requests(Gateway *gateway)
{
    /* Newest first, so that no queued request takes a slot that becomes free. */
    for (Request *request = gateway->last; request; request = request->previous)
        if (request->stage != ENDED)
            request_fail(request, 503, "server_error", "the gateway is shutting down");
}

bool gateway_drain(Gateway *gateway)
{
    uint64_t now = gateway_now(gateway);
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
    return (!gateway->first && !gateway->node->holds.first) ||
           now - gateway->idle_ms > SETTLEMENT_GRACE_MS;
}

static void on_closed(uv_handle_t *handle)
{
    Gateway *gateway = handle->data;
    if (!--gateway->open_handles)
        free(gateway);
}

void gateway_free(Gateway *gateway)
{
    /* Otherwise, aborting one request would pass its provider on to a queued request. */
    for (Request *request = gateway->first; request; request = request->next)
        request_set_stage(request, ENDED);
    http_stop(gateway->server);
    visits_end(gateway);
    calibration_stop(gateway);
    assert(!gateway->first);
    rule_free(&gateway->rule);
    hardware_cancel(gateway->hardware_job);
    cache_end(gateway);
    providers_free(&gateway->providers);
    providers_free(&gateway->scouts);
    transfers_end(gateway);
    decisions_close(&gateway->decisions);
    node_bytes_free(&gateway->changed_peers);
    node_bytes_free(&gateway->expected_models);
    settings_free(gateway->settings);
    dol_context_free(gateway->rules);
    dol_context_free(gateway->scratch);
    uv_close((uv_handle_t *)&gateway->ticker, on_closed);
    uv_close((uv_handle_t *)&gateway->curl_timer, on_closed);
    uv_close((uv_handle_t *)&gateway->soon, on_closed);
    uv_close((uv_handle_t *)&gateway->hangup, on_closed);
}
