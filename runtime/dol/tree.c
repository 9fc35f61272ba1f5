/* Large lists, maps and sets, represented as B+-trees. The leaves contain the items in order, and
   each branch stores the number of items under each child. If the `cap` of a list is DOL_TREE, its
   `data` points just past the Head of the root.

   Copies of a tree share the nodes that belong to the stored state of a system. If edit.c cannot
   change a stored node in place, this file copies the node and its ancestors and changes the copy.
   The old and the new tree share all other nodes. */
#include "dol_law.h"
#include "dol_verify.h"

#include <assert.h>

/* Returns the capacity, in items, of a new leaf in a tree of `len` items. Long lists in a system's
   memory get larger leaves, so one tree can have leaves of two sizes. Leaves in a region are always
   small, because a law check rereads all items of a modified leaf there. */
static uint32_t leaf_room(bool in_heap, Access access, uint64_t len, size_t step)
{
    bool is_long = in_heap && access == BY_INDEX && len * step >= LONG_LIST;
    return dol_leaf_room(is_long ? WIDE_BYTES : LEAF_BYTES, step);
}

static uint32_t total_of(const Head *h)
{
    return h->height ? dol_branch(h)->end[FAN - 1] : h->count;
}

/* ---- reading ---- */

/* Returns the index of the child that contains item `index`, or of the last child if `index` is
   past the end. */
static inline uint32_t child_at(const Head *h, uint64_t index)
{
    const uint32_t *end = dol_branch(h)->end;
    size_t k = 0;
    DOL_UNROLL(8)
    for (size_t half = FAN / 2; half; half /= 2)
        k += half & -(size_t)(end[k + half - 1] <= index);
    return k < h->count ? (uint32_t)k : h->count - 1;
}

void dol_find_leaf(Head *root, uint64_t index, size_t size)
{
    const Head *h = root;
    uint64_t at = index, way = 0;
    for (uint32_t levels = root->height; levels; levels--) {
        if (levels == 1)
            dol_load_early(h, sizeof *h + offsetof(Branch, prefix));
        uint32_t k = child_at(h, at);
        at -= dol_start_of(h, k);
        way = dol_way_on(way, k);
        h = dol_children(h)[k];
    }
    dol_load_early(h, sizeof *h);
    dol_load_early(dol_at(dol_items(h), at, size), 1);
    dol_note_leaf(root, h, index - at, way);
}

__attribute__((unused)) /* unused without DOL_VERIFY */
static bool
remembers(Head *root, uint64_t index)
{
    const Head *leaf = root->leaf;
    uint64_t from = root->leaf_from, way = root->way;
    dol_find_leaf(root, index, 0);
    return leaf == root->leaf && from == root->leaf_from && way == root->way;
}

/* Finds the leaf that contains the item, caches it in the root, and returns the root. */
static inline const Head *root_with_leaf(dol_List list, uint64_t index, size_t size)
{
    Head *root = dol_head(list.data);
    if (!root->leaf || index - root->leaf_from >= root->leaf->count)
        dol_find_leaf(root, index, size);
    dol_verify(remembers(root, index), "an item was looked for in the wrong leaf");
    return root;
}

dol_Run dol_tree_run(dol_List list, uint64_t index, size_t size)
{
    const Head *root = root_with_leaf(list, index, size);
    return (dol_Run){dol_items(root->leaf), root->leaf_from,
                     (uint64_t)root->leaf_from + root->leaf->count};
}

const void *dol_tree_get(dol_List list, uint64_t index, size_t size)
{
    const Head *root = root_with_leaf(list, index, size);
    return dol_at(dol_items(root->leaf), index - root->leaf_from, size);
}

/* ---- nodes that may be changed ---- */

/* Records that a node's items may change, apart from the first `before` items and the last `behind`
   items. */
static void note_change(Head *h, uint32_t before, uint32_t behind)
{
    if (h->before == UNTOLD) /* earlier changes were not tracked, so assume that all items differ */
        h->before = h->behind = 0;
    h->before = before < h->before ? (uint16_t)before : h->before;
    h->behind = behind < h->behind ? (uint16_t)behind : h->behind;
}

static void note_child(Head *h, uint32_t k)
{
    h->changed |= UINT64_C(1) << k;
    note_change(h, k, h->count - k - 1);
}

/* Records in h->changed that the children or items from index k on have shifted. */
static void note_shift(Head *h, uint32_t k)
{
    h->changed |= UINT64_MAX << (h->height ? k : 0);
}

