/* Tests the flow control of byte streams, and how they end. */
/* SIMULATED */
#include "test.h"

#include <signal.h>

/* A client that writes `total` bytes of a pattern, and collects the response. */
typedef struct Client {
    node_ByteStream *stream; /* NULL once closed */
    size_t total, written;
    bool stalls; /* does not read */
    node_Bytes response;
    const char *error;
} Client;

static uint8_t pattern(size_t offset)
{
    return (uint8_t)(offset % 251);
}

static void on_event(void *user, node_ByteStream *stream)
{
    Client *client = user;
    uint8_t buffer[50000];
    size_t len;
    while (client->written < client->total && node_bytestream_room(stream)) {
        len = client->total - client->written;
        len = len < sizeof buffer ? len : sizeof buffer;
        for (size_t i = 0; i < len; i++)
            buffer[i] = pattern(client->written + i);
        client->written += node_bytestream_write(stream, buffer, len);
    }
    if (client->written == client->total)
        node_bytestream_shutdown(stream);
    while (!client->stalls && (len = node_bytestream_read(stream, buffer, sizeof buffer)) > 0)
        node_bytes_append(&client->response, buffer, len);
    client->error = node_bytestream_error(stream);
    if (client->error || node_bytestream_at_end(stream)) {
        node_bytestream_close(stream);
        client->stream = NULL;
    }
}

static void open_client(Client *client, Host *from, Host *to, const char *service, size_t total)
{
    client->total = total;
    client->stream =
        node_bytestream_open(from->streams, host_peer(from, to), service, on_event, client);
}

static void assert_echoed(Client *client)
{
    size_t same = 0;
    assert_null(client->error);
    assert_null(client->stream);
    while (same < client->response.len && client->response.data[same] == pattern(same))
        same++;
    assert_int_equal(same, client->total);
    assert_int_equal(client->response.len, client->total);
    node_bytes_free(&client->response);
}

static void assert_failed(Client *client, const char *error)
{
    assert_non_null(client->error);
    assert_non_null(strstr(client->error, error));
    node_bytes_free(&client->response);
}

static void test_echo_and_sink(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client echo = {0}, empty = {0}, sink = {0};
    open_client(&echo, a, b, "echo", 2000000);
    open_client(&empty, a, b, "echo", 0);
    open_client(&sink, b, a, "sink", 1500000);
    world_advance(*state, 1000);
    assert_echoed(&echo);
    assert_echoed(&empty);
    assert_int_equal(sink.response.len, 8);
    assert_int_equal(node_load_le(sink.response.data, 8), 1500000);
    node_bytes_free(&sink.response);
}

static void test_echo_over_tcp(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    Client client = {0};
    uv_tcp_t server;
    node_Route route = host_listen(b, &server);
    node_link_dial(a->links, host_peer(a, b), &route);
    open_client(&client, a, b, "echo", 8000000);
    while (client.stream)
        uv_run(&world->loop, UV_RUN_ONCE);
    uv_close((uv_handle_t *)&server, NULL);
    world_settle(world);
    assert_echoed(&client);
    assert_int_equal(world->capture.len, 0); /* the bulk lane has followed the control lane */
}

static void test_stalled_stream_delays_nothing_else(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client stalled[3] = {{.stalls = true}, {.stalls = true}, {.stalls = true}}, other = {0};
    for (int i = 0; i < 3; i++)
        open_client(&stalled[i], a, b, "echo", 1500000);
    world_advance(*state, 1000);
    /* At most one window is unread at the client, and one at the service. */
    assert_in_range(stalled[0].written, NODE_BYTESTREAM_WINDOW_BYTES,
                    2 * NODE_BYTESTREAM_WINDOW_BYTES);
    open_client(&other, a, b, "echo", 1500000);
    send_text(a, b, "heartbeat");
    world_settle(*state);
    assert_bytes(&b->messages, "heartbeat");
    assert_echoed(&other);
    for (int i = 0; i < 3; i++) {
        stalled[i].stalls = false;
        on_event(&stalled[i], stalled[i].stream);
        world_settle(*state);
        assert_echoed(&stalled[i]);
    }
}

/* The bulk connection is stuck on a dead route with a full window. */
static void test_messages_do_not_wait_for_bulk_data(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    Client clients[3] = {{0}};
    for (int i = 0; i < 3; i++)
        open_client(&clients[i], a, b, "echo", 1000000);
    while (!clients[0].written) {
        assert_true(world_step(world));
        uv_run(&world->loop, UV_RUN_NOWAIT);
    }
    world->is_down[0] = true;
    world_settle(world);
    assert_int_equal(node_bulk_room(host_peer(a, b)), 0);
    world->is_down[0] = false;
    send_text(a, b, "heartbeat");
    world_settle(world);
    assert_bytes(&b->messages, "heartbeat");
    assert_int_equal(node_bulk_room(host_peer(a, b)), 0);
    world_advance(world, 7000);
    for (int i = 0; i < 3; i++)
        assert_echoed(&clients[i]);
}

