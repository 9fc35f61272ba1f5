/* The gateway's driver in a build without libcurl. */
#include "enr/node/node.h"

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    if (!settings->gateway.some)
        return node;
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed",
                   "enr.toml has a [gateway] section, but the gateway is not in this build; "
                   "configure lists the missing libraries.");
    return NULL;
}

static void stop(void *state)
{
    (void)state;
}

const node_Driver gateway_driver = {.start = start, .stop = stop};
