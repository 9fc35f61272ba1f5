/* The state that the three parts of net/link.h share: link.c manages connections, lane.c delivers
   messages reliably, and link_datagram.c manages datagram keys. */
#ifndef ENR_NET_LINK_INTERNAL_H
#define ENR_NET_LINK_INTERNAL_H

#include "enr/platform/net/link.h"

/* Timeouts count timer ticks instead of reading a clock. A node that was suspended or starved thus
   does not blame its peers for the time that has passed. */
enum { LINK_TICK_MS = 250, LINK_KEY_BUCKETS = 1024 };

/* The first byte of each message on a member stream. The comments list the remaining fields. */
typedef enum RecordType {
    RECORD_HELLO = 1, /* lane (1), session (8), generation (8) */
    RECORD_DATA,      /* acknowledgment (8), sequence number (8), type (1), payload */
    RECORD_ACK,       /* acknowledgment (8) */
    RECORD_DATAGRAM,  /* type (1), payload */
    RECORD_DIAL_BULK  /* none; asks the node that dialed this connection to dial the bulk lane */
} RecordType;

typedef enum LaneId { LANE_CONTROL, LANE_BULK, LANES } LaneId;

typedef struct Link Link;
typedef struct LaneMessage LaneMessage;
typedef struct LinkKeys LinkKeys;

typedef enum ConnectionState {
    CONNECTION_DIALING,  /* the handshake of an outbound connection is in progress */
    CONNECTION_GREETING, /* waiting for the peer's hello */
    CONNECTION_CURRENT,  /* its lane sends on it */
    CONNECTION_RETIRED   /* superseded; it still receives until the peer has switched too */
} ConnectionState;

typedef struct Connection {
    struct Connection *next;
    Link *link;
    node_Stream *stream;
    LaneId lane;
    ConnectionState state;
    uint64_t since; /* the tick at which `state` was entered */
    /* Both nodes compute the same generation and tiebreak, and use the connection with the highest
       pair. Until the peer's hello arrives, they are the values in this node's hello. */
    uint64_t generation, tiebreak;
    LinkKeys *keys; /* owned, or NULL; the link takes them when the connection becomes current */
} Connection;

typedef struct Lane {
    Connection *current; /* NULL while the lane is disconnected */
    uint64_t generation; /* of the last connection that was current */
    uint64_t lost_at;    /* the tick at which the lane was last disconnected */

    LaneMessage *first, *last; /* the unacknowledged messages, oldest first */
    size_t backlog;            /* their size in bytes, including overhead */
    uint64_t queued;           /* the highest sequence number assigned */
    uint64_t transmitted;      /* the highest sequence number passed to a connection */
    uint64_t delivered;        /* the highest sequence number received */
    size_t owed_bytes;         /* bytes received since the last acknowledgment was sent */
    uint64_t seen_bytes;       /* node_stream_received at the last tick */
    unsigned silent_ticks;     /* how long this node has waited without receiving anything */
    /* How long the oldest message has been the oldest on this connection, and the bytes received
       in that time. */
    uint64_t unacknowledged_ticks, bytes_meanwhile;
} Lane;

struct Link {
    Link *next;
    node_Links *links;
    node_Peer *peer;
    bool has_key;
    uint8_t mldsa[CRYPTO_MLDSA_KEY]; /* the key with which the peer has connected */
    /* Random nonzero ids of each side's numbering of messages. `peer_session` is 0 until known. */
    uint64_t session, peer_session;
    uint64_t ended_peer_session; /* the value of `peer_session` before the current one, or 0 */
    bool is_new_session; /* the argument for the next call of `changed` on a connected link */
    Connection *connections;
    Lane lanes[LANES];
    uint64_t asked_at; /* the tick at which the handler was last asked to dial */
    bool needs_bulk;
    bool must_reset; /* at the next tick */

    /* Datagrams are sent with `keys`. The peer may still be using `previous_keys`. */
    LinkKeys *keys, *previous_keys;
    node_Bytes waiting; /* datagram records, each prefixed with its 2-byte length */
    uint64_t waiting_since;
};

struct node_Links {
    node_Listener listener;
    node_LinkHandler handler;
    node_BulkHandler bulk;
    uv_timer_t timer;
    uint64_t tick;
    bool is_closing;
    Link *list;
    LinkKeys *keys[LINK_KEY_BUCKETS]; /* a hash table by connection id */
};

/* ---- link.c ---- */

/* Returns a peer's link, and creates it if necessary. Returns NULL after node_links_close. */
Link *link_of(node_Links *links, node_Peer *peer);
/* Asks the handler to dial, unless the link is connected, is being dialed or has asked recently. */
void link_ask_to_dial(Link *link);
/* Advances all timeouts by LINK_TICK_MS. */
void links_tick(node_Links *links);

/* ---- lane.c ---- */

/* Queues a message, and sends it if the lane is connected. */
void lane_send(Lane *lane, uint64_t tick, uint8_t type, const void *data, size_t len);
/* Switches to a new connection, and retransmits the unacknowledged messages on it. */
void lane_connect(Lane *lane, Connection *connection);

typedef enum LaneResult { LANE_INVALID, LANE_NOTHING, LANE_MESSAGE } LaneResult;
enum { LANE_HEADER_BYTES = 18 };
/* Processes a RECORD_DATA or RECORD_ACK. On LANE_MESSAGE, the caller delivers the payload, which
   follows the header. The header's last byte is the message's type. */
LaneResult lane_receive(Lane *lane, const uint8_t *record, size_t len);
/* Sends a delayed acknowledgment. Returns false if the connection has stalled. */
bool lane_tick(Lane *lane);
/* Drops the messages up to a sequence number. */
void lane_drop(Lane *lane, uint64_t number);
/* Drops the messages that have waited NODE_LINK_RETENTION_MS for a connection. Returns whether
   there were any. */
bool lane_expire(Lane *lane, uint64_t tick);

/* ---- link_datagram.c ---- */

/* Derives a connection's datagram keys, and starts accepting datagrams under them. */
LinkKeys *link_keys_new(Link *link, const node_Stream *stream);
void link_keys_free(LinkKeys *keys); /* accepts NULL */
/* Sends the datagrams that have waited for a control connection. */
void link_send_waiting(Link *link);

#endif
