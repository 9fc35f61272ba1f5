/* A message bus in place of direct connections: for machines that reach each other only through an
   existing server. It carries the same datagrams and encrypted streams, so the server can neither
   read nor forge anything. Only the first contact of a joining node needs a direct connection. */
#ifndef ENR_NET_NATS_H
#define ENR_NET_NATS_H

#include "enr/identity/keys.h"

#include <uv.h>

typedef struct node_Bus node_Bus;

typedef enum node_BusMessageType {
    NODE_LOAD_DATAGRAM = 1,
    NODE_LOAD_CALLER, /* bytes of a stream, from the side that has made the call */
    NODE_LOAD_CALLED, /* the same, from the other side */
    NODE_LOAD_END     /* the sender has closed the stream, or does not know it */
} node_BusMessageType;

/* Receives what has arrived. `call` is the number of the stream, which its caller has chosen. The
   name of the sender is not verified. */
typedef void (*node_BusHandler)(void *user, node_BusMessageType load,
                                const char from[NODE_NAME + 1], uint64_t call, const uint8_t *data,
                                size_t len);

/* Connects with a NATS server, such as "nats://10.0.0.1:4222", again and again if it does not
   answer. `network` is a name that only the nodes of one network use. If that can never succeed,
   *why is a reason, otherwise NULL; the bus must be closed and freed either way. */
node_Bus *node_bus_open(uv_loop_t *loop, const char *server, const char *network, const char *me,
                        node_BusHandler take, void *user, const char **why);
void node_bus_close(node_Bus *bus); /* before the end of the loop; NULL is fine */
void node_bus_free(node_Bus *bus);  /* after the end of the loop; NULL is fine */

/* Sends bytes to a node. They may be lost. */
void node_bus_send(node_Bus *bus, node_BusMessageType load, const char *to, uint64_t call,
                   const void *data, size_t len);

#endif
