/* The gateway's health, status and Prometheus metrics. */
#include "enr/base/os/clock.h"
#include "enr/gateway/inner.h"
#include "enr/platform/http/metrics.h"
#include "enr/platform/net/interfaces.h"

#include <gateway/openai.h>
#include <gateway/presence.h>
#include <gateway/subsystem.h>
#include <node/node.h>

enum { MAX_LISTED_QUEUE = 100, STATUS_DISCONNECTED = 499 /* as in nginx's log */ };

/* ---- GET /health ---- */

void status_handle_health(http_Request *http, void *user)
{
    const Providers *table = &((const Gateway *)user)->providers;
    for (size_t i = 0; i < table->count; i++)
        if (table->list[i]->seen.healthy && table->list[i]->model_count) {
            http_respond_json(http, 200, &gateway_openai_Health_type,
                              &(gateway_openai_Health){dol_str("ok")});
            return;
        }
    http_fail(http, 503, "server_error", "no provider is healthy; see GET /status");
}

/* ---- recent requests ---- */

void status_remember(const Request *request)
{
    Gateway *gateway = request->gateway;
    Recent *recent = &gateway->recent[gateway->recent_count++ % RECENT_REQUESTS];
    snprintf(recent->model, sizeof recent->model, "%s", request->model);
    snprintf(recent->provider, sizeof recent->provider, "%s", request->provider);
    snprintf(recent->client, sizeof recent->client, "%s",
             request->sender   ? request->sender->name
             : request->client ? request->client->name
                               : "");
    snprintf(recent->identity, sizeof recent->identity, "%s",
             request->sender ? request->sender->id
                             : client_identity(request->client, request->user));
    snprintf(recent->detail, sizeof recent->detail, "%s",
             request->is_cancelled         ? "The client disconnected."
             : request->head.status == 200 ? request->reason
             : *request->error             ? request->error
                                           : "The provider refused the request.");
    recent->entry = (gateway_status_RecentRequest){
        .at = os_system_time_ms(),
        .model = dol_str(recent->model),
        .client = dol_str(recent->client),
        .provider = dol_str(recent->provider),
        .status = request->is_cancelled ? STATUS_DISCONNECTED : request->head.status,
        .tokens = request->charged_tokens,
        .duration_ms = host_now(gateway->host) - request->arrived,
        .detail = dol_str(recent->detail)};
}

static dol_List_gateway_status_RecentRequest recent_requests(dol_Context *ctx,
                                                             const Gateway *gateway)
{
    gateway_status_RecentRequest *list = dol_alloc(ctx, RECENT_REQUESTS * sizeof *list);
    uint32_t count = 0;
    for (; count < RECENT_REQUESTS && count < gateway->recent_count; count++)
        list[count] = gateway->recent[(gateway->recent_count - 1 - count) % RECENT_REQUESTS].entry;
    return (dol_List_gateway_status_RecentRequest){list, count, 0};
}

/* ---- GET /status ---- */

/* Includes the requests of other members, as far as the provider has slots for them. */
static uint32_t in_flight(const Provider *provider)
{
    uint32_t own = provider->seen.busy, slots = provider->seen.slots;
    uint64_t foreign = provider->seen.outlook.foreign;
    return own >= slots ? own : foreign >= slots - own ? slots : own + (uint32_t)foreign;
}

/* Adds what the provider is doing for a request. The task is the oldest request's model. */
static void observe(dol_Context *ctx, const Request *request, const Attempt *attempt,
                    gateway_presence_Activity *activity)
{
    uint64_t tried = request->tried.len / sizeof(TriedProvider);
    if (!activity->task.some)
        activity->task = (dol_Option_String){true, dol_str(request->body.model)};
    if (tried > activity->retries + 1)
        activity->retries = tried - 1;
    activity->contradiction |=
        gateway_presence_corrects_itself(ctx, dol_str(attempt->events.latest_output));
}

