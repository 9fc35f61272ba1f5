#include "enr/scheduler/process.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { POLL_INTERVAL_MS = 10 };

/* Uses fork directly, because uv_spawn cannot set PR_SET_PDEATHSIG. */
pid_t scheduler_spawn(char *const *command)
{
    assert(command[0]);
    pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        signal(SIGPIPE, SIG_DFL);
        setpgid(0, 0);
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        if (getppid() == parent)
            execvp(command[0], command);
        _exit(SCHEDULER_EXEC_FAILED);
    }
    if (pid < 0)
        return 0;
    /* set the group in the parent too, so that it exists before this function returns */
    setpgid(pid, pid);
    return pid;
}

/* Reads utime and stime, fields 14 and 15 of /proc/PID/stat; see proc(5). */
uint64_t scheduler_cpu_time_ms(pid_t pid)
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
        if (pids[i]) {
            kill(-pids[i], number);
            if (getpgid(pids[i]) != pids[i]) /* the child has moved to another group */
                kill(pids[i], number);
        }
}

size_t scheduler_terminate(const pid_t *pids, size_t count, unsigned grace_ms)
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
