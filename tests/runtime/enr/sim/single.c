/* Tests of a single node without the simulator: each test passes it frames and log entries
   directly. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../core/frames.h"
#include "enr/core/entry_cache.h"
#include "enr/core/authorization.h"

#include <economy/messages.h>
#include <ledger/batcher.h>
#include <node/node.h>

/* Delivers a certificate of `claim` that one or two `voters` have signed, sent by the last voter.
 */
static void certify(core_Context *core, core_Node *node, mesh_certificates_LeadershipClaim claim,
                    const dol_String *voters, uint32_t count)
{
    enr_types_NodeId ids[] = {{voters[0]}, {voters[count - 1]}};
    mesh_certificates_VoterSignature signatures[] = {{.by = ids[0]}, {.by = ids[1]}};
    claim.voters = (dol_Set_enr_types_NodeId){ids, count, 0};
    mesh_certificates_QuorumCertificate certificate = {claim, {signatures, count, 0}};
    const mesh_messages_MeshMessage message = {.tag = mesh_messages_MeshMessage_Voters,
                                               .as.Voters.certificates = {&certificate, 1, 0}};
    assert_true(core_frame(node, 1000,
                           pack_frame(core, CORE_CHANNEL_mesh, voters[count - 1],
                                      core_state(node)->mesh.record.id.value, &message)));
}

/* ---- an entry of the log ---- */

static size_t blocks = SIZE_MAX; /* allocations left before one fails */

static void *scarce(void *user, size_t size)
{
    (void)user;
    return blocks ? blocks--, malloc(size) : NULL;
}

static void release(void *user, void *block, size_t size)
{
    (void)user, (void)size;
    blocks += blocks < SIZE_MAX;
    free(block);
}

static void ignore(void *user, dol_String to, dol_String frame)
{
    (void)user, (void)to, (void)frame;
}

enum { MAX_ORDERS = 3000 };

/* Encodes an entry with many requests, each of which needs a reply from the nexus. */
static dol_String entry_with_orders(core_Context *core, uint64_t index, uint32_t count)
{
    static ledger_messages_LedgerRequest orders[MAX_ORDERS];
    static char requesters[MAX_ORDERS][16];
    const enr_types_NodeId ada = {dol_str("ada")};
    for (uint32_t i = 0; i < count; i++) {
        snprintf(requesters[i], sizeof requesters[i], "n%u", (unsigned)i);
        orders[i] = (ledger_messages_LedgerRequest){
            .by = {dol_str(requesters[i])},
            .number = index * count + i,
            .authority = {.tag = enr_commands_Authority_Owner, .as.Owner = ada},
            .command = {.tag = enr_commands_LedgerCommand_Deposit}};
        orders[i].command.as.Deposit._0 = ada;
        orders[i].command.as.Deposit._1.amount = 1;
    }
    const ledger_messages_Batch batch = {.at = {1000}, .requests = {orders, count, 0}};
    return core_pack(core, &ledger_messages_Batch_type, &batch);
}

/* Commits entries of `count` requests with more and more memory, until one succeeds. Returns how
   many attempts failed after the entry was applied. */
static uint32_t failures_after_applying(uint32_t count)
{
    const dol_Allocator memory = {scarce, release, NULL};
    const core_Effects effects = {.send = ignore};
    core_Context *core = core_context_new(&effects, &memory);
    enr_types_NodeRecord ada = {.id = {dol_str("ada")},
                                .role = enr_types_NodeRole_Leaf,
                                .uptime = 1,
                                .reputation = 1,
                                .health_passing = true};
    const node_options_NodeOptions genesis = {
        .record = ada, .known = {&ada, 1, 0}, .balance = {1000000}, .seed = 1};
    core_Node *node = core_node_new(core, &genesis, 1000, NULL);
    assert_non_null(node);
    assert_true(core_leader(node, 1000, ada.id.value, 1, &ada.id.value, 1, 1));
    uint32_t applied = 0, tries = 0;
    for (bool good = false; !good; tries++) {
        uint64_t index = core_state(node)->ledger.replica.value.applied + 1;
        dol_String entry = entry_with_orders(core, index, count);
        blocks = tries;
        good = core_committed(node, 1000, index, entry);
        blocks = SIZE_MAX;
        applied += !good && core_state(node)->ledger.replica.value.applied == index;
    }
    assert_true(applied + 2 <= tries); /* some attempts fail before the entry is applied */
    core_node_free(node);
    core_context_free(core);
    return applied;
}

