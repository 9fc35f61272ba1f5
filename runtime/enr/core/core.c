/* Implements mesh.h on top of the compiled node: each event is one call on the node's system. */
#include "enr/core/core.h"

#include "enr/core/entry_cache.h"

#include <assert.h>
#include <stdlib.h>

/* After a failure, a node is not woken for PAUSE_FIRST ms. The pause doubles with each further
   failure, up to PAUSE_MOST. */
enum { MIN_PAUSE_MS = 100, MAX_PAUSE_MS = 60000 };

struct core_Context {
    dol_Context *ctx;
    core_Entries *entries;
    core_Effects effects;
    node_node_host host;
    core_Node *current; /* the node whose call is running, or NULL */
};

struct core_Node {
    core_Context *core;
    dol_System *system;
    void *user;
    dol_String name;
    uint64_t wake;
    uint64_t pause;  /* length of the pause after the latest failure, or 0 */
    uint64_t resume; /* the end of that pause */
};

typedef struct Input {
    core_Node *node;
    uint64_t now, number;
    dol_String bytes;
    const void *value;
    uint32_t count;
    void *out;
    void (*body)(dol_Context *, void *);
    bool starves; /* see core_Effects; it holds for all further calls with this input */
} Input;

/* ---- effects ---- */

/* Returns the proof in a message that its sender signs, or NULL. */
static dol_List_UInt8 *proof_in(mesh_wire_Message *message)
{
    switch (message->tag) {
    case mesh_wire_Message_Ask: return &message->as.Ask.order.proof;
    case mesh_wire_Message_Report: return &message->as.Report.proof;
    case mesh_wire_Message_Claimed: return &message->as.Claimed.proof;
    case mesh_wire_Message_Deliver: return &message->as.Deliver.proof;
    case mesh_wire_Message_Handoff: return &message->as.Handoff.proof;
    default: return NULL;
    }
}

/* Returns what is signed: an order, since it leaves its message, or else the whole message. An
   order begins with a name, so it cannot be mistaken for a message. */
static dol_String text_of(dol_Context *ctx, const mesh_wire_Message *message)
{
    mesh_wire_Message bare = *message;
    *proof_in(&bare) = (dol_List_UInt8){0};
    return bare.tag == mesh_wire_Message_Ask
               ? dol_pack(ctx, &mesh_wire_LedgerRequest_type, &bare.as.Ask.order)
               : dol_pack(ctx, &mesh_wire_Message_type, &bare);
}

