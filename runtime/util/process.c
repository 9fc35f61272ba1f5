/* process.h for all systems but Windows. */
#include "util/process.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

extern char **environ;

static int start(char *const argv[], const int in[2], const int out[2], pid_t *child)
{
    posix_spawn_file_actions_t files;
    int err = posix_spawn_file_actions_init(&files);
    if (err)
        return err;
    err = posix_spawn_file_actions_adddup2(&files, in[0], STDIN_FILENO);
    if (!err)
        err = posix_spawn_file_actions_adddup2(&files, out[1], STDOUT_FILENO);
    if (!err)
        err = posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    if (!err)
        err = posix_spawnp(child, argv[0], &files, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&files);
    return err;
}

/* Writes `text` to the pipe *to and reads the output from the pipe `from`. Reads and writes are
   interleaved, because the child blocks when either pipe is full. Once `text` is written, *to is
   closed and set to -1. */
static ProcessEnd exchange(int *to, int from, const Out *text, Out *answer, int idle_timeout_ms)
{
    size_t written = 0;
    char part[65536];
    for (;;) {
        struct pollfd fds[] = {{.fd = from, .events = POLLIN}, {.fd = *to, .events = POLLOUT}};
        int ready = poll(fds, 2, idle_timeout_ms);
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready <= 0)
            return ready ? PROCESS_FAILED : PROCESS_SILENT;
        if (*to >= 0 && fds[1].revents) {
            const char *rest = text->len ? text->data + written : "";
            ssize_t n = write(*to, rest, text->len - written);
            if (n < 0 && errno != EINTR && errno != EAGAIN)
                return PROCESS_FAILED;
            written += n > 0 ? (size_t)n : 0;
            if (written == text->len) {
                close(*to);
                *to = -1;
            }
        }
        if (fds[0].revents) {
            ssize_t n = read(from, part, sizeof part);
            if (n == 0)
                return written == text->len ? PROCESS_FINE : PROCESS_FAILED;
            if (n < 0 && errno != EINTR)
                return PROCESS_FAILED;
            if (n > 0)
                out_bytes(answer, part, (size_t)n);
        }
    }
}

static bool cloexec_pipe(int fds[2])
{
    if (pipe(fds) != 0)
        return false;
    for (int i = 0; i < 2; i++)
        fcntl(fds[i], F_SETFD, FD_CLOEXEC);
    return true;
}