static gateway_presence_Member member_of(dol_Context *ctx, const Gateway *gateway,
                                         const Provider *provider)
{
    uint32_t busy = in_flight(provider), slots = provider->seen.slots;
    gateway_presence_Member member = {.name = dol_str(provider->name),
                                      .healthy = provider->seen.healthy};
    gateway_presence_Activity activity = {
        .queue = busy, .busy = {.some = true, .value = busy * UINT64_C(1000000) / slots}};
    for (const Request *request = gateway->first; request; request = request->next)
        for (int i = 0; i < MAX_ATTEMPTS; i++)
            if (request->attempts[i].provider == provider)
                observe(ctx, request, &request->attempts[i], &activity);
    member.mind.some = busy != 0;
    if (busy)
        member.mind.value = gateway_presence_cognitive_load(ctx, &activity);
    return member;
}

static void raise_speed(dol_Context *ctx, dol_Option_UInt64 *highest, const Model *model)
{
    dol_Option_UInt64 speed = gateway_rates_Rates_tokens_per_second(ctx, &model->rates);
    if (speed.some && (!highest->some || speed.value > highest->value))
        *highest = speed;
}

static void add_machine(dol_Context *ctx, const Provider *provider,
                        gateway_status_ProviderStatus *status)
{
    const Host *host = provider->gateway->host;
    status->machine = dol_str("");
    if (provider->peer && provider->origin != PARTNER) {
        const enr_types_NodeId id = {dol_str(provider->peer->id)};
        status->machine = dol_str(provider->peer->name);
        status->hardware.value =
            gateway_subsystem_State_catalog_of(ctx, &core_state(host->core)->subsystems.gateway, id)
                .hardware;
    } else if (provider->loopback_port) {
        status->machine = dol_str(node_self(host->peers)->name);
        status->hardware.value = hardware_describe(ctx, &provider->gateway->hardware);
    }
    status->hardware.some = status->hardware.value.processors != 0;
}

static gateway_status_ProviderStatus provider_status(dol_Context *ctx, const Provider *provider,
                                                     const gateway_presence_Member *member)
{
    dol_String *models = dol_alloc(ctx, (provider->model_count + 1) * sizeof *models);
    bool is_failing = provider->seen.healthy && *provider->request_error && !provider->seen.busy;
    gateway_status_ProviderStatus status = {
        .name = member->name,
        .presence = is_failing ? dol_str("Its latest request failed")
                    : provider->condition == gateway_health_Condition_Withdrawn
                        ? dol_str("Not used")
                        : gateway_presence_Member_presence(ctx, member),
        .healthy = provider->seen.healthy,
        .in_flight = in_flight(provider),
        .own_in_flight = provider->seen.busy,
        .slots = provider->seen.slots,
        .expected_ms = provider->seen.speed.latency,
        .requests = provider->requests,
        .failures = provider->failures,
        .tokens = provider->tokens,
        .credits = provider->credits,
        .models = {models, (uint32_t)provider->model_count, 0},
        .price_per_1k_tokens = provider->price,
        .error = dol_str(is_failing ? provider->request_error : provider->obstacle)};
    for (size_t i = 0; i < provider->model_count; i++) {
        models[i] = dol_str(provider->models[i].public_name);
        raise_speed(ctx, &status.tokens_per_second, &provider->models[i]);
    }
    add_machine(ctx, provider, &status);
    return status;
}

static void add_name(dol_List_String *names, const char *name)
{
    for (uint32_t i = 0; i < names->len; i++)
        if (dol_string_equal(names->data[i], dol_str(name)))
            return;
    names->data[names->len++] = dol_str(name);
}

static dol_List_String conflict_of(dol_Context *ctx, const Listing *listing)
{
    const Provider *pair[2];
    dol_List_String names = {.data = dol_alloc(ctx, sizeof(dol_String[2]))};
    if (weights_compare(listing->provider->gateway, listing->model->public_name, NULL, pair) ==
        WEIGHTS_DIFFER)
        for (; names.len < 2; names.len++)
            names.data[names.len] = dol_str(pair[names.len]->name);
    return names;
}

