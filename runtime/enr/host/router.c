#include "enr/host/router.h"

#include "enr/host/host.h"

static void send_on_connection(void *user, node_Peer *peer, uint8_t type, const void *data,
                               size_t len)
{
    const Host *host = user;
    node_link_send_datagram(host->links, peer, NULL, type, data, len);
}

static bool find_no_address(void *user, const node_Peer *peer, struct sockaddr_in6 *address)
{
    (void)user, (void)peer, (void)address;
    return false;
}

static void find_no_endpoints(void *user, const node_Peer *peer, node_Endpoints *endpoints)
{
    (void)user, (void)peer;
    endpoints->count = 0;
}

static void ignore_peer(void *user, node_Peer *peer)
{
    (void)user, (void)peer;
}

static void ignore_failure(void *user, node_Peer *peer, const node_Route *route, node_StreamEnd end,
                           const char *why)
{
    (void)user, (void)peer, (void)route, (void)end, (void)why;
}

static void ignore_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                            const uint8_t *data, size_t len)
{
    (void)user, (void)peer, (void)from, (void)type, (void)data, (void)len;
}

static void ignore_relay(void *user, node_Peer *peer, const uint8_t *data, size_t len)
{
    (void)user, (void)peer, (void)data, (void)len;
}

host_Router host_direct_router(Host *host)
{
    return (host_Router){.user = host,
                         .send = send_on_connection,
                         .address_of = find_no_address,
                         .endpoints_of = find_no_endpoints,
                         .on_use = ignore_peer,
                         .on_peer = ignore_peer,
                         .on_link = ignore_peer,
                         .on_dial_failed = ignore_failure,
                         .on_datagram = ignore_datagram,
                         .on_relay = ignore_relay};
}