Head *dol_block_in_heap(dol_Context *ctx, uint32_t room, size_t size)
{
    dol_System *system = ctx->inner->call->system;
    if ((uint64_t)room * size > UINT32_MAX / 2 - sizeof(Head))
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    Head *h = dol_heap_take(&system->heap, sizeof *h + room * size);
    if (!h)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    *h = (Head){.next = system->fresh,
                .bytes = (uint32_t)(sizeof *h + room * size),
                .refs = 1,
                .room = room,
                .serial = ctx->serial | DOL_IN_HEAP};
    system->fresh = h;
    return h;
}

/* Allocates an empty node, in the system's memory if `in_heap` is set and otherwise in the current
   region. `room` is its capacity, which must be FAN for a branch. */
static Head *new_node(dol_Context *ctx, bool in_heap, uint32_t height, uint32_t room, size_t step)
{
    size_t size = height ? sizeof(Branch) : room * step;
    Head *h;
    assert(height <= MAX_LEVELS);
    if (in_heap) {
        h = dol_block_in_heap(ctx, 1, size);
    } else {
        h = dol_alloc(ctx, sizeof *h + size);
        *h = (Head){.serial = ctx->serial};
    }
    h->room = room;
    h->height = height;
    return h;
}

/* Copies the contents of a node to a new node. Returns the number of bytes copied. */
static size_t copy_contents(Head *to, const Head *from, size_t step)
{
    size_t size = from->height ? sizeof(Branch) : from->count * step;
    assert(from->count <= to->room);
    to->count = from->count;
    memcpy(dol_items(to), dol_items(from), size);
    return size;
}

/* Moves the items or children of a node, from `index` to its end, to position `at` of the node
   `to`. */
static void move_rest(Head *to, uint32_t at, const Head *from, uint32_t index, size_t step)
{
    size_t n = from->count - index;
    if (!to->height) {
        memmove(dol_at(dol_items(to), at, step), dol_at(dol_items(from), index, step), n * step);
        return;
    }
    Branch *a = dol_branch(to);
    const Branch *b = dol_branch(from);
    memmove(a->end + at, b->end + index, n * sizeof *a->end);
    memmove(a->node + at, b->node + index, n * sizeof *a->node);
    memmove(a->prefix + at, b->prefix + index, n * sizeof *a->prefix);
    a->unread = true;
}

/* Sets the number of items or children of a node. The arrays of a branch are padded to their full
   length. */
static void set_count(Head *h, uint32_t count)
{
    h->count = count;
    if (!h->height)
        return;
    Branch *b = dol_branch(h);
    for (uint32_t i = count, total = dol_start_of(h, count); i < FAN; i++) {
        b->end[i] = total;
        b->prefix[i] = NO_PREFIX;
    }
}

/* Makes `node` child k of branch `h`. The children before k must already be set. */
static void set_child(Head *h, uint32_t k, Head *node)
{
    dol_branch(h)->end[k] = dol_start_of(h, k) + total_of(node);
    dol_children(h)[k] = node;
    dol_forget_prefix(h, k);
}

/* Returns a writable version of node `h`. If `h` belongs to the stored state, the result is a copy,
 * which the caller must link into the tree in place of `h`. Otherwise the result is `h` itself,
 * whose contents are first saved if a rollback or a law may need them. */
static Head *changeable(dol_Context *ctx, Head *h, size_t step)
{
    if (h->serial >= ctx->floor)
        return h;
    if (dol_is_stored(h)) {
        Head *copy = new_node(ctx, ctx->inner->call->system != NULL, h->height, h->room, step);
        copy->before = copy->behind = (uint16_t)h->count;
        copy->origin = h->system == dol_running(ctx) ? h : NULL;
        if (dol_is_edited(ctx, h)) {
            copy->changed = h->height ? h->changed : UINT64_MAX;
            copy->before = copy->behind = h->height ? copy->before : 0;
        }
        ctx->inner->copied += copy_contents(copy, h, step);
        dol_leave_leaf(ctx, h);
        return copy;
    }
    if (h->kept)
        dol_drop_kept(ctx, h);
    if (h->serial < ctx->inner->undo_floor)
        dol_log(ctx, CHANGE_NODE, &h->count,
                sizeof *h - offsetof(Head, count) + dol_node_size(h, step), 0);
    dol_save_node(ctx, h);
    h->serial = ctx->serial | (h->serial & DOL_IN_HEAP);
    return h;
}

