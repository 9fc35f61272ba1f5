/* The HMAC-SHA256 chain over the frames that a node accepts, with a forward-secure key (Bellare and
   Yee, "Forward Integrity for Secure Audit Logs", 1997).

   Each period starts with a value of zeros, and a frame changes it to HMAC(key, value · frame).
   After each period, the key is replaced by its SHA-256 hash. An intruder therefore cannot compute
   the values of earlier periods, provided that the first key was moved off the machine. */
#ifndef ENR_TLOG_CHAIN_H
#define ENR_TLOG_CHAIN_H

#include "enr/platform/tlog/store.h"

typedef struct tlog_Chain {
    tlog_Hash key, value;
    uint64_t step;  /* the number of times that the first key was hashed */
    uint64_t count; /* the number of frames in this period */
} tlog_Chain;

void tlog_chain_add(tlog_Chain *chain, const uint8_t *frame, size_t len);
void tlog_chain_advance(tlog_Chain *chain); /* starts the next period */

/* Reads the current key from logs/chain. If that file is missing or malformed, starts a chain from
   the first key in `data_directory`/audit.key, which is generated unless it exists. These functions
   set the store's error on failure. */
bool tlog_chain_load(tlog_Store *store, const char *data_directory, tlog_Chain *chain);
/* In a running node, it cannot fail: the next save of the audit logs writes the key. */
bool tlog_chain_save(tlog_Store *store, const tlog_Chain *chain);
/* Writes the key at once. It only sets errno on failure, so it can run on another thread. */
bool tlog_chain_write(const tlog_Store *store, const tlog_Chain *chain);

#endif
