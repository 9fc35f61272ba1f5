/* The daemon's driver for the example subsystem: it sets the greeting and serves the status. */
#include "enr/node/node.h"

#include <node/node.h>

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    (void)settings;
    const greeter_subsystem_Call call = {.greeting = dol_str("hello")};
    return node_submit(node, CORE_CHANNEL_greeter, &call) ? node : NULL;
}

static void stop(void *state)
{
    (void)state;
}

static void get_greetings(http_Request *request, void *state)
{
    const node_Node *node = state;
    http_respond_json(request, 200, &greeter_subsystem_Status_type,
                      &core_state(node->mesh)->subsystems.greeter.status);
}

static const http_Route routes[] = {{"GET", "/v1/greetings", false, get_greetings}};

const node_Driver greeter_driver = {
    .start = start, .stop = stop, .routes = routes, .route_count = DOL_COUNT(routes)};
