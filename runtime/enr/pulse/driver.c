/* Tells the pulse about this machine, and publishes the result. See docs/enr/design/pulse.md. */
#include "enr/core/json.h"
#include "enr/node/audit.h"

#include <node/api.h>

#include <stdlib.h>

enum { REPORT_INTERVAL_S = 5 };

typedef struct Pulse {
    node_Node *node;
    dol_Context *scratch;
    uint64_t seed;
} Pulse;

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    Pulse *pulse = node_alloc(1, sizeof *pulse);
    (void)settings;
    *pulse = (Pulse){.node = node, .scratch = core_new_memory()};
    randombytes_buf(&pulse->seed, sizeof pulse->seed);
    return pulse;
}

static void stop(void *state)
{
    Pulse *pulse = state;
    dol_context_free(pulse->scratch);
    free(pulse);
}

static uint64_t thousandths(double fraction)
{
    return (uint64_t)(fraction * (double)pulse_health_FULL);
}

static void every_second(void *state)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->node->mesh);
    const enr_core_ResourceGradient *own = &core->economy.gradients.own;
    const pulse_subsystem_Call call = {.cpu_free = thousandths(own->cpu_available),
                                       .memory_free = thousandths(own->memory_available),
                                       .storage_free = thousandths(own->storage_available),
                                       .seed = pulse->seed};
    if (!core->subsystems.pulse.machine.some || pulse->node->seconds % REPORT_INTERVAL_S == 1)
        node_submit(pulse->node, CORE_CHANNEL_pulse, &call);
}

static void on_action(void *state, const void *action)
{
    const Pulse *pulse = state;
    dol_String id = ((const pulse_subsystem_Action *)action)->liar.value;
    const node_Peer *liar = node_peer_by_id(&pulse->node->peers, id.data, id.len);
    node_audit_refusal(pulse->node, "pulse_report", liar ? liar->id : NULL);
}

/* ---- status ---- */

static void add_status(void *state, dol_Context *ctx, node_api_StatusResponse *response)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->node->mesh);
    response->pulse.some = true;
    response->pulse.value = pulse_subsystem_State_pulse(ctx, &core->subsystems.pulse, &core->mesh);
}

static void write_metrics(void *state, http_Metrics *metrics)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->node->mesh);
    pulse_health_Pulse reading = {0};
    pulse_subsystem_State_pulse_try(pulse->scratch, &core->subsystems.pulse, &core->mesh, &reading);
    dol_context_reset(pulse->scratch);
    http_metric(metrics, HTTP_GAUGE, "enr_pulse_reports",
                "Reports on which this node's pulse is based.", (double)reading.reports);
    http_metric_family(metrics, HTTP_GAUGE, "enr_pulse_ratio",
                       "Medians of the members' reports, from 0 to 1.");
    if (!reading.median.some)
        return;
    const pulse_health_Medians *median = &reading.median.value;
    http_metric_sample(metrics, "measure", dol_str("health"), median->health);
    http_metric_sample(metrics, "measure", dol_str("reachable"), median->reachable);
    http_metric_sample(metrics, "measure", dol_str("cpu_free"), median->cpu_free);
    http_metric_sample(metrics, "measure", dol_str("memory_free"), median->memory_free);
    http_metric_sample(metrics, "measure", dol_str("storage_free"), median->storage_free);
}

const node_Driver pulse_driver = {.start = start,
                                  .stop = stop,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics,
                                  .add_status = add_status};
