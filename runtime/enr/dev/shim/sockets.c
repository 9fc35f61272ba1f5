/* IPv4 sockets, which are Unix sockets with a kernel_Name. The names say all there is to know about
   a socket, so the shim needs no table of descriptors. A machine has no IPv6 and no DNS. */
#include "enr/dev/shim/shim.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <sys/un.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <poll.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>

enum { FIRST_EPHEMERAL_PORT = 32768, EPHEMERAL_PORTS = 28232 };

/* ---- names ---- */

static bool is_internet(const struct sockaddr *address)
{
    return shim_task && address && address->sa_family == AF_INET;
}

static kernel_Endpoint endpoint_of(const struct sockaddr *address)
{
    struct sockaddr_in in;
    memcpy(&in, address, sizeof in);
    return (kernel_Endpoint){ntohl(in.sin_addr.s_addr), ntohs(in.sin_port)};
}

static bool is_loopback(uint32_t ip)
{
    return ip >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

static uint32_t own_ip(void)
{
    return shim_world->machines[shim_task->network].ip;
}

static uint32_t source_for(kernel_Endpoint destination)
{
    return is_loopback(destination.ip) ? INADDR_LOOPBACK : own_ip();
}

/* An address of any family, as the real functions return it. */
typedef struct Address {
    union {
        struct sockaddr any;
        struct sockaddr_storage storage;
        kernel_Name name;
    };
    socklen_t len;
} Address;

static bool is_name(const Address *address)
{
    const kernel_Name sample =
        kernel_name(shim_world, 0, (kernel_Endpoint){0}, (kernel_Endpoint){0});
    return address->len == sizeof sample &&
           !memcmp(&address->name, &sample, offsetof(kernel_Name, machine));
}

static Address own_address(int fd)
{
    Address address = {.len = sizeof address.storage};
    return REAL(getsockname)(fd, &address.any, &address.len) == 0 ? address : (Address){0};
}

static Address peer_address(int fd)
{
    Address address = {.len = sizeof address.storage};
    return REAL(getpeername)(fd, &address.any, &address.len) == 0 ? address : (Address){0};
}

/* Stores a result for the caller. If `address` is a name, the result is one of its endpoints. */
static void store(Address address, bool is_remote, struct sockaddr *to, socklen_t *len)
{
    if (shim_task && is_name(&address)) {
        kernel_Endpoint endpoint = is_remote ? address.name.remote : address.name.local;
        const struct sockaddr_in in = {.sin_family = AF_INET,
                                       .sin_port = htons((uint16_t)endpoint.port),
                                       .sin_addr = {htonl(endpoint.ip)}};
        memcpy(&address.storage, &in, address.len = sizeof in);
    }
    if (to) {
        memcpy(to, &address.storage, address.len < *len ? address.len : *len);
        *len = address.len;
    }
}

static bool is_active_end(const Address *address)
{
    return is_name(address) && address->name.remote.port;
}

REPLACE(int, getsockname, int fd, struct sockaddr *address, socklen_t *len)
{
    Address own = own_address(fd);
    if (!shim_task || !is_name(&own))
        return REAL(getsockname)(fd, address, len);
    Address peer = peer_address(fd);
    store(is_active_end(&peer) ? peer : own, is_active_end(&peer), address, len);
    return 0;
}

REPLACE(int, getpeername, int fd, struct sockaddr *address, socklen_t *len)
{
    Address own = own_address(fd), peer = peer_address(fd);
    if (!shim_task || !is_name(&peer))
        return REAL(getpeername)(fd, address, len);
    store(is_active_end(&own) ? own : peer, is_active_end(&own), address, len);
    return 0;
}

/* ---- opening ---- */

/* All guests have one user. The socket is connected to itself, and the response is already queued.
 */
static int open_sock_diag(int type)
{
    const struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } response = {{.nlmsg_type = SOCK_DIAG_BY_FAMILY}, {.idiag_uid = geteuid(), .idiag_inode = 1}};
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    struct sockaddr *address = (struct sockaddr *)&name;
    socklen_t len = sizeof name;
    int fd = REAL(socket)(AF_UNIX, type, 0);
    if (fd >= 0 && !syscall(SYS_bind, fd, address, sizeof name.sun_family) &&
        !syscall(SYS_getsockname, fd, address, &len) && !syscall(SYS_connect, fd, address, len))
        syscall(SYS_write, fd, &response, sizeof response);
    return fd;
}

