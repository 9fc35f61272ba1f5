#include "enr/core/upgrade.h"

#include "enr/core/inner.h"

#include <assert.h>

uint8_t core_own_format(const core_Node *node)
{
    return core_state(node)->mesh.formats.own;
}

uint8_t core_ledger_format(const core_Node *node)
{
    const node_node_Node *state = core_state(node);
    return state->ledger.replica.some ? state->ledger.replica.value.machine.ledger.format : 0;
}

uint8_t core_missing_format(const core_Node *node)
{
    return node->missing_format;
}

static void require_format(dol_Context *ctx, core_Node *node, uint8_t format)
{
    if (format <= core_own_format(node))
        return;
    node->missing_format = format;
    dol_trap_text(ctx, DOL_TRAP_INPUT, "", dol_str("the ledger's format is too new for this node"));
}

const ledger_messages_Batch *core_read_entry(dol_Context *ctx, core_Node *node, dol_String entry)
{
    require_format(ctx, node, core_format_of(entry));
    const ledger_messages_Batch *batch = core_entries_read(node->core->entries, ctx, entry);
    if (batch->upgrade.some)
        require_format(ctx, node, batch->upgrade.value);
    return batch;
}

void core_read_snapshot(dol_Context *ctx, core_Node *node, dol_String snapshot,
                        ledger_replica_LedgerReplica *replica)
{
    require_format(ctx, node, core_format_of(snapshot));
    core_decode(ctx, &ledger_replica_LedgerReplica_type, snapshot, replica);
    require_format(ctx, node, replica->machine.ledger.format);
}

typedef struct Reading {
    core_Node *node;
    dol_String entry;
} Reading;

static void read_entry(dol_Context *ctx, void *data)
{
    const Reading *reading = data;
    core_read_entry(ctx, reading->node, reading->entry);
}

bool core_is_entry_too_new(core_Node *node, dol_String entry)
{
    assert(!node->core->current && "effects must not call the core");
    node->missing_format = 0;
    dol_context_reset(node->core->ctx);
    dol_call(node->core->ctx, NULL, read_entry, &(Reading){node, entry});
    return node->missing_format != 0;
}

dol_String core_encode_entry(dol_Context *ctx, const core_Node *node,
                             const ledger_messages_Batch *batch)
{
    const uint8_t format = core_ledger_format(node) ? core_ledger_format(node) : MESH_FORMAT;
    dol_String entry = core_encode_for(ctx, &ledger_messages_Batch_type, batch, format);
    if (core_format_of(entry) <= format)
        return entry;
    const dol_List requests = {batch->requests.data, batch->requests.len, batch->requests.cap};
    ledger_messages_Batch kept = *batch;
    kept.requests = (dol_List_ledger_messages_LedgerRequest){
        dol_alloc(ctx, (requests.len + 1) * sizeof *kept.requests.data), 0, 0};
    for (uint32_t i = 0; i < requests.len; i++) {
        const ledger_messages_LedgerRequest *request = dol_get(requests, i, sizeof *request);
        if (core_pack_for(ctx, &ledger_messages_LedgerRequest_type, request, format).format <=
            format)
            kept.requests.data[kept.requests.len++] = *request;
    }
    entry = core_encode_for(ctx, &ledger_messages_Batch_type, &kept, format);
    return core_format_of(entry) <= format ? entry : (dol_String){NULL, 0};
}
