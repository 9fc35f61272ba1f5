/* Runs the drivers that core/subsystems.def lists. */
#include "enr/node/subsystem.h"

#include "enr/node/node.h"

#include <node/api.h>

#include <assert.h>

static const node_Driver *const drivers[NODE_DRIVERS] = {
#define SUBSYSTEM(name, channel) &name##_driver,
#include "enr/core/subsystems.def"
#undef SUBSYSTEM
    &memory_driver,
};

bool node_subsystems_start(node_Subsystems *subsystems, node_Node *node, const char *config_path)
{
    node_Config config;
    assert(!subsystems->settings_memory);
    subsystems->config_path = config_path;
    subsystems->settings_memory = dol_context_new(NULL);
    if (!subsystems->settings_memory ||
        !node_read_settings(config_path, subsystems->settings_memory, &config,
                            &subsystems->settings))
        return false;
    for (int i = 0; i < NODE_DRIVERS; i++) {
        if (!(subsystems->states[i] = drivers[i]->start(node, &subsystems->settings)))
            return false;
        if (drivers[i]->route_count)
            http_add_routes(node_api_server(node), drivers[i]->routes, drivers[i]->route_count,
                            subsystems->states[i]);
    }
    return true;
}

bool node_subsystems_drain(node_Subsystems *subsystems)
{
    bool is_drained = true;
    for (int i = 0; i < NODE_DRIVERS; i++)
        if (drivers[i]->drain)
            is_drained &= drivers[i]->drain(subsystems->states[i]);
    return is_drained;
}

void node_subsystems_stop(node_Subsystems *subsystems)
{
    for (int i = NODE_DRIVERS; i-- > 0;) {
        if (subsystems->states[i])
            drivers[i]->stop(subsystems->states[i]);
        subsystems->states[i] = NULL;
    }
    if (subsystems->settings_memory)
        dol_context_free(subsystems->settings_memory);
    *subsystems = (node_Subsystems){0};
}

void node_subsystems_notify(node_Subsystems *subsystems, core_ChannelId channel, const void *action)
{
    ptrdiff_t i = core_channel(channel) - core_channels - CORE_LAYERS;
    assert(i >= 0 && i < CORE_SUBSYSTEMS);
    if (subsystems->states[i] && drivers[i]->on_action)
        drivers[i]->on_action(subsystems->states[i], action);
}

void *node_subsystem_state(const node_Subsystems *subsystems, core_ChannelId channel)
{
    return subsystems->states[core_channel(channel) - core_channels - CORE_LAYERS];
}

void node_subsystems_every_second(node_Subsystems *subsystems)
{
    for (int i = 0; i < NODE_DRIVERS; i++)
        if (drivers[i]->every_second)
            drivers[i]->every_second(subsystems->states[i]);
}

void node_subsystems_write_metrics(const node_Subsystems *subsystems, http_Metrics *metrics)
{
    for (int i = 0; i < NODE_DRIVERS; i++)
        if (drivers[i]->write_metrics)
            drivers[i]->write_metrics(subsystems->states[i], metrics);
}

void node_subsystems_add_status(const node_Subsystems *subsystems, dol_Context *ctx,
                                node_api_StatusResponse *response)
{
    for (int i = 0; i < NODE_DRIVERS; i++)
        if (subsystems->states[i] && drivers[i]->add_status)
            drivers[i]->add_status(subsystems->states[i], ctx, response);
}

void node_subsystems_add_health(const node_Subsystems *subsystems, dol_Context *ctx,
                                node_api_HealthResponse *response)
{
    for (int i = 0; i < NODE_DRIVERS; i++)
        if (subsystems->states[i] && drivers[i]->add_health)
            drivers[i]->add_health(subsystems->states[i], ctx, response);
}
