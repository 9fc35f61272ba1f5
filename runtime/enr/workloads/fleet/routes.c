/* The routes /v1/fleet of the node's API. */
#include "enr/workloads/fleet/inner.h"

#include <fleet/changes.h>
#include <node/api.h>

/* An entry of the logs also has a kind and a clock. */
enum { MAX_DECLARATION_BYTES = TLOG_MAX_ENTRY_BYTES - 1000 };

fleet_status_World fleet_members(dol_Context *ctx, const Fleet *fleet)
{
    const node_Peers *peers = fleet->host->peers;
    fleet_status_World world = {.ids.data = dol_alloc(ctx, peers->count * sizeof(dol_String)),
                                .names.data = dol_alloc(ctx, peers->count * sizeof(dol_String))};
    for (size_t i = 0; i < peers->count; i++) {
        world.ids.data[world.ids.len++] = dol_str(peers->list[i]->id);
        world.names.data[world.names.len++] = dol_str(peers->list[i]->name);
    }
    return world;
}

fleet_status_World fleet_world(dol_Context *ctx, const Fleet *fleet)
{
    const Host *host = fleet->host;
    const node_node_Node *core = core_state(host->core);
    const fleet_subsystem_State *state = fleet_state(fleet);
    node_api_StatusResponse others = {0};
    host_add_status(host, ctx, &others);
    fleet_status_World world = fleet_members(ctx, fleet);
    world.observed = fleet_subsystem_State_observed(ctx, state, host_now(host), &core->mesh);
    world.chains = state->plan.chains;
    world.demand = state->plan.demand;
    world.models = state->models;
    world.controller = state->controller;
    world.services = scheduler_subsystem_State_status(ctx, &core->subsystems.scheduler).services;
    world.keys = others.api_keys.keys;
    world.spirits = others.spirits;
    world.partners = others.federation.partners;
    return world;
}

static void get_status(void *state, const host_Request *request)
{
    Fleet *fleet = state;
    fleet_refresh(request->ctx, fleet);
    const fleet_status_World world = fleet_world(request->ctx, fleet);
    const fleet_status_FleetStatus status =
        fleet_status_fleet_status(request->ctx, &fleet->desired, &world);
    http_respond_json(request->http, 200, &fleet_status_FleetStatus_type, &status);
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

static bool has_files(dol_Context *ctx, const Fleet *fleet, const fleet_model_DeclaredModel *model)
{
    dol_List_String hashes = fleet_model_DeclaredModel_files(ctx, model);
    files_Info file;
    for (uint32_t i = 0; i < hashes.len; i++)
        if (!files_find_hash(ctx, fleet->files, *(const dol_String *)NODE_ITEM(hashes, i), &file))
            return false;
    return model->file.len != 0;
}

static bool record(dol_Context *ctx, Fleet *fleet, const fleet_desired_Declaration *wanted,
                   http_Request *http)
{
    for (uint32_t i = 0; i < wanted->models.len; i++) {
        const fleet_model_DeclaredModel *model = NODE_ITEM(wanted->models, i);
        if (!has_files(ctx, fleet, model)) {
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
    host_log_event(fleet->host, LOG_LEVEL_INFO, "fleet.applied",
                   "The manager %.*s has changed the desired state.",
                   FLEET_STRING(wanted->manager));
    return true;
}

static bool has_only_models(dol_Context *ctx, const fleet_desired_Declaration *declaration)
{
    return fleet_desired_Declaration_resources(ctx, declaration).len == declaration->models.len;
}

/* A session may do what `enr run` does. In particular, it can neither start nor stop a service. */
static bool check_page_limits(dol_Context *ctx, const Fleet *fleet,
                              const fleet_desired_Declaration *wanted, http_Request *http)
{
    static const char prefix[] = "run-";
    const fleet_desired_Declaration before =
        fleet_desired_Desired_of(ctx, &fleet->desired, wanted->manager);
    bool is_allowed = wanted->manager.len > strlen(prefix) &&
                      !memcmp(wanted->manager.data, prefix, strlen(prefix)) &&
                      wanted->models.len <= 1 && has_only_models(ctx, wanted) &&
                      has_only_models(ctx, &before);
    if (!is_allowed)
        http_fail(http, 403, "not_permitted",
                  "the status page can only start or stop one model; use 'enr apply'");
    return is_allowed;
}

/* A browser cannot read the model's file, so the node does. */
static bool read_shape(dol_Context *ctx, const Fleet *fleet, fleet_model_DeclaredModel *model,
                       http_Request *http)
{
    char error[INFERENCE_MESSAGE_BYTES] = "this node has no copy of its file; use 'enr run'";
    files_Info info;
    bool ok = files_find_hash(ctx, fleet->files, model->file, &info) && *info.path &&
              inference_read_shape(info.path, info.size, &model->shape, error);
    if (!ok)
        http_fail(http, 400, "invalid_declaration", "cannot start %.*s: %s",
                  FLEET_STRING(model->name), error);
    return ok;
}

static bool accept_from_page(Fleet *fleet, const host_Request *request)
{
    const fleet_desired_Declaration *wanted = request->body;
    fleet_refresh(request->ctx, fleet);
    return check_page_limits(request->ctx, fleet, wanted, request->http) &&
           (!wanted->models.len ||
            read_shape(request->ctx, fleet, wanted->models.data, request->http));
}

static void change(Fleet *fleet, const host_Request *request, bool is_apply)
{
    dol_Context *ctx = request->ctx;
    fleet_refresh(ctx, fleet);
    const fleet_status_World world = fleet_world(ctx, fleet);
    const fleet_desired_Declaration wanted =
        fleet_desired_Desired_resolved(ctx, &fleet->desired, request->body);
    const dol_Result_fleet_changes_FleetChanges_String changes =
        fleet_changes_preview(ctx, host_wall_ms(fleet->host), &fleet->desired, &world, &wanted);
    if (!changes.ok)
        http_fail(request->http, 400, "invalid_declaration", "%.*s",
                  FLEET_STRING(changes.as.error));
    else if (check_size(ctx, &wanted, request->http) &&
             (!is_apply || record(ctx, fleet, &wanted, request->http)))
        http_respond_json(request->http, 200, &fleet_changes_FleetChanges_type, &changes.as.value);
    fleet_refresh(ctx, fleet);
    fleet_exchange_demand(ctx, fleet); /* the first request may follow at once */
}

static void post_plan(void *fleet, const host_Request *request)
{
    change(fleet, request, false);
}

static void post_apply(void *fleet, const host_Request *request)
{
    if (!request->is_from_page || accept_from_page(fleet, request))
        change(fleet, request, true);
}

static void post_load(void *state, const host_Request *request)
{
    const Fleet *fleet = state;
    if (gateway_want_model(fleet->gateway, host_parameter(request, "model").data))
        get_status(state, request);
    else
        http_fail(request->http, 404, "unknown_model",
                  "the fleet cannot load that model; see 'enr status fleet'");
}

const host_Route fleet_routes[] = {
    {"POST", "/v1/fleet/load", .handle = post_load},
    {"GET", "/v1/fleet", .handle = get_status, .is_on_page = true},
    {"POST", "/v1/fleet/plan", .handle = post_plan, .body_type = &fleet_desired_Declaration_type},
    {"POST", "/v1/fleet/apply", .handle = post_apply, .needs_admin = true,
     .body_type = &fleet_desired_Declaration_type, .is_on_page = true},
    {0}};
