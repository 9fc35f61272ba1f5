/* Incrementally evaluates the sums, extrema and quantifiers of laws (hir/pass_parts.c) by combining
   results for segments of a list. While laws are checked, the results are cached in the tree nodes
   of large lists. A node drops its cache before it is modified (seq.c). */
#include "eval/interp.h"

#include <assert.h>

enum { MAX_WORDS = 3, MAX_GIVEN = 8 };

typedef struct Kept {
    struct Kept *next;
    const HFunc *part;
    /* `given` is the cache key: the scalar arguments with which `part` was called. `result` is what
       that call returned. */
    Word given[MAX_GIVEN], result[MAX_WORDS];
} Kept;

typedef struct Whole {
    HFunc *f;
    /* the argument record of `f`: the list, followed by the scalars that `f` reads */
    Word given[MAX_GIVEN];
    Span at;
    Word result[MAX_WORDS];
    bool failed; /* combining partial results overflowed, so f must run on the whole list */
} Whole;

static void of_items(Eval *ev, const Whole *w, const Seq *items, Word *result)
{
    Word given[MAX_GIVEN];
    memcpy(given, w->given, sizeof given);
    given[0] = word_of(items);
    Word *args[] = {given};
    ev_call(ev, w->f, args, result, w->at);
}

/* ---- combining results ---- */

static bool plus(Word a, Word b, int64_t *sum)
{
    return __builtin_add_overflow((int64_t)a, (int64_t)b, sum);
}

static void go_on(Whole *w, Word *a, const Word *b)
{
    int64_t sum, least, most;
    w->failed |= plus(a[0], b[0], &sum);
    w->failed |= plus(a[0], b[1], &least);
    w->failed |= plus(a[0], b[2], &most);
    a[1] = (int64_t)a[1] < least ? a[1] : (Word)least;
    a[2] = (int64_t)a[2] > most ? a[2] : (Word)most;
    a[0] = (Word)sum;
}

static void join(Eval *ev, Whole *w, Word *a, const Word *b)
{
    const HType *t = w->f->result;
    int order;
    switch ((int)w->f->kind) {
    case HF_SUM: w->failed |= __builtin_add_overflow(a[0], b[0], &a[0]); return;
    case HF_SIGNED_SUM: go_on(w, a, b); return;
    case HF_MIN:
    case HF_MAX:
        order = a[0] && b[0]
                    ? value_compare(&ev->walker, t->cases.data[1].fields.data[0].type, b + 1, a + 1)
                    : 0;
        if (!a[0] || (w->f->kind == HF_MAX ? order > 0 : order < 0))
            memcpy(a, b, MAX_WORDS * sizeof *a);
        return;
    /* HF_ALL and HF_ANY: the earlier segments did not decide the result, so it is that of segment
       `b`. */
    default: a[0] = b[0];
    }
}

/* Whether the segments seen so far decide the result. If so, the remaining segments must be
   skipped, because evaluating them might trap. */
static bool is_decided(const Whole *w, const Word *result)
{
    return w->failed || (w->f->kind == HF_ALL && !result[0]) || (w->f->kind == HF_ANY && result[0]);
}

static bool find(const Whole *w, const Seq *s, Word *result)
{
    for (const Kept *k = s->kept; k; k = k->next) {
        if (k->part != w->f || memcmp(k->given + 1, w->given + 1, sizeof k->given - sizeof(Word)))
            continue;
        memcpy(result, k->result, sizeof k->result);
        return true;
    }
    return false;
}

static void of_node(Eval *ev, Whole *w, Seq *s, Word *result)
{
    if (find(w, s, result))
        return;
    memset(result, 0, MAX_WORDS * sizeof *result);
    result[0] = w->f->kind == HF_ALL;
    if (!s->height)
        of_items(ev, w, s, result);
    for (uint32_t i = 0; i < s->count && !is_decided(w, result); i++) {
        Word part[MAX_WORDS];
        of_node(ev, w, seq_children(s)[i].node, part);
        join(ev, w, result, part);
    }
    if (w->failed || (s->height && is_decided(w, result)))
        return;
    Kept *k = ev_alloc_lasting(ev, sizeof *k);
    *k = (Kept){.next = s->kept, .part = w->f};
    memcpy(k->given, w->given, sizeof k->given);
    memcpy(k->result, result, sizeof k->result);
    s->kept = k;
}

static void run_whole(Eval *ev, void *arg)
{
    Whole *w = arg;
    of_node(ev, w, seq_of(w->given[0]), w->result);
}

void ev_in_parts(Eval *ev, HFunc *f, const Word *given, Span at, Word *result)
{
    const HType *t = f->locals.data[0]->type;
    Whole w = {.f = f, .at = at};
    uint32_t n = ev_words(ev, t);
    assert(n <= MAX_GIVEN && ev_words(ev, f->result) <= MAX_WORDS);
    ev_copy_words(w.given, given, n);
    bool good = seq_of(given[0])->height && ev->in_laws && ev_attempt(ev, run_whole, &w);
    if (!good || w.failed)
        /* fall back to the whole list; if the attempt trapped, this repeats the trap */
        of_items(ev, &w, seq_of(given[0]), w.result);
    ev_copy_words(result, w.result, ev_words(ev, hir_part_result(f)));
}
