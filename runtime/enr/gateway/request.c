/* Validates requests, sends them to the provider that the routing rule chooses, and queues them
   while all providers are busy. */
#include "enr/gateway/inner.h"
#include "util/out.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum {
    BYTES_PER_TOKEN = 4, /* typical of English; other languages need more tokens */
    RETRY_MS = 1000      /* interval at which a queued request is routed again */
};

/* ---- responding to the client ---- */

static void set_headers(const Request *request)
{
    if (*request->retry_after)
        http_set_header(request->http, "Retry-After", request->retry_after);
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
    http_stream_begin(request->http, request->status, request->type, on_sent, request);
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
        http_respond(request->http, status, request->type, request->response.data,
                     request->response.len);
    }
    node_bytes_free(&request->response);
}

void request_break(Request *request, const char *why)
{
    gateway_openai_ErrorResponse response = {
        .error = {.message = dol_str(why), .type = dol_str("provider_error"), .code = 502}};
    node_Bytes event = {0};
    assert(request->streaming);
    gateway_appendf(&event, "data: ");
    if (gateway_is_stream(request->type) &&
        gateway_append_json(request->gateway, &event, &gateway_openai_ErrorResponse_type,
                            &response)) {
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

/* ---- parsing the request ---- */

static bool read_body(Request *request, const JsonValue *body)
{
    const JsonValue *model = json_get(body, "model"), *stream = json_get(body, "stream");
    const JsonValue *max = json_get(body, "max_completion_tokens");
    if (body->kind != JSON_OBJECT || !model || model->kind != JSON_STRING || !model->len ||
        model->len >= MODEL_NAME_BYTES) {
        request_fail(request, 400, "invalid_request_error",
                     "'model' must be the name of a model; GET /v1/models lists them");
        return false;
    }
    memcpy(request->model, model->text, model->len + 1);
    request->model_at = model->offset;
    request->stream = stream && stream->kind == JSON_TRUE;
    uint64_t completion = gateway_json_unsigned(max ? max : json_get(body, "max_tokens"));
    request->tokens =
        request->body.len / BYTES_PER_TOKEN + (completion < UINT32_MAX ? completion : 0);
    return true;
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
        const Model *model = provider_find(provider, request->model);
        gateway_balancer_Provider *seen = &gateway->asked[i];
        *seen = provider->seen;
        seen->offers =
            provider_model(provider, request->model) &&
            !(request->forwarded && provider->config->kind == gateway_config_ProviderKind_Gateway);
        seen->loaded = model ? model->loaded : seen->offers;
        seen->size = model ? model->size : 0;
        seen->tried = request->tried[i];
    }
    call->input =
        (gateway_balancer_RoutingInput){.at = {now},
                                        .strategy = gateway->config.strategy,
                                        .shared = gateway->config.shared,
                                        .request = {.model = dol_str(request->model),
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
    return chosen.some && (chosen.value >= gateway->provider_count || request->tried[chosen.value])
               ? "the routing rule chose a provider that does not exist or was already tried"
               : NULL;
}

static void send_to(Request *request, uint64_t provider)
{
    if (!attempt_start(request, &request->gateway->providers[provider]))
        request_fail(request, 500, "server_error", "the gateway is out of memory");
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
    crypto_generichash_update(&hash, request->body.data, request->body.len);
    crypto_generichash_final(&hash, request->key, CACHE_KEY_BYTES);
    const Cached *cached = cache_get(gateway, request->key);
    if (!cached)
        return false;
    node_bytes_append(&request->response, cached->response.data, cached->response.len);
    memcpy(request->type, cached->type, sizeof request->type);
    request->cached = true;
    request_end(request, 200);
    return true;
}

void request_begin(Request *request)
{
    JsonError error;
    const Client *client = request->client;
    Arena *arena = arena_new(0, NULL, NULL);
    const JsonValue *body = arena ? json_parse(arena, (char *)request->body.data, request->body.len,
                                               MAX_JSON_DEPTH, &error)
                                  : NULL;
    bool good = body && read_body(request, body);
    if (!body)
        request_fail(request, 400, "invalid_request_error",
                     "the body is not valid JSON: %s, at byte %" PRIu32,
                     arena ? error.message : "out of memory", arena ? error.offset : 0);
    arena_free(arena);
    request->turn = request->gateway->turns++;
    if (!good || respond_from_cache(request))
        return;
    if (client && client->limited && client->spent >= client->budget)
        request_fail(request, 429, "insufficient_quota",
                     "%s has exhausted its budget of %" PRIu64 " %s", client->name, client->budget,
                     NODE_PLURAL(client->budget, "credit"));
    else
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
        if (request->stage == QUEUED && provider_model(provider, request->model))
            request_route(request);
    }
}

void requests_tick(Gateway *gateway)
{
    uint64_t now = gateway_now(gateway), timeout = gateway->config.hedge_delay.ms;
    for (Request *request = gateway->first; request; request = request->next) {
        attempts_tick(request);
        if (request->stage == DISPATCHED && timeout && !request->hedged &&
            request->tried_at + timeout <= now)
            hedge(request);
        if (request->stage == QUEUED && request->tried_at + RETRY_MS <= now)
            request_route(request);
    }
}
