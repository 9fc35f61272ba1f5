/* Descriptors on the event loop, and TCP sockets on the loopback interface. */
#include "enr/workloads/inference/inner.h"

#include "enr/base/os/sockets.h"

#include <netinet/in.h>
#include <sys/socket.h>

enum { BACKLOG = 8 };

Watch *watch_new(uv_loop_t *loop, int fd, void (*on_ready)(void *), void *user)
{
    Watch *watch = node_alloc(1, sizeof *watch);
    *watch = (Watch){.fd = fd, .on_ready = on_ready, .user = user};
    if (uv_poll_init(loop, &watch->poll, fd) != 0)
        abort(); /* only out of memory, which is fatal as in node_alloc */
    watch->poll.data = watch;
    watch_set(watch, UV_READABLE);
    return watch;
}

/* The next read or write reports any error. */
static void on_poll(uv_poll_t *poll, int status, int events)
{
    Watch *watch = poll->data;
    (void)status, (void)events;
    watch->on_ready(watch->user);
}

void watch_set(Watch *watch, int events)
{
    if (events)
        uv_poll_start(&watch->poll, events, on_poll);
    else
        uv_poll_stop(&watch->poll);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void watch_free(Watch *watch)
{
    if (!watch)
        return;
    uv_close((uv_handle_t *)&watch->poll, on_closed);
    close(watch->fd);
}

static struct sockaddr_in loopback(uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static int keep_if(bool is_good, int fd)
{
    int error = errno;
    if (!is_good && fd >= 0)
        close(fd);
    errno = error;
    return is_good ? fd : -1;
}

int loopback_listen(uint16_t *port)
{
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    int fd = os_nonblocking_socket(AF_INET, SOCK_STREAM);
    bool is_good = fd >= 0 && bind(fd, (struct sockaddr *)&address, size) == 0 &&
                   listen(fd, BACKLOG) == 0 &&
                   getsockname(fd, (struct sockaddr *)&address, &size) == 0;
    *port = ntohs(address.sin_port);
    return keep_if(is_good, fd);
}

int loopback_connect(uint16_t port)
{
    struct sockaddr_in address = loopback(port);
    int fd = os_nonblocking_socket(AF_INET, SOCK_STREAM);
    return keep_if(fd >= 0 && (connect(fd, (struct sockaddr *)&address, sizeof address) == 0 ||
                               errno == EINPROGRESS),
                   fd);
}

uint16_t loopback_free_port(void)
{
    uint16_t port;
    int fd = loopback_listen(&port);
    if (fd >= 0)
        close(fd);
    return port;
}

/* On the loopback interface, the handshake has normally ended when connect returns. */
bool loopback_is_listening(uint16_t port)
{
    struct sockaddr_in address;
    int fd = loopback_connect(port);
    if (fd < 0)
        return false;
    bool is_connected =
        getpeername(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0;
    close(fd);
    return is_connected;
}
