#include "enr/net/stream.h"

#include "enr/core/core.h"

#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
    HELLO = 4,
    DRAWN = 32,
    HEADER = crypto_secretstream_xchacha20poly1305_HEADERBYTES,
    EXTRA = crypto_secretstream_xchacha20poly1305_ABYTES,
    PIECE = 1 << 16,
    TIMEOUT = 5000, /* ms after which the other side must have proved its key */
    MAX_STRANGERS = 128,
    WAITING = 64 << 20 /* the most bytes that may wait to be sent */
};

static const uint8_t hello[HELLO] = {'E', 'N', 'R', MESH_FORMAT};
static const char proving[] = "enr: stream";

typedef crypto_secretstream_xchacha20poly1305_state Cipher;

/* What is expected next from the other side. */
typedef enum Phase { WANTS_KEY, WANTS_HEADER, WANTS_PROOF, OPEN } Phase;

struct node_Stream {
    uv_tcp_t tcp;
    uv_timer_t timeout;
    uv_connect_t connecting;
    node_Listener *listener;
    node_Stream *next, **link; /* links of the listener's list */
    Phase phase;
    bool called, closing, belongs;
    unsigned handles;          /* number of handles that are not closed yet */
    uint64_t call;             /* with a carrier: the number of the stream; otherwise 0 */
    char other[NODE_NAME + 1]; /* with a carrier: the name of the other node */
    uint8_t secret[DRAWN], drawn[DRAWN], key[NODE_KEY];
    uint8_t transcript[32];
    Cipher in, out;
    node_Bytes inbox, message;
    node_Bytes early; /* messages sent before the keys were exchanged: length (4), bytes */
    char buffer[PIECE];
};

typedef struct Writing {
    uv_write_t request;
    uint8_t *data;
} Writing;

const uint8_t *node_stream_peer_key(const node_Stream *stream)
{
    return stream->key;
}
bool node_stream_is_initiator(const node_Stream *stream)
{
    return stream->called;
}
void node_stream_set_member(node_Stream *stream)
{
    stream->belongs = true;
}

/* ---- beginning and end ---- */

