/* The write-ahead log: a file of records that is either appended to or replaced as a whole.

   Each record includes the checksum of the previous record, so the records form a hash chain. A
   second file, the durable index, identifies the last acknowledged record. An invalid record after
   that point is a torn write from a crash. An invalid record at or before it is corruption.

   The file is preallocated with zeros, because fdatasync is faster when the size does not change.

       record: "ENL" · MESH_FORMAT (1 byte) · size (4) · number (8) ·
               checksum of the previous record (32) ·
               checksum of the fields so far and the payload (32) · payload
       index:  two slots 512 bytes apart, for even and odd numbers:
               "END" · MESH_FORMAT (1) · is_copy (4) · number (8) · member (8) · time (8) ·
               region (8) · the index file's os_FileStamp (16) · checksum of the record (32) ·
               checksum (32)

   The log of a node's first region is ledger.wal, with the index ledger.durable. If the node moves
   to region N, it uses ledger-N.wal and ledger-N.durable. */
#ifndef ENR_STORAGE_WAL_H
#define ENR_STORAGE_WAL_H

#include "enr/platform/storage/disk.h"

#define NODE_LOG_MIN_FORMAT MESH_FORMAT /* the oldest format that this version reads */

typedef enum node_LogState {
    NODE_LOG_NEW, /* nothing was ever stored */
    NODE_LOG_GOOD,
    NODE_LOG_TORN,      /* valid, except for an unacknowledged partial record at the end */
    NODE_LOG_FOREIGN,   /* written in another version's format */
    NODE_LOG_DAMAGED,   /* an acknowledged record is corrupt or missing */
    NODE_LOG_UNREADABLE /* the file cannot be read: see errno */
} node_LogState;

typedef struct node_LogReport {
    node_LogState state;
    uint64_t region;
    char name[NODE_FILE_NAME_BYTES], index_name[NODE_FILE_NAME_BYTES]; /* of the two files */
    /* The files were copied or restored, so the log may lack records that the member has
       acknowledged. A block-level image of the disk is not recognized. */
    bool is_copy;
    uint64_t records, bytes; /* count and total size of the valid records */
    uint64_t first, last;    /* numbers of the first and last valid records */
    uint64_t promised;       /* number of the last record that was acknowledged */
    unsigned format;         /* MESH_FORMAT of the last record read */
    /* the defect of the first invalid record, which starts at file offset `bytes`; NULL if there is
       none */
    const char *why;
    uint8_t check[NODE_CHECK]; /* checksum of the last valid record */
    uint64_t member;           /* the Raft member id that owns the log */
    uint64_t time;             /* Unix time in ms of the last acknowledged write, or 0 */
} node_LogReport;

typedef struct node_Log {
    node_Disk *disk;
    int file, mark;
    uint64_t size, number, member, region;
    uint64_t allocated; /* file size, including the preallocated zeros */
    uint64_t identity;  /* os_FileStamp.identity of `file` */
    bool is_copy;       /* stored in the durable index by each write */
    uint8_t check[NODE_CHECK];
    char name[NODE_FILE_NAME_BYTES], index_name[NODE_FILE_NAME_BYTES];
} node_Log;

/* Reads and verifies the log of a region, without changing it. Appends the payloads of the valid
   records to `payload`, which may be NULL. */
void node_log_check(node_Disk *disk, uint64_t region, node_LogReport *report, node_Bytes *payload);

/* Stores the region of ledger.wal. Returns false if that log has no valid durable index. */
bool node_log_first_region(node_Disk *disk, uint64_t *region);

/* Opens the log for appending as Raft member `member`, and truncates it after the last valid record
   of `report`. Blocks on the disk if the log is new, or if a crash has interrupted a write. On
   failure, returns false and sets errno. */
bool node_log_open(node_Log *log, node_Disk *disk, const node_LogReport *report, uint64_t member);
void node_log_close(node_Log *log);

/* Appends a record to the log or, if `replace` is set, replaces the whole log with that record. The
   record is durable when this returns true. On failure, returns false and sets errno; the call may
   be retried. errno is ENOENT if another program has deleted or replaced the log or its durable
   index. Blocks on the disk, so do not call it from the event loop. */
bool node_log_write(node_Log *log, bool replace, const void *data, size_t len, uint64_t time);

/* Declares that a copied log is current. The log must be intact and not open. On failure, returns
   false and sets errno. */
bool node_log_trust(node_Disk *disk, const node_LogReport *report);

/* Renames the log to NAME.damaged-TIME and removes the durable index, so that a new log can
   start. On failure, returns false and sets errno. */
bool node_log_quarantine(node_Disk *disk, const node_LogReport *report, uint64_t time_s);

#endif
