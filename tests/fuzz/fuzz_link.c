/* Fuzzes the links between nodes (runtime/enr/platform/net/). The first byte selects the attacker:

       0  a stranger; the input is XORed onto a genuine ClientHello
       1  an attacker on the path; the input is XORed onto a genuine datagram
       2  a member; the input is a list of records, each prefixed with its 2-byte length, which it
          sends after the handshake. An empty record advances the time by a second instead. */
#include "fuzz.h"

#include "../runtime/enr/net/hosts.h"

#include <stdlib.h>
#include <string.h>

/* XORs the input onto `bytes`, and appends the excess. Returns whether anything has changed. */
static bool corrupt(node_Bytes *bytes, const uint8_t *data, size_t size)
{
    size_t common = size < bytes->len ? size : bytes->len;
    for (size_t i = 0; i < common; i++)
        bytes->data[i] ^= data[i];
    node_bytes_append(bytes, data + common, size - common);
    return size > common || !sodium_is_zero(data, size);
}

static void corrupt_hello(World *world, const uint8_t *data, size_t size)
{
    Host *a = world->hosts, *b = a + 1;
    node_Bytes hello = {0};
    host_dial(a, b, 0);
    node_bytes_append(&hello, world->capture.data, world->capture.len);
    corrupt(&hello, data, size);
    size_t part = size % hello.len;
    node_transport_received(b->listener, &b->ports[0].transport, a->me.id, 1, true, hello.data,
                            part);
    node_transport_received(b->listener, &b->ports[0].transport, a->me.id, 1, true,
                            hello.data + part, hello.len - part);
    if (host_connections(b, a))
        abort();
    node_bytes_free(&hello);
}

static void corrupt_datagram(World *world, const uint8_t *data, size_t size)
{
    Host *a = world->hosts, *b = a + 1;
    host_dial(a, b, 0);
    world_settle(world);
    node_link_send_datagram(a->links, host_peer(a, b), &a->ports[0].route, 1, "payload", 7);
    bool has_changed = corrupt(&world->datagram, data, size);
    node_DatagramStatus status =
        node_links_receive(b->links, &b->ports[0].route, world->datagram.data, world->datagram.len);
    if ((status == NODE_VALID) == has_changed)
        abort();
}

static bool on_key(void *user, const node_Stream *stream, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    (void)user, (void)stream, (void)mldsa;
    return true;
}
static bool on_ready(void *user, node_Stream *stream)
{
    (void)user;
    return node_stream_is_initiator(stream);
}
static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    (void)user, (void)stream, (void)data, (void)len;
}
static void on_closed(void *user, node_Stream *stream)
{
    (void)user, (void)stream;
}

/* Afterwards, the victim must still serve another member. */
static void send_records(World *world, const uint8_t *data, size_t size)
{
    Host *a = world->hosts, *b = a + 1, *c = a + 2;
    node_Listener listener = {.loop = &world->loop,
                              .me = &a->me,
                              .network = a->network,
                              .accepts = on_key,
                              .ready = on_ready,
                              .message = on_message,
                              .closed = on_closed};
    a->listener = &listener;
    b->dial_route = ROUTES;
    for (size_t at = 0, len; at + 2 <= size; at += 2 + len) {
        len = node_load_le(data + at, 2);
        len = len < size - at - 2 ? len : size - at - 2;
        if (!listener.streams)
            node_stream_connect(&listener, &a->ports[0].route, b->me.id, false);
        world_settle(world);
        if (!listener.streams || (len && !node_stream_send(listener.streams, data + at + 2, len)))
            abort(); /* the input would not reach the parser */
        world_advance(world, len ? 0 : 1000);
        world_settle(world);
    }
    b->messages.len = 0;
    node_link_send(c->links, host_peer(c, b), 1, "x", 1);
    world_settle(world);
    if (b->messages.len != 1)
        abort();
    node_stream_close_all(&listener);
    uv_run(&world->loop, UV_RUN_NOWAIT);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    /* Each invalid record costs a handshake, and long inputs would hit the rate limit on them. */
    enum { MAX_INPUT_BYTES = 600 };
    static void (*const attackers[])(World *, const uint8_t *,
                                     size_t) = {corrupt_hello, corrupt_datagram, send_records};
    if (!size || (data[0] % 3 == 2 && size > MAX_INPUT_BYTES))
        return 0;
    World *world = world_new();
    attackers[data[0] % 3](world, data + 1, size - 1);
    world_free(world);
    return 0;
}
