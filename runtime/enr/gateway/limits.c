/* The daily limits of an API key or a share. The requests in flight on this node count with what
   they are expected to use, so that concurrent requests cannot exceed a limit many times over. */
#include "enr/gateway/inner.h"

static dol_List_keys_capability_Limit limits_of(const Request *request)
{
    const keys_Credential *credential = request->client ? request->client->credential : NULL;
    return credential ? credential->capability.limits : (dol_List_keys_capability_Limit){0};
}

bool limits_include(const Request *request, keys_usage_Measure measure)
{
    dol_List_keys_capability_Limit limits = limits_of(request);
    for (uint32_t i = 0; i < limits.len; i++)
        if (((const keys_capability_Limit *)NODE_ITEM(limits, i))->measure == measure)
            return true;
    return false;
}

static bool shares_counter(const Request *request, dol_String id,
                           const keys_capability_Limit *limit)
{
    dol_List_keys_capability_Limit limits = limits_of(request);
    if (!request->client || !request->client->credential ||
        !dol_string_equal(request->client->credential->capability.id, id))
        return false;
    for (uint32_t i = 0; i < limits.len; i++)
        if (dol_string_equal(((const keys_capability_Limit *)NODE_ITEM(limits, i))->scope,
                             limit->scope))
            return true;
    return !limit->scope.len; /* WHOLE_KEY */
}

static uint64_t reserved_for(const Request *request, const keys_capability_Limit *limit)
{
    dol_String id = request->client->credential->capability.id;
    uint64_t total = 0;
    for (const Request *other = request->gateway->first; other; other = other->next)
        for (const Attempt *at = other->attempts; at < other->attempts + MAX_ATTEMPTS; at++) {
            if (!at->provider || !shares_counter(other, id, limit))
                continue;
            uint64_t amount = limit->measure == keys_usage_Measure_Tokens
                                  ? at->expected_tokens
                                  : gateway_estimate_cost(request->gateway->rules,
                                                          at->expected_tokens, at->price);
            total = amount > UINT64_MAX - total ? UINT64_MAX : total + amount;
        }
    return total;
}

static void refuse(Request *request, const keys_capability_Limit *limit)
{
    const Gateway *gateway = request->gateway;
    dol_String title = request->client->credential->capability.title;
    char why[KEYS_ERROR_BYTES];
    snprintf(why, sizeof why,
             "%s%.*s has used up its limit of %" PRIu64 " %s per day, which resets at 00:00 UTC",
             limit->scope.len ? "this narrowed copy of " : "", (int)title.len, title.data,
             limit->per_day,
             limit->measure == keys_usage_Measure_Tokens ? NODE_PLURAL(limit->per_day, "token")
                                                         : NODE_PLURAL(limit->per_day, "credit"));
    keys_log_refusal(gateway->keys, "limit", request->client->name, why);
    /* A partner's gateway would open its circuit breaker, and report an outage instead. */
    if (!request->client->is_partner)
        request->head.retry_after_s =
            keys_usage_seconds_until_reset(gateway->rules, host_wall_ms(gateway->host));
    request_fail(request, 429, "insufficient_quota", "%s", why);
}

gateway_billing_Admission limits_admit(Request *request)
{
    dol_List_keys_capability_Limit limits = limits_of(request);
    gateway_billing_Admission result = gateway_billing_Admission_Affordable;
    for (uint32_t i = 0; i < limits.len; i++) {
        const keys_capability_Limit *limit = NODE_ITEM(limits, i);
        gateway_billing_Admission admission = gateway_billing_admission(
            request->gateway->rules, limit->per_day, keys_used(request->client->credential, limit),
            reserved_for(request, limit));
        if (admission == gateway_billing_Admission_Exhausted) {
            refuse(request, limit);
            return admission;
        }
        if (admission == gateway_billing_Admission_Deferred)
            result = admission;
    }
    return result;
}

uint64_t limits_credits_left(const Request *request)
{
    dol_List_keys_capability_Limit limits = limits_of(request);
    uint64_t least = UINT64_MAX;
    for (uint32_t i = 0; i < limits.len; i++) {
        const keys_capability_Limit *limit = NODE_ITEM(limits, i);
        if (limit->measure != keys_usage_Measure_Credits)
            continue;
        uint64_t used = keys_used(request->client->credential, limit);
        uint64_t left = limit->per_day > used ? limit->per_day - used : 0;
        least = left < least ? left : least;
    }
    return least;
}
