/* The processes of the jobs that this node runs, and their standard streams. */
#include "enr/jobs/inner.h"

#include "enr/os/files.h"
#include "enr/os/sockets.h"

#include "util/utf8.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    SUPERVISION_INTERVAL_MS = 50,
    STOP_GRACE_MS = 5000, /* between SIGTERM and SIGKILL */
    READ_BYTES = 1 << 16,
    MAX_FINAL_READS = 16 /* enough for the largest pipe that an unprivileged process can make */
};

/* One output stream of a process. */
typedef struct Capture {
    uv_poll_t poll;
    int fd;
    node_Bytes tail;
    uint64_t omitted;
} Capture;

typedef struct jobs_Run {
    struct jobs_Run *next;
    uint64_t ticket;
    pid_t pid;
    uint64_t kill_at; /* 0 unless the process has been told to stop */
    os_Watchdog watchdog;
    Capture *out, *err;
} Run;

/* ---- output ---- */

/* Returns whether more bytes may be waiting. */
static bool read_once(Capture *capture)
{
    char buffer[READ_BYTES];
    ssize_t len = os_read(capture->fd, buffer, sizeof buffer);
    if (len == 0 || (len < 0 && errno != EAGAIN))
        uv_poll_stop(&capture->poll);
    if (len <= 0)
        return false;
    node_bytes_append(&capture->tail, buffer, (size_t)len);
    if (capture->tail.len > jobs_protocol_MAX_OUTPUT_BYTES) {
        size_t excess = capture->tail.len - jobs_protocol_MAX_OUTPUT_BYTES;
        node_bytes_consume(&capture->tail, excess);
        capture->omitted += excess;
    }
    return true;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    read_once(poll->data);
}

/* Returns NULL and sets errno on failure. Otherwise the caller must close `*write_end`. */
static Capture *open_capture(uv_loop_t *loop, int *write_end)
{
    int ends[2];
    if (!os_pipe(ends))
        return NULL;
    Capture *capture = node_alloc(1, sizeof *capture);
    int error = uv_poll_init(loop, &capture->poll, ends[0]); /* makes the descriptor non-blocking */
    if (error) {
        free(capture);
        close(ends[0]);
        close(ends[1]);
        errno = -error;
        return NULL;
    }
    /* A process of another user can then open /dev/stdout. */
    fchmod(ends[1], 0622);
    capture->fd = ends[0];
    capture->poll.data = capture;
    uv_poll_start(&capture->poll, UV_READABLE, on_readable);
    *write_end = ends[1];
    return capture;
}

static dol_String captured_text(Capture *capture)
{
    for (int i = 0; i < MAX_FINAL_READS && read_once(capture); i++)
        continue;
    if (!capture->tail.len)
        return dol_str("");
    utf8_replace_invalid((char *)capture->tail.data, capture->tail.len);
    return (dol_String){(const char *)capture->tail.data, capture->tail.len};
}

static void on_capture_closed(uv_handle_t *poll)
{
    Capture *capture = poll->data;
    close(capture->fd);
    node_bytes_free(&capture->tail);
    free(capture);
}

static void free_run(Run *run)
{
    os_watchdog_stop(&run->watchdog);
    if (run->out)
        uv_close((uv_handle_t *)&run->out->poll, on_capture_closed);
    if (run->err)
        uv_close((uv_handle_t *)&run->err->poll, on_capture_closed);
    free(run);
}

/* ---- starting ---- */

/* A file, unlike a pipe, takes all of the input at once. Returns -1 and sets errno on failure. */
static int open_input(dol_String text)
{
    int fd = os_anonymous_file();
    if (fd >= 0 && text.len && pwrite(fd, text.data, text.len, 0) != (ssize_t)text.len) {
        close(fd);
        errno = ENOMEM;
        return -1;
    }
    return fd;
}

/* The node's environment may hold secrets, and a job's output goes to other members. */
static bool is_inherited(const char *variable, bool is_isolated)
{
    static const char *const prefixes[] = {"PATH=", "HOME=", "TMPDIR=", "TZ=", "LANG=", "LC_"};
    for (size_t i = 0; i < DOL_COUNT(prefixes); i++)
        if (!strncmp(variable, prefixes[i], strlen(prefixes[i])))
            return true;
    return !is_isolated && strncmp(variable, "ENR_JOB_", strlen("ENR_JOB_")) != 0;
}

/* The caller frees the array, but not its strings. */
static char **new_environment(char *id, char *attempt, bool is_isolated)
{
    size_t count = 0;
    while (environ[count])
        count++;
    char **variables = node_alloc(count + 3, sizeof *variables), **end = variables;
    *end++ = id;
    *end++ = attempt;
    for (size_t i = 0; i < count; i++)
        if (is_inherited(environ[i], is_isolated))
            *end++ = environ[i];
    return variables;
}

