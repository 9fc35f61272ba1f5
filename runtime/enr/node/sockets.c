#include "enr/node/sockets.h"

#include "enr/node/links.h"

#include <unistd.h>

enum { BACKLOG = 128 };

static bool kernel_has_ipv6(void)
{
    int fd = socket(AF_INET6, SOCK_DGRAM, 0);
    return fd >= 0 && close(fd) == 0;
}

static struct sockaddr_storage bind_address(struct sockaddr_in6 address)
{
    static const struct in6_addr any_ipv4 = {.s6_addr = {[10] = 0xff, [11] = 0xff}};
    struct sockaddr_storage result;
    if (node_is_wildcard(&address))
        address.sin6_addr = kernel_has_ipv6() ? in6addr_any : any_ipv4;
    node_socket_address(&address, &result);
    return result;
}

static const char *remedy(int code)
{
    switch (code) {
    case UV_EADDRINUSE: return " Stop the other program, or change gossip.listen_address.";
    case UV_EADDRNOTAVAIL:
    case UV_EAFNOSUPPORT:
        return " Set the host of gossip.listen_address to 0.0.0.0, and put the address of a "
               "router that forwards the port in gossip.advertise_addresses.";
    default: return "";
    }
}

static void on_listener_closed(uv_handle_t *handle)
{
    ((node_Node *)handle->data)->tcp_is_closed = true;
}

/* After an error, the socket is closed because libuv 1.44 would retry accept() without returning to
   the event loop. A node without free descriptors could then never release one. */
static void on_connection(uv_stream_t *server, int status)
{
    node_Node *node = server->data;
    if (status == 0) {
        node_stream_accept(node_links_listener(node->links), server);
        return;
    }
    uv_close((uv_handle_t *)server, on_listener_closed);
    node_log_event(node, LOG_LEVEL_ERROR, "net.accept_failed",
                   "Cannot accept a connection: %s. The node tries to listen again every second.%s",
                   uv_strerror(status),
                   status == UV_EMFILE ? " Raise its limit on open files (ulimit -n)." : "");
}

/* Listens on the address of the UDP socket. Returns 0 or a libuv error code. */
static int listen_on_tcp(node_Node *node)
{
    struct sockaddr_storage address;
    int size = sizeof address;
    uv_tcp_init(&node->loop, &node->tcp);
    node->tcp.data = node;
    int code = uv_udp_getsockname(&node->udp, (struct sockaddr *)&address, &size);
    if (!code)
        code = uv_tcp_bind(&node->tcp, (const struct sockaddr *)&address, 0);
    return code ? code : uv_listen((uv_stream_t *)&node->tcp, BACKLOG, on_connection);
}

void node_resume_listening(node_Node *node)
{
    if (!node->tcp_is_closed)
        return;
    node->tcp_is_closed = false;
    if (listen_on_tcp(node) < 0)
        uv_close((uv_handle_t *)&node->tcp, on_listener_closed);
}

bool node_open_sockets(node_Node *node)
{
    char text[NODE_ADDRESS_BYTES];
    struct sockaddr_storage storage = bind_address(node->config.address);
    const struct sockaddr *address = (const struct sockaddr *)&storage;
    uv_udp_init(&node->loop, &node->udp);
    node->udp.data = node;
    node->udp_is_ipv6 = storage.ss_family == AF_INET6;
    int code = uv_udp_bind(&node->udp, address, 0);
    if (!code)
        code = node_receive(node);
    if (!code)
        code = listen_on_tcp(node);
    if (!code)
        return true;
    node_show_address(&node->config.address, text, sizeof text);
    node_log_event(node, LOG_LEVEL_ERROR, "node.start_failed", "Cannot listen on %s: %s.%s", text,
                   uv_strerror(code), remedy(code));
    return false;
}

int node_send_udp(node_Node *node, const struct sockaddr_in6 *to, const void *data, size_t len)
{
    struct sockaddr_storage unmapped;
    node_socket_address(to, &unmapped);
    uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)data, (unsigned)len);
    int sent = uv_udp_try_send(&node->udp, &buffer, 1,
                               node->udp_is_ipv6 ? (const struct sockaddr *)to
                                                 : (const struct sockaddr *)&unmapped);
    return sent < 0 ? sent : 0;
}
