/* A deterministic simulator: a network of nodes in one thread, with one seed and one virtual clock.
   The same configuration and the same calls produce the same run, bit for bit, on every machine.
   The network delays, drops and duplicates frames; nodes are killed, paused and restarted. The
   simulator tracks the ground truth and checks the nodes' state against it. */
#ifndef ENR_SIM_SIM_H
#define ENR_SIM_SIM_H

#include "enr/core/core.h"
#include "enr/dev/sim/random.h"

#include <chaos/scenarios.h>
#include <paths/candidate.h>
#include <scheduler/replication.h>

#include <assert.h>
#include <stdio.h>

/* Incomplete for the same reason as the types in core.h; <chaos/audit.h> defines them. */
typedef struct chaos_audit_Auditor chaos_audit_Auditor;
typedef struct dol_List_node_status_NodeStatus dol_List_node_status_NodeStatus;

typedef uint64_t sim_Time; /* microseconds since the start of the run */
#define SIM_MS 1000u
#define SIM_SECOND 1000000u
#define SIM_NEVER UINT64_MAX
#define SIM_EPOCH_MS 1798761600000u /* Unix time at the start of every run: 2027-01-01 */
#define SIM_SERVICE "dns"           /* the service of sim_Config.service_replicas */

/* Properties of the network. Probabilities are in parts per million. */
typedef struct sim_Link {
    sim_Time latency, jitter; /* minimum delay, and maximum random extra delay */
    uint32_t loss, twice;
} sim_Link;

enum { SIM_MAX_NETWORKS = 4 };

typedef struct sim_Config {
    uint32_t leaves, nexuses, poteau_mitans; /* there is one region for each nexus */
    uint32_t joiners; /* how many of the last nodes are not members until sim_join admits them */
    uint64_t seed;
    uint64_t balance;     /* initial balance of each node */
    uint64_t reserve;     /* credits in the pool of each region */
    sim_Time pay_every;   /* mean time between two purchases of one node; 0 for none */
    sim_Time trade_every; /* mean time between two market orders of one node */
    sim_Link link;
    uint8_t format; /* the nodes' newest format, or 0 for that of the build */
    uint32_t skew;  /* maximum initial clock offset, in ms */
    uint32_t drift; /* maximum clock drift, in parts per million */
    /* How many times slower the slowest machine is than the fastest, in handling events and in
       writing to disk. With 0, handling an event takes no time. */
    uint32_t speed_spread;
    /* Use a single writer per region instead of Raft, even if the build includes Raft. */
    bool no_consensus;
    bool fixed_regions;                   /* regions neither split nor merge */
    ledger_region_size_RegionSizes sizes; /* all zero selects the defaults */
    bool no_remote_balances;              /* see NodeOptions */
    uint32_t service_replicas; /* how many replicas of a service the scheduler keeps; 0 for none */
    bool service_primary;      /* the service's setting `primary` */
    scheduler_replication_Replication service_replication;
    /* The number of separate networks between each pair of nodes, at most SIM_MAX_NETWORKS. With 0,
       each pair has one implicit path, and path selection does not run. */
    uint32_t networks;
    /* The latency from node A to node B at [A * number of nodes + B], or 0 if they have no direct
       path. NULL gives all pairs `link.latency`. It requires `networks`, and must outlive the
       world. */
    const sim_Time *topology;
    /* See `recovered` in specs/node/options.dol. The map must outlive the world. */
    dol_Map_enr_types_NodeId_enr_core_Credits recovered;
} sim_Config;

/* Returns the default configuration of `enr dev sim` for a network of this size. Each region needs
   at least one node. A network of more than three nodes also has a poteau-mitan. */
sim_Config sim_default_config(uint32_t nodes, uint32_t regions);

/* The kinds of faults: the actions of specs/chaos/scenarios.dol. */
typedef chaos_scenarios_ChaosAction_action_type sim_FaultKind;

/* The direction in which a PartitionNetwork fault blocks the frames of the affected nodes. It is
   passed as the fault's `strength`. The order matches DIRECTIONS in specs/chaos/scenarios.dol. */
typedef enum sim_Direction { SIM_BOTH_WAYS, SIM_INCOMING, SIM_OUTGOING } sim_Direction;

