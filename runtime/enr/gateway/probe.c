/* Discovery and health checks. A check fetches the server's list of models, and then whatever else
   its engine reports. */
#include "enr/gateway/inner.h"

#include <gateway/ollama.h>

enum {
    PROBE_TIMEOUT_MS = 5000,
    MAX_RESPONSE_BYTES = 8 << 20,
    MAX_SHOWN_MODELS = 16 /* in one check */
};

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
    if (!is_up) /* it may return with another file */
        *provider->file.path = 0;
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
    Probe *probe = &provider->probe;
    bool is_late =
        error && host_now(provider->gateway->host) - probe->started_ms >= PROBE_TIMEOUT_MS / 10 * 9;
    bool is_forgiven =
        is_late && gateway_health_forgives_timeout(provider->gateway->rules, provider->seen.busy,
                                                   probe->was_late);
    probe->was_late = is_late;
    if (is_forgiven) {
        probe->is_in_doubt = true;
        probe_stop(provider);
        return;
    }
    if (error)
        node_format(why, MESSAGE_BYTES, "%s: %s", provider->root, error);
    else if (status != 200)
        node_format(why, MESSAGE_BYTES, "%s/models returned status %u%s", provider->url, status,
                    status == 401 ? "; " NEEDS_KEY_ADVICE : "");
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

/* Asks Ollama about the next new model, or ends the check. */
static void inspect_next(Provider *provider)
{
    Probe *probe = &provider->probe;
    for (size_t i = 0;
         *provider->version && i < provider->model_count && probe->shown_count < MAX_SHOWN_MODELS;
         i++)
        if (!provider->models[i].is_inspected) {
            memcpy(probe->shown, provider->models[i].name, sizeof probe->shown);
            probe->shown_count++;
            probe->body.len = probe->responses[PROBE_SHOW].len = 0;
            gateway_append_json(provider->gateway, &probe->body, &gateway_ollama_ShowRequest_type,
                                &(gateway_ollama_ShowRequest){dol_str(probe->shown)});
            fetch(provider, PROBE_SHOW);
            return;
        }
    conclude(provider, true);
}

static void on_shown(void *user, const char *error)
{
    Provider *provider = user;
    Probe *probe = &provider->probe;
    probe->pages[PROBE_SHOW] =
        !error && probe->transfer.head.status == 200 ? parse_page(probe) : NULL;
    for (size_t i = 0; !error && i < provider->model_count; i++)
        if (!strcmp(provider->models[i].name, probe->shown))
            pages_inspect(provider, &provider->models[i]);
    if (error)
        conclude(provider, true);
    else
        inspect_next(provider);
}

static void on_end(void *user, const char *error)
{
    Provider *provider = user;
    Probe *probe = &provider->probe;
    unsigned status = probe->transfer.head.status;
    if (probe->transfer.has_refused_user && !probe->has_foreign_user)
        log_write(provider->gateway->host->logger, LOG_LEVEL_INFO, "gateway.provider_unconfirmed",
                  "Ignoring the program at %s: %s.", provider->root, error);
    probe->has_foreign_user = probe->transfer.has_refused_user;
    probe->needs_key = status == 401;
    if (!error && status == 200)
        probe->pages[probe->page] = parse_page(probe);
    if (!probe->pages[PROBE_MODELS]) {
        fail(provider, status, error);
    } else if (pages_next(provider) != PROBE_PAGES) {
        fetch(provider, pages_next(provider));
    } else if (provider->origin == MANAGED && !probe->pages[PROBE_PROPERTIES]) {
        fail(provider, status, error); /* some versions list their model while they load it */
    } else if (status == 401 && provider->origin == DISCOVERED) {
        pages_apply(provider); /* llama.cpp lists its models without a key */
        node_format(provider->check_error, MESSAGE_BYTES, "it needs an API key; " NEEDS_KEY_ADVICE);
        conclude(provider, false);
    } else {
        probe->was_late = false;
        /* Without its other pages, an engine and its cloud models would be misidentified. */
        if ((!error && (status < 500 || status == 501)) ||
            (provider->origin != DISCOVERED && !provider->can_refuse))
            pages_apply(provider);
        inspect_next(provider);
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
    probe->transfer = (Transfer){.user = provider,
                                 .on_data = on_data,
                                 .on_end = page == PROBE_SHOW ? on_shown : on_end,
                                 .is_discovered = provider->origin == DISCOVERED,
                                 .user_of_server = provider_expected_user(provider)};
    if (!transfer_start(provider->gateway, &probe->transfer,
                        &(TransferOptions){url, page == PROBE_SHOW ? &probe->body : NULL, headers,
                                           PROBE_TIMEOUT_MS, .is_direct = provider->loopback_port}))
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
    node_bytes_free(&probe->body);
    probe->shown_count = 0;
    arena_free(probe->arena);
    probe->arena = NULL;
}

static void probe_if_due(Provider *provider, bool is_local, bool is_in_doubt)
{
    const Gateway *gateway = provider->gateway;
    Probe *probe = &provider->probe;
    uint64_t now = host_now(gateway->host);
    if (provider_is_tunneled(provider) || provider->is_retired || probe->arena ||
        (probe->started_ms && (provider->origin != MANAGED || provider->is_up) &&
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
