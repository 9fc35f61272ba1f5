/* Sends requests to providers and forwards their responses. After a failure the request is
   retried with another provider. With hedging, two attempts run concurrently and the first
   response wins. */
#include "enr/gateway/inner.h"

#include <strings.h>

static void send_request(Attempt *attempt);

static void stop_transfer(Attempt *attempt)
{
    transfer_stop(attempt->request->gateway, &attempt->transfer);
    node_bytes_free(&attempt->response);
    node_bytes_free(&attempt->body);
    translator_free(attempt->translator);
    attempt->translator = NULL;
    events_free(&attempt->events);
}

/* Ends an attempt. The caller then passes the provider's free slot on with requests_retry. */
static void release(Attempt *attempt, Outcome outcome)
{
    Request *request = attempt->request;
    assert(attempt->provider);
    feedback_ended(attempt, outcome);
    if (request->from == attempt) {
        events_add_to(&attempt->events, usage_text_tokens(attempt), &request->transcript);
        request->from = NULL;
    }
    stop_transfer(attempt);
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
    if (!gateway->must_sweep)
        return;
    gateway->must_sweep = false;
    for (Request *request = gateway->first; request; request = request->next) {
        for (int i = 0; i < MAX_ATTEMPTS; i++)
            if (request->attempts[i].provider && request->attempts[i].lost)
                drop(&request->attempts[i]);
        if (request->from && request->from->paused &&
            request->buffered_bytes < MAX_STREAM_BUFFER_BYTES / 2) {
            request->from->paused = false;
            transfer_resume(&request->from->transfer);
        }
    }
}

/* ---- the response ---- */

static unsigned status_code(const Attempt *attempt)
{
    return attempt->transfer.head.status;
}

static void take_head(Attempt *attempt)
{
    Head *head = &attempt->transfer.head;
    if (attempt->has_head || !head->status)
        return;
    attempt->has_head = true;
    attempt->reads_events =
        head->status == 200 && attempt->request->body.stream && gateway_is_stream(head->type);
    if (attempt->translator)
        snprintf(head->type, sizeof head->type, "%s",
                 !attempt->reads_events                      ? "application/json"
                 : api_is_ollama(attempt->request->body.api) ? OLLAMA_STREAM_TYPE
                                                             : "text/event-stream");
}

static void name_provider(Request *request, const Provider *provider)
{
    const node_Peer *machine;
    snprintf(request->provider, sizeof request->provider, "%s", provider->name);
    node_format(request->serving_machine, sizeof request->serving_machine, "%s",
                privacy_machine(provider, 0, &machine));
}

/* Moves the attempt's response status and headers to the request. */
static void adopt_head(Attempt *attempt)
{
    Request *request = attempt->request;
    name_provider(request, attempt->provider);
    request->is_refused_by_partner = attempt->provider->origin == PARTNER;
    node_bytes_free(&request->head.fields);
    request->head = attempt->transfer.head;
    attempt->transfer.head.fields = (node_Bytes){0};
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
    request->buffered_bytes = request->responder->write(request, from);
    request->written_at = host_now(request->gateway->host);
    if (request->is_cacheable && request->copy.len < MAX_STREAM_BUFFER_BYTES)
        node_bytes_append(&request->copy, from->data, from->len);
    from->len = 0;
}

/* The head of the response has been sent, so comments name the further machines. */
static void announce_machines(Request *request)
{
    node_Bytes comment = {0};
    if (!gateway_is_stream(request->head.type) || api_is_ollama(request->endpoint->api))
        return;
    node_appendf(&comment, ": " MACHINES_HEADER ": %.*s\n\n", (int)request->machines.len,
                 (char *)request->machines.data);
    node_appendf(&comment, ": " SERVING_HEADER ": %s\n\n", request->serving_machine);
    request->responder->write(request, &comment);
    node_bytes_free(&comment);
}

/* Selects this attempt as the winner and starts streaming its response to the client. From now on,
   a retry must continue the partial response instead of starting over. */
