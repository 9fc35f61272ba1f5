/* Sends a request to the provider that the routing rule chooses, and queues it while all providers
   are busy. */
#include "enr/gateway/inner.h"

#include <gateway/openai.h>

enum {
    RETRY_MS = 1000, /* interval at which a queued request is routed again */
    MAX_NAMED = 5    /* providers or models in an error message */
};

/* ---- the routing rule ---- */

static bool needs_filter(const Provider *provider, const Request *request)
{
    return (provider->kind == gateway_config_ProviderKind_Cloud || provider->origin == PARTNER) &&
           filter_is_due(request, true);
}

static bool exceeds_budget(const Provider *provider, const Request *request)
{
    const Client *client = request->client;
    return client && !client->credential && provider_model(provider, request) &&
           gateway_estimate_cost(request->gateway->rules, usage_allowance(request, provider),
                                 provider->price) > client->budget - client->spent;
}

bool request_excludes(const Request *request, const Provider *provider)
{
    if (request_tried(request, provider) || exceeds_budget(provider, request))
        return true;
    if (!request->streaming)
        return false;
    const char *model = provider_public_model(provider, request);
    return !model || needs_filter(provider, request) ||
           strcmp(model, request->streamed_model) != 0 ||
           (request->transcript.text.len && request->body.api != API_COMPLETIONS &&
            !provider->can_continue);
}

bool request_has_alternative(const Request *request)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        if (table->list[i]->seen.healthy && provider_model(table->list[i], request) &&
            (request->streaming ? !request_tried(request, table->list[i]) &&
                                      provider_match(table->list[i], request)
                                : !request_excludes(request, table->list[i])))
            return true;
    return false;
}

/* A provider that has never listed its models is unhealthy, and may have any model. */
static bool may_offer(const Provider *provider, const Request *request)
{
    return provider_model(provider, request) || !provider->has_list;
}

static gateway_balancer_Provider describe(const Provider *provider, const Request *request,
                                          uint32_t best_rank)
{
    Misfit misfit = fit_judge(provider, request, best_rank);
    const Model *model = provider_match(provider, request);
    gateway_balancer_Provider seen = provider->seen;
    seen.name = dol_str(provider->name);
    seen.offers = misfit != INCAPABLE && may_offer(provider, request);
    seen.loaded = model ? model->loaded : seen.offers;
    seen.tried = request_excludes(request, provider);
    seen.outlook.has_prompt = feedback_has_prompt(provider, request);
    if (model) {
        seen.size = model->size_bytes >> 20;
        if (misfit == TOO_LONG)
            seen.context = 1; /* the routing rule then finds the request too long */
        seen.outlook.rates = model->rates;
        seen.outlook.bypassed_us = model->bypassed_us;
    }
    return seen;
}

gateway_balancer_RoutingInput route_input(dol_Context *ctx, const Request *request)
{
    const Gateway *gateway = request->gateway;
    uint32_t count = (uint32_t)gateway->providers.count, best_rank = fit_best_rank(request);
    uint64_t now = host_now(gateway->host), draw;
    gateway_balancer_Provider *providers = dol_alloc(ctx, (count + 1) * sizeof *providers);
    randombytes_buf(&draw, sizeof draw);
    for (uint32_t i = 0; i < count; i++)
        providers[i] = describe(gateway->providers.list[i], request, best_rank);
    return (gateway_balancer_RoutingInput){.at = {now},
                                           .strategy = gateway->config->strategy,
                                           .shared = gateway->config->shared,
                                           .request = {.model = dol_str(request->body.model),
                                                       .tokens = usage_context_tokens(request),
                                                       .waited = {now - request->arrived},
                                                       .work = usage_expected_work(request),
                                                       .queued = gateway->queued},
                                           .overflow = gateway->config->spillover_delay,
                                           .turn = request->turn,
                                           .draw = draw,
                                           .providers = {providers, count, 0}};
}

typedef struct RoutingCall {
    Request *request;
    gateway_balancer_Record record;
    Provider *chosen; /* or NULL */
    char words[MESSAGE_BYTES];
} RoutingCall;