typedef struct sim_World sim_World;

/* A node's latest order in the market of its region. */
typedef struct sim_Bid {
    uint64_t order; /* the order's id, or 0 if there is none to cancel */
    /* upper bound on the credits that any node can have paid or earned through a confirmation */
    uint64_t worst;
    uint64_t unconfirmed[16]; /* trades that the node has bought; further ones time out */
    uint32_t unconfirmed_count, region, serial;
    bool open; /* the result of the request is still pending */
} sim_Bid;

/* Purchase counts since the latest partition began. One instance covers either one side of the
   partition or a single node. */
typedef struct sim_Traffic {
    uint64_t inside_done, inside_failed, without_replica, outside_refused;
    uint64_t outside_broken; /* see Traffic in specs/chaos/observation.dol */
    uint64_t with_rights;    /* purchases paid from a prefunded balance in another region */
    /* The maximum latency of a purchase made while there was no quorum. Time spent waiting for a
       lower price is excluded. */
    sim_Time slowest;
} sim_Traffic;

/* A node's side of the lease of the service. */
typedef struct sim_Service {
    uint64_t token;   /* with which the latest process has started; 0 unless it is a primary */
    sim_Time kill_at; /* when the watchdog ends that process, even if the node is paused */
    bool is_stopping, has_claim, has_reply;
    enr_primaries_Claim claim;
    dol_Option_enr_leases_Lease reply;
} sim_Service;

typedef struct sim_Node {
    sim_World *world;
    core_Node *mesh; /* NULL if the node does not run */
    /* The core from an earlier run of this node, retained so that audits can read its ledger
       replica, or NULL. If the node has stopped several times, this is the core with the most
       up-to-date replica. */
    core_Node *remains;
    /* The result of core_save_voters when the node last stopped; simulates the file `voters`. */
    char *saved_voters;
    size_t saved_voters_len;
    /* The same for core_save_snapshots and the file `snapshots`. */
    char *saved_snapshots;
    size_t saved_snapshots_len;
    char name[16];
    uint32_t region; /* region index, in order of creation */
    uint32_t index;
    uint8_t format; /* if not 0, replaces sim_Config.format at the next start */
    uint32_t side;  /* id of the partition that isolates the node, or 0 */
    /* For each kind of fault, the id of the active fault that affects this node, or 0. */
    uint32_t faults[chaos_scenarios_ChaosAction_action_type_case_count];
    sim_Time paused_until;    /* the node is paused until this time */
    sim_Time wake;            /* when the node's next SIM_WAKE event is due, or SIM_NEVER */
    uint64_t wanted;          /* the last result of core_next_deadline */
    int64_t skew, drift;      /* clock offset in ms, and drift in parts per million */
    int64_t clock_error_ms;   /* how far the wall clock is ahead, in addition to `skew` */
    int64_t origin_ms;        /* shifts the core's elapsed time; differs from boot to boot */
    sim_Time suspended_until; /* the machine receives no packets until this time */
    uint32_t slowness;        /* from 1 to sim_Config.speed_spread, or 0 if that is 0 */
    uint32_t address;         /* how often the machine's address has changed */
    sim_Time write_delay;     /* added to the duration of each write to the log */
    uint64_t starts;          /* how often it has been started */
    sim_Time served;          /* when it last bought or sold something */
    /* `spent` and `earned` count the credits of confirmed purchases. `maybe_spent` and
       `maybe_earned` count the credits of purchases whose result is unknown. */
    uint64_t spent, earned, maybe_spent, maybe_earned;
    /* the part of `spent` that was paid to the revival pool as surcharges and may be paid back */
    uint64_t surcharges;
    sim_Bid bid;
    sim_Traffic traffic;
    bool has_led; /* before a restart */
    bool touched; /* a fault has emptied its wallet, or has made the node hostile */
    sim_Time died;
    bool has_joined, revoked; /* see sim_join and sim_revoke */
    bool reboots;             /* it is down and will restart by itself */
    /* whether the node runs a replica of the service; valid only while it is alive */
    bool runs_service;
    /* number of service replicas in the node's latest AddressesChanged action */
    uint32_t service_addresses;
    sim_Service service;
} sim_Node;

