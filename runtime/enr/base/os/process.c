#include "enr/base/os/process.h"

#include "enr/base/common/bytes.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <inttypes.h>
#include <linux/capability.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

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

/* Libraries and the node's own parent leave descriptors open that may refer to private files. */
static void close_descriptors_on_exec(void)
{
#ifdef SYS_close_range
    enum { SET_CLOEXEC = 1 << 2 }; /* CLOSE_RANGE_CLOEXEC, since Linux 5.11 */
    if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0u, SET_CLOEXEC) == 0)
        return;
#endif
    for (int fd = STDERR_FILENO + 1, limit = getdtablesize(); fd < limit; fd++)
        fcntl(fd, F_SETFD, FD_CLOEXEC);
}

/* The links lead through the descriptors, so the process needs no access to the files' directory.
 */
static bool link_files(const os_Sandbox *sandbox)
{
    const os_Grants *grants = &sandbox->grants;
    int directory = open(sandbox->own_directory, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    bool ok = directory >= 0;
    for (size_t i = 0; ok && i < grants->file_count; i++) {
        char target[32];
        snprintf(target, sizeof target, "/proc/self/fd/%d", grants->files[i].fd);
        ok = symlinkat(target, directory, grants->files[i].name) == 0;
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
    close_descriptors_on_exec();
    if (!keep_files(sandbox))
        return (Failure){NULL, errno};
    const char *step = os_sandbox_enter(sandbox);
    if (step)
        return (Failure){step, errno};
    prctl(PR_SET_PDEATHSIG, SIGTERM); /* after the sandbox, because changing the user clears it */
    if (getppid() == parent)
        execvpe(command[0], command, inheritance->environment ? inheritance->environment : environ);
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
    return !waitid(P_PID, (id_t)pid, &info, WSTOPPED | WNOHANG | WNOWAIT) && info.si_pid;
}

/* Waits for the child's exec, which closes `fd` without writing to it. Any process of the child's
   user can stop the child before that. It then counts as started, so that the node goes on. */
static bool read_failure(pid_t pid, int fd, Failure *failure)
{
    while (poll(&(struct pollfd){fd, POLLIN, 0}, 1, POLL_INTERVAL_MS) <= 0)
        if (is_stopped(pid))
            return false;
    return TEMP_FAILURE_RETRY(read(fd, failure, sizeof *failure)) > 0;
}

/* Uses fork directly, because uv_spawn can neither enter a sandbox nor set PR_SET_PDEATHSIG. */
pid_t os_spawn(char *const *command, const os_Sandbox *sandbox, const os_Inheritance *inheritance,
               char error[OS_ERROR_BYTES])
{
    assert(command[0]);
    Failure failure;
    int ends[2];
    if ((sandbox->grants.file_count && !link_files(sandbox)) || pipe2(ends, O_CLOEXEC) != 0) {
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

/* Reads utime and stime, fields 14 and 15 of /proc/PID/stat; see proc(5). */
uint64_t os_cpu_time_ms(pid_t pid)
{
    char path[40], line[1000];
    uint64_t user, system;
    snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    FILE *file = fopen(path, "r");
    size_t len = file ? fread(line, 1, sizeof line - 1, file) : 0;
    if (file)
        fclose(file);
    line[len] = 0;
    const char *rest = strrchr(line, ')'); /* the program's name may contain spaces */
    if (!rest || sscanf(rest, ") %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %" SCNu64 " %" SCNu64,
                        &user, &system) != 2)
        return 0;
    return (user + system) * 1000 / (uint64_t)sysconf(_SC_CLK_TCK);
}

uint64_t os_resident_mb(pid_t pid)
{
    char path[40];
    uint64_t pages;
    snprintf(path, sizeof path, "/proc/%d/statm", (int)pid);
    FILE *file = fopen(path, "re");
    if (!file || fscanf(file, "%*u %" SCNu64, &pages) != 1)
        pages = 0;
    if (file)
        fclose(file);
    return pages * (uint64_t)sysconf(_SC_PAGESIZE) >> 20;
}

/* Returns how many of the children are still running. Children that have exited are not reaped,
   which prevents the kernel from reusing their process ids. */
static size_t count_running(const pid_t *pids, size_t count)
{
    size_t running = 0;
    for (size_t i = 0; i < count; i++) {
        siginfo_t info = {0};
        running += pids[i] && !waitid(P_PID, (id_t)pids[i], &info, WEXITED | WNOHANG | WNOWAIT) &&
                   !info.si_pid;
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

bool os_die_with_parent(pid_t parent, int number)
{
    return prctl(PR_SET_PDEATHSIG, number) == 0 && getppid() == parent;
}

/* A container usually lacks CAP_DAC_READ_SEARCH, but has CAP_DAC_OVERRIDE. */
bool os_become_user(uid_t user, gid_t group)
{
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{0}};
    if (prctl(PR_SET_KEEPCAPS, 1) != 0 || setgroups(0, NULL) != 0 || setgid(group) != 0 ||
        setuid(user) != 0 || syscall(SYS_capget, &header, sets) != 0)
        return false;
    uint32_t reading = sets[0].permitted & 1u << CAP_DAC_READ_SEARCH;
    uint32_t kept = reading ? reading : sets[0].permitted & 1u << CAP_DAC_OVERRIDE;
    memset(sets, 0, sizeof sets);
    sets[0].permitted = sets[0].effective = kept;
    return syscall(SYS_capset, &header, sets) == 0;
}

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

bool os_own_program(char path[PATH_MAX])
{
    return realpath("/proc/self/exe", path);
}

void os_exec_self(const char *const *argv)
{
    execv("/proc/self/exe", (char *const *)(uintptr_t)argv);
}

void os_trim_heap(void)
{
#ifdef __GLIBC__
    malloc_trim(0);
#endif
}

void os_close_from(int lowest)
{
    closefrom(lowest);
}

int os_signal_descriptor(const sigset_t *signals)
{
    sigprocmask(SIG_BLOCK, signals, NULL);
    return signalfd(-1, signals, SFD_CLOEXEC);
}
