/* Processes, with POSIX alone: nothing is isolated, and no memory limit is enforced. */
#include "enr/base/os/process.h"

#include "enr/base/os/cgroup.h"
#include "enr/base/os/system.h"

#include <assert.h>
#include <errno.h>
#include <grp.h>
#include <poll.h>
#include <stdio.h>

bool os_signals_orphans(void)
{
    return false;
}

/* A thread would not survive an exec, so a process watches the parent. It ends with the caller.
   It notices the parent's death only once that has been reaped. */
bool os_die_with_parent(pid_t parent, int number)
{
    enum { INTERVAL_MS = 100 };
    pid_t caller = getpid();
    if (getppid() != parent)
        return false;
    pid_t monitor = fork();
    if (monitor != 0)
        return monitor > 0;
    setsid(); /* Ctrl-C is not for it */
    os_close_from(STDIN_FILENO);
    while (getppid() == caller && kill(parent, 0) == 0)
        poll(NULL, 0, INTERVAL_MS);
    if (getppid() == caller)
        kill(caller, number);
    _exit(0);
}

bool os_become_user(uid_t user, gid_t group)
{
    return setgroups(1, &group) == 0 && setgid(group) == 0 && setuid(user) == 0;
}

void os_exec(char *const *command, char *const *environment)
{
    char path[PATH_MAX];
    if (os_find_program(dol_str(command[0]), path))
        execve(path, command, environment);
}

bool os_close_range(int lowest, bool at_exec)
{
    (void)lowest, (void)at_exec;
    return false;
}

/* The timeout of poll may not count the time in suspend, so the caller must look at its clock. */
bool os_wait_readable(int fd, uint64_t deadline_ms)
{
    enum { INTERVAL_MS = 50 };
    return poll(&(struct pollfd){fd, POLLIN, 0}, 1,
                deadline_ms == OS_NO_DEADLINE ? -1 : INTERVAL_MS) > 0;
}

void os_name_process(const char *name)
{
    (void)name;
}

/* ---- sandbox.h ---- */

bool os_can_isolate(void)
{
    return false;
}

bool os_prepare_isolation(os_Sandbox *sandbox, const os_SandboxOptions *options,
                          char error[OS_ERROR_BYTES])
{
    (void)sandbox, (void)options;
    snprintf(error, OS_ERROR_BYTES, "this system cannot isolate a program");
    return false;
}

bool os_landlock_limits_ports(void)
{
    return false;
}

const char *os_sandbox_enter(const os_Sandbox *sandbox)
{
    assert(!sandbox->isolate);
    return sandbox->changes_user && !os_become_user(sandbox->uid, sandbox->gid) ? "change the user"
                                                                                : NULL;
}

/* ---- cgroup.h ---- */

void os_cgroups_init(os_Cgroups *cgroups)
{
    *cgroups = (os_Cgroups){0};
}

bool os_cgroup_create(const os_Cgroups *cgroups, const char *name, uint64_t memory_mb,
                      char procs[PATH_MAX])
{
    (void)cgroups, (void)name, (void)memory_mb, (void)procs;
    errno = ENOTSUP;
    return false;
}

void os_cgroup_remove(const char *procs)
{
    (void)procs;
}
