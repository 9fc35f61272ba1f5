/* Witnesses keep a copy of an author's logs and cosign its checkpoints. The author stores the
   latest cosignature of each witness in the log's directory, as cosignatures/WITNESS. */
#ifndef ENR_TLOG_WITNESS_H
#define ENR_TLOG_WITNESS_H

#include "enr/platform/tlog/segment.h"

enum { TLOG_MAX_WITNESSES = 8 };

typedef struct tlog_Ids {
    char ids[TLOG_MAX_WITNESSES][NODE_ID + 1];
    size_t count;
} tlog_Ids;

typedef struct tlog_Witnesses {
    tlog_Ids mine;      /* the local node's witnesses */
    tlog_Ids witnessed; /* the nodes whose witness it is */
} tlog_Witnesses;

bool tlog_has_id(const tlog_Ids *ids, const char *id);
void tlog_choose_witnesses(tlog_Store *store, const char *const *members, size_t count,
                           tlog_Witnesses *witnesses);

/* Appends the local node's cosignature of the log's checkpoint to `note`. */
bool tlog_cosign(const tlog_Store *store, const tlog_Log *log, node_Bytes *note);
/* Verifies and stores an untrusted cosignature for one of the local node's logs. */
tlog_Outcome tlog_accept_cosignature(tlog_Store *store, const char *witness,
                                     const node_PublicKey *key, const uint8_t *note, size_t len);
/* Returns the size in the stored cosignature of a witness, or 0 if there is none. */
uint64_t tlog_cosigned_size(const tlog_Log *log, const char *witness);

#endif
