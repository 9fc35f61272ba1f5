/* Processes, with the calls that only Linux has. */
#include "enr/base/os/process.h"

#include "enr/base/os/system.h"

#include <grp.h>
#include <linux/capability.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>

bool os_signals_orphans(void)
{
    return true;
}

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

void os_exec(char *const *command, char *const *environment)
{
    execvpe(command[0], command, environment);
}

bool os_close_range(int lowest, bool at_exec)
{
    enum { SET_CLOEXEC = 1 << 2 }; /* CLOSE_RANGE_CLOEXEC, since Linux 5.11 */
    return syscall(SYS_close_range, lowest, ~0u, at_exec ? SET_CLOEXEC : 0) == 0;
}

/* The timeout of poll does not count the time in suspend, so it is only a fallback. */
bool os_wait_readable(int fd, uint64_t deadline_ms)
{
    enum { WITHOUT_TIMER_MS = 50 };
    const struct itimerspec time = {
        .it_value = {(time_t)(deadline_ms / 1000), (long)(deadline_ms % 1000) * 1000000}};
    bool has_deadline = deadline_ms != OS_NO_DEADLINE;
    int timer = has_deadline ? timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC) : -1;
    bool is_set = timer >= 0 && timerfd_settime(timer, TFD_TIMER_ABSTIME, &time, NULL) == 0;
    struct pollfd fds[] = {{fd, POLLIN, 0}, {timer, POLLIN, 0}};
    poll(fds, is_set ? 2 : 1, is_set || !has_deadline ? -1 : WITHOUT_TIMER_MS);
    if (timer >= 0)
        close(timer);
    return fds[0].revents;
}

void os_name_process(const char *name)
{
    prctl(PR_SET_NAME, name);
}
