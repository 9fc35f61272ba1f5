#include "driver/progress.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

bool progress_is_visible(void)
{
    return isatty(STDERR_FILENO);
}

/* Turns off line wrapping while the bar is printed, because a carriage return cannot undo a wrapped
   line. */
void progress_show(uint32_t done, uint32_t total, const char *detail)
{
    enum { WIDTH = 30 };
    char bar[WIDTH + 1] = "";
    assert(done <= total && total > 0);
    memset(bar, '.', WIDTH);
    memset(bar, '#', (size_t)((uint64_t)WIDTH * done / total));
    fprintf(stderr, "\r\x1b[?7l[%s] %u/%u%s%s\x1b[K\x1b[?7h", bar, (unsigned)done, (unsigned)total,
            *detail ? " " : "", detail);
    fflush(stderr);
}

void progress_clear(void)
{
    fputs("\r\x1b[K", stderr);
}
