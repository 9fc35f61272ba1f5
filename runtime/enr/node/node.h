/* A node of the network as a process. It drives mesh.h and consensus.h on a real machine. One
   thread does everything except writing to the disk. */
#ifndef ENR_NODE_NODE_H
#define ENR_NODE_NODE_H

#include "enr/common/log.h"
#include "enr/consensus/consensus.h"
#include "enr/core/core.h"
#include "enr/config/config.h"
#include "enr/identity/setup.h"
#include "enr/net/datagram.h"
#include "enr/net/inbox.h"
#include "enr/net/messages.h"
#include "enr/storage/wal.h"
#include "enr/storage/recorder.h"
#include "enr/net/stream.h"
#include "enr/node/subsystem.h"
#include "enr/storage/sql_export.h"

#include <uv.h>

enum {
    NODE_EVENTS = 200, /* number of events that are kept */
    NODE_EVENT_MAX_BYTES = 200,
    NODE_BROADCAST_HISTORY = 64,    /* number of broadcasts retained */
    NODE_BROADCAST_MAX_BYTES = 1000 /* the greatest length of one, in bytes */
};

typedef struct node_Event {
    uint64_t at;
    log_Level level;
    const char *name; /* a string literal, such as "member.suspect" */
    char text[NODE_EVENT_MAX_BYTES];
} node_Event;

/* News of a program on the machine of the node `from`. */
typedef struct node_Broadcast {
    char from[NODE_NAME + 1];
    uint8_t data[NODE_BROADCAST_MAX_BYTES];
    size_t len;
} node_Broadcast;

typedef struct node_Counts {
    uint64_t frames_in, frames_out, bytes_in, bytes_out;
    uint64_t verdicts[NODE_VERDICTS]; /* number of datagrams by verdict */
    uint64_t refused;                 /* genuine frames that the core has refused */
    uint64_t paid, unpaid, faults, written;
} node_Counts;

/* A payment or a price that a program is waiting for. */
typedef struct node_Payment {
    uint64_t request;
    const node_Peer *asked; /* the node that was asked for a price; NULL: it is a payment */
    uint64_t until;         /* when to give up, in ms; 0: the core decides that */
    void *user;             /* NULL if nobody is waiting any more */
    bool last;              /* after this payment, the node revokes its key */
    struct node_Payment *next;
} node_Payment;

/* Something that runs beside the node, such as the gateway. Its functions may be NULL. */
typedef struct node_Plugin {
    void (*show)(void *user, node_Bytes *text); /* appends a GatewayStatus as JSON, if any */
    /* Changes a message before it is sent, so that a test can make the node lie: see mesh.h. */
    void (*tamper)(void *user, core_ChannelId channel, void *message);
    void *user;
} node_Plugin;

typedef struct node_Raft node_Raft;
typedef struct node_Api node_Api;

/* What the node has last reported about a peer. */
typedef struct node_ReportedState {
    mesh_messages_MemberState state;
    bool shut;     /* this node's gate towards it is closed */
    bool isolated; /* in the books */
} node_ReportedState;