static void start_streaming(Attempt *attempt)
{
    Request *request = attempt->request;
    node_bytes_free(&request->response); /* the error of an earlier provider */
    if (!request->streaming) {
        const char *model = provider_public_model(attempt->provider, request);
        memcpy(request->streamed_model, model ? model : request->model, MODEL_NAME_BYTES);
        adopt_head(attempt);
        request->streaming = true;
        request->written_at = host_now(request->gateway->host);
        request->responder->begin(request);
    } else {
        node_format(request->reason, sizeof request->reason, "%s continued the response of %s.",
                    attempt->provider->name, request->provider);
        name_provider(request, attempt->provider);
        if (!request->client || !request->client->is_partner)
            announce_machines(request);
    }
    attempt->first_output_us = uv_hrtime() / 1000;
    request->from = attempt;
    request_set_stage(request, STREAMING);
    /* libcurl forbids removing a transfer inside a callback, so attempts_sweep does it later. */
    for (int i = 0; i < MAX_ATTEMPTS; i++)
        if (request->attempts[i].provider && &request->attempts[i] != attempt) {
            request->attempts[i].lost = request->gateway->must_sweep = true;
            gateway_soon(request->gateway);
        }
}

static void forward_output(Attempt *attempt)
{
    Request *request = attempt->request;
    bool has_output = attempt->reads_events
                          ? attempt->events.has_output
                          : status_code(attempt) == 200 && !request->streaming &&
                                !attempt->translator &&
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
    attempt->last_data_ms = host_now(request->gateway->host);
    if (attempt->lost)
        return true;
    if (request->from == attempt && request->buffered_bytes > MAX_STREAM_BUFFER_BYTES) {
        attempt->paused = true;
        return false;
    }
    take_head(attempt);
    attempt->output_bytes += len;
    if (attempt->reads_events && attempt->translator)
        translator_feed(attempt->translator, data, len, &attempt->events);
    else if (attempt->reads_events)
        events_feed(&attempt->events, data, len);
    else if (attempt->response.len <= MAX_BODY_BYTES)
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
    if (request->head.status == 200 && request->is_cacheable)
        cache_put(gateway, request->key, request->head.type,
                  streaming ? &request->copy : &request->response);
    request_end(request);
}

/* Returns why a buffered response with status 200 is no completion, or NULL. */
static const char *read_response(Attempt *attempt)
{
    JsonError error;
    if (attempt->request->streaming)
        return "it did not continue the interrupted stream";
    if (strncasecmp(attempt->transfer.head.type, "application/json", strlen("application/json")) !=
        0)
        return attempt->response.len ? NULL : "its response was empty";
    Span response = span_scan(attempt->response.data, attempt->response.len, &error);
    if (!response.text)
        return "its response was not valid JSON";
    if (!span_is_empty(span_get(response, "error"))) {
        node_bytes_append(&attempt->events.error, response.text, response.len);
        return "its response contained an error";
    }
    usage_read(&attempt->events.usage, attempt->request->body.api, response);
    if (api_generates(attempt->request->body.api))
        attempt->output_bytes = response_text_bytes(response);
    return NULL;
}

/* Returns why the response is incomplete, or NULL. A transport error after the end of a completion
   is harmless. */
static const char *defect_of(Attempt *attempt, const char *transport_error)
{
    if (attempt->reads_events) {
        if (attempt->translator)
            translator_end_stream(attempt->translator, &attempt->events);
        bool is_whole = events_end(&attempt->events);
        forward_output(attempt);
        return is_whole ? NULL : transport_error ? transport_error : attempt->events.failure;
    }
    if (transport_error || status_code(attempt) != 200 || attempt->request->from == attempt)
        return transport_error;
    const char *defect =
        attempt->translator ? translator_convert(attempt->translator, &attempt->response) : NULL;
    return defect ? defect : read_response(attempt);
}

static bool may_leak_output(const Attempt *attempt)
{
    const Request *request = attempt->request;
    bool pays =
        attempt->price && (request->sender || limits_include(request, keys_usage_Measure_Credits));
    return gateway_billing_hides_error(request->gateway->rules, status_code(attempt),
                                       pays || limits_include(request, keys_usage_Measure_Tokens));
}

