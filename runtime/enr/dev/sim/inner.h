/* Internal declarations of the simulator. */
#ifndef ENR_SIM_INNER_H
#define ENR_SIM_INNER_H

#include "enr/core/json.h"
#include "enr/dev/sim/sim.h"

#include <paths/subsystem.h>
#include <scheduler/subsystem.h>

typedef enum sim_Kind {
    SIM_FRAME,        /* a frame arrives */
    SIM_WAKE,         /* the timers of a node are due */
    SIM_BUY,          /* a node makes its next purchase */
    SIM_TRADE,        /* a node places its next market order */
    SIM_SERVICE_WORK, /* the scheduler's driver has a call to make */
    SIM_DRAIN,        /* a wallet is emptied */
    SIM_HOSTILE,      /* a hostile node sends its next message */
    SIM_REBOOT,       /* one step of a node's reboot: stopping it, or starting it again */
    SIM_SYNC_CLOCK,   /* a time server corrects the wall clock */
    SIM_REPORT_CLOCK, /* a node that was paused notices a jump of the wall clock */
    SIM_PATH,         /* an event of path selection, such as the arrival of a probe */
    SIM_GROUP,        /* a message of a consensus group arrives */
    SIM_TICK,         /* a Raft member's tick */
    SIM_STORED,       /* a disk has finished a write */
    SIM_LEDGER,       /* single-writer mode: a voter receives log entries */
    SIM_LEADER,       /* single-writer mode: a voter is notified of the current leader */
    SIM_REVIEW        /* single-writer mode: a region checks whether its writer is alive */
} sim_Kind;

typedef struct sim_Event {
    sim_Time at;
    sim_Kind kind;
    uint32_t node; /* the index of a node, or of a region for events that concern a region */
    uint32_t from;
    /* How many times the node had been started when the event was scheduled. The event is discarded
       if the node has restarted since then. */
    uint64_t starts;
    bool late;           /* the event has already been delayed for a slow machine */
    bool damaged;        /* the signature is invalid */
    unsigned char *data; /* the bytes of a frame or message, from sim_keep_bytes; or NULL */
    size_t len;
} sim_Event;

/* A binary min-heap of references to events, ordered by time. */
typedef struct sim_Heap {
    struct sim_Ticket *tickets;
    size_t len;
} sim_Heap;

/* The queue of pending events. Events with equal times run in insertion order. A zeroed struct is
   an empty queue. */
typedef struct sim_Events {
    /* Events that are due shortly, mostly frames, go into `soon`. The rest, mostly timers, go into
       `later`. Frames are by far the most frequent events, and they are queued faster in a small
       heap that does not also hold the many waiting timers. */
    sim_Heap soon, later;
    sim_Time latest; /* time of the last event taken */
    sim_Event *slots;
    uint32_t *unused; /* a stack of free slots */
    size_t cap;       /* capacity of each array above */
    uint64_t added;
    void *spare; /* free list of payload blocks */
} sim_Events;

/* Adds an event. The caller may set its other fields until the next event is added. */
sim_Event *sim_add(sim_Events *events, sim_Time at, sim_Kind kind, uint32_t node);
/* Requeues an event for a later time. */
void sim_postpone(sim_Events *events, const sim_Event *event, sim_Time at);
/* Removes the earliest event. Returns false if no event is due by `until`. */
bool sim_take(sim_Events *events, sim_Time until, sim_Event *event);
/* Copies the payload of an event. Free the copy with sim_drop_bytes after the event has run. */
unsigned char *sim_keep_bytes(sim_Events *events, dol_String bytes);
void sim_drop_bytes(sim_Events *events, const sim_Event *event);
void sim_events_free(sim_Events *events);

