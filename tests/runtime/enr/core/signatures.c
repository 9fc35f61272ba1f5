/* Which signatures the core verifies, and when: ledger requests and quorum certificates. The nodes
   a, b and c are the voters; d and e are leaves with the `vote` right. A valid signature starts
   with the name of its signer and its purpose. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "frames.h"
#include "enr/core/authorization.h"

#include <node/node.h>

enum { NOW = 1000, NODES = 5, VOTERS = 3 };

static const char names[] = "abcde";

typedef struct Fixture {
    core_Context *core;
    core_Node *node;
    dol_String me;
    unsigned verified, proposed, paid, sent;
    core_KeySet keys; /* of the latest verification */
    uint8_t proofs[NODES][CORE_PROOF_BYTES];
} Fixture;

static enr_types_NodeId id_of(char name)
{
    return (enr_types_NodeId){{strchr(names, name), 1}};
}

static dol_List_UInt8 proof_of(Fixture *f, char signer, core_Purpose purpose)
{
    uint8_t *proof = f->proofs[signer - 'a'];
    proof[0] = (uint8_t)signer;
    proof[1] = (uint8_t)purpose;
    return (dol_List_UInt8){proof, CORE_PROOF_BYTES, 0};
}

static core_Verdict on_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                              dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES])
{
    Fixture *f = user;
    (void)bytes;
    f->verified++;
    f->keys = keys;
    if (by.len != 1)
        return CORE_UNKNOWN_SIGNER;
    return proof[0] == (uint8_t)by.data[0] && proof[1] == purpose ? CORE_SIGNED : CORE_FORGED;
}

static void on_send(void *user, dol_String to, dol_String frame)
{
    (void)to, (void)frame;
    ((Fixture *)user)->sent++;
}

static void on_propose(void *user, const mesh_messages_GroupRequest *request, dol_String entry)
{
    (void)entry;
    ((Fixture *)user)->proposed += request->tag == mesh_messages_GroupRequest_Append;
}

static void on_ended(void *user, uint64_t request, economy_calls_PaymentResult result)
{
    (void)request;
    ((Fixture *)user)->paid += result.tag == economy_calls_PaymentResult_Paid;
}

/* Starts the node `me`. If it is a voter, its Raft group reports that a leads in term 1. */
static void begin(Fixture *f, char me)
{
    static const core_Effects effects = {
        .send = on_send, .propose = on_propose, .ended = on_ended, .verify = on_verify};
    enr_types_NodeRecord records[NODES];
    dol_String voters[NODES];
    for (int i = 0; i < NODES; i++) {
        records[i] = (enr_types_NodeRecord){.id = id_of(names[i]),
                                            .uptime = i < VOTERS, /* only the voters are eligible */
                                            .bandwidth = 100000000,
                                            .reputation = 1 - i / 100.0,
                                            .health_passing = true};
        voters[i] = records[i].id.value;
    }
    const node_options_NodeOptions options = {
        .record = records[me - 'a'], .known = {records, NODES, 0}, .balance = {1000}, .seed = 1};
    *f = (Fixture){.core = core_context_new(&effects, NULL), .me = id_of(me).value};
    f->node = core_node_new(f->core, &options, NOW, f);
    assert_non_null(f->node);
    assert_true(me - 'a' >= VOTERS ||
                core_leader(f->node, NOW, voters[0], 1, voters, VOTERS, VOTERS));
}

static void end(Fixture *f)
{
    core_node_free(f->node);
    core_context_free(f->core);
}

static void deliver(Fixture *f, char from, core_ChannelId channel, const void *message)
{
    assert_true(
        core_frame(f->node, NOW, pack_frame(f->core, channel, id_of(from).value, f->me, message)));
}

/* ---- ledger requests ---- */

static ledger_messages_LedgerRequest request_of(Fixture *f, char author, char signer)
{
    return (ledger_messages_LedgerRequest){
        .by = id_of(author),
        .number = 1,
        .authority = {.tag = enr_commands_Authority_Owner, .as.Owner = id_of(author)},
        .command = {.tag = enr_commands_LedgerCommand_Release},
        .proof = proof_of(f, signer, CORE_PURPOSE_REQUEST)};
}

static void submit(Fixture *f, char from, ledger_messages_LedgerRequest request)
{
    deliver(f, from, CORE_CHANNEL_ledger,
            &(ledger_messages_LedgerMessage){.tag = ledger_messages_LedgerMessage_Request,
                                             .as.Request.request = request});
}

