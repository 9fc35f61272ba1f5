/* Tests that a link delivers each message once and in order while its connections change. */
/* SIMULATED */
#include "test.h"

#include "enr/platform/net/link_internal.h"

/* Returns a value that identifies a host's control connection at both ends. */
static uint64_t connection_id(Host *host, const Host *other)
{
    uint8_t id[8];
    assert_true(node_is_connected(host_peer(host, other)));
    node_stream_export(node_link_stream(host_peer(host, other)), "EXPORTER-test", id, sizeof id);
    return node_load_le(id, sizeof id);
}

static void assert_converged(Host *a, Host *b)
{
    assert_int_equal(connection_id(a, b), connection_id(b, a));
    assert_int_equal(host_connections(a, b), 1);
    assert_int_equal(host_connections(b, a), 1);
    assert_int_equal(node_link_backlog(host_peer(a, b)) + node_link_backlog(host_peer(b, a)), 0);
}

static void test_simultaneous_dials(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < 25; seed++) {
        World *world = world_new();
        Host *a = world->hosts, *b = a + 1;
        world->random = seed;
        a->dial_route = b->dial_route = ROUTES; /* a redial would hide a failure to agree */
        for (unsigned route = 0; route <= seed % ROUTES; route++) {
            host_dial(a, b, route);
            host_dial(b, a, route);
        }
        send_text(a, b, "x");
        send_text(b, a, "y");
        world_advance(world, 3000);
        assert_converged(a, b);
        assert_bytes(&b->messages, "x");
        assert_bytes(&a->messages, "y");
        assert_int_equal(a->sessions + b->sessions, 2);
        world_free(world);
    }
}

static void test_move_after_a_route_fails(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    send_text(a, b, "delivered but unacknowledged, ");
    world_settle(world);
    world->is_down[0] = true;
    send_text(a, b, "lost, ");
    send_text(b, a, "lost too");
    world_settle(world);
    host_dial(b, a, 1);
    send_text(a, b, "during the move");
    world_settle(world); /* without any timeout */
    assert_bytes(&b->messages, "delivered but unacknowledged, lost, during the move");
    assert_bytes(&a->messages, "lost too");
    world_advance(world, 3000);
    assert_converged(a, b);
    assert_ptr_equal(node_stream_route(node_link_stream(host_peer(a, b)))->transport,
                     &a->ports[1].transport);
}

static void test_stalled_connection_is_replaced(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    send_text(a, b, "x");
    world_advance(world, 20000);
    assert_int_equal(a->failures[NODE_END_TIMEOUT], 0); /* an idle connection is not stalled */
    world->is_down[0] = true;
    a->dial_route = 1;
    send_text(a, b, "y");
    world_advance(world, 6000);
    assert_int_equal(a->failures[NODE_END_TIMEOUT], 1);
    assert_bytes(&b->messages, "xy");
}

static void test_peer_that_never_acknowledges_is_stalled(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    send_text(a, b, "x");
    world_settle(world);
    ((Link *)host_peer(b, a)->link)->lanes[LANE_CONTROL].delivered = 0;
    for (int second = 0; second < 35; second++) {
        if (second <= 25)
            assert_int_equal(a->failures[NODE_END_TIMEOUT], 0);
        send_text(b, a, "y");
        world_advance(world, 1000);
    }
    assert_int_equal(a->failures[NODE_END_TIMEOUT], 1);
}

static void assert_sequence(const node_Bytes *messages, uint64_t count)
{
    assert_int_equal(messages->len, 4 * count);
    for (uint64_t i = 0; i < count; i++)
        assert_int_equal(node_load_le(messages->data + 4 * i, 4), i);
}