static gateway_status_ModelStatus model_status(dol_Context *ctx, const Listing *listing)
{
    const Providers *table = &listing->provider->gateway->providers;
    gateway_status_ModelStatus status = {.name = dol_str(listing->model->public_name),
                                         .loaded = listing->loaded};
    status.reference_price =
        publish_reference_price(ctx, listing->provider->gateway, listing->model);
    status.providers.data = dol_alloc(ctx, (table->count + 1) * sizeof(dol_String));
    status.other_names.data = dol_alloc(ctx, (table->count + 1) * sizeof(dol_String));
    status.capabilities = gateway_capabilities_Capabilities_names(ctx, &listing->capabilities);
    status.conflict = conflict_of(ctx, listing);
    for (size_t i = 0; i < table->count; i++) {
        const Model *model = provider_find(table->list[i], listing->model->public_name);
        if (!model && !status.conflict.len &&
            (model = weights_find(table->list[i], listing->model->identity)))
            add_name(&status.other_names, model->public_name);
        if (!model || !table->list[i]->seen.healthy)
            continue;
        uint64_t context = model_describe(table->list[i], model).context_length;
        status.providers.data[status.providers.len++] = dol_str(table->list[i]->name);
        status.context_length = context > status.context_length ? context : status.context_length;
        raise_speed(ctx, &status.tokens_per_second, model);
    }
    status.is_on_demand =
        !status.providers.len &&
        (listing->provider->can_wake || (listing->is_on_demand && listing->provider->seen.healthy));
    return status;
}

static dol_List_gateway_status_ModelStatus model_statuses(dol_Context *ctx, const Gateway *gateway)
{
    uint32_t count;
    Listing *all = models_list(gateway, NULL, &count);
    gateway_status_ModelStatus *list = dol_alloc(ctx, (count + 1) * sizeof *list);
    for (uint32_t i = 0; i < count; i++)
        list[i] = model_status(ctx, &all[i]);
    free(all);
    return (dol_List_gateway_status_ModelStatus){list, count, 0};
}

/* Estimates a queued request's waiting time in ms. `before` is the number of requests for the
   same model that are ahead of it. */
static uint64_t expected_wait(const Gateway *gateway, const Request *request, uint64_t before)
{
    uint64_t slots = 0, latency = 0;
    for (size_t i = 0; i < gateway->providers.count; i++) {
        const Provider *provider = gateway->providers.list[i];
        if (!provider->seen.healthy || !provider_model(provider, request))
            continue;
        slots += provider->seen.slots;
        latency += provider->seen.speed.latency * provider->seen.slots;
    }
    return slots ? latency / slots * (before / slots + 1) : 0;
}

static dol_List_gateway_status_QueuedRequest queued_requests(dol_Context *ctx,
                                                             const Gateway *gateway)
{
    enum { REASON_BYTES = 100 };
    gateway_status_QueuedRequest *queued = dol_alloc(ctx, MAX_LISTED_QUEUE * sizeof *queued);
    uint32_t count = 0;
    for (const Request *request = gateway->first; request; request = request->next) {
        uint64_t position = 0;
        if (request->stage != QUEUED || count == MAX_LISTED_QUEUE)
            continue;
        for (uint32_t i = 0; i < count; i++)
            position += !strcmp(queued[i].model.data, request->body.model);
        char *reason = dol_alloc(ctx, REASON_BYTES);
        snprintf(reason, REASON_BYTES,
                 "All providers of the model are busy. Estimated wait: %" PRIu64 " s.",
                 (expected_wait(gateway, request, position) + 999) / 1000);
        queued[count++] =
            (gateway_status_QueuedRequest){.model = dol_str(request->body.model),
                                           .waited_ms = host_now(gateway->host) - request->arrived,
                                           .queue_position = position,
                                           .reason = dol_str(reason)};
    }
    return (dol_List_gateway_status_QueuedRequest){queued, count, 0};
}

