/* Computes sums, minima, maxima and quantifiers for laws incrementally. The result for a list can
   be combined from the results for its slices (compiler/hir/pass_parts.c), so each tree node caches
   the result for the items under it.

   The cached results of a stored node remain valid until the node is edited in place (edit.c). An
   edit discards them, except in the root, which retains the results that can be updated from the
   changed items. A node that is not stored may change at any time. Its results are therefore cached
   only during law checks, and its next modification discards them (tree.c).

   The results for a node in the memory of a system are allocated in that memory. The results for a
   node in a region are allocated in dol_Inner.cache, which is emptied at the end of the call. */
#include "dol_law.h"
#include "dol_verify.h"

#include <assert.h>

enum { MAX_NUMBERS = 4 };

/* A sum of 128 bits, so that partial sums can be added and subtracted without overflow. */
typedef struct Total {
    uint64_t low, high;
} Total;

typedef enum How { SUM, SIGNED_SUM, LEAST, MOST, TEST } How;

/* The result of an aggregate over some items. The member in use depends on the kind of aggregate.
   SUM uses `total`. SIGNED_SUM uses `span`, which holds the sum and the minimum and maximum prefix
   sums; the prefix sums reveal an overflow in the middle of the list. LEAST and MOST store an
   Option in `option`. TEST (all or any) counts the failing slices in `total`. */
typedef union Result {
    Total total;
    struct {
        int64_t sum, least, most;
    } span;
    uint64_t option[3];
} Result;

struct Kept {
    struct Kept *next;
    const void *part; /* the cache key: the aggregate's callback, or the key of dol_remember */
    bool known;       /* `result` is valid for the node as it was before the call */
    bool updated;     /* the result can be updated from the changed items alone; see can_subtract */
    Result result;
    /* For a root that was edited in place, `newer` is the result that includes those edits. It is
       valid only while `call` and `edits` match the system's call counter and the root's edit
       count. */
    Total newer;
    uint64_t call;
    size_t edits;
    uint64_t n, numbers[]; /* the rest of the cache key: the callback's `n` numeric arguments */
};

/* An aggregate to compute, and the list to compute it over. */
typedef struct Parts {
    dol_Context *ctx;
    const void *given;    /* the whole list, or a tuple that begins with it */
    const dol_Type *type; /* the type of `given` */
    dol_PartValue *value; /* either `value` or `test` is set */
    dol_PartTest *test;
    const dol_Type *option; /* for LEAST and MOST, the Option type of the result */
    How how;
    /* Evaluation continues as long as `test` returns this value: true for `all`, false for
       `any`. */
    bool expected;
    bool failed; /* a prefix sum overflowed, so the whole list must be summed in order */
    /* The following fields are set by find_tree. */
    const void *key; /* the cache key of the results */
    Head *root;
    size_t step;
    uint64_t n, numbers[MAX_NUMBERS];
} Parts;

/* Initialises `p`. The fields are set one by one, because for a short list zeroing the whole struct
   would cost more than computing the sum. */
static inline void begin(Parts *p, dol_Context *ctx, const void *given, const dol_Type *type,
                         How how, dol_PartValue *value)
{
    p->ctx = ctx;
    p->given = given;
    p->type = type;
    p->how = how;
    p->value = value;
    p->test = NULL;
    p->failed = false;
}

/* Sets the fields of `p` that describe the tree and the numeric arguments. Returns false if the
   list is not a tree. */
static inline bool find_tree(Parts *p)
{
    bool tuple = p->type->kind == DOL_KIND_TUPLE;
    const dol_Type *type = tuple ? p->type->fields->type : p->type;
    dol_List list = dol_list_load((const char *)p->given + (tuple ? p->type->fields->offset : 0));
    assert(dol_has_items(type));
    if (list.cap != DOL_TREE)
        return false;
    p->key = p->value ? (const void *)(uintptr_t)p->value : (const void *)(uintptr_t)p->test;
    p->root = dol_head(list.data);
    p->step = dol_step(type);
    p->n = tuple ? p->type->count - 1 : 0;
    assert(p->n <= MAX_NUMBERS);
    for (uint32_t i = 0; i < p->n; i++) {
        const dol_Field *f = &p->type->fields[i + 1];
        p->numbers[i] = 0; /* zero-extend a narrower number, because all 64 bits are compared */
        memcpy(&p->numbers[i], (const char *)p->given + f->offset, f->type->size);
    }
    return true;
}

