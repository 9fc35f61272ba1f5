/* Tests a node's defences against other members, and the crash safety of key rotation. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "enr/node/node.h"
#include "enr/identity/rekey.h"
#include "enr/identity/setup.h"
#include "port.h"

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

/* ---- a network of two founders ---- */

typedef struct Place {
    char directory[100], config_path[120];
    node_Identity us, them;
    node_Founder founders[2];
    node_Network network;
    node_Config config;
} Place;

/* Creates the data directory of the node `us`. The other founder has none. */
static void make_place(Place *place, unsigned port)
{
    char address[40], http[40];
    node_Bytes text = {0};
    unsigned line;
    *place = (Place){.directory = "/tmp/enr-test-XXXXXX"};
    assert_non_null(mkdtemp(place->directory));
    snprintf(address, sizeof address, "127.0.0.1:%u", port);
    snprintf(http, sizeof http, "127.0.0.1:%u", port + 1);
    assert_true(node_write_directory(place->directory, address, http, 0, &place->us));
    crypto_sign_keypair(place->them.key.ed25519, place->them.secret);
    node_id_of(&place->them.key, place->them.id);
    place->founders[0].key = place->us.key;
    place->founders[1].key = place->them.key;
    node_read_address(address, &place->founders[0].address);
    node_read_address("127.0.0.1:1", &place->founders[1].address);
    node_Network network = {.balance = 5, .founders = place->founders, .count = 2};
    node_write_network(&network, &text);
    node_bytes_append(&text, "", 1);
    assert_true(node_read_network((char *)text.data, &place->network, &line));
    node_bytes_free(&text);
    assert_true(node_write_founding(place->directory, &place->network, true));
    snprintf(place->config_path, sizeof place->config_path, "%s/enr.toml", place->directory);
    assert_true(node_read_config(place->config_path, &place->config));
}

static void remove_place(Place *place)
{
    char command[120];
    snprintf(command, sizeof command, "rm -r %s", place->directory);
    assert_int_equal(system(command), 0);
    free(place->network.founders);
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
    make_place(&place, 1000);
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
    node_pay(node, dol_str("\xff"), 5, false, NULL); /* invalid UTF-8 fails in the core */
    assert_int_equal(node->counts.faults, 1);
    assert_int_equal(node->counts.unpaid, 1);
    assert_null(node->payments);
    core_node_free(node->mesh);
    core_context_free(node->core);
    free(node);
    remove_place(&place);
}

/* ---- a new key ---- */

static void test_new_key(void **state)
{
    static Place place;
    node_Identity new, found;
    char name[150], old[150], change[150];
    node_Bytes kept, admission;
    (void)state;
    make_place(&place, 1000);
    snprintf(name, sizeof name, "%s/node.key", place.directory);
    snprintf(old, sizeof old, "%s/node.key.revoked", place.directory);
    snprintf(change, sizeof change, "%s/node.key.change", place.directory);
    assert_false(node_find_new_key(&place.config, &new));
    assert_true(node_make_new_key(&place.config, &new));
    assert_true(node_make_new_key(&place.config, &found)); /* a retry reuses the key */
    assert_string_equal(found.id, new.id);
    /* The rotation is not committed yet, so the old key is still in use. */
    assert_true(node_own_key(&place.config, &found));
    assert_string_equal(found.id, place.us.id);
    assert_true(node_decide_change(&place.config, &place.network, &place.us, new.key.ed25519));
    assert_true(node_read_file(change, 1000, &kept));
    /* Simulate a crash after the old key was renamed. */
    assert_int_equal(rename(name, old), 0);
    assert_true(node_own_key(&place.config, &found));
    assert_string_equal(found.id, new.id);
    assert_int_not_equal(access(change, F_OK), 0);
    /* Simulate a crash before KEY.change was removed. The rotation must not run again. */
    assert_true(node_write_file(change, kept.data, kept.len, 0600));
    assert_true(node_own_key(&place.config, &found));
    assert_string_equal(found.id, new.id);
    assert_true(node_read_key(old, &found));
    assert_string_equal(found.id, place.us.id);
    /* Peers accept the new key and reject the old key. */
    node_Peers peers;
    struct sockaddr_in6 address = place.founders[0].address;
    node_peers_begin(&peers, &place.network, &new);
    snprintf(name, sizeof name, "%s/revoked", place.directory);
    node_bytes_free(&kept);
    assert_true(node_read_file(name, 1000, &kept));
    assert_int_equal(kept.len, NODE_REVOCATION);
    assert_int_equal(node_learn_revocation(&peers, kept.data), NODE_UPDATED);
    snprintf(name, sizeof name, "%s/admission", place.directory);
    assert_true(node_read_file(name, 1000, &admission));
    node_sign_own_record(&peers, admission.data, admission.data + NODE_KEY, &address, 1, 50);
    assert_non_null(node_peer_with(&peers, new.key.ed25519));
    node_peers_end(&peers);
    node_bytes_free(&kept);
    node_bytes_free(&admission);
    remove_place(&place);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {cmocka_unit_test(test_price_answers),
                                              cmocka_unit_test(test_failed_payment),
                                              cmocka_unit_test(test_new_key)};
    return sodium_init() < 0 ? 2 : cmocka_run_group_tests(tests, NULL, NULL);
}
