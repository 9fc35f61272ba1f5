#include "enr/base/os/wake.h"

#include "enr/base/os/sockets.h"
#include "enr/base/os/system.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

enum { DISCARD_PORT = 9, REPETITIONS = 16 };

static bool is_lan(const uv_interface_address_t *interface)
{
    static const char none[OS_MAC_BYTES];
    return !interface->is_internal && interface->address.address4.sin_family == AF_INET &&
           memcmp(interface->phys_addr, none, sizeof none) != 0;
}

static bool has_attribute(const uv_interface_address_t *interface, const char *name)
{
    char path[100];
    snprintf(path, sizeof path, "/sys/class/net/%s/%s", interface->name, name);
    return access(path, F_OK) == 0;
}

/* A cable is best, and a bridge or a tunnel is worst. */
static int rank_of(const uv_interface_address_t *interface)
{
    if (!is_lan(interface))
        return 0;
    return !has_attribute(interface, "device") ? 1 : has_attribute(interface, "wireless") ? 2 : 3;
}

bool os_wake_address(uint8_t mac[OS_MAC_BYTES])
{
    uv_interface_address_t *all;
    int count, best = 0;
    if (uv_interface_addresses(&all, &count) != 0)
        return false;
    for (int i = 0; i < count; i++)
        if (rank_of(&all[i]) > best) {
            best = rank_of(&all[i]);
            memcpy(mac, all[i].phys_addr, OS_MAC_BYTES);
        }
    uv_free_interface_addresses(all, count);
    return best != 0;
}

/* Sends a datagram to the discard port on each LAN. Returns the errno of the last that failed. */
static int broadcast(const void *packet, size_t size)
{
    uv_interface_address_t *all;
    int count, error = 0;
    if (uv_interface_addresses(&all, &count) != 0)
        return 0;
    int fd = os_nonblocking_socket(AF_INET, SOCK_DGRAM);
    bool may_send = fd >= 0 && !setsockopt(fd, SOL_SOCKET, SO_BROADCAST, &(int){1}, sizeof(int));
    for (int i = 0; may_send && i < count; i++) {
        struct sockaddr_in to = all[i].address.address4;
        to.sin_addr.s_addr |= ~all[i].netmask.netmask4.sin_addr.s_addr;
        to.sin_port = htons(DISCARD_PORT);
        if (is_lan(&all[i]) && sendto(fd, packet, size, 0, (struct sockaddr *)&to, sizeof to) < 0)
            error = errno;
    }
    if (fd >= 0)
        close(fd);
    uv_free_interface_addresses(all, count);
    return error;
}

/* A lost packet is not reported, because the caller repeats it. */
void os_wake(const uint8_t mac[OS_MAC_BYTES])
{
    uint8_t packet[1 + REPETITIONS][OS_MAC_BYTES];
    memset(packet[0], 0xff, OS_MAC_BYTES);
    for (int i = 1; i <= REPETITIONS; i++)
        memcpy(packet[i], mac, OS_MAC_BYTES);
    broadcast(packet, sizeof packet);
}

/* A broadcast needs no neighbour, so only the missing permission makes its host unreachable. */
bool os_is_lan_denied(void)
{
    return OS_IS_PORTABLE && broadcast("", 1) == EHOSTUNREACH;
}
