/* The daemon: it drives the core (core.h) and the Raft member (consensus.h) with real sockets,
   clocks and disks. Everything runs on one event loop, except disk writes. */
#ifndef ENR_NODE_NODE_H
#define ENR_NODE_NODE_H

#include "enr/base/common/log.h"
#include "enr/base/consensus/consensus.h"
#include "enr/host/holds.h"
#include "enr/platform/config/config.h"
#include "enr/platform/identity/roster.h"
#include "enr/platform/net/datagram.h"
#include "enr/platform/net/inbox.h"
#include "enr/platform/net/messages.h"
#include "enr/platform/storage/wal.h"
#include "enr/platform/storage/recorder.h"
#include "enr/platform/net/bytestream.h"
#include "enr/base/os/resources.h"
#include "enr/host/driver.h"
#include "enr/platform/storage/sql_export.h"
#include "enr/platform/tlog/store.h"

#include <logs/retention.h>

#include <uv.h>

enum {
    NODE_EVENTS = 200, /* number of recent events retained for the status page */
    NODE_EVENT_MAX_BYTES = 200,
    NODE_BROADCAST_HISTORY = 64,    /* number of recent broadcasts retained */
    NODE_BROADCAST_MAX_BYTES = 1000 /* maximum size of a broadcast */
};

typedef struct node_Event {
    uint64_t at;
    log_Level level;
    const char *name; /* a string literal, such as "member.suspect" */
    char text[NODE_EVENT_MAX_BYTES];
} node_Event;

/* A broadcast from a local client of the node `from`. */
typedef struct node_Broadcast {
    char from[NODE_ID + 1];
    uint8_t data[NODE_BROADCAST_MAX_BYTES];
    size_t len;
} node_Broadcast;

/* See upkeep.h. The times are in Host.seconds. */
typedef struct node_Upkeep {
    bool has_caught_up, is_overridden;
    uint64_t shape; /* changes when a log is added or replaced */
    uint64_t next_collection_s, next_compaction_s;
    logs_retention_Examination examination;
} node_Upkeep;

typedef struct node_Counts {
    uint64_t frames_in, frames_out, bytes_in, bytes_out;
    uint64_t verdicts[NODE_VERDICTS];              /* number of datagrams by verdict */
    uint64_t refused;                              /* authentic frames that the core rejected */
    uint64_t connections_failed[NODE_STREAM_ENDS]; /* by cause */
    uint64_t paid, unpaid, faults, written;
} node_Counts;

/* A payment or price request that a local client is waiting for. */
typedef struct node_Payment {
    uint64_t request;
    const node_Peer *asked; /* the peer that was asked for a price; NULL for a payment */
    uint64_t until;         /* deadline in ms, or 0 if the core enforces the timeout */
    void *user;             /* NULL once the client has disconnected */
    struct node_Payment *next;
    host_PaymentHandler *on_result;
    bool is_uncounted; /* a lookup or a lease, which is no payment */
} node_Payment;

struct node_Node;

/* What the program that runs a node adds to it. The callbacks may be NULL. */
typedef struct node_Plugin {
    /* Called once the core exists, before the event loop runs. */
    void (*started)(void *user, struct node_Node *node);
    /* Alters an outgoing message, so that chaos tests can make the node Byzantine. */
    void (*tamper)(void *user, core_ChannelId channel, void *message);
    void *user;
} node_Plugin;

typedef struct node_Raft node_Raft;
typedef struct node_Api node_Api;
typedef struct node_Audit node_Audit;
typedef struct node_InviteCode node_InviteCode;
typedef struct node_Replication node_Replication;

/* The most recently logged state of a peer, used to log only changes. */
typedef struct node_ReportedState {
    mesh_messages_MemberState state;
    bool shut;     /* this node has closed its septal gate to the peer */
    bool isolated; /* according to the ledger */
} node_ReportedState;

