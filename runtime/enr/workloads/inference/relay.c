/* Carries a TCP connection over a byte stream. Neither side is read faster than the other side
   accepts the bytes. llama.cpp never half-closes a connection, so a relay does not either. */
#include "enr/workloads/inference/inner.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

enum { CHUNK_BYTES = 64 << 10 };

struct Relay {
    Relay *next;
    Relays *relays;
    Watch *socket;
    node_ByteStream *stream;
    uint8_t id[CHAIN_ID_BYTES];
    size_t id_sent;
    uint8_t incoming[CHUNK_BYTES]; /* read from the stream, but not yet written to the socket */
    size_t start, end;
};

static void relay_free(Relay *relay)
{
    Relay **link = &relay->relays->first;
    while (*link != relay)
        link = &(*link)->next;
    *link = relay->next;
    watch_free(relay->socket);
    node_bytestream_close(relay->stream);
    free(relay);
}

static bool must_wait(ssize_t result)
{
    return result < 0 && (errno == EAGAIN || errno == EINTR);
}

/* Both functions return false once the socket has ended. */
static bool copy_to_stream(Relay *relay)
{
    uint8_t chunk[CHUNK_BYTES];
    if (relay->id_sent < CHAIN_ID_BYTES)
        relay->id_sent += node_bytestream_write(relay->stream, relay->id + relay->id_sent,
                                                CHAIN_ID_BYTES - relay->id_sent);
    for (size_t room; (room = node_bytestream_room(relay->stream)) > 0;) {
        ssize_t len = recv(relay->socket->fd, chunk, room < sizeof chunk ? room : sizeof chunk, 0);
        if (len <= 0)
            return must_wait(len);
        node_bytestream_write(relay->stream, chunk, (size_t)len);
        relay->relays->has_traffic = true;
    }
    return true;
}

static bool copy_to_socket(Relay *relay)
{
    for (;;) {
        if (relay->start == relay->end) {
            relay->start = 0;
            relay->end = node_bytestream_read(relay->stream, relay->incoming, CHUNK_BYTES);
        }
        if (!relay->end)
            return true;
        ssize_t len = send(relay->socket->fd, relay->incoming + relay->start,
                           relay->end - relay->start, MSG_NOSIGNAL);
        if (len < 0)
            return must_wait(len);
        relay->start += (size_t)len;
        relay->relays->has_traffic = true;
    }
}

static void pump(void *user)
{
    Relay *relay = user;
    if (!copy_to_socket(relay) || !copy_to_stream(relay)) {
        relay_free(relay);
    } else if (!relay->end &&
               (node_bytestream_at_end(relay->stream) || node_bytestream_error(relay->stream))) {
        relay->relays->is_broken = true;
        relay_free(relay);
    } else {
        watch_set(relay->socket, (node_bytestream_room(relay->stream) ? UV_READABLE : 0) |
                                     (relay->end ? UV_WRITABLE : 0));
    }
}

static void on_stream(void *relay, node_ByteStream *stream)
{
    (void)stream;
    pump(relay);
}

void relay_start(Relays *relays, uv_loop_t *loop, int fd, node_ByteStream *stream,
                 const uint64_t *chain)
{
    Relay *relay = node_alloc(1, sizeof *relay);
    /* Each token takes several round trips of small messages. */
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    relay->next = relays->first;
    relays->first = relay;
    relay->relays = relays;
    relay->socket = watch_new(loop, fd, pump, relay);
    relay->stream = stream;
    if (chain)
        node_store_le(relay->id, *chain, CHAIN_ID_BYTES);
    else
        relay->id_sent = CHAIN_ID_BYTES;
    node_bytestream_set_handler(stream, on_stream, relay);
    pump(relay);
}

void relays_close(Relays *relays)
{
    while (relays->first)
        relay_free(relays->first);
}
