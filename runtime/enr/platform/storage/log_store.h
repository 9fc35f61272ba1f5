/* A voter's storage: the decisions at startup about its write-ahead log, and the queue of writes.
   The daemon and the simulator share this code. A node has one log for each region in which it has
   been a voter, and a store uses one log at a time. */
#ifndef ENR_STORAGE_LOG_STORE_H
#define ENR_STORAGE_LOG_STORE_H

#include "enr/base/common/member_id.h"
#include "enr/platform/storage/wal.h"

/* The facts about a node that recovery needs. */
typedef struct node_LogOwner {
    uint64_t member; /* the node's member id in generation 0 */
    uint64_t random; /* a fresh random number, from which the generation of a new log is taken */
    uint64_t time_s; /* becomes part of the name of a quarantined log */
    bool is_alone;   /* the network has no other node, and so no other replica */
} node_LogOwner;

typedef enum node_Recovery {
    NODE_RECOVERY_READY,       /* the log is intact or new */
    NODE_RECOVERY_TRUNCATED,   /* an unacknowledged partial record is discarded */
    NODE_RECOVERY_QUARANTINED, /* the log was corrupt, so the node is a new member */
    /* After the remaining results, the log is unchanged and the store must not be opened. */
    NODE_RECOVERY_UNREADABLE, /* see errno */
    NODE_RECOVERY_FOREIGN,    /* this version cannot read the log's format */
    NODE_RECOVERY_NO_REPLICA, /* the log is corrupt, and the node is alone */
    NODE_RECOVERY_NOT_RENAMED /* the log could not be quarantined: see errno */
} node_Recovery;

typedef struct node_LogWrite node_LogWrite;

/* Initialize a store by setting `disk` and zeroing the other fields. */
typedef struct node_LogStore {
    node_Disk *disk;
    uint64_t region, member; /* of the selected log */
    node_LogReport report;   /* the state in which recovery found the log */
    bool is_new;             /* the selected log has no records */
    bool is_open;
    bool is_copy;           /* see node_LogReport; changed by node_log_store_set_copy */
    node_Bytes found;       /* the recovered payload, for consensus_open; the driver may free it */
    uint64_t durable;       /* the number of the last record that is known to be on disk */
    uint64_t bytes;         /* the size of the log up to that record */
    uint32_t failures;      /* the number of consecutive failed attempts to write */
    int error;              /* errno of the last attempt to write, or 0 */
    node_LogWrite *writing; /* the write in progress, or NULL */

    node_Log log;
    bool has_files; /* `log` is open */
    node_LogWrite *first, *last, *spare;
} node_LogStore;

/* Selects and reads the log of `region`. The store must be closed. A log that is corrupt, or that
   was written under another key, is quarantined. A new log gets a random generation, because the
   node may have lost an earlier log together with the record of its votes. */
node_Recovery node_log_store_recover(node_LogStore *store, uint64_t region,
                                     const node_LogOwner *owner);
static inline bool node_recovery_failed(node_Recovery recovery)
{
    return recovery >= NODE_RECOVERY_UNREADABLE;
}

/* Prepares a closed store for an initial voter of a group. If the log is new, its generation
   becomes 0, so that all initial voters can compute each other's member ids. */
void node_log_store_found(node_LogStore *store);
/* Quarantines the log of a closed store, and makes the node a new member. On failure, returns false
   and sets errno. */
bool node_log_store_discard(node_LogStore *store, const node_LogOwner *owner);

/* Opens the log for writing, unless it is open. The first write creates the files of a new log,
   because that blocks on the disk. On failure, returns false and sets errno. */
bool node_log_store_open(node_LogStore *store);
/* Closes the log and drops the unfinished writes. Recover the store before opening it again. */
void node_log_store_close(node_LogStore *store);

/* Queues a write; see ConsensusReady. Consecutive appends are merged into one record (group
   commit), so that many payments share one sync. */
void node_log_store_add(node_LogStore *store, uint64_t number, bool replace, const void *data,
                        size_t len);
/* Changes `is_copy`, and queues a write that makes the change durable. */
void node_log_store_set_copy(node_LogStore *store, bool is_copy);

/* A write has three steps. node_log_store_begin returns false if the queue is empty or a write is
   in progress; `time` is stored in the durable index. node_log_store_write blocks on the disk, and
   may run in another thread. node_log_store_finish stores the number for consensus_stored, or
   returns false if node_log_store_write failed and must be repeated. */
bool node_log_store_begin(node_LogStore *store, uint64_t time);
void node_log_store_write(node_LogStore *store);
bool node_log_store_finish(node_LogStore *store, uint64_t *number);

#endif
