/* One member of a Raft group (Ongaro and Ousterhout, 2014), built on the crate `raft`.

   A Consensus is a pure state machine. It uses no threads, clock, files, sockets or random numbers,
   so it is deterministic. The caller, called the driver, sends messages, stores the log, and
   applies committed commands to its own state machine. Commands and snapshots are opaque bytes.

   A driver has a loop like this one. After each event, consensus_ready returns what must be done:

       consensus_tick(c, 1);                             a tick has passed,
       consensus_step(c, sender, bytes, size);           or a message has arrived,
       consensus_propose(c, bytes, size, &place);        or a client submits a command

       while ((work = consensus_ready(c)) != NULL) {
           send(work->messages);                         may be sent before anything is stored
           if (work->restored) restore(work->snapshot);  before applying commands
           apply(work->committed);                       in this order, each exactly once
           if (work->write) {
               if (work->replace) replace_file(work->log); else append_to_file(work->log);
               sync_file();
               consensus_stored(c, work->write);         this may cause more work
           }
       }

   The driver need not wait for the disk. It may call consensus_stored later, after other calls, but
   it must store and confirm writes in the order of their numbers. A crash may lose writes that were
   not confirmed, or parts of them. To save calls, a driver may batch ticks: it then calls
   consensus_tick when consensus_ticks_until_due have passed, and before any other call that changes
   the member.

   Memory: functions copy the bytes that they receive. Results belong to the member and are valid
   until the next call for the same member, unless that call takes it as const. So read work->write
   before calling consensus_stored, as above. Members share no data, so each may run in a thread of
   its own.

   The driver chooses the id of each member. It must not be 0. A member that has lost its
   log must get a new id. */
