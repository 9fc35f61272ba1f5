/* The subsystem's actions arrive as effects, which must not call the core, so they are queued. Its
   holds are managed here. */
#include "enr/workloads/spirits/inner.h"

/* ---- holds ---- */

typedef struct RunHold {
    struct RunHold *next;
    Spirits *spirits;
    host_Hold *hold;
    uint64_t run, id;
} RunHold;

static void call(const Spirits *spirits, const spirits_subsystem_Call *value)
{
    host_submit(spirits->host, CORE_CHANNEL_spirits, value);
}

static void settle(Spirits *spirits, uint64_t id, uint64_t used)
{
    RunHold **at = &spirits->holds;
    while (*at && (*at)->id != id)
        at = &(*at)->next;
    RunHold *found = *at;
    if (!found)
        return;
    *at = found->next;
    host_hold_close(found->hold, used);
    free(found);
}

static void on_hold(void *owner, host_HoldEvent event, const char *why)
{
    const RunHold open = *(RunHold *)owner;
    if (event == HOST_HOLD_RESERVED) {
        call(open.spirits, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_Held,
                                                     .as.Held = {open.run, open.id}});
    } else if (event == HOST_HOLD_EXPIRING) {
        call(open.spirits, &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_Expiring,
                                                     .as.Expiring = {open.run, open.id}});
    } else {
        settle(open.spirits, open.id, 0);
        call(open.spirits,
             &(spirits_subsystem_Call){.tag = spirits_subsystem_Call_NotHeld,
                                       .as.NotHeld = {open.run, open.id, dol_str(why)}});
    }
}

static void perform(Spirits *spirits, const spirits_subsystem_Action *action)
{
    if (action->tag == spirits_subsystem_Action_Hold) {
        RunHold *open = node_alloc(1, sizeof *open);
        *open = (RunHold){spirits->holds, spirits,
                          host_hold_open(spirits->host, action->as.Hold.payee.value,
                                         action->as.Hold.amount, on_hold, open),
                          action->as.Hold.run, action->as.Hold.hold};
        spirits->holds = open;
    } else if (action->tag == spirits_subsystem_Action_Settle) {
        settle(spirits, action->as.Settle.hold, action->as.Settle.used);
    } else {
        spirits_perform(spirits, action);
    }
}

/* ---- the queue ---- */

void actions_add(Spirits *spirits, const spirits_subsystem_Action *action)
{
    spirits_subsystem_Action copy;
    if (!spirits->action_memory)
        spirits->action_memory = core_new_memory();
    if (!dol_clone(spirits->action_memory, &spirits_subsystem_Action_type, action, &copy))
        abort(); /* out of memory is fatal, as in node_alloc */
    node_bytes_append(&spirits->actions, &copy, sizeof copy);
}

void actions_work(Spirits *spirits)
{
    node_Bytes queue = spirits->actions;
    dol_Context *memory = spirits->action_memory;
    spirits->actions = (node_Bytes){0};
    spirits->action_memory = NULL;
    for (size_t at = 0; at < queue.len; at += sizeof(spirits_subsystem_Action))
        perform(spirits, (const void *)(queue.data + at));
    node_bytes_free(&queue);
    dol_context_free(memory);
}

void actions_end(Spirits *spirits)
{
    while (spirits->holds)
        settle(spirits, spirits->holds->id, 0);
    node_bytes_free(&spirits->actions);
    dol_context_free(spirits->action_memory);
}
