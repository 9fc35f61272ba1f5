#ifndef ENR_WORKER_CONFINE_H
#define ENR_WORKER_CONFINE_H

#include <stdbool.h>

/* Limits the process to its standard streams and to memory that is not executable. Any other system
   call kills the process. On failure, returns false and sets errno. */
bool worker_confine(void);

#endif