static void set_root(void *list, Head *root, uint32_t len)
{
    dol_List l = {NULL, 0, 0};
    if (len) /* if the root is a leaf, the result is a flat list */
        l = (dol_List){dol_items(root), len, root->height ? DOL_TREE : root->room};
    if (!root->height && !dol_is_stored(root))
        root->before = UNTOLD;
    root->leaf = NULL;
    dol_list_store(list, l);
}

/* The fast path for writing to item `index`. Returns the item's address if it is in the most
   recently accessed leaf and that leaf is already writable; otherwise returns NULL. The ancestors
   of a writable leaf are writable too, so nothing needs copying. */
static void *touch_again(const dol_Context *ctx, const Head *root, uint64_t index, size_t size)
{
    Head *leaf = (Head *)(uintptr_t)root->leaf;
    uint64_t at = index - root->leaf_from;
    if (!leaf || at >= leaf->count || leaf->serial < ctx->floor)
        return NULL;
    note_change(leaf, (uint32_t)at, leaf->count - (uint32_t)at - 1);
    return dol_at(dol_items(leaf), at, size);
}

/* Makes the nodes on the path to item `index` writable, copying them where necessary, and returns
   the address of the item. */
static DOL_APART void *copy_way(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    dol_List l = dol_list_load(list);
    Head *h = changeable(ctx, dol_head(l.data), size);
    uint64_t whole = index, way = 0;
    dol_move_finds(ctx, l.data, dol_items(h));
    if (l.data != dol_items(h)) {
        l.data = dol_items(h);
        dol_list_store(list, l);
    }
    while (h->height) {
        uint32_t k = child_at(h, index);
        index -= dol_start_of(h, k);
        way = dol_way_on(way, k);
        Head **child = &dol_children(h)[k];
        /* a leaf that this call has edited in place is not shared, so it needs no copy */
        if ((*child)->height || !dol_is_edited(ctx, *child))
            *child = changeable(ctx, *child, size);
        note_child(h, k);
        h = *child;
    }
    dol_note_leaf(dol_head(l.data), h, whole - index, way);
    if (dol_is_stored(h))
        dol_save_items(ctx, dol_head(l.data), h, dol_at(dol_items(h), index, size), size);
    else
        note_change(h, (uint32_t)index, h->count - (uint32_t)index - 1);
    return dol_at(dol_items(h), index, size);
}

void *dol_touch_copy(dol_Context *ctx, void *list, uint64_t index, size_t size)
{
    void *item = touch_again(ctx, dol_head(dol_list_load(list).data), index, size);
    return item ? item : copy_way(ctx, list, index, size);
}

/* ---- inserting ---- */

typedef struct Gap {
    dol_Context *ctx;
    size_t step;
    /* set if the item is appended; a full node is then split at its end, not in the middle */
    bool last;
    Access access;
    uint32_t len; /* the length of the list */
    void *item;
} Gap;

static void open_gap(Head *h, uint32_t index, size_t step)
{
    move_rest(h, index + 1, h, index, step);
    note_change(h, index, h->count - index);
    note_shift(h, index);
    h->count++;
}

/* Splits the full node `h` and returns its new right sibling. The sibling receives the upper half
   of the contents or, when an item is being appended, as little as possible. */
static Head *split(Gap *g, Head *h)
{
    bool in_heap = dol_is_in_heap(h);
    uint32_t room =
        g->last && !h->height ? leaf_room(in_heap, g->access, g->len, g->step) : h->room;
    Head *right = new_node(g->ctx, in_heap, h->height, room, g->step);
    uint32_t keep = g->last ? h->count : h->count / 2;
    if (h->height && keep == h->count)
        keep--; /* the new branch must get at least one child */
    move_rest(right, 0, h, keep, g->step);
    set_count(right, h->count - keep);
    set_count(h, keep);
    if (h->height)
        dol_count_below(right, 0, -total_of(h));
    note_change(h, keep, 0);
    note_shift(h, keep);
    return right;
}

static Head *open_in_leaf(Gap *g, Head *h, uint32_t index)
{
    Head *right = h->count == h->room ? split(g, h) : NULL;
    Head *to = h;
    if (right && (index > h->count || (index == h->count && right->count == 0))) {
        index -= h->count;
        to = right;
    }
    open_gap(to, index, g->step);
    g->item = dol_at(dol_items(to), index, g->step);
    return right;
}

