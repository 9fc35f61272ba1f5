/* Fault injection, which implements the actions of specs/chaos/scenarios.dol. The simulator counts
   how often each fault affects the run, so that a scenario can detect a fault that did nothing. */
#include "enr/dev/sim/inner.h"

#include <economy/messages.h>
#include <node/node.h>

#include <assert.h>
#include <stdlib.h>

#define KIND(name) chaos_scenarios_ChaosAction_action_type_##name

enum {
    MAX_SLOW_DELAY_US = 200 * SIM_MS, /* maximum event delay on a slow machine */
    MAX_BUSY_DELAY_US = 50 * SIM_MS,  /* maximum event delay under CPU contention */
    SCARCE = 100, /* when memory is scarce, one in this many calls on a node fails */
    DRAINS = 10   /* number of attempts to empty a wallet, one per second */
};

static sim_Fault *fault_at(const sim_World *world, const sim_Node *node, sim_FaultKind kind)
{
    return node->faults[kind] ? &world->faults[node->faults[kind]] : NULL;
}

/* ---- injection and healing ---- */

/* Reports a machine's free resources to its node, taking active faults into account. */
static void measure(sim_World *world, sim_Node *node)
{
    economy_calls_EconomyCall call = {.tag = economy_calls_EconomyCall_Measured};
    call.as.Measured.gradient = (enr_core_ResourceGradient){
        .cpu_available = node->faults[KIND(SpikeCpu)] ? 0 : 1,
        .memory_available = node->faults[KIND(ExhaustMemory)] ? 0 : 1,
        .storage_available = node->faults[KIND(FillDisk)] ? 0 : 1,
        .bandwidth_available = node->faults[KIND(SaturateBandwidth)] ? 0 : 1,
        .credit_balance = 0.5};
    if (node->mesh && node->suspended_until <= world->now)
        sim_call(world, node, CORE_CHANNEL_economy, &call);
}

/* Kills a node and corrupts its log. Returns whether both steps succeeded. */
static bool crash(sim_World *world, sim_Node *node, uint64_t bits)
{
    bool done = sim_is_alive(node);
    sim_kill(world, node);
    node->reboots = false;
    for (uint64_t i = 0; i < bits && done; i++)
        done = world->consensus_mode->flip_bit && world->consensus_mode->flip_bit(world, node);
    return done;
}

static int64_t clock_error_ms(const sim_Fault *fault)
{
    return ((int64_t)fault->strength - (int64_t)fault->variance) * 1000;
}

static void hit(sim_World *world, uint32_t number, sim_Node *node, sim_Time until)
{
    sim_Fault *fault = &world->faults[number];
    switch (fault->kind) {
    case KIND(KillNode): fault->effects += crash(world, node, fault->strength); break;
    case KIND(PauseNode): node->paused_until = until; break;
    case KIND(PartitionNetwork): node->side = number; break;
    case KIND(SuspendNode):
        fault->effects += sim_is_alive(node);
        sim_suspend(world, node, until);
        break;
    case KIND(RestoreImage):
        if (!world->consensus_mode->save_image)
            return;
        world->consensus_mode->save_image(world, node);
        break;
    case KIND(CutPower): fault->effects += crash(world, node, 0); break;
    case KIND(JumpClock):
        fault->effects += sim_is_alive(node);
        sim_set_clock(world, node, clock_error_ms(fault));
        break;
    case KIND(BootWithWrongClock):
        fault->effects += crash(world, node, 0);
        sim_set_clock(world, node, clock_error_ms(fault));
        sim_start(world, node);
        break;
    case KIND(ChangeAddress):
        fault->effects++;
        sim_change_address(world, node);
        return;
    case KIND(SendArbitraryMessages):
        node->touched = true;
        world->hostile_credits += world->plan.balance + node->earned;
        sim_schedule(world, world->now, SIM_HOSTILE, node);
        break;
    case KIND(AbuseApiKey):
        fault->effects += sim_is_alive(node);
        if (sim_is_alive(node))
            sim_use_key(world, node, chaos_scenarios_ABUSED_TOKENS);
        break;
    case KIND(DrainCredits):
        sim_schedule(world, world->now, SIM_DRAIN, node)->from = number;
        return;
    default: break;
    }
    node->faults[fault->kind] = number;
    measure(world, node);
}

static void forget_traffic(sim_World *world)
{
    world->cut_at = world->now;
    memset(world->traffic, 0, sizeof world->traffic);
    for (uint32_t i = 0; i < world->count; i++)
        world->nodes[i].traffic = (sim_Traffic){0};
}