static dol_String lan_url(dol_Context *ctx, const Gateway *gateway)
{
    const Settings *settings = gateway->settings;
    char address[NODE_ADDRESS_BYTES], *url = dol_alloc(ctx, sizeof gateway->url);
    if (!*gateway->url || node_is_loopback(&settings->address))
        return dol_str("");
    const node_Addresses addresses = node_local_addresses(&settings->address);
    const struct sockaddr_in6 *first = addresses.list, *end = first + addresses.count;
    /* 0.0.0.0 accepts no IPv6 connections, whereas [::] accepts both kinds. */
    while (first < end && IN6_IS_ADDR_V4MAPPED(&settings->address.sin6_addr) &&
           !IN6_IS_ADDR_V4MAPPED(&first->sin6_addr))
        first++;
    if (first == end)
        return dol_str("");
    node_show_address(first, address, sizeof address);
    snprintf(url, sizeof gateway->url, "http%s://%s/v1", settings->tls_key.len ? "s" : "", address);
    return dol_str(url);
}

gateway_status_GatewayStatus status_of(dol_Context *ctx, const Gateway *gateway)
{
    uint32_t count = (uint32_t)gateway->providers.count;
    gateway_presence_Member *members = dol_alloc(ctx, (count + 1) * sizeof *members);
    dol_List_gateway_status_ProviderStatus providers = {
        dol_alloc(ctx, (count + 1) * sizeof *providers.data), count, 0};
    for (uint32_t i = 0; i < count; i++) {
        members[i] = member_of(ctx, gateway, gateway->providers.list[i]);
        providers.data[i] = provider_status(ctx, gateway->providers.list[i], &members[i]);
    }
    gateway_presence_Fleet fleet =
        gateway_presence_fleet(ctx, (dol_List_gateway_presence_Member){members, count, 0});
    dol_Option_String outage = gateway_status_outage(ctx, providers);
    return (gateway_status_GatewayStatus){
        .status = outage.some ? dol_str("offline") : fleet.status,
        .message = outage.some ? outage.value : fleet.message,
        .summary = outage.some ? outage.value
                               : gateway_presence_render(ctx, dol_str("Model servers"), &fleet),
        .providers = providers,
        .waiting = queued_requests(ctx, gateway),
        .url = dol_str(gateway->url),
        .lan_url = lan_url(ctx, gateway),
        .needs_key = clients_need_keys(gateway, NULL),
        .models = model_statuses(ctx, gateway),
        .recent = recent_requests(ctx, gateway),
        .notices =
            gateway_history_History_sentences(ctx, &gateway->history, host_wall_ms(gateway->host))};
}

typedef struct StatusCall {
    const Gateway *gateway;
    http_Request *http;
    Client *client;
    bool is_text;
} StatusCall;

static void respond_with_status(dol_Context *ctx, void *data)
{
    const StatusCall *call = data;
    const Gateway *gateway = call->gateway;
    gateway_status_GatewayStatus status = status_of(ctx, gateway);
    if (call->is_text) {
        dol_String text = dol_string_concat(ctx, status.summary, dol_str("\n"));
        http_respond(call->http, 200, "text/plain; charset=utf-8", text.data, text.len);
        return;
    }
    uint32_t kept = 0;
    char user[KEYS_NAME_BYTES];
    clients_name_user(call->http, user);
    for (uint32_t i = 0; i < status.recent.len; i++) /* a client sees only its own requests */
        if (!strcmp(gateway->recent[(gateway->recent_count - 1 - i) % RECENT_REQUESTS].identity,
                    client_identity(call->client, user)))
            status.recent.data[kept++] = status.recent.data[i];
    status.recent.len = kept;
    http_respond_json(call->http, 200, &gateway_status_GatewayStatus_type, &status);
}

