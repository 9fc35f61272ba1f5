/* The read-only endpoints: model list, status and Prometheus metrics. */
#include "enr/gateway/inner.h"
#include "enr/http/metrics.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- GET /v1/models ---- */

static bool is_listed(const gateway_openai_ModelEntry *entries, uint32_t count, const char *name)
{
    for (uint32_t i = 0; i < count; i++)
        if (!strcmp(entries[i].id.data, name))
            return true;
    return false;
}

static bool is_loaded(const Gateway *gateway, const char *name)
{
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Model *model = provider_find(&gateway->providers[i], name);
        if (model && model->loaded)
            return true;
    }
    return false;
}

static gateway_openai_ModelEntry entry_of(const Provider *provider, const char *name)
{
    return (gateway_openai_ModelEntry){.id = dol_str(name),
                                       .object = dol_str("model"),
                                       .owned_by = provider->config->name,
                                       .loaded = is_loaded(provider->gateway, name)};
}

void status_handle_models(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    /* If the client is another gateway, omit the models that are available only through further
       gateways. A request is forwarded between gateways at most once. */
    bool local_only = http_header(http, "X-Enr-Gateway") != NULL;
    size_t capacity = 1;
    uint32_t count = 0;
    for (size_t i = 0; i < gateway->provider_count; i++)
        capacity += gateway->providers[i].model_count;
    gateway_openai_ModelEntry *entries = node_alloc(capacity, sizeof *entries);
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        if (local_only && provider->config->kind == gateway_config_ProviderKind_Gateway)
            continue;
        for (size_t k = 0; k < provider->model_count; k++) {
            const char *name = provider->models[k].name;
            if (!is_listed(entries, count, name))
                entries[count++] = entry_of(provider, name);
        }
    }
    gateway_openai_ModelList list = {.object = dol_str("list"), .data = {entries, count, 0}};
    http_respond_json(http, 200, &gateway_openai_ModelList_type, &list);
    free(entries);
}

void status_handle_model(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    const char *name = http_path(http) + strlen("/models/");
    for (size_t i = 0; i < gateway->provider_count; i++)
        if (provider_find(&gateway->providers[i], name)) {
            gateway_openai_ModelEntry entry = entry_of(&gateway->providers[i], name);
            http_respond_json(http, 200, &gateway_openai_ModelEntry_type, &entry);
            return;
        }
    http_fail(http, 404, "invalid_request_error",
              "no provider has that model; GET /v1/models lists the models");
}

/* ---- GET /health ---- */

void status_handle_health(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    for (size_t i = 0; i < gateway->provider_count; i++)
        if (gateway->providers[i].known && gateway->providers[i].seen.healthy) {
            http_respond_json(http, 200, &gateway_openai_Health_type,
                              &(gateway_openai_Health){dol_str("ok")});
            return;
        }
    http_fail(http, 503, "server_error", "no provider is healthy; see GET /status");
}

/* ---- GET /status ---- */

typedef struct StatusCall {
    Gateway *gateway;
    node_Bytes *text;
} StatusCall;

static const char *task_of(const Gateway *gateway, const Provider *provider)
{
    for (const Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < MAX_ATTEMPTS; i++)
            if (request->attempts[i].provider == provider)
                return request->body.model;
    return "a request";
}

static gateway_presence_Member member_of(dol_Context *ctx, const Gateway *gateway,
                                         const Provider *provider)
{
    uint32_t busy = provider->seen.busy, slots = provider->seen.slots;
    gateway_presence_Member member = {.name = provider->config->name,
                                      .healthy = provider->seen.healthy};
    gateway_presence_Activity activity = {
        .queue = busy,
        .busy = {.some = true, .value = busy * UINT64_C(1000000) / slots},
        .task = {.some = true, .value = dol_str(task_of(gateway, provider))}};
    member.mind.some = busy != 0;
    if (busy)
        member.mind.value = gateway_presence_cognitive_load(ctx, &activity);
    return member;
}

static gateway_status_ProviderStatus provider_status(dol_Context *ctx, const Provider *provider,
                                                     const gateway_presence_Member *member)
{
    dol_String *models = dol_alloc(ctx, (provider->model_count + 1) * sizeof *models);
    for (size_t i = 0; i < provider->model_count; i++)
        models[i] = dol_str(provider->models[i].name);
    return (gateway_status_ProviderStatus){.name = member->name,
                                           .presence =
                                               gateway_presence_Member_presence(ctx, member),
                                           .healthy = provider->seen.healthy,
                                           .in_flight = provider->seen.busy,
                                           .slots = provider->seen.slots,
                                           .expected_ms = provider->seen.speed.latency,
                                           .requests = provider->requests,
                                           .failures = provider->failures,
                                           .tokens = provider->tokens,
                                           .credits = provider->credits,
                                           .models = {models, (uint32_t)provider->model_count, 0}};
}

/* Estimates a queued request's waiting time in ms. `before` is the number of requests for the
   same model that are ahead of it. */
static uint64_t expected_wait(const Gateway *gateway, const Request *request, uint64_t before)
{
    uint64_t slots = 0, latency = 0;
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        if (!provider->seen.healthy || !provider_model(provider, &request->body))
            continue;
        slots += provider->seen.slots;
        latency += provider->seen.speed.latency * provider->seen.slots;
    }
    return slots ? latency / slots * (before / slots + 1) : 0;
}

