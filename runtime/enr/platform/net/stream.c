#include "enr/platform/net/stream.h"

#include "enr/base/common/address.h"
#include "enr/core/core.h"
#include "enr/base/os/sockets.h"

#include <assert.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
    LENGTH_BYTES = 4, /* the prefix of each message */
    PROOF_BYTES = NODE_KEY + CRYPTO_SLHDSA_KEY + NODE_SIGNATURE,
    CHALLENGE_BYTES = 32,
    SIGNED_BYTES = CHALLENGE_BYTES + 1 + sizeof(node_PublicKey),
    HANDSHAKE_TIMEOUT_MS = 5000,
    TCP_TIMEOUT_MS = 5000,
    FINISH_TIMEOUT_MS = 5000,
    PROTOCOL_BYTES = 64,
    PROTOCOL_LIST_BYTES = 4 * PROTOCOL_BYTES,
    TLS_HANDSHAKE_RECORD = 22, /* the first byte of a connection (RFC 8446, section 5.1) */
    MAX_IDLE_BUFFER_BYTES = 1 << 18
};

static const char proof_purpose[] = "enr: stream", proof_label[] = "EXPORTER-enr-proof";

typedef enum Phase {
    HANDSHAKE, /* of TLS */
    PROVING,   /* waiting for the peer's proof */
    READY,
    FINISHING, /* writing the last messages */
    BROKEN,    /* failed while sending; the timer will close it */
    CLOSED
} Phase;

struct node_Stream {
    uv_tcp_t tcp; /* unused over a transport */
    uv_timer_t timer;
    uv_connect_t connecting;
    uv_shutdown_t shutdown;
    unsigned handles; /* number of handles that are not closed yet */
    node_Listener *listener;
    node_Stream *next, **link; /* links of the listener's list */
    void *user;
    node_Route route;
    uint64_t stream_id;      /* only over a transport */
    char other[NODE_ID + 1]; /* the peer's id on the transport */
    Phase phase;
    bool initiator, is_stranger, key_refused, is_bulk;
    CryptoTls *tls;
    node_PublicKey key;
    node_Bytes inbox;       /* plaintext that is not a whole message yet */
    size_t skipping;        /* the bytes of a discarded message that have yet to arrive */
    bool is_large_accepted; /* the first message of the inbox has passed `accepts_large` */
    /* The total bytes received and sent, and their limits. */
    uint64_t received, sent, max_received, max_sent;
    node_StreamEnd end;
    char why[120];
};

typedef struct WriteRequest {
    uv_write_t request;
    uint8_t data[];
} WriteRequest;

const node_PublicKey *node_stream_peer_key(const node_Stream *stream)
{
    return &stream->key;
}
bool node_stream_is_initiator(const node_Stream *stream)
{
    return stream->initiator;
}
bool node_stream_is_stranger(const node_Stream *stream)
{
    return stream->is_stranger;
}
const node_Route *node_stream_route(const node_Stream *stream)
{
    return &stream->route;
}
void *node_stream_user(const node_Stream *stream)
{
    return stream->user;
}
void node_stream_set_user(node_Stream *stream, void *user)
{
    stream->user = user;
}
void node_stream_mark_bulk(node_Stream *stream)
{
    stream->is_bulk = true;
}
uint64_t node_stream_received(const node_Stream *stream)
{
    return stream->received;
}
bool node_stream_is_receiving(const node_Stream *stream)
{
    return stream->inbox.len || stream->skipping;
}
size_t node_stream_backlog(const node_Stream *stream)
{
    return uv_stream_get_write_queue_size((const uv_stream_t *)&stream->tcp);
}

node_StreamEnd node_stream_end(const node_Stream *stream, const char **why)
{
    assert(stream->phase == CLOSED);
    *why = stream->why;
    return stream->end;
}