typedef struct sim_Counts {
    uint64_t steps, frames, bytes, lost, largest, damaged, faults;
    uint64_t quarantined; /* logs that were set aside because they were corrupt or outdated */
    uint64_t asked;       /* purchases started */
    uint64_t abandoned;   /* purchases whose buyer died */
    uint64_t overcharged; /* purchases that cost more than the buyer's limit */
    /* market totals: orders placed, trades made, credits traded and fees paid */
    uint64_t offers, fills, traded, fees;
    uint64_t service_starts;
    uint64_t path_probes, handshakes; /* 0 unless sim_Config.networks is set */
    uint64_t ended[economy_calls_PaymentResult_case_count]; /* purchases by result */
} sim_Counts;

/* Callbacks for when a region elects a leader, when a node fails, and when a LedgerCall::Read ends.
   Each may be NULL. */
typedef struct sim_Listener {
    void *user;
    void (*leader)(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term);
    void (*fault)(void *user, sim_World *world, uint32_t node, dol_String why);
    void (*read)(void *user, sim_World *world, uint32_t node, uint64_t request,
                 const ledger_queries_ReadResult *result);
    /* If set, receives the results of calls to the economy instead of the built-in workload. */
    void (*ended)(void *user, sim_World *world, uint32_t node, uint64_t request,
                  const economy_calls_PaymentResult *result);
    /* Receives each request for the lease of the service twice: when it is sent, with `result`
       NULL, and when it ends. */
    void (*lease)(void *user, uint32_t node, const enr_primaries_Claim *claim,
                  const economy_calls_PaymentResult *result);
} sim_Listener;

/* Returns NULL if memory is exhausted or a node fails to start. In the latter case, *why is set to
   an error message that the caller must free. */
sim_World *sim_new(const sim_Config *plan, const sim_Listener *listener, char **why);
void sim_free(sim_World *world);

/* Runs all events up to the given time, and advances the clock to that time. */
void sim_run(sim_World *world, sim_Time until);
sim_Time sim_now(const sim_World *world);

uint32_t sim_count(const sim_World *world);
sim_Node *sim_node(sim_World *world, uint32_t index);
/* Returns the node with this name, or NULL if there is none. */
sim_Node *sim_find(sim_World *world, dol_String name);
const sim_Counts *sim_counts(const sim_World *world);
const sim_Config *sim_config(const sim_World *world);
bool sim_is_alive(const sim_Node *node);

/* Starts a fault on the given nodes and returns the fault's id. The meaning of `strength` and
   `variance` depends on `kind`; see Strike in specs/chaos/runner.dol. `until` is the time at which
   the caller will end the fault with sim_heal, or SIM_NEVER. Nodes that the fault kills are
   restarted when it ends. */
uint32_t sim_inject_fault(sim_World *world, sim_FaultKind kind, const uint32_t *nodes,
                          uint32_t count, uint64_t strength, uint64_t variance, sim_Time until);
void sim_heal(sim_World *world, uint32_t fault);
/* Returns how often a fault has had an effect: a frame lost, a node killed, a write refused. */
uint64_t sim_effects(const sim_World *world, uint32_t fault);

/* Returns the status of each running node, allocated in the current call of `ctx`. To save time,
 * most statuses omit the individual wallets. In each region, at least one of the most up-to-date
 * voters includes them. */
dol_List_node_status_NodeStatus sim_statuses(const sim_World *world, dol_Context *ctx);
/* Passes the last ledger replica of each stopped node to `auditor`, if that replica is more up to
   date than those in `statuses`. Without these replicas, the audit could miss an inter-region
   transfer that a nexus acknowledged just before it stopped. */
void sim_show_remains(const sim_World *world, dol_Context *ctx, chaos_audit_Auditor *auditor,
                      dol_List_node_status_NodeStatus statuses);

/* Makes a local call on a running node. `call` is a value of the channel's call_type. */
bool sim_call(sim_World *world, sim_Node *node, core_ChannelId channel, const void *call);
/* Returns the number of live nodes that run the service of sim_Config.service_replicas. */
uint32_t sim_service_replicas(const sim_World *world);
/* Whether the node's machine runs the service as the primary. A paused node's process runs on. */
bool sim_is_primary(const sim_Node *node);

