/* A NATS transport for machines that cannot connect to each other directly. It carries the same
   encrypted datagrams and streams as UDP and TCP, so the server can neither read nor forge them. It
   does see which nodes communicate. Joining a network still needs one direct connection. */
#ifndef ENR_NET_NATS_H
#define ENR_NET_NATS_H

#include "enr/base/crypto/keys.h"

#include <uv.h>

typedef struct node_Bus node_Bus;

typedef enum node_BusMessageType {
    NODE_BUS_DATAGRAM = 1,
    NODE_BUS_FROM_INITIATOR, /* stream data from the initiator */
    NODE_BUS_FROM_RESPONDER, /* stream data from the responder */
    NODE_BUS_CLOSE           /* the sender closed the stream, or has no such stream */
} node_BusMessageType;

typedef struct node_BusHandlers {
    void *user;
    /* `stream_id` is the random id that the stream's initiator chose. The sender's name is not
       authenticated. */
    void (*on_message)(void *user, node_BusMessageType type, const char from[NODE_ID + 1],
                       uint64_t stream_id, const uint8_t *data, size_t len);
    /* Called within seconds when the server has become unreachable, or reachable again. */
    void (*on_change)(void *user, bool is_connected);
} node_BusHandlers;

/* Connects to a NATS server such as "nats://10.0.0.1:4222", and keeps retrying in the background.
   `network` is the network id, which separates the subjects of different networks. Sets *why to a
   static error string on a permanent failure, and to NULL otherwise. The caller must close and free
   the bus in both cases. */
node_Bus *node_bus_open(uv_loop_t *loop, const char *server, const char *network, const char *me,
                        node_BusHandlers handlers, const char **why);
void node_bus_close(node_Bus *bus); /* call before the loop ends; accepts NULL */
void node_bus_free(node_Bus *bus);  /* call after the loop has ended; accepts NULL */

/* Sends bytes to a node. Delivery is not guaranteed. */
void node_bus_send(node_Bus *bus, node_BusMessageType type, const char *to, uint64_t stream_id,
                   const void *data, size_t len);

#endif
