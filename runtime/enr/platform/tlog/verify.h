/* Checks everything that a store has on disk. */
#ifndef ENR_TLOG_VERIFY_H
#define ENR_TLOG_VERIFY_H

#include "enr/platform/tlog/store.h"

typedef struct tlog_Verification {
    /* Whether the key was ever certified for the node. */
    bool (*is_key_of)(void *user, const char *id, const node_PublicKey *key);
    /* Whether the node was revoked, which resolves the evidence against it. */
    bool (*is_revoked)(void *user, const char *id);
    /* Reports a problem. `place` is a path below the directory `logs`. */
    void (*problem)(void *user, const char *place, const char *message);
    void *user;
    /* The results: the number of problems, and of the items that are intact. */
    uint64_t problems, logs, entries, cosignatures, roots;
} tlog_Verification;

/* Verifies trees, tiles, signatures, cosignatures and daily roots, and reports evidence of forks.
   The store may be read-only. */
void tlog_verify(tlog_Store *store, tlog_Verification *verification);

#endif
