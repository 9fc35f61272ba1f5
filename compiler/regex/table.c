/* Writes an automaton in the format that libdol's matcher reads. */
#include "regex/inner.h"

#include "dol/match.h"

#include <assert.h>
#include <string.h>

enum { ASCII_END = 0x80 };

static uint8_t *put16(uint8_t *at, uint32_t value)
{
    assert(value <= UINT16_MAX);
    at[0] = (uint8_t)value;
    at[1] = (uint8_t)(value >> 8);
    return at + 2;
}

/* Returns the index of the run that contains `c`, which is small. */
static uint32_t run_of(const RegexAlphabet *alphabet, uint32_t c)
{
    uint32_t i = 0;
    while (regex_run_end(alphabet, i) <= c)
        i++;
    return i;
}

static void write_table(const Regex *r, uint8_t *table)
{
    const RegexAlphabet *alphabet = &r->alphabet;
    uint32_t width = alphabet->classes + 1, first_run = run_of(alphabet, ASCII_END);
    put16(table + DOL_MATCH_CLASSES, alphabet->classes);
    put16(table + DOL_MATCH_START, r->start * width);
    put16(table + DOL_MATCH_RUN_COUNT, alphabet->nruns - first_run);
    for (uint32_t c = 0; c < ASCII_END; c++)
        table[DOL_MATCH_ASCII + c] = (uint8_t)alphabet->runs[run_of(alphabet, c)].class_;
    uint8_t *at = table + DOL_MATCH_RUNS;
    for (uint32_t i = first_run; i < alphabet->nruns; i++) {
        uint32_t first = i == first_run ? ASCII_END : alphabet->runs[i].first;
        at = put16(at, first & 0xFFFF);
        at = put16(at, first >> 16 | alphabet->runs[i].class_ << 8);
    }
    for (uint32_t s = 0; s < r->states; s++) {
        for (uint32_t c = 0; c < alphabet->classes; c++)
            at = put16(at, r->next[s * alphabet->classes + c] * width);
        at = put16(at, r->accepts[s]);
    }
    assert(at == table + r->table_size);
}

static void *duplicate(Arena *a, const void *data, size_t size)
{
    return memcpy(arena_alloc(a, size), data, size);
}

const Regex *rx_with_table(Arena *a, const Regex *dfa)
{
    const RegexAlphabet *alphabet = &dfa->alphabet;
    uint32_t cells = dfa->states * (alphabet->classes + 1);
    uint32_t runs = alphabet->nruns - run_of(alphabet, ASCII_END);
    if (cells > REGEX_MAX_CELLS || runs > UINT16_MAX)
        return NULL;
    Regex *r = duplicate(a, dfa, sizeof *dfa);
    r->alphabet.runs = duplicate(a, alphabet->runs, alphabet->nruns * sizeof *alphabet->runs);
    r->next = duplicate(a, dfa->next, dfa->states * alphabet->classes * sizeof *dfa->next);
    r->accepts = duplicate(a, dfa->accepts, dfa->states * sizeof *dfa->accepts);
    r->table_size = DOL_MATCH_RUNS + runs * DOL_MATCH_RUN_SIZE + 2 * cells;
    uint8_t *table = arena_alloc(a, r->table_size);
    write_table(r, table);
    r->table = table;
    return r;
}

bool regex_matches(const Regex *r, const char *s, size_t n)
{
    return dol_match(r->table, s, n);
}
