/* The listening sockets of the HTTP server. */
#include "enr/base/common/address.h"
#include "enr/client/http.h"
#include "enr/platform/http/server_internal.h"
#include "enr/base/os/sockets.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PROBE_TIMEOUT_S = 1, ACCEPTS_AT_ONCE = 10 };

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
       does not let a second process listen on the same address. */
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

/* ---- accepting ---- */

/* libmicrohttpd can have only one listening socket, and cannot change it. */
struct http_Listener {
    uv_poll_t poll;
    http_Server *server;
    int fd;
};

static void on_incoming(uv_poll_t *poll, int status, int events);

void http_set_accepting(http_Server *server, bool is_on)
{
    if (server->is_paused == !is_on)
        return;
    server->is_paused = !is_on;
    for (size_t i = 0; i < HTTP_MAX_LISTENERS; i++)
        if (server->listeners[i])
            uv_poll_start(&server->listeners[i]->poll, is_on ? UV_READABLE : 0, on_incoming);
}

/* Without a free slot or descriptor, a connection waits in the backlog. */
static void on_incoming(uv_poll_t *poll, int status, int events)
{
    const http_Listener *listener = poll->data;
    http_Server *server = listener->server;
    (void)status, (void)events;
    for (unsigned i = 0; i < ACCEPTS_AT_ONCE; i++) {
        struct sockaddr_storage peer;
        socklen_t len = sizeof peer;
        bool has_room = server->connection_count < server->options.max_connections;
        int fd = has_room ? os_accept(listener->fd) : -1;
        if (fd < 0) {
            http_set_accepting(server, has_room && (errno == EAGAIN || errno == ECONNABORTED));
            break;
        }
        if (getpeername(fd, (struct sockaddr *)&peer, &len) != 0)
            close(fd);
        else if (!server->https || (fd = http_relay_start(server, fd)) >= 0)
            MHD_add_connection(server->daemon, fd, (struct sockaddr *)&peer, len);
    }
    http_run(server);
}

static void on_closed(uv_handle_t *poll)
{
    free(poll->data);
}

static void set_listener(http_Server *server, unsigned slot, int fd)
{
    assert(slot < HTTP_MAX_LISTENERS);
    http_Listener *listener = server->listeners[slot];
    if (listener) {
        uv_close((uv_handle_t *)&listener->poll, on_closed);
        close(listener->fd);
    }
    listener = server->listeners[slot] = fd < 0 ? NULL : node_alloc(1, sizeof *listener);
    if (!listener)
        return;
    *listener = (http_Listener){.server = server, .fd = fd};
    uv_poll_init(server->loop, &listener->poll, fd);
    listener->poll.data = listener;
    uv_poll_start(&listener->poll, server->is_paused ? 0 : UV_READABLE, on_incoming);
}

bool http_listen(http_Server *server, unsigned slot, const struct sockaddr_in6 *address)
{
    set_listener(server, slot, -1);
    int fd = address->sin6_family ? listen_tcp(address) : -1;
    if (fd >= 0)
        set_listener(server, slot, fd);
    return fd >= 0 || !address->sin6_family;
}

bool http_listen_first(http_Server *server)
{
    if (!server->options.socket_directory)
        return http_listen(server, 0, &server->options.address);
    int fd = listen_unix(server->options.socket_directory);
    if (fd >= 0)
        set_listener(server, 0, fd);
    return fd >= 0;
}

uint16_t http_port(const http_Server *server)
{
    struct sockaddr_storage address;
    socklen_t len = sizeof address;
    assert(server->listeners[0] && !server->options.socket_directory);
    return getsockname(server->listeners[0]->fd, (struct sockaddr *)&address, &len) == 0
               ? ntohs(node_address_of((struct sockaddr *)&address).sin6_port)
               : 0;
}

void http_stop_accepting(http_Server *server)
{
    for (unsigned slot = 0; slot < HTTP_MAX_LISTENERS; slot++)
        set_listener(server, slot, -1);
}
