/* Measures the speed of a discovered model with one short request, so that no user's request has to
   find out that a machine is slow. That is done once, and only if the model is in memory, its
   server is idle, and another provider has the model too. */
#include "enr/gateway/inner.h"

static void ignore(Request *request)
{
    (void)request;
}

static size_t ignore_data(Request *request, const node_Bytes *data)
{
    (void)request, (void)data;
    return 0;
}

static void ignore_end(Request *request, bool is_complete)
{
    (void)request, (void)is_complete;
}

static bool has_rival(const Provider *provider, const Model *model)
{
    const Providers *table = &provider->gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        if (table->list[i] != provider && provider_find(table->list[i], model->public_name))
            return true;
    return false;
}

static Model *find_unmeasured(const Provider *provider)
{
    if (provider->origin != DISCOVERED || !provider->is_shared || !provider->seen.healthy ||
        provider->seen.busy)
        return NULL;
    for (size_t i = 0; i < provider->model_count; i++) {
        Model *model = &provider->models[i];
        if (model->loaded && model->is_shared && !model->has_own_rates && !model->is_calibrated &&
            has_rival(provider, model))
            return model;
    }
    return NULL;
}

/* The node sends a request to its own server, as another member would. */
static void start(const Provider *provider, Model *model)
{
    static const Responder responder = {ignore, ignore, ignore_data, ignore_end};
    Gateway *gateway = provider->gateway;
    node_Bytes text = {0};
    node_appendf(&text, "{\"max_tokens\":16,\"messages\":[{\"role\":\"user\",\"content\":"
                        "\"Count from 1 to 20.\"}],\"model\":");
    node_append_json_string(&text, model->name);
    node_appendf(&text, "}");
    model->is_calibrated = true;
    Request *request = gateway->calibration =
        request_new(gateway, &responder, NULL, endpoint_find("/chat/completions"), &text);
    request->sender = node_self(gateway->host->peers);
    request->pinned = provider->serial;
    request_begin(request);
}

void calibration_stop(Gateway *gateway)
{
    if (!gateway->calibration)
        return;
    Provider *provider = provider_by_serial(gateway, gateway->calibration->pinned);
    if (provider)
        *provider->request_error = 0; /* a model for embeddings refuses to chat */
    request_free(gateway->calibration);
    gateway->calibration = NULL;
}

void calibration_tick(Gateway *gateway)
{
    if (gateway->shutdown_ms || (gateway->calibration && gateway->calibration->stage == ENDED))
        calibration_stop(gateway);
    if (!gateway->config->measure_speed || gateway->shutdown_ms)
        return;
    for (size_t i = 0; i < gateway->providers.count && !gateway->calibration; i++) {
        Model *model = find_unmeasured(gateway->providers.list[i]);
        if (model)
            start(gateway->providers.list[i], model);
    }
}