const char *node_stream_end_name(node_StreamEnd end)
{
    static const char *const names[NODE_STREAM_ENDS] = {"local",    "lost",          "unreachable",
                                                        "timeout",  "other_network", "wrong_key",
                                                        "rejected", "protocol",      "limit"};
    return names[end];
}

void node_stream_export(const node_Stream *stream, const char *label, uint8_t *secret, size_t size)
{
    if (!crypto_tls_export(stream->tls, label, secret, size))
        abort(); /* the handshake is incomplete; continuing would use a predictable secret */
}

/* ---- the listener's list ---- */

static void enter_listener(node_Stream *stream, node_Listener *listener)
{
    stream->listener = listener;
    stream->next = listener->streams;
    stream->link = &listener->streams;
    if (stream->next)
        stream->next->link = &stream->next;
    listener->streams = stream;
}

static void leave_listener(node_Stream *stream)
{
    *stream->link = stream->next;
    if (stream->next)
        stream->next->link = stream->link;
    node_strangers_remove(&stream->listener->strangers, stream);
}

/* ---- closing ---- */

static void on_closed(uv_handle_t *handle)
{
    node_Stream *stream = handle->data;
    if (--stream->handles)
        return;
    crypto_tls_free(stream->tls);
    node_bytes_free(&stream->inbox);
    free(stream);
}

/* Records why the stream ends. Only the first cause is kept. */
static void set_end(node_Stream *stream, node_StreamEnd end, const char *why)
{
    if (stream->phase >= FINISHING)
        return;
    stream->end = end;
    snprintf(stream->why, sizeof stream->why, "%s", why);
}

void node_stream_fail(node_Stream *stream, node_StreamEnd end, const char *why)
{
    if (stream->phase == CLOSED)
        return;
    set_end(stream, end, why);
    stream->phase = CLOSED;
    leave_listener(stream);
    const node_Transport *transport = stream->route.transport;
    if (transport)
        transport->end(transport->user, stream->other, stream->stream_id);
    uv_close((uv_handle_t *)&stream->tcp, on_closed);
    uv_close((uv_handle_t *)&stream->timer, on_closed);
    stream->listener->closed(stream->listener->user, stream);
}

void node_stream_close(node_Stream *stream)
{
    node_stream_fail(stream, NODE_END_LOCAL, "closed by this node");
}

void node_stream_close_all(node_Listener *listener)
{
    while (listener->streams)
        node_stream_close(listener->streams);
}

static void on_timeout(uv_timer_t *timer)
{
    node_stream_fail(timer->data, NODE_END_TIMEOUT, "timed out");
}

/* Closes the stream from the event loop, so that the caller is not reentered through `closed`. */
static void fail_later(node_Stream *stream, node_StreamEnd end, const char *why)
{
    if (stream->phase >= BROKEN)
        return;
    set_end(stream, end, why);
    stream->phase = BROKEN;
    uv_timer_start(&stream->timer, on_timeout, 0, 0);
}

/* ---- sending ---- */

static void on_written(uv_write_t *request, int status)
{
    node_Stream *stream = request->handle->data;
    free(request);
    if (status < 0)
        node_stream_fail(stream, NODE_END_LOST, uv_strerror(status));
}

/* Writes the pending ciphertext. */
static void flush(node_Stream *stream)
{
    size_t len;
    const uint8_t *data = crypto_tls_output(stream->tls, &len);
    const node_Transport *transport = stream->route.transport;
    if (!len)
        return;
    if (transport && stream->is_bulk && transport->send_bulk) {
        transport->send_bulk(transport->user, stream->other, stream->stream_id, stream->initiator,
                             data, len);
    } else if (transport) {
        transport->send(transport->user, stream->other, stream->stream_id, stream->initiator, data,
                        len);
    } else {
        WriteRequest *writing = node_alloc(1, sizeof *writing + len);
        uv_buf_t buffer = uv_buf_init(memcpy(writing->data, data, len), (unsigned)len);
        int code = uv_write(&writing->request, (uv_stream_t *)&stream->tcp, &buffer, 1, on_written);
        if (code < 0) {
            free(writing);
            fail_later(stream, NODE_END_LOST, uv_strerror(code));
        }
    }
    if (len > MAX_IDLE_BUFFER_BYTES)
        crypto_tls_output(stream->tls, &len); /* releases the buffer of the previous call */
}

