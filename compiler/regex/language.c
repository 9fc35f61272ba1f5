#include "regex/language.h"

#include "regex/inner.h"
#include "util/map.h"

#include <assert.h>

enum { MAX_PRODUCT_CELLS = 4 * REGEX_MAX_CELLS };

/* ---- the product of two automata ---- */

typedef struct Pair {
    uint32_t of[2];
} Pair;

typedef struct Product {
    Arena *arena;
    RegexTest tests[2];
    VEC(Pair) classes, states; /* their numbers in the two operands */
    Map state_numbers;
} Product;

static bool merge_alphabets(Product *p, RegexAlphabet *out)
{
    const RegexAlphabet *x = &p->tests[0].regex->alphabet, *y = &p->tests[1].regex->alphabet;
    uint32_t *numbers = ARENA_ARRAY(p->arena, uint32_t, x->classes * y->classes); /* plus one */
    *out = (RegexAlphabet){.runs = ARENA_ARRAY(p->arena, RegexRun, x->nruns + y->nruns)};
    for (uint32_t i = 0, k = 0, at = 0; at < REGEX_END;) {
        Pair pair = {{x->runs[i].class_, y->runs[k].class_}};
        uint32_t *number = &numbers[pair.of[0] * y->classes + pair.of[1]];
        if (!*number) {
            vec_push(p->arena, &p->classes, pair);
            *number = ++out->classes;
        }
        out->runs[out->nruns++] = (RegexRun){at, *number - 1};
        uint32_t x_end = regex_run_end(x, i), y_end = regex_run_end(y, k);
        at = x_end < y_end ? x_end : y_end;
        i += x_end == at;
        k += y_end == at;
    }
    return out->classes <= REGEX_MAX_CLASSES;
}

/* Returns the fixed state in which the test has passed, or else the one in which it has failed. */
static uint32_t settled(RegexTest test, bool passed)
{
    return passed != test.negated ? REGEX_ACCEPTED : REGEX_REJECTED;
}

static uint32_t state_of(Product *p, Pair pair)
{
    if (pair.of[0] == settled(p->tests[0], false) || pair.of[1] == settled(p->tests[1], false))
        return REGEX_REJECTED;
    uint64_t key = (uint64_t)pair.of[0] << 32 | pair.of[1];
    uintptr_t number = (uintptr_t)map_get(&p->state_numbers, key);
    if (!number) {
        number = p->states.len;
        map_put(p->arena, &p->state_numbers, key, (void *)number);
        vec_push(p->arena, &p->states, pair);
    }
    return (uint32_t)number;
}

static uint32_t successor(Product *p, Pair state, Pair class_)
{
    for (int i = 0; i < 2; i++) {
        const Regex *r = p->tests[i].regex;
        state.of[i] = r->next[state.of[i] * r->alphabet.classes + class_.of[i]];
    }
    return state_of(p, state);
}

static bool passes(RegexTest test, uint32_t state)
{
    return test.regex->accepts[state] != test.negated;
}

/* Builds the minimal product in `a`, without a table. Returns false if it is too large. */
static bool product(Arena *a, RegexTest x, RegexTest y, Regex *out)
{
    Product p = {.arena = a, .tests = {x, y}};
    Regex r = {0};
    VEC(uint32_t) next = {0};
    VEC(bool) accepts = {0};
    if (!merge_alphabets(&p, &r.alphabet))
        return false;
    vec_push(a, &p.states, ((Pair){{settled(x, false), settled(y, false)}})); /* REGEX_REJECTED */
    state_of(&p, (Pair){{settled(x, true), settled(y, true)}});               /* REGEX_ACCEPTED */
    r.start = state_of(&p, (Pair){{x.regex->start, y.regex->start}});
    for (; r.states < p.states.len; r.states++) {
        Pair state = p.states.data[r.states];
        if (next.len > MAX_PRODUCT_CELLS)
            return false;
        vec_push(a, &accepts, passes(x, state.of[0]) && passes(y, state.of[1]));
        for (uint32_t c = 0; c < p.classes.len; c++)
            vec_push(a, &next, successor(&p, state, p.classes.data[c]));
    }
    r.next = next.data;
    r.accepts = accepts.data;
    *out = rx_minimize(a, &r);
    return true;
}

