#include "enr/base/os/process.h"

#include "enr/base/os/files.h"
#include "enr/base/os/sockets.h"
#include "enr/base/os/system.h"
#include "util/fs.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

enum { POLL_INTERVAL_MS = 10 };

/* What a child sends to its parent if it cannot run its program. */
typedef struct Failure {
    const char *sandbox_step; /* a literal, so valid in the parent too; NULL if exec has failed */
    int error;
} Failure;

static char *string_at(dol_List_String list, uint32_t i)
{
    const dol_String *item = dol_get((dol_List){list.data, list.len, list.cap}, i, sizeof *item);
    return memcpy(node_alloc(item->len + 1, 1), item->data, item->len);
}

char **os_argv_new(dol_List_String command, dol_List_String arguments)
{
    char **argv = node_alloc(command.len + arguments.len + 1, sizeof *argv);
    for (uint32_t i = 0; i < command.len; i++)
        argv[i] = string_at(command, i);
    for (uint32_t i = 0; i < arguments.len; i++)
        argv[command.len + i] = string_at(arguments, i);
    return argv;
}

void os_argv_free(char **argv)
{
    for (char **at = argv; at && *at; at++)
        free(*at);
    free(argv);
}

/* On Linux the links lead through the descriptors, so the process needs no access to the files'
   directory. */
static bool link_files(const os_Sandbox *sandbox)
{
    const os_Grants *grants = &sandbox->grants;
    int directory = open(sandbox->own_directory, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    bool ok = directory >= 0;
    for (size_t i = 0; ok && i < grants->file_count; i++) {
        char target[PATH_MAX];
        ok = os_path_of_descriptor(grants->files[i].fd, target, sizeof target) &&
             symlinkat(target, directory, grants->files[i].name) == 0;
    }
    if (directory >= 0)
        close(directory);
    return ok;
}

static bool keep_files(const os_Sandbox *sandbox)
{
    for (size_t i = 0; i < sandbox->grants.file_count; i++)
        fcntl(sandbox->grants.files[i].fd, F_SETFD, 0);
    return !sandbox->grants.file_count || sandbox->isolate || chdir(sandbox->own_directory) == 0;
}

/* Runs in the child, and returns only on failure. */
static Failure exec_child(char *const *command, const os_Sandbox *sandbox,
                          const os_Inheritance *inheritance, pid_t parent)
{
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGPIPE, inheritance->ignores_sigpipe ? SIG_IGN : SIG_DFL);
    setsid(); /* without a controlling terminal, the child cannot type into the user's shell */
    if (inheritance->watchdog && !os_watchdog_attach(inheritance->watchdog))
        return (Failure){NULL, errno};
    umask(022);
    int null = open("/dev/null", O_RDONLY);
    if (null < 0 || dup2(null, STDIN_FILENO) < 0)
        return (Failure){"open /dev/null", errno};
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        if (inheritance->streams[fd] >= 0 && dup2(inheritance->streams[fd], fd) < 0)
            return (Failure){"redirect the standard streams", errno};
    /* Libraries and the node's own parent leave descriptors open that may refer to private files.
     */
    if (!os_close_range(STDERR_FILENO + 1, true))
        for (int fd = STDERR_FILENO + 1, limit = getdtablesize(); fd < limit; fd++)
            fcntl(fd, F_SETFD, FD_CLOEXEC);
    if (!keep_files(sandbox))
        return (Failure){NULL, errno};
    const char *step = os_sandbox_enter(sandbox);
    if (step)
        return (Failure){step, errno};
    /* This comes after the sandbox, because changing the user undoes it. */
    if (!os_signals_orphans() || os_die_with_parent(parent, SIGTERM))
        os_exec(command, inheritance->environment ? inheritance->environment : environ);
    return (Failure){NULL, errno};
}

static void describe(Failure failure, const char *program, char *error)
{
    if (failure.sandbox_step)
        snprintf(error, OS_ERROR_BYTES,
                 "cannot %s (%s); see \"Isolation\" in the operations guide, or set "
                 "`isolate = false` to trust the program with the node's key and your files",
                 failure.sandbox_step, strerror(failure.error));
    else if (failure.error == EACCES && !strchr(program, '/'))
        /* A search also ends so if the program is missing and a directory is not accessible. */
        snprintf(error, OS_ERROR_BYTES,
                 "cannot run %.200s (not in PATH, or permission denied); check the command "
                 "in enr.toml, and list its directory in `read`",
                 program);
    else if (failure.error == EACCES && geteuid() == 0)
        snprintf(error, OS_ERROR_BYTES,
                 "cannot run %.200s (permission denied); it runs as nobody, unless `user` in "
                 "enr.toml names another",
                 program);
    else
        snprintf(error, OS_ERROR_BYTES, "cannot run %.200s (%s); check the command in enr.toml",
                 program, strerror(failure.error));
}

static bool is_stopped(pid_t pid)
{
    siginfo_t info = {0};
    return !waitid(P_PID, (id_t)pid, &info, WSTOPPED | WNOHANG | WNOWAIT) && info.si_pid &&
           info.si_code == CLD_STOPPED;
}

/* Waits for the child's exec, which closes `fd` without writing to it. Any process of the child's
   user can stop the child before that. It then counts as started, so that the node goes on. */
