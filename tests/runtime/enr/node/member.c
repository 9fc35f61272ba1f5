/* Tests a node's defences against other members, and the crash safety of key rotation. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/node/node.h"
#include "enr/platform/identity/actions.h"
#include "enr/platform/identity/rekey.h"
#include "enr/platform/identity/setup.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* ---- prices ---- */

/* Delivers a price response, which is a request number followed by 17 bytes. */
static void answer(node_Node *node, const node_Peer *from, uint64_t number)
{
    uint8_t data[25] = {0};
    node_store_le(data, number, 8);
    node_on_price_response(node, from, data, sizeof data);
}

static bool waits(const node_Node *node, uint64_t request)
{
    const node_Payment *payment = node->payments;
    while (payment && payment->request != request)
        payment = payment->next;
    return payment != NULL;
}

/* A price response counts only if it comes from the node that was queried, and never completes a
   payment. */
static void test_price_answers(void **state)
{
    node_Node *node = node_alloc(1, sizeof *node);
    node_Peer asked = {0}, other = {0};
    node_Payment *payment = node_alloc(1, sizeof *payment);
    node_Payment *price = node_alloc(1, sizeof *price);
    (void)state;
    *payment = (node_Payment){.request = 1, .next = price};
    *price = (node_Payment){.request = 2, .asked = &asked, .until = 1};
    node->payments = payment;
    answer(node, &asked, 1);
    answer(node, &other, 1);
    answer(node, &other, 2);
    assert_true(waits(node, 1) && waits(node, 2));
    answer(node, &asked, 2);
    assert_true(waits(node, 1) && !waits(node, 2));
    free(payment);
    free(node);
}

/* ---- a network of one node ---- */

typedef struct Place {
    char directory[100], config_path[120];
    node_Identity us;
    node_Network network;
    node_Config config;
} Place;

static void make_place(Place *place)
{
    *place = (Place){.directory = "/tmp/enr-test-XXXXXX"};
    assert_non_null(mkdtemp(place->directory));
    const node_Setup setup = {
        .directory = place->directory, .address_settings = "", .http = "127.0.0.1:1001"};
    assert_true(node_found_network(&setup, 5, 0));
    assert_null(node_load_network(place->directory, &place->network));
    snprintf(place->config_path, sizeof place->config_path, "%s/enr.toml", place->directory);
    assert_true(node_read_config(place->config_path, &place->config));
    assert_true(node_own_key(&place->config, &place->us));
}

static void remove_place(Place *place)
{
    char command[120];
    snprintf(command, sizeof command, "rm -r %s", place->directory);
    assert_int_equal(system(command), 0);
    node_identity_end(&place->us);
}

/* ---- a core that fails ---- */

static void on_frame(void *user, dol_String to, dol_String frame)
{
    (void)user;
    (void)to;
    (void)frame;
}

static void on_request(void *user, const mesh_messages_GroupRequest *proposal, dol_String entry)
{
    (void)user;
    (void)proposal;
    (void)entry;
}

static void on_ended(void *user, uint64_t request, economy_calls_PaymentResult end)
{
    node_on_payment_result(user, request, end);
}

/* A failed call leaves the core unchanged, so the core will never report the payment's result. */
static void test_failed_payment(void **state)
{
    static const core_Effects effects = {
        .send = on_frame, .propose = on_request, .ended = on_ended};
    static Place place;
    node_Node *node = node_alloc(1, sizeof *node);
    (void)state;
    make_place(&place);
    enr_types_NodeRecord record = place.config.record;
    record.id.value = dol_str(place.us.id);
    const node_options_NodeOptions genesis = {.record = record,
                                              .known = {&record, 1, 0},
                                              .balance = {5},
                                              .gates = {true, place.config.gates}};
    node->me = place.us;
    node->settling = true; /* suppresses pending work */
    node->core = core_context_new(&effects, NULL);
    assert_non_null(node->core);
    node->mesh = core_node_new(node->core, &genesis, 1, node);
    assert_non_null(node->mesh);
    /* Invalid UTF-8 fails in the core. */
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Buy,
                                      .as.Buy = {.from = {dol_str("\xff")}, .amount = {5}}};
    node_submit_payment(node, &call, &call.as.Buy.request, NULL, NULL);
    assert_int_equal(node->counts.faults, 1);
    assert_int_equal(node->counts.unpaid, 1);
    assert_null(node->payments);
    core_node_free(node->mesh);
    core_context_free(node->core);
    free(node);
    remove_place(&place);
}

/* ---- the roster ---- */

