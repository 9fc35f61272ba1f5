/* Socket addresses and host names. Every address is stored as a sockaddr_in6, and an IPv4 address
   in IPv4-mapped form (::ffff:10.0.0.1).

   An endpoint is a string of the form HOST or HOST:PORT, where HOST is a host name, an IPv4 address
   or an IPv6 address in brackets. */
#ifndef ENR_COMMON_ADDRESS_H
#define ENR_COMMON_ADDRESS_H

#include <netdb.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

enum {
    NODE_DEFAULT_PORT = 7946,
    NODE_ADDRESS_BYTES = 56,   /* buffer size for a numeric address with its port */
    NODE_ENDPOINT_BYTES = 260, /* buffer size for an endpoint */
    NODE_MAX_ADDRESSES = 8     /* maximum number of addresses of one node */
};

typedef struct node_Addresses {
    struct sockaddr_in6 list[NODE_MAX_ADDRESSES];
    size_t count;
} node_Addresses;

/* Parses a numeric address such as "10.0.0.1:7946" or "[::1]:7946". Returns false if the string is
   invalid. */
bool node_read_address(const char *text, struct sockaddr_in6 *address);
void node_show_address(const struct sockaddr_in6 *address, char *text, size_t size);

/* Converts an address for bind, connect or sendto, and returns the length of the result. An IPv4
   address becomes a sockaddr_in, so that it also works on a kernel without IPv6. */
socklen_t node_socket_address(const struct sockaddr_in6 *address, struct sockaddr_storage *out);
/* The inverse of node_socket_address. The family must be AF_INET or AF_INET6. */
struct sockaddr_in6 node_address_of(const struct sockaddr *address);

bool node_is_wildcard(const struct sockaddr_in6 *address); /* 0.0.0.0 or :: */
bool node_is_loopback(const struct sockaddr_in6 *address); /* 127.0.0.0/8 or ::1 */
/* Whether an address can identify a single machine to its peers. Wildcard, multicast, broadcast and
   IPv6 link-local addresses cannot, and neither can an address with port 0. */
bool node_is_unicast(const struct sockaddr_in6 *address);
/* Whether an address is globally reachable according to IANA's special-purpose registries (RFC
   6890), and is not in the subnet of one of this machine's interfaces. */
bool node_is_public(const struct sockaddr *address);
bool node_is_same_host(const struct sockaddr_in6 *a, const struct sockaddr_in6 *b);
bool node_is_same_address(const struct sockaddr_in6 *a, const struct sockaddr_in6 *b);

bool node_addresses_contain(const node_Addresses *addresses, const struct sockaddr_in6 *address);
/* Appends an address, unless the list is full or already contains it. */
void node_addresses_add(node_Addresses *addresses, const struct sockaddr_in6 *address);
/* Appends the results of getaddrinfo, each with the given port. */
void node_addresses_add_results(node_Addresses *addresses, const struct addrinfo *results,
                                uint16_t port);

/* Splits an endpoint into its host, without brackets, and its port, which defaults to
   NODE_DEFAULT_PORT. Returns false if the endpoint is invalid. */
bool node_split_endpoint(const char *endpoint, char host[NODE_ENDPOINT_BYTES], uint16_t *port);
bool node_is_endpoint(const char *text);
/* Converts an endpoint whose host is an IP address. Returns false for any other string. */
bool node_read_numeric_endpoint(const char *endpoint, struct sockaddr_in6 *address);
/* Copies the first element of a comma-separated list to `endpoint`, and advances *list past it.
 *list becomes NULL after the last element. An element that is too long is returned as "". */
void node_next_endpoint(const char **list, char endpoint[NODE_ENDPOINT_BYTES]);

/* Resolves a comma-separated list of endpoints. Returns NULL if there is at least one result, and
   otherwise a static string with the reason. It blocks, so the event loop must not call it. */
const char *node_resolve(const char *endpoints, node_Addresses *addresses);

#endif
