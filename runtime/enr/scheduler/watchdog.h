/* Kills a child's process group at a deadline that the node keeps extending. The watchdog is a
   separate process, so it also acts while the node is stopped or stuck. If the node dies, it kills
   the group at once. Deadlines are values of node_uptime_ms, which includes time in suspend. */
#ifndef ENR_SCHEDULER_WATCHDOG_H
#define ENR_SCHEDULER_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* All zeros means that no watchdog runs. */
typedef struct scheduler_Watchdog {
    pid_t pid;
    int socket;
} scheduler_Watchdog;

/* Starts a watchdog, which must precede its child. On failure, returns false and sets errno. */
bool scheduler_watchdog_start(scheduler_Watchdog *watchdog, uint64_t deadline_ms);
/* Makes the calling process's group the one to kill. It is async-signal-safe, and is called between
   fork and exec, so that the program never runs unwatched. On failure, sets errno. */
bool scheduler_watchdog_attach(const scheduler_Watchdog *watchdog);
/* Replaces the deadline, unless it has passed. Returns false if the watchdog is gone or stuck. */
bool scheduler_watchdog_extend(const scheduler_Watchdog *watchdog, uint64_t deadline_ms);
/* Ends the watchdog, if there is one. It does not kill the group. */
void scheduler_watchdog_stop(scheduler_Watchdog *watchdog);

#endif