/* ---- the cache ---- */

/* Whether the pointer h->kept is valid. In a region-allocated node, the pointer dangles once
   dol_Inner.cache has been emptied. */
static inline bool is_current(const dol_Inner *inner, const Head *h)
{
    return dol_is_in_heap(h) || (h->cache == inner && h->generation == inner->generation);
}

static inline struct Kept *find_key(const dol_Inner *inner, const Head *h, const void *key)
{
    struct Kept *k = is_current(inner, h) ? h->kept : NULL;
    while (k && k->part != key)
        k = k->next;
    return k;
}

static struct Kept *find(const Parts *p, const Head *h)
{
    return find_key(p->ctx->inner, h, p->key);
}

/* Returns the heap in which to allocate cached results for `h`, or NULL if the running call cannot
   cache results for `h`. */
static dol_Heap *heap_of(const dol_Context *ctx, const Head *h)
{
    dol_System *system = dol_running(ctx);
    if (!dol_is_in_heap(h))
        return ctx->inner->call ? &ctx->inner->cache : NULL;
    return system && (!dol_is_stored(h) || h->system == system) ? &system->heap : NULL;
}

/* Whether it is safe to cache results in `h` now, that is, whether the next modification of `h` is
   sure to discard them. */
static bool is_watched(const dol_Inner *inner, const Head *h)
{
    return dol_is_stored(h) ||
           (inner->in_laws && !inner->no_caching && h->serial < inner->looked_at);
}

/* Adds an entry with room for `n` numbers to the cache of `h`. Returns NULL if there is no
   memory. */
static struct Kept *add_entry(const dol_Context *ctx, Head *h, const void *key, size_t n)
{
    struct Kept *k = dol_heap_take(heap_of(ctx, h), sizeof *k + n * sizeof *k->numbers);
    if (!k)
        return NULL;
    if (!is_current(ctx->inner, h)) {
        h->kept = NULL;
        h->cache = ctx->inner;
        h->generation = ctx->inner->generation;
    }
    *k = (struct Kept){.next = h->kept, .part = key, .n = n};
    return h->kept = k;
}

/* Whether the aggregate is invertible, as sums and counts are. The result for a modified node can
   then be computed from its old result and the changed items, so leaves need not cache their
   results. */
static bool can_subtract(const Parts *p)
{
    return p->how == SUM || p->how == TEST;
}

static bool has_numbers(const Parts *p, const struct Kept *k)
{
    return p->n == 0 || memcmp(k->numbers, p->numbers, (size_t)p->n * sizeof *k->numbers) == 0;
}

static inline bool is_known(const Parts *p, const struct Kept *k)
{
    return k && k->known && has_numbers(p, k);
}

/* Finds or creates the cache entry of node `h` for this aggregate. Returns NULL if there is no
   memory. `k` is the existing entry as returned by `find`, or NULL. If `k` was computed for
   different numeric arguments, it is reused and its result is marked as invalid. */
static struct Kept *entry_of(const Parts *p, Head *h, struct Kept *k)
{
    if (!k) {
        k = add_entry(p->ctx, h, p->key, (size_t)p->n);
        if (!k)
            return NULL;
        k->updated = can_subtract(p);
    }
    if (p->n) {
        k->known = is_known(p, k);
        memcpy(k->numbers, p->numbers, (size_t)p->n * sizeof *k->numbers);
    }
    return k;
}

static void keep(const Parts *p, Head *h, Result result)
{
    if (!heap_of(p->ctx, h) || !is_watched(p->ctx->inner, h))
        return;
    struct Kept *k = entry_of(p, h, find(p, h));
    if (!k)
        return;
    k->result = result;
    k->known = true;
}

/* Caches the result for an edited root until the next edit or the end of the call. `k` is the
   existing cache entry, or NULL. */
static inline void keep_newer(const Parts *p, struct Kept *k, Total result)
{
    if (!p->ctx->inner->in_laws)
        return;
    if (!k || p->n)
        k = entry_of(p, p->root, k);
    if (!k)
        return;
    k->newer = result;
    k->call = p->root->system->calls;
    k->edits = p->root->edits;
}

