/* A table says for each state and length whether an accepted string of exactly that length starts
   there. A random walk that consults it never has to backtrack. */
#include "regex/sampler.h"

#include "util/out.h"
#include "util/utf8.h"
#include "util/vec.h"

#include <assert.h>

enum { MAX_CELLS_VISITED = 30000000, MAX_WIDTH = 4 };

/* A range of characters that have one class and one width. */
typedef struct Piece {
    uint32_t first, count, class_;
    uint32_t width; /* in the unit of the sampler */
    uint32_t weight;
} Piece;

struct RegexSampler {
    Arena *arena;
    const Regex *regex;
    VEC(Piece) pieces;
    uint8_t widths[REGEX_MAX_CLASSES]; /* bit w is set if the class has a piece of width w */
    VEC(const bool *) finishes;        /* by length, then by state */
};

/* All characters, the plainest first, with their size in UTF-8 and how often to choose them. */
static const struct {
    uint32_t first, last, bytes, weight;
} zones[] = {
    {'a', 'z', 1, 64},   {'0', '9', 1, 64},     {'A', 'Z', 1, 32},         {'!', '/', 1, 16},
    {':', '@', 1, 16},   {'[', '`', 1, 16},     {'{', '~', 1, 16},         {' ', ' ', 1, 16},
    {0xA1, 0x7FF, 2, 8}, {0x800, 0xD7FF, 3, 4}, {0x10000, 0x10FFFF, 4, 4}, {0, 0x1F, 1, 1},
    {0x7F, 0x7F, 1, 1},  {0x80, 0xA0, 2, 1},    {0xE000, 0xFFFF, 3, 1},
};

RegexSampler *regex_sampler_new(Arena *a, const Regex *r, RegexUnit unit)
{
    RegexSampler *s = ARENA_NEW(a, RegexSampler);
    *s = (RegexSampler){.arena = a, .regex = r};
    for (size_t z = 0; z < sizeof zones / sizeof *zones; z++) {
        for (uint32_t i = 0; i < r->alphabet.nruns; i++) {
            RegexRun run = r->alphabet.runs[i];
            uint32_t first = run.first > zones[z].first ? run.first : zones[z].first;
            uint32_t end = regex_run_end(&r->alphabet, i);
            end = end <= zones[z].last ? end : zones[z].last + 1;
            if (first >= end)
                continue;
            Piece piece = {first, end - first, run.class_, unit == REGEX_BYTES ? zones[z].bytes : 1,
                           zones[z].weight};
            vec_push(a, &s->pieces, piece);
            s->widths[piece.class_] |= (uint8_t)(1u << piece.width);
        }
    }
    vec_push(a, &s->finishes, r->accepts);
    return s;
}

/* Whether an accepted string of `length` starts at `state` with a character of this kind. */
static bool continues(const RegexSampler *s, uint32_t state, uint32_t length, uint32_t class_,
                      uint32_t width)
{
    uint32_t next = s->regex->next[state * s->regex->alphabet.classes + class_];
    return width <= length && s->finishes.data[length - width][next];
}

static void add_length(RegexSampler *s)
{
    const Regex *r = s->regex;
    bool *row = ARENA_ARRAY(s->arena, bool, r->states);
    for (uint32_t c = 0; c < r->alphabet.classes; c++)
        for (uint32_t w = 1; w <= MAX_WIDTH; w++)
            for (uint32_t state = 0; s->widths[c] >> w & 1 && state < r->states; state++)
                row[state] = row[state] || continues(s, state, s->finishes.len, c, w);
    vec_push(s->arena, &s->finishes, row);
}

static bool has_length(RegexSampler *s, uint32_t length)
{
    while (s->finishes.len <= length)
        add_length(s);
    return s->finishes.data[length][s->regex->start];
}

uint32_t regex_find_length(RegexSampler *s, uint32_t from, uint32_t to)
{
    const Regex *r = s->regex;
    uint32_t limit = MAX_CELLS_VISITED / (r->states * r->alphabet.classes + 64);
    if (from > limit && to > limit)
        return REGEX_NO_LENGTH;
    from = from < limit ? from : limit;
    to = to < limit ? to : limit;
    /* A longer string visits a state twice, so it can be shortened by less than this. */
    uint32_t gap = MAX_WIDTH * r->states;
    to = to < from + gap ? to : from + gap;
    for (uint32_t length = from;; length = from < to ? length + 1 : length - 1) {
        if (has_length(s, length))
            return length;
        if (length == to)
            return REGEX_NO_LENGTH;
    }
}

/* Chooses among the pieces with which the string can be finished, in proportion to their weights.
 */
static const Piece *choose_piece(const RegexSampler *s, uint32_t state, uint32_t length,
                                 RegexChoice *choose, void *user)
{
    uint32_t total = 0;
    for (const Piece *p = s->pieces.data; p < s->pieces.data + s->pieces.len; p++)
        total += continues(s, state, length, p->class_, p->width) ? p->weight : 0;
    assert(total);
    uint32_t rest = choose(user, total);
    for (const Piece *p = s->pieces.data;; p++) {
        uint32_t weight = continues(s, state, length, p->class_, p->width) ? p->weight : 0;
        if (rest < weight)
            return p;
        rest -= weight;
    }
}

const char *regex_sample(Arena *a, const RegexSampler *s, uint32_t length, RegexChoice *choose,
                         void *user, uint32_t *bytes)
{
    const Regex *r = s->regex;
    Out o = {.arena = a};
    out_reserve(&o, length);
    for (uint32_t state = r->start; length;) {
        const Piece *p = choose_piece(s, state, length, choose, user);
        char character[MAX_WIDTH];
        out_bytes(&o, character, utf8_encode(p->first + choose(user, p->count), character));
        state = r->next[state * r->alphabet.classes + p->class_];
        length -= p->width;
    }
    *bytes = (uint32_t)o.len;
    return o.len ? o.data : "";
}
