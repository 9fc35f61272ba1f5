/* Connects a node's core with its member of the region's Raft group.

   A voter executes the core's consensus requests, reports leader changes to the core, and replaces
   members that have lost their logs. The simulator and the daemon share this code, so simulations
   test the daemon's decisions. A driver supplies only the network, the disk and member names.

   Times are in milliseconds of a monotonic clock. */
#ifndef ENR_CORE_VOTER_H
#define ENR_CORE_VOTER_H

#include "enr/base/consensus/consensus.h"
#include "enr/core/core.h"
#include "enr/core/restart.h"

enum { CORE_MAX_TERM_STEP = 1 << 16 /* by how much one message may raise the term */ };

typedef struct core_VoterDriver {
    /* Returns a node's current member id, or 0 if the node is unknown. A node that loses its log
       gets a new id. */
    uint64_t (*id_of)(void *user, dol_String name);
    /* Whether the node has announced its member id. Until then, `id_of` may return an id that only
       identifies the node. May be NULL, which means yes. */
    bool (*knows_id)(void *user, dol_String name);
    /* Returns the name of the node that has, or once had, this id. */
    dol_String (*name_of)(void *user, uint64_t id);
    /* Returns the result of core_check_entry. `rejected_for_ms` is the time since the voter first
       rejected an entry that is still uncommitted. */
    core_EntryVerdict (*check)(void *user, uint64_t rejected_for_ms, bool committed,
                               dol_String entry);
    /* Performs `work` as described in consensus.h: sends the messages, applies the committed
       commands and stores the log. Returns false if the node must stop voting. */
    bool (*work)(void *user, const ConsensusReady *work);
    /* Passes the arguments to core_leader and returns its result. `changed` is false if the leader
       is the same as in the previous call. */
    bool (*leader)(void *user, dol_String leader, bool changed, uint64_t term,
                   const dol_String *voters, uint32_t count, uint32_t incoming);
    /* Makes a local call on the core's ledger channel. */
    void (*call)(void *user, const ledger_queries_LedgerCall *call);
    /* Called when the leader starts to replace a member that lost its log. May be NULL. */
    void (*renews)(void *user, dol_String name);
    /* The next three callbacks serve restart.h, and may be NULL in a group of one. `tag` returns a
       MAC under a secret that only this node has and that survives a restart. */
    void (*send)(void *user, uint64_t to, ConsensusBytes message);
    uint64_t (*tag)(void *user, ConsensusBytes bytes);
    void (*restart)(void *user, core_RestartEvent event);
    uint32_t message_bytes; /* see ConsensusOptions */
    /* The log is compacted when it has grown by `max_entries` entries or `max_bytes` bytes. The
       latest `kept_entries` entries are retained. */
    uint64_t max_entries, max_bytes, kept_entries;
} core_VoterDriver;

/* Drivers may read the first four fields. A zeroed voter is stopped. A running voter must not be
   moved in memory. */
typedef struct core_Voter {
    Consensus *member; /* NULL while stopped */
    bool left;         /* the node no longer votes, so the driver should end the voter */
    /* `left` was caused by an error, so the driver should later start the voter again */
    bool failed;
    struct core_PendingRequest *requests; /* queued for core_voter_work, or NULL */

    const core_VoterDriver *driver;
    void *user;
    core_Node *node;
    uint64_t group, id;
    core_Restart restart;
    uint64_t ticked; /* the time up to which the Raft member's clock has been advanced */
    uint64_t heard;  /* the time of the latest message from the group */
    /* the number and total size of the commands applied since the last snapshot */
    uint64_t commands, added;
    /* the values last reported to the core; `voters` is a hash of the voters' ids */
    uint64_t leader, term, voters;
    uint64_t read_round; /* the latest complete round of reads that the core knows of */
    /* messages from the member with the id `ignored` are dropped until `ignored_until` */
    uint64_t ignored, ignored_until;
    /* The times of this voter's first (`objecting`) and latest (`objected`) rejection of a log
       entry. */
    uint64_t objecting, objected;
    core_EntryVerdict verdict; /* on the latest entry that was checked */
    struct core_PendingRequest **last_request;
    struct core_PendingRequest *wanted; /* the latest request to change the voters, or NULL */
    uint64_t wanted_until;
    uint64_t review; /* when a leader next compares the actual and desired voters */
    /* the time of the first of a series of messages with a far higher term, or 0 */
    uint64_t term_jump_since;
    uint64_t term_jump_from; /* the member's own term at that time */
    /* After consensus_evict, the log must be compacted at this index or later; otherwise 0. */
    uint64_t evicted;
    /* The numbers of the latest write that was requested and confirmed, and the time since which
       the oldest unconfirmed write has been in progress. */
    uint64_t requested_write, stored_write, writing_since;
    bool changing; /* a membership change is in progress */
} core_Voter;

