/* Asks the nodes of each lender for their offer once a second, and tells the gateway. */
#include "enr/gateway/federation/inner.h"

enum { POLL_TIMEOUT_MS = 8000 };

/* ---- the offers ---- */

static void publish(Federation *federation)
{
    node_Bytes list = {0};
    for (Lender *lender = federation->lenders; lender; lender = lender->next) {
        const gateway_Lender item = {.partner = lender->name,
                                     .share = lender->share,
                                     .foreign_tier = lender->foreign_tier,
                                     .number = lender->number,
                                     .peer = &lender->remote->peer,
                                     .problem = lender->problem,
                                     .models = lender->offer.models};
        if (lender->memory)
            node_bytes_append(&list, &item, sizeof item);
    }
    gateway_set_lenders(federation->gateway, (const gateway_Lender *)list.data,
                        list.len / sizeof(gateway_Lender));
    node_bytes_free(&list);
}

static void drop_offer(Lender *lender)
{
    if (lender->memory)
        dol_context_free(lender->memory);
    lender->memory = NULL;
    lender->offer = (federation_protocol_Offer){0};
}

static void take_response(dol_Context *ctx, Lender *lender,
                          const federation_protocol_Response *response)
{
    drop_offer(lender);
    lender->is_refused = response->tag != federation_protocol_Response_Offered;
    if (lender->is_refused) {
        dol_String why = response->tag == federation_protocol_Response_Refused
                             ? federation_protocol_quoted(ctx, response->as.Refused)
                             : dol_str("its response is malformed");
        COPY_STRING(lender->problem, why);
        return;
    }
    if (!dol_clone(lender->memory = core_new_memory(), &federation_protocol_Offer_type,
                   &response->as.Offered, &lender->offer))
        abort(); /* out of memory is fatal, as in node_alloc */
    federation_update_directory(ctx, lender->remote->federation, dol_str(lender->id),
                                lender->remote, &lender->offer.directory);
}

/* After a failure, the previous offer stays, so its models count as unavailable, not unknown. */
static void on_polled(void *user, dol_Context *ctx, const void *response, const char *error)
{
    Lender *lender = user;
    Federation *federation = lender->remote->federation;
    lender->poll = NULL;
    if (federation->host->is_stopped)
        return;
    node_format(lender->problem, sizeof lender->problem, "%s", response ? "" : error);
    if (response)
        take_response(ctx, lender, response);
    publish(federation);
}

static void poll(dol_Context *ctx, Lender *lender)
{
    const Federation *federation = lender->remote->federation;
    federation_protocol_Request request = {
        .share = dol_str(lender->share),
        .directory.some = node_self(federation->host->peers)->rights & NODE_RIGHT_ADMIN};
    if (!node_is_connected(&lender->remote->peer) && !lender->is_refused)
        snprintf(lender->problem, sizeof lender->problem, "%s", lender->remote->problem);
    if (lender->poll || !node_is_connected(&lender->remote->peer))
        return;
    if (request.directory.some)
        request.directory.value = federation_directory_borrower_directory(
            ctx, federation_network_id(ctx, federation), federation_members(ctx, federation));
    lender->poll =
        host_rpc_start(federation->calls, &lender->remote->peer, &request, on_polled, lender);
    host_rpc_hurry(lender->poll, POLL_TIMEOUT_MS);
}

/* ---- the list of lenders ---- */

static Lender *lender_for(Federation *federation, dol_String id, Remote *remote)
{
    Lender **at = &federation->lenders;
    while (*at && !((*at)->remote == remote && dol_string_equal(dol_str((*at)->id), id)))
        at = &(*at)->next;
    if (!*at) {
        *at = node_alloc(1, sizeof **at);
        (*at)->remote = remote;
        COPY_STRING((*at)->id, id);
        snprintf((*at)->problem, sizeof(*at)->problem, "%s", remote->problem);
    }
    return *at;
}

