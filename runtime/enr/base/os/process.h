/* Child processes. Each child leads its own session and process group. */
#ifndef ENR_OS_PROCESS_H
#define ENR_OS_PROCESS_H

#include "enr/base/os/sandbox.h"
#include "enr/base/os/watchdog.h"

#include <limits.h>
#include <signal.h>
#include <sys/types.h>
#include <unistd.h>

#ifndef __GLIBC__
extern char **environ;
#endif

/* Returns a NULL-terminated copy of `command` followed by `arguments`. */
char **os_argv_new(dol_List_String command, dol_List_String arguments);
void os_argv_free(char **argv); /* accepts NULL */

/* What a child gets instead of the node's own standard streams and environment. */
typedef struct os_Inheritance {
    int streams[3]; /* descriptors above 2, which the caller still owns; -1 keeps the default */
    char *const *environment; /* NULL-terminated, or NULL for the node's */
    bool ignores_sigpipe;
    const os_Watchdog *watchdog; /* that is to watch the child, or NULL */
} os_Inheritance;
/* Starts `command`, a NULL-terminated argument vector, inside the sandbox. By default the child
   inherits only standard output and standard error. See os_signals_orphans for its fate if this
   process dies. If the program cannot be run, returns 0 and stores the cause and the remedy in
   `error`. */
pid_t os_spawn(char *const *command, const os_Sandbox *sandbox, const os_Inheritance *inheritance,
               char error[OS_ERROR_BYTES]);
/* If the child has exited, kills the rest of its process group, stores its wait status and returns
   true. The process id is then invalid. */
bool os_reap(pid_t pid, int *status);
/* Returns the CPU time that a process has used so far in ms, or 0 if it cannot be read. */
uint64_t os_cpu_time_ms(pid_t pid);
/* Returns the resident memory of a process in megabytes, or 0 if it cannot be read. */
uint64_t os_resident_mb(pid_t pid);
/* Terminates the process groups of these children. Sends SIGTERM, waits up to `grace_ms` for the
   children to exit, and then sends SIGKILL. Entries of 0 are skipped. Returns the number of
   children that were still running after the wait. */
size_t os_terminate(const pid_t *pids, size_t count, unsigned grace_ms);

/* For commands, not for the node: runs a program from PATH, waits for it, and returns whether it
   has succeeded. If `is_silent`, its output is discarded. */
bool os_run(const char *const *argv, bool is_silent);

/* ---- the calling process ---- */

/* Whether a child of os_spawn gets SIGTERM when this process dies. If not, it needs a watchdog. */
bool os_signals_orphans(void);
/* Called in a new child: asks for the signal `number` when `parent` dies. Returns false if it has
   died. Unless os_signals_orphans, the caller gets a child of its own for that. */
bool os_die_with_parent(pid_t parent, int number);
/* Turns a process of root into one of another user, for good. On Linux it can still read
   every file, but the programs that it starts cannot. Returns false and sets errno on failure. */
bool os_become_user(uid_t user, gid_t group);
/* Replaces the process with another run of its own program. Returns only on failure. */
void os_exec_self(const char *const *argv);
/* Returns freed memory to the kernel. After large buffers, glibc would keep tens of megabytes. */
void os_trim_heap(void);
/* Returns a command that keeps the machine from sleeping while it runs, or NULL if there is none.
 */
const char *const *os_wake_lock_command(void);
/* Closes all descriptors from `lowest` upwards. It is async-signal-safe. */
void os_close_from(int lowest);
/* Blocks the signals, and returns a descriptor that is readable once one of them has arrived. On
   failure, returns -1 and sets errno. */
int os_signal_descriptor(const sigset_t *signals);

#endif
