#include "match.h"

#include "dol_inner.h"

static size_t read16(const uint8_t *p)
{
    return (size_t)p[0] | (size_t)p[1] << 8;
}

static size_t class_of(const uint8_t *table, dol_Char c)
{
    const uint8_t *runs = table + DOL_MATCH_RUNS;
    size_t lo = 0, hi = read16(table + DOL_MATCH_RUN_COUNT);
    while (hi - lo > 1) {
        size_t middle = lo + (hi - lo) / 2;
        const uint8_t *run = runs + middle * DOL_MATCH_RUN_SIZE;
        if ((read16(run) | (size_t)run[2] << 16) <= c)
            lo = middle;
        else
            hi = middle;
    }
    return runs[lo * DOL_MATCH_RUN_SIZE + 3];
}

bool dol_match(const uint8_t *table, const char *s, size_t n)
{
    const uint8_t *cells =
        table + DOL_MATCH_RUNS + read16(table + DOL_MATCH_RUN_COUNT) * DOL_MATCH_RUN_SIZE;
    size_t classes = read16(table + DOL_MATCH_CLASSES), state = read16(table + DOL_MATCH_START);
    size_t accepted = classes + 1; /* the second state */
    for (size_t i = 0; i < n && state > accepted;) {
        size_t column;
        if ((unsigned char)s[i] < 0x80) {
            column = table[DOL_MATCH_ASCII + (unsigned char)s[i++]];
        } else {
            dol_Char c;
            size_t len = dol_utf8_decode(s + i, n - i, &c);
            column = class_of(table, len ? c : 0xFFFD);
            i += len ? len : 1;
        }
        state = read16(cells + 2 * (state + column));
    }
    return cells[2 * (state + classes)] != 0;
}

bool dol_string_matches(dol_String s, const uint8_t *automaton)
{
    return dol_match(automaton, s.data, s.len);
}
