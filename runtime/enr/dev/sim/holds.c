/* Drives core/holds.h in the simulator. */
#include "enr/dev/sim/inner.h"

static bool call(void *user, core_ChannelId channel, const void *value)
{
    sim_Node *node = user;
    return sim_call(node->world, node, channel, value);
}

static void run_at(sim_Node *node, sim_Time at)
{
    if (at < node->holds_due)
        sim_schedule(node->world, node->holds_due = at, SIM_HOLDS, node);
}

static void wake(void *user)
{
    sim_Node *node = user;
    run_at(node, node->world->now);
}

static uint64_t now(void *user)
{
    const sim_Node *node = user;
    return sim_clock(node->world, node);
}

static uint64_t draw(void *user)
{
    const sim_Node *node = user;
    return sim_draw(&node->world->customers);
}

void sim_start_holds(sim_Node *node)
{
    static const core_HoldsDriver driver = {call, wake, now, draw};
    node->holds = (core_Holds){.driver = &driver,
                               .user = node,
                               .node = node->mesh,
                               .name = node->name,
                               .max_multiplier = 5};
    node->holds_due = SIM_NEVER;
}

void sim_run_holds(sim_Node *node)
{
    if (node->world->now < node->holds_due)
        return;
    node->holds_due = SIM_NEVER;
    core_holds_run(&node->holds);
    if (node->holds.first)
        run_at(node, node->world->now + CORE_HOLDS_INTERVAL_MS * SIM_MS);
}
