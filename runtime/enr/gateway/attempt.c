/* Sends requests to providers and forwards their responses. After a failure the request is
   retried with another provider. With hedging, two attempts run concurrently and the first
   response wins. */
#include "enr/gateway/inner.h"

#include <strings.h>

/* Ends an attempt. The caller then passes the provider's free slot on with requests_retry. */
static void release(Attempt *attempt, Outcome outcome)
{
    Request *request = attempt->request;
    assert(attempt->provider);
    feedback_ended(attempt, outcome);
    if (request->from == attempt) {
        events_add_to(&attempt->events, usage_output_tokens(attempt), &request->transcript);
        request->from = NULL;
    }
    transfer_stop(request->gateway, &attempt->transfer);
    node_bytes_free(&attempt->response);
    node_bytes_free(&attempt->body);
    node_bytes_free(&attempt->head.fields);
    events_free(&attempt->events);
    attempt->provider = NULL;
}

static void drop(Attempt *attempt)
{
    Provider *provider = attempt->provider;
    release(attempt, DROPPED);
    requests_retry(provider->gateway, provider);
}

void attempts_stop(Request *request)
{
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider)
            drop(&request->attempts[i]);
}

void attempts_sweep(Gateway *gateway)
{
    if (!gateway->losers)
        return;
    gateway->losers = false;
    for (Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < MAX_ATTEMPTS; i++)
            if (request->attempts[i].provider && request->attempts[i].lost)
                drop(&request->attempts[i]);
}

/* ---- the response ---- */

static bool is_forwarded_header(const char *name)
{
    static const char limits[] = "x-ratelimit-";
    return !strcasecmp(name, "X-Request-Id") || !strcasecmp(name, "Request-Id") ||
           !strncasecmp(name, limits, strlen(limits));
}

static void take_head(Attempt *attempt)
{
    enum { MAX_RETRY_AFTER_S = 24 * 60 * 60 };
    CURL *easy = attempt->transfer.easy;
    Head *head = &attempt->head;
    const char *type = NULL;
    curl_off_t pause = 0;
    attempt->status = (unsigned)transfer_status(&attempt->transfer);
    if (attempt->status < 200 || attempt->status > 999)
        attempt->status = 502; /* an informational or invalid status cannot be forwarded */
    curl_easy_getinfo(easy, CURLINFO_CONTENT_TYPE, &type);
    curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &pause);
    snprintf(head->type, sizeof head->type, "%s", type ? type : "application/json");
    if (pause > 0)
        head->retry_after_s = pause < MAX_RETRY_AFTER_S ? (uint64_t)pause : MAX_RETRY_AFTER_S;
    for (struct curl_header *at = NULL; (at = curl_easy_nextheader(easy, CURLH_HEADER, -1, at));)
        if (is_forwarded_header(at->name) && *at->value && !strpbrk(at->value, "\r\n")) {
            node_bytes_append(&head->fields, at->name, strlen(at->name) + 1);
            node_bytes_append(&head->fields, at->value, strlen(at->value) + 1);
        }
    attempt->reads_events =
        attempt->status == 200 && attempt->request->body.stream && gateway_is_stream(head->type);
}

/* Moves the attempt's response status and headers to the request. */
static void adopt_head(Attempt *attempt)
{
    Request *request = attempt->request;
    request->provider = attempt->provider;
    request->status = attempt->status;
    node_bytes_free(&request->head.fields);
    request->head = attempt->head;
    attempt->head.fields = (node_Bytes){0};
}

static void adopt_body(Request *request, node_Bytes *body)
{
    node_bytes_free(&request->response);
    request->response = *body;
    *body = (node_Bytes){0};
}

static void forward(Attempt *attempt)
{
    Request *request = attempt->request;
    node_Bytes *from = attempt->reads_events ? &attempt->events.out : &attempt->response;
    if (!from->len)
        return;
    request->buffered_bytes = http_stream_write(request->http, from->data, from->len);
    if (request->gateway->cache.buckets && request->copy.len < MAX_STREAM_BUFFER_BYTES)
        node_bytes_append(&request->copy, from->data, from->len);
    from->len = 0;
}

/* Selects this attempt as the winner and starts streaming its response to the client. From now on,
   a retry must continue the partial response instead of starting over. */
static void start_streaming(Attempt *attempt)
{
    Request *request = attempt->request;
    if (!request->streaming) {
        adopt_head(attempt);
        node_bytes_free(&request->response); /* the error of an earlier provider */
        request_begin_stream(request);
    }
    request->from = attempt;
    request->stage = STREAMING;
    /* libcurl forbids removing a transfer inside a callback, so attempts_sweep does it later. */
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider && &request->attempts[i] != attempt)
            request->attempts[i].lost = request->gateway->losers = true;
}