REPLACE(int, socket, int family, int type, int protocol)
{
    if (shim_task && family == AF_NETLINK && protocol == NETLINK_SOCK_DIAG)
        return open_sock_diag(type);
    if (!shim_task || family == AF_UNIX)
        return REAL(socket)(family, type, protocol);
    return family == AF_INET ? REAL(socket)(AF_UNIX, type, 0) : shim_fail(EAFNOSUPPORT);
}

REPLACE(int, setsockopt, int fd, int level, int name, const void *value, socklen_t len)
{
    return shim_task && level != SOL_SOCKET ? 0 : REAL(setsockopt)(fd, level, name, value, len);
}

static int bind_name(int fd, kernel_Endpoint local, kernel_Endpoint remote)
{
    kernel_Machine *machine = &shim_world->machines[shim_task->network];
    for (bool is_ephemeral = !local.port;;) {
        if (is_ephemeral)
            local.port = FIRST_EPHEMERAL_PORT + machine->ports++ % EPHEMERAL_PORTS;
        const kernel_Name name = kernel_name(shim_world, shim_task->network, local, remote);
        int result = REAL(bind)(fd, (const struct sockaddr *)&name, sizeof name);
        if (!result || !is_ephemeral || errno != EADDRINUSE)
            return result;
    }
}

REPLACE(int, bind, int fd, const struct sockaddr *address, socklen_t len)
{
    if (!is_internet(address))
        return REAL(bind)(fd, address, len);
    kernel_Endpoint local = endpoint_of(address);
    if (local.ip != INADDR_ANY && !is_loopback(local.ip) && local.ip != own_ip())
        return shim_fail(EADDRNOTAVAIL);
    return bind_name(fd, local, (kernel_Endpoint){0});
}

/* The name of an active end includes its peer, so a bound socket is replaced by a new one. Returns
   the endpoint that it had, or zeros. */
static kernel_Endpoint unbind(int fd, int type)
{
    Address own = own_address(fd);
    if (!is_name(&own))
        return (kernel_Endpoint){0};
    int other = REAL(socket)(AF_UNIX, type, 0);
    fcntl(other, F_SETFL, fcntl(fd, F_GETFL));
    dup3(other, fd, fcntl(fd, F_GETFD) & FD_CLOEXEC ? O_CLOEXEC : 0);
    close(other);
    return own.name.local;
}

/* Waits for up to a second while the listener's backlog is full. */
static int connect_waiting(int fd, const struct sockaddr *address, socklen_t len)
{
    int flags = fcntl(fd, F_GETFL), result, waited_ms = 0;
    fcntl(fd, F_SETFL, flags | O_NONBLOCK);
    while ((result = REAL(connect)(fd, address, len)) != 0 && errno == EAGAIN && waited_ms++ < 1000)
        shim_wait(KERNEL_SLEEP, shim_after_ms(1), NULL, NULL);
    fcntl(fd, F_SETFL, flags);
    return result;
}

static int connect_name(int fd, uint32_t machine, kernel_Endpoint endpoint)
{
    const kernel_Name name = kernel_name(shim_world, machine, endpoint, (kernel_Endpoint){0});
    return connect_waiting(fd, (const struct sockaddr *)&name, sizeof name);
}

/* A connection to another machine opens at once. If it is refused, it closes later. */
REPLACE(int, connect, int fd, const struct sockaddr *address, socklen_t len)
{
    int type = 0;
    if (!is_internet(address))
        return shim_task && !(fcntl(fd, F_GETFL) & O_NONBLOCK) ? connect_waiting(fd, address, len)
                                                               : REAL(connect)(fd, address, len);
    kernel_Endpoint remote = endpoint_of(address);
    getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
    kernel_Endpoint local = unbind(fd, type);
    local.ip = local.ip == INADDR_ANY ? source_for(remote) : local.ip;
    if (bind_name(fd, local, remote) != 0)
        return -1;
    if (type == SOCK_DGRAM)
        return 0;
    if (!is_loopback(remote.ip) && remote.ip != own_ip())
        return connect_name(fd, KERNEL_ROUTER, (kernel_Endpoint){0});
    return connect_name(fd, shim_task->network, remote) == 0
               ? 0
               : connect_name(fd, shim_task->network, (kernel_Endpoint){INADDR_ANY, remote.port});
}

REPLACE(int, accept4, int listener, struct sockaddr *address, socklen_t *len, int flags)
{
    Address peer = {.len = sizeof peer.storage};
    int fd = shim_await_descriptor(listener, POLLIN, 0)
                 ? REAL(accept4)(listener, &peer.any, &peer.len, flags)
                 : -1;
    if (fd >= 0)
        store(peer, false, address, len);
    return fd;
}