static bool is_newest(const struct Kept *k, const Head *root)
{
    return k->call == root->system->calls && k->edits == root->edits;
}

static void forget(dol_Heap *heap, struct Kept **place)
{
    struct Kept *k = *place;
    *place = k->next;
    dol_heap_give(heap, k, sizeof *k + (size_t)k->n * sizeof *k->numbers);
}

void dol_forget_kept(dol_System *system, Head *h)
{
    while (h->kept)
        forget(&system->heap, &h->kept);
}

void dol_drop_kept(dol_Context *ctx, Head *h)
{
    dol_Heap *heap = is_current(ctx->inner, h) ? heap_of(ctx, h) : NULL;
    while (heap && h->kept)
        forget(heap, &h->kept);
    h->kept = NULL;
}

void dol_empty_cache(dol_Inner *inner)
{
    dol_heap_free(&inner->cache);
    inner->cache = (dol_Heap){.memory = inner->memory};
    inner->generation++;
}

/* The data is stored in the cache entry's `numbers` array: numbers[0] is the length, and the bytes
   start at numbers[1]. */
bool dol_remember(dol_Context *ctx, Head *root, const void *key, dol_String bytes)
{
    dol_Heap *heap = heap_of(ctx, root);
    if (!heap || !is_watched(ctx->inner, root) || dol_is_edited(ctx, root))
        return false;
    struct Kept *k = find_key(ctx->inner, root, key), **place = &root->kept;
    if (k) {
        while (*place != k)
            place = &(*place)->next;
        forget(heap, place);
    }
    k = add_entry(ctx, root, key, 1 + (bytes.len + sizeof *k->numbers - 1) / sizeof *k->numbers);
    if (!k)
        return false;
    k->numbers[0] = bytes.len;
    memcpy(k->numbers + 1, bytes.data, bytes.len);
    return true;
}

dol_String dol_recall(dol_Context *ctx, const Head *root, const void *key)
{
    const struct Kept *k = heap_of(ctx, root) ? find_key(ctx->inner, root, key) : NULL;
    return k ? (dol_String){(const char *)(k->numbers + 1), (size_t)k->numbers[0]}
             : (dol_String){NULL, 0};
}

void dol_forget_most(dol_System *system, Head *root)
{
    for (struct Kept **k = &root->kept; *k;) {
        if ((*k)->updated)
            k = &(*k)->next;
        else
            forget(&system->heap, k);
    }
}

void dol_settle_kept(dol_System *system, Head *root)
{
    for (struct Kept **k = &root->kept; *k;) {
        if (is_newest(*k, root)) {
            (*k)->result.total = (*k)->newer;
            (*k)->known = true;
            k = &(*k)->next;
        } else {
            forget(&system->heap, k);
        }
    }
}

/* ---- combining results ---- */

static Total plus(Total a, Total b)
{
    return (Total){a.low + b.low, a.high + b.high + (a.low + b.low < b.low)};
}

static Total minus(Total a, Total b)
{
    return (Total){a.low - b.low, a.high - b.high - (a.low < b.low)};
}

static void add(Result *a, Result b)
{
    a->total = plus(a->total, b.total);
}

/* Extends the signed sum `a` by `b`, the signed sum of the items that come next. Sets p->failed on
   overflow. Both operands must satisfy least <= 0 <= most and least <= sum <= most. */
static inline void go_on(Parts *p, Result *a, Result b)
{
    int64_t sum = a->span.sum;
    p->failed |= sum < INT64_MIN - b.span.least || sum > INT64_MAX - b.span.most;
    if (p->failed)
        return;
    int64_t least = sum + b.span.least, most = sum + b.span.most;
    a->span.sum = sum + b.span.sum;
    a->span.least = least < a->span.least ? least : a->span.least;
    a->span.most = most > a->span.most ? most : a->span.most;
}

static const void *value_of(const Parts *p, const Result *r)
{
    return (const char *)r + p->option->offset;
}

