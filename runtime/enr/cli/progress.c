#include "enr/cli/progress.h"

#include "enr/client/http.h"

#include <stdio.h>
#include <unistd.h>

enum { BAR_INTERVAL_MS = 200, LINE_INTERVAL_MS = 10000, BAR_WIDTH = 16 };

const char *enr_show_size(uint64_t bytes, char text[ENR_SIZE_BYTES])
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    double amount = (double)bytes;
    unsigned unit = 0;
    for (; amount >= 1024; unit++)
        amount /= 1024;
    return snprintf(text, ENR_SIZE_BYTES, "%.*f %s", unit != 0, amount, units[unit]) > 0 ? text
                                                                                         : "";
}

void enr_show_progress(enr_Progress *progress, uint64_t done, uint64_t total)
{
    int64_t now = client_now_ms();
    char sizes[3][ENR_SIZE_BYTES];
    if (!progress->started_ms || done < progress->first_bytes) {
        progress->started_ms = progress->shown_ms = now;
        progress->first_bytes = done;
    }
    if (progress->is_quiet || now - progress->shown_ms < BAR_INTERVAL_MS)
        return;
    progress->has_bar = isatty(STDERR_FILENO);
    if (!progress->has_bar && now - progress->shown_ms < LINE_INTERVAL_MS)
        return;
    progress->shown_ms = now;
    uint64_t rate = (done - progress->first_bytes) * 1000 / (uint64_t)(now - progress->started_ms);
    bool is_known = total && done <= total;
    fprintf(stderr, "%s%s", progress->has_bar ? "\r\033[K" : "", progress->verb);
    if (progress->has_bar && is_known)
        fprintf(stderr, " [%-*.*s]", BAR_WIDTH, (int)(done * BAR_WIDTH / total),
                "################");
    fprintf(stderr, " %s%s%s, %s/s", enr_show_size(done, sizes[0]), is_known ? " of " : "",
            is_known ? enr_show_size(total, sizes[1]) : "", enr_show_size(rate, sizes[2]));
    if (is_known && rate) {
        unsigned long long left_s = (total - done) / rate;
        fprintf(stderr, ", %llu:%02llu left", left_s / 60, left_s % 60);
    }
    fputs(progress->has_bar ? "" : "\n", stderr);
}

void enr_end_progress(enr_Progress *progress)
{
    if (progress->has_bar)
        fputs("\r\033[K", stderr);
    progress->has_bar = false;
}
