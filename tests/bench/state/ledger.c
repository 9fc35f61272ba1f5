/* Prints how many payments each ledger makes in one second of processor time.
   usage: ledger ACCOUNTS RESERVATIONS SECONDS */
#define _POSIX_C_SOURCE 199309L
#include "books.h"
#include "turns.h"

#include <stdio.h>
#include <stdlib.h>

typedef struct Subject {
    const char *name;
    const Ledger *ledger;
    void *snapshot;
} Subject;

static void pay(void *data, uint64_t i)
{
    const Subject *s = data;
    if (s->ledger->pay(s->snapshot, i))
        return;
    fprintf(stderr, "%s: payment %.0f is refused\n", s->name, (double)i);
    exit(1);
}

int main(int argc, char **argv)
{
    Subject subjects[] = {{"dolc", &shipped_ledger},
                          {"SQLite, the same rules", &sqlite_ledger},
                          {"SQLite, numbers as keys", &sqlite_numbers_ledger},
                          {"C by hand", &hand_ledger}};
    enum { COUNT = sizeof subjects / sizeof *subjects };
    Runner runners[COUNT];
    if (argc != 4)
        return 2;
    for (int i = 0; i < COUNT; i++) {
        Subject *s = &subjects[i];
        s->snapshot = s->ledger->make((uint32_t)atoi(argv[1]), (uint32_t)atoi(argv[2]), true);
        runners[i] = (Runner){pay, s};
    }
    run_by_turns(runners, COUNT, atof(argv[3]));
    for (int i = 0; i < COUNT; i++)
        printf("  %-32s %9.0f\n", subjects[i].name, 1 / runners[i].best);
    printf("  %-32s %9.2f (at least 15)\n", "dolc / SQLite, the same rules",
           runners[1].best / runners[0].best);
    printf("  %-32s %9.2f\n", "the same, median of the turns",
           median_ratio(&runners[1], &runners[0]));
    return 0;
}
