/* sim: a network of nodes in one thread, with one seed and one virtual clock. The same plan and the
   same calls give the same run, bit for bit, on every machine. The network delays, loses and
   duplicates frames; nodes are killed, paused and restarted. Each node's own state contains what
   the node believes. The simulator knows what is true, and judges the nodes by it. */
#ifndef ENR_SIM_SIM_H
#define ENR_SIM_SIM_H

#include "enr/core/core.h"

#include <assert.h>
#include <stdio.h>

typedef uint64_t sim_Time; /* microseconds since the beginning of the run */
#define SIM_MS 1000u
#define SIM_SECOND 1000000u
#define SIM_NEVER UINT64_MAX
#define SIM_EPOCH 1798761600000u /* ms since 1970 at the beginning of every run: 2027-01-01 */

/* Properties of the network. Probabilities are in parts per million. */
typedef struct sim_Link {
    sim_Time latency, jitter; /* the least delay, and the greatest random addition to it */
    uint32_t loss, twice;
} sim_Link;

typedef struct sim_Config {
    uint32_t leaves, nexuses, poteau_mitans; /* there is one region for each nexus */
    uint64_t seed;
    uint64_t balance;     /* credits of each node at the beginning */
    uint64_t reserve;     /* credits in the pool of each region */
    sim_Time pay_every;   /* mean time between two purchases of one node; 0 for none */
    sim_Time trade_every; /* the same for orders to the market of its region */
    sim_Link link;
    uint32_t skew;             /* greatest error of a clock at the beginning, in ms */
    uint32_t drift;            /* greatest error of a clock's speed, in parts per million */
    bool one_writer;           /* no consensus groups, even if the build has them */
    uint32_t service_replicas; /* how many replicas of a service the scheduler keeps; 0 for none */
} sim_Config;

/* Returns the plan of `enr sim` without options, for a network of this size. Each region needs a
   node. A network of more than three nodes also has a pillar. */
sim_Config sim_default_config(uint32_t nodes, uint32_t regions);

/* The kinds of faults: the actions of specs/chaos/scenarios.dol. */
typedef chaos_scenarios_ChaosAction_action_type sim_FaultKind;
enum { SIM_FAULT_KINDS = chaos_scenarios_ChaosAction_action_type_JumpClock + 1 };

/* The strength of PartitionNetwork: which frames of the affected nodes are lost. The order is that
   of DIRECTIONS in specs/chaos/scenarios.dol. */
typedef enum sim_Direction { SIM_BOTH_WAYS, SIM_INCOMING, SIM_OUTGOING } sim_Direction;

typedef struct sim_Random {
    uint64_t state;
} sim_Random;

typedef struct sim_World sim_World;

/* The latest order of a node for the market of its region. */
typedef struct sim_Bid {
    uint64_t order; /* its number, or 0 if there is none to withdraw */
    uint64_t worst; /* the most credits that it may have cost or earned any node */
    uint32_t region, serial;
    bool open; /* the node has not answered yet */
} sim_Bid;

/* Purchases since the network was last partitioned: in the main part, in the part that was cut off,
   or by one node. */
typedef struct sim_Traffic {
    uint64_t inside_done, inside_failed, without_replica, outside_refused;
    uint64_t outside_broken; /* see Traffic in specs/chaos/observation.dol */
    uint64_t with_rights;    /* paid with credits in the books of other regions */
    sim_Time slowest;        /* the longest wait of one `without_books`, unless for lower prices */
} sim_Traffic;

typedef struct sim_Node {
    sim_World *world;
    core_Node *mesh;    /* NULL if the node does not run */
    core_Node *remains; /* the state in which it stopped with the latest books, or NULL */
    char name[16];
    uint32_t region; /* regions are counted in the order in which they began */
    uint32_t index;
    uint32_t side;                    /* the partition that cuts it off, or 0 */
    uint32_t faults[SIM_FAULT_KINDS]; /* the fault of each kind that affects it, or 0 */
    sim_Time paused_until;            /* it does not react to events before then */
    sim_Time wake;                    /* time of the next event for its timers, or SIM_NEVER */
    uint64_t wanted;                  /* what core_next_deadline has returned last */
    int64_t skew, drift; /* error of its clock in ms, and of its speed in parts per million */
    uint64_t lives;      /* how often it has been started */
    sim_Time served;     /* when it last bought or sold something */
    /* Credits that it has certainly spent and earned, and those of purchases whose end is
       unknown. */
    uint64_t spent, earned, maybe_spent, maybe_earned;
    uint64_t surcharges; /* the part of `spent` that went to the pool, which may return it */
    sim_Bid bid;
    sim_Traffic traffic;
    bool has_led; /* in an earlier life */
    bool touched; /* a fault has emptied its wallet */
    sim_Time died;
    bool reboots;               /* it is down and will restart by itself */
    bool runs_service;          /* meaningful only while the node is alive */
    uint32_t service_addresses; /* how many replicas the node has last reported */
} sim_Node;

/* The number of cases of PaymentResult. sim_new checks it against the generated type. */
enum { SIM_RESULT_KINDS = economy_calls_PaymentResult_Traded + 1 };

typedef struct sim_Counts {
    uint64_t steps, frames, bytes, lost, largest, damaged, faults;
    uint64_t asked;                       /* purchases that have begun */
    uint64_t ended[SIM_RESULT_KINDS];     /* purchases by how they ended */
    uint64_t abandoned;                   /* purchases whose buyer died */
    uint64_t overcharged;                 /* purchases that cost more than the buyer's limit */
    uint64_t offers, fills, traded, fees; /* in the markets: orders, trades, and credits */
    uint64_t service_starts;
} sim_Counts;

