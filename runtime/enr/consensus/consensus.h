/* consensus: one member of a group that keeps the same log of commands (Raft).

   A Consensus is a pure state machine. It uses no threads, clock, files, sockets or random numbers,
   and the same calls always have the same results. The program around it, the driver, sends
   messages, stores the log, and applies committed commands to a state of its own, the "books". To
   this library commands are only bytes.

   A driver has a loop like this one. After each event, consensus_ready returns what must be done:

       consensus_tick(c, 1);                             a tick has passed,
       consensus_step(c, sender, bytes, size);           or a message has come,
       consensus_propose(c, bytes, size, &place);        or somebody wants something written

       while ((work = consensus_ready(c)) != NULL) {
           send(work->messages);                         may be sent before anything is stored
           if (work->restored) books = work->books;      before applying commands
           apply(work->committed);                       in this order, each exactly once
           if (work->write) {
               if (work->replace) replace_file(work->log); else append_to_file(work->log);
               sync_file();
               consensus_stored(c, work->write);         this may cause more work
           }
       }

   The driver need not wait for the disk. It may call consensus_stored later, after other calls, but
   it must store and confirm writes in the order of their numbers. A crash may lose writes that were
   not confirmed, or parts of them. A driver of many groups can save calls: it calls consensus_tick
   only when consensus_ticks_until_due says so, and before any other call that changes the member,
   so that the member's clock is right.

   Memory: functions copy the bytes that they receive. Results belong to the member and are valid
   until the next call for the same member, unless that call takes it as const. So read work->write
   before calling consensus_stored, as above. Members share no data, so each may run in a thread of
   its own.

   The driver chooses the number ("id") of each member. It must not be 0. A member that has lost its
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
    CONSENSUS_TRANSFERRING, /* this leader is handing over leadership; try again in some ticks */
    CONSENSUS_BUSY,         /* the log is too far ahead of others; try again in some ticks */
    CONSENSUS_IN_PROGRESS,  /* the change of members is not complete; call again in some ticks */
    CONSENSUS_BAD_ARGUMENT, /* too large, an id of 0 or given twice, no voters, no such index */
    CONSENSUS_BAD_MESSAGE,  /* bytes that no honest member sends; nothing has changed */
    CONSENSUS_DAMAGED,      /* the stored log is damaged, see consensus_open */
    CONSENSUS_BROKEN,       /* an error in this library: free the member and open it again */
    CONSENSUS_OBJECTION,    /* ConsensusOptions.accepts was false for a command of a message */
} ConsensusResult;

/* Returns the sentence for a message to people, such as "no member leads the group now". */
const char *consensus_strerror(ConsensusResult answer);

typedef struct ConsensusBytes {
    const uint8_t *data; /* may be NULL when size is 0 */
    size_t size;
} ConsensusBytes;

#define CONSENSUS_MAX_COMMAND (1u << 20)  /* bytes of one command */
#define CONSENSUS_MAX_SNAPSHOT (1u << 30) /* bytes of the books in a snapshot */
#define CONSENSUS_MAX_MEMBERS 64          /* voters and learners of a group */

typedef struct ConsensusOptions {
    uint64_t group; /* messages and logs of other groups are refused */
    uint64_t id;    /* this member */
    uint64_t seed;  /* for the random delay of elections; may be the same for all members */

    /* A leader sends a message to its followers every heartbeat_ticks. A member that receives none
       for a random time between election_ticks and twice that starts an election. A leader steps
       down if no majority answers for as long. 1 <= heartbeat_ticks < election_ticks <= 10000. */
    uint32_t heartbeat_ticks;
    uint32_t election_ticks;

    /* A group is idle when all members have the whole log and no command is proposed. Then its
       clock runs slower by this factor, which saves messages. It is 1 to 10000 and the same for all
       members. If it is more than 1, the driver should call consensus_suspect when it notices that
       a member is silent. Otherwise an idle group takes that much longer to notice that its leader
       is dead. Followers stay idle while they store a few commands. They wake if one of them does
       not answer, or if commands keep coming for election_ticks. */
    uint32_t idle_factor;

    /* Approximate limit for the bytes of commands in one message, at most 16 MiB; 0 stands for
       64 KiB. A message contains at least one command, and a snapshot is a single message. */
    uint32_t message_bytes;

    /* Decides whether a command that the leader wants to write may be written. It is NULL or must
       not call the member. If it returns false, this member ignores this command and those after
       it, so it is not committed unless a majority accepts it. For four times election_ticks the
       member then votes only for candidates that do not have the command. It is not asked about
       commands that the leader reports as committed, because all members must have the same log.

       `ticks` is the time since the first objection to a command that is not committed yet, and 0
       if there was none. A leader cannot remove a command from its log. If other voters are dead,
       the group commits nothing until this member accepts the command. So an objection has to end,
       unless no honest leader can have written the command. */
    bool (*accepts)(void *user, ConsensusBytes command, uint64_t ticks);
    void *user;
} ConsensusOptions;

