/* Shows the progress of a transfer on standard error: as a bar on a terminal, and otherwise as one
   line every ten seconds. */
#ifndef ENR_CLI_PROGRESS_H
#define ENR_CLI_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

/* Set the first two fields, and leave the others zero. */
typedef struct enr_Progress {
    const char *verb; /* such as "Downloading" */
    bool is_quiet;
    bool has_bar;
    int64_t started_ms, shown_ms;
    uint64_t first_bytes;
} enr_Progress;

enum { ENR_SIZE_BYTES = 16 };

/* Call it as often as convenient. `total` is 0 if it is unknown. */
void enr_show_progress(enr_Progress *progress, uint64_t done, uint64_t total);
void enr_end_progress(enr_Progress *progress); /* erases the bar */
/* Returns `text`, with a size such as "4.1 GiB". */
const char *enr_show_size(uint64_t bytes, char text[ENR_SIZE_BYTES]);

#endif
