/* Sends requests to providers and forwards their responses. After a failure the request is
   retried with another provider. With hedging, two attempts run concurrently and the first
   response wins. */
#include "enr/gateway/inner.h"

#include <inttypes.h>
#include <string.h>

/* ---- feedback to the circuit breaker and the latency estimate ---- */

/* An event in the life of an attempt. DROPPED counts as neither success nor failure. */
typedef enum Outcome { SENT, SUCCEEDED, FAILED, DROPPED } Outcome;

typedef struct Feedback {
    Provider *provider;
    uint64_t now, taken, tokens, credits;
    Outcome end;
} Feedback;

static void apply_feedback(dol_Context *ctx, void *data)
{
    Feedback *feedback = data;
    gateway_balancer_Provider *seen = &feedback->provider->seen;
    gateway_breaker_Breaker *breaker = &seen->breaker;
    switch (feedback->end) {
    case SENT: *breaker = gateway_breaker_Breaker_sent(ctx, breaker); break;
    case FAILED:
        *breaker =
            gateway_breaker_Breaker_failed(ctx, breaker, &(prelude_Timestamp){feedback->now});
        break;
    case DROPPED: *breaker = gateway_breaker_Breaker_dropped(ctx, breaker); break;
    case SUCCEEDED:
        *breaker = gateway_breaker_Breaker_succeeded(ctx, breaker);
        seen->speed =
            gateway_estimate_Speed_after(ctx, &seen->speed, &(prelude_Duration){feedback->taken});
        feedback->credits = gateway_estimate_cost(ctx, feedback->tokens,
                                                  feedback->provider->config->price_per_1k_tokens);
        break;
    }
}

/* Parses the JSON object that starts at `text` and may be followed by other text. */
static const JsonValue *parse_leading_object(Arena *arena, const char *text)
{
    const JsonValue *object = NULL;
    JsonError error;
    for (const char *end = text; !object && (end = strchr(end, '}')); end++)
        object = json_parse(arena, text, (size_t)(end + 1 - text), MAX_JSON_DEPTH, &error);
    return object;
}

/* Returns total_tokens from the last "usage" object in the response, or 0. Only the tail of the
   response is retained, and that is not valid JSON, so this searches for the key and parses just
   that object. */
static uint64_t used_tokens(const Attempt *attempt)
{
    static const char key[] = "\"usage\"";
    Arena *arena = arena_new(0, NULL, NULL);
    uint64_t tokens = 0;
    for (const char *at = attempt->tail; arena && *at; at++) {
        if (strncmp(at, key, strlen(key)) != 0)
            continue;
        const char *value = at + strlen(key) + strspn(at + strlen(key), ": \t\r\n");
        const JsonValue *usage = *value == '{' ? parse_leading_object(arena, value) : NULL;
        if (usage)
            tokens = gateway_json_unsigned(json_get(usage, "total_tokens"));
    }
    arena_free(arena);
    return tokens;
}

/* Ends an attempt, updates the provider's statistics and circuit breaker, and bills a success. */
static void release(Attempt *attempt, Outcome end)
{
    Provider *provider = attempt->provider;
    assert(provider && provider->seen.busy > 0 && end != SENT);
    Gateway *gateway = provider->gateway;
    Feedback feedback = {provider, gateway_now(gateway), 0, 0, 0, end};
    feedback.taken = feedback.now - attempt->asked;
    transfer_stop(gateway, &attempt->transfer);
    node_bytes_free(&attempt->response);
    node_bytes_free(&attempt->body);
    attempt->provider = NULL;
    provider->seen.busy--;
    provider->failures += end == FAILED;
    if (end == SUCCEEDED) {
        feedback.tokens = used_tokens(attempt);
        provider->requests++;
        provider->tokens += feedback.tokens;
    }
    dol_call(gateway->rules, NULL, apply_feedback, &feedback);
    if (feedback.credits)
        billing_spend(gateway, attempt->request->client, provider, feedback.credits);
}

void attempts_stop(Request *request)
{
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
        Provider *provider = request->attempts[i].provider;
        if (!provider)
            continue;
        release(&request->attempts[i], DROPPED);
        requests_retry(request->gateway, provider);
    }
}

/* ---- the response ---- */

static void keep_tail(Attempt *attempt, const char *data, size_t len)
{
    size_t max = sizeof attempt->tail - 1;
    if (len > max) {
        data += len - max;
        len = max;
    }
    size_t keep = attempt->tail_len + len > max ? max - len : attempt->tail_len;
    memmove(attempt->tail, attempt->tail + attempt->tail_len - keep, keep);
    memcpy(attempt->tail + keep, data, len);
    attempt->tail_len = keep + len;
    attempt->tail[attempt->tail_len] = 0;
}

/* Whether a request that got this HTTP status should be retried with another provider. This is true
   if the provider is broken or overloaded, no longer has the model, or rejects the gateway's API
   key. */
static bool is_retryable(long status)
{
    return status >= 500 || status == 429 || status == 404 || status == 401 || status == 403 ||
           status == 408;
}