/* If a nexus runs out of memory while it sends replies, its replica still contains the entry, and
   so agrees with the other replicas. Whether the replies need a new block of memory depends on the
   size of the entry, so several sizes are tried. */
static void test_failed_answers(void **state)
{
    (void)state;
    uint32_t failures = 0;
    for (uint32_t count = 100; count <= MAX_ORDERS && !failures; count += 100)
        failures = failures_after_applying(count);
    assert_true(failures > 0);
}

static void count_frame(void *user, dol_String to, dol_String frame)
{
    (void)to, (void)frame;
    ++*(unsigned *)user;
}

/* A nexus acknowledges a transfer only if its ledger accepted it, because the source region then
   discards the credits. Here the ledger refuses an amount larger than the source region can
   have. */
static void test_refused_transfer(void **state)
{
    (void)state;
    const core_Effects effects = {.send = count_frame};
    core_Context *core = core_context_new(&effects, NULL);
    const enr_types_NodeId ada = {dol_str("ada")}, bo = {dol_str("bo")};
    enr_types_NodeRecord records[2] = {
        {.id = ada, .uptime = 1, .reputation = 1, .health_passing = true},
        {.id = bo, .role = enr_types_NodeRole_Nexus, .region = {1}, .health_passing = true}};
    const node_options_NodeOptions genesis = {
        .record = records[0], .known = {records, 2, 0}, .balance = {1000}, .seed = 1};
    unsigned sent = 0;
    core_Node *node = core_node_new(core, &genesis, 1000, &sent);
    assert_non_null(node);
    assert_true(core_leader(node, 1000, ada.value, 1, &ada.value, 1, 1));
    certify(core, node, (mesh_certificates_LeadershipClaim){.region = {1}, .term = 1, .nexus = bo},
            &bo.value, 1);
    mesh_messages_Update leads = {
        .tag = mesh_messages_Update_Announced,
        .as.Announced = {
            .node = bo, .incarnation = 2, .term = 1, .role = enr_types_NodeRole_Nexus}};
    mesh_messages_MeshMessage gossip = {.tag = mesh_messages_MeshMessage_Gossip};
    gossip.as.Gossip.updates = (dol_List_mesh_messages_Update){&leads, 1, 0};
    assert_true(
        core_frame(node, 1000, pack_frame(core, CORE_CHANNEL_mesh, bo.value, ada.value, &gossip)));
    for (uint64_t index = 1; index <= 2; index++) {
        bool backed = index == 2;
        ledger_messages_LedgerRequest order = {
            .by = ada,
            .authority = {.tag = enr_commands_Authority_Writer},
            .command = {.tag = enr_commands_LedgerCommand_Accept}};
        order.command.as.Accept = (enr_accounts_RegionTransfer){
            .from = bo, .from_region = {1}, .to = ada, .amount = {backed ? 1000 : 1001}};
        const ledger_messages_Batch batch = {.at = {1000}, .requests = {&order, 1, 0}};
        dol_String entry = core_pack(core, &ledger_messages_Batch_type, &batch);
        sent = 0;
        assert_true(core_committed(node, 1000, index, entry));
        assert_int_equal(sent, backed);
    }
    core_node_free(node);
    core_context_free(core);
}

/* ---- signatures ---- */

/* In this test, a proof begins with the first letter of its signer. */
static core_Verdict is_letter(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                              dol_String text, const uint8_t proof[CORE_PROOF_BYTES])
{
    (void)user, (void)purpose, (void)keys, (void)text;
    return proof[0] == (uint8_t)by.data[0] ? CORE_SIGNED : CORE_FORGED;
}

/* An aggregate without its nexus's signature is not audited, so a nexus cannot be framed with a
   forged aggregate. */
