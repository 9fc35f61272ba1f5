/* The simulated network, which can delay, drop, corrupt and duplicate frames. */
#include "enr/dev/sim/inner.h"

#define MILLION 1000000u
#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum {
    OVERHEAD_BYTES = 37,               /* the header and the authentication tag of a datagram */
    MAX_QUEUE_DELAY_US = 500 * SIM_MS, /* maximum queueing delay on a saturated link */
    OVERFLOW_PARTS = 50000             /* drop rate of a saturated link, in parts per million */
};

bool sim_reaches(const sim_Node *a, const sim_Node *b)
{
    bool down = a->faults[KIND(TakeLinkDown)] || b->faults[KIND(TakeLinkDown)];
    return a == b || (a->side == b->side && !down);
}

static bool happens(sim_World *world, uint64_t parts)
{
    return parts && sim_below(&world->network, MILLION) < parts;
}

sim_Time sim_direct_latency(const sim_World *world, const sim_Node *from, const sim_Node *to)
{
    assert(world->plan.topology);
    return world->plan.topology[(size_t)from->index * world->count + to->index];
}

/* A pair without a direct path gets the latency of its best relay, whichever one it uses. */
static sim_Time base_latency(const sim_World *world, const sim_Node *from, const sim_Node *to)
{
    if (!world->plan.topology)
        return world->plan.link.latency;
    sim_Time best = sim_direct_latency(world, from, to);
    if (best)
        return best;
    for (const sim_Node *via = world->nodes; via < world->nodes + world->count; via++) {
        sim_Time first = sim_direct_latency(world, from, via),
                 second = sim_direct_latency(world, via, to);
        if (first && second && (!best || first + second < best))
            best = first + second;
    }
    return best;
}

sim_Time sim_travel(sim_World *world, const sim_Node *from, const sim_Node *to)
{
    const sim_Link *link = &world->plan.link;
    sim_Time time = base_latency(world, from, to) + sim_below(&world->network, link->jitter + 1);
    sim_Fault *latency = sim_suffers(world, KIND(AddLatency), from, to);
    sim_Fault *full = sim_suffers(world, KIND(SaturateBandwidth), from, to);
    sim_Fault *slow = from->faults[KIND(DelayResponses)]
                          ? &world->faults[from->faults[KIND(DelayResponses)]]
                          : NULL;
    if (latency) {
        sim_Time variance = latency->variance * SIM_MS;
        time += latency->strength * SIM_MS + sim_below(&world->network, 2 * variance + 1);
        time -= time > variance ? variance : time;
        latency->effects++;
    }
    if (full) {
        time += sim_below(&world->network, MAX_QUEUE_DELAY_US);
        full->effects++;
    }
    if (slow) {
        time += slow->strength * SIM_MS;
        slow->effects++;
    }
    return time;
}

/* Returns the partition fault that blocks the node's frames in this direction, or NULL. */
static sim_Fault *cut_at(sim_World *world, const sim_Node *node, sim_Direction direction)
{
    sim_Fault *cut = node->side ? &world->faults[node->side] : NULL;
    return cut && (cut->strength == SIM_BOTH_WAYS || cut->strength == direction) ? cut : NULL;
}

/* Whether a frame is dropped. A drop counts as an effect of the fault that caused it. */
static bool loses(sim_World *world, const sim_Node *from, const sim_Node *to)
{
    sim_Fault *drop = sim_suffers(world, KIND(DropPackets), from, to);
    sim_Fault *full = sim_suffers(world, KIND(SaturateBandwidth), from, to);
    sim_Fault *cut = sim_suffers(world, KIND(TakeLinkDown), from, to);
    cut = cut ? cut : cut_at(world, from, SIM_OUTGOING);
    cut = cut ? cut : cut_at(world, to, SIM_INCOMING);
    if (cut && !sim_reaches(from, to)) {
        cut->effects++;
        return true;
    }
    if (drop && happens(world, drop->strength)) {
        drop->effects++;
        return true;
    }
    return (full && happens(world, OVERFLOW_PARTS)) || happens(world, world->plan.link.loss);
}

static void deliver(sim_World *world, sim_Kind kind, const sim_Node *from, const sim_Node *to,
                    dol_String bytes)
{
    sim_Fault *corrupt = sim_suffers(world, KIND(CorruptMessages), from, to);
    bool damaged = corrupt && happens(world, corrupt->strength);
    unsigned char *data = sim_keep_bytes(&world->events, bytes);
    if (damaged)
        corrupt->effects++;
    sim_Event *event = sim_schedule(world, world->now + sim_travel(world, from, to), kind, to);
    event->from = from->index;
    event->damaged = damaged;
    event->data = data;
    event->len = bytes.len;
}

void sim_post(sim_World *world, sim_Kind kind, const sim_Node *from, const sim_Node *to,
              dol_String bytes)
{
    sim_Counts *counts = &world->counts;
    counts->frames++;
    counts->bytes += bytes.len + OVERHEAD_BYTES;
    /* Track the size of the largest frame. Raft messages are excluded, because they travel over
       streams and may be larger. */
    if (kind == SIM_FRAME && bytes.len > counts->largest)
        counts->largest = bytes.len;
    if ((world->pairs && !sim_route(world, kind, from, to, bytes)) || loses(world, from, to)) {
        counts->lost++;
        return;
    }
    deliver(world, kind, from, to, bytes);
    if (happens(world, world->plan.link.twice))
        deliver(world, kind, from, to, bytes);
}