static inline void join(Parts *p, Result *a, Result b)
{
    if (p->how == SIGNED_SUM) {
        go_on(p, a, b);
    } else if (p->how == LEAST || p->how == MOST) {
        bool some = dol_tag_of(p->option, a);
        int order = some && dol_tag_of(p->option, &b)
                        ? dol_compare(p->option->elem, value_of(p, &b), value_of(p, a))
                        : 0;
        if (!some || (p->how == MOST ? order > 0 : order < 0))
            *a = b;
    } else {
        add(a, b);
    }
}

/* Whether the result is already final, so that the remaining slices must be skipped. Like a plain
   loop, `all` and `any` stop at the first slice that decides the result, because later slices might
   trap. */
static bool is_decided(const Parts *p, const Result *r)
{
    return p->failed || (p->how == TEST && r->total.low);
}

/* Runs the callback on one slice. `given` is a list, or a tuple of a list and numbers. */
static Result compute(const Parts *p, const void *given)
{
    Result r = {{0, 0}};
    if (p->value)
        p->value(p->ctx, given, &r);
    else
        r.total.low = p->test(p->ctx, given) != p->expected;
    return r;
}

static Result of_tuple(const Parts *p, dol_List l)
{
    uint64_t given[2 + MAX_NUMBERS + 1] = {0};
    assert(p->type->size <= sizeof given);
    memcpy(given, p->given, p->type->size);
    memcpy((char *)given + p->type->fields->offset, &l, sizeof l);
    return compute(p, given);
}

static Result of_items(const Parts *p, const void *items, uint32_t count)
{
    dol_List l = {(void *)(uintptr_t)items, count, 0};
    if (!count && can_subtract(p))
        return (Result){{0, 0}};
    return p->type->kind == DOL_KIND_TUPLE ? of_tuple(p, l) : compute(p, &l);
}

/* Returns a copy of the removed items in `d`. They cannot be passed to a callback directly, because
   they may be in the undo log, which can be reallocated while the callback runs. */
static inline const void *copy_gone(const Parts *p, const Difference *d)
{
    size_t size = d->gone * p->step;
    return size ? memcpy(dol_alloc(p->ctx, size), d->was, size) : NULL;
}

static Result of_node(Parts *p, Head *h);
static void compare_children(Parts *p, const Head *was, const Head *h, Result *gone, Result *come);

static void add_children(Parts *p, Result *r, const Head *h, uint32_t from, uint32_t to)
{
    for (uint32_t i = from; i < to && !is_decided(p, r); i++) {
        Head *child = dol_children(h)[i];
        /* Fast path: nearly every child has a cached result, so look in the cache before calling
           of_node. */
        const struct Kept *k = dol_is_edited(p->ctx, child) ? NULL : find(p, child);
        if (is_known(p, k))
            join(p, r, k->result);
        else
            join(p, r, of_node(p, child));
    }
}

/* Returns the result for a node as it was at the start of the call. */
static Result of_old(Parts *p, Head *h)
{
    if (!dol_is_edited(p->ctx, h))
        return of_node(p, h);
    Result r = {{0, 0}};
    if (!h->height) {
        uint32_t count;
        const char *was = dol_items_before(p->ctx, h, p->step, &count);
        return of_items(p, was, count);
    }
    for (uint32_t i = 0; i < h->count; i++)
        join(p, &r, of_old(p, dol_children(h)[i]));
    return r;
}

static bool is_copy_of(const Head *h, const Head *was)
{
    return !dol_is_stored(h) && dol_is_in_heap(h) && h->origin == was;
}

/* Computes how a node's aggregate has changed during the call. `was` is the node at the start of
 * the call and `h` is the node now; they are the same pointer if it was edited in place. The result
 * for the removed items is added to *gone, and the result for the added items to *come. */
static void compare(Parts *p, Head *was, Head *h, Result *gone, Result *come)
{
    if ((was != h && !is_copy_of(h, was)) || h->height != was->height) {
        add(gone, of_old(p, was));
        add(come, of_node(p, h));
    } else if (h->height) {
        compare_children(p, was, h, gone, come);
    } else if (was == h) {
        Difference d = dol_leaf_difference(p->ctx, h, p->step);
        add(gone, of_items(p, copy_gone(p, &d), d.gone));
        add(come, of_items(p, d.is, d.come));
    } else if (dol_is_edited(p->ctx, was)) {
        add(gone, of_old(p, was));
        add(come, of_items(p, dol_items(h), h->count));
    } else {
        uint32_t least = h->before == UNTOLD ? 0 : was->count < h->count ? was->count : h->count;
        uint32_t before = h->before < least ? h->before : least;
        uint32_t both = before + (h->behind < least - before ? h->behind : least - before);
        size_t skipped = before * p->step;
        add(gone, of_items(p, (char *)dol_items(was) + skipped, was->count - both));
        add(come, of_items(p, (char *)dol_items(h) + skipped, h->count - both));
    }
}

