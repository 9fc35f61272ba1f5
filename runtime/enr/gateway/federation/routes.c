/* The routes /v1/partners of the node's API. */
#include "enr/gateway/federation/inner.h"

#include <node/node.h>

/* ---- the list ---- */

static federation_status_Observation observe(dol_Context *ctx, const Federation *federation,
                                             const Partnership *one)
{
    const Lender *lender = borrower_find(federation, one->agreement.name);
    if (federation_registry_Partnership_is_lent(ctx, one))
        return (federation_status_Observation){.problem = dol_str("")};
    if (!lender)
        return (federation_status_Observation){
            .problem = dol_str(node_self(federation->host->peers)->rights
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
    const Host *host = federation->host;
    const node_node_Node *state = core_state(host->core);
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
            federation_subsystem_State_reached_by(ctx, &state->subsystems.federation,
                                                  host_now(host), one->agreement.id, &state->mesh),
            &state->subsystems.keys.usage, host_wall_ms(host));
    }
    return federation_status_partner_list(ctx, registry, list);
}

static void respond_with_list(void *state, const host_Request *request)
{
    Federation *federation = state;
    const federation_status_PartnerList list = federation_list(request->ctx, federation);
    http_respond_json(request->http, 200, &federation_status_PartnerList_type, &list);
}

/* ---- new partnerships ---- */

static bool set_tier(Federation *federation, dol_String name, dol_String tier, http_Request *http)
{
    const federation_registry_Statement statement = {.tag = federation_registry_Statement_Tier,
                                                     .as.Tier = {name, tier}};
    if (!host_registry_append(&federation->entries, &statement, http))
        return false;
    host_log_event(federation->host, LOG_LEVEL_INFO, "partner.tier_set",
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
    host_log_event(federation->host, LOG_LEVEL_INFO, "partner.added", "%s the partner %.*s.",
                   agreement->terms.tag == federation_registry_Terms_Lent
                       ? "Issued an invitation for"
                       : "Accepted the invitation of",
                   (int)agreement->name.len, agreement->name.data);
    return true;
}

static void share(void *state, const host_Request *request)
{
    Federation *federation = state;
    dol_Context *ctx = request->ctx;
    const federation_registry_NewShare *wanted = request->body;
    const federation_registry_Registry *registry = federation_registry(federation);
    dol_Result_List_String_String caveats = federation_registry_Registry_draft_share(
        ctx, registry, wanted, host_wall_ms(federation->host));
    if (!caveats.ok) {
        http_fail(request->http, 400, "invalid_share", "%.*s", (int)caveats.as.error.len,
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
            request->http))
        http_respond_json(request->http, 200, &federation_status_Invited_type, &invited);
}

/* ---- changes ---- */

/* Returns the partnerships of the parameter `name`. If there is none, responds with an error. */
static dol_List_federation_registry_Partnership
find_named(Federation *federation, const host_Request *request, dol_String direction)
{
    dol_String name = host_parameter(request, "name");
    dol_List_federation_registry_Partnership found = federation_registry_Registry_selected(
        request->ctx, federation_registry(federation), name, direction);
    if (!found.len)
        http_fail(request->http, 404, "unknown_partner",
                  "there is no such partnership with \"%.64s\"; see 'enr partner list'", name.data);
    return found;
}

static void end(void *state, const host_Request *request)
{
    Federation *federation = state;
    dol_List_federation_registry_Partnership found =
        find_named(federation, request, host_parameter(request, "direction"));
    for (uint32_t i = 0; i < found.len; i++) {
        const Partnership *one = NODE_ITEM(found, i);
        const federation_registry_Statement statement = {.tag = federation_registry_Statement_End,
                                                         .as.End = one->agreement.id};
        if (!host_registry_append(&federation->entries, &statement, request->http))
            return;
        borrower_announce_end(federation, one->agreement.id);
        host_log_event(federation->host, LOG_LEVEL_INFO, "partner.ended",
                       "This network no longer %s the partner %.*s.",
                       federation_registry_Partnership_is_lent(request->ctx, one) ? "lends to"
                                                                                  : "borrows from",
                       (int)one->agreement.name.len, one->agreement.name.data);
    }
    if (found.len)
        respond_with_list(federation, request);
    borrower_update(federation);
}

static void label(void *state, const host_Request *request)
{
    Federation *federation = state;
    dol_String tier = host_parameter(request, "tier");
    dol_Option_String error = keys_authority_name_error(request->ctx, dol_str("a tier"), tier);
    if (error.some)
        http_fail(request->http, 400, "invalid_parameter", "%.*s", (int)error.value.len,
                  error.value.data);
    else if ((!http_query(request->http, "name") ||
              find_named(federation, request, dol_str("")).len) &&
             set_tier(federation, host_parameter(request, "name"), tier, request->http))
        respond_with_list(federation, request);
    borrower_update(federation);
}

const host_Route federation_routes[] = {
    {"GET", "/v1/partners", .handle = respond_with_list},
    {"POST", "/v1/partners/share", .handle = share, .needs_admin = true,
     .body_type = &federation_registry_NewShare_type},
    {"POST", "/v1/partners/federate", .handle = invitation_accept, .needs_admin = true,
     .body_type = &federation_status_Acceptance_type},
    {"POST", "/v1/partners/end", .handle = end, .needs_admin = true},
    {"POST", "/v1/partners/tier", .handle = label, .needs_admin = true},
    {0}};
