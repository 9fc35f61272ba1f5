/* Runs other programs. */
#ifndef UTIL_PROCESS_H
#define UTIL_PROCESS_H

#include "util/out.h"

typedef enum ProcessEnd {
    PROCESS_FINE,
    PROCESS_MISSING, /* it could not be started */
    PROCESS_FAILED,  /* it ended with another exit code than 0, or by a signal */
    PROCESS_SILENT   /* it wrote nothing and read nothing for too long, and was ended */
} ProcessEnd;

/* Runs argv[0], found through PATH, with `text` as its standard input, and appends its output to
   *answer. Its standard error is dropped. `patience` is how many milliseconds it may be silent; -1:
   for ever. */
ProcessEnd process_run(char *const argv[], const Out *text, Out *answer, int patience);

#endif
