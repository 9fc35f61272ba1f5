/* The child processes of the scheduler. Each child leads its own session and process group. */
#ifndef ENR_SCHEDULER_PROCESS_H
#define ENR_SCHEDULER_PROCESS_H

#include "enr/scheduler/sandbox.h"
#include "enr/scheduler/watchdog.h"

#include <sys/types.h>

/* Returns a NULL-terminated copy of `command` followed by `arguments`. */
char **scheduler_argv_new(dol_List_String command, dol_List_String arguments);
void scheduler_argv_free(char **argv); /* accepts NULL */

/* What a child gets instead of the node's own standard streams and environment. */
typedef struct scheduler_Inheritance {
    int streams[3]; /* descriptors above 2, which the caller still owns; -1 keeps the default */
    char *const *environment; /* NULL-terminated, or NULL for the node's */
    bool ignores_sigpipe;
    const scheduler_Watchdog *watchdog; /* that is to watch the child, or NULL */
} scheduler_Inheritance;
/* Starts `command`, a NULL-terminated argument vector, inside the sandbox. By default the child
   inherits only standard output and standard error. It gets SIGTERM if this process dies. If the
   program cannot be run, returns 0 and stores the cause and the remedy in `error`. */
pid_t scheduler_spawn_with(char *const *command, const scheduler_Sandbox *sandbox,
                           const scheduler_Inheritance *inheritance,
                           char error[SCHEDULER_ERROR_BYTES]);
/* If the child has exited, kills the rest of its process group, stores its wait status and returns
   true. The process id is then invalid. */
bool scheduler_reap(pid_t pid, int *status);
/* Returns the CPU time that a process has used so far in ms, or 0 if it cannot be read. */
uint64_t scheduler_cpu_time_ms(pid_t pid);
/* Returns the resident memory of a process in megabytes, or 0 if it cannot be read. */
uint64_t scheduler_resident_mb(pid_t pid);
/* Terminates the process groups of these children. Sends SIGTERM, waits up to `grace_ms` for the
   children to exit, and then sends SIGKILL. Entries of 0 are skipped. Returns the number of
   children that were still running after the wait. */
size_t scheduler_terminate(const pid_t *pids, size_t count, unsigned grace_ms);

#endif