/* The log backend of the regions: either Raft groups or a single writer. */
typedef struct sim_ConsensusMode {
    const char *name;
    bool (*begin)(sim_World *world);                 /* called when all nodes have started */
    void (*start)(sim_World *world, sim_Node *node); /* called when a node has restarted */
    void (*stop)(sim_World *world, sim_Node *node);  /* called when a node was killed */
    void (*proposal)(sim_World *world, sim_Node *node, const mesh_messages_GroupRequest *proposal,
                     dol_String entry);
    void (*happen)(sim_World *world, const sim_Event *event);
    /* Called after every call on a node, to execute the node's requests. */
    void (*settle)(sim_World *world, sim_Node *node);
    sim_Node *(*leader)(sim_World *world, uint32_t region);
    /* Whether the node can currently write to its region's log: the log must be available, and its
       writers must be reachable from the node. */
    bool (*writes)(sim_World *world, const sim_Node *node);
    /* Flips a random bit in the log of a stopped node. Returns false if the node has no log. NULL
       if the backend has no disks. */
    bool (*flip_bit)(sim_World *world, const sim_Node *node);
    /* Saves an image of the node's disk. NULL if the backend has no disks. */
    void (*save_image)(sim_World *world, const sim_Node *node);
    /* Replaces the disk of a stopped node by the saved image, or by a copy of its files. */
    void (*restore_image)(sim_World *world, const sim_Node *node, bool copies_files);
    void (*end)(sim_World *world);
} sim_ConsensusMode;

extern const sim_ConsensusMode sim_writer;
#ifdef SIM_CONSENSUS
extern const sim_ConsensusMode sim_consensus;
#endif

enum { SIM_VOTERS = 5 };

/* A purchase in progress. */
typedef struct sim_Purchase {
    sim_Time at;
    uint32_t buyer, seller;
    uint64_t amount;
    double most;     /* maximum price multiplier that the buyer accepts */
    uint32_t serial; /* increases each time this element of `deals` is reused */
    bool inside;     /* buyer and seller were on the same side of a partition */
    uint32_t next;   /* free list: the index of the next unused element of `deals` */
    bool open;
} sim_Purchase;

typedef struct sim_Fault {
    sim_FaultKind kind;
    uint64_t strength, variance, effects;
    bool over;
} sim_Fault;

/* Hashes of a region's log entries, by index, used to check that all nodes apply the same
   entries. */
typedef struct sim_Log {
    uint64_t id; /* the region's RegionId in the DOL code */
    uint64_t *hashes;
    uint64_t len;
} sim_Log;

typedef struct sim_Pair sim_Pair;

struct sim_World {
    sim_Config plan;
    sim_Listener listener;
    core_Context *core;
    sim_Time now;
    sim_Events events;
    sim_Node *nodes;
    sim_Pair *pairs; /* the paths of each ordered pair of nodes; NULL if plan.networks is 0 */
    const sim_ConsensusMode *consensus_mode;
    void *kept; /* private data of the log backend */
    enr_types_NodeRecord *records;
    uint32_t count;
    sim_Random network, customers, births, disks, traders, hostility;
    sim_Event *intercepted; /* if not NULL, receives the next frame instead of the network */
    /* the credits of hostile nodes, which they may have paid to anybody */
    uint64_t hostile_credits;
    sim_Counts counts;
    sim_Fault *faults; /* the first element is unused, since index 0 means no fault */
    uint32_t fault_count, fault_cap;
    sim_Log *logs; /* one per region, in order of creation */
    uint32_t region_count;
    uint64_t contradictions;
    sim_Traffic traffic[2];
    sim_Time cut_at; /* when the latest partition began */
    struct sim_Auditor *auditor;
    uint64_t drains;
    mesh_messages_Update false_updates[SIM_MAX_FALSE_UPDATES]; /* see sim_spread */
    sim_Purchase *deals;
    /* the capacity of `deals`, and the index of its first free element (deal_cap if it is full) */
    uint32_t deal_cap, free_deal;
};

/* Adds an event that is discarded if the node restarts first. */
static inline sim_Event *sim_schedule(sim_World *world, sim_Time at, sim_Kind kind,
                                      const sim_Node *node)
{
    sim_Event *event = sim_add(&world->events, at, kind, node->index);
    event->starts = node->starts;
    return event;
}

