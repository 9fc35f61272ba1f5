#include "enr/platform/net/interfaces.h"

#include "enr/base/os/sockets.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static bool has_ip_address(const struct ifaddrs *entry)
{
    return entry->ifa_addr &&
           (entry->ifa_addr->sa_family == AF_INET || entry->ifa_addr->sa_family == AF_INET6);
}

static void add_usable(node_Addresses *addresses, const struct sockaddr *found, in_port_t port)
{
    struct sockaddr_in6 address = node_address_of(found);
    address.sin6_port = port;
    if (node_is_unicast(&address) && !node_is_loopback(&address))
        node_addresses_add(addresses, &address);
}

/* Adds the source address that the kernel would use to reach `destination`. Connecting a UDP socket
   only looks up the route, and sends nothing. */
static void add_source_address(node_Addresses *addresses, const char *destination, in_port_t port)
{
    struct sockaddr_in6 parsed;
    struct sockaddr_storage to, from;
    socklen_t from_len = sizeof from;
    node_read_address(destination, &parsed);
    socklen_t len = node_socket_address(&parsed, &to);
    int fd = os_socket(to.ss_family, SOCK_DGRAM, 0);
    if (fd < 0)
        return;
    if (connect(fd, (struct sockaddr *)&to, len) == 0 &&
        getsockname(fd, (struct sockaddr *)&from, &from_len) == 0)
        add_usable(addresses, (struct sockaddr *)&from, port);
    close(fd);
}

node_Addresses node_local_addresses(const struct sockaddr_in6 *listen)
{
    node_Addresses addresses = {0};
    struct ifaddrs *all;
    if (!node_is_wildcard(listen)) {
        node_addresses_add(&addresses, listen);
        return addresses;
    }
    /* Documentation addresses (RFC 5737 and RFC 3849) match only a default route. */
    add_source_address(&addresses, "203.0.113.1:9", listen->sin6_port);
    add_source_address(&addresses, "[2001:db8::1]:9", listen->sin6_port);
    if (getifaddrs(&all) != 0)
        return addresses;
    /* If the list overflows, tunnels must not lose their place to the bridges of containers. */
    for (int tunnels = 1; tunnels >= 0; tunnels--)
        for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
            if (has_ip_address(entry) && entry->ifa_flags & IFF_RUNNING &&
                !!(entry->ifa_flags & IFF_POINTOPOINT) == tunnels)
                add_usable(&addresses, entry->ifa_addr, listen->sin6_port);
    freeifaddrs(all);
    return addresses;
}

static bool is_loopback_endpoint(const char *endpoint)
{
    char host[NODE_ENDPOINT_BYTES];
    uint16_t port;
    struct sockaddr_in6 address;
    if (node_read_numeric_endpoint(endpoint, &address))
        return node_is_loopback(&address);
    return node_split_endpoint(endpoint, host, &port) && !strcmp(host, "localhost");
}

bool node_uses_loopback(const node_Config *config)
{
    bool uses = node_is_loopback(&config->address);
    for (size_t i = 0; i < config->seed_count; i++)
        uses |= is_loopback_endpoint(config->seeds[i]);
    return uses;
}

static void add_endpoint(node_Endpoints *endpoints, const char *endpoint)
{
    assert(strlen(endpoint) < NODE_ENDPOINT_BYTES);
    for (size_t i = 0; i < endpoints->count; i++)
        if (!strcmp(endpoints->list[i], endpoint))
            return;
    if (endpoints->count < NODE_MAX_ADDRESSES)
        snprintf(endpoints->list[endpoints->count++], NODE_ENDPOINT_BYTES, "%s", endpoint);
}

static void add_loopback(node_Endpoints *endpoints, const node_Config *config)
{
    char text[NODE_ADDRESS_BYTES];
    snprintf(text, sizeof text, "127.0.0.1:%u", ntohs(config->address.sin6_port));
    add_endpoint(endpoints, text);
}

void node_own_endpoints(const node_Config *config, const node_Addresses *local,
                        node_Endpoints *endpoints)
{
    memset(endpoints, 0, sizeof *endpoints);
    for (size_t i = 0; i < config->advertised_count; i++)
        add_endpoint(endpoints, config->advertised[i]);
    for (size_t i = 0; i < local->count; i++) {
        char text[NODE_ADDRESS_BYTES];
        node_show_address(&local->list[i], text, sizeof text);
        add_endpoint(endpoints, text);
    }
    if (node_is_wildcard(&config->address) && node_uses_loopback(config))
        add_loopback(endpoints, config);
}

