/* Validates requests, sends them to the provider that the routing rule chooses, and queues them
   while all providers are busy. */
#include "enr/gateway/inner.h"
#include "util/out.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum {
    RETRY_MS = 1000,      /* interval at which a queued request is routed again */
    UNHEALTHY_RETRY_S = 2 /* the interval of an unhealthy provider's health checks */
};

/* ---- responding to the client ---- */

static void set_headers(const Request *request)
{
    const node_Bytes *fields = &request->head.fields;
    for (size_t at = 0; at < fields->len;) {
        const char *name = (const char *)fields->data + at, *value = name + strlen(name) + 1;
        http_set_header(request->http, name, value);
        at += strlen(name) + strlen(value) + 2;
    }
    if (request->head.retry_after_s) {
        char seconds[24];
        snprintf(seconds, sizeof seconds, "%" PRIu64, request->head.retry_after_s);
        http_set_header(request->http, "Retry-After", seconds);
    }
    if (request->cached)
        http_set_header(request->http, "X-Enr-Cache", "hit");
    if (request->provider) {
        char name[64];
        dol_String from = request->provider->config->name;
        snprintf(name, sizeof name, "%.*s", (int)from.len, from.data);
        http_set_header(request->http, "X-Enr-Provider", name);
    }
}

/* Resumes a paused transfer once the client has drained half of the stream buffer. */
static void on_sent(void *data, size_t buffered_bytes)
{
    Request *request = data;
    request->buffered_bytes = buffered_bytes;
    if (request->from && request->from->paused && buffered_bytes < MAX_STREAM_BUFFER_BYTES / 2) {
        request->from->paused = false;
        transfer_resume(&request->from->transfer);
    }
}

void request_begin_stream(Request *request)
{
    assert(!request->streaming);
    request->streaming = true;
    set_headers(request);
    http_set_header(request->http, "X-Accel-Buffering", "no"); /* for nginx as a reverse proxy */
    http_stream_begin(request->http, request->status, request->head.type, on_sent, request);
}

void request_end(Request *request, unsigned status)
{
    assert(request->stage != ENDED);
    request->stage = ENDED;
    attempts_stop(request);
    if (request->streaming) {
        http_stream_end(request->http);
    } else {
        set_headers(request);
        http_respond(request->http, status, request->head.type, request->response.data,
                     request->response.len);
    }
    node_bytes_free(&request->response);
}

/* Appends the provider's own error if it has sent one, and otherwise an error that says `why`. */
static bool append_error(Request *request, const char *why, node_Bytes *event)
{
    gateway_openai_ErrorResponse response = {
        .error = {.message = dol_str(why), .type = dol_str("provider_error"), .code = 502}};
    if (!request->response.len)
        return gateway_append_json(request->gateway, event, &gateway_openai_ErrorResponse_type,
                                   &response);
    node_bytes_append(event, request->response.data, request->response.len);
    return true;
}

void request_break(Request *request, const char *why)
{
    node_Bytes event = {0};
    assert(request->streaming);
    /* Anthropic's clients ignore an event without a name. */
    gateway_appendf(&event, "%sdata: ", request->body.api == API_MESSAGES ? "event: error\n" : "");
    if (gateway_is_stream(request->head.type) && append_error(request, why, &event)) {
        gateway_appendf(&event, "\n\n");
        http_stream_write(request->http, event.data, event.len);
    } else {
        http_abort(request->http);
    }
    node_bytes_free(&event);
    request_end(request, request->status);
}

void request_fail(Request *request, unsigned status, const char *type, const char *format, ...)
{
    char why[500];
    assert(request->stage != ENDED);
    if (request->streaming) {
        request_break(request, *request->stream_error ? request->stream_error
                                                      : "internal error in the gateway");
        return;
    }
    va_list args;
    va_start(args, format);
    vsnprintf(why, sizeof why, format, args);
    va_end(args);
    request->stage = ENDED;
    attempts_stop(request);
    set_headers(request);
    http_fail(request->http, status, type, "%s", why);
}

/* ---- calling the routing rule ---- */

typedef struct RoutingCall {
    Request *request;
    gateway_balancer_RoutingInput input;
    gateway_balancer_Decision decision;
    dol_String words;
} RoutingCall;