static void on_closed(uv_handle_t *handle)
{
    node_Stream *stream = handle->data;
    if (--stream->handles)
        return;
    node_bytes_free(&stream->inbox);
    node_bytes_free(&stream->message);
    node_bytes_free(&stream->early);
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
        stream->listener->strangers -= !stream->called;
    stream->listener->closed(stream->listener->user, stream);
    const node_Transport *carrier = stream->listener->carrier;
    if (stream->call)
        carrier->end(carrier->user, stream->other, stream->call);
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

static node_Stream *begin(node_Listener *listener, bool called)
{
    node_Stream *stream = node_alloc(1, sizeof *stream);
    stream->listener = listener;
    stream->called = called;
    stream->handles = 2;
    uv_tcp_init(listener->loop, &stream->tcp);
    uv_timer_init(listener->loop, &stream->timeout);
    stream->tcp.data = stream->timeout.data = stream->connecting.data = stream;
    uv_timer_start(&stream->timeout, on_timeout, TIMEOUT, 0);
    randombytes_buf(stream->secret, DRAWN);
    crypto_scalarmult_base(stream->drawn, stream->secret);
    listener->strangers += !called;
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
    Writing *writing = (Writing *)request;
    node_Stream *stream = request->handle->data;
    free(writing->data);
    free(writing);
    if (status < 0)
        node_stream_close(stream);
}

/* Writes the bytes and takes ownership of them. */
static void write_out(node_Stream *stream, node_Bytes *bytes)
{
    const node_Transport *carrier = stream->listener->carrier;
    if (stream->call) {
        carrier->send(carrier->user, stream->other, stream->call, stream->called, bytes->data,
                      bytes->len);
        node_bytes_free(bytes);
        return;
    }
    Writing *writing = node_alloc(1, sizeof *writing);
    writing->data = bytes->data;
    uv_buf_t buffer = uv_buf_init((char *)bytes->data, (unsigned)bytes->len);
    *bytes = (node_Bytes){0};
    if (uv_write(&writing->request, (uv_stream_t *)&stream->tcp, &buffer, 1, on_written) < 0) {
        free(writing->data);
        free(writing);
        node_stream_close(stream);
    }
}

/* Encrypts a message in pieces and appends them to `out`. */
static void encrypt(node_Stream *stream, const uint8_t *data, size_t len, node_Bytes *out)
{
    uint8_t piece[4 + PIECE + EXTRA];
    do {
        size_t now = len < PIECE ? len : PIECE;
        len -= now;
        uint8_t tag = len ? crypto_secretstream_xchacha20poly1305_TAG_MESSAGE
                          : crypto_secretstream_xchacha20poly1305_TAG_PUSH;
        node_store_le(piece, now + EXTRA, 4);
        crypto_secretstream_xchacha20poly1305_push(&stream->out, piece + 4, NULL, data, now, NULL,
                                                   0, tag);
        node_bytes_append(out, piece, 4 + now + EXTRA);
        data += now;
    } while (len);
}

bool node_stream_send(node_Stream *stream, const void *data, size_t len)
{
    node_Bytes out = {0};
    uint8_t size[4];
    if (stream->closing || len > NODE_STREAM_MAX_BYTES || stream->early.len > WAITING ||
        uv_stream_get_write_queue_size((uv_stream_t *)&stream->tcp) > WAITING)
        return false;
    if (stream->phase < WANTS_HEADER) {
        node_store_le(size, len, 4);
        node_bytes_append(&stream->early, size, 4);
        node_bytes_append(&stream->early, data, len);
        return true;
    }
    encrypt(stream, data, len, &out);
    write_out(stream, &out);
    return true;
}

/* ---- keys ---- */

/* Computes the shared keys when both sides have sent theirs. From here on, everything is
   encrypted. */
static bool exchange(node_Stream *stream, const uint8_t other[DRAWN])
{
    uint8_t shared[DRAWN], keys[2][32], proof[NODE_KEY + NODE_SIGNATURE], text[33];
    uint8_t header[HEADER];
    crypto_generichash_state state;
    node_Bytes out = {0};
    if (crypto_scalarmult(shared, stream->secret, other) != 0)
        return false;
    crypto_generichash_init(&state, NULL, 0, 32);
    crypto_generichash_update(&state, hello, HELLO);
    crypto_generichash_update(&state, stream->called ? stream->drawn : other, DRAWN);
    crypto_generichash_update(&state, stream->called ? other : stream->drawn, DRAWN);
    crypto_generichash_final(&state, stream->transcript, 32);
    for (uint8_t side = 0; side < 2; side++) { /* a key for the caller's messages, and one for the
                                                  other side's */
        memcpy(text, stream->transcript, 32);
        text[32] = side;
        crypto_generichash(keys[side], 32, text, sizeof text, shared, sizeof shared);
    }
    memcpy(stream->secret, keys[stream->called], 32); /* for reading */
    if (!stream->called)
        node_bytes_append(&out, stream->drawn, DRAWN);
    crypto_secretstream_xchacha20poly1305_init_push(&stream->out, header, keys[!stream->called]);
    node_bytes_append(&out, header, HEADER);
    text[32] = stream->called;
    memcpy(proof, stream->listener->me->key, NODE_KEY);
    node_sign(stream->listener->me, proving, text, sizeof text, proof + NODE_KEY);
    encrypt(stream, proof, sizeof proof, &out);
    for (size_t at = 0; at < stream->early.len;) {
        size_t len = node_load_le(stream->early.data + at, 4);
        encrypt(stream, stream->early.data + at + 4, len, &out);
        at += 4 + len;
    }
    node_bytes_free(&stream->early);
    sodium_memzero(keys, sizeof keys);
    sodium_memzero(shared, sizeof shared);
    write_out(stream, &out);
    stream->phase = WANTS_HEADER;
    return true;
}

static bool prove(node_Stream *stream, const uint8_t *data, size_t len)
{
    uint8_t text[33];
    memcpy(text, stream->transcript, 32);
    text[32] = !stream->called;
    if (len != NODE_KEY + NODE_SIGNATURE ||
        !node_signed(data, proving, text, sizeof text, data + NODE_KEY))
        return false;
    memcpy(stream->key, data, NODE_KEY);
    stream->phase = OPEN;
    stream->listener->strangers -= !stream->called;
    uv_timer_stop(&stream->timeout);
    return stream->listener->ready(stream->listener->user, stream);
}

/* ---- receiving ---- */

/* Decrypts a piece, and passes the message on when it is complete. */
static bool take_piece(node_Stream *stream, const uint8_t *data, size_t len)
{
    uint8_t plain[PIECE];
    unsigned long long size;
    uint8_t tag;
    size_t most = stream->belongs ? NODE_STREAM_MAX_BYTES : NODE_UNAUTHENTICATED_MAX_BYTES;
    if (crypto_secretstream_xchacha20poly1305_pull(&stream->in, plain, &size, &tag, data, len, NULL,
                                                   0) != 0 ||
        stream->message.len + size > most)
        return false;
    node_bytes_append(&stream->message, plain, size);
    if (tag != crypto_secretstream_xchacha20poly1305_TAG_PUSH)
        return true;
    bool good = true;
    if (stream->phase == WANTS_PROOF)
        good = prove(stream, stream->message.data, stream->message.len);
    else
        stream->listener->message(stream->listener->user, stream, stream->message.data,
                                  stream->message.len);
    stream->message.len = 0;
    return good;
}

/* Processes one part of the received bytes. Stores its length in *used, or 0 if it is
   incomplete. */
static bool take_part(node_Stream *stream, const uint8_t *data, size_t len, size_t *used)
{
    size_t front = stream->called ? 0 : HELLO;
    *used = 0;
    if (stream->phase == WANTS_KEY) {
        if (memcmp(data, hello, len < front ? len : front) != 0)
            return false;
        if (len < front + DRAWN)
            return true;
        *used = front + DRAWN;
        return exchange(stream, data + front);
    }
    if (stream->phase == WANTS_HEADER) {
        if (len < HEADER)
            return true;
        *used = HEADER;
        stream->phase = WANTS_PROOF;
        return crypto_secretstream_xchacha20poly1305_init_pull(&stream->in, data, stream->secret) ==
               0;
    }
    if (len < 4)
        return true;
    size_t size = node_load_le(data, 4);
    if (size < EXTRA || size > PIECE + EXTRA)
        return false;
    if (len < 4 + size)
        return true;
    *used = 4 + size;
    return take_piece(stream, data + 4, size);
}

static void take_bytes(node_Stream *stream, const void *data, size_t len)
{
    size_t at = 0, used = 1;
    bool good = true;
    node_bytes_append(&stream->inbox, data, len);
    while (good && used && !stream->closing && at < stream->inbox.len) {
        good = take_part(stream, stream->inbox.data + at, stream->inbox.len - at, &used);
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
        take_bytes(tcp->data, buffer->base, (size_t)len);
}

static void on_room(uv_handle_t *handle, size_t size, uv_buf_t *buffer)
{
    node_Stream *stream = handle->data;
    (void)size;
    *buffer = uv_buf_init(stream->buffer, sizeof stream->buffer);
}

/* ---- calls ---- */

/* Enables TCP's keep-alive, so that the loss of the other machine is noticed within seconds instead
   of hours. */
static void listen_to(node_Stream *stream)
{
    int file;
    unsigned gone = TIMEOUT;
    uv_tcp_nodelay(&stream->tcp, 1);
    uv_tcp_keepalive(&stream->tcp, 1, 5);
    if (uv_fileno((uv_handle_t *)&stream->tcp, &file) == 0)
        setsockopt(file, IPPROTO_TCP, TCP_USER_TIMEOUT, &gone, sizeof gone);
    if (uv_read_start((uv_stream_t *)&stream->tcp, on_room, on_read) < 0)
        node_stream_close(stream);
}

static void greet(node_Stream *stream)
{
    node_Bytes out = {0};
    node_bytes_append(&out, hello, HELLO);
    node_bytes_append(&out, stream->drawn, DRAWN);
    write_out(stream, &out);
}

static void on_connected(uv_connect_t *request, int status)
{
    node_Stream *stream = request->data;
    if (status < 0) {
        node_stream_close(stream);
        return;
    }
    listen_to(stream);
    if (!stream->closing)
        greet(stream);
}

node_Stream *node_stream_connect(node_Listener *listener, const struct sockaddr_in6 *address)
{
    node_Stream *stream = begin(listener, true);
    if (uv_tcp_connect(&stream->connecting, &stream->tcp, (const struct sockaddr *)address,
                       on_connected) == 0)
        return stream;
    node_stream_close(stream);
    return NULL;
}

void node_stream_accept(node_Listener *listener, uv_stream_t *server)
{
    node_Stream *stream = begin(listener, false);
    if (uv_accept(server, (uv_stream_t *)&stream->tcp) < 0 || listener->strangers > MAX_STRANGERS)
        node_stream_close(stream);
    else
        listen_to(stream);
}

/* ---- calls through a carrier ---- */

static node_Stream *begin_carried(node_Listener *listener, const char *other, uint64_t call,
                                  bool called)
{
    node_Stream *stream = begin(listener, called);
    stream->call = call;
    memcpy(stream->other, other, NODE_NAME);
    return stream;
}

node_Stream *node_stream_connect_bus(node_Listener *listener, const char *name)
{
    uint64_t call;
    randombytes_buf(&call, sizeof call);
    node_Stream *stream = begin_carried(listener, name, call | 1, true);
    greet(stream);
    return stream;
}

static node_Stream *find_carried(const node_Listener *listener, const char *from, uint64_t call)
{
    node_Stream *stream = listener->streams;
    while (stream && (stream->call != call || memcmp(stream->other, from, NODE_NAME) != 0))
        stream = stream->next;
    return stream;
}

void node_transport_received(node_Listener *listener, const char *from, uint64_t call, bool called,
                             const uint8_t *data, size_t len)
{
    const node_Transport *carrier = listener->carrier;
    node_Stream *stream = find_carried(listener, from, call);
    /* A stream whose beginning is unknown was open before this node started, or was closed. */
    bool new = !stream &&called &&call &&len >= HELLO && !memcmp(data, hello, HELLO) &&
               listener->strangers <= MAX_STRANGERS;
    if (new)
        stream = begin_carried(listener, from, call, false);
    if (stream && stream->called != called)
        take_bytes(stream, data, len);
    else
        carrier->end(carrier->user, from, call);
}

void node_transport_closed(node_Listener *listener, const char *from, uint64_t call)
{
    node_Stream *stream = call ? find_carried(listener, from, call) : NULL;
    if (stream)
        node_stream_close(stream);
}
