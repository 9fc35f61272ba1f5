/* Internal declarations for lists whose cap is DOL_TREE: their nodes (tree.c), the search for keys
   (search.c), and changes in place (edit.c). */
#ifndef DOL_TREE_H
#define DOL_TREE_H

#include "dol_inner.h"

/* Asks the compiler to unroll up to n iterations of the following loop. */
#if defined __GNUC__ && !defined __TINYC__
#define DOL_PRAGMA(text) _Pragma(#text)
#define DOL_UNROLL(n) DOL_PRAGMA(GCC unroll n)
#else
#define DOL_UNROLL(n)
#endif

/* ---- nodes ---- */

/* Node sizes. A leaf normally has LEAF_BYTES bytes, which keeps key searches short. A list of at
   least LONG_LIST bytes does not fit in the CPU cache, so it gets larger leaves of WIDE_BYTES
   bytes. It then needs fewer branch nodes, so the branch nodes can stay in the cache. */
#ifdef DOL_SMALL_NODES /* so that tests with few items have trees of several levels */
enum { LEAF_BYTES = 0, MIN_ITEMS = 2, FAN_BITS = 2, LONG_LIST = 48, WIDE_BYTES = 40 };
#else
enum { LEAF_BYTES = 1024, MIN_ITEMS = 4, FAN_BITS = 5 };
enum { LONG_LIST = 1 << 20, WIDE_BYTES = 8192 - sizeof(Head) };
#endif
enum { FAN = 1 << FAN_BITS }; /* the maximum number of children */
DOL_STATIC_ASSERT(FAN <= 32, "Head.changed and dol_count_below have room for each child");

/* The first 128 bits of a key, as a number. If two keys have different prefixes, comparing the
   prefixes gives the order of the keys. */
typedef struct Prefix {
    uint64_t high, low;
} Prefix;
#define NO_PREFIX ((Prefix){UINT64_MAX, UINT64_MAX}) /* greater than that of any key */

/* The data that follows the Head of a branch (an inner node). The arrays `end` and `prefix` are
   padded to their full length, so a search takes a fixed number of steps and needs no conditional
   jumps. */
typedef struct Branch {
    /* The cumulative number of items in children 0 to i. Entries after the last child repeat the
       total. */
    uint32_t end[FAN];
    Head *node[FAN];
    /* For each child, the prefix of the first key in its subtree. Searches compute these lazily. An
       entry is NO_PREFIX if it has not been computed yet or lies beyond the last child. Only maps
       and sets use this array. */
    Prefix prefix[FAN];
    bool unread; /* whether the `prefix` of some child may not have been computed yet */
} Branch;

static inline Branch *dol_branch(const Head *h)
{
    return dol_items(h);
}
static inline Head **dol_children(const Head *branch)
{
    return dol_branch(branch)->node;
}
/* Returns the size in bytes of a node's contents, excluding its Head. */
static inline size_t dol_node_size(const Head *h, size_t step)
{
    return h->height ? sizeof(Branch) : h->room * step;
}
/* Returns the total number of items under the children that precede `child`. */
static inline uint32_t dol_start_of(const Head *branch, uint32_t child)
{
    return child ? dol_branch(branch)->end[child - 1] : 0;
}
/* Adds `n` to the item count of a child's subtree. Pass UINT32_MAX to subtract one. */
static inline void dol_count_below(const Head *branch, uint32_t child, uint32_t n)
{
#define EIGHT(x) x, x, x, x, x, x, x, x
    static const uint32_t step[64] = {EIGHT(0u),  EIGHT(0u),  EIGHT(0u),  EIGHT(0u),
                                      EIGHT(~0u), EIGHT(~0u), EIGHT(~0u), EIGHT(~0u)};
#undef EIGHT
    const uint32_t *mask = step + 32 - child;
    uint32_t *end = dol_branch(branch)->end;
    DOL_UNROLL(8)
    for (size_t i = 0; i < FAN; i++) /* this form becomes a few vector instructions */
        end[i] += mask[i] & n;
}
/* Invalidates the cached key prefix of a child. Must be called whenever the first item under that
   child may have changed. */
