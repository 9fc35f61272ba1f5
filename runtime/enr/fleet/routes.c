/* The routes /v1/fleet of the node's API. */
#include "enr/fleet/inner.h"

#include "enr/keys/keys.h"

#include <fleet/changes.h>
#include <node/api.h>

/* An entry of the logs also has a kind and a clock. */
enum { MAX_DECLARATION_BYTES = TLOG_MAX_ENTRY_BYTES - 1000 };

/* A handler runs inside a call, so that it can use any DOL function. */
typedef struct Exchange {
    Fleet *fleet;
    http_Request *http;
    bool is_apply;
    fleet_desired_Declaration wanted;
} Exchange;

static void handle(void (*handler)(dol_Context *, void *), Exchange *exchange)
{
    fleet_refresh(exchange->fleet);
    if (!fleet_call(handler, exchange))
        http_fail(exchange->http, 500, "internal_error", "out of memory");
    fleet_refresh(exchange->fleet);
}

fleet_status_World fleet_members(dol_Context *ctx, const Fleet *fleet)
{
    const node_Peers *peers = &fleet->node->peers;
    fleet_status_World world = {.ids.data = dol_alloc(ctx, peers->count * sizeof(dol_String)),
                                .names.data = dol_alloc(ctx, peers->count * sizeof(dol_String))};
    for (size_t i = 0; i < peers->count; i++) {
        world.ids.data[world.ids.len++] = dol_str(peers->list[i]->id);
        world.names.data[world.names.len++] = dol_str(peers->list[i]->name);
    }
    return world;
}

static fleet_status_World observe_world(dol_Context *ctx, const Fleet *fleet)
{
    const node_Node *node = fleet->node;
    const node_node_Node *core = core_state(node->mesh);
    const fleet_subsystem_State *state = fleet_state(fleet);
    node_api_StatusResponse others = {0};
    node_subsystems_add_status(&node->subsystems, ctx, &others);
    fleet_status_World world = fleet_members(ctx, fleet);
    world.observed = fleet_subsystem_State_observed(ctx, state, node_now(node), &core->mesh);
    world.chains = state->plan.chains;
    world.controller = state->controller;
    world.services = scheduler_subsystem_State_status(ctx, &core->subsystems.scheduler).services;
    world.keys = others.api_keys.keys;
    world.spirits = others.spirits;
    world.partners = others.federation.partners;
    return world;
}

static void respond_with_status(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    const fleet_status_World world = observe_world(ctx, exchange->fleet);
    const fleet_status_FleetStatus status =
        fleet_status_fleet_status(ctx, &exchange->fleet->desired, &world);
    http_respond_json(exchange->http, 200, &fleet_status_FleetStatus_type, &status);
}

static void get_status(http_Request *http, void *fleet)
{
    handle(respond_with_status, &(Exchange){.fleet = fleet, .http = http});
}

/* The functions below respond with an error if they return false. */

static bool check_size(dol_Context *ctx, const fleet_desired_Declaration *wanted,
                       http_Request *http)
{
    size_t len = dol_json_write(ctx, &fleet_desired_Declaration_type, wanted).len;
    if (len > MAX_DECLARATION_BYTES)
        http_fail(http, 400, "invalid_declaration",
                  "the declaration has %zu bytes, but may have %d; divide it among managers", len,
                  MAX_DECLARATION_BYTES);
    return len <= MAX_DECLARATION_BYTES;
}

static bool check_effect(dol_Context *ctx, const Fleet *fleet,
                         const fleet_desired_Declaration *wanted, http_Request *http)
{
    dol_Context *memory = core_new_memory();
    fleet_desired_Desired after;
    host_registry_evaluate(&fleet->entries, memory, &after);
    bool has_effect = fleet_desired_Desired_contains(ctx, &after, wanted);
    dol_context_free(memory);
    if (!has_effect)
        host_registry_fail_overridden(http);
    return has_effect;
}

static bool record(dol_Context *ctx, Fleet *fleet, const fleet_desired_Declaration *wanted,
                   http_Request *http)
{
    for (uint32_t i = 0; i < wanted->models.len; i++) {
        const fleet_model_DeclaredModel *model = NODE_ITEM(wanted->models, i);
        files_Info file;
        if (!fleet_find_file(fleet, model->file, &file)) {
            http_fail(http, 400, "invalid_declaration",
                      "the network does not have the file of the model %.*s; see 'enr file add'",
                      FLEET_STRING(model->name));
            return false;
        }
    }
    if (fleet_desired_Desired_contains(ctx, &fleet->desired, wanted))
        return true;
    if (!host_registry_append(&fleet->entries, wanted, http) ||
        !check_effect(ctx, fleet, wanted, http))
        return false;
    node_log_event(fleet->node, LOG_LEVEL_INFO, "fleet.applied",
                   "The manager %.*s has changed the desired state.",
                   FLEET_STRING(wanted->manager));
    return true;
}

static void change(dol_Context *ctx, void *data)
{
    const Exchange *exchange = data;
    Fleet *fleet = exchange->fleet;
    const fleet_status_World world = observe_world(ctx, fleet);
    const fleet_desired_Declaration wanted =
        fleet_desired_Desired_resolved(ctx, &fleet->desired, &exchange->wanted);
    const dol_Result_fleet_changes_FleetChanges_String changes =
        fleet_changes_preview(ctx, node_wall_ms(fleet->node), &fleet->desired, &world, &wanted);
    if (!changes.ok)
        http_fail(exchange->http, 400, "invalid_declaration", "%.*s",
                  FLEET_STRING(changes.as.error));
    else if (check_size(ctx, &wanted, exchange->http) &&
             (!exchange->is_apply || record(ctx, fleet, &wanted, exchange->http)))
        http_respond_json(exchange->http, 200, &fleet_changes_FleetChanges_type, &changes.as.value);
}

static void handle_declaration(Exchange exchange)
{
    dol_Context *memory = core_new_memory();
    if (keys_read_body(exchange.http, memory, &fleet_desired_Declaration_type, &exchange.wanted))
        handle(change, &exchange);
    dol_context_free(memory);
}

static void post_plan(http_Request *http, void *fleet)
{
    handle_declaration((Exchange){.fleet = fleet, .http = http});
}

static void post_apply(http_Request *http, void *user)
{
    Fleet *fleet = user;
    if (host_registry_check_admin(&fleet->entries, http))
        handle_declaration((Exchange){.fleet = fleet, .http = http, .is_apply = true});
}

void fleet_add_routes(Fleet *fleet)
{
    static const http_Route routes[] = {{"GET", "/v1/fleet", true, get_status},
                                        {"POST", "/v1/fleet/plan", true, post_plan},
                                        {"POST", "/v1/fleet/apply", true, post_apply}};
    http_add_routes(node_api_server(fleet->node), routes, DOL_COUNT(routes), fleet);
    node_api_add_page_route(fleet->node, &routes[0], fleet);
}