static void decide(dol_Context *ctx, void *data)
{
    RoutingCall *call = data;
    call->record.input = route_input(ctx, call->request);
    call->record.decision = gateway_balancer_decide(ctx, &call->record.input);
}

/* Sets `chosen` and `words`. Returns NULL on success, or an error message for the client. */
static const char *check_decision(RoutingCall *call, const char *error)
{
    const Request *request = call->request;
    Gateway *gateway = request->gateway;
    if (error) {
        log_write(gateway->host->logger, LOG_LEVEL_ERROR, "gateway.routing_failed",
                  "The routing rule failed: %s", error);
        return "the routing rule failed; see the gateway's log";
    }
    dol_String words;
    if (gateway_balancer_in_words_try(gateway_scratch(gateway), &call->record.input,
                                      &call->record.decision, &words))
        COPY_STRING(call->words, words);
    dol_Option_UInt64 index = call->record.decision.provider;
    if (index.some && index.value < gateway->providers.count)
        call->chosen = gateway->providers.list[index.value];
    /* A faulty custom rule must not cause endless retries of the same provider. */
    return index.some && (!call->chosen || request_excludes(request, call->chosen) ||
                          !provider_model(call->chosen, request))
               ? "the routing rule chose a provider that does not exist, lacks the model or was "
                 "already tried"
               : NULL;
}

static void record(dol_Context *ctx, void *data)
{
    RoutingCall *call = data;
    decisions_record(ctx, call->request, &call->record, call->words);
}

/* ---- refusals ---- */

static void name_models(const Request *request, node_Bytes *text)
{
    uint32_t count;
    Listing *models = models_list(request->gateway, request->client, &count);
    for (uint32_t i = 0; i < count && i < MAX_NAMED; i++)
        node_appendf(text, "%s%s", i ? ", " : " Known models: ", models[i].model->public_name);
    node_appendf(text, "%s",
                 !count              ? " No model server with a model was found."
                 : count > MAX_NAMED ? " and more; see GET /v1/models."
                                     : ".");
    free(models);
}

static void name_obstacles(const Request *request, node_Bytes *text)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0, named = 0; i < table->count && named < MAX_NAMED; i++) {
        const Provider *provider = table->list[i];
        if (!provider->seen.healthy && may_offer(provider, request)) {
            node_appendf(text, " %s: %s.", provider->name, provider->obstacle);
            named++;
        }
    }
}

/* Only llama.cpp counts tokens. */
static void estimate_count(Request *request)
{
    request->response.len = 0;
    head_set(&request->head, 200, "application/json", 0);
    gateway_append_json(request->gateway, &request->response, &gateway_openai_TokenCount_type,
                        &(gateway_openai_TokenCount){usage_estimate(request, 0).prompt});
}

/* The last provider's own error is more informative than a generic one. Statuses 401 and 403
   concern the gateway's API key, not the client's, unless a partner has refused. */
static bool forward_error(Request *request)
{
    unsigned status = request->head.status;
    if (request->body.api == API_TOKEN_COUNT && !request->sender &&
        (status == 404 || status == 405))
        estimate_count(request);
    if (request->streaming || !status || status == 401 || !request->response.len ||
        (status == 403 && !request->is_refused_by_partner))
        return false;
    request_end(request);
    return true;
}

/* Whether the model exists, but only at providers that the client may not use. */
static bool is_forbidden(const Request *request, char why[KEYS_ERROR_BYTES])
{
    const Providers *table = &request->gateway->providers;
    *why = 0;
    for (size_t i = 0; i < table->count && !*why; i++) {
        const Model *model = provider_match(table->list[i], request);
        if (model && client_may_use(request->client, table->list[i], model, why) &&
            request->is_reserved && table->list[i]->origin == ANNOUNCED)
            node_format(why, KEYS_ERROR_BYTES,
                        "a provider in enr.toml has this model, so members get no prompts "
                        "for it; see its setting allow_members");
    }
    return *why;
}

