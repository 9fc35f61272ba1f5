/* Continues a stream on another provider after a mid-stream failure. The new provider receives the
   original request with the partial completion as a prefill. */
#include "enr/gateway/inner.h"

typedef struct FieldCheck {
    Span json;
    bool is_continuable;
} FieldCheck;

static void check_fields(dol_Context *ctx, void *data)
{
    FieldCheck *check = data;
    char key[MODEL_NAME_BYTES];
    for (Span item = {0}; span_next(check->json, &item);) {
        bool is_named = span_decode(item, key, sizeof key);
        span_next(check->json, &item);
        if (!span_is_empty(item) && !(is_named && gateway_retry_is_continuable(ctx, dol_str(key))))
            return;
    }
    check->is_continuable = true;
}

static bool is_continuable(const Request *request)
{
    FieldCheck check = {request->body.json, false};
    if (!request->transcript.is_opaque && body_accepts_prefill(&request->body))
        dol_call(request->gateway->rules, NULL, check_fields, &check);
    return check.is_continuable;
}

static bool supports_prefill(const Provider *provider)
{
    gateway_config_ProviderKind kind = provider->config->kind;
    return provider->config->supports_prefill.some ? provider->config->supports_prefill.value
                                                   : kind == gateway_config_ProviderKind_LlamaCpp ||
                                                         kind == gateway_config_ProviderKind_Ollama;
}

/* Excludes the providers that cannot continue the response of provider `before`. A provider must
   use the same model and, for a chat request, must support prefill. */
static void exclude(Request *request, const Provider *before)
{
    Gateway *gateway = request->gateway;
    for (size_t i = 0; i < gateway->provider_count; i++) {
        const Provider *other = &gateway->providers[i];
        if (!request->tried[i] && ((request->body.api == API_CHAT && !supports_prefill(other)) ||
                                   !providers_agree(before, other, &request->body)))
            request->tried[i] = TRIED;
    }
}

static void end_at_limit(Request *request)
{
    Events events = {.request = &request->body, .earlier = &request->transcript};
    events_cut_off(&events, usage_estimate(request, 0));
    http_stream_write(request->http, events.out.data, events.out.len);
    events_free(&events);
    request->gateway->responses++;
    request_end(request, request->status);
}

bool request_resume(Request *request, const Provider *before)
{
    assert(request->streaming);
    uint64_t limit = request->body.max_tokens;
    if (!gateway_is_stream(request->head.type) || !is_continuable(request))
        request_break(request, request->stream_error);
    else if (limit && request->transcript.tokens >= limit)
        end_at_limit(request);
    else
        exclude(request, before);
    return request->stage != ENDED;
}
