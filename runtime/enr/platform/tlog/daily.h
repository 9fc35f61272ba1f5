/* Daily roots. Once per UTC day, a node signs the checkpoints of all logs that it stores with
   SLH-DSA, whose security depends only on a hash function. The directory logs/roots/YYYY-MM-DD
   contains:

       root            "enr daily root/v1", the node id, the date, the number of logs and the
                       Merkle root of their checkpoints, on one line each
       checkpoints     the three lines of each checkpoint, sorted by origin; each is one leaf
       root.sig        the signature of the file `root`
       key.pem         the SLH-DSA public key, as a SubjectPublicKeyInfo */
#ifndef ENR_TLOG_DAILY_H
#define ENR_TLOG_DAILY_H

#include "enr/platform/tlog/inner.h"

typedef struct tlog_DailyRoot tlog_DailyRoot;

/* Collects the checkpoints. Returns NULL if the day of `now_ms` already has a root. */
tlog_DailyRoot *tlog_daily_begin(const tlog_Store *store, uint64_t now_ms);
/* Signing takes up to several seconds. Neither function uses the store, so they can run on other
   threads. */
void tlog_daily_sign(tlog_DailyRoot *root);
void tlog_daily_write(tlog_DailyRoot *root);
/* Whether signing and writing have succeeded. Sets the store's error otherwise. */
bool tlog_daily_is_stored(tlog_Store *store, const tlog_DailyRoot *root);
void tlog_daily_free(tlog_DailyRoot *root);

/* Verifies the root of a date against the store's logs. Sets the store's error on failure. */
bool tlog_daily_verify(tlog_Store *store, const char *date);

#endif
