/* Discovery and health checks. A check fetches the server's list of models, and then whatever else
   its engine reports. */
#include "enr/gateway/inner.h"

enum { PROBE_TIMEOUT_MS = 5000, MAX_RESPONSE_BYTES = 8 << 20, MAX_REPORTED_SLOTS = 256 };

/* ---- responses ---- */

static const JsonValue *member_of(const JsonValue *v, const char *key)
{
    return v && v->kind == JSON_OBJECT ? json_get(v, key) : NULL;
}

static const char *text_of(const JsonValue *v, const char *key)
{
    v = member_of(v, key);
    return v && v->kind == JSON_STRING ? v->text : "";
}

static uint64_t number_of(const JsonValue *v, const char *key)
{
    v = member_of(v, key);
    return v && v->kind == JSON_NUMBER && *v->text != '-' ? strtoull(v->text, NULL, 10) : 0;
}

typedef struct CloudCheck {
    const JsonValue *entry;
    bool is_cloud;
} CloudCheck;

static void check_cloud(dol_Context *ctx, void *data)
{
    CloudCheck *check = data;
    check->is_cloud = gateway_sharing_is_cloud_model(
        ctx, dol_str(text_of(check->entry, "owned_by")), dol_str(text_of(check->entry, "id")));
}

/* Returns Ollama's entry for a model in a response to /api/ps or /api/tags, or NULL. */
static const JsonValue *ollama_entry(const JsonValue *response, const char *name)
{
    const JsonValue *list = member_of(response, "models");
    for (uint32_t i = 0; list && list->kind == JSON_ARRAY && i < list->len; i++)
        if (!strcmp(text_of(&list->items[i], "name"), name))
            return &list->items[i];
    return NULL;
}

/* A discovered server must not take prompts to the cloud behind the gateway's back. */
static bool is_usable(const Provider *provider, const JsonValue *entry, const JsonValue *tags)
{
    CloudCheck check = {entry, true};
    return provider->origin != DISCOVERED ||
           (gateway_call(provider->gateway, check_cloud, &check) && !check.is_cloud &&
            !*text_of(ollama_entry(tags, text_of(entry, "id")), "remote_host"));
}

/* The further fields are those of exo, llama.cpp and vLLM. */
static void take_models(Provider *provider, const JsonValue *const pages[PROBE_PAGES])
{
    const JsonValue *entries = member_of(pages[PROBE_MODELS], "data");
    node_Bytes list = {0};
    for (uint32_t i = 0; entries->kind == JSON_ARRAY && i < entries->len; i++) {
        const JsonValue *entry = &entries->items[i];
        Model *model = is_usable(provider, entry, pages[PROBE_TAGS])
                           ? provider_list_model(provider, &list, dol_str(text_of(entry, "id")))
                           : NULL;
        if (!model)
            continue;
        if (!pages[PROBE_LOADED] && !pages[PROBE_STATE])
            model->loaded = strcmp(text_of(member_of(entry, "status"), "value"), "unloaded") != 0;
        model->size_bytes = number_of(entry, "storage_size_megabytes") << 20 |
                            number_of(member_of(entry, "meta"), "size");
        if (number_of(entry, "max_model_len"))
            model->context_length = number_of(entry, "max_model_len");
    }
    provider_set_models(provider, &list);
}

static void describe_model(const Provider *provider, Model *model,
                           const JsonValue *const pages[PROBE_PAGES])
{
    const JsonValue *running = ollama_entry(pages[PROBE_LOADED], model->name),
                    *tag = ollama_entry(pages[PROBE_TAGS], model->name),
                    *details = member_of(tag, "details"),
                    *settings = member_of(pages[PROBE_PROPERTIES], "default_generation_settings");
    bool may_be_loading = model->loaded && provider->seen.busy;
    if (pages[PROBE_LOADED])
        model->loaded = running || may_be_loading;
    if (pages[PROBE_STATE])
        model->loaded = exo_has_loaded(pages[PROBE_STATE], model->name) || may_be_loading;
    if (running || settings)
        model->context_length = number_of(running, "context_length") | number_of(settings, "n_ctx");
    if (!tag)
        return;
    model->size_bytes = number_of(tag, "size");
    gateway_format(model->digest, LABEL_BYTES, "%s", text_of(tag, "digest"));
    gateway_format(model->family, LABEL_BYTES, "%s", text_of(details, "family"));
    gateway_format(model->parameter_size, LABEL_BYTES, "%s", text_of(details, "parameter_size"));
    gateway_format(model->quantization_level, LABEL_BYTES, "%s",
                   text_of(details, "quantization_level"));
}

static const char *owner_of(const Probe *probe)
{
    const JsonValue *entries = member_of(probe->pages[PROBE_MODELS], "data");
    if (probe->pages[PROBE_LOADED])
        return "ollama";
    return entries->kind == JSON_ARRAY && entries->len ? text_of(entries->items, "owned_by") : "";
}

