/* Collects the values that a law's parameter ranges over (its domain), like runtime/dol/domain.c.
   The domain consists of the values of the parameter's type that occur in the state. For Bool and
   for enumerations without payload, it consists of all values.

   If the laws held in an earlier state, only changed values can violate them now, so the parts that
   both states share are skipped. */
#include "eval/interp.h"
#include "hir/json_type.h"

typedef struct Gathering {
    Eval *ev;
    const HType *wanted;
    uint32_t words;
    Seq *values; /* in any order */
    Span at;
} Gathering;

static void add(Gathering *g, const Word *v)
{
    Seq *s = g->values;
    if (s->len == s->cap) {
        Seq *more = ev_seq(g->ev, 2 * s->cap + 16, g->words);
        if (s->len)
            memcpy(more->items, s->items, (size_t)s->len * g->words * sizeof *s->items);
        more->len = s->len;
        g->values = s = more;
    }
    ev_copy_words(s->items + s->len++ * g->words, v, g->words);
}

/* ---- all values ---- */

static void gather(Gathering *g, const HType *t, const Word *v);

static void gather_items(Gathering *g, const HType *t, const Word *items, uint64_t from,
                         uint64_t to)
{
    const Layout *y = layout_of(&g->ev->layouts, t);
    ev_charge(g->ev, to - from, g->at);
    for (uint64_t i = from; i < to; i++) {
        const Word *item = items + i * y->stride;
        if (t->key)
            gather(g, t->key, item);
        gather(g, t->elem, item + y->key);
    }
}

static void gather_seq(Gathering *g, const HType *t, const Seq *s)
{
    if (!s->height)
        gather_items(g, t, s->items, 0, s->len);
    for (uint32_t i = 0; i < s->count; i++)
        gather_seq(g, t, seq_children(s)[i].node);
}

static void gather(Gathering *g, const HType *t, const Word *v)
{
    ev_enter(g->ev, g->at);
    if (t == g->wanted)
        add(g, v);
    if (is_seq(t))
        gather_seq(g, t, seq_of(*v));
    Parts p = value_parts(&g->ev->layouts, t, v);
    for (uint32_t i = 0; i < p.count; i++)
        gather(g, p.fields[i].type, v + p.offsets[i]);
    ev_leave(g->ev);
}

/* ---- what differs ---- */

static void differ(Gathering *g, const HType *t, const Word *was, const Word *is);

static bool same_words(const Word *a, const Word *b, uint32_t n)
{
    return memcmp(a, b, n * sizeof *a) == 0;
}

static void differ_in_item(Gathering *g, const HType *t, const Word *was, const Word *is)
{
    const Layout *y = layout_of(&g->ev->layouts, t);
    if (t->key && !same_words(was, is, y->key)) {
        gather_items(g, t, was, 0, 1);
        gather_items(g, t, is, 0, 1);
        return;
    }
    if (t->key)
        /* the entry has changed, so the law must also be rechecked for its key */
        gather(g, t->key, is);
    differ(g, t->elem, was + y->key, is + y->key);
}

static void differ_in_leaves(Gathering *g, const HType *t, const Seq *was, const Seq *is)
{
    uint32_t n = layout_of(&g->ev->layouts, t)->stride;
    const Word *a = was->items, *b = is->items;
    uint64_t from = 0, m = was->len, k = is->len;
    while (from < m && from < k && same_words(a + from * n, b + from * n, n))
        from++;
    while (m > from && k > from && same_words(a + (m - 1) * n, b + (k - 1) * n, n)) {
        m--;
        k--;
    }
    if (m != k) {
        gather_items(g, t, a, from, m);
        gather_items(g, t, b, from, k);
        return;
    }
    for (uint64_t i = from; i < k; i++)
        differ_in_item(g, t, a + i * n, b + i * n);
}

static bool comes_from(const Seq *is, const Seq *was)
{
    enum { CLONES = 8 }; /* how far back to follow the chain of clones before giving up */
    for (int i = 0; is && i < CLONES; i++, is = is->origin)
        if (is == was)
            return true;
    return false;
}

static void differ_in_seqs(Gathering *g, const HType *t, const Seq *was, const Seq *is);

