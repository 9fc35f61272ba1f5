/* Tests the flow control of relay.c. The links are stubs that count the messages sent on them. */
#include "enr/cluster/paths/inner.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { SENDER, RELAY, GUEST, OTHER, PEERS };

typedef struct Peer {
    node_Peer peer; /* must be first */
    paths_Peer state;
    size_t backlog, messages, bulk_messages;
} Peer;

typedef struct Fixture {
    paths_Paths paths; /* must be first */
    Host host;
    Peer peers[PEERS];
    uint64_t now;
} Fixture;

#define host_now(host) (((Fixture *)(host)->node)->now)
#define paths_on_use(paths, peer) ((void)0)
#define node_link_stream(peer) ((const node_Stream *)(const void *)(peer))
#define node_link_backlog(peer) (((const Peer *)(peer))->backlog)
#define node_link_send(links, peer, type, data, len) \
    ((void)(data), (void)(len), ((Peer *)(peer))->messages++)
#define node_link_send_bulk(links, peer, type, data, len) (((Peer *)(peer))->bulk_messages++)
#define node_link_can_send_bulk(peer) true
#define paths_path_of(paths, route) ((paths_Path){.kind = PATHS_DIRECT})
#define paths_peer(paths, peer) ((void)(paths), &((Peer *)(peer))->state)
#define paths_find(paths, id) (&((Fixture *)(paths))->peers[(id)[0]].state)
#define paths_send_on(to, path, type, data, len) ((void)(path))
#define host_take_datagram(host, route, data, len) ((void)0)
#define host_timer_start(timer, delay_ms) ((void)(timer))

#include "enr/cluster/paths/relay.c"

#include <stdio.h>

static int set_up(void **state)
{
    Fixture *f = *state = node_alloc(1, sizeof *f);
    f->now = 1000;
    f->host.node = f;
    f->paths.host = &f->host;
    f->paths.relay_bytes_per_s = 100 << 20;
    for (unsigned i = 0; i < PEERS; i++) {
        Peer *peer = &f->peers[i];
        snprintf(peer->peer.id, sizeof peer->peer.id, "%02x%030d", i, 0);
        peer->state = (paths_Peer){.paths = &f->paths, .peer = &peer->peer};
        paths_relay_begin(&peer->state);
    }
    return 0;
}

static int tear_down(void **state)
{
    Fixture *f = *state;
    for (unsigned i = 0; i < PEERS; i++)
        paths_relay_end(&f->peers[i].state);
    free(f);
    return 0;
}

static void receive(Fixture *f, unsigned from, uint8_t kind, uint8_t to, uint64_t position)
{
    uint8_t message[HEADER_BYTES] = {kind, to};
    node_store_le(message + POSITION, position, 8);
    paths_on_relay(&f->paths, &f->peers[from].peer, message, sizeof message);
}

static void test_congested_destination_delays_no_other(void **state)
{
    Fixture *f = *state;
    f->peers[GUEST].backlog = MAX_BACKLOG_BYTES + 1;
    receive(f, SENDER, FROM_RESPONDER, GUEST, CREDIT_STEP_BYTES);
    receive(f, SENDER, FROM_RESPONDER, OTHER, HEADER_BYTES);
    assert_int_equal(f->peers[OTHER].messages, 1);
    assert_int_equal(f->peers[GUEST].messages + f->peers[SENDER].messages, 0);
    f->peers[GUEST].backlog = 0;
    forward_incoming(&f->peers[SENDER].state);
    assert_int_equal(f->peers[GUEST].messages, 1);
    assert_int_equal(f->peers[SENDER].messages, 1); /* the credit */
    assert_int_equal(f->peers[SENDER].state.relay.incoming_bytes[0], 0);
}

static void test_each_destination_has_a_window(void **state)
{
    enum { PER_WINDOW = WINDOW_BYTES / (HEADER_BYTES + MAX_DATA_BYTES) };
    static const uint8_t data[4 * WINDOW_BYTES];
    Fixture *f = *state;
    Peer *relay = &f->peers[RELAY];
    transport_send(&relay->state, f->peers[GUEST].peer.id, 1, false, data, sizeof data);
    assert_int_equal(relay->messages, PER_WINDOW);
    transport_send(&relay->state, f->peers[OTHER].peer.id, 2, false, data, sizeof data);
    assert_int_equal(relay->messages, 2 * PER_WINDOW);
    receive(f, RELAY, CREDIT, OTHER, PER_WINDOW * (HEADER_BYTES + MAX_DATA_BYTES));
    assert_int_equal(relay->messages, 3 * PER_WINDOW);
}

static void test_bulk_gets_only_the_rate_that_control_leaves(void **state)
{
    Fixture *f = *state;
    f->paths.relay_bytes_per_s = 2 * HEADER_BYTES;
    for (uint64_t i = 2; i < 5; i++)
        receive(f, SENDER, FROM_RESPONDER | BULK, OTHER, i * HEADER_BYTES);
    for (uint64_t i = 2; i < 4; i++)
        receive(f, SENDER, FROM_RESPONDER, OTHER, i * HEADER_BYTES);
    assert_int_equal(f->peers[OTHER].messages, 2);
    for (size_t second = 0; second < 3; second++, f->now += 1000) {
        forward_incoming(&f->peers[SENDER].state);
        assert_int_equal(f->peers[OTHER].bulk_messages, second < 2 ? 2 : 3);
    }
}

static void test_window_stays_closed_while_the_relay_repeats_its_credit(void **state)
{
    static const uint8_t data[4 * WINDOW_BYTES];
    Fixture *f = *state;
    Peer *relay = &f->peers[RELAY];
    transport_send_bulk(&relay->state, f->peers[OTHER].peer.id, 1, false, data, sizeof data);
    size_t sent = relay->bulk_messages;
    f->peers[GUEST].backlog = MAX_BACKLOG_BYTES + 1;
    receive(f, SENDER, FROM_RESPONDER, GUEST, HEADER_BYTES);
    for (size_t repeats = 1; repeats <= 2 * CREDIT_TIMEOUT_MS / CREDIT_REPEAT_MS; repeats++) {
        f->now += CREDIT_REPEAT_MS;
        forward_incoming(&f->peers[SENDER].state);
        assert_int_equal(f->peers[SENDER].messages, repeats);
        receive(f, RELAY, CREDIT | BULK, OTHER, 0);
        send_outgoing(&relay->state, relay->state.relay.flows);
        assert_int_equal(relay->bulk_messages, sent);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_bulk_gets_only_the_rate_that_control_leaves, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_window_stays_closed_while_the_relay_repeats_its_credit,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_congested_destination_delays_no_other, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_each_destination_has_a_window, set_up, tear_down)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