/* Functions that are called when a region has a new leader (node) in a term, and when a node
   fails. */
typedef struct sim_Listener {
    void *user;
    void (*leader)(void *user, sim_World *world, uint32_t region, uint32_t node, uint64_t term);
    void (*fault)(void *user, sim_World *world, uint32_t node, dol_String why);
} sim_Listener;

/* Returns NULL if there is no memory or a node could not start. In the second case *why is the
   reason, which the caller must free. */
sim_World *sim_new(const sim_Config *plan, const sim_Listener *listener, char **why);
void sim_free(sim_World *world);

/* Runs all events until this time, which then is the current time. */
void sim_run(sim_World *world, sim_Time until);
sim_Time sim_now(const sim_World *world);

uint32_t sim_count(const sim_World *world);
sim_Node *sim_node(sim_World *world, uint32_t index);
/* Returns the node with this name, or NULL if there is none. */
sim_Node *sim_find(sim_World *world, dol_String name);
const sim_Counts *sim_counts(const sim_World *world);
const sim_Config *sim_config(const sim_World *world);
bool sim_is_alive(const sim_Node *node);

/* Starts a fault at these nodes and returns its number. The meaning of `strength` and `variance`
   depends on the kind, as in Strike of specs/chaos/runner.dol. `until` is the time at which the
   caller will end the fault with sim_heal, or SIM_NEVER. Killed nodes start again at that end. */
uint32_t sim_inject_fault(sim_World *world, sim_FaultKind kind, const uint32_t *nodes,
                          uint32_t count, uint64_t strength, uint64_t variance, sim_Time until);
void sim_heal(sim_World *world, uint32_t fault);
/* Returns how often a fault has had an effect: a frame lost, a node killed, a write refused. */
uint64_t sim_effects(const sim_World *world, uint32_t fault);

/* Returns a picture of each running node, in the memory of the running call of `ctx`. Of the voters
   of a region, only one that has read furthest is sure to show the wallets. */
dol_List_node_status_NodeStatus sim_statuses(const sim_World *world, dol_Context *ctx);
/* Shows an auditor the books of stopped nodes that had read further than those in `pictures`. A
   nexus may have confirmed credits to another region just before it stopped. */
void sim_show_remains(const sim_World *world, dol_Context *ctx, chaos_audit_Auditor *auditor,
                      dol_List_node_status_NodeStatus statuses);

/* Makes a local call on a running node. `call` is a value of the channel's call_type. */
void sim_call(sim_World *world, sim_Node *node, core_ChannelId channel, const void *call);
/* Returns the number of live nodes that run the service of sim_Config.service_replicas. */
uint32_t sim_service_replicas(const sim_World *world);

void sim_kill(sim_World *world, sim_Node *node);
/* Restarts a node that was killed. Only what was on its disk survives. */
void sim_start(sim_World *world, sim_Node *node);

/* Returns the leader of a region according to its group, or NULL if there is none. */
sim_Node *sim_leader(sim_World *world, uint32_t region);

/* Returns how many regions there have been, including those that have ended. */
uint32_t sim_regions(const sim_World *world);
/* Returns the number that a region has in the specifications. */
uint64_t sim_region_id(const sim_World *world, uint32_t region);

/* Returns who writes the log of a region: "a consensus group for each region" or, in a build
   without consensus groups or if the plan says so, "one writer for each region". */
const char *sim_consensus_mode(const sim_World *world);

/* Returns the credits that exist according to the simulator: those made and not destroyed. */
uint64_t sim_supply(const sim_World *world);
/* Returns the credits in the books of all regions and in transfers between them. */
uint64_t sim_circulating(sim_World *world);

/* Sets *amount to what a node owned in the books of all regions when sim_circulating was last
   called. Returns false if no books contained it. */
bool sim_owned(sim_World *world, const sim_Node *node, uint64_t *amount);

/* Whether the purchases and sales of a node explain this balance. Taxes, and purchases whose end is
   unknown, allow some tolerance. */
bool sim_explains(const sim_World *world, const sim_Node *node, uint64_t balance);
/* Whether the log of the node's region can be written now and the node can reach the writers. */
bool sim_can_write(sim_World *world, const sim_Node *node);
const sim_Traffic *sim_traffic(const sim_World *world, bool cut_off);
/* Returns the number of log entries that two nodes have read differently. */
uint64_t sim_contradictions(const sim_World *world);

/* Returns a hash of all running nodes. Equal runs have equal hashes. */
uint64_t sim_hash(sim_World *world);

/* ---- lies, which real nodes can tell, too ---- */

enum { SIM_RUMOURS = 16 };
/* Turns a gradient into its opposite. */
void sim_invert(enr_core_ResourceGradient *gradient);
/* Adds a false fact to a list, which then is in `room`. Returns false if the list is too long. */
bool sim_spread(dol_List_mesh_messages_MemberUpdate *updates,
                const mesh_messages_MemberUpdate *rumour,
                mesh_messages_MemberUpdate room[SIM_RUMOURS]);

/* ---- random numbers: SplitMix64 ---- */

static inline uint64_t sim_draw(sim_Random *random)
{
    uint64_t z = (random->state += UINT64_C(0x9e3779b97f4a7c15));
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return z ^ (z >> 31);
}

/* It is inline because a division by a constant is much quicker. */
static inline uint64_t sim_below(sim_Random *random, uint64_t n)
{
    assert(n > 0);
    uint64_t drawn = sim_draw(random);
    while (drawn < n && drawn < (UINT64_MAX - n + 1) % n) /* makes the range a multiple of n */
        drawn = sim_draw(random);
    return drawn % n;
}

#endif
