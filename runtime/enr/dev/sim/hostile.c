/* Members that send messages which their own logic did not produce. */
#include "enr/core/authorization.h"
#include "enr/dev/sim/arbitrary.h"
#include "enr/dev/sim/inner.h"

enum {
    HOSTILE_INTERVAL_US = 5 * SIM_MS,
    MAX_ATTEMPTS = 20 /* to generate a message that satisfies the constraints of its type */
};

void sim_send_arbitrary(sim_World *world, sim_Node *node)
{
    uint32_t fault = node->faults[chaos_scenarios_ChaosAction_action_type_SendArbitraryMessages];
    if (!fault)
        return;
    sim_schedule(world, world->now + HOSTILE_INTERVAL_US, SIM_HOSTILE, node);
    sim_Generator generator = {.random = &world->hostility,
                               .members = world->records,
                               .member_count = world->count,
                               .sender = dol_str(node->name),
                               .now_ms = sim_clock(world, node)};
    const core_Channel *channel = &core_channels[sim_below(&world->hostility, CORE_CHANNELS)];
    uint32_t tag = (uint32_t)sim_below(&world->hostility, core_message_types(channel));
    const sim_Node *to = &world->nodes[sim_below(&world->hostility, world->count)];
    const sim_Node *nexus = sim_leader(world, to->region);
    if (nexus && !sim_below(&world->hostility, 3)) /* only a nexus handles ledger requests */
        to = nexus;
    for (int i = 0; i < MAX_ATTEMPTS && to != node; i++) {
        dol_String message = sim_arbitrary_message(&generator, channel, tag);
        if (core_send(node->mesh, channel->id, dol_str(to->name),
                      (core_Packed){message, core_history().newest})) {
            world->faults[fault].effects++;
            return;
        }
    }
}

void sim_send_now(sim_World *world, const sim_Node *from, const sim_Node *to,
                  core_ChannelId channel, const void *message)
{
    assert(from->mesh && to->mesh);
    sim_Event frame = {0};
    dol_String packed = core_pack(world->core, core_channel(channel)->message_type, message);
    world->intercepted = &frame;
    bool sent = core_send(from->mesh, channel, dol_str(to->name), core_packed_of(packed));
    world->intercepted = NULL;
    assert(sent);
    (void)sent;
    sim_receive(world, &world->nodes[to->index], (dol_String){(const char *)frame.data, frame.len});
    sim_drop_bytes(&world->events, &frame);
}
