#include "enr/core/runs.h"

#include "enr/core/json.h"

#include <stdlib.h>

/* ---- holds ---- */

typedef struct core_RunHold {
    struct core_RunHold *next;
    core_Runs *runs;
    core_Hold *hold;
    uint64_t run, id;
} RunHold;

static void call(const core_Runs *runs, const spirits_subsystem_Call *value)
{
    runs->holds->driver->call(runs->holds->user, CORE_CHANNEL_spirits, value);
}

static void settle(core_Runs *runs, uint64_t id, uint64_t used)
{
    RunHold **at = &runs->open;
    while (*at && (*at)->id != id)
        at = &(*at)->next;
    RunHold *found = *at;
    if (!found)
        return;
    *at = found->next;
    core_hold_close(found->hold, used);
    free(found);
}

static void on_hold(void *owner, core_HoldEvent event, const char *why)
{
    const RunHold open = *(RunHold *)owner;
    if (event == CORE_HOLD_RESERVED) {
        call(open.runs, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_Held,
                                                  .as.Held = {open.run, open.id}});
    } else if (event == CORE_HOLD_EXPIRING) {
        call(open.runs, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_Expiring,
                                                  .as.Expiring = {open.run, open.id}});
    } else {
        settle(open.runs, open.id, 0);
        call(open.runs, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_NotHeld,
                                                  .as.NotHeld = {open.run, open.id, dol_str(why)}});
    }
}

static void perform(core_Runs *runs, const spirits_subsystem_Action *action)
{
    if (action->tag == spirits_subsystem_Action_Hold) {
        RunHold *open = node_alloc(1, sizeof *open);
        *open = (RunHold){runs->open, runs,
                          core_hold_open(runs->holds, action->as.Hold.payee.value,
                                         action->as.Hold.amount, on_hold, open),
                          action->as.Hold.run, action->as.Hold.hold};
        runs->open = open;
    } else if (action->tag == spirits_subsystem_Action_Settle) {
        settle(runs, action->as.Settle.hold, action->as.Settle.used);
    } else {
        runs->perform(runs->user, action);
    }
}

/* ---- the queue: for each item, a letter for its type, its JSON and a NUL ---- */

static void enqueue(core_Runs *runs, const dol_Type *type, const void *value)
{
    if (!runs->writing) {
        runs->writing = core_new_memory();
        runs->reading = core_new_memory();
    }
    dol_context_reset(runs->writing);
    node_bytes_append(&runs->queue, type == &spirits_subsystem_Action_type ? "a" : "c", 1);
    core_append_json(runs->writing, type, value, &runs->queue);
    node_bytes_append(&runs->queue, "", 1);
}

void core_runs_on_action(core_Runs *runs, const spirits_subsystem_Action *action)
{
    enqueue(runs, &spirits_subsystem_Action_type, action);
}

void core_runs_on_result(core_Runs *runs, const economy_calls_PaymentResult *result)
{
    if (result->tag == economy_calls_PaymentResult_Leased)
        enqueue(runs, &spirits_subsystem_Call_type,
                &(spirits_subsystem_Call){
                    .tag = spirits_subsystem_Call_Leased,
                    .as.Leased = {result->as.Leased.claim, result->as.Leased.lease}});
}

void core_runs_work(core_Runs *runs)
{
    node_Bytes queue = runs->queue;
    runs->queue = (node_Bytes){0};
    for (size_t at = 0; at < queue.len;) {
        const char *item = (const char *)queue.data + at;
        spirits_subsystem_Action action;
        spirits_subsystem_Call result;
        at += strlen(item) + 1;
        dol_context_reset(runs->reading);
        if (*item == 'a' && core_read_json(runs->reading, &spirits_subsystem_Action_type,
                                           dol_str(item + 1), &action))
            perform(runs, &action);
        else if (core_read_json(runs->reading, &spirits_subsystem_Call_type, dol_str(item + 1),
                                &result))
            call(runs, &result);
        else
            abort(); /* out of memory */
    }
    node_bytes_free(&queue);
}

void core_runs_free(core_Runs *runs)
{
    while (runs->open)
        settle(runs, runs->open->id, 0);
    node_bytes_free(&runs->queue);
    dol_context_free(runs->writing);
    dol_context_free(runs->reading);
}