/* Diffs the children of two branch nodes, pairing each child with the node that it was cloned
   from. */
static void differ_in_children(Gathering *g, const HType *t, const SeqChild *a, uint32_t m,
                               const SeqChild *b, uint32_t n)
{
    uint64_t met = 0; /* bit k is set once a[k] has been paired; a branch has at most 64 children */
    for (uint32_t i = 0; i < n; i++) {
        uint32_t k = 0;
        while (k < m && ((met >> k & 1) || !comes_from(b[i].node, a[k].node)))
            k++;
        if (k == m) {
            gather_seq(g, t, b[i].node);
            continue;
        }
        met |= UINT64_C(1) << k;
        differ_in_seqs(g, t, a[k].node, b[i].node);
    }
    for (uint32_t k = 0; k < m; k++)
        if (!(met >> k & 1))
            gather_seq(g, t, a[k].node);
}

static void differ_in_seqs(Gathering *g, const HType *t, const Seq *was, const Seq *is)
{
    if (was == is)
        return;
    if (!was->height && !is->height) {
        differ_in_leaves(g, t, was, is);
        return;
    }
    /* If the trees differ in height, descend only in the taller one. The root of the shorter tree
     * may be one of the taller root's children. */
    const SeqChild a = {(Seq *)(uintptr_t)was, 0}, b = {(Seq *)(uintptr_t)is, 0};
    bool higher = was->height >= is->height, lower = was->height <= is->height;
    differ_in_children(g, t, higher ? seq_children(was) : &a, higher ? was->count : 1,
                       lower ? seq_children(is) : &b, lower ? is->count : 1);
}

static void differ(Gathering *g, const HType *t, const Word *was, const Word *is)
{
    if (same_words(was, is, ev_words(g->ev, t)))
        return;
    bool other_shape = t->kind == HT_VARIANT && was[0] != is[0];
    if (other_shape || (t == g->wanted && is_seq(t))) {
        gather(g, t, was);
        gather(g, t, is);
        return;
    }
    ev_enter(g->ev, g->at);
    if (t == g->wanted) {
        add(g, was);
        add(g, is);
    }
    if (is_seq(t))
        differ_in_seqs(g, t, seq_of(*was), seq_of(*is));
    Parts p = value_parts(&g->ev->layouts, t, is);
    for (uint32_t i = 0; i < p.count; i++)
        differ(g, p.fields[i].type, was + p.offsets[i], is + p.offsets[i]);
    ev_leave(g->ev);
}

/* ---- domains ---- */

static Domain in_order(Gathering *g)
{
    const Seq *s = g->values;
    Domain d = {.values = ev_alloc(g->ev, (size_t)s->len * sizeof *d.values)};
    const uint64_t *order = ev_sorted(g->ev, g->wanted, s->items, s->len, g->words, g->at);
    for (uint64_t i = 0; i < s->len; i++) {
        Word *v = s->items + order[i] * g->words;
        if (!d.len || value_compare(&g->ev->walker, g->wanted, d.values[d.len - 1], v) != 0)
            d.values[d.len++] = v;
    }
    return d;
}

static Gathering gathering(Eval *ev, const HType *t, Span at)
{
    Gathering g = {ev, t, ev_words(ev, t), ev_seq(ev, 0, 1), at};
    bool all = t->kind == HT_BOOL || json_is_plain_enum(t);
    uint32_t n = t->kind == HT_BOOL ? 2 : t->cases.len;
    for (Word v = 0; all && v < n; v++)
        add(&g, &v);
    return g;
}

Domain ev_domain(Eval *ev, const HType *t, const HSystem *s, const Word *before, const Word *after,
                 Span at)
{
    Gathering g = gathering(ev, t, at);
    if (!g.values->len) {
        gather(&g, s->state, after);
        if (before)
            gather(&g, s->state, before);
    }
    return in_order(&g);
}

Domain ev_difference(Eval *ev, const HType *t, const HSystem *s, const Word *lawful,
                     const Word *before, const Word *after, Span at)
{
    Gathering g = gathering(ev, t, at);
    if (!g.values->len) {
        differ(&g, s->state, lawful, after);
        differ(&g, s->state, lawful, before);
    }
    return in_order(&g);
}
