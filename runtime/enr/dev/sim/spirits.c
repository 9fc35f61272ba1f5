/* The simulator's driver for Spirits. The last node has deployed a scheduled Spirit, and every
   second node is busy, so that runs move. There is no engine: a run reserves credits, consumes a
   part of them and ends, with a random delay before each step. Its worker may trap or die at any
   step. */
#include "enr/core/runs.h"
#include "enr/dev/sim/inner.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    MAX_STEP_US = 600 * SIM_MS,
    STEP_FUEL = 100000000,
    RESERVED = 5,
    CONSUMED = 3,
    MISHAP_ODDS = 20
};

#define LEASE_REQUEST (UINT64_C(1) << 61)
#define CALL(name, ...) \
    (&(spirits_subsystem_Call){.tag = spirits_subsystem_Call_##name, .as.name = {__VA_ARGS__}})

typedef struct sim_Spirits {
    sim_Node *node;
    core_Runs core;
    uint64_t run, steps, executor_starts; /* `run` is 0 while none executes */
    const sim_Node *executor;
    int64_t returned;
    sim_Time next_step;
} sim_Spirits;

static void call(const sim_Spirits *spirits, const spirits_subsystem_Call *value)
{
    sim_call(spirits->node->world, spirits->node, CORE_CHANNEL_spirits, value);
}

static void continue_later(sim_Spirits *spirits)
{
    sim_World *world = spirits->node->world;
    spirits->next_step = world->now + sim_below(&world->customers, MAX_STEP_US);
    sim_schedule(world, spirits->next_step, SIM_SPIRITS, spirits->node);
}

static void end_run(sim_Spirits *spirits, spirits_protocol_Ending ending)
{
    call(spirits, CALL(Ended, spirits->run, {ending, dol_str(""), spirits->steps * STEP_FUEL}));
    spirits->run = 0;
}

static void step(sim_Spirits *spirits)
{
    sim_World *world = spirits->node->world;
    const sim_Node *executor = spirits->executor;
    uint64_t luck = sim_below(&world->customers, 2 * MISHAP_ODDS);
    spirits->next_step = SIM_NEVER;
    if (!executor->mesh || executor->paused_until > world->now ||
        !sim_reaches(spirits->node, executor))
        continue_later(spirits);
    else if (luck == 0 || executor->starts != spirits->executor_starts)
        end_run(spirits, spirits_protocol_Ending_Lost);
    else if (luck == 1)
        end_run(spirits, spirits_protocol_Ending_Failed);
    else if (++spirits->steps == 1)
        call(spirits, CALL(Reserve, spirits->run, {dol_str(executor->name)}, RESERVED));
    else if (spirits->steps == 2)
        call(spirits, CALL(Consume, spirits->run, spirits->returned, CONSUMED));
    else
        end_run(spirits, spirits_protocol_Ending_Succeeded);
}

static void count(sim_World *world, const spirits_protocol_Receipt *receipt)
{
    node_Bytes *slots = &world->counted_slots;
    world->counts.spirits.credits += receipt->cost;
    if (receipt->outcome.ending != spirits_protocol_Ending_Succeeded &&
        receipt->outcome.ending != spirits_protocol_Ending_Failed)
        return;
    for (size_t i = 0; i < slots->len / sizeof receipt->slot; i++)
        world->counts.spirits.repeated += ((uint64_t *)slots->data)[i] == receipt->slot;
    node_bytes_append(slots, &receipt->slot, sizeof receipt->slot);
    world->counts.spirits.counted++;
}

static void perform(void *user, const spirits_subsystem_Action *action)
{
    sim_Spirits *spirits = user;
    sim_World *world = spirits->node->world;
    if (action->tag == spirits_subsystem_Action_Lease) {
        sim_call(world, spirits->node, CORE_CHANNEL_economy,
                 &(economy_calls_EconomyCall){.tag = economy_calls_EconomyCall_Lease,
                                              .as.Lease = {LEASE_REQUEST, action->as.Lease}});
    } else if (action->tag == spirits_subsystem_Action_Execute) {
        assert(!spirits->run);
        spirits->run = action->as.Execute.order.run;
        spirits->executor = sim_find(world, action->as.Execute.executor.value);
        spirits->executor_starts = spirits->executor->starts;
        spirits->steps = 0;
        world->counts.spirits.started++;
        continue_later(spirits);
    } else if (action->tag == spirits_subsystem_Action_Return &&
               action->as.Return.run == spirits->run) {
        spirits->returned = action->as.Return.value;
        continue_later(spirits);
    } else if (action->tag == spirits_subsystem_Action_Stop &&
               action->as.Stop.run == spirits->run) {
        end_run(spirits, action->as.Stop.ending);
    } else if (action->tag == spirits_subsystem_Action_Finished) {
        count(world, &action->as.Finished);
    }
}

void sim_run_spirits(sim_Node *node)
{
    core_runs_work(&node->spirits->core);
    if (node->spirits->run && node->world->now >= node->spirits->next_step)
        step(node->spirits);
}

void sim_on_spirits_action(sim_Node *node, const spirits_subsystem_Action *action)
{
    core_runs_on_action(&node->spirits->core, action);
    sim_schedule(node->world, node->world->now, SIM_SPIRITS, node);
}

bool sim_on_lease(sim_Node *node, uint64_t request, const economy_calls_PaymentResult *result)
{
    if (request != LEASE_REQUEST)
        return false;
    core_runs_on_result(&node->spirits->core, result);
    sim_schedule(node->world, node->world->now, SIM_SPIRITS, node);
    return true;
}

void sim_start_spirits(sim_World *world, sim_Node *node)
{
    enum { PLENTY = 1000000, TIMEOUT_MS = 30000 };
    char schedule[32];
    if (!world->plan.spirit_every_s)
        return;
    sim_Spirits *spirits = node->spirits = sim_alloc(1, sizeof *spirits);
    *spirits = (sim_Spirits){.node = node,
                             .core = {.holds = &node->holds, .perform = perform, .user = spirits}};
    snprintf(schedule, sizeof schedule, "every %" PRIu32 "s", world->plan.spirit_every_s);
    spirits_protocol_Spirit spirit = {.id = {world->records[world->count - 1].id, dol_str("job")},
                                      .deployed_at = SIM_EPOCH_MS,
                                      .schedule = dol_str(schedule),
                                      .fuel = 10 * STEP_FUEL,
                                      .timeout_ms = TIMEOUT_MS,
                                      .concurrency = 1,
                                      .credits_per_run = PLENTY,
                                      .credits_per_day = PLENTY};
    call(spirits, CALL(Configure, .settings = {1, true, world->plan.price, PLENTY},
                       .seed = sim_draw(&world->customers)));
    call(spirits,
         CALL(Measured, .cpu = (world->count - node->index) % 2 ? 0 : 1000, .may_schedule = true));
    call(spirits, CALL(Deployed, &spirit, 1, 0));
}

void sim_stop_spirits(sim_Node *node)
{
    if (node->spirits)
        core_runs_free(&node->spirits->core);
    free(node->spirits);
    node->spirits = NULL;
}
