/* Adapts the NATS client of net/nats.h to the interface node_Transport. */
#include "enr/platform/net/nats.h"
#include "enr/node/node.h"

#include <stdio.h>

#define BUS_REMEDY "Check gossip.bus and, if the server requires TLS, its certificate."

static void send_stream(void *user, const char *to, uint64_t stream_id, bool initiator,
                        const void *data, size_t len)
{
    node_bus_send(user, initiator ? NODE_BUS_FROM_INITIATOR : NODE_BUS_FROM_RESPONDER, to,
                  stream_id, data, len);
}

static void close_stream(void *user, const char *to, uint64_t stream_id)
{
    node_bus_send(user, NODE_BUS_CLOSE, to, stream_id, "", 0);
}

static void send_datagram(void *user, const char *to, const void *data, size_t len)
{
    node_bus_send(user, NODE_BUS_DATAGRAM, to, 0, data, len);
}

static void close_bus(void *user)
{
    node_bus_close(user);
}
static void free_bus(void *user)
{
    node_bus_free(user);
}

static void on_message(void *user, node_BusMessageType type, const char from[NODE_ID + 1],
                       uint64_t stream_id, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    node_Listener *listener = node_links_listener(node->links);
    const node_Route route = {.transport = &node->transport};
    switch (type) {
    case NODE_BUS_DATAGRAM: node_take_datagram(node, &route, data, len); break;
    case NODE_BUS_FROM_INITIATOR:
        node_transport_received(listener, route.transport, from, stream_id, true, data, len);
        break;
    case NODE_BUS_FROM_RESPONDER:
        node_transport_received(listener, route.transport, from, stream_id, false, data, len);
        break;
    case NODE_BUS_CLOSE: node_transport_closed(listener, route.transport, from, stream_id); break;
    }
}

static void on_change(void *user, bool is_connected)
{
    if (is_connected)
        node_log_event(user, LOG_LEVEL_INFO, "path.bus_up", "Connected to the NATS server.");
    else
        node_log_event(user, LOG_LEVEL_WARN, "path.bus_down",
                       "There is no connection to the NATS server. " BUS_REMEDY);
}

bool node_open_bus(node_Node *node)
{
    char network[2 * NODE_NETWORK + 1];
    const char *why;
    const node_BusHandlers handlers = {node, on_message, on_change};
    sodium_bin2hex(network, sizeof network, node->network.id, NODE_NETWORK);
    node->transport = (node_Transport){
        .user = node_bus_open(&node->loop, node->config.bus, network, node->me.id, handlers, &why),
        .send = send_stream,
        .end = close_stream,
        .datagram = send_datagram,
        .close = close_bus,
        .free = free_bus};
    if (why)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                       "Cannot connect to %s: %s. " BUS_REMEDY, node->config.bus, why);
    return !why;
}
