/* Measures programs that are compared with each other. On a shared machine, the speed of the
   processor changes from one second to the next. So the programs run by turns, and the best turn of
   each one counts. A turn has thousands of calls, so it includes rare work, such as splitting a
   node. The best turns of two programs may be seconds apart, so their ratio is less steady than
   that of turns that follow each other. */
#ifndef TURNS_H
#define TURNS_H

#include <stdint.h>
#include <stdlib.h>
#include <time.h>

enum { MOST_TURNS = 1000 };

typedef struct Runner {
    void (*call)(void *data, uint64_t number); /* the numbers count from 0 */
    void *data;
    uint64_t calls;           /* how many were made */
    double best;              /* the mean processor time of a call in the best turn, in seconds */
    double times[MOST_TURNS]; /* the same for each turn */
    size_t turns;
} Runner;

static inline double processor_time(void)
{
    struct timespec t;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
    return (double)t.tv_sec + (double)t.tv_nsec * 1e-9;
}

static inline void take_turn(Runner *r, double seconds)
{
    uint64_t first = r->calls;
    double start = processor_time(), t = start;
    for (uint64_t some = 1; t - start < seconds; t = processor_time(), some += some / 4 + 1)
        for (uint64_t k = 0; k < some; k++)
            r->call(r->data, r->calls++);
    double each = (t - start) / (double)(r->calls - first);
    r->best = first == 0 || each < r->best ? each : r->best;
    r->times[r->turns++] = each;
}

/* Runs `count` programs for `seconds` in all. */
static inline void run_by_turns(Runner *runners, int count, double seconds)
{
    const double turn = 0.05;
    for (double t = 0; t < seconds && runners->turns < MOST_TURNS; t += turn * count)
        for (int i = 0; i < count; i++)
            take_turn(&runners[i], turn);
}

static inline int by_size(const void *a, const void *b)
{
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

/* Returns how many times as long a call of `slow` takes as one of `quick`: the median over their
   turns. */
static inline double median_ratio(const Runner *slow, const Runner *quick)
{
    double ratios[MOST_TURNS];
    for (size_t i = 0; i < slow->turns; i++)
        ratios[i] = slow->times[i] / quick->times[i];
    qsort(ratios, slow->turns, sizeof *ratios, by_size);
    return ratios[slow->turns / 2];
}

#endif
