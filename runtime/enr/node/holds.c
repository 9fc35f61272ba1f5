/* Drives core/holds.h on the daemon's event loop. */
#include "enr/node/node.h"

static void on_timer(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    core_holds_run(&node->holds);
    if (!node->holds.first)
        uv_timer_stop(timer);
}

static bool call(void *node, core_ChannelId channel, const void *value)
{
    return node_submit(node, channel, value);
}

static void wake(void *user)
{
    node_Node *node = user;
    uv_timer_start(&node->holds_timer, on_timer, 0, CORE_HOLDS_INTERVAL_MS);
}

static uint64_t now(void *node)
{
    return node_now(node);
}

static uint64_t draw(void *node)
{
    uint64_t number;
    (void)node;
    randombytes_buf(&number, sizeof number);
    return number;
}

void node_holds_begin(node_Node *node)
{
    static const core_HoldsDriver driver = {call, wake, now, draw};
    node->holds = (core_Holds){.driver = &driver,
                               .user = node,
                               .node = node->mesh,
                               .name = node_self(&node->peers)->name,
                               .max_multiplier = node->config.budget};
    uv_timer_init(&node->loop, &node->holds_timer);
    node->holds_timer.data = node;
}
