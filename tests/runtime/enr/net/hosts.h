/* Three hosts in one process, whose links are connected by transports in memory. The test decides
   when packets are delivered and when the links' timers tick, so no result depends on real time. */
#ifndef ENR_TESTS_NET_HOSTS_H
#define ENR_TESTS_NET_HOSTS_H

#include "enr/platform/net/echo.h"

enum { HOSTS = 3, ROUTES = 2 };

typedef struct World World;
typedef struct Host Host;
typedef struct Packet Packet;

/* A host's end of one of the transports. */
typedef struct Port {
    Host *host;
    node_Transport transport;
    node_Route route;
} Port;

struct Host {
    World *world;
    node_Identity me;
    uint8_t network[NODE_NETWORK];
    node_Peer peers[HOSTS]; /* this host's records of all hosts */
    Port ports[ROUTES];
    node_Links *links;
    node_ByteStreams *streams; /* with the services "echo" and "sink" */
    node_Listener *listener;   /* receives the host's packets; a test may replace it */
    Host *answered_by;         /* receives the packets that are addressed to this host */
    unsigned dial_route;       /* the route that the host dials on demand; ROUTES for none */

    /* What the host has received. */
    node_Bytes messages, datagrams;      /* the concatenated payloads */
    const node_Transport *datagram_from; /* of the last datagram; NULL if it came on a stream */
    unsigned sessions, stranger_messages, failures[NODE_STREAM_ENDS];
};

struct World {
    uv_loop_t loop;
    Host hosts[HOSTS];
    Packet *packets;      /* in flight, oldest first */
    bool is_down[ROUTES]; /* the route silently drops all packets */
    node_Bytes capture;   /* all bytes that were sent over any route */
    node_Bytes datagram;  /* the last datagram that was sent */
    uint64_t random;
};

World *world_new(void);
void world_free(World *world);
uint64_t world_random(World *world, uint64_t bound); /* deterministic; below `bound` */

/* Delivers one packet, and returns false if there is none. The packets of one stream stay in order,
   but different streams overtake each other at random. */
bool world_step(World *world);
/* Delivers packets and runs the event loop until nothing is left to do. */
void world_settle(World *world);
/* Advances the links' timers, and settles after each tick. */
void world_advance(World *world, unsigned ms);

/* Discards the host's links, as a crash would: the other hosts are not notified. */
void host_restart(Host *host);
node_Peer *host_peer(Host *host, const Host *other);
void host_dial(Host *host, const Host *other, unsigned route);
/* Accepts TCP connections on a free loopback port. The caller closes `server`. */
node_Route host_listen(Host *host, uv_tcp_t *server);
size_t host_connections(Host *host, const Host *other);
/* Whether the bytes contain a string. */
bool contains(const node_Bytes *bytes, const char *text);

enum { REFUSED_TYPE = 99 /* the hosts discard large messages of this type */ };

#endif