static inline void dol_forget_prefix(const Head *branch, uint32_t child)
{
    dol_branch(branch)->prefix[child] = NO_PREFIX;
    dol_branch(branch)->unread = true;
}

/* A "way" is the path from a root to a leaf, packed into 64 bits with FAN_BITS bits of child index
   per level. That limits a tree to MAX_LEVELS levels. The limit is unreachable in practice: a tree
   grows a level only when its full root is split, so each level takes at least FAN / 2 times as
   many insertions as the previous one. */
enum { MAX_LEVELS = 64 / FAN_BITS };
static inline uint64_t dol_way_on(uint64_t way, uint32_t child)
{
    return way << FAN_BITS | child;
}
/* Returns the index of the child of `branch` that is next on the path `way`. */
static inline uint32_t dol_way_from(const Head *branch, uint64_t way)
{
    return (uint32_t)(way >> (branch->height - 1) * FAN_BITS) & (FAN - 1);
}
/* Caches the most recently accessed leaf in the root, because programs usually look an item up and
   then read or change it. `from` is the index of the leaf's first item. */
static inline void dol_note_leaf(Head *root, const Head *leaf, uint64_t from, uint64_t way)
{
    root->leaf = leaf;
    root->leaf_from = (uint32_t)from;
    root->way = way;
}
/* Finds the leaf that contains item `index`, or the last leaf if `index` equals the number of
   items, and caches it in the root. */
void dol_find_leaf(Head *root, uint64_t index, size_t size);

/* A search prefetches nodes only in trees with at least this many items, because smaller trees are
   probably in the CPU cache. The threshold is low because one process may run a thousand systems,
   which all compete for that cache. */
enum { LARGE_TREE = 1 << 9 };
/* Prefetches `size` bytes, so that several cache misses overlap. `size` must be at least 1. */
static inline void dol_load_early(const void *from, size_t size)
{
#if defined __GNUC__ && !defined __TINYC__
    enum { LINE = 64 };
    DOL_UNROLL(32)
    for (size_t i = 0; i < size - 1; i += LINE)
        __builtin_prefetch(dol_at(from, i, 1));
    __builtin_prefetch(dol_at(from, size - 1, 1));
#else
    (void)from, (void)size;
#endif
}

/* Returns the index of the first child of branch `h`, starting at i, whose bit is set in
   h->changed. Returns h->count if there is none. */
static inline uint32_t dol_next_change(const Head *h, uint32_t i)
{
    uint64_t left = i < h->count ? h->changed >> i : 0;
    return left && i + dol_lowest_bit(left) < h->count ? i + dol_lowest_bit(left) : h->count;
}

/* ---- changes of trees (tree.c) ---- */

/* Returns how many items fit in a leaf of `bytes` bytes. Note that a stored list small enough for
   one leaf of LEAF_BYTES is a flat array rather than a tree. */
static inline uint32_t dol_leaf_room(uint32_t bytes, size_t step)
{
    uint32_t n = bytes / (step ? (uint32_t)step : 1); /* sizes have 32 bits */
    return n < MIN_ITEMS ? MIN_ITEMS : n;
}
/* Allocates a block for a flat list in the memory of the running system. */
Head *dol_block_in_heap(dol_Context *ctx, uint32_t room, size_t size);
/* Makes `list` a tree of the items of `from`. */
void dol_tree_build(dol_Context *ctx, bool in_heap, Access access, dol_List from, size_t size,
                    void *list);
/* Like dol_tree_touch, but copies the stored nodes instead of editing them in place. */
void *dol_touch_copy(dol_Context *ctx, void *list, uint64_t index, size_t size);
void *dol_tree_open(dol_Context *ctx, Access access, void *list, uint64_t index, size_t size);
void dol_tree_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size);
/* Replaces the tree `list`, of type `type`, with an independent copy. Unedited nodes of the running
   system's stored state are shared rather than copied. */
