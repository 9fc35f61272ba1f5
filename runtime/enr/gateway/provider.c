/* Periodic health checks. Each check fetches the provider's model list and, for exo and Ollama,
   the models that are loaded. */
#include "enr/gateway/inner.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum {
    PROBE_TIMEOUT_MS = 5000,
    UNHEALTHY_INTERVAL_MS = 2000, /* maximum interval between checks of an unhealthy provider */
    MAX_RESPONSE_BYTES = 8 << 20,
};

/* ---- model names ---- */

/* Whether the requested model name `asked` matches the name `own` in the provider's model list. For
   Ollama, and for a gateway that may be in front of it, "llama3" also matches "llama3:latest". */
static bool is_name(const Provider *provider, const char *own, const char *asked)
{
    size_t len = strlen(asked);
    bool has_tags = provider->config->kind == gateway_config_ProviderKind_Ollama ||
                    provider->config->kind == gateway_config_ProviderKind_Gateway;
    return !strncmp(own, asked, len) && (!own[len] || (has_tags && !strcmp(own + len, ":latest")));
}

const Model *provider_find(const Provider *provider, const char *name)
{
    for (size_t i = 0; i < provider->model_count; i++)
        if (is_name(provider, provider->models[i].name, name))
            return &provider->models[i];
    return NULL;
}

/* The vectors of another model would be useless, and nothing would reveal the mistake. */
const char *provider_model(const Provider *provider, const Body *request)
{
    if (provider_find(provider, request->model))
        return request->model;
    return *provider->fallback_model && request->api != API_VECTORS ? provider->fallback_model
                                                                    : NULL;
}

bool providers_agree(const Provider *a, const Provider *b, const Body *request)
{
    const char *first = provider_model(a, request), *second = provider_model(b, request);
    return first && second && !strcmp(first, second);
}

void provider_mark_loaded(Provider *provider, const char *name)
{
    const Model *model = provider_find(provider, name);
    if (model)
        provider->models[model - provider->models].loaded = true;
}

/* ---- parsing responses ---- */

static void add_model(Model **models, size_t *count, const char *name, bool loaded, uint64_t size)
{
    if (!*name || strlen(name) >= MODEL_NAME_BYTES)
        return;
    Model *more = node_alloc(*count + 1, sizeof *more);
    if (*count)
        memcpy(more, *models, *count * sizeof *more);
    free(*models);
    *models = more;
    Model *model = &more[(*count)++];
    snprintf(model->name, sizeof model->name, "%s", name);
    model->loaded = loaded;
    model->size = size;
}

static const char *text_of(const JsonValue *v, const char *key)
{
    const JsonValue *found = json_get(v, key);
    return found && found->kind == JSON_STRING ? found->text : "";
}

/* Replaces the provider's model list with the list in a response such as {"data": [{"id":
   "llama3"}, …]}. If the provider is exo, each entry also has the model's size. If it is another
   gateway, each entry also says whether the model is loaded. */
static bool take_list(Provider *provider, const JsonValue *response)
{
    gateway_config_ProviderKind kind = provider->config->kind;
    const JsonValue *list = json_get(response, "data");
    Model *models = NULL;
    size_t count = 0;
    if (!list || list->kind != JSON_ARRAY)
        return false;
    for (uint32_t i = 0; i < list->len; i++) {
        const JsonValue *one = &list->items[i], *loaded = json_get(one, "loaded");
        bool asks =
            kind == gateway_config_ProviderKind_Exo || kind == gateway_config_ProviderKind_Ollama;
        const Model *known = provider_find(provider, text_of(one, "id"));
        add_model(&models, &count, text_of(one, "id"),
                  asks ? known && known->loaded : !loaded || loaded->kind != JSON_FALSE,
                  gateway_json_unsigned(json_get(one, "storage_size_megabytes")));
    }
    free(provider->models);
    provider->models = models;
    provider->model_count = count;
    provider->has_list = true;
    return true;
}

