/* Signatures on the parts of messages that a third node must be able to verify: ledger requests,
   attestations of transfers, leadership claims, gradient reports, aggregates, snapshots and
   alerts. */
#include "enr/core/inner.h"
#include "enr/core/snapshots.h"

#include <assert.h>

/* The maximum size of a packed request. A batch of 1,000 payments takes about 44 KB. */
enum { MAX_REQUEST_BYTES = 64 << 10 };
/* Bounds the work that one certificate can cause. A change of five voters has up to ten signers. */
enum { MAX_CERTIFICATE_SIGNATURES = 16 };

const char *core_purpose_name(core_Purpose purpose)
{
    static const char *const names[CORE_PURPOSES] = {
        [CORE_PURPOSE_REQUEST] = "enr: ledger request",
        [CORE_PURPOSE_TRANSFER] = "enr: transfer attestation",
        [CORE_PURPOSE_TRANSFER_ACK] = "enr: transfer acknowledgement",
        [CORE_PURPOSE_HANDOFF] = "enr: handoff attestation",
        [CORE_PURPOSE_REPORT] = "enr: gradient report",
        [CORE_PURPOSE_AGGREGATE] = "enr: gradient aggregate",
        [CORE_PURPOSE_VOTERS] = "enr: leadership claim",
        [CORE_PURPOSE_ANNOUNCEMENT] = "enr: member announcement",
        [CORE_PURPOSE_ACCUSATION] = "enr: member accusation",
        [CORE_PURPOSE_SNAPSHOT] = "enr: balance snapshot",
        [CORE_PURPOSE_PULSE] = "enr: pulse report",
        [CORE_PURPOSE_ALERT] = "enr: alert about a client",
    };
    assert(purpose < CORE_PURPOSES && names[purpose]);
    return names[purpose];
}

void core_sign(const core_Node *node, core_Purpose purpose, dol_String bytes,
               uint8_t proof[CORE_PROOF_BYTES])
{
    const core_Effects *effects = &node->core->effects;
    memset(proof, 0, CORE_PROOF_BYTES);
    if (effects->sign)
        effects->sign(node->user, purpose, bytes, proof);
}

core_Verdict core_verify(const core_Node *node, core_Purpose purpose, dol_String by,
                         core_KeySet keys, dol_String bytes, dol_List_UInt8 proof)
{
    const core_Effects *effects = &node->core->effects;
    if (!effects->verify)
        return CORE_SIGNED;
    if (proof.len != CORE_PROOF_BYTES)
        return CORE_FORGED;
    return effects->verify(node->user, purpose, by, keys, bytes, proof.data);
}

/* The signature field of a message. `proof` is NULL if messages of that kind are not signed. */
typedef struct Field {
    dol_List_UInt8 *proof;
    core_Purpose purpose;
} Field;