uint32_t sim_inject_fault(sim_World *world, sim_FaultKind kind, const uint32_t *nodes,
                          uint32_t count, uint64_t strength, uint64_t variance, sim_Time until)
{
    if (world->fault_count == world->fault_cap) {
        uint32_t cap = world->fault_cap * 2 + 16;
        sim_Fault *faults = sim_alloc(cap, sizeof *faults);
        if (world->fault_count)
            memcpy(faults, world->faults, world->fault_count * sizeof *faults);
        else
            world->fault_count = 1; /* index 0 means no fault */
        free(world->faults);
        world->faults = faults;
        world->fault_cap = cap;
    }
    uint32_t number = world->fault_count++;
    if (kind == KIND(PartitionNetwork))
        forget_traffic(world);
    world->faults[number] = (sim_Fault){.kind = kind, .strength = strength, .variance = variance};
    for (uint32_t i = 0; i < count; i++)
        hit(world, number, &world->nodes[nodes[i]], until);
    return number;
}

/* A node that is down gets the image too, but stays down. */
static void restore_image(sim_World *world, sim_Fault *fault, sim_Node *node)
{
    bool was_alive = sim_is_alive(node);
    sim_kill(world, node);
    world->consensus_mode->restore_image(world, node, fault->strength != 0);
    fault->effects++;
    if (was_alive)
        sim_start(world, node);
}

void sim_heal(sim_World *world, uint32_t number)
{
    sim_FaultKind kind = world->faults[number].kind;
    for (uint32_t i = 0; i < world->count; i++) {
        sim_Node *node = &world->nodes[i];
        if (node->faults[kind] != number)
            continue;
        node->faults[kind] = 0;
        if (kind == KIND(PartitionNetwork))
            node->side = 0;
        if (kind == KIND(KillNode))
            sim_start(world, node);
        if (kind == KIND(RestoreImage))
            restore_image(world, &world->faults[number], node);
        if (kind == KIND(SendArbitraryMessages))
            sim_revoke(world, node);
        if (kind == KIND(AbuseApiKey) && sim_is_alive(node))
            sim_report_key(world, node);
        if (kind == KIND(CutPower))
            sim_restore_power(world, node);
        if (kind == KIND(JumpClock) || kind == KIND(BootWithWrongClock))
            sim_set_clock(world, node, 0);
        measure(world, node);
    }
}

uint64_t sim_effects(const sim_World *world, uint32_t fault)
{
    assert(fault < world->fault_count);
    return world->faults[fault].effects;
}

/* ---- machines ---- */

sim_Time sim_delay(sim_World *world, const sim_Node *node)
{
    sim_Fault *slow = fault_at(world, node, KIND(SlowNode));
    sim_Fault *busy = fault_at(world, node, KIND(SpikeCpu));
    sim_Time delay = sim_event_cost(world, node);
    if (slow) {
        slow->effects++;
        delay += sim_below(&world->disks, MAX_SLOW_DELAY_US);
    }
    if (busy) {
        busy->effects++;
        delay += sim_below(&world->disks, MAX_BUSY_DELAY_US);
    }
    return delay;
}

bool sim_starves(sim_World *world, const sim_Node *node)
{
    sim_Fault *scarce = fault_at(world, node, KIND(ExhaustMemory));
    /* The first call always fails, so that the fault is certain to have an effect. */
    if (!scarce || (scarce->effects && sim_below(&world->disks, SCARCE)))
        return false;
    scarce->effects++;
    return true;
}

bool sim_disk_is_full(sim_World *world, const sim_Node *node)
{
    sim_Fault *full = fault_at(world, node, KIND(FillDisk));
    if (full)
        full->effects++;
    return full != NULL;
}

void sim_count_pause(sim_World *world, const sim_Node *node)
{
    sim_Fault *pause = fault_at(world, node, KIND(PauseNode));
    if (pause)
        pause->effects++;
}

void sim_reboot(sim_World *world, sim_Node *node)
{
    /* The node must not keep running with a corrupt replica, so the reboot must happen now. Setting
       `late` exempts the event from the delay of a slow machine. */
    sim_schedule(world, world->now, SIM_REBOOT, node)->late = true;
}

/* ---- credits ---- */

/* Empties a node's wallet by submitting a test-only request to the region's nexus. The simulator
 * cannot tell whether the request commits, so it submits it several times; the request number
 * ensures that it is applied only once. */