typedef struct node_Node {
    node_Config config;
    log_Logger logger;
    node_Identity me;
    node_Network network;
    node_Peers peers;
    node_Roster roster;
    uint8_t directory_format;        /* see storage/directory_format.h */
    uint8_t reported_missing_format; /* the latest core_missing_format that was logged */
    uint64_t checked_version;        /* of the roster, when the due statements were last written */
    uint64_t next_renewal_s;         /* compared with host.seconds */
    unsigned seconds_since_leaving;
    /* The streams of the strangers that may send their logs, oldest first. */
    node_Stream *presentations[NODE_MAX_PRESENTATIONS];
    size_t presentation_count;
    node_InviteCode *invite_code; /* or NULL */
    bool is_refusal_logged;       /* a peer has refused this node's logs */
    bool must_recheck_links;      /* a peer has lost its membership or replaced its key */
    bool must_restart;
    bool has_lost_directory;
    uint64_t instance; /* see node/duplicates.h */
    node_Links *links;
    node_ByteStreams *bytestreams;
    node_Transport transport; /* used if gossip.bus is set */
    uv_loop_t loop;
    uv_udp_t udp;
    bool udp_is_ipv6; /* whether the socket has the family AF_INET6 */
    /* One byte larger than the maximum datagram, so that oversized datagrams can be detected. */
    char receive_buffer[NODE_DATAGRAM_MAX_BYTES + 1];
    uv_check_t polled; /* runs after datagrams have been received */
    uv_idle_t busy;    /* keeps the loop from blocking while the inbox is not empty */
    node_Inbox inbox;
    uv_tcp_t tcp;
    bool tcp_is_closed; /* after a failure to accept, until node_resume_listening succeeds */
    uv_timer_t waker, second;
    uv_signal_t signals[2];
    uint64_t base, started; /* node_now and os_uptime_ms when the node started */
    uint64_t suspended_ms;  /* the latest result of os_suspended_ms */
    core_Context *core;
    core_Node *mesh;
    FILE *record; /* recording of the core's inputs, or NULL */
    node_Raft *raft;
    node_Api *api;
    tlog_Store *logs;
    node_Replication *replication;
    node_Audit *audit;
    int lock; /* the descriptor from node_lock_directory, or -1 */
    const node_Plugin *companion;
    Host host; /* of the drivers */
    node_SqlExport *view;
    uint64_t viewed; /* index of the last log entry passed to the SQL export */
    /* frames that the node has sent to itself, each prefixed with its 4-byte length */
    node_Bytes loopback;
    node_Payment *payments;
    const node_Peer *grantee; /* whose grant is being paid, or NULL; see node/grants.h */
    bool has_no_grants;
    node_Counts counts;
    uint64_t latest_fault_ms; /* when the core or a driver has last trapped, or 0 */
    node_Upkeep upkeep;
    os_Resources resources;
    node_Event events[NODE_EVENTS];
    uint64_t event_count;
    node_Broadcast broadcasts[NODE_BROADCAST_HISTORY];
    uint64_t broadcast_count;
    node_ReportedState *reported; /* parallel to peers.list */
    uint64_t last_redistribution; /* time of the last known redistribution in ms, or 0 */
    uint64_t leaving;             /* when the shutdown signal arrived, or 0 */
    bool is_handing_over;         /* a leadership transfer began with the shutdown */
    bool settling, ending;
    uint64_t refusal_logged_at; /* see node_on_refused */
} node_Node;

/* Runs a node until it receives SIGTERM or SIGINT, and returns the process's exit status. If
   `record` is not NULL, all inputs of the core are recorded in that file. The last two arguments
   may be NULL. */
int node_run(const char *config_path, const char *record, const node_Plugin *companion,
             const log_Logger *logger);

/* Passes an input to the core, and records it if recording is on. On failure, logs the error and
   returns false. */
bool node_input(node_Node *node, node_InputKind kind, uint64_t number, dol_String bytes);

/* ---- clock.c; see docs/enr/design/membership.md#time ---- */

void node_start_clock(node_Node *node);
/* Returns elapsed time in ms, including time spent in suspend. The origin differs in each run. */
uint64_t node_now(const node_Node *node);
/* Returns the core's wall clock as Unix time in ms. It may be wrong, and may jump. */
uint64_t node_wall_ms(const node_Node *node);
/* Notices a jump of the system clock or a resume from suspend. Call it once a second. */
void node_follow_clock(node_Node *node);

/* Peers exchange their wall clocks, so that a node can warn of a wrong one. */
void node_send_clock(node_Node *node, node_Peer *peer);
void node_on_clock(const node_Node *node, node_Peer *peer, const uint8_t *data, size_t len);
/* Returns the absolute difference between the peer's wall clock and this node's, in ms. */
uint64_t node_clock_offset_ms(const node_Node *node, const node_Peer *peer);
void node_check_clock(node_Node *node);

/* Logs an event. The event is also retained for the status page, regardless of the log level.
   `name` must be a string literal, and must be listed in docs/enr/reference/log-events.md. */
__attribute__((format(printf, 4, 5))) void
node_log_event(node_Node *node, log_Level level, const char *name, const char *format, ...);

/* Each of these functions logs what has changed since its previous call. They are defined in
   events.c. */
void node_watch_peers(node_Node *node);
void node_watch_ledger(node_Node *node, const node_status_NodeStatus *node_status);

/* Starts receiving datagrams (see receive.c). Returns 0 or a libuv error code. */
int node_receive(node_Node *node);
/* Authenticates an untrusted datagram, and passes it to node_on_datagram if it is valid. */
void node_take_datagram(node_Node *node, const node_Route *from, const uint8_t *data, size_t len);
/* Implements node_LinkHandler.datagram. `user` is the node. */
void node_on_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                      const uint8_t *data, size_t len);
/* Passes an authenticated frame from a peer to the core. */
void node_take_frame(node_Node *node, const uint8_t *frame, size_t len);
/* Connects to the configured message bus (see nats_transport.c). Returns false after logging an
   error. */