#ifndef ENR_CONSENSUS_CONSENSUS_H
#define ENR_CONSENSUS_CONSENSUS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#if defined __cplusplus
extern "C" {
#endif

typedef struct Consensus Consensus;

typedef enum ConsensusResult {
    CONSENSUS_OK,
    CONSENSUS_NO_LEADER,    /* as far as this member knows, there is no leader now */
    CONSENSUS_NOT_LEADER,   /* another member leads: ConsensusStatus.leader */
    CONSENSUS_TRANSFERRING, /* a leadership transfer is in progress; retry later */
    CONSENSUS_BUSY,         /* the log is too far ahead of the followers; retry later */
    CONSENSUS_IN_PROGRESS,  /* the membership change is incomplete; call again later */
    /* an argument is too large, an id is zero or duplicated, there are no voters, or the index does
       not exist */
    CONSENSUS_BAD_ARGUMENT,
    CONSENSUS_BAD_MESSAGE, /* the message is malformed; nothing has changed */
    CONSENSUS_DAMAGED,     /* the stored log is corrupt: see consensus_open */
    CONSENSUS_BROKEN,      /* internal error: free the member and open it again */
    CONSENSUS_OBJECTION,   /* a command in the message was rejected by ConsensusOptions.accepts */
} ConsensusResult;

/* Returns a static description of a result, such as "the group has no leader". */
const char *consensus_strerror(ConsensusResult result);

typedef struct ConsensusBytes {
    const uint8_t *data; /* may be NULL when size is 0 */
    size_t size;
} ConsensusBytes;

#define CONSENSUS_MAX_COMMAND (1u << 20)  /* bytes of one command */
#define CONSENSUS_MAX_SNAPSHOT (1u << 30) /* bytes of one snapshot */
#define CONSENSUS_MAX_MEMBERS 64          /* limit on voters plus learners in one group */

typedef struct ConsensusOptions {
    /* The id of the Raft group. Messages and logs with a different group id are refused. */
    uint64_t group;
    uint64_t id;   /* this member */
    uint64_t seed; /* seeds the random election delay; all members may use the same seed */

    /* A leader sends a heartbeat to its followers every heartbeat_ticks. A follower starts an
       election if it receives nothing from the leader for a random time between election_ticks and
       2 * election_ticks. A leader steps down if no majority responds within election_ticks. The
       values must satisfy 1 <= heartbeat_ticks < election_ticks <= 10000. On a member with a slow
       disk, both timeouts last at least five times as long as its latest write. A leader also waits
       at least three times as long as its election took. */
    uint32_t heartbeat_ticks;
    uint32_t election_ticks;

    /* The factor by which the clock of an idle group slows down, to reduce heartbeats. The range is
       1 to 10000, and all members must use the same value. A group is idle when every member has
       the whole log and nothing is being proposed.

       If the factor is above 1, the driver should call consensus_suspect for silent members.
       Otherwise, an idle group takes idle_factor times as long to detect a dead leader.

       Followers stay idle during a short burst of commands. They wake up only if a member does not
       respond, or if the burst lasts for election_ticks. */
    uint32_t idle_factor;

    /* The approximate limit on the total size of the commands in one message, in bytes. The maximum
       is 16 MiB, and 0 selects 64 KiB. Regardless of the limit, a message can always hold one
       command or one whole snapshot. */
    uint32_t message_bytes;

    /* Validates a command from the leader. May be NULL, and must not call into the member. If it
       returns false, the member ignores that command and all later ones, so a command commits only
       if a quorum accepts it. For the next 4 * election_ticks, the member votes only for candidates
       that lack the command. `committed` is true if the leader reports the command as committed.
       A member that keeps rejecting such a command falls behind the group.

       `ticks` is the time since the member first rejected a command that is still uncommitted, or
       0. A leader cannot withdraw a command, so if other voters are down, a rejection blocks the
       whole group. The callback should therefore accept a command eventually, unless no honest
       leader could have proposed it. */
    bool (*accepts)(void *user, ConsensusBytes command, uint64_t ticks, bool committed);
    /* Whether a leader may leave joint consensus, which ends the votes of the old voters. `voters`
       are the new voters. The leader asks again at each heartbeat. May be NULL, which means yes,
       and must not call into the member. */
    bool (*may_finish_change)(void *user, const uint64_t *voters, size_t count);
    void *user;
} ConsensusOptions;

/* Creating and freeing members.

   consensus_new creates a member that has no stored log. All initial voters of a group must be
   created with the same `voters` and the same `snapshot`, which is the state before the first
   command. The first voter starts an election at its first tick, so it normally becomes the leader.
   A member that joins later is created with no voters and no snapshot, and receives both from the
   leader (see consensus_members).

   consensus_open restarts a member from its log: the last replacing write, followed by all later
   appends. A torn write at the end is discarded. The result is CONSENSUS_DAMAGED if the log belongs
   to another member or group, or if confirmed bytes are corrupt. Such a member may have forgotten a
   vote or an acknowledged command, so it must rejoin the group under a new id.

   After either function, consensus_ready first returns the latest snapshot, and then the later
   commands that are known to be committed.

   *member is NULL unless the result is CONSENSUS_OK. The result is CONSENSUS_BAD_ARGUMENT if an
   option is out of range, if the voters do not include this member, or if the log is empty. */
ConsensusResult consensus_new(const ConsensusOptions *options, const uint64_t *voters, size_t count,
                              ConsensusBytes snapshot, Consensus **member);
ConsensusResult consensus_open(const ConsensusOptions *options, ConsensusBytes log,
                               Consensus **member);
void consensus_free(Consensus *member); /* accepts NULL */

/* --- events ----------------------------------------------------------------------------------- */

/* Advances the member's clock. One call with n ticks is equivalent to n calls with one tick. */
void consensus_tick(Consensus *member, uint64_t ticks);

/* Returns the number of ticks until the member next has something to do, if no other event occurs.
   The driver may wait until then and pass all these ticks to consensus_tick at once. The result is
   at least 1, and UINT64_MAX if the member only waits for messages. */
uint64_t consensus_ticks_until_due(const Consensus *member);

typedef struct ConsensusSummary {
    uint64_t to, term;
    /* In a heartbeat, an index that the recipient has acknowledged to the sender; otherwise 0. */
    uint64_t acknowledged;
    uint64_t snapshot_index; /* 0 if the message contains no snapshot */
    ConsensusBytes snapshot; /* points into the message */
} ConsensusSummary;

/* Reads the parts of a message that a driver should check before it calls consensus_step. Returns
   CONSENSUS_OK or CONSENSUS_BAD_MESSAGE. */
ConsensusResult consensus_inspect(ConsensusBytes message, ConsensusSummary *summary);

/* Processes a message from another member. The driver must have authenticated the sender and
   checked that it belongs to the group, because the member follows any sender. Messages may be
   lost, duplicated, delayed and reordered. */
ConsensusResult consensus_step(Consensus *member, uint64_t sender, const void *bytes, size_t size);

/* The position of a command in the log. */
typedef struct ConsensusPlace {
    uint64_t index; /* from 1, without gaps */
    uint64_t term;  /* the term of the leader that accepted it */
} ConsensusPlace;

/* Proposes a command of 1 to CONSENSUS_MAX_COMMAND bytes. Only the leader accepts commands.
   CONSENSUS_OK does not mean that the command is committed. It stores the index and term that the
   command will have in *place (which may be NULL), and later work reveals the outcome:

     - The command is committed when ConsensusReady contains a command with this index and term.
     - The command is lost when ConsensusReady.applied reaches the index without such a command.
     - If a snapshot at this index or later is restored first, the outcome is unknown. Make commands
       idempotent, for example with ids, so that they can be proposed again. */
ConsensusResult consensus_propose(Consensus *member, const void *bytes, size_t size,
                                  ConsensusPlace *place);

/* Starts a round of linearizable reads (ReadIndex; Ongaro's thesis, section 6.4). The leader notes
   its commit index, and confirms by one exchange of heartbeats that it still leads. Once
   ConsensusStatus.read_round has reached `round`, the state machine contains every command that was
   committed before this call. The round is lost if the member stops leading first.

   `round` must be below 2^60, and greater than 0 and all earlier rounds of this member. Nothing is
   written to the log, no clock is trusted, and an idle group stays idle. */
ConsensusResult consensus_read(Consensus *member, uint64_t round);

/* Makes the member a follower that ignores all messages and starts no election, while the driver
   finds out whether its log is outdated. */
void consensus_hold(Consensus *member);
/* Ends consensus_hold, and sets the limits that make up for forgotten votes and entries. The member
   moves to `term` if that is later than its own, and casts no new vote in it. It votes for no
   candidate, including itself, whose log ends before `floor`. Zeros mean no limit. */
void consensus_resume(Consensus *member, uint64_t term, const ConsensusPlace *floor);

/* Reports that the driver's failure detector considers member `id` dead. If `id` is the leader and
   the other voters also suspect it, an election starts within election_ticks. At worst, a false
   report causes an unnecessary election. */
void consensus_suspect(Consensus *member, uint64_t id);

/* --- work for the driver ---------------------------------------------------------------------- */

typedef struct ConsensusMessage {
    uint64_t to; /* the recipient; the driver delivers the bytes to that member's consensus_step */
    ConsensusBytes bytes;
} ConsensusMessage;

typedef struct ConsensusCommand {
    ConsensusPlace place;
    ConsensusBytes bytes;
} ConsensusCommand;

typedef struct ConsensusReady {
    const ConsensusMessage *messages;
    size_t message_count;

    /* If `restored` is set, replace the state machine's state with `snapshot`. */
    bool restored;
    ConsensusBytes snapshot;

    /* Committed commands, to be applied after the snapshot. All members get the same commands at
       the same indexes. The indexes have gaps, because the log also contains internal entries.
       Followers learn the commit index from the leader's next message, so they may lag by
       heartbeat_ticks. */
    const ConsensusCommand *committed;
    size_t committed_count;
    uint64_t applied; /* the last applied index once this work is done */

    /* If `write` is nonzero, the driver must store `log`. The bytes are appended to the stored log
       or, if `replace` is set, replace it. A replacement must be atomic across a crash: write a new
       file, sync it and rename it. If storing fails, retry with the same bytes, or free the member
       and reopen it later. */
    uint64_t write; /* the number for consensus_stored */
    bool replace;
    ConsensusBytes log;
} ConsensusReady;

/* Returns the work that is due now, or NULL. Each piece of work is returned only once. The member
   regards commands as applied as soon as this function has returned them. */
const ConsensusReady *consensus_ready(Consensus *member);

/* Confirms that this write, and all before it, will survive a crash. */
void consensus_stored(Consensus *member, uint64_t write);

/* Compacts the log. `snapshot` is the state after all commands up to `index`, which must lie
   between the previous snapshot's index and the latest ConsensusReady.applied. The last `keep`
   entries before `index` are retained, so that slightly lagging members do not need the snapshot.
   The next write replaces the stored log. */
ConsensusResult consensus_compact(Consensus *member, uint64_t index, ConsensusBytes snapshot,
                                  uint64_t keep);

/* Changes the group's membership to these voters and learners. Learners receive the log but do not
   vote. Only the leader can make the change, and it proceeds in steps: new members first catch up
   as learners, then all voters change at once (joint consensus). A leader that is being removed
   transfers leadership, and its successor continues the change.

   Call this about once a second on the current leader until it returns CONSENSUS_OK, which means
   that a quorum knows that the change is committed. Only then may the driver stop the removed
   members, which are not notified of their removal. */
ConsensusResult consensus_members(Consensus *member, const uint64_t *voters, size_t voter_count,
                                  const uint64_t *learners, size_t learner_count);

/* Makes this member the only member of a group of two voters, without the consent of the other
   `voter`. A membership change from or to these two voters is abandoned. No committed command is
   lost, because every quorum included this member; if that is not certain, returns
   CONSENSUS_BAD_ARGUMENT. The caller must ensure that `voter` never continues the group.

   The eviction is not in the log. To make it durable, wait until the member leads and has applied
   its whole log, and call consensus_compact with `keep` 0 before any other membership change. */
ConsensusResult consensus_evict(Consensus *member, uint64_t voter);

/* Starts a leadership transfer. Proposals are refused until `voter` is the leader or election_ticks
   have passed; ConsensusStatus.leader shows the outcome. Returns CONSENSUS_BUSY if `voter` lags by
   more than a heartbeat.

   A leader starts a transfer by itself if its disk has confirmed no write for 2 * election_ticks
   while another member has stored more. */
ConsensusResult consensus_transfer_leader(Consensus *member, uint64_t voter);

typedef enum ConsensusRole {
    CONSENSUS_FOLLOWER,
    CONSENSUS_CANDIDATE,
    CONSENSUS_LEADER,
} ConsensusRole;

typedef struct ConsensusStatus {
    ConsensusRole role;
    uint64_t leader; /* the current leader as far as this member knows, or 0; may be this member */
    uint64_t term;
    bool idle; /* the group is idle, so the member's clock is slowed by idle_factor */

    uint64_t committed; /* last index that is committed, as far as this member knows */
    uint64_t applied;   /* last index whose command consensus_ready has returned */
    uint64_t entries; /* number of entries in the log, including those retained after a snapshot */

    /* Member ids, each array in ascending order. During a membership change, decisions need a
       majority of both `voters` and `old_voters`. */
    const uint64_t *voters, *old_voters, *learners;
    size_t voter_count, old_voter_count, learner_count;

    /* The next two fields are updated when consensus_ready returns NULL. */
    uint64_t read_round; /* the latest complete round of consensus_read, or 0 */
    /* The ticks since the applied state was last known to be the group's latest, or UINT64_MAX if
       it never was. The time that messages spend in transit is not counted. */
    uint64_t age_ticks;

    ConsensusPlace stored; /* the last entry that is on disk */
    bool has_diverged;     /* a leader has contradicted an entry that was committed here */
} ConsensusStatus;

void consensus_status(const Consensus *member, ConsensusStatus *status);

#if defined __cplusplus
}
#endif
#endif
