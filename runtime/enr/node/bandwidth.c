#include "enr/node/bandwidth.h"

#include <node/node.h>

#include <stdlib.h>
#include <string.h>

enum {
    PROBE_BYTES = 2 << 20,
    MAX_SENDING_US = 1000000,
    TIMEOUT_MS = 15000, /* includes connecting the bulk lane and draining the window */
    CHUNK_BYTES = 32 << 10
};

struct node_Measurement {
    node_Node *node;
    char peer[NODE_ID + 1];
    node_MeasurementHandler handler;
    void *user;
    node_ByteStream *stream;
    uv_timer_t timer;
    uint64_t max_bytes, started_us, sent;
    uint64_t duration_us; /* 0 until the peer has confirmed all bytes */
    uint8_t count[8];     /* the response of the sink */
    size_t count_len;
};

static uint64_t now_us(void)
{
    return uv_hrtime() / 1000;
}

static void on_timer_closed(uv_handle_t *timer)
{
    free(timer->data);
}

void node_cancel_measurement(node_Measurement *measurement)
{
    node_bytestream_close(measurement->stream);
    uv_close((uv_handle_t *)&measurement->timer, on_timer_closed);
}

static void finish(node_Measurement *measurement, const char *error)
{
    node_cancel_measurement(measurement); /* the memory stays valid until the timer is closed */
    if (!error) {
        economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Bandwidth};
        call.as.Bandwidth.peer.value = dol_str(measurement->peer);
        call.as.Bandwidth.bits_per_second = measurement->sent * 8000000 / measurement->duration_us;
        node_submit(measurement->node, CORE_CHANNEL_economy, &call);
    }
    if (measurement->handler)
        measurement->handler(measurement->user, error, measurement->sent, measurement->duration_us);
}

static void send_bytes(node_Measurement *measurement)
{
    static const uint8_t zeros[CHUNK_BYTES];
    while (node_bytestream_room(measurement->stream)) {
        uint64_t left = measurement->max_bytes - measurement->sent;
        if (!measurement->sent)
            measurement->started_us = now_us();
        measurement->sent += node_bytestream_write(measurement->stream, zeros,
                                                   left < CHUNK_BYTES ? left : CHUNK_BYTES);
        if (measurement->sent == measurement->max_bytes ||
            now_us() - measurement->started_us >= MAX_SENDING_US)
            node_bytestream_shutdown(measurement->stream);
    }
}

static void on_stream(void *user, node_ByteStream *stream)
{
    node_Measurement *measurement = user;
    size_t size = sizeof measurement->count;
    send_bytes(measurement);
    measurement->count_len += node_bytestream_read(
        stream, measurement->count + measurement->count_len, size - measurement->count_len);
    if (measurement->count_len == size &&
        node_load_le(measurement->count, sizeof measurement->count) == measurement->sent) {
        measurement->duration_us = now_us() - measurement->started_us + 1;
        finish(measurement, NULL);
    } else if (node_bytestream_error(stream)) {
        finish(measurement, node_bytestream_error(stream));
    } else if (measurement->count_len == size || node_bytestream_at_end(stream)) {
        finish(measurement, "the peer did not confirm the bytes that were sent");
    }
}

static void on_timeout(uv_timer_t *timer)
{
    finish(timer->data, "the peer did not respond in time");
}

node_Measurement *node_measure_bandwidth(node_Node *node, node_Peer *peer, uint64_t max_bytes,
                                         node_MeasurementHandler handler, void *user)
{
    node_Measurement *measurement = node_alloc(1, sizeof *measurement);
    *measurement =
        (node_Measurement){.node = node, .handler = handler, .user = user, .max_bytes = max_bytes};
    memcpy(measurement->peer, peer->id, NODE_ID);
    uv_timer_init(&node->loop, &measurement->timer);
    measurement->timer.data = measurement;
    uv_timer_start(&measurement->timer, on_timeout, TIMEOUT_MS, 0);
    measurement->stream =
        node_bytestream_open(node->bytestreams, peer, "sink", on_stream, measurement);
    return measurement;
}

void node_probe_bandwidth(node_Node *node)
{
    dol_Option_enr_types_NodeId probe = core_state(node->mesh)->economy.ratings.probe;
    node_Peer *peer =
        probe.some ? node_peer_by_id(&node->peers, probe.value.value.data, probe.value.value.len)
                   : NULL;
    if (peer && node_is_connected(peer))
        node_measure_bandwidth(node, peer, PROBE_BYTES, NULL, NULL);
}