bool node_open_bus(node_Node *node);

/* Performs pending work and arms the timer for the next deadline. Call it after each event. */
void node_process_pending(node_Node *node);
/* Queues a message for a peer: see node_link_send. */
void node_send_stream(node_Node *node, node_Peer *peer, node_StreamMessageType type,
                      const void *data, size_t len);

/* Stops the node after the current callback, and starts it again in the same process. */
void node_restart(node_Node *node);

/* ---- payments, market orders and prices: payments.c ---- */

/* Makes a local call on the core. `call` is a value of the channel's call_type. Returns false if
   the call failed, in which case nothing has changed. Must not be called from an effect. */
bool node_submit(node_Node *node, core_ChannelId channel, const void *call);
/* Submits a payment call, after filling in its `request`. Unless `user` is NULL, `on_result`
   receives the result, possibly before this function returns. */
void node_submit_payment(node_Node *node, economy_calls_EconomyCall *call, uint64_t *request,
                         host_PaymentHandler *on_result, void *user);
/* Drops the results for `user`. The payments themselves continue. */
void node_forget_payments(node_Node *node, const void *user);
void node_on_payment_result(node_Node *node, uint64_t request, economy_calls_PaymentResult end);
/* Asks `buyer`, which must be connected, what it would pay `seller`. The result is reported to
   node_api_priced, or to node_api_price_unknown after a timeout. */
void node_quote(node_Node *node, node_Peer *buyer, const node_Peer *seller, uint64_t amount,
                void *user);
void node_on_price_request(node_Node *node, node_Peer *from, const uint8_t *data, size_t len);
void node_on_price_response(node_Node *node, const node_Peer *from, const uint8_t *data,
                            size_t len);
void node_expire_requests(node_Node *node); /* times out price requests */

/* ---- the Raft member: raft.c ---- */

/* Reads the write-ahead log. Returns false, after logging an error, if the node must not start. */
bool node_raft_begin(node_Node *node);
void node_raft_start(node_Node *node); /* call it when the core is running */
void node_raft_end(node_Node *node);   /* call it after the event loop has ended */
/* whether this node creates its region's ledger */
bool node_raft_is_bootstrapping(const node_Node *node);
uint32_t node_raft_generation(const node_Node *node);
void node_raft_request(node_Node *node, const mesh_messages_GroupRequest *proposal,
                       dol_String entry);
void node_raft_message(node_Node *node, node_Peer *from, const uint8_t *data, size_t len);
/* Tells the core which node founded a region. Only the first call for a region has an effect. */
void node_raft_founded(node_Node *node, uint64_t region, const char *founder);
/* Reports proof that the data directory was rolled back. */
void node_raft_rolled_back(node_Node *node);
bool node_raft_work(node_Node *node); /* returns whether it must be called again */
/* Starts a leadership transfer to a live voter. Returns false if this node is not the leader or the
   transfer cannot start. */
bool node_raft_transfer_leader(node_Node *node);
uint64_t node_raft_due(const node_Node *node);    /* when node_raft_work must next be called */
uint64_t node_raft_age_ms(const node_Node *node); /* see core_voter_age_ms */

enum { NODE_MAX_LOG_ENTRIES = 4096 }; /* see core_VoterDriver.max_entries */

typedef struct node_RaftStatus {
    bool votes, leads, is_changing_voters, is_write_failing;
    uint64_t term, committed, applied, entries, log_bytes, records;
} node_RaftStatus;
void node_raft_status(const node_Node *node, node_RaftStatus *status);

/* ---- broadcasts from local clients: broadcast.c ---- */

/* Sends a broadcast to all connected peers. Returns false unless `len` is between 1 and
   NODE_BROADCAST_MAX_BYTES. */
bool node_broadcast(node_Node *node, const uint8_t *data, size_t len);
void node_on_broadcast(node_Node *node, const node_Peer *from, const uint8_t *data, size_t len);

/* ---- the HTTP API: api/ ---- */

/* These functions complete a deferred HTTP request by sending its response. `user` is the HTTP
   request that was passed to node_quote. */
void node_api_priced(void *user, bool accepted, uint64_t surcharge, uint64_t tax);
void node_api_price_unknown(void *user);
/* Implements core_Effects.read. `user` is the node. */
void node_api_read(void *user, uint64_t request, const ledger_queries_ReadResult *result);
/* Starts the HTTP servers, and sets host.api and host.page. Returns false after reporting an error.
 */
bool node_api_begin(node_Node *node);
/* Replaces the status page's token and writes it to api.token. The old token becomes invalid even
   if writing fails, in which case the function prints an error. */
void node_api_rotate_token(node_Node *node);
void node_api_end(node_Node *node);

#endif
