/* Sockets and files, with POSIX alone. */
#include "enr/base/os/files.h"
#include "enr/base/os/sockets.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <unistd.h>

/* Another thread may fork before the flag is set. os_spawn closes all descriptors anyway. */
static int with_flags(int fd, bool is_nonblocking)
{
    if (fd >= 0)
        fcntl(fd, F_SETFD, FD_CLOEXEC);
    if (fd >= 0 && is_nonblocking)
        fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
    return fd;
}

int os_socket(int family, int type, int protocol)
{
    return with_flags(socket(family, type, protocol), false);
}

int os_nonblocking_socket(int family, int type)
{
    return with_flags(socket(family, type, 0), true);
}

int os_accept(int listener)
{
    return with_flags(accept(listener, NULL, NULL), true);
}

bool os_socket_pair(int ends[2])
{
    return socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 && with_flags(ends[0], false) >= 0 &&
           with_flags(ends[1], false) >= 0;
}

bool os_pipe(int ends[2])
{
    return pipe(ends) == 0 && with_flags(ends[0], false) >= 0 && with_flags(ends[1], false) >= 0;
}

bool os_has_peer_closed(int fd)
{
    ssize_t len = recv(fd, &(char){0}, 1, MSG_PEEK | MSG_DONTWAIT);
    return len == 0 || (len < 0 && errno != EAGAIN && errno != EINTR);
}

/* Reserves nothing, but reports at once that the file will not fit. */
bool os_preallocate(int fd, uint64_t size)
{
    struct stat file;
    struct statvfs disk;
    if (fstat(fd, &file) != 0 || fstatvfs(fd, &disk) != 0)
        return false;
    errno = ENOSPC;
    return (uint64_t)file.st_blocks * 512 + (uint64_t)disk.f_bavail * disk.f_frsize >= size &&
           ((uint64_t)file.st_size >= size || ftruncate(fd, (off_t)size) == 0);
}

void os_start_writeback(int fd, uint64_t offset, size_t len)
{
    (void)fd, (void)offset, (void)len;
}

size_t os_copy_range(int from, int to, uint64_t offset, size_t len)
{
    (void)from, (void)to, (void)offset, (void)len;
    return 0;
}

int os_anonymous_file(void)
{
    FILE *file = tmpfile();
    int fd = file ? fcntl(fileno(file), F_DUPFD_CLOEXEC, 0) : -1;
    if (file)
        fclose(file);
    return fd;
}
