#include "enr/base/common/address.h"

#include <arpa/inet.h>
#include <assert.h>
#include <ifaddrs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_HOST_NAME_BYTES = 253 /* RFC 1035, section 2.3.4 */ };

/* ---- addresses ---- */

bool node_read_address(const char *text, struct sockaddr_in6 *address)
{
    char host[64];
    const char *colon = strrchr(text, ':');
    *address = (struct sockaddr_in6){.sin6_family = AF_INET6};
    if (!colon || colon == text || (size_t)(colon - text) >= sizeof host || !colon[1])
        return false;
    char *end;
    unsigned long port = strtoul(colon + 1, &end, 10);
    if (*end || colon[1] < '0' || colon[1] > '9' || port > 65535)
        return false;
    address->sin6_port = htons((uint16_t)port);
    bool ipv6 = *text == '[' && colon[-1] == ']';
    const char *from = text + ipv6;
    snprintf(host, sizeof host, "%.*s", (int)(colon - ipv6 - from), from);
    if (ipv6)
        return inet_pton(AF_INET6, host, &address->sin6_addr) == 1;
    /* Store the IPv4-mapped form (::ffff:10.0.0.1), which dual-stack sockets use. */
    uint8_t *bytes = address->sin6_addr.s6_addr;
    bytes[10] = bytes[11] = 0xff;
    return inet_pton(AF_INET, host, bytes + 12) == 1;
}

void node_show_address(const struct sockaddr_in6 *address, char *text, size_t size)
{
    char host[INET6_ADDRSTRLEN];
    bool ipv4 = IN6_IS_ADDR_V4MAPPED(&address->sin6_addr);
    const uint8_t *bytes = address->sin6_addr.s6_addr;
    inet_ntop(ipv4 ? AF_INET : AF_INET6, ipv4 ? bytes + 12 : bytes, host, sizeof host);
    snprintf(text, size, ipv4 ? "%s:%u" : "[%s]:%u", host, ntohs(address->sin6_port));
}

socklen_t node_socket_address(const struct sockaddr_in6 *address, struct sockaddr_storage *out)
{
    if (!IN6_IS_ADDR_V4MAPPED(&address->sin6_addr)) {
        memcpy(out, address, sizeof *address);
        return sizeof *address;
    }
    struct sockaddr_in ipv4 = {.sin_family = AF_INET, .sin_port = address->sin6_port};
    memcpy(&ipv4.sin_addr, address->sin6_addr.s6_addr + 12, sizeof ipv4.sin_addr);
    memcpy(out, &ipv4, sizeof ipv4);
    return sizeof ipv4;
}

struct sockaddr_in6 node_address_of(const struct sockaddr *address)
{
    struct sockaddr_in6 result = {.sin6_family = AF_INET6};
    struct sockaddr_in ipv4;
    if (address->sa_family == AF_INET6) {
        memcpy(&result, address, sizeof result);
        return result;
    }
    assert(address->sa_family == AF_INET);
    memcpy(&ipv4, address, sizeof ipv4);
    result.sin6_port = ipv4.sin_port;
    result.sin6_addr.s6_addr[10] = result.sin6_addr.s6_addr[11] = 0xff;
    memcpy(result.sin6_addr.s6_addr + 12, &ipv4.sin_addr, sizeof ipv4.sin_addr);
    return result;
}

bool node_is_wildcard(const struct sockaddr_in6 *address)
{
    static const uint8_t zeros[4];
    const struct in6_addr *ip = &address->sin6_addr;
    return IN6_IS_ADDR_V4MAPPED(ip) ? !memcmp(ip->s6_addr + 12, zeros, sizeof zeros)
                                    : IN6_IS_ADDR_UNSPECIFIED(ip);
}

bool node_is_loopback(const struct sockaddr_in6 *address)
{
    const struct in6_addr *ip = &address->sin6_addr;
    return IN6_IS_ADDR_V4MAPPED(ip) ? ip->s6_addr[12] == 127 : IN6_IS_ADDR_LOOPBACK(ip);
}