static void encrypt(node_Stream *stream, const void *data, size_t len)
{
    uint8_t *message = node_alloc(LENGTH_BYTES + len, 1);
    node_store_le(message, len, LENGTH_BYTES);
    if (len)
        memcpy(message + LENGTH_BYTES, data, len);
    if (!crypto_tls_send(stream->tls, message, LENGTH_BYTES + len))
        fail_later(stream, NODE_END_LOST, crypto_tls_error(stream->tls));
    free(message);
}

bool node_stream_send(node_Stream *stream, const void *data, size_t len)
{
    if (stream->phase != READY)
        return false;
    stream->sent += LENGTH_BYTES + len;
    if (len > NODE_STREAM_MAX_BYTES || stream->sent > stream->max_sent ||
        node_stream_backlog(stream) > NODE_STREAM_MAX_BYTES) {
        fail_later(stream, NODE_END_LIMIT, "too much data to send");
        return false;
    }
    encrypt(stream, data, len);
    flush(stream);
    return stream->phase == READY;
}

void node_stream_allow(node_Stream *stream, size_t max_bytes, uint64_t timeout_ms)
{
    assert(stream->is_stranger);
    if (stream->phase != READY)
        return;
    stream->max_received = stream->received + max_bytes;
    stream->max_sent = stream->sent + max_bytes;
    uv_timer_start(&stream->timer, on_timeout, timeout_ms, 0);
}

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0)
        node_stream_close(request->handle->data);
}

/* Over TCP, waits for the peer to close its end. Closing a socket with unread input would send a
   reset, which discards the data that has not been transmitted yet. */
void node_stream_finish(node_Stream *stream)
{
    if (stream->phase >= FINISHING)
        return;
    set_end(stream, NODE_END_LOCAL, "closed by this node");
    stream->phase = FINISHING;
    if (stream->route.transport ||
        uv_shutdown(&stream->shutdown, (uv_stream_t *)&stream->tcp, on_shutdown) < 0)
        fail_later(stream, NODE_END_LOCAL, "");
    else if (!uv_is_active((uv_handle_t *)&stream->timer)) /* a stranger keeps its deadline */
        uv_timer_start(&stream->timer, on_timeout, FINISH_TIMEOUT_MS, 0);
}

/* ---- the handshake ---- */

static void stranger_protocol(const node_Listener *listener, char name[PROTOCOL_BYTES])
{
    snprintf(name, PROTOCOL_BYTES, "enr-%s/%d", listener->is_for_partners ? "invited" : "stranger",
             MESH_FORMAT);
}

/* Stores an empty string if the node is not a member yet. */
static void member_protocol(const node_Listener *listener, char name[PROTOCOL_BYTES])
{
    char hex[2 * NODE_NETWORK + 1];
    *name = 0;
    if (listener->is_for_partners)
        snprintf(name, PROTOCOL_BYTES, "enr-partner/%d", MESH_FORMAT);
    else if (listener->network)
        snprintf(name, PROTOCOL_BYTES, "enr/%d/%s", MESH_FORMAT,
                 sodium_bin2hex(hex, sizeof hex, listener->network, NODE_NETWORK));
}

static void add_protocol(char list[PROTOCOL_LIST_BYTES], const node_Listener *listener,
                         bool of_strangers)
{
    char name[PROTOCOL_BYTES];
    size_t len = strlen(list);
    (of_strangers ? stranger_protocol : member_protocol)(listener, name);
    snprintf(list + len, PROTOCOL_LIST_BYTES - len, "%s%s", len && *name ? " " : "", name);
}

