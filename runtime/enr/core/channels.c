/* Wraps the generated functions of each layer and subsystem in the common core_Channel
   interface. */
#include "enr/core/channels.h"
#include "enr/core/inner.h"

#include <node/node.h>
#include <node/workload.h>

static node_node_Node *node_of(dol_Context *ctx)
{
    return dol_state(ctx);
}

/* ---- built-in layers ---- */

#define LAYER_MESSAGES(name)                                                             \
    static mesh_channel_Priority name##_priority(dol_Context *ctx, const void *message)  \
    {                                                                                    \
        return name##_messages_priority_of(ctx, message);                                \
    }                                                                                    \
    static void name##_on_message(dol_Context *ctx, uint64_t now, enr_types_NodeId from, \
                                  const void *message)                                   \
    {                                                                                    \
        node_node_Node_on_##name##_message(ctx, node_of(ctx), now, from, message);       \
    }

LAYER_MESSAGES(mesh)
LAYER_MESSAGES(ledger)
LAYER_MESSAGES(economy)

static void mesh_on_call(dol_Context *ctx, uint64_t now, const void *call)
{
    node_node_Node_on_mesh_call(ctx, node_of(ctx), now, call);
}

static void ledger_on_call(dol_Context *ctx, uint64_t now, const void *call)
{
    node_node_Node_on_ledger_call(ctx, node_of(ctx), now, call);
}

static void economy_on_call(dol_Context *ctx, uint64_t now, const void *call)
{
    node_node_Node_on_economy_call(ctx, node_of(ctx), now, call);
}

/* ---- subsystems: each gets its own state and a read-only pointer to the mesh ---- */

#define MESH ((const mesh_mesh_Mesh *)&node_of(ctx)->mesh)

/* Returns the subsystems' states, ready for an input. */
static node_subsystems_Subsystems *subsystems_at(dol_Context *ctx, uint64_t now)
{
    node_workload_share_budget(ctx, &node_of(ctx)->subsystems, now, MESH);
    return &node_of(ctx)->subsystems;
}

/* `message` is NULL if the subsystem has no record. */
static void set_record(dol_Context *ctx, uint64_t now, core_ChannelId id, const void *message)
{
    mesh_mesh_Mesh *mesh = &node_of(ctx)->mesh;
    if (!message && !mesh->records.own.len)
        return;
    const core_Packed packed =
        message ? core_pack_for(ctx, core_channel(id)->message_type, message, mesh->formats.own)
                : (core_Packed){0};
    mesh_records_Records_set(ctx, &mesh->records, now, (uint8_t)id, packed.format,
                             core_payload_of(packed));
}

#define STATE(name) (&subsystems_at(ctx, now)->name)
#define SUBSYSTEM(name, channel)                                                          \
    static mesh_channel_Priority name##_priority(dol_Context *ctx, const void *message)   \
    {                                                                                     \
        return name##_subsystem_priority_of(ctx, message);                                \
    }                                                                                     \
    static void name##_on_message(dol_Context *ctx, uint64_t now, enr_types_NodeId from,  \
                                  const void *message)                                    \
    {                                                                                     \
        name##_subsystem_State_on_message(ctx, STATE(name), now, from, message, MESH);    \
    }                                                                                     \
    static void name##_on_call(dol_Context *ctx, uint64_t now, const void *call)          \
    {                                                                                     \
        name##_subsystem_State_on_call(ctx, STATE(name), now, call, MESH);                \
    }                                                                                     \
    static void name##_on_member_event(dol_Context *ctx, uint64_t now,                    \
                                       const mesh_membership_MemberEvent *event)          \
    {                                                                                     \
        name##_subsystem_State_on_member_event(ctx, STATE(name), now, event, MESH);       \
    }                                                                                     \
    static void name##_on_time(dol_Context *ctx, uint64_t now)                            \
    {                                                                                     \
        name##_subsystem_State_on_time(ctx, STATE(name), now, MESH);                      \
    }                                                                                     \
    static dol_Option_UInt64 name##_next_deadline(dol_Context *ctx)                       \
    {                                                                                     \
        return name##_subsystem_State_next_deadline(ctx, &node_of(ctx)->subsystems.name); \
    }                                                                                     \
    static void name##_publish(dol_Context *ctx, uint64_t now)                            \
    {                                                                                     \
        const dol_Option_##name##_subsystem_Message record =                              \
            name##_subsystem_State_record(ctx, &node_of(ctx)->subsystems.name);           \
        set_record(ctx, now, CORE_CHANNEL_##name, record.some ? &record.value : NULL);    \
    }
#include "enr/core/subsystems.def"
#undef SUBSYSTEM

#define LAYER(layer, message)                                                         \
    .name = #layer, .id = CORE_CHANNEL_##layer,                                       \
    .message_type = &layer##_messages_##message##_type, .priority = layer##_priority, \
    .rules = layer##_messages_rules, .on_message = layer##_on_message

const core_Channel core_channels[CORE_CHANNELS] = {
    {LAYER(mesh, MeshMessage), .call_type = &mesh_messages_MeshCall_type, .on_call = mesh_on_call},
    {LAYER(ledger, LedgerMessage), .call_type = &ledger_queries_LedgerCall_type,
     .on_call = ledger_on_call},
    {LAYER(economy, EconomyMessage), .call_type = &economy_calls_EconomyCall_type,
     .on_call = economy_on_call},
#define SUBSYSTEM(subsystem, channel)                     \
    {.name = #subsystem,                                  \
     .id = CORE_CHANNEL_##subsystem,                      \
     .message_type = &subsystem##_subsystem_Message_type, \
     .call_type = &subsystem##_subsystem_Call_type,       \
     .rules = subsystem##_subsystem_rules,                \
     .priority = subsystem##_priority,                    \
     .on_message = subsystem##_on_message,                \
     .on_call = subsystem##_on_call,                      \
     .on_member_event = subsystem##_on_member_event,      \
     .on_time = subsystem##_on_time,                      \
     .next_deadline = subsystem##_next_deadline,          \
     .publish = subsystem##_publish},
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
};

/* Looks up a channel by number. The switch makes the compiler reject two channels with the same
 * number. */
const core_Channel *core_channel(unsigned number)
{
    switch (number) {
    case CORE_CHANNEL_mesh:
    case CORE_CHANNEL_ledger:
    case CORE_CHANNEL_economy: return &core_channels[number];
#define SUBSYSTEM(name, channel) \
    case channel:                \
        return &core_channels[CORE_LAYERS + CORE_SUBSYSTEM_##name];
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
    default: return NULL;
    }
}