static dol_List_gateway_status_QueuedRequest queued_requests(dol_Context *ctx,
                                                             const Gateway *gateway)
{
    enum { REASON_BYTES = 100 };
    gateway_status_QueuedRequest *queued =
        dol_alloc(ctx, (requests_queued(gateway) + 1) * sizeof *queued);
    uint32_t count = 0;
    for (const Request *request = gateway->first; request; request = request->next) {
        uint64_t position = 0;
        if (request->stage != QUEUED)
            continue;
        for (const Request *other = gateway->first; other != request; other = other->next)
            position += other->stage == QUEUED && !strcmp(other->body.model, request->body.model);
        char *reason = dol_alloc(ctx, REASON_BYTES);
        snprintf(reason, REASON_BYTES,
                 "All providers of the model are busy. Estimated wait: %" PRIu64 " s.",
                 (expected_wait(gateway, request, position) + 999) / 1000);
        queued[count++] =
            (gateway_status_QueuedRequest){.model = dol_str(request->body.model),
                                           .waited_ms = gateway_now(gateway) - request->arrived,
                                           .queue_position = position,
                                           .reason = dol_str(reason)};
    }
    return (dol_List_gateway_status_QueuedRequest){queued, count, 0};
}

static void write_status(dol_Context *ctx, void *data)
{
    const StatusCall *call = data;
    const Gateway *gateway = call->gateway;
    uint32_t count = (uint32_t)gateway->provider_count;
    gateway_presence_Member *members = dol_alloc(ctx, count * sizeof *members);
    gateway_status_ProviderStatus *providers = dol_alloc(ctx, count * sizeof *providers);
    for (uint32_t i = 0; i < count; i++) {
        members[i] = member_of(ctx, gateway, &gateway->providers[i]);
        providers[i] = provider_status(ctx, &gateway->providers[i], &members[i]);
    }
    gateway_presence_Fleet fleet =
        gateway_presence_fleet(ctx, (dol_List_gateway_presence_Member){members, count, 0});
    gateway_status_GatewayStatus status = {.status = fleet.status,
                                           .message = fleet.message,
                                           .providers = {providers, count, 0},
                                           .waiting = queued_requests(ctx, gateway)};
    dol_String json = dol_json_write(ctx, &gateway_status_GatewayStatus_type, &status);
    node_bytes_append(call->text, json.data, json.len);
}

bool status_json(Gateway *gateway, node_Bytes *text)
{
    dol_context_reset(gateway->rules);
    return dol_call(gateway->rules, NULL, write_status, &(StatusCall){gateway, text});
}

void status_handle_status(http_Request *http, void *user)
{
    node_Bytes text = {0};
    if (status_json(user, &text)) {
        node_bytes_append(&text, "\n", 1);
        http_respond(http, 200, "application/json", text.data, text.len);
    } else {
        http_fail(http, 500, "internal_error", "cannot compute the gateway's status");
    }
    node_bytes_free(&text);
}

/* ---- GET /metrics ---- */

static void add_provider_metrics(http_Metrics *metrics, const Gateway *gateway)
{
    static const struct {
        http_MetricType type;
        const char *name, *help;
    } families[] = {
        {HTTP_COUNTER, "enr_gateway_requests_total", "Requests completed by the provider."},
        {HTTP_COUNTER, "enr_gateway_failures_total", "Requests to the provider that failed."},
        {HTTP_COUNTER, "enr_gateway_tokens_total", "Tokens used, as reported by the provider."},
        {HTTP_COUNTER, "enr_gateway_credits_total", "Cost of the provider's responses in credits."},
        {HTTP_GAUGE, "enr_gateway_requests_in_flight", "Requests that the provider is processing."},
        {HTTP_GAUGE, "enr_gateway_up", "1 if the provider passed its latest health check."},
        {HTTP_GAUGE, "enr_gateway_latency_seconds", "Moving average of the response time."}};
    for (size_t k = 0; k < DOL_COUNT(families); k++) {
        http_metric_family(metrics, families[k].type, families[k].name, families[k].help);
        for (size_t i = 0; i < gateway->provider_count; i++) {
            const Provider *p = &gateway->providers[i];
            const double values[] = {(double)p->requests,
                                     (double)p->failures,
                                     (double)p->tokens,
                                     (double)p->credits,
                                     p->seen.busy,
                                     p->seen.healthy,
                                     (double)p->seen.speed.latency / 1000};
            static_assert(DOL_COUNT(values) == DOL_COUNT(families), "one value per family");
            http_metric_sample(metrics, "provider", p->config->name, values[k]);
        }
    }
}

void status_handle_metrics(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    http_Metrics metrics = {0};
    add_provider_metrics(&metrics, gateway);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_responses_total",
                "Provider responses forwarded in full.", (double)gateway->responses);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_errors_total",
                "Error responses generated by the gateway.", (double)gateway->errors);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_retried_total",
                "Requests routed again after a provider failed.", (double)gateway->retried);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_cancelled_total",
                "Requests whose client disconnected early.", (double)gateway->cancelled);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_cache_hits_total",
                "Responses served from the cache.", (double)gateway->cache.hits);
    http_metric(&metrics, HTTP_GAUGE, "enr_gateway_queue_length",
                "Requests waiting for a free provider.", requests_queued(gateway));
    http_respond_metrics(http, &metrics);
}