static bool on_peer_key(void *user, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    node_Stream *stream = user;
    const node_Listener *listener = stream->listener;
    memcpy(stream->key.mldsa, mldsa, CRYPTO_MLDSA_KEY);
    stream->key_refused = !stream->is_stranger && !listener->accepts(listener->user, stream, mldsa);
    return !stream->key_refused;
}

/* A client offers one protocol, and a server accepts all of its protocols. */
static bool start_tls(node_Stream *stream)
{
    const node_Listener *listener = stream->listener;
    char protocols[PROTOCOL_LIST_BYTES] = "";
    add_protocol(protocols, listener, stream->is_stranger);
    if (!stream->initiator)
        add_protocol(protocols, listener, true);
    if (!stream->initiator && listener->partners && !stream->route.transport) {
        add_protocol(protocols, listener->partners, false);
        add_protocol(protocols, listener->partners, true);
    }
    stream->tls = crypto_tls_new(&(CryptoTlsOptions){.key = stream->listener->me->mldsa,
                                                     .is_server = !stream->initiator,
                                                     .protocols = protocols,
                                                     .accepts = on_peer_key,
                                                     .user = stream});
    if (!stream->tls)
        fail_later(stream, NODE_END_LIMIT, "cannot initialize TLS");
    return stream->tls != NULL;
}

static bool has_protocol(const node_Stream *stream, const node_Listener *listener,
                         bool of_strangers)
{
    char name[PROTOCOL_BYTES];
    size_t len;
    const char *selected = crypto_tls_protocol(stream->tls, &len);
    (of_strangers ? stranger_protocol : member_protocol)(listener, name);
    return len && len == strlen(name) && !memcmp(selected, name, len);
}

static void add_stranger(node_Stream *stream);

/* Notes which protocol the client has selected. The client sends its key only after the server's
   response, so this function has run by the time on_peer_key is called. */
static void note_protocol(node_Stream *stream)
{
    node_Listener *partners = stream->listener->partners;
    if (partners &&
        (has_protocol(stream, partners, false) || has_protocol(stream, partners, true))) {
        leave_listener(stream);
        enter_listener(stream, partners);
        add_stranger(stream);
    }
    stream->is_stranger = has_protocol(stream, stream->listener, true);
}

/* Builds the bytes that a proof signs. The exported value ties the proof to this connection, and
   the role prevents it from being reflected to its signer. */
static void signed_bytes(const node_Stream *stream, bool by_initiator, const node_PublicKey *key,
                         uint8_t bytes[SIGNED_BYTES])
{
    node_stream_export(stream, proof_label, bytes, CHALLENGE_BYTES);
    bytes[CHALLENGE_BYTES] = by_initiator;
    memcpy(bytes + CHALLENGE_BYTES + 1, key, sizeof *key);
}

static void send_proof(node_Stream *stream)
{
    const node_Identity *me = stream->listener->me;
    uint8_t proof[PROOF_BYTES], bytes[SIGNED_BYTES];
    memcpy(proof, me->key.ed25519, NODE_KEY);
    memcpy(proof + NODE_KEY, me->key.slhdsa, CRYPTO_SLHDSA_KEY);
    signed_bytes(stream, stream->initiator, &me->key, bytes);
    node_sign(me, proof_purpose, bytes, sizeof bytes, proof + NODE_KEY + CRYPTO_SLHDSA_KEY);
    stream->phase = PROVING;
    encrypt(stream, proof, sizeof proof);
}