bool node_is_unicast(const struct sockaddr_in6 *address)
{
    const struct in6_addr *ip = &address->sin6_addr;
    if (!address->sin6_port || node_is_wildcard(address))
        return false;
    return IN6_IS_ADDR_V4MAPPED(ip) ? ip->s6_addr[12] < 224
                                    : !IN6_IS_ADDR_MULTICAST(ip) && !IN6_IS_ADDR_LINKLOCAL(ip);
}

static bool has_prefix(const struct in6_addr *address, const struct in6_addr *prefix, unsigned bits)
{
    for (unsigned i = 0; i < bits; i++)
        if ((address->s6_addr[i / 8] ^ prefix->s6_addr[i / 8]) & (0x80 >> i % 8))
            return false;
    return true;
}

static bool is_ip(const struct sockaddr *address)
{
    return address && (address->sa_family == AF_INET || address->sa_family == AF_INET6);
}

/* With IPv6, the machines of a home network have global addresses. */
static bool is_on_link(const struct in6_addr *address)
{
    struct ifaddrs *list;
    bool is_found = false;
    if (getifaddrs(&list) != 0)
        return true;
    for (const struct ifaddrs *one = list; one && !is_found; one = one->ifa_next) {
        if (!is_ip(one->ifa_addr) || !one->ifa_netmask)
            continue;
        struct in6_addr own = node_address_of(one->ifa_addr).sin6_addr;
        unsigned bits = 64;
        const struct sockaddr_in *mask =
            (const void *)one->ifa_netmask; /* macOS omits its family */
        if (one->ifa_addr->sa_family == AF_INET)
            bits = 96 + (unsigned)__builtin_popcount(mask->sin_addr.s_addr);
        /* The /64 of ::1 contains all IPv4-mapped addresses. */
        is_found = IN6_IS_ADDR_V4MAPPED(address) == IN6_IS_ADDR_V4MAPPED(&own) &&
                   has_prefix(address, &own, bits);
    }
    freeifaddrs(list);
    return is_found;
}

bool node_is_public(const struct sockaddr *address)
{
    static const struct {
        const char *prefix;
        unsigned bits;
        bool is_public;
    } ranges[] = {{"::ffff:0.0.0.0", 96 + 8, false},
                  {"::ffff:10.0.0.0", 96 + 8, false},
                  {"::ffff:100.64.0.0", 96 + 10, false},
                  {"::ffff:127.0.0.0", 96 + 8, false},
                  {"::ffff:169.254.0.0", 96 + 16, false},
                  {"::ffff:172.16.0.0", 96 + 12, false},
                  {"::ffff:192.0.0.0", 96 + 24, false},
                  {"::ffff:192.168.0.0", 96 + 16, false},
                  {"::ffff:198.18.0.0", 96 + 15, false},
                  {"::ffff:224.0.0.0", 96 + 3, false},
                  {"::ffff:0.0.0.0", 96, true},
                  {"2001::", 23, false},
                  {"2002::", 16, false},
                  {"2000::", 3, true}};
    if (!is_ip(address))
        return false;
    struct in6_addr prefix, host = node_address_of(address).sin6_addr;
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++)
        if (inet_pton(AF_INET6, ranges[i].prefix, &prefix) == 1 &&
            has_prefix(&host, &prefix, ranges[i].bits))
            return ranges[i].is_public && !is_on_link(&host);
    return false;
}

bool node_is_same_host(const struct sockaddr_in6 *a, const struct sockaddr_in6 *b)
{
    return !memcmp(&a->sin6_addr, &b->sin6_addr, sizeof a->sin6_addr);
}

bool node_is_same_address(const struct sockaddr_in6 *a, const struct sockaddr_in6 *b)
{
    return node_is_same_host(a, b) && a->sin6_port == b->sin6_port;
}

/* ---- lists ---- */

bool node_addresses_contain(const node_Addresses *addresses, const struct sockaddr_in6 *address)
{
    for (size_t i = 0; i < addresses->count; i++)
        if (node_is_same_address(&addresses->list[i], address))
            return true;
    return false;
}

