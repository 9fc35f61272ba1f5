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
    end(request, true);
}

void request_append_error(Gateway *gateway, bool is_ollama, unsigned status, const char *type,
                          const char *message, node_Bytes *out)
{
    const gateway_openai_ErrorResponse response = {
        .error = {.message = dol_str(message), .type = dol_str(type), .code = status}};
    if (is_ollama)
        gateway_append_json(gateway, out, &gateway_ollama_Error_type,
                            &(gateway_ollama_Error){dol_str(message)});
    else
        gateway_append_json(gateway, out, &gateway_openai_ErrorResponse_type, &response);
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
    assert(request->streaming);
    if (!is_ollama) /* Anthropic's clients ignore an event without a name */
        node_appendf(&event, "%sdata: ", request->body.api == API_MESSAGES ? "event: error\n" : "");
    if (request->response.len) /* the provider's own error */
        node_bytes_append(&event, request->response.data, request->response.len);
    else
        request_append_error(request->gateway, is_ollama, status, type,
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
        if (status == 401 || status == 403)
            break_stream(request, status, type);
        else
            request_break(request);
        return;
    }
    request->gateway->errors++;
    request->response.len = 0;
    head_set(&request->head, status, "application/json", request->head.retry_after_s);
    request_append_error(request->gateway, api_is_ollama(request->endpoint->api), status, type, why,
                         &request->response);
    node_appendf(&request->response, "\n");
    request_end(request);
}

/* ---- new requests ---- */

/* Hashes `text` with the request's path and client. A cache hit, or a choice of provider, must not
   tell a client what another client has asked. */
static void hash_for_client(const Request *request, Span text, uint8_t hash[CACHE_KEY_BYTES])
{
    crypto_generichash_state state;
    const char *const parts[] = {request->endpoint->path, request->model, request->beta,
                                 client_identity(request->client)};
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

void request_begin(Request *request)
{
    char error[BODY_ERROR_BYTES];
    uint8_t hash[CACHE_KEY_BYTES];
    if (!body_read(&request->body, request->endpoint->api, request->text.data, request->text.len,
                   error)) {
        if (request->is_filtered[false] || request->is_filtered[true])
            request_fail(request, 503, "server_error",
                         "a filter has returned an invalid request: %s", error);
        else
            request_fail(request, 400, "invalid_request_error", "%s", error);
        return;
    }
    model_public_name(request->gateway, request->body.model, request->model);
    request->was_placed = managed_is_expected(request);
    if (!client_check_request(request))
        return;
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
