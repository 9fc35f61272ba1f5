#include "enr/net/stream.h"

#include "enr/core/core.h"

#include <assert.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
    HELLO_BYTES = 4,
    EPHEMERAL_BYTES = 32,
    HEADER_BYTES = crypto_secretstream_xchacha20poly1305_HEADERBYTES,
    OVERHEAD_BYTES = crypto_secretstream_xchacha20poly1305_ABYTES,
    CHUNK_BYTES = 1 << 16,
    PEER_TIMEOUT_MS = 5000,
    MAX_HANDSHAKES = 128,
    MAX_QUEUED_BYTES = 64 << 20
};

static const uint8_t hello[HELLO_BYTES] = {'E', 'N', 'R', MESH_FORMAT};
static const char handshake_purpose[] = "enr: stream";

typedef crypto_secretstream_xchacha20poly1305_state Cipher;

/* The step of the handshake that the stream is waiting for. */
typedef enum Phase { AWAIT_KEY, AWAIT_HEADER, AWAIT_PROOF, OPEN } Phase;

struct node_Stream {
    uv_tcp_t tcp;
    uv_timer_t timeout;
    uv_connect_t connecting;
    node_Listener *listener;
    node_Stream *next, **link; /* links of the listener's list */
    Phase phase;
    bool initiator, closing, is_member;
    unsigned handles;        /* number of handles that are not closed yet */
    uint64_t stream_id;      /* nonzero only on a message bus */
    char other[NODE_ID + 1]; /* the peer's name, on a message bus */
    uint8_t secret[EPHEMERAL_BYTES], ephemeral[EPHEMERAL_BYTES], key[NODE_KEY];
    uint8_t transcript[32];
    Cipher in, out;
    node_Bytes inbox, message;
    node_Bytes queued; /* messages sent before the keys were exchanged: length (4), bytes */
    char buffer[CHUNK_BYTES];
};

typedef struct WriteRequest {
    uv_write_t request;
    uint8_t *data;
} WriteRequest;

const uint8_t *node_stream_peer_key(const node_Stream *stream)
{
    return stream->key;
}
bool node_stream_is_initiator(const node_Stream *stream)
{
    return stream->initiator;
}
void node_stream_set_member(node_Stream *stream)
{
    stream->is_member = true;
}

/* ---- opening and closing ---- */

static void on_closed(uv_handle_t *handle)
{
    node_Stream *stream = handle->data;
    if (--stream->handles)
        return;
    node_bytes_free(&stream->inbox);
    node_bytes_free(&stream->message);
    node_bytes_free(&stream->queued);
    sodium_memzero(stream, sizeof *stream);
    free(stream);
}

void node_stream_close(node_Stream *stream)
{
    if (stream->closing)
        return;
    stream->closing = true;
    *stream->link = stream->next;
    if (stream->next)
        stream->next->link = stream->link;
    if (stream->phase != OPEN)
        stream->listener->handshakes -= !stream->initiator;
    stream->listener->closed(stream->listener->user, stream);
    const node_Transport *transport = stream->listener->transport;
    if (stream->stream_id)
        transport->end(transport->user, stream->other, stream->stream_id);
    uv_close((uv_handle_t *)&stream->tcp, on_closed);
    uv_close((uv_handle_t *)&stream->timeout, on_closed);
}

void node_stream_close_all(node_Listener *listener)
{
    while (listener->streams)
        node_stream_close(listener->streams);
}

static void on_timeout(uv_timer_t *timer)
{
    node_stream_close(timer->data);
}

static node_Stream *stream_new(node_Listener *listener, bool initiator)
{
    node_Stream *stream = node_alloc(1, sizeof *stream);
    stream->listener = listener;
    stream->initiator = initiator;
    stream->handles = 2;
    uv_tcp_init(listener->loop, &stream->tcp);
    uv_timer_init(listener->loop, &stream->timeout);
    stream->tcp.data = stream->timeout.data = stream->connecting.data = stream;
    uv_timer_start(&stream->timeout, on_timeout, PEER_TIMEOUT_MS, 0);
    randombytes_buf(stream->secret, EPHEMERAL_BYTES);
    crypto_scalarmult_base(stream->ephemeral, stream->secret);
    listener->handshakes += !initiator;
    stream->next = listener->streams;
    stream->link = &listener->streams;
    if (stream->next)
        stream->next->link = &stream->next;
    listener->streams = stream;
    return stream;
}

/* ---- sending ---- */

