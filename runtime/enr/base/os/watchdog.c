#include "enr/base/os/watchdog.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

/* Sets either the process group or the deadline. The other field is 0. */
typedef struct Order {
    uint64_t group, deadline_ms;
} Order;

/* The descriptors of the watchdog's process. */
enum { SOCKET_FD, TIMER_FD, FD_COUNT };

static bool set_timer(int timer, uint64_t deadline_ms)
{
    const struct itimerspec time = {
        .it_value = {(time_t)(deadline_ms / 1000), (long)(deadline_ms % 1000) * 1000000}};
    return timerfd_settime(timer, TFD_TIMER_ABSTIME, &time, NULL) == 0;
}

/* The watchdog must not keep the node's sockets and its lock open after the node has died. */
static void close_other_descriptors(void)
{
#ifdef SYS_close_range
    if (syscall(SYS_close_range, FD_COUNT, ~0u, 0) == 0)
        return;
#endif
    for (int fd = FD_COUNT, limit = getdtablesize(); fd < limit; fd++)
        close(fd);
}

/* Runs in a fork of a process with threads, so it makes only async-signal-safe calls. It outlives
   its deadline, because the child may attach after that. */
static void watch(void)
{
    pid_t group = 0;
    bool has_expired = false, is_orphan = false;
    while (!is_orphan) {
        struct pollfd fds[] = {{SOCKET_FD, POLLIN, 0}, {TIMER_FD, POLLIN, 0}};
        Order order = {0, 0};
        if (poll(fds, has_expired ? 1 : 2, -1) < 0)
            continue;
        has_expired |= fds[1].revents != 0;
        is_orphan = fds[0].revents && read(SOCKET_FD, &order, sizeof order) != sizeof order;
        if (order.group)
            group = (pid_t)order.group;
        if (order.deadline_ms && !set_timer(TIMER_FD, order.deadline_ms))
            has_expired = true;
        if (group && (has_expired || is_orphan)) {
            kill(-group, SIGKILL);
            group = 0;
        }
    }
}

static _Noreturn void run(int socket, int timer)
{
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid(); /* Ctrl-Z stops the node's whole process group */
    prctl(PR_SET_NAME, "enr-watchdog");
    if (dup2(socket, SOCKET_FD) >= 0 && dup2(timer, TIMER_FD) >= 0) {
        close_other_descriptors();
        watch();
    }
    _exit(0);
}

bool os_watchdog_start(os_Watchdog *watchdog, uint64_t deadline_ms)
{
    assert(!watchdog->pid && deadline_ms);
    int ends[2] = {-1, -1}, timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    bool is_ready = timer >= 0 && set_timer(timer, deadline_ms) &&
                    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0;
    pid_t pid = is_ready ? fork() : -1;
    if (pid == 0)
        run(ends[0], timer);
    int error = errno;
    close(timer);
    close(ends[0]);
    if (pid > 0)
        *watchdog = (os_Watchdog){pid, ends[1]};
    else
        close(ends[1]);
    errno = error;
    return pid > 0;
}

static bool send_order(const os_Watchdog *watchdog, Order order)
{
    assert(watchdog->pid);
    return send(watchdog->socket, &order, sizeof order, MSG_DONTWAIT | MSG_NOSIGNAL) ==
           sizeof order;
}

bool os_watchdog_attach(const os_Watchdog *watchdog)
{
    return send_order(watchdog, (Order){(uint64_t)getpgrp(), 0});
}

bool os_watchdog_extend(const os_Watchdog *watchdog, uint64_t deadline_ms)
{
    return send_order(watchdog, (Order){0, deadline_ms});
}

void os_watchdog_stop(os_Watchdog *watchdog)
{
    if (!watchdog->pid)
        return;
    kill(watchdog->pid, SIGKILL);
    waitpid(watchdog->pid, NULL, 0);
    close(watchdog->socket);
    *watchdog = (os_Watchdog){0, 0};
}
