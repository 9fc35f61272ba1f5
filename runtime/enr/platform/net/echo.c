#include "enr/platform/net/echo.h"

#include <stdlib.h>

enum { BUFFER_BYTES = 32 << 10, COUNT_BYTES = 8 };

/* Reads only as much as it can write, so a client that does not read is slowed down. */
static void on_echo(void *user, node_ByteStream *stream)
{
    uint8_t buffer[BUFFER_BYTES];
    size_t len;
    (void)user;
    do {
        size_t room = node_bytestream_room(stream);
        len = node_bytestream_read(stream, buffer, room < sizeof buffer ? room : sizeof buffer);
    } while (node_bytestream_write(stream, buffer, len));
    if (node_bytestream_at_end(stream))
        node_bytestream_shutdown(stream);
    if (node_bytestream_at_end(stream) || node_bytestream_error(stream))
        node_bytestream_close(stream);
}

static void on_sink(void *user, node_ByteStream *stream)
{
    uint64_t *count = user;
    uint8_t buffer[BUFFER_BYTES];
    for (size_t len; (len = node_bytestream_read(stream, buffer, sizeof buffer)) > 0;)
        *count += len;
    if (node_bytestream_at_end(stream) && node_bytestream_room(stream) >= COUNT_BYTES) {
        node_store_le(buffer, *count, COUNT_BYTES);
        node_bytestream_write(stream, buffer, COUNT_BYTES);
        node_bytestream_shutdown(stream);
    } else if (!node_bytestream_error(stream)) {
        return;
    }
    node_bytestream_close(stream);
    free(count);
}

static bool accept_echo(void *user, node_ByteStream *stream, node_Peer *peer)
{
    (void)peer;
    node_bytestream_set_handler(stream, on_echo, user);
    return true;
}

static bool accept_sink(void *user, node_ByteStream *stream, node_Peer *peer)
{
    (void)user;
    (void)peer;
    node_bytestream_set_handler(stream, on_sink, node_alloc(1, sizeof(uint64_t)));
    return true;
}

void node_serve_echo_and_sink(node_ByteStreams *streams)
{
    node_bytestreams_serve(streams, "echo", accept_echo, NULL);
    node_bytestreams_serve(streams, "sink", accept_sink, NULL);
}