static void receive_proof(node_Stream *stream, const uint8_t proof[PROOF_BYTES])
{
    node_Listener *listener = stream->listener;
    uint8_t bytes[SIGNED_BYTES];
    memcpy(stream->key.ed25519, proof, NODE_KEY);
    memcpy(stream->key.slhdsa, proof + NODE_KEY, CRYPTO_SLHDSA_KEY);
    signed_bytes(stream, !stream->initiator, &stream->key, bytes);
    if (!node_signed(stream->key.ed25519, proof_purpose, bytes, sizeof bytes,
                     proof + NODE_KEY + CRYPTO_SLHDSA_KEY)) {
        node_stream_fail(stream, NODE_END_WRONG_KEY, "the peer's Ed25519 signature is invalid");
        return;
    }
    stream->phase = READY;
    if (stream->is_stranger) {
        uv_timer_start(&stream->timer, on_timeout, NODE_STRANGER_TIMEOUT_MS, 0);
    } else {
        uv_timer_stop(&stream->timer);
        node_strangers_remove(&listener->strangers, stream);
        stream->max_received = stream->max_sent = UINT64_MAX;
    }
    if (!listener->ready(listener->user, stream))
        node_stream_fail(stream, NODE_END_WRONG_KEY, "the peer's key is not the expected key");
}

/* Closes the stream after a TLS error. The alerts are identified by their names in rustls. */
static void fail_tls(node_Stream *stream)
{
    const char *error = crypto_tls_error(stream->tls);
    if (stream->key_refused)
        node_stream_fail(stream, NODE_END_WRONG_KEY,
                         stream->initiator ? "the peer's key is not the expected key"
                                           : "the peer's key is not a member's");
    else if (strstr(error, "NoApplicationProtocol") || strstr(error, "any known protocol"))
        node_stream_fail(stream, NODE_END_OTHER_NETWORK,
                         "the peer belongs to another network, or runs another version of enr");
    else if (strstr(error, "UnknownCA"))
        node_stream_fail(stream, NODE_END_REJECTED, "the peer does not accept this node's key");
    else
        node_stream_fail(stream, strstr(error, "closed") ? NODE_END_LOST : NODE_END_PROTOCOL,
                         error);
}

/* ---- receiving ---- */

static node_Source source_of(const node_Route *route)
{
    node_Source source = {{0}};
    const struct in6_addr *address = &route->address.sin6_addr;
    if (route->transport)
        node_store_le(source.bytes, (uintptr_t)route->transport, 8);
    else
        memcpy(source.bytes, address, IN6_IS_ADDR_V4MAPPED(address) ? 16 : 8);
    return source;
}

/* Processes the next part of the plaintext, which is `available` bytes long. Returns the number of
   bytes consumed, or 0 if more are needed. */
static size_t consume(node_Stream *stream, const uint8_t *data, size_t available)
{
    node_Listener *listener = stream->listener;
    size_t skipped = available < stream->skipping ? available : stream->skipping;
    stream->skipping -= skipped;
    if (skipped || available < LENGTH_BYTES)
        return skipped;
    const uint8_t *message = data + LENGTH_BYTES;
    size_t len = node_load_le(data, LENGTH_BYTES);
    available -= LENGTH_BYTES;
    if (stream->phase == PROVING ? len != PROOF_BYTES : len > NODE_STREAM_MAX_BYTES) {
        node_stream_fail(stream, NODE_END_PROTOCOL, "a message has an invalid length");
        return 0;
    }
    if (len > NODE_LARGE_MESSAGE_BYTES && available >= NODE_MESSAGE_HEAD_BYTES &&
        !stream->is_large_accepted && !stream->is_stranger && listener->accepts_large) {
        stream->is_large_accepted = listener->accepts_large(listener->user, stream, message, len);
        stream->skipping = stream->is_large_accepted ? 0 : len;
        if (stream->skipping || stream->phase != READY)
            return LENGTH_BYTES;
    }
    if (available < len)
        return 0;
    stream->is_large_accepted = false;
    if (stream->phase == PROVING)
        receive_proof(stream, message);
    else
        listener->message(listener->user, stream, message, len);
    return LENGTH_BYTES + len;
}