/* Returns a fault of this kind that affects node `a` or node `b`, or NULL if there is none. */
static inline sim_Fault *sim_suffers(const sim_World *world, sim_FaultKind kind, const sim_Node *a,
                                     const sim_Node *b)
{
    if (!(a->faults[kind] | b->faults[kind]))
        return NULL;
    return &world->faults[a->faults[kind] ? a->faults[kind] : b->faults[kind]];
}
void sim_tamper(sim_World *world, sim_Node *node, core_ChannelId channel, void *message);
bool sim_starves(sim_World *world, const sim_Node *node); /* see core_Effects */
bool sim_disk_is_full(sim_World *world, const sim_Node *node);
/* Counts a postponed event as an effect of the fault that has paused or suspended the node. */
void sim_count_pause(sim_World *world, const sim_Node *node);
void sim_drain(sim_World *world, const sim_Event *event);
/* The random delay of an event on this node's machine; 0 unless the machine is slow or busy. */
sim_Time sim_delay(sim_World *world, const sim_Node *node);
/* Returns a fast hash for detecting changed bytes, or 0 for empty input. The value depends on the
   host's byte order, so use it only in equality comparisons. */
uint64_t sim_digest(const void *bytes, size_t len);
/* Records that a node has applied an entry of a region's log. */
void sim_read(sim_World *world, uint32_t region, uint64_t index, dol_String entry);
/* Schedules a restart of a node that ran out of memory on an input that cannot be skipped, such as
   a log entry. */
void sim_reboot(sim_World *world, sim_Node *node);

/* Sends one arbitrary message and schedules the next, as long as the node is hostile. */
void sim_send_arbitrary(sim_World *world, sim_Node *node);
/* Passes a frame to a running node. */
void sim_receive(sim_World *world, sim_Node *node, dol_String frame);

/* The author of the ledger requests that inject faults. Its requests need no signature. */
#define SIM_INJECTOR "chaos"
/* The callbacks `sign` and `verify` of core_Effects. */
void sim_sign(void *user, core_Purpose purpose, dol_String bytes, uint8_t proof[CORE_PROOF_BYTES]);
core_Verdict sim_verify(void *user, core_Purpose purpose, dol_String by, core_KeySet keys,
                        dol_String bytes, const uint8_t proof[CORE_PROOF_BYTES]);
/* Passes the admissions and revocations so far to a node that has restarted or joined. The founders
   need no call at the start of a run, because their NodeOptions list them all. */
void sim_load_roster(sim_World *world, sim_Node *node);
bool sim_is_member(const sim_World *world, const sim_Node *node);

/* The workload: nodes buy from each other. */
void sim_buy(sim_World *world, sim_Node *node);
void sim_ended(sim_World *world, sim_Node *buyer, uint64_t request,
               economy_calls_PaymentResult end);
void sim_abandon(sim_World *world, const sim_Node *buyer);
/* Accounts for the node's purchases and sales that are still in progress. Adds the amounts that the
   node may have spent to *spent, and those it may have earned to *earned. */
void sim_open_deals(const sim_World *world, const sim_Node *node, uint64_t *spent,
                    uint64_t *earned);

/* The market workload. sim_trade makes the node place or cancel an order. sim_traded handles the
   result of a request, and returns false if it was not a market request. */
void sim_trade(sim_World *world, sim_Node *node);
bool sim_traded(sim_World *world, sim_Node *node, uint64_t request,
                const economy_calls_PaymentResult *end);
void sim_abandon_trade(sim_World *world, sim_Node *node);
void sim_open_trades(const sim_World *world, const sim_Node *node, uint64_t *spent,
                     uint64_t *earned);
bool sim_has_led(const sim_Node *node);

