/* The subset construction: M. Rabin and D. Scott, "Finite automata and their decision problems",
   1959. Assertions depend on the characters on both sides of a position. A state therefore
   remembers what came before, and empty transitions are followed only once the next character is
   known. */
#include "regex/inner.h"

#include "util/map.h"

#include <string.h>

enum { MAX_CELLS = 16 * REGEX_MAX_CELLS, MAX_STATES = REGEX_MAX_CELLS };

/* What is on one side of a position. */
typedef enum Side { SIDE_NOTHING, SIDE_WORD, SIDE_OTHER } Side;

typedef struct Subset {
    uint32_t id;
    Side before;
    uint32_t *members, len; /* the NFA states that the last character led to */
    struct Subset *same_hash;
} Subset;

/* A set of NFA states that is emptied in constant time. */
typedef struct StateSet {
    uint32_t *members, len;
    uint32_t *stamps, stamp; /* state s is a member if stamps[s] == stamp */
} StateSet;

typedef struct Builder {
    RxCompiler *c;
    VEC(Subset *) subsets; /* by id; NULL for the two fixed states */
    Map by_hash;
    StateSet closure, targets;
    VEC(uint32_t) next;
    VEC(bool) accepts;
} Builder;

static StateSet set_new(RxCompiler *c)
{
    return (StateSet){.members = ARENA_ARRAY(c->arena, uint32_t, c->nfa.len),
                      .stamps = ARENA_ARRAY(c->arena, uint32_t, c->nfa.len),
                      .stamp = 1};
}

static void set_clear(StateSet *s)
{
    s->len = 0;
    s->stamp++;
}

static void set_add(StateSet *s, uint32_t state)
{
    if (s->stamps[state] != s->stamp)
        s->members[s->len++] = state;
    s->stamps[state] = s->stamp;
}

static bool set_equals(const StateSet *s, const Subset *other)
{
    for (uint32_t i = 0; i < other->len; i++)
        if (s->stamps[other->members[i]] != s->stamp)
            return false;
    return s->len == other->len;
}

/* The hash is a sum, so that the members need no sorting. */
static uint64_t set_hash(const StateSet *s)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < s->len; i++) {
        uint64_t x = (s->members[i] + UINT64_C(1)) * UINT64_C(0x9E3779B97F4A7C15);
        sum += (x ^ x >> 32) * UINT64_C(0xBF58476D1CE4E5B9);
    }
    return sum;
}

/* Returns the state for the set `targets`, which it creates if necessary. */
static uint32_t state_of_targets(Builder *b, Side before)
{
    Arena *a = b->c->arena;
    uint64_t hash = set_hash(&b->targets) + before;
    for (const Subset *s = map_get(&b->by_hash, hash); s; s = s->same_hash)
        if (s->before == before && set_equals(&b->targets, s))
            return s->id;
    Subset *s = ARENA_NEW(a, Subset);
    *s = (Subset){.id = b->subsets.len, .before = before, .len = b->targets.len};
    s->members = ARENA_ARRAY(a, uint32_t, s->len + 1);
    memcpy(s->members, b->targets.members, s->len * sizeof *s->members);
    s->same_hash = map_put(a, &b->by_hash, hash, s);
    vec_push(a, &b->subsets, s);
    return s->id;
}

/* Whether a state of this kind can be left without reading a character. */
static bool passes(RxKind kind, Side before, Side after)
{
    bool boundary = (before == SIDE_WORD) != (after == SIDE_WORD);
    return kind == RX_ALTERNATIVE || (kind == RX_START && before == SIDE_NOTHING) ||
           (kind == RX_END && after == SIDE_NOTHING) || (kind == RX_BOUNDARY && boundary) ||
           (kind == RX_NO_BOUNDARY && !boundary);
}

/* Computes the closure of `s` under empty transitions, and returns whether the pattern has matched.
   A match may begin at any position, so the initial state is always included. */
static bool close_over(Builder *b, const Subset *s, Side after)
{
    set_clear(&b->closure);
    set_add(&b->closure, b->c->nfa_start);
    for (uint32_t i = 0; i < s->len; i++)
        set_add(&b->closure, s->members[i]);
    for (uint32_t i = 0; i < b->closure.len; i++) {
        const RxState *state = &b->c->nfa.data[b->closure.members[i]];
        if (state->kind == RX_MATCH)
            return true;
        if (passes(state->kind, s->before, after))
            set_add(&b->closure, state->next);
        if (state->kind == RX_ALTERNATIVE)
            set_add(&b->closure, state->other);
    }
    return false;
}

/* Returns the state that the closure reaches with a character of `class_`. */
static uint32_t step(Builder *b, uint32_t class_, Side side)
{
    set_clear(&b->targets);
    for (uint32_t i = 0; i < b->closure.len; i++) {
        const RxState *state = &b->c->nfa.data[b->closure.members[i]];
        if (state->kind == RX_CHARS && rx_has_class(state->node, class_))
            set_add(&b->targets, state->next);
    }
    return state_of_targets(b, side);
}

/* Fills in the transitions of `s` for those classes whose characters count as `side`. */
static bool fill_row(Builder *b, const Subset *s, Side side)
{
    const RxNode *word = b->c->word;
    uint32_t classes = b->c->dfa.alphabet.classes;
    bool matched = close_over(b, s, side);
    for (uint32_t k = 0; k < classes; k++) {
        if ((word && rx_has_class(word, k)) != (side == SIDE_WORD))
            continue;
        if (!rx_charge(b->c, b->closure.len))
            return false;
        b->next.data[s->id * classes + k] = matched ? REGEX_ACCEPTED : step(b, k, side);
    }
    return true;
}

static bool add_row(Builder *b, uint32_t id)
{
    RxCompiler *c = b->c;
    const Subset *s = b->subsets.data[id];
    if (b->subsets.len > MAX_STATES || b->next.len > MAX_CELLS)
        return rx_too_large(c, "its automaton has too many states");
    for (uint32_t k = 0; k < c->dfa.alphabet.classes; k++)
        vec_push(c->arena, &b->next, id);
    bool accepts = s ? close_over(b, s, SIDE_NOTHING) : id == REGEX_ACCEPTED;
    vec_push(c->arena, &b->accepts, accepts);
    return !s || (rx_charge(c, b->closure.len) && fill_row(b, s, SIDE_OTHER) &&
                  (!c->word || fill_row(b, s, SIDE_WORD)));
}

bool rx_determinize(RxCompiler *c)
{
    Builder b = {.c = c, .closure = set_new(c), .targets = set_new(c)};
    while (b.subsets.len <= REGEX_ACCEPTED)
        vec_push(c->arena, &b.subsets, NULL);
    c->dfa.start = state_of_targets(&b, SIDE_NOTHING);
    for (uint32_t id = 0; id < b.subsets.len; id++)
        if (!add_row(&b, id))
            return false;
    c->dfa.states = b.subsets.len;
    c->dfa.next = b.next.data;
    c->dfa.accepts = b.accepts.data;
    return true;
}