/* --- beginning and end --------------------------------------------------------------------------

   consensus_new makes a member that has not stored anything yet. All first voters of a group must
   be made with the same voters and the same books, which are the state before the first command and
   at most CONSENSUS_MAX_SNAPSHOT long. The first of `voters` starts an election at its first tick,
   so the group soon has a leader, and normally this one. A member that joins later is made without
   voters (count 0) and without books. The leader sends it everything (see consensus_members).

   consensus_open restarts a member from its log, which consists of the last write that replaced the
   log and all writes that were appended since. If a crash has left an incomplete write at the end,
   it is removed. The answer is CONSENSUS_DAMAGED if the log belongs to another member or group, or
   if bytes are damaged that had been confirmed. Such a member may have forgotten a vote or a
   command that it had confirmed to others, so remove its id from the group and let it join with a
   new one.

   After either function, consensus_ready first returns the books of the newest snapshot (restored),
   then the commands since then that are known to be committed.

   *member is NULL unless the answer is CONSENSUS_OK. The answer is CONSENSUS_BAD_ARGUMENT if an
   option is out of range, if the voters do not include this member, or if the log is empty. A
   member that has not stored anything must be made with consensus_new. */
ConsensusResult consensus_new(const ConsensusOptions *options, const uint64_t *voters, size_t count,
                              ConsensusBytes snapshot, Consensus **member);
ConsensusResult consensus_open(const ConsensusOptions *options, ConsensusBytes log,
                               Consensus **member);
void consensus_free(Consensus *member); /* NULL is fine */

/* --- events ----------------------------------------------------------------------------------- */

/* Advances the member's clock. Many ticks at once have the same effect as one after the other. */
void consensus_tick(Consensus *member, uint64_t ticks);

/* Returns the number of ticks until the member next has something to do, if no other event occurs.
   The driver may wait until then and pass all these ticks to consensus_tick at once. The result is
   at least 1, and UINT64_MAX if the member only waits for messages. */
uint64_t consensus_ticks_until_due(const Consensus *member);

/* Processes a message from another member. The driver must have authenticated the sender. Messages
   may be lost, duplicated, delayed and reordered. */
ConsensusResult consensus_step(Consensus *member, uint64_t sender, const void *bytes, size_t size);

/* The position of a command in the log. */
typedef struct ConsensusPlace {
    uint64_t index; /* from 1, without gaps */
    uint64_t term;  /* the term of the leader that accepted it */
} ConsensusPlace;

/* Proposes a command of 1 to CONSENSUS_MAX_COMMAND bytes. Only the leader accepts commands.
   CONSENSUS_OK does not mean that the command is committed. It stores the index and term that the
   command will have in *place (which may be NULL), and later work shows what has become of it:

     - The command is committed when ConsensusReady contains a command with this index and term.
     - The command is lost when ConsensusReady.applied reaches the index without such a command.
     - If books with this index or a later one are restored first, only the books show whether they
       contain the command. So give each command an id, and let the books ignore duplicates. */
ConsensusResult consensus_propose(Consensus *member, const void *bytes, size_t size,
                                  ConsensusPlace *place);

/* Reports that the driver's failure detector considers another member dead. If that is the leader,
   an election starts within election_ticks, provided that the other voters suspect it, too. If the
   report is wrong, an unnecessary election is the worst consequence. */
void consensus_suspect(Consensus *member, uint64_t id);

/* --- work for the driver ---------------------------------------------------------------------- */

