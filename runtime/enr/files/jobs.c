/* Limits what transfers take of the worker threads and of the network. */
#include "enr/files/inner.h"

enum {
    /* The other two threads of libuv's pool stay free for the write-ahead log. */
    MAX_RUNNING_JOBS = 2,
    /* A longer burst would fill the queue of a slow link, in which other traffic then waits. */
    BURST_MS = 5,
    MIN_BURST_BYTES = 4096,
    MIN_PORTION_BYTES = 2048
};

static void start_next(files_Files *files);

static void run_in_thread(void *user)
{
    const files_Job *job = user;
    job->run(job->owner);
}

static void finish(files_Job *job)
{
    job->is_pending = false;
    job->done(job->owner);
}

static void on_done(void *user)
{
    files_Job *job = user;
    files_Files *files = job->files;
    files->running_jobs--;
    finish(job);
    start_next(files);
}

static void start_next(files_Files *files)
{
    while (files->first_job && files->running_jobs < MAX_RUNNING_JOBS) {
        files_Job *job = files->first_job;
        files->first_job = job->next;
        if (files->host->is_stopped) {
            finish(job);
            continue;
        }
        files->running_jobs++;
        job->work = (host_Work){.run = run_in_thread, .done = on_done, .user = job};
        host_run_blocking(files->host, &job->work);
    }
}

void files_start_job(files_Files *files, files_Job *job, void (*run)(void *owner),
                     void (*done)(void *owner), void *owner)
{
    assert(!job->is_pending && !files->host->is_stopped);
    *job =
        (files_Job){.files = files, .run = run, .done = done, .owner = owner, .is_pending = true};
    *(files->first_job ? &files->last_job->next : &files->first_job) = job;
    files->last_job = job;
    start_next(files);
}

void files_pace(void *files, dol_Context *ctx)
{
    (void)ctx;
    files_continue_uploads(files);
    files_continue_downloads(files);
}

static node_Rate rate_of(const files_Limiter *limiter)
{
    return (node_Rate){.tokens = limiter->bytes_per_s,
                       .period_ms = 1000,
                       .burst = limiter->bytes_per_s / 1000 * BURST_MS + MIN_BURST_BYTES};
}

size_t files_allowance(files_Files *files, files_Limiter *limiter, size_t wanted)
{
    if (!limiter->bytes_per_s)
        return wanted;
    uint64_t tokens = node_bucket_tokens(&limiter->bucket, rate_of(limiter), host_now(files->host));
    if (tokens >= wanted)
        return wanted;
    host_timer_start(&files->pacer, 1 + MIN_PORTION_BYTES * 1000 / limiter->bytes_per_s);
    /* Small amounts are left to accumulate, which keeps the messages few. */
    return tokens < MIN_PORTION_BYTES ? 0 : (size_t)tokens;
}

void files_spend(const files_Files *files, files_Limiter *limiter, size_t bytes)
{
    if (limiter->bytes_per_s)
        node_bucket_spend(&limiter->bucket, rate_of(limiter), host_now(files->host), bytes);
}