static void compare_children(Parts *p, const Head *was, const Head *h, Result *gone, Result *come)
{
    Head *const *a = dol_children(was), *const *b = dol_children(h);
    uint32_t m = was->count, n = h->count, same = 0;
    if (m == n) {
        for (uint32_t i = 0; (i = dol_next_change(h, i)) < n && !is_decided(p, come); i++)
            if (!dol_is_same_node(p->ctx, a[i], b[i]))
                compare(p, a[i], b[i], gone, come);
        return;
    }
    while (same < m && same < n && dol_is_same_node(p->ctx, a[same], b[same]))
        same++;
    while (m > same && n > same && dol_is_same_node(p->ctx, a[m - 1], b[n - 1])) {
        m--;
        n--;
    }
    for (uint32_t i = same; i < m; i++)
        add(gone, of_old(p, a[i]));
    add_children(p, come, h, same, n);
}

/* A faster version of of_items for sums. */
static inline Total sum_of(const Parts *p, const void *items, uint32_t count)
{
    dol_List l = {(void *)(uintptr_t)items, count, 0};
    uint64_t sum = 0;
    if (count && p->type->kind == DOL_KIND_TUPLE)
        return of_tuple(p, l).total;
    if (count)
        p->value(p->ctx, &l, &sum);
    return (Total){sum, 0};
}

/* Returns the sum over an edited tree, computed from its old sum `before` by subtracting the
   removed items and adding the new items. Their positions do not matter, because addition is
   commutative. `before` must fit in 64 bits, so that summing the removed items cannot overflow. */
static inline Total update_sum(const Parts *p, Total before)
{
    const Difference *d = dol_tree_difference(p->ctx, p->root, p->step);
    const char *is = d->is;
    uint32_t come = d->come; /* saved now, because the callback may overwrite *d */
    Total rest = minus(before, sum_of(p, d->was, d->gone));
    return plus(rest, sum_of(p, is, come));
}

/* Computes the result for branch `h` incrementally. `was` is the old version of the branch and
   `before` is its result. Only the children that differ between `was` and `h` are evaluated. */
static Result of_changes(Parts *p, Result before, const Head *was, const Head *h)
{
    Result gone = {{0, 0}};
    compare_children(p, was, h, &gone, &before);
    before.total = minus(before.total, gone.total);
    return before;
}

static Result of_contents(Parts *p, const Head *h)
{
    Result r = {{0, 0}};
    if (!h->height)
        return of_items(p, dol_items(h), h->count);
    add_children(p, &r, h, 0, h->count);
    return r;
}

static Result of_node(Parts *p, Head *h)
{
    if (dol_is_edited(p->ctx, h))
        return of_contents(p, h);
    const struct Kept *known = find(p, h), *before = NULL;
    if (is_known(p, known))
        return known->result;
    if (h->height && can_subtract(p) && !dol_is_stored(h) && dol_is_in_heap(h) && h->origin)
        before = find(p, h->origin);
    Result r =
        is_known(p, before) ? of_changes(p, before->result, h->origin, h) : of_contents(p, h);
    /* Cache the result, with two exceptions. A branch whose evaluation stopped early has an
       incomplete result. A leaf in a system's memory needs no cached sum or count, because those
       are updated from the leaf's changed items. */
    if (h->height ? !is_decided(p, &r) : !can_subtract(p) || !dol_is_in_heap(h))
        keep(p, h, r);
    return r;
}

/* Returns an invertible aggregate for a tree that was edited in place. If the root has a cached
   result from before the call, that result is updated instead of being recomputed. */