static void take_pages(Provider *provider)
{
    Probe *probe = &provider->probe;
    if (provider->origin == DISCOVERED) {
        uint64_t slots = number_of(probe->pages[PROBE_PROPERTIES], "total_slots");
        probe->slots = slots < MAX_REPORTED_SLOTS ? (uint32_t)slots : MAX_REPORTED_SLOTS;
        provider_identify(provider, owner_of(probe));
    }
    if (!provider->has_fixed_list)
        take_models(provider, probe->pages);
    for (size_t i = 0; i < provider->model_count; i++)
        describe_model(provider, &provider->models[i], probe->pages);
    if (probe->pages[PROBE_STATE])
        provider->seen.memory = exo_free_memory(probe->pages[PROBE_STATE]);
}

/* ---- the result of a check ---- */

static void report_found(const Provider *provider)
{
    bool is_shared = provider->is_shared && provider->gateway->node;
    log_write(&provider->gateway->logger, LOG_LEVEL_INFO, "gateway.provider_found",
              "Found %s at %s, with %zu %s.%s", provider->server, provider->root,
              provider->model_count, NODE_PLURAL(provider->model_count, "model"),
              is_shared ? " The other members can use it; see gateway.share." : "");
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
        log_write(&gateway->logger, LOG_LEVEL_INFO, "gateway.provider_up",
                  "Provider %s is healthy.", provider->name);
    else if (has_changed)
        log_write(&gateway->logger, LOG_LEVEL_WARN, "gateway.provider_down",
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
        gateway_format(why, MESSAGE_BYTES, "%s: %s", provider->root, error);
    else if (status != 200)
        gateway_format(why, MESSAGE_BYTES, "%s/models returned status %u", provider->url, status);
    else
        gateway_format(why, MESSAGE_BYTES, "%s/models returned no list of models", provider->url);
    /* llama.cpp returns 503 while it loads its model. */
    provider->probe.is_other_software = !error && status != 503;
    /* Some servers lack GET /models. If their models are configured, any response will do. */
    conclude(provider, !error && provider->has_fixed_list);
}

/* ---- requests ---- */

/* Returns the next page that the engine may have, or PROBE_PAGES. */
static ProbePage next_page(const Provider *provider)
{
    const Probe *probe = &provider->probe;
    if (probe->page != PROBE_MODELS)
        return probe->page == PROBE_LOADED && probe->pages[PROBE_LOADED] ? PROBE_TAGS : PROBE_PAGES;
    if (provider->origin == DISCOVERED)
        return !strcmp(owner_of(probe), "llamacpp") ? PROBE_PROPERTIES
               : !strcmp(owner_of(probe), "exo")    ? PROBE_STATE
               : !strcmp(owner_of(probe), "vllm")   ? PROBE_PAGES
                                                    : PROBE_LOADED;
    return provider->kind == gateway_config_ProviderKind_LlamaCpp ? PROBE_PROPERTIES
           : provider->kind == gateway_config_ProviderKind_Exo    ? PROBE_STATE
           : provider->kind == gateway_config_ProviderKind_Ollama ? PROBE_LOADED
                                                                  : PROBE_PAGES;
}

static const struct {
    const char *path, *required_member;
} pages[PROBE_PAGES] = {[PROBE_MODELS] = {"/models", "data"},
                        [PROBE_LOADED] = {"/api/ps", "models"},
                        [PROBE_TAGS] = {"/api/tags", "models"},
                        [PROBE_STATE] = {"/state", "instances"},
                        [PROBE_PROPERTIES] = {"/props", "default_generation_settings"}};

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
    const JsonValue *list = member_of(page, pages[probe->page].required_member);
    /* An Ollama without models has null instead of a list. */
    return list && (probe->page != PROBE_MODELS || list->kind == JSON_ARRAY ||
                    (list->kind == JSON_NULL && !strcmp(text_of(page, "object"), "list")))
               ? page
               : NULL;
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
    } else if (next_page(provider) != PROBE_PAGES) {
        fetch(provider, next_page(provider));
    } else {
        if (!error || provider->origin != DISCOVERED) /* or the engine would be misidentified */
            take_pages(provider);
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
             pages[page].path);
    transfer_stop(provider->gateway, &probe->transfer);
    probe->page = page;
    probe->transfer = (Transfer){.user = provider, .on_data = on_data, .on_end = on_end};
    if (!transfer_start(
            provider->gateway, &probe->transfer,
            &(TransferOptions){url, NULL, headers, PROBE_TIMEOUT_MS, provider->loopback_port}))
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
    uint64_t now = gateway_now(gateway);
    if (provider->origin == ANNOUNCED || provider->is_retired || probe->arena ||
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
    for (size_t i = 0; i < gateway->scouts.count; i++) {
        Provider *scout = gateway->scouts.list[i];
        probe_if_due(scout, !scout->probe.is_other_software, false);
    }
}
