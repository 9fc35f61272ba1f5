/* Connects a node with its message bus. */
#include "enr/net/nats.h"
#include "enr/node/node.h"

#include <stdio.h>

static void carry(void *user, const char *to, uint64_t call, bool called, const void *data,
                  size_t len)
{
    node_bus_send(user, called ? NODE_LOAD_CALLER : NODE_LOAD_CALLED, to, call, data, len);
}

static void end(void *user, const char *to, uint64_t call)
{
    node_bus_send(user, NODE_LOAD_END, to, call, "", 0);
}

static void send_datagram(void *user, const char *to, const void *data, size_t len)
{
    node_bus_send(user, NODE_LOAD_DATAGRAM, to, 0, data, len);
}

static void close_bus(void *user)
{
    node_bus_close(user);
}
static void free_bus(void *user)
{
    node_bus_free(user);
}

static void on_load(void *user, node_BusMessageType load, const char from[NODE_NAME + 1],
                    uint64_t call, const uint8_t *data, size_t len)
{
    node_Node *node = user;
    switch (load) {
    case NODE_LOAD_DATAGRAM: node_take_datagram(node, data, len); break;
    case NODE_LOAD_CALLER:
        node_transport_received(&node->listener, from, call, true, data, len);
        break;
    case NODE_LOAD_CALLED:
        node_transport_received(&node->listener, from, call, false, data, len);
        break;
    case NODE_LOAD_END: node_transport_closed(&node->listener, from, call); break;
    }
}

bool node_open_bus(node_Node *node)
{
    char network[2 * NODE_NETWORK + 1];
    const char *why;
    sodium_bin2hex(network, sizeof network, node->network.id, NODE_NETWORK);
    node->carrier = (node_Transport){
        node_bus_open(&node->loop, node->config.bus, network, node->me.name, on_load, node, &why),
        carry,
        end,
        send_datagram,
        close_bus,
        free_bus};
    node->listener.carrier = &node->carrier;
    if (why)
        node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot connect to %s: %s",
                       node->config.bus, why);
    return !why;
}
