/* Runs a regular expression that dolc has compiled to a deterministic finite automaton. Generated
   code and the compiler's evaluator both use this matcher, so they accept the same strings. */
#ifndef DOL_MATCH_H
#define DOL_MATCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The offsets in the table of an automaton. Numbers are little-endian and need no alignment, so a
   table is the same on every target. Characters that no state tells apart form one class.

   The runs are followed by one row of 16-bit cells per state: the next state for each class, then 1
   if the state accepts. A state is written as the index of its first cell. The first two states are
   never left: one rejects and one accepts. */
enum {
    DOL_MATCH_CLASSES = 0,   /* 16 bits: the number of classes, at most 256 */
    DOL_MATCH_START = 2,     /* 16 bits: the initial state */
    DOL_MATCH_RUN_COUNT = 4, /* 16 bits: the number of runs, at least 1 */
    DOL_MATCH_ASCII = 6,     /* 128 bytes: the class of each ASCII character */
    /* Runs of code points from U+0080 on, ascending: the first one in 24 bits, then their class. */
    DOL_MATCH_RUNS = DOL_MATCH_ASCII + 128,
    DOL_MATCH_RUN_SIZE = 4
};

/* Whether the automaton accepts the UTF-8 text s[0, n). Takes time linear in n and allocates
   nothing. A byte that is not valid UTF-8 counts as U+FFFD. `table` is trusted. */
bool dol_match(const uint8_t *table, const char *s, size_t n);

#endif
