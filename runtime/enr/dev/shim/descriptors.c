/* Waiting for descriptors. Pipes and Unix sockets pass data at once, so the real ones will do. */
#include "enr/dev/shim/shim.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>

typedef struct Poll {
    struct pollfd *fds;
    nfds_t count;
    int result;
} Poll;

/* A timer is a file, which the real poll reports as always ready. */
static bool has_events(void *data)
{
    Poll *set = data;
    set->result = REAL(poll)(set->fds, set->count, 0);
    for (struct pollfd *at = set->fds; set->result > 0 && at < set->fds + set->count; at++) {
        uint64_t deadline = at->revents ? shim_timer_deadline(at->fd) : 0;
        if (deadline <= shim_world->now)
            continue;
        at->revents = 0;
        set->result--;
        if (deadline < shim_task->deadline)
            shim_task->deadline = deadline;
    }
    return set->result != 0;
}

REPLACE(int, poll, struct pollfd *fds, nfds_t count, int timeout_ms)
{
    Poll set = {fds, count, 0};
    if (!shim_task)
        return REAL(poll)(fds, count, timeout_ms);
    shim_wait(count ? KERNEL_POLL : KERNEL_SLEEP, shim_after_ms(timeout_ms), has_events, &set);
    return set.result;
}

REPLACE(int, __poll_chk, struct pollfd *fds, nfds_t count, int timeout_ms, size_t size)
{
    (void)size;
    return shim_poll(fds, count, timeout_ms);
}

/* It would wait in real time, without any sign. */
REPLACE(int, select, void)
{
    fputs("the simulated kernel does not support select\n", stderr);
    abort();
}

typedef struct Epoll {
    int fd, capacity, result;
    struct epoll_event *events;
} Epoll;

static bool has_epoll_events(void *data)
{
    Epoll *set = data;
    return (set->result = REAL(epoll_wait)(set->fd, set->events, set->capacity, 0)) != 0;
}

REPLACE(int, epoll_wait, int fd, struct epoll_event *events, int capacity, int timeout_ms)
{
    Epoll set = {fd, capacity, 0, events};
    if (!shim_task)
        return REAL(epoll_wait)(fd, events, capacity, timeout_ms);
    shim_task->has_event_loop = true;
    shim_wait(KERNEL_POLL, shim_after_ms(timeout_ms), has_epoll_events, &set);
    return set.result;
}

/* libuv passes a mask only for profilers. */
REPLACE(int, epoll_pwait, int fd, struct epoll_event *events, int capacity, int timeout_ms,
        const sigset_t *mask)
{
    (void)mask;
    return shim_epoll_wait(fd, events, capacity, timeout_ms);
}

static bool may_block(int fd, int flags)
{
    return shim_task && !(flags & MSG_DONTWAIT) && !(fcntl(fd, F_GETFL) & O_NONBLOCK);
}

bool shim_await_descriptor(int fd, short event, int flags)
{
    Poll set = {&(struct pollfd){fd, event, 0}, 1, 0};
    struct timeval limit = {0};
    if (!may_block(fd, flags) || has_events(&set))
        return true;
    getsockopt(fd, SOL_SOCKET, event == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &limit,
               &(socklen_t){sizeof limit});
    const struct timespec timeout = {limit.tv_sec, limit.tv_usec * 1000};
    bool is_ready = shim_wait(
        KERNEL_POLL, shim_after(limit.tv_sec || limit.tv_usec ? &timeout : NULL), has_events, &set);
    errno = EAGAIN;
    return is_ready;
}

/* A descriptor that is ready has room for at least PIPE_BUF bytes. */
ssize_t shim_send_stream(int fd, const char *data, size_t len, bool is_socket, int flags)
{
    size_t sent = 0, max = may_block(fd, flags) ? PIPE_BUF : len;
    do {
        size_t part = len - sent < max ? len - sent : max;
        ssize_t result = !shim_await_descriptor(fd, POLLOUT, flags) ? -1
                         : is_socket ? REAL(send)(fd, data + sent, part, flags)
                                     : REAL(write)(fd, data + sent, part);
        if (result < 0)
            return sent ? (ssize_t)sent : -1;
        sent += (size_t)result;
    } while (sent < len && max < len);
    return (ssize_t)sent;
}

REPLACE(ssize_t, read, int fd, void *buffer, size_t size)
{
    return shim_await_descriptor(fd, POLLIN, 0) ? REAL(read)(fd, buffer, size) : -1;
}

REPLACE(ssize_t, __read_chk, int fd, void *buffer, size_t size, size_t capacity)
{
    (void)capacity;
    return shim_read(fd, buffer, size);
}

REPLACE(ssize_t, write, int fd, const void *data, size_t len)
{
    struct stat info;
    if (!shim_task || fstat(fd, &info) != 0)
        return REAL(write)(fd, data, len);
    return S_ISREG(info.st_mode) ? shim_write_file(fd, data, len, -1)
                                 : shim_send_stream(fd, data, len, false, 0);
}