static bool lacks_vision(const Request *request)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        if (provider_model(table->list[i], request) &&
            fit_judge(table->list[i], request, UINT32_MAX) == INCAPABLE)
            return true;
    return false;
}

static bool is_too_dear(const Request *request)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        if (exceeds_budget(table->list[i], request))
            return true;
    return false;
}

static void refuse(Request *request, const RoutingCall *call)
{
    gateway_balancer_Reason reason = call->record.decision.reason;
    node_Bytes details = {0};
    char why[KEYS_ERROR_BYTES];
    unsigned status = 503;
    if (forward_error(request))
        return;
    if (request->error_status == 402) {
        request_fail(request, 402, "insufficient_quota", "%s", request->error);
        return;
    }
    if (!request->tried.len && is_too_dear(request)) {
        request_fail(request, 402, "insufficient_quota",
                     "the request may cost more than the %" PRIu64 " credits of its budget; %s",
                     request->client->budget,
                     request->client->is_foreign ? "see spirits.credits_per_day_for_others"
                                                 : "lower max_tokens");
        return;
    }
    if (*request->error) {
        node_appendf(&details, " Last error: %s.", request->error);
    } else if (reason == gateway_balancer_Reason_ContextTooLong) {
        status = 400;
        node_appendf(&details, " The prompt is too long; shorten it, or raise the maximum "
                               "context length of a server, as with OLLAMA_CONTEXT_LENGTH.");
    } else if (reason != gateway_balancer_Reason_UnknownModel) {
        name_obstacles(request, &details);
    } else if (lacks_vision(request)) {
        request_fail(request, 400, "invalid_request_error",
                     "the model %s takes no images; GET /v1/models lists the capabilities",
                     request->model);
        return;
    } else if (is_forbidden(request, why)) {
        client_forbid(request, why);
        return;
    } else if (managed_is_expected(request)) {
        node_appendf(&details,
                     " The fleet has placed it, but it is not ready; see 'enr status fleet'.");
    } else if (demand_is_offered(request)) {
        node_appendf(&details, " The fleet has not loaded it in time; see 'enr status fleet'.");
    } else {
        status = 404;
        name_models(request, &details);
    }
    if (reason == gateway_balancer_Reason_AllUnhealthy)
        request->head.retry_after_s = gateway_health_UNHEALTHY_INTERVAL_MS / 1000;
    node_bytes_append(&details, "", 1);
    request_fail(request, status, status == 503 ? "server_error" : "invalid_request_error", "%s%s",
                 call->words, (char *)details.data);
    node_bytes_free(&details);
}

/* ---- the queue ---- */

/* A stream that has begun is never refused for the length of the queue. */
static void wait_in_queue(Request *request, uint64_t retry_ms)
{
    const Gateway *gateway = request->gateway;
    request->retry_at = host_now(gateway->host) + retry_ms;
    if (request->stage == RECEIVED && gateway->queued >= gateway->config->max_queue)
        request_fail(request, 429, "rate_limit_error",
                     "all providers are busy and the queue is full (max_queue = %" PRIu32
                     "); retry later",
                     gateway->config->max_queue);
    else
        request_set_stage(request, QUEUED);
}

/* Rejects or queues the request if its client cannot afford it. A stream is always completed. */
static bool is_affordable(Request *request)
{
    if (request->streaming)
        return true;
    gateway_billing_Admission admission = limits_admit(request);
    if (admission == gateway_billing_Admission_Deferred)
        wait_in_queue(request, RETRY_MS);
    return admission == gateway_billing_Admission_Affordable;
}

static bool all_known(const Providers *table)
{
    for (size_t i = 0; i < table->count; i++)
        if (!table->list[i]->known && !table->list[i]->is_retired)
            return false;
    return true;
}

/* Whether a provider may be about to appear or to return. It is then too early for a refusal, and
   for a fallback that merely passed its health check first. */