static bool may_monitor(const Gateway *gateway, http_Request *http, Client **client)
{
    const keys_caveats_Access access = {.operation = {true, keys_caveats_Operation_Monitor}};
    http_Refusal refusal;
    keys_Credential *credential;
    bool ok = gateway_allows(gateway, http, access, &credential, &refusal);
    if (!ok)
        http_fail(http, refusal.status, "permission_error", "%s", refusal.message);
    *client = credential ? client_new(credential) : NULL;
    return ok;
}

static void handle_status(http_Request *http, Gateway *gateway, bool is_text)
{
    StatusCall call = {.gateway = gateway, .http = http, .is_text = is_text};
    dol_context_reset(gateway->rules);
    if (may_monitor(gateway, http, &call.client) &&
        !dol_call(gateway->rules, NULL, respond_with_status, &call))
        http_fail(http, 500, "internal_error", "cannot compute the gateway's status");
    client_free(call.client);
}

void status_handle_status(http_Request *http, void *user)
{
    handle_status(http, user, false);
}

void status_handle_summary(http_Request *http, void *user)
{
    handle_status(http, user, true);
}

/* ---- GET /metrics ---- */

static void add_provider_metrics(http_Metrics *metrics, const Gateway *gateway)
{
    static const struct {
        http_MetricType type;
        const char *name, *help;
    } families[] = {
        {HTTP_COUNTER, "enr_gateway_requests_total", "Requests completed by the provider."},
        {HTTP_COUNTER, "enr_gateway_failures_total", "Requests to the provider that failed."},
        {HTTP_COUNTER, "enr_gateway_tokens_total", "Tokens used, as reported by the provider."},
        {HTTP_COUNTER, "enr_gateway_credits_total", "Cost of the provider's responses in credits."},
        {HTTP_GAUGE, "enr_gateway_requests_in_flight", "Requests that the provider is processing."},
        {HTTP_GAUGE, "enr_gateway_up", "1 if the provider passed its latest health check."},
        {HTTP_GAUGE, "enr_gateway_latency_seconds", "Moving average of the response time."}};
    for (size_t k = 0; k < DOL_COUNT(families); k++) {
        http_metric_family(metrics, families[k].type, families[k].name, families[k].help);
        for (size_t i = 0; i < gateway->providers.count; i++) {
            const Provider *p = gateway->providers.list[i];
            const double values[] = {(double)p->requests,
                                     (double)p->failures,
                                     (double)p->tokens,
                                     (double)p->credits,
                                     p->seen.busy,
                                     p->seen.healthy,
                                     (double)p->seen.speed.latency / 1000};
            static_assert(DOL_COUNT(values) == DOL_COUNT(families), "one value per family");
            http_metric_sample(metrics, "provider", dol_str(p->name), values[k]);
        }
    }
}

void status_handle_metrics(http_Request *http, void *user)
{
    const Gateway *gateway = user;
    http_Metrics metrics = {0};
    Client *client;
    if (!may_monitor(gateway, http, &client))
        return;
    client_free(client);
    add_provider_metrics(&metrics, gateway);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_responses_total",
                "Provider responses forwarded in full.", (double)gateway->responses);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_errors_total",
                "Error responses generated by the gateway.", (double)gateway->errors);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_retried_total",
                "Requests routed again after a provider failed.", (double)gateway->retried);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_cancelled_total",
                "Requests whose client disconnected early.", (double)gateway->cancelled);
    http_metric(&metrics, HTTP_COUNTER, "enr_gateway_cache_hits_total",
                "Responses served from the cache.", (double)gateway->cache.hits);
    http_metric(&metrics, HTTP_GAUGE, "enr_gateway_queue_length",
                "Requests waiting for a free provider.", gateway->queued);
    http_respond_metrics(http, &metrics);
}
