/* GET /v1/balances, /v1/market and /v1/services/check. All are linearizable unless the request asks
   for a stale read. */
#include "enr/node/api/api_internal.h"

#include "util/utf8.h"

#include <node/reads.h>

#include <inttypes.h>

/* ---- responses ---- */

static void respond(node_Api *api, http_Request *request, const node_reads_DatedReading *dated,
                    bool is_market)
{
    dol_Option_node_api_BalancesResponse balances;
    dol_Option_node_api_MarketResponse market;
    if (!node_reads_balances_response_try(api->ctx, dated, &balances) ||
        !node_reads_market_response_try(api->ctx, dated, core_state(api->node->mesh), &market))
        http_fail(request, 500, "internal_error", "cannot build the response; try again");
    else if (is_market && market.some)
        http_respond_json(request, 200, &node_api_MarketResponse_type, &market.value);
    else if (!is_market && balances.some)
        http_respond_json(request, 200, &node_api_BalancesResponse_type, &balances.value);
    else
        http_fail(request, 503, "unavailable",
                  "the ledger of region %" PRIu64 " does not have the requested data; it may have "
                  "moved to another region, so try again",
                  dated->reading.region.value);
    dol_context_reset(api->ctx);
}

static node_reads_DatedReading from_leader(const ledger_queries_Reading *reading)
{
    return (node_reads_DatedReading){*reading, dol_str("leader"), {.some = true}};
}

static void respond_balances(node_Api *api, http_Request *request,
                             const ledger_queries_Reading *reading)
{
    const node_reads_DatedReading dated = from_leader(reading);
    respond(api, request, &dated, false);
}

static void respond_market(node_Api *api, http_Request *request,
                           const ledger_queries_Reading *reading)
{
    const node_reads_DatedReading dated = from_leader(reading);
    respond(api, request, &dated, true);
}

/* ---- stale reads ---- */

typedef struct LocalRead {
    const node_Node *node;
    dol_Option_enr_types_RegionId region;
    ledger_queries_Query query;
    dol_Option_node_reads_DatedReading result;
} LocalRead;

static void read_locally(dol_Context *ctx, void *data)
{
    LocalRead *read = data;
    uint64_t age_ms = node_raft_age_ms(read->node);
    read->result = node_reads_read_locally(ctx, core_state(read->node->mesh), node_now(read->node),
                                           read->region, &read->query,
                                           (dol_Option_UInt64){age_ms != UINT64_MAX, age_ms});
}

dol_Option_node_api_BalancesResponse api_local_balances(dol_Context *ctx, const node_Node *node)
{
    LocalRead read = {.node = node, .query.tag = ledger_queries_Query_Wallets};
    read_locally(ctx, &read);
    return read.result.some ? node_reads_balances_response(ctx, &read.result.value)
                            : (dol_Option_node_api_BalancesResponse){0};
}

/* ---- requests ---- */

static bool parse_region(const node_Api *api, http_Request *request,
                         dol_Option_enr_types_RegionId *region)
{
    region->some = http_query(request, "region") != NULL;
    if (!region->some)
        return true;
    if (!api_integer(request, "region", 0, UINT64_MAX, &region->value.value))
        return false;
    if (core_has_region(api->node->mesh, region->value.value))
        return true;
    http_fail(request, 404, "unknown_region",
              "parameter \"region\" is invalid: the network has no region %" PRIu64
              "; 'enr status members -v' lists the region of each node",
              region->value.value);
    return false;
}

static void serve(node_Api *api, http_Request *request, const ledger_queries_Query *query)
{
    LocalRead read = {.node = api->node, .query = *query};
    bool is_stale, is_market = query->tag == ledger_queries_Query_Markets;
    if (!parse_region(api, request, &read.region) || !api_flag(request, "stale", false, &is_stale))
        return;
    if (!is_stale) {
        api_read(api, request, read.region, query, is_market ? respond_market : respond_balances);
        return;
    }
    /* A separate context, because `respond` uses and resets api->ctx. */
    dol_Context *ctx = dol_context_new(NULL);
    if (!ctx || !dol_call(ctx, NULL, read_locally, &read))
        http_fail(request, 500, "internal_error", "cannot read the local copy; try again");
    else if (read.result.some)
        respond(api, request, &read.result.value, is_market);
    else
        http_fail(request, 503, "no_local_copy", "%s; omit 'stale' to ask the region's leader",
                  is_market ? "only the voters of a region have a copy of its order books"
                            : "this node has not received a snapshot of that ledger yet");
    if (ctx)
        dol_context_free(ctx);
}

static void get_balances(http_Request *request, void *user)
{
    node_Api *api = user;
    ledger_queries_Query query = {.tag = ledger_queries_Query_Wallets};
    const char *name = http_query(request, "node");
    if (name) {
        const node_Peer *owner = api_parse_known_node(api, request, "parameter \"node\"", name);
        if (!owner)
            return;
        query.tag = ledger_queries_Query_Wallet;
        query.as.Wallet.value = dol_str(owner->id);
    }
    serve(api, request, &query);
}

static void get_market(http_Request *request, void *user)
{
    serve(user, request, &(ledger_queries_Query){.tag = ledger_queries_Query_Markets});
}

/* ---- fencing tokens ---- */

static void respond_check(node_Api *api, http_Request *request,
                          const ledger_queries_Reading *reading)
{
    uint64_t token;
    (void)api;
    if (reading->answer.tag != ledger_queries_QueryAnswer_Primary) {
        http_fail(request, 503, "unavailable", "the ledger has not sent the lease; try again");
    } else if (api_integer(request, "token", 0, UINT64_MAX, &token)) {
        const dol_Option_enr_leases_Lease *lease = &reading->answer.as.Primary;
        scheduler_status_TokenCheck check = {0};
        if (lease->some && lease->value.claim)
            check = (scheduler_status_TokenCheck){token == lease->value.token,
                                                  {true, lease->value.token}};
        http_respond_json(request, 200, &scheduler_status_TokenCheck_type, &check);
    }
}

/* A resource may run on a node that does not have the service in its settings. */
static enr_types_RegionId lease_region(const node_Node *node, dol_String service)
{
    dol_List_scheduler_config_ServiceConfig services = node->host.settings->services;
    for (uint32_t i = 0; i < services.len; i++)
        if (dol_string_equal(services.data[i].name, service))
            return services.data[i].lease_region;
    return (enr_types_RegionId){0};
}

void api_check_token(http_Request *request, void *user)
{
    node_Api *api = user;
    dol_Option_enr_types_RegionId region;
    uint64_t token;
    const char *name = http_query(request, "service");
    dol_String service = dol_str(name ? name : "");
    if (!service.len || service.len > enr_leases_MAX_LEASE_NAME_BYTES ||
        !utf8_is_valid(service.data, service.len)) {
        http_fail(request, 400, "invalid_parameter",
                  "parameter \"service\" must be the name of a service");
        return;
    }
    if (!api_integer(request, "token", 0, UINT64_MAX, &token) ||
        !parse_region(api, request, &region))
        return;
    if (!region.some)
        region = (dol_Option_enr_types_RegionId){true, lease_region(api->node, service)};
    const ledger_queries_Query query = {.tag = ledger_queries_Query_Primary, .as.Primary = service};
    api_read(api, request, region, &query, respond_check);
}

void api_add_read_routes(node_Api *api)
{
    static const http_Route routes[] = {{"GET", "/v1/balances", true, get_balances},
                                        {"GET", "/v1/market", true, get_market}};
    http_add_routes(api->server, routes, DOL_COUNT(routes), api);
}
