/* Lists. A list is either one block of elements or a tree of blocks (tree.c).

   A block is changed in place if the running call allocated it; if a rollback may need its old
   contents, the change is logged. A block that is borrowed (cap 0) or belongs to the stored state
   of a system is copied before it is changed. */
#include "dol_tree.h"

#include <assert.h>

enum { FIRST = 4 };
#define LEN_MAX ((uint64_t)UINT32_MAX)
/* If more bytes than this would be moved to insert or remove an element, the list becomes a
   tree. */
#ifdef DOL_SMALL_NODES
enum { MOVED_AT_MOST = 0 };
#else
enum { MOVED_AT_MOST = 1 << 12 };
#endif

void *dol_block(dol_Context *ctx, uint64_t cap, size_t size)
{
    /* `size` fits in 32 bits, so cap * size cannot overflow once `cap` is within its limit. */
    if (cap > LEN_MAX || cap * size > SIZE_MAX / 2 - sizeof(uint64_t))
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    uint64_t *head = dol_alloc(ctx, sizeof *head + (size_t)cap * size);
    *head = ctx->serial;
    return head + 1;
}

static bool is_stored(const dol_List *l)
{
    return l->cap && dol_serial(l->data) == 0;
}

/* Moves the list to a new block with room for `cap` elements. If the list came from the running
   system's state, the new block is allocated in the system's memory, so that committing the call
   need not copy it again. */
static void move_to_new_block(dol_Context *ctx, dol_List *l, uint64_t cap, size_t size)
{
    void *data;
    if (dol_list_is_in_heap(*l) && dol_running(ctx)) {
        Head *from = dol_head(l->data), *h = dol_block_in_heap(ctx, (uint32_t)cap, size);
        if (!dol_is_stored(from))
            h->origin = from->origin;
        else if (from->system == dol_running(ctx))
            h->origin = from;
        h->before = UNTOLD;
        data = dol_items(h);
    } else {
        data = dol_block(ctx, cap, size);
    }
    if (l->len)
        memcpy(data, l->data, (size_t)l->len * size);
    if (is_stored(l))
        ctx->inner->copied += (size_t)l->len * size;
    dol_forget_finds(ctx, l->data);
    l->data = data;
    l->cap = (uint32_t)cap;
}

static uint64_t at_least_two(uint64_t cap)
{
    return cap > DOL_TREE ? cap : DOL_TREE + 1;
}

static DOL_APART void *touch_block(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    dol_List l = dol_list_load(list);
    if (l.cap == 0 || is_stored(&l)) {
        move_to_new_block(ctx, &l, at_least_two(l.len), size);
        dol_list_store(list, l);
    } else {
        dol_log(ctx, CHANGE_BYTES, dol_at(l.data, index, size), size, 0);
    }
    return dol_at(l.data, index, size);
}

void *dol_list_touch(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    if (dol_list_load(list).cap == DOL_TREE)
        return dol_tree_touch(ctx, list, index, size);
    return touch_block(ctx, list, index, size);
}

static void grow(dol_Context *ctx, dol_List *l, uint64_t more, size_t size)
{
    uint64_t want = (uint64_t)l->len + more;
    if (want <= l->cap && !is_stored(l))
        return;
    uint64_t cap = (uint64_t)l->len + l->len / 2;
    if (cap < want)
        cap = want;
    if (cap < FIRST)
        cap = FIRST;
    if (cap > LEN_MAX && want <= LEN_MAX)
        cap = LEN_MAX;
    move_to_new_block(ctx, l, cap, size);
}

/* Whether the list should be converted to a tree. That is the case if the change would shift many
   elements, or if the list is part of a system's state and has outgrown a single block. */
static bool wants_tree(const dol_List *l, uint64_t len, size_t tail, size_t size)
{
    if (!l->len)
        return false;
    return dol_list_is_in_heap(*l) ? len > dol_leaf_room(LEAF_BYTES, size) : tail > MOVED_AT_MOST;
}

/* Converts a list to a tree. The nodes get spare capacity, like those of a map, because the list is
   being modified. */
