/* The simulator's driver for API keys. There are no logs, so it has one key that every node knows,
   and only reports can block that key. */
#include "enr/dev/sim/inner.h"

#include <keys/subsystem.h>
#include <node/node.h>

static const char key[] = "000000000000000000000000000000aa";

void sim_use_key(sim_World *world, sim_Node *node, uint64_t tokens)
{
    const keys_subsystem_Call call = {.tag = keys_subsystem_Call_Count,
                                      .as.Count = {.key = dol_str(key), .tokens = tokens}};
    sim_call(world, node, CORE_CHANNEL_keys, &call);
}

typedef struct Signing {
    sim_Node *node;
    const keys_alerts_Alert *alert;
    uint8_t proof[CORE_PROOF_BYTES];
} Signing;

static void sign(dol_Context *ctx, void *data)
{
    Signing *signing = data;
    sim_sign(signing->node, CORE_PURPOSE_ALERT,
             core_signed_bytes(ctx, &keys_alerts_Alert_type, signing->alert), signing->proof);
}

void sim_report_key(sim_World *world, sim_Node *node)
{
    const keys_alerts_Alert alert = {.id = dol_str(node->name),
                                     .by = {dol_str(node->name)},
                                     .subject = dol_str(key),
                                     .is_report = true,
                                     .at = sim_wall_ms(world, node)};
    Signing signing = {.node = node, .alert = &alert};
    dol_Context *ctx = dol_context_new(NULL);
    if (ctx && dol_call(ctx, NULL, sign, &signing))
        sim_call(world, node, CORE_CHANNEL_keys,
                 &(keys_subsystem_Call){.tag = keys_subsystem_Call_Raise,
                                        .as.Raise = {alert, {signing.proof, CORE_PROOF_BYTES, 0}}});
    dol_context_free(ctx);
}

chaos_observation_KeyView sim_view_key(dol_Context *ctx, sim_World *world, const sim_Node *node)
{
    if (!sim_is_alive(node))
        return (chaos_observation_KeyView){0};
    const keys_subsystem_State *state = &core_state(node->mesh)->subsystems.keys;
    uint64_t wall_ms = sim_wall_ms(world, node);
    return (chaos_observation_KeyView){
        .tokens = keys_usage_Usage_used(ctx, &state->usage, wall_ms, dol_str(key), dol_str(""),
                                        keys_usage_Measure_Tokens),
        .is_blocked = keys_alerts_Alerts_live(ctx, &state->alerts, wall_ms).len != 0};
}
