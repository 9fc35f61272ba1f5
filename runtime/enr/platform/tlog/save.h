/* Group commit: makes the commits of a store with `saves_later` durable, many at a time.

   Such a store writes entries without waiting for the disk, and delivers them at once. The file
   `checkpoint` keeps the saved size until a save replaces it, so a crash loses only the unsaved
   entries. The node's own unsaved entries never leave it, so losing them forks no log. */
#ifndef ENR_TLOG_SAVE_H
#define ENR_TLOG_SAVE_H

#include "enr/platform/tlog/store.h"

typedef struct tlog_Save tlog_Save;

/* A save has three steps. tlog_begin_save returns NULL if there is nothing to save, or if a save is
   in progress. tlog_save_write blocks on the disk, and may run on another thread while the store is
   in use. tlog_finish_save frees the save, and sets the store's error if it has failed.

   A save covers either the shared logs or the audit logs, so that a client that waits for a shared
   entry waits for few syncs. Call the steps again until tlog_begin_save returns NULL. */
tlog_Save *tlog_begin_save(tlog_Store *store);
void tlog_save_write(tlog_Save *save);
bool tlog_finish_save(tlog_Save *save);
/* Saves everything on the calling thread, after waiting for the save in progress. Call it before
   the files of a log are changed by other means than a commit. */
bool tlog_save_now(tlog_Store *store);

/* Has the next save of the shared logs sync a file or directory that was written or removed, and
   the directory that contains it. No later entry becomes durable before it does. */
void tlog_add_to_save(tlog_Store *store, const char *path);

/* The node's own shared entries and the calls of tlog_add_to_save are numbered from 1. These return
   the number of the latest change, and of the latest change that is durable. */
uint64_t tlog_latest_change(const tlog_Store *store);
uint64_t tlog_saved_change(const tlog_Store *store);

#endif
