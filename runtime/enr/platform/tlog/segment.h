/* Segments, the unit in which logs are copied between nodes:

       key · signed checkpoint · index of the first entry · bundle · consistency proof

   The proof leads from the end of the bundle to the checkpoint, so each segment is verified before
   it is stored, however long the log is. A segment without entries only shows a checkpoint. */
#ifndef ENR_TLOG_SEGMENT_H
#define ENR_TLOG_SEGMENT_H

#include "enr/platform/tlog/inner.h"
#include "enr/platform/tlog/wire.h"

/* A decoded segment. It points into the encoded bytes. */
typedef struct tlog_Segment {
    node_PublicKey key;
    tlog_Checkpoint checkpoint;
    tlog_Reader note, bundle;
    uint64_t first, count;
    tlog_Proof proof;
} tlog_Segment;

typedef enum tlog_Outcome {
    TLOG_STORED,       /* the entries are staged, or committed if they complete the checkpoint */
    TLOG_NOTHING_NEW,  /* also if the segment has exposed its author */
    TLOG_UNAUTHORIZED, /* the limit of the log is 0 */
    TLOG_UNCONNECTED,  /* the checkpoint is ahead, but the entries do not extend the local copy */
    TLOG_ROLLED_BACK,  /* this node has lost entries of its own log, and has started a new life */
    TLOG_OVER_QUOTA,   /* the entries were refused, or have made their author exceed its limit */
    TLOG_FORGED,
    TLOG_IO_ERROR /* see tlog_error */
} tlog_Outcome;

/* Appends a segment with the entries from `first` on, up to about 256 KiB, and stores the index
   after its last entry in *end. If `first` is the size of the log, the segment has no entries. */
bool tlog_encode_segment(tlog_Store *store, tlog_Log *log, uint64_t first, node_Bytes *bytes,
                         uint64_t *end);
/* Parses an untrusted segment, without verifying it. */
bool tlog_decode_segment(tlog_Reader reader, tlog_Segment *segment);
/* Verifies a segment and stores what is new in it. Call tlog_refresh afterwards. */
tlog_Outcome tlog_accept_segment(tlog_Store *store, const tlog_Segment *segment);

#endif
