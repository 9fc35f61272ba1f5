/* Discovery and health checks. A check fetches the server's list of models, and then whatever else
   its engine reports. */
#include "enr/gateway/inner.h"

enum { PROBE_TIMEOUT_MS = 5000, MAX_RESPONSE_BYTES = 8 << 20 };

/* ---- the result of a check ---- */

static void report_found(const Provider *provider)
{
    log_write(provider->gateway->host->logger, LOG_LEVEL_INFO, "gateway.provider_found",
              "Found %s at %s, with %zu %s.%s", provider->server, provider->root,
              provider->model_count, NODE_PLURAL(provider->model_count, "model"),
              provider->is_shared ? " The other members can use it; see gateway.share." : "");
}

static void conclude(Provider *provider, bool is_up)
{
    Gateway *gateway = provider->gateway;
    bool has_changed = is_up != provider->is_up || !provider->known;
    probe_stop(provider);
    provider->known = true;
    provider->is_up = is_up;
    if (provider->origin == DISCOVERED && !provider->has_list)
        return;
    if (provider_promote(provider))
        report_found(provider);
    else if (has_changed && is_up)
        log_write(gateway->host->logger, LOG_LEVEL_INFO, "gateway.provider_up",
                  "Provider %s is healthy.", provider->name);
    else if (has_changed)
        log_write(gateway->host->logger, LOG_LEVEL_WARN, "gateway.provider_down",
                  "Provider %s failed its health check: %s", provider->name, provider->check_error);
    gateway->has_new_catalog = true;
    provider_assess(provider);
    if (is_up)
        requests_retry(gateway, provider);
}

static void fail(Provider *provider, unsigned status, const char *error)
{
    char *why = provider->check_error;
    if (error)
        node_format(why, MESSAGE_BYTES, "%s: %s", provider->root, error);
    else if (status != 200)
        node_format(why, MESSAGE_BYTES, "%s/models returned status %u", provider->url, status);
    else
        node_format(why, MESSAGE_BYTES, "%s/models returned no list of models", provider->url);
    /* llama.cpp returns 503 while it loads its model. */
    provider->probe.is_other_software = !error && status != 503;
    /* Some servers lack GET /models. If their models are configured, any response will do. */
    conclude(provider, !error && provider->has_fixed_list);
}

/* ---- requests ---- */

static bool on_data(void *user, const char *data, size_t len)
{
    Probe *probe = &((Provider *)user)->probe;
    if (probe->responses[probe->page].len + len <= MAX_RESPONSE_BYTES)
        node_bytes_append(&probe->responses[probe->page], data, len);
    return true;
}

static const JsonValue *parse_page(Probe *probe)
{
    JsonError error;
    node_Bytes *text = &probe->responses[probe->page];
    node_bytes_append(text, "", 1);
    const JsonValue *page =
        json_parse(probe->arena, (char *)text->data, text->len - 1, MAX_JSON_DEPTH, &error);
    return pages_is_valid(probe->page, page) ? page : NULL;
}

static void fetch(Provider *provider, ProbePage page);

static void on_end(void *user, const char *error)
{
    Provider *provider = user;
    Probe *probe = &provider->probe;
    unsigned status = probe->transfer.head.status;
    if (!error && status == 200)
        probe->pages[probe->page] = parse_page(probe);
    if (!probe->pages[PROBE_MODELS]) {
        fail(provider, status, error);
    } else if (pages_next(provider) != PROBE_PAGES) {
        fetch(provider, pages_next(provider));
    } else if (provider->origin == MANAGED && !probe->pages[PROBE_PROPERTIES]) {
        fail(provider, status, error); /* some versions list their model while they load it */
    } else {
        /* Without its other pages, an engine and its cloud models would be misidentified. */
        if ((!error && (status < 500 || status == 501)) || provider->origin != DISCOVERED)
            pages_apply(provider);
        conclude(provider, true);
    }
}

static void fetch(Provider *provider, ProbePage page)
{
    char url[600];
    Probe *probe = &provider->probe;
    /* A gateway refuses the second hop, so discovery never finds one. */
    const char *const headers[] = {"Accept: application/json",
                                   provider->origin == DISCOVERED ? HOPS_HEADER ": 2"
                                                                  : HOPS_HEADER ": 1",
                                   provider->key, NULL};
    snprintf(url, sizeof url, "%s%s", page == PROBE_MODELS ? provider->url : provider->root,
             pages_path(page));
    transfer_stop(provider->gateway, &probe->transfer);
    probe->page = page;
    probe->transfer = (Transfer){.user = provider, .on_data = on_data, .on_end = on_end};
    if (!transfer_start(provider->gateway, &probe->transfer,
                        &(TransferOptions){url, NULL, headers, PROBE_TIMEOUT_MS,
                                           provider->loopback_port, NULL}))
        probe_stop(provider);
}

void probe_stop(Provider *provider)
{
    Probe *probe = &provider->probe;
    transfer_stop(provider->gateway, &probe->transfer);
    for (ProbePage page = 0; page < PROBE_PAGES; page++) {
        node_bytes_free(&probe->responses[page]);
        probe->pages[page] = NULL;
    }
    arena_free(probe->arena);
    probe->arena = NULL;
}

static void probe_if_due(Provider *provider, bool is_local, bool is_in_doubt)
{
    const Gateway *gateway = provider->gateway;
    Probe *probe = &provider->probe;
    uint64_t now = host_now(gateway->host);
    if (provider_is_tunneled(provider) || provider->is_retired || probe->arena ||
        (probe->started_ms &&
         now - probe->started_ms <
             gateway_health_check_interval_ms(gateway->rules, &gateway->config->check_interval,
                                              is_local, is_in_doubt)))
        return;
    probe->started_ms = now;
    probe->is_in_doubt = false;
    if ((probe->arena = arena_new(0, NULL, NULL)))
        fetch(provider, PROBE_MODELS);
}

void probes_tick(Gateway *gateway)
{
    for (size_t i = 0; i < gateway->providers.count; i++) {
        Provider *provider = gateway->providers.list[i];
        probe_if_due(provider, provider->loopback_port,
                     !provider->is_up || provider->probe.is_in_doubt);
    }
    for (size_t i = 0; i < gateway->undiscovered.count; i++) {
        Provider *provider = gateway->undiscovered.list[i];
        probe_if_due(provider, !provider->probe.is_other_software, false);
    }
}
