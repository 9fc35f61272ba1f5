#include "enr/platform/sandbox/pool.h"

#include "enr/base/os/sandbox.h"
#include "enr/base/os/sockets.h"

#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    SLICE_FUEL = 100000000, /* a worker that dies is paid for its completed slices */
    MAX_IDLE = 8,
    /* Also keeps a worker from reaching its limit of CPU time over many runs. */
    MAX_AGE_MS = 60000,
    CHECK_TIMEOUT_MS = 60000
};

struct sandbox_Worker {
    sandbox_Worker *next;
    sandbox_Pool *pool;
    blobs_Name package;
    pid_t pid; /* 0 once the process has ended; `why` then says how */
    int fd;    /* or -1 if it has never started */
    char why[200];
    uv_poll_t poll;
    int events;
    uint64_t started_ms;
    bool is_done;
    node_Bytes input, frame, output;
    size_t sent;
};

/* ---- processes ---- */

bool sandbox_find_program(const char *name, char path[PATH_MAX])
{
    size_t len = PATH_MAX - strlen(name) - 1;
    if (uv_exepath(path, &len) != 0)
        return false;
    char *slash = strrchr(path, '/'), *build = strstr(path, "/.libs/"); /* libtool's directory */
    memcpy((build && build + strlen("/.libs") == slash ? build : slash) + 1, name,
           strlen(name) + 1);
    return access(path, X_OK) == 0;
}

/* Returns 0 or an errno value. The worker's own process group keeps Ctrl-C away from it. */
static int spawn(int fd, pid_t *pid)
{
    char path[PATH_MAX];
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    if (!sandbox_find_program("enr-worker", path))
        return ENOENT;
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, fd, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&files, fd, STDOUT_FILENO);
    posix_spawn_file_actions_addclose(&files, STDERR_FILENO);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    int error =
        posix_spawn(pid, path, &files, &attributes, (char *[]){path, NULL}, (char *[]){NULL});
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attributes);
    return error;
}

static void reap(sandbox_Worker *worker)
{
    int status = 0;
    if (!worker->pid)
        return;
    kill(worker->pid, SIGKILL);
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR)
        continue;
    worker->pid = 0;
    uv_poll_stop(&worker->poll);
    snprintf(worker->why, sizeof worker->why, "the worker has ended: %s",
             !WIFSIGNALED(status)         ? "it has exited"
             : WTERMSIG(status) == SIGSYS ? "it made a forbidden system call, or ran out of memory"
                                          : strsignal(WTERMSIG(status)));
}

static void on_closed(uv_handle_t *handle)
{
    sandbox_Worker *worker = handle->data;
    close(worker->fd);
    free(worker);
}

static void destroy(sandbox_Worker *worker)
{
    reap(worker);
    node_bytes_free(&worker->input);
    node_bytes_free(&worker->frame);
    node_bytes_free(&worker->output);
    if (worker->fd < 0)
        free(worker);
    else
        uv_close((uv_handle_t *)&worker->poll, on_closed);
}

/* ---- frames ---- */

static void on_ready(uv_poll_t *poll, int status, int events);

/* A worker that has failed to load has exited, but its message can still be read. */
static void flush(sandbox_Worker *worker)
{
    node_Bytes *output = &worker->output;
    if (!worker->pid)
        return;
    ssize_t len = output->len ? send(worker->fd, output->data + worker->sent,
                                     output->len - worker->sent, MSG_NOSIGNAL)
                              : 0;
    worker->sent += len > 0 ? (size_t)len : 0;
    if (worker->sent == output->len || (len < 0 && errno != EAGAIN && errno != EINTR))
        worker->sent = output->len = 0;
    int events = UV_READABLE | (output->len ? UV_WRITABLE : 0);
    if (events != worker->events)
        uv_poll_start(&worker->poll, worker->events = events, on_ready);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    sandbox_Worker *worker = poll->data;
    char part[1 << 16];
    ssize_t len = read(worker->fd, part, sizeof part);
    bool has_ended = !len || (len < 0 && errno != EAGAIN && errno != EINTR) || status < 0;
    (void)events;
    if (len > 0)
        node_bytes_append(&worker->input, part, (size_t)len);
    if (has_ended || worker->is_done || worker->input.len > 2 * SANDBOX_MAX_FRAME_BYTES)
        reap(worker);
    flush(worker);
    worker->pool->wake(worker->pool->user);
}

void sandbox_send(sandbox_Worker *worker, const sandbox_Frame *frame)
{
    if (worker->output.len > 2 * SANDBOX_MAX_FRAME_BYTES)
        reap(worker);
    sandbox_append_frame(&worker->output, frame);
    flush(worker);
}