static inline Total of_edited_root(Parts *p)
{
    Head *h = p->root;
    struct Kept *k = find(p, h);
    if (k && has_numbers(p, k) && is_newest(k, h))
        return k->newer;
    Total total;
    if (!is_known(p, k))
        total = of_contents(p, h).total;
    else if (p->how == SUM && !k->result.total.high)
        total = update_sum(p, k->result.total);
    else
        total = of_changes(p, k->result, h, h).total;
    /* do not cache a failed test: it stopped early, so its count is incomplete */
    if (p->how == SUM || !total.low)
        keep_newer(p, k, total);
    return total;
}

static void run_whole(dol_Context *ctx, const void *data)
{
    const Parts *p = data;
    Result r;
    if (p->value)
        p->value(ctx, p->given, &r);
    else
        p->test(ctx, p->given);
}

/* Computes the aggregate of a tree from the results for its nodes. If the callback traps on a
   slice, it is rerun on the whole list, so that the trap reports the same values as a plain loop
   would. */
static Result of_all(Parts *p)
{
    dol_Inner *inner = p->ctx->inner;
    Instead whole = {inner->instead, run_whole, p};
    inner->instead = &whole;
    Result r = of_node(p, p->root);
    inner->instead = whole.outer;
    return r;
}

/* Like of_all, for invertible aggregates. */
static Total total_of_all(Parts *p)
{
    dol_Inner *inner = p->ctx->inner;
    if (!dol_is_edited(p->ctx, p->root))
        return of_all(p).total;
    Instead whole = {inner->instead, run_whole, p};
    inner->instead = &whole;
    Total total = of_edited_root(p);
    inner->instead = whole.outer;
    return total;
}

static Result whole(const Parts *p)
{
    Result r = {{0, 0}};
    p->value(p->ctx, p->given, &r);
    return r;
}

/* ---- functions for generated code ---- */

uint64_t dol_sum(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartValue *part)
{
    Parts p;
    begin(&p, ctx, given, type, SUM, part);
    if (find_tree(&p)) {
        Total sum = total_of_all(&p);
        dol_verify(sum.high || whole(&p).total.low == sum.low, "a sum that was kept is wrong");
        if (!sum.high)
            return sum.low;
    }
    return whole(&p).total.low; /* sum the whole list in order, which traps if the sum overflows */
}

int64_t dol_signed_sum(dol_Context *ctx, const void *given, const dol_Type *type,
                       dol_PartValue *part)
{
    Parts p;
    begin(&p, ctx, given, type, SIGNED_SUM, part);
    if (find_tree(&p)) {
        Result r = of_all(&p);
        dol_verify(p.failed || whole(&p).span.sum == r.span.sum, "a sum that was kept is wrong");
        if (!p.failed)
            return r.span.sum;
    }
    return whole(&p).span.sum;
}

__attribute__((unused)) /* unused without DOL_VERIFY */
static bool
is_extreme(const Parts *p, const Result *r)
{
    Result all = whole(p);
    return dol_compare(p->option, r, &all) == 0;
}

static void *extreme(Parts *p, const dol_Type *option, void *result)
{
    p->option = option;
    Result r = find_tree(p) ? of_all(p) : whole(p);
    dol_verify(is_extreme(p, &r), "an extreme that was kept is wrong");
    return memcpy(result, &r, option->size);
}

void *dol_least(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartValue *part,
                const dol_Type *option, void *result)
{
    Parts p;
    begin(&p, ctx, given, type, LEAST, part);
    return extreme(&p, option, result);
}

void *dol_most(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartValue *part,
               const dol_Type *option, void *result)
{
    Parts p;
    begin(&p, ctx, given, type, MOST, part);
    return extreme(&p, option, result);
}

static bool test(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartTest *part,
                 bool expected)
{
    Parts p;
    begin(&p, ctx, given, type, TEST, NULL);
    p.test = part;
    p.expected = expected;
    if (!find_tree(&p))
        return part(ctx, given);
    bool good = (total_of_all(&p).low == 0) == expected;
    dol_verify(good == part(ctx, given), "an answer that was kept is wrong");
    return good;
}

bool dol_all(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartTest *part)
{
    return test(ctx, given, type, part, true);
}

bool dol_any(dol_Context *ctx, const void *given, const dol_Type *type, dol_PartTest *part)
{
    return test(ctx, given, type, part, false);
}
