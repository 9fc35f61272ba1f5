/* The machine's two clocks. See docs/enr/design/membership.md#time for which of them to use. */
#ifndef ENR_OS_CLOCK_H
#define ENR_OS_CLOCK_H

#include <stdint.h>

/* Returns the Unix time in ms. It may be wrong, and may jump in both directions. */
uint64_t os_system_time_ms(void);
/* Returns the time since the machine booted in ms, including the time spent in suspend. */
uint64_t os_uptime_ms(void);
/* Returns the time that the machine has spent in suspend since it booted, in ms. */
uint64_t os_suspended_ms(void);

enum { OS_BOOT_ID_BYTES = 37 };

/* Writes a word that changes at every boot, or "-" if the system has none. */
void os_boot_id(char id[OS_BOOT_ID_BYTES]);

#endif
