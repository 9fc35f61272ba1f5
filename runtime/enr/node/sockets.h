/* The UDP socket and the listening TCP socket for traffic between nodes. */
#ifndef ENR_NODE_SOCKETS_H
#define ENR_NODE_SOCKETS_H

#include "enr/node/node.h"

/* Binds both sockets to gossip.listen_address and starts receiving. A wildcard address covers IPv4
   and, if the kernel supports it, IPv6. Returns false after logging an error. */
bool node_open_sockets(node_Node *node);
/* Opens the listening socket again, if it was closed after a failure to accept a connection. Call
   it every second. */
void node_resume_listening(node_Node *node);
/* Sends a UDP datagram. Returns 0 or a libuv error code. Callers may ignore the error, because the
   protocols tolerate the loss of datagrams. */
int node_send_udp(node_Node *node, const struct sockaddr_in6 *to, const void *data, size_t len);

#endif
