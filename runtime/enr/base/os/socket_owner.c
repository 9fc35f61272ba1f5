#include "enr/base/os/socket_owner.h"

#include "enr/base/os/system.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/socket.h>

static os_TcpEnd ipv4_end(struct in_addr address, uint16_t port)
{
    os_TcpEnd end = {.address.s6_addr = {[10] = 0xff, 0xff}, .port = port};
    memcpy(end.address.s6_addr + 12, &address, sizeof address);
    return end;
}

/* The port is 0 if the address is invalid. */
static os_TcpEnd parse_end(const char *ip, uint16_t port)
{
    struct in_addr v4;
    os_TcpEnd end = {.port = port};
    if (inet_pton(AF_INET, ip, &v4) == 1)
        return ipv4_end(v4, port);
    return inet_pton(AF_INET6, ip, &end.address) == 1 ? end : (os_TcpEnd){.port = 0};
}

/* The port is 0 unless `fd` is a TCP connection. */
static os_TcpEnd end_of(int fd, bool is_own)
{
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } name;
    socklen_t size = sizeof name;
    if ((is_own ? getsockname(fd, &name.any, &size) : getpeername(fd, &name.any, &size)) != 0)
        return (os_TcpEnd){.port = 0};
    return name.any.sa_family == AF_INET ? ipv4_end(name.v4.sin_addr, ntohs(name.v4.sin_port))
           : name.any.sa_family == AF_INET6
               ? (os_TcpEnd){name.v6.sin6_addr, ntohs(name.v6.sin6_port)}
               : (os_TcpEnd){.port = 0};
}

bool os_client_user(int fd, uid_t *user)
{
    os_TcpEnd own = end_of(fd, true), client = end_of(fd, false);
    return own.port && client.port && os_find_tcp_socket(client, own, user);
}

/* A connection that the server has yet to accept belongs to its listening socket. */
bool os_server_user(const char *own_ip, uint16_t own_port, const char *server_ip,
                    uint16_t server_port, uid_t *user)
{
    os_TcpEnd own = parse_end(own_ip, own_port), server = parse_end(server_ip, server_port);
    return own.port && server.port &&
           (os_find_tcp_socket(server, own, user) ||
            os_find_tcp_socket(server, (os_TcpEnd){own.address, 0}, user));
}