/* Appends to the string in `text`, whose buffer of `size` bytes must have room. */
__attribute__((format(printf, 3, 4))) static void append(char *text, size_t size,
                                                         const char *format, ...)
{
    size_t len = strlen(text);
    va_list args;
    va_start(args, format);
    vsnprintf(text + len, size - len, format, args);
    va_end(args);
}

void node_invite_endpoints(const node_Config *config, char text[NODE_INVITE_BYTES])
{
    node_Addresses local = node_local_addresses(&config->address);
    node_Endpoints endpoints;
    node_own_endpoints(config, &local, &endpoints);
    if (!endpoints.count)
        add_loopback(&endpoints, config);
    *text = 0;
    for (size_t i = 0; i < endpoints.count; i++)
        if (!i || !is_loopback_endpoint(endpoints.list[i]))
            append(text, NODE_INVITE_BYTES, "%s%s", i ? "," : "", endpoints.list[i]);
}

static bool is_local(const struct sockaddr_in6 *address)
{
    struct ifaddrs *all;
    bool found = node_is_wildcard(address) || node_is_loopback(address);
    if (found || getifaddrs(&all) != 0)
        return found;
    for (const struct ifaddrs *entry = all; entry && !found; entry = entry->ifa_next) {
        if (!has_ip_address(entry))
            continue;
        struct sockaddr_in6 own = node_address_of(entry->ifa_addr);
        found = node_is_same_host(&own, address);
    }
    freeifaddrs(all);
    return found;
}

static bool append_listen_settings(const char *option, char toml[NODE_ADDRESS_SETTINGS_BYTES])
{
    char host[NODE_ENDPOINT_BYTES], listen[NODE_ADDRESS_BYTES];
    uint16_t port;
    struct sockaddr_in6 address;
    if (!node_split_endpoint(option, host, &port))
        return false;
    bool numeric = node_read_numeric_endpoint(option, &address);
    bool binds = numeric ? is_local(&address) : is_loopback_endpoint(option);
    if (numeric && !node_is_wildcard(&address) && !node_is_unicast(&address))
        return false;
    if (numeric && binds)
        node_show_address(&address, listen, sizeof listen);
    else
        snprintf(listen, sizeof listen, "%s:%u", binds ? "127.0.0.1" : "0.0.0.0", port);
    append(toml, NODE_ADDRESS_SETTINGS_BYTES,
           "# The UDP and TCP address for other nodes. 0.0.0.0 means all addresses.\n"
           "listen_address = \"%s\"\n",
           listen);
    if (!binds)
        append(toml, NODE_ADDRESS_SETTINGS_BYTES,
               "# Where other nodes reach this node, such as a forwarded port.\n"
               "advertise_addresses = [\"%s\"]\n",
               option);
    return true;
}

/* Returns the reason why a string is not a usable endpoint of an inviter. */
static const char *explain_invalid_seed(const char *seed)
{
    char host[NODE_ENDPOINT_BYTES];
    struct in6_addr ip;
    const char *start = seed + (*seed == '[');
    snprintf(host, sizeof host, "%.*s", (int)strcspn(start, "%]"), start);
    bool is_ipv6 = inet_pton(AF_INET6, host, &ip) == 1;
    if (is_ipv6 && IN6_IS_ADDR_LINKLOCAL(&ip))
        return "invalid address: IPv6 link-local addresses are not supported; give both machines "
               "an IPv4 address or a routable IPv6 address, such as one in fd00::/8";
    if (is_ipv6 && start == seed)
        return "invalid address: an IPv6 address needs brackets, as in [fd00::1]:7946";
    return "invalid address; copy it from the output of 'enr invite'";
}

const char *node_address_settings(const char *option, const char *seeds,
                                  char toml[NODE_ADDRESS_SETTINGS_BYTES])
{
    *toml = 0;
    if (!append_listen_settings(option ? option : "0.0.0.0", toml))
        return "invalid --address: expected an address such as 10.0.0.1:7946 or host.example:7946";
    for (size_t count = 0; seeds; count++) {
        char seed[NODE_ENDPOINT_BYTES];
        struct sockaddr_in6 address;
        node_next_endpoint(&seeds, seed);
        if (count == NODE_SEEDS || !node_is_endpoint(seed) ||
            (node_read_numeric_endpoint(seed, &address) && !node_is_unicast(&address)))
            return explain_invalid_seed(seed);
        append(toml, NODE_ADDRESS_SETTINGS_BYTES, "%s\"%s\"%s",
               count ? ", "
                     : "# Nodes to contact when the announced addresses of a member do not work.\n"
                       "seed_addresses = [",
               seed, seeds ? "" : "]\n");
    }
    return NULL;
}
