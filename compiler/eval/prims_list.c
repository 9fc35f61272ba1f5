/* Primitives of lists. */
#include "eval/interp.h"

#include <assert.h>

typedef struct ListArg {
    Seq *seq;
    const HType *type, *elem;
    uint32_t stride;
} ListArg;

static ListArg list(const PrimCall *c, int i)
{
    const HType *t = c->e->prim.args.data[i]->type;
    return (ListArg){seq_of(*c->args[i]), t, t->elem, layout_of(&c->ev->layouts, t)->stride};
}

static void work(PrimCall *c, uint64_t words)
{
    ev_charge(c->ev, words / 8, c->e->span);
}

/* Appends n elements from position `from` to a flat list that has room for them. The copies share
   storage with the originals. */
static void append(PrimCall *c, const ListArg *l, Seq *to, uint64_t from, uint64_t n)
{
    assert(!to->height && to->cap - to->len >= n);
    if (!n)
        return;
    Word *slots = to->items + to->len * l->stride;
    SeqRun run = {0};
    for (uint64_t i = from, end; i < from + n; i = end) {
        const Word *items = seq_walk(&run, l->seq, i, l->stride);
        end = run.end < from + n ? run.end : from + n;
        memcpy(slots + (i - from) * l->stride, items,
               (size_t)(end - i) * l->stride * sizeof *slots);
    }
    to->len += n;
    work(c, n * l->stride);
    for (uint64_t i = 0; l->elem->has_heap && i < n; i++)
        ev_share(c->ev, l->elem, slots + i * l->stride);
}

static Seq *sliced(PrimCall *c, const ListArg *l, uint64_t from, uint64_t n)
{
    Seq *s = ev_seq(c->ev, n, l->stride);
    append(c, l, s, from, n);
    return s;
}

static _Noreturn void index_trap(PrimCall *c, Word index, Word len)
{
    HType *u64 = hir_type(c->ev->program, HT_U64);
    ev_trap2(c->ev, HTRAP_INDEX, c->e->span, u64, index, u64, len);
}

/* ---- changes ---- */

static void insert(PrimCall *c, uint64_t at, const Word *value)
{
    ListArg l = list(c, 0);
    /* Copy the value first: it may be an element of this list, which the insertion moves. */
    Word *kept = ev_push(c->ev, l.stride);
    ev_copy_words(kept, value, l.stride);
    ev_share(c->ev, l.elem, kept);
    ev_copy_words(ev_seq_insert(c->ev, l.type, l.seq, at), kept, l.stride);
}

/* Appends the second list operand to the first. Both may be the same list. */
static void extend(PrimCall *c)
{
    ListArg to = list(c, 0), from = list(c, 1);
    uint64_t n = from.seq->len;
    ev_seq_reserve(c->ev, to.type, to.seq, n);
    if (to.seq->height) {
        const Word *items = ev_flat(c->ev, from.type, from.seq);
        for (uint64_t i = 0; i < n; i++) {
            Word *slot = ev_seq_insert(c->ev, to.type, to.seq, to.seq->len);
            ev_copy_words(slot, items + i * to.stride, to.stride);
            ev_share(c->ev, to.elem, slot);
        }
        work(c, n * to.stride);
    } else {
        append(c, &from, to.seq, 0, n);
    }
}

static void pop(PrimCall *c)
{
    ListArg l = list(c, 0);
    if (l.seq->len == 0) {
        ev_none(c);
        return;
    }
    ev_some(c, seq_item(l.seq, l.seq->len - 1, l.stride));
    ev_seq_remove(c->ev, l.type, l.seq, l.seq->len - 1);
}

static void remove_at(PrimCall *c)
{
    ListArg l = list(c, 0);
    Word at = *c->args[1];
    if (at >= l.seq->len)
        index_trap(c, at, l.seq->len);
    ev_copy_words(c->dst, seq_item(l.seq, at, l.stride), l.stride);
    ev_seq_remove(c->ev, l.type, l.seq, at);
}

static void change(PrimCall *c)
{
    ListArg l = list(c, 0);
    switch (c->e->prim.op) {
    case HP_LIST_RESERVE:
        /* reserve() is only a hint, so a request for more than 2^20 items is ignored. */
        if (*c->args[1] <= UINT64_C(1) << 20)
            ev_seq_reserve(c->ev, l.type, l.seq, *c->args[1]);
        break;
    case HP_LIST_PUSH: insert(c, l.seq->len, c->args[1]); break;
    case HP_LIST_INSERT:
        if (*c->args[1] > l.seq->len)
            index_trap(c, *c->args[1], l.seq->len);
        insert(c, *c->args[1], c->args[2]);
        break;
    case HP_LIST_CLEAR: ev_seq_clear(l.seq); break;
    default: extend(c); break;
    }
    *c->dst = 0;
}

/* ---- new lists ---- */

static void slice(PrimCall *c)
{
    ListArg l = list(c, 0);
    uint64_t from = *c->args[1], to = *c->args[2];
    to = to > l.seq->len ? l.seq->len : to;
    from = from > to ? to : from;
    *c->dst = word_of(sliced(c, &l, from, to - from));
}

