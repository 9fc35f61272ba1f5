#include "enr/node/durable.h"

#include "enr/common/backoff.h"
#include "enr/tlog/inner.h"

#include <stdlib.h>

enum { FIRST_RETRY_MS = 1000, MAX_RETRY_MS = 60000 };

struct node_Saver {
    uv_timer_t timer;
    uv_work_t work;
    tlog_Save *save;      /* that a worker thread is writing, or NULL */
    uint64_t retry_ms;    /* the delay after the latest failure; 0 once everything is saved */
    node_Waiter *waiters; /* oldest first */
};

/* ---- saving ---- */

static void log_failure(node_Node *node)
{
    node_log_event(node, LOG_LEVEL_ERROR, "storage.log_failed",
                   "Cannot save the signed logs: %s. Until a retry succeeds, a restart loses their "
                   "newest entries.",
                   tlog_error(node->logs));
}

/* Ends the waiters up to a change. A callback may add and cancel waiters. */
static void end_waiters(node_Saver *saver, uint64_t change, const char *error)
{
    for (node_Waiter *first; (first = saver->waiters) && first->change <= change;) {
        saver->waiters = first->next;
        first->on_done(first->user, error);
    }
}

static void on_timer(uv_timer_t *timer);

static void save_in_thread(uv_work_t *work)
{
    const node_Node *node = work->data;
    tlog_save_write(node->saver->save);
}

static void on_saved(uv_work_t *work, int status)
{
    char error[TLOG_ERROR_BYTES];
    node_Node *node = work->data;
    node_Saver *saver = node->saver;
    (void)status;
    bool ok = tlog_finish_save(saver->save);
    saver->save = NULL;
    if (node->ending)
        return;
    if (!ok && !saver->retry_ms)
        log_failure(node);
    if (!ok)
        saver->retry_ms = node_backoff(saver->retry_ms, FIRST_RETRY_MS, MAX_RETRY_MS);
    if (!ok && node->logs->saved_type == TLOG_SHARED)
        end_waiters(saver, tlog_latest_change(node->logs),
                    memcpy(error, tlog_error(node->logs), sizeof error));
    uv_timer_start(&saver->timer, on_timer, ok || saver->waiters ? 0 : saver->retry_ms, 0);
    node_process_pending(node);
}

static void on_timer(uv_timer_t *timer)
{
    node_Node *node = timer->data;
    node_Saver *saver = node->saver;
    end_waiters(saver, tlog_saved_change(node->logs), NULL);
    if (!saver->save && (saver->save = tlog_begin_save(node->logs)))
        uv_queue_work(&node->loop, &saver->work, save_in_thread, on_saved);
    if (!saver->save)
        saver->retry_ms = 0;
    node_process_pending(node);
}

void node_saver_begin(node_Node *node)
{
    node_Saver *saver = node->saver = node_alloc(1, sizeof *saver);
    uv_timer_init(&node->loop, &saver->timer);
    saver->timer.data = saver->work.data = node;
    node->logs->saves_later = true;
}

void node_saver_wake(node_Node *node)
{
    if (!node->ending && !uv_is_active((uv_handle_t *)&node->saver->timer))
        uv_timer_start(&node->saver->timer, on_timer, 0, 0);
}

bool node_saver_has_waiters(const node_Node *node)
{
    return node->saver->waiters != NULL;
}

void node_saver_end(node_Node *node)
{
    if (!node->saver)
        return;
    if (!tlog_save_now(node->logs))
        log_failure(node);
    end_waiters(node->saver, UINT64_MAX, "the node is stopping");
    free(node->saver);
    node->saver = NULL;
}

/* ---- waiting ---- */

void node_cancel_waiter(node_Node *node, node_Waiter *waiter)
{
    node_Waiter **at = &node->saver->waiters;
    while (*at && *at != waiter)
        at = &(*at)->next;
    if (*at)
        *at = waiter->next;
}

void node_await_durable(node_Node *node, node_Waiter *waiter)
{
    node_cancel_waiter(node, waiter);
    node_Waiter **end = &node->saver->waiters;
    while (*end)
        end = &(*end)->next;
    *end = waiter;
    waiter->next = NULL;
    waiter->change = tlog_latest_change(node->logs);
    if (!node->ending) /* a waiter does not wait for the backoff */
        uv_timer_start(&node->saver->timer, on_timer, 0, 0);
}

typedef struct HeldResponse {
    node_Waiter waiter;
    http_Request *request; /* NULL once it has been freed */
} HeldResponse;

static void release_response(void *user, const char *error)
{
    HeldResponse *held = user;
    if (error && held->request && http_retract_success(held->request))
        http_fail(held->request, 507, "not_recorded",
                  "%s. The change is in effect on this node only, and a restart would undo it. The "
                  "node keeps trying to save it; check its disk",
                  error);
    if (held->request)
        http_release_response(held->request);
    free(held);
}

static HeldResponse *find_held(const node_Saver *saver, const http_Request *request)
{
    for (const node_Waiter *waiter = saver->waiters; waiter; waiter = waiter->next)
        if (waiter->on_done == release_response &&
            ((HeldResponse *)waiter->user)->request == request)
            return waiter->user;
    return NULL;
}

void node_respond_when_durable(node_Node *node, http_Request *request)
{
    HeldResponse *held = find_held(node->saver, request);
    if (tlog_saved_change(node->logs) == tlog_latest_change(node->logs))
        return;
    if (!held) {
        held = node_alloc(1, sizeof *held);
        *held = (HeldResponse){{.on_done = release_response, .user = held}, request};
        http_hold_response(&held->request);
    }
    node_await_durable(node, &held->waiter);
}
