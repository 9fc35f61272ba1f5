/* Sockets and files, with the calls that only Linux has. */
#include "enr/base/os/files.h"
#include "enr/base/os/sockets.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

int os_socket(int family, int type, int protocol)
{
    return socket(family, type | SOCK_CLOEXEC, protocol);
}

int os_nonblocking_socket(int family, int type)
{
    return os_socket(family, type | SOCK_NONBLOCK, 0);
}

int os_accept(int listener)
{
    return accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
}

bool os_socket_pair(int ends[2])
{
    return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0;
}

bool os_pipe(int ends[2])
{
    return pipe2(ends, O_CLOEXEC) == 0;
}

bool os_has_peer_closed(int fd)
{
    return poll(&(struct pollfd){.fd = fd, .events = POLLRDHUP}, 1, 0) > 0;
}

bool os_preallocate(int fd, uint64_t size)
{
    return fallocate(fd, 0, 0, (off_t)size) == 0 || errno == EOPNOTSUPP;
}

void os_start_writeback(int fd, uint64_t offset, size_t len)
{
    sync_file_range(fd, (off_t)offset, (off_t)len, SYNC_FILE_RANGE_WRITE);
}

size_t os_copy_range(int from, int to, uint64_t offset, size_t len)
{
    off_t in = (off_t)offset, out = in;
    ssize_t copied = copy_file_range(from, &in, to, &out, len, 0);
    return copied > 0 ? (size_t)copied : 0;
}

int os_anonymous_file(void)
{
    return memfd_create("enr", MFD_CLOEXEC);
}
