/* Tests that datagrams cannot be read, altered, replayed or redirected. */
#include "test.h"

/* Sends a datagram over the first route, and takes it from the wire instead of delivering it. */
static node_Bytes intercept(Host *from, const Host *to, const void *data, size_t len)
{
    World *world = from->world;
    node_Bytes copy = {0};
    node_link_send_datagram(from->links, host_peer(from, to), &from->ports[0].route, 1, data, len);
    world->is_down[0] = true;
    world_settle(world);
    world->is_down[0] = false;
    node_bytes_append(&copy, world->datagram.data, world->datagram.len);
    return copy;
}

static node_DatagramStatus inject(Host *to, const node_Bytes *datagram)
{
    return node_links_receive(to->links, &to->ports[1].route, datagram->data, datagram->len);
}

static void connect_hosts(Host *a, const Host *b)
{
    host_dial(a, b, 0);
    world_settle(a->world);
    assert_true(node_is_connected(host_peer(a, b)));
}

static void test_changed_and_repeated(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    connect_hosts(a, b);
    node_Bytes datagram = intercept(a, b, "a secret", 8);
    assert_false(contains(&datagram, "secret"));
    for (size_t bit = 0; bit < 8 * datagram.len; bit++) {
        datagram.data[bit / 8] ^= (uint8_t)(1u << bit % 8);
        assert_int_not_equal(inject(b, &datagram), NODE_VALID);
        datagram.data[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
    for (size_t len = 0; len < datagram.len; len++)
        assert_int_not_equal(inject(b, &(node_Bytes){datagram.data, len, 0}), NODE_VALID);
    datagram.data[3]--;
    assert_int_equal(inject(b, &datagram), NODE_VERSION_MISMATCH);
    datagram.data[3]++;
    /* The forged counters have not moved the window, and another route is as good as the first. */
    assert_int_equal(inject(b, &datagram), NODE_VALID);
    assert_ptr_equal(b->datagram_from, &b->ports[1].transport);
    assert_int_equal(inject(b, &datagram), NODE_REPLAYED);
    assert_bytes(&b->datagrams, "a secret");
    node_bytes_free(&datagram);
}

static void test_reflected_and_foreign(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1, *c = a + 2;
    connect_hosts(a, b);
    connect_hosts(a, c);
    node_Bytes to_b = intercept(a, b, "x", 1), to_a = intercept(b, a, "y", 1);
    node_Bytes to_c = intercept(a, c, "z", 1);
    assert_int_equal(inject(a, &to_b), NODE_UNKNOWN_PEER);
    assert_int_equal(inject(c, &to_b), NODE_UNKNOWN_PEER);
    /* With the id that the receiver expects, the keys still differ. */
    memcpy(to_b.data, to_a.data, NODE_DATAGRAM_HEADER_BYTES);
    assert_int_equal(inject(a, &to_b), NODE_BAD_SIGNATURE);
    memcpy(to_b.data, to_c.data, NODE_DATAGRAM_HEADER_BYTES);
    assert_int_equal(inject(c, &to_b), NODE_BAD_SIGNATURE);
    node_bytes_free(&to_a);
    node_bytes_free(&to_b);
    node_bytes_free(&to_c);
}

static void test_replay_after_restart(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    connect_hosts(a, b);
    node_Bytes to_b = intercept(a, b, "x", 1), to_a = intercept(b, a, "y", 1);
    assert_int_equal(inject(b, &to_b), NODE_VALID);
    host_restart(b);
    assert_int_equal(inject(b, &to_b), NODE_UNKNOWN_PEER);
    connect_hosts(b, a);
    assert_int_equal(inject(b, &to_b), NODE_UNKNOWN_PEER);
    assert_int_equal(inject(a, &to_a), NODE_UNKNOWN_PEER);
    node_bytes_free(&to_a);
    node_bytes_free(&to_b);
}

static void test_keys_outlive_the_connection_but_not_the_membership(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    connect_hosts(a, b);
    node_Bytes before_move = intercept(a, b, "x", 1);
    host_dial(a, b, 1);
    world_advance(a->world, 3000);
    assert_int_equal(inject(b, &before_move), NODE_VALID);
    a->dial_route = ROUTES;
    node_stream_close(node_link_stream(host_peer(a, b)));
    world_settle(a->world);
    node_Bytes first = intercept(a, b, "y", 1), second = intercept(a, b, "z", 1);
    assert_int_equal(inject(b, &first), NODE_VALID);
    host_peer(b, a)->revoked = true;
    node_links_recheck(b->links);
    assert_int_equal(inject(b, &second), NODE_UNKNOWN_PEER);
    node_bytes_free(&before_move);
    node_bytes_free(&first);
    node_bytes_free(&second);
}

static void test_maximum_size(void **state)
{
    static const uint8_t payload[NODE_PAYLOAD_MAX_BYTES];
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    connect_hosts(a, b);
    node_Bytes datagram = intercept(a, b, payload, sizeof payload);
    assert_int_equal(datagram.len, 1200);
    assert_int_equal(inject(b, &datagram), NODE_VALID);
    node_bytes_append(&datagram, "", 1);
    assert_int_equal(inject(b, &datagram), NODE_MALFORMED);
    node_bytes_free(&datagram);
}

static void test_first_datagram_dials(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    node_link_send_datagram(a->links, host_peer(a, b), &a->ports[0].route, 1, "early", 5);
    world_settle(a->world);
    node_link_send_datagram(a->links, host_peer(a, b), NULL, 1, " stream", 7);
    world_settle(a->world);
    assert_bytes(&b->datagrams, "early stream");
    assert_null(b->datagram_from);
}

static void test_replay_window(void **state)
{
    enum { W = NODE_REPLAY_WINDOW };
    static const struct {
        uint64_t counter;
        bool is_new;
    } steps[] = {{100, true},        {100, false},       {102, true},         {101, true},
                 {101, false},       {102, false},       {W + 99, true},      {100, false},
                 {99, false},        {103, true},        {W + 102, true},     {W + 100, true},
                 {W + 101, true},    {103, false},       {102, false},        {9 * W, true},
                 {8 * W + 1, true},  {8 * W, false},     {8 * W + 101, true}, {9 * W, false},
                 {UINT64_MAX, true}, {UINT64_MAX, false}};
    const uint8_t secret[NODE_DATAGRAM_SECRET_BYTES] = {1, [40] = 2};
    uint8_t datagram[NODE_DATAGRAM_MAX_BYTES], plaintext[1 + NODE_PAYLOAD_MAX_BYTES];
    node_DatagramKeys sender, receiver;
    (void)state;
    node_datagram_keys(&sender, secret, true);
    node_datagram_keys(&receiver, secret, false);
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        sender.sent = steps[i].counter - 1;
        size_t len = node_datagram_seal(&sender, 1, NULL, 0, datagram);
        assert_int_equal(node_datagram_open(&receiver, datagram, len, plaintext),
                         steps[i].is_new ? NODE_VALID : NODE_REPLAYED);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        WORLD_TEST(test_changed_and_repeated),
        WORLD_TEST(test_reflected_and_foreign),
        WORLD_TEST(test_replay_after_restart),
        WORLD_TEST(test_keys_outlive_the_connection_but_not_the_membership),
        WORLD_TEST(test_maximum_size),
        WORLD_TEST(test_first_datagram_dials),
        WORLD_TEST(test_replay_window)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
