#include "enr/host/process.h"

#include "enr/base/os/cgroup.h"
#include "enr/base/os/clock.h"
#include "enr/base/os/files.h"
#include "enr/base/os/sockets.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    READ_BYTES = 1 << 16,
    MAX_FINAL_READS = 16 /* enough for the largest pipe that an unprivileged process can make */
};

/* The node's end of an output stream. */
typedef struct Pipe {
    uv_poll_t poll;
    int fd, stream;
    const host_Process *process;
} Pipe;

/* What an isolated process leaves behind. */
typedef struct Residue {
    host_Work work;
    char directory[PATH_MAX], cgroup[PATH_MAX]; /* the second may be empty */
} Residue;

struct host_Process {
    host_Process *next;
    Host *host;
    host_Command command; /* its pointers to data are valid only during the start */
    pid_t pid;
    int status;
    bool is_abandoned;
    os_Watchdog watchdog;
    host_Timer killer;
    Pipe *pipes[2];
    Residue *residue; /* or NULL */
};

typedef struct host_Processes {
    uv_signal_t sigchld;
    host_Process *first;
    bool has_cgroups;
    /* What the sandboxes with a trusted user id may do. A process can outlive its command. */
    bool listens;
    uint8_t reachable_ports[(UINT16_MAX + 1) / 8];
    os_Cgroups cgroups;
} Processes;

/* ---- output ---- */

/* Returns whether more bytes may be waiting. */
static bool read_once(Pipe *pipe)
{
    char buffer[READ_BYTES];
    const host_Command *command = &pipe->process->command;
    ssize_t len = os_read(pipe->fd, buffer, sizeof buffer);
    if (len == 0 || (len < 0 && errno != EAGAIN))
        uv_poll_stop(&pipe->poll);
    if (len > 0 && command->on_output)
        command->on_output(command->user, pipe->stream, buffer, (size_t)len);
    return len > 0;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
    (void)status, (void)events;
    read_once(poll->data);
}

/* Returns the end that the child writes to, or -1 with errno set. */
static int open_pipe(host_Process *process, int stream)
{
    int ends[2];
    if (!os_pipe(ends))
        return -1;
    Pipe *pipe = process->pipes[stream - STDOUT_FILENO] = node_alloc(1, sizeof *pipe);
    *pipe = (Pipe){.poll.data = pipe, .fd = ends[0], .stream = stream, .process = process};
    if (uv_poll_init(process->host->loop, &pipe->poll, pipe->fd) != 0) /* makes it non-blocking */
        abort(); /* only out of memory, which is fatal as in node_alloc */
    uv_poll_start(&pipe->poll, UV_READABLE, on_readable);
    fchmod(ends[1], 0622); /* so that a process of another user can open /dev/stdout */
    return ends[1];
}

static void on_pipe_closed(uv_handle_t *poll)
{
    Pipe *pipe = poll->data;
    close(pipe->fd);
    free(pipe);
}

/* ---- exits ---- */

static void remove_residue(void *user)
{
    const Residue *residue = user;
    if (*residue->cgroup)
        os_cgroup_remove(residue->cgroup);
    os_remove_tree(residue->directory);
}

static void free_process(host_Process *process)
{
    Residue *residue = process->residue;
    if (residue && process->host->is_stopped) {
        remove_residue(residue);
        free(residue);
    } else if (residue) {
        residue->work = (host_Work){.run = remove_residue, .done = free, .user = residue};
        host_run_blocking(process->host, &residue->work);
    }
    host_timer_stop(&process->killer);
    os_watchdog_stop(&process->watchdog);
    for (size_t i = 0; i < DOL_COUNT(process->pipes); i++)
        if (process->pipes[i])
            uv_close((uv_handle_t *)&process->pipes[i]->poll, on_pipe_closed);
    free(process);
}

static void report_exit(dol_Context *ctx, void *data)
{
    host_Process *process = data;
    for (size_t i = 0; i < DOL_COUNT(process->pipes); i++)
        for (int reads = 0; process->pipes[i] && reads < MAX_FINAL_READS; reads++)
            if (!read_once(process->pipes[i]))
                break;
    os_watchdog_stop(&process->watchdog); /* it must not kill a later owner of the process id */
    if (process->command.on_exit)
        process->command.on_exit(process->command.user, ctx, process->status);
}

static bool reap(host_Process *process)
{
    return process->command.leaves_group ? waitpid(process->pid, &process->status, WNOHANG) != 0
                                         : os_reap(process->pid, &process->status);
}

/* Signals are merged, and a callback may start processes, so the search starts again each time. */
static void on_sigchld(uv_signal_t *signal, int number)
{
    Host *host = signal->data;
    (void)number;
    for (host_Process **at = &host->processes->first, *process; (process = *at);) {
        if (!reap(process)) {
            at = &process->next;
            continue;
        }
        *at = process->next;
        host_call(host, report_exit, process);
        free_process(process);
        at = &host->processes->first;
    }
}

