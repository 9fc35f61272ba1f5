#include "testing/feedback.h"

#include "testing/generator.h"

/* All integers with more bits than this fall into the same magnitude class. Otherwise the search
   would be rewarded for ever larger values, and would end up finding only overflows. */
enum { MAX_MAGNITUDE_BITS = 20 };

typedef struct Site {
    Target target; /* statements only */
    uint32_t hits; /* for a statement: executions in the current call */
    /* bit set of results seen so far: hit count classes (statement) or outcomes (comparison) */
    uint64_t seen;
    /* For a comparison: the smallest difference between the operands so far, or 0 if none was seen.
       Index 0 is for left < right, and index 1 for left > right. */
    uint64_t closest[2];
} Site;

static uint32_t bit_length(uint64_t v)
{
    uint32_t n = 0;
    for (; v; v >>= 1)
        n++;
    return n;
}

static Site *site_of(Feedback *f, Map *sites, uint64_t key)
{
    Site *s = map_get(sites, key);
    if (!s) {
        s = ARENA_NEW(f->arena, Site);
        map_put(f->arena, sites, key, s);
    }
    return s;
}

static void mark(Feedback *f, Site *s, uint32_t bit)
{
    f->is_new |= !(s->seen >> bit & 1);
    s->seen |= UINT64_C(1) << bit;
}

static void reach(Feedback *f, Target *t)
{
    if (t->last == f->calls)
        return;
    t->last = f->calls;
    if (!t->reached++)
        vec_push(f->arena, &f->targets, t);
    vec_push(f->arena, &f->reached, t);
}

void feedback_begin_call(Feedback *f)
{
    f->calls++;
    f->reached.len = 0;
    f->in_call = true;
    f->is_new = false;
    f->in_laws = false;
    f->logged = f->logged_by_method = 0;
}

void feedback_ran(Feedback *f, const HFunc *fn, Span at)
{
    if (!f->in_call)
        return;
    f->in_laws |= fn->kind == HF_LAW;
    Site *s = site_of(f, &f->statements, (uint64_t)at.lo << 32 | at.hi);
    if (!s->hits++)
        vec_push(f->arena, &f->executed, s);
}

void feedback_compared(Feedback *f, const HExpr *e, const Word *left, const Word *right, bool holds)
{
    const HType *t = e->binary.left->type;
    bool is_generated = e->binary.left->span.hi > e->binary.right->span.lo;
    if (!f->in_call || is_generated)
        return;
    Site *s = site_of(f, &f->comparisons, map_key(e));
    mark(f, s, holds);
    /* unwrap single-field records such as Timestamp */
    while (t->kind == HT_RECORD && t->fields.len == 1)
        t = t->fields.data[0].type;
    if (!is_integer(t))
        return;
    if (f->logged < MAX_COMPARISONS || !f->in_laws) {
        f->logged += f->logged < MAX_COMPARISONS;
        f->log[f->logged - 1] = (Comparison){e, *left, *right};
        f->logged_by_method = f->in_laws ? f->logged_by_method : f->logged;
    }
    bool above = is_signed_integer(t) ? (int64_t)*left > (int64_t)*right : *left > *right;
    uint64_t distance = above ? *left - *right : *right - *left;
    if (!distance) {
        mark(f, s, 2);
    } else if (!s->closest[above] || distance < s->closest[above]) {
        s->closest[above] = distance;
        f->is_new = true;
    }
}

bool feedback_end_call(Feedback *f)
{
    for (uint32_t i = 0; i < f->executed.len; i++) {
        Site *s = f->executed.data[i];
        mark(f, s, bit_length(s->hits));
        reach(f, &s->target);
        s->hits = 0;
    }
    f->executed.len = 0;
    f->in_call = false;
    return f->is_new;
}

/* ---- features of states ---- */

static uint64_t combine(uint64_t hash, uint64_t v)
{
    uint64_t state = hash * 31 + v;
    return random_next(&state);
}

/* Maps `v` to a magnitude class. Each value up to 8 has its own class. Values below 256, which are
   often counts or percentages, get four classes per power of two. Larger values get one class per
   power of two. */
static uint64_t magnitude(uint64_t v)
{
    uint32_t bits = bit_length(v);
    if (bits <= 8)
        return v <= 8 ? v : v >> (bits - 3) << (bits - 3);
    return 256 + (bits < MAX_MAGNITUDE_BITS ? bits : MAX_MAGNITUDE_BITS);
}

/* Maps a value to one of a small number of classes. Its fields and elements are not examined. */
static uint64_t class_of(const Sample *s)
{
    if (is_signed_integer(s->type) && (int64_t)s->bits < 0)
        return ~magnitude(0 - s->bits);
    if (is_integer(s->type))
        return magnitude(s->bits);
    if (is_seq(s->type))
        return magnitude(s->type->key ? s->n / 2 : s->n);
    return s->type->kind == HT_BOOL || s->type->kind == HT_VARIANT ? s->bits : 0;
}

static void add_feature(Feedback *f, uint64_t feature)
{
    Target *t = map_get(&f->features, feature);
    if (!t) {
        t = ARENA_NEW(f->arena, Target);
        map_put(f->arena, &f->features, feature, t);
        f->is_new = true;
    }
    reach(f, t);
}

/* Records the features of `s`, a part of the state. `path` identifies its position in the state;
   all items of a collection share one path. */
static void add_features(Feedback *f, const Sample *s, uint64_t path)
{
    uint64_t cases = path; /* hash of the values of all Boolean and enumeration fields */
    if (s->type->kind != HT_STRING && s->type->kind != HT_RECORD)
        add_feature(f, combine(~path, class_of(s)));
    for (uint32_t i = 0; i < s->n; i++) {
        const Sample *part = s->parts[i];
        uint64_t position = !is_seq(s->type) ? s->bits << 32 | i : s->type->key ? i % 2 : 0;
        add_features(f, part, combine(path, position));
        if (part->type->kind == HT_BOOL || part->type->kind == HT_VARIANT)
            cases = combine(cases, part->bits);
    }
    if (s->type->kind == HT_RECORD)
        add_feature(f, cases);
}

bool feedback_state(Feedback *f, const Sample *state)
{
    f->is_new = false;
    add_features(f, state, 1);
    return f->is_new;
}
