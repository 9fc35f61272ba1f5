#include "enr/base/os/watchdog.h"

#include "enr/base/os/clock.h"
#include "enr/base/os/process.h"
#include "enr/base/os/sockets.h"
#include "enr/base/os/system.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>

/* Sets either the process group or the deadline. The other field is 0. */
typedef struct Order {
    uint64_t group, deadline_ms;
} Order;

enum { SOCKET_FD }; /* the only descriptor of the watchdog's process */

/* Runs in a fork of a process with threads, so it makes only async-signal-safe calls. It outlives
   its deadline, because the child may attach after that. */
static void watch(uint64_t deadline_ms)
{
    pid_t group = 0;
    bool has_expired = false, is_orphan = false;
    while (!is_orphan) {
        Order order = {0, 0};
        bool is_readable = os_wait_readable(SOCKET_FD, has_expired ? OS_NO_DEADLINE : deadline_ms);
        has_expired |= os_uptime_ms() >= deadline_ms;
        is_orphan =
            is_readable && recv(SOCKET_FD, &order, sizeof order, MSG_WAITALL) != sizeof order;
        if (order.group)
            group = (pid_t)order.group;
        if (order.deadline_ms)
            deadline_ms = order.deadline_ms;
        if (group && (has_expired || is_orphan)) {
            kill(-group, SIGKILL);
            group = 0;
        }
    }
}

static _Noreturn void run(int socket, uint64_t deadline_ms)
{
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid(); /* Ctrl-Z stops the node's whole process group */
    os_name_process("enr-watchdog");
    if (dup2(socket, SOCKET_FD) >= 0) {
        /* It must not keep the node's sockets and its lock open after the node has died. */
        os_close_from(SOCKET_FD + 1);
        watch(deadline_ms);
    }
    _exit(0);
}

bool os_watchdog_start(os_Watchdog *watchdog, uint64_t deadline_ms)
{
    assert(!watchdog->pid && deadline_ms);
    int ends[2] = {-1, -1};
    pid_t pid = os_socket_pair(ends) ? fork() : -1;
    if (pid == 0)
        run(ends[0], deadline_ms);
    int error = errno;
    close(ends[0]);
    fcntl(ends[1], F_SETFL, O_NONBLOCK); /* macOS ignores MSG_DONTWAIT in send */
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
    return send(watchdog->socket, &order, sizeof order, MSG_NOSIGNAL) == sizeof order;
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