static bool expects_provider(const Request *request)
{
    const Gateway *gateway = request->gateway;
    uint64_t now = host_now(gateway->host);
    bool has_peers = gateway->host->peers->count > 1;
    if (!all_known(&gateway->providers) || !all_known(&gateway->undiscovered) ||
        (has_peers && now - gateway->started_ms < gateway_health_GRACE_MS))
        return true;
    for (size_t i = 0; i < gateway->providers.count; i++) {
        const Provider *provider = gateway->providers.list[i];
        if (provider->condition == gateway_health_Condition_Suspected &&
            provider_model(provider, request) && !request_excludes(request, provider))
            return now - request->dispatched_at < gateway_health_GRACE_MS;
    }
    return false;
}

/* A prompt must not go to a fallback model merely because its own model was idle. */
static bool must_wait(Request *request, const Provider *chosen)
{
    if (chosen)
        return request->was_unloaded && !provider_match(chosen, request) && managed_hold(request);
    return power_hold(request) || managed_hold(request);
}

/* ---- routing ---- */

static void dispatch(RoutingCall *call)
{
    snprintf(call->request->reason, sizeof call->request->reason, "%s", call->words);
    attempt_start(call->request, call->chosen);
}

static bool exceeds_quota(const Request *request, const Provider *provider)
{
    return !request->streaming &&
           !gateway_billing_may_reserve(request->gateway->rules, usage_allowance(request, provider),
                                        provider->price, limits_credits_left(request));
}

/* Hedges a slow request by also sending it to a second provider, if one is available. */
static void hedge(RoutingCall *call)
{
    const Request *request = call->request;
    if (!call->chosen || (request->attempts[0].provider && request->attempts[1].provider) ||
        exceeds_quota(call->request, call->chosen) || needs_filter(call->chosen, call->request))
        return;
    host_call(call->request->gateway->host, record, call);
    dispatch(call);
}

void route_on_decision(Request *request, const gateway_balancer_Record *decided, const char *error)
{
    RoutingCall call = {.request = request, .record = *decided};
    const char *why = check_decision(&call, error);
    if (attempts_are_running(request)) {
        if (!why)
            hedge(&call);
    } else if (why) {
        request_fail(request, 500, "server_error", "%s", why);
    } else if (!call.chosen && call.record.decision.reason == gateway_balancer_Reason_AllBusy) {
        wait_in_queue(request, RETRY_MS);
    } else if (((!call.chosen || call.chosen->seen.rank) && expects_provider(request)) ||
               must_wait(request, call.chosen)) {
        wait_in_queue(request, 0);
    } else if (call.chosen && exceeds_quota(request, call.chosen)) {
        request_fail(request, 429, "insufficient_quota",
                     "the request may cost far more than the credits that %s has left today; "
                     "shorten it, or lower max_tokens",
                     request->client->name);
    } else if (call.chosen && needs_filter(call.chosen, request)) {
        filter_start(request, true);
    } else {
        host_call(request->gateway->host, record, &call);
        if (call.chosen)
            dispatch(&call);
        else
            refuse(request, &call);
    }
}

static void route_by_rule(Request *request)
{
    const Gateway *gateway = request->gateway;
    RoutingCall call = {.request = request};
    char error[MESSAGE_BYTES];
    if (gateway->rule.package) {
        if (request->stage != RECEIVED && !attempts_are_running(request))
            wait_in_queue(request, RETRY_MS);
        rule_ask(request);
        return;
    }
    dol_context_reset(gateway->rules);
    bool ok = dol_call(gateway->rules, NULL, decide, &call);
    if (!ok)
        COPY_STRING(error, dol_error_json(gateway->rules));
    route_on_decision(request, &call.record, ok ? NULL : error);
}

static uint32_t running_inbound(const Gateway *gateway)
{
    uint32_t count = 0;
    for (const Request *request = gateway->first; request; request = request->next)
        count += request->sender && (request->stage == DISPATCHED || request->stage == STREAMING);
    return count;
}

