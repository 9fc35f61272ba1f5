/* Tells the pulse about this machine, and publishes the result.
   See docs/enr/design/membership.md#the-pulse. */
#include "enr/host/driver.h"

#include <node/api.h>

enum { REPORT_INTERVAL_S = 5 };

typedef struct Pulse {
    Host *host;
    uint64_t seed;
} Pulse;

static bool start(void *state, Host *host)
{
    Pulse *pulse = state;
    pulse->host = host;
    randombytes_buf(&pulse->seed, sizeof pulse->seed);
    return true;
}

static uint64_t thousandths(double fraction)
{
    return (uint64_t)(fraction * (double)pulse_health_FULL);
}

static void every_second(void *state, dol_Context *ctx)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->host->core);
    const enr_core_ResourceGradient *own = &core->economy.gradients.own;
    (void)ctx;
    const pulse_subsystem_Call call = {.cpu_free = thousandths(own->cpu_available),
                                       .memory_free = thousandths(own->memory_available),
                                       .storage_free = thousandths(own->storage_available),
                                       .seed = pulse->seed};
    if (!core->subsystems.pulse.machine.some || pulse->host->seconds % REPORT_INTERVAL_S == 1)
        host_submit(pulse->host, CORE_CHANNEL_pulse, &call);
}

static void on_action(void *state, dol_Context *ctx, const void *action)
{
    const Pulse *pulse = state;
    (void)ctx;
    dol_String id = ((const pulse_subsystem_Action *)action)->liar.value;
    const node_Peer *liar = node_peer_by_id(pulse->host->peers, id.data, id.len);
    host_audit_refusal(pulse->host, "pulse_report", liar ? liar->id : NULL);
}

/* ---- status ---- */

static void add_status(void *state, dol_Context *ctx, node_api_StatusResponse *response)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->host->core);
    response->pulse.some = true;
    response->pulse.value = pulse_subsystem_State_pulse(ctx, &core->subsystems.pulse, &core->mesh);
}

static void write_metrics(void *state, dol_Context *ctx, http_Metrics *metrics)
{
    const Pulse *pulse = state;
    const node_node_Node *core = core_state(pulse->host->core);
    pulse_health_Pulse reading =
        pulse_subsystem_State_pulse(ctx, &core->subsystems.pulse, &core->mesh);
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

/* The samples are only in memory. */
const host_Storage pulse_storage = {0};

const host_Driver pulse_driver = {.state_size = sizeof(Pulse),
                                  .start = start,
                                  .on_action = on_action,
                                  .every_second = every_second,
                                  .write_metrics = write_metrics,
                                  .add_status = add_status};
