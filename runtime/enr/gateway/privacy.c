/* Which machines may see a prompt, and who may control their engines. */
#include "enr/gateway/inner.h"

#include <gateway/sharing.h>

/* A member must not pass for a configured provider by taking its name. */
static const char *name_of(const Provider *provider, const node_Peer *machine)
{
    const dol_List_gateway_config_ProviderConfig *configured =
        &provider->gateway->config->providers;
    for (uint32_t i = 0; provider->origin == ANNOUNCED && i < configured->len; i++)
        if (dol_string_equal(configured->data[i].name, dol_str(machine->name)))
            return machine->id;
    return machine->name;
}

const char *privacy_machine(const Provider *provider, size_t index, const node_Peer **machine)
{
    if (index > provider->worker_count)
        return NULL;
    *machine = index                         ? provider->workers[index - 1]
               : provider->origin == PARTNER ? NULL
               : provider->peer              ? provider->peer
               : provider->loopback_port && provider->kind != gateway_config_ProviderKind_Cloud
                   ? node_self(provider->gateway->host->peers)
                   : NULL;
    return *machine ? name_of(provider, *machine) : index ? "unknown" : provider->name;
}

/* A limit on one name of a model holds for all its aliases. */
static bool is_barred(const Gateway *gateway, const node_Peer *machine, dol_String model)
{
    dol_List_String names = {&model, 1, 0};
    if (gateway->config->aliases.len && host_rules(gateway->host)->models.len &&
        !gateway_sharing_all_names_try(gateway_scratch(gateway), gateway->config, model, &names))
        return true;
    for (uint32_t i = 0; i < names.len; i++)
        if (host_is_barred(gateway->host, machine, names.data[i]))
            return true;
    return false;
}

/* The owner has chosen a configured provider, so its machine needs no right to serve. */
static const char *objection_to(const Provider *provider, const node_Peer *machine,
                                dol_String model)
{
    const Host *host = provider->gateway->host;
    if (provider->origin != CONFIGURED && provider->origin != PARTNER &&
        machine != node_self(host->peers) && !(machine && host_may_serve(host, machine)))
        return "may not serve models";
    return is_barred(provider->gateway, machine, model) ? "may not receive prompts for this model"
                                                        : NULL;
}

bool privacy_allows(const Provider *provider, const char *model, char why[KEYS_ERROR_BYTES])
{
    const node_Peer *machine;
    const char *name;
    for (size_t i = 0; (name = privacy_machine(provider, i, &machine)); i++) {
        const char *objection = objection_to(provider, machine, dol_str(model));
        if (objection && why)
            node_format(why, KEYS_ERROR_BYTES, "%s %s; see 'enr admin access list'", name,
                        objection);
        if (objection)
            return false;
    }
    return true;
}

/* A provider that is down since the start still has its models. Until its first health check, it
   might have any. */
static bool claims(const Provider *provider, const Request *request)
{
    bool has_listed = true;
    if (provider->has_list)
        return provider_match_name(provider, request) != NULL;
    gateway_history_History_has_listed_try(gateway_scratch(provider->gateway),
                                           &provider->gateway->history, dol_str(provider->name),
                                           dol_str(request->model), &has_listed);
    return has_listed || !provider->known;
}

bool privacy_is_reserved(const Request *request)
{
    const Providers *table = &request->gateway->providers;
    for (size_t i = 0; i < table->count; i++) {
        const Provider *provider = table->list[i];
        if (provider->origin == CONFIGURED && !provider->is_retired && !provider->allows_members &&
            claims(provider, request))
            return true;
    }
    return false;
}

/* A user of this machine could also ask its engines directly. */
bool privacy_may_control(const Request *request, const Provider *provider)
{
    if (provider->kind == gateway_config_ProviderKind_Cloud)
        return true;
    if (request->sender)
        return request->sender->rights & NODE_RIGHT_ADMIN;
    return !request->client && (provider->loopback_port || request->is_from_owner);
}

static bool has_name(const node_Bytes *list, const char *name)
{
    for (size_t at = 0, len; at < list->len; at += len + strlen(", ")) {
        const char *start = (const char *)list->data + at,
                   *comma = memchr(start, ',', list->len - at);
        len = comma ? (size_t)(comma - start) : list->len - at;
        if (len == strlen(name) && !memcmp(start, name, len))
            return true;
    }
    return false;
}

void privacy_note_machines(Request *request, const Provider *provider)
{
    const node_Peer *machine;
    const char *name;
    for (size_t i = 0; (name = privacy_machine(provider, i, &machine)); i++)
        if (!has_name(&request->machines, name))
            node_appendf(&request->machines, "%s%s", request->machines.len ? ", " : "", name);
}