/* The initial state of a Raft member: either its stored log or, for a new member, the arguments for
   consensus_new. */
typedef struct core_VoterStart {
    core_Node *node;
    uint64_t group, id, seed; /* see ConsensusOptions */
    ConsensusBytes log;
    bool is_copy; /* `log` was copied or restored */
    /* If `log` is not known to be a copy, how long the member waits for the other voters before it
       votes without their confirmation. */
    uint64_t wait_ms;
    uint64_t nonce; /* differs at each start */
    const uint64_t *founders;
    size_t founder_count;
    dol_String snapshot;
} core_VoterStart;

/* Starts a stopped voter. `driver` must outlive the voter; its callbacks receive `user`. */
ConsensusResult core_voter_begin(core_Voter *voter, const core_VoterDriver *driver, void *user,
                                 const core_VoterStart *start, uint64_t now);
void core_voter_end(core_Voter *voter); /* also accepts a stopped voter */

/* Queues a request for the next call of core_voter_work. Nothing is executed yet, so the `propose`
   callback may safely call this function. The request is dropped if the voter is stopped or memory
   runs out; the core will retry it. */
void core_voter_request(core_Voter *voter, const mesh_messages_GroupRequest *proposal,
                        dol_String entry);

/* Whether the authenticated node `sender` belongs to the Raft group of `node`'s region. If not,
   counts its message as refused. The driver must call this before it parses a Raft message or
   starts a voter because of one. `voter` may be stopped. */
bool core_voter_admits(core_Voter *voter, core_Node *node, dol_String sender);

/* If the node's disk has stalled or recovered, stores the MeshCall that reports it and returns
   true. The driver must then pass the call to the core. `voter` may be stopped. */
bool core_voter_disk_changed(const core_Voter *voter, const core_Node *node, uint64_t now,
                             mesh_messages_MeshCall *call);

/* The remaining functions require a running voter. */

typedef enum core_MessageResult {
    MESH_HEARD,
    MESH_MALFORMED, /* or its term or snapshot is invalid; counted as refused */
    MESH_OPPOSED    /* the sender keeps resending an invalid entry and is now ignored for a time */
} core_MessageResult;

/* Processes a Raft message. `sender` is the member id of a node that core_voter_admits. */
core_MessageResult core_voter_message(core_Voter *voter, uint64_t now, uint64_t sender,
                                      ConsensusBytes message);
/* Reports proof that the node's data directory was rolled back. */
void core_voter_rolled_back(core_Voter *voter, uint64_t now);
/* Confirms a write; see consensus_stored. */
void core_voter_stored(core_Voter *voter, uint64_t now, uint64_t write);
/* Performs pending work. Call it after each event, repeatedly until it returns false. */
bool core_voter_work(core_Voter *voter, uint64_t now);
/* Returns for how long the node's replica may have lagged behind the group's ledger, in ms, or
   UINT64_MAX if the voter has not been up to date since it started. */
uint64_t core_voter_age_ms(const core_Voter *voter, uint64_t now);
/* Returns the time at which core_voter_work must be called if nothing else happens. */
uint64_t core_voter_due(const core_Voter *voter);

#endif