static void make_tree(dol_Context *ctx, void *list, size_t size)
{
    dol_List l = dol_list_load(list);
    dol_tree_build(ctx, dol_list_is_in_heap(l) && dol_running(ctx), BY_KEY, l, size, list);
}

void *dol_list_open(dol_Context *ctx, Access access, void *list, uint64_t index, size_t size)
{
    dol_List l = dol_list_load(list);
    size_t tail = (size_t)(l.len - index) * size;
    if (l.cap != DOL_TREE && wants_tree(&l, (uint64_t)l.len + 1, tail, size)) {
        make_tree(ctx, list, size);
        l = dol_list_load(list);
    }
    if (l.cap == DOL_TREE)
        return dol_tree_open(ctx, access, list, index, size);
    grow(ctx, &l, 1, size);
    dol_forget_finds(ctx, l.data);
    char *slot = dol_at(l.data, index, size);
    if (!dol_block_is_fresh(ctx, l.data)) {
        /* The insertion overwrites the slot after the last element. Log that slot too: the list may
           have been longer earlier, and a rollback would then need the slot's contents. */
        dol_log(ctx, CHANGE_BYTES, slot + tail, size, 0);
        if (tail)
            dol_log(ctx, CHANGE_INSERTED, slot, size, tail);
    }
    memmove(slot + size, slot, tail);
    l.len++;
    dol_list_store(list, l);
    return slot;
}

void *dol_list_add_slow(dol_Context *ctx, void *list, size_t size)
{
    return dol_list_open(ctx, BY_INDEX, list, dol_list_load(list).len, size);
}

void dol_list_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size)
{
    dol_List l = dol_list_load(list);
    size_t tail = (size_t)(l.len - index - 1) * size;
    if (l.cap != DOL_TREE && wants_tree(&l, l.len, tail, size)) {
        make_tree(ctx, list, size);
        l = dol_list_load(list);
    }
    if (l.cap == DOL_TREE) {
        dol_tree_close(ctx, list, index, item, size);
        return;
    }
    memcpy(item, dol_at(l.data, index, size), size);
    if (l.len == 1 && is_stored(&l)) { /* nothing is left to copy */
        dol_list_store(list, (dol_List){NULL, 0, 0});
        return;
    }
    if (l.cap == 0 || is_stored(&l))
        move_to_new_block(ctx, &l, at_least_two(l.len), size);
    dol_forget_finds(ctx, l.data);
    char *slot = dol_at(l.data, index, size);
    if (!dol_block_is_fresh(ctx, l.data))
        dol_log(ctx, CHANGE_REMOVED, slot, size, tail);
    memmove(slot, slot + size, tail);
    l.len--;
    dol_list_store(list, l);
}

void dol_list_reserve(dol_Context *ctx, void *list, uint64_t more, size_t size)
{
    enum { MOST = 1 << 20 }; /* `more` is only a hint, so reserve at most 1 MiB */
    dol_List l = dol_list_load(list);
    uint64_t most = size ? MOST / size : MOST;
    /* ignore the hint for a list in a system's state, which grows one block at a time */
    if (dol_list_is_in_heap(l))
        return;
    grow(ctx, &l, more < most ? more : most, size);
    dol_list_store(list, l);
}

void dol_list_of(dol_Context *ctx, void *list, const void *items, uint32_t count, size_t size)
{
    dol_List l = {NULL, 0, 0};
    if (count) {
        l.len = count;
        l.cap = (uint32_t)at_least_two(count);
        l.data = dol_block(ctx, l.cap, size);
        memcpy(l.data, items, (size_t)count * size);
    }
    dol_list_store(list, l);
}

bool dol_list_pop(dol_Context *ctx, void *list, void *item, size_t size)
{
    uint32_t len = dol_list_load(list).len;
    if (len)
        dol_list_close(ctx, list, len - 1u, item, size);
    return len != 0;
}

void dol_list_insert(dol_Context *ctx, void *list, uint64_t index, const void *item, size_t size,
                     const char *at)
{
    uint32_t len = dol_list_load(list).len;
    if (index > len)
        dol_trap_index(ctx, index, len, at);
    memcpy(dol_list_open(ctx, BY_INDEX, list, index, size), item, size);
}