static bool read_failure(pid_t pid, int fd, Failure *failure)
{
    while (poll(&(struct pollfd){fd, POLLIN, 0}, 1, POLL_INTERVAL_MS) <= 0)
        if (is_stopped(pid))
            return false;
    return os_read(fd, failure, sizeof *failure) > 0;
}

/* Uses fork directly, because uv_spawn can neither enter a sandbox nor call os_die_with_parent. */
pid_t os_spawn(char *const *command, const os_Sandbox *sandbox, const os_Inheritance *inheritance,
               char error[OS_ERROR_BYTES])
{
    assert(command[0]);
    Failure failure;
    int ends[2];
    if ((sandbox->grants.file_count && !link_files(sandbox)) || !os_pipe(ends)) {
        describe((Failure){NULL, errno}, command[0], error);
        return 0;
    }
    pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        failure = exec_child(command, sandbox, inheritance, parent);
        (void)!write(ends[1], &failure, sizeof failure);
        _exit(127);
    }
    failure = (Failure){NULL, errno};
    close(ends[1]);
    bool failed = pid < 0 || read_failure(pid, ends[0], &failure);
    close(ends[0]);
    if (!failed)
        return pid;
    if (pid > 0) {
        kill(pid, SIGKILL); /* it may have been stopped since */
        waitpid(pid, NULL, 0);
    }
    describe(failure, command[0], error);
    return 0;
}

/* Returns how many of the children are still running. Children that have exited are not reaped,
   which prevents the kernel from reusing their process ids. */
static size_t count_running(const pid_t *pids, size_t count)
{
    size_t running = 0;
    for (size_t i = 0; i < count; i++) {
        siginfo_t info = {0};
        running += pids[i] && !waitid(P_PID, (id_t)pids[i], &info, WEXITED | WNOHANG | WNOWAIT) &&
                   (!info.si_pid || info.si_code == CLD_STOPPED); /* which macOS reports too */
    }
    return running;
}

static void signal_groups(const pid_t *pids, size_t count, int number)
{
    for (size_t i = 0; i < count; i++)
        if (pids[i])
            kill(-pids[i], number); /* a session leader cannot leave its process group */
}

bool os_reap(pid_t pid, int *status)
{
    assert(pid > 0);
    if (count_running(&pid, 1))
        return false;
    signal_groups(&pid, 1, SIGKILL);
    waitpid(pid, status, 0);
    return true;
}

size_t os_terminate(const pid_t *pids, size_t count, unsigned grace_ms)
{
    signal_groups(pids, count, SIGTERM);
    for (unsigned ms = 0; ms < grace_ms && count_running(pids, count); ms += POLL_INTERVAL_MS)
        nanosleep(&(struct timespec){.tv_nsec = POLL_INTERVAL_MS * 1000000L}, NULL);
    size_t killed = count_running(pids, count);
    signal_groups(pids, count, SIGKILL);
    for (size_t i = 0; i < count; i++)
        if (pids[i])
            waitpid(pids[i], NULL, 0);
    return killed;
}

/* ---- the calling process ---- */

bool os_run(const char *const *argv, bool is_silent)
{
    posix_spawn_file_actions_t actions;
    pid_t pid;
    int status;
    if (posix_spawn_file_actions_init(&actions))
        return false;
    for (int fd = STDOUT_FILENO; is_silent && fd <= STDERR_FILENO; fd++)
        posix_spawn_file_actions_addopen(&actions, fd, "/dev/null", O_WRONLY, 0);
    int error = posix_spawnp(&pid, *argv, &actions, NULL, (char *const *)(uintptr_t)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    return !error && waitpid(pid, &status, 0) == pid && status == 0;
}

void os_exec_self(const char *const *argv)
{
    char program[FS_PATH_BYTES];
    if (fs_own_program(program))
        execv(program, (char *const *)(uintptr_t)argv);
}

void os_trim_heap(void)
{
#ifdef __GLIBC__
    malloc_trim(0);
#endif
}

void os_close_from(int lowest)
{
    if (!os_close_range(lowest, false))
        for (int fd = lowest, limit = getdtablesize(); fd < limit; fd++)
            close(fd);
}

typedef struct SignalWaiter {
    sigset_t signals;
    int pipe;
} SignalWaiter;

static void *await_signal(void *data)
{
    SignalWaiter waiter = *(SignalWaiter *)data;
    int number;
    free(data);
    sigwait(&waiter.signals, &number);
    close(waiter.pipe); /* the other end is readable from now on */
    return NULL;
}

int os_signal_descriptor(const sigset_t *signals)
{
    int ends[2];
    pthread_t thread;
    if (!os_pipe(ends))
        return -1;
    SignalWaiter *waiter = node_alloc(1, sizeof *waiter);
    *waiter = (SignalWaiter){*signals, ends[1]};
    sigprocmask(SIG_BLOCK, signals, NULL);
    int error = pthread_create(&thread, NULL, await_signal, waiter);
    if (!error) {
        pthread_detach(thread);
        return ends[0];
    }
    free(waiter);
    close(ends[0]);
    close(ends[1]);
    errno = error;
    return -1;
}