static dol_List_String endpoints_of(dol_Context *ctx, const Lender *lender,
                                    const federation_protocol_Contact *contact)
{
    const uint64_t most = federation_protocol_MAX_LENDER_NODES;
    federation_protocol_Directory *offered = dol_alloc(ctx, most * sizeof *offered);
    uint32_t count = 0;
    for (const Lender *other = lender->remote->federation->lenders; other; other = other->next)
        if (other->memory && !strcmp(other->id, lender->id) && count < most)
            offered[count++] = other->offer.directory;
    return federation_directory_endpoints_of(
        ctx, contact, (dol_List_federation_protocol_Directory){offered, count, 0});
}

static void follow(dol_Context *ctx, Federation *federation, const Partnership *borrowed)
{
    const federation_registry_Agreement *agreement = &borrowed->agreement;
    dol_List_federation_protocol_Contact nodes = borrowed->directory.value.nodes;
    dol_Option_String tier = federation_registry_Registry_foreign_tier(
        ctx, federation_registry(federation), agreement->name);
    dol_String foreign_tier = tier.some ? tier.value : dol_str("");
    for (uint32_t i = 0; i < nodes.len && i < federation_protocol_MAX_LENDER_NODES; i++) {
        const federation_protocol_Contact *contact = NODE_ITEM(nodes, i);
        Lender *lender =
            lender_for(federation, agreement->id, remote_for(federation, contact->key));
        lender->is_listed = true;
        lender->number = i + 1;
        lender->accepts_blocks = agreement->terms.as.Borrowed.accepts_blocks;
        COPY_STRING(lender->share, agreement->terms.as.Borrowed.share);
        COPY_STRING(lender->name, agreement->name);
        COPY_STRING(lender->foreign_tier, foreign_tier);
        remote_connect(lender->remote, &lender->backoff, endpoints_of(ctx, lender, contact));
        poll(ctx, lender);
    }
}

static void follow_all(dol_Context *ctx, void *data)
{
    Federation *federation = data;
    dol_List_federation_registry_Partnership all =
        federation_registry_Registry_current(ctx, federation_registry(federation));
    for (uint32_t i = 0; i < all.len; i++)
        if (!federation_registry_Partnership_is_lent(ctx, NODE_ITEM(all, i)))
            follow(ctx, federation, NODE_ITEM(all, i));
}

static void drop_unlisted(Federation *federation)
{
    for (Lender **at = &federation->lenders, *lender; (lender = *at);) {
        if (lender->is_listed) {
            lender->is_listed = false;
            at = &lender->next;
            continue;
        }
        *at = lender->next;
        if (lender->poll)
            host_rpc_cancel(lender->poll);
        drop_offer(lender);
        free(lender);
    }
}

void borrower_update(Federation *federation)
{
    const node_Peer *me = node_self(federation->host->peers);
    if (me->rights && !me->revoked) /* no directory lists a guest */
        host_call(federation->host, follow_all, federation);
    drop_unlisted(federation);
    publish(federation);
}

void borrower_announce_end(Federation *federation, dol_String id)
{
    for (const Lender *lender = federation->lenders; lender; lender = lender->next) {
        const federation_protocol_Request request = {.share = dol_str(lender->share),
                                                     .is_last = true};
        if (dol_string_equal(dol_str(lender->id), id) && node_is_connected(&lender->remote->peer))
            host_rpc_start(federation->calls, &lender->remote->peer, &request, NULL, NULL);
    }
}

void borrower_end(Federation *federation)
{
    drop_unlisted(federation);
}

/* ---- queries ---- */

static int rank_of(const Lender *lender)
{
    return !*lender->problem ? 2 : lender->is_refused;
}

Lender *borrower_find(const Federation *federation, dol_String name)
{
    Lender *best = NULL;
    for (Lender *lender = federation->lenders; lender; lender = lender->next)
        if (dol_string_equal(dol_str(lender->name), name) &&
            (!best || rank_of(lender) > rank_of(best)))
            best = lender;
    return best;
}

const char *borrower_advise(void *user, const char *subject)
{
    for (const Lender *lender = ((Federation *)user)->lenders; lender; lender = lender->next)
        for (uint32_t i = 0; lender->accepts_blocks && i < lender->offer.blocked.len; i++)
            if (dol_string_equal(*(const dol_String *)NODE_ITEM(lender->offer.blocked, i),
                                 dol_str(subject)))
                return lender->name;
    return NULL;
}