/* Make a running node serve or report the API key of the action AbuseApiKey. */
void sim_use_key(sim_World *world, sim_Node *node, uint64_t tokens);
void sim_report_key(sim_World *world, sim_Node *node);
/* Must be called inside dol_call. */
chaos_observation_KeyView sim_view_key(dol_Context *ctx, sim_World *world, const sim_Node *node);

/* The protocols that a network drops. */
typedef enum sim_Cut { SIM_CUT_NONE, SIM_CUT_UDP, SIM_CUT_TCP, SIM_CUT_ALL } sim_Cut;
/* Sets what one of the sim_Config.networks drops in the direction from `from` to `to`. */
void sim_cut_network(sim_World *world, const sim_Node *from, const sim_Node *to, uint32_t network,
                     sim_Cut cut);
/* Returns the path on which `from` sends frames to `to`. Network K has the address "netK:1". */
paths_candidate_Path sim_active_path(const sim_World *world, const sim_Node *from,
                                     const sim_Node *to);

/* Makes a machine's wall clock wrong by `error_ms`, but not earlier than 1970. The node need not be
   running. */
void sim_set_clock(sim_World *world, sim_Node *node, int64_t error_ms);

void sim_kill(sim_World *world, sim_Node *node);
/* Restarts a node that was killed. Only what was on its disk survives. */
void sim_start(sim_World *world, sim_Node *node);

/* Admits and starts one of the nodes of sim_Config.joiners. It has no credits. */
void sim_join(sim_World *world, sim_Node *joiner, bool may_vote);
/* Revokes a member on all nodes, and stops it for good. */
void sim_revoke(sim_World *world, sim_Node *member);
/* Makes `from` sign any message of the channel, and hands the frame to `to` without delay. Both
   nodes must be running. */
void sim_send_now(sim_World *world, const sim_Node *from, const sim_Node *to,
                  core_ChannelId channel, const void *message);

/* Returns the leader of a region according to its group, or NULL if there is none. */
sim_Node *sim_leader(sim_World *world, uint32_t region);

/* Returns the number of regions created so far, including those that no longer exist. */
uint32_t sim_regions(const sim_World *world);
/* Returns the RegionId that the DOL code uses for the region with this index. */
uint64_t sim_region_id(const sim_World *world, uint32_t region);

/* Returns a description of the log backend: "a consensus group for each region", or "one writer for
   each region" if the build or the configuration has no consensus groups. */
const char *sim_consensus_mode(const sim_World *world);

/* Returns the expected credit supply: credits minted minus credits destroyed. */
uint64_t sim_supply(const sim_World *world);
/* Returns the total credits in all ledgers and in inter-region transfers in flight. */
uint64_t sim_circulating(sim_World *world);

/* Sets *amount to a node's total balance over all ledgers at the last call of sim_circulating.
   Returns false if the node was in no ledger. */
bool sim_owned(sim_World *world, const sim_Node *node, uint64_t *amount);

/* Whether a balance is consistent with the node's purchases and sales, with a tolerance for taxes
   and for purchases with an unknown result. */
bool sim_explains(const sim_World *world, const sim_Node *node, uint64_t balance);
/* Whether the log of the node's region can be written now and the node can reach the writers. */
bool sim_can_write(sim_World *world, const sim_Node *node);
const sim_Traffic *sim_traffic(const sim_World *world, bool cut_off);
/* Returns the number of log entries on which two nodes diverged. */
uint64_t sim_contradictions(const sim_World *world);

/* Returns a hash of the state of all running nodes. Identical runs produce the same hash. */
uint64_t sim_hash(sim_World *world);

/* ---- Byzantine behaviour, shared with real nodes ---- */

enum { SIM_MAX_FALSE_UPDATES = 6 /* UPDATES_PER_FRAME in specs/mesh/messages.dol */ };
/* Inverts a gradient. */
void sim_invert(enr_core_ResourceGradient *gradient);
/* Appends a forged membership update to `updates`. The list is copied to the buffer `room` to make
   space. Returns false if the list is too long for the buffer. */
bool sim_spread(dol_List_mesh_messages_Update *updates, const mesh_messages_Update *false_update,
                mesh_messages_Update room[SIM_MAX_FALSE_UPDATES]);

#endif
