/* The lists of models, the status and the metrics that the gateway shows. */
#include "enr/gateway/inner.h"

#include <inttypes.h>
#include <string.h>

/* ---- GET /v1/models ---- */

static bool is_told_before(const Gateway *gateway, size_t provider, size_t model)
{
    const char *name = gateway->providers[provider].models[model].name;
    for (size_t i = 0; i <= provider; i++) {
        const Provider *other = &gateway->providers[i];
        for (size_t k = 0; k < other->model_count && (i < provider || k < model); k++)
            if (!strcmp(other->models[k].name, name))
                return true;
    }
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

/* If `own` is true, the models of other gateways are left out. */
static void list_models(const Gateway *gateway, node_Bytes *text, bool own)
{
    const char *comma = "";
    gateway_appendf(text, "{\"object\": \"list\", \"data\": [");
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        for (size_t k = 0; k < provider->model_count; k++) {
            const char *name = provider->models[k].name;
            if (is_told_before(gateway, i, k) ||
                (own && provider->config->kind == gateway_config_ProviderKind_Gateway))
                continue;
            gateway_appendf(text, "%s\n  {\"id\": ", comma);
            gateway_add_string(text, name, strlen(name));
            gateway_appendf(text, ", \"object\": \"model\", \"created\": 0, \"owned_by\": ");
            gateway_add_string(text, provider->config->name.data, provider->config->name.len);
            gateway_appendf(text, ", \"loaded\": %s}", is_loaded(gateway, name) ? "true" : "false");
            comma = ",";
        }
    }
    gateway_appendf(text, "]}\n");
}

void status_models(Gateway *gateway, node_Bytes *text)
{
    list_models(gateway, text, false);
}

void status_own_models(Gateway *gateway, node_Bytes *text)
{
    list_models(gateway, text, true);
}

/* ---- GET /status ---- */

typedef struct Showing {
    Gateway *gateway;
    node_Bytes *text;
} Showing;

static const char *task_of(const Gateway *gateway, const Provider *provider)
{
    for (const Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < GATEWAY_ATTEMPTS; i++)
            if (request->attempts[i].provider == provider)
                return request->model;
    return "a request";
}

static gateway_presence_Member member_of(dol_Context *ctx, const Gateway *gateway,
                                         const Provider *provider)
{
    uint32_t busy = provider->seen.busy, slots = provider->seen.slots;
    gateway_presence_Member member = {.name = provider->config->name,
                                      .healthy = provider->seen.well};
    gateway_presence_Activity activity = {
        .queue = busy,
        .busy = {.some = true, .value = busy * UINT64_C(1000000) / slots},
        .task = {.some = true, .value = dol_str(task_of(gateway, provider))}};
    member.mind.some = busy != 0;
    if (busy)
        member.mind.value = gateway_presence_cognitive_load(ctx, &activity);
    return member;
}

static void add_provider(dol_Context *ctx, node_Bytes *text, const Provider *provider,
                         const gateway_presence_Member *member)
{
    dol_String words = gateway_presence_Member_presence(ctx, member);
    gateway_appendf(text, "\n  {\"name\": ");
    gateway_add_string(text, member->name.data, member->name.len);
    gateway_appendf(text, ", \"presence\": ");
    gateway_add_string(text, words.data, words.len);
    gateway_appendf(text,
                    ", \"healthy\": %s, \"in_flight\": %" PRIu32 ", \"slots\": %" PRIu32
                    ", \"expected_ms\": %" PRIu64 ",\n   \"requests\": %" PRIu64
                    ", \"failures\": %" PRIu64 ", \"tokens\": %" PRIu64 ", \"credits\": %" PRIu64
                    ", \"models\": [",
                    provider->seen.well ? "true" : "false", provider->seen.busy,
                    provider->seen.slots, provider->seen.speed.latency, provider->requests,
                    provider->failures, provider->tokens, provider->credits);
    for (size_t i = 0; i < provider->model_count; i++) {
        gateway_appendf(text, i ? ", " : "");
        gateway_add_string(text, provider->models[i].name, strlen(provider->models[i].name));
    }
    gateway_appendf(text, "]}");
}

/* Estimates in ms how long a request will wait. `before` requests for the same model are served
   first. */
static uint64_t expected_wait(const Gateway *gateway, const Request *request, uint64_t before)
{
    uint64_t slots = 0, latency = 0;
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        if (!provider->seen.well || !provider_model(provider, request->model))
            continue;
        slots += provider->seen.slots;
        latency += provider->seen.speed.latency * provider->seen.slots;
    }
    return slots ? latency / slots * (before / slots + 1) : 0;
}

static void add_waiting(const Gateway *gateway, node_Bytes *text)
{
    const char *comma = "";
    for (const Request *request = gateway->first; request; request = request->next) {
        uint64_t before = 0;
        if (request->stage != QUEUED)
            continue;
        for (const Request *other = gateway->first; other != request; other = other->next)
            before += other->stage == QUEUED && !strcmp(other->model, request->model);
        uint64_t seconds = (expected_wait(gateway, request, before) + 999) / 1000;
        gateway_appendf(text, "%s\n  {\"model\": ", comma);
        gateway_add_string(text, request->model, strlen(request->model));
        gateway_appendf(
            text,
            ", \"waited_ms\": %" PRIu64 ", \"queue_position\": %" PRIu64 ", \"reason\": \""
            "Everybody who has the model is busy. It will probably begin within %" PRIu64 " s.\"}",
            gateway_now(gateway) - request->arrived, before, seconds);
        comma = ",";
    }
}