static void on_written(uv_write_t *request, int status)
{
    WriteRequest *writing = (WriteRequest *)request;
    node_Stream *stream = request->handle->data;
    free(writing->data);
    free(writing);
    if (status < 0)
        node_stream_close(stream);
}

/* Writes the bytes and takes ownership of them. */
static void write_out(node_Stream *stream, node_Bytes *bytes)
{
    const node_Transport *transport = stream->listener->transport;
    if (stream->stream_id) {
        transport->send(transport->user, stream->other, stream->stream_id, stream->initiator,
                        bytes->data, bytes->len);
        node_bytes_free(bytes);
        return;
    }
    WriteRequest *writing = node_alloc(1, sizeof *writing);
    writing->data = bytes->data;
    uv_buf_t buffer = uv_buf_init((char *)bytes->data, (unsigned)bytes->len);
    *bytes = (node_Bytes){0};
    if (uv_write(&writing->request, (uv_stream_t *)&stream->tcp, &buffer, 1, on_written) < 0) {
        free(writing->data);
        free(writing);
        node_stream_close(stream);
    }
}

/* Encrypts a message in chunks and appends them to `out`. TAG_PUSH marks the last chunk. */
static void encrypt(node_Stream *stream, const uint8_t *data, size_t len, node_Bytes *out)
{
    uint8_t chunk[4 + CHUNK_BYTES + OVERHEAD_BYTES];
    do {
        size_t chunk_len = len < CHUNK_BYTES ? len : CHUNK_BYTES;
        len -= chunk_len;
        uint8_t tag = len ? crypto_secretstream_xchacha20poly1305_TAG_MESSAGE
                          : crypto_secretstream_xchacha20poly1305_TAG_PUSH;
        node_store_le(chunk, chunk_len + OVERHEAD_BYTES, 4);
        crypto_secretstream_xchacha20poly1305_push(&stream->out, chunk + 4, NULL, data, chunk_len,
                                                   NULL, 0, tag);
        node_bytes_append(out, chunk, 4 + chunk_len + OVERHEAD_BYTES);
        data += chunk_len;
    } while (len);
}

bool node_stream_send(node_Stream *stream, const void *data, size_t len)
{
    node_Bytes out = {0};
    uint8_t size[4];
    if (stream->closing || len > NODE_STREAM_MAX_BYTES || stream->queued.len > MAX_QUEUED_BYTES ||
        uv_stream_get_write_queue_size((uv_stream_t *)&stream->tcp) > MAX_QUEUED_BYTES)
        return false;
    if (stream->phase < AWAIT_HEADER) {
        node_store_le(size, len, 4);
        node_bytes_append(&stream->queued, size, 4);
        node_bytes_append(&stream->queued, data, len);
        return true;
    }
    encrypt(stream, data, len, &out);
    write_out(stream, &out);
    return true;
}

/* ---- handshake ---- */

/* Derives the session keys from the peer's ephemeral key, then sends this node's proof of identity
   and the queued messages. Returns false if the peer's key is invalid. */
static bool exchange_keys(node_Stream *stream, const uint8_t other[EPHEMERAL_BYTES])
{
    uint8_t shared[EPHEMERAL_BYTES], keys[2][32], proof[NODE_KEY + NODE_SIGNATURE], text[33];
    uint8_t header[HEADER_BYTES];
    crypto_generichash_state state;
    node_Bytes out = {0};
    if (crypto_scalarmult(shared, stream->secret, other) != 0)
        return false;
    crypto_generichash_init(&state, NULL, 0, 32);
    crypto_generichash_update(&state, hello, HELLO_BYTES);
    crypto_generichash_update(&state, stream->initiator ? stream->ephemeral : other,
                              EPHEMERAL_BYTES);
    crypto_generichash_update(&state, stream->initiator ? other : stream->ephemeral,
                              EPHEMERAL_BYTES);
    crypto_generichash_final(&state, stream->transcript, 32);
    for (uint8_t side = 0; side < 2; side++) { /* one key for each direction */
        memcpy(text, stream->transcript, 32);
        text[32] = side;
        crypto_generichash(keys[side], 32, text, sizeof text, shared, sizeof shared);
    }
    /* The ephemeral secret is no longer needed, so overwrite it with the session key that decrypts
       incoming data. */
    memcpy(stream->secret, keys[stream->initiator], 32);
    if (!stream->initiator)
        node_bytes_append(&out, stream->ephemeral, EPHEMERAL_BYTES);
    crypto_secretstream_xchacha20poly1305_init_push(&stream->out, header, keys[!stream->initiator]);
    node_bytes_append(&out, header, HEADER_BYTES);
    text[32] = stream->initiator;
    memcpy(proof, stream->listener->me->key.ed25519, NODE_KEY);
    node_sign(stream->listener->me, handshake_purpose, text, sizeof text, proof + NODE_KEY);
    encrypt(stream, proof, sizeof proof, &out);
    for (size_t at = 0; at < stream->queued.len;) {
        size_t len = node_load_le(stream->queued.data + at, 4);
        encrypt(stream, stream->queued.data + at + 4, len, &out);
        at += 4 + len;
    }
    node_bytes_free(&stream->queued);
    sodium_memzero(keys, sizeof keys);
    sodium_memzero(shared, sizeof shared);
    write_out(stream, &out);
    stream->phase = AWAIT_HEADER;
    return true;
}