static void fill_input(RoutingCall *call)
{
    Request *request = call->request;
    Gateway *gateway = request->gateway;
    uint64_t now = gateway_now(gateway), draw;
    randombytes_buf(&draw, sizeof draw);
    size_t count = gateway->provider_count;
    for (size_t i = 0; i < count; i++) {
        const Provider *provider = &gateway->providers[i];
        const Model *model = provider_find(provider, request->body.model);
        gateway_balancer_Provider *seen = &gateway->asked[i];
        *seen = provider->seen;
        /* A provider that has never listed its models is unhealthy, and may have any model. */
        seen->offers =
            (provider_model(provider, &request->body) || !provider->has_list) &&
            !(request->forwarded && provider->config->kind == gateway_config_ProviderKind_Gateway);
        seen->loaded = model ? model->loaded : seen->offers;
        seen->size = model ? model->size : 0;
        seen->tried = request->tried[i] != UNTRIED;
    }
    call->input =
        (gateway_balancer_RoutingInput){.at = {now},
                                        .strategy = gateway->config.strategy,
                                        .shared = gateway->config.shared,
                                        .request = {.model = dol_str(request->body.model),
                                                    .tokens = request->tokens,
                                                    .waited = {now - request->arrived}},
                                        .overflow = gateway->config.spillover_delay,
                                        .turn = request->turn,
                                        .draw = draw,
                                        .providers = {gateway->asked, (uint32_t)count, 0}};
}

static void decide(dol_Context *ctx, void *data)
{
    RoutingCall *call = data;
    const Gateway *gateway = call->request->gateway;
    call->decision = gateway_decide(ctx, gateway->rule, &call->input);
    if (!call->decision.provider.some)
        call->words = gateway_balancer_in_words(ctx, &call->input, &call->decision);
    if (gateway->record) {
        gateway_Digits digits;
        gateway_balancer_Record record = {.input = call->input, .decision = call->decision};
        if (gateway->identity)
            gateway_seal(ctx, gateway->identity, &digits, &record);
        dol_String line = dol_json_write(ctx, &gateway_balancer_Record_type, &record);
        Out escaped = {0};
        out_escaped(&escaped, line.data, line.len, OUT_ESCAPE_JSON);
        fprintf(gateway->record, "%s\n", escaped.data);
        out_free(&escaped);
        fflush(gateway->record);
    }
}

/* ---- acting on the decision ---- */

static void refuse(Request *request, const RoutingCall *call)
{
    bool unknown = call->decision.reason == gateway_balancer_Reason_UnknownModel;
    bool wrong = call->decision.reason == gateway_balancer_Reason_ContextTooLong;
    /* Forward the last provider's error, which is more informative than a generic one. Do not
     * forward 401 or 403: they concern the gateway's API key, not the client's. */
    if (request->status && request->status != 401 && request->status != 403 &&
        request->response.len && !*request->stream_error) {
        request_end(request, request->status);
        return;
    }
    if (call->decision.reason == gateway_balancer_Reason_AllUnhealthy)
        request->head.retry_after_s = UNHEALTHY_RETRY_S;
    request_fail(request,
                 unknown ? 404
                 : wrong ? 400
                         : 503,
                 unknown || wrong ? "invalid_request_error" : "server_error", "%.*s",
                 (int)call->words.len, call->words.data);
}

static bool all_known(const Gateway *gateway)
{
    for (size_t i = 0; i < gateway->provider_count; i++)
        if (!gateway->providers[i].known)
            return false;
    return true;
}

static void wait_in_queue(Request *request)
{
    uint32_t max = request->gateway->config.max_queue;
    if (request->stage != QUEUED && requests_queued(request->gateway) >= max)
        request_fail(request, 429, "rate_limit_error",
                     "all providers are busy and the queue is full (max_queue = %" PRIu32
                     "); retry later",
                     max);
    else
        request->stage = QUEUED;
}

/* Runs the routing rule. Returns NULL on success, or an error message for the client. */
static const char *run_rule(RoutingCall *call)
{
    const Request *request = call->request;
    const Gateway *gateway = request->gateway;
    dol_context_reset(gateway->rules);
    fill_input(call);
    if (!dol_call(gateway->rules, NULL, decide, call)) {
        dol_String why = dol_error_json(gateway->rules);
        log_write(&gateway->logger, LOG_LEVEL_ERROR, "gateway.routing_failed",
                  "The routing rule failed: %.*s", (int)why.len, why.data);
        return "the routing rule failed; see the gateway's log";
    }
    dol_Option_UInt64 chosen = call->decision.provider;
    /* A faulty custom rule must not cause endless retries of the same provider. */
    return chosen.some &&
                   (chosen.value >= gateway->provider_count || request->tried[chosen.value] ||
                    !provider_model(&gateway->providers[chosen.value], &request->body))
               ? "the routing rule chose a provider that does not exist, lacks the model or was "
                 "already tried"
               : NULL;
}

static void send_to(Request *request, uint64_t provider)
{
    if (!attempt_start(request, &request->gateway->providers[provider]))
        request_fail(request, 500, "server_error", "the gateway is out of memory");
}

/* Rejects the request if its client's budget is spent, and queues it while the client's other
   requests have reserved the rest. A stream that has begun is always completed. */
