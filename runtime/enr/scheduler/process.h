/* The child processes of the scheduler. Each child leads its own process group. */
#ifndef ENR_SCHEDULER_PROCESS_H
#define ENR_SCHEDULER_PROCESS_H

#include <dol/dol.h>

#include <sys/types.h>

enum { SCHEDULER_EXEC_FAILED = 127 /* the exit status of a child whose program cannot be run */ };

/* Starts `command`, a NULL-terminated argument vector. The child gets SIGTERM if this process dies.
   Returns 0 if fork fails. */
pid_t scheduler_spawn(char *const *command);
/* Returns the CPU time that a process has used so far in ms, or 0 if it cannot be read. */
uint64_t scheduler_cpu_time_ms(pid_t pid);
/* Terminates the process groups of these children. Sends SIGTERM, waits up to `grace_ms` for the
   children to exit, and then sends SIGKILL. Entries of 0 are skipped. Returns the number of
   children that were still running after the wait. */
size_t scheduler_terminate(const pid_t *pids, size_t count, unsigned grace_ms);

#endif