/* The scheduler's driver. sim_configure_services must be called whenever a node has started. */
void sim_configure_services(sim_World *world, sim_Node *node);
void sim_run_service(sim_Node *node);
/* Returns false for the result of any other call than a claim of the service's lease. */
bool sim_on_claim(sim_Node *node, uint64_t request, const economy_calls_PaymentResult *result);
void sim_on_scheduler_action(sim_Node *node, const scheduler_subsystem_Action *action);

/* The driver of the signed snapshots. A node saves them when it stops, and restores them whenever
   it has started. */
void sim_save_snapshots(sim_Node *node);
void sim_restore_snapshots(sim_World *world, sim_Node *node);

/* The driver of path selection. sim_start_paths must be called whenever a node has started. */
void sim_start_paths(sim_World *world, sim_Node *node);
void sim_stop_paths(sim_World *world, const sim_Node *node);
/* Breaks the node's connections without notice, so that both ends learn of it by a timeout. As soon
   as the node runs, it searches for new paths. */
void sim_break_connections(sim_World *world, const sim_Node *node);
/* Gives the machine a new address on every network. Requires world->pairs. */
void sim_change_address(sim_World *world, sim_Node *node);
void sim_on_paths_action(sim_Node *node, const paths_subsystem_Action *action);
void sim_on_path_event(sim_World *world, sim_Node *node, const sim_Event *event);
/* Notes that a message is being sent, and returns whether the sender's path delivers it. Requires
   world->pairs. */
bool sim_route(sim_World *world, sim_Kind kind, const sim_Node *from, const sim_Node *to,
               dol_String bytes);

typedef struct sim_Auditor sim_Auditor;
void sim_auditor_free(sim_Auditor *auditor); /* accepts NULL */

/* ---- machines.c ---- */

/* Returns the elapsed time in ms that the node's core receives as `now`. */
uint64_t sim_clock(const sim_World *world, const sim_Node *node);
/* Returns the earliest simulation time at which sim_clock is at least `clock`. */
sim_Time sim_moment_of(const sim_Node *node, uint64_t clock);
/* Chooses the origin of sim_clock for a new run of the node, as the daemon does. */
void sim_start_clock(sim_World *world, sim_Node *node);
/* Returns the machine's wall clock as Unix time in ms. */
uint64_t sim_wall_ms(const sim_World *world, const sim_Node *node);
/* Passes the wall clock to the node's core, if the node runs and the clock has jumped. */
void sim_report_clock(sim_World *world, sim_Node *node);
/* Returns a random time that the node's machine takes to handle an event. */
sim_Time sim_event_cost(sim_World *world, const sim_Node *node);
void sim_suspend(sim_World *world, sim_Node *node, sim_Time until);
/* Boots a stopped machine after a random delay. Like a Raspberry Pi, it has no real-time clock: its
   wall clock resumes where it stopped, until a time server corrects it. */
void sim_restore_power(sim_World *world, sim_Node *node);

/* Must be called after every call on a node. Reports a failure if `good` is false, and schedules
   the node's next timer event. */
void sim_after(sim_World *world, sim_Node *node, bool good);

/* Sends bytes through the simulated network, which may lose or duplicate them. */
void sim_post(sim_World *world, sim_Kind kind, const sim_Node *from, const sim_Node *to,
              dol_String bytes);
bool sim_reaches(const sim_Node *a, const sim_Node *b); /* in both directions */
sim_Time sim_travel(sim_World *world, const sim_Node *from, const sim_Node *to);
/* Returns the pair's element of sim_Config.topology. */
sim_Time sim_direct_latency(const sim_World *world, const sim_Node *from, const sim_Node *to);

/* Finds the initial voters of a region, as reported by one of its nodes, and returns their
   count. */
uint32_t sim_voters(sim_World *world, uint32_t region, uint32_t voters[SIM_VOTERS]);
/* Allocators that terminate the process when out of memory. */
void *sim_alloc(size_t count, size_t size); /* zero-initialized */
void *sim_resize(void *block, size_t size); /* like realloc; does not zero the memory */

#endif