typedef struct ConsensusMessage {
    uint64_t to; /* the member to which the driver must send the bytes, for consensus_step */
    ConsensusBytes bytes;
} ConsensusMessage;

typedef struct ConsensusCommand {
    ConsensusPlace place;
    ConsensusBytes bytes;
} ConsensusCommand;

typedef struct ConsensusReady {
    const ConsensusMessage *messages;
    size_t message_count;

    /* If `restored` is set, replace the books by these, which contain all commands up to some
       index. */
    bool restored;
    ConsensusBytes snapshot;

    /* Committed commands, to be applied after that. All members get the same commands at the same
       indexes. Some indexes are missing, because the log also has entries that are not commands.
       Followers learn from the leader's next message what is committed, so they may be
       heartbeat_ticks late. */
    const ConsensusCommand *committed;
    size_t committed_count;
    uint64_t applied; /* after this work, the books contain everything up to this index */

    /* Unless `write` is 0, `log` must be stored. It is appended to the stored log, or with
       `replace` it replaces the stored log. In that case either the old or the new log must survive
       a crash, so write another file, sync it and rename it. If storing fails, try again with the
       same bytes, or free the member and open it later. */
    uint64_t write; /* the number for consensus_stored */
    bool replace;
    ConsensusBytes log;
} ConsensusReady;

/* Returns the work that is due now, or NULL. It returns each piece of work only once, and the
   member regards commands as applied as soon as this function has returned them. */
const ConsensusReady *consensus_ready(Consensus *member);

/* Confirms that this write, and all before it, will survive a crash. */
void consensus_stored(Consensus *member, uint64_t write);

/* Shortens the log by replacing entries with a snapshot. `books` is the state after all commands up
   to `index`, which is the latest ConsensusReady.applied or an earlier one since the last snapshot.
   The newest `keep` entries stay in the log, so that members that are only a little behind do not
   need the snapshot. The next work replaces the stored log. ConsensusStatus.entries shows when the
   log is long enough to make this worthwhile. */
ConsensusResult consensus_compact(Consensus *member, uint64_t index, ConsensusBytes snapshot,
                                  uint64_t keep);

/* --- members and leadership -------------------------------------------------------------------

   consensus_members changes the group to these voters and learners. Learners receive the log but do
   not vote. Only the leader can make the change, and it does so in safe steps: new members become
   learners and catch up, then all voters change at once (joint consensus). A leader that is to
   leave first hands over to a successor, which continues. So call this function about every second
   for the current leader, until the answer is CONSENSUS_OK. Then the change is complete and known
   to a majority. Only then may the members that have left be switched off. The driver must do so,
   because they are not told that they have left. */
ConsensusResult consensus_members(Consensus *member, const uint64_t *voters, size_t voter_count,
                                  const uint64_t *learners, size_t learner_count);

/* Starts to hand leadership over to another voter. No command can be proposed until that voter
   leads, or until election_ticks have passed. ConsensusStatus.leader shows whether it has
   succeeded. The answer is CONSENSUS_BUSY if that voter is more than a heartbeat behind.

   A leader whose disk has confirmed nothing for twice election_ticks hands over by itself. */
ConsensusResult consensus_transfer_leader(Consensus *member, uint64_t voter);

typedef enum ConsensusRole {
    CONSENSUS_FOLLOWER,
    CONSENSUS_CANDIDATE,
    CONSENSUS_LEADER,
} ConsensusRole;

typedef struct ConsensusStatus {
    ConsensusRole role;
    uint64_t leader; /* the leader that this member knows, perhaps itself; 0 if there is none */
    uint64_t term;
    bool idle; /* the clock runs slower by idle_factor */

    uint64_t committed; /* last index that is committed, as far as this member knows */
    uint64_t applied;   /* last index whose command consensus_ready has returned */
    uint64_t entries;   /* number of entries in the log, including those that were kept */

    /* In ascending order. While the voters change, decisions also need a majority of old_voters. */
    const uint64_t *voters, *old_voters, *learners;
    size_t voter_count, old_voter_count, learner_count;
} ConsensusStatus;

void consensus_status(const Consensus *member, ConsensusStatus *status);

#if defined __cplusplus
}
#endif
#endif