void dol_list_remove(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size,
                     const char *at)
{
    dol_index(ctx, index, dol_list_load(list).len, at);
    dol_list_close(ctx, list, index, item, size);
}

void dol_list_clear(void *list)
{
    dol_List l = dol_list_load(list);
    l.len = 0;
    dol_list_store(list, l.cap == DOL_TREE ? (dol_List){NULL, 0, 0} : l);
}

static void copy_items(void *to, dol_List from, uint64_t index, uint64_t count, size_t size)
{
    for (uint64_t end = index + count; index < end;) {
        dol_Run run = dol_run(from, index, size);
        uint64_t n = (run.end < end ? run.end : end) - index;
        memcpy(to, dol_at(run.items, index - run.from, size), (size_t)n * size);
        to = dol_at(to, n, size);
        index += n;
    }
}

const void *dol_flat(dol_Context *ctx, dol_List list, size_t size)
{
    if (list.cap != DOL_TREE)
        return list.data;
    void *items = dol_block(ctx, list.len, size);
    copy_items(items, list, 0, list.len, size);
    return items;
}

void dol_list_extend(dol_Context *ctx, void *list, const void *more, size_t size)
{
    dol_List m = dol_list_load(more), l = dol_list_load(list);
    if (m.len == 0)
        return;
    if (l.cap == DOL_TREE || dol_list_is_in_heap(l)) {
        m.data = (void *)(uintptr_t)dol_flat(ctx, m, size); /* `more` may be the same list */
        for (uint32_t i = 0; i < m.len; i++)
            memcpy(dol_list_add(ctx, list, size), dol_at(m.data, i, size), size);
        return;
    }
    if (l.cap && !dol_block_is_fresh(ctx, l.data))
        move_to_new_block(ctx, &l, (uint64_t)l.len + m.len, size);
    else
        grow(ctx, &l, m.len, size);
    copy_items(dol_at(l.data, l.len, size), m, 0, m.len, size);
    l.len += m.len;
    dol_list_store(list, l);
}

/* Returns an empty list with capacity for `count` elements, and for at least FIRST. */
static dol_List empty_for(dol_Context *ctx, uint64_t count, size_t size)
{
    uint64_t cap = count < FIRST ? FIRST : count;
    void *data = dol_block(ctx, cap, size);
    return (dol_List){data, 0, (uint32_t)cap};
}

void dol_list_slice(dol_Context *ctx, const void *list, uint64_t from, uint64_t to, size_t size,
                    void *out)
{
    dol_List l = dol_list_load(list), r = {NULL, 0, 0};
    if (to > l.len)
        to = l.len;
    if (from < to) {
        r = empty_for(ctx, to - from, size);
        copy_items(r.data, l, from, to - from, size);
        r.len = (uint32_t)(to - from);
    }
    dol_list_store(out, r);
}

void dol_list_concat(dol_Context *ctx, const void *a, const void *b, size_t size, void *out)
{
    dol_List x = dol_list_load(a), y = dol_list_load(b);
    dol_List r = empty_for(ctx, (uint64_t)x.len + y.len, size);
    copy_items(r.data, x, 0, x.len, size);
    copy_items(dol_at(r.data, x.len, size), y, 0, y.len, size);
    r.len = x.len + y.len;
    dol_list_store(out, r);
}

void dol_list_reverse(dol_Context *ctx, const void *list, size_t size, void *out)
{
    dol_List l = dol_list_load(list), r = empty_for(ctx, l.len, size);
    dol_Run run = {NULL, 0, 0};
    for (uint32_t i = 0; i < l.len; i++)
        memcpy(dol_at(r.data, l.len - 1u - i, size), dol_walk(&run, l, i, size), size);
    r.len = l.len;
    dol_list_store(out, r);
}

int64_t dol_list_index_of(const dol_Type *elem, const void *list, const void *item)
{
    dol_List l = dol_list_load(list);
    dol_Run run = {NULL, 0, 0};
    for (uint32_t i = 0; i < l.len; i++)
        if (dol_equal(elem, dol_walk(&run, l, i, elem->size), item))
            return i;
    return -1;
}

