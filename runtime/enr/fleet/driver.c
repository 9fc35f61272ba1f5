/* The fleet as a subsystem of the node: the desired state, the timers and the log events. */
#include "enr/fleet/inner.h"

#include <fleet/changes.h>
#include <node/node.h>
#include <scheduler/subsystem.h>

const fleet_subsystem_State *fleet_state(const Fleet *fleet)
{
    return &core_state(fleet->node->mesh)->subsystems.fleet;
}

bool fleet_call(void (*body)(dol_Context *, void *), void *data)
{
    dol_Context *memory = core_new_memory();
    bool ok = dol_call(memory, NULL, body, data);
    dol_context_free(memory);
    return ok;
}

/* ---- the desired state ---- */

static void evaluate(dol_Context *ctx, dol_List_keys_authority_Origin origins, dol_List statements,
                     void *desired)
{
    *(fleet_desired_Desired *)desired = fleet_desired_evaluate(
        ctx, origins, (dol_List_fleet_desired_Declaration){statements.data, statements.len, 0});
}

/* A service that is not declared has the replicas of enr.toml. */
static void scale_services(dol_Context *ctx, Fleet *fleet)
{
    node_Node *node = fleet->node;
    for (uint32_t i = 0; i < fleet->settings->services.len; i++) {
        const scheduler_config_ServiceConfig
            *own = NODE_ITEM(fleet->settings->services, i),
            *current = NODE_ITEM(core_state(node->mesh)->subsystems.scheduler.services, i);
        dol_Option_UInt64 declared =
            fleet_desired_Desired_replicas_of(ctx, &fleet->desired, own->name);
        const scheduler_subsystem_Call call = {
            .tag = scheduler_subsystem_Call_Scale,
            .as.Scale = {own->name, declared.some ? declared.value : own->replicas}};
        if (call.as.Scale.replicas != current->replicas)
            node_submit(node, CORE_CHANNEL_scheduler, &call);
    }
}

static void declare(dol_Context *ctx, void *data)
{
    Fleet *fleet = data;
    const fleet_subsystem_Call call = {.tag = fleet_subsystem_Call_Declare,
                                       .as.Declare =
                                           fleet_desired_Desired_models(ctx, &fleet->desired)};
    if (call.as.Declare.len || fleet_state(fleet)->models.len)
        node_submit(fleet->node, CORE_CHANNEL_fleet, &call);
    scale_services(ctx, fleet);
}

void fleet_refresh(Fleet *fleet)
{
    if (host_registry_refresh(&fleet->entries))
        fleet_call(declare, fleet);
}

/* ---- actions ---- */

typedef struct Decision {
    Fleet *fleet;
    const fleet_subsystem_Action *action;
} Decision;

static void log_decision(dol_Context *ctx, void *data)
{
    const Decision *decision = data;
    const fleet_subsystem_Action *action = decision->action;
    node_Node *node = decision->fleet->node;
    bool is_placed = action->tag == fleet_subsystem_Action_Placed;
    const fleet_chain_Chain *chain = is_placed ? &action->as.Placed : &action->as.Withdrawn;
    const fleet_status_World world = fleet_members(ctx, decision->fleet);
    dol_String where = fleet_changes_describe(ctx, &world, chain);
    if (is_placed)
        node_log_event(node, LOG_LEVEL_INFO, "fleet.placed", "Placed the model %.*s: %.*s.",
                       FLEET_STRING(chain->model), FLEET_STRING(where));
    else
        node_log_event(node, LOG_LEVEL_INFO, "fleet.withdrawn",
                       "Withdrew a copy of the model %.*s: %.*s.", FLEET_STRING(chain->model),
                       FLEET_STRING(where));
}

static void on_wake(uv_timer_t *timer)
{
    fleet_run_chains(timer->data);
}

static void on_action(void *state, const void *value)
{
    Fleet *fleet = state;
    const fleet_subsystem_Action *action = value;
    if (action->tag == fleet_subsystem_Action_Changed)
        uv_timer_start(&fleet->waker, on_wake, 0, 0);
    else
        fleet_call(log_decision, &(Decision){fleet, action});
}

/* ---- the driver ---- */

static void every_second(void *state)
{
    Fleet *fleet = state;
    fleet_refresh(fleet);
    if (fleet_state(fleet)->chains.len) /* a file may have arrived */
        fleet_run_chains(fleet);
    inference_every_second(fleet->inference);
    fleet_observe(fleet);
}

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    inference_Inference *inference = inference_new(node, settings);
    if (!inference)
        return NULL;
    Fleet *fleet = node_alloc(1, sizeof *fleet);
    *fleet = (Fleet){.node = node,
                     .settings = settings,
                     .files = node_subsystem_state(&node->subsystems, CORE_CHANNEL_files),
                     .inference = inference,
                     .entries = {.node = node,
                                 .kind = "fleet",
                                 .type = &fleet_desired_Declaration_type,
                                 .evaluate = evaluate,
                                 .registry = &fleet->desired}};
    randombytes_buf(&fleet->seed, sizeof fleet->seed);
    uv_timer_init(&node->loop, &fleet->waker);
    fleet->waker.data = fleet;
    host_registry_begin(&fleet->entries);
    fleet_call(declare, fleet);
    fleet_add_routes(fleet);
    return fleet;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void stop(void *state)
{
    Fleet *fleet = state;
    hardware_cancel(fleet->detection);
    inference_free(fleet->inference);
    host_registry_end(&fleet->entries);
    uv_close((uv_handle_t *)&fleet->waker, on_closed);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    const fleet_subsystem_State *fleet = fleet_state(state);
    http_metric(metrics, HTTP_GAUGE, "enr_fleet_models", "Declared models.", fleet->models.len);
    http_metric(metrics, HTTP_GAUGE, "enr_fleet_chains", "Placed copies of models.",
                fleet->chains.len);
}

const node_Driver fleet_driver = {.start = start,
                                  .stop = stop,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics};
