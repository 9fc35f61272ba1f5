/* Internal declarations of the driver of path selection. */
#ifndef ENR_PATHS_INNER_H
#define ENR_PATHS_INNER_H

#include "enr/base/common/rate_limit.h"
#include "enr/host/driver.h"

#include <paths/candidate.h>

enum { PATHS_ID_BYTES = NODE_ID / 2 /* size of a node id in binary */ };

typedef struct paths_Paths paths_Paths;
typedef struct paths_Peer paths_Peer;

/* The C form of paths.candidate.Path. All zeros is the stream. */
typedef struct paths_Path {
    enum { PATHS_STREAM, PATHS_DIRECT, PATHS_RELAY, PATHS_BUS } kind;
    struct sockaddr_in6 address; /* only for PATHS_DIRECT */
    paths_Peer *via;             /* only for PATHS_RELAY */
} paths_Path;

/* A list of endpoints, and the addresses to which each last resolved. */
typedef struct paths_Names {
    struct paths_Name {
        char endpoint[NODE_ENDPOINT_BYTES];
        node_Addresses addresses;
    } * list;
    size_t count;
    size_t lookups;       /* number of lookups in progress */
    uint64_t resolved_at; /* when the latest lookups began, or 0 if the list has changed since */
    node_Bucket lookup_limit;
} paths_Names;

/* Relay messages, each prefixed with its length. The first one is at the offset `start`. */
typedef struct paths_Queue {
    node_Bytes bytes;
    size_t start;
} paths_Queue;

/* The relayed messages that this node exchanges with one peer for one destination, in one class. */
typedef struct paths_Flow {
    struct paths_Flow *next;
    const paths_Peer *to; /* NULL for all destinations that are not known as members */
    bool is_bulk;
    paths_Queue outgoing; /* this node's messages that wait for credit from the peer */
    /* Positions in the sequence of bytes sent through the peer. `credited` bytes were forwarded. */
    uint64_t sent, credited;
    uint64_t progress_at; /* when a message was last sent through the peer, or a credit arrived */
    paths_Queue incoming; /* the peer's messages that this node has yet to forward */
    uint64_t forwarded;   /* the position of the last message that left `incoming` */
    uint64_t credit_at;   /* when this node last sent a credit to the peer */
} paths_Flow;

/* The state of relaying between this node and one peer, in both roles. See relay.c. */
typedef struct paths_Relay {
    node_Transport transport; /* reaches other nodes through the peer */
    paths_Flow *flows;        /* owned; in the order in which they get to forward a message */
    /* These arrays have an element for control traffic (0) and one for bulk traffic (1). */
    size_t incoming_bytes[2]; /* the total size of the messages in the flows' `incoming` queues */
    node_Bucket forwarded[2]; /* bytes */
} paths_Relay;

/* The driver's state for one peer. It lives until the driver is freed. */
struct paths_Peer {
    paths_Paths *paths;
    node_Peer *peer;
    bool is_added;    /* whether the core has a selector for the peer */
    bool is_selected; /* whether `active` is a path that works */
    paths_Path active;
    paths_Path last_heard;     /* the latest path that was reported as the source of a frame */
    paths_Path seen, logged;   /* `active` a second ago, and when it was last logged */
    uint32_t stable_s;         /* for how long `active` has been `seen` */
    bool has_logged;           /* whether `logged` is set */
    uint64_t used_at;          /* when use was last reported */
    uint64_t heard_at;         /* when the latest datagram arrived */
    uint64_t unanswered_since; /* when the first datagram after a silence was sent, or 0 */
    paths_Names names;         /* the announced endpoints */
    uint64_t life, index;      /* the position of the announcement in the peer's shared log */
    paths_Relay relay;
};

/* The C form of a PeerEvent. Each kind of event uses some of the fields. */
typedef struct paths_Event {
    paths_Peer *peer;
    unsigned tag; /* a tag of paths_subsystem_PeerEvent */
    paths_Path path;
    bool flag; /* `dialed` or `is_searching` */
    paths_candidate_DialError error;
    uint64_t rtt_us;
    struct sockaddr_in6 observed; /* the port is 0 if the peer saw no address */
} paths_Event;

struct paths_Paths {
    Host *host;
    host_Timer relay_timer;
    uint8_t probe_key[crypto_shorthash_KEYBYTES];
    node_Addresses former; /* the numeric addresses in this node's previous announcement */
    node_Addresses local;
    uint64_t announced_at, announce_interval_ms;
    paths_Names seeds;
    uint64_t seeds_dialed_at;
    uint64_t relay_bytes_per_s; /* for each peer; 0 if this node does not relay */
    uint64_t probes, changes, relayed_bytes;
};

/* ---- driver.c ---- */

/* Returns the state of a peer, and creates it if necessary. */
paths_Peer *paths_peer(paths_Paths *paths, node_Peer *peer);
void paths_report(paths_Event event); /* defers the call, so effects may use it */
void paths_on_use(void *paths, node_Peer *peer);
/* Converts the source of a datagram or the route of a connection. NULL means the stream. */
paths_Path paths_path_of(const paths_Paths *paths, const node_Route *route);
bool paths_equal(const paths_Path *a, const paths_Path *b);
void paths_send_on(paths_Peer *to, const paths_Path *path, uint8_t type, const void *data,
                   size_t len);
/* Returns the member with this binary id, or NULL if there is none or it is this node. */
paths_Peer *paths_find(paths_Paths *paths, const uint8_t id[PATHS_ID_BYTES]);

/* ---- probes.c ---- */

void paths_send_probe(paths_Peer *to, const paths_Path *path, bool is_searching);
void paths_on_probe(paths_Peer *from, const paths_Path *source, const uint8_t *data, size_t len);

/* ---- addresses.c ---- */

/* Reads the announced addresses from the shared logs, and the seeds from the configuration. */
void paths_addresses_begin(paths_Paths *paths);
/* Dials an address and accepts whichever member responds. Does nothing if the address belongs to
   this machine or to a connected peer. */
void paths_dial_any_member(paths_Paths *paths, const struct sockaddr_in6 *address);
/* Follows the machine's addresses, resolves host names and dials the seeds. */
void paths_addresses_every_second(paths_Paths *paths);
/* Returns the announced addresses of a peer that this node can use, in order of preference. */
node_Addresses paths_addresses_of(const paths_Peer *peer);
void paths_endpoints_of(void *paths, const node_Peer *peer, node_Endpoints *endpoints);

/* ---- relay.c ---- */

void paths_relay_begin(paths_Peer *via);
void paths_relay_end(paths_Peer *via);
void paths_relay_retry(void *paths, dol_Context *ctx); /* fires `relay_timer` */
void paths_on_relay(void *paths, node_Peer *peer, const uint8_t *data, size_t len);
void paths_on_relay_datagram(paths_Peer *from, const uint8_t *data, size_t len);

#endif