/* Marks the loaded models, from exo's GET /state or Ollama's GET /api/ps. */
static bool take_loaded(Provider *provider, const JsonValue *response)
{
    bool exo = provider->config->kind == gateway_config_ProviderKind_Exo;
    const JsonValue *list = json_get(response, exo ? "instances" : "models");
    if (!list || (list->kind != JSON_ARRAY && list->kind != JSON_OBJECT))
        return false;
    for (size_t k = 0; k < provider->model_count; k++) {
        Model *model = &provider->models[k];
        model->loaded = exo && exo_has_loaded(response, model->name);
        for (uint32_t i = 0; !exo && list->kind == JSON_ARRAY && i < list->len; i++)
            model->loaded |= !strcmp(text_of(&list->items[i], "name"), model->name);
    }
    if (exo)
        provider->seen.memory = exo_free_memory(response);
    return true;
}

/* ---- health checks ---- */

static void set_health(Provider *provider, bool healthy, const char *why)
{
    dol_String name = provider->config->name;
    const log_Logger *logger = &provider->gateway->logger;
    bool changed = healthy != provider->seen.healthy || !provider->known;
    if (changed && healthy)
        log_write(logger, LOG_LEVEL_INFO, "gateway.provider_up", "Provider %.*s is healthy.",
                  (int)name.len, name.data);
    else if (changed)
        log_write(logger, LOG_LEVEL_WARN, "gateway.provider_down",
                  "Provider %.*s failed its health check: %s", (int)name.len, name.data, why);
    provider->seen.healthy = healthy;
    provider->known = true;
}

static bool on_data(void *user, const char *data, size_t len)
{
    Provider *provider = user;
    if (provider->response.len + len <= MAX_RESPONSE_BYTES)
        node_bytes_append(&provider->response, data, len);
    return true;
}

static bool ask(Provider *provider);

static void on_end(void *user, CURLcode code)
{
    Provider *provider = user;
    Gateway *gateway = provider->gateway;
    long status = transfer_status(&provider->probe);
    char why[100];
    JsonError error;
    transfer_stop(gateway, &provider->probe);
    Arena *arena = arena_new(0, NULL, NULL);
    const JsonValue *response = code == CURLE_OK && status == 200 && arena
                                    ? json_parse(arena, (char *)provider->response.data,
                                                 provider->response.len, MAX_JSON_DEPTH, &error)
                                    : NULL;
    bool good = response && (provider->second               ? take_loaded(provider, response)
                             : provider->config->models.len ? true
                                                            : take_list(provider, response));
    arena_free(arena);
    snprintf(why, sizeof why, "%s",
             code != CURLE_OK ? curl_easy_strerror(code)
             : status != 200  ? "GET /models returned an error status"
                              : "GET /models did not return a model list");
    /* Some servers do not implement GET /models. If the configuration lists their models, any
       HTTP response counts as healthy. */
    bool healthy = good || provider->second || (code == CURLE_OK && provider->config->models.len);
    gateway_config_ProviderKind kind = provider->config->kind;
    bool more =
        kind == gateway_config_ProviderKind_Exo || kind == gateway_config_ProviderKind_Ollama;
    if (good && !provider->second && more) {
        provider->second = true;
        if (ask(provider))
            return;
    }
    set_health(provider, healthy, why);
    if (healthy)
        requests_retry(gateway, provider);
}

static bool ask(Provider *provider)
{
    char url[600];
    const char *const headers[] = {"Accept: application/json", "X-Enr-Gateway: 1", provider->key,
                                   NULL};
    bool exo = provider->config->kind == gateway_config_ProviderKind_Exo;
    snprintf(url, sizeof url, "%s%s", provider->second ? provider->root : provider->url,
             !provider->second ? "/models"
             : exo             ? "/state"
                               : "/api/ps");
    provider->probe.user = provider;
    provider->probe.on_data = on_data;
    provider->probe.on_end = on_end;
    provider->response.len = 0;
    return transfer_start(provider->gateway, &provider->probe,
                          &(TransferOptions){url, NULL, 0, PROBE_TIMEOUT_MS, headers, NULL});
}