/* Inserts `node`, which was split off child k, after that child in branch `h`. If `h` must be split
   too, returns its new right sibling; otherwise returns NULL. */
static Head *add_child(Gap *g, Head *h, uint32_t k, Head *node)
{
    Head *right = h->count == h->room ? split(g, h) : NULL;
    if (right && k >= h->count) {
        k -= h->count;
        h = right;
    }
    open_gap(h, k + 1, g->step);
    dol_branch(h)->end[k] -= total_of(node);
    set_child(h, k + 1, node);
    return right;
}

/* Makes room for one item at `index` in the subtree *slot, and stores the item's address in
   g->item. If the subtree's root is split, returns its new right sibling; otherwise returns
   NULL. */
static Head *open_below(Gap *g, Head **slot, uint64_t index)
{
    Head *h = *slot = changeable(g->ctx, *slot, g->step);
    if (!h->height)
        return open_in_leaf(g, h, (uint32_t)index);
    uint32_t k = child_at(h, index);
    index -= dol_start_of(h, k);
    Head *more = open_below(g, &dol_children(h)[k], index);
    note_child(h, k);
    dol_count_below(h, k, 1);
    if (index == 0)
        dol_forget_prefix(h, k);
    return more ? add_child(g, h, k, more) : NULL;
}

void *dol_tree_open(dol_Context *ctx, Access access, void *list, uint64_t index, size_t size)
{
    dol_List l = dol_list_load(list);
    if (l.len == UINT32_MAX)
        dol_trap(ctx, DOL_TRAP_MEMORY, "");
    dol_forget_finds(ctx, l.data);
    void *slot = dol_edit_open(ctx, list, index, size);
    if (slot)
        return slot;
    Gap g = {ctx, size, index == l.len, access, l.len, NULL};
    Head *root = dol_head(l.data), *more = open_below(&g, &root, index);
    if (more) {
        Head *top = new_node(ctx, dol_is_in_heap(root), root->height + 1, FAN, size);
        set_child(top, 0, root);
        set_child(top, 1, more);
        set_count(top, 2);
        root = top;
    }
    set_root(list, root, l.len + 1);
    return g.item;
}

/* ---- removing ---- */

static void close_gap(Head *h, uint32_t index, size_t step)
{
    move_rest(h, index, h, index + 1, step);
    note_change(h, index, h->count - index - 1);
    note_shift(h, index);
    set_count(h, h->count - 1);
}

/* Merges child k + 1 into child k if both are small. */
static void merge_next(dol_Context *ctx, Head *h, uint32_t k, size_t step)
{
    Head **c = dol_children(h);
    if (k + 1 >= h->count || c[k]->count + c[k + 1]->count > c[k]->room / 2)
        return;
    Head *to = c[k] = changeable(ctx, c[k], step), *from = c[k + 1];
    uint32_t at = to->count, before = total_of(to);
    /* Save the old version of `from` too, because its contents move to `to` and may be modified
       there. */
    if (!dol_is_in_heap(from))
        changeable(ctx, from, step);
    move_rest(to, at, from, 0, step);
    note_change(to, at, 0);
    note_shift(to, at);
    set_count(to, at + from->count);
    if (to->height)
        dol_count_below(to, at, before);
    dol_leave_leaf(ctx, from);
    note_child(h, k);
    dol_branch(h)->end[k] = dol_branch(h)->end[k + 1];
    close_gap(h, k + 1, step);
}

static void remove_below(dol_Context *ctx, Head **slot, uint64_t index, void *item, size_t step)
{
    Head *h = *slot = changeable(ctx, *slot, step);
    if (!h->height) {
        memcpy(item, dol_at(dol_items(h), index, step), step);
        close_gap(h, (uint32_t)index, step);
        return;
    }
    uint32_t k = child_at(h, index);
    index -= dol_start_of(h, k);
    remove_below(ctx, &dol_children(h)[k], index, item, step);
    note_child(h, k);
    dol_count_below(h, k, UINT32_MAX);
    if (dol_children(h)[k]->count == 0) {
        close_gap(h, k, step);
        return;
    }
    if (index == 0)
        dol_forget_prefix(h, k);
    merge_next(ctx, h, k, step);
    if (k)
        merge_next(ctx, h, k - 1, step);
}