static void test_leader_verifies_requests(void **state)
{
    static enr_accounts_Payment payments[20000];
    Fixture f;
    (void)state;
    begin(&f, 'a');
    submit(&f, 'd', request_of(&f, 'd', 'e'));
    submit(&f, 'd', request_of(&f, 'e', 'e')); /* a genuine request of another node */
    submit(&f, 'd', request_of(&f, 'e', 'd'));
    ledger_messages_LedgerRequest request = request_of(&f, 'd', 'd');
    request.number = 0; /* the number of system commands, which are unsigned */
    submit(&f, 'd', request);
    request = request_of(&f, 'd', 'd');
    request.proof = proof_of(&f, 'd', CORE_PURPOSE_REPORT);
    submit(&f, 'd', request);
    request = request_of(&f, 'd', 'd');
    for (size_t i = 0; i < DOL_COUNT(payments); i++)
        payments[i] = (enr_accounts_Payment){.to = id_of('e'), .amount = {1000}};
    request.command =
        (enr_commands_LedgerCommand){.tag = enr_commands_LedgerCommand_PayAll,
                                     .as.PayAll = {id_of('d'), {payments, DOL_COUNT(payments), 0}}};
    submit(&f, 'd', request);
    assert_int_equal(f.proposed, 0);
    f.verified = 0;
    submit(&f, 'd', request_of(&f, 'd', 'd'));
    assert_true(f.proposed == 1 && f.verified == 1 && f.keys == CORE_CURRENT_KEY);
    end(&f);
}

static dol_String entry_of(Fixture *f, ledger_messages_LedgerRequest request)
{
    static char bytes[200];
    dol_String entry =
        core_pack(f->core, &ledger_messages_Batch_type,
                  &(ledger_messages_Batch){.at = {NOW}, .requests = {&request, 1, 0}});
    assert_in_range(entry.len, 1, sizeof bytes);
    return (dol_String){memcpy(bytes, entry.data, entry.len), entry.len};
}

static void test_follower_verifies_entries(void **state)
{
    Fixture f;
    (void)state;
    begin(&f, 'b');
    for (int committed = 0; committed < 2; committed++) {
        ledger_messages_LedgerRequest request = request_of(&f, 'd', 'a');
        assert_int_equal(core_check_entry(f.node, NOW, 0, committed, entry_of(&f, request)),
                         CORE_ENTRY_REJECTED);
        request.by.value = dol_str("newcomer");
        assert_int_equal(core_check_entry(f.node, NOW, 0, committed, entry_of(&f, request)),
                         CORE_ENTRY_UNDECIDED);
        assert_int_equal(core_check_entry(f.node, NOW, 0, committed, dol_str("x")),
                         CORE_ENTRY_REJECTED);
    }
    f.verified = 0;
    dol_String entry = entry_of(&f, request_of(&f, 'd', 'd'));
    assert_int_equal(core_check_entry(f.node, NOW, 0, false, entry), CORE_ENTRY_ACCEPTED);
    assert_true(core_committed(f.node, NOW, 2, entry));
    assert_true(f.verified == 1 && f.keys == CORE_ANY_KEY);
    end(&f);
}

/* ---- certificates ---- */

/* Sends a certificate from d. `voters` must be sorted. A capital letter in `signers` is a signature
   that d has forged in the name of that node. */
static void certify(Fixture *f, uint64_t epoch, const char *voters, uint64_t term, char nexus,
                    const char *signers)
{
    enr_types_NodeId ids[NODES];
    mesh_certificates_VoterSignature signatures[NODES];
    mesh_certificates_QuorumCertificate certificate = {
        {.epoch = epoch,
         .voters = {ids, (uint32_t)strlen(voters), 0},
         .term = term,
         .nexus = id_of(nexus)},
        {signatures, (uint32_t)strlen(signers), 0}};
    for (size_t i = 0; voters[i]; i++)
        ids[i] = id_of(voters[i]);
    for (size_t i = 0; signers[i]; i++) {
        char name = (char)(signers[i] | 0x20);
        signatures[i] = (mesh_certificates_VoterSignature){
            id_of(name), proof_of(f, name == signers[i] ? name : 'd', CORE_PURPOSE_VOTERS)};
    }
    deliver(f, 'd', CORE_CHANNEL_mesh,
            &(mesh_messages_MeshMessage){.tag = mesh_messages_MeshMessage_Voters,
                                         .as.Voters.certificates = {&certificate, 1, 0}});
}

static int nexus_at(const Fixture *f)
{
    const dol_Option_enr_types_NodeId *nexus = &core_state(f->node)->mesh.leadership.nexus;
    return nexus->some ? nexus->value.value.data[0] : 0;
}

static void forge_certificates(Fixture *f)
{
    const uint64_t term = UINT64_C(1) << 62;
    uint64_t before = core_hash(f->node);
    certify(f, 0, "abc", term, 'd', "AB");
    certify(f, 0, "abc", term, 'd', "aa");
    assert_int_equal(core_hash(f->node), before);
    certify(f, 0, "abc", term, 'd', "");
    certify(f, 0, "abc", term, 'd', "de");
    certify(f, 0, "abc", term, 'd', "ad"); /* one voter colludes */
    certify(f, 0, "d", term, 'd', "d");
    certify(f, 1, "d", term, 'd', "ad");
    certify(f, 1, "", term, 'd', "");
    certify(f, 2, "d", term, 'd', "d");
    assert_int_equal(core_refusals(f->node, mesh_channel_Refusal_BadSignature), 2);
    assert_int_equal(core_refusals(f->node, mesh_channel_Refusal_Invalid), 6);
}

