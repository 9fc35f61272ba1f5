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

#endif
