/* Implements the specifications' `extern effect` functions by forwarding them to the driver's
   core_Effects. libdol defers each effect until the DOL call that requested it has succeeded. */
#include "enr/core/inner.h"

#include <stdlib.h>

dol_String core_make_frame(dol_Context *ctx, const core_Channel *channel, dol_String from,
                           dol_String to, const void *message, uint8_t reader)
{
    const core_Packed packed = core_pack_for(ctx, channel->message_type, message, reader);
    const mesh_channel_Frame frame = {.from = {from},
                                      .to = {to},
                                      .channel = (uint8_t)channel->id,
                                      .format = packed.format,
                                      .priority = channel->priority(ctx, message),
                                      .payload = core_payload_of(packed)};
    return dol_pack(ctx, &mesh_channel_Frame_type, &frame);
}

/* A record is stored in its node's format, which may have optional additions that a peer lacks. */
static void repack_record(dol_Context *ctx, mesh_messages_MeshMessage *message, uint8_t reader)
{
    mesh_messages_Record *record = &message->as.Record;
    if (message->tag != mesh_messages_MeshMessage_Record || record->format <= reader ||
        !core_channel(record->channel))
        return;
    const dol_Type *type = core_channel(record->channel)->message_type;
    void *value = dol_alloc(ctx, type->size);
    /* A long list in the node's state is not contiguous. */
    const dol_List stored = {record->payload.data, record->payload.len, record->payload.cap};
    char *bytes = dol_alloc(ctx, stored.len);
    for (uint32_t i = 0; i < stored.len; i++)
        bytes[i] = *(const char *)dol_get(stored, i, 1);
    core_unpack(ctx, type, (core_Packed){{bytes, stored.len}, record->format}, SIZE_MAX, value);
    const core_Packed packed = core_pack_for(ctx, type, value, reader);
    record->format = packed.format;
    record->payload = core_payload_of(packed);
}

void core_send_message(core_Context *core, dol_Context *ctx, core_ChannelId id, enr_types_NodeId to,
                       void *message)
{
    const core_Node *node = core->current;
    uint8_t proof[CORE_PROOF_BYTES];
    if (core->effects.tamper)
        core->effects.tamper(node->user, id, message);
    if (id == CORE_CHANNEL_mesh)
        core_sign_updates(ctx, node, message);
    core_sign_message(ctx, node, id, message, proof);
    const mesh_formats_Formats *formats = &core_state(node)->mesh.formats;
    uint8_t reader = dol_string_equal(to.value, node->name)
                         ? formats->own
                         : mesh_formats_Formats_shared_with(ctx, formats, to);
    if (id == CORE_CHANNEL_mesh)
        repack_record(ctx, message, reader);
    core->effects.send(
        node->user, to.value,
        core_make_frame(ctx, core_channel(id), node->name, to.value, message, reader));
}

#define SEND(name, Message)                                                                      \
    static void name##_send(void *core, dol_Context *ctx, enr_types_NodeId to, const Message *m) \
    {                                                                                            \
        Message copy = *m;                                                                       \
        core_send_message(core, ctx, CORE_CHANNEL_##name, to, &copy);                            \
    }

SEND(mesh, mesh_messages_MeshMessage)
SEND(ledger, ledger_messages_LedgerMessage)
SEND(economy, economy_messages_EconomyMessage)

#define SUBSYSTEM(name, channel)                                                                   \
    SEND(name, name##_subsystem_Message)                                                           \
    static void name##_notify(void *user, dol_Context *ctx, const name##_subsystem_Action *action) \
    {                                                                                              \
        const core_Context *core = user;                                                           \
        (void)ctx;                                                                                 \
        if (core->effects.notify)                                                                  \
            core->effects.notify(core->current->user, CORE_CHANNEL_##name, action);                \
    }
#include "enr/core/subsystems.def"
#undef SUBSYSTEM

static void on_payment_result(void *user, dol_Context *ctx, uint64_t request,
                              const economy_calls_PaymentResult *result)
{
    const core_Context *core = user;
    (void)ctx;
    core->effects.ended(core->current->user, request, *result);
}

static void on_read_result(void *user, dol_Context *ctx, uint64_t request,
                           const ledger_queries_ReadResult *result)
{
    const core_Context *core = user;
    (void)ctx;
    if (core->effects.read)
        core->effects.read(core->current->user, request, result);
}

static void on_group_request(void *user, dol_Context *ctx,
                             const mesh_messages_GroupRequest *request)
{
    const core_Context *core = user;
    (void)ctx;
    core->effects.propose(core->current->user, request, (dol_String){NULL, 0});
}

static void on_propose(void *user, dol_Context *ctx, const ledger_messages_Batch *batch)
{
    static const mesh_messages_GroupRequest append = {.tag = mesh_messages_GroupRequest_Append};
    const core_Context *core = user;
    dol_String entry = core_encode_entry(ctx, core->current, batch);
    if (entry.len)
        core->effects.propose(core->current->user, &append, entry);
}

/* Effects must not call the core, so the event is queued until the current call has returned. */
static void on_publish(void *user, dol_Context *ctx, const mesh_membership_MemberEvent *event)
{
    core_Context *core = user;
    dol_String bytes = dol_pack(ctx, &mesh_membership_MemberEvent_type, event);
    core_Event *queued = malloc(sizeof *queued + bytes.len);
    if (!queued) {
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
        return;
    }
    queued->next = NULL;
    queued->len = bytes.len;
    memcpy(queued->bytes, bytes.data, bytes.len);
    *core->events_end = queued;
    core->events_end = &queued->next;
}

static void on_refuse_message(void *user, dol_Context *ctx)
{
    const core_Context *core = user;
    (void)ctx;
    core_refuse(core->current, &core->origin, mesh_channel_Refusal_Invalid);
}

/* Each module that declares effects has a table of host functions. */
struct core_Hosts {
    mesh_channel_host channel;
    mesh_messages_host mesh;
    ledger_messages_host ledger;
    ledger_queries_host queries;
    economy_messages_host economy;
    economy_calls_host calls;
    node_node_host node;
#define SUBSYSTEM(name, channel) name##_subsystem_host name##_subsystem;
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
};

#define BIND(table, module, ...)                              \
    (core->hosts->table = (module##_host){core, __VA_ARGS__}, \
     dol_context_set_host(core->ctx, module##_host_key, &core->hosts->table))

bool core_bind_effects(core_Context *core)
{
    core->hosts = malloc(sizeof *core->hosts);
    bool ok = core->hosts && BIND(channel, mesh_channel, .refuse_message = on_refuse_message) &&
              BIND(mesh, mesh_messages, .send = mesh_send, .request_group = on_group_request) &&
              BIND(ledger, ledger_messages, .send = ledger_send, .propose = on_propose) &&
              BIND(queries, ledger_queries, .notify_read = on_read_result) &&
              BIND(economy, economy_messages, .send = economy_send) &&
              BIND(calls, economy_calls, .notify = on_payment_result) &&
              BIND(node, node_node, .publish = on_publish);
#define SUBSYSTEM(name, channel) \
    ok = ok &&                   \
         BIND(name##_subsystem, name##_subsystem, .send = name##_send, .notify = name##_notify);
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
    return ok;
}
