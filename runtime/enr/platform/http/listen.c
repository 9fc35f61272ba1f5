/* The listening sockets of the HTTP server. */
#include "enr/client/http.h"
#include "enr/platform/http/server_internal.h"
#include "enr/base/os/sockets.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PROBE_TIMEOUT_S = 1 };

/* Returns `fd`, which may be -1, once it is listening. On failure, closes it and returns -1. */
static int bind_and_listen(int fd, const void *address, socklen_t len)
{
    if (fd < 0 || (bind(fd, address, len) == 0 && listen(fd, SOMAXCONN) == 0))
        return fd;
    int error = errno;
    close(fd);
    errno = error;
    return -1;
}

/* An IPv4-mapped address gets an IPv4 socket, which also works on kernels without IPv6. */
static int listen_tcp(const struct sockaddr_in6 *address)
{
    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = address->sin6_port};
    bool is_v4 = IN6_IS_ADDR_V4MAPPED(&address->sin6_addr);
    int fd = os_nonblocking_socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM);
    if (fd < 0)
        return -1;
    /* SO_REUSEADDR allows a restart while old connections are in TIME_WAIT. Unlike SO_REUSEPORT, it
       does not let a second process listen on the port. */
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (!is_v4) {
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){0}, sizeof(int));
        return bind_and_listen(fd, address, sizeof *address);
    }
    memcpy(&v4.sin_addr, address->sin6_addr.s6_addr + 12, sizeof v4.sin_addr);
    return bind_and_listen(fd, &v4, sizeof v4);
}

void http_unlink_socket(const char *directory)
{
    client_Address address;
    if (client_address_open(&address, directory))
        unlink(address.socket.sun_path);
    client_address_close(&address);
}

static int listen_unix(const char *directory)
{
    client_Address address;
    int probe = client_connect(directory, PROBE_TIMEOUT_S);
    if (probe >= 0 || errno == EAGAIN) {
        if (probe >= 0)
            close(probe);
        errno = EADDRINUSE;
        return -1;
    }
    http_unlink_socket(directory); /* a process that crashed leaves its socket behind */
    if (!client_address_open(&address, directory))
        return -1;
    int fd = os_nonblocking_socket(AF_UNIX, SOCK_STREAM);
    /* Linux creates the file with the mode of the unbound socket, so it is private from the start.
     */
    if (fd >= 0)
        fchmod(fd, 0600);
    fd = bind_and_listen(fd, &address.socket, sizeof address.socket);
    if (fd >= 0)
        chmod(address.socket.sun_path, 0600); /* for kernels that ignore fchmod on a socket */
    client_address_close(&address);
    return fd;
}

int http_listen(const http_Options *options)
{
    return options->socket_directory ? listen_unix(options->socket_directory)
                                     : listen_tcp(&options->address);
}