static void concat(PrimCall *c)
{
    ListArg a = list(c, 0), b = list(c, 1);
    Seq *s = ev_seq(c->ev, a.seq->len + b.seq->len, a.stride);
    append(c, &a, s, 0, a.seq->len);
    append(c, &b, s, 0, b.seq->len);
    *c->dst = word_of(s);
}

static void reverse(PrimCall *c)
{
    ListArg l = list(c, 0);
    Seq *s = sliced(c, &l, 0, l.seq->len);
    for (uint64_t i = 0; i < s->len; i++)
        ev_copy_words(s->items + i * l.stride, seq_item(l.seq, s->len - 1 - i, l.stride), l.stride);
    *c->dst = word_of(s);
}

static void dedup(PrimCall *c)
{
    ListArg l = list(c, 0);
    Seq *s = sliced(c, &l, 0, l.seq->len);
    uint64_t kept = 0;
    for (uint64_t i = 0; i < s->len; i++) {
        const Word *x = s->items + i * l.stride;
        if (kept && value_equal(&c->ev->walker, l.elem, s->items + (kept - 1) * l.stride, x))
            continue;
        ev_copy_words(s->items + kept++ * l.stride, x, l.stride);
    }
    s->len = kept;
    *c->dst = word_of(s);
}

static void index_of(PrimCall *c)
{
    ListArg l = list(c, 0);
    SeqRun run = {0};
    for (uint64_t i = 0; i < l.seq->len; i++) {
        ev_charge(c->ev, 1, c->e->span);
        if (value_equal(&c->ev->walker, l.elem, seq_walk(&run, l.seq, i, l.stride), c->args[1])) {
            *c->dst = i;
            return;
        }
    }
    *c->dst = (Word)-1;
}

/* ---- sorting: a stable merge sort of positions ---- */

typedef struct Sorter {
    Eval *ev;
    const HType *type;
    const Word *values;
    uint32_t stride;
    Span at;
    uint64_t *order, *spare;
} Sorter;

static bool before(const Sorter *s, uint64_t a, uint64_t b)
{
    return value_compare(&s->ev->walker, s->type, s->values + a * s->stride,
                         s->values + b * s->stride) < 0;
}

static void merge(Sorter *s, uint64_t lo, uint64_t mid, uint64_t hi)
{
    uint64_t a = lo, b = mid;
    ev_charge(s->ev, hi - lo, s->at);
    for (uint64_t i = lo; i < hi; i++) {
        bool right = a == mid || (b < hi && before(s, s->order[b], s->order[a]));
        s->spare[i] = s->order[right ? b++ : a++];
    }
    memcpy(s->order + lo, s->spare + lo, (size_t)(hi - lo) * sizeof *s->order);
}

const uint64_t *ev_sorted(Eval *ev, const HType *t, const Word *values, uint64_t n, uint32_t stride,
                          Span at)
{
    Sorter s = {.ev = ev, .type = t, .values = values, .stride = stride, .at = at};
    s.order = ev_alloc(ev, (size_t)n * sizeof *s.order);
    s.spare = ev_alloc(ev, (size_t)n * sizeof *s.spare);
    for (uint64_t i = 0; i < n; i++)
        s.order[i] = i;
    for (uint64_t width = 1; width < n; width *= 2)
        for (uint64_t lo = 0; lo + width < n; lo += 2 * width)
            merge(&s, lo, lo + width, lo + 2 * width < n ? lo + 2 * width : n);
    return s.order;
}

static void sort(PrimCall *c)
{
    ListArg l = list(c, 0);
    uint64_t n = l.seq->len;
    ListArg keys = c->e->prim.op == HP_LIST_SORT_KEYS ? list(c, 1) : l;
    if (keys.seq->len != n)
        ev_trap(c->ev, HTRAP_UNREACHABLE, c->e->span);
    const uint64_t *order = ev_sorted(c->ev, keys.elem, ev_flat(c->ev, keys.type, keys.seq), n,
                                      keys.stride, c->e->span);
    Seq *r = sliced(c, &l, 0, n);
    for (uint64_t i = 0; i < n; i++)
        ev_copy_words(r->items + i * l.stride, seq_item(l.seq, order[i], l.stride), l.stride);
    *c->dst = word_of(r);
}

void ev_prim_list(PrimCall *c)
{
    switch (c->e->prim.op) {
    case HP_LIST_LEN: *c->dst = list(c, 0).seq->len; return;
    case HP_LIST_POP: pop(c); return;
    case HP_LIST_REMOVE: remove_at(c); return;
    case HP_LIST_SLICE: slice(c); return;
    case HP_LIST_CONCAT: concat(c); return;
    case HP_LIST_REVERSE: reverse(c); return;
    case HP_LIST_INDEX_OF: index_of(c); return;
    case HP_LIST_SORT:
    case HP_LIST_SORT_KEYS: sort(c); return;
    case HP_LIST_DEDUP: dedup(c); return;
    default: change(c); return;
    }
}
