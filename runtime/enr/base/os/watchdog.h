/* Kills a child's process group at a deadline that the node keeps extending. The watchdog is a
   separate process, so it also acts while the node is stopped or stuck. If the node dies, it kills
   the group at once. Deadlines are values of os_uptime_ms, which includes time in suspend. */
#ifndef ENR_OS_WATCHDOG_H
#define ENR_OS_WATCHDOG_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define OS_NO_DEADLINE UINT64_MAX

/* All zeros means that no watchdog runs. */
typedef struct os_Watchdog {
    pid_t pid;
    int socket;
} os_Watchdog;

/* Starts a watchdog, which must precede its child. On failure, returns false and sets errno. */
bool os_watchdog_start(os_Watchdog *watchdog, uint64_t deadline_ms);
/* Makes the calling process's group the one to kill. It is async-signal-safe, and is called between
   fork and exec, so that the program never runs unwatched. On failure, sets errno. */
bool os_watchdog_attach(const os_Watchdog *watchdog);
/* Replaces the deadline, unless it has passed. Returns false if the watchdog is gone or stuck. */
bool os_watchdog_extend(const os_Watchdog *watchdog, uint64_t deadline_ms);
/* Ends the watchdog, if there is one. It does not kill the group. */
void os_watchdog_stop(os_Watchdog *watchdog);

#endif