REPLACE(int, accept, int listener, struct sockaddr *address, socklen_t *len)
{
    return shim_accept4(listener, address, len, 0);
}

/* ---- data ---- */

static ssize_t send_datagram(int fd, const struct msghdr *message)
{
    kernel_Datagram *datagram = &shim_world->datagram;
    kernel_Endpoint remote = endpoint_of(message->msg_name);
    size_t len = 0;
    if (datagram->is_pending)
        shim_request(KERNEL_SEND);
    for (size_t i = 0; i < message->msg_iovlen; len += message->msg_iov[i++].iov_len) {
        if (message->msg_iov[i].iov_len > sizeof datagram->data - len)
            return shim_fail(EMSGSIZE);
        memcpy(datagram->data + len, message->msg_iov[i].iov_base, message->msg_iov[i].iov_len);
    }
    Address own = own_address(fd);
    if (!is_name(&own) && bind_name(fd, (kernel_Endpoint){0}, (kernel_Endpoint){0}) == 0)
        own = own_address(fd);
    datagram->len = len;
    datagram->name = own.name;
    if (own.name.local.ip == INADDR_ANY)
        datagram->name.local.ip = source_for(remote);
    datagram->name.remote = remote;
    datagram->is_pending = true;
    return (ssize_t)len;
}

REPLACE(ssize_t, sendmsg, int fd, const struct msghdr *message, int flags)
{
    if (is_internet(message->msg_name))
        return send_datagram(fd, message);
    return shim_await_descriptor(fd, POLLOUT, flags) ? REAL(sendmsg)(fd, message, flags) : -1;
}

REPLACE(ssize_t, sendto, int fd, void *data, size_t len, int flags, struct sockaddr *address,
        socklen_t address_len)
{
    const struct msghdr message = {.msg_name = address,
                                   .msg_namelen = address_len,
                                   .msg_iov = &(struct iovec){data, len},
                                   .msg_iovlen = 1};
    return shim_sendmsg(fd, &message, flags);
}

REPLACE(ssize_t, send, int fd, const void *data, size_t len, int flags)
{
    return shim_send_stream(fd, data, len, true, flags);
}

REPLACE(ssize_t, recvmsg, int fd, struct msghdr *message, int flags)
{
    Address from = {.len = 0};
    struct msghdr real = *message;
    real.msg_name = &from.storage;
    real.msg_namelen = sizeof from.storage;
    ssize_t len = shim_await_descriptor(fd, POLLIN, flags) ? REAL(recvmsg)(fd, &real, flags) : -1;
    if (len < 0)
        return -1;
    from.len = real.msg_namelen;
    store(from, false, message->msg_name, &message->msg_namelen);
    message->msg_flags = real.msg_flags;
    message->msg_controllen = real.msg_controllen;
    return len;
}

REPLACE(ssize_t, recvfrom, int fd, void *buffer, size_t size, int flags, struct sockaddr *address,
        socklen_t *address_len)
{
    struct msghdr message = {.msg_name = address,
                             .msg_namelen = address ? *address_len : 0,
                             .msg_iov = &(struct iovec){buffer, size},
                             .msg_iovlen = 1};
    ssize_t len = shim_recvmsg(fd, &message, flags);
    if (address)
        *address_len = message.msg_namelen;
    return len;
}

REPLACE(ssize_t, recv, int fd, void *buffer, size_t size, int flags)
{
    return shim_await_descriptor(fd, POLLIN, flags) ? REAL(recv)(fd, buffer, size, flags) : -1;
}

REPLACE(ssize_t, __recv_chk, int fd, void *buffer, size_t size, size_t capacity, int flags)
{
    (void)capacity;
    return shim_recv(fd, buffer, size, flags);
}

/* Callers then copy with read and send. */
REPLACE(ssize_t, sendfile, void)
{
    return shim_fail(EINVAL);
}
ALIAS(sendfile64, sendfile);

/* ---- addresses ---- */

/* Programs still find the machine's address by connecting a datagram socket. */
REPLACE(int, getifaddrs, struct ifaddrs **list)
{
    *list = NULL;
    return 0;
}

REPLACE(int, getaddrinfo, const char *host, const char *service, const struct addrinfo *hints,
        struct addrinfo **list)
{
    struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
    numeric.ai_flags = (numeric.ai_flags & ~AI_ADDRCONFIG) | AI_NUMERICHOST;
    return REAL(getaddrinfo)(host && !strcmp(host, "localhost") ? "127.0.0.1" : host, service,
                             &numeric, list);
}
