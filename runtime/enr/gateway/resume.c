/* Continues a stream on another provider after a mid-stream failure. The new provider receives the
   original request with the partial completion as a prefill. */
#include "enr/gateway/inner.h"

static bool has_continuable_fields(const Request *request)
{
    char key[MODEL_NAME_BYTES];
    for (Span item = {0}; span_next(request->body.json, &item);) {
        bool is_continuable = false;
        if (span_decode(item, key, sizeof key))
            gateway_retry_is_continuable_try(gateway_scratch(request->gateway), dol_str(key),
                                             &is_continuable);
        span_next(request->body.json, &item);
        if (!span_is_empty(item) && !is_continuable)
            return false;
    }
    return true;
}

bool request_is_continuable(const Request *request)
{
    return !request->sender && gateway_is_stream(request->head.type) &&
           !request->transcript.is_opaque &&
           !(request->from && request->from->events.transcript.is_opaque) &&
           body_accepts_prefill(&request->body) && has_continuable_fields(request);
}

static void end_at_limit(Request *request)
{
    Events events = {.request = &request->body, .earlier = &request->transcript};
    events_cut_off(&events, usage_estimate(request, 0));
    request->responder->write(request, &events.out);
    events_free(&events);
    request->gateway->responses++;
    request_end(request);
}

bool request_resume(Request *request)
{
    assert(request->streaming);
    uint64_t limit = request->body.max_tokens;
    if (!request_is_continuable(request))
        request_break(request);
    else if (limit && request->transcript.tokens >= limit)
        end_at_limit(request);
    return request->stage != ENDED;
}