void node_addresses_add(node_Addresses *addresses, const struct sockaddr_in6 *address)
{
    if (addresses->count < NODE_MAX_ADDRESSES && !node_addresses_contain(addresses, address))
        addresses->list[addresses->count++] = *address;
}

void node_addresses_add_results(node_Addresses *addresses, const struct addrinfo *results,
                                uint16_t port)
{
    for (; results; results = results->ai_next) {
        if (results->ai_family != AF_INET && results->ai_family != AF_INET6)
            continue;
        struct sockaddr_in6 address = node_address_of(results->ai_addr);
        address.sin6_port = htons(port);
        node_addresses_add(addresses, &address);
    }
}

/* ---- endpoints ---- */

/* Parses the part of an endpoint that follows the host: either nothing or ":PORT". */
static bool read_port(const char *text, uint16_t *port)
{
    *port = NODE_DEFAULT_PORT;
    if (!*text)
        return true;
    if (*text != ':' || text[1 + strspn(text + 1, "0123456789")])
        return false;
    unsigned long number = strtoul(text + 1, NULL, 10);
    *port = (uint16_t)number;
    return number >= 1 && number <= UINT16_MAX;
}

bool node_split_endpoint(const char *endpoint, char host[NODE_ENDPOINT_BYTES], uint16_t *port)
{
    static const char name_characters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    struct in6_addr ip;
    bool ipv6 = *endpoint == '[';
    const char *start = endpoint + ipv6;
    size_t len = ipv6 ? strcspn(start, "]") : strspn(start, name_characters);
    if (!len || len > MAX_HOST_NAME_BYTES || strlen(endpoint) >= NODE_ENDPOINT_BYTES ||
        (ipv6 && !start[len]) || !read_port(start + len + ipv6, port))
        return false;
    memcpy(host, start, len);
    host[len] = 0;
    if (ipv6)
        return inet_pton(AF_INET6, host, &ip) == 1;
    /* getaddrinfo would accept a mistyped address such as "10.0.1" as shorthand for 10.0.0.1. */
    return host[strspn(host, "0123456789.")] || inet_pton(AF_INET, host, &ip) == 1;
}

bool node_is_endpoint(const char *text)
{
    char host[NODE_ENDPOINT_BYTES];
    uint16_t port;
    return node_split_endpoint(text, host, &port);
}

bool node_read_numeric_endpoint(const char *endpoint, struct sockaddr_in6 *address)
{
    char host[NODE_ENDPOINT_BYTES], text[NODE_ENDPOINT_BYTES + 10];
    uint16_t port;
    if (!node_split_endpoint(endpoint, host, &port))
        return false;
    snprintf(text, sizeof text, *endpoint == '[' ? "[%s]:%u" : "%s:%u", host, port);
    return node_read_address(text, address);
}

void node_next_endpoint(const char **list, char endpoint[NODE_ENDPOINT_BYTES])
{
    size_t len = strcspn(*list, ","), copied = len < NODE_ENDPOINT_BYTES ? len : 0;
    memcpy(endpoint, *list, copied);
    endpoint[copied] = 0;
    *list = (*list)[len] ? *list + len + 1 : NULL;
}

const char *node_resolve(const char *endpoints, node_Addresses *addresses)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    int code = EAI_NONAME;
    *addresses = (node_Addresses){0};
    while (endpoints) {
        char endpoint[NODE_ENDPOINT_BYTES], host[NODE_ENDPOINT_BYTES];
        uint16_t port;
        struct addrinfo *results;
        node_next_endpoint(&endpoints, endpoint);
        if (!node_split_endpoint(endpoint, host, &port))
            return "expected the form 10.0.0.1:7946, [fd00::1]:7946 or host.example:7946";
        if ((code = getaddrinfo(host, NULL, &hints, &results)) != 0)
            continue;
        node_addresses_add_results(addresses, results, port);
        freeaddrinfo(results);
    }
    return addresses->count ? NULL : gai_strerror(code ? code : EAI_NONAME);
}
