/* The Spirits driver in a build without the WebAssembly engine. */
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

const node_Driver spirits_driver = {.start = start, .stop = stop};