typedef struct node_Node {
    node_Config config;
    log_Logger logger;
    node_Identity me;
    node_Network network;
    node_Peers peers;
    node_Listener listener;
    node_Transport carrier; /* if the configuration has a bus */
    uv_loop_t loop;
    uv_udp_t udp;
    char receive_buffer[NODE_DATAGRAM + 1]; /* the extra byte reveals an oversized datagram */
    uv_check_t polled;                      /* runs after datagrams have been received */
    uv_idle_t busy; /* runs while datagrams wait, so that the loop does not wait for new ones */
    node_Inbox inbox;
    uv_tcp_t tcp;
    uv_timer_t waker, second;
    uv_signal_t signals[2];
    uint64_t base, started; /* the clock: see node_now */
    uint64_t number;        /* number of the latest datagram */
    core_Context *core;
    core_Node *mesh;
    FILE *record; /* recording of the core's inputs, or NULL */
    node_Raft *raft;
    node_Api *api;
    const node_Plugin *companion;
    node_Subsystems subsystems;
    node_SqlExport *view;
    uint64_t viewed;   /* index of the last entry passed to `view` */
    node_Bytes echoes; /* frames that the node sends to itself: length (4), bytes */
    node_Payment *payments;
    uint64_t requests;
    node_Counts counts;
    node_Event events[NODE_EVENTS];
    uint64_t event_count;
    node_Broadcast broadcasts[NODE_BROADCAST_HISTORY];
    uint64_t broadcast_count;
    node_ReportedState *told; /* about each peer */
    uint64_t
        last_redistribution; /* the latest round of the pool that the node knows of, in ms; or 0 */
    uint64_t seconds;        /* since the node started */
    uint64_t leaving;        /* when the node was told to end, or 0 */
    bool settling, ending;
    /* Why the node has no duties now. */
    bool drained;     /* its operator wants that */
    bool wrong_clock; /* see node_check_clock */
} node_Node;

/* Runs a node until it is told to end, and returns the exit status of the program. If `record` is
   not NULL, all inputs of the core are recorded in that file. `companion` and `logger` may be NULL.
 */
int node_run(const char *config_path, const char *record, const node_Plugin *companion,
             const log_Logger *logger);

/* Passes an input to the core, and reports a failure. */
bool node_input(node_Node *node, node_InputKind kind, uint64_t number, dol_String bytes);

/* Sets the node's clock. Orders and the node's own record are numbered by time, so the clock must
   begin after the last time that the node wrote or started, even if the machine's clock has been
   set back. */
void node_start_clock(node_Node *node);
/* Returns the time in ms since 1970. It advances evenly and never goes back, even if the machine's
   clock is changed. */
uint64_t node_now(const node_Node *node);

/* Compares this node's clock with those of the others. If it is wrong, the node neither leads nor
   votes, because the books have the time of the leader. */
void node_send_clock(node_Node *node, node_Stream *stream);
void node_on_clock(const node_Node *node, node_Peer *peer, const uint8_t *data, size_t len);
void node_check_clock(node_Node *node);
/* Tells the core whether the node has duties. Call it when one of the reasons has changed. */
void node_update_drain(node_Node *node);

/* Logs an event, and retains it for the status page whatever the log level is. `name` must be a
   string literal that docs/enr/reference/log-events.md lists. */
__attribute__((format(printf, 4, 5))) void
node_log_event(node_Node *node, log_Level level, const char *name, const char *format, ...);

/* These report what has changed since they were last called: watch.c. */
void node_watch_peers(node_Node *node);
void node_watch_ledger(node_Node *node, const node_status_NodeStatus *node_status);

/* Begins to receive datagrams: receive.c. Returns an error of libuv, or 0. */
int node_receive(node_Node *node);
/* Keeps a datagram, which may come from anyone, until it is processed. */
void node_take_datagram(node_Node *node, const uint8_t *data, size_t len);
/* Processes a frame of another node of the network. */
void node_take_frame(node_Node *node, const uint8_t *frame, size_t len);
/* Connects with the bus of the configuration: carry.c. Returns false after reporting the reason. */
bool node_open_bus(node_Node *node);

/* Must be called after each event. Does the work that is due, and sets the timer for the next. */
void node_process_pending(node_Node *node);
void node_send_stream(node_Node *node, node_Peer *peer, node_StreamMessageType word,
                      const void *data, size_t len);

/* Revokes the key of a node, and tells all others. Returns false if this node may not do that: see
   node_may_revoke. `successor` is the node's new key, or NULL. */
bool node_revoke(node_Node *node, const node_Peer *peer, const uint8_t *successor);

/* ---- payments, market orders and prices: payments/payments.c ---- */

/* Makes a local call on the core. `call` is a value of the channel's call_type. Returns false if
   the call failed, in which case nothing has changed. Must not be called from an effect. */