static bool verify_proof(node_Stream *stream, const uint8_t *data, size_t len)
{
    uint8_t text[33];
    memcpy(text, stream->transcript, 32);
    text[32] = !stream->initiator;
    if (len != NODE_KEY + NODE_SIGNATURE ||
        !node_signed(data, handshake_purpose, text, sizeof text, data + NODE_KEY))
        return false;
    memcpy(stream->key, data, NODE_KEY);
    stream->phase = OPEN;
    stream->listener->handshakes -= !stream->initiator;
    uv_timer_stop(&stream->timeout);
    return stream->listener->ready(stream->listener->user, stream);
}

/* ---- receiving ---- */

/* Decrypts a chunk, and delivers the message if this chunk completes it. */
static bool receive_chunk(node_Stream *stream, const uint8_t *data, size_t len)
{
    uint8_t plain[CHUNK_BYTES];
    unsigned long long size;
    uint8_t tag;
    size_t max_bytes = stream->is_member ? NODE_STREAM_MAX_BYTES : NODE_UNAUTHENTICATED_MAX_BYTES;
    if (crypto_secretstream_xchacha20poly1305_pull(&stream->in, plain, &size, &tag, data, len, NULL,
                                                   0) != 0 ||
        stream->message.len + size > max_bytes)
        return false;
    node_bytes_append(&stream->message, plain, size);
    if (tag != crypto_secretstream_xchacha20poly1305_TAG_PUSH)
        return true;
    bool good = true;
    if (stream->phase == AWAIT_PROOF)
        good = verify_proof(stream, stream->message.data, stream->message.len);
    else
        stream->listener->message(stream->listener->user, stream, stream->message.data,
                                  stream->message.len);
    stream->message.len = 0;
    return good;
}

/* Parses the next handshake element or chunk. Stores its length in *used, or 0 if more bytes are
   needed. Returns false if the stream must be closed. */
static bool receive_element(node_Stream *stream, const uint8_t *data, size_t len, size_t *used)
{
    size_t front = stream->initiator ? 0 : HELLO_BYTES;
    *used = 0;
    if (stream->phase == AWAIT_KEY) {
        if (memcmp(data, hello, len < front ? len : front) != 0)
            return false;
        if (len < front + EPHEMERAL_BYTES)
            return true;
        *used = front + EPHEMERAL_BYTES;
        return exchange_keys(stream, data + front);
    }
    if (stream->phase == AWAIT_HEADER) {
        if (len < HEADER_BYTES)
            return true;
        *used = HEADER_BYTES;
        stream->phase = AWAIT_PROOF;
        return crypto_secretstream_xchacha20poly1305_init_pull(&stream->in, data, stream->secret) ==
               0;
    }
    if (len < 4)
        return true;
    size_t size = node_load_le(data, 4);
    if (size < OVERHEAD_BYTES || size > CHUNK_BYTES + OVERHEAD_BYTES)
        return false;
    if (len < 4 + size)
        return true;
    *used = 4 + size;
    return receive_chunk(stream, data + 4, size);
}

static void receive_bytes(node_Stream *stream, const void *data, size_t len)
{
    size_t at = 0, used = 1;
    bool good = true;
    node_bytes_append(&stream->inbox, data, len);
    while (good && used && !stream->closing && at < stream->inbox.len) {
        good = receive_element(stream, stream->inbox.data + at, stream->inbox.len - at, &used);
        at += used;
    }
    if (!good)
        node_stream_close(stream);
    else
        node_bytes_consume(&stream->inbox, at);
}