static void forward_output(Attempt *attempt)
{
    Request *request = attempt->request;
    bool has_output = attempt->reads_events
                          ? attempt->events.has_output
                          : attempt->status == 200 && !request->streaming &&
                                attempt->response.len > MAX_BUFFERED_RESPONSE_BYTES;
    if (!request->from && has_output)
        start_streaming(attempt);
    if (request->from == attempt)
        forward(attempt);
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
    attempt->output_bytes += len;
    if (attempt->reads_events)
        events_feed(&attempt->events, data, len);
    else if (attempt->response.len <= MAX_BUFFERED_RESPONSE_BYTES)
        node_bytes_append(&attempt->response, data, len);
    forward_output(attempt);
    return true;
}

/* ---- the end of an attempt ---- */

static void complete_response(Attempt *attempt)
{
    Request *request = attempt->request;
    Gateway *gateway = request->gateway;
    bool streaming = request->from == attempt;
    if (attempt->reads_events)
        events_close(&attempt->events, usage_estimate(request, usage_output_tokens(attempt)));
    if (streaming) {
        forward(attempt);
    } else {
        adopt_head(attempt);
        adopt_body(request, &attempt->response);
    }
    release(attempt, SUCCEEDED);
    gateway->responses++;
    if (request->status == 200)
        cache_put(gateway, request->key, request->head.type,
                  streaming ? &request->copy : &request->response);
    request_end(request, request->status);
}

/* Returns why a buffered response with status 200 is no completion, or NULL. */
static const char *read_response(Attempt *attempt)
{
    JsonError error;
    if (attempt->request->streaming)
        return "it did not continue the interrupted stream";
    if (strncasecmp(attempt->head.type, "application/json", strlen("application/json")) != 0)
        return attempt->response.len ? NULL : "its response was empty";
    Span response = span_scan(attempt->response.data, attempt->response.len, &error);
    if (!response.text)
        return "its response was not valid JSON";
    if (!span_is_empty(span_get(response, "error"))) {
        node_bytes_append(&attempt->events.error, response.text, response.len);
        return "its response contained an error";
    }
    usage_read(&attempt->events.usage, response);
    if (attempt->request->body.api != API_VECTORS)
        attempt->output_bytes = response_text_bytes(response);
    return NULL;
}

/* Returns why the response is incomplete, or NULL. A transport error after the end of a completion
   is harmless. */
static const char *defect_of(Attempt *attempt, const char *transport_error)
{
    if (attempt->reads_events) {
        bool is_whole = events_end(&attempt->events);
        forward_output(attempt);
        return is_whole ? NULL : transport_error ? transport_error : attempt->events.failure;
    }
    if (transport_error || attempt->status != 200 || attempt->request->from == attempt)
        return transport_error;
    return read_response(attempt);
}

/* If llama.cpp cannot parse its own output, it quotes that output in an error, which is free. */
static bool may_leak_output(const Attempt *attempt)
{
    const Client *client = attempt->request->client;
    return attempt->status == 500 && client && client->limited &&
           attempt->provider->config->price_per_1k_tokens;
}

/* Keeps the provider's error for the client, in case all retries fail. */
static void save_error(Attempt *attempt, bool has_defect)
{
    Request *request = attempt->request;
    if (request->streaming) {
        if (request->from == attempt)
            adopt_body(request, &attempt->events.error);
    } else if (attempt->events.error.len) {
        adopt_head(attempt);
        adopt_body(request, &attempt->events.error);
        request->status = 502;
        snprintf(request->head.type, sizeof request->head.type, "application/json");
    } else if (!has_defect && attempt->status >= 400 && !may_leak_output(attempt)) {
        adopt_head(attempt);
        adopt_body(request, &attempt->response);
    }
}

static bool is_running(const Request *request)
{
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider && !request->attempts[i].lost)
            return true;
    return false;
}

/* Ends a failed attempt. Retries the request, unless a hedged attempt is still running. */
static void fail(Attempt *attempt, Outcome outcome, const char *why)
{
    Request *request = attempt->request;
    const Provider *provider = attempt->provider;
    dol_String name = provider->config->name;
    bool was_streaming = request->from == attempt;
    log_write(&request->gateway->logger, LOG_LEVEL_WARN, "gateway.attempt_failed",
              "A request to provider %.*s failed: %s", (int)name.len, name.data, why);
    if (was_streaming)
        snprintf(request->stream_error, sizeof request->stream_error,
                 "provider %.*s failed mid-response: %s", (int)name.len, name.data, why);
    release(attempt, outcome);
    if ((!was_streaming || request_resume(request, provider)) && !is_running(request)) {
        request->gateway->retried++;
        request_route(request);
    }
}