static void on_send(void *user, dol_Context *ctx, enr_types_NodeId to,
                    const mesh_wire_Message *message)
{
    core_Context *core = user;
    if (message->tag == mesh_wire_Message_Ended) {
        core->effects.ended(core->current->user, message->as.Ended.request, message->as.Ended.end);
        return;
    }
    mesh_wire_Frame frame = {{core->current->name}, to, *message};
    uint8_t proof[CORE_PROOF_BYTES] = {0};
    if (core->effects.tamper)
        core->effects.tamper(core->current->user, &frame.message);
    dol_List_UInt8 *signature = proof_in(&frame.message);
    if (signature) {
        if (core->effects.sign)
            core->effects.sign(core->current->user, text_of(ctx, &frame.message), proof);
        *signature = (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
    }
    core->effects.send(core->current->user, to.value, dol_pack(ctx, &mesh_wire_Frame_type, &frame));
}

static void on_propose(void *user, dol_Context *ctx, const mesh_wire_ConsensusRequest *proposal)
{
    core_Context *core = user;
    dol_String entry = {NULL, 0};
    if (proposal->tag == mesh_wire_ConsensusRequest_Write)
        entry = dol_pack(ctx, &mesh_wire_Batch_type, &proposal->as.Write);
    core->effects.propose(core->current->user, proposal, entry);
}

/* ---- beginning and end ---- */

core_Context *core_context_new(const core_Effects *effects, const dol_Allocator *allocator)
{
    core_Context *core = calloc(1, sizeof *core);
    if (!core)
        return NULL;
    core->effects = *effects;
    core->host = (node_node_host){core, on_send, on_propose};
    core->ctx = dol_context_new(allocator);
    core->entries = core_entries_new(allocator);
    if (!core->ctx || !core->entries ||
        !dol_context_set_host(core->ctx, node_node_host_key, &core->host)) {
        core_context_free(core);
        return NULL;
    }
    dol_context_share_results(core->ctx);
    return core;
}

void core_context_free(core_Context *core)
{
    if (!core)
        return;
    if (core->ctx)
        dol_context_free(core->ctx);
    core_entries_free(core->entries);
    free(core);
}

typedef struct Birth {
    const node_node_NodeOptions *genesis;
    node_node_Node state;
} Birth;

static void create_agent(dol_Context *ctx, void *data)
{
    Birth *birth = data;
    birth->state = node_node_Node_starting(ctx, birth->genesis);
}

/* Fails as late as possible, so that all changes have to be undone. */
static void starve(dol_Context *ctx, void *data)
{
    ((Input *)data)->body(ctx, data);
    dol_trap(ctx, DOL_TRAP_MEMORY, "");
}

/* Runs `body` as one call on the node. */
static bool call(core_Node *node, uint64_t now, void (*body)(dol_Context *, void *), Input *input)
{
    core_Context *core = node->core;
    assert(!core->current && "effects must not call the core");
    input->node = node;
    input->now = now;
    input->body = body;
    input->starves |= core->effects.starves && core->effects.starves(node->user);
    uint64_t wake = node->wake;
    core->current = node;
    bool good = dol_call(core->ctx, node->system, input->starves ? starve : body, input);
    core->current = NULL;
    if (!good)
        node->wake = wake; /* the timers are those of the old state again */
    return good;
}

static void tell_wake(dol_Context *ctx, core_Node *node)
{
    dol_Option_UInt64 wake = node_node_Node_wake(ctx, dol_state(ctx));
    node->wake = wake.some ? wake.value : UINT64_MAX;
}

static void start(dol_Context *ctx, void *data)
{
    Input *in = data;
    node_node_Node_start(ctx, dol_state(ctx), in->now);
    tell_wake(ctx, in->node);
}

core_Node *core_node_new(core_Context *core, const node_node_NodeOptions *genesis, uint64_t now,
                         void *user)
{
    Birth birth = {.genesis = genesis};
    Input input = {0};
    dol_String name = genesis->record.id.value;
    core_Node *node = calloc(1, sizeof *node + name.len);
    if (!node)
        return NULL;
    char *text = (char *)(node + 1);
    memcpy(text, name.data, name.len);
    node->core = core;
    node->user = user;
    node->name = (dol_String){text, name.len};
    if (dol_call(core->ctx, NULL, create_agent, &birth))
        node->system = dol_system_new(core->ctx, &node_node_Node_type, &birth.state);
    dol_context_reset(core->ctx); /* the system has copied its state */
    if (node->system && call(node, now, start, &input))
        return node;
    core_node_free(node);
    return NULL;
}

void core_node_free(core_Node *node)
{
    if (!node)
        return;
    if (node->system)
        dol_system_free(node->system);
    free(node);
}

/* ---- what happens ---- */

/* Whether `signer` has signed the message. */
static bool has_signed(dol_Context *ctx, const core_Node *node, dol_String signer,
                       mesh_wire_Message message)
{
    const core_Effects *effects = &node->core->effects;
    const dol_List_UInt8 *proof = proof_in(&message);
    return !effects->verify ||
           (proof->len == CORE_PROOF_BYTES &&
            effects->verify(node->user, signer, text_of(ctx, &message), proof->data));
}

static bool is_claim_signed(dol_Context *ctx, const core_Node *node,
                            const mesh_wire_GradientAggregate *claim)
{
    mesh_wire_Message message = {.tag = mesh_wire_Message_Claimed};
    message.as.Claimed = *claim;
    return has_signed(ctx, node, claim->nexus.value, message);
}

static bool is_report_signed(dol_Context *ctx, const core_Node *node,
                             const enr_nexus_LeafGradientReport *report)
{
    mesh_wire_Message message = {.tag = mesh_wire_Message_Report};
    message.as.Report = *report;
    return has_signed(ctx, node, report->node.value, message);
}

/* Whether everything in a message that others will want to see is signed. An accusation has reports
   and claims of others. */
static bool is_genuine(dol_Context *ctx, const core_Node *node, const mesh_wire_Frame *frame)
{
    const mesh_wire_Message *message = &frame->message;
    if (message->tag == mesh_wire_Message_Deliver || message->tag == mesh_wire_Message_Handoff)
        return has_signed(ctx, node, frame->from.value, *message);
    if (message->tag == mesh_wire_Message_Report)
        return is_report_signed(ctx, node, &message->as.Report);
    if (message->tag == mesh_wire_Message_Claimed)
        return is_claim_signed(ctx, node, &message->as.Claimed);
    if (message->tag != mesh_wire_Message_Accused)
        return true;
    const mesh_wire_FraudProof *accused = &message->as.Accused;
    bool good = is_claim_signed(ctx, node, &accused->claim);
    for (uint32_t i = 0; i < accused->reports.len && good; i++)
        good = is_report_signed(ctx, node, &accused->reports.data[i]);
    return good;
}

static void take_frame(dol_Context *ctx, void *data)
{
    Input *in = data;
    mesh_wire_Frame frame;
    dol_unpack(ctx, &mesh_wire_Frame_type, in->bytes, &frame);
    if (is_genuine(ctx, in->node, &frame))
        node_node_Node_frame(ctx, dol_state(ctx), in->now, &frame);
    tell_wake(ctx, in->node);
}

bool core_frame(core_Node *node, uint64_t now, dol_String frame)
{
    Input input = {.bytes = frame};
    return call(node, now, take_frame, &input);
}

/* Whether an order is signed. Those that the nexus gives for its region need no signature. */
static bool is_signed(dol_Context *ctx, const core_Node *node, const mesh_wire_LedgerRequest *order)
{
    mesh_wire_Message message = {.tag = mesh_wire_Message_Ask};
    message.as.Ask.order = *order;
    return !order->number || has_signed(ctx, node, order->by.value, message);
}

static const mesh_wire_Batch *batch_of(dol_Context *ctx, const Input *in)
{
    return core_entries_read(in->node->core->entries, ctx, in->bytes);
}

static void verify_entry(dol_Context *ctx, void *data)
{
    Input *in = data;
    const mesh_wire_Batch *batch = batch_of(ctx, in);
    mesh_wire_LedgerRequest *orders = dol_alloc(ctx, (batch->orders.len + 1) * sizeof *orders);
    mesh_wire_Batch good = {batch->at, {orders, 0, 0}};
    for (uint32_t i = 0; i < batch->orders.len; i++)
        if (is_signed(ctx, in->node, &batch->orders.data[i]))
            orders[good.orders.len++] = batch->orders.data[i];
    if (good.orders.len < batch->orders.len)
        in->bytes = dol_pack(ctx, &mesh_wire_Batch_type, &good);
}

bool core_verify(core_Node *node, dol_String *entry)
{
    Input input = {.node = node, .bytes = *entry};
    if (!node->core->effects.verify)
        return true;
    dol_context_reset(node->core->ctx);
    bool good = dol_call(node->core->ctx, NULL, verify_entry, &input);
    *entry = input.bytes;
    return good;
}

/* Whether a voter of another region has signed the message that has led to an order. */
static bool has_attested(dol_Context *ctx, const core_Node *node,
                         const mesh_wire_LedgerRequest *order,
                         const mesh_wire_Attestation *attestation)
{
    mesh_wire_Message message = {0};
    if (order->command.tag == enr_commands_LedgerCommand_Accept) {
        message.tag = mesh_wire_Message_Deliver;
        message.as.Deliver.transfer = order->command.as.Accept;
        message.as.Deliver.proof = attestation->proof;
    } else if (order->command.tag == enr_commands_LedgerCommand_Adopt) {
        message.tag = mesh_wire_Message_Handoff;
        message.as.Handoff.handoffs = order->command.as.Adopt;
        message.as.Handoff.proof = attestation->proof;
    } else {
        return false;
    }
    return has_signed(ctx, node, attestation->by.value, message);
}

/* Removes false evidence. */
static void check_evidence(dol_Context *ctx, const core_Node *node, mesh_wire_LedgerRequest *order)
{
    uint32_t good = 0;
    for (uint32_t i = 0; i < order->evidence.len; i++)
        if (has_attested(ctx, node, order, &order->evidence.data[i]))
            order->evidence.data[good++] = order->evidence.data[i];
    order->evidence.len = good;
}

static bool has_evidence(const mesh_wire_Batch *batch)
{
    for (uint32_t i = 0; i < batch->orders.len; i++)
        if (batch->orders.data[i].evidence.len)
            return true;
    return false;
}

static void judge_entry(dol_Context *ctx, void *data)
{
    Input *in = data;
    mesh_wire_Batch batch = *batch_of(ctx, in);
    if (has_evidence(&batch)) {
        dol_copy(ctx, &mesh_wire_Batch_type, &batch, &batch);
        for (uint32_t i = 0; i < batch.orders.len; i++)
            check_evidence(ctx, in->node, &batch.orders.data[i]);
    }
    in->number = !ledger_validation_is_credible(ctx, dol_system_state(in->node->system), in->now,
                                                in->number, &batch);
}

bool core_rejects_entry(core_Node *node, uint64_t now, uint64_t doubted, dol_String entry)
{
    Input input = {.node = node, .now = now, .number = doubted, .bytes = entry};
    dol_context_reset(node->core->ctx);
    return dol_call(node->core->ctx, NULL, judge_entry, &input) && input.number;
}

/* Leaves the batch in in->value and the replies in *in->out, for follow_entry. */
static void apply_entry(dol_Context *ctx, void *data)
{
    Input *in = data;
    in->value = batch_of(ctx, in);
    *(dol_List_ledger_replica_Reply *)in->out =
        node_node_Node_committed(ctx, dol_state(ctx), in->number, in->value);
}

static void follow_entry(dol_Context *ctx, void *data)
{
    Input *in = data;
    node_node_Node_follow(ctx, dol_state(ctx), in->value,
                          *(dol_List_ledger_replica_Reply *)in->out);
    tell_wake(ctx, in->node);
}

static void take_entry(dol_Context *ctx, void *data)
{
    apply_entry(ctx, data);
    follow_entry(ctx, data);
}

bool core_committed(core_Node *node, uint64_t now, uint64_t index, dol_String entry)
{
    dol_List_ledger_replica_Reply replies;
    Input input = {.number = index, .bytes = entry, .out = &replies};
    if (call(node, now, take_entry, &input))
        return true;
    /* What a node does after it has applied an entry depends on what others have told it. If that
       fails, its books must still be the same as those of all other voters. So it takes the two
       steps again, as calls of their own. */
    return call(node, now, apply_entry, &input) && call(node, now, follow_entry, &input);
}

static void take_leader(dol_Context *ctx, void *data)
{
    Input *in = data;
    dol_Option_enr_types_NodeId leader = {.some = in->bytes.len != 0, .value = {in->bytes}};
    /* A NodeId is a struct of one dol_String. */
    dol_List_enr_types_NodeId voters = {(enr_types_NodeId *)(uintptr_t)in->value, in->count, 0};
    node_node_Node_leader(ctx, dol_state(ctx), in->now, &leader, in->number, voters);
    tell_wake(ctx, in->node);
}

bool core_leader(core_Node *node, uint64_t now, dol_String leader, uint64_t term,
                 const dol_String *voters, uint32_t count)
{
    Input input = {.number = term, .bytes = leader, .value = voters, .count = count};
    return call(node, now, take_leader, &input);
}

static void pack_replica(dol_Context *ctx, void *data)
{
    Input *in = data;
    const node_node_Node *state = dol_state(ctx);
    in->bytes = state->replica.some
                    ? dol_pack(ctx, &ledger_replica_LedgerReplica_type, &state->replica.value)
                    : (dol_String){NULL, 0};
}

dol_String core_snapshot(core_Node *node)
{
    Input input = {0};
    return call(node, 0, pack_replica, &input) ? input.bytes : (dol_String){NULL, 0};
}

static void restore_replica(dol_Context *ctx, void *data)
{
    Input *in = data;
    ledger_replica_LedgerReplica snapshot;
    dol_unpack(ctx, &ledger_replica_LedgerReplica_type, in->bytes, &snapshot);
    node_node_Node_restored(ctx, dol_state(ctx), &snapshot);
    tell_wake(ctx, in->node);
}

bool core_restore(core_Node *node, uint64_t now, dol_String snapshot)
{
    Input input = {.bytes = snapshot};
    return call(node, now, restore_replica, &input);
}

static void take_time(dol_Context *ctx, void *data)
{
    Input *in = data;
    node_node_Node_time(ctx, dol_state(ctx), in->now);
    tell_wake(ctx, in->node);
}

bool core_time(core_Node *node, uint64_t now)
{
    Input input = {0};
    if (call(node, now, take_time, &input)) {
        node->pause = 0;
        return true;
    }
    /* The same work is still due. Without a pause, the node would fail again and again. */
    node->pause = node->pause ? node->pause * 2 : MIN_PAUSE_MS;
    if (node->pause > MAX_PAUSE_MS)
        node->pause = MAX_PAUSE_MS;
    node->resume = now + node->pause;
    return false;
}

uint64_t core_next_deadline(const core_Node *node)
{
    return node->wake < node->resume ? node->resume : node->wake;
}

/* ---- the status of a node ---- */

static void take_status(dol_Context *ctx, void *data)
{
    Input *in = data;
    *(node_status_NodeStatus *)in->out = node_status_status_of(ctx, dol_state(ctx));
}

bool core_status(core_Node *node, node_status_NodeStatus *node_status)
{
    Input input = {.out = node_status};
    return call(node, 0, take_status, &input);
}

const node_node_Node *core_state(const core_Node *node)
{
    return dol_system_state(node->system);
}

static void take_state(dol_Context *ctx, void *data)
{
    Input *in = data;
    *(mesh_wire_MemberState *)in->out =
        node_status_member_state_of(ctx, dol_state(ctx), (enr_types_NodeId){in->bytes});
}

bool core_member_state(core_Node *node, dol_String other, mesh_wire_MemberState *member_state)
{
    Input input = {.bytes = other, .out = member_state};
    return call(node, 0, take_state, &input);
}

static void take_quote(dol_Context *ctx, void *data)
{
    Input *in = data;
    *(dol_Option_enr_pricing_PriceQuote *)in->out = node_status_quote(
        ctx, dol_state(ctx), (enr_types_NodeId){in->bytes}, &(enr_core_Credits){in->number});
}

bool core_quote(core_Node *node, dol_String seller, uint64_t amount,
                dol_Option_enr_pricing_PriceQuote *quote)
{
    Input input = {.bytes = seller, .number = amount, .out = quote};
    return call(node, 0, take_quote, &input);
}

uint64_t core_hash(const core_Node *node)
{
    return dol_system_hash(node->system);
}

bool core_has_region(const core_Node *node, uint64_t region)
{
    const node_node_Node *state = dol_system_state(node->system);
    const dol_Map_enr_types_NodeId_mesh_wire_MemberUpdate *members = &state->members.members;
    const dol_List entries = {members->entries, members->len, members->cap};
    for (uint32_t i = 0; i < members->len; i++) {
        const dol_Map_enr_types_NodeId_mesh_wire_MemberUpdate_entry *entry =
            dol_get(entries, i, sizeof *entry);
        if (entry->value.record.region.value == region)
            return true;
    }
    return false;
}

uint64_t core_accounts(const core_Node *node)
{
    const node_node_Node *state = dol_system_state(node->system);
    uint64_t hash = 0;
    if (!state->replica.some)
        return 0;
    const dol_Map_enr_core_AccountId_enr_accounts_Account *accounts =
        &state->replica.value.ledger.ledger.accounts;
    const dol_List entries = {accounts->entries, accounts->len, accounts->cap};
    for (uint32_t i = 0; i < accounts->len; i++) {
        const dol_Map_enr_core_AccountId_enr_accounts_Account_entry *entry =
            dol_get(entries, i, sizeof *entry);
        hash = (hash ^ dol_hash(&enr_core_AccountId_type, &entry->key)) * 1099511628211u;
        hash = (hash ^ dol_hash(&enr_accounts_Account_type, &entry->value)) * 1099511628211u;
    }
    return hash;
}

dol_String core_error(core_Context *core)
{
    return dol_error_json(core->ctx);
}

typedef struct Packing {
    const dol_Type *type;
    const void *value;
    dol_String bytes;
} Packing;

static void pack(dol_Context *ctx, void *data)
{
    Packing *packing = data;
    packing->bytes = dol_pack(ctx, packing->type, packing->value);
}

dol_String core_pack(core_Context *core, const dol_Type *type, const void *value)
{
    Packing packing = {type, value, {NULL, 0}};
    dol_context_reset(core->ctx);
    if (!dol_call(core->ctx, NULL, pack, &packing))
        packing.bytes.len = 0;
    return packing.bytes;
}

bool core_out_of_memory(const core_Context *core)
{
    return dol_error(core->ctx)->kind == DOL_TRAP_MEMORY;
}
