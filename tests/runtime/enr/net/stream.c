/* Tests who can complete a handshake, and the limits for strangers. */
/* SIMULATED */
#include "test.h"

#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

static void assert_nothing_delivered(World *world)
{
    world_settle(world);
    for (Host *host = world->hosts; host < world->hosts + HOSTS; host++) {
        assert_int_equal(host->messages.len + host->datagrams.len + host->sessions, 0);
        assert_null(host->listener->streams);
    }
}

static void test_transport_sees_only_ciphertext(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    send_text(a, b, "a secret");
    world_settle(world);
    assert_bytes(&b->messages, "a secret");
    assert_false(contains(&world->capture, "secret"));
    assert_null(memmem(world->capture.data, world->capture.len, a->me.key.mldsa, 16));
    assert_null(memmem(world->capture.data, world->capture.len, b->me.key.mldsa, 16));
    assert_true(contains(&world->capture, "enr/")); /* the ALPN protocol is not encrypted */
}

static void test_another_member_answers(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1, *c = a + 2;
    b->answered_by = c;
    send_text(a, b, "a secret");
    node_link_send_datagram(a->links, host_peer(a, b), NULL, 1, "x", 1);
    assert_nothing_delivered(*state);
    assert_int_equal(a->failures[NODE_END_WRONG_KEY], 1);
    b->answered_by = b;
    world_advance(*state, 250);
    assert_bytes(&b->messages, "a secret");
}

static void test_unknown_key(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    host_peer(b, a)->revoked = true;
    send_text(a, b, "x");
    assert_nothing_delivered(*state);
    assert_int_equal(a->failures[NODE_END_REJECTED], 1);
    assert_int_equal(b->failures[NODE_END_WRONG_KEY], 1);
}

static void test_revoked_during_the_handshake(void **state)
{
    for (int steps = 0; steps < 8; steps++) {
        World *world = world_new();
        Host *a = world->hosts, *b = a + 1;
        send_text(a, b, "x");
        for (int i = 0; i < steps; i++)
            world_step(world);
        host_peer(b, a)->revoked = true;
        node_links_recheck(b->links);
        b->messages.len = 0;
        send_text(a, b, "y");
        world_advance(world, 500);
        assert_bytes(&b->messages, "");
        assert_int_equal(host_connections(b, a), 0);
        world_free(world);
    }
    (void)state;
}

static void test_other_network(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    b->network[NODE_NETWORK - 1] = 1;
    send_text(a, b, "x");
    assert_nothing_delivered(*state);
    assert_int_equal(a->failures[NODE_END_OTHER_NETWORK], 1);
    assert_int_equal(b->failures[NODE_END_OTHER_NETWORK], 1);
}

/* Host b has its ML-DSA key but the wrong Ed25519 key, like an attacker who has broken ML-DSA. */
static void test_only_the_mldsa_key(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1, *c = a + 2;
    memcpy(b->me.secret, c->me.secret, sizeof b->me.secret);
    for (unsigned round = 1; round <= 2; round++) {
        send_text(a, b, "a secret");
        host_dial(a, b, 0);
        assert_nothing_delivered(*state);
        host_dial(b, a, 0);
        assert_nothing_delivered(*state);
        assert_int_equal(a->failures[NODE_END_WRONG_KEY], 2 * round);
        /* In the second round, the signature is valid, but under another Ed25519 key. */
        memcpy(b->me.key.ed25519, c->me.key.ed25519, NODE_KEY);
    }
}

static void test_only_the_ed25519_key(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1, *c = a + 2;
    host_peer(a, c)->revoked = true;
    b->me.mldsa = c->me.mldsa;
    send_text(a, b, "a secret");
    host_dial(b, a, 0);
    assert_nothing_delivered(*state);
    assert_int_equal(a->failures[NODE_END_WRONG_KEY], 2);
}

/* ---- strangers ---- */

static node_Stream *connect_stranger(Host *from, Host *to)
{
    node_Stream *stream =
        node_stream_connect(from->listener, &from->ports[0].route, to->me.id, true);
    assert_false(node_stream_send(stream, "too early", 9));
    world_settle(from->world);
    return stream;
}