/* Delivers the whole messages in the inbox. */
static void deliver(node_Stream *stream)
{
    size_t at = 0, used = 1;
    while (used && at < stream->inbox.len && (stream->phase == PROVING || stream->phase == READY)) {
        used = consume(stream, stream->inbox.data + at, stream->inbox.len - at);
        at += used;
    }
    if (at)
        node_bytes_consume(&stream->inbox, at);
    if (!stream->inbox.len && stream->inbox.cap > MAX_IDLE_BUFFER_BYTES)
        node_bytes_free(&stream->inbox);
}

/* A server allocates its TLS state only when data arrives, so silent connections cost little. */
static bool start_server(node_Stream *stream)
{
    node_Listener *listener = stream->listener;
    if (node_strangers_may_handshake(&listener->strangers, source_of(&stream->route),
                                     uv_now(listener->loop)))
        return start_tls(stream);
    node_stream_fail(stream, NODE_END_LIMIT, "too many handshakes from one address");
    return false;
}

static void receive_bytes(node_Stream *stream, const void *data, size_t len)
{
    stream->received += len;
    if (stream->received > stream->max_received)
        node_stream_fail(stream, NODE_END_LIMIT, "too much data from an unauthenticated peer");
    if (!len || stream->phase >= FINISHING || (!stream->tls && !start_server(stream)))
        return;
    bool good = crypto_tls_receive(stream->tls, data, len);
    if (stream->phase == HANDSHAKE && !stream->initiator)
        note_protocol(stream);
    if (stream->phase == HANDSHAKE && good && crypto_tls_is_established(stream->tls))
        send_proof(stream);
    flush(stream);
    const uint8_t *plaintext = crypto_tls_input(stream->tls, &len);
    node_bytes_append(&stream->inbox, plaintext, len);
    deliver(stream);
    if (!good)
        fail_tls(stream);
    else if (node_stream_backlog(stream) > 2 * (size_t)NODE_STREAM_MAX_BYTES)
        node_stream_fail(stream, NODE_END_LIMIT, "the peer does not read"); /* TLS key updates */
}

/* ---- opening ---- */

static node_Stream *stream_new(node_Listener *listener, bool initiator)
{
    node_Stream *stream = node_alloc(1, sizeof *stream);
    stream->initiator = initiator;
    stream->max_received = stream->max_sent = NODE_STRANGER_MAX_BYTES;
    stream->handles = 2;
    uv_tcp_init(listener->loop, &stream->tcp);
    uv_timer_init(listener->loop, &stream->timer);
    stream->tcp.data = stream->timer.data = stream->connecting.data = stream;
    uv_timer_start(&stream->timer, on_timeout, HANDSHAKE_TIMEOUT_MS, 0);
    enter_listener(stream, listener);
    return stream;
}

node_Source node_stream_source(const node_Stream *stream)
{
    return source_of(&stream->route);
}

static void add_stranger(node_Stream *stream)
{
    node_Stream *evicted =
        node_strangers_add(&stream->listener->strangers, stream, source_of(&stream->route));
    if (evicted)
        node_stream_fail(evicted, NODE_END_LIMIT, "too many unauthenticated connections");
}

static void on_read(uv_stream_t *tcp, ssize_t len, const uv_buf_t *buffer)
{
    if (len < 0)
        node_stream_fail(tcp->data, NODE_END_LOST,
                         len == UV_EOF ? "closed by the peer" : uv_strerror((int)len));
    else
        receive_bytes(tcp->data, buffer->base, (size_t)len);
}

static void on_alloc(uv_handle_t *handle, size_t size, uv_buf_t *buffer)
{
    node_Listener *listener = ((node_Stream *)handle->data)->listener;
    (void)size;
    *buffer = uv_buf_init(listener->buffer, sizeof listener->buffer);
}

/* Starts reading, with TCP keepalive and a user timeout so that a dead peer is detected within
   seconds rather than hours. */
