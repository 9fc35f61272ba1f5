/* The simulator's driver for the scheduler. Every node is configured with the same service, whose
   process starts instantly and runs until its node dies. */
#include "enr/sim/inner.h"

#include <stdlib.h>

enum { MACHINE_MILLICORES = 4000, MACHINE_MEMORY_MB = 8192, SERVICE_PORT = 53 };

/* A simulated node's address is its id. */
static void locate_members(sim_World *world, sim_Node *node)
{
    scheduler_subsystem_Host *hosts = sim_alloc(world->count, sizeof *hosts);
    for (uint32_t i = 0; i < world->count; i++)
        hosts[i] = (scheduler_subsystem_Host){world->records[i].id, world->records[i].id.value};
    const scheduler_subsystem_Call call = {.tag = scheduler_subsystem_Call_Located,
                                           .as.Located.hosts = {hosts, world->count, 0}};
    sim_call(world, node, CORE_CHANNEL_scheduler, &call);
    free(hosts);
}

void sim_configure_services(sim_World *world, sim_Node *node)
{
    node->runs_service = false;
    if (!world->plan.service_replicas)
        return;
    dol_String program = dol_str("resolver");
    scheduler_config_ServiceConfig service = {.name = dol_str(SIM_SERVICE),
                                              .command = {&program, 1, 0},
                                              .port = SERVICE_PORT,
                                              .replicas = world->plan.service_replicas,
                                              .cpu_millicores = 100};
    const scheduler_subsystem_Call call = {
        .tag = scheduler_subsystem_Call_Configure,
        .as.Configure = {.services = {&service, 1, 0},
                         .capacity = {.cpu = MACHINE_MILLICORES, .memory = MACHINE_MEMORY_MB},
                         .seed = (uint64_t)node->index << 40 | node->starts << 20}};
    sim_call(world, node, CORE_CHANNEL_scheduler, &call);
    locate_members(world, node);
}

void sim_on_scheduler_action(sim_Node *node, const scheduler_subsystem_Action *action)
{
    if (action->tag == scheduler_subsystem_Action_Start) {
        assert(!node->runs_service);
        node->runs_service = true;
        node->world->counts.service_starts++;
    } else if (action->tag == scheduler_subsystem_Action_AddressesChanged) {
        node->service_addresses = action->as.AddressesChanged.addresses.len;
    }
}

uint32_t sim_service_replicas(const sim_World *world)
{
    uint32_t replicas = 0;
    for (uint32_t i = 0; i < world->count; i++)
        replicas += world->nodes[i].mesh && world->nodes[i].runs_service;
    return replicas;
}