ProcessEnd process_run(char *const argv[], const Out *text, Out *answer, int idle_timeout_ms)
{
    int in[2], out[2], status = -1;
    pid_t child;
    if (!cloexec_pipe(in))
        return PROCESS_MISSING;
    if (!cloexec_pipe(out)) {
        close(in[0]);
        close(in[1]);
        return PROCESS_MISSING;
    }
    /* Ignore SIGPIPE, so that write returns an error if the child exits before reading all its
       input. */
    struct sigaction ignore = {.sa_handler = SIG_IGN}, before;
    sigaction(SIGPIPE, &ignore, &before);
    ProcessEnd end = start(argv, in, out, &child) ? PROCESS_MISSING : PROCESS_FINE;
    bool started = end == PROCESS_FINE;
    close(in[0]);
    close(out[1]);
    if (started && fcntl(in[1], F_SETFL, O_NONBLOCK) != 0)
        end = PROCESS_FAILED;
    if (end == PROCESS_FINE)
        end = exchange(&in[1], out[0], text, answer, idle_timeout_ms);
    if (in[1] >= 0)
        close(in[1]);
    close(out[0]);
    if (end == PROCESS_SILENT)
        kill(child, SIGKILL);
    while (started && waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    sigaction(SIGPIPE, &before, NULL);
    if (end == PROCESS_FINE && !(WIFEXITED(status) && WEXITSTATUS(status) == 0))
        end = PROCESS_FAILED;
    return end;
}

ProcessEnd process_call(char *const argv[])
{
    pid_t child;
    int status = -1;
    if (posix_spawnp(&child, argv[0], NULL, NULL, argv, environ) != 0)
        return PROCESS_MISSING;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? PROCESS_FINE : PROCESS_FAILED;
}

/* ---- this process ---------------------------------------------------------------------------- */

/* If stdin, stdout or stderr is closed, the next file opened would reuse its descriptor and could
   be overwritten by accident. To prevent that, this function opens /dev/null on each closed
   descriptor. It deliberately uses the wrong access mode, so that using the descriptor still
   fails. */
bool process_begin(void)
{
    for (int fd = 0; fd <= 2; fd++)
        if (fcntl(fd, F_GETFD) == -1 && open("/dev/null", fd ? O_RDONLY : O_WRONLY) != fd)
            return false;
    signal(SIGXFSZ, SIG_IGN); /* turn an exceeded file size limit into a write error */
    return true;
}

void process_ignore_broken_pipes(void)
{
    signal(SIGPIPE, SIG_IGN);
}

/* ---- workers --------------------------------------------------------------------------------- */

uint32_t process_cores(void)
{
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
    return cores < 1 ? 1 : (uint32_t)cores;
}

uint64_t process_memory(void)
{
    long pages = sysconf(_SC_PHYS_PAGES);
    uint64_t bytes = pages > 0 ? (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE) : UINT32_MAX;
    struct rlimit limit;
    if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur < bytes)
        bytes = limit.rlim_cur;
    unsigned long long of_group;
    FILE *file = fopen("/sys/fs/cgroup/memory.max", "r");
    if (file && fscanf(file, "%llu", &of_group) == 1 && of_group < bytes)
        bytes = of_group;
    if (file)
        fclose(file);
    return bytes;
}

/* Returns the worker's exit status. */
static int work(pid_t parent, int to, void (*run)(void *user, Out *answer), void *user)
{
    Out answer = {0};
#ifdef __linux__
    prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
    if (getppid() != parent)
        return 1;
    run(user, &answer);
    for (size_t written = 0; written < answer.len;) {
        ssize_t n = write(to, answer.data + written, answer.len - written);
        if (n < 0 && errno != EINTR)
            return 1;
        written += n > 0 ? (size_t)n : 0;
    }
    return 0;
}

bool process_fork(ProcessWorker *w, void (*run)(void *user, Out *answer), void *user)
{
    int fds[2];
    if (!cloexec_pipe(fds))
        return false;
    pid_t parent = getpid(), child = fork();
    if (child == 0) {
        close(fds[0]);
        _exit(work(parent, fds[1], run, user));
    }
    close(fds[1]);
    if (child < 0)
        close(fds[0]);
    *w = (ProcessWorker){child, fds[0]};
    return child > 0;
}

static void on_alarm(int number)
{
    (void)number;
    _exit(0);
}

void process_limit_time(unsigned seconds)
{
    signal(SIGALRM, on_alarm);
    alarm(seconds);
}

bool process_join(const ProcessWorker *workers, uint32_t count, uint32_t *which, Out *answer)
{
    struct pollfd fds[PROCESS_MAX_WORKERS];
    int none = -1, status = -1;
    assert(count > 0 && count <= PROCESS_MAX_WORKERS);
    for (uint32_t i = 0; i < count; i++)
        fds[i] = (struct pollfd){.fd = workers[i].pipe, .events = POLLIN};
    /* A worker writes only when it has finished. If poll fails, waiting for any worker will do. */
    while (poll(fds, count, -1) < 0 && errno == EINTR)
        continue;
    for (*which = 0; *which < count - 1 && !fds[*which].revents;)
        ++*which;
    const ProcessWorker *w = &workers[*which];
    ProcessEnd end = exchange(&none, w->pipe, &(Out){0}, answer, -1);
    close(w->pipe);
    do
        errno = 0;
    while (waitpid(w->pid, &status, 0) < 0 && errno == EINTR);
    return end == PROCESS_FINE && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}
