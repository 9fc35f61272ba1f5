/* Authenticated, encrypted message streams between two nodes, over TCP or a node_Transport.

   A stream is a TLS 1.3 connection (crypto/crypto.h), in which each side authenticates with its
   ML-DSA key. The first message in each direction then proves the sender's Ed25519 key by signing a
   value exported from the connection, so an impostor must break both algorithms. No other message
   is sent until the peer's proof has been verified.

   The ALPN protocol selects one of two kinds of stream. A member stream requires a key that the
   listener accepts. A stranger stream accepts any key, and has fixed limits of memory and time.
   docs/enr/reference/wire-protocol.md specifies the formats. */
#ifndef ENR_NET_STREAM_H
#define ENR_NET_STREAM_H

#include "enr/platform/identity/peers.h"
#include "enr/platform/net/strangers.h"

#include <netinet/in.h>
#include <uv.h>

enum {
    NODE_STREAM_MAX_BYTES = 64 << 20, /* maximum size of a message, and of the send queue */
    NODE_LARGE_MESSAGE_BYTES = 1 << 20,
    NODE_MESSAGE_HEAD_BYTES = 32,
    /* A stranger stream carries at most this many bytes in each direction, and is closed after this
       time. See node_stream_allow. */
    NODE_STRANGER_MAX_BYTES = 128 << 10,
    NODE_STRANGER_TIMEOUT_MS = 10000
};

typedef struct node_Stream node_Stream;

/* Carries streams and datagrams in place of TCP and UDP: a NATS server or a relaying member. `to`
   is a node id. The functions may lose data, and must not call back into the listener. */
typedef struct node_Transport {
    void *user;
    /* Sends stream data. `initiator` is true if this node opened the stream. */
    void (*send)(void *user, const char *to, uint64_t stream_id, bool initiator, const void *data,
                 size_t len);
    /* Like `send`, for bulk data, which other data may overtake. If it is NULL, `send` is used. */
    void (*send_bulk)(void *user, const char *to, uint64_t stream_id, bool initiator,
                      const void *data, size_t len);
    /* Notifies the peer that the stream is closed. */
    void (*end)(void *user, const char *to, uint64_t stream_id);
    void (*datagram)(void *user, const char *to, const void *data, size_t len);
    void (*close)(void *user); /* called before the loop ends */
    void (*free)(void *user);  /* called after the loop has ended */
} node_Transport;

/* A way to reach a peer: through `transport`, or directly at `address` if `transport` is NULL. An
   IPv4 address is stored in IPv4-mapped form. */
typedef struct node_Route {
    const node_Transport *transport;
    struct sockaddr_in6 address;
} node_Route;

/* Why a stream was closed. */
typedef enum node_StreamEnd {
    NODE_END_LOCAL,         /* this node closed it */
    NODE_END_LOST,          /* the peer closed it, or the connection broke */
    NODE_END_UNREACHABLE,   /* the TCP connection could not be established */
    NODE_END_TIMEOUT,       /* the peer did not respond in time */
    NODE_END_OTHER_NETWORK, /* the peer belongs to another network or uses another wire format */
    NODE_END_WRONG_KEY,     /* this node refused the peer's key */
    NODE_END_REJECTED,      /* the peer refused this node's key */
    NODE_END_PROTOCOL,      /* the peer violated the protocol */
    NODE_END_LIMIT,         /* a size limit or a limit for strangers was exceeded */
    NODE_STREAM_ENDS
} node_StreamEnd;

/* Owns a node's streams and receives their events. The callbacks may close any stream. */
typedef struct node_Listener {
    void *user;
    uv_loop_t *loop;
    const node_Identity *me;
    const uint8_t *network; /* the network id (NODE_NETWORK bytes); NULL if not a member yet */
    /* Whether the streams lead to nodes of partner networks. Such a listener has its own two ALPN
       protocols, so none of its streams can be taken for a member's. */
    bool is_for_partners;
    /* The listener that takes over the inbound streams with those protocols, or NULL. */
    struct node_Listener *partners;
    /* Decides, during the TLS handshake of a member stream, whether the peer may use this key. It
       must not use the stream, except to call node_stream_user. */
    bool (*accepts)(void *user, const node_Stream *stream, const uint8_t mldsa[CRYPTO_MLDSA_KEY]);
    /* Called when the peer has proved its keys. Returning false refuses the peer. */
    bool (*ready)(void *user, node_Stream *stream);
    void (*message)(void *user, node_Stream *stream, const uint8_t *data, size_t len);
    /* Decides whether a message on a member stream that exceeds NODE_LARGE_MESSAGE_BYTES is
       buffered. `head` is its first NODE_MESSAGE_HEAD_BYTES bytes. If it returns false, the message
       is discarded as it arrives. May be NULL. */
    bool (*accepts_large)(void *user, node_Stream *stream, const uint8_t *head, size_t len);
    /* Called once for every stream, even if it never became ready. The stream is then freed. */
    void (*closed)(void *user, node_Stream *stream);

    /* The remaining fields are private, and must initially be zero. */
    node_Stream *streams;
    node_Strangers strangers;
    char buffer[1 << 16]; /* for reading from sockets */
} node_Listener;