/* If a prompt is too long, the client needs to know the largest context, and no lesser obstacle. */
static bool is_more_useful(Attempt *attempt, gateway_retry_Verdict verdict)
{
    Request *request = attempt->request;
    const Model *model = provider_match(attempt->provider, request);
    uint64_t context = model ? model_describe(attempt->provider, model).context_length : 0;
    if (verdict != gateway_retry_Verdict_TooLong)
        return !request->has_overflowed || (verdict != gateway_retry_Verdict_NotFound &&
                                            verdict != gateway_retry_Verdict_Unsuitable);
    if (request->has_overflowed && context < request->overflowed_context)
        return false;
    request->overflowed_context = context;
    return request->has_overflowed = true;
}

/* Keeps the provider's error for the client, in case all retries fail. */
static void save_error(Attempt *attempt, bool has_defect, gateway_retry_Verdict verdict)
{
    Request *request = attempt->request;
    if (!request->streaming && !is_more_useful(attempt, verdict))
        return;
    if (request->streaming) {
        if (request->from == attempt)
            adopt_body(request, &attempt->events.error);
    } else if (attempt->events.error.len) {
        adopt_head(attempt);
        adopt_body(request, &attempt->events.error);
        head_set(&request->head, 502, "application/json", 0);
    } else if (!has_defect && status_code(attempt) >= 400 && !may_leak_output(attempt)) {
        adopt_head(attempt);
        adopt_body(request, &attempt->response);
    }
}

bool attempts_are_running(const Request *request)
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
    Provider *provider = attempt->provider;
    bool was_streaming = request->from == attempt;
    log_write(request->gateway->host->logger, LOG_LEVEL_WARN, "gateway.attempt_failed",
              "A request to provider %s failed: %s", provider->name, why);
    if (was_streaming || !request->streaming)
        node_format(request->error, sizeof request->error, "provider %s%s: %s", provider->name,
                    was_streaming ? " failed mid-response" : "", why);
    if (outcome == FAILED) {
        node_format(provider->request_error, sizeof provider->request_error, "%s", why);
        provider->probe.is_in_doubt = true;
    }
    release(attempt, outcome);
    if ((!was_streaming || request_resume(request)) && !attempts_are_running(request)) {
        request->gateway->retried++;
        request_route(request);
    }
}

