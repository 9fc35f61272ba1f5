/* The machines that the nodes run on: their clocks, their speeds, suspend and power cuts. */
#include "enr/dev/sim/inner.h"

enum {
    PARTS = 1000000,        /* the unit of sim_Node.drift */
    EVENT_COST_US = SIM_MS, /* the mean time that an event takes on a machine of slowness 1 */
    /* After a power cut, a machine takes up to this long to boot, and again to set its clock. */
    MAX_BOOT_US = 20 * SIM_SECOND,
    MAX_CLOCK_SYNC_US = 60 * SIM_SECOND
};

/* ---- clocks ---- */

/* Returns the time of a node's oscillator `ms` milliseconds after the start of the run. */
static uint64_t oscillator_at(const sim_Node *node, int64_t ms)
{
    return SIM_EPOCH_MS + (uint64_t)(ms + node->skew + ms * node->drift / PARTS);
}

static uint64_t oscillator(const sim_World *world, const sim_Node *node)
{
    return oscillator_at(node, (int64_t)(world->now / SIM_MS));
}

uint64_t sim_clock(const sim_World *world, const sim_Node *node)
{
    return oscillator(world, node) + (uint64_t)node->origin_ms;
}

sim_Time sim_moment_of(const sim_Node *node, uint64_t clock)
{
    int64_t shown = (int64_t)(clock - SIM_EPOCH_MS) - node->origin_ms - node->skew;
    int64_t ms = shown - shown * node->drift / PARTS - 1;
    if (ms < 0)
        ms = 0;
    while (oscillator_at(node, ms) + (uint64_t)node->origin_ms < clock)
        ms++;
    return (sim_Time)ms * SIM_MS;
}

uint64_t sim_wall_ms(const sim_World *world, const sim_Node *node)
{
    return oscillator(world, node) + (uint64_t)node->clock_error_ms;
}

void sim_start_clock(sim_World *world, sim_Node *node)
{
    uint64_t wall_ms = sim_wall_ms(world, node), min_ms = mesh_wall_clock_MIN_VALID_WALL_MS;
    node->origin_ms = (int64_t)((wall_ms > min_ms ? wall_ms : min_ms) - oscillator(world, node));
}

void sim_report_clock(sim_World *world, sim_Node *node)
{
    uint64_t wall_ms = sim_wall_ms(world, node);
    if (node->mesh && node->paused_until > world->now)
        sim_schedule(world, node->paused_until, SIM_REPORT_CLOCK, node);
    else if (node->mesh && wall_ms != core_wall_ms(node->mesh, sim_clock(world, node)))
        sim_call(world, node, CORE_CHANNEL_mesh,
                 &(mesh_messages_MeshCall){.tag = mesh_messages_MeshCall_SetClock,
                                           .as.SetClock.wall_ms = wall_ms});
}

void sim_set_clock(sim_World *world, sim_Node *node, int64_t error_ms)
{
    int64_t min_ms = -(int64_t)oscillator(world, node);
    node->clock_error_ms = error_ms > min_ms ? error_ms : min_ms;
    sim_report_clock(world, node);
}

/* ---- speed ---- */

sim_Time sim_event_cost(sim_World *world, const sim_Node *node)
{
    return node->slowness ? sim_below(&world->disks, 2 * EVENT_COST_US * node->slowness) : 0;
}

/* ---- suspend and power ---- */

void sim_suspend(sim_World *world, sim_Node *node, sim_Time until)
{
    node->paused_until = node->suspended_until = until;
    sim_break_connections(world, node);
}

void sim_restore_power(sim_World *world, sim_Node *node)
{
    sim_Time boot = world->now + sim_below(&world->births, MAX_BOOT_US);
    node->clock_error_ms -= (int64_t)((boot - node->died) / SIM_MS);
    sim_set_clock(world, node, node->clock_error_ms);
    node->reboots = true;
    sim_schedule(world, boot, SIM_REBOOT, node)->late = true;
    sim_schedule(world, boot + sim_below(&world->births, MAX_CLOCK_SYNC_US), SIM_SYNC_CLOCK, node);
}
