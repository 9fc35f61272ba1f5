/* Partitions the code points into classes, so that each set of the pattern is a union of classes.
   The automaton then needs one column per class instead of one per character. */
#include "regex/inner.h"

#include <stdlib.h>

enum { FIRST_SURROGATE = 0xD800, AFTER_SURROGATES = 0xE000 };

static int by_first(const void *a, const void *b)
{
    const RegexRun *x = a, *y = b;
    return (x->first > y->first) - (x->first < y->first);
}

/* Starts a run wherever a range of some set starts or ends. All runs are in class 0. */
static RegexAlphabet cut_into_runs(RxCompiler *c)
{
    VEC(RegexRun) runs = {0};
    vec_push(c->arena, &runs, (RegexRun){0});
    for (uint32_t i = 0; i < c->sets.len; i++) {
        const CharSet *set = &c->sets.data[i]->chars;
        for (uint32_t k = 0; k < 2 * set->len; k++) {
            RegexRun run = {k % 2 ? set->data[k / 2].last + 1 : set->data[k / 2].first, 0};
            if (run.first >= FIRST_SURROGATE && run.first < AFTER_SURROGATES)
                run.first = AFTER_SURROGATES;
            if (run.first < REGEX_END)
                vec_push(c->arena, &runs, run);
        }
    }
    qsort(runs.data, runs.len, sizeof *runs.data, by_first);
    uint32_t n = 1;
    for (uint32_t i = 1; i < runs.len; i++)
        if (runs.data[i].first != runs.data[n - 1].first)
            runs.data[n++] = runs.data[i];
    return (RegexAlphabet){runs.data, n, 1};
}

/* Whether `set` contains `c`. The search resumes at the range *cursor, so `c` must not decrease. */
static bool contains(const CharSet *set, uint32_t *cursor, uint32_t c)
{
    while (*cursor < set->len && set->data[*cursor].last < c)
        ++*cursor;
    return *cursor < set->len && set->data[*cursor].first <= c;
}

/* Splits each class into its parts inside and outside `set`. */
static void refine(RegexAlphabet *alphabet, const CharSet *set)
{
    uint16_t parts[REGEX_MAX_CLASSES][2] = {{0}}; /* the new classes plus one */
    alphabet->classes = 0;
    for (uint32_t i = 0, cursor = 0; i < alphabet->nruns; i++) {
        RegexRun *run = &alphabet->runs[i];
        uint16_t *part = &parts[run->class_][contains(set, &cursor, run->first)];
        if (!*part)
            *part = (uint16_t)++alphabet->classes;
        run->class_ = *part - 1u;
    }
}

static void note_classes(const RegexAlphabet *alphabet, RxNode *set)
{
    for (uint32_t i = 0, cursor = 0; i < alphabet->nruns; i++) {
        RegexRun run = alphabet->runs[i];
        if (contains(&set->chars, &cursor, run.first))
            set->classes[run.class_ / 8] |= (uint8_t)(1u << run.class_ % 8);
    }
}

bool rx_alphabet(RxCompiler *c)
{
    RegexAlphabet *alphabet = &c->dfa.alphabet;
    *alphabet = cut_into_runs(c);
    for (uint32_t i = 0; i < c->sets.len; i++) {
        if (!rx_charge(c, alphabet->nruns))
            return false;
        refine(alphabet, &c->sets.data[i]->chars);
        if (alphabet->classes > REGEX_MAX_CLASSES)
            return rx_too_large(c, "it distinguishes more than 256 sets of characters");
    }
    for (uint32_t i = 0; i < c->sets.len; i++)
        note_classes(alphabet, c->sets.data[i]);
    return true;
}
