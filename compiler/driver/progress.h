/* A progress bar on standard error, which each update overwrites. */
#ifndef DOLC_DRIVER_PROGRESS_H
#define DOLC_DRIVER_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

bool progress_is_visible(void); /* whether standard error is a terminal */
/* Shows "[###...] done/total detail". The terminal truncates a long `detail`. */
void progress_show(uint32_t done, uint32_t total, const char *detail);
void progress_clear(void);

#endif
