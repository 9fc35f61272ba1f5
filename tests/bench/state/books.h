/* An interface for several ledgers: the compiled specs/ledger/ledger.dol, and others with which it
   is compared. */
#ifndef BOOKS_H
#define BOOKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* `make` returns a ledger with this many accounts in which this many reservations have been made.
   Either all of them are still open or none is. The other functions return false when the ledger
   refuses the payment or traps. */
typedef struct Ledger {
    void *(*make)(uint32_t accounts, uint32_t reservations, bool open);
    bool (*pay)(void *books, uint64_t i); /* one reserve and one consume */
    bool (*transfer)(void *books, uint64_t i);
    size_t (*most_copied)(const void *books); /* by any call so far; NULL if it is not counted */
} Ledger;
extern const Ledger shipped_ledger, hand_ledger, sqlite_ledger, sqlite_numbers_ledger;

/* The accounts that take part in payment i. */
typedef struct Parties {
    uint32_t from, to;
} Parties;
static inline Parties parties_of(uint64_t i, uint32_t accounts)
{
    uint64_t x = (i + 1) * UINT64_C(0x9E3779B97F4A7C15);
    x = (x ^ x >> 29) * UINT64_C(0xBF58476D1CE4E5B9);
    x ^= x >> 32;
    Parties p = {(uint32_t)(x % accounts), (uint32_t)((x >> 32) % accounts)};
    p.to = p.to == p.from ? (p.to + 1) % accounts : p.to;
    return p;
}

#endif