/* The sender has chosen the provider, and handles any failure. Status 502 reports a crash. */
static void route_inbound(Request *request)
{
    const Gateway *gateway = request->gateway;
    Provider *provider = provider_by_serial(gateway, request->pinned);
    if (request->tried.len) {
        if (!forward_error(request))
            request_fail(request, request->crashes ? 502 : 503, "server_error", "%s",
                         request->error);
    } else if (!provider || !provider_model(provider, request)) {
        request_fail(request, 404, "invalid_request_error", "node %s does not share the model %s",
                     node_self(gateway->host->peers)->name, request->body.model);
    } else if (provider->seen.context && usage_context_tokens(request) > provider->seen.context) {
        request_fail(request, 400, "invalid_request_error",
                     "the request exceeds the maximum context length of %s", provider->name);
    } else if (provider->seen.busy >= provider->seen.slots ||
               running_inbound(gateway) >= gateway->config->share_concurrency) {
        wait_in_queue(request, RETRY_MS);
    } else {
        node_format(request->reason, sizeof request->reason, "%s chose %s.", request->sender->name,
                    provider->name);
        attempt_start(request, provider);
    }
}

/* Vectors of different weights would spoil a search index, and nothing would reveal that. */
static bool has_one_set_of_weights(Request *request)
{
    const Provider *pair[2];
    Agreement agreement = endpoint_embeds(request->endpoint)
                              ? weights_compare(request->gateway, request->model, request, pair)
                              : WEIGHTS_AGREE;
    if (agreement == WEIGHTS_PENDING)
        wait_in_queue(request, RETRY_MS);
    else if (agreement == WEIGHTS_DIFFER)
        request_fail(
            request, 409, "invalid_request_error",
            "%s and %s have different weights under the name %s, or may have; install the same "
            "model on both, or choose one with 'enr admin access model'",
            pair[0]->name, pair[1]->name, request->model);
    return agreement == WEIGHTS_AGREE;
}

void request_route(Request *request)
{
    const Gateway *gateway = request->gateway;
    uint64_t now = host_now(gateway->host), timeout_ms = gateway->config->request_timeout.ms;
    assert(request->stage != ENDED);
    if (!client_recheck(request))
        return;
    request->is_reserved = privacy_is_reserved(request);
    if (!request->sender && !request->tried.len)
        weights_resolve(request);
    if (request->stage != QUEUED)
        request->dispatched_at = now;
    if (now - request->arrived >= timeout_ms)
        request_fail(request, 504, "server_error",
                     "no provider responded within %" PRIu64 " s (gateway.request_timeout)",
                     timeout_ms / 1000);
    else if (request->crashes >= gateway_retry_MAX_CRASHES)
        request_fail(request, 502, "server_error",
                     "%" PRIu32 " providers have closed their connections while serving this "
                     "request, which may be crashing them; see their logs",
                     request->crashes);
    else if (request->tried.len >= gateway_retry_MAX_PROVIDERS * sizeof(TriedProvider))
        request_fail(request, 503, "server_error", "too many providers have failed; %s",
                     request->error);
    else if (request->sender)
        route_inbound(request);
    else if (has_one_set_of_weights(request) && is_affordable(request))
        route_by_rule(request);
}

void request_hedge(Request *request)
{
    assert(request->stage == DISPATCHED && !request->streaming && !request->sender);
    if (!request->attempts[0].provider || !request->attempts[1].provider)
        route_by_rule(request);
}

void requests_retry(Gateway *gateway, const Provider *provider)
{
    for (Request *request = gateway->first; request && gateway->queued; request = request->next) {
        if (provider->seen.busy >= provider->seen.slots)
            return;
        if (request->stage == QUEUED && provider_model(provider, request))
            request_route(request);
    }
}

void requests_tick(Gateway *gateway)
{
    uint64_t now = host_now(gateway->host), delay = gateway->config->hedge_delay.ms;
    for (Request *request = gateway->first; request; request = request->next) {
        if (request->stage == ENDED || !client_recheck(request))
            continue;
        attempts_tick(request);
        if (request->stage != ENDED)
            request_keep_alive(request);
        if (request->stage == DISPATCHED && delay && !request->hedged && !request->streaming &&
            !request->sender && request->dispatched_at + delay <= now) {
            request->hedged = true;
            request_hedge(request);
        }
        if (request->stage == QUEUED && request->retry_at <= now)
            request_route(request);
    }
}
