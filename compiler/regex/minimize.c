/* Merges equivalent states, and then equivalent classes.
   J. Hopcroft, "An n log n algorithm for minimizing states in a finite automaton", 1971. */
#include "regex/inner.h"

#include <string.h>

/* The states order[first, end). The first `marked` of them are about to be split off. */
typedef struct Block {
    uint32_t first, end, marked;
} Block;

typedef struct Partition {
    Block *blocks;
    uint32_t count;
    uint32_t *order;               /* the states, grouped by block */
    uint32_t *position, *block_of; /* per state */
    uint32_t *touched, ntouched;   /* the blocks that have marked states */
} Partition;

/* The transitions in reverse, as linked lists of cells of Regex.next. A link is an index plus one.
   The list at heads[t * classes + c] has the cells that lead to state t with class c. */
typedef struct Predecessors {
    uint32_t *heads, *links;
} Predecessors;

static Partition partition_new(Arena *a, uint32_t states)
{
    Partition p = {.blocks = ARENA_ARRAY(a, Block, states),
                   .count = 1,
                   .order = ARENA_ARRAY(a, uint32_t, states),
                   .position = ARENA_ARRAY(a, uint32_t, states),
                   .block_of = ARENA_ARRAY(a, uint32_t, states),
                   .touched = ARENA_ARRAY(a, uint32_t, states)};
    p.blocks[0].end = states;
    for (uint32_t s = 0; s < states; s++)
        p.order[s] = p.position[s] = s;
    return p;
}

/* Marks a state that is not marked yet. */
static void mark(Partition *p, uint32_t state)
{
    Block *b = &p->blocks[p->block_of[state]];
    if (!b->marked)
        p->touched[p->ntouched++] = p->block_of[state];
    uint32_t from = p->position[state], to = b->first + b->marked++, displaced = p->order[to];
    p->order[from] = displaced;
    p->position[displaced] = from;
    p->order[to] = state;
    p->position[state] = to;
}

/* Separates the marked from the other states of each block. The smaller part is the new block. */
static void split_marked(Partition *p)
{
    while (p->ntouched) {
        Block *old = &p->blocks[p->touched[--p->ntouched]];
        uint32_t middle = old->first + old->marked;
        old->marked = 0;
        if (middle == old->end)
            continue;
        Block part = {old->first, old->end, 0};
        if (middle - old->first <= old->end - middle)
            old->first = part.end = middle;
        else
            old->end = part.first = middle;
        for (uint32_t i = part.first; i < part.end; i++)
            p->block_of[p->order[i]] = p->count;
        p->blocks[p->count++] = part;
    }
}

static Predecessors predecessors(Arena *a, const Regex *dfa)
{
    uint32_t classes = dfa->alphabet.classes, cells = dfa->states * classes;
    Predecessors p = {ARENA_ARRAY(a, uint32_t, cells), ARENA_ARRAY(a, uint32_t, cells)};
    for (uint32_t cell = 0; cell < cells; cell++) {
        uint32_t *head = &p.heads[dfa->next[cell] * classes + cell % classes];
        p.links[cell] = *head;
        *head = cell + 1;
    }
    return p;
}

/* Every block but the first is used once to split the others, in the order of their creation. */
static Partition equivalent_states(Arena *a, const Regex *dfa)
{
    Partition p = partition_new(a, dfa->states);
    Predecessors from = predecessors(a, dfa);
    uint32_t classes = dfa->alphabet.classes, *splitter = ARENA_ARRAY(a, uint32_t, dfa->states);
    for (uint32_t s = 0; s < dfa->states; s++)
        if (dfa->accepts[s])
            mark(&p, s);
    split_marked(&p);
    for (uint32_t b = 1; b < p.count; b++) {
        uint32_t n = p.blocks[b].end - p.blocks[b].first;
        memcpy(splitter, p.order + p.blocks[b].first, n * sizeof *splitter); /* it may be split */
        for (uint32_t c = 0; c < classes; c++) {
            for (uint32_t i = 0; i < n; i++)
                for (uint32_t l = from.heads[splitter[i] * classes + c]; l; l = from.links[l - 1])
                    mark(&p, (l - 1) / classes);
            split_marked(&p);
        }
    }
    return p;
}

/* Keeps the first state of each block, so the two fixed states keep their numbers. */
static Regex merge_states(Arena *a, const Regex *dfa, const Partition *p)
{
    uint32_t classes = dfa->alphabet.classes;
    uint32_t *numbers = ARENA_ARRAY(a, uint32_t, p->count); /* per block: its state plus one */
    uint32_t *kept = ARENA_ARRAY(a, uint32_t, p->count);
    Regex r = {.alphabet = dfa->alphabet,
               .next = ARENA_ARRAY(a, uint32_t, p->count * classes),
               .accepts = ARENA_ARRAY(a, bool, p->count)};
    for (uint32_t s = 0; s < dfa->states; s++) {
        if (numbers[p->block_of[s]])
            continue;
        kept[r.states++] = s;
        numbers[p->block_of[s]] = r.states;
    }
    for (uint32_t s = 0; s < r.states; s++) {
        r.accepts[s] = dfa->accepts[kept[s]];
        for (uint32_t c = 0; c < classes; c++)
            r.next[s * classes + c] = numbers[p->block_of[dfa->next[kept[s] * classes + c]]] - 1;
    }
    r.start = numbers[p->block_of[dfa->start]] - 1;
    return r;
}

static bool same_column(const Regex *r, uint32_t c, uint32_t d)
{
    for (uint32_t s = 0; s < r->states; s++)
        if (r->next[s * r->alphabet.classes + c] != r->next[s * r->alphabet.classes + d])
            return false;
    return true;
}

static Regex merge_classes(Arena *a, const Regex *dfa)
{
    const RegexAlphabet *old = &dfa->alphabet;
    uint32_t kept[REGEX_MAX_CLASSES], numbers[REGEX_MAX_CLASSES], n = 0;
    for (uint32_t c = 0; c < old->classes; c++) {
        for (numbers[c] = 0; numbers[c] < n && !same_column(dfa, kept[numbers[c]], c);)
            numbers[c]++;
        if (numbers[c] == n)
            kept[n++] = c;
    }
    Regex r = *dfa;
    r.alphabet = (RegexAlphabet){ARENA_ARRAY(a, RegexRun, old->nruns), 0, n};
    for (uint32_t i = 0; i < old->nruns; i++) {
        RegexRun run = {old->runs[i].first, numbers[old->runs[i].class_]};
        if (i == 0 || run.class_ != numbers[old->runs[i - 1].class_])
            r.alphabet.runs[r.alphabet.nruns++] = run;
    }
    r.next = ARENA_ARRAY(a, uint32_t, r.states * n);
    for (uint32_t s = 0; s < r.states; s++)
        for (uint32_t c = 0; c < n; c++)
            r.next[s * n + c] = dfa->next[s * old->classes + kept[c]];
    return r;
}

Regex rx_minimize(Arena *a, const Regex *dfa)
{
    Partition p = equivalent_states(a, dfa);
    Regex merged = merge_states(a, dfa, &p);
    return merge_classes(a, &merged);
}