bool node_submit(node_Node *node, core_ChannelId channel, const void *call);
/* Pays another node for work. With `hold`, only reserves the credits, which node_spend can spend
   within five minutes. The result of these requests goes to node_api_paid, with `user`. */
void node_pay(node_Node *node, dol_String to, uint64_t amount, bool hold, void *user);
void node_spend(node_Node *node, uint64_t reservation, void *user);
/* Pays several nodes atomically. `id` is an idempotency key of at most INT64_MAX, or 0 for none. */
void node_pay_out(node_Node *node, uint64_t id, enr_accounts_Payment *payments, uint32_t count,
                  void *user);
/* Places an order in the region's market, after filling in the order's ID and owner. */
void node_trade(node_Node *node, enr_accounts_MarketOrder *offer, void *user);
void node_cancel_order(node_Node *node, uint64_t order, void *user);
void node_on_payment_result(node_Node *node, uint64_t request, economy_calls_PaymentResult end);
/* Transfers `credits` to a new key, revokes the old key and stops the node, which uses the new key
   after a restart. With 0 credits, resumes an attempt that has already made the transfer. Returns
   NULL, or an error message if the rotation did not start. */
const char *node_rotate_key(node_Node *node, uint64_t credits, void *user);
/* Asks `buyer`, which must be connected, what it would pay `seller`. The result is reported to
   node_api_priced, or to node_api_price_unknown after a timeout. */
void node_quote(node_Node *node, node_Peer *buyer, const node_Peer *seller, uint64_t amount,
                void *user);
void node_on_price_request(node_Node *node, node_Peer *from, const uint8_t *data, size_t len);
void node_on_price_response(node_Node *node, const node_Peer *from, const uint8_t *data,
                            size_t len);
void node_expire_requests(node_Node *node); /* times out price requests */

/* ---- the part in the consensus group: seat.c ---- */

/* Reads the log. Returns false, after reporting the reason, if the node must not start. */
bool node_raft_begin(node_Node *node);
void node_raft_start(node_Node *node); /* call it when the core is running */
void node_raft_end(node_Node *node);   /* waits until the disk has finished */
bool node_raft_is_bootstrapping(
    const node_Node *node); /* whether it opens the first books of its region */
uint32_t node_raft_generation(const node_Node *node);
uint64_t node_raft_time(const node_Node *node); /* when the latest record was stored */
void node_raft_request(node_Node *node, const mesh_messages_GroupRequest *proposal,
                       dol_String entry);
void node_raft_message(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len);
bool node_raft_work(node_Node *node); /* returns whether it must be called again */
/* Begins to hand leadership over to another voter that is running. Returns false if this node does
   not lead, or if there is no such voter. */
bool node_raft_transfer_leader(node_Node *node);
uint64_t node_raft_due(const node_Node *node); /* the time at which it needs the next call */

typedef struct node_RaftStatus {
    bool votes, leads;
    uint64_t term, committed, applied, entries, log_bytes, records;
} node_RaftStatus;
void node_raft_status(const node_Node *node, node_RaftStatus *status);

/* ---- broadcasts: broadcast.c ---- */

/* Sends to all connected nodes. Returns false if the length is not 1 to NODE_BROADCAST_MAX_BYTES.
 */
bool node_broadcast(node_Node *node, const uint8_t *data, size_t len);
void node_on_broadcast(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len);

/* ---- the HTTP API: api/ ---- */

/* These complete the HTTP request `user`, which was passed to a function of payments.c. */
void node_api_paid(node_Node *node, void *user, economy_calls_PaymentResult result);
void node_api_priced(void *user, bool accepted, uint64_t surcharge, uint64_t tax);
void node_api_price_unknown(void *user);
/* Starts the HTTP server. Returns false after reporting an error. */
bool node_api_begin(node_Node *node);
http_Server *node_api_server(const node_Node *node); /* valid after node_api_begin */
void node_api_end(node_Node *node);

#endif
