/* The life of a request, from its validation to the end of its response. */
#include "enr/gateway/inner.h"

#include <gateway/ollama.h>
#include <gateway/openai.h>

#include <stdarg.h>

Request *request_new(Gateway *gateway, const Responder *responder, void *connection,
                     const Endpoint *endpoint, node_Bytes *text)
{
    Request *request = node_alloc(1, sizeof *request);
    request->gateway = gateway;
    request->responder = responder;
    request->connection = connection;
    request->endpoint = endpoint;
    request->text = *text;
    *text = (node_Bytes){0};
    request->arrived = host_now(gateway->host);
    request->turn = gateway->turns++;
    request->previous = gateway->last;
    *(gateway->last ? &gateway->last->next : &gateway->first) = request;
    gateway->last = request;
    return request;
}

void request_free(Request *request)
{
    Gateway *gateway = request->gateway;
    request->is_cancelled = request->stage != ENDED;
    gateway->cancelled += request->is_cancelled;
    request_set_stage(request, ENDED);
    attempts_stop(request);
    if (request != gateway->calibration)
        status_remember(request);
    *(request->previous ? &request->previous->next : &gateway->first) = request->next;
    *(request->next ? &request->next->previous : &gateway->last) = request->previous;
    node_bytes_free(&request->text);
    node_bytes_free(&request->copy);
    node_bytes_free(&request->head.fields);
    node_bytes_free(&request->response);
    node_bytes_free(&request->tried);
    node_bytes_free(&request->machines);
    transcript_free(&request->transcript);
    client_free(request->client);
    free(request);
}

void request_set_stage(Request *request, Stage stage)
{
    filter_cancel(request);
    if (stage != request->stage)
        rule_forget(request);
    request->gateway->queued -= request->stage == QUEUED;
    request->gateway->queued += stage == QUEUED;
    request->stage = stage;
}

TriedProvider *request_tried(const Request *request, const Provider *provider)
{
    TriedProvider *tried = (TriedProvider *)request->tried.data;
    for (size_t i = 0; i < request->tried.len / sizeof *tried; i++)
        if (tried[i].serial == provider->serial)
            return &tried[i];
    return NULL;
}

/* ---- responding ---- */

void request_on_sent(void *data, size_t buffered_bytes)
{
    Request *request = data;
    request->buffered_bytes = buffered_bytes;
    if (request->from && request->from->paused && buffered_bytes < MAX_STREAM_BUFFER_BYTES / 2) {
        request->gateway->must_sweep = true;
        gateway_soon(request->gateway);
    }
}

/* Whether the client would not understand the provider's error in request->response. If so, stores
   its message. */
static bool is_foreign_error(const Request *request, char message[MESSAGE_BYTES])
{
    Api api = request->endpoint->api;
    Span body = span_scan(request->response.data, request->response.len, &(JsonError){0});
    Span error = span_get(body, "error"), type = span_get(body, "type");
    Span text =
        span_starts_with(error, '"') ? error : span_get(error.text ? error : body, "message");
    node_Bytes decoded = {0};
    bool is_overflow = false;
    if (!span_starts_with(text, '"') || !span_extract(text, "", &decoded) || !decoded.len)
        node_appendf(&decoded, "the provider sent an unexpected response");
    node_format(message, MESSAGE_BYTES, "%.*s", (int)decoded.len, (char *)decoded.data);
    node_bytes_free(&decoded);
    gateway_retry_is_overflow_try(gateway_scratch(request->gateway), request->head.status,
                                  dol_str(message), &is_overflow);
    if (api_is_ollama(api))
        return is_overflow || !span_starts_with(error, '"');
    if (api_is_anthropic(api))
        return is_overflow || !span_is(type, "\"error\"");
    return span_starts_with(error, '"') ||
           (api == API_RESPONSES && request->streaming && !type.text);
}

static void restate_error(Request *request)
{
    char message[MESSAGE_BYTES];
    unsigned status = request->head.status;
    if (status < 400 || !is_foreign_error(request, message))
        return;
    request->response.len = 0;
    head_set(&request->head, status, "application/json", request->head.retry_after_s);
    request_append_error(request->gateway, request->endpoint->api, status,
                         status < 500 ? "invalid_request_error" : "server_error", message,
                         &request->response);
}

static void end(Request *request, bool is_complete)
{
    assert(request->stage != ENDED);
    request_set_stage(request, ENDED);
    attempts_stop(request);
    if (request->streaming)
        request->responder->end(request, is_complete);
    else
        request->responder->respond(request);
    node_bytes_free(&request->response);
}

