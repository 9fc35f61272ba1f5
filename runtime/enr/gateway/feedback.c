/* What the gateway learns from an attempt: the provider's health and speed, and the tokens to
   charge. The rules are in specs/gateway. */
#include "enr/gateway/inner.h"

/* ---- tokens ---- */

typedef struct Estimate {
    const Request *request;
    uint64_t chunks, bytes;
    uint64_t prompt, completion, context;
} Estimate;

static void run_estimate(dol_Context *ctx, void *data)
{
    Estimate *e = data;
    const Body *body = &e->request->body;
    e->prompt = gateway_estimate_prompt_tokens(ctx, body->text_bytes, body->media_count);
    e->context = gateway_estimate_prompt_tokens(ctx, body->context_bytes, body->media_count);
    e->completion = gateway_estimate_completion_tokens(ctx, e->chunks, e->bytes);
}

static Estimate estimate(const Request *request, uint64_t chunks, uint64_t bytes)
{
    Estimate e = {.request = request, .chunks = chunks, .bytes = bytes};
    dol_call(request->gateway->rules, NULL, run_estimate, &e);
    return e;
}

static uint64_t product(uint64_t a, uint64_t b)
{
    return b && a > UINT64_MAX / b ? UINT64_MAX : a * b;
}

/* Returns the limit on the output of all choices and prompts, or 0 if there is none. */
static uint64_t output_limit(const Body *body)
{
    return product(product(body->max_tokens, body->choices), body->inputs);
}

uint64_t usage_context_tokens(const Request *request)
{
    uint64_t limit = request->body.max_tokens;
    return estimate(request, 0, 0).context + (limit < UINT32_MAX ? limit : 0);
}

uint64_t usage_output_tokens(const Attempt *attempt)
{
    const Request *request = attempt->request;
    uint64_t bytes = attempt->reads_events              ? attempt->events.chunk_bytes
                     : request->body.api == API_VECTORS ? 0
                                                        : attempt->output_bytes;
    uint64_t tokens = estimate(request, attempt->events.chunks, bytes).completion;
    uint64_t limit = output_limit(&request->body);
    return limit && tokens > limit ? limit : tokens;
}

Usage usage_estimate(const Request *request, uint64_t output_tokens)
{
    uint64_t prompt = estimate(request, 0, 0).prompt;
    uint64_t completion = request->transcript.tokens + output_tokens;
    return (Usage){.prompt = prompt, .completion = completion, .total = prompt + completion};
}

static uint64_t tokens_to_reserve(const Request *request)
{
    uint64_t limit = output_limit(&request->body);
    return estimate(request, 0, 0).prompt + (limit < UINT64_MAX / 2 ? limit : UINT64_MAX / 2);
}

/* A provider that fails is paid for the output that the client has received. A client that
   disconnects also pays for its prompt, unless the prompt has not reached the provider. */
static uint64_t tokens_to_charge(const Attempt *attempt, Outcome outcome)
{
    const Request *request = attempt->request;
    const Body *body = &request->body;
    const Usage *usage = &attempt->events.usage;
    bool is_abandoned = request->is_cancelled && attempt->transfer.sends && !attempt->lost;
    if (attempt->status && attempt->status != 200)
        return 0;
    if (outcome != SUCCEEDED && !is_abandoned)
        return request->from == attempt ? usage_output_tokens(attempt) : 0;
    /* Usage is incomplete before the end of a stream. For a batch, llama.cpp reports only the usage
       of the first completion. */
    bool is_batch = body->api != API_VECTORS && (body->inputs > 1 || body->choices > 1);
    if (outcome == SUCCEEDED && usage->is_known && !is_batch)
        return usage->total;
    uint64_t estimated = usage_estimate(request, usage_output_tokens(attempt)).total;
    return usage->total > estimated ? usage->total : estimated;
}

/* ---- the circuit breaker, the latency estimate and the price ---- */

typedef struct Feedback {
    Provider *provider;
    Outcome outcome;
    uint64_t now, taken, delay_ms, tokens, credits;
} Feedback;

