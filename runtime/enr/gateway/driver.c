/* The gateway as a subsystem of the node. */
#include "enr/gateway/inner.h"

#include <node/api.h>

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    (void)settings; /* the gateway has its own copy, which SIGHUP replaces */
    Gateway *gateway = gateway_new(node);
    if (gateway)
        node_bytestreams_serve(node->bytestreams, GATEWAY_SERVICE, visits_accept, gateway);
    return gateway;
}

static void stop(void *gateway)
{
    gateway_free(gateway);
}

static bool drain(void *gateway)
{
    return gateway_drain(gateway);
}

static void on_action(void *state, const void *value)
{
    Gateway *gateway = state;
    dol_String id = ((const gateway_subsystem_Action *)value)->node.value;
    node_Peer *peer = node_peer_by_id(&gateway->node->peers, id.data, id.len);
    if (peer)
        node_bytes_append(&gateway->changed_peers, &peer, sizeof peer);
    gateway_soon(gateway);
}

static void every_second(void *gateway)
{
    publish_load(gateway);
}

static void add_status(void *gateway, dol_Context *ctx, node_api_StatusResponse *response)
{
    response->gateway.some = true;
    response->gateway.value = status_of(ctx, gateway);
}

const node_Driver gateway_driver = {.start = start,
                                    .stop = stop,
                                    .drain = drain,
                                    .on_action = on_action,
                                    .every_second = every_second,
                                    .add_status = add_status};