static void start_reading(node_Stream *stream)
{
    int file;
    uv_tcp_nodelay(&stream->tcp, 1);
    uv_tcp_keepalive(&stream->tcp, 1, 5);
    if (uv_fileno((uv_handle_t *)&stream->tcp, &file) == 0)
        os_set_tcp_timeout(file, TCP_TIMEOUT_MS);
    int code = uv_read_start((uv_stream_t *)&stream->tcp, on_alloc, on_read);
    if (code < 0)
        fail_later(stream, NODE_END_LOST, uv_strerror(code));
}

static void on_connected(uv_connect_t *request, int status)
{
    node_Stream *stream = request->data;
    if (status < 0)
        node_stream_fail(stream, NODE_END_UNREACHABLE, uv_strerror(status));
    if (stream->phase != HANDSHAKE || !start_tls(stream))
        return;
    start_reading(stream);
    flush(stream);
}

node_Stream *node_stream_connect(node_Listener *listener, const node_Route *route, const char *to,
                                 bool as_stranger)
{
    assert((as_stranger || listener->network) && (to || !route->transport));
    node_Stream *stream = stream_new(listener, true);
    stream->route = *route;
    stream->is_stranger = as_stranger;
    if (route->transport) {
        memcpy(stream->other, to, NODE_ID);
        randombytes_buf(&stream->stream_id, sizeof stream->stream_id);
        if (start_tls(stream))
            flush(stream);
        return stream;
    }
    struct sockaddr_storage address;
    node_socket_address(&route->address, &address);
    int code = uv_tcp_connect(&stream->connecting, &stream->tcp, (const struct sockaddr *)&address,
                              on_connected);
    if (code < 0)
        fail_later(stream, NODE_END_UNREACHABLE, uv_strerror(code));
    return stream;
}

void node_stream_accept(node_Listener *listener, uv_stream_t *server)
{
    node_Stream *stream = stream_new(listener, false);
    struct sockaddr_storage address;
    int size = sizeof address, code = uv_accept(server, (uv_stream_t *)&stream->tcp);
    if (!code)
        code = uv_tcp_getpeername(&stream->tcp, (struct sockaddr *)&address, &size);
    if (code < 0) {
        node_stream_fail(stream, NODE_END_LOST, uv_strerror(code));
        return;
    }
    stream->route.address = node_address_of((const struct sockaddr *)&address);
    start_reading(stream);
    add_stranger(stream);
}

static node_Stream *find_stream(const node_Listener *listener, const node_Transport *transport,
                                const char *from, uint64_t stream_id)
{
    node_Stream *stream = listener->streams;
    while (stream && (stream->route.transport != transport || stream->stream_id != stream_id ||
                      memcmp(stream->other, from, NODE_ID) != 0))
        stream = stream->next;
    return stream;
}

void node_transport_received(node_Listener *listener, const node_Transport *transport,
                             const char *from, uint64_t stream_id, bool initiator,
                             const uint8_t *data, size_t len)
{
    assert(transport);
    node_Stream *stream = find_stream(listener, transport, from, stream_id);
    /* Only a ClientHello may open a stream. Other data with an unknown stream id belongs to a
       stream that was closed or that predates this node's restart. */
    if (!stream && initiator && len && data[0] == TLS_HANDSHAKE_RECORD) {
        stream = stream_new(listener, false);
        stream->route.transport = transport;
        stream->stream_id = stream_id;
        memcpy(stream->other, from, NODE_ID);
        add_stranger(stream);
    }
    if (stream && stream->initiator != initiator)
        receive_bytes(stream, data, len);
    else
        transport->end(transport->user, from, stream_id);
}

void node_transport_closed(node_Listener *listener, const node_Transport *transport,
                           const char *from, uint64_t stream_id)
{
    assert(transport);
    node_Stream *stream = find_stream(listener, transport, from, stream_id);
    if (stream)
        node_stream_fail(stream, NODE_END_LOST, "closed by the peer");
}
