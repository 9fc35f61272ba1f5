/* The log of a node's books: a file of records that is only appended to, or replaced as a whole.

   Each record contains its length, a checksum, and the checksum of the previous record, so that a
   record confirms all earlier ones. A second file, the mark, names the last record that was
   acknowledged. An invalid record after that one is an incomplete write that a crash has left; an
   invalid record up to that one is damage.

   The file ends with zeros, into which the next records are written. To sync a record is faster if
   the file does not grow.

       record: "ENL" · MESH_FORMAT (1 byte) · size (4) · number (8) ·
               checksum of the previous record (32) ·
               checksum of the fields so far and the payload (32) · payload
       mark:   two places 512 bytes apart, for even and odd numbers:
               number (8) · member (8) · time (8) · checksum of the record (32) · checksum (32) */
#ifndef ENR_STORAGE_WAL_H
#define ENR_STORAGE_WAL_H

#include "enr/common/bytes.h"

#define NODE_WAL_FILE "ledger.wal"
#define NODE_DURABLE_FILE "ledger.durable"

enum { NODE_CHECK = 32 };

typedef enum node_LogState {
    NODE_LOG_NEW, /* nothing was ever stored */
    NODE_LOG_GOOD,
    NODE_LOG_TORN,      /* good, except for an incomplete end that was never acknowledged */
    NODE_LOG_FOREIGN,   /* another version of enr has written it, whose books differ */
    NODE_LOG_DAMAGED,   /* an acknowledged record is wrong or missing */
    NODE_LOG_UNREADABLE /* the file cannot be read: see errno */
} node_LogState;

typedef struct node_LogReport {
    node_LogState state;
    uint64_t records, bytes;   /* number and total size of the good records */
    uint64_t first, last;      /* numbers of the first and the last good record */
    uint64_t promised;         /* number of the last record that was acknowledged */
    unsigned format;           /* MESH_FORMAT of the version that has written the latest record that
                                  was read; 1 if it did not write one */
    const char *why;           /* what is wrong at the byte `bytes` of the file, or NULL */
    uint8_t check[NODE_CHECK]; /* checksum of the last good record */
    uint64_t member;           /* who stores this: see consensus.h, "ids" */
    uint64_t time; /* ms since 1970 when the latest record was acknowledged, or 0 if none was */
} node_LogReport;

typedef struct node_Log {
    int file, mark;
    uint64_t size, number, member;
    uint64_t room; /* size of the file with its zeros */
    uint8_t check[NODE_CHECK];
    char path[4096], mark_path[4096];
} node_Log;

/* Reads the log in a folder without changing it. `payload` receives the payloads of all good
   records, one after the other; it may be NULL. */
void node_log_check(const char *directory, node_LogReport *report, node_Bytes *payload);

/* Opens the log for the consensus member `member`. New records follow the good records of the
   report. On failure it returns false and sets errno. */
bool node_log_open(node_Log *log, const char *directory, const node_LogReport *report,
                   uint64_t member);
void node_log_close(node_Log *log);

/* Appends a record, or with `replace` replaces all records by it. If it returns true, the record
   will survive a crash. On failure it returns false and sets errno, and the same call may be
   repeated. It waits for the disk, so call it in a thread of its own. */
bool node_log_write(node_Log *log, bool replace, const void *data, size_t len, uint64_t time);

/* Returns instructions for the operator if the directory has a log under its obsolete file name,
   and NULL otherwise. A node must not start then: it would begin with an empty log. */
const char *node_log_obsolete_name(const char *directory);

/* Renames a damaged log, so that a new one can begin. On failure it returns false and sets
   errno. */
bool node_log_quarantine(const char *directory);

#endif