static void open_roster(Place *place, node_Peers *peers, node_Roster *roster)
{
    char error[TLOG_ERROR_BYTES];
    node_peers_begin(peers, &place->network, &place->us);
    assert_true(node_roster_open(roster, place->directory, peers, true, error));
}

static void close_roster(node_Peers *peers, node_Roster *roster)
{
    node_roster_close(roster);
    node_peers_end(peers);
}

/* The log entry commits a rotation. A crash before it leaves the old key in use, and after it the
   next start installs the new key. */
static void test_new_key(void **state)
{
    static Place place;
    node_Peers peers;
    node_Roster roster;
    node_Identity uncommitted, installed;
    char path[150];
    uint8_t signature[NODE_SIGNATURE];
    (void)state;
    make_place(&place);
    snprintf(path, sizeof path, "%s/node.key.new", place.directory);
    assert_true(node_new_key(path, &uncommitted));
    open_roster(&place, &peers, &roster);
    assert_memory_equal(&node_self(&peers)->key, &place.us.key, sizeof place.us.key);
    assert_false(node_install_new_key(&place.config, &node_self(&peers)->key));
    assert_null(node_commit_new_key(&place.config, &roster));
    close_roster(&peers, &roster);

    open_roster(&place, &peers, &roster);
    const node_Peer *me = node_self(&peers);
    assert_true(node_install_new_key(&place.config, &me->key));
    assert_true(node_own_key(&place.config, &installed));
    assert_string_equal(installed.id, place.us.id);
    assert_memory_equal(&installed.key, &uncommitted.key, sizeof installed.key);
    assert_null(node_peer_by_mldsa(&peers, place.us.key.mldsa));
    node_sign(&place.us, "test", (const uint8_t *)"x", 1, signature);
    assert_false(node_peer_signed(me, false, "test", (const uint8_t *)"x", 1, signature));
    assert_true(node_peer_signed(me, true, "test", (const uint8_t *)"x", 1, signature));
    /* The store is still open with the old key, which can no longer make the node leave. */
    node_append_departure(&roster);
    assert_false(me->revoked);
    close_roster(&peers, &roster);
    node_identity_end(&uncommitted);
    node_identity_end(&installed);
    remove_place(&place);
}

/* A certificate needs the consent of its key, and a root statement needs the root's signature. */
static void test_forged_statements(void **state)
{
    static Place place;
    node_Peers peers;
    node_Roster roster;
    node_Identity guest;
    node_Peer subject;
    dol_String json;
    (void)state;
    make_place(&place);
    node_identity_begin(&guest, (const uint8_t[NODE_SEED]){1});
    open_roster(&place, &peers, &roster);
    char id[NODE_ID + 1];
    node_invitee_id(place.us.id, &guest.key, id);
    trust_statements_Statement statement = {
        .tag = trust_statements_Statement_Certify,
        .as.Certify = {.id = dol_str(id),
                       .key = {.some = true, .value = dol_str(guest.id)},
                       .name = dol_str("guest")}};
    char *wrong = node_prove_possession(&guest, place.network.id, guest.id);
    char *right = node_prove_possession(&guest, place.network.id, place.us.id);
    assert_null(node_append_statement(&roster, &statement, &guest.key, wrong));
    /* A node cannot certify the id that the key has under another inviter. */
    node_invitee_id(guest.id, &guest.key, id);
    assert_null(node_append_statement(&roster, &statement, &guest.key, right));
    assert_int_equal(peers.count, 1);
    node_invitee_id(place.us.id, &guest.key, id);
    assert_null(node_append_statement(&roster, &statement, &guest.key, right));
    assert_int_equal(peers.count, 2);

    assert_null(node_draft_promotion(&roster, peers.list[1], &statement));
    assert_non_null(node_sign_as_root(&roster, &place.us, &statement, &json));
    node_Identity impostor = place.us;
    impostor.key = place.network.root;
    assert_null(node_sign_as_root(&roster, &impostor, &statement, &json));
    assert_non_null(node_append_root_statement(&roster, json, &subject));
    assert_true(tlog_append(roster.logs, NODE_ROOT_KIND, json.data, json.len));
    assert_int_equal(peers.list[1]->rights, 0);
    free(wrong);
    free(right);
    close_roster(&peers, &roster);
    node_identity_end(&guest);
    remove_place(&place);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_price_answers), cmocka_unit_test(test_failed_payment),
        cmocka_unit_test(test_new_key), cmocka_unit_test(test_forged_statements)};
    return sodium_init() < 0 ? 2 : cmocka_run_group_tests(tests, NULL, NULL);
}