static void test_streams_take_turns(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    Client large[4] = {{0}}, small = {0};
    for (int i = 0; i < 4; i++)
        open_client(&large[i], a, b, "sink", SIZE_MAX);
    open_client(&small, a, b, "echo", 100);
    while (small.stream && large[0].written < 4 * NODE_BYTESTREAM_WINDOW_BYTES) {
        assert_true(world_step(world));
        uv_run(&world->loop, UV_RUN_NOWAIT);
    }
    assert_echoed(&small);
    for (int i = 0; i < 4; i++)
        node_bytestream_close(large[i].stream);
}

/* Only b can dial, as if it were behind a NAT. */
static void test_streams_survive_moves(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    Client client = {0};
    a->dial_route = ROUTES;
    host_dial(b, a, 0);
    open_client(&client, a, b, "echo", 4000000);
    for (unsigned move = 1; move <= 4; move++) {
        while (client.response.len < move * 700000) {
            assert_true(world_step(world));
            uv_run(&world->loop, UV_RUN_NOWAIT);
        }
        world->is_down[move % 2] = false;
        world->is_down[1 - move % 2] = true;
        host_dial(b, a, move % 2);
    }
    world_settle(world);
    assert_echoed(&client);
}

static bool refuse(void *user, node_ByteStream *stream, node_Peer *peer)
{
    (void)user, (void)stream, (void)peer;
    return false;
}

static void test_refusals(void **state)
{
    static Client many[NODE_MAX_BYTESTREAMS + 1];
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client unknown = {0}, refused = {0};
    node_bytestreams_serve(b->streams, "private", refuse, NULL);
    open_client(&unknown, a, b, "ech", 1);
    open_client(&refused, a, b, "private", 1);
    world_settle(*state);
    assert_failed(&unknown, "does not offer");
    assert_failed(&refused, "refused");
    for (int i = 0; i <= NODE_MAX_BYTESTREAMS; i++)
        open_client(&many[i], a, b, "echo", 1);
    world_settle(*state);
    assert_failed(&many[NODE_MAX_BYTESTREAMS], "too many");
    for (int i = 0; i < NODE_MAX_BYTESTREAMS; i++)
        assert_echoed(&many[i]);
}

static bool accept_client(void *user, node_ByteStream *stream, node_Peer *peer)
{
    (void)peer;
    node_bytestream_set_handler(stream, on_event, user);
    return true;
}

static void test_early_close_is_a_reset(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client client = {0}, server = {.total = SIZE_MAX, .stalls = true};
    client.stalls = true;
    node_bytestreams_serve(b->streams, "endless", accept_client, &server);
    open_client(&client, a, b, "endless", SIZE_MAX);
    world_settle(*state);
    node_bytestream_close(client.stream);
    server.stalls = false;
    world_settle(*state);
    assert_int_equal(server.response.len, client.written);
    assert_failed(&server, "closed");
}

static void test_restart_and_revocation(void **state)
{
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client before = {.stalls = true}, after = {0}, revoked = {.stalls = true};
    open_client(&before, a, b, "echo", SIZE_MAX);
    world_settle(*state);
    host_restart(b);
    node_stream_close_all(a->listener);
    open_client(&after, a, b, "echo", 1000);
    world_advance(*state, 250);
    assert_failed(&before, "restarted");
    assert_echoed(&after);
    open_client(&revoked, a, b, "echo", SIZE_MAX);
    world_settle(*state);
    host_peer(a, b)->revoked = true;
    node_links_recheck(a->links);
    world_settle(*state);
    assert_failed(&revoked, "no longer a member");
}

static void test_exceeding_the_window_resets_the_link(void **state)
{
    static const uint8_t data[8 + 32768] = {3}; /* for the first stream that a opens */
    Host *a = ((World *)*state)->hosts, *b = a + 1;
    Client client = {.stalls = true};
    open_client(&client, a, b, "echo", SIZE_MAX);
    world_settle(*state);
    node_bulk_send(a->links, host_peer(a, b), 2 /* DATA */, data, sizeof data);
    world_advance(*state, 1000);
    assert_failed(&client, "restarted");
}

/* The peer keeps its session, which this node must not take for that of a second machine. */
static void test_streams_work_after_a_local_reset(void **state)
{
    World *world = *state;
    Host *a = world->hosts, *b = a + 1;
    for (int round = 0; round < 3; round++) {
        Client client = {.total = 1000};
        client.stream =
            node_bytestream_open(a->streams, host_peer(a, b), "echo", on_event, &client);
        world_advance(world, 3000);
        assert_null(client.stream);
        assert_int_equal(client.response.len, client.total);
        node_bytes_free(&client.response);
        host_peer(a, b)->revoked = true;
        node_links_recheck(a->links);
        host_peer(a, b)->revoked = false;
        world_advance(world, 1000);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        WORLD_TEST(test_echo_and_sink),
        WORLD_TEST(test_echo_over_tcp),
        WORLD_TEST(test_stalled_stream_delays_nothing_else),
        WORLD_TEST(test_messages_do_not_wait_for_bulk_data),
        WORLD_TEST(test_streams_take_turns),
        WORLD_TEST(test_streams_survive_moves),
        WORLD_TEST(test_refusals),
        WORLD_TEST(test_early_close_is_a_reset),
        WORLD_TEST(test_restart_and_revocation),
        WORLD_TEST(test_streams_work_after_a_local_reset),
        WORLD_TEST(test_exceeding_the_window_resets_the_link)};
    signal(SIGPIPE, SIG_IGN);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
