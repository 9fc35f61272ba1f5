/* Decides the inclusion of two regular languages by searching the product of their automata
   (Hopcroft and Ullman, "Introduction to Automata Theory, Languages, and Computation", 1979,
   section 3.3). */
#include "regex/regex.h"

#include "util/map.h"

enum { MAX_TRANSITIONS = 1 << 22 };

static uint64_t pair(uint32_t first, uint32_t second)
{
    return (uint64_t)first << 32 | second;
}

static void add_pair(Arena *a, Map *set, uint32_t first, uint32_t second)
{
    map_put(a, set, pair(first, second), set);
}

static uint32_t run_end(const RegexAlphabet *x, uint32_t i)
{
    return i + 1 < x->nruns ? x->runs[i + 1].first : REGEX_END;
}

/* Adds the pairs of classes that have a code point in common to `set`. */
static void common_classes(Arena *a, const RegexAlphabet *x, const RegexAlphabet *y, Map *set)
{
    for (uint32_t i = 0, k = 0; i < x->nruns && k < y->nruns;) {
        uint32_t x_end = run_end(x, i), y_end = run_end(y, k);
        add_pair(a, set, x->runs[i].class_, y->runs[k].class_);
        i += x_end <= y_end;
        k += y_end <= x_end;
    }
}

bool regex_includes(Arena *a, const Regex *wide, const Regex *narrow)
{
    Map classes = {0}, states = {0};
    common_classes(a, &wide->alphabet, &narrow->alphabet, &classes);
    add_pair(a, &states, wide->start, narrow->start);
    for (uint32_t i = 0; i < states.len; i++) { /* worklist: grows during the loop */
        uint32_t w = (uint32_t)(states.entries[i].key >> 32), n = (uint32_t)states.entries[i].key;
        if ((narrow->accepts[n] && !wide->accepts[w]) ||
            (uint64_t)i * classes.len > MAX_TRANSITIONS)
            return false;
        for (uint32_t k = 0; k < classes.len; k++) {
            uint64_t both = classes.entries[k].key;
            add_pair(a, &states, wide->next[w * wide->alphabet.classes + (uint32_t)(both >> 32)],
                     narrow->next[n * narrow->alphabet.classes + (uint32_t)both]);
        }
    }
    return true;
}
