/* Encrypted, authenticated message streams between two nodes, over TCP or a message bus.

   In the handshake, the two sides exchange ephemeral X25519 keys, which provides forward secrecy.
   Each side then authenticates itself by signing the transcript with its Ed25519 key.

       initiator:      "ENR" · MESH_FORMAT (1) · ephemeral key (32)
       responder:      ephemeral key (32)
       both:           crypto_secretstream header (24), then chunks of size (4) · ciphertext
       first message:  public key (32) · signature (64) */
#ifndef ENR_NET_STREAM_H
#define ENR_NET_STREAM_H

#include "enr/identity/keys.h"

#include <netinet/in.h>
#include <uv.h>

enum {
    NODE_STREAM_MAX_BYTES = 64 << 20,     /* maximum message size from a member */
    NODE_UNAUTHENTICATED_MAX_BYTES = 4096 /* maximum message size from any other sender */
};

typedef struct node_Stream node_Stream;

/* A transport that replaces UDP and TCP, such as the one in nats.h. */
typedef struct node_Transport {
    void *user;
    /* Sends stream data to the node named `to`. `initiator` is true if this node opened the
       stream. */
    void (*send)(void *user, const char *to, uint64_t stream_id, bool initiator, const void *data,
                 size_t len);
    /* Notifies the node named `to` that the stream is closed. */
    void (*end)(void *user, const char *to, uint64_t stream_id);
    void (*datagram)(void *user, const char *to, const void *data, size_t len);
    void (*close)(void *user); /* called before the loop ends */
    void (*free)(void *user);  /* called after the loop has ended */
} node_Transport;

/* Owns a node's streams and receives their events. The callbacks may close the stream. */
typedef struct node_Listener {
    void *user;
    uv_loop_t *loop;
    const node_Identity *me;
    /* Called when the handshake has authenticated the peer. Returning false closes the stream. */
    bool (*ready)(void *user, node_Stream *stream);
    void (*message)(void *user, node_Stream *stream, const uint8_t *data, size_t len);
    void (*closed)(void *user, node_Stream *stream);
    size_t handshakes;               /* number of inbound streams still in the handshake */
    node_Stream *streams;            /* the open streams */
    const node_Transport *transport; /* for node_stream_connect_bus, or NULL */
} node_Listener;

/* Opens a stream over TCP. The caller may send messages immediately; they are queued until the key
   exchange is done. Returns NULL if the connection attempt cannot be started. */
node_Stream *node_stream_connect(node_Listener *listener, const struct sockaddr_in6 *address);
/* Opens a stream to the named node over the listener's transport. */
node_Stream *node_stream_connect_bus(node_Listener *listener, const char *name);
/* Processes stream data that arrived over the transport, and creates the stream if the data starts
   a handshake. `initiator` is true if the sender opened the stream. */
void node_transport_received(node_Listener *listener, const char *from, uint64_t stream_id,
                             bool initiator, const uint8_t *data, size_t len);
void node_transport_closed(node_Listener *listener, const char *from, uint64_t stream_id);
/* Accepts a pending connection on a listening socket. */
void node_stream_accept(node_Listener *listener, uv_stream_t *server);
/* Sends a message. Returns false and drops the message if the stream is closing, the message is too
   large or the send queue is full. */
bool node_stream_send(node_Stream *stream, const void *data, size_t len);
/* Marks the peer as a member, which raises its size limit to NODE_STREAM_MAX_BYTES. */
void node_stream_set_member(node_Stream *stream);
void node_stream_close(node_Stream *stream);
void node_stream_close_all(node_Listener *listener);
/* Returns the peer's public key, which is all zeros until the handshake is complete. */
const uint8_t *node_stream_peer_key(const node_Stream *stream);
/* Whether this node opened the stream. */
bool node_stream_is_initiator(const node_Stream *stream);

#endif
