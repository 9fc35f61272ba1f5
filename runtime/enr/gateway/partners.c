/* The providers that partner networks lend, and the models that this network lends. */
#include "enr/gateway/inner.h"

#include <gateway/sharing.h>

/* ---- borrowing ---- */

static Provider *provider_for(Gateway *gateway, const gateway_Lender *lender)
{
    for (size_t i = 0; i < gateway->providers.count; i++) {
        Provider *known = gateway->providers.list[i];
        if (known->origin == PARTNER && known->peer == lender->peer &&
            !strcmp(known->server, lender->share) && !strcmp(known->partner, lender->partner))
            return known;
    }
    Provider *provider = provider_new(gateway, &gateway->providers, PARTNER);
    provider->peer = lender->peer;
    provider->kind = gateway_config_ProviderKind_OpenAI;
    provider->known = true;
    provider->seen.rank = gateway_sharing_PARTNER_PRIORITY;
    provider->seen.slots = gateway_catalog_MAX_SHARED_SLOTS;
    node_format(provider->server, sizeof provider->server, "%s", lender->share);
    node_format(provider->partner, sizeof provider->partner, "%s", lender->partner);
    return provider;
}

static void import_lender(Gateway *gateway, const gateway_Lender *lender)
{
    Provider *provider = provider_for(gateway, lender);
    node_Bytes list = {0};
    node_format(provider->name, sizeof provider->name, "partner:%s/%u", lender->partner,
                lender->number);
    node_format(provider->foreign_tier, sizeof provider->foreign_tier, "%s", lender->foreign_tier);
    node_format(provider->check_error, sizeof provider->check_error, "%s", lender->problem);
    provider->is_retired = false;
    provider->is_up = !*lender->problem;
    for (uint32_t i = 0; i < lender->models.len; i++) {
        const federation_protocol_OfferedModel *offered = NODE_ITEM(lender->models, i);
        Model *model = provider_list_model(provider, &list, offered->name);
        if (model) {
            model->loaded = true;
            model->context_length = offered->context_length;
        }
    }
    provider_set_models(provider, &list);
    provider_assess(provider);
}

void gateway_set_lenders(Gateway *gateway, const gateway_Lender *lenders, size_t count)
{
    const Providers *table = &gateway->providers;
    for (size_t i = 0; i < table->count; i++)
        table->list[i]->is_retired |= table->list[i]->origin == PARTNER;
    for (size_t i = 0; i < count; i++)
        import_lender(gateway, &lenders[i]);
    for (size_t i = 0; i < table->count; i++)
        if (table->list[i]->origin == PARTNER && table->list[i]->is_retired)
            provider_retire(table->list[i]);
}

/* ---- lending ---- */

Client *partner_client(keys_Credential *credential)
{
    Client *client = client_new(credential);
    client->is_foreign = client->is_partner = true;
    return client;
}

dol_List_federation_protocol_OfferedModel
gateway_offer_models(dol_Context *ctx, const Gateway *gateway, keys_Credential *credential)
{
    uint32_t count;
    Listing *all =
        models_list(gateway, &(Client){.credential = credential, .is_foreign = true}, &count);
    dol_List_federation_protocol_OfferedModel offered = {
        .data = dol_alloc(ctx, (count + 1) * sizeof *offered.data)};
    for (uint32_t i = 0; i < count && offered.len < federation_protocol_MAX_OFFERED_MODELS; i++) {
        gateway_catalog_SharedModel model = model_describe(all[i].provider, all[i].model);
        if (gateway_catalog_is_valid_model(ctx, &model))
            offered.data[offered.len++] =
                (federation_protocol_OfferedModel){model.name, model.context_length};
    }
    free(all);
    return offered;
}

void gateway_set_partners(Gateway *gateway, gateway_Partners partners)
{
    gateway->partners = partners;
    node_bytestreams_serve(partners.streams, GATEWAY_SERVICE, inbound_accept_partner, gateway);
}

void gateway_drop_partners(Gateway *gateway)
{
    gateway_fail_requests(gateway);
    inbound_end(gateway);
    gateway_set_lenders(gateway, NULL, 0);
    providers_sweep(&gateway->providers);
    gateway->partners = (gateway_Partners){0};
}