static void fail_by_verdict(Attempt *attempt, gateway_retry_Verdict verdict, const char *defect)
{
    char why[MESSAGE_BYTES];
    Provider *provider = attempt->provider;
    if (defect)
        snprintf(why, sizeof why, "%s", defect);
    else if (status_code(attempt) == 401 && provider->origin != ANNOUNCED &&
             provider->origin != PARTNER)
        snprintf(why, sizeof why, "it returned status 401; " NEEDS_KEY_ADVICE);
    else
        snprintf(why, sizeof why, "it returned status %u", status_code(attempt));
    if (verdict == gateway_retry_Verdict_Suspect) {
        request_tried(attempt->request, provider)->is_suspected = true;
        snprintf(provider->request_error, sizeof provider->request_error, "%s", why);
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
    if (!defect && provider_model(provider, attempt->request) && adapt_after(attempt, verdict)) {
        stop_transfer(attempt);
        send_request(attempt);
        return;
    }
    bool is_refused_prefill = attempt->request->streaming && attempt->request->from != attempt;
    if (!defect && verdict == gateway_retry_Verdict_Deliver && !is_refused_prefill) {
        complete_response(attempt);
    } else {
        if (attempt->events.has_diverged)
            verdict = gateway_retry_Verdict_Unsuitable;
        else if (defect) /* like status 500, an error in the body may be the request's fault */
            verdict = attempt->events.error.len ? gateway_retry_Verdict_Suspect
                                                : gateway_retry_Verdict_Broken;
        save_error(attempt, defect != NULL, verdict);
        fail_by_verdict(attempt, verdict, defect);
    }
    requests_retry(provider->gateway, provider);
}

static void on_end(void *user, const char *error)
{
    Attempt *attempt = user;
    const Provider *provider = attempt->provider;
    if (attempt->lost) {
        drop(attempt);
        return;
    }
    take_head(attempt);
    /* One member must not be able to end a request by reporting a crash of each of its servers. */
    if (!provider_is_tunneled(provider))
        attempt->request->crashes += attempt->transfer.sends && error;
    else if (provider->origin == ANNOUNCED && !provider->catalog_index)
        attempt->request->crashes += status_code(attempt) == 502;
    finish(attempt, error);
}

/* ---- silence ---- */

static uint64_t expected_silence_ms(const Attempt *attempt)
{
    dol_Context *ctx = attempt->request->gateway->rules;
    const Model *model = provider_match(attempt->provider, attempt->request);
    const gateway_rates_Work prompt = {.prompt = usage_expected_work(attempt->request).prompt};
    if (!model || attempt->first_output_us)
        return 0;
    return gateway_rates_Rates_duration_us(ctx, &model->rates, &prompt) / 1000 +
           (attempt->was_loaded ? 0 : gateway_rates_Rates_expected_load_ms(ctx, &model->rates));
}

static bool is_oldest(const Attempt *attempt)
{
    const Attempt *attempts = attempt->request->attempts, *other = &attempts[attempt == attempts];
    return !other->provider || !other->sent_us || other->sent_us > attempt->sent_us;
}

/* The provider may be about to answer, and a second machine must never make a request slower. */
static void add_rival(Request *request)
{
    uint64_t now = host_now(request->gateway->host);
    if (now - request->overdue_at < gateway_health_UNHEALTHY_INTERVAL_MS)
        return;
    request->overdue_at = now;
    request_hedge(request);
}

static void check_silence(Attempt *attempt, uint64_t silent_ms)
{
    const Request *request = attempt->request;
    const Gateway *gateway = request->gateway;
    Provider *provider = attempt->provider;
    bool is_doubtful = !provider->seen.healthy || silent_ms >= gateway->config->idle_timeout.ms;
    const gateway_health_Silence silence = {
        .ms = silent_ms,
        .condition = provider->condition,
        .is_incremental = request->body.stream || attempt->has_head,
        .has_output = attempt->first_output_us != 0,
        .expected_ms = expected_silence_ms(attempt),
        .has_alternative = is_doubtful && request_has_alternative(request)};
    provider->probe.is_in_doubt |=
        attempt->first_output_us && silent_ms >= gateway_health_UNHEALTHY_INTERVAL_MS;
    if (!gateway_health_Silence_is_too_long(gateway->rules, &silence,
                                            &gateway->config->idle_timeout))
        return;
    if (provider->seen.healthy && !request->streaming && !request->sender && is_oldest(attempt))
        add_rival(attempt->request);
    else
        finish(attempt,
               provider->seen.healthy ? "no data within gateway.idle_timeout" : provider->obstacle);
}

void attempts_tick(Request *request)
{
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
        Attempt *attempt = &request->attempts[i];
        if (!attempt->provider || attempt->lost || !attempt->sent_us)
            continue;
        uint64_t now = host_now(request->gateway->host);
        if (attempt->paused)
            attempt->last_data_ms = now;
        if (attempt->events.failure ||
            (attempt->events.is_done &&
             now - attempt->last_data_ms >=
                 gateway_health_MIN_SILENCE_MS)) /* but the stream is still open */
            finish(attempt, NULL);
        else if (now - request->arrived >= request->gateway->config->request_timeout.ms)
            finish(attempt, "no complete response within gateway.request_timeout");
        else
            check_silence(attempt, now - attempt->last_data_ms);
    }
}

/* ---- the request ---- */

static bool send_over_http(Attempt *attempt, const node_Bytes *body)
{
    const Request *request = attempt->request;
    const Provider *provider = attempt->provider;
    const Endpoint *endpoint =
        attempt->translator ? translator_endpoint(attempt->translator) : request->endpoint;
    bool is_anthropic = api_is_anthropic(endpoint->api);
    char url[600], beta[sizeof request->beta + 20], form[200];
    const char *const headers[] = {
        request->body.boundary.len ? form : "Content-Type: application/json",
        "Expect:",
        request->forwarded ? HOPS_HEADER ": 2" : HOPS_HEADER ": 1",
        request->body.stream ? "Accept: text/event-stream" : "Accept: application/json",
        is_anthropic ? "anthropic-version: 2023-06-01" : "anthropic-version:",
        beta,
        provider->key,
        NULL};
    snprintf(beta, sizeof beta, "anthropic-beta: %s", request->beta);
    snprintf(form, sizeof form, "Content-Type: multipart/form-data; boundary=\"%.*s\"",
             (int)request->body.boundary.len,
             request->body.boundary.len ? request->body.boundary.text : "");
    snprintf(url, sizeof url, "%s%s", endpoint->is_at_root ? provider->root : provider->url,
             endpoint->path);
    /* llama-server announces keep-alive, but closes the connection after a stream. */
    bool closes = request->body.stream && provider->kind == gateway_config_ProviderKind_LlamaCpp;
    return transfer_start(request->gateway, &attempt->transfer,
                          &(TransferOptions){.url = url,
                                             .body = body,
                                             .headers = headers,
                                             .is_direct = provider->loopback_port,
                                             .closes_connection = closes});
}