static void on_read(uv_stream_t *tcp, ssize_t len, const uv_buf_t *buffer)
{
    if (len < 0)
        node_stream_close(tcp->data);
    else
        receive_bytes(tcp->data, buffer->base, (size_t)len);
}

static void on_alloc(uv_handle_t *handle, size_t size, uv_buf_t *buffer)
{
    node_Stream *stream = handle->data;
    (void)size;
    *buffer = uv_buf_init(stream->buffer, sizeof stream->buffer);
}

/* ---- TCP ---- */

/* Starts reading, with TCP keepalive and a user timeout so that a dead peer is detected within
   seconds rather than hours. */
static void start_reading(node_Stream *stream)
{
    int file;
    unsigned timeout_ms = PEER_TIMEOUT_MS;
    uv_tcp_nodelay(&stream->tcp, 1);
    uv_tcp_keepalive(&stream->tcp, 1, 5);
    if (uv_fileno((uv_handle_t *)&stream->tcp, &file) == 0)
        setsockopt(file, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
    if (uv_read_start((uv_stream_t *)&stream->tcp, on_alloc, on_read) < 0)
        node_stream_close(stream);
}

static void send_hello(node_Stream *stream)
{
    node_Bytes out = {0};
    node_bytes_append(&out, hello, HELLO_BYTES);
    node_bytes_append(&out, stream->ephemeral, EPHEMERAL_BYTES);
    write_out(stream, &out);
}

static void on_connected(uv_connect_t *request, int status)
{
    node_Stream *stream = request->data;
    if (status < 0) {
        node_stream_close(stream);
        return;
    }
    start_reading(stream);
    if (!stream->closing)
        send_hello(stream);
}

node_Stream *node_stream_connect(node_Listener *listener, const struct sockaddr_in6 *address)
{
    node_Stream *stream = stream_new(listener, true);
    if (uv_tcp_connect(&stream->connecting, &stream->tcp, (const struct sockaddr *)address,
                       on_connected) == 0)
        return stream;
    node_stream_close(stream);
    return NULL;
}

void node_stream_accept(node_Listener *listener, uv_stream_t *server)
{
    node_Stream *stream = stream_new(listener, false);
    if (uv_accept(server, (uv_stream_t *)&stream->tcp) < 0 || listener->handshakes > MAX_HANDSHAKES)
        node_stream_close(stream);
    else
        start_reading(stream);
}

/* ---- message bus ---- */

static node_Stream *bus_stream_new(node_Listener *listener, const char *other, uint64_t stream_id,
                                   bool initiator)
{
    node_Stream *stream = stream_new(listener, initiator);
    stream->stream_id = stream_id;
    memcpy(stream->other, other, NODE_ID);
    return stream;
}

node_Stream *node_stream_connect_bus(node_Listener *listener, const char *name)
{
    assert(listener->transport);
    uint64_t stream_id;
    randombytes_buf(&stream_id, sizeof stream_id);
    node_Stream *stream = bus_stream_new(listener, name, stream_id | 1, true);
    send_hello(stream);
    return stream;
}

static node_Stream *find_bus_stream(const node_Listener *listener, const char *from,
                                    uint64_t stream_id)
{
    node_Stream *stream = listener->streams;
    while (stream && (stream->stream_id != stream_id || memcmp(stream->other, from, NODE_ID) != 0))
        stream = stream->next;
    return stream;
}

void node_transport_received(node_Listener *listener, const char *from, uint64_t stream_id,
                             bool initiator, const uint8_t *data, size_t len)
{
    const node_Transport *transport = listener->transport;
    node_Stream *stream = find_bus_stream(listener, from, stream_id);
    /* Only a handshake's hello message may open a stream. Other data with an unknown stream id
       belongs to a stream that was closed or that predates this node's restart. In that case, tell
       the sender to close its end. */
    bool opens = !stream && initiator && stream_id && len >= HELLO_BYTES &&
                 !memcmp(data, hello, HELLO_BYTES) && listener->handshakes <= MAX_HANDSHAKES;
    if (opens)
        stream = bus_stream_new(listener, from, stream_id, false);
    if (stream && stream->initiator != initiator)
        receive_bytes(stream, data, len);
    else
        transport->end(transport->user, from, stream_id);
}

void node_transport_closed(node_Listener *listener, const char *from, uint64_t stream_id)
{
    node_Stream *stream = stream_id ? find_bus_stream(listener, from, stream_id) : NULL;
    if (stream)
        node_stream_close(stream);
}