static Field field_of(core_ChannelId channel, void *message)
{
    if (channel == CORE_CHANNEL_mesh) {
        mesh_messages_MeshMessage *m = message;
        if (m->tag == mesh_messages_MeshMessage_Endorsement)
            return (Field){&m->as.Endorsement.proof, CORE_PURPOSE_VOTERS};
    }
    if (channel == CORE_CHANNEL_ledger) {
        ledger_messages_LedgerMessage *m = message;
        switch (m->tag) {
        case ledger_messages_LedgerMessage_Request:
            return (Field){&m->as.Request.request.proof, CORE_PURPOSE_REQUEST};
        case ledger_messages_LedgerMessage_Transfer:
            return (Field){&m->as.Transfer.proof, CORE_PURPOSE_TRANSFER};
        case ledger_messages_LedgerMessage_TransferAck:
            return (Field){&m->as.TransferAck.proof, CORE_PURPOSE_TRANSFER_ACK};
        case ledger_messages_LedgerMessage_Handoff:
            return (Field){&m->as.Handoff.proof, CORE_PURPOSE_HANDOFF};
        default: break;
        }
    }
    if (channel == CORE_CHANNEL_economy) {
        economy_messages_EconomyMessage *m = message;
        switch (m->tag) {
        case economy_messages_EconomyMessage_Report:
            return (Field){&m->as.Report.proof, CORE_PURPOSE_REPORT};
        case economy_messages_EconomyMessage_Aggregate:
            return (Field){&m->as.Aggregate.proof, CORE_PURPOSE_AGGREGATE};
        default: break;
        }
    }
    if (channel == CORE_CHANNEL_recovery) {
        recovery_subsystem_Message *m = message;
        if (m->tag == recovery_subsystem_Message_Endorsement)
            return (Field){&m->as.Endorsement.proof, CORE_PURPOSE_SNAPSHOT};
    }
    if (channel == CORE_CHANNEL_pulse) {
        pulse_subsystem_Message *m = message;
        if (m->tag == pulse_subsystem_Message_Report)
            return (Field){&m->as.Report.proof, CORE_PURPOSE_PULSE};
    }
    return (Field){0};
}

/* Returns the bytes to sign: the packed message with an empty signature field. */
static dol_String signed_bytes(dol_Context *ctx, core_ChannelId channel, void *message)
{
    dol_List_UInt8 *field = field_of(channel, message).proof;
    assert(field);
    const dol_List_UInt8 proof = *field;
    *field = (dol_List_UInt8){0};
    dol_String packed = core_signed_bytes(ctx, core_channel(channel)->message_type, message);
    *field = proof;
    return packed;
}