/* Another provider may have the request's own API. */
static void refuse_translation(Attempt *attempt, const char *why)
{
    Request *request = attempt->request;
    if (!request->streaming) {
        request->response.len = 0;
        head_set(&request->head, 400, "application/json", 0);
        request_append_error(request->gateway, request->body.api, 400, "invalid_request_error", why,
                             &request->response);
    }
    fail(attempt, DROPPED, "the request cannot be translated for it");
}

static void send_request(Attempt *attempt)
{
    Request *request = attempt->request;
    const Provider *provider = attempt->provider;
    char error[MESSAGE_BYTES];
    attempt->transfer = (Transfer){.user = attempt,
                                   .on_data = on_data,
                                   .on_end = on_end,
                                   .is_discovered = provider->origin == DISCOVERED,
                                   .user_of_server = provider_expected_user(provider)};
    attempt->has_head = attempt->reads_events = false;
    attempt->output_bytes = 0;
    attempt->sent_us = uv_hrtime() / 1000;
    attempt->last_data_ms = host_now(request->gateway->host);
    if (!adapt_request(attempt, error)) {
        refuse_translation(attempt, error);
        return;
    }
    const node_Bytes *body = attempt->body.len ? &attempt->body : &request->text;
    if (provider_is_tunneled(provider))
        tunnel_start(attempt, body);
    else if (!send_over_http(attempt, body))
        request_fail(request, 500, "server_error", "the gateway is out of memory");
}

/* The provider can have lost the model, or the client its right, while the ledger was asked. */
static void attempt_funded(Attempt *attempt)
{
    if (attempt->sent_us)
        return;
    if (provider_model(attempt->provider, attempt->request))
        send_request(attempt);
    else
        fail(attempt, DROPPED, "it no longer offers the model");
}

static void attempt_unfunded(Attempt *attempt, unsigned status, const char *why)
{
    Provider *provider = attempt->provider;
    attempt->request->error_status = status;
    node_format(provider->request_error, sizeof provider->request_error, "%s", why);
    fail(attempt, DROPPED, why);
    requests_retry(provider->gateway, provider);
}

void attempt_on_hold(void *owner, host_HoldEvent event, const char *why)
{
    Attempt *attempt = owner;
    char advice[MESSAGE_BYTES];
    if (event == HOST_HOLD_RESERVED) {
        attempt_funded(attempt);
    } else if (event == HOST_HOLD_UNAFFORDABLE) {
        node_format(advice, sizeof advice, "%s, or lower max_tokens", why);
        attempt_unfunded(attempt, 402, advice);
    } else if (event == HOST_HOLD_FAILED) {
        attempt_unfunded(attempt, 503, why);
    } else if (attempt->provider->peer) {
        feedback_renew_hold(attempt);
    }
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

void attempt_start(Request *request, Provider *provider)
{
    assert(request->stage != ENDED);
    Attempt *attempt = unused_attempt(request);
    *attempt = (Attempt){.request = request,
                         .provider = provider,
                         .price = api_runs_model(request->body.api) ? provider->price : 0};
    request_set_stage(request, DISPATCHED);
    request->dispatched_at = host_now(request->gateway->host);
    request->error_status = 0;
    node_bytes_append(&request->tried, &(TriedProvider){provider->serial, false},
                      sizeof(TriedProvider));
    privacy_note_machines(request, provider);
    feedback_sent(attempt);
    if (!attempt->hold)
        attempt_funded(attempt);
}