void request_end(Request *request)
{
    if (!request->streaming)
        restate_error(request);
    end(request, true);
}

static gateway_openai_ErrorDetail error_detail(Gateway *gateway, unsigned status, const char *type,
                                               const char *message)
{
    gateway_openai_ErrorDetail error = {.message = dol_str(message), .type = dol_str(type)};
    gateway_openai_error_detail_try(gateway_scratch(gateway), status, error.type, error.message,
                                    &error);
    return error;
}

void request_append_error(Gateway *gateway, Api api, unsigned status, const char *type,
                          const char *message, node_Bytes *out)
{
    const gateway_openai_ErrorResponse response = {error_detail(gateway, status, type, message)};
    gateway_openai_MessagesError anthropic;
    if (api_is_ollama(api))
        gateway_append_json(gateway, out, &gateway_ollama_Error_type,
                            &(gateway_ollama_Error){response.error.message});
    else if (api_is_anthropic(api) && gateway_openai_messages_error_try(
                                          gateway->scratch, status, &response.error, &anthropic))
        gateway_append_json(gateway, out, &gateway_openai_MessagesError_type, &anthropic);
    else
        gateway_append_json(gateway, out, &gateway_openai_ErrorResponse_type, &response);
}

static void append_failure(Request *request, unsigned status, const char *type, const char *message,
                           node_Bytes *out)
{
    const gateway_openai_ErrorDetail error = error_detail(request->gateway, status, type, message);
    gateway_openai_FailureEvent event;
    if (request->body.api == API_RESPONSES &&
        gateway_openai_failure_event_try(request->gateway->scratch, &error, &event))
        gateway_append_json(request->gateway, out, &gateway_openai_FailureEvent_type, &event);
    else
        request_append_error(request->gateway, request->body.api, status, type, message, out);
}

/* The cause of a failure names this network's machines, which a partner need not know. */
static bool hides_cause(const Request *request, unsigned status)
{
    return request->client && request->client->is_partner && (status >= 500 || status == 402);
}

static const char unavailable[] = "the partner network cannot serve the model at the moment";

static void break_stream(Request *request, unsigned status, const char *type)
{
    node_Bytes event = {0};
    bool is_ollama = api_is_ollama(request->endpoint->api);
    bool has_events = gateway_is_stream(request->head.type);
    char message[MESSAGE_BYTES];
    assert(request->streaming);
    if (request->response.len && is_foreign_error(request, message)) {
        memcpy(request->error, message, sizeof message);
        request->response.len = 0;
    }
    if (!is_ollama) /* Anthropic's clients ignore an event without a name */
        node_appendf(&event, "%sdata: ",
                     request->body.api == API_MESSAGES ? "event: error\n"
                     : request->body.api == API_RESPONSES && !request->response.len
                         ? "event: response.failed\n"
                         : "");
    if (request->response.len) /* the provider's own error */
        node_bytes_append(&event, request->response.data, request->response.len);
    else
        append_failure(request, status, type,
                       hides_cause(request, status) ? unavailable : request->error, &event);
    node_appendf(&event, "\n%s", is_ollama ? "" : "\n");
    if (has_events)
        request->responder->write(request, &event);
    node_bytes_free(&event);
    request->head.status = status; /* for the list of recent requests */
    end(request, has_events);
}

void request_break(Request *request)
{
    break_stream(request, 502, "provider_error");
}

/* Adds the remedy to the error if only a setting has kept a stream from being continued. */
static void explain_lack_of_prefill(Request *request)
{
    const Providers *table = &request->gateway->providers;
    size_t len = strlen(request->error);
    for (size_t i = 0; i < table->count; i++) {
        const Provider *other = table->list[i];
        if (!other->can_continue && other->seen.healthy && !request_tried(request, other) &&
            provider_model(other, request))
            node_format(request->error + len, sizeof request->error - len,
                        "; another provider has the model, but needs supports_prefill = true");
    }
}

void request_fail(Request *request, unsigned status, const char *type, const char *format, ...)
{
    char raw[2 * MESSAGE_BYTES], why[sizeof raw];
    va_list args;
    va_start(args, format);
    vsnprintf(raw, sizeof raw, format, args);
    va_end(args);
    node_format(why, sizeof why, "%s", hides_cause(request, status) ? unavailable : raw);
    if (!request->streaming || !*request->error)
        node_format(request->error, sizeof request->error, "%s", why);
    if (request->streaming) {
        if (request->transcript.text.len && request->body.api != API_COMPLETIONS)
            explain_lack_of_prefill(request);
        if (status == 401 || status == 403)
            break_stream(request, status, type);
        else
            request_break(request);
        return;
    }
    request->gateway->errors++;
    request->response.len = 0;
    head_set(&request->head, status, "application/json", request->head.retry_after_s);
    request_append_error(request->gateway, request->endpoint->api, status, type, why,
                         &request->response);
    node_appendf(&request->response, "\n");
    end(request, true);
}

