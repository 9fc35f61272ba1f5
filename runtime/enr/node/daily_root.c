#include "enr/node/daily_root.h"

#include "enr/platform/tlog/daily.h"

#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

enum { RETRY_MS = 60000 };

/* The node and the signing thread each own a reference. The thread is detached, because libuv's
   thread pool is joined at exit and a signature cannot be interrupted. */
typedef struct node_RootJob {
    tlog_DailyRoot *root;
    atomic_int references;
} Job;

static void release(Job *job)
{
    if (atomic_fetch_sub(&job->references, 1) > 1)
        return;
    tlog_daily_free(job->root);
    free(job);
}

static void *sign_in_thread(void *data)
{
    Job *job = data;
    tlog_daily_sign(job->root);
    release(job);
    return NULL;
}

static void start_signing(node_DailyRoots *roots)
{
    node_Node *node = roots->node;
    uint64_t wall_ms = os_system_time_ms();
    /* A root with a wrong date would take the place of the real root of that day. */
    if (node->host.wrong_clock || wall_ms < mesh_wall_clock_MIN_VALID_WALL_MS)
        return;
    tlog_DailyRoot *root = tlog_daily_begin(node->logs, wall_ms);
    if (!root)
        return;
    Job *job = node_alloc(1, sizeof *job);
    job->root = root;
    atomic_init(&job->references, 2);
    pthread_t thread;
    int error = pthread_create(&thread, NULL, sign_in_thread, job);
    if (error) {
        node_log_event(node, LOG_LEVEL_ERROR, "storage.log_failed",
                       "Cannot start a thread to sign the daily root: %s", strerror(error));
        tlog_daily_free(root);
        free(job);
        return;
    }
    pthread_detach(thread);
    roots->job = job;
}

static void write_in_thread(uv_work_t *work)
{
    const node_DailyRoots *roots = work->data;
    tlog_daily_write(roots->job->root);
}

static void on_written(uv_work_t *work, int status)
{
    node_DailyRoots *roots = work->data;
    node_Node *node = roots->node;
    (void)status;
    if (!tlog_daily_is_stored(node->logs, roots->job->root))
        node_log_event(node, LOG_LEVEL_ERROR, "storage.log_failed", "Auditing failed: %s",
                       tlog_error(node->logs));
    release(roots->job);
    roots->job = NULL;
    roots->is_writing = false;
}

void node_daily_roots_tick(node_Node *node, node_DailyRoots *roots, uint64_t uptime_ms)
{
    roots->node = node;
    if (!roots->job) {
        if (uptime_ms < node->config.daily_root_delay_ms || uptime_ms < roots->next_attempt_ms)
            return;
        roots->next_attempt_ms = uptime_ms + RETRY_MS;
        start_signing(roots);
    } else if (!roots->is_writing && atomic_load(&roots->job->references) == 1) {
        roots->is_writing = true;
        roots->work.data = roots;
        uv_queue_work(&node->loop, &roots->work, write_in_thread, on_written);
    }
}

void node_daily_roots_end(node_DailyRoots *roots)
{
    assert(!roots->is_writing);
    if (roots->job)
        release(roots->job);
    roots->job = NULL;
}
