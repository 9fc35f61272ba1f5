/* Sends requests to providers and passes their answers on. If a provider fails before the client
   has received anything, another one is asked. Two providers can work on a request at the same
   time. The client receives the first answer. */
#include "enr/gateway/inner.h"

#include <inttypes.h>
#include <string.h>

/* ---- results, which the rules learn from ---- */

/* The result of an attempt. DROPPED tells nothing about the provider. */
typedef enum End { SENT, GOOD, BAD, DROPPED } End;

typedef struct Lesson {
    Provider *provider;
    uint64_t now, taken, tokens, credits;
    End end; /* SENT if the attempt begins */
} Lesson;

static void learn(dol_Context *ctx, void *data)
{
    Lesson *lesson = data;
    gateway_balancer_Provider *seen = &lesson->provider->seen;
    gateway_breaker_Breaker *breaker = &seen->breaker;
    switch (lesson->end) {
    case SENT: *breaker = gateway_breaker_Breaker_sent(ctx, breaker); break;
    case BAD:
        *breaker = gateway_breaker_Breaker_failed(ctx, breaker, &(prelude_Timestamp){lesson->now});
        break;
    case DROPPED: *breaker = gateway_breaker_Breaker_dropped(ctx, breaker); break;
    case GOOD:
        *breaker = gateway_breaker_Breaker_succeeded(ctx, breaker);
        seen->speed =
            gateway_estimate_Speed_after(ctx, &seen->speed, &(prelude_Duration){lesson->taken});
        lesson->credits = gateway_estimate_cost(ctx, lesson->tokens,
                                                lesson->provider->config->price_per_1k_tokens);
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

/* Returns total_tokens of the last "usage" object in the response, or 0. Only the end of a response
   is retained, so the object is located by its key and parsed on its own. */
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

/* Ends an attempt, and reports its result to the rules. */
static void release(Attempt *attempt, End end)
{
    Provider *provider = attempt->provider;
    assert(provider && provider->seen.busy > 0 && end != SENT);
    Gateway *gateway = provider->gateway;
    Lesson lesson = {provider, gateway_now(gateway), 0, 0, 0, end};
    lesson.taken = lesson.now - attempt->asked;
    transfer_stop(gateway, &attempt->transfer);
    node_bytes_free(&attempt->answer);
    node_bytes_free(&attempt->body);
    attempt->provider = NULL;
    provider->seen.busy--;
    provider->failures += end == BAD;
    if (end == GOOD) {
        lesson.tokens = used_tokens(attempt);
        provider->requests++;
        provider->tokens += lesson.tokens;
    }
    dol_call(gateway->rules, NULL, learn, &lesson);
    if (lesson.credits)
        billing_spend(gateway, attempt->request->client, provider, lesson.credits);
}

void attempts_stop(Request *request)
{
    for (int i = 0; i < GATEWAY_ATTEMPTS; i++) {
        Provider *provider = request->attempts[i].provider;
        if (!provider)
            continue;
        release(&request->attempts[i], DROPPED);
        requests_retry(request->gateway, provider);
    }
}

/* ---- the answer ---- */

static void keep_tail(Attempt *attempt, const char *data, size_t len)
{
    size_t most = sizeof attempt->tail - 1;
    if (len > most) {
        data += len - most;
        len = most;
    }
    size_t keep = attempt->tail_len + len > most ? most - len : attempt->tail_len;
    memmove(attempt->tail, attempt->tail + attempt->tail_len - keep, keep);
    memcpy(attempt->tail + keep, data, len);
    attempt->tail_len = keep + len;
    attempt->tail[attempt->tail_len] = 0;
}

/* Whether another provider may succeed. This one is broken or overloaded, does not have the model
   any more, or refuses the gateway's key. */
static bool is_worth_another(long status)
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
        attempt->status = 502; /* not a final status that can be forwarded */
    curl_easy_getinfo(attempt->transfer.easy, CURLINFO_CONTENT_TYPE, &type);
    curl_easy_getinfo(attempt->transfer.easy, CURLINFO_RETRY_AFTER, &pause);
    snprintf(attempt->type, sizeof attempt->type, "%s", type ? type : "application/json");
    if (pause > 0)
        snprintf(attempt->retry_after, sizeof attempt->retry_after, "%" PRId64, (int64_t)pause);
}

/* Takes the status and the headers of the answer from an attempt. */
static void hand_over_head(const Attempt *attempt)
{
    Request *request = attempt->request;
    request->provider = attempt->provider;
    request->status = attempt->status;
    memcpy(request->type, attempt->type, sizeof request->type);
    memcpy(request->retry_after, attempt->retry_after, sizeof request->retry_after);
}

/* Gives the complete answer of an attempt to the request. */
static void hand_over(Attempt *attempt)
{
    Request *request = attempt->request;
    hand_over_head(attempt);
    node_bytes_free(&request->answer);
    request->answer = attempt->answer;
    attempt->answer = (node_Bytes){0};
}

/* Returns the length of the complete events at the beginning of a stream. */
static size_t complete_events(const node_Bytes *text)
{
    const uint8_t *data = text->data;
    for (size_t i = text->len; i >= 2; i--)
        if (data[i - 1] == '\n' &&
            (data[i - 2] == '\n' || (i >= 4 && !memcmp(data + i - 4, "\r\n\r\n", 4))))
            return i;
    return 0;
}

/* Passes data of the attempt on to the client. Events are passed on when they are complete, so that
   another provider, or an error, can follow them. */
static void pass_on(Attempt *attempt, bool all)
{
    Request *request = attempt->request;
    node_Bytes *from = &attempt->answer;
    size_t len =
        all || !request->stream || from->len > GATEWAY_AHEAD ? from->len : complete_events(from);
    if (!len)
        return;
    request->buffered_bytes = http_stream_write(request->http, from->data, len);
    if (request->copy.len < GATEWAY_AHEAD)
        node_bytes_append(&request->copy, from->data, len);
    node_bytes_consume(from, len);
}

/* Begins to send an incomplete answer to the client. From now on, another provider can only go on
   with this answer. */
static void begin_to_flow(Attempt *attempt)
{
    Request *request = attempt->request;
    if (!request->streaming) {
        hand_over_head(attempt);
        request_begin_stream(request);
    }
    request->from = attempt;
    request->stage = FLOWING;
    /* No transfer can be ended in a callback of libcurl, so attempts_sweep ends the others. */
    for (int i = 0; i < GATEWAY_ATTEMPTS; i++)
        if (request->attempts[i].provider && &request->attempts[i] != attempt)
            request->attempts[i].lost = request->gateway->losers = true;
}

void attempts_sweep(Gateway *gateway)
{
    if (!gateway->losers)
        return;
    gateway->losers = false;
    for (Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < GATEWAY_ATTEMPTS; i++) {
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
    attempt->heard = gateway_now(request->gateway);
    if (attempt->lost)
        return true;
    if (request->from == attempt && request->buffered_bytes > GATEWAY_AHEAD) {
        attempt->paused = true;
        return false;
    }
    if (!attempt->status)
        take_head(attempt);
    node_bytes_append(&attempt->answer, data, len);
    keep_tail(attempt, data, len);
    if (!request->from && !is_worth_another(attempt->status) &&
        ((request->stream && gateway_is_stream(attempt->type)) ||
         attempt->answer.len > GATEWAY_HELD))
        begin_to_flow(attempt);
    if (request->from == attempt)
        pass_on(attempt, false);
    return true;
}

static void answer_complete(Attempt *attempt)
{
    Request *request = attempt->request;
    Gateway *gateway = request->gateway;
    bool flows = request->from == attempt;
    if (flows)
        pass_on(attempt, true);
    else
        hand_over(attempt);
    release(attempt, GOOD);
    gateway->answered++;
    if (request->status == 200)
        cache_put(gateway, request->key, request->type, flows ? &request->copy : &request->answer);
    request_end(request, request->status);
}

static bool is_running(const Request *request)
{
    for (int i = 0; i < GATEWAY_ATTEMPTS; i++)
        if (request->attempts[i].provider && !request->attempts[i].lost)
            return true;
    return false;
}

/* Asks another provider after a failure. `why` is a text for the client and the log. */
static void ask_another(Request *request, const Provider *failed, const char *name, const char *why)
{
    bool flows = request->stage == FLOWING;
    if (flows) {
        snprintf(request->broken_why, sizeof request->broken_why,
                 "provider %s failed mid-response: %s", name, why);
        request->from = NULL;
    }
    if (flows && !(request->stream && request_resume(request, failed))) {
        request_break(request, request->broken_why);
    } else if (!is_running(request)) {
        request->gateway->retried++;
        request_route(request);
    }
}

/* Handles the end of a transfer. `why` is the reason of its failure, or NULL. */
static void finish(Attempt *attempt, const char *why)
{
    Request *request = attempt->request;
    Provider *provider = attempt->provider;
    bool flows = request->from == attempt;
    char name[64];
    snprintf(name, sizeof name, "%.*s", (int)provider->config->name.len,
             provider->config->name.data);
    /* A provider that dies closes the connection, which can look like a normal end. */
    if (flows && !why && request->stream && !strstr(attempt->tail, "data: [DONE]"))
        why = "the stream ended without [DONE]";
    /* It was to go on with a broken stream, but has not sent one. */
    bool resumes = !flows && *request->broken_why;
    if (!why && !resumes && !is_worth_another(attempt->status)) {
        answer_complete(attempt);
    } else {
        const char *reason = why       ? why
                             : resumes ? "it did not continue the interrupted stream"
                                       : "it returned an error status";
        log_write(&provider->gateway->logger, LOG_LEVEL_WARN, "gateway.attempt_failed",
                  "A request to provider %s failed: %s", name, reason);
        if (!flows && !why && !resumes)
            hand_over(attempt); /* the client receives this error if all others fail, too */
        release(attempt, why || attempt->status >= 500 ? BAD : DROPPED);
        ask_another(request, provider, name, reason);
    }
    requests_retry(provider->gateway, provider);
}

static void on_end(void *user, CURLcode code)
{
    Attempt *attempt = user;
    if (attempt->lost)
        return; /* attempts_sweep will end it */
    if (!attempt->status && code == CURLE_OK)
        take_head(attempt);
    finish(attempt, code != CURLE_OK ? curl_easy_strerror(code) : NULL);
}

void attempts_tick(Request *request)
{
    const Gateway *gateway = request->gateway;
    uint64_t now = gateway_now(gateway);
    for (int i = 0; i < GATEWAY_ATTEMPTS; i++) {
        Attempt *attempt = &request->attempts[i];
        if (attempt->paused)
            attempt->heard = now;
        if (attempt->provider && attempt->heard + gateway->config.idle_timeout.ms <= now)
            finish(attempt, "no data within gateway.idle_timeout");
    }
}

/* ---- the question ---- */

/* Returns the client's body, with the answer so far if there is one. If another model stands in,
   its name replaces the model's. */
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
    gateway_add_string(&attempt->body, model, strlen(model));
    node_bytes_append(&attempt->body, body->data + after, body->len - after);
    return &attempt->body;
}

static Attempt *free_place(Request *request)
{
    Attempt *attempt = request->attempts;
    while (attempt->provider)
        attempt++;
    assert(attempt < request->attempts + GATEWAY_ATTEMPTS);
    return attempt;
}

bool attempt_start(Request *request, Provider *provider)
{
    Gateway *gateway = request->gateway;
    assert(request->stage != ENDED);
    Attempt *attempt = free_place(request);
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
                         .heard = now,
                         .transfer = {.user = attempt, .on_data = on_data, .on_end = on_end}};
    const node_Bytes *body = body_for(attempt, provider_model(provider, request->model));
    snprintf(url, sizeof url, "%s%s", provider->url, request->path);
    request->stage = ASKED;
    request->tried[provider - gateway->providers] = true;
    provider->seen.busy++;
    dol_call(gateway->rules, NULL, learn, &(Lesson){.provider = provider, .end = SENT});
    if (transfer_start(
            gateway, &attempt->transfer,
            &(Sending){url, (char *)body->data, body->len, end > now ? end - now : 1, headers}))
        return true;
    release(attempt, DROPPED);
    return false;
}
