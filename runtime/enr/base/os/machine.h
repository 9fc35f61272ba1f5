/* What kind of machine this is. */
#ifndef ENR_OS_MACHINE_H
#define ENR_OS_MACHINE_H

#include <stdbool.h>
#include <stddef.h>

/* Whether the machine can run on a battery. For Linux, `directory` is like /sys/class/power_supply,
   or NULL. */
bool os_has_battery(const char *directory);
bool os_is_on_battery(const char *directory); /* the same, and it does so now */
/* Stores the name of a GPU that no driver lists and that uses the main memory, as in Apple silicon.
   Returns false if there is none. */
bool os_unified_gpu(char *name, size_t size);

#endif
