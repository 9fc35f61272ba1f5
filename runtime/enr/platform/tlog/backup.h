/* Copies a store, which a running node may be writing to. */
#ifndef ENR_TLOG_BACKUP_H
#define ENR_TLOG_BACKUP_H

#include "enr/platform/tlog/store.h"

/* Fails if a log was damaged when the store was opened; see tlog_error. */
bool tlog_check_loaded(tlog_Store *store);
bool tlog_is_empty(const tlog_Store *store);

/* Writes the logs, cosignatures, daily roots and evidence to `directory`/logs. The copy omits the
   chain key and the file `life`, so a node that starts from it begins a new life and cannot fork
   its logs. Fails if a log is damaged; see tlog_error. */
bool tlog_backup(tlog_Store *store, const char *directory);

#endif