static void take_head(Attempt *attempt)
{
    const char *type = NULL;
    curl_off_t pause = 0;
    attempt->status = (unsigned)transfer_status(&attempt->transfer);
    if (attempt->status < 200 || attempt->status > 999)
        attempt->status = 502; /* an informational or invalid status cannot be forwarded */
    curl_easy_getinfo(attempt->transfer.easy, CURLINFO_CONTENT_TYPE, &type);
    curl_easy_getinfo(attempt->transfer.easy, CURLINFO_RETRY_AFTER, &pause);
    snprintf(attempt->type, sizeof attempt->type, "%s", type ? type : "application/json");
    if (pause > 0)
        snprintf(attempt->retry_after, sizeof attempt->retry_after, "%" PRId64, (int64_t)pause);
}

/* Copies the attempt's response status and headers to the request. */
static void adopt_headers(const Attempt *attempt)
{
    Request *request = attempt->request;
    request->provider = attempt->provider;
    request->status = attempt->status;
    memcpy(request->type, attempt->type, sizeof request->type);
    memcpy(request->retry_after, attempt->retry_after, sizeof request->retry_after);
}

/* Moves the attempt's complete response to the request. */
static void adopt_response(Attempt *attempt)
{
    Request *request = attempt->request;
    adopt_headers(attempt);
    node_bytes_free(&request->response);
    request->response = attempt->response;
    attempt->response = (node_Bytes){0};
}

/* Returns the length of the longest prefix that consists of complete server-sent events. */
static size_t complete_events(const node_Bytes *text)
{
    const uint8_t *data = text->data;
    for (size_t i = text->len; i >= 2; i--)
        if (data[i - 1] == '\n' &&
            (data[i - 2] == '\n' || (i >= 4 && !memcmp(data + i - 4, "\r\n\r\n", 4))))
            return i;
    return 0;
}

/* Forwards received data to the client. Unless `all` is set, an incomplete server-sent event is
   held back. The client's stream thus always ends at an event boundary, so if the provider fails,
   the gateway can append an error event or another provider's events. */
static void forward(Attempt *attempt, bool all)
{
    Request *request = attempt->request;
    node_Bytes *from = &attempt->response;
    size_t len = all || !request->stream || from->len > MAX_STREAM_BUFFER_BYTES
                     ? from->len
                     : complete_events(from);
    if (!len)
        return;
    request->buffered_bytes = http_stream_write(request->http, from->data, len);
    if (request->copy.len < MAX_STREAM_BUFFER_BYTES)
        node_bytes_append(&request->copy, from->data, len);
    node_bytes_consume(from, len);
}

/* Selects this attempt as the winner and starts streaming its response to the client. From now on,
   a retry must continue the partial response instead of starting over. */
static void start_streaming(Attempt *attempt)
{
    Request *request = attempt->request;
    if (!request->streaming) {
        adopt_headers(attempt);
        request_begin_stream(request);
    }
    request->from = attempt;
    request->stage = STREAMING;
    /* libcurl forbids removing a transfer inside a callback, so attempts_sweep does it later. */
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider && &request->attempts[i] != attempt)
            request->attempts[i].lost = request->gateway->losers = true;
}

void attempts_sweep(Gateway *gateway)
{
    if (!gateway->losers)
        return;
    gateway->losers = false;
    for (Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            Provider *provider = request->attempts[i].provider;
            if (!provider || !request->attempts[i].lost)
                continue;
            release(&request->attempts[i], DROPPED);
            requests_retry(gateway, provider);
        }
}

static bool on_data(void *user, const char *data, size_t len)
{
    Attempt *attempt = user;
    Request *request = attempt->request;
    attempt->last_data_ms = gateway_now(request->gateway);
    if (attempt->lost)
        return true;
    if (request->from == attempt && request->buffered_bytes > MAX_STREAM_BUFFER_BYTES) {
        attempt->paused = true;
        return false;
    }
    if (!attempt->status)
        take_head(attempt);
    node_bytes_append(&attempt->response, data, len);
    keep_tail(attempt, data, len);
    if (!request->from && !is_retryable(attempt->status) &&
        ((request->stream && gateway_is_stream(attempt->type)) ||
         attempt->response.len > MAX_BUFFERED_RESPONSE_BYTES))
        start_streaming(attempt);
    if (request->from == attempt)
        forward(attempt, false);
    return true;
}

static void complete_response(Attempt *attempt)
{
    Request *request = attempt->request;
    Gateway *gateway = request->gateway;
    bool streaming = request->from == attempt;
    if (streaming)
        forward(attempt, true);
    else
        adopt_response(attempt);
    release(attempt, SUCCEEDED);
    gateway->responses++;
    if (request->status == 200)
        cache_put(gateway, request->key, request->type,
                  streaming ? &request->copy : &request->response);
    request_end(request, request->status);
}

static bool is_running(const Request *request)
{
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider && !request->attempts[i].lost)
            return true;
    return false;
}

/* Retries the request after provider `failed` has failed, unless a hedged attempt is still running.
   If a partly streamed response cannot be resumed, the client receives an error that quotes `name`
   and `why`. */