void sim_drain(sim_World *world, const sim_Event *event)
{
    sim_Node *node = &world->nodes[event->node];
    sim_Fault *fault = &world->faults[event->from];
    sim_Node *nexus = world->consensus_mode->leader(world, node->region);
    uint64_t attempt = event->len;
    if (nexus && nexus->mesh) {
        enr_commands_LedgerCommand command = {.tag = enr_commands_LedgerCommand_DrainTo};
        command.as.DrainTo._0.value = dol_str(node->name);
        command.as.DrainTo._1.amount = fault->strength;
        static uint8_t proof[CORE_PROOF_BYTES];
        ledger_messages_LedgerRequest order = {
            .by = {dol_str(SIM_INJECTOR)},
            .number = (uint64_t)event->from << 32 | (node->index + 1),
            .region = core_state(nexus->mesh)->mesh.record.region,
            .authority = {.tag = enr_commands_Authority_Chaos},
            .command = command,
            .proof = {proof, CORE_PROOF_BYTES, 0}};
        mesh_messages_GroupRequest proposal = {.tag = mesh_messages_GroupRequest_Append};
        const ledger_messages_Batch batch = {
            .at = {core_state(nexus->mesh)->ledger.batcher.clock.latest},
            .wall = {sim_wall_ms(world, nexus)},
            .requests = {&order, 1, 0}};
        dol_String entry = core_pack(world->core, &ledger_messages_Batch_type, &batch);
        world->consensus_mode->proposal(world, nexus, &proposal, entry);
        world->consensus_mode->settle(world, nexus);
        fault->effects += !node->touched;
        node->touched = true;
    }
    if (attempt + 1 < DRAINS) {
        sim_Event *again = sim_schedule(world, world->now + SIM_SECOND, SIM_DRAIN, node);
        again->from = event->from;
        again->len = attempt + 1;
    }
}

/* ---- Byzantine messages ---- */

void sim_invert(enr_core_ResourceGradient *gradient)
{
    gradient->cpu_available = 1 - gradient->cpu_available;
    gradient->memory_available = 1 - gradient->memory_available;
    gradient->gpu_available = 1 - gradient->gpu_available;
    gradient->storage_available = 1 - gradient->storage_available;
    gradient->bandwidth_available = 1 - gradient->bandwidth_available;
}

bool sim_spread(dol_List_mesh_messages_Update *updates, const mesh_messages_Update *false_update,
                mesh_messages_Update room[SIM_MAX_FALSE_UPDATES])
{
    uint32_t others = 0;
    if (updates->len >= SIM_MAX_FALSE_UPDATES)
        return false;
    for (; others < updates->len; others++)
        room[others] = updates->data[others];
    room[others] = *false_update;
    *updates = (dol_List_mesh_messages_Update){room, others + 1, 0};
    return true;
}

/* Colluding nodes spread a false suspicion about an honest node. */
static void slander(sim_World *world, const sim_Node *node, sim_Fault *fault,
                    dol_List_mesh_messages_Update *updates)
{
    const sim_Node *victim = NULL;
    for (uint32_t i = 0; i < world->count && !victim; i++)
        if (world->nodes[(node->index + i) % world->count].faults[KIND(ColludeNodes)] == 0)
            victim = &world->nodes[(node->index + i) % world->count];
    if (!victim)
        return;
    const mesh_messages_Update false_update = {
        .tag = mesh_messages_Update_Accused,
        .as.Accused = {.node = {dol_str(victim->name)},
                       .incarnation = core_incarnation(node->mesh, dol_str(victim->name)),
                       .by = {dol_str(node->name)}}};
    fault->effects += sim_spread(updates, &false_update, world->false_updates);
}

void sim_tamper(sim_World *world, sim_Node *node, core_ChannelId channel, void *message)
{
    economy_messages_EconomyMessage *economy = channel == CORE_CHANNEL_economy ? message : NULL;
    mesh_messages_MeshMessage *mesh = channel == CORE_CHANNEL_mesh ? message : NULL;
    sim_Fault *liar = fault_at(world, node, KIND(SendFalseGradients));
    sim_Fault *full = fault_at(world, node, KIND(FillDisk));
    sim_Fault *colluding = fault_at(world, node, KIND(ColludeNodes));
    if (liar && economy && economy->tag == economy_messages_EconomyMessage_Aggregate) {
        sim_invert(&economy->as.Aggregate.gradient);
        liar->effects++;
    }
    if (full && economy && economy->tag == economy_messages_EconomyMessage_Report)
        full->effects++; /* the node reports that its disk is full */
    if (colluding && mesh && mesh->tag == mesh_messages_MeshMessage_Ack)
        slander(world, node, colluding, &mesh->as.Ack.updates);
}