void dol_tree_copy(dol_Context *ctx, const dol_Type *type, size_t size, void *list);
/* Like dol_tree_copy, for the subtree `h`. Returns the root of the copy. */
Head *dol_copy_subtree(dol_Context *ctx, Head *h, const dol_Type *type);

/* ---- keys (search.c) ---- */

void dol_seek(const dol_Type *key, const void *wanted, Sought *sought);
/* Searches a map or set, flat or tree, for a key. If the key is found, returns its index and stores
   the item's address in *item. Otherwise returns -1 - i, where i is the index at which the key
   would be inserted. */
int64_t dol_search(const Sought *wanted, dol_List list, size_t step, const void **item);
/* Like dol_search, for a key of type `key` that has not been preprocessed. */
int64_t dol_search_for(const dol_Type *key, const void *wanted, dol_List list, size_t step,
                       const void **item);

/* ---- changes of stored trees in place (edit.c) ---- */

/* Whether the running call has edited the node in place. `h` may be a dead block that a recent
   call's result still refers to. Such a block has a stale `system` pointer, but this function never
   dereferences that pointer. */
static inline bool dol_is_edited(const dol_Context *ctx, const Head *h)
{
    const dol_System *s = dol_running(ctx);
    return s && dol_is_stored(h) && h->system == s && h->edited == s->calls;
}
/* Returns a writable pointer to item `index`. The item is edited in place if possible; otherwise
   its nodes are copied first. */
void *dol_tree_touch(dol_Context *ctx, void *list, uint64_t index, size_t size);
/* In-place versions of dol_tree_open and dol_tree_close, which insert and remove an item. If an
   in-place edit is not possible, they return NULL or false and change nothing. On success they
   update the length in `list`. */
void *dol_edit_open(dol_Context *ctx, void *list, uint64_t index, size_t size);
bool dol_edit_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size);
/* Saves `size` bytes of items at `at` in the undo log before they are edited in place in `leaf`,
   unless the log already has them. Returns `at`. */
void *dol_save_items(dol_Context *ctx, Head *root, Head *leaf, void *at, size_t size);
/* Must be called after `leaf` has been replaced by a copy. Undoes any in-place edits that the
   running call made to the original leaf, so that the original no longer points to memory allocated
   by the call. */
void dol_leave_leaf(dol_Context *ctx, Head *leaf);

/* Whether two subtrees are identical. */
static inline bool dol_is_same_node(const dol_Context *ctx, const Head *a, const Head *b)
{
    return a == b && (ctx->inner->last_edit == SIZE_MAX || !dol_is_edited(ctx, a));
}
/* Iterates over the edited leaves of the tree `root`. Each call returns the oldest undo record of
 * one such leaf, or NULL when there are no more. It searches the log backwards from offset `from`:
 * pass dol_Inner.last_edit first, and then the `previous` field of the last result. */
static inline const ItemsChange *dol_edited_leaf(const dol_Context *ctx, const Head *root,
                                                 size_t from)
{
    while (from != SIZE_MAX) {
        const ItemsChange *r = (const ItemsChange *)(const void *)(ctx->inner->log.data + from);
        if (r->root == root && r->older == SIZE_MAX)
            return r;
        from = r->previous;
    }
    return NULL;
}
/* Whether the call has changed items of the tree in place. */
bool dol_has_edits(const dol_Context *ctx, const Head *root);
/* Returns the items that the running DOL call has removed from or added to a leaf. The `was` field
   of the result may point into the undo log, so use it before any generated code runs: that code
   can cause the log to be reallocated. */
Difference dol_leaf_difference(dol_Context *ctx, const Head *leaf, size_t step);
/* Returns copies of the items that the running DOL call has removed from or added to the tree, in
   unspecified order. The Difference is valid until this function is called again; the copied items
   stay valid in the current region. */
const Difference *dol_tree_difference(dol_Context *ctx, const Head *root, size_t step);
/* Returns the items that the leaf had at the start of the running call. Sets *count to the number
   of those items. */
char *dol_items_before(dol_Context *ctx, const Head *leaf, size_t step, uint32_t *count);

#endif