static void retry(Request *request, const Provider *failed, const char *name, const char *why)
{
    bool streaming = request->stage == STREAMING;
    if (streaming) {
        snprintf(request->stream_error, sizeof request->stream_error,
                 "provider %s failed mid-response: %s", name, why);
        request->from = NULL;
    }
    if (streaming && !(request->stream && request_resume(request, failed))) {
        request_break(request, request->stream_error);
    } else if (!is_running(request)) {
        request->gateway->retried++;
        request_route(request);
    }
}

/* Handles the end of a transfer. `why` describes the transport error or timeout, or is NULL. */
static void finish(Attempt *attempt, const char *why)
{
    Request *request = attempt->request;
    Provider *provider = attempt->provider;
    bool streaming = request->from == attempt;
    char name[64];
    snprintf(name, sizeof name, "%.*s", (int)provider->config->name.len,
             provider->config->name.data);
    /* A crashed provider closes the connection, which can look like a normal end of the stream. */
    if (streaming && !why && request->stream && !strstr(attempt->tail, "data: [DONE]"))
        why = "the stream ended without [DONE]";
    /* True if the attempt was meant to resume an interrupted stream, but the provider did not
     * return a stream. */
    bool resumes = !streaming && *request->stream_error;
    if (!why && !resumes && !is_retryable(attempt->status)) {
        complete_response(attempt);
    } else {
        const char *reason = why       ? why
                             : resumes ? "it did not continue the interrupted stream"
                                       : "it returned an error status";
        log_write(&provider->gateway->logger, LOG_LEVEL_WARN, "gateway.attempt_failed",
                  "A request to provider %s failed: %s", name, reason);
        if (!streaming && !why && !resumes)
            adopt_response(attempt); /* save the error for the client, in case all retries fail */
        release(attempt, why || attempt->status >= 500 ? FAILED : DROPPED);
        retry(request, provider, name, reason);
    }
    requests_retry(provider->gateway, provider);
}

static void on_end(void *user, CURLcode code)
{
    Attempt *attempt = user;
    if (attempt->lost)
        return; /* attempts_sweep releases it */
    if (!attempt->status && code == CURLE_OK)
        take_head(attempt);
    finish(attempt, code != CURLE_OK ? curl_easy_strerror(code) : NULL);
}

void attempts_tick(Request *request)
{
    const Gateway *gateway = request->gateway;
    uint64_t now = gateway_now(gateway);
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
        Attempt *attempt = &request->attempts[i];
        if (attempt->paused)
            attempt->last_data_ms = now;
        if (attempt->provider && attempt->last_data_ms + gateway->config.idle_timeout.ms <= now)
            finish(attempt, "no data within gateway.idle_timeout");
    }
}

/* ---- the request ---- */

/* Returns the body to send to the provider, which is normally the client's body. If a stream is
   being resumed, the body also contains the partial completion. If `model` is a fallback model, it
   replaces the model name that the client requested. */
static const node_Bytes *body_for(Attempt *attempt, const char *model)
{
    const Request *request = attempt->request;
    bool resumes = request->resumed.len != 0;
    const node_Bytes *body = resumes ? &request->resumed : &request->body;
    if (!strcmp(model, request->model))
        return body;
    uint32_t at = resumes ? request->resumed_model_at : request->model_at;
    uint32_t after = gateway_string_end(body, at);
    node_bytes_append(&attempt->body, body->data, at);
    gateway_append_json_string(&attempt->body, model, strlen(model));
    node_bytes_append(&attempt->body, body->data + after, body->len - after);
    return &attempt->body;
}

static Attempt *unused_attempt(Request *request)
{
    Attempt *attempt = request->attempts;
    while (attempt->provider)
        attempt++;
    assert(attempt < request->attempts + MAX_ATTEMPTS);
    return attempt;
}

bool attempt_start(Request *request, Provider *provider)
{
    Gateway *gateway = request->gateway;
    assert(request->stage != ENDED);
    Attempt *attempt = unused_attempt(request);
    uint64_t now = gateway_now(gateway),
             end = request->arrived + gateway->config.request_timeout.ms;
    char url[600];
    const char *const headers[] = {"Content-Type: application/json",
                                   "Expect:",
                                   "X-Enr-Gateway: 1",
                                   request->stream ? "Accept: text/event-stream"
                                                   : "Accept: application/json",
                                   provider->key,
                                   NULL};
    *attempt = (Attempt){.request = request,
                         .provider = provider,
                         .asked = now,
                         .last_data_ms = now,
                         .transfer = {.user = attempt, .on_data = on_data, .on_end = on_end}};
    const node_Bytes *body = body_for(attempt, provider_model(provider, request->model));
    snprintf(url, sizeof url, "%s%s", provider->url, request->path);
    request->stage = DISPATCHED;
    request->tried[provider - gateway->providers] = true;
    provider->seen.busy++;
    dol_call(gateway->rules, NULL, apply_feedback, &(Feedback){.provider = provider, .end = SENT});
    if (transfer_start(gateway, &attempt->transfer,
                       &(TransferOptions){url, (char *)body->data, body->len,
                                          end > now ? end - now : 1, headers, NULL}))
        return true;
    release(attempt, DROPPED);
    return false;
}