void provider_probe(Provider *provider)
{
    if (provider->probe.easy)
        return;
    provider->second = false;
    provider->asked = gateway_now(provider->gateway);
    ask(provider);
}

void providers_tick(Gateway *gateway)
{
    uint64_t now = gateway_now(gateway), every = gateway->config.check_interval.ms;
    for (size_t i = 0; i < gateway->provider_count; i++) {
        Provider *provider = &gateway->providers[i];
        uint64_t pause =
            provider->seen.healthy || every < UNHEALTHY_INTERVAL_MS ? every : UNHEALTHY_INTERVAL_MS;
        if (now - provider->asked >= pause)
            provider_probe(provider);
    }
}

/* ---- start and stop ---- */

static bool read_key(const Gateway *gateway, Provider *provider)
{
    char path[NODE_PATH];
    node_Bytes text;
    if (!provider->config->key_file.len)
        return true;
    gateway_data_path(gateway, provider->config->key_file, path);
    if (!node_read_file(path, 1000, &text)) {
        fprintf(stderr, "enr: key_file of provider %.*s: %s: %s\n", (int)provider->config->name.len,
                provider->config->name.data, path, strerror(errno));
        return false;
    }
    size_t len = strcspn((char *)text.data, "\r\n");
    provider->key = node_alloc(len + 30, 1);
    snprintf(provider->key, len + 30, "Authorization: Bearer %.*s", (int)len, (char *)text.data);
    sodium_memzero(text.data, text.len);
    node_bytes_free(&text);
    return true;
}

static void read_url(Provider *provider)
{
    dol_String url = provider->config->url;
    size_t len = url.len;
    while (len && url.data[len - 1] == '/')
        len--;
    snprintf(provider->url, sizeof provider->url, "%.*s", (int)len, url.data);
    if (len > 3 && !memcmp(url.data + len - 3, "/v1", 3))
        len -= 3;
    snprintf(provider->root, sizeof provider->root, "%.*s", (int)len, url.data);
}

static void set_initial(dol_Context *ctx, void *user)
{
    Provider *provider = user;
    provider->seen = gateway_balancer_at_first(ctx, provider->config);
}

bool providers_begin(Gateway *gateway)
{
    size_t count = gateway->provider_count = gateway->config.providers.len;
    gateway->providers = node_alloc(count, sizeof *gateway->providers);
    gateway->asked = node_alloc(count, sizeof *gateway->asked);
    for (size_t i = 0; i < count; i++) {
        Provider *provider = &gateway->providers[i];
        const gateway_config_ProviderConfig *config = &gateway->config.providers.data[i];
        provider->gateway = gateway;
        provider->config = config;
        snprintf(provider->fallback_model, sizeof provider->fallback_model, "%.*s",
                 (int)config->fallback_model.len, config->fallback_model.data);
        read_url(provider);
        if (!read_key(gateway, provider) || !dol_call(gateway->rules, NULL, set_initial, provider))
            return false;
        for (uint32_t k = 0; k < config->models.len; k++) {
            char name[MODEL_NAME_BYTES];
            snprintf(name, sizeof name, "%.*s", (int)config->models.data[k].len,
                     config->models.data[k].data);
            add_model(&provider->models, &provider->model_count, name, true, 0);
        }
        provider->has_list = config->models.len != 0;
        provider_probe(provider);
    }
    return true;
}

void providers_end(Gateway *gateway)
{
    for (size_t i = 0; gateway->providers && i < gateway->provider_count; i++) {
        Provider *provider = &gateway->providers[i];
        transfer_stop(gateway, &provider->probe);
        if (provider->key)
            sodium_memzero(provider->key, strlen(provider->key));
        free(provider->key);
        free(provider->models);
        node_bytes_free(&provider->response);
    }
    free(gateway->providers);
    free(gateway->asked);
}