static void test_voter_ignores_forged_certificates(void **state)
{
    Fixture f;
    (void)state;
    begin(&f, 'b');
    forge_certificates(&f);
    assert_true(nexus_at(&f) == 'a' && core_state(f.node)->ledger.replica.some);
    assert_int_equal(core_state(f.node)->mesh.leadership.voters.len, VOTERS);
    end(&f);
}

static void reply(Fixture *f, char from)
{
    ledger_messages_LedgerMessage message = {.tag = ledger_messages_LedgerMessage_Reply};
    message.as.Reply.number = core_state(f->node)->economy.payments.number;
    message.as.Reply.outcome = (enr_sessions_Outcome){
        .tag = enr_sessions_Outcome_Recorded, .as.Recorded.tag = enr_idempotency_CallOutcome_Paid};
    deliver(f, from, CORE_CHANNEL_ledger, &message);
}

static void test_only_the_certified_nexus_confirms_a_payment(void **state)
{
    enr_accounts_Payment payment = {.to = id_of('a'), .amount = {10}};
    const economy_calls_EconomyCall pay = {
        .tag = economy_calls_EconomyCall_PayOut,
        .as.PayOut = {.request = 1, .payments = {&payment, 1, 0}}};
    Fixture f;
    (void)state;
    begin(&f, 'e');
    certify(&f, 0, "abc", 1, 'a', "ab");
    forge_certificates(&f);
    assert_true(core_call(f.node, NOW, CORE_CHANNEL_economy,
                          core_pack(f.core, &economy_calls_EconomyCall_type, &pay)));
    reply(&f, 'd');
    reply(&f, 'b');
    assert_int_equal(f.paid, 0);
    reply(&f, 'a');
    assert_int_equal(f.paid, 1);
    end(&f);
}

static void test_former_voters_have_no_say(void **state)
{
    Fixture f;
    (void)state;
    begin(&f, 'e');
    certify(&f, 1, "cd", 2, 'c', "acd");
    certify(&f, 0, "abc", 9, 'a', "ab");
    certify(&f, 1, "ab", 9, 'a', "ab");
    certify(&f, 2, "ab", 9, 'a', "ab");
    assert_int_equal(nexus_at(&f), 'c');
    end(&f);
}

/* Two former voters show a fork to a node that has not seen the real chain. */
static void test_revocation_cures_a_fork(void **state)
{
    Fixture f;
    (void)state;
    begin(&f, 'e');
    certify(&f, 1, "a", UINT64_MAX, 'b', "ab");
    assert_int_equal(nexus_at(&f), 'b');
    const mesh_messages_MeshCall revoke = {.tag = mesh_messages_MeshCall_Revoke,
                                           .as.Revoke.id = id_of('a')};
    assert_true(core_call(f.node, NOW, CORE_CHANNEL_mesh,
                          core_pack(f.core, &mesh_messages_MeshCall_type, &revoke)));
    certify(&f, 1, "cd", 2, 'c', "acd");
    assert_int_equal(nexus_at(&f), 'c');
    end(&f);
}

/* A voter signs only what its own Raft member has reported. */
static void test_endorsements(void **state)
{
    enr_types_NodeId voters[] = {id_of('a'), id_of('b'), id_of('c')};
    mesh_certificates_LeadershipClaim claims[] = {
        {.voters = {voters, 3, 0}, .term = 1, .nexus = id_of('d')},
        {.voters = {voters, 3, 0}, .term = 2, .nexus = id_of('a')},
        {.epoch = 1, .voters = {voters, 1, 0}, .term = 1, .nexus = id_of('a')},
        {.voters = {voters, 3, 0}, .term = 1, .nexus = id_of('a')}};
    Fixture f;
    (void)state;
    begin(&f, 'b');
    for (size_t i = 0; i < DOL_COUNT(claims); i++) {
        f.sent = 0;
        claims[i].layout.some = true;
        deliver(&f, claims[i].nexus.value.data[0], CORE_CHANNEL_mesh,
                &(mesh_messages_MeshMessage){.tag = mesh_messages_MeshMessage_Endorse,
                                             .as.Endorse.claim = claims[i]});
        assert_int_equal(f.sent, i == DOL_COUNT(claims) - 1);
    }
    end(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_leader_verifies_requests),
        cmocka_unit_test(test_follower_verifies_entries),
        cmocka_unit_test(test_voter_ignores_forged_certificates),
        cmocka_unit_test(test_only_the_certified_nexus_confirms_a_payment),
        cmocka_unit_test(test_former_voters_have_no_say),
        cmocka_unit_test(test_revocation_cures_a_fork),
        cmocka_unit_test(test_endorsements),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