const Regex *regex_intersection(Arena *a, const RegexTest *tests, uint32_t n)
{
    assert(n);
    if (n == 1 && !tests->negated)
        return tests->regex;
    Arena *scratch = arena_new(0, NULL, NULL);
    Regex all;
    bool fits = product(scratch, tests[0], tests[n > 1], &all);
    for (uint32_t i = 2; i < n && fits; i++)
        fits = product(scratch, (RegexTest){&all, false}, tests[i], &all);
    const Regex *r = fits ? rx_with_table(a, &all) : NULL;
    arena_free(scratch);
    return r;
}

bool regex_excludes(RegexTest one, RegexTest other)
{
    Arena *scratch = arena_new(0, NULL, NULL);
    Regex both;
    bool empty = product(scratch, one, other, &both) && both.start == REGEX_REJECTED;
    arena_free(scratch);
    return empty;
}

/* ---- lengths ----
   In a minimal automaton, every state but REGEX_REJECTED leads to an accepted string. */

/* Searches breadth first. Also counts the transitions into each state from the reachable ones. */
static uint32_t shortest(Arena *a, const Regex *r, uint32_t *incoming)
{
    uint32_t *queue = ARENA_ARRAY(a, uint32_t, r->states), n = 1, least = UINT32_MAX;
    uint32_t *distance = ARENA_ARRAY(a, uint32_t, r->states);
    queue[0] = r->start;
    for (uint32_t i = 0; i < n; i++) {
        uint32_t s = queue[i];
        if (r->accepts[s] && distance[s] < least)
            least = distance[s];
        for (uint32_t c = 0; c < r->alphabet.classes; c++) {
            uint32_t t = r->next[s * r->alphabet.classes + c];
            if (t != REGEX_REJECTED && !incoming[t]++ && t != r->start) {
                distance[t] = distance[s] + 1;
                queue[n++] = t;
            }
        }
    }
    return least;
}

/* Visits the states in topological order. Those on a cycle keep some of their `incoming`. */
static uint32_t longest(Arena *a, const Regex *r, uint32_t *incoming)
{
    uint32_t *queue = ARENA_ARRAY(a, uint32_t, r->states), n = !incoming[r->start], most = 0;
    uint32_t *distance = ARENA_ARRAY(a, uint32_t, r->states);
    queue[0] = r->start;
    for (uint32_t i = 0; i < n; i++) {
        uint32_t s = queue[i];
        most = distance[s] > most ? distance[s] : most;
        for (uint32_t c = 0; c < r->alphabet.classes; c++) {
            uint32_t t = r->next[s * r->alphabet.classes + c];
            if (t == REGEX_REJECTED)
                continue;
            distance[t] = distance[t] > distance[s] ? distance[t] : distance[s] + 1;
            if (!--incoming[t])
                queue[n++] = t;
        }
    }
    for (uint32_t s = 0; s < r->states; s++)
        if (incoming[s])
            return UINT32_MAX;
    return most;
}

static bool is_ascii(const Regex *r, const uint32_t *incoming)
{
    bool wide[REGEX_MAX_CLASSES] = {false};
    for (uint32_t i = 0; i < r->alphabet.nruns; i++)
        wide[r->alphabet.runs[i].class_] |= regex_run_end(&r->alphabet, i) > 0x80;
    for (uint32_t s = 0; s < r->states; s++)
        for (uint32_t c = 0; c < r->alphabet.classes && (incoming[s] || s == r->start); c++)
            if (wide[c] && r->next[s * r->alphabet.classes + c] != REGEX_REJECTED)
                return false;
    return true;
}

RegexLengths regex_lengths(Arena *a, const Regex *r)
{
    uint32_t *incoming = ARENA_ARRAY(a, uint32_t, r->states);
    RegexLengths lengths = {.min = shortest(a, r, incoming)};
    lengths.is_ascii = is_ascii(r, incoming);
    lengths.max = longest(a, r, incoming);
    return lengths;
}