static bool is_affordable(Request *request)
{
    const Client *client = request->client;
    if (!client || !client->limited || request->streaming)
        return true;
    if (client->spent >= client->budget)
        request_fail(request, 429, "insufficient_quota",
                     "%s has exhausted its budget of %" PRIu64 " %s", client->name, client->budget,
                     NODE_PLURAL(client->budget, "credit"));
    else if (client->reserved >= client->budget - client->spent)
        wait_in_queue(request);
    else
        return true;
    return false;
}

void request_route(Request *request)
{
    Gateway *gateway = request->gateway;
    assert(request->stage != ENDED);
    RoutingCall call = {.request = request};
    uint64_t seconds = gateway->config.request_timeout.ms / 1000;
    request->tried_at = gateway_now(gateway);
    if (request->tried_at - request->arrived >= gateway->config.request_timeout.ms) {
        request_fail(request, 504, "server_error",
                     "no provider responded within %" PRIu64 " s (gateway.request_timeout)",
                     seconds);
        return;
    }
    if (request->crashes >= gateway_retry_MAX_CRASHES) {
        request_fail(request, 502, "server_error",
                     "%" PRIu32
                     " providers have closed their connections while serving this request, "
                     "which may be crashing them; see their logs",
                     request->crashes);
        return;
    }
    if (!is_affordable(request))
        return;
    if (!all_known(gateway)) {
        /* Wait for every provider's first health check. Otherwise a fallback provider could be
           chosen merely because its check finished first. */
        wait_in_queue(request);
        request->tried_at = 0;
        return;
    }
    const char *why = run_rule(&call);
    if (why)
        request_fail(request, 500, "server_error", "%s", why);
    else if (call.decision.provider.some)
        send_to(request, call.decision.provider.value);
    else if (call.decision.reason == gateway_balancer_Reason_AllBusy)
        wait_in_queue(request);
    else
        refuse(request, &call);
}

/* Hedges a slow request by also sending it to a second provider, if one is available. */
static void hedge(Request *request)
{
    RoutingCall call = {.request = request};
    request->hedged = true;
    if (!run_rule(&call) && call.decision.provider.some)
        send_to(request, call.decision.provider.value);
}

/* ---- new requests ---- */

/* Computes the request's cache key, and responds from the cache on a hit. Returns true on a hit. */
static bool respond_from_cache(Request *request)
{
    crypto_generichash_state hash;
    Gateway *gateway = request->gateway;
    if (!gateway->cache.buckets)
        return false;
    crypto_generichash_init(&hash, NULL, 0, CACHE_KEY_BYTES);
    crypto_generichash_update(&hash, (const uint8_t *)request->path, strlen(request->path) + 1);
    if (request->client) /* a hit would tell a client what another client has asked */
        crypto_generichash_update(&hash, (const uint8_t *)request->client->key,
                                  strlen(request->client->key) + 1);
    crypto_generichash_update(&hash, request->text.data, request->text.len);
    crypto_generichash_final(&hash, request->key, CACHE_KEY_BYTES);
    const Cached *cached = cache_get(gateway, request->key);
    if (!cached)
        return false;
    node_bytes_append(&request->response, cached->response.data, cached->response.len);
    memcpy(request->head.type, cached->type, sizeof request->head.type);
    request->cached = true;
    request_end(request, 200);
    return true;
}

void request_begin(Request *request, Api api)
{
    char error[BODY_ERROR_BYTES];
    request->turn = request->gateway->turns++;
    if (!body_read(&request->body, api, request->text.data, request->text.len, error)) {
        request_fail(request, 400, "invalid_request_error", "%s", error);
        return;
    }
    request->tokens = usage_context_tokens(request);
    if (!respond_from_cache(request))
        request_route(request);
}

/* ---- the queue ---- */

uint32_t requests_queued(const Gateway *gateway)
{
    uint32_t count = 0;
    for (const Request *request = gateway->first; request; request = request->next)
        count += request->stage == QUEUED;
    return count;
}

void requests_retry(Gateway *gateway, const Provider *provider)
{
    for (Request *request = gateway->first; request; request = request->next) {
        if (provider->seen.busy >= provider->seen.slots)
            return;
        if (request->stage == QUEUED && provider_model(provider, &request->body))
            request_route(request);
    }
}

void requests_tick(Gateway *gateway)
{
    uint64_t now = gateway_now(gateway), timeout = gateway->config.hedge_delay.ms;
    for (Request *request = gateway->first; request; request = request->next) {
        attempts_tick(request);
        if (request->stage == DISPATCHED && timeout && !request->hedged && !request->streaming &&
            request->tried_at + timeout <= now)
            hedge(request);
        if (request->stage == QUEUED && request->tried_at + RETRY_MS <= now)
            request_route(request);
    }
}