bool sandbox_receive(sandbox_Worker *worker, sandbox_Frame *frame)
{
    if (sandbox_take_frame(&worker->input, &worker->frame, frame)) {
        worker->is_done = frame->kind == SANDBOX_DONE;
        return true;
    }
    *frame = sandbox_message(SANDBOX_LOST, worker->why);
    return !worker->pid;
}

/* ---- the pool ---- */

static sandbox_Worker *start(sandbox_Pool *pool, const sandbox_Package *package)
{
    const spirits_manifest_Manifest *manifest = &package->statement.manifest;
    sandbox_Worker *worker = node_alloc(1, sizeof *worker);
    *worker = (sandbox_Worker){
        .pool = pool, .package = package->name, .fd = -1, .started_ms = uv_now(pool->loop)};
    int ends[2], error = !os_can_isolate() ? ENOTSUP : os_socket_pair(ends) ? 0 : errno;
    if (!error) {
        error = spawn(ends[1], &worker->pid);
        close(ends[1]);
        uv_poll_init(pool->loop, &worker->poll, worker->fd = ends[0]);
        worker->poll.data = worker;
    }
    if (error) {
        worker->pid = 0;
        snprintf(worker->why, sizeof worker->why, "cannot start enr-worker, which %s: %s",
                 os_can_isolate() ? "belongs in the directory of enr" : "needs Linux",
                 strerror(error));
        pool->wake(pool->user);
    }
    node_Bytes buffer;
    sandbox_send(worker, &(sandbox_Frame){
                             .kind = SANDBOX_LOAD,
                             .numbers = {(int64_t)package->granted, manifest->json},
                             .strings = {sandbox_module_of(package, &buffer), manifest->entry}});
    node_bytes_free(&buffer);
    return worker;
}

sandbox_Worker *sandbox_run(sandbox_Pool *pool, const sandbox_Package *package, dol_String input)
{
    const spirits_manifest_Limits *limits = &package->statement.manifest.limits;
    sandbox_Worker **at = &pool->idle;
    sandbox_sweep(pool);
    while (*at && strcmp((*at)->package.hex, package->name.hex) != 0)
        at = &(*at)->next;
    sandbox_Worker *worker = *at ? *at : start(pool, package);
    *at = worker->next;
    worker->is_done = false;
    sandbox_send(worker, &(sandbox_Frame){.kind = SANDBOX_RUN,
                                          .fuel = limits->fuel,
                                          .numbers = {(int64_t)limits->memory_mb << 20, SLICE_FUEL},
                                          .strings = {input}});
    return worker;
}

void sandbox_release(sandbox_Worker *worker)
{
    if (worker && worker->is_done && !worker->input.len) {
        worker->next = worker->pool->idle;
        worker->pool->idle = worker;
    } else if (worker) {
        destroy(worker);
    }
}

static void shrink(sandbox_Pool *pool, unsigned room)
{
    for (sandbox_Worker **at = &pool->idle, *worker; (worker = *at);) {
        if (room && worker->pid && uv_now(pool->loop) - worker->started_ms < MAX_AGE_MS) {
            room--;
            at = &worker->next;
        } else {
            *at = worker->next;
            destroy(worker);
        }
    }
}

void sandbox_sweep(sandbox_Pool *pool)
{
    shrink(pool, MAX_IDLE);
}

void sandbox_clear(sandbox_Pool *pool)
{
    shrink(pool, 0);
}

/* ---- checking a package ---- */

static void ignore(void *user)
{
    (void)user;
}

static void give_up(uv_timer_t *timer)
{
    reap(timer->data);
}

bool sandbox_check(const sandbox_Package *package, char error[SANDBOX_ERROR_BYTES])
{
    uv_loop_t loop;
    uv_timer_t timer;
    sandbox_Frame frame;
    sandbox_Pool pool = {.loop = &loop, .wake = ignore};
    if (uv_loop_init(&loop) < 0) {
        snprintf(error, SANDBOX_ERROR_BYTES, "%s", "too many open files");
        return false;
    }
    sandbox_Worker *worker = timer.data = start(&pool, package);
    uv_timer_init(&loop, &timer);
    uv_timer_start(&timer, give_up, CHECK_TIMEOUT_MS, 0);
    while (!sandbox_receive(worker, &frame))
        uv_run(&loop, UV_RUN_ONCE);
    snprintf(error, SANDBOX_ERROR_BYTES, "%s", frame.strings[0].data);
    destroy(worker);
    uv_close((uv_handle_t *)&timer, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
    return frame.kind == SANDBOX_LOADED;
}
