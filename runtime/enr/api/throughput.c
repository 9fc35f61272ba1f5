/* POST /v1/throughput, which sends bytes to the service "sink" of net/echo.h on a peer. */
#include "enr/api/api_internal.h"

#include <stdlib.h>

enum {
    MAX_SENT_BYTES = 32 << 20,
    MAX_SENDING_US = 1000000,
    TIMEOUT_MS = 15000, /* includes connecting the bulk lane and draining the window */
    CHUNK_BYTES = 32 << 10
};

typedef struct Measurement {
    http_Request *request;
    const node_Peer *peer;
    node_ByteStream *stream; /* NULL once the measurement has ended */
    uv_timer_t timer;
    uint64_t started_us, sent;
    uint8_t count[8]; /* the response of the sink */
    size_t count_len;
} Measurement;

static uint64_t now_us(void)
{
    return uv_hrtime() / 1000;
}

static void stop(Measurement *measurement)
{
    if (measurement->stream)
        node_bytestream_close(measurement->stream);
    measurement->stream = NULL;
    uv_timer_stop(&measurement->timer);
}

static void fail(Measurement *measurement, const char *why)
{
    stop(measurement);
    http_fail(measurement->request, 503, "not_connected", "cannot measure the throughput to %s: %s",
              measurement->peer->name, why);
}

static void send_bytes(Measurement *measurement)
{
    static const uint8_t zeros[CHUNK_BYTES];
    while (node_bytestream_room(measurement->stream)) {
        uint64_t left = MAX_SENT_BYTES - measurement->sent;
        if (!measurement->sent)
            measurement->started_us = now_us();
        measurement->sent += node_bytestream_write(measurement->stream, zeros,
                                                   left < CHUNK_BYTES ? left : CHUNK_BYTES);
        if (measurement->sent == MAX_SENT_BYTES ||
            now_us() - measurement->started_us >= MAX_SENDING_US)
            node_bytestream_shutdown(measurement->stream);
    }
}

static void on_stream(void *user, node_ByteStream *stream)
{
    Measurement *measurement = user;
    size_t size = sizeof measurement->count;
    send_bytes(measurement);
    measurement->count_len += node_bytestream_read(
        stream, measurement->count + measurement->count_len, size - measurement->count_len);
    if (measurement->count_len == size &&
        node_load_le(measurement->count, sizeof measurement->count) == measurement->sent) {
        node_api_ThroughputResponse response = {measurement->sent,
                                                now_us() - measurement->started_us};
        stop(measurement);
        http_respond_json(measurement->request, 200, &node_api_ThroughputResponse_type, &response);
    } else if (node_bytestream_error(stream)) {
        fail(measurement, node_bytestream_error(stream));
    } else if (measurement->count_len == size || node_bytestream_at_end(stream)) {
        fail(measurement, "the peer did not confirm the bytes that were sent");
    }
}

static void on_timeout(uv_timer_t *timer)
{
    fail(timer->data, "the peer did not respond in time");
}

static void on_timer_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void on_request_closed(void *data, bool completed)
{
    Measurement *measurement = data;
    (void)completed;
    stop(measurement);
    uv_close((uv_handle_t *)&measurement->timer, on_timer_closed);
}

void api_post_throughput(http_Request *request, void *user)
{
    node_Api *api = user;
    node_Peer *peer = api_node(api, request, "node");
    if (!peer)
        return;
    if (!node_is_connected(peer) || peer == node_self(&api->node->peers)) {
        http_fail(request, 503, "not_connected",
                  "parameter \"node\" names %s, which is not a connected peer; run 'enr doctor'",
                  peer->name);
        return;
    }
    Measurement *measurement = node_alloc(1, sizeof *measurement);
    measurement->request = request;
    measurement->peer = peer;
    uv_timer_init(&api->node->loop, &measurement->timer);
    measurement->timer.data = measurement;
    uv_timer_start(&measurement->timer, on_timeout, TIMEOUT_MS, 0);
    measurement->stream =
        node_bytestream_open(api->node->bytestreams, peer, "sink", on_stream, measurement);
    http_on_close(request, on_request_closed, measurement);
}