/* Both hosts send numbered messages, while dials, closes and packet loss interleave at random. */
static void run_turbulence(uint64_t seed)
{
    World *world = world_new();
    uint64_t sent[2] = {0};
    world->random = seed;
    for (int step = 0; step < 600; step++) {
        uint64_t side = world_random(world, 2), action = world_random(world, 100);
        Host *host = &world->hosts[side], *other = &world->hosts[!side];
        node_Peer *peer = host_peer(host, other);
        uint8_t number[4];
        if (action < 20) {
            node_store_le(number, sent[side]++, sizeof number);
            assert_true(node_link_send(host->links, peer, 1, number, sizeof number));
        } else if (action < 23) {
            host_dial(host, other, (unsigned)world_random(world, ROUTES));
        } else if (action < 25 && node_is_connected(peer)) {
            node_stream_close(node_link_stream(peer));
        } else {
            /* Loss during a handshake would be repaired only by a timeout in real time. */
            bool may_lose = !node_link_is_dialing(peer) && node_is_connected(peer) &&
                            !node_link_is_dialing(host_peer(other, host));
            world->is_down[0] = world->is_down[1] = action == 99 && may_lose;
            world_step(world);
            world->is_down[0] = world->is_down[1] = false;
        }
    }
    world_advance(world, 9000);
    assert_sequence(&world->hosts[1].messages, sent[0]);
    assert_sequence(&world->hosts[0].messages, sent[1]);
    world_free(world);
}

static void test_turbulence(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < 15; seed++)
        run_turbulence(seed);
}

static void test_restart_starts_a_new_session(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    send_text(b, a, "1");
    send_text(b, a, "2");
    world_settle(world);
    send_text(a, b, "once, ");
    world_settle(world);
    host_restart(b); /* before it has acknowledged the message */
    node_stream_close(node_link_stream(host_peer(a, b)));
    send_text(a, b, "queued");
    world_settle(world);
    send_text(b, a, "3"); /* it has the sequence number of "1" */
    world_advance(world, 3000);
    assert_bytes(&b->messages, "once, queued");
    assert_bytes(&a->messages, "123");
    assert_int_equal(a->sessions, 2);
    assert_converged(a, b);
}

static void test_queue_is_bounded(void **state)
{
    static const uint8_t megabyte[1 << 20];
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    size_t accepted = 0;
    send_text(a, b, "first, ");
    world_advance(world, 250);
    a->dial_route = ROUTES;
    node_stream_close(node_link_stream(host_peer(a, b)));
    for (int i = 0; i < 70; i++)
        accepted += node_link_send(a->links, host_peer(a, b), 1, megabyte, sizeof megabyte);
    assert_int_equal(accepted, 63);
    world_advance(world, NODE_LINK_RETENTION_MS + 500);
    assert_int_equal(node_link_backlog(host_peer(a, b)), 0);
    a->dial_route = 0;
    send_text(a, b, "after the gap");
    world_settle(world);
    assert_bytes(&b->messages, "first, after the gap");
    assert_int_equal(a->sessions, 2); /* tells the owner that messages were dropped */
}

static void test_large_messages(void **state)
{
    static const uint8_t large[2 * NODE_LARGE_MESSAGE_BYTES];
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    assert_true(node_link_send(a->links, host_peer(a, b), 1, large, sizeof large));
    assert_true(node_link_send(a->links, host_peer(a, b), REFUSED_TYPE, large, sizeof large));
    world_advance(*state, 500);
    assert_int_equal(node_link_backlog(host_peer(a, b)), 0);
    send_text(a, b, "x");
    world_settle(*state);
    assert_int_equal(b->messages.len, sizeof large + 1);
}

static void test_connections_of_a_member_are_bounded(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    for (int i = 0; i < 20; i++) {
        host_dial(a, b, 0);
        world_settle(*state);
        assert_in_range(host_connections(b, a), 1, 8);
    }
    host_peer(b, a)->revoked = true;
    node_links_recheck(b->links);
    assert_int_equal(host_connections(b, a), 0);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_simultaneous_dials),
        WORLD_TEST(test_move_after_a_route_fails),
        WORLD_TEST(test_stalled_connection_is_replaced),
        WORLD_TEST(test_peer_that_never_acknowledges_is_stalled),
        cmocka_unit_test(test_turbulence),
        WORLD_TEST(test_restart_starts_a_new_session),
        WORLD_TEST(test_queue_is_bounded),
        WORLD_TEST(test_large_messages),
        WORLD_TEST(test_connections_of_a_member_are_bounded)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
