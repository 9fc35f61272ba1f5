/* Encrypted streams of messages between two nodes, over TCP.

   Each side generates an X25519 key for this stream only. Then it proves its identity by signing
   everything exchanged so far. So nobody can read the messages, not even later with a stolen key,
   or pretend to be another node.

       caller → "ENR" MESH_FORMAT, new key (32)      other → new key (32)
       then in both directions: header of crypto_secretstream (24), and pieces: size (4), ciphertext
       first message: key (32), signature (64); the following ones are whatever the nodes say */
#ifndef ENR_NET_STREAM_H
#define ENR_NET_STREAM_H

#include "enr/identity/keys.h"

#include <netinet/in.h>
#include <uv.h>

enum {
    NODE_STREAM_MAX_BYTES = 64 << 20, /* the most bytes of a message */
    NODE_UNAUTHENTICATED_MAX_BYTES =
        4096 /* the same if the sender does not belong to the network */
};

typedef struct node_Stream node_Stream;

/* Carries the bytes of streams in place of TCP: see bus.h. */
typedef struct node_Transport {
    void *user;
    /* Sends bytes to the node of this name, in the stream that has the number `call` there. */
    void (*send)(void *user, const char *to, uint64_t call, bool called, const void *data,
                 size_t len);
    /* Says that the stream is closed. */
    void (*end)(void *user, const char *to, uint64_t call);
    void (*datagram)(void *user, const char *to, const void *data, size_t len);
    void (*close)(void *user); /* before the end of the loop */
    void (*free)(void *user);  /* after it */
} node_Transport;

/* The functions of a listener may close the stream. */
typedef struct node_Listener {
    void *user;
    uv_loop_t *loop;
    const node_Identity *me;
    /* The other side has proved its key. If the function returns false, the stream is closed. */
    bool (*ready)(void *user, node_Stream *stream);
    void (*message)(void *user, node_Stream *stream, const uint8_t *data, size_t len);
    void (*closed)(void *user, node_Stream *stream);
    size_t strangers;              /* callers that have not shown their key yet */
    node_Stream *streams;          /* the open streams */
    const node_Transport *carrier; /* for node_stream_connect_bus, or NULL */
} node_Listener;

/* Calls another node. Messages can be sent at once; they wait until the stream is open. Returns
   NULL if no socket is available. */
node_Stream *node_stream_connect(node_Listener *listener, const struct sockaddr_in6 *address);
/* The same through the carrier, to the node of this name. */
node_Stream *node_stream_connect_bus(node_Listener *listener, const char *name);
/* Takes bytes that the carrier has brought, of a stream of this node or of a new one. `called`: the
   sender has made the call. */
void node_transport_received(node_Listener *listener, const char *from, uint64_t call, bool called,
                             const uint8_t *data, size_t len);
void node_transport_closed(node_Listener *listener, const char *from, uint64_t call);
/* Accepts a call that is waiting at a listening socket. */
void node_stream_accept(node_Listener *listener, uv_stream_t *server);
/* Sends a message. Returns false if too many bytes are waiting already; then the message is
   lost. */
bool node_stream_send(node_Stream *stream, const void *data, size_t len);
/* Allows long messages, because the other side belongs to the network. */
void node_stream_set_member(node_Stream *stream);
void node_stream_close(node_Stream *stream);
void node_stream_close_all(node_Listener *listener);
/* Returns the key of the other side. It is all zeros until the other side has proved it. */
const uint8_t *node_stream_peer_key(const node_Stream *stream);
/* Whether this side has made the call. */
bool node_stream_is_initiator(const node_Stream *stream);

#endif