void core_sign_message(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                       void *message, uint8_t proof[CORE_PROOF_BYTES])
{
    const Field field = field_of(channel, message);
    if (!field.proof)
        return;
    memset(proof, 0, CORE_PROOF_BYTES);
    if (node->core->effects.sign)
        core_sign(node, field.purpose, signed_bytes(ctx, channel, message), proof);
    *field.proof = (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
}

static core_Verdict verify_message(dol_Context *ctx, const core_Node *node, dol_String signer,
                                   core_KeySet keys, core_ChannelId channel, void *message)
{
    const Field field = field_of(channel, message);
    if (!node->core->effects.verify)
        return CORE_SIGNED;
    dol_String bytes = signed_bytes(ctx, channel, message);
    if (field.purpose == CORE_PURPOSE_REQUEST && bytes.len > MAX_REQUEST_BYTES)
        return CORE_FORGED;
    return core_verify(node, field.purpose, signer, keys, bytes, *field.proof);
}

static bool verify(dol_Context *ctx, const core_Node *node, dol_String signer,
                   core_ChannelId channel, void *message)
{
    return verify_message(ctx, node, signer, CORE_CURRENT_KEY, channel, message) == CORE_SIGNED;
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

static bool has_distinct_signers(const dol_List_mesh_certificates_VoterSignature *signatures)
{
    for (uint32_t i = 0; i < signatures->len; i++)
        for (uint32_t k = 0; k < i; k++)
            if (dol_string_equal(signatures->data[i].by.value, signatures->data[k].by.value))
                return false;
    return true;
}

/* Old certificates stay valid after their signers have been revoked or have replaced their keys. */
static core_Verdict verify_certificate(dol_Context *ctx, const core_Node *node,
                                       const mesh_certificates_QuorumCertificate *certificate)
{
    mesh_messages_MeshMessage message = {.tag = mesh_messages_MeshMessage_Endorsement,
                                         .as.Endorsement.claim = certificate->claim};
    if (certificate->signatures.len > MAX_CERTIFICATE_SIGNATURES ||
        !has_distinct_signers(&certificate->signatures))
        return CORE_FORGED;
    core_Verdict verdict = CORE_SIGNED;
    for (uint32_t i = 0; i < certificate->signatures.len && verdict == CORE_SIGNED; i++) {
        const mesh_certificates_VoterSignature *signature = &certificate->signatures.data[i];
        message.as.Endorsement.proof = signature->proof;
        verdict = verify_message(ctx, node, signature->by.value, CORE_ANY_KEY, CORE_CHANNEL_mesh,
                                 &message);
    }
    return verdict;
}

static bool is_leadership_message_signed(dol_Context *ctx, const core_Node *node, dol_String from,
                                         const mesh_messages_MeshMessage *message)
{
    mesh_messages_MeshMessage copy = *message;
    if (copy.tag == mesh_messages_MeshMessage_Endorsement)
        return verify(ctx, node, from, CORE_CHANNEL_mesh, &copy);
    if (copy.tag != mesh_messages_MeshMessage_Voters)
        return true;
    const dol_List_mesh_certificates_QuorumCertificate *chain = &copy.as.Voters.certificates;
    bool valid = chain->len <= mesh_messages_CHANGES_PER_MESSAGE + 1;
    for (uint32_t i = 0; i < chain->len && valid; i++)
        valid = verify_certificate(ctx, node, &chain->data[i]) == CORE_SIGNED;
    return valid;
}

dol_String core_snapshot_signed_bytes(dol_Context *ctx,
                                      const recovery_snapshot_BalanceSnapshot *snapshot)
{
    recovery_subsystem_Message message = {.tag = recovery_subsystem_Message_Endorsement,
                                          .as.Endorsement.snapshot = *snapshot};
    return signed_bytes(ctx, CORE_CHANNEL_recovery, &message);
}

static bool is_recovery_message_signed(dol_Context *ctx, const core_Node *node, dol_String from,
                                       const recovery_subsystem_Message *message)
{
    recovery_subsystem_Message copy = *message;
    if (copy.tag == recovery_subsystem_Message_Endorsement)
        return verify(ctx, node, from, CORE_CHANNEL_recovery, &copy);
    if (copy.tag != recovery_subsystem_Message_Snapshot)
        return true;
    const recovery_snapshot_SignedSnapshot *offered = &copy.as.Snapshot.offered;
    /* The subsystem ignores a snapshot that is not newer than its own. */
    if (!recovery_subsystem_State_is_newer(ctx, &core_state(node)->subsystems.recovery,
                                           &offered->snapshot))
        return true;
    dol_String bytes = core_snapshot_signed_bytes(ctx, &offered->snapshot);
    bool valid = offered->signatures.len <= MAX_CERTIFICATE_SIGNATURES &&
                 has_distinct_signers(&offered->signatures);
    for (uint32_t i = 0; i < offered->signatures.len && valid; i++)
        valid = core_verify(node, CORE_PURPOSE_SNAPSHOT, offered->signatures.data[i].by.value,
                            CORE_ANY_KEY, bytes, offered->signatures.data[i].proof) == CORE_SIGNED;
    return valid;
}

/* The driver signs an alert, because the nodes that forward it must not. */
static bool is_keys_message_signed(dol_Context *ctx, const core_Node *node,
                                   const keys_subsystem_Message *message)
{
    const keys_alerts_SignedAlert *raised = &message->as.Raised;
    return message->tag != keys_subsystem_Message_Raised ||
           keys_alerts_Alerts_knows(ctx, &core_state(node)->subsystems.keys.alerts, raised) ||
           core_verify(node, CORE_PURPOSE_ALERT, raised->alert.by.value, CORE_CURRENT_KEY,
                       core_signed_bytes(ctx, &keys_alerts_Alert_type, &raised->alert),
                       raised->proof) == CORE_SIGNED;
}

bool core_is_message_signed(dol_Context *ctx, const core_Node *node, core_ChannelId channel,
                            dol_String from, const void *message)
{
    if (channel == CORE_CHANNEL_mesh)
        return is_leadership_message_signed(ctx, node, from, message);
    if (channel == CORE_CHANNEL_economy)
        return is_economy_message_signed(ctx, node, message);
    if (channel == CORE_CHANNEL_recovery)
        return is_recovery_message_signed(ctx, node, from, message);
    if (channel == CORE_CHANNEL_pulse) {
        pulse_subsystem_Message report = *(const pulse_subsystem_Message *)message;
        return !field_of(channel, &report).proof || verify(ctx, node, from, channel, &report);
    }
    if (channel == CORE_CHANNEL_keys)
        return is_keys_message_signed(ctx, node, message);
    if (channel != CORE_CHANNEL_ledger)
        return true;
    ledger_messages_LedgerMessage copy = *(const ledger_messages_LedgerMessage *)message;
    /* Any node other than the nexus only redirects a request, so it need not verify it. */
    if (copy.tag == ledger_messages_LedgerMessage_Request &&
        !mesh_leadership_Leadership_leads(ctx, &core_state(node)->mesh.leadership))
        return true;
    return !field_of(channel, &copy).proof || verify(ctx, node, from, channel, &copy);
}

static core_Verdict verify_request(dol_Context *ctx, const core_Node *node,
                                   const ledger_messages_LedgerRequest *request)
{
    ledger_messages_LedgerMessage message = {.tag = ledger_messages_LedgerMessage_Request,
                                             .as.Request.request = *request};
    if (!request->number)
        return CORE_SIGNED;
    /* The author may have replaced its key, or been revoked, since the leader verified it. */
    return verify_message(ctx, node, request->by.value, CORE_ANY_KEY, CORE_CHANNEL_ledger,
                          &message);
}

core_Verdict core_verify_batch(dol_Context *ctx, const core_Node *node,
                               const ledger_messages_Batch *batch)
{
    core_Verdict verdict =
        batch->change.some ? verify_certificate(ctx, node, &batch->change.value) : CORE_SIGNED;
    for (uint32_t i = 0; i < batch->requests.len && verdict == CORE_SIGNED; i++)
        verdict = verify_request(ctx, node, &batch->requests.data[i]);
    return verdict;
}

/* Reconstructs the message that the attesting voter sent, and checks its signature. */
static bool is_attestation_signed(dol_Context *ctx, const core_Node *node,
                                  const ledger_messages_LedgerRequest *request,
                                  const ledger_messages_Attestation *attestation)
{
    const enr_commands_LedgerCommand *command = &request->command;
    ledger_messages_LedgerMessage message = {0};
    if (command->tag == enr_commands_LedgerCommand_Accept) {
        message.tag = ledger_messages_LedgerMessage_Transfer;
        message.as.Transfer.transfer = command->as.Accept;
        message.as.Transfer.proof = attestation->proof;
    } else if (command->tag == enr_commands_LedgerCommand_Settle) {
        message.tag = ledger_messages_LedgerMessage_TransferAck;
        message.as.TransferAck.source = request->region;
        message.as.TransferAck.region = command->as.Settle._0;
        message.as.TransferAck.number = command->as.Settle._1;
        message.as.TransferAck.proof = attestation->proof;
    } else if (command->tag == enr_commands_LedgerCommand_Adopt) {
        message.tag = ledger_messages_LedgerMessage_Handoff;
        message.as.Handoff.handoffs = command->as.Adopt;
        message.as.Handoff.proof = attestation->proof;
    } else {
        return false;
    }
    return verify_message(ctx, node, attestation->by.value, CORE_ANY_KEY, CORE_CHANNEL_ledger,
                          &message) == CORE_SIGNED;
}

void core_drop_forged_evidence(dol_Context *ctx, const core_Node *node,
                               ledger_messages_LedgerRequest *request)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < request->evidence.len; i++)
        if (is_attestation_signed(ctx, node, request, &request->evidence.data[i]))
            request->evidence.data[kept++] = request->evidence.data[i];
    request->evidence.len = kept;
}