static void test_stranger_has_limited_memory(void **state)
{
    static const uint8_t data[NODE_STRANGER_MAX_BYTES];
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    host_peer(b, a)->revoked = true;
    node_Stream *stream = connect_stranger(a, b);
    assert_memory_equal(node_stream_peer_key(b->listener->streams), &a->me.key, sizeof a->me.key);
    node_stream_allow(stream, 10 * sizeof data, 60000);
    assert_true(node_stream_send(stream, data, sizeof data / 2));
    assert_true(node_stream_send(stream, data, sizeof data / 2));
    assert_nothing_delivered(*state);
    assert_int_equal(b->stranger_messages, 1);
    assert_int_equal(b->failures[NODE_END_LIMIT], 1);
}

static void test_stranger_has_a_deadline(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    node_stream_allow(connect_stranger(a, b), 0, UINT32_MAX);
    node_stream_allow(b->listener->streams, 0, 1);
    while (b->listener->streams)
        uv_run(&a->world->loop, UV_RUN_ONCE);
    assert_int_equal(b->failures[NODE_END_TIMEOUT], 1);
}

static void test_eviction(void **state)
{
    static char connections[1000];
    static node_Strangers table;
    size_t next = 1;
    (void)state;
    assert_null(node_strangers_add(&table, &connections[0], (node_Source){{99}}));
    for (uint8_t source = 0; next < NODE_MAX_STRANGERS; source++)
        for (int i = 0; i < NODE_MAX_STRANGERS_PER_SOURCE && next < NODE_MAX_STRANGERS; i++)
            assert_null(node_strangers_add(&table, &connections[next++], (node_Source){{source}}));
    assert_ptr_equal(node_strangers_add(&table, &connections[next++], (node_Source){{1}}),
                     &connections[1 + NODE_MAX_STRANGERS_PER_SOURCE]);
    /* A flood from a few sources never displaces the single connection of another source. */
    for (; next < sizeof connections; next++) {
        void *evicted =
            node_strangers_add(&table, &connections[next], (node_Source){{(uint8_t)(next % 20)}});
        assert_true(evicted && evicted != &connections[0]);
    }
}

static void test_handshake_rate(void **state)
{
    static node_Strangers table;
    const node_Source source = {{1}};
    (void)state;
    for (int i = 0; i < NODE_HANDSHAKE_BURST; i++)
        assert_true(node_strangers_may_handshake(&table, source, 5));
    assert_false(node_strangers_may_handshake(&table, source, 5));
    assert_true(node_strangers_may_handshake(&table, source, 5 + NODE_HANDSHAKE_INTERVAL_MS));
    assert_false(node_strangers_may_handshake(&table, source, 5 + NODE_HANDSHAKE_INTERVAL_MS));
}

static void test_silent_connections_do_not_block_a_member(void **state)
{
    enum { SILENT = 140 };
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    uv_tcp_t server;
    struct sockaddr_storage address;
    int sockets[SILENT];
    node_Route route = host_listen(b, &server);
    socklen_t size = node_socket_address(&route.address, &address);
    for (int i = 0; i < SILENT; i++) {
        sockets[i] = socket(AF_INET, SOCK_STREAM, 0);
        assert_int_equal(connect(sockets[i], (struct sockaddr *)&address, size), 0);
        uv_run(&world->loop, UV_RUN_NOWAIT);
        assert_true(b->listener->strangers.count <= NODE_MAX_STRANGERS_PER_SOURCE);
    }
    node_link_dial(a->links, host_peer(a, b), &route);
    send_text(a, b, "hello");
    while (!b->messages.len && host_connections(a, b))
        uv_run(&world->loop, UV_RUN_ONCE);
    assert_bytes(&b->messages, "hello");
    assert_true(b->failures[NODE_END_LIMIT] > 0);
    for (int i = 0; i < SILENT; i++)
        close(sockets[i]);
    uv_close((uv_handle_t *)&server, NULL);
    world_settle(world);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        WORLD_TEST(test_transport_sees_only_ciphertext),
        WORLD_TEST(test_another_member_answers),
        WORLD_TEST(test_unknown_key),
        WORLD_TEST(test_revoked_during_the_handshake),
        WORLD_TEST(test_other_network),
        WORLD_TEST(test_only_the_mldsa_key),
        WORLD_TEST(test_only_the_ed25519_key),
        WORLD_TEST(test_stranger_has_limited_memory),
        WORLD_TEST(test_stranger_has_a_deadline),
        WORLD_TEST(test_eviction),
        WORLD_TEST(test_handshake_rate),
        WORLD_TEST(test_silent_connections_do_not_block_a_member)};
    signal(SIGPIPE, SIG_IGN);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
