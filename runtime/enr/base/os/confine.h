#ifndef ENR_OS_CONFINE_H
#define ENR_OS_CONFINE_H

#include <stdbool.h>

/* Limits the process to its standard streams and to memory that is not executable. Any other system
   call kills the process. On failure, returns false and sets errno. */
bool os_confine(void);

#endif