const char *host_describe_exit(int status, char text[HOST_EXIT_BYTES])
{
    snprintf(text, HOST_EXIT_BYTES, "%s %d", WIFSIGNALED(status) ? "signal" : "status",
             WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    return text;
}

/* ---- starting ---- */

static Processes *processes_of(Host *host)
{
    if (!host->processes) {
        host->processes = node_alloc(1, sizeof *host->processes);
        uv_signal_init(host->loop, &host->processes->sigchld);
        host->processes->sigchld.data = host;
        uv_signal_start(&host->processes->sigchld, on_sigchld, SIGCHLD);
    }
    return host->processes;
}

/* Converts a value of host_now to one of os_uptime_ms. */
static uint64_t uptime_at(const Host *host, uint64_t time)
{
    uint64_t uptime_ms = os_uptime_ms(); /* read first, so that any error makes it earlier */
    return time - (host_now(host) - uptime_ms);
}

void host_note_sandbox(Host *host, const os_Sandbox *sandbox)
{
    enum { FIRST_ORDINARY_USER = 1000 }; /* as in gateway.sharing.is_trusted_user */
    const os_Grants *grants = &sandbox->grants;
    Processes *processes = processes_of(host);
    if (!sandbox->isolate)
        return;
    processes->listens |=
        grants->listen_port && (!sandbox->changes_user || sandbox->uid < FIRST_ORDINARY_USER);
    for (size_t i = 0; !sandbox->changes_user && i < grants->connect_count; i++) {
        uint16_t port = os_landlock_limits_ports() ? grants->connect_ports[i] : OS_ANY_PORT;
        processes->reachable_ports[port / 8] |= (uint8_t)(1 << port % 8);
    }
}

bool host_sandbox_may_connect(const Host *host, uint16_t port)
{
    const uint8_t *ports = host->processes ? host->processes->reachable_ports : NULL;
    return ports && ((ports[OS_ANY_PORT] & 1) || (ports[port / 8] >> port % 8 & 1));
}

/* Landlock does not see the port that the kernel picks for a socket that listens without bind. */
bool host_sandbox_may_listen(const Host *host, uint16_t port)
{
    enum { FIRST_EPHEMERAL_PORT = 32768 };
    return host->processes && host->processes->listens && port >= FIRST_EPHEMERAL_PORT;
}

void host_prepare_memory_limits(Host *host)
{
    Processes *processes = processes_of(host);
    if (processes->has_cgroups)
        return;
    processes->has_cgroups = true;
    os_cgroups_init(&processes->cgroups);
    if (!*processes->cgroups.directory)
        host_log_event(host, LOG_LEVEL_INFO, "process.memory_unlimited",
                       "The node cannot create cgroups, so it does not enforce memory_mb. Run "
                       "it as a systemd unit with Delegate=memory.");
}

/* Gives the sandbox a directory and a cgroup. Returns false and sets errno on failure. */
static bool furnish(host_Process *process, os_Sandbox *sandbox)
{
    const char *temporary = getenv("TMPDIR");
    const os_Cgroups *cgroups = &process->host->processes->cgroups;
    Residue *residue = node_alloc(1, sizeof *residue);
    snprintf(residue->directory, PATH_MAX, "%s/enr-run-XXXXXX",
             temporary && *temporary == '/' ? temporary : "/tmp");
    if (!mkdtemp(residue->directory)) {
        free(residue);
        return false;
    }
    process->residue = residue;
    sandbox->own_directory = residue->directory;
    if (sandbox->isolate && process->command.memory_mb && *cgroups->directory) {
        if (!os_cgroup_create(cgroups, strrchr(residue->directory, '/') + 1,
                              process->command.memory_mb, residue->cgroup))
            return false;
        sandbox->cgroup = residue->cgroup;
    }
    return !sandbox->changes_user || chown(residue->directory, sandbox->uid, sandbox->gid) == 0;
}

static pid_t spawn_in_own_directory(host_Process *process, os_Inheritance inheritance,
                                    char error[OS_ERROR_BYTES])
{
    os_Sandbox sandbox = *process->command.sandbox;
    char home[PATH_MAX + 10], temporary[sizeof home];
    node_Bytes list = {0};
    host_note_sandbox(process->host, &sandbox);
    if (!furnish(process, &sandbox)) {
        snprintf(error, OS_ERROR_BYTES,
                 "cannot create its directory or its cgroup (%s); check TMPDIR", strerror(errno));
        return 0;
    }
    snprintf(home, sizeof home, "HOME=%s", sandbox.own_directory);
    snprintf(temporary, sizeof temporary, "TMPDIR=%s", sandbox.own_directory);
    for (char *const *one = inheritance.environment ? inheritance.environment : environ; *one;
         one++)
        if (strncmp(*one, "HOME=", strlen("HOME=")) && strncmp(*one, "TMPDIR=", strlen("TMPDIR=")))
            node_bytes_append(&list, one, sizeof *one);
    char *const own[] = {home, temporary, NULL};
    node_bytes_append(&list, own, sizeof own);
    inheritance.environment = (char **)list.data;
    pid_t pid = os_spawn(process->command.argv, &sandbox, &inheritance, error);
    node_bytes_free(&list);
    return pid;
}

static void spawn(host_Process *process, char error[OS_ERROR_BYTES])
{
    const host_Command *command = &process->command;
    int out = -1, err = -1;
    if (command->on_output &&
        ((out = open_pipe(process, STDOUT_FILENO)) < 0 ||
         (err = command->merges_output ? out : open_pipe(process, STDERR_FILENO)) < 0)) {
        snprintf(error, OS_ERROR_BYTES, "cannot create the standard streams (%s)", strerror(errno));
    } else {
        const os_Inheritance inheritance = {{command->input ? *command->input : -1, out, err},
                                            command->environment,
                                            command->ignores_sigpipe,
                                            process->watchdog.pid ? &process->watchdog : NULL};
        process->pid = command->sandbox->isolate || command->sandbox->grants.file_count
                           ? spawn_in_own_directory(process, inheritance, error)
                           : os_spawn(command->argv, command->sandbox, &inheritance, error);
    }
    if (out >= 0)
        close(out);
    if (err >= 0 && err != out)
        close(err);
}

static void kill_group(void *user, dol_Context *ctx)
{
    (void)ctx;
    kill(-((host_Process *)user)->pid, SIGKILL);
}

host_Process *host_process_start(Host *host, const host_Command *command,
                                 char error[OS_ERROR_BYTES])
{
    assert(!host->is_stopped);
    Processes *processes = processes_of(host);
    host_Process *process = node_alloc(1, sizeof *process);
    *process = (host_Process){.next = processes->first,
                              .host = host,
                              .command = *command,
                              .killer = {.host = host, .fire = kill_group, .user = process}};
    uint64_t deadline_ms = command->kill_at ? uptime_at(host, command->kill_at) : OS_NO_DEADLINE;
    if ((command->kill_at || !os_signals_orphans()) &&
        !os_watchdog_start(&process->watchdog, deadline_ms))
        snprintf(error, OS_ERROR_BYTES, "cannot start its watchdog (%s)", strerror(errno));
    else
        spawn(process, error);
    if (process->pid)
        return processes->first = process;
    free_process(process);
    return NULL;
}

pid_t host_process_id(const host_Process *process)
{
    return process->pid;
}

/* ---- stopping ---- */

bool host_process_extend(host_Process *process, uint64_t kill_at)
{
    bool ok = os_watchdog_extend(&process->watchdog, uptime_at(process->host, kill_at));
    if (!ok)
        kill(-process->pid, SIGKILL);
    return ok;
}

void host_process_stop(host_Process *process)
{
    kill(-process->pid, SIGTERM);
    host_timer_start(&process->killer, HOST_STOP_GRACE_MS);
}

void host_process_abandon(host_Process *process)
{
    kill(-process->pid, SIGKILL);
    process->command = (host_Command){0};
    process->is_abandoned = true;
}

bool host_has_dying_processes(const Host *host)
{
    const host_Process *process = host->processes ? host->processes->first : NULL;
    while (process && !process->is_abandoned)
        process = process->next;
    return process != NULL;
}

static void on_signal_closed(uv_handle_t *sigchld)
{
    Host *host = sigchld->data;
    free(host->processes);
    host->processes = NULL;
}

void host_end_processes(Host *host)
{
    Processes *processes = host->processes;
    node_Bytes pids = {0};
    if (!processes)
        return;
    for (const host_Process *process = processes->first; process; process = process->next)
        node_bytes_append(&pids, &process->pid, sizeof process->pid);
    size_t killed = os_terminate((pid_t *)pids.data, pids.len / sizeof(pid_t), HOST_STOP_GRACE_MS);
    if (killed)
        host_log_event(host, LOG_LEVEL_WARN, "process.killed",
                       "Sent SIGKILL to %zu process%s that ignored SIGTERM for %d s.", killed,
                       killed == 1 ? "" : "es", HOST_STOP_GRACE_MS / 1000);
    for (host_Process *process; (process = processes->first); free_process(process))
        processes->first = process->next;
    node_bytes_free(&pids);
    uv_close((uv_handle_t *)&processes->sigchld, on_signal_closed);
}
