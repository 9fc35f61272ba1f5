/* Protects a Raft group from a voter that restarts with an outdated log, for example from a backup
   or a disk image. Such a voter could help to elect a leader that lacks committed entries.

   A voter that starts from a stored log first polls the other voters for the ends of their logs,
   as in the recovery protocol of Viewstamped Replication (Liskov and Cowling, 2012, section 4.3).
   See "Outdated logs" in docs/enr/design/ledger.md. Only voter.c calls these functions. */
#ifndef ENR_CORE_RESTART_H
#define ENR_CORE_RESTART_H

#include "enr/base/consensus/consensus.h"

enum {
    CORE_RESTART_WAIT_MS = 10000, /* the default of core_VoterStart.wait_ms */
    CORE_RESTART_MAX_PEERS = 12   /* enough for the old and new voters of a membership change */
};

typedef enum core_RestartEvent {
    /* The log is proven to be outdated. The driver must mark it as a copy, so that the proof
       survives a restart. */
    CORE_RESTART_OUTDATED,
    CORE_RESTART_BLOCKED, /* the log is suspect, and too few voters have responded in time */
    /* The log is suspect, and the group has a quorum without this member. The voter has left; the
       driver must discard the log, so that the node rejoins as a new member. */
    CORE_RESTART_REPLACED,
    CORE_RESTART_VERIFIED, /* the log has caught up, so the driver must clear its mark as a copy */
    CORE_RESTART_DIVERGED  /* the leader lacks entries that this member knows as committed */
} core_RestartEvent;

/* A member's statement that its log has reached `place`. Only that member can compute `tag`, so no
   other node can forge the proof that a log is outdated. */
typedef struct core_Receipt {
    uint64_t member;
    ConsensusPlace place;
    uint64_t tag;
} core_Receipt;

typedef struct core_PollResponse {
    uint64_t member, term;
    ConsensusPlace place; /* the end of its stored log */
    uint64_t voter_count; /* of its group if it is a voter that trusts its own log; otherwise 0 */
} core_PollResponse;

typedef struct core_Restart {
    bool is_polling;
    bool is_held;    /* see consensus_hold */
    bool is_suspect; /* the log is a copy or is outdated, so the poll has no timeout */
    bool has_floor;  /* the member votes, but its log has not reached `floor` yet */
    /* A leader may remember acknowledgements that the log lacks. It forgets them in a new term. */
    bool needs_new_term;
    bool is_outdated, is_blocked, is_replaced, has_diverged; /* the event has been reported */
    uint64_t nonce, deadline, next_query, next_poll;
    ConsensusPlace floor;
    core_PollResponse responses[CORE_RESTART_MAX_PEERS];
    size_t response_count;
    core_Receipt receipts[CORE_RESTART_MAX_PEERS]; /* from other members; a ring */
    size_t receipt_count;
    uint64_t receipt_index, next_receipt; /* of this member's latest receipt */
} core_Restart;

struct core_Voter;

/* Holds a member that has just opened its stored log, and starts the poll. */
void core_restart_begin(struct core_Voter *voter, uint64_t now, bool is_copy, uint64_t wait_ms);
/* Starts a poll because a leader remembers an acknowledgement that the log lacks. A Byzantine voter
   can claim the same, so the poll has a timeout and a rate limit. */
void core_restart_recheck(struct core_Voter *voter, uint64_t now);
void core_restart_mark_outdated(struct core_Voter *voter, uint64_t now);

/* Whether a message belongs to this protocol instead of consensus.h. */
bool core_restart_owns(ConsensusBytes message);
/* Processes such a message. Returns false if it is malformed. */
bool core_restart_message(struct core_Voter *voter, uint64_t now, uint64_t sender,
                          ConsensusBytes message);
/* Sends the queries and receipts that are due, and ends the poll if possible. */
void core_restart_work(struct core_Voter *voter, uint64_t now);
uint64_t core_restart_due(const core_Restart *restart); /* or UINT64_MAX */

#endif
