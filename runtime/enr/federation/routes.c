/* The routes /v1/partners of the node's API. */
#include "enr/federation/inner.h"

#include "util/utf8.h"

#include <node/node.h>

/* A handler runs inside a call, so that it can use any DOL function. */
typedef struct Exchange {
    Federation *federation;
    http_Request *http;
    federation_registry_NewShare share;
} Exchange;

static void handle(void (*handler)(dol_Context *, void *), Exchange exchange)
{
    if (!federation_call(exchange.federation, handler, &exchange))
        http_fail(exchange.http, 500, "internal_error", "out of memory");
}

/* ---- the list ---- */

static federation_status_Observation observe(dol_Context *ctx, const Federation *federation,
                                             const Partnership *one)
{
    const Lender *lender = borrower_find(federation, one->agreement.name);
    if (federation_registry_Partnership_is_lent(ctx, one))
        return (federation_status_Observation){.problem = dol_str("")};
    if (!lender)
        return (federation_status_Observation){
            .problem = dol_str(node_self(&federation->node->peers)->rights
                                   ? "this node has not connected to it yet"
                                   : "a guest takes no part in partnerships")};
    return (federation_status_Observation){
        .problem = dol_str(lender->problem),
        .is_refused = lender->is_refused,
        .strangers = federation_directory_count_strangers(ctx, lender->offer.admitted,
                                                          federation_members(ctx, federation)),
        .models = lender->offer.models,
        .spaces = lender->offer.spaces,
        .blocked_addresses = lender->offer.blocked};
}

federation_status_PartnerList federation_list(dol_Context *ctx, Federation *federation)
{
    const node_Node *node = federation->node;
    const node_node_Node *state = core_state(node->mesh);
    const federation_registry_Registry *registry = federation_registry(federation);
    dol_List_federation_registry_Partnership all =
        federation_registry_Registry_current(ctx, registry);
    dol_List_federation_status_PartnerStatus list = {
        .data = dol_alloc(ctx, (all.len + 1) * sizeof *list.data)};
    for (; list.len < all.len; list.len++) {
        const Partnership *one = NODE_ITEM(all, list.len);
        const federation_status_Observation seen = observe(ctx, federation, one);
        list.data[list.len] = federation_status_partner_status(
            ctx, registry, one, &seen,
            federation_subsystem_State_sightings(ctx, &state->subsystems.federation, node_now(node),
                                                 one->agreement.id, &state->mesh),
            &state->subsystems.keys.usage, node_wall_ms(node));
    }
    return federation_status_partner_list(ctx, registry, list);
}

static void respond_with_list(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    const federation_status_PartnerList list = federation_list(ctx, exchange->federation);
    http_respond_json(exchange->http, 200, &federation_status_PartnerList_type, &list);
}

static void get_list(http_Request *http, void *federation)
{
    handle(respond_with_list, (Exchange){.federation = federation, .http = http});
}

/* ---- new partnerships ---- */

static bool set_tier(Federation *federation, dol_String name, dol_String tier, http_Request *http)
{
    const federation_registry_Statement statement = {.tag = federation_registry_Statement_Tier,
                                                     .as.Tier = {name, tier}};
    if (!host_registry_append(&federation->entries, &statement, http))
        return false;
    node_log_event(federation->node, LOG_LEVEL_INFO, "partner.tier_set",
                   "%s%.*s is in the tier %.*s.", name.len ? "The partner " : "This network",
                   (int)name.len, name.data, (int)tier.len, tier.data);
    return true;
}

/* The tier comes first, so that no node has the partnership without it. */
bool federation_begin_partnership(dol_Context *ctx, Federation *federation,
                                  const federation_registry_Agreement *agreement, dol_String tier,
                                  http_Request *http)
{
    const federation_registry_Statement statement = {.tag = federation_registry_Statement_Begin,
                                                     .as.Begin = *agreement};
    bool has_tier =
        dol_string_equal(tier, federation_registry_Registry_tier_of(
                                   ctx, federation_registry(federation), agreement->name));
    if ((!has_tier && !set_tier(federation, agreement->name, tier, http)) ||
        !host_registry_append(&federation->entries, &statement, http))
        return false;
    node_log_event(federation->node, LOG_LEVEL_INFO, "partner.added", "%s the partner %.*s.",
                   agreement->terms.tag == federation_registry_Terms_Lent
                       ? "Issued an invitation for"
                       : "Accepted the invitation of",
                   (int)agreement->name.len, agreement->name.data);
    return true;
}