static void show(dol_Context *ctx, void *data)
{
    const Showing *showing = data;
    const Gateway *gateway = showing->gateway;
    node_Bytes *text = showing->text;
    uint32_t count = (uint32_t)gateway->provider_count;
    gateway_presence_Member *members = dol_alloc(ctx, count * sizeof *members);
    for (uint32_t i = 0; i < count; i++)
        members[i] = member_of(ctx, gateway, &gateway->providers[i]);
    gateway_presence_Fleet fleet =
        gateway_presence_fleet(ctx, (dol_List_gateway_presence_Member){members, count, 0});
    gateway_appendf(text, "{\"status\": ");
    gateway_add_string(text, fleet.status.data, fleet.status.len);
    gateway_appendf(text, ", \"message\": ");
    gateway_add_string(text, fleet.message.data, fleet.message.len);
    gateway_appendf(text, ",\n\"providers\": [");
    for (uint32_t i = 0; i < count; i++) {
        gateway_appendf(text, i ? "," : "");
        add_provider(ctx, text, &gateway->providers[i], &members[i]);
    }
    gateway_appendf(text, "],\n\"waiting\": [");
    add_waiting(gateway, text);
    gateway_appendf(text, "]}\n");
}

void status_json(Gateway *gateway, node_Bytes *text)
{
    Showing showing = {gateway, text};
    dol_context_reset(gateway->rules);
    if (!dol_call(gateway->rules, NULL, show, &showing)) {
        text->len = 0;
        gateway_appendf(text, "{\"status\": \"offline\", \"message\": \"Out of memory.\", "
                              "\"providers\": [], \"waiting\": []}\n");
    }
}

/* ---- GET /metrics ---- */

static void add_metric(const Gateway *gateway, node_Bytes *text, const char *name, const char *type,
                       const char *help, double (*value)(const Provider *))
{
    gateway_appendf(text, "# HELP enr_gateway_%s %s\n# TYPE enr_gateway_%s %s\n", name, help, name,
                    type);
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *provider = &gateway->providers[i];
        gateway_appendf(text, "enr_gateway_%s{provider=", name);
        gateway_add_string(text, provider->config->name.data, provider->config->name.len);
        gateway_appendf(text, "} %.15g\n", value(provider));
    }
}

static double requests_of(const Provider *provider)
{
    return (double)provider->requests;
}
static double failures_of(const Provider *provider)
{
    return (double)provider->failures;
}
static double tokens_of(const Provider *provider)
{
    return (double)provider->tokens;
}
static double credits_of(const Provider *provider)
{
    return (double)provider->credits;
}
static double busy_of(const Provider *provider)
{
    return provider->seen.busy;
}
static double well_of(const Provider *provider)
{
    return provider->seen.well;
}
static double latency_of(const Provider *provider)
{
    return (double)provider->seen.speed.latency / 1000;
}

void status_metrics(Gateway *gateway, node_Bytes *text)
{
    static const struct {
        const char *name, *type, *help;
        double (*value)(const Provider *);
    } rows[] = {
        {"requests_total", "counter", "Requests that a provider has answered.", requests_of},
        {"failures_total", "counter", "Requests at which it has failed.", failures_of},
        {"tokens_total", "counter", "Tokens of its answers, as it counts them.", tokens_of},
        {"credits_total", "counter", "What its answers have cost.", credits_of},
        {"busy", "gauge", "Requests that it works on.", busy_of},
        {"up", "gauge", "1 when it answered the latest probe.", well_of},
        {"latency_seconds", "gauge", "Expected time of an answer.", latency_of}};
    const struct {
        const char *name, *type, *help;
        uint64_t value;
    } own[] = {
        {"answered_total", "counter", "Requests that were answered.", gateway->answered},
        {"refused_total", "counter", "Requests that got an error of the gateway.",
         gateway->refused},
        {"retried_total", "counter", "Failures after which another provider was asked.",
         gateway->retried},
        {"cancelled_total", "counter", "Requests whose client hung up.", gateway->cancelled},
        {"cache_hits_total", "counter", "Answers that were given again.", gateway->cache.hits},
        {"waiting", "gauge", "Requests that wait for a free provider.", requests_waiting(gateway)}};
    for (size_t i = 0; i < DOL_COUNT(rows); i++)
        add_metric(gateway, text, rows[i].name, rows[i].type, rows[i].help, rows[i].value);
    for (size_t i = 0; i < DOL_COUNT(own); i++)
        gateway_appendf(text,
                        "# HELP enr_gateway_%s %s\n# TYPE enr_gateway_%s %s\n"
                        "enr_gateway_%s %" PRIu64 "\n",
                        own[i].name, own[i].help, own[i].name, own[i].type, own[i].name,
                        own[i].value);
}