void dol_tree_close(dol_Context *ctx, void *list, uint64_t index, void *item, size_t size)
{
    dol_List l = dol_list_load(list);
    Head *root = dol_head(l.data);
    dol_forget_finds(ctx, l.data);
    if (dol_edit_close(ctx, list, index, item, size))
        return;
    remove_below(ctx, &root, index, item, size);
    while (root->height && root->count == 1)
        root = dol_children(root)[0];
    if (!root->height && dol_is_stored(root) && root->system == dol_running(ctx))
        /* The tree has shrunk to one stored leaf, which becomes a flat list. A rollback would put
           the leaf back into a tree, so prevent in-place edits by marking the stored blocks as
           shared. */
        root->system->lent = root->system->calls;
    /* The leaf is about to become a flat list. Save its old version now, because writes to a flat
       list do not save one. */
    if (!root->height && !dol_is_in_heap(root))
        changeable(ctx, root, size);
    set_root(list, root, l.len - 1);
}

/* ---- whole trees ---- */

/* Returns how many of `total` items or children to put in node `h` when building a tree. Nodes of
   maps and sets keep a tenth of their capacity free, because insertions can happen anywhere and
   would split a full node. Lists mostly grow at the end, so their nodes are filled completely. */
static uint32_t filled(const Head *h, uint64_t total, Access access)
{
    return total <= h->room ? (uint32_t)total : h->room - (access == BY_KEY ? h->room / 10 : 0);
}

void dol_tree_build(dol_Context *ctx, bool in_heap, Access access, dol_List from, size_t size,
                    void *list)
{
    Head *row = NULL, *last = NULL; /* nodes of one level, linked by `origin` */
    uint32_t nodes = 0;
    dol_Run run = {NULL, 0, 0};
    for (uint64_t i = 0; i < from.len;) {
        Head *leaf = new_node(ctx, in_heap, 0, leaf_room(in_heap, access, from.len, size), size);
        uint32_t most = filled(leaf, from.len, access);
        while (leaf->count < most && i < from.len) {
            if (i >= run.end)
                run = dol_run(from, i, size);
            uint64_t n = run.end - i, room = most - leaf->count;
            n = n < room ? n : room;
            memcpy(dol_at(dol_items(leaf), leaf->count, size),
                   dol_at(run.items, i - run.from, size), (size_t)n * size);
            leaf->count += (uint32_t)n;
            i += n;
        }
        *(last ? &last->origin : &row) = leaf;
        last = leaf;
        nodes++;
    }
    for (uint32_t height = 1; nodes > 1; height++) {
        Head *below = row;
        uint32_t total = nodes;
        row = last = NULL;
        nodes = 0;
        while (below) {
            Head *h = new_node(ctx, in_heap, height, FAN, size), *next;
            for (; below && h->count < filled(h, total, access); below = next) {
                next = below->origin;
                below->origin = NULL;
                set_child(h, h->count++, below);
            }
            set_count(h, h->count);
            *(last ? &last->origin : &row) = h;
            last = h;
            nodes++;
        }
    }
    set_root(list, row, from.len);
}

static Head *copy_below(dol_Context *ctx, Head *h, const dol_Type *type, size_t step)
{
    dol_System *system = dol_running(ctx);
    if (system && dol_is_stored(h) && h->system == system && !dol_is_edited(ctx, h)) {
        system->lent = system->calls;
        return h;
    }
    Head *copy = new_node(ctx, dol_is_in_heap(h) && dol_running(ctx), h->height, h->room, step);
    copy->origin = dol_is_stored(h) ? NULL : h->origin;
    copy->before = h->height ? 0 : UNTOLD;
    copy->changed = UINT64_MAX;
    copy_contents(copy, h, step);
    for (uint32_t i = 0; i < h->count; i++) {
        if (h->height)
            dol_children(copy)[i] = copy_below(ctx, dol_children(h)[i], type, step);
        else
            dol_own_item(ctx, type, dol_at(dol_items(copy), i, step));
    }
    return copy;
}

Head *dol_copy_subtree(dol_Context *ctx, Head *h, const dol_Type *type)
{
    return copy_below(ctx, h, type, dol_step(type));
}

void dol_tree_copy(dol_Context *ctx, const dol_Type *type, size_t size, void *list)
{
    dol_List l = dol_list_load(list);
    set_root(list, copy_below(ctx, dol_head(l.data), type, size), l.len);
}
