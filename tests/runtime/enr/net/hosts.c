#include "hosts.h"

#include "enr/platform/net/link_internal.h"

#include <stdlib.h>
#include <string.h>

typedef enum PacketType { STREAM, END, DATAGRAM } PacketType;

struct Packet {
    Packet *next;
    PacketType type;
    char from[NODE_ID + 1];
    Host *to;
    size_t route, len;
    uint64_t stream_id;
    bool initiator;
    uint8_t data[];
};

uint64_t world_random(World *world, uint64_t bound)
{
    world->random = world->random * UINT64_C(6364136223846793005) + 1442695040888963407u;
    return (world->random >> 33) % bound;
}

bool contains(const node_Bytes *bytes, const char *text)
{
    return bytes->len && memmem(bytes->data, bytes->len, text, strlen(text));
}

/* ---- the transports ---- */

static void enqueue(const Port *port, const char *to, Packet header, const void *data)
{
    World *world = port->host->world;
    Packet *packet = node_alloc(1, sizeof *packet + header.len), **end = &world->packets;
    *packet = header;
    memcpy(packet->data, data, header.len);
    packet->route = (size_t)(port - port->host->ports);
    memcpy(packet->from, port->host->me.id, NODE_ID);
    for (Host *host = world->hosts; host < world->hosts + HOSTS; host++) {
        if (!strcmp(host->me.id, to))
            packet->to = host->answered_by;
        if (host != port->host && host->answered_by == port->host)
            memcpy(packet->from, host->me.id, NODE_ID);
    }
    if (world->capture.len < 1 << 20)
        node_bytes_append(&world->capture, data, header.len);
    while (*end)
        end = &(*end)->next;
    *end = packet;
}

static void send_stream(void *user, const char *to, uint64_t stream_id, bool initiator,
                        const void *data, size_t len)
{
    enqueue(user, to,
            (Packet){.type = STREAM, .len = len, .stream_id = stream_id, .initiator = initiator},
            data);
}

static void send_end(void *user, const char *to, uint64_t stream_id)
{
    enqueue(user, to, (Packet){.type = END, .stream_id = stream_id}, "");
}

static void send_datagram(void *user, const char *to, const void *data, size_t len)
{
    World *world = ((Port *)user)->host->world;
    world->datagram.len = 0;
    node_bytes_append(&world->datagram, data, len);
    enqueue(user, to, (Packet){.type = DATAGRAM, .len = len}, data);
}

static void deliver(const Packet *packet)
{
    Host *host = packet->to;
    const node_Route *route = &host->ports[packet->route].route;
    if (packet->type == DATAGRAM)
        node_links_receive(host->links, route, packet->data, packet->len);
    else if (packet->type == END)
        node_transport_closed(host->listener, route->transport, packet->from, packet->stream_id);
    else
        node_transport_received(host->listener, route->transport, packet->from, packet->stream_id,
                                packet->initiator, packet->data, packet->len);
}

bool world_step(World *world)
{
    Packet *chosen = world->packets, **at = &world->packets;
    if (!chosen)
        return false;
    for (uint64_t skip = world_random(world, 8); skip && chosen->next; skip--)
        chosen = chosen->next;
    while ((*at)->stream_id != chosen->stream_id || (*at)->to != chosen->to)
        at = &(*at)->next;
    chosen = *at;
    *at = chosen->next;
    if (chosen->to && !world->is_down[chosen->route])
        deliver(chosen);
    free(chosen);
    return true;
}

void world_settle(World *world)
{
    do
        uv_run(&world->loop, UV_RUN_NOWAIT);
    while (world_step(world));
}

void world_advance(World *world, unsigned ms)
{
    for (unsigned passed = 0; passed < ms; passed += LINK_TICK_MS) {
        for (int i = 0; i < HOSTS; i++)
            links_tick(world->hosts[i].links);
        world_settle(world);
    }
}

/* ---- the hosts ---- */

static node_Peer *find_member(void *user, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    Host *host = user;
    for (node_Peer *peer = host->peers; peer < host->peers + HOSTS; peer++)
        if (!peer->revoked && !memcmp(peer->key.mldsa, mldsa, CRYPTO_MLDSA_KEY))
            return peer;
    return NULL;
}

static void on_dial(void *user, node_Peer *peer)
{
    Host *host = user;
    if (host->dial_route < ROUTES)
        node_link_dial(host->links, peer, &host->ports[host->dial_route].route);
}

static void on_message(void *user, node_Peer *peer, uint8_t type, const uint8_t *data, size_t len)
{
    (void)peer, (void)type;
    node_bytes_append(&((Host *)user)->messages, data, len);
}

static void on_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                        const uint8_t *data, size_t len)
{
    Host *host = user;
    (void)peer, (void)type;
    node_bytes_append(&host->datagrams, data, len);
    host->datagram_from = from ? from->transport : NULL;
}

