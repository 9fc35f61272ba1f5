/* Proofs that an entry is in a signed log, which need no copy of the log to verify. A proof is one
   line of JSON; see docs/enr/design/logs.md. */
#ifndef ENR_TLOG_INCLUSION_H
#define ENR_TLOG_INCLUSION_H

#include "enr/platform/tlog/tiles.h"

#include <dol/dol.h>

/* Appends the proof for `entry`, which must be entry `index` of the log, and a line feed.
   `inviter` is the id of the author's inviter, or empty. */
void tlog_write_inclusion(const tlog_Log *log, dol_String inviter, uint64_t index,
                          const uint8_t *entry, size_t len, node_Bytes *line);

typedef struct tlog_Inclusion {
    tlog_Checkpoint checkpoint;
    node_PublicKey key; /* has signed the checkpoint */
    bool is_first_key;  /* the author's id is derived from `key`; otherwise anyone may own it */
    uint64_t index;
    uint8_t entry[TLOG_MAX_ENTRY_BYTES];
    size_t entry_len;
} tlog_Inclusion;

/* Verifies an untrusted line. Returns NULL if it is valid, and otherwise a static string. */
const char *tlog_verify_inclusion(const char *line, size_t len, tlog_Inclusion *inclusion);

#endif
