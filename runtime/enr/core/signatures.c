/* Signatures on the parts of messages that a third node must be able to verify: ledger requests,
   attestations of transfers, gradient reports and aggregates. */
#include "enr/core/inner.h"

#include <assert.h>

/* Returns the signature field of a message, or NULL if messages of this kind are not signed. */
static dol_List_UInt8 *proof_in(core_ChannelId channel, void *message)
{
    if (channel == CORE_CHANNEL_ledger) {
        ledger_messages_LedgerMessage *m = message;
        switch (m->tag) {
        case ledger_messages_LedgerMessage_Request: return &m->as.Request.request.proof;
        case ledger_messages_LedgerMessage_Transfer: return &m->as.Transfer.proof;
        case ledger_messages_LedgerMessage_Handoff: return &m->as.Handoff.proof;
        default: return NULL;
        }
    }
    if (channel == CORE_CHANNEL_economy) {
        economy_messages_EconomyMessage *m = message;
        switch (m->tag) {
        case economy_messages_EconomyMessage_Report: return &m->as.Report.proof;
        case economy_messages_EconomyMessage_Aggregate: return &m->as.Aggregate.proof;
        default: return NULL;
        }
    }
    return NULL;
}

/* Returns the bytes to sign: the channel number, followed by the message with an empty signature
   field. The channel number prevents a signature from being reused on another channel. */
static dol_String signed_bytes(dol_Context *ctx, core_ChannelId channel, void *message)
{
    dol_List_UInt8 *field = proof_in(channel, message);
    assert(field);
    const dol_List_UInt8 proof = *field;
    *field = (dol_List_UInt8){0};
    dol_String packed = dol_pack(ctx, core_channel(channel)->message_type, message);
    *field = proof;
    char *bytes = dol_alloc(ctx, packed.len + 1);
    bytes[0] = (char)channel;
    memcpy(bytes + 1, packed.data, packed.len);
    return (dol_String){bytes, packed.len + 1};
}

void core_sign_message(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                       void *message, uint8_t proof[CORE_PROOF_BYTES])
{
    const core_Effects *effects = &node->core->effects;
    dol_List_UInt8 *field = proof_in(channel, message);
    if (!field)
        return;
    memset(proof, 0, CORE_PROOF_BYTES);
    if (effects->sign)
        effects->sign(node->user, signed_bytes(ctx, channel, message), proof);
    *field = (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
}

static bool verify(dol_Context *ctx, const core_Node *node, dol_String signer,
                   core_ChannelId channel, void *message)
{
    const core_Effects *effects = &node->core->effects;
    const dol_List_UInt8 *proof = proof_in(channel, message);
    return !effects->verify ||
           (proof->len == CORE_PROOF_BYTES &&
            effects->verify(node->user, signer, signed_bytes(ctx, channel, message), proof->data));
}

static bool is_aggregate_signed(dol_Context *ctx, const core_Node *node,
                                const economy_messages_GradientAggregate *aggregate)
{
    economy_messages_EconomyMessage message = {.tag = economy_messages_EconomyMessage_Aggregate,
                                               .as.Aggregate = *aggregate};
    return verify(ctx, node, aggregate->nexus.value, CORE_CHANNEL_economy, &message);
}

static bool is_report_signed(dol_Context *ctx, const core_Node *node,
                             const enr_nexus_LeafGradientReport *report)
{
    economy_messages_EconomyMessage message = {.tag = economy_messages_EconomyMessage_Report,
                                               .as.Report = *report};
    return verify(ctx, node, report->node.value, CORE_CHANNEL_economy, &message);
}

static bool is_economy_message_signed(dol_Context *ctx, const core_Node *node,
                                      const economy_messages_EconomyMessage *message)
{
    if (message->tag == economy_messages_EconomyMessage_Report)
        return is_report_signed(ctx, node, &message->as.Report);
    if (message->tag == economy_messages_EconomyMessage_Aggregate)
        return is_aggregate_signed(ctx, node, &message->as.Aggregate);
    if (message->tag != economy_messages_EconomyMessage_Fraud)
        return true;
    const economy_messages_FraudProof *fraud = &message->as.Fraud;
    bool valid = is_aggregate_signed(ctx, node, &fraud->claim);
    for (uint32_t i = 0; i < fraud->reports.len && valid; i++)
        valid = is_report_signed(ctx, node, &fraud->reports.data[i]);
    return valid;
}

bool core_is_message_signed(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                            dol_String from, const void *message)
{
    if (channel == CORE_CHANNEL_economy)
        return is_economy_message_signed(ctx, node, message);
    if (channel != CORE_CHANNEL_ledger)
        return true;
    ledger_messages_LedgerMessage copy = *(const ledger_messages_LedgerMessage *)message;
    bool is_attestation = copy.tag == ledger_messages_LedgerMessage_Transfer ||
                          copy.tag == ledger_messages_LedgerMessage_Handoff;
    return !is_attestation || verify(ctx, node, from, channel, &copy);
}

bool core_is_request_signed(dol_Context *ctx, const core_Node *node,
                            const ledger_messages_LedgerRequest *request)
{
    ledger_messages_LedgerMessage message = {.tag = ledger_messages_LedgerMessage_Request,
                                             .as.Request.request = *request};
    return !request->number || verify(ctx, node, request->by.value, CORE_CHANNEL_ledger, &message);
}

/* Reconstructs the message that the attesting voter sent, and checks its signature. */
static bool is_attestation_signed(dol_Context *ctx, const core_Node *node,
                                  const enr_commands_LedgerCommand *command,
                                  const ledger_messages_Attestation *attestation)
{
    ledger_messages_LedgerMessage message = {0};
    if (command->tag == enr_commands_LedgerCommand_Accept) {
        message.tag = ledger_messages_LedgerMessage_Transfer;
        message.as.Transfer.transfer = command->as.Accept;
        message.as.Transfer.proof = attestation->proof;
    } else if (command->tag == enr_commands_LedgerCommand_Adopt) {
        message.tag = ledger_messages_LedgerMessage_Handoff;
        message.as.Handoff.handoffs = command->as.Adopt;
        message.as.Handoff.proof = attestation->proof;
    } else {
        return false;
    }
    return verify(ctx, node, attestation->by.value, CORE_CHANNEL_ledger, &message);
}

void core_drop_forged_evidence(dol_Context *ctx, const core_Node *node,
                               ledger_messages_LedgerRequest *request)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < request->evidence.len; i++)
        if (is_attestation_signed(ctx, node, &request->command, &request->evidence.data[i]))
            request->evidence.data[kept++] = request->evidence.data[i];
    request->evidence.len = kept;
}
