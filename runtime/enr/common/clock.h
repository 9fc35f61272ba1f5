/* The machine's two clocks. See docs/enr/design/time.md for which of them to use. */
#ifndef ENR_COMMON_CLOCK_H
#define ENR_COMMON_CLOCK_H

#include <stdint.h>

/* Returns the Unix time in ms. It may be wrong, and may jump in both directions. */
uint64_t node_system_time_ms(void);
/* Returns the time since the machine booted in ms, including the time spent in suspend. */
uint64_t node_uptime_ms(void);
/* Returns the time that the machine has spent in suspend since it booted, in ms. */
uint64_t node_suspended_ms(void);

#endif