static void fail_by_status(Attempt *attempt, gateway_retry_Verdict verdict)
{
    char why[40];
    Provider *provider = attempt->provider;
    snprintf(why, sizeof why, "it returned status %u", attempt->status);
    if (verdict == gateway_retry_Verdict_Suspect) {
        attempt->request->tried[provider - provider->gateway->providers] = SUSPECTED;
        provider->failures++;
    }
    fail(attempt,
         verdict == gateway_retry_Verdict_Broken      ? FAILED
         : verdict == gateway_retry_Verdict_Throttled ? THROTTLED
                                                      : DROPPED,
         why);
}

/* Handles the end of a transfer. `transport_error` also describes a timeout, and may be NULL. */
static void finish(Attempt *attempt, const char *transport_error)
{
    Provider *provider = attempt->provider;
    const char *defect = defect_of(attempt, transport_error);
    gateway_retry_Verdict verdict = feedback_verdict(attempt);
    bool is_refused_prefill = attempt->request->streaming && attempt->request->from != attempt;
    if (!defect && verdict == gateway_retry_Verdict_Deliver && !is_refused_prefill) {
        complete_response(attempt);
    } else {
        save_error(attempt, defect != NULL);
        if (defect)
            fail(attempt, FAILED, defect);
        else
            fail_by_status(attempt, verdict);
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
    attempt->request->crashes +=
        attempt->transfer.sends && code != CURLE_OK && code != CURLE_OPERATION_TIMEDOUT;
    finish(attempt, code != CURLE_OK ? transfer_error(code) : NULL);
}

/* A provider sends nothing of a response that is not streamed until it has generated all of it, so
   its silence counts only if it also fails its health check. */
static bool has_timed_out(const Attempt *attempt, uint64_t now)
{
    const Gateway *gateway = attempt->request->gateway;
    return attempt->last_data_ms + gateway->config.idle_timeout.ms <= now &&
           (attempt->request->body.stream || attempt->status || !attempt->provider->seen.healthy);
}

void attempts_tick(Request *request)
{
    uint64_t now = gateway_now(request->gateway);
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
        Attempt *attempt = &request->attempts[i];
        if (attempt->paused)
            attempt->last_data_ms = now;
        if (!attempt->provider || attempt->lost)
            continue;
        if (attempt->events.failure) /* the provider has not closed the stream after its error */
            finish(attempt, NULL);
        else if (has_timed_out(attempt, now))
            finish(attempt, "no data within gateway.idle_timeout");
    }
}

/* ---- the request ---- */

/* Returns the body to send to the provider, which is normally the client's body. */
static const node_Bytes *prepare_body(Attempt *attempt)
{
    const Request *request = attempt->request;
    const Body *body = &request->body;
    const Transcript *transcript = &request->transcript;
    /* Not every provider accepts stream_options, so it is added only if the tokens have a price. */
    bool asks_for_usage = body->stream && !body->wants_usage &&
                          (body->api == API_CHAT || body->api == API_COMPLETIONS) &&
                          attempt->provider->config->price_per_1k_tokens;
    const BodyChanges changes = {
        .model = provider_model(attempt->provider, body),
        .asks_for_usage = asks_for_usage,
        .prefill = {(const char *)transcript->text.data, transcript->text.len},
        .prefill_tokens = transcript->tokens};
    attempt->events = (Events){.request = body,
                               .hides_usage = asks_for_usage,
                               .earlier = request->streaming ? transcript : NULL};
    return body_rewrite(body, &changes, &attempt->body) ? &attempt->body : &request->text;
}

static Attempt *unused_attempt(Request *request)
{
    Attempt *attempt = request->attempts;
    while (attempt->provider) {
        attempt++;
        assert(attempt < request->attempts + MAX_ATTEMPTS);
    }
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
    const char *const headers[] = {
        "Content-Type: application/json",
        "Expect:",
        "X-Enr-Gateway: 1",
        request->body.stream ? "Accept: text/event-stream" : "Accept: application/json",
        request->body.api == API_MESSAGES ? "anthropic-version: 2023-06-01" : "anthropic-version:",
        provider->key,
        NULL};
    *attempt = (Attempt){.request = request,
                         .provider = provider,
                         .asked = now,
                         .last_data_ms = now,
                         .transfer = {.user = attempt, .on_data = on_data, .on_end = on_end}};
    const node_Bytes *body = prepare_body(attempt);
    snprintf(url, sizeof url, "%s%s", provider->url, request->path);
    request->stage = DISPATCHED;
    request->tried[provider - gateway->providers] = TRIED;
    feedback_sent(attempt);
    if (transfer_start(gateway, &attempt->transfer,
                       &(TransferOptions){url, (char *)body->data, body->len,
                                          end > now ? end - now : 1, headers, NULL}))
        return true;
    release(attempt, DROPPED);
    return false;
}