static bool accepts_large(void *user, node_Peer *peer, uint8_t type, size_t len)
{
    (void)user, (void)peer, (void)len;
    return type != REFUSED_TYPE;
}

static void on_changed(void *user, node_Peer *peer, bool is_new_session)
{
    (void)peer;
    ((Host *)user)->sessions += is_new_session;
}

static void on_failed(void *user, node_Peer *peer, const node_Route *route, bool dialed,
                      node_StreamEnd end, const char *why)
{
    (void)peer, (void)route, (void)dialed, (void)why;
    ((Host *)user)->failures[end]++;
}

static bool on_stranger_ready(void *user, node_Stream *stream)
{
    (void)user, (void)stream;
    return true;
}

static void on_stranger_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    (void)stream, (void)data, (void)len;
    ((Host *)user)->stranger_messages++;
}

static void start(Host *host)
{
    const node_LinkHandler handler = {.user = host,
                                      .find_member = find_member,
                                      .dial = on_dial,
                                      .message = on_message,
                                      .datagram = on_datagram,
                                      .accepts_large = accepts_large,
                                      .changed = on_changed,
                                      .failed = on_failed,
                                      .stranger_ready = on_stranger_ready,
                                      .stranger_message = on_stranger_message};
    host->links = node_links_new(&host->world->loop, &host->me, host->network, &handler);
    uv_timer_stop(&host->links->timer);
    host->listener = node_links_listener(host->links);
    host->streams = node_bytestreams_new(&host->world->loop, host->links);
    node_serve_echo_and_sink(host->streams);
}

static void stop(Host *host)
{
    World *world = host->world;
    node_bytestreams_close(host->streams);
    node_links_close(host->links);
    while (world->packets) {
        Packet *next = world->packets->next;
        free(world->packets);
        world->packets = next;
    }
}

void host_restart(Host *host)
{
    stop(host);
    start(host);
}

node_Peer *host_peer(Host *host, const Host *other)
{
    return &host->peers[other - host->world->hosts];
}

void host_dial(Host *host, const Host *other, unsigned route)
{
    node_link_dial(host->links, host_peer(host, other), &host->ports[route].route);
}

static void on_connection(uv_stream_t *server, int status)
{
    if (status == 0)
        node_stream_accept(((Host *)server->data)->listener, server);
}

node_Route host_listen(Host *host, uv_tcp_t *server)
{
    struct sockaddr_in address;
    int size = sizeof address;
    uv_ip4_addr("127.0.0.1", 0, &address);
    uv_tcp_init(&host->world->loop, server);
    server->data = host;
    if (uv_tcp_bind(server, (struct sockaddr *)&address, 0) < 0 ||
        uv_listen((uv_stream_t *)server, 128, on_connection) < 0 ||
        uv_tcp_getsockname(server, (struct sockaddr *)&address, &size) < 0)
        abort();
    return (node_Route){.address = node_address_of((struct sockaddr *)&address)};
}

size_t host_connections(Host *host, const Host *other)
{
    const Link *link = host_peer(host, other)->link;
    size_t count = 0;
    for (const Connection *at = link ? link->connections : NULL; at; at = at->next)
        count++;
    return count;
}

/* Deriving keys is slow, so all worlds of a process share them. */
static const node_Identity *identity(int index)
{
    static node_Identity identities[HOSTS];
    if (!identities[index].mldsa)
        node_identity_begin(&identities[index], (uint8_t[NODE_SEED]){(uint8_t)index});
    return &identities[index];
}

World *world_new(void)
{
    if (sodium_init() < 0)
        abort();
    /* The keys come first, because the time to derive them would count towards the timeouts. */
    for (int i = 0; i < HOSTS; i++)
        identity(i);
    World *world = node_alloc(1, sizeof *world);
    if (uv_loop_init(&world->loop) < 0)
        abort();
    for (int i = 0; i < HOSTS; i++) {
        Host *host = &world->hosts[i];
        host->world = world;
        host->me = *identity(i);
        host->answered_by = host;
        for (int k = 0; k < HOSTS; k++) {
            memcpy(host->peers[k].id, identity(k)->id, NODE_ID);
            host->peers[k].key = identity(k)->key;
        }
        for (Port *port = host->ports; port < host->ports + ROUTES; port++)
            *port = (Port){
                host,
                {.user = port, .send = send_stream, .end = send_end, .datagram = send_datagram},
                {.transport = &port->transport}};
        start(host);
    }
    return world;
}

void world_free(World *world)
{
    for (Host *host = world->hosts; host < world->hosts + HOSTS; host++) {
        stop(host);
        node_bytes_free(&host->messages);
        node_bytes_free(&host->datagrams);
    }
    uv_run(&world->loop, UV_RUN_DEFAULT);
    if (uv_loop_close(&world->loop) < 0)
        abort(); /* a handle has leaked */
    node_bytes_free(&world->capture);
    node_bytes_free(&world->datagram);
    free(world);
}
