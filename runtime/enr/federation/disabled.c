/* The driver of federation in a build without the gateway. */
#include "enr/node/node.h"

static void *start(node_Node *node, const node_config_EnrConfig *settings)
{
    (void)settings;
    return node;
}

static void stop(void *state)
{
    (void)state;
}

const node_Driver federation_driver = {.start = start, .stop = stop};