/* Opens a member stream, or a stranger stream if `as_stranger` is set. `to` is the peer's id, which
   only a transport needs. Never returns NULL: a failure is reported later through `closed`. */
node_Stream *node_stream_connect(node_Listener *listener, const node_Route *route, const char *to,
                                 bool as_stranger);
/* Accepts a pending connection on a listening TCP socket. */
void node_stream_accept(node_Listener *listener, uv_stream_t *server);
/* Processes stream data that arrived over a transport, and creates the stream if the data starts a
   handshake. `from` is the sender's unauthenticated id. `initiator` is true if the sender opened
   the stream. */
void node_transport_received(node_Listener *listener, const node_Transport *transport,
                             const char *from, uint64_t stream_id, bool initiator,
                             const uint8_t *data, size_t len);
void node_transport_closed(node_Listener *listener, const node_Transport *transport,
                           const char *from, uint64_t stream_id);

/* Sends a message. Returns false and drops the message if the stream is not ready, is closing or
   would exceed a limit. Never calls the listener's callbacks. */
bool node_stream_send(node_Stream *stream, const void *data, size_t len);
/* Sends all further data with the transport's `send_bulk`, if there is one. The peer must have
   received everything sent so far, because the two kinds of data are not ordered. */
void node_stream_mark_bulk(node_Stream *stream);
/* Returns the number of bytes that wait for room in the socket. It is 0 over a transport. */
size_t node_stream_backlog(const node_Stream *stream);
/* Returns the number of ciphertext bytes received so far. */
uint64_t node_stream_received(const node_Stream *stream);
/* Whether a message has been received only in part. */
bool node_stream_is_receiving(const node_Stream *stream);
/* Replaces the limits of a ready stranger stream, for a peer that has presented a credential. The
   stream may carry `max_bytes` more bytes in each direction, and is closed after `timeout_ms`. */
void node_stream_allow(node_Stream *stream, size_t max_bytes, uint64_t timeout_ms);

/* Closes the stream after the messages sent so far have been written. No further message is
   delivered. */
void node_stream_finish(node_Stream *stream);
/* These functions close the stream at once, and call `closed` before they return. `why` is copied.
 */
void node_stream_close(node_Stream *stream);
void node_stream_fail(node_Stream *stream, node_StreamEnd end, const char *why);
void node_stream_close_all(node_Listener *listener);
/* Returns why a closed stream has ended. Sets *why to a description for the log. */
node_StreamEnd node_stream_end(const node_Stream *stream, const char **why);
const char *node_stream_end_name(node_StreamEnd end); /* such as "wrong_key" */

/* Returns the keys of a ready stream's peer. The peer has proved that it owns the ML-DSA and
   Ed25519 keys, and has signed the SLH-DSA key. */
const node_PublicKey *node_stream_peer_key(const node_Stream *stream);
/* Derives a secret that the two ends of a ready stream share (RFC 8446, section 7.5). */
void node_stream_export(const node_Stream *stream, const char *label, uint8_t *secret, size_t size);
bool node_stream_is_initiator(const node_Stream *stream); /* whether this node opened the stream */
bool node_stream_is_stranger(const node_Stream *stream);
/* Returns the stream's route. For an inbound TCP stream, the address is the connection's source. */
const node_Route *node_stream_route(const node_Stream *stream);
node_Source node_stream_source(const node_Stream *stream);
/* A pointer for the stream's owner, which is initially NULL. */
void *node_stream_user(const node_Stream *stream);
void node_stream_set_user(node_Stream *stream, void *user);

#endif