static void test_invented_claim(void **state)
{
    (void)state;
    const core_Effects effects = {.send = ignore, .verify = is_letter};
    core_Context *core = core_context_new(&effects, NULL);
    const enr_types_NodeId ada = {dol_str("ada")}, bo = {dol_str("bo")};
    enr_types_NodeRecord records[2] = {
        {.id = ada, .uptime = 1, .reputation = 1, .health_passing = true},
        {.id = bo, .uptime = 1, .reputation = 1, .health_passing = true}};
    const node_options_NodeOptions genesis = {
        .record = records[1], .known = {records, 2, 0}, .balance = {1000}, .seed = 1};
    core_Node *node = core_node_new(core, &genesis, 1000, NULL);
    assert_non_null(node);
    assert_true(core_leader(node, 1000, ada.value, 1, (dol_String[2]){ada.value, bo.value}, 2, 2));
    static uint8_t proof[CORE_PROOF_BYTES];
    economy_messages_ReportRef source = {.node = ada, .at = {900}};
    economy_messages_EconomyMessage message = {.tag = economy_messages_EconomyMessage_Aggregate};
    message.as.Aggregate =
        (economy_messages_GradientAggregate){.nexus = ada, .sources = {&source, 1, 0}};
    for (int i = 0; i < 3; i++) {
        if (i)
            message.as.Aggregate.proof = (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
        proof[0] = i < 2 ? 'b' : 'a';
        assert_true(core_frame(
            node, 1000, pack_frame(core, CORE_CHANNEL_economy, ada.value, bo.value, &message)));
        assert_int_equal(core_state(node)->economy.gradients.claimed.len, i == 2);
    }
    core_node_free(node);
    core_context_free(core);
}

/* ---- probes, voters and requests ---- */

/* A node under test with the peers "bo" and "cy", and a record of its effects. */
typedef struct Single {
    core_Context *core;
    core_Node *node;
    char receiver; /* first letter of the recipient of the latest frame */
    unsigned entries, orders;
} Single;

static void note_receiver(void *user, dol_String to, dol_String frame)
{
    (void)frame;
    ((Single *)user)->receiver = to.data[0];
}

typedef struct Entry {
    dol_String bytes;
    uint32_t requests;
} Entry;

static void count_requests(dol_Context *ctx, void *data)
{
    Entry *entry = data;
    ledger_messages_Batch batch;
    dol_unpack(ctx, &ledger_messages_Batch_type, entry->bytes, &batch);
    entry->requests = batch.requests.len;
}

static void note_entry(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    Single *bo = user;
    bo->entries += proposal->tag == mesh_messages_GroupRequest_Append;
    if (entry.len) {
        dol_Context *ctx = dol_context_new(NULL);
        Entry counted = {.bytes = entry};
        assert_true(ctx && dol_call(ctx, NULL, count_requests, &counted));
        bo->orders += counted.requests;
        dol_context_free(ctx);
    }
}

/* Starts the node at the time 1000. */
static int begin_single(void **state)
{
    enr_types_NodeRecord records[2] = {
        {.id = {dol_str("bo")}, .uptime = 1, .reputation = 1, .health_passing = true},
        {.id = {dol_str("cy")}, .uptime = 1, .reputation = 1, .health_passing = true}};
    const node_options_NodeOptions genesis = {
        .record = records[0], .known = {records, 2, 0}, .balance = {1000}, .seed = 1};
    Single *bo = *state = test_calloc(1, sizeof *bo);
    bo->core =
        core_context_new(&(core_Effects){.send = note_receiver, .propose = note_entry}, NULL);
    bo->node = bo->core ? core_node_new(bo->core, &genesis, 1000, bo) : NULL;
    return !bo->node;
}

static int end_single(void **state)
{
    Single *bo = *state;
    core_node_free(bo->node);
    core_context_free(bo->core);
    test_free(bo);
    return 0;
}

static void tell(Single *bo, uint64_t now, const char *from, mesh_messages_MeshMessage message)
{
    assert_true(core_frame(
        bo->node, now,
        pack_frame(bo->core, CORE_CHANNEL_mesh, dol_str(from), dol_str("bo"), &message)));
}

static void admit(Single *bo, uint64_t now, const char *name)
{
    const mesh_messages_MeshCall call = {.tag = mesh_messages_MeshCall_Admit,
                                         .as.Admit = {.id = {dol_str(name)}, .may_vote = true}};
    assert_true(core_call(bo->node, now, CORE_CHANNEL_mesh,
                          core_pack(bo->core, &mesh_messages_MeshCall_type, &call)));
}

static void accuse(Single *bo, uint64_t now, const char *name, bool dead)
{
    mesh_messages_Update update = {
        .tag = mesh_messages_Update_Accused,
        .as.Accused = {
            .node = {dol_str(name)}, .incarnation = 1, .dead = dead, .by = {dol_str("cy")}}};
    tell(bo, now, "cy",
         (mesh_messages_MeshMessage){mesh_messages_MeshMessage_Gossip,
                                     .as.Gossip = {{&update, 1, 0}}});
}

/* A probe is retried to its original target, even if the member indices have changed. */
static void test_join_during_probe(void **state)
{
    Single *bo = *state;
    uint64_t now = core_state(bo->node)->mesh.members.rounds.next.value;
    assert_true(core_time(bo->node, now));
    assert_int_equal(bo->receiver, 'c');
    admit(bo, now, "ada");
    assert_true(core_time(bo->node, now + mesh_membership_PROBE_TIMEOUT_MS - 1));
    bo->receiver = 0;
    assert_true(core_time(bo->node, now + mesh_membership_PROBE_TIMEOUT_MS));
    assert_int_equal(bo->receiver, 'c');
}

/* After a long partition, the group may elect a leader with voters that are still marked dead. */
static void test_lost_voter_is_probed(void **state)
{
    Single *bo = *state;
    const dol_String voters[] = {dol_str("bo"), dol_str("cy")};
    assert_true(core_leader(bo->node, 1000, dol_str(""), 1, voters + 1, 1, 1));
    accuse(bo, 1000, "cy", true);
    assert_int_equal(bo->receiver, 0);
    assert_true(core_leader(bo->node, 1000, voters[0], 2, voters, 2, 2));
    assert_int_equal(bo->receiver, 'c');
}

/* A voter probes its nexus immediately, instead of waiting for a scheduled probe to detect the
   partition. */
static void test_nexus_is_probed(void **state)
{
    Single *bo = *state;
    const dol_String voters[] = {dol_str("bo"), dol_str("cy")};
    assert_true(core_leader(bo->node, 1000, voters[1], 1, voters, 2, 2));
    admit(bo, 1000, "ada");
    accuse(bo, 1000, "ada", false);
    assert_int_equal(bo->receiver, 'c');
}

/* The group has no leader in term 1, and then a certificate says that `nexus` leads. */
static void hear_of_nexus(Single *bo, const char *nexus, uint64_t term)
{
    const dol_String voters[] = {dol_str("bo"), dol_str("cy")};
    assert_true(core_leader(bo->node, 1000, dol_str(""), 1, voters, 2, 2));
    certify(bo->core, bo->node,
            (mesh_certificates_LeadershipClaim){.term = term, .nexus = {dol_str(nexus)}}, voters,
            2);
}

/* Any node that has a certificate replies to a query for the voters. */
static void test_enquiry_is_answered(void **state)
{
    Single *bo = *state;
    hear_of_nexus(bo, "cy", 1);
    admit(bo, 1000, "ada");
    tell(bo, 1000, "ada",
         (mesh_messages_MeshMessage){.tag = mesh_messages_MeshMessage_QueryVoters});
    assert_int_equal(bo->receiver, 'a');
}

/* A voter that is out of contact with its group also queries a nexus that was elected without
   it. */
static void test_new_nexus_is_asked(void **state)
{
    Single *bo = *state;
    hear_of_nexus(bo, "di", 2);
    assert_true(core_time(bo->node, 1000));
    assert_int_equal(bo->receiver, 'd');
}

/* The other voters may not know yet that a nexus has stepped down. */
static void test_no_leadership_by_hearsay(void **state)
{
    Single *bo = *state;
    hear_of_nexus(bo, "bo", 1);
    assert_false(core_state(bo->node)->mesh.leadership.nexus.some);
}

/* A request after an idle period is proposed immediately. Requests that follow closely are batched
   into one entry. */
static void test_shared_entry(void **state)
{
    Single *bo = *state;
    const enr_types_NodeId me = {dol_str("bo")}, cy = {dol_str("cy")};
    assert_true(core_leader(bo->node, 1000, me.value, 1, &me.value, 1, 1));
    ledger_messages_LedgerMessage ask = {.tag = ledger_messages_LedgerMessage_Request};
    for (uint64_t i = 0; i < 4; i++) {
        ask.as.Request.request = (ledger_messages_LedgerRequest){
            .by = cy,
            .number = i + 1,
            .authority = {.tag = enr_commands_Authority_Owner, .as.Owner = cy},
            .command = {.tag = enr_commands_LedgerCommand_Release}};
        assert_true(
            core_frame(bo->node, 1000 + 3 * i,
                       pack_frame(bo->core, CORE_CHANNEL_ledger, cy.value, me.value, &ask)));
        assert_int_equal(bo->orders, 1);
    }
    assert_true(core_time(bo->node, 1000 + ledger_batcher_BATCH_DELAY_MS));
    assert_int_equal(bo->entries, 2);
    assert_int_equal(bo->orders, 4);
}

/* A frame from a newer node may use a channel, or a format, that this build lacks. */
static void test_unknown_channel(void **state)
{
    Single *bo = *state;
    uint64_t before = core_hash(bo->node);
    mesh_channel_Frame frame = {
        .from = {dol_str("cy")}, .to = {dol_str("bo")}, .channel = 200, .format = MESH_FORMAT};
    assert_true(core_frame(bo->node, 1000, core_pack(bo->core, &mesh_channel_Frame_type, &frame)));
    frame.channel = CORE_CHANNEL_mesh;
    frame.format = UINT8_MAX;
    assert_true(core_frame(bo->node, 1000, core_pack(bo->core, &mesh_channel_Frame_type, &frame)));
    assert_int_equal(core_refusals(bo->node, mesh_channel_Refusal_UnknownType), 1);
    assert_int_equal(core_refusals(bo->node, mesh_channel_Refusal_NewerFormat), 1);
    frame.format = MESH_FORMAT;
    frame.payload =
        (dol_List_UInt8){&(uint8_t){mesh_messages_MeshMessage_Ping}, 1, 0}; /* cut off */
    assert_false(core_frame(bo->node, 1000, core_pack(bo->core, &mesh_channel_Frame_type, &frame)));
    assert_int_equal(core_refusals(bo->node, mesh_channel_Refusal_UnknownType), 1);
    assert_int_equal(core_hash(bo->node), before);
}

/* ---- the cache of entries ---- */

typedef struct Reading {
    core_Entries *entries;
    dol_String bytes;
    const ledger_messages_Batch *batch;
} Reading;

static void read_entry(dol_Context *ctx, void *data)
{
    Reading *r = data;
    r->batch = core_entries_read(r->entries, ctx, r->bytes);
}

/* The cache returns the correct requests for each entry: when the caller reuses its buffer, after
   the cache was cleared, and after an invalid entry. */
static void test_entry_cache(void **state)
{
    Single *bo = *state;
    dol_Context *ctx = dol_context_new(NULL);
    Reading r = {.entries = core_entries_new(NULL)};
    for (uint64_t i = 0; i < 100; i++) {
        ledger_messages_LedgerRequest order = {
            .by = {dol_str("cy")},
            .number = i % 40,
            .authority = {.tag = enr_commands_Authority_Writer},
            .command = {.tag = enr_commands_LedgerCommand_Release}};
        ledger_messages_Batch batch = {.at = {1000}, .requests = {&order, 1, 0}};
        r.bytes = core_pack(bo->core, &ledger_messages_Batch_type, &batch);
        assert_true(dol_call(ctx, NULL, read_entry, &r));
        const ledger_messages_Batch *first = r.batch;
        assert_true(dol_equal(&ledger_messages_Batch_type, first, &batch));
        assert_true(dol_call(ctx, NULL, read_entry, &r));
        assert_ptr_equal(r.batch, first); /* it was not unpacked again */
        r.bytes.len--;
        assert_false(dol_call(ctx, NULL, read_entry, &r));
        assert_int_equal(dol_error(ctx)->kind, DOL_TRAP_INPUT);
    }
    core_entries_free(r.entries);
    dol_context_free(ctx);
}

#define SINGLE_TEST(test) cmocka_unit_test_setup_teardown(test, begin_single, end_single)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_failed_answers), cmocka_unit_test(test_refused_transfer),
        cmocka_unit_test(test_invented_claim), SINGLE_TEST(test_join_during_probe),
        SINGLE_TEST(test_shared_entry),        SINGLE_TEST(test_lost_voter_is_probed),
        SINGLE_TEST(test_nexus_is_probed),     SINGLE_TEST(test_enquiry_is_answered),
        SINGLE_TEST(test_new_nexus_is_asked),  SINGLE_TEST(test_no_leadership_by_hearsay),
        SINGLE_TEST(test_entry_cache),         SINGLE_TEST(test_unknown_channel),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
