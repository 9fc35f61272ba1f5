/* voter: connects a compiled node with its member of the region's consensus group.

   A voter carries out the wishes of the node, tells it who leads, and replaces members that have
   lost their logs. The simulator and the real node both use it, so simulations test the decisions
   that real nodes make. Drivers supply only the network, the disk and the names of members.

   Times are milliseconds of a clock that never goes back. */
#ifndef ENR_CORE_VOTER_H
#define ENR_CORE_VOTER_H

#include "enr/consensus/consensus.h"
#include "enr/core/core.h"

typedef struct core_VoterDriver {
    /* Returns the id that a node has in the group now, or 0 if the node is unknown. A node gets a
       new id when it has lost its log. */
    uint64_t (*id_of)(void *user, dol_String name);
    /* Returns the name of the node that has this id, or has had it. */
    dol_String (*name_of)(void *user, uint64_t id);
    /* Returns what core_rejects_entry says about an entry. */
    bool (*objects)(void *user, uint64_t doubted, dol_String entry);
    /* Sends, applies and stores, as consensus.h describes. Returns false if the node cannot go on
       voting. */
    bool (*work)(void *user, const ConsensusReady *work);
    /* Passes the arguments to core_leader and returns its result. `changed` is false if the leader
       is the same as in the previous call. */
    bool (*leader)(void *user, dol_String leader, bool changed, uint64_t term,
                   const dol_String *voters, uint32_t count);
    /* Reports that a leader begins to replace the member of a node that has lost its log. It may be
       NULL. */
    void (*renews)(void *user, dol_String name);
    uint32_t message_bytes; /* see ConsensusOptions */
    /* A snapshot replaces the log when it has grown by so many entries or bytes. The latest
       `kept_entries` stay in it. */
    uint64_t most_entries, most_bytes, kept_entries;
} core_VoterDriver;

/* Drivers may read the first three fields. All zeros is a voter that does not run. A voter that
   runs must stay at its address. */
typedef struct core_Voter {
    Consensus *member; /* NULL while it does not run */
    bool left;         /* the node no longer votes, so the driver should end the voter */
    struct core_PendingRequest *requests; /* those that wait for core_voter_work, or NULL */

    const core_VoterDriver *driver;
    void *user;
    uint64_t ticked;               /* the time up to which the member has received ticks */
    uint64_t heard;                /* the time of the latest message from the group */
    uint64_t commands, added;      /* applied since the latest snapshot: their number, and bytes */
    uint64_t leader, term, voters; /* what the node was last told; `voters` is a hash */
    uint64_t ignored, ignored_until; /* a member whose messages are ignored */
    uint64_t objecting, objected;    /* when it first and last objected to an entry */
    struct core_PendingRequest **last_request;
    struct core_PendingRequest *wanted; /* the latest wish for other voters, or NULL */
    uint64_t wanted_until;
    uint64_t review; /* when a leader next compares its voters with those that it should have */
    bool changing;   /* at the latest review they differed */
} core_Voter;

/* How a member begins: from its stored log, or without one as consensus_new describes. */
typedef struct core_VoterStart {
    uint64_t group, id, seed; /* see ConsensusOptions */
    ConsensusBytes log;
    const uint64_t *founders;
    size_t founder_count;
    dol_String snapshot;
} core_VoterStart;

/* Starts a voter that does not run. `driver` must outlive it; its functions receive `user`. */
ConsensusResult core_voter_begin(core_Voter *voter, const core_VoterDriver *driver, void *user,
                                 const core_VoterStart *start, uint64_t now);
void core_voter_end(core_Voter *voter); /* it need not run */

/* Keeps a wish for the next core_voter_work. It may be called from the effect `propose`. If the
   voter does not run or has no memory, the wish is dropped: nodes repeat their wishes. */
void core_voter_request(core_Voter *voter, const mesh_wire_ConsensusRequest *proposal,
                        dol_String entry);

/* The remaining functions need a voter that runs. */

typedef enum core_MessageResult {
    MESH_HEARD,
    MESH_MALFORMED,
    MESH_OPPOSED /* the sender insists on an entry that cannot be true, and is ignored from now */
} core_MessageResult;

/* Processes a message of the group. The driver must have authenticated the sender. */
core_MessageResult core_voter_message(core_Voter *voter, uint64_t now, uint64_t sender,
                                      ConsensusBytes message);
/* Does what is due. Call it after each event, and again until it returns false. */
bool core_voter_work(core_Voter *voter, core_Node *node, uint64_t now);
/* Returns the time at which core_voter_work must be called if nothing else happens. */
uint64_t core_voter_due(const core_Voter *voter);

#endif