/* ---- new requests ---- */

/* Hashes `text` with the request's path and client. A cache hit, or a choice of provider, must not
   tell a client what another client has asked. */
static void hash_for_client(const Request *request, Span text, uint8_t hash[CACHE_KEY_BYTES])
{
    crypto_generichash_state state;
    const char *const parts[] = {request->endpoint->path, request->model, request->beta,
                                 client_identity(request->client, request->user)};
    crypto_generichash_init(&state, NULL, 0, CACHE_KEY_BYTES);
    for (size_t i = 0; i < DOL_COUNT(parts); i++)
        crypto_generichash_update(&state, (const uint8_t *)parts[i], strlen(parts[i]) + 1);
    crypto_generichash_update(&state, (const uint8_t *)text.text, text.len);
    crypto_generichash_final(&state, hash, CACHE_KEY_BYTES);
}

/* Computes the request's cache key, and responds from the cache on a hit. Returns true on a hit. */
static bool respond_from_cache(Request *request)
{
    request->is_cacheable =
        request->gateway->cache.buckets && !request->sender &&
        !(request->client && request->client->is_partner); /* its clients must not share entries */
    if (!request->is_cacheable)
        return false;
    hash_for_client(request, request->body.json, request->key);
    const Cached *cached = cache_get(request->gateway, request->key);
    if (!cached)
        return false;
    node_bytes_append(&request->response, cached->response.data, cached->response.len);
    head_set(&request->head, 200, cached->type, 0);
    request->cached = true;
    snprintf(request->reason, sizeof request->reason, "%s", "The response was in the cache.");
    request_end(request);
    return true;
}

/* Names the model of llama.cpp in a request that has none, if there is only one. */
static bool name_only_model(Request *request)
{
    const Providers *table = &request->gateway->providers;
    const char *name = NULL;
    for (size_t i = 0; i < table->count; i++) {
        const Provider *provider = table->list[i];
        for (size_t k = 0;
             provider->kind == gateway_config_ProviderKind_LlamaCpp && k < provider->model_count;
             k++) {
            if (!client_may_use(request->client, provider, &provider->models[k], NULL))
                continue;
            if (name && strcmp(name, provider->models[k].public_name) != 0)
                return false;
            name = provider->models[k].public_name;
        }
    }
    node_Bytes named = {0};
    if (!name || !body_rewrite(&request->body, &(BodyChanges){.model = name}, &named))
        return false;
    node_bytes_free(&request->text);
    request->text = named;
    return true;
}

static bool read_body(Request *request, char error[BODY_ERROR_BYTES])
{
    if (!body_read(&request->body, request->endpoint->api, request->text.data, request->text.len,
                   error))
        return false;
    if (*request->body.model)
        return true;
    snprintf(
        error, BODY_ERROR_BYTES,
        "'model' is needed unless llama.cpp serves exactly one; GET /v1/models lists the models");
    return name_only_model(request) && read_body(request, error);
}

void request_begin(Request *request)
{
    char error[BODY_ERROR_BYTES];
    uint8_t hash[CACHE_KEY_BYTES];
    if (!read_body(request, error)) {
        if (request->is_filtered[false] || request->is_filtered[true])
            request_fail(request, 503, "server_error",
                         "a filter has returned an invalid request: %s", error);
        else
            request_fail(request, 400, "invalid_request_error", "%s", error);
        return;
    }
    model_public_name(request->gateway, request->body.model, request->model);
    request->was_placed = managed_is_expected(request);
    request->was_unloaded = !request->was_placed && demand_is_offered(request);
    if (!client_check_request(request))
        return;
    if (request->body.only_unloads && (request->was_placed || request->was_unloaded)) {
        request_fail(request, 400, "invalid_request_error",
                     "the fleet unloads '%s' by itself when it is idle; to remove it, run "
                     "`enr run --stop %s`",
                     request->model, request->model);
        return;
    }
    if (filter_is_due(request, false)) {
        filter_start(request, false);
        return;
    }
    if (request->body.opening.len) {
        hash_for_client(request, request->body.opening, hash);
        request->conversation = node_load_le(hash, sizeof request->conversation);
    }
    if (!models_show(request) && !respond_from_cache(request))
        request_route(request);
}
