/* Runs child processes. */
#ifndef UTIL_PROCESS_H
#define UTIL_PROCESS_H

#include "util/out.h"

typedef enum ProcessEnd {
    PROCESS_FINE,
    PROCESS_MISSING, /* the program could not be started */
    PROCESS_FAILED,  /* nonzero exit status, or killed by a signal */
    PROCESS_SILENT   /* killed after the idle timeout expired */
} ProcessEnd;

/* Runs argv[0], searched in PATH, with `text` as its standard input, and appends its standard
   output to *answer. Standard error is discarded. The process is killed if it neither reads nor
   writes for `idle_timeout_ms`; -1 means no timeout. */
ProcessEnd process_run(char *const argv[], const Out *text, Out *answer, int idle_timeout_ms);

/* Runs argv[0], searched in PATH, with the standard streams of this process. */
ProcessEnd process_call(char *const argv[]);

/* Prepares the standard streams and the signals of a command-line program. Returns false if a
   stream cannot be made safe to use. */
bool process_begin(void);
/* Makes a write to a closed pipe return an error, instead of ending the process. */
void process_ignore_broken_pipes(void);

/* Returns the number of online processors, which is at least 1. */
uint32_t process_cores(void);
/* Returns the bytes of memory that this process can use: the machine's, or less if a resource limit
   or the container's control group says so. */
uint64_t process_memory(void);

/* A forked copy of this process that computes one answer. */
typedef struct ProcessWorker {
    int pid, pipe;
} ProcessWorker;
enum { PROCESS_MAX_WORKERS = 256 };
#if defined _WIN32 || defined __wasi__
enum { PROCESS_CAN_FORK = false };
#else
enum { PROCESS_CAN_FORK = true };
#endif

/* Starts a worker that calls `run` and exits, or returns false. The worker stays in the process
   group, so Ctrl-C reaches it. On Linux it is also killed if the calling thread ends. */
bool process_fork(ProcessWorker *w, void (*run)(void *user, Out *answer), void *user);
/* In a worker: makes it end after this time, with an empty answer. */
void process_limit_time(unsigned seconds);
/* Waits until one of the `count` workers has ended, sets *which to its index, and appends its
   answer to *answer. Returns false if that worker died, and so the answer is incomplete.
   errno is then 0, unless waiting for it has failed. */
bool process_join(const ProcessWorker *workers, uint32_t count, uint32_t *which, Out *answer);

#endif