static void share(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    Federation *federation = exchange->federation;
    const federation_registry_NewShare *wanted = &exchange->share;
    const federation_registry_Registry *registry = federation_registry(federation);
    dol_Result_List_String_String caveats = federation_registry_Registry_draft_share(
        ctx, registry, wanted, node_wall_ms(federation->node));
    if (!caveats.ok) {
        http_fail(exchange->http, 400, "invalid_share", "%.*s", (int)caveats.as.error.len,
                  caveats.as.error.data);
        return;
    }
    char id[NODE_ID + 1], secret[NODE_ID + 1], hash[NODE_ID + 1];
    keys_random_id(id);
    keys_random_id(secret);
    keys_id_of(dol_str(secret), hash);
    const federation_registry_Agreement agreement = {
        dol_str(id),
        wanted->name,
        {.tag = federation_registry_Terms_Lent,
         .as.Lent = {dol_str(hash), caveats.as.value, wanted->shares_blocks}}};
    const federation_status_Invited invited = {
        wanted->name, invitation_write(ctx, federation, secret), caveats.as.value};
    if (federation_begin_partnership(
            ctx, federation, &agreement,
            federation_registry_Registry_tier_for(ctx, registry, wanted->name, &wanted->tier),
            exchange->http))
        http_respond_json(exchange->http, 200, &federation_status_Invited_type, &invited);
}

static void post_share(http_Request *http, void *user)
{
    Federation *federation = user;
    Exchange exchange = {.federation = federation, .http = http};
    if (host_registry_check_admin(&federation->entries, http) &&
        keys_read_body(http, federation->scratch, &federation_registry_NewShare_type,
                       &exchange.share))
        handle(share, exchange);
    dol_context_reset(federation->scratch);
}

static void post_federate(http_Request *http, void *user)
{
    Federation *federation = user;
    if (host_registry_check_admin(&federation->entries, http))
        invitation_accept(federation, http);
}

/* ---- changes ---- */

/* Returns an empty string for a parameter that is absent or not UTF-8. */
static dol_String parameter(const http_Request *http, const char *name)
{
    const char *value = http_query(http, name);
    return dol_str(value && utf8_is_valid(value, strlen(value)) ? value : "");
}

/* Returns the partnerships of the parameter `name`. If there is none, responds with an error. */
static dol_List_federation_registry_Partnership
find_named(dol_Context *ctx, const Exchange *exchange, dol_String direction)
{
    dol_String name = parameter(exchange->http, "name");
    dol_List_federation_registry_Partnership found = federation_registry_Registry_selected(
        ctx, federation_registry(exchange->federation), name, direction);
    if (!found.len)
        http_fail(exchange->http, 404, "unknown_partner",
                  "there is no such partnership with \"%.64s\"; see 'enr partner list'", name.data);
    return found;
}

static void end(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    Federation *federation = exchange->federation;
    dol_List_federation_registry_Partnership found =
        find_named(ctx, exchange, parameter(exchange->http, "direction"));
    for (uint32_t i = 0; i < found.len; i++) {
        const Partnership *one = NODE_ITEM(found, i);
        const federation_registry_Statement statement = {.tag = federation_registry_Statement_End,
                                                         .as.End = one->agreement.id};
        if (!host_registry_append(&federation->entries, &statement, exchange->http))
            return;
        borrower_announce_end(federation, one->agreement.id);
        node_log_event(federation->node, LOG_LEVEL_INFO, "partner.ended",
                       "This network no longer %s the partner %.*s.",
                       federation_registry_Partnership_is_lent(ctx, one) ? "lends to"
                                                                         : "borrows from",
                       (int)one->agreement.name.len, one->agreement.name.data);
    }
    if (found.len)
        respond_with_list(ctx, data);
}

static void label(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    dol_String tier = parameter(exchange->http, "tier");
    dol_Option_String error = keys_authority_name_error(ctx, dol_str("a tier"), tier);
    if (error.some)
        http_fail(exchange->http, 400, "invalid_parameter", "%.*s", (int)error.value.len,
                  error.value.data);
    else if ((!http_query(exchange->http, "name") || find_named(ctx, exchange, dol_str("")).len) &&
             set_tier(exchange->federation, parameter(exchange->http, "name"), tier,
                      exchange->http))
        respond_with_list(ctx, data);
}

static void change(void (*handler)(dol_Context *, void *), http_Request *http,
                   Federation *federation)
{
    if (!host_registry_check_admin(&federation->entries, http))
        return;
    handle(handler, (Exchange){.federation = federation, .http = http});
    borrower_update(federation);
}

static void post_end(http_Request *http, void *federation)
{
    change(end, http, federation);
}

static void post_tier(http_Request *http, void *federation)
{
    change(label, http, federation);
}

void federation_add_routes(Federation *federation)
{
    static const http_Route routes[] = {{"GET", "/v1/partners", true, get_list},
                                        {"POST", "/v1/partners/share", true, post_share},
                                        {"POST", "/v1/partners/federate", true, post_federate},
                                        {"POST", "/v1/partners/end", true, post_end},
                                        {"POST", "/v1/partners/tier", true, post_tier}};
    http_add_routes(node_api_server(federation->node), routes, DOL_COUNT(routes), federation);
}