static void spawn(jobs_Jobs *jobs, Run *run, uint32_t index, dol_String owner,
                  const jobs_protocol_Order *order, char error[OS_ERROR_BYTES])
{
    const jobs_config_JobConfig *config = &jobs->configs.data[index];
    uint64_t deadline_ms = os_uptime_ms() + config->timeout.ms + STOP_GRACE_MS;
    if (!os_watchdog_start(&run->watchdog, deadline_ms)) {
        snprintf(error, OS_ERROR_BYTES, "cannot start its watchdog (%s)", strerror(errno));
        return;
    }
    char id[100], attempt[40];
    snprintf(id, sizeof id, "ENR_JOB_ID=%.*s-%" PRIu64, STRING(owner), order->job);
    snprintf(attempt, sizeof attempt, "ENR_JOB_ATTEMPT=%" PRIu32, order->attempt);
    char **argv = os_argv_new(config->command, order->arguments);
    char **environment = new_environment(id, attempt, config->isolate);
    os_Inheritance child = {.streams = {open_input(order->input), -1, -1},
                            .environment = environment,
                            .watchdog = &run->watchdog};
    if (child.streams[STDIN_FILENO] >= 0 &&
        (run->out = open_capture(jobs->host->loop, &child.streams[STDOUT_FILENO])) &&
        (run->err = open_capture(jobs->host->loop, &child.streams[STDERR_FILENO])))
        run->pid = os_spawn(argv, &jobs->sandboxes[index], &child, error);
    else
        snprintf(error, OS_ERROR_BYTES, "cannot create the standard streams (%s)", strerror(errno));
    for (size_t i = 0; i < DOL_COUNT(child.streams); i++)
        if (child.streams[i] >= 0)
            close(child.streams[i]);
    free(environment);
    os_argv_free(argv);
}

static void report_failure(jobs_Jobs *jobs, uint64_t ticket, dol_String name, char *error)
{
    char line[OS_ERROR_BYTES + 1];
    utf8_replace_invalid(error, strlen(error));
    snprintf(line, sizeof line, "%s\n", error);
    host_log_event(jobs->host, LOG_LEVEL_ERROR, "job.start_failed", "Cannot start job %.*s: %s.",
                   STRING(name), error);
    const jobs_subsystem_Call call = {
        .tag = jobs_subsystem_Call_Exited,
        .as.Exited = {.ticket = ticket,
                      .ending = {.tag = jobs_protocol_Ending_NotStarted},
                      .output = {dol_str(""), dol_str(line), 0}}};
    host_defer(jobs->host, CORE_CHANNEL_jobs, &call);
}

void jobs_start_run(jobs_Jobs *jobs, dol_String name, dol_String owner,
                    const jobs_protocol_Order *order)
{
    char error[OS_ERROR_BYTES];
    uint32_t index = 0;
    while (index < jobs->configs.len && !dol_string_equal(jobs->configs.data[index].name, name))
        index++;
    assert(index < jobs->configs.len);
    Run *run = node_alloc(1, sizeof *run);
    *run = (Run){.next = jobs->runs, .ticket = order->ticket};
    spawn(jobs, run, index, owner, order, error);
    if (!run->pid) {
        report_failure(jobs, order->ticket, name, error);
        free_run(run);
        return;
    }
    const node_Peer *peer = node_peer_by_id(jobs->host->peers, owner.data, owner.len);
    host_log_event(jobs->host, LOG_LEVEL_INFO, "job.started",
                   "Started %.*s (pid %d) as job %" PRIu64 " of %s.", STRING(name), (int)run->pid,
                   order->job, peer ? peer->name : "a former member");
    jobs->runs = run;
    jobs->started++;
    host_timer_start(&jobs->supervisor, SUPERVISION_INTERVAL_MS);
}

/* ---- ending ---- */

void jobs_stop_run(jobs_Jobs *jobs, uint64_t ticket)
{
    for (Run *run = jobs->runs; run; run = run->next)
        if (run->ticket == ticket) {
            kill(-run->pid, SIGTERM);
            run->kill_at = host_now(jobs->host) + STOP_GRACE_MS;
        }
}

static void report_exit(jobs_Jobs *jobs, Run *run, int status)
{
    jobs_subsystem_Call call = {.tag = jobs_subsystem_Call_Exited, .as.Exited.ticket = run->ticket};
    jobs_protocol_Output *output = &call.as.Exited.output;
    call.as.Exited.ending = WIFSIGNALED(status)
                                ? (jobs_protocol_Ending){.tag = jobs_protocol_Ending_Signaled,
                                                         .as.Signaled = (uint8_t)WTERMSIG(status)}
                                : (jobs_protocol_Ending){.tag = jobs_protocol_Ending_Exited,
                                                         .as.Exited = (uint8_t)WEXITSTATUS(status)};
    output->out = captured_text(run->out);
    output->err = captured_text(run->err);
    output->omitted_bytes = run->out->omitted + run->err->omitted;
    host_defer(jobs->host, CORE_CHANNEL_jobs, &call);
}

void jobs_supervise(void *user, dol_Context *ctx)
{
    jobs_Jobs *jobs = user;
    (void)ctx;
    for (Run **at = &jobs->runs, *run; (run = *at);) {
        int status = 0;
        if (os_reap(run->pid, &status)) {
            *at = run->next;
            report_exit(jobs, run, status);
            free_run(run);
            continue;
        }
        if (run->kill_at && host_now(jobs->host) >= run->kill_at)
            kill(-run->pid, SIGKILL);
        host_timer_start(&jobs->supervisor, SUPERVISION_INTERVAL_MS);
        at = &run->next;
    }
}

void jobs_end_runs(jobs_Jobs *jobs)
{
    size_t count = 0;
    for (const Run *run = jobs->runs; run; run = run->next)
        count++;
    pid_t *pids = node_alloc(count + 1, sizeof *pids), *end = pids;
    for (const Run *run = jobs->runs; run; run = run->next)
        *end++ = run->pid;
    os_terminate(pids, count, STOP_GRACE_MS);
    free(pids);
    for (Run *run; (run = jobs->runs); free_run(run))
        jobs->runs = run->next;
}