static void apply_feedback(dol_Context *ctx, void *data)
{
    Feedback *feedback = data;
    gateway_balancer_Provider *seen = &feedback->provider->seen;
    gateway_breaker_Breaker *breaker = &seen->breaker;
    const prelude_Timestamp now = {feedback->now};
    switch (feedback->outcome) {
    case SENT: *breaker = gateway_breaker_Breaker_sent(ctx, breaker); break;
    case FAILED: *breaker = gateway_breaker_Breaker_failed(ctx, breaker, &now); break;
    case DROPPED: *breaker = gateway_breaker_Breaker_dropped(ctx, breaker); break;
    case THROTTLED:
        *breaker = gateway_breaker_Breaker_throttled(ctx, breaker, &now,
                                                     &(prelude_Duration){feedback->delay_ms});
        break;
    case SUCCEEDED:
        *breaker = gateway_breaker_Breaker_succeeded(ctx, breaker);
        seen->speed =
            gateway_estimate_Speed_after(ctx, &seen->speed, &(prelude_Duration){feedback->taken});
        break;
    }
    feedback->credits = gateway_estimate_cost(ctx, feedback->tokens,
                                              feedback->provider->config->price_per_1k_tokens);
}

static uint64_t give_feedback(Feedback feedback)
{
    Gateway *gateway = feedback.provider->gateway;
    feedback.now = gateway_now(gateway);
    dol_call(gateway->rules, NULL, apply_feedback, &feedback);
    return feedback.credits;
}

void feedback_sent(Attempt *attempt)
{
    Client *client = attempt->request->client;
    attempt->provider->seen.busy++;
    uint64_t cost = give_feedback((Feedback){.provider = attempt->provider,
                                             .outcome = SENT,
                                             .tokens = tokens_to_reserve(attempt->request)});
    /* The limit keeps the sum of the reservations from overflowing. */
    if (client && client->limited)
        attempt->reserved =
            cost < client->budget - client->reserved ? cost : client->budget - client->reserved;
    if (client)
        client->reserved += attempt->reserved;
}

typedef struct Blame {
    const Attempt *served;
    const Provider *suspect;
    bool is_confirmed;
} Blame;

static void judge_suspect(dol_Context *ctx, void *data)
{
    Blame *blame = data;
    const Provider *server = blame->served->provider;
    blame->is_confirmed = gateway_retry_confirms_suspicion(
        ctx, blame->suspect->seen.rank, server->seen.rank,
        providers_agree(blame->suspect, server, &blame->served->request->body));
}

static void blame_suspects(const Attempt *served)
{
    Gateway *gateway = served->request->gateway;
    for (size_t i = 0; i < gateway->provider_count; i++) {
        Blame blame = {served, &gateway->providers[i], false};
        if (served->request->tried[i] == SUSPECTED)
            dol_call(gateway->rules, NULL, judge_suspect, &blame);
        if (blame.is_confirmed)
            give_feedback((Feedback){.provider = &gateway->providers[i], .outcome = FAILED});
    }
}

void feedback_ended(Attempt *attempt, Outcome outcome)
{
    Provider *provider = attempt->provider;
    Request *request = attempt->request;
    assert(provider->seen.busy > 0 && outcome != SENT);
    uint64_t tokens = tokens_to_charge(attempt, outcome);
    uint64_t credits =
        give_feedback((Feedback){.provider = provider,
                                 .outcome = outcome,
                                 .taken = gateway_now(request->gateway) - attempt->asked,
                                 .delay_ms = attempt->head.retry_after_s * 1000,
                                 .tokens = tokens});
    provider->seen.busy--;
    provider->failures += outcome == FAILED;
    provider->requests += outcome == SUCCEEDED;
    provider->tokens += tokens < UINT64_MAX - provider->tokens ? tokens : 0;
    if (request->client)
        request->client->reserved -= attempt->reserved;
    if (credits)
        billing_spend(request->gateway, request->client, provider, credits);
    if (outcome == SUCCEEDED && attempt->status == 200) {
        provider_mark_loaded(provider, request->body.model);
        blame_suspects(attempt);
    }
}

/* ---- verdicts ---- */

typedef struct Judgement {
    unsigned status;
    char body[1000];
    gateway_retry_Verdict verdict;
} Judgement;

static void judge(dol_Context *ctx, void *data)
{
    Judgement *judgement = data;
    judgement->verdict = gateway_retry_judge(ctx, judgement->status, dol_str(judgement->body));
}

gateway_retry_Verdict feedback_verdict(const Attempt *attempt)
{
    Judgement judgement = {.status = attempt->status, .verdict = gateway_retry_Verdict_Broken};
    const node_Bytes *body = &attempt->response;
    /* A DOL string must be valid UTF-8. */
    for (size_t i = 0; i < body->len && i < sizeof judgement.body - 1; i++)
        judgement.body[i] = body->data[i] && body->data[i] < 0x80 ? (char)body->data[i] : '?';
    dol_call(attempt->request->gateway->rules, NULL, judge, &judgement);
    return judgement.verdict;
}