void dol_list_dedup(dol_Context *ctx, const dol_Type *elem, const void *list, void *out)
{
    dol_List l = dol_list_load(list), r = empty_for(ctx, l.len, elem->size);
    dol_Run run = {NULL, 0, 0};
    for (uint32_t i = 0; i < l.len; i++) {
        const void *item = dol_walk(&run, l, i, elem->size);
        if (r.len && dol_equal(elem, dol_at(r.data, r.len - 1u, elem->size), item))
            continue;
        memcpy(dol_at(r.data, r.len++, elem->size), item, elem->size);
    }
    dol_list_store(out, r);
}

/* ---- sorting: a stable, bottom-up merge sort of indexes ---- */

/* An array of sort keys. Key i is at data + i * step. */
typedef struct Keys {
    const dol_Type *type;
    const void *data;
    size_t step;
} Keys;

static int compare_keys(const Keys *k, uint32_t a, uint32_t b)
{
    return dol_compare(k->type, dol_at(k->data, a, k->step), dol_at(k->data, b, k->step));
}

static void merge(const Keys *keys, const uint32_t *from, uint32_t *to, uint32_t lo, uint32_t mid,
                  uint32_t hi)
{
    uint32_t a = lo, b = mid;
    for (uint32_t i = lo; i < hi; i++) {
        bool right = a == mid || (b < hi && compare_keys(keys, from[b], from[a]) < 0);
        to[i] = right ? from[b++] : from[a++];
    }
}

/* Returns the indexes 0 to n - 1, stably sorted by their keys in ascending order. */
static const uint32_t *sorted(dol_Context *ctx, const Keys *keys, uint32_t n)
{
    uint32_t *from = dol_block(ctx, n, sizeof *from), *to = dol_block(ctx, n, sizeof *to);
    for (uint32_t i = 0; i < n; i++)
        from[i] = i;
    for (uint64_t width = 1; width < n; width *= 2) {
        for (uint64_t lo = 0; lo < n; lo += 2 * width) {
            uint64_t mid = lo + width < n ? lo + width : n;
            uint64_t hi = mid + width < n ? mid + width : n;
            merge(keys, from, to, (uint32_t)lo, (uint32_t)mid, (uint32_t)hi);
        }
        uint32_t *swap = from;
        from = to;
        to = swap;
    }
    return from;
}

void dol_list_sort_keys(dol_Context *ctx, size_t size, const void *list, const dol_Type *key,
                        const void *keys, void *out)
{
    dol_List l = dol_list_load(list), r = empty_for(ctx, l.len, size);
    Keys k = {key, dol_flat(ctx, dol_list_load(keys), key->size), key->size};
    const uint32_t *order = sorted(ctx, &k, l.len);
    l.data = keys == list ? (void *)(uintptr_t)k.data : (void *)(uintptr_t)dol_flat(ctx, l, size);
    for (uint32_t i = 0; i < l.len; i++)
        memcpy(dol_at(r.data, i, size), dol_at(l.data, order[i], size), size);
    r.len = l.len;
    dol_list_store(out, r);
}

void dol_list_sort(dol_Context *ctx, const dol_Type *elem, const void *list, void *out)
{
    dol_list_sort_keys(ctx, elem->size, list, elem, list, out);
}

static bool ascends(const Keys *keys, uint32_t n)
{
    for (uint32_t i = 1; i < n; i++)
        if (compare_keys(keys, i - 1, i) >= 0)
            return false;
    return true;
}

uint32_t dol_list_order(dol_Context *ctx, const dol_Type *key, size_t step, void *list)
{
    dol_List l = dol_list_load(list);
    Keys keys = {key, l.data, step};
    uint32_t again = UINT32_MAX;
    assert(l.cap != DOL_TREE);
    if (ascends(&keys, l.len))
        return again;
    const uint32_t *order = sorted(ctx, &keys, l.len);
    dol_List r = empty_for(ctx, l.len, step);
    for (uint32_t i = 0; i < l.len; i++) {
        if (r.len && compare_keys(&keys, order[i - 1], order[i]) == 0)
            again = order[i] < again ? order[i] : again;
        else
            memcpy(dol_at(r.data, r.len++, step), dol_at(l.data, order[i], step), step);
    }
    dol_list_store(list, r);
    return again;
}
